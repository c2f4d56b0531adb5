#include "harness/conformance/oracles/model/jetstream/model.h"

#include <algorithm>
#include <cctype>
#include <initializer_list>
#include <iterator>
#include <string_view>

#include "harness/conformance/oracles/model/jetstream/rules.h"
#include "harness/conformance/oracles/model/jetstream/state_rules.h"
#include "harness/scenario/history_facts.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/overlap.h"

namespace atrest::oracle {
namespace {

// The copy that is put in place of the whole store; null for another change.
const std::string* RestoredOf(const scenario::TamperOperation& operation) {
  const auto* restore = std::get_if<scenario::RestoreCopy>(&operation);
  return restore != nullptr && restore->file == "." ? &restore->name : nullptr;
}

// What free configuration text says of JetStream itself is not read here.
bool HasOwnSection(const scenario::Settings& settings) {
  return settings.config && settings.config->contains("jetstream");
}

std::string InLowerCase(std::string name) {
  std::ranges::transform(name, name.begin(), [](unsigned char letter) {
    return static_cast<char>(std::tolower(letter));
  });
  return name;
}

// The configuration language ignores the letter case of names and keywords.
bool IsOneOf(const std::string& word, std::initializer_list<std::string_view> words) {
  return std::ranges::find(words, InLowerCase(word)) != words.end();
}

bool HasKnownSpellings(const scenario::Settings& settings) {
  return IsOneOf(settings.key_spelling.value_or("key"), {"key", "ek", "encryption_key"}) &&
         IsOneOf(settings.previous_key_spelling.value_or("prev_key"),
                 {"prev_key", "prev_ek", "prev_encryption_key"});
}

// "aes" or "chacha"; empty for a name that servers do not know.
std::string CanonicalCipher(const std::string& written) {
  const std::string name = InLowerCase(written);
  if (name == "chachapoly") return "chacha";
  return name == "aes" || name == "chacha" ? name : "";
}

// Whether the server's parser certainly reads KEY as it is when it is supplied in this way.
bool IsReadVerbatim(const std::string& key, const std::optional<std::string>& source) {
  const auto is_among = [&](const char* others) {
    return std::ranges::all_of(key, [&](unsigned char c) {
      return std::isalnum(c) != 0 ||
             std::string_view(others).find(static_cast<char>(c)) != key.npos;
    });
  };
  if (source == "bare" || source == "environment") {
    return !key.empty() && std::isalpha(static_cast<unsigned char>(key[0])) != 0 &&
           is_among("-_+/=") && !IsOneOf(key, {"true", "false", "yes", "no", "on", "off"});
  }
  if (source == "double_quoted" || source == "single_quoted") return is_among("-_ ,.!?:;#/=+*()");
  return source != "missing_environment";
}

// How long a step may take on a slow machine.
int64_t AllowanceMs(const scenario::Action& action, size_t nodes) {
  constexpr int64_t kStepMs = 200;
  constexpr int64_t kMessageMs = 5;
  constexpr int64_t kSlowStepMs = 10'000;
  int64_t ms = kStepMs;
  for (const scenario::Publish& publish : scenario::PublishesOf(action))
    ms += kMessageMs * static_cast<int64_t>(publish.payloads.size());
  if (scenario::Is<scenario::Overlap>(action)) ms += kSlowStepMs;
  if (scenario::Is<scenario::Start, scenario::Stop, scenario::Kill, scenario::Elect,
                   scenario::Await, scenario::AwaitStream, scenario::StepDown,
                   scenario::MqttReceive, scenario::RemovePeer, scenario::MoveStream>(action))
    ms += kSlowStepMs;
  return ms * static_cast<int64_t>(nodes);
}

}  // namespace

JetstreamModel::JetstreamModel(std::map<std::string, std::string> keys, uint64_t nodes,
                               const KnownServer& server)
    : keys_(std::move(keys)), nodes_(nodes), server_(server) {}

std::vector<Finding> JetstreamModel::Observe(const scenario::Action& action,
                                             const verdict::Observation& seen,
                                             const std::string& node, ListedAnswer listed) {
  findings_.clear();
  effect_of_error_ = verdict::Effect::kNone;
  const auto* started = std::get_if<verdict::Started>(&seen.outcome);
  error_ = started == nullptr ? "" : started->refusal;
  const auto* wait = std::get_if<scenario::Wait>(&action);
  const int64_t waited_ms = wait == nullptr ? 0 : wait->ms;
  now_.waited_ms += waited_ms;
  now_.allowed_ms += waited_ms + AllowanceMs(action, nodes_.size());
  if (const auto* tamper = std::get_if<scenario::Tamper>(&action)) Follow(*tamper, !node.empty());
  if (const auto* use = scenario::As<scenario::UseAccount>(action)) account_ = use->account;
  const std::vector<Node*> nodes = NodesOf(node, seen.node);
  const bool is_killed = std::holds_alternative<scenario::Kill>(action);
  const bool ends = is_killed || std::holds_alternative<scenario::Stop>(action);
  // A read makes the model adopt what it has delivered, which is newer than the counters.
  const bool is_state_first = !scenario::Is<scenario::Start, scenario::RestoreStream>(action);
  NoteChanges(action);
  if (seen.state && is_state_first) JudgeState(*seen.state);
  if (is_interrupted_ || (is_killed && std::get<scenario::Kill>(action).power)) {
    for (auto& [key, held] : contents_.streams) held.stream.DoubtWrites();
  }
  if (ends) End(nodes, is_killed);
  is_interrupted_ = is_interrupted_ || std::holds_alternative<scenario::Interrupt>(action);
  if (NodesDown() == nodes_.size()) has_missed_origin_ = false;
  has_missed_origin_ = has_missed_origin_ ||
                       std::ranges::any_of(seen.log, IsAboutMissingOrigin, &verdict::LogLine::text);
  if (!is_silent_ && HasUnknownOptions(action)) {
    is_silent_ = true;
    return {Unchecked("The model does not know what \"options\" do, so it judged no later step.")};
  }
  if (is_silent_) return {};
  if (const auto* start = std::get_if<scenario::Start>(&action)) {
    const auto& started = std::get<verdict::Started>(seen.outcome);
    nodes.size() == nodes_.size() ? StartAll(start->settings, started)
                                  : StartSome(nodes, start->settings, started);
    if (listed == ListedAnswer::kRefusal) findings_.clear();
  } else if (std::holds_alternative<scenario::Elect>(action)) {
    HandOver(RunEnd::kHandover);
  } else if (const auto* check = scenario::As<scenario::CheckState>(action)) {
    Follow(*check, seen.state.get());
  } else if (const auto* overlap = scenario::As<scenario::Overlap>(action)) {
    FollowOverlap(*overlap, std::get<verdict::Overlapped>(seen.outcome));
  } else if (!FollowInterrupted(action, seen.outcome)) {
    FollowListed(action, seen.outcome, listed);
  }
  FollowDefinitions(action, seen);
  if (seen.state && !is_state_first) JudgeState(*seen.state);
  if (!contents_.damaged.empty()) {
    for (Finding& finding : findings_) {
      if (!MayBeConsequence(finding.check)) finding.check = verdict::Check::kStreamsAfterDamage;
    }
  }
  return std::move(findings_);
}

std::vector<StoredStream> JetstreamModel::Stored() const {
  std::vector<StoredStream> stored;
  if (is_silent()) return stored;
  for (const auto& [key, held] : contents_.streams) {
    // Two streams of one name share a folder, so nothing is known of its files.
    if (contents_.streams.count(key) == 1 && !held.stream.config().memory)
      stored.push_back(held.stream.StoredIn(key.first));
  }
  return stored;
}

// Keys

JetstreamModel::Startup JetstreamModel::StartupOf(const scenario::Settings& settings) const {
  const auto bytes_of = [&](const auto& name) { return name ? keys_.at(*name) : std::string(); };
  const auto& name = settings.key_option ? settings.key_option : settings.key_variable;
  const std::string key = bytes_of(name);
  const std::string previous = bytes_of(settings.previous_key);
  const std::string cipher = CanonicalCipher(settings.cipher.value_or("chacha"));
  Startup startup{{key, key.empty() ? "" : cipher, true, settings.server.has_value(), true}, {""}};
  if (!key.empty()) startup.readable.insert({key, previous});
  // The FIPS mode forbids ChaCha, which is also the default.
  const bool is_forbidden = settings.fips.value_or(false) && cipher != "aes";
  startup.is_unspecified = is_forbidden || !settings.arguments.empty() || HasOwnSection(settings) ||
                           cipher.empty() || !HasKnownSpellings(settings) ||
                           !IsReadVerbatim(key, settings.key_source) ||
                           !IsReadVerbatim(previous, settings.previous_key_source);
  return startup;
}

JetstreamModel::Access JetstreamModel::AccessTo(const Encryption& encryption) const {
  const auto can_read = [&](const std::string& key) { return startup_.readable.contains(key); };
  if (std::ranges::all_of(encryption.keys, can_read)) return Access::kReadable;
  return std::ranges::any_of(encryption.keys, can_read) ? Access::kMaybe : Access::kUnreadable;
}

// What the latest start does to data with this ENCRYPTION.
JetstreamModel::Change JetstreamModel::ChangeOf(const Encryption& encryption) const {
  const Node& node = startup_.node;
  if (AccessTo(encryption) == Access::kUnreadable) return Change::kWrongKey;
  if (encryption.keys == std::set<std::string>{""} && !node.key.empty()) return Change::kEncryption;
  if (encryption.keys != std::set<std::string>{node.key}) return Change::kKey;
  if (encryption.cipher != node.cipher) return Change::kCipher;
  return is_upgrade_ ? Change::kUpgrade : Change::kNone;
}

// What the server can read is under its own key from now on; if it refused to start, it may be.
void JetstreamModel::Convert(Encryption& encryption, bool has_started) const {
  if (AccessTo(encryption) != Access::kReadable) return;
  if (has_started) encryption = {{startup_.node.key}, startup_.node.cipher};
  encryption.keys.insert(startup_.node.key);
}

void JetstreamModel::Open(Protection& protection, const std::string& account,
                          bool has_started) const {
  protection.was_upgraded = protection.was_upgraded || is_upgrade_;
  // A server does not look at the files of an account that it does not know.
  if (!accounts_.contains(account)) {
    protection.access = Access::kMaybe;
    return;
  }
  const Change change = ChangeOf(protection.encryption);
  protection.change = std::max(protection.change, change);
  protection.consumer_change = std::max(protection.consumer_change, change);
  protection.access = AccessTo(protection.encryption);
  Convert(protection.encryption, has_started);
}

JetstreamModel::Protection JetstreamModel::NewProtection() const {
  Protection protection{{{}, startup_.node.cipher}};
  for (const Node& node : nodes_) {
    if (node.runs) protection.encryption.keys.insert(node.key);
  }
  return protection;
}

bool JetstreamModel::IsEncrypting() const {
  return std::ranges::none_of(nodes_, [](const Node& node) { return node.key.empty(); });
}

// Starts and ends

std::vector<JetstreamModel::Node*> JetstreamModel::NodesOf(const std::string& role,
                                                           const std::string& name) {
  std::vector<Node*> nodes;
  for (size_t i = 0; i < nodes_.size(); ++i) {
    const bool is_named = name == std::string(1, static_cast<char>('a' + i));
    if (role.empty() || role == "all" || (role == "stopped" ? !nodes_[i].runs : is_named))
      nodes.push_back(&nodes_[i]);
  }
  return nodes;
}

uint64_t JetstreamModel::NodesDown() const {
  return static_cast<uint64_t>(std::ranges::count(nodes_, false, &Node::runs));
}

bool JetstreamModel::IsServed(uint64_t replicas) const {
  return accounts_.contains(account_) && 2 * NodesDown() < std::min(replicas, nodes_.size());
}

void JetstreamModel::StartAll(const scenario::Settings& settings, const verdict::Started& seen) {
  startup_ = StartupOf(settings);
  const auto has_run = [&](bool is_older) {
    return std::ranges::any_of(
        nodes_, [&](const Node& node) { return node.has_started && node.is_older == is_older; });
  };
  if (startup_.is_unspecified || (startup_.node.is_older && has_run(false))) {
    may_refuse_ = !startup_.is_unspecified;
    is_silent_ = seen.ok;
    return;
  }
  is_upgrade_ = !startup_.node.is_older && has_run(true);
  accounts_ = {settings.accounts.begin(), settings.accounts.end()};
  if (accounts_.empty()) accounts_ = {scenario::kGlobalAccount};
  has_mqtt_ = settings.mqtt.value_or(false);
  may_refuse_ = is_interrupted_ || AccessTo(contents_.encryption) != Access::kReadable ||
                std::ranges::any_of(contents_.streams, [&](const auto& entry) {
                  return AccessTo(entry.second.encryption) != Access::kReadable;
                });
  // A server would do well to refuse a key that is given but empty.
  const bool has_empty_key =
      (settings.key_option || settings.key_variable) && startup_.node.key.empty();
  if (!seen.ok && !may_refuse_ && !has_empty_key && contents_.damaged.empty()) {
    Report(has_run(true) || has_run(false) ? ChangeOf(contents_.encryption) : Change::kNone,
           {.text = "the server must start, and refused: " + seen.refusal,
            .check = verdict::Check::kStreams,
            .symptom = "must start"});
  }
  // After an interrupted change of the key, the previous key may still be needed.
  const bool has_finished = seen.ok && !(is_interrupted_ && settings.previous_key);
  Convert(contents_.encryption, has_finished);
  for (auto& [account, mqtt] : contents_.mqtt) Open(mqtt, account, has_finished);
  for (auto& [key, held] : contents_.streams) Open(held, key.first, has_finished);
  is_interrupted_ = is_interrupted_ && seen.ok;
  if (!seen.ok) return;
  std::ranges::fill(nodes_, startup_.node);
  for (auto& [key, held] : contents_.streams) {
    held.stream.Advance(now_, IsEncrypting());
    held.stream.BeginRun();
  }
  ForgetReplacements();
}

// Each node converts its own files, so the streams are under the keys of all nodes at once.
void JetstreamModel::StartSome(const std::vector<Node*>& nodes, const scenario::Settings& settings,
                               const verdict::Started& seen) {
  const bool is_first = std::ranges::none_of(nodes_, &Node::has_started);
  startup_ = StartupOf(settings);
  std::set<std::string> accounts(settings.accounts.begin(), settings.accounts.end());
  if (accounts.empty()) accounts = {scenario::kGlobalAccount};
  if (is_first) accounts_ = accounts;
  has_mqtt_ = settings.mqtt.value_or(false) && (has_mqtt_ || is_first);
  Change change = Change::kNone;
  bool is_downgrade = false;
  for (const Node* node : nodes) {
    is_upgrade_ = node->is_older && !startup_.node.is_older;
    is_downgrade |= node->has_started && !node->is_older && startup_.node.is_older;
    if (node->has_started) change = std::max(change, ChangeOf({{node->key}, node->cipher}));
  }
  const bool are_readable = std::ranges::all_of(contents_.streams, [](const auto& entry) {
    return entry.second.access == Access::kReadable;
  });
  may_refuse_ = change == Change::kWrongKey || is_downgrade || !are_readable;
  if (may_refuse_ || startup_.is_unspecified || accounts != accounts_) {
    is_silent_ = seen.ok || nodes.size() > 1;
    return;
  }
  if (!seen.ok) {
    is_silent_ = nodes.size() > 1;  // Which of them run is not known.
    if (!contents_.damaged.empty()) return;
    return Report(change, {.text = "a node must start, and refused: " + seen.refusal,
                           .symptom = "must start"});
  }
  for (Node* node : nodes) *node = startup_.node;
  contents_.encryption = {{}, startup_.node.cipher};
  for (const Node& node : nodes_) {
    if (node.has_started) contents_.encryption.keys.insert(node.key);
  }
  const auto convert = [&](Protection& protection) {
    protection.encryption = contents_.encryption;
    protection.change = std::max(protection.change, change);
    protection.consumer_change = std::max(protection.consumer_change, change);
    protection.was_upgraded = protection.was_upgraded || is_upgrade_;
  };
  for (auto& [account, mqtt] : contents_.mqtt) convert(mqtt);
  for (auto& [key, held] : contents_.streams) convert(held);
  HandOver(RunEnd::kHandover);
}

// Where a stream is readable again, nothing is known of the one that was created in its place.
void JetstreamModel::ForgetReplacements() {
  Streams& streams = contents_.streams;
  for (auto entry = streams.begin(); entry != streams.end(); ++entry) {
    if (entry->second.access != Access::kReadable) continue;
    for (auto next = std::next(entry); next != streams.end() && next->first == entry->first;) {
      entry->second.stream.AllowMore(/*may_displace=*/false);
      entry->second.stream.definitions() = {};
      next = streams.erase(next);
    }
  }
}

void JetstreamModel::End(const std::vector<Node*>& nodes, bool is_killed) {
  const bool was_whole = NodesDown() == 0;
  for (Node* node : nodes) node->runs = false;
  is_interrupted_ = false;
  if (is_silent_) return;
  const bool is_last = NodesDown() == nodes_.size();
  // What is in memory is gone with a majority of its replicas. A cluster recreates the stream.
  std::erase_if(contents_.streams, [&](const auto& entry) {
    const scenario::MakeStream& config = entry.second.stream.config();
    const bool is_lost = config.memory && 2 * NodesDown() >= config.replicas;
    if (is_lost && nodes_.size() > 1) contents_.former[entry.first] = false;
    return is_lost;
  });
  for (auto& [key, held] : contents_.streams)
    Report(held, held.change, held.stream.TakeLateObjection());
  // Only a stop of all nodes at once certainly leaves each stream complete on one of them.
  const RunEnd partial = is_killed ? RunEnd::kNodeKill : RunEnd::kHandover;
  HandOver(!is_last || !was_whole ? partial : is_killed ? RunEnd::kKill : RunEnd::kStop);
}

// Every stream loses its server, or may.
void JetstreamModel::HandOver(RunEnd end) {
  for (auto& [key, held] : contents_.streams) {
    CatchUp(key.first, held.stream);
    held.stream.MakeRoomForArrivals();
  }
  for (auto& [key, held] : contents_.streams) {
    held.stream.EndRun(end);
    held.stream.BeginRun();
  }
  for (auto& [account, mqtt] : contents_.mqtt) mqtt.state.EndRun(end != RunEnd::kStop, now_);
}

// Nothing is promised for files that others wrote, except for a whole store that was one before.
void JetstreamModel::Follow(const scenario::Tamper& tamper, bool is_of_one_node) {
  for (const scenario::TamperOperation& operation : tamper.operations) {
    const auto* save = std::get_if<scenario::SaveCopy>(&operation);
    const std::string* restored = RestoredOf(operation);
    if (save != nullptr) {
      if (save->file == "." && !is_silent_ && !is_of_one_node) copies_[save->name] = contents_;
    } else if (restored != nullptr && !is_of_one_node && copies_.contains(*restored)) {
      contents_ = copies_.at(*restored);
      is_silent_ = false;
    } else {
      const auto* rename = std::get_if<scenario::RenameFile>(&operation);
      const std::string file = std::visit([](const auto& one) { return one.file; }, operation);
      if (!ExcludeOwnerOf(file) || (rename != nullptr && !ExcludeOwnerOf(rename->to)))
        is_silent_ = true;
    }
  }
}

// Returns false if damage to the file can affect more than one stream and its copies.
bool JetstreamModel::ExcludeOwnerOf(const std::string& file) {
  const std::string name = scenario::OwnerOfFile(file).stream;
  const auto is_owner = [&](const StreamKey& key) {
    return scenario::QualifiedStream(key.first, key.second) == name;
  };
  if (std::ranges::any_of(contents_.damaged, is_owner)) return true;
  const auto owner = std::ranges::find_if(contents_.streams, is_owner, &Streams::value_type::first);
  if (StreamNamed(name) == nullptr || owner->second.stream.config().republish) return false;
  contents_.damaged.insert(owner->first);
  Forget(owner->second);
  return true;
}

// A reload never changes the key or the cipher, but it may add accounts.
void JetstreamModel::Follow(const scenario::Reload& reload, const std::string& error) {
  const std::vector<std::string>& added = reload.changes.accounts;
  if (HasOwnSection(reload.changes)) is_silent_ = true;
  if (added.empty()) return;
  accounts_.erase(scenario::kGlobalAccount);
  // A server refuses the whole file if it tries to change the encryption too.
  const bool changes_encryption = !reload.key_option.empty() || reload.remove_key ||
                                  reload.changes.cipher || reload.changes.previous_key;
  if (error.empty() && !changes_encryption) accounts_.insert(added.begin(), added.end());
  for (auto& [key, held] : contents_.streams) {
    if (key.first == scenario::kGlobalAccount) held.access = Access::kMaybe;
    // The server may open the streams that an added account had in an earlier run.
    if (held.access == Access::kMaybe) Convert(held.encryption, /*has_started=*/false);
  }
}

// Findings

void JetstreamModel::Report(Change change, const Objection& objection, const std::string& stream) {
  constexpr const char* kRequirements[] = {"J-kept",          "J-upgrade",    "J-encrypt-later",
                                           "J-change-cipher", "J-change-key", "J-wrong-key"};
  if (!objection) return;
  std::vector<verdict::Impact> impacts = objection.impacts;
  if (impacts.empty()) impacts.emplace_back();
  for (verdict::Impact& impact : impacts) impact.stream = stream;
  findings_.push_back({.oracle = Oracle::kModel,
                       .check = objection.check,
                       .requirement = kRequirements[static_cast<size_t>(change)],
                       .message = objection.text,
                       .symptom = objection.symptom,
                       .evidence = objection.evidence.empty() ? error_ : objection.evidence,
                       .count = objection.count,
                       .impacts = std::move(impacts)});
}

void JetstreamModel::Report(const Protection& protection, Change change, const Objection& objection,
                            const std::string& stream) {
  const bool is_old = change == Change::kNone && protection.was_upgraded;
  Report(is_old ? Change::kUpgrade : change, objection, stream);
}

void JetstreamModel::Report(const Held& held, Change change, Objection objection,
                            const std::string& consumer) {
  if (!objection) return;
  if (objection.impacts.empty() || effect_of_error_ != verdict::Effect::kNone)
    objection.impacts = held.stream.ImpactsOf(effect_of_error_);
  for (verdict::Impact& impact : objection.impacts) {
    if (impact.effect != verdict::Effect::kStreamLost) impact.consumer = consumer;
  }
  const verdict::Effect effect = objection.impacts.front().effect;
  const bool is_missing = effect == verdict::Effect::kMessagesLost ||
                          effect == verdict::Effect::kMessagesNotFound ||
                          effect == verdict::Effect::kMessagesUndelivered;
  if (held.stream.is_copied() && is_missing && !IsHeldToEnd(objection.check))
    objection.check = verdict::Check::kCopiedQueue;
  Report(static_cast<const Protection&>(held), change, objection, held.stream.name());
}

const JetstreamStream* JetstreamModel::StreamNamed(const std::string& name) const {
  for (const auto& [key, held] : contents_.streams) {
    if (held.stream.name() == name && contents_.streams.count(key) == 1) return &held.stream;
  }
  return nullptr;
}

std::vector<verdict::Impact> JetstreamModel::Measured(const verdict::Impact& impact) const {
  const JetstreamStream* stream = StreamNamed(impact.stream);
  const auto is_known = [&](uint64_t sequence) { return stream->log().Find(sequence) != nullptr; };
  if (stream == nullptr || !std::ranges::all_of(impact.sequences, is_known)) return {impact};
  std::vector<verdict::Impact> impacts = stream->ImpactsOf(impact.effect, impact.sequences);
  for (verdict::Impact& each : impacts) each.consumer = impact.consumer;
  return impacts;
}

}  // namespace atrest::oracle
