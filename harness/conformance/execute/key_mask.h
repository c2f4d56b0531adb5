// Keeps the keys that a target quotes out of reports. The oracles have seen the texts as they were,
// so a key in a log is still a finding. A key becomes its name in angle brackets, as in a trace.
// Threads: values.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "harness/scenario/verdict/observation.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::runner {

class KeyMask {
 public:
  // `keys` are by name. A key that is too short to be told from an ordinary word is hidden only if
  // `hides_short_keys`, and only as a whole word.
  KeyMask(const std::map<std::string, std::string>& keys, bool hides_short_keys);

  // Learns which keys the target quotes, and which it has derived.
  void Observe(const std::vector<verdict::Observation>& seen);
  // For the texts of further targets, which nobody has observed.
  void AssumeAllAreQuoted();

  void Hide(std::string& text) const;
  void Hide(verdict::Finding& finding) const;
  void Hide(verdict::Verdict& verdict) const;

 private:
  using Replacements = std::vector<std::pair<std::string, std::string>>;

  void Add(const std::string& key, const std::string& mask);
  void Observe(const std::string& text);
  void Use(const std::string& from, const std::string& to);

  Replacements forms_;  // Each spelling of each key, with its mask.
  Replacements words_;  // The same for short keys.
  Replacements used_;   // The longest comes first, because one key may begin with another.
};

}  // namespace atrest::runner
