// The connection of a move, made anew where it broke. A server that went away is waited for, within
// bounds.
// Errors: as connection.h.
// Threads: one.
#pragma once

#include <functional>
#include <memory>

#include "harness/tools/move/client_names.h"
#include "reference/env/env.h"

namespace atrest::moving {

// Whether another try may mend it.
inline bool IsPassing(const Status& status) {
  return status.code() == Code::kIo || status.code() == Code::kNotFound;
}

class Link {
 public:
  // PATIENCE: how long one that went away is waited for.
  Link(env::Clock& clock, const ServerAddress& address, Duration patience)
      : clock_(clock), address_(address), patience_(patience) {}

  Status Open();
  // Open, however long that takes within the patience.
  Status Reach();
  void Close() { connection_.reset(); }
  // REQUIRES: it is open.
  Connection& connection() { return *connection_; }
  // WORK, which may be done twice; again where the connection breaks.
  Status Do(const std::function<Status(Connection&)>& work);

 private:
  env::Clock& clock_;
  const ServerAddress address_;
  const Duration patience_;
  std::unique_ptr<Connection> connection_;
};

}  // namespace atrest::moving
