// What the model knows of the server that it judges. An unknown server is held only to the
// documentation. A known release of nats-server is also held to the boundaries in its source code.
// Before the release that changed a rule on purpose, both answers are right. A bug is always wrong.
// Threads: values.
#pragma once

#include <compare>

#include "harness/scenario/verdict/check.h"

namespace atrest::oracle {

struct KnownServer {
  // The last two numbers of a release 2.MINOR.PATCH.
  struct Version {
    int minor = 0;
    int patch = 0;

    friend auto operator<=>(const Version&, const Version&) = default;
  };

  Version version = {};
  bool has_stock_records = false;  // Its records have the sizes of those of nats-server.
  bool is_cluster = false;

  bool IsAtLeast(int minor, int patch = 0) const { return version >= Version{minor, patch}; }
  // For a change that was made in one series and backported to an earlier one.
  bool HasChange(Version backport, Version first) const {
    return version >= (version.minor == backport.minor ? backport : first);
  }
  // The check that objects to a bug which these releases have fixed.
  verdict::Check CheckOfFix(Version backport, Version first) const {
    return HasChange(backport, first) ? verdict::Check::kExactRules : verdict::Check::kNarrowDoubts;
  }
  bool is_exact() const { return IsAtLeast(9, 10); }
  // In a cluster, what a node has in memory also depends on how it has caught up.
  bool is_exact_and_alone() const { return is_exact() && !is_cluster; }
};

}  // namespace atrest::oracle
