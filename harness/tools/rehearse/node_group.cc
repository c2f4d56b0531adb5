#include "harness/tools/rehearse/node_group.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "harness/tools/rehearse/last_words.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::rehearse {

void NodeGroup::Add(std::string name, std::unique_ptr<driver::Server> server) {
  nodes_.push_back({name.empty() ? "" : "node " + std::move(name) + ": ", std::move(server)});
}

std::string NodeGroup::Refusal(Duration limit) {
  for (size_t i = 0; i < nodes_.size() && refusal_.empty(); ++i) {
    if (!nodes_[i].server->End(i == 0 ? limit : Duration(0))) continue;
    LogOf(i);
    refusal_ = nodes_[i].prefix + LastWordsOf(*nodes_[i].server);
  }
  return refusal_;
}

bool NodeGroup::Await(Duration limit, const std::function<bool()>& done) {
  constexpr Duration kPause(50);
  env::SystemClock clock;
  const int64_t until = clock.NowNs() + std::chrono::nanoseconds(limit).count();
  while (!done()) {
    if (!Refusal(kPause).empty() || clock.NowNs() >= until) return false;
  }
  return true;
}

const std::vector<verdict::LogLine>& NodeGroup::LogOf(size_t node) {
  std::ranges::move(nodes_[node].server->TakeLog(), std::back_inserter(nodes_[node].log));
  return nodes_[node].log;
}

Result<std::vector<std::string>> NodeGroup::Stop() {
  std::vector<std::string> all;
  for (size_t i = 0; i < nodes_.size(); ++i) {
    nodes_[i].server->Stop();
    ATREST_ASSIGN(const auto warnings, WarningsIn(LogOf(i)));
    for (const std::string& warning : warnings) all.push_back(nodes_[i].prefix + warning);
  }
  return all;
}

}  // namespace atrest::rehearse
