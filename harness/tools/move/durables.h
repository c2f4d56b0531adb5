// Durable subscriptions as their users know them: a client's, or that of a queue group, whatever
// members it has at the moment.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "harness/stores/stan/contents.h"

namespace atrest::moving {

struct Durable {
  std::string name;
  std::string client;  // "" of a queue group
  std::string group;   // "" of a client
  uint64_t last_sent = 0;
  std::set<uint64_t> unacknowledged;  // of those up to the last sent
  int32_t max_in_flight = 0;
  int32_t ack_wait_s = 0;

  // "durable D of client C"
  std::string Shown() const;
};

// SUBSCRIPTIONS: of one channel. What is not durable ends with its client, and is left out.
std::vector<Durable> DurablesOf(const std::vector<stores::Subscription>& subscriptions);

// Names that JetStream takes for a stream or a consumer, made of what people called the thing: the
// likeliest first.
std::string PlainName(const std::string& name);
// Of consumers, which have no clients: NAME where only one of ALL is called so.
std::string ConsumerName(const Durable& durable, const std::vector<Durable>& all);

}  // namespace atrest::moving
