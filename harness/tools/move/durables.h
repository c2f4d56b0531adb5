// The names that a move gives to durable subscriptions, and to the streams and consumers it makes.
// Threads: pure functions.
#pragma once

#include <string>
#include <vector>

#include "harness/stores/store.h"

namespace atrest::moving {

using Durable = stores::Consumer;

// Returns "durable D of client C". The text is stored in the description of the consumer, where a
// later run looks for it, so it must not change.
std::string Describe(const Durable& durable);

// Names that JetStream takes for a stream or a consumer, made of what people called the thing: the
// likeliest first.
std::string PlainName(const std::string& name);
// Of consumers, which have no clients: NAME where only one of ALL is called so.
std::string ConsumerName(const Durable& durable, const std::vector<Durable>& all);

}  // namespace atrest::moving
