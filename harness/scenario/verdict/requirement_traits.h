// What each requirement means to the harness. The build generates the table from
// scenarios/requirements.json. It describes this program's own checks, so the register below
// another --root, such as that of an old capture, cannot weaken them.
// Threads: pure functions.
#pragma once

#include <span>
#include <string_view>

#include "harness/scenario/verdict/finding.h"

namespace atrest::verdict {

enum class Sought { kNothing, kPayloads, kSecrets };

struct RequirementTraits {
  std::string_view id = {};
  Suite suite = Suite::kConformance;
  Harm harm = Harm::kNone;
  // Neither a client nor a search of the files can show that it holds.
  bool needs_format = false;
  // A scenario that is mainly about it shows nothing under another cipher than it names.
  bool needs_cipher = false;
  // It is about messages being kept, which conformance asks of any store.
  bool any_store = false;
  // To violate it is only to differ from NATS Streaming, even in a hardening scenario.
  bool only_differs = false;
  // What the search for plaintext must not find. A hit is a violation in any history.
  Sought searches_for = Sought::kNothing;
};

// Sorted by id.
std::span<const RequirementTraits> AllRequirementTraits();

// An unknown id has the defaults, except that "K-" and "H-" begin those of compatibility and
// hardening.
RequirementTraits TraitsOf(std::string_view id);

}  // namespace atrest::verdict
