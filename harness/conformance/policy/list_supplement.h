// Keeps a user's list of known failures working after atrest has gained scenarios and checks. The
// list cannot name what they find, so the shipped list of the server's release applies to them. It
// only ever accepts a failure: what it lists may pass, as it does in a fork that has fixed it.
// Errors: those of reading a frozen suite.
// Threads: values.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "harness/conformance/policy/known_failures.h"
#include "harness/conformance/suite/suite.h"

namespace atrest::policy {

// The frozen suite that LIST was written for: the one that it records, or else the oldest that has
// every scenario that it names. There is none for a list that records none and names no scenario,
// or that is newer than all frozen suites.
Result<std::optional<suite::SuiteVersion>> SuiteOfList(const KnownFailures& list,
                                                       const suite::Suite& suite);

class ListSupplement {
 public:
  // LIST was written for VERSION. SHIPPED is empty for a target that has no such list.
  ListSupplement(const KnownFailures& list, const suite::SuiteVersion& version,
                 KnownFailures shipped);

  // Whether its scenario or its check is newer than the list.
  bool IsNewer(const Failure& failure) const;
  // The entry of the shipped list for such a failure.
  verdict::Listing ListingOf(const Failure& failure) const;
  const std::string& version() const { return version_; }
  // Whether VERDICT is of a newer scenario that has run, or has a result of a newer check.
  bool Concerns(const verdict::Verdict& verdict) const;

 private:
  bool IsNewer(const verdict::Verdict& verdict) const;

  std::set<std::string> covered_;  // The scenarios about which the list's author has decided.
  std::string version_;
  verdict::SuiteProfile profile_;
  KnownFailures shipped_;
};

}  // namespace atrest::policy
