// The tables of actions (actions.h), and the choice among them.
// Private to harness/conformance/cases/random/jetstream.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "harness/conformance/cases/random/jetstream/draft.h"

namespace atrest::generate::history {

// An action either acts on one stream or needs none.
struct WeightedAction {
  uint64_t weight;
  std::optional<Feature> feature;
  void (*on_stream)(Draft&, StreamState&);
  void (*on_server)(Draft&) = nullptr;
};

// Gives a new draft its features, and returns the actions from which it draws.
std::vector<WeightedAction> ChooseActions(Draft& draft);

// Draws one of those whose feature the running server has.
const WeightedAction& AnyAction(Draft& draft, std::span<const WeightedAction> actions);

}  // namespace atrest::generate::history
