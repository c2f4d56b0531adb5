#include "harness/nats/filter_index.h"

#include <algorithm>
#include <boost/container/small_vector.hpp>
#include <utility>

#include "harness/nats/subjects.h"

namespace atrest::nats {

void FilterIndex::Add(std::string_view filter, size_t id) {
  size_t node = 0;
  for (filter = filter.empty() ? ">" : filter; !filter.empty();) {
    const std::string_view token = TakeToken(filter);
    if (token == ">") {
      nodes_[node].open_ended.push_back(id);
      return;
    }
    node = nodes_[node].children.try_emplace(std::string(token), nodes_.size()).first->second;
    if (node == nodes_.size()) nodes_.emplace_back();
  }
  nodes_[node].ending.push_back(id);
}

bool FilterIndex::AnyMatch(std::string_view subject,
                           const std::function<bool(size_t id)>& visit) const {
  constexpr size_t kUsualBranches = 8;
  // Each entry is a node, and the part of the subject that it has not matched yet.
  boost::container::small_vector<std::pair<size_t, std::string_view>, kUsualBranches> open;
  open.emplace_back(0, subject);
  while (!open.empty()) {
    auto [index, rest] = open.back();
    open.pop_back();
    const Node& node = nodes_[index];
    if (std::ranges::any_of(rest.empty() ? node.ending : node.open_ended, std::cref(visit)))
      return true;
    if (rest.empty()) continue;
    const std::string_view token = TakeToken(rest);
    const auto literal = node.children.find(token);
    const auto any = node.children.find("*");
    if (literal != node.children.end()) open.emplace_back(literal->second, rest);
    if (any != node.children.end() && any != literal) open.emplace_back(any->second, rest);
  }
  return false;
}

}  // namespace atrest::nats
