// The migration of the entries that release 0.11 and earlier wrote, which quote a message:
//
//   ID # MESSAGE
//   ID may-pass # PATTERN
//   SCENARIOS REQUIREMENT # PATTERN
//
// Only a run shows which facts a quotation stands for. Until `--update` has replaced it by those,
// an entry matches the message that it quotes, so it never accepts more than it did. The findings
// that those releases saved lack some facts, and are matched against the comment of any entry.
// Threads: pure functions.
#pragma once

#include <string>

#include "harness/conformance/decide/policy/failure.h"
#include "harness/conformance/decide/policy/list_entry.h"

namespace atrest::policy {

// `word` is what stands between the scenarios and the quotation, and may be empty.
void ReadQuotedEntry(const std::string& word, ListEntry& entry);
std::string QuotedLine(const ListEntry& entry);

bool MatchesQuotation(const ListEntry& entry, const Failure& failure);
bool QuotesDiskOracle(const ListEntry& entry);
bool QuotesHarmBeyondDefect(const ListEntry& entry);

}  // namespace atrest::policy
