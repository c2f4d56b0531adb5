#include <set>

#include "harness/conformance/oracles/model/model.h"
#include "harness/scenario/partition.h"

namespace atrest::oracle {
namespace {

using verdict::Level;

std::string Where(const std::string& channel, uint64_t sequence) {
  return channel + ":" + std::to_string(sequence);
}

// The message is RECORD followed by TEXT.
Finding AboutDelivery(const std::string& record, const std::string& text, const char* symptom,
                      const char* requirement = "", Level level = Level::kMust) {
  return {.oracle = Oracle::kModel,
          .check = verdict::Check::kChannels,
          .requirement = requirement,
          .level = level,
          .message = record + " " + text,
          .symptom = symptom,
          .record = record};
}

// The message is "RECORD OWED, but SEEN".
Finding DeliveredOtherwise(const std::string& record, const std::string& owed,
                           const std::string& seen, const char* symptom, const char* requirement) {
  Finding finding = AboutDelivery(record, owed + ", but " + seen, symptom, requirement);
  finding.expected = record + " " + owed;
  finding.seen = "it " + seen;
  return finding;
}

}  // namespace

void Model::JudgeRead(const scenario::Read& read, const verdict::Read& seen,
                      Findings& findings) const {
  if (!IsJudged(read.channel)) return;
  if (!scenario::OwnsChannel(partition_, read.channel)) {
    if (!seen.error.empty()) return;
    findings.push_back({Oracle::kModel, verdict::Check::kChannels, "K-partition-channels",
                        Level::kMust,
                        read.channel + " is outside the partition, but it was served"});
  }
  const bool may_refuse = may_refuse_ || is_interrupted_;
  if (!seen.error.empty() && !may_refuse && !SomethingCannotBeRead()) {
    findings.push_back(
        {.oracle = Oracle::kModel,
         .check = verdict::Check::kChannels,
         .message = "a subscription to " + read.channel + " was refused: " + seen.error,
         .symptom = "was refused",
         .evidence = seen.error});
  }
  std::set<uint64_t> before;
  for (const verdict::Delivery& delivery : seen.deliveries) {
    JudgeDelivery(read.channel, delivery, findings);
    // Delivery is at least once: what is marked as redelivered may come again at any time.
    const bool again = delivery.redelivered && before.contains(delivery.sequence);
    if (!again && !before.empty() && delivery.sequence <= *before.rbegin()) {
      // What was on its way when the server ended may have been given the sequence, too.
      findings.push_back(
          AboutDelivery(Where(read.channel, delivery.sequence),
                        "was delivered after sequence " + std::to_string(*before.rbegin()),
                        "after sequence", was_interrupted_ ? "H-sequence-once" : "",
                        was_interrupted_ ? Level::kShould : Level::kMust));
    }
    before.insert(delivery.sequence);
  }
  JudgeMissing(read, seen, findings);
  JudgeDoubtful(read, seen, findings);
}

void Model::JudgeDelivery(const std::string& channel, const verdict::Delivery& delivery,
                          Findings& findings) const {
  if (IsInDoubt(channel, delivery.sequence)) return;
  const std::string where = Where(channel, delivery.sequence);
  const auto in_channel = history_->find(channel);
  if (in_channel == history_->end() || !in_channel->second.contains(delivery.sequence)) {
    findings.push_back(
        AboutDelivery(where, "was delivered but never published", "never published"));
    return;
  }
  const Entry& entry = in_channel->second.at(delivery.sequence);
  const Duty duty = DutyFor(entry);
  // In a known format, the disk oracle shows whether the key is needed.
  if (has_own_format_ && mode_.has_no_key && entry.storage == Entry::Storage::kSealed &&
      !entry.payload.empty() && delivery.payload == entry.payload) {
    findings.push_back(DeliveredOtherwise(where, "must not be delivered without its key", "was",
                                          "without its key", "D-14"));
    findings.back().check = verdict::Check::kMissingKey;
  }
  if (duty == Duty::kUnspecified) return;
  if (delivery.subject != channel) {
    findings.push_back(AboutDelivery(
        where, "was delivered with the subject \"" + delivery.subject + "\"", "with the subject"));
  }
  if (duty == Duty::kMustNotDeliver) {
    findings.push_back(
        DeliveredOtherwise(where, "was stored under another key and must not be delivered",
                           "was, as " + Show(delivery.payload), "under another key", "D-14"));
  } else if (delivery.payload != entry.payload) {
    const bool sealed = entry.storage == Entry::Storage::kSealed;
    const bool detected = !sealed && mode_.encryption == Mode::Encryption::kOn;
    const char* id = detected ? "D-12" : sealed && entry.cipher != mode_.cipher ? "D-13" : "";
    findings.push_back(DeliveredOtherwise(where, "must be delivered as " + Show(entry.payload),
                                          "was delivered as " + Show(delivery.payload),
                                          "must be delivered", id));
  }
}

void Model::JudgeMissing(const scenario::Read& read, const verdict::Read& seen,
                         Findings& findings) const {
  const auto in_channel = history_->find(read.channel);
  if (in_channel == history_->end() || in_channel->second.empty()) return;
  if (read.from == scenario::Read::From::kNew || !seen.error.empty()) return;
  uint64_t from = in_channel->second.begin()->first;
  const bool is_last_in_doubt = IsInDoubt(read.channel, UINT64_MAX);
  if (read.from == scenario::Read::From::kLast && is_last_in_doubt) return;
  if (read.from == scenario::Read::From::kLast) from = in_channel->second.rbegin()->first;
  if (read.from == scenario::Read::From::kSequence) from = read.sequence;

  std::set<uint64_t> delivered;
  for (const verdict::Delivery& delivery : seen.deliveries) delivered.insert(delivery.sequence);
  const bool cut = delivered.size() >= read.max;  // nothing is owed behind the last that was asked
  auto message = in_channel->second.lower_bound(from);
  for (; message != in_channel->second.end(); ++message) {
    const auto& [sequence, entry] = *message;
    if (delivered.contains(sequence)) continue;
    if (cut && (delivered.empty() || sequence > *delivered.rbegin())) return;
    const Duty duty = DutyFor(entry);
    if (duty == Duty::kMustDeliver && entry.certain) {
      const bool other_cipher =
          entry.storage == Entry::Storage::kSealed && entry.cipher != mode_.cipher;
      findings.push_back(DeliveredOtherwise(Where(read.channel, sequence), "must be delivered",
                                            "was not", "must be delivered",
                                            other_cipher ? "D-13" : ""));
      findings.back().harm = verdict::Harm::kLoss;
      return;
    }
    const bool visible = !entry.payload.empty() && entry.payload[0] != 1 && entry.payload[0] != 2;
    if (duty == Duty::kMayDeliver && visible && entry.certain) {
      findings.push_back(
          AboutDelivery(Where(read.channel, sequence),
                        "is visibly not encrypted and should be delivered, but was not", "", "D-12",
                        Level::kShould));
    }
    // What comes behind a message that could not be decrypted is not described.
    if (duty != Duty::kMustDeliver) return;
  }
}

}  // namespace atrest::oracle
