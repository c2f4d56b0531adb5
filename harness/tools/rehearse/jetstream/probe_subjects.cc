#include "harness/tools/rehearse/jetstream/probe_subjects.h"

#include <algorithm>
#include <array>
#include <vector>

#include "harness/base/text.h"
#include "harness/nats/subjects.h"
#include "harness/tools/rehearse/use_outcome.h"

namespace atrest::rehearse {
namespace {

// Returns a subject that matches both filters, or "".
std::string SubjectWithin(const std::string& one, const std::string& other) {
  if (!nats::SubjectsOverlap(one, other)) return "";
  std::vector<std::string> tokens;
  for (const std::string& filter : {one, other}) {
    const std::vector<std::string> own = nats::TokensOfSubject(filter);
    tokens.resize(std::max(tokens.size(), own.size()), kOwnStream);
    for (size_t i = 0; i < own.size(); ++i) {
      if (!nats::HasWildcardToken(own[i])) tokens[i] = own[i];
    }
  }
  // Such a subject could be a request to the server.
  const bool is_reserved =
      tokens[0].starts_with("$JS") || tokens[0] == "$SYS" || tokens[0] == "$NRG";
  return is_reserved ? "" : Join(tokens, ".");
}

}  // namespace

std::string ProbeSubject(const nats::StreamSettings& stream,
                         const nats::ConsumerSettings& consumer) {
  std::vector<std::string> filters = consumer.filters();
  filters.emplace_back(">");
  for (const std::string& filter : filters) {
    for (const std::string& stored : stream.subjects()) {
      if (std::string subject = SubjectWithin(stored, filter); !subject.empty()) return subject;
    }
  }
  return "";
}

bool DeliversSubject(const nats::ConsumerSettings& consumer, const std::string& subject) {
  const std::vector<std::string> filters = consumer.filters();
  return filters.empty() || std::ranges::any_of(filters, [&](const std::string& filter) {
           return nats::FilterMatches(filter, subject);
         });
}

std::string ObstacleToPublishing(const nats::StreamSettings& stream) {
  if (stream.is_sealed()) return "it is sealed";
  if (stream.is_mirror()) return "it is a mirror";
  if (stream.subjects().empty()) return "it has no subjects";
  if (nats::FlagOf(stream.json(), "no_ack")) return "it does not acknowledge messages (no_ack)";
  return ProbeSubject(stream).empty() ? "it stores only subjects of the server itself" : "";
}

bool IsCounter(const nats::StreamSettings& stream) {
  return nats::FlagOf(stream.json(), "allow_msg_counter");
}

bool IsRefusedByLimit(const nats::StreamSettings& stream, const client::Answered& refusal) {
  // In this order: the limits of the account, the resources and the storage of the server, and the
  // size of a message.
  constexpr std::array kLimitErrors = {10002, 10023, 10047, 10054};
  constexpr uint64_t kProbeBytesMax = 1024;
  // A full stream answers with the same code as a failed write, and a counter can overflow.
  const bool may_be_full = stream.discards_new() || IsCounter(stream) ||
                           (stream.max_bytes() > 0 && stream.max_bytes() < kProbeBytesMax);
  return may_be_full || std::ranges::contains(kLimitErrors, refusal.error);
}

}  // namespace atrest::rehearse
