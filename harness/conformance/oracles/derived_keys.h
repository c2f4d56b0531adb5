// Collects the keys that an adapter says it has derived, for the disk oracle's search. Each gets a
// name with its number, so that no finding has to show it.
// Errors: none. Threads: none shared.
#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace atrest::judge {

class DerivedKeys {
 public:
  // `given` are the keys of the scenario by name, which are searched for anyway.
  explicit DerivedKeys(const std::map<std::string, std::string>& given);

  // Returns the name and the bytes of each key that is new and can be searched for.
  std::vector<std::pair<std::string, std::string>> Add(const std::vector<std::string>& keys);

  // Sentences about the keys that were left out.
  const std::set<std::string>& gaps() const { return gaps_; }

 private:
  std::set<std::string> known_;
  size_t count_ = 0;
  std::set<std::string> gaps_;
};

}  // namespace atrest::judge
