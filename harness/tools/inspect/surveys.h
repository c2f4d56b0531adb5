// What `atrest inspect` reports about a JetStream store besides its messages.
// Threads: values.
#pragma once

#include <string>
#include <vector>

#include "harness/stores/format.h"

namespace atrest::stores {

// A paragraph for people.
struct Said {
  std::string about;  // "Store", "Keys", "Server" or "Next"
  std::string text;
};

// What a store holds besides its messages, and what that means.
struct Survey {
  std::vector<Said> says;
  std::vector<FoundConsumer> consumers;
  std::string details;         // all of it to programs: members of a JSON object, a line each
  std::vector<Unread> damage;  // of files that hold no messages
  bool is_locked = false;      // it is encrypted, and no key opens any of it
  bool is_misread = false;     // keys open some of it, but none as it was given
  bool is_served = false;      // a server with one of the keys as it was given shows all of it
};

}  // namespace atrest::stores
