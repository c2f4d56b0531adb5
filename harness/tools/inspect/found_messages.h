// What `atrest inspect` lists of a JetStream store: its messages as they lie in the files, its
// consumers, and what could not be read.
// docs/inspect-json.md has the JSON. A message at a time is in memory.
// Errors: those of the tree; a store that nobody can read is no error.
// Threads: one.
#pragma once

#include <cstdint>
#include <iosfwd>

#include "harness/tools/inspect/surveys.h"

namespace atrest::inspect {

struct FoundOptions {
  bool json = false;
  bool messages = false;  // list each, in the text form
  bool payloads = false;
};

struct FoundSummary {
  uint64_t messages = 0;  // whole ones
  uint64_t damaged = 0;   // places: records with a wrong checksum, and bytes that are no record
};

// SURVEY: what SurveyStore gave of STORE. Its paragraphs are for harness/tools/inspect/diagnosis.
Result<FoundSummary> PrintFound(const stores::StoreToRead& store, const stores::Survey& survey,
                                const FoundOptions& options, std::ostream& out);

}  // namespace atrest::inspect
