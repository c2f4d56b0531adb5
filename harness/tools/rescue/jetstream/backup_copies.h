// What a rescue must know about the copies of streams that come from backups.
// Errors: kUnsupported, with a sentence for the user. Threads: none shared.
#pragma once

#include <vector>

#include "harness/tools/copies/jetstream/stream_copy.h"
#include "harness/tools/rescue/report.h"

namespace atrest::rescue {

// A backup does not name its account. This gives each one the account that the other COPIES have
// for its stream, so that they are merged.
Status AssignAccountsToBackups(std::vector<StreamCopy>& copies);

// Removes each consumer that was read from a damaged part of a backup, if another of the COPIES of
// its stream has it.
void PreferIntactConsumers(const std::vector<StreamCopy*>& copies);

// Adds to OUTCOME what the backups among COPIES show besides messages, such as lost consumers.
void ReportBackups(const std::vector<const StreamCopy*>& copies, Rescued& outcome);

}  // namespace atrest::rescue
