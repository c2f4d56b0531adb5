#include "harness/tools/audit/server_log.h"

#include <algorithm>
#include <cctype>

#include "harness/stores/volume_files.h"

namespace atrest::audit {
namespace {

constexpr Cause kServerLog{"server-log", ByteClass::kPlaintextMetadata, Remedy::kNone,
                           "The server's log names accounts, streams and clients."};
constexpr Cause kTracedPayloads{
    "log-payload", ByteClass::kPlaintextPayload, Remedy::kDestroyLog,
    "A log quotes messages in plaintext, because the server ran with tracing (-V)."};
constexpr Cause kUnknownLogLines{
    "log-unknown", ByteClass::kUnknown, Remedy::kDestroyLog,
    "A log has lines that are not in a server's format, or that quote what a client sent, or it "
    "could not be read to its end. It could hold a message."};
constexpr Cause kKeyInLog{
    .id = "log-key",
    .byte_class = ByteClass::kPlaintextMetadata,
    .remedy = Remedy::kDestroyLog,
    .text = "A log contains the current key or a retired one. Treat that key as disclosed.",
    .reveals_key = true};

bool ContainsText(std::string_view text, std::string_view part) { return text.contains(part); }

// A short key counts only as a whole word, because it may be a part of one by chance.
bool ContainsKey(std::string_view text, std::string_view key) {
  constexpr size_t kKeyBytesMin = 4;
  constexpr size_t kDistinctiveBytes = 8;
  key = key.substr(0, key.find_last_not_of(" \t\r\n") + 1);
  if (key.size() < kKeyBytesMin) return false;
  const auto is_in_word = [&](size_t at) {
    return at < text.size() && std::isalnum(static_cast<unsigned char>(text[at])) != 0;
  };
  for (size_t at = text.find(key); at != std::string_view::npos; at = text.find(key, at + 1)) {
    if (key.size() >= kDistinctiveBytes || (!is_in_word(at - 1) && !is_in_word(at + key.size())))
      return true;
  }
  return false;
}

// A server quotes the bytes that it cannot parse. They are a part of a payload if the client has
// announced a wrong size, but not in state 0, in which the parser expects a command.
bool MayQuotePayload(std::string_view line) {
  return (ContainsText(line, "parser ERROR") && !ContainsText(line, "state=0,")) ||
         ContainsText(line, "(snip: ");
}

// A log that was truncated while the server had it open begins with zeros.
std::string_view WithoutLeadingZeros(std::string_view text) {
  return text.substr(std::min(text.size(), text.find_first_not_of('\0')));
}

}  // namespace

void LogAudit::Add(ByteView piece) {
  constexpr size_t kLineBytesMax = 16 << 20;
  std::string_view text = AsText(piece);
  if (!has_begun_) {
    text = WithoutLeadingZeros(text);
    has_begun_ = !text.empty();
    is_log_ = is_log_ || stores::BeginsLikeLogLine(text);
  }
  if (!is_log_) return;
  pending_ += text;
  const size_t end = pending_.size() > kLineBytesMax ? pending_.size() : pending_.rfind('\n') + 1;
  TakeLines(std::string_view(pending_).substr(0, end));
  pending_.erase(0, end);
}

void LogAudit::Finish(bool is_whole) {
  TakeLines(pending_);
  has_unknown_lines_ = has_unknown_lines_ || !is_whole;
}

void LogAudit::TakeLines(std::string_view lines) {
  for (const stores::NamedKey& form : keys_.all())
    has_key_ = has_key_ || ContainsKey(lines, AsText(form.key.view()));
  while (!lines.empty()) {
    const std::string_view line = lines.substr(0, lines.find('\n'));
    lines.remove_prefix(std::min(lines.size(), line.size() + 1));
    if (ContainsText(line, "MSG_PAYLOAD: [") && !line.ends_with("MSG_PAYLOAD: [\"\"]")) {
      ++payloads_;
    } else if (!line.empty() && (!stores::BeginsLikeLogLine(line) || MayQuotePayload(line))) {
      has_unknown_lines_ = true;
    }
  }
}

void LogAudit::Enter(const Part& part, const std::string& file, uint64_t size,
                     Ledger& ledger) const {
  Tally tally;
  tally.Add(payloads_ > 0        ? kTracedPayloads
            : has_unknown_lines_ ? kUnknownLogLines
                                 : kServerLog,
            {size, payloads_});
  ledger.Enter(part, file, size, tally);
  if (has_key_) ledger.EnterUnread(part, file, 0, kKeyInLog);
}

}  // namespace atrest::audit
