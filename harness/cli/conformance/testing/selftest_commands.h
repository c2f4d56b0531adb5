// The commands of atrest-selftest, which tests the harness and the reference, and is not installed.
#pragma once

#include "harness/cli/command.h"

namespace atrest::cli {

void AddMeasuredCommand(options::Verb program, RunVerb& chosen);
void AddProveCommand(options::Verb program, RunVerb& chosen);

}  // namespace atrest::cli
