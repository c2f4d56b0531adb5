// What is wrong with the consumers of a stream, and what a server does with them.
#include <algorithm>
#include <string>
#include <utility>

#include "harness/stores/jetstream/source_notes.h"
#include "harness/tools/analysis/finding_ids.h"
#include "harness/tools/analysis/jetstream/stream_case.h"

namespace atrest::analysis::jetstream {
namespace {

namespace js = stores::jetstream;

constexpr char kLaterConsumerAdvice[] =
    "Use a later release. To downgrade nevertheless, save the stream with `atrest backup`, and "
    "then replace the consumer on the later release. That loses its position and its record of "
    "unacknowledged messages, and an interest stream removes what only this consumer still needs.";

class ConsumerCheck {
 public:
  // DIRECTORY is the name of the directory of the consumer at POSITION.
  ConsumerCheck(StreamCase& stream, size_t position, const std::string& directory)
      : stream_(stream),
        facts_(stream.facts),
        consumer_(facts_.files.consumers[position]),
        settings_(facts_.consumer_settings[position]),
        position_(position),
        directory_(directory) {}

  void Run() {
    if (!CheckFiles() || !CheckKey() || !CheckConfiguration()) return;
    if (CheckState()) CheckPosition();
    if (stream_.is_loaded) CheckAcceptance();
    CheckStorage();
  }

 private:
  std::string Path(const char* file) const { return "obs/" + directory_ + "/" + file; }
  bool Has(const char* file) const { return facts_.folder.Find(Path(file)) != nullptr; }

  // Returns false, so that a check can end with it.
  bool Report(const char* id, Effect effect, const char* file, std::string cause, Step step) {
    stream_.Add(id, effect, file == nullptr ? "" : Path(file), std::move(cause), step).consumer =
        consumer_.name;
    return false;
  }

  // The server cuts the nonce off an encrypted file without checking its length.
  void CheckForCrash(const char* file) {
    const auto& key = consumer_.meta.key;
    // Without a configuration, any given key may be the server's prev_key.
    const KeyFit needed =
        stream_.server.config == nullptr ? KeyFit::kOtherKey : KeyFit::kPreviousKey;
    if (!stream_.is_loaded || !key || stream_.server.FitOf(*key) < needed ||
        facts_.SizeOf(Path(file)) >= js::NonceSize(*key->cipher)) {
      return;
    }
    Report("consumer-crashes-server", Effect::kNoStart, file,
           "A file of an encrypted consumer is shorter than a nonce. A server panics at every "
           "start with \"slice bounds out of range\".",
           Step::kRescue);
  }

  bool CheckFiles() {
    if (Has("meta.inf") && Has("meta.sum")) return true;
    if (!Has("o.dat") && !Has("meta.sum")) {
      return Report("unfinished-consumer", Effect::kHarmless, nullptr,
                    "The server was ended while it created or deleted this consumer.", Step::kNone);
    }
    if (!Has("meta.inf")) {
      return Report("lost-consumer", Effect::kMissing, "meta.inf",
                    "The consumer's configuration is missing. A server starts without it.",
                    Step::kRescueWithOlderCopy);
    }
    return Report("missing-checksum", Effect::kNotServed, "meta.sum",
                  "The consumer's checksum file is missing. A server starts without the consumer.",
                  Step::kRescue);
  }

  bool CheckKey() {
    const js::Metafile& meta = consumer_.meta;
    if (!meta.key) return true;
    CheckForCrash("meta.inf");
    if (meta.is_plaintext) {
      return Report("interrupted-encryption", Effect::kNotServed, "meta.inf",
                    "The server was ended while it enabled encryption: the consumer has a key file "
                    "but is still in plaintext. A server starts without it.",
                    Step::kRescue);
    }
    const KeyFit fit = stream_.server.FitOf(*meta.key);
    if (fit == KeyFit::kDamaged) {
      return Report("lost-consumer", Effect::kMissing, "meta.key",
                    "The consumer's key file is empty or damaged, so no key can decrypt its "
                    "settings and its position. A server starts without it.",
                    Step::kRescueWithOlderCopy);
    }
    if (fit == KeyFit::kUnopened) return ReportUnopened();
    if (stream_.is_loaded) ReportOtherKey(fit);
    return true;
  }

  bool ReportUnopened() {
    const auto& of_stream = facts_.files.meta.key;
    if (of_stream && of_stream->cipher && !of_stream->opened) return false;  // It has the finding.
    Report("locked-consumer", Effect::kNotUnderstood, "meta.key",
           "No given key decrypts the consumer. A key rotation with prev_key leaves consumers "
           "encrypted with the previous key; otherwise the key file is damaged. A server with the "
           "new key starts without the consumer.",
           Step::kFindKey);
    stream_.findings.back().advice = "Run this command again with the previous key as well.";
    return false;
  }

  void ReportOtherKey(KeyFit fit) {
    const bool deletes = release::kDeleteFailedConsumers.Contains(stream_.release);
    std::string fate = deletes ? "DELETES it." : "starts without it.";
    if (deletes && facts_.scan.rules.retention == js::Retention::kInterest)
      fate += " The stream then drops the messages that only this consumer needed.";
    const Effect effect = deletes ? Effect::kDeleted : Effect::kNotServed;
    if (fit == KeyFit::kOtherKey) {
      Report("consumer-of-previous-key", Effect::kNotServed, nullptr,
             "The consumer is encrypted with " + consumer_.meta.key->opened->by->name +
                 ", unlike its stream, as a key rotation with prev_key leaves it. A server starts "
                 "without the consumer, and 2.11 to 2.14 DELETE it if prev_key is set.",
             Step::kRescueWithBothKeys);
    } else if (fit == KeyFit::kPreviousKey) {
      Report("rotation-loses-consumer", effect, nullptr,
             "A key rotation with prev_key does not convert consumers. A server logs error 10104 "
             "for the consumer and " +
                 fate,
             IsConverted(facts_.files, stream_.server) ? Step::kReseal : Step::kRescueWithBothKeys);
    } else if (fit == KeyFit::kOtherCipher && !Has("o.dat")) {
      Report(
          "conversion-loses-consumer", effect, nullptr,
          "A server fails to change the cipher of a consumer that has no state file, and " + fate,
          Step::kReseal);
    }
  }

  bool CheckConfiguration() {
    const js::Metafile& meta = consumer_.meta;
    if (meta.json.empty()) {
      const bool is_encrypted =
          (meta.key || facts_.files.meta.key) && facts_.SizeOf(Path("meta.inf")) > 0;
      return Report(
          "lost-consumer", Effect::kMissing, "meta.inf",
          std::string(is_encrypted ? "The consumer's configuration cannot be decrypted. A "
                                     "file is damaged or missing, or a change of cipher "
                                     "was interrupted."
                                   : "The consumer's configuration is empty or damaged.") +
              " A server starts without the consumer.",
          Step::kRescueWithOlderCopy);
    }
    if (consumer_.name == directory_ && (settings_.name.empty() || settings_.name == directory_)) {
      CheckChecksum();
      return true;
    }
    return Report("renamed-consumer", Effect::kNotServed, nullptr,
                  "The consumer's directory was renamed. A server does not find its position.",
                  Step::kRescue);
  }

  // A server never compares the checksum. An encrypted file is authenticated without it.
  void CheckChecksum() {
    if (consumer_.meta.key || consumer_.is_checksum_right) return;
    Report(ids::kChangedConsumer, Effect::kNotUnderstood, "meta.inf",
           "The consumer's configuration does not match its checksum. Either file is damaged, or "
           "the server was ended while it updated them. A server may start without the consumer, "
           "or with wrong settings.",
           Step::kRescue);
  }

  // Returns whether the position is known.
  bool CheckState() {
    const bool is_empty = facts_.SizeOf(Path("o.dat")) == 0;
    // Only a change of the cipher tries to decrypt an empty file.
    const auto& key = consumer_.meta.key;
    if (!is_empty || (Has("o.dat") && key && stream_.server.FitOf(*key) == KeyFit::kOtherCipher))
      CheckForCrash("o.dat");
    if (consumer_.is_state_plaintext) {
      Report("interrupted-encryption", Effect::kServedWrongly, "o.dat",
             "The server was ended while it enabled encryption: the consumer's position is still "
             "in plaintext, and a server cannot read it.",
             Step::kRescue);
    }
    // The Raft log may supply a position although the file has none.
    if (consumer_.state && (is_empty || !consumer_.state_bytes.empty())) return true;
    // A node of a cluster writes the file only when the consumer's leader tells it a position.
    const bool is_needed = !stream_.recovery.served.empty() && !facts_.surroundings.is_in_cluster;
    if (is_empty && !is_needed) return false;
    if (!Has("o.dat") && settings_.delivers_last && !settings_.is_filtered) {
      return Report("no-position-yet", Effect::kHarmless, nullptr,
                    "The consumer has no position, as is usual before its first delivery. A server "
                    "starts it at the stream's last message.",
                    Step::kNone);
    }
    return Report(ids::kLostPosition, Effect::kMissing, "o.dat",
                  is_empty
                      ? "The file with the consumer's position is empty or missing. A server "
                        "delivers acknowledged messages to it again."
                      : "The file with the consumer's position is damaged. A server starts without "
                        "the consumer, or with a wrong position.",
                  Step::kRescueWithOlderCopy);
  }

  void CheckPosition() {
    const js::ConsumerState& state = *consumer_.state;
    const uint64_t delivered = state.position();
    const bool waits_for_start =
        settings_.start_sequence > 0 && delivered < static_cast<uint64_t>(settings_.start_sequence);
    // The consumer of a replica can be ahead of it, because each has a Raft group of its own.
    const bool is_replica = facts_.surroundings.is_in_cluster && facts_.settings.replicas != 1;
    const bool is_hidden = std::ranges::any_of(facts_.scan.blocks, &js::BlockScan::is_locked);
    if (!waits_for_start && !is_hidden &&
        js::IsImpossiblePosition(delivered, stream_.recovery.last_sequence)) {
      Report(ids::kLostPosition, Effect::kMissing, "o.dat",
             "The consumer's position is damaged: it lies far beyond any sequence that the stream "
             "can have used. The consumer may receive nothing more.",
             Step::kRescueWithOlderCopy);
      return;
    }
    if (waits_for_start || is_replica || is_hidden) return;
    const uint64_t last = stream_.recovery.last_sequence;
    const std::string at = "The consumer is at sequence " + std::to_string(delivered);
    // Other streams remove what their consumers have acknowledged.
    const bool needs_them = facts_.scan.rules.retention == js::Retention::kLimits ||
                            state.acknowledged.stream < delivered;
    const uint64_t known = std::max(last, facts_.scan.last.sequence);
    // 2.9 forgets the sequences that an interest stream has skipped for lack of consumers.
    const bool were_skipped = facts_.scan.rules.retention == js::Retention::kInterest &&
                              state.delivered.consumer == 0 &&
                              !facts_.folder.indexed_blocks.empty();
    if (delivered > known && needs_them && !were_skipped) {
      Report(ids::kMessagesBehindConsumer, Effect::kMissing, nullptr,
             at + ", ahead of its stream, whose files end at " + std::to_string(known) +
                 ". The messages in between are lost.",
             Step::kRescueWithOlderCopy);
      stream_.findings.back().messages = delivered - known;
    }
    if (delivered > last && stream_.is_loaded && stream_.release < release::kStrictRecovery) {
      Report(ids::kConsumerAhead, Effect::kServedWrongly, nullptr,
             at + ", ahead of its stream, which a server continues after " + std::to_string(last) +
                 ". The consumer skips the new messages up to its position.",
             Step::kRescue);
      stream_.findings.back().advice +=
          " If clients have published since the stream fell back, add --rewind "
          "STREAM/CONSUMER=SEQUENCE with the first of those messages.";
    }
  }

  // A consumer that is created in memory has no files. Up to 2.12 an update can set mem_storage,
  // and the consumer then goes on writing a state file that no start reads.
  void CheckStorage() {
    if (!settings_.is_in_memory || HasMessageArchive()) return;
    const uint64_t position = consumer_.state ? consumer_.state->delivered.stream : 0;
    const uint64_t pending = consumer_.state ? consumer_.state->pending.size() : 0;
    const js::Sequences& served = stream_.recovery.served;
    const uint64_t passed = served.Within({0, position}).size();
    const bool is_harmless = settings_.delivers_all ? passed <= pending : served.empty();
    // In a cluster, another replica or the consumer's Raft log may supply the position.
    const Effect effect =
        facts_.surroundings.is_in_cluster ? Effect::kUnpredictable : Effect::kServedWrongly;
    Report(ids::kConsumerInMemory, is_harmless ? Effect::kHarmless : effect, "meta.inf",
           std::string("An update has given the consumer mem_storage, so a server ignores its "
                       "state file and starts it from its deliver policy. ") +
               (is_harmless ? "At present, that repeats and skips nothing."
                            : "It then repeats acknowledged messages, or skips waiting ones."),
           is_harmless ? Step::kNone : Step::kRescue);
  }

  // Such a backup has the positions of the consumers in memory too, and a server restores them.
  bool HasMessageArchive() const {
    return std::ranges::any_of(js::NotesOf(facts_.tree).backups, [&](const js::BackupNote& it) {
      return it.folder == facts_.folder.path && it.has_message_archive;
    });
  }

  // The limit or rule that the consumer violates, as a clause; empty if there is none.
  std::string Violation() const {
    const auto exceeds = [](int64_t value, int64_t limit) { return limit > 0 && value > limit; };
    const ServerConfig* config = stream_.server.config;
    const AccountConfig account =
        config == nullptr ? AccountConfig()
                          : config->AccountNamed(facts_.folder.account, facts_.settings.replicas)
                                .value_or(AccountConfig());
    const int64_t pending = settings_.max_ack_pending;
    if (exceeds(pending, account.max_ack_pending) ||
        (config != nullptr && exceeds(pending, config->max_ack_pending))) {
      return "its max_ack_pending exceeds the limit in the configuration";
    }
    if (config != nullptr && exceeds(settings_.max_batch, config->max_request_batch)) {
      return "its max_batch exceeds max_request_batch in the configuration";
    }
    if (stream_.release >= release::kHasConsumerLimits &&
        (exceeds(pending, facts_.settings.max_ack_pending) ||
         exceeds(settings_.inactive_threshold_ns, facts_.settings.inactive_threshold_ns))) {
      return "it exceeds the consumer_limits of its stream";
    }
    if (settings_.is_internal) return "";
    const auto count = static_cast<int64_t>(position_) + 1;
    if (stream_.release < release::kLoadsConsumersOverLimit &&
        (exceeds(count, account.max_consumers) || exceeds(count, facts_.settings.max_consumers))) {
      return "the stream has more consumers than max_consumers allows";
    }
    if (facts_.scan.rules.retention != js::Retention::kWorkQueue) return "";
    if (!settings_.acknowledges_each) return "a work queue needs explicit acknowledgements";
    if (!settings_.delivers_all && stream_.release >= release::kWorkQueueDeliversAll) {
      return "a work queue needs the deliver policy \"all\"";
    }
    return position_ > 0 && !settings_.is_filtered
               ? "a work queue allows no unfiltered consumer beside another"
               : "";
  }

  void CheckAcceptance() {
    const std::string offline = WhyOffline(settings_, stream_.release);
    // A release that knows a setting but not its value fails to parse the configuration.
    const bool has_later_policy =
        (settings_.is_prioritized && stream_.release.minor == 11) ||
        (settings_.acknowledges_by_flow_control && stream_.release < release::kStrictRecovery);
    if (has_later_policy) {
      Report("needs-newer-release", Effect::kNotServed, nullptr,
             "The consumer has an ack or priority policy that only later releases know. A server "
             "logs \"Error unmarshalling consumer metafile\" and starts without it.",
             Step::kNone);
      stream_.findings.back().advice = kLaterConsumerAdvice;
    } else if (!offline.empty()) {
      Report("needs-newer-release", Effect::kNotServed, nullptr,
             "The consumer " + offline + ". A server keeps it offline, and its stream too.",
             Step::kNone);
      stream_.findings.back().advice = kLaterConsumerAdvice;
      stream_.Lose(UINT64_MAX, 1);
    } else if (const std::string violation = Violation(); !violation.empty()) {
      Report("refused-consumer", Effect::kNotServed, nullptr,
             "A server starts without the consumer, because " + violation + ".", Step::kNone);
      stream_.findings.back().advice = "Lift the limit or rule that the consumer violates.";
    }
  }

  StreamCase& stream_;
  const StreamFacts& facts_;
  const js::ConsumerFiles& consumer_;
  const StoredSettings& settings_;
  const size_t position_;
  const std::string& directory_;
};

void CheckInterest(StreamCase& stream) {
  const auto may_drop_consumer = [](const Finding& finding) {
    return !finding.consumer.empty() && finding.messages == 0 && !IsSafe(finding.effect) &&
           finding.id != ids::kConsumerInMemory && finding.effect != Effect::kServedWrongly &&
           finding.effect != Effect::kNoStart;
  };
  if (stream.facts.scan.rules.retention != js::Retention::kInterest || !stream.is_loaded ||
      stream.recovery.served.empty() || std::ranges::none_of(stream.findings, may_drop_consumer)) {
    return;
  }
  stream.Add("interest-without-consumer", Effect::kUnpredictable, "",
             "If a server starts without a consumer of an interest stream, it can DELETE the "
             "messages that only this consumer needed.",
             Step::kExport);
  stream.served_first = stream.served_second = std::nullopt;
}

}  // namespace

void AddConsumerFindings(StreamCase& stream) {
  size_t position = 0;
  for (const std::string& directory : stream.facts.folder.consumers) {
    ConsumerCheck(stream, position++, directory).Run();
  }
  CheckInterest(stream);
}

}  // namespace atrest::analysis::jetstream
