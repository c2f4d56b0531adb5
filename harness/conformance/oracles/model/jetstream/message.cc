#include "harness/conformance/oracles/model/jetstream/message.h"

#include <charconv>
#include <string_view>

#include "harness/conformance/oracles/model/finding.h"

namespace atrest::oracle {
namespace {

constexpr uint64_t kOverheadMin = 16;
constexpr uint64_t kOverheadMax = 64;
constexpr uint64_t kServerHeadersMax = 512;

// As in the server's fileStoreMsgSize and memStoreMsgSize.
uint64_t ExactSizeOf(const StreamMessage& message) {
  constexpr uint64_t kFileOverhead = 30;
  constexpr uint64_t kHeaderLengthBytes = 4;
  const uint64_t size =
      message.subject.size() + HeaderBlock(message.headers).size() + message.payload.size();
  if (message.record == RecordKind::kMemory) return size + kOverheadMin;
  return size + kFileOverhead + (message.headers.empty() ? 0 : kHeaderLengthBytes);
}

}  // namespace

uint64_t StreamMessage::MinSize() const {
  if (record != RecordKind::kUnknown) return ExactSizeOf(*this);
  uint64_t size = subject.size() + payload.size() + kOverheadMin;
  for (const auto& [name, value] : headers) {
    if (!has_server_headers || !IsServerHeader(name)) size += name.size() + value.size();
  }
  return size;
}

uint64_t StreamMessage::MaxSize() const {
  if (record != RecordKind::kUnknown) return ExactSizeOf(*this);
  return subject.size() + payload.size() + HeaderBlock(headers).size() + kOverheadMax +
         (has_server_headers ? kServerHeadersMax : 0);
}

const std::string* FindHeader(const MessageHeaders& headers, const std::string& name) {
  const auto found = headers.find(name);
  return found == headers.end() ? nullptr : &found->second;
}

bool IsServerHeader(const std::string& name) { return name.starts_with("Nats-"); }

std::string HeaderBlock(const MessageHeaders& headers) {
  if (headers.empty()) return "";
  std::string block = "NATS/1.0\r\n";
  for (const auto& [name, value] : headers) block += name + ": " + value + "\r\n";
  return block + "\r\n";
}

std::optional<int64_t> ParseDurationMs(const std::string& text) {
  if (text == "never") return StreamMessage::kNeverExpires;
  if (text.empty()) return std::nullopt;
  constexpr int64_t kMinuteMs = 60 * kMsPerSecond;
  int64_t total = 0;
  for (std::string_view rest = text; !rest.empty();) {
    uint32_t number = 0;
    const auto parsed = std::from_chars(rest.data(), rest.data() + rest.size(), number);
    if (parsed.ec != std::errc()) return std::nullopt;
    const auto digits = static_cast<size_t>(parsed.ptr - rest.data());
    if (digits == text.size()) return number * kMsPerSecond;
    rest.remove_prefix(digits);
    const std::string_view unit = rest.substr(0, rest.starts_with("ms") ? 2 : 1);
    const int64_t unit_ms = unit == "ms"  ? 1
                            : unit == "s" ? kMsPerSecond
                            : unit == "m" ? kMinuteMs
                            : unit == "h" ? 60 * kMinuteMs
                                          : 0;
    constexpr int64_t kDurationMaxMs = int64_t{1} << 43;  // A server counts nanoseconds in 63 bits.
    total += number * unit_ms;
    if (unit_ms == 0 || total > kDurationMaxMs) return std::nullopt;
    rest.remove_prefix(unit.size());
  }
  return total;
}

std::string HeaderDifference(const StreamMessage& message, const verdict::Delivery& delivery) {
  const auto is_compared = [&](const std::string& name) {
    return !message.has_server_headers || !IsServerHeader(name);
  };
  for (const auto& [name, value] : message.headers) {
    if (!is_compared(name)) continue;
    const std::string* delivered = FindHeader(delivery.headers, name);
    if (delivered == nullptr) return "has lost its header " + Show(name);
    if (*delivered != value)
      return "has " + Show(*delivered) + " in its header " + Show(name) + ", not " + Show(value);
  }
  for (const auto& [name, value] : delivery.headers) {
    if (is_compared(name) && !message.headers.contains(name))
      return "has a header " + Show(name) + " that nobody published";
  }
  return "";
}

std::string RemovalClause(Removal removal) {
  switch (removal) {
    case Removal::kRollup:
      return " (a rollup had replaced it)";
    case Removal::kMessageLimit:
      return " (it is beyond the stream's limit on messages)";
    case Removal::kByteLimit:
      return " (it is beyond the stream's limit on bytes)";
    case Removal::kSubjectLimit:
      return " (it is beyond the limit on messages per subject)";
    case Removal::kExpired:
      return " (it had expired)";
    case Removal::kNoInterest:
      return " (no consumer was interested in it)";
    case Removal::kScheduleFired:
      return " (its schedule had fired)";
    case Removal::kUnknown:
    case Removal::kDeleted:
    case Removal::kErased:
    case Removal::kPurged:
    case Removal::kAcknowledged:
      break;
  }
  return "";
}

}  // namespace atrest::oracle
