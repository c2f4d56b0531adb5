// A survey for people: who wrote the store, which key opens how much, what a server will do with
// it, and what to do next. What servers do was measured on 2.9.10, 2.10.27 and 2.15.1.
// Threads: pure functions.
#pragma once

#include <string>
#include <vector>

#include "harness/stores/jetstream/surveyed.h"
#include "harness/tools/inspect/surveys.h"

namespace atrest::stores::jetstream {

// How many key files there are, and who opens them.
struct KeyCount {
  uint64_t files = 0;
  uint64_t damaged = 0;  // no key can open them
  std::map<const NamedKey*, uint64_t> opened;
  uint64_t locked() const;
};
KeyCount CountKeys(const SurveyedStore& store);

// Whether a server with one of KEYS as it was given, or without any, shows all of the store.
bool IsServed(const SurveyedStore& store);

// DAMAGED: how many files besides those of messages are.
std::vector<Said> Advise(const SurveyedStore& store, const Writer& writer, const NamedKeys& keys,
                         size_t damaged);

}  // namespace atrest::stores::jetstream
