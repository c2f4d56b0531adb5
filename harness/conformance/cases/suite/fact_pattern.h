// Describes failures by their facts, for lists, signatures and disputes:
//
//   REQUIREMENT EFFECTS [NAME=VALUE]...
//
// docs/reference/known-defects.md defines the facts. Every word and value is a glob pattern.
// Errors: kInvalid for a text that is no such description.
// Threads: values.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/scenario/verdict/finding.h"
#include "reference/base/status.h"

namespace atrest::suite {

class FactPattern {
 public:
  // What a match may leave out of account.
  struct Latitude {
    bool any_requirement = false;     // A variant may cite another one than its original.
    bool any_extent = false;          // Names and numbers differ in another release.
    bool any_further_effect = false;  // A defect's signature bounds the other effects.
  };
  enum class Reach { kThisHarm, kAnyExtent, kAnyStreamAndExtent };

  static Result<FactPattern> Parse(const std::string& text);
  // The result matches the finding.
  static FactPattern Of(const verdict::Finding& finding, Reach reach);

  bool Matches(const verdict::Finding& finding, const Latitude& latitude) const;
  std::string Print() const;

  const std::string& requirement() const { return requirement_; }
  bool Has(const std::string& name) const { return facts_.contains(name); }

 private:
  bool Allows(const char* name, const std::string& value) const;
  bool Covers(const verdict::Impact& impact, const verdict::Finding& finding,
              const Latitude& latitude) const;

  std::string requirement_;
  std::vector<std::string> effects_;
  std::map<std::string, std::string> facts_;
  std::vector<uint64_t> messages_max_;  // For each effect, unless there are none.
};

}  // namespace atrest::suite
