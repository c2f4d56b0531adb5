#include "harness/tools/tasks/audit_advice.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>
#include <utility>

#include "harness/base/shell_word.h"
#include "harness/stores/archive/mounts.h"
#include "harness/stores/keys/known_key.h"
#include "harness/stores/keys/new_key.h"
#include "harness/tools/analysis/commands.h"
#include "harness/tools/analysis/finding_ids.h"
#include "harness/tools/audit/stan/causes.h"
#include "harness/tools/reseal/jetstream/reseal.h"
#include "harness/tools/source/analysis.h"
#include "harness/tools/source/configuration.h"
#include "harness/tools/source/store_access.h"

namespace atrest::tasks {
namespace {

std::string QuotedPath(const std::string& path) { return analysis::Commands(path, {}).Path(""); }

// The other commands take all keys through the same options.
keys::GivenKey AsKeyOption(keys::GivenKey key, const char* placeholder) {
  constexpr std::string_view kRetired = "--retired-";
  if (key.source.starts_with(kGuessedKeyPrefix) ||
      (keys::IsWipedKey(key.key) && !key.source.starts_with("--")))
    return {key.key, "--key " + std::string(AsText(key.key.view()))};
  if (key.source.starts_with(kRetired)) key.source.replace(0, kRetired.size(), "--");
  if (!key.source.starts_with("--key-")) key.source = std::string("--key-file ") + placeholder;
  return key;
}

// The user's own file is named only if reseal would take from it the key that the store has, or
// the secret that a known key stands for. OWN is the store's key if the nodes have different ones.
std::string NewKeyFile(const AuditTask& task, const audit::Keys& forms, const stores::NamedKey* own,
                       const audit::Ledger& ledger) {
  constexpr std::string_view kOption = "--key-file ";
  std::vector<const stores::NamedKey*> needed;
  if (own != nullptr) needed.push_back(own);
  for (const stores::NamedKey& form : forms.all()) {
    if (forms.has_several() || forms.IsRetired(form) || keys::WhyKnown(form.key)) continue;
    const bool is_configured = forms.is_configured() && &form == forms.all().data();
    if (is_configured || ledger.DecryptedBy(form).bytes > 0) needed.push_back(&form);
  }
  for (const keys::GivenKey& given : task.source.keys) {
    if (!given.source.starts_with(kOption) || (forms.has_several() && own == nullptr)) continue;
    const std::string file = given.source.substr(kOption.size());
    const auto taken = keys::ReadNewKey(given.key);
    std::error_code error;
    if (!taken.ok() || !std::filesystem::is_regular_file(file, error)) continue;
    const stores::Secret& key = taken.value().key;
    if (!keys::IsWipedKey(key) && !keys::WhyKnown(key) &&
        std::ranges::all_of(needed, [&](const auto* form) { return form->key == key; }))
      return report::ShellWord(file);
  }
  return "FILE_WITH_ONLY_THE_KEY";
}

// Returns the options that give the other commands every key of TASK, with the current ones last.
std::vector<keys::GivenKey> KeyOptionsOf(const AuditTask& task, const audit::Keys& forms) {
  const source::Request& request = task.source;
  const bool has_known = std::ranges::any_of(
      request.keys, [](auto& it) { return keys::WhyKnown(it.key).has_value(); });
  const bool names_configs =
      !request.config_file.empty() && (has_known || !request.node_configs.empty());
  std::vector<keys::GivenKey> options;
  for (const keys::GivenKey& key : task.retired_keys) {
    if (!names_configs || !key.source.starts_with("prev_key"))
      options.push_back(AsKeyOption(key, "OLD_KEY_FILE"));
  }
  for (const keys::GivenKey& key : request.keys) {
    if (!names_configs || key.source.starts_with("--"))
      options.push_back(AsKeyOption(key, "KEY_FILE"));
    if (!forms.has_several() && !has_known) break;
  }
  if (!names_configs) return options;
  for (const std::string& file : ConfigFilesOf(request))
    options.push_back({stores::Secret(), "--config " + file});
  return options;
}

// A part of a JetStream store cannot be rewritten on its own.
std::string StoreDirAround(const std::string& path) {
  std::error_code error;
  if (stores::IsJetStreamStoreDir(path)) return path;
  std::filesystem::path at = std::filesystem::absolute(path, error).lexically_normal();
  if (!at.has_filename()) at = at.parent_path();
  if (at.parent_path().filename() == "streams") at = at.parent_path();
  if (at.filename() == "streams") at = at.parent_path();
  if (std::filesystem::exists(at / "streams", error)) at = at.parent_path();
  return at.filename() == "jetstream" ? at.parent_path().string() : path;
}

bool StopsResealOfStan(const analysis::Finding& finding) {
  return finding.effect == analysis::Effect::kMissing ||
         finding.id == analysis::ids::kDamagedJournal;
}

class RewriteAdvice {
 public:
  RewriteAdvice(const AuditTask& task, const source::Source& first, const audit::Keys& forms,
                const audit::OwnKeys& own_keys, const audit::Ledger& ledger)
      : task_(task),
        first_(first),
        request_(task.source),
        forms_(forms),
        own_keys_(own_keys),
        ledger_(ledger),
        keys_(KeyOptionsOf(task, forms)) {
    const source::Request& request = task.source;
    request_.keys.insert(request_.keys.begin(), task.retired_keys.begin(), task.retired_keys.end());
    if (request.crc_polynomial != stores::Checksum::kIeee)
      reading_ += " --crc-poly " + std::to_string(request.crc_polynomial);
    if (!request.schema.empty()) reading_ += " --schema " + report::ShellWord(request.schema);
  }

  std::string operator()(const std::string& store, bool needs_rescue) {
    if (!commands_.contains(store)) {
      const stores::NamedKey* own = own_keys_.contains(store) ? own_keys_.at(store) : nullptr;
      new_key_ = "--new-key-file " + NewKeyFile(task_, forms_, own, ledger_);
      if (task_.policy.cipher)
        new_key_ += std::string(" --cipher ") + stores::NameOf(*task_.policy.cipher);
      commands_[store] = Has(store, audit::stan::kNames) ? ForStan(store, needs_rescue)
                                                         : ForJetStream(store, needs_rescue);
    }
    return commands_[store];
  }

 private:
  bool Has(const std::string& store, const audit::Cause& cause) const {
    return std::ranges::any_of(ledger_.parts(), [&](const auto& it) {
      return it.first.store == store && it.second.causes.contains(&cause);
    });
  }

  // A later step must not take the output of an earlier attempt for its input.
  std::string NewPathBeside(const std::string& input, const std::string& suffix) {
    constexpr int kAttemptsMax = 10'000;
    std::error_code error;
    std::string stem = stores::archive::ArchiveOrPath(input);
    if (stem.ends_with('.')) stem = std::filesystem::weakly_canonical(stem, error);
    while (stem.ends_with('/')) stem.pop_back();
    std::string path = stem + suffix;
    for (int i = 2; i < kAttemptsMax; ++i) {
      if (!std::filesystem::exists(path, error) && outputs_.insert(path).second) break;
      path = stem + suffix + "-" + std::to_string(i);
    }
    return path;
  }

  std::string Step(const char* verb, const std::string& input, const std::string& options,
                   const std::string& output) const {
    return analysis::Commands(input, keys_).Of(verb, options) + reading_ + " --out " +
           QuotedPath(output);
  }

  std::string Rewrite(const std::string& path, bool needs_rescue, const char* more = "") {
    const std::string output = NewPathBeside(path, ".resealed");
    if (!needs_rescue) return Step("reseal", path, new_key_ + more, output);
    const std::string rescued = NewPathBeside(path, ".rescued");
    // rescue exits with 1 if it has written a store that lacks something, and so must the whole.
    return Step("rescue", path, "", rescued) + "; rescued=$?; " +
           Step("reseal", rescued, new_key_ + more, output) + " && test $rescued = 0";
  }

  // Neither command follows links. If there are any, returns a command that copies the store, and
  // sets PATH to the copy.
  std::string CopyIfLinked(std::string& path) {
    const auto access = source::StoreAccess::Of(path);
    if (!access.ok() || access.value().CheckHasNoLinks().ok()) return "";
    const std::string store = std::exchange(path, NewPathBeside(path, ".copied"));
    return "mkdir -m 700 " + QuotedPath(path) + " && cp -rL " + QuotedPath(store + "/.") + " " +
           QuotedPath(path) + " && ";
  }

  // A missing file or a block that ends early leaves no byte that the audit could object to, but
  // reseal refuses such a store. With a key missing, it is right to refuse: rescue would lose data.
  bool LacksData(const std::string& store, const std::string& path) const {
    const bool may_lack_key = Has(store, audit::kLocked);
    const source::Source found = source::At(path);
    if (found.kind == source::Kind::kStanFiles && !may_lack_key) {
      if (!stores::archive::SourceFileSystem().Exists(path + "/server.dat")) return true;
      const auto analyzed = Analyze(found, request_, source::Purpose::kStoreAlone);
      return analyzed.ok() &&
             std::ranges::any_of(analyzed.value().analysis.findings, StopsResealOfStan);
    }
    if (found.kind != source::Kind::kJetStream) return false;
    source::ListedStore listed(found, request_, true);
    if (!listed.List().ok()) return false;
    const Status refusal =
        reseal::CheckJetstreamIsResealable(listed.store(), QuestionAbout(found, request_));
    // reseal reports damage only after every key file has been decrypted.
    return refusal.code() == Code::kCorrupt || (!refusal.ok() && !may_lack_key);
  }

  std::string ForJetStream(const std::string& store, bool needs_rescue) {
    std::error_code error;
    std::string path = StoreDirAround(store);
    needs_rescue =
        needs_rescue || !std::filesystem::is_directory(store, error) || LacksData(store, path);
    const std::string copy = CopyIfLinked(path);
    return copy + Rewrite(path, needs_rescue);
  }

  std::string InspectNode(const std::string& store) const {
    return analysis::Commands(store, keys_).Of("inspect") + reading_;
  }

  std::string ForStan(const std::string& store, bool needs_rescue) {
    const bool is_sql = first_.kind == source::Kind::kStanSql && store == first_.name;
    std::string path = is_sql && first_.is_live() ? "DATA_SOURCE" : store;
    const bool lacks_data = !is_sql && LacksData(store, store);
    std::string unpack = is_sql ? "" : CopyIfLinked(path);
    const std::string archive = stores::archive::ArchiveOrPath(path);
    std::error_code error;
    if (!is_sql && std::filesystem::is_regular_file(archive, error)) {
      const std::string folder = NewPathBeside(archive, ".unpacked");
      unpack = "mkdir -m 700 " + QuotedPath(folder) + " && tar -xf " + QuotedPath(archive) +
               " -C " + QuotedPath(folder) + " && ";
      path.replace(0, archive.size(), folder);
    }
    // A rescued store no longer matches its node's Raft log, and reseal also drops a torn tail.
    const bool is_node = std::ranges::any_of(ledger_.parts(), [](const auto& it) {
      return it.first.kind == audit::Part::Kind::kRaftLog;
    });
    // How such a node is repaired depends on its cluster, about which inspect gives advice.
    if (is_node && lacks_data) return InspectNode(store);
    // reseal refuses messages whose channel has no row.
    const auto other = ledger_.parts().find({store});
    const bool has_orphans =
        is_sql && other != ledger_.parts().end() && other->second.classes.Sum().messages > 0;
    // With a key missing, this option would encrypt ciphertext a second time.
    const bool as_stored =
        Has(store, audit::stan::kPlaintextLookalike) && !Has(store, audit::kLocked);
    return unpack + Rewrite(path, (needs_rescue || lacks_data || has_orphans) && !is_node,
                            as_stored ? " --as-stored" : "");
  }

  const AuditTask& task_;
  const source::Source& first_;
  source::Request request_;  // With the retired keys too.
  const audit::Keys& forms_;
  const audit::OwnKeys& own_keys_;
  const audit::Ledger& ledger_;
  std::vector<keys::GivenKey> keys_;
  // These two are quoted options.
  std::string new_key_;  // For the store that is being advised on.
  std::string reading_;
  std::map<std::string, std::string> commands_;  // By store.
  std::set<std::string> outputs_;
};

}  // namespace

audit::RewriteCommand RewriteCommandOf(const AuditTask& task, const source::Source& first,
                                       const audit::Keys& keys, const audit::OwnKeys& own_keys,
                                       const audit::Ledger& ledger) {
  return RewriteAdvice(task, first, keys, own_keys, ledger);
}

}  // namespace atrest::tasks
