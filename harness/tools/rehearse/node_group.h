// The servers of one start of a rehearsal: a single one, or the nodes of a cluster.
// Ownership: what still runs is killed with this object. Threads: one.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "harness/drivers/server/server_process.h"

namespace atrest::rehearse {

class NodeGroup {
 public:
  using Duration = std::chrono::milliseconds;

  // NAME: "" for a single server.
  void Add(std::string name, std::unique_ptr<driver::Server> server);
  uint16_t port() const { return nodes_.front().server->port(); }

  // The last words of the first node that has ended, or does within LIMIT; "" while all run.
  std::string Refusal(Duration limit = Duration(0));
  // False where LIMIT passes, or a node ends, before DONE holds.
  bool Await(Duration limit, const std::function<bool()>& done);
  // All that NODE has logged since its start.
  const std::vector<verdict::LogLine>& LogOf(size_t node);
  // Ends all in order. Returns what WarningsIn (last_words.h) makes of their logs.
  Result<std::vector<std::string>> Stop();

 private:
  struct Node {
    std::string prefix;  // of what is said of it
    std::unique_ptr<driver::Server> server;
    std::vector<verdict::LogLine> log = {};
  };
  std::vector<Node> nodes_;
  std::string refusal_;
};

}  // namespace atrest::rehearse
