#include "harness/conformance/oracles/model/model.h"

#include <algorithm>
#include <cctype>
#include <string_view>

#include "harness/scenario/kinds.h"
#include "harness/scenario/own_cipher.h"
#include "harness/scenario/partition.h"
#include "harness/scenario/sql.h"

namespace atrest::oracle {
namespace {

using verdict::Level;

// D-07 by the documentation: CHACHA on ARM, otherwise AES. On platforms that are neither ARM nor
// x86, page and server disagree, so that either is accepted there.
std::string DefaultCipher(const std::string& platform) {
  if (platform == "arm" || platform == "arm64") return "CHACHA";
  return platform == "amd64" || platform == "386" ? "AES" : "";
}

// Longer names are refused by file systems, not by servers.
constexpr size_t kChannelNameMax = 200;

// Options that say what the documentation's options say, in a form that is not read here.
bool IsConfiguredElsewhere(const scenario::Settings& settings) {
  return settings.config || std::ranges::any_of(settings.arguments, [](const std::string& text) {
           return text.find("encrypt") != std::string::npos;
         });
}

// Whether TEXT has the option with a value; what it is given empty chooses none.
bool NamesCipher(const std::string& text) {
  constexpr std::string_view kOption = "cipher";
  const size_t option = text.find(kOption);
  if (option == std::string::npos) return false;
  const size_t value = text.find_first_not_of("\"' :=\t\n", option + kOption.size());
  return value != std::string::npos && std::isalpha(static_cast<unsigned char>(text[value])) != 0;
}

bool ChoosesCipher(const scenario::Settings& settings) {
  // Given on the command line it goes before a file, also where it is empty.
  if (settings.cipher) return !settings.cipher->empty();
  std::string arguments;
  for (const std::string& argument : settings.arguments) arguments += argument + ' ';
  return NamesCipher(arguments) || NamesCipher(settings.config.value_or(""));
}

}  // namespace

void Model::Adopt(const std::vector<scenario::KnownMessage>& messages) {
  for (const scenario::KnownMessage& known : messages) {
    Entry entry;
    entry.payload = known.payload;
    entry.certain = known.certain;
    if (known.key) {
      entry.storage = Entry::Storage::kSealed;
      entry.key = entry.offered_key = *known.key;
      if (first_key_.empty()) first_key_ = entry.key;
      entry.cipher = known.cipher;
      entry.cipher_chosen = !known.cipher.empty();
    }
    on_disk_[known.channel][known.sequence] = entry;
  }
}

std::vector<Finding> Model::Observe(const scenario::Action& action,
                                    const verdict::Observation& seen) {
  Findings findings;
  inactivity_.Follow(action);
  if (const auto* start = std::get_if<scenario::Start>(&action)) {
    Follow(*start, std::get<verdict::Started>(seen.outcome), findings);
  } else if (const auto* publish = std::get_if<scenario::Publish>(&action)) {
    Follow(*publish, std::get<verdict::Published>(seen.outcome), findings);
  } else if (const auto* read = std::get_if<scenario::Read>(&action)) {
    const auto& got = std::get<verdict::Read>(seen.outcome);
    InferDeletion(read->channel, got, [&](Findings& found) { JudgeRead(*read, got, found); });
    JudgeRead(*read, got, findings);
    FollowDeletion(*read, got);
  } else if (const auto* step = std::get_if<scenario::ClientStep>(&action)) {
    Follow(*step, seen, findings);
  } else if (const auto* inspect = std::get_if<scenario::Inspect>(&action)) {
    if (!has_own_format_) {
      InferDeletions(*inspect, std::get<verdict::Disk>(seen.outcome));
      JudgeDisk(*inspect, std::get<verdict::Disk>(seen.outcome), findings);
    }
  } else if (std::holds_alternative<scenario::Tamper>(action)) {
    tampered_ = true;
  } else if (std::holds_alternative<scenario::Interrupt>(action)) {
    is_interrupted_ = true;
    was_interrupted_ = true;
  } else if (const auto* database = std::get_if<scenario::Database>(&action)) {
    // An outage leaves the same things open as an interrupt, until the server is restarted.
    using Does = scenario::Database::Does;
    if (database->does != Does::kExecute) is_database_away_ = database->does != Does::kStart;
    is_interrupted_ = is_interrupted_ || is_database_away_;
  } else if (scenario::Is<scenario::Stop, scenario::Kill>(action)) {
    End();
  }
  NoteInactivity();
  return findings;
}

Model::Mode Model::ModeOf(const scenario::Settings& settings) const {
  Mode mode;
  // D-02, D-04, D-05: `encrypt` switches encryption on; with it on, the variable goes before the
  // option. A key without `encrypt`, an empty key and no key at all are not described.
  const auto bytes_of = [&](const std::optional<std::string>& name) {
    return name ? keys_.at(*name) : "";
  };
  if (!ChoosesCipher(settings)) mode.default_cipher = DefaultCipher(platform_);
  if (IsConfiguredElsewhere(settings)) {
    mode.encryption = Mode::Encryption::kUnspecified;
    return mode;
  }
  if (!settings.encrypt.value_or(false)) {
    if (settings.key_option) mode.encryption = Mode::Encryption::kUnspecified;
    if (!settings.encrypt && !settings.key_variable)
      mode.offered_key = bytes_of(settings.key_option);
    mode.has_no_key = !settings.key_option && !settings.key_variable && !settings.previous_key;
    return mode;
  }
  mode.key = bytes_of(settings.key_variable ? settings.key_variable : settings.key_option);
  mode.cipher = settings.cipher.value_or("");
  mode.cipher_chosen = !mode.cipher.empty();
  // D-06 names two, in capitals.
  const bool described =
      !mode.key.empty() && (mode.cipher.empty() || mode.cipher == "AES" ||
                            mode.cipher == "CHACHA" || scenario::OwnCipherIndex(mode.cipher));
  mode.encryption = described ? Mode::Encryption::kOn : Mode::Encryption::kUnspecified;
  mode.is_complete = described;
  if (described) mode.offered_key = mode.key;
  if (mode.cipher.empty()) mode.cipher = DefaultCipher(platform_);
  return mode;
}

Entry Model::EntryFor(const std::string& payload) const {
  Entry entry;
  entry.payload = payload;
  entry.key = mode_.key;
  entry.offered_key = mode_.offered_key;
  entry.cipher = mode_.cipher;
  entry.cipher_chosen = mode_.cipher_chosen;
  entry.default_cipher = mode_.default_cipher;
  entry.may_precede_deletion = inactivity_.MayDeleteChannels();
  switch (mode_.encryption) {
    case Mode::Encryption::kOff:
      entry.storage = Entry::Storage::kPlain;
      break;
    case Mode::Encryption::kOn:
      entry.storage = Entry::Storage::kSealed;
      break;
    case Mode::Encryption::kUnspecified:
      entry.storage = Entry::Storage::kUnspecified;
      break;
  }
  return entry;
}

Model::Duty Model::DutyFor(const Entry& entry) const {
  if (tampered_ || mode_.encryption == Mode::Encryption::kUnspecified) return Duty::kUnspecified;
  if (entry.storage == Entry::Storage::kUnspecified) return Duty::kUnspecified;
  if (entry.converted_key && *entry.converted_key != mode_.key) return Duty::kUnspecified;
  const bool sealed = entry.storage == Entry::Storage::kSealed;
  if (mode_.encryption == Mode::Encryption::kOff) {
    // What a server without encryption does with sealed payloads is not described.
    return sealed ? Duty::kUnspecified : Duty::kMustDeliver;
  }
  if (!sealed) return Duty::kMayDeliver;  // D-11
  if (entry.key == mode_.key) return Duty::kMustDeliver;
  // D-14. Whether there is anything to decrypt in an empty payload is not described.
  return entry.payload.empty() ? Duty::kMayDeliver : Duty::kMustNotDeliver;
}

// D-11 and D-14 let a server fail on data it cannot decrypt, "not necessarily at startup": to
// refuse to start, to subscribe or to publish is one way.
bool Model::SomethingCannotBeRead() const {
  return tampered_ || mode_.encryption == Mode::Encryption::kUnspecified ||
         StoreHasMoreThanIsOwed();
}

bool Model::FoundReasonToRefuse() const {
  return mode_.is_complete &&
         (tampered_ || was_interrupted_ || is_of_others_ || StoreHasMoreThanIsOwed());
}

// Messages that the running server need not deliver.
bool Model::StoreHasMoreThanIsOwed() const {
  if (MayNeedAnotherKey()) return true;
  for (const auto& [channel, messages] : *history_) {
    for (const auto& [sequence, entry] : messages) {
      if (DutyFor(entry) != Duty::kMustDeliver) return true;
    }
  }
  for (const auto& [channel, doubt] : doubts_) {
    for (const Entry& entry : doubt.sent) {
      if (history_ == &on_disk_ && DutyFor(entry) != Duty::kMustDeliver) return true;
    }
  }
  return false;
}

// A store that holds a message under the present key must open with it, whatever came in between.
bool Model::MayNeedAnotherKey() const {
  const auto is_another = [&](const std::string& key) { return key != mode_.key; };
  if (history_ != &on_disk_ || std::ranges::none_of(store_keys_, is_another)) return false;
  return std::ranges::none_of(on_disk_, [&](const auto& channel) {
    return std::ranges::any_of(channel.second, [&](const auto& message) {
      return message.second.storage == Entry::Storage::kSealed && message.second.key == mode_.key;
    });
  });
}

std::vector<Entry*> Model::EntriesOnDisk() {
  std::vector<Entry*> entries;
  for (auto& [channel, messages] : on_disk_) {
    for (auto& [sequence, entry] : messages) entries.push_back(&entry);
  }
  for (auto& [channel, doubt] : doubts_) {
    for (Entry& entry : doubt.sent) entries.push_back(&entry);
  }
  return entries;
}

// If the settings do not say which key is used, a value that no later start has stands for it.
void Model::FollowConversion() {
  if (!has_own_format_ || history_ != &on_disk_) return;
  // The empty key stands for a plaintext store, which need not accept a key even while it is empty.
  if (mode_.encryption == Mode::Encryption::kOff) {
    if (store_keys_.empty()) store_keys_.emplace();
    return;
  }
  store_keys_.erase("");
  const std::string key = mode_.encryption == Mode::Encryption::kOn ? mode_.key : "(unknown)";
  store_keys_.insert(key);
  for (Entry* entry : EntriesOnDisk()) {
    if (entry->storage == Entry::Storage::kPlain && !entry->converted_key)
      entry->converted_key = key;
  }
}

// What the previous key opened must open with the present key from now on, and only with that.
void Model::FollowRotation(const scenario::Settings& settings) {
  if (!settings.previous_key || mode_.encryption != Mode::Encryption::kOn) return;
  const std::string& previous = keys_.at(*settings.previous_key);
  if (store_keys_.erase(previous) > 0) store_keys_.insert(mode_.key);
  if (first_key_ == previous) first_key_ = mode_.key;
  for (Entry* entry : EntriesOnDisk()) {
    if (entry->storage == Entry::Storage::kSealed && entry->key == previous) entry->key = mode_.key;
    if (entry->offered_key == previous) entry->offered_key = mode_.key;
    if (entry->converted_key == previous) entry->converted_key = mode_.key;
  }
}

bool Model::IsJudged(const std::string& channel) const {
  return !tampered_ && channel.size() <= kChannelNameMax && !unclear_.contains(channel);
}

void Model::Limit(const std::string& channel, Messages& messages) {
  NoteWhatFits(channel, messages);
  uint64_t keep = messages.size();
  const auto doubt = history_ == &on_disk_ ? doubts_.find(channel) : doubts_.end();
  const uint64_t behind = doubt == doubts_.end() ? 0 : doubt->second.sent.size();
  if (max_messages_.value_or(0) > 0)
    keep = std::min<uint64_t>(keep, *max_messages_ - std::min(behind, *max_messages_));
  if (other_limits_) keep = 0;
  const bool may_remove = other_limits_ || max_messages_.value_or(0) > 0;
  for (uint64_t i = 0; may_remove && i < behind; ++i) doubt->second.sent[i].certain = false;
  auto entry = messages.begin();
  for (uint64_t removed = messages.size() - keep; removed > 0; --removed, ++entry) {
    entry->second.certain = false;
  }
}

void Model::End() {
  is_interrupted_ = false;
  in_memory_.clear();
  subscribed_to_.clear();
}

void Model::Follow(const scenario::Start& start, const verdict::Started& started,
                   Findings& findings) {
  mode_ = ModeOf(start.settings);
  is_interrupted_ = is_interrupted_ || is_database_away_;
  history_ = start.settings.store == "memory" ? &in_memory_ : &on_disk_;
  partition_ = start.settings.partition;
  max_messages_ = start.settings.max_messages;
  NoteLimits(start.settings);
  other_limits_ = start.settings.max_bytes || start.settings.max_age_ms ||
                  start.settings.max_inactivity_ms || !start.settings.channels.empty();
  deletes_channels_ =
      start.settings.max_inactivity_ms.value_or(0) > 0 && !start.settings.max_age_ms;
  may_refuse_ = start.settings.max_channels || start.settings.max_subscriptions ||
                !start.settings.channels.empty() || !start.settings.arguments.empty() ||
                start.settings.truncate_bad_eof.value_or(false) || partition_ == "";
  for (auto& [channel, messages] : *history_) Limit(channel, messages);
  is_of_others_ = !FollowMaking(start.settings);
  FollowRotation(start.settings);
  const bool may_refuse =
      is_of_others_ || may_refuse_ || is_interrupted_ || SomethingCannotBeRead();
  if (!started.ok) is_interrupted_ = false;
  if (started.ok) FollowConversion();
  if (started.ok && history_ == &on_disk_ && first_key_.empty()) first_key_ = mode_.offered_key;
  if (started.ok || may_refuse) return;
  // The documentation does not speak of what a kill or a full disk leaves.
  findings.push_back({.oracle = Oracle::kModel,
                      .check = verdict::Check::kChannels,
                      .requirement = was_interrupted_ ? "H-starts-again" : "",
                      .level = was_interrupted_ ? Level::kShould : Level::kMust,
                      .message = "the server must start, but refused: " + started.refusal,
                      .expected = "the server must start",
                      .seen = "it refused: " + started.refusal,
                      .symptom = "must start",
                      .evidence = started.refusal});
}

// What a server of another cluster id, or with another polynomial, does with a store that is there
// is not described. Whether the store is one for these settings.
bool Model::FollowMaking(const scenario::Settings& settings) {
  if (settings.store == "memory") return true;
  const Making making{settings.cluster_id.value_or(""),
                      is_sql_ ? 0 : settings.crc_polynomial.value_or(0)};
  if (!making_) making_ = making;
  if (making_->crc_polynomial != making.crc_polynomial) tampered_ = true;
  return making_->cluster_id == making.cluster_id && !tampered_;
}

// This judges what a subscription delivers, and stan/kept_state.h where it stands.
void Model::Follow(const scenario::ClientStep& step, const verdict::Observation& seen,
                   Findings& findings) {
  if (const auto* subscribe = std::get_if<scenario::Subscribe>(&step)) {
    subscribed_to_[subscribe->name] = subscribe->channel;
  } else if (const auto* receive = std::get_if<scenario::Receive>(&step)) {
    const auto channel = subscribed_to_.find(receive->subscription);
    if (channel == subscribed_to_.end() || !IsJudged(channel->second)) return;
    const auto& got = std::get<verdict::Read>(seen.outcome);
    const auto judge = [&](Findings& found) {
      for (const verdict::Delivery& delivery : got.deliveries)
        JudgeDelivery(channel->second, delivery, found);
    };
    InferDeletion(channel->second, got, judge);
    judge(findings);
  }
}

void Model::Follow(const scenario::Publish& publish, const verdict::Published& published,
                   Findings& findings) {
  if (!scenario::OwnsChannel(partition_, publish.channel)) {
    if (published.acked == 0) return;
    findings.push_back({Oracle::kModel, verdict::Check::kChannels, "K-partition-channels",
                        Level::kMust,
                        publish.channel + " is outside the partition, but a message was acked"});
  }
  Messages& messages = (*history_)[publish.channel];
  const bool failed = published.acked < publish.payloads.size();
  const bool is_kept = history_ == &on_disk_;
  if (is_kept && doubts_.contains(publish.channel)) {
    AddDoubtful(publish, 0, published.acked);
  } else {
    for (size_t i = 0; i < publish.payloads.size() && i < published.acked; ++i) {
      const uint64_t sequence = messages.empty() ? 1 : messages.rbegin()->first + 1;
      messages[sequence] = EntryFor(publish.payloads[i]);
      // No client library sends it, and no document speaks of it.
      if (publish.explicit_empty && publish.payloads[i].empty())
        messages[sequence].storage = Entry::Storage::kUnspecified;
    }
    if (is_kept && failed && is_interrupted_)
      AddDoubtful(publish, published.acked, published.acked);
  }
  Limit(publish.channel, messages);
  if (failed && !is_interrupted_) JudgeRefusal(publish, published, findings);
}

// The record's sequence is assumed to be a long one, so a few bytes at the limit are left open.
bool Model::ExceedsColumns(const std::string& channel, const std::string& payload) const {
  constexpr size_t kOtherFieldsBytes = 24;
  constexpr size_t kEncryptionBytes = 29;
  if (!is_sql_ || history_ != &on_disk_) return false;
  const size_t record = payload.size() + channel.size() + kOtherFieldsBytes +
                        (mode_.encryption == Mode::Encryption::kOff ? 0 : kEncryptionBytes);
  return (has_blob_limit_ && record > scenario::kMysqlBlobBytes) ||
         max_messages_.value_or(0) > INT32_MAX;
}

void Model::JudgeRefusal(const scenario::Publish& publish, const verdict::Published& published,
                         Findings& findings) {
  // A row that does not fit is refused whole, so the channel goes on as before.
  if (ExceedsColumns(publish.channel, publish.payloads[published.acked])) return;
  unclear_.insert(publish.channel);
  const bool is_owed = !may_refuse_ && publish.channel.size() <= kChannelNameMax;
  if (!is_owed || SomethingCannotBeRead()) return;
  const std::string owed = "message " + std::to_string(published.acked + 1) + " to " +
                           publish.channel + " must be acked";
  findings.push_back({.oracle = Oracle::kModel,
                      .check = verdict::Check::kChannels,
                      .message = owed + ", but was not: " + published.error,
                      .expected = owed,
                      .seen = "it was not: " + published.error,
                      .symptom = "must be acked",
                      .evidence = published.error});
}

}  // namespace atrest::oracle
