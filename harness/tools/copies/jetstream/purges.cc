#include "harness/tools/copies/jetstream/purges.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

#include "harness/base/text.h"
#include "harness/nats/subjects.h"

namespace atrest::rescue {
namespace {

constexpr uint64_t kComparisonsMax = uint64_t{1} << 28;

// Returns the narrowest filter that matches both the filter WIDE and SUBJECT.
std::string Widened(const std::string& wide, const std::string& subject) {
  if (nats::FilterMatches(wide, subject)) return wide;
  std::vector<std::string> tokens = nats::TokensOfSubject(wide);
  const std::vector<std::string> others = nats::TokensOfSubject(subject);
  if (tokens.size() != others.size()) {
    tokens.resize(std::max<size_t>(std::min(tokens.size(), others.size()), 1));
    tokens.back() = ">";
  }
  for (size_t i = 0; i < std::min(tokens.size(), others.size()); ++i) {
    if (tokens[i] != ">" && tokens[i] != others[i]) tokens[i] = "*";
  }
  return Join(tokens, ".");
}

// An erasure just before or after a purge continues its tombstones. It stands out if its subject is
// the only one with a single message.
void SetApartSingleEnds(PurgeFinder::Part& part) {
  std::map<const RemovalTraces::Subject*, size_t> counts;
  for (const auto* record : part.records) ++counts[record->subject];
  const auto is_single = [&](const auto* record) { return counts.at(record->subject) == 1; };
  PurgeFinder::Records& records = part.records;
  if (records.size() < 3 || std::any_of(records.begin() + 1, records.end() - 1, is_single)) return;
  std::ranges::copy_if(records, std::back_inserter(part.beside), is_single);
  std::erase_if(records, is_single);
}

}  // namespace

// Returns the first message below END that matches FILTER and has outlived SERIES, or else END.
uint64_t PurgeFinder::FirstSurvivor(const std::string& filter, size_t series, uint64_t end) {
  const auto [known, is_new] = survivors_.try_emplace(filter, end);
  if (!is_new) return known->second;
  for (const RemovalTraces::Record& record : traces_.records()) {
    if (record.sequence >= end) break;
    const bool has_outlived = record.is_held || (series > 0 && record.series > series);
    if (++comparisons_ > kComparisonsMax) return known->second = 0;
    if (has_outlived && nats::FilterMatches(filter, *record.subject->name))
      return known->second = record.sequence;
  }
  return end;
}

// It works backwards, so that the last purge is as long as possible.
std::vector<PurgeFinder::Part> PurgeFinder::Divide(const Records& records) {
  std::vector<Part> parts;
  survivors_.clear();
  uint64_t end = 0;
  for (const auto* record : records) end = std::max(end, record->sequence);
  uint64_t last = 0;
  for (auto it = records.rbegin(); it != records.rend(); ++it) {
    const RemovalTraces::Record* record = *it;
    const std::string& subject = *record->subject->name;
    std::string filter = parts.empty() ? subject : Widened(parts.back().filter, subject);
    last = std::max(last, record->sequence);
    if (parts.empty() || (filter != subject && FirstSurvivor(filter, record->series, end) < last)) {
      parts.emplace_back();
      filter = subject;
      last = record->sequence;
    }
    parts.back().filter = std::move(filter);
    parts.back().records.push_back(record);
  }
  std::ranges::for_each(parts, SetApartSingleEnds);
  std::ranges::reverse(parts);
  return parts;
}

}  // namespace atrest::rescue
