#include <algorithm>
#include <set>
#include <utility>

#include "harness/conformance/oracles/model/model.h"

namespace atrest::oracle {
namespace {

using verdict::Harm;

constexpr size_t kCanarySizeMin = 8;

// Databases and other page-based files contain runs of zeros, blanks and similar bytes anyway.
bool LooksLikePadding(const std::string& payload) {
  constexpr size_t kPaddingValuesMax = 5;
  const auto is_letter = [](char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); };
  return std::ranges::none_of(payload, is_letter) &&
         std::set<char>(payload.begin(), payload.end()).size() <= kPaddingValuesMax;
}

std::string Join(const std::vector<std::string>& names) {
  std::string text;
  for (const std::string& name : names) text += (text.empty() ? "" : ", ") + name;
  return text;
}

bool Contains(const std::vector<std::string>& names, const std::string& name) {
  return std::ranges::find(names, name) != names.end();
}

// The message is RECORD followed by TEXT. Most of these findings expose nothing, even under D-01.
Finding AboutStored(const std::string& record, const char* requirement, const std::string& text,
                    Harm harm = Harm::kNone, const char* symptom = "") {
  return {.oracle = Oracle::kDisk,
          .check = verdict::Check::kChannels,
          .requirement = requirement,
          .message = record + " " + text,
          .symptom = symptom,
          .harm = harm,
          .record = record};
}

// The message is "RECORD OWED, but SEEN".
Finding StoredOtherwise(const std::string& record, const char* requirement, const std::string& owed,
                        const std::string& seen) {
  Finding finding = AboutStored(record, requirement, owed + ", but " + seen);
  finding.expected = record + " " + owed;
  finding.seen = "it " + seen;
  return finding;
}

}  // namespace

std::vector<std::string> Model::Canaries() const {
  std::string in_clear;  // everything of the scenario's that may stand in files as it is
  std::vector<std::string> sealed;
  const auto add = [&](const Entry& entry) {
    if (entry.storage != Entry::Storage::kSealed) in_clear += entry.payload + '\n';
    const bool is_canary =
        entry.storage == Entry::Storage::kSealed && entry.payload.size() >= kCanarySizeMin;
    if (is_canary && !LooksLikePadding(entry.payload)) sealed.push_back(entry.payload);
  };
  for (const auto& [channel, messages] : on_disk_) {
    in_clear += channel + '\n';
    for (const auto& [sequence, entry] : messages) add(entry);
  }
  for (const auto& [channel, doubt] : doubts_) {
    in_clear += channel + '\n';
    for (const Entry& entry : doubt.sent) add(entry);
  }
  std::ranges::sort(sealed);
  sealed.erase(std::unique(sealed.begin(), sealed.end()), sealed.end());
  std::erase_if(sealed, [&](const std::string& payload) {
    return in_clear.find(payload) != std::string::npos;
  });
  return sealed;
}

void Model::JudgeDisk(const scenario::Inspect& inspect, const verdict::Disk& disk,
                      Findings& findings) const {
  if (tampered_) return;
  for (const auto& [channel, messages] : on_disk_) JudgeStored(channel, inspect, disk, findings);
  const auto canaries = Canaries();
  for (const verdict::ScanHit& hit : disk.hits) {
    if (hit.contents.empty() || !std::ranges::binary_search(canaries, hit.text)) continue;
    findings.push_back({Oracle::kDisk, verdict::Check::kChannels, "D-01", verdict::Level::kMust,
                        "the payload " + Show(hit.text) +
                            " was published with encryption on, but stands in " +
                            Join(hit.contents)});
    findings.back().symptom = "payload in a file";
    findings.back().evidence = Join(hit.contents);
  }
}

void Model::JudgeStored(const std::string& channel, const scenario::Inspect& inspect,
                        const verdict::Disk& disk, Findings& findings) const {
  if (!IsJudged(channel)) return;
  std::map<uint64_t, std::vector<const verdict::DiskMessage*>> stored;
  for (const verdict::DiskMessage& message : disk.messages) {
    if (message.channel == channel) stored[message.sequence].push_back(&message);
  }
  for (const auto& [sequence, entry] : on_disk_.at(channel)) {
    const auto found = stored.find(sequence);
    if (found != stored.end()) {
      JudgeCopies(channel, sequence, entry, inspect, found->second, findings);
    } else if (entry.certain) {
      findings.push_back(AboutStored(channel + ":" + std::to_string(sequence), "",
                                     "was acked, but is not on disk", Harm::kLoss,
                                     "is not on disk"));
    }
  }
}

// A sequence may stand on disk more than once, where a crash lost its index record: only the last
// one counts as the message, but none of what was to be sealed may be in clear.
void Model::JudgeCopies(const std::string& channel, uint64_t sequence, const Entry& entry,
                        const scenario::Inspect& inspect,
                        const std::vector<const verdict::DiskMessage*>& copies,
                        Findings& findings) const {
  const std::string where = channel + ":" + std::to_string(sequence);
  const verdict::DiskMessage& stored = *copies.back();
  if (stored.subject != channel) {
    findings.push_back(StoredOtherwise(where, "D-09", "must be stored with its subject in clear",
                                       "has \"" + stored.subject + "\""));
  }
  if (entry.storage == Entry::Storage::kUnspecified || entry.payload.empty()) return;
  if (entry.storage == Entry::Storage::kPlain) {
    const bool same_size = stored.data_size == entry.payload.size();
    if (!same_size || (stored.cipher.empty() && stored.payload != entry.payload)) {
      findings.push_back(AboutStored(where, "",
                                     "was published without encryption, but is not stored as it is",
                                     Harm::kNone, "is not stored as it is"));
    }
    return;
  }
  for (const verdict::DiskMessage* copy : copies) {
    if (copy->cipher.empty()) {
      const bool is_readable = copy->payload == entry.payload;
      findings.push_back(AboutStored(where, "D-01",
                                     "was published with encryption on, but is not stored sealed",
                                     is_readable ? Harm::kExposure : Harm::kNone,
                                     is_readable ? verdict::kPlaintextSymptom : "not encrypted"));
      return;
    }
  }
  JudgeSealed(where, entry, inspect, stored, findings);
}

void Model::JudgeSealed(const std::string& where, const Entry& entry,
                        const scenario::Inspect& inspect, const verdict::DiskMessage& stored,
                        Findings& findings) const {
  if (!entry.cipher.empty() && stored.cipher != entry.cipher) {
    findings.push_back(StoredOtherwise(where, entry.cipher_chosen ? "D-08" : "D-07",
                                       "must be sealed with " + entry.cipher,
                                       "is with " + stored.cipher));
    findings.back().symptom = "other cipher";
  }
  for (const std::string& name : inspect.keys) {
    const bool opens = Contains(stored.opened_by, name);
    const bool is_the_key = keys_.at(name) == entry.key;
    if (is_the_key && !opens) {
      findings.push_back(
          StoredOtherwise(where, "D-01", "must open under the key <" + name + ">", "does not"));
      findings.back().symptom = "does not open";
    }
    if (!is_the_key && opens) {
      findings.push_back(AboutStored(
          where, "D-14", "opens under the key <" + name + ">, which it was not sealed with",
          Harm::kNone, "opens under another key"));
    }
    if (is_the_key && opens && stored.payload != entry.payload) {
      findings.push_back(AboutStored(
          where, "D-01",
          "opens as " + Show(stored.payload.value_or("")) + " instead of " + Show(entry.payload),
          Harm::kNone, "opens as another payload"));
    }
  }
  if (stored.data_size <= entry.payload.size()) {
    findings.push_back(AboutStored(where, "D-16", "is not bigger on disk than its payload"));
  }
}

}  // namespace atrest::oracle
