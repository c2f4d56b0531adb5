// Whether a server loads a stream at all. The checks follow the order of the server's own: the
// names of the directories, the checksum, the key, the configuration, and the limits.
#include <algorithm>
#include <string>

#include "harness/tools/analysis/finding_ids.h"
#include "harness/tools/analysis/jetstream/stream_case.h"

namespace atrest::analysis::jetstream {
namespace {

namespace js = stores::jetstream;

constexpr char kStartsWithout[] = " A server starts without the stream.";

// Reports a stream that is encrypted with another key than the server has.
void RefuseForKey(StreamCase& stream, const char* id, const std::string& cause, Step step) {
  stream.Refuse(id, stream.IsRecreatedByCluster() ? Effect::kDeleted : Effect::kNotServed, "",
                cause + kStartsWithout + stream.DangerWithoutKey(), step);
}

bool HasOpenedBlock(const StreamFacts& facts) {
  return std::ranges::any_of(facts.files.block_keys,
                             [](const auto& key) { return key.second.opened.has_value(); });
}

// A server creates the first block before the metafiles, and answers the client after them.
bool IsUnfinished(const StreamFacts& facts) {
  return !facts.files.has_index_file && facts.folder.consumers.empty() &&
         std::ranges::all_of(facts.scan.blocks,
                             [](const js::BlockScan& block) { return block.file_bytes == 0; });
}

void CheckPresence(StreamCase& stream) {
  const StreamFacts& facts = stream.facts;
  const bool has_metafile = facts.folder.Find("meta.inf") != nullptr;
  if (has_metafile && facts.folder.Find("meta.sum") != nullptr) return;
  if (IsUnfinished(facts)) {
    stream.Refuse("unfinished-stream", Effect::kHarmless, "",
                  "The server was ended while it created this stream, which has no messages.",
                  Step::kNone);
  } else if (!has_metafile) {
    stream.Refuse(
        "lost-configuration", Effect::kNotServed, "meta.inf",
        "The file with the stream's configuration is missing." + std::string(kStartsWithout),
        Step::kRescueWithSettings);
  } else {
    stream.Refuse(
        "missing-checksum", Effect::kNotServed, "meta.sum",
        "The checksum of the stream's configuration is missing." + std::string(kStartsWithout),
        Step::kRescue);
  }
}

void CheckNames(StreamCase& stream) {
  const js::StreamFolder& folder = stream.facts.folder;
  const auto is_respelled = [&](const auto& file) {
    return !folder.has_interrupted_purge && file.second.path != folder.path + file.first;
  };
  if (folder.stream != folder.name) {
    stream
        .Refuse("renamed-stream", Effect::kNotServed, "",
                "The stream's directory was renamed. Checksums and keys depend on its name, so a "
                "server starts without the stream.",
                Step::kRescue)
        .advice = "Give the directory its original name back, or write a repaired copy.";
  } else if (std::ranges::any_of(folder.files, is_respelled)) {
    stream.Refuse("renamed-files", Effect::kNotServed, "",
                  "The names of the stream's files were changed to capitals, as some file systems "
                  "do to a copy. A server does not find them.",
                  Step::kRescue);
  }
}

void CheckChecksum(StreamCase& stream) {
  const StreamFacts& facts = stream.facts;
  if (facts.is_checksum_right) return;
  const js::Metafile& meta = facts.files.meta;
  const bool is_locked = meta.key && meta.key->cipher && !meta.key->opened;
  const std::string logs = " A server logs \"checksums do not match\" and starts without it.";
  if (!meta.json.empty()) {
    stream.Refuse("interrupted-update", Effect::kNotServed, "meta.sum",
                  "The stream's configuration does not match its checksum. The server was ended "
                  "while it updated the stream, or a file was edited or damaged." +
                      logs,
                  Step::kRescue);
  } else if (facts.SizeOf("meta.inf") == 0) {
    stream.Refuse("lost-configuration", Effect::kNotServed, "meta.inf",
                  "The file with the stream's configuration is empty, as a power loss or a full "
                  "disk leaves it." +
                      std::string(kStartsWithout),
                  Step::kRescueWithSettings);
  } else if (is_locked && !HasOpenedBlock(facts) && stream.server.knows_keys) {
    stream
        .Refuse("renamed-stream", Effect::kNotUnderstood, "",
                "Neither the checksum nor any key fits the stream. Its directory was probably "
                "renamed, because both depend on the name." +
                    logs,
                Step::kNone)
        .advice = "Give the stream's directory its original name back.";
  } else {
    stream.Refuse("lost-configuration", Effect::kNotServed, "meta.inf",
                  "The stream's configuration is damaged." + logs, Step::kRescueWithSettings);
  }
}

void ReportUnopenedKey(StreamCase& stream) {
  const AssumedServer& server = stream.server;
  const std::string danger = kStartsWithout + std::string(stream.DangerWithoutKey());
  if (HasOpenedBlock(stream.facts)) {
    stream.Refuse("lost-configuration", Effect::kNotServed, "meta.key",
                  "No given key decrypts the key file of the stream's configuration, although one "
                  "decrypts its messages. The file is damaged, or a key rotation was interrupted." +
                      danger,
                  Step::kRescueWithSettings);
  } else if (server.config != nullptr && !server.has_key) {
    RefuseForKey(stream, "key-not-configured",
                 "The stream is encrypted, and the configuration has no key.", Step::kFindKey);
  } else if (server.config != nullptr) {
    RefuseForKey(stream, "wrong-key", "The key in the configuration does not decrypt the stream.",
                 Step::kFindKey);
  } else {
    // The blocks have the finding.
    stream.is_loaded = false;
    stream.served_first = stream.served_second = std::nullopt;
  }
}

void CheckKey(StreamCase& stream) {
  const StreamFacts& facts = stream.facts;
  const js::Metafile& meta = facts.files.meta;
  if (!meta.key) return;
  const KeyFit fit = stream.server.FitOf(*meta.key);
  const std::string danger = kStartsWithout + std::string(stream.DangerWithoutKey());
  if (meta.is_plaintext) {
    stream.Refuse("interrupted-encryption", Effect::kNotServed, "meta.inf",
                  "The server was ended while it enabled encryption: the stream's configuration "
                  "has a key file but is still in plaintext. A server logs \"unable to recover "
                  "keys\" and starts without the stream.",
                  Step::kRescue);
  } else if (fit == KeyFit::kDamaged) {
    stream.Refuse("lost-configuration", Effect::kNotServed, "meta.key",
                  (facts.SizeOf("meta.key") == 0
                       ? "The key file of the stream's configuration is empty, as a power loss "
                         "leaves it. No key can decrypt the configuration."
                       : "The key file of the stream's configuration is damaged.") +
                      danger,
                  Step::kRescueWithSettings);
  } else if (fit == KeyFit::kUnopened) {
    ReportUnopenedKey(stream);
  } else if (!facts.is_key_of_directories) {
    stream
        .Refuse("renamed-account", Effect::kNotServed, "",
                "The stream was encrypted in the account $G, and lies in the directory of another "
                "account. Keys depend on that name, so a server logs \"unable to recover keys\" "
                "and starts without the stream.",
                Step::kRescue)
        .advice = "Rename the account's directory back to $G, or write a repaired copy.";
  } else if (fit == KeyFit::kOtherKey) {
    const bool has_key = stream.server.has_key;
    RefuseForKey(stream, has_key ? "wrong-key" : "key-not-configured",
                 "The stream is encrypted with " + meta.key->opened->by->name + ", but " +
                     (stream.server.config == nullptr ? "most of the store is not."
                      : has_key                       ? "the configuration has another key."
                                                      : "the configuration has no key."),
                 stream.server.config == nullptr ? Step::kRescueWithBothKeys : Step::kReseal);
  }
}

void CheckDecryption(StreamCase& stream) {
  const StreamFacts& facts = stream.facts;
  const js::Metafile& meta = facts.files.meta;
  if (!meta.json.empty()) return;
  if (meta.is_of_other_key && facts.surroundings.is_in_cluster) {
    stream.Add("replaced-stream-key", Effect::kHarmless, "meta.inf",
               "A server has overwritten the key that encrypts this node's copy of the stream's "
               "configuration. A cluster takes the configuration from its metadata instead.",
               Step::kNone);
  } else if (meta.is_of_other_key) {
    stream.Refuse(
        "replaced-stream-key", Effect::kNotServed, "meta.inf",
        "The internal key that encrypts the stream's configuration is lost, so a server "
        "logs \"unable to recover keys\" whatever its key. Releases 2.10.0 to 2.11.11 and "
        "2.12.0 to 2.12.3 overwrite that key after an upgrade from 2.9 or an early kill, "
        "and an interrupted key rotation can do so too. The messages are not affected.",
        Step::kRescueWithSettings);
  } else if (!meta.key && !facts.files.block_keys.empty()) {
    stream.Refuse("interrupted-rotation", Effect::kNotServed, "meta.key",
                  "The key file of the stream's configuration is missing. A server removes it "
                  "during a key rotation or a change of cipher, so one of these was probably "
                  "interrupted. A server logs \"Error unmarshalling stream metafile\" and starts "
                  "without the stream.",
                  Step::kRescueWithSettings);
  } else {
    stream.Refuse("lost-configuration", Effect::kNotServed, "meta.inf",
                  "The stream's configuration is not valid JSON." + std::string(kStartsWithout),
                  Step::kRescueWithSettings);
  }
}

void CheckSettings(StreamCase& stream) {
  const StreamFacts& facts = stream.facts;
  if (facts.files.meta.json.empty()) return;
  const std::string offline = WhyOffline(facts.settings, stream.release);
  const std::string& refusal = facts.RefusalBy(stream.release.minor);
  if (!offline.empty()) {
    stream
        .Refuse("needs-newer-release", Effect::kNotServed, "",
                "The stream " + offline + ". A server keeps it offline.", Step::kNone)
        .advice = "Use a later release, or remove the newer settings before you downgrade.";
  } else if (!refusal.empty() || facts.settings.is_in_memory) {
    stream.Refuse(ids::kInvalidConfiguration, Effect::kNotServed, "meta.inf",
                  "A server does not load the messages with this configuration: " +
                      (refusal.empty() ? "its storage is memory" : refusal) + ".",
                  Step::kRescueWithSettings);
  } else if (!facts.surroundings.rival.empty()) {
    stream.Refuse(ids::kOverlappingSubjects, Effect::kNotServed, "",
                  "The stream's subjects overlap those of " + facts.surroundings.rival +
                      ". A server loads only one of the two (error 10065).",
                  Step::kRescueWithSettings);
  } else {
    for (const auto& [member, since] : facts.settings.used_members) {
      if (stream.release >= since) continue;
      stream.Add("ignored-setting", Effect::kHarmless, "",
                 "A server ignores the stream's setting \"" + member +
                     "\", which only later releases know.",
                 Step::kNone);
    }
  }
}

// The limit of the configuration that the stream violates, as a clause; empty if there is none.
std::string ViolatedLimit(const StreamCase& stream, const AccountConfig& account) {
  const StoredSettings& settings = stream.facts.settings;
  const int64_t window_ns = stream.server.config->max_duplicate_window_ns;
  if (window_ns > 0 && settings.duplicate_window_ns > window_ns) {
    return "its duplicate_window exceeds the server's limit";
  }
  if (account.requires_max_bytes && settings.max_bytes <= 0) {
    return "it has no max_bytes, and its account has max_bytes_required";
  }
  if (account.max_stream_bytes > 0 && settings.max_bytes > account.max_stream_bytes) {
    return "its max_bytes exceeds the account's disk_max_stream_bytes";
  }
  if (stream.release >= release::kLoadsStreamsOverLimit) return "";
  if (account.max_consumers > 0 && settings.max_consumers > account.max_consumers) {
    return "its max_consumers exceeds that of its account";
  }
  const std::string& limit = stream.facts.surroundings.exceeded_limit;
  return limit.empty() ? "" : limit + " leaves no room for its max_bytes (error 10047)";
}

void CheckLimits(StreamCase& stream) {
  const ServerConfig* config = stream.server.config;
  if (config == nullptr || stream.facts.files.meta.json.empty()) return;
  const std::string limit = ViolatedLimit(
      stream, config->AccountNamed(stream.facts.folder.account, stream.facts.settings.replicas)
                  .value_or(AccountConfig()));
  if (limit.empty()) return;
  stream
      .Refuse(ids::kOverConfiguredLimit, Effect::kNotServed, "",
              "A server with this configuration starts without the stream, because " + limit + ".",
              Step::kNone)
      .advice = config->operators
                    ? "Raise the limit in the account's JWT or in the server's configuration."
                    : "Raise the limit in the server's configuration.";
}

}  // namespace

void AddMetafileFindings(StreamCase& stream) {
  if (stream.facts.surroundings.is_misplaced) {
    stream.is_loaded = false;
    stream.served_first = stream.served_second = 0;
  }
  for (const auto check : {CheckPresence, CheckNames, CheckChecksum, CheckKey, CheckDecryption,
                           CheckSettings, CheckLimits}) {
    if (stream.is_loaded) check(stream);
  }
}

}  // namespace atrest::analysis::jetstream
