#include "harness/stores/keys/key_check.h"

#include <algorithm>

#include "harness/stores/keys/key_readings.h"

namespace atrest::diagnosis {
namespace {

// A reading of the given key number OF.
struct Candidate {
  size_t of = 0;
  std::string how;
};

}  // namespace

Result<std::vector<KeyFinding>> CheckKeys(env::FileSystem& files, const std::string& directory,
                                          const std::vector<keys::GivenKey>& keys,
                                          const StoreSummary& summary,
                                          const inspect::InspectOptions& options) {
  std::vector<KeyFinding> findings;
  std::vector<Candidate> candidates;
  std::vector<stores::Secret> readings;
  for (size_t i = 0; i < keys.size(); ++i) {
    const keys::GivenKey& given = keys[i];
    findings.push_back({given.source, given.key.empty(), summary.opened_by[i], "", 0, given.key});
    for (keys::KeyReading& reading : keys::OtherReadings(given.key)) {
      candidates.push_back({i, std::move(reading.how)});
      readings.push_back(std::move(reading.key));
    }
  }
  if (summary.opened() == summary.sealed() || readings.empty()) return findings;
  inspect::InspectOptions counting = options;
  counting.keep_payloads = false;
  const auto tried = Summarise(files, directory, readings, counting, /*keep_messages=*/false);
  if (!tried.ok()) return tried.status();
  for (size_t i = 0; i < candidates.size(); ++i) {
    KeyFinding& finding = findings[candidates[i].of];
    const uint64_t opens = tried.value().opened_by[i];
    if (opens <= finding.best_opens()) continue;
    finding.reading = candidates[i].how;
    finding.reading_opens = opens;
    finding.best = readings[i];
  }
  return findings;
}

const KeyFinding* BestOf(const std::vector<KeyFinding>& findings) {
  const auto best = std::ranges::max_element(findings, {}, &KeyFinding::best_opens);
  return best == findings.end() ? nullptr : &*best;
}

}  // namespace atrest::diagnosis
