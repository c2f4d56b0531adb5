// The options that select messages: --subject, --sequence, --since, --before, --drop and --only.
// Each verb has its own option for MessageSelection::streams.
// Errors: CommandError. Threads: one.
#pragma once

#include "harness/base/options/verb.h"
#include "harness/tools/common/message_selection.h"

namespace atrest::cli {

struct SelectionArguments {
  selection::MessageSelection selection = {};
  bool keeps = false;
};

void AddSelectionOptions(options::Verb verb, SelectionArguments& arguments);

// For a verb that only reads. It keeps the selected messages unless --drop was given.
selection::MessageSelection SelectionToRead(const SelectionArguments& arguments);
// For a verb whose output replaces a store. A mistake loses data, so --drop or --only is required.
selection::MessageSelection SelectionToWrite(const SelectionArguments& arguments);

}  // namespace atrest::cli
