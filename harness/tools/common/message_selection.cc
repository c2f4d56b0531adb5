#include "harness/tools/common/message_selection.h"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <utility>

#include "harness/nats/subjects.h"

namespace atrest::selection {
namespace {

constexpr int64_t kSecondNs = 1'000'000'000;
constexpr int64_t kDaySeconds = 86'400;

// Consumes a text from the left. A method that finds nothing consumes nothing.
class ValueScanner {
 public:
  explicit ValueScanner(std::string_view text) : rest_(text) {}

  bool at_end() const { return rest_.empty(); }
  bool Skip(std::string_view word) {
    if (!rest_.starts_with(word)) return false;
    rest_.remove_prefix(word.size());
    return true;
  }
  std::string_view Digits() {
    const std::string_view digits = rest_.substr(0, rest_.find_first_not_of("0123456789"));
    rest_.remove_prefix(digits.size());
    return digits;
  }
  std::optional<uint64_t> Number() {
    uint64_t number = 0;
    const auto parsed = std::from_chars(rest_.data(), rest_.data() + rest_.size(), number);
    if (parsed.ec != std::errc()) return std::nullopt;
    Digits();
    return number;
  }
  // Reads a number from 0 to MAX into TO.
  bool Field(int64_t max, int64_t& to) {
    const auto number = Number();
    if (!number || *number > static_cast<uint64_t>(max)) return false;
    to = static_cast<int64_t>(*number);
    return true;
  }

 private:
  std::string_view rest_;
};

std::optional<int64_t> ScanDateInSeconds(ValueScanner& from) {
  constexpr int64_t kLastYear = 2261;  // Later times do not fit into 63 bits of nanoseconds.
  int64_t year = 0;
  int64_t month = 0;
  int64_t day = 0;
  if (!from.Field(kLastYear, year) || year < 1970 || !from.Skip("-") || !from.Field(12, month) ||
      !from.Skip("-") || !from.Field(31, day)) {
    return std::nullopt;
  }
  const std::chrono::year_month_day date{std::chrono::year(static_cast<int>(year)),
                                         std::chrono::month(static_cast<unsigned>(month)),
                                         std::chrono::day(static_cast<unsigned>(day))};
  if (!date.ok()) return std::nullopt;
  return std::chrono::sys_days(date).time_since_epoch().count() * kDaySeconds;
}

std::optional<int64_t> ScanHoursAndMinutes(ValueScanner& from) {
  int64_t hours = 0;
  int64_t minutes = 0;
  if (!from.Field(23, hours) || !from.Skip(":") || !from.Field(59, minutes)) return std::nullopt;
  return (hours * 60 + minutes) * 60;
}

std::optional<int64_t> ScanTimestamp(ValueScanner from) {
  const auto date = ScanDateInSeconds(from);
  if (!date) return std::nullopt;
  if (from.at_end()) return *date * kSecondNs;
  if (!from.Skip("T") && !from.Skip("t") && !from.Skip(" ")) return std::nullopt;
  const auto clock = ScanHoursAndMinutes(from);
  int64_t seconds = 0;
  if (!clock || (from.Skip(":") && !from.Field(60, seconds))) return std::nullopt;
  int64_t ns = (*date + *clock + seconds) * kSecondNs;
  if (from.Skip(".")) {
    int64_t weight = kSecondNs;
    for (const char digit : from.Digits()) ns += (digit - '0') * (weight /= 10);
  }
  const int64_t sign = from.Skip("+") ? 1 : from.Skip("-") ? -1 : 0;
  if (sign != 0) {
    const auto zone = ScanHoursAndMinutes(from);
    if (!zone) return std::nullopt;
    ns -= sign * *zone * kSecondNs;
  } else if (!from.Skip("Z")) {
    from.Skip("z");
  }
  return from.at_end() ? std::optional(ns) : std::nullopt;
}

std::optional<int64_t> ScanAgeInSeconds(ValueScanner from) {
  constexpr int64_t kAgeMax = kDaySeconds * 365 * 200;
  constexpr std::pair<std::string_view, int64_t> kUnits[] = {{"s", 1},
                                                             {"m", 60},
                                                             {"h", 3600},
                                                             {"d", kDaySeconds},
                                                             {"w", 7 * kDaySeconds},
                                                             {"y", 365 * kDaySeconds}};
  int64_t seconds = 0;
  do {
    int64_t count = 0;
    if (!from.Field(kAgeMax, count)) return std::nullopt;
    const auto* unit =
        std::ranges::find_if(kUnits, [&](const auto& one) { return from.Skip(one.first); });
    if (unit == std::end(kUnits)) return std::nullopt;
    seconds += count * unit->second;
    if (seconds > kAgeMax) return std::nullopt;
  } while (!from.at_end());
  return seconds;
}

bool IsAmong(const std::vector<SequenceRange>& ranges, uint64_t sequence) {
  return ranges.empty() || std::ranges::any_of(ranges, [&](const SequenceRange& range) {
           return range.first <= sequence && sequence <= range.last;
         });
}

bool NamesStream(std::string_view name, std::string_view stream) {
  return name == stream || name == stream.substr(stream.rfind('/') + 1);
}

}  // namespace

bool MessageSelection::AppliesTo(std::string_view stream) const {
  const auto names_it = [&](const std::string& name) { return NamesStream(name, stream); };
  return is_active() && (streams.empty() || std::ranges::any_of(streams, names_it));
}

bool MessageSelection::Keeps(const stores::FoundMessage& message) const {
  const auto matches = [&](const std::string& filter) {
    return nats::FilterMatches(filter, message.subject);
  };
  const bool is_selected = IsAmong(sequences, message.sequence) &&
                           (!since_ns || message.timestamp_ns >= *since_ns) &&
                           (!before_ns || message.timestamp_ns < *before_ns) &&
                           (subjects.empty() || std::ranges::any_of(subjects, matches));
  return is_selected != drops;
}

bool MessageSelection::MayKeep(uint64_t sequence) const {
  return drops ? needs_contents() || !IsAmong(sequences, sequence) : IsAmong(sequences, sequence);
}

Status CheckStreams(const MessageSelection& selection, const std::vector<std::string>& streams) {
  for (const std::string& name : selection.streams) {
    const auto count = std::ranges::count_if(
        streams, [&](const std::string& stream) { return NamesStream(name, stream); });
    if (count == 0) return {Code::kInvalid, "the store has no stream named " + name};
    if (count > 1) {
      return {Code::kInvalid,
              "several accounts have a stream named " + name + "; specify ACCOUNT/" + name};
    }
  }
  if (!selection.sequences.empty() && selection.streams.empty() && streams.size() > 1) {
    return {
        Code::kInvalid,
        "each stream has its own sequence numbers; name the one that you mean with --stream, or "
        "in `rescue` with --in-stream"};
  }
  return {};
}

Status CheckSubjectFilter(std::string_view filter) {
  if (nats::IsWellFormedSubject(filter)) return {};
  return {Code::kInvalid,
          "\"" + std::string(filter) + "\" is not a subject such as orders.*.paid or 'orders.>'"};
}

Result<std::vector<SequenceRange>> ParseSequences(std::string_view text) {
  const Status invalid(Code::kInvalid, "\"" + std::string(text) +
                                           "\" is not a sequence number or a range such as 17, "
                                           "10..20, 10.. or ..20");
  std::vector<SequenceRange> ranges;
  ValueScanner from(text);
  do {
    const auto first = from.Number();
    const bool is_range = from.Skip("..") || (first && from.Skip("-"));
    const auto last = is_range ? from.Number() : first;
    const SequenceRange range = {first.value_or(1), last.value_or(UINT64_MAX)};
    if ((!first && !last) || range.first > range.last) return invalid;
    ranges.push_back(range);
  } while (from.Skip(","));
  if (!from.at_end()) return invalid;
  return ranges;
}

Result<int64_t> ParseTime(std::string_view text, int64_t now_ns) {
  if (const auto time = ScanTimestamp(ValueScanner(text))) return *time;
  if (const auto age = ScanAgeInSeconds(ValueScanner(text))) return now_ns - *age * kSecondNs;
  return Status(Code::kInvalid, "\"" + std::string(text) +
                                    "\" is neither a time such as 2026-03-01 or "
                                    "2026-03-01T14:30:00Z nor an age such as 90m or 30d");
}

}  // namespace atrest::selection
