// The members of the JetStream steps, for reading, writing and listing them (form.h).
// Private to harness/scenario.
// Errors: throws LoadError (json_cursor.h) while reading.
// Threads: pure functions.
#pragma once

#include "harness/scenario/form.h"
#include "harness/scenario/jetstream/steps.h"

namespace atrest::scenario {

void JetstreamMembers(JetstreamStep& step, Form& form);

}  // namespace atrest::scenario
