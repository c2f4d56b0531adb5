#include "harness/scenario/history_facts.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "harness/scenario/absence.h"
#include "harness/scenario/jetstream/buckets.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/subject_match.h"

namespace atrest::scenario {
namespace {

using verdict::Facts;

// The name of a step's kind is a fact too.
constexpr std::string_view kFactWords[] = {
    // The step.
    "failed", "single_node", "empty_disk", "removal", "erase", "purge_subject", "truncation",
    "damaged_block", "damaged_block_key", "damaged_index", "damaged_configuration",
    "damaged_consumer", "damaged_raft", "damaged_key", "damaged_state", "missing_file",
    "last_of_subject", "up_to_sequence", "rollup", "nak", "early_removal", "before_first", "direct",
    "keep",
    // A refusal trial or a crash state.
    "undone", "created_again", "second_start", "torn", "power_loss", "xfs", "unsynced_block",
    "unsynced_block_key", "unsynced_configuration", "unsynced_consumer",
    // A finding in the files.
    "closed_blocks", "copied_file",
    // The start.
    "conversion", "encryption", "key_change", "cipher_change", "upgrade", "empty_key",
    "other_limits", "other_caching", "lenient_sql", "no_autocommit",
    // The run of the server.
    "cluster", "encrypted", "unreadable", "wrong_key", "no_key", "interrupted", "full_disk",
    // The stream.
    "one_per_subject", "compressed", "interest", "work_queue", "replicated", "total_limit",
    "subject_limit", "first_sequence", "sealed", "mirror", "sourcing", "source_start",
    "never_written", "no_index", "has_consumer", "max_deliver", "several_filters", "filtered_copy",
    "several_blocks", "large", "max_age", "ack_all", "updated", "blank", "origin_key_changed",
    "origin_cipher_changed"};

constexpr uint64_t kSmallestBlock = 32'000;
constexpr uint64_t kLargeBlock = uint64_t{2} << 20;  // The next size that a server chooses.

// The part of `path` after `folder` and before the next slash; empty if there is no such folder.
std::string NameAfter(const std::string& path, std::string_view folder) {
  const size_t at = path.find(folder);
  if (at == std::string::npos) return "";
  const size_t begin = at + folder.size();
  return path.substr(begin, path.find('/', begin) - begin);
}

uint64_t LargestBlockOf(const Scenario& scenario, const std::string& stream) {
  uint64_t bytes = 0;
  for (const Step& step : scenario.steps) {
    const MakeStream* config = As<MakeStream>(step.action);
    if (config == nullptr) config = As<UpdateStream>(step.action);
    if (config != nullptr && config->stream == stream)
      bytes = std::max(bytes, BlockBytesMax(*config));
  }
  return bytes;
}

struct StreamRecord {
  MakeStream config = {};
  std::string key = {};  // Its bytes; empty for plaintext.
  std::string cipher = {};
  const char* obstacle = nullptr;  // Why the running server cannot read it.
  Facts conversions = {};          // Those of the latest start,
  Facts last_conversions = {};     // and of the one before.
  bool was_compressed = false;
  bool was_written = false;
  uint64_t records = 0;
  bool is_purged = false;  // Of all its messages, and none has come since.
  bool has_index = false;  // A server has been stopped in order since the first write.
  bool had_small_blocks = false;
  bool was_updated = false;  // Since all nodes were last stopped in order.
  uint64_t bytes = 0;        // At least what clients have written to it.
  std::map<std::string, MakeConsumer> consumers = {};

  void AddRecord(uint64_t size) {
    constexpr uint64_t kOverheadMax = 256;  // With its subject, its headers and a tombstone.
    bytes += size + kOverheadMax;
    ++records;
    is_purged = false;
    had_small_blocks = had_small_blocks || BlockBytesMax(config) == kSmallestBlock ||
                       (config.max_messages != 0 && config.max_message_size != 0);
  }

  void AddTraits(Facts& facts) const {
    using Retention = MakeStream::Retention;
    const std::pair<const char*, bool> traits[] = {
        {"compressed", was_compressed},
        {"interest", config.retention == Retention::kInterest},
        {"work_queue", config.retention == Retention::kWorkQueue},
        {"replicated", config.replicas > 1},
        {"total_limit", config.max_messages != 0 || config.max_bytes != 0},
        {"subject_limit", config.max_messages_per_subject != 0},
        {"one_per_subject", config.max_messages_per_subject == 1},
        {"first_sequence", config.first_sequence != 0},
        {"max_age", config.max_age_ms != 0},
        {"sealed", config.sealed},
        {"mirror", config.mirror.has_value()},
        {"sourcing", !config.sources.empty()},
        {"several_blocks", bytes > (had_small_blocks ? kSmallestBlock : kLargeBlock)},
        {"large", bytes > kLargeBlock},
        {"never_written", !was_written},
        {"blank", !was_written || (is_purged && records == 1 && config.first_sequence == 0)},
        {"updated", was_updated},
        {"no_index", !has_index},
        {"has_consumer", !consumers.empty()},
        {"unreadable", obstacle != nullptr}};
    for (const auto& [word, holds] : traits) {
      if (holds) facts.insert(word);
    }
    if (obstacle != nullptr) facts.insert(obstacle);
    for (const auto& [name, consumer] : consumers) {
      facts.insert(kConsumerFact + name);
      if (consumer.max_deliver != 0) facts.insert("max_deliver");
      if (consumer.ack_policy == MakeConsumer::AckPolicy::kAll) facts.insert("ack_all");
      if (consumer.filters.size() > 1) facts.insert("several_filters");
    }
  }
};

class FactCollector {
 public:
  explicit FactCollector(const Scenario& scenario) : scenario_(scenario) { streams_[""]; }

  verdict::Event Follow(const Step& step, const StepResult& result) {
    using Kind = StepResult::Kind;
    event_ = {.warnings = result.warnings};
    kind_ = KindOf(step.action).name;
    result_ = result.kind;
    if (result_ == Kind::kFailed) event_.facts.insert("failed");
    if (step.node.size() == 1) event_.facts.insert("single_node");
    if (result_ != Kind::kOmitted) Apply(step.action);
    if (scenario_.cluster) event_.facts.insert("cluster");
    if (!key_.empty()) event_.facts.insert("encrypted");
    if (interruption_ != nullptr) event_.facts.insert(interruption_);
    for (const auto& [name, stream] : streams_) {
      stream.AddTraits(event_.streams[name]);
      AddOrigins(name, stream.config);
    }
    if (result_ != Kind::kOmitted) EndStep(step.action);
    return std::move(event_);
  }

 private:
  bool IsDone() const { return result_ != StepResult::Kind::kFailed; }

  void AddOrigins(const std::string& name, const MakeStream& config) {
    const std::string account = name.substr(0, name.find('/') + 1);
    const auto add = [&](const StreamSource& source) {
      event_.streams[name].insert(kOriginFact + account + source.name);
      if (const auto origin = streams_.find(account + source.name); origin != streams_.end()) {
        const Facts& earlier = origin->second.last_conversions;
        if (earlier.contains("encryption") || earlier.contains("key_change"))
          event_.streams[name].insert("origin_key_changed");
        if (earlier.contains("cipher_change")) event_.streams[name].insert("origin_cipher_changed");
      }
      if (!source.filter.empty()) event_.streams[account + source.name].insert("filtered_copy");
      if (source.start_sequence != 0 || !source.start_time.empty())
        event_.streams[name].insert("source_start");
    };
    if (config.mirror) add(*config.mirror);
    for (const StreamSource& source : config.sources) add(source);
  }

  // Notes the step as one of this stream. Returns null if no step has created the stream.
  StreamRecord* Touch(const std::string& stream, const std::vector<std::string>& more = {}) {
    const auto found = streams_.find(QualifiedStream(account_, stream));
    if (found == streams_.end()) return nullptr;
    Facts& facts = event_.streams[found->first];
    facts.insert(kind_);
    facts.insert(more.begin(), more.end());
    return &found->second;
  }

  void Apply(const Action& action) {
    // No defect that needs a damaged file may explain what follows.
    if (EmptiesDisk(action)) return void(event_.facts.insert("empty_disk"));
    if (const auto* step = std::get_if<JetstreamStep>(&action))
      return std::visit([this](const auto& one) { ApplyToStream(one); }, *step);
    event_.streams[""].insert(kind_);
    if (const auto* publish = As<Publish>(action)) return ApplyToStream(*publish);
    if (const auto* read = As<Read>(action)) return ApplyToStream(*read);
    if (const auto* overlap = As<Overlap>(action)) return ApplyToStream(*overlap);
    event_.facts.insert(kind_);
    if (const auto* start = As<Start>(action)) ApplyStart(start->settings);
    if (const auto* tamper = As<Tamper>(action)) ApplyDamage(*tamper);
    if (const auto* interrupt = As<Interrupt>(action))
      interruption_ = interrupt->how == Interrupt::How::kKill ? "interrupted" : "full_disk";
  }

  void EndStep(const Action& action) {
    if (const auto* removal = As<RemoveStream>(action); removal != nullptr && IsDone())
      streams_.erase(QualifiedStream(account_, removal->stream));
    if (!Is<Stop, Kill>(action)) return;
    interruption_ = nullptr;
    for (auto& [name, stream] : streams_) {
      stream.has_index = stream.has_index || (stream.was_written && Is<Stop>(action));
      if (Is<Stop>(action) && !event_.facts.contains("single_node")) stream.was_updated = false;
    }
    std::erase_if(streams_, [](const auto& named) { return named.second.config.memory; });
  }

  // A server converts what it can read, even if it then refuses to start.
  void ApplyStart(const Settings& settings) {
    const auto bytes_of = [&](const std::optional<std::string>& name) {
      const auto found = scenario_.keys.find(name.value_or(""));
      return found == scenario_.keys.end() ? std::string() : found->second;
    };
    const auto& name = settings.key_option ? settings.key_option : settings.key_variable;
    key_ = bytes_of(name);
    const std::string cipher = settings.cipher.value_or("chacha");
    cipher_ = cipher.starts_with('a') || cipher.starts_with('A') ? "aes" : "chacha";
    if (name && key_.empty()) event_.facts.insert("empty_key");
    if (std::exchange(is_older_, settings.server.has_value()) && !is_older_)
      event_.facts.insert("upgrade");
    if (!std::exchange(has_started_, true)) streams_[""] = {.key = key_, .cipher = cipher_};
    for (auto& [stream, record] : streams_)
      Open(record, bytes_of(settings.previous_key), event_.streams[stream]);
    ApplyStoreSettings(settings);
  }

  void ApplyStoreSettings(const Settings& settings) {
    const Settings* const previous = std::exchange(settings_, &settings);
    const auto differs = [&](auto member) {
      return previous && previous->*member != settings.*member;
    };
    if (differs(&Settings::max_messages) || differs(&Settings::max_age_ms))
      event_.facts.insert("other_limits");
    if (differs(&Settings::sql_no_caching)) event_.facts.insert("other_caching");
    const std::string source = settings.sql_source.value_or("");
    if (source.contains("sql_mode=''")) event_.facts.insert("lenient_sql");
    if (source.contains("autocommit=0")) event_.facts.insert("no_autocommit");
  }

  void Open(StreamRecord& stream, const std::string& previous_key, Facts& facts) const {
    const bool is_readable =
        stream.key == key_ || (!key_.empty() && (stream.key.empty() || stream.key == previous_key));
    stream.obstacle = is_readable ? nullptr : key_.empty() ? "no_key" : "wrong_key";
    if (!is_readable) return;
    if (stream.key != key_)
      facts.insert({"conversion", stream.key.empty() ? "encryption" : "key_change"});
    if (!stream.key.empty() && stream.cipher != cipher_)
      facts.insert({"conversion", "cipher_change"});
    stream.key = key_;
    stream.cipher = cipher_;
    stream.last_conversions = std::exchange(stream.conversions, facts);
  }

  void ApplyDamage(const Tamper& tamper) {
    for (const TamperOperation& operation : tamper.operations) {
      if (std::holds_alternative<SaveCopy>(operation)) continue;
      const std::string file = std::visit([](const auto& one) { return one.file; }, operation);
      Facts& facts =
          RoleOfFile(file) == "raft" ? event_.facts : event_.streams[OwnerOfFile(file).stream];
      facts.merge(FactsOfDamage(file, std::holds_alternative<RemoveFile>(operation)));
      if (std::holds_alternative<Truncate>(operation)) facts.insert("truncation");
    }
  }

  void ApplyToStream(const Publish& publish) {
    const auto captures = [&](const std::string& own) { return IsSubjectOf(own, publish.channel); };
    for (auto& [name, stream] : streams_) {
      if (name != QualifiedStream(account_, stream.config.stream) ||
          std::ranges::none_of(stream.config.subjects, captures))
        continue;
      Touch(stream.config.stream);
      for (const std::string& payload : publish.payloads) stream.AddRecord(payload.size());
      if (const auto rollup = publish.headers.find("Nats-Rollup");
          rollup != publish.headers.end()) {
        NotePurge(stream.config.stream);
        if (rollup->second == "sub") Touch(stream.config.stream, {"rollup"});
      }
      if (stream.obstacle == nullptr && publish.batch != Publish::Batch::kOpen && IsDone())
        stream.was_written = true;
    }
  }

  // It also counts as each of the steps that its clients perform.
  void ApplyToStream(const Overlap& overlap) {
    for (const Publish& publish : overlap.publishers) ApplyToStream(publish);
    for (auto& [name, facts] : event_.streams) facts.insert("publish");
    for (const Overlap::Remover& remover : overlap.removers) {
      ApplyToStream(RemoveMessages{remover.stream, {}, remover.erase});
      Touch(remover.stream, {"remove_messages"});
      if (remover.early) Touch(remover.stream, {"early_removal"});
    }
    for (const Overlap::Reader& reader : overlap.readers) {
      ApplyToStream(AckFetched{reader.channel, reader.consumer, {}});
      Touch(reader.channel, {"fetch", "ack_fetched"});
    }
    if (overlap.kill_after != 0) interruption_ = "interrupted";
  }

  void ApplyToStream(const Read& read) {
    const bool is_whole = read.from == From::kFirst && read.max == UINT64_MAX;
    const StreamRecord* stream = Touch(read.channel);
    if (stream == nullptr || stream->obstacle != nullptr) return;
    if (is_whole && result_ == StepResult::Kind::kRight) Touch(read.channel, {kIntactFact});
  }

  void ApplyToStream(const MakeStream& made) {
    if (Touch(made.stream) != nullptr || !IsDone()) return;
    streams_[QualifiedStream(account_, made.stream)] = {.config = Resolved(made),
                                                        .key = key_,
                                                        .cipher = cipher_,
                                                        .was_compressed = made.compressed};
    Touch(made.stream, {kCreatedFact});
  }

  void ApplyToStream(const UpdateStream& update) {
    StreamRecord* stream = Touch(update.stream);
    if (stream == nullptr || !IsDone()) return;
    // Blocks keep their size until the next start.
    if (BlockBytesMax(stream->config) == kSmallestBlock) stream->had_small_blocks = true;
    stream->config = Resolved(update);
    stream->was_updated = true;
    stream->was_compressed = stream->was_compressed || update.compressed;
  }

  void ApplyToStream(const RemoveMessages& removal) {
    Touch(removal.stream, {"removal"});
    if (removal.erase) Touch(removal.stream, {"erase"});
  }

  // A purge removes the index, and not every release writes a new one at once.
  void NotePurge(const std::string& name) {
    if (StreamRecord* stream = Touch(name, {"removal"})) stream->has_index = false;
  }

  void ApplyToStream(const LookUp& step) {
    Touch(step.stream);
    if (step.direct) Touch(step.stream, {"direct"});
    if (step.find != LookUp::Find::kNext) Touch(step.stream, {"last_of_subject"});
    if (step.before != 0 && !step.by_time) Touch(step.stream, {"up_to_sequence"});
  }

  void ApplyToStream(const Purge& purge) {
    NotePurge(purge.stream);
    if (StreamRecord* stream = Touch(purge.stream); stream != nullptr && IsDone())
      stream->is_purged |= purge.subject.empty() && purge.keep == 0 && purge.before == 0;
    if (!purge.subject.empty()) Touch(purge.stream, {"purge_subject"});
    if (purge.before == 1) Touch(purge.stream, {"before_first"});
    if (purge.keep != 0) Touch(purge.stream, {"keep"});
  }

  void ApplyToStream(const PutObject& put) {
    StreamRecord* stream = Touch(put.stream, {"publish", "removal", "rollup"});
    if (stream == nullptr || !IsDone()) return;
    stream->was_written = true;
    for (const Publish& publish : WritesOf(put).publishes) {
      for (const std::string& payload : publish.payloads) stream->AddRecord(payload.size());
    }
  }

  void ApplyToStream(const RemoveObject& removal) { Touch(removal.stream, {"removal", "rollup"}); }

  void ApplyToStream(const BackUpStream& backup) {
    if (const StreamRecord* stream = Touch(backup.stream)) backups_[backup.copy] = *stream;
  }

  // The history of a restored stream includes what happened before its backup.
  void ApplyToStream(const RestoreStream& restore) {
    const auto backup = backups_.find(restore.copy);
    if (backup == backups_.end()) return;
    StreamRecord restored = backup->second;
    restored.key = key_;
    restored.cipher = cipher_;
    restored.has_index = false;
    streams_.try_emplace(QualifiedStream(account_, restore.stream), std::move(restored));
    Touch(restore.stream);
    event_.streams[""].insert(kind_);
  }

  void ApplyToStream(const MakeConsumer& made) {
    StreamRecord* stream = Touch(made.stream);
    if (stream != nullptr && IsDone()) stream->consumers[made.consumer] = made;
  }

  void ApplyToStream(const RemoveConsumer& removal) {
    StreamRecord* stream = Touch(removal.stream);
    if (stream != nullptr && IsDone()) stream->consumers.erase(removal.consumer);
  }

  // A consumer that was created again gives the right answer too, unless it repeats a message.
  void ApplyToStream(const Fetch& fetch) {
    const StreamRecord* stream = Touch(fetch.stream);
    if (stream != nullptr && stream->obstacle == nullptr && result_ == StepResult::Kind::kRight)
      Touch(fetch.stream, {kIntactConsumerFact + fetch.consumer});
  }

  void ApplyToStream(const AckFetched& ack) {
    const StreamRecord* stream = Touch(ack.stream);
    if (ack.reply == AckFetched::Reply::kNak) Touch(ack.stream, {"nak"});
    if (stream != nullptr && stream->config.retention != MakeStream::Retention::kLimits)
      Touch(ack.stream, {"removal"});
  }

  void ApplyToStream(const UseAccount& use) { account_ = use.account; }

  template <typename Other>
  void ApplyToStream(const Other& step) {
    if constexpr (requires { step.stream; }) {
      Touch(step.stream);
    } else {
      event_.facts.insert(kind_);
    }
  }

  const Scenario& scenario_;
  std::map<std::string, StreamRecord> streams_;
  std::map<std::string, StreamRecord> backups_;
  std::string account_ = kGlobalAccount;
  const Settings* settings_ = nullptr;  // These four are those of the latest start.
  std::string key_;
  std::string cipher_;
  bool is_older_ = false;
  bool has_started_ = false;
  const char* interruption_ = nullptr;
  verdict::Event event_;  // These three are those of the current step.
  std::string kind_;
  StepResult::Kind result_ = StepResult::Kind::kOmitted;
};

}  // namespace

verdict::History FactsOf(const Scenario& scenario, const std::vector<StepResult>& results) {
  FactCollector collector(scenario);
  verdict::History history;
  for (size_t i = 0; i < std::min(results.size(), scenario.steps.size()); ++i)
    history.events.push_back(collector.Follow(scenario.steps[i], results[i]));
  return history;
}

bool IsFact(std::string_view word) {
  return std::ranges::contains(kFactWords, word) ||
         std::ranges::any_of(StepKinds(), [&](const StepKind* kind) { return kind->name == word; });
}

std::string QualifiedStream(const std::string& account, const std::string& stream) {
  return account.empty() || account == kGlobalAccount ? stream : account + "/" + stream;
}

verdict::Impact OwnerOfFile(const std::string& path) {
  const std::string stream = NameAfter(path, "/streams/");
  if (stream.empty()) return {};
  return {verdict::Effect::kNone, QualifiedStream(NameAfter(path, "jetstream/"), stream),
          NameAfter(path, "/obs/")};
}

std::string RoleOfFile(const std::string& path) {
  if (path.contains("/_js_/") || path.ends_with("/$SYS")) return "raft";
  if (path.contains("/obs/")) return "consumer";
  if (path.contains("/meta.")) return "configuration";
  if (path.ends_with(".key")) return "block_key";
  return path.ends_with(".db") || path.ends_with(".idx") || path.ends_with(".fss") ? "index"
                                                                                   : "block";
}

Facts FactsOfDamage(const std::string& path, bool is_removed) {
  Facts facts = {"damaged_" + RoleOfFile(path)};
  if (path.ends_with("/meta.key")) facts.insert("damaged_key");
  if (path.ends_with("/o.dat")) facts.insert("damaged_state");
  if (is_removed) facts.insert("missing_file");
  return facts;
}

bool IsFileOf(const std::string& path, const verdict::Impact& impact) {
  const verdict::Impact owner = OwnerOfFile(path);
  // The account of a target's own login stands for the global account.
  const bool is_same = owner.stream == impact.stream || owner.stream.ends_with("/" + impact.stream);
  return impact.stream.empty() ||
         (is_same && (owner.consumer.empty() || owner.consumer == impact.consumer));
}

uint64_t BlockBytesMax(const MakeStream& config) {
  constexpr uint64_t kLargest = uint64_t{8} << 20;
  // A block holds about a quarter of the limit, but the server has only a few fixed sizes.
  return config.max_bytes != 0 && config.max_bytes / 4 < kSmallestBlock ? kSmallestBlock : kLargest;
}

void MeasureLoss(const Scenario& scenario, const std::set<uint64_t>& served,
                 const std::function<bool(const std::string&)>& is_lost, verdict::Impact& impact) {
  std::set<std::string_view> lost;
  uint64_t bytes = 0;
  for (size_t index = 0; index < scenario.steps.size(); ++index) {
    const auto* publish = As<Publish>(scenario.steps[index].action);
    if (publish == nullptr) continue;
    for (const std::string& payload : publish->payloads) {
      if (!is_lost(payload) || !lost.insert(payload).second) continue;
      if (lost.size() == 1) impact.first_step = index;
      impact.last_step = index;
      bytes += payload.size();
    }
  }
  // Several of the messages may have one payload.
  if (!lost.empty()) bytes = bytes * impact.sequences.size() / lost.size();
  const std::string name = impact.stream.substr(impact.stream.find('/') + 1);
  verdict::MeasurePosition(served, bytes, LargestBlockOf(scenario, name), impact);
}

}  // namespace atrest::scenario
