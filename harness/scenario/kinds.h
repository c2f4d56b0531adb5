// The kinds of steps, and what is true of each whatever its members say: one row a kind in
// kinds.cc. The loader, the order of steps, drivers and judges ask here and not for the names of
// kinds.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <string>
#include <type_traits>
#include <variant>
#include <vector>

#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/observation.h"

namespace atrest::scenario {

struct StepKind {
  enum class Server { kAny, kRunning, kStopped };  // what must be so before it
  // What it is done to: a server that stands alone; of a cluster one node, or one or all nodes; all
  // that clients see as one. A server that stands alone is its own and only node.
  enum class On { kLoneServer, kNode, kNodes, kService };

  const char* name;  // its member in a scenario's step
  Server server;
  On on;
  const char* need;    // a capability that each such step needs (needs.h); "" for none
  bool changes_files;  // the harness writes into the store itself
  Action (*make)();    // a new one
  size_t outcome;      // the index in verdict::Outcome of what is seen of it when it is done
};

const StepKind& KindOf(const Action& action);
const StepKind& KindOf(const ClientStep& step);
const StepKind& KindOf(const JetstreamStep& step);

// STEP as a KIND, also as one of a client's steps or of JetStream's; null where it is another.
template <typename Kind>
const Kind* As(const Action& step) {
  if constexpr (std::is_constructible_v<ClientStep, Kind>) {
    const auto* client = std::get_if<ClientStep>(&step);
    return client == nullptr ? nullptr : std::get_if<Kind>(client);
  } else if constexpr (std::is_constructible_v<JetstreamStep, Kind>) {
    const auto* of_jetstream = std::get_if<JetstreamStep>(&step);
    return of_jetstream == nullptr ? nullptr : std::get_if<Kind>(of_jetstream);
  } else {
    return std::get_if<Kind>(&step);
  }
}

// Whether STEP is one of KINDS.
template <typename... Kinds>
bool Is(const Action& step) {
  return (... || (As<Kinds>(step) != nullptr));
}
template <typename... Kinds>
bool Is(const ClientStep& step) {
  return (... || std::holds_alternative<Kinds>(step));
}

// Whether the outcome is of the kind, and has the shape, that the step leads to.
bool IsOutcomeOf(const Action& action, const verdict::Outcome& outcome);

// Whether it sends bytes that no client library does.
bool IsRaw(const Action& action);
bool IsRaw(const ClientStep& step);

// The client or the open subscription that STEP is of; null if it is of none.
const std::string* ClientOf(const ClientStep& step);
const std::string* SubscriptionOf(const ClientStep& step);

// All: those of every target, of JetStream, of named clients.
std::vector<const StepKind*> StepKinds();

}  // namespace atrest::scenario
