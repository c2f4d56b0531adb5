#include "harness/tools/move/server_link.h"

#include <utility>

namespace atrest::moving {
namespace {

constexpr Duration kAnswerMax{10'000};
constexpr Duration kTryEvery{500};
constexpr int64_t kNsInMs = 1'000'000;

}  // namespace

Status Link::Open() {
  auto opened = Connection::Open(address_, client_name_, kAnswerMax);
  if (!opened.ok()) return opened.status().WithPrefix(address_.Shown() + ": ");
  connection_ = std::move(opened).value();
  return Status();
}

Status Link::Do(const std::function<Status(Connection&)>& work) {
  is_failing_ = false;
  for (int64_t until_ns = 0;;) {
    Status status = connection_ && !connection_->IsClosed() ? Status() : Open();
    if (status.ok()) status = work(*connection_);
    if (!IsPassing(status)) return status;
    connection_.reset();
    if (!std::exchange(is_failing_, true)) {
      until_ns = clock_.NowNs() + patience_.count() * kNsInMs;
      on_retry_(status);
    } else if (clock_.NowNs() >= until_ns) {
      return status;
    }
    // The pause also lets the server finish what it received on the old connection.
    Pause(kTryEvery);
  }
}

}  // namespace atrest::moving
