// Finds the filters that match a subject, in a time that does not grow with the number of those
// that do not match. Filters have the meaning that subjects.h describes.
// Threads: any number may read, as long as none adds a filter.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace atrest::nats {

class FilterIndex {
 public:
  // `id` is the caller's name for the filter. Several filters may have the same one.
  void Add(std::string_view filter, size_t id);

  // Calls `visit` with the id of each filter that matches, until it returns true. Returns whether
  // it has. Equal filters are visited in the order in which they were added.
  bool AnyMatch(std::string_view subject, const std::function<bool(size_t id)>& visit) const;

 private:
  struct Node {
    std::map<std::string, size_t, std::less<>> children;  // By token, including "*".
    std::vector<size_t> ending;                           // The filters that end here.
    std::vector<size_t> open_ended;                       // Those whose next token is ">".
  };

  std::vector<Node> nodes_ = std::vector<Node>(1);  // The first is the root.
};

}  // namespace atrest::nats
