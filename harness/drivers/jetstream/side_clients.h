// The clients of Driver::ActSideBySide. They share one connection, so that the server can send
// several answers at once.
// Threads: one, which has helpers during a call.
#pragma once

#include <cstddef>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "harness/base/threads.h"
#include "harness/drivers/jetstream/clients.h"
#include "harness/drivers/server/driver.h"

namespace atrest::driver {

class SideClients {
 public:
  struct Answer {
    JetstreamClients::Answer answer;
    std::string text = {};  // See JetstreamClients::TakeAnswer.
  };

  // There is an answer for each step, up to the first trouble.
  std::vector<Answer> Do(std::span<const ClientAction> steps, JetstreamClients& lender);

 private:
  std::map<size_t, JetstreamClients> clients_;  // By their numbers.
  ThreadTeam threads_;
};

}  // namespace atrest::driver
