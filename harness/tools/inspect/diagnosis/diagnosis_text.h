// A diagnosis in plain words: what the folder is, what is wrong, which key opens how much, what a
// server does with it, what to do next; then a line for each channel. The words may change between
// versions; programs read the exit code of `inspect`, or JSON (docs/reference/json.md).
// Strings of the store are quoted and escaped. No key is printed.
// Threads: a pure function.
#pragma once

#include <string>

#include "harness/tools/analysis/stan/diagnosis.h"

namespace atrest::diagnosis {

std::string PrintDiagnosis(const Diagnosis& diagnosis, bool is_verbose = false);

}  // namespace atrest::diagnosis
