// What findings mean if they are about a store that a server is using.
// Threads: one caller.
#pragma once

#include <string>

#include "harness/stores/live/view.h"
#include "harness/tools/analysis/analysis.h"

namespace atrest::source {

// The harmless finding that a store is in use.
analysis::Finding StoreInUse();
// The finding that makes an answer unknown. CAUSE is in whole sentences.
analysis::Finding ChangedWhileRead(std::string cause);
bool HasChangedWhileRead(const analysis::Findings& findings);

// Makes each finding unknown that an unfinished write could explain.
void WithholdVerdicts(const stores::live::View& view, analysis::Findings& findings);
// Adds that the store is in use, and that VIEW is not consistent, where this is so.
void AddUseFindings(const stores::live::View& view, analysis::Findings& findings);
// Does both.
void NoteUse(const stores::live::View& view, analysis::Analysis& analysis);

}  // namespace atrest::source
