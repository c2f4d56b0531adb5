// What atrest can observe of a target, and what it knows beforehand. Each oracle asks for the one
// thing that it relies on, and not for the kind of target.
// Threads: values and pure functions.
#pragma once

#include <string>
#include <vector>

namespace atrest::scenario {

struct Observables {
  // The names, sizes and records of its files mean what they do for a NATS server. Otherwise its
  // files are only searched, and experiments take the place of parsing.
  bool knows_layout = true;
  // It refuses the same starts as a NATS server, and converts the same messages.
  bool knows_key_rules = true;
  // What it delivers for a message that it cannot decrypt has the form of NATS Streaming.
  bool knows_envelope = true;
  // A second server can go on with a copy of its directory.
  bool can_copy_store = true;
};

Observables ObservablesOf(const std::vector<std::string>& capabilities);

}  // namespace atrest::scenario
