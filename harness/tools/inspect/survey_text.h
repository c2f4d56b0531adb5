// What a survey of a store says, as `atrest inspect` prints it first: what the folder is, who wrote
// it, which key opens how much, what a server will do with it, and what to do next.
// Threads: pure.
#pragma once

#include <string>

#include "harness/tools/inspect/surveys.h"

namespace atrest::diagnosis {

// NAME: the store's, as it was given.
std::string PrintSurvey(const stores::Format& format, const std::string& name,
                        const stores::Survey& survey);

}  // namespace atrest::diagnosis
