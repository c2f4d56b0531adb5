// An inspection as the JSON object that docs/reference/json.md describes.
// Errors: those of the lister. Threads: one.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <ostream>

#include "harness/stores/stan/inspect.h"

namespace atrest::inspect {

// With a newline at the end. Payloads are in it if the inspection kept them.
// LIST provides the messages, which are printed as they arrive. ANALYSIS becomes a member.
Status PrintJson(const Inspection& inspection, const MessageLister& list, std::ostream& out,
                 const nlohmann::ordered_json* analysis = nullptr);

}  // namespace atrest::inspect
