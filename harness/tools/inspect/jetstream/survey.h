// What a JetStream store holds besides its messages, and what that means to whoever has it.
// Errors and threads: as format.h.
#pragma once

#include "harness/tools/inspect/surveys.h"

namespace atrest::stores::jetstream {

Result<Survey> SurveyStore(const StoreToRead& store);

}  // namespace atrest::stores::jetstream
