// The messages out of a store whose format is a row of harness/stores/formats, as export.h does it
// for NATS Streaming: live ones, and what could not be read; not what was deleted.
// Memory: one message. Errors and threads: as export.h.
#pragma once

#include <string>
#include <vector>

#include "harness/stores/format.h"
#include "harness/tools/export/export.h"

namespace atrest::exporting {

// The names of the streams, in the order in which their messages come.
Result<std::vector<std::string>> StreamsOf(const stores::Format& format,
                                           const stores::StoreToRead& store);

Result<ExportSummary> ExportFound(const stores::Format& format, const stores::StoreToRead& store,
                                  const ExportOptions& options, Sink& sink);

}  // namespace atrest::exporting
