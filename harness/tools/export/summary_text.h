// The parts of the report of an export. Threads: pure functions.
#pragma once

#include <string>
#include <vector>

#include "harness/base/paragraphs.h"
#include "harness/tools/export/export.h"

namespace atrest::exporting {

// Sentences on what was written, of which the first sums up. WHERE is empty for standard output.
std::vector<std::string> ExportedSentences(const ExportSummary& summary, const std::string& where);

// Adds a paragraph for each kind of data that could not be exported.
void AddNotExported(const ExportSummary& summary, diagnosis::Paragraphs& text);

}  // namespace atrest::exporting
