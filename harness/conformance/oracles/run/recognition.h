// Finds out whether a server that declares no format of its own writes that of nats-server or of
// NATS Streaming. If it does not, nearly every scenario would fail for that one reason.
// Errors: any trouble counts as recognised, and is left to the scenarios. Threads: none shared.
#pragma once

#include "harness/drivers/server/driver.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::runner {

enum class Recognition {
  kRecognised,
  kOtherFiles,        // A JetStream server keeps a message, but writes no block of nats-server.
  kUnreadableBlocks,  // It writes blocks, but atrest cannot read them.
  kOtherKey,          // Either server writes intact records that the configured key does not open.
  kOtherRecords,      // NATS Streaming keeps its messages without plaintext, in unknown records.
};

// Both store messages on `empty`, which has not been started yet, and look for them in the files.
Recognition RecogniseJetstreamFiles(driver::Driver& empty);
Recognition RecogniseStanFiles(driver::Driver& empty);

// Gives the one hint for a run that was judged by behaviour because of `recognition`. Unreadable
// blocks and unknown records may as well be a defect, so they also fail the run. Another key fails
// it without that hint.
void ReportRecognition(Recognition recognition, verdict::RunSummary& summary);

}  // namespace atrest::runner
