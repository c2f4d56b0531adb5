// A value for each member of the configurations of a stream and of a consumer.
// Threads: constants.
#pragma once

#include <span>

#include "harness/conformance/cases/exhaustive/factors.h"

namespace atrest::enumeration {

template <typename Config>
struct MemberValue {
  const char* name;  // That of the member in a scenario, with the value if it is one of a few.
  void (*set)(Config&);
  int minor = 9;  // The first series that has it.
  Traits forbids = 0;
  Traits uses = 0;
};

// A stream's subjects begin with its name. A consumer's filters lack that beginning.
std::span<const MemberValue<scenario::MakeStream>> StreamValues();
std::span<const MemberValue<scenario::MakeConsumer>> ConsumerValues();

}  // namespace atrest::enumeration
