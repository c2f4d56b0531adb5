// What `atrest inspect` lists of a JetStream store: its records as they lie in the files, and what
// could not be read. docs/reference/json.md describes the JSON.
// Errors: those of the tree; a store that nobody can read is no error.
// Memory: a block for each worker. Threads: one, and the store's workers.
#pragma once

#include <iosfwd>
#include <string>

#include "harness/stores/format.h"

namespace atrest::inspect {

// MORE is further members of the JSON object, and must not be empty.
Status PrintStoreAsJson(const stores::StoreToRead& store, bool with_payloads,
                        const std::string& more, std::ostream& out);

// Prints a line for each record, and for each place that is none.
Status ListRecords(const stores::StoreToRead& store, bool with_payloads, std::ostream& out);

}  // namespace atrest::inspect
