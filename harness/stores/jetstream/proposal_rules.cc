#include "harness/stores/jetstream/proposal_rules.h"

#include <algorithm>
#include <charconv>

#include "harness/stores/jetstream/json_members.h"

namespace atrest::stores::jetstream {
namespace {

// Removes the first token of SUBJECT and returns it.
std::string_view TakeSubjectToken(std::string_view& subject) {
  const std::string_view token = subject.substr(0, subject.find('.'));
  subject.remove_prefix(std::min(subject.size(), token.size() + 1));
  return token;
}

// The line of HEADER that has the field NAME, with the line end before it; empty if there is none.
std::string_view FindHeaderLine(ByteView header, const std::string& name) {
  const std::string_view text = AsText(header);
  const size_t begin = text.find("\r\n" + name + ":");
  if (begin == std::string_view::npos) return {};
  return text.substr(begin, text.find("\r\n", begin + 2) - begin);
}

std::string_view FindHeaderField(ByteView header, const std::string& name) {
  std::string_view line = FindHeaderLine(header, name);
  if (line.empty()) return {};
  line.remove_prefix(name.size() + 3);
  line.remove_prefix(std::min(line.size(), line.find_first_not_of(' ')));
  return line;
}

// A server adds this field to messages that cross accounts, and does not store it.
Bytes WithoutRequestInfo(ByteView header) {
  const std::string_view line = FindHeaderLine(header, "Nats-Request-Info");
  std::string text(AsText(header));
  if (line.empty()) return ToBytes(text);
  text.erase(static_cast<size_t>(line.data() - AsText(header).data()), line.size());
  return text == "NATS/1.0\r\n\r\n" ? Bytes() : ToBytes(text);
}

// The N of "$N" or "{{wildcard(N)}}"; 0 for any other token.
size_t WildcardNumber(std::string_view token) {
  std::string text(token);
  std::erase(text, ' ');
  const bool is_call =
      (text.starts_with("{{wildcard(") || text.starts_with("{{Wildcard(")) && text.ends_with(")}}");
  if (!is_call && !text.starts_with('$')) return 0;
  const char* const begin = text.data() + (is_call ? text.find('(') + 1 : 1);
  const char* const end = text.data() + text.size() - (is_call ? 3 : 0);
  size_t number = 0;
  return std::from_chars(begin, end, number).ptr == end ? number : 0;
}

std::vector<std::string> ConsumerFilters(const std::vector<std::string>& consumers) {
  namespace jm = json_members;
  std::vector<std::string> filters;
  for (const std::string& consumer : consumers) {
    const jm::Json json = jm::Parse(consumer);
    const jm::Json& several = jm::Member(json, "filter_subjects");
    if (several.empty()) filters.push_back(jm::Text(json, "filter_subject"));
    for (const jm::Json& filter : several)
      filters.push_back(filter.is_string() ? filter.get<std::string>() : "");
  }
  return filters;
}

}  // namespace

bool MatchSubjectFilter(std::string_view filter, std::string_view subject,
                        std::vector<std::string_view>* wildcards) {
  if (filter.empty()) filter = ">";
  while (!filter.empty() && !subject.empty()) {
    const std::string_view wanted = TakeSubjectToken(filter);
    const std::string_view token = wanted == ">" ? subject : TakeSubjectToken(subject);
    if (wanted != ">" && wanted != "*") {
      if (wanted != token) return false;
      continue;
    }
    if (wildcards != nullptr) wildcards->push_back(token);
    if (wanted == ">") return true;
  }
  return filter.empty() && subject.empty();
}

ProposalRules::ProposalRules(const std::string& configuration,
                             const std::optional<std::vector<std::string>>& consumers) {
  namespace jm = json_members;
  const jm::Json json = jm::Parse(configuration);
  is_known_ = json.is_object();
  is_mirror_ = jm::Member(json, "mirror").is_object();
  allows_rollup_ = jm::Flag(json, "allow_rollup_hdrs") && !jm::Flag(json, "deny_purge");
  has_delete_markers_ = jm::Number(json, "subject_delete_marker_ttl") > 0 &&
                        jm::Number(json, "max_msgs_per_subject") != 1;
  is_compressed_ = jm::Text(json, "compression") == "s2";
  if (jm::Text(json, "discard") == "new") {
    const bool is_per_subject = jm::Flag(json, "discard_new_per_subject");
    const uint64_t total = jm::Number(json, "max_msgs");
    const uint64_t each = is_per_subject ? jm::Number(json, "max_msgs_per_subject") : 0;
    refuses_at_messages_ = total == 0 || each == 0 ? total + each : std::min(total, each);
    refuses_at_bytes_ = jm::Number(json, "max_bytes");
  }
  transform_source_ = jm::Text(jm::Member(json, "subject_transform"), "src");
  transform_destination_ = jm::Text(jm::Member(json, "subject_transform"), "dest");
  if (jm::Text(json, "retention") == "interest" && consumers)
    interest_ = ConsumerFilters(*consumers);
}

void ProposalRules::TransformSubject(ProposalOutcome& outcome) const {
  std::vector<std::string_view> wildcards;
  if (transform_destination_.empty() ||
      !MatchSubjectFilter(transform_source_, outcome.subject, &wildcards)) {
    return;
  }
  std::string subject;
  for (std::string_view rest = transform_destination_; !rest.empty();) {
    std::string_view token = TakeSubjectToken(rest);
    const size_t number = token == ">" ? wildcards.size() : WildcardNumber(token);
    if (number > 0 && number <= wildcards.size()) {
      token = wildcards[number - 1];
    } else if (token.starts_with("{{")) {
      outcome.may_differ = true;
      return;
    }
    subject.append(subject.empty() ? "" : ".").append(token);
  }
  outcome.subject = subject;
}

void ProposalRules::CheckHeader(const ProposedMessage& message, const ProposalContext& context,
                                ProposalOutcome& outcome) const {
  const auto field = [&](const char* name) { return FindHeaderField(message.header, name); };
  outcome.message_id = field("Nats-Msg-Id");
  const std::string_view rollup = field("Nats-Rollup");
  const bool is_rollup = allows_rollup_ && (rollup == "sub" || rollup == "all");
  if (is_rollup) outcome.replaces = rollup == "sub" ? outcome.subject : "";
  // The server raises a TTL that is shorter than that of the stream's delete markers.
  if (has_delete_markers_ && !field("Nats-TTL").empty() && field("Nats-Marker-Reason").empty())
    outcome.may_differ = true;
  if (is_mirror_ || message.is_sourced || message.batch_position > 0) return;
  bool is_rejected = is_known_ && !rollup.empty() && !is_rollup;
  if (const auto expected = field("Nats-Expected-Last-Sequence"); !expected.empty()) {
    uint64_t sequence = 0;
    std::from_chars(expected.data(), expected.data() + expected.size(), sequence);
    is_rejected = is_rejected || sequence != context.last_sequence;
  }
  if (const auto expected = field("Nats-Expected-Last-Msg-Id"); !expected.empty()) {
    if (!context.last_message_id) outcome.may_be_rejected = true;
    is_rejected = is_rejected || (context.last_message_id && expected != *context.last_message_id);
  }
  if (is_rejected) outcome.kind = ProposalOutcome::Kind::kRejected;
  // Since 2.11 the leader makes these checks before it proposes a message.
  const bool has_condition = !outcome.message_id.empty() ||
                             !field("Nats-Expected-Last-Subject-Sequence").empty() ||
                             !field("Nats-Expected-Stream").empty();
  if (has_condition && !message.has_flags) outcome.may_be_rejected = true;
}

ProposalOutcome ProposalRules::Judge(const ProposedMessage& message,
                                     const ProposalContext& context) const {
  ProposalOutcome outcome;
  if (message.is_skip()) {
    outcome.kind = ProposalOutcome::Kind::kSkipped;
    return outcome;
  }
  outcome.subject = message.subject;
  outcome.may_differ = !is_known_;
  TransformSubject(outcome);
  if (!message.header.empty()) {
    outcome.header = WithoutRequestInfo(message.header);
    CheckHeader(message, context, outcome);
  }
  if (outcome.kind == ProposalOutcome::Kind::kRejected) return outcome;
  const auto matches = [&](const std::string& filter) {
    return MatchSubjectFilter(filter, outcome.subject);
  };
  if (interest_ && !outcome.may_differ && std::ranges::none_of(*interest_, matches))
    outcome.kind = ProposalOutcome::Kind::kSkipped;
  const bool may_be_full =
      (refuses_at_messages_ > 0 && context.messages_max >= refuses_at_messages_) ||
      (refuses_at_bytes_ > 0 && (is_compressed_ || context.bytes_max >= refuses_at_bytes_));
  // The leader checks the limits for an atomic batch as a whole.
  if (may_be_full && message.batch_position == 0) outcome.may_be_rejected = true;
  return outcome;
}

}  // namespace atrest::stores::jetstream
