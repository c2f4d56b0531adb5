// Subjects, and filters, in which the token "*" stands for one token and a final ">" for one or
// more. The oracles match subjects with their own code (scenario/subject_match.h).
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace atrest::nats {

// Removes the first token of SUBJECT and returns it.
std::string_view TakeToken(std::string_view& subject);
// Empty tokens are included.
std::vector<std::string> TokensOfSubject(std::string_view subject);

// Wildcards are allowed.
bool IsWellFormedSubject(std::string_view subject);
bool HasWildcardToken(std::string_view subject);

// An empty filter matches every subject, as it does in a consumer, a purge and a transform. After a
// match, WILDCARDS (unless null) has received what each wildcard stands for.
bool FilterMatches(std::string_view filter, std::string_view subject,
                   std::vector<std::string_view>* wildcards = nullptr);
// Whether some message matches both filters.
bool SubjectsOverlap(std::string_view a, std::string_view b);
// Whether the filter WIDE matches every message that the filter NARROW matches.
bool CoversSubject(std::string_view wide, std::string_view narrow);

// What the reply subject of a JetStream delivery says about the message.
struct AckSubject {
  uint64_t deliveries = 0;  // Including this one.
  uint64_t sequence = 0;    // In the stream.
  uint64_t pending = 0;     // The number of messages that follow.
  uint64_t consumer_sequence = 0;
};
// Returns nothing for any other subject.
std::optional<AckSubject> ParseAckSubject(std::string_view subject);

}  // namespace atrest::nats
