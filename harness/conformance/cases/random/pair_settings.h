// The settings of starts in the scenarios that two targets are compared by: each scenario has a
// theme, which most of its starts follow.
// Threads: none shared.
#pragma once

#include "harness/conformance/cases/random/story.h"
#include "harness/scenario/scenario.h"

namespace atrest::generate {

// What all starts of a story have in common, but for the exceptions that Vary makes.
scenario::Settings ThemeOf(Story& story);

// Whether journals are compacted, which usual options do only after minutes.
bool Compacts(const scenario::Settings& settings);

scenario::Settings Vary(scenario::Settings theme, Story& story);

}  // namespace atrest::generate
