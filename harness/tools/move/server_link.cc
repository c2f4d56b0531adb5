#include "harness/tools/move/server_link.h"

#include <utility>

namespace atrest::moving {
namespace {

constexpr Duration kAnswerMax{10'000};
constexpr Duration kTryEvery{500};
constexpr int kTriesMax = 5;
constexpr int64_t kNsInMs = 1'000'000;

}  // namespace

Status Link::Open() {
  auto opened = Connection::Open(address_, "atrest move", kAnswerMax);
  if (!opened.ok()) return opened.status().WithPrefix(address_.Shown() + ": ");
  connection_ = std::move(opened).value();
  return Status();
}

Status Link::Reach() {
  const int64_t until = clock_.NowNs() + patience_.count() * kNsInMs;
  while (!connection_) {
    Status opened = Open();
    if (!IsPassing(opened) || clock_.NowNs() > until) return opened;
    Pause(kTryEvery);
  }
  return Status();
}

Status Link::Do(const std::function<Status(Connection&)>& work) {
  Status status;
  for (int tries = 0; tries < kTriesMax; ++tries) {
    ATREST_TRY(Reach());
    status = work(*connection_);
    if (!IsPassing(status)) return status;
    Close();
    Pause(kTryEvery);
  }
  return status;
}

}  // namespace atrest::moving
