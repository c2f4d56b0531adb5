#include "harness/tools/source/known_keys.h"

#include <unistd.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <sstream>
#include <string>
#include <utility>

#include "harness/base/shell_word.h"
#include "harness/stores/archive/mounts.h"
#include "harness/stores/jetstream/keyring.h"
#include "harness/stores/keys/known_key.h"
#include "harness/tools/analysis/finding_ids.h"
#include "harness/tools/analysis/jetstream/config/key_variables.h"
#include "harness/tools/common/opener.h"
#include "harness/tools/source/analysis.h"
#include "harness/tools/source/configuration.h"
#include "harness/tools/source/node_configs.h"

namespace atrest::source {
namespace {

using keys::IsWipedKey;
using Texts = std::set<std::string>;

bool IsKnown(const stores::Secret& key) { return keys::WhyKnown(key).has_value(); }

// Adds the names under which a server's environment may hold one of the keys of REQUEST.
void AddNamesOfGivenKeys(const Request& request, Texts& names) {
  constexpr size_t kNamesMax = 64;
  for (const keys::GivenKey& given : request.keys) {
    // This is the variable of --key-env, or the name of a mounted secret.
    names.insert(given.source.substr(given.source.find_last_of(" /") + 1));
    std::istringstream lines{std::string(AsText(given.key.view()))};
    for (std::string line; names.size() < kNamesMax && std::getline(lines, line);) {
      const size_t sign = line.find('=');
      if (sign == std::string::npos) continue;
      line.resize(sign);
      names.insert(line.substr(line.rfind(' ') + 1));
    }
  }
  const stores::NamedKeys forms = exporting::AllReadings(request.keys);
  for (char** it = environ; *it != nullptr && names.size() < kNamesMax; ++it) {
    const std::string_view variable = *it;
    const size_t sign = variable.find('=');
    const stores::Secret value(AsBytes(variable.substr(sign + 1)));
    if (std::ranges::contains(forms, value, &stores::NamedKey::key))
      names.emplace(variable.substr(0, sign));
  }
}

// Returns the known keys of REQUEST, and those that its server may have had by mistake.
Texts KnownKeysToTry(const Request& request) {
  Texts names = {
      "JS_KEY",         "JS_ENCRYPTION_KEY",   "JETSTREAM_KEY", "JETSTREAM_ENCRYPTION_KEY",
      "ENCRYPTION_KEY", "NATS_ENCRYPTION_KEY", "NATS_KEY",      "NATS_STREAMING_ENCRYPTION_KEY"};
  for (const std::string& file : ConfigFilesOf(request)) {
    for (std::string& name : analysis::KeyVariablesOf(file)) names.insert(std::move(name));
  }
  AddNamesOfGivenKeys(request, names);
  Texts texts = {"changeme"};
  for (const std::string& name : names)
    texts.insert({"$" + name, "${" + name + "}", "$(" + name + ")"});
  for (const stores::NamedKey& form : exporting::AllReadings(request.keys)) {
    if (IsKnown(form.key)) texts.emplace(AsText(form.key.view()));
  }
  std::erase_if(texts, [](const auto& text) { return !IsKnown(stores::Secret(AsBytes(text))); });
  return texts;
}

// Tries the key files of each configuration and of each first block.
Texts SearchJetStream(const Source& source, const Request& request) {
  constexpr uint64_t kMissesMax = 1000;
  ListedStore listed(source, request, true);
  if (!listed.List().ok()) return {};
  stores::NamedKeys& keys = listed.store().keys;
  for (const std::string& text : KnownKeysToTry(request))
    keys.push_back({"", stores::Secret(AsBytes(text))});
  stores::jetstream::Keyring keyring(keys);
  std::set<const stores::NamedKey*> used;
  uint64_t misses = 0;
  for (const auto& folder : stores::jetstream::FoldersOf(listed.store())) {
    const auto open = [&](const std::string& file, const std::string& context) {
      const stores::TreeEntry* entry = folder.Find(file);
      if (entry == nullptr || misses == kMissesMax ||
          !stores::jetstream::CipherOfKeyFile(entry->size))
        return;
      const auto bytes = listed.store().tree.Read(*entry, 0);
      const auto opened = bytes.ok() ? keyring.Open(folder, context, bytes.value()) : std::nullopt;
      if (opened) used.insert(opened->by);
      if (!opened) ++misses;
    };
    open("meta.key", "");
    for (const std::string& name : folder.consumers) open("obs/" + name + "/meta.key", "." + name);
    if (folder.blocks.empty()) continue;
    const std::string block = std::to_string(*folder.blocks.begin());
    open("msgs/" + block + ".key", ":" + block);
  }
  Texts found;
  for (const stores::NamedKey* key : used) {
    if (IsKnown(key->key)) found.emplace(AsText(key->key.view()));
  }
  return found;
}

class StanKeySearch : public stores::MessageVisitor {
 public:
  StanKeySearch(const Source& source, const Request& request)
      : has_keys_(!request.keys.empty()), likely_(KnownKeysToTry(request)) {
    stores::NamedKeys keys = exporting::AllReadings(request.keys);
    // A wiped key is as long as the real one.
    for (const stores::NamedKey& it : keys) likely_.emplace(it.key.view().size(), 'x');
    std::erase_if(keys, [](const auto& it) { return IsWipedKey(it.key) || IsKnown(it.key); });
    stores::archive::SourceFileSystem files;
    Source alone = source;
    alone.raft_logs.clear();
    const auto store = OpenMessages(alone, {files, keys, {}, request.crc_polynomial});
    if (!store.ok()) return;
    const auto streams = store.value()->ListStreams();
    if (!streams.ok()) return;
    stores::ReadRequest all{{}, stores::ReadMode::kSalvage};
    for (const stores::StreamInfo& stream : streams.value()) all.streams.insert(stream.name);
    (void)store.value()->ReadMessages(all, *this);
  }

  // This counts only the messages under wiped keys.
  const std::map<std::string, uint64_t>& messages_by_channel() const { return messages_; }
  const Texts& found() const { return found_; }

 private:
  static constexpr size_t kLengthMax = 256;
  static constexpr uint64_t kKeylessMissesMax = 1000;
  // Trying every length is limited by the bytes that it decrypts, plus a fixed cost for each try.
  static constexpr uint64_t kEffortMax = uint64_t{512} << 20;
  static constexpr uint64_t kEffortOfTry = 8192;

  Status See(const stores::Unread&) final { return Status(); }

  Status See(const stores::FoundMessage& message) final {
    if (!message.is_locked() || !message.is_right || !stores::LooksSealed(message.ciphertext))
      return Status();
    // A server draws the first four bytes of a channel's nonces once, so they identify its key.
    const std::pair run(message.stream, LoadLe32(stores::NonceOf(message.ciphertext).data()));
    if (std::exchange(run_, run) != run) Search(message);
    if (opener_ && opener_->OpenInto(message.ciphertext, plain_)) {
      if (is_wiped_) ++messages_[message.stream];
    } else if (!has_keys_ && found_.empty() && ++misses_ >= kKeylessMissesMax) {
      return Status(Code::kNotFound, "no known key");
    }
    return Status();
  }

  void Search(const stores::FoundMessage& message) {
    std::vector<std::string> texts(found_.begin(), found_.end());
    texts.insert(texts.end(), likely_.begin(), likely_.end());
    for (size_t i = 1; i <= kLengthMax && effort_ < kEffortMax; ++i) texts.emplace_back(i, 'x');
    for (const std::string& text : texts) {
      const bool is_wiped = text.find_first_not_of('x') == std::string::npos;
      if (text.empty() || (effort_ >= kEffortMax && !is_wiped && !found_.contains(text))) continue;
      effort_ += kEffortOfTry + message.ciphertext.size();
      opener_.emplace(stores::Derive(stores::Derivation::kChannel, text, message.stream));
      if (!opener_->OpenInto(message.ciphertext, plain_)) continue;
      is_wiped_ = is_wiped;
      found_.insert(text);
      return;
    }
    opener_.reset();
  }

  const bool has_keys_;
  Texts likely_;
  Texts found_;
  bool is_wiped_ = false;  // Whether the key of opener_ is.
  std::map<std::string, uint64_t> messages_;
  std::pair<std::string, uint32_t> run_;
  std::optional<stores::Opener> opener_;
  Bytes plain_;
  uint64_t effort_ = 0;
  uint64_t misses_ = 0;
};

struct ServerKey : keys::GivenKey {
  bool is_previous = false;
};

// Returns the keys that the servers of REQUEST are configured with, named after their settings.
std::vector<ServerKey> KeysOfServers(const Source& source, const Request& request) {
  std::vector<ServerKey> found;
  const auto add = [&](const std::string& key, const std::string& name, bool is_previous = false) {
    if (!key.empty()) found.push_back({{stores::Secret(AsBytes(key)), name}, is_previous});
  };
  for (const Request& node : ForEachConfig(request)) {
    const std::string of =
        " of " + (request.node_configs.empty() ? "the configuration" : node.config_file);
    if (source.kind != Kind::kJetStream) {
      add(StanKeyOf(forecast::ChooseServer("store", StartedHere(node.server_options))), "key" + of);
    } else if (const auto config = analysis::ReadServerConfig(node.server_options); config.ok()) {
      add(config.value().encryption.key.value_or(""), "key" + of);
      add(config.value().encryption.previous_key.value_or(""), "prev_key" + of, true);
    }
  }
  return found;
}

bool MayLackKey(const Source& source, const analysis::Analysis& result) {
  if (source.kind == Kind::kJetStream) return result.answer() != analysis::Answer::kSafe;
  return std::ranges::any_of(result.findings, [](const analysis::Finding& it) {
    return it.id == analysis::ids::kUndeliverableMessages ||
           it.id == analysis::ids::kDeliveredAsCiphertext || it.id == analysis::ids::kNoKeyFits ||
           it.id == analysis::ids::kStartRefused;
  });
}

analysis::Finding WipedKeyFinding(const std::string& channel, uint64_t messages) {
  return {.id = "wiped-key",
          .effect = analysis::Effect::kExposed,
          .stream = channel,
          .cause =
              "Messages are encrypted under a key that consists only of `x` characters, so "
              "anybody can decrypt them. The Go library of NATS Streaming overwrites "
              "EncryptionKey with that letter, and a program has started a server with the "
              "same options a second time.",
          .advice =
              "Make the program set EncryptionKey to a new copy of the key before each "
              "start. Then stop it, and write a store in which all messages have the real key:",
          .messages = messages};
}

enum class KeyUse {
  kDecrypts,
  kWillEncrypt,  // It is a server's current key, but no data was found under it.
  kIdle,         // It is a previous key that decrypts nothing. A server encrypts nothing under it.
};

analysis::Finding KnownKeyFinding(const stores::Secret& key, const std::string& name, KeyUse use) {
  const keys::KnownKey kind = keys::WhyKnown(key).value_or(keys::KnownKey::kPlaceholder);
  const bool is_used = use == KeyUse::kDecrypts;
  const bool is_idle = use == KeyUse::kIdle;
  analysis::Finding finding{"known-key",
                            is_idle ? analysis::Effect::kHarmless : analysis::Effect::kExposed};
  finding.cause = is_used ? "Data is encrypted under the " + name + ". That is " + Describe(kind) +
                                " and no secret, so anybody can decrypt the data."
                          : "The " + name + " is " + Describe(kind) +
                                " and no secret. No data was found under it.";
  if (is_idle) finding.cause += " A server encrypts nothing under it, so it exposes nothing here.";
  finding.advice = is_used ? "Stop the server, and write a store under a secret key as shown "
                             "below. Start the server on that store, with the secret key."
                           : "Replace that setting with the key that was meant. Remove a prev_key "
                             "only once `atrest audit` passes on every node without it, because a "
                             "server loses what is still under that key.";
  if (kind != keys::KnownKey::kUnexpanded) return finding;
  finding.cause +=
      " A server does not expand a variable in quotes, or any template, and uses the text itself "
      "as its key (docs/server-defects.md#js-78).";
  finding.advice += " Refer to a variable as $NAME, without quotes or braces.";
  return finding;
}

}  // namespace

std::vector<keys::GivenKey> FindKnownKeys(const Source& source, const Request& request) {
  const Texts texts = source.kind == Kind::kJetStream ? SearchJetStream(source, request)
                                                      : StanKeySearch(source, request).found();
  std::vector<keys::GivenKey> found;
  for (const std::string& text : texts)
    found.push_back({stores::Secret(AsBytes(text)), "--key " + text});
  return found;
}

void AddKnownKeyFindings(const Source& source, Request request, analysis::Analysis& result) {
  const analysis::Commands commands = QuestionAbout(source, request).commands;
  const stores::NamedKeys given = exporting::AllReadings(request.keys);
  const std::vector<ServerKey> configured = KeysOfServers(source, request);
  request.keys.insert(request.keys.end(), configured.begin(), configured.end());
  const auto is_suspect = [](const auto& it) { return IsWipedKey(it.key) || IsKnown(it.key); };
  if (!MayLackKey(source, result) &&
      std::ranges::none_of(exporting::AllReadings(request.keys), is_suspect))
    return;
  std::optional<StanKeySearch> stan;
  if (source.kind != Kind::kJetStream) stan.emplace(source, request);
  const Texts found = stan ? stan->found() : SearchJetStream(source, request);
  const auto is_explained = [&](const stores::Secret& key) { return stan && IsWipedKey(key); };
  analysis::Findings findings;
  std::string options;
  bool is_urgent = result.answer() == analysis::Answer::kSafe;
  for (const std::string& text : found) {
    const stores::Secret key(AsBytes(text));
    const auto own = std::ranges::find_if(configured, [&](auto& it) { return it.key == key; });
    const auto form = std::ranges::find_if(given, [&](auto& it) { return it.key == key; });
    // A key of the user is never printed, even if it seems to be no secret.
    const bool is_guessed = own == configured.end() && form == given.end();
    if (form == given.end() && (is_guessed || is_explained(key))) {
      options += "--key " + report::ShellWord(text) + " ";
    } else if (form == given.end() && request.config_file.empty()) {
      options += "--key-file OLD_KEY_FILE ";
    }
    is_urgent = is_urgent || is_guessed || is_explained(key);
    if (is_explained(key)) continue;
    findings.push_back(KnownKeyFinding(key,
                                       is_guessed                ? "text " + text
                                       : own != configured.end() ? own->source
                                                                 : form->name,
                                       KeyUse::kDecrypts));
  }
  if (stan) {
    for (const auto& [channel, count] : stan->messages_by_channel())
      findings.push_back(WipedKeyFinding(channel, count));
  }
  for (analysis::Finding& finding : findings)
    finding.command = commands.Of("reseal", options + "--new-key-file REAL_KEY_FILE --out DIR");
  for (const ServerKey& own : configured) {
    if (IsKnown(own.key) && !is_explained(own.key) &&
        !found.contains(std::string(AsText(own.key.view()))))
      findings.push_back(KnownKeyFinding(own.key, own.source,
                                         own.is_previous ? KeyUse::kIdle : KeyUse::kWillEncrypt));
  }
  if (is_urgent && !findings.empty()) result.next = {findings[0].advice, findings[0].command};
  result.findings.insert(result.findings.end(), findings.begin(), findings.end());
}

}  // namespace atrest::source
