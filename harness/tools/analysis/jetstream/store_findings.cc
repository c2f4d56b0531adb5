#include "harness/tools/analysis/jetstream/store_findings.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "harness/base/shell_word.h"
#include "harness/base/text.h"
#include "harness/stores/jetstream/config_check.h"
#include "harness/tools/analysis/finding_ids.h"
#include "harness/tools/analysis/jetstream/account_findings.h"
#include "harness/tools/analysis/jetstream/cluster_findings.h"
#include "harness/tools/analysis/jetstream/config/security_settings.h"

namespace atrest::analysis::jetstream {
namespace {

namespace js = stores::jetstream;

// The store_dir of the server that would find FOLDER, as a full path if the store has one. It is
// empty if the path is not STORE_DIR/jetstream/ACCOUNT/streams/STREAM, or the same for a group.
std::optional<std::string> StoreDirOf(const stores::StoreToRead& store,
                                      const js::StreamFolder& folder) {
  const std::string path = store.place + "/" + folder.path;
  const std::string end = "/jetstream/" + folder.account +
                          (folder.is_raft ? "/_js_/" : "/streams/") + folder.name + "/";
  if (!path.ends_with(end)) return std::nullopt;
  return path.substr(0, path.size() - end.size());
}

Finding AboutStream(const js::StreamFolder& folder, const char* id, std::string cause,
                    std::string advice) {
  Finding finding{id, Effect::kNotServed, folder.shown};
  finding.folder = folder.path;
  finding.cause = std::move(cause);
  finding.advice = std::move(advice);
  return finding;
}

// Decides for each stream whether the server looks where it lies.
class PlaceCheck {
 public:
  explicit PlaceCheck(const stores::StoreToRead& store)
      : store_(store),
        is_store_dir_(std::ranges::any_of(store.files, [](const stores::TreeEntry& entry) {
          return entry.path.starts_with("jetstream/");
        })) {}

  std::optional<Finding> WhyNotFound(const js::StreamFolder& folder, const Request& request) const {
    const std::optional<std::string> store_dir = StoreDirOf(store_, folder);
    if (store_dir && is_store_dir_ && *store_dir != store_.place) {
      const std::string below =
          store_dir->substr(std::min(store_dir->size(), store_.place.size() + 1));
      return AboutStream(folder, "misplaced-stream",
                         "The stream lies too deep. A server whose store_dir is this directory "
                         "reads only jetstream/ACCOUNT/streams/STREAM, and starts without it.",
                         "Set store_dir to " + request.question.commands.Path(below) +
                             ", or move the accounts' directories.");
    }
    if (!store_dir) {
      Finding finding =
          AboutStream(folder, "misplaced-stream",
                      "The stream does not lie where a server looks for it, which is "
                      "STORE_DIR/jetstream/ACCOUNT/streams/STREAM.",
                      "Move the directories to such a path, or write a copy that has it.");
      finding.command = request.question.commands.Rescue();
      return finding;
    }
    return request.config ? WhyNotConfigured(folder, *request.config) : std::nullopt;
  }

 private:
  static std::optional<Finding> WhyNotConfigured(const js::StreamFolder& folder,
                                                 const ServerConfig& config) {
    if (!config.refusal.empty()) return std::nullopt;
    if (!config.has_jetstream) {
      return AboutStream(folder, ids::kJetstreamOff, "The configuration does not enable JetStream.",
                         "Add a `jetstream` section, or the option -js.");
    }
    // OperatorAccountCheck judges the accounts that can have a JWT.
    if (config.operators && folder.account != kGlobalAccount) return std::nullopt;
    if (config.AccountNamed(folder.account).value_or(AccountConfig()).has_jetstream)
      return std::nullopt;
    return AboutStream(folder, ids::kAccountGone,
                       "The configuration has no account " + folder.account +
                           " with JetStream. A server loads only the streams of its accounts.",
                       "Define the account with `jetstream: enabled`. To move streams to another "
                       "account, start the server on an empty directory and run `atrest restore "
                       "STORE --to URL --target-config CONFIG_FILE` with a login of that account. "
                       "Or rename the account's "
                       "directory and run `atrest rescue`.");
  }

  const stores::StoreToRead& store_;
  const bool is_store_dir_;
};

// What the streams that one server has loaded so far take up.
class LoadedStreams {
 public:
  std::optional<Finding> CheckAccount(const js::StreamFolder& folder,
                                      const StoredSettings& settings, const ServerConfig* config) {
    if (config == nullptr || !config->operators || !config->refusal.empty()) return std::nullopt;
    return operator_accounts_.Check(*config, folder, settings, reserved_);
  }

  void Load(const js::StreamFolder& folder, const StoredSettings& settings,
            const ServerConfig* config, Surroundings& surroundings) {
    Account& account = accounts_[folder.account];
    for (const std::string& subject : settings.subjects) {
      if (auto rival = account.subjects.Rival(subject, folder.shown)) {
        surroundings.rival = std::move(*rival);
        return;
      }
    }
    for (const std::string& subject : settings.subjects) {
      account.subjects.Claim(subject, folder.shown);
    }
    if (config == nullptr || settings.is_in_memory) return;
    const int64_t needed = std::max<int64_t>(settings.max_bytes, 1);
    const AccountConfig limits =
        config->AccountNamed(folder.account, settings.replicas).value_or(AccountConfig());
    int64_t& of_tier = account.reserved[limits.tier];
    if (config->max_file_store.value_or(-1) >= 0 && needed > *config->max_file_store - reserved_) {
      surroundings.exceeded_limit = "max_file_store";
    } else if (limits.max_store >= 0 && needed > limits.max_store - of_tier) {
      surroundings.exceeded_limit =
          config->operators ? "the account's disk_storage" : "the account's max_file";
    } else if (settings.max_bytes > 0) {
      reserved_ += std::min(needed, INT64_MAX - reserved_);
      of_tier += std::min(needed, INT64_MAX - of_tier);
    }
  }

 private:
  struct Account {
    js::SubjectClaims subjects;
    std::map<std::string, int64_t> reserved;  // By tier.
  };
  std::map<std::string, Account> accounts_;
  OperatorAccountCheck operator_accounts_;
  int64_t reserved_ = 0;
};

void CheckStoreDir(const std::string& store_dir, const Request& request, Findings& findings) {
  if (!request.config || !request.check_store_dir) return;
  const ServerConfig& config = *request.config;
  const StoreDirMatch match = MatchStoreDir(config, store_dir);
  if (match == StoreDirMatch::kSame || !config.refusal.empty() || !config.has_jetstream) return;
  const bool is_unset = match == StoreDirMatch::kUnset;
  Finding finding{is_unset ? "store-dir-unset" : "store-dir-differs", Effect::kUnpredictable};
  finding.cause = (is_unset ? "The configuration has no store_dir"
                            : "The configuration's store_dir is " + config.store_dir) +
                  ", and this store lies in " + store_dir +
                  ". A server that does not find the store in its directory starts empty.";
  finding.advice =
      "Correct store_dir. If this is a copy of the server's store, run this command instead, "
      "followed by any other options of the server:";
  const std::string server =
      config.file.empty() ? "-- -js" : "--config " + report::ShellWord(config.file) + " --";
  finding.command =
      request.question.commands.Of("inspect", server + " -sd " + report::ShellWord(store_dir));
  findings.push_back(std::move(finding));
}

// Several nodes are taken for copies, unless one lies where its own configuration says.
void CheckStoreDirs(const std::map<std::string, const NodeServer*>& nodes, Findings& findings) {
  const auto unset = std::ranges::find_if(nodes, [](const auto& node) {
    const std::optional<ServerConfig>& config = node.second->request.config;
    return config && config->store_dir.empty();
  });
  if (unset != nodes.end()) return CheckStoreDir(unset->first, unset->second->request, findings);
  if (nodes.size() == 1)
    return CheckStoreDir(nodes.begin()->first, nodes.begin()->second->request, findings);
  const auto match_of = [](const auto& node) {
    return node.second->has_own_config ? MatchStoreDir(*node.second->given_config, node.first)
                                       : StoreDirMatch::kUnset;
  };
  if (!std::ranges::contains(nodes, StoreDirMatch::kSame, match_of)) return;
  for (const auto& [store_dir, node] : nodes) {
    if (!node->has_own_config) continue;
    Request alone = node->request;
    alone.question.commands = Commands(store_dir, {});
    CheckStoreDir(store_dir, alone, findings);
  }
}

std::string UnsetVariablesText(const std::vector<std::string>& names) {
  return names.size() == 1 ? "The configuration uses the environment variable " + names.front() +
                                 ", which is not set here."
                           : "The configuration uses the environment variables " + Join(names) +
                                 ", which are not set here.";
}

// Files that desktops and file systems leave in any directory.
bool IsLitter(const stores::TreeEntry& entry) {
  const std::string name = std::filesystem::path(entry.path).filename();
  return entry.size == 0 || name == ".DS_Store" || name.starts_with("._") || name == "Thumbs.db" ||
         name == "desktop.ini";
}

void AddVariableFindings(const ServerConfig& config, Findings& findings) {
  std::vector<std::string> needed;
  std::vector<std::string> others;
  for (const UnsetVariable& variable : config.unset_variables)
    (variable.reach == UnsetVariable::Reach::kNothing ? others : needed).push_back(variable.name);
  if (!needed.empty()) {
    Finding& finding = findings.emplace_back(Finding{"unset-variable", Effect::kUnpredictable});
    finding.cause =
        UnsetVariablesText(needed) + " atrest therefore cannot check the whole configuration.";
    finding.advice =
        "Set " + Join(needed) + " as in the server's environment, and run this command again.";
  }
  if (others.empty()) return;
  findings.emplace_back(Finding{"unneeded-variable", Effect::kHarmless}).cause =
      UnsetVariablesText(others) +
      " No setting that affects the store depends on that, but a server starts only if its own "
      "environment has every variable of the configuration.";
}

}  // namespace

std::vector<Surroundings> SurveySurroundings(const stores::StoreToRead& store,
                                             const std::vector<js::StreamFolder>& folders,
                                             const std::vector<StoredSettings>& settings,
                                             const NodeServers& servers, Findings& findings) {
  std::set<std::optional<std::string>> nodes;
  for (const js::StreamFolder& folder : folders) {
    if (folder.is_raft) nodes.insert(StoreDirOf(store, folder));
  }
  const PlaceCheck places(store);
  std::map<std::string, LoadedStreams> loaded;
  std::map<std::string, const NodeServer*> store_dirs;
  std::set<std::string> searched;
  std::vector<Surroundings> all(folders.size());
  for (size_t i = 0; i < folders.size(); ++i) {
    if (folders[i].is_raft) continue;
    const NodeServer& node = servers.Of(folders[i]);
    const ServerConfig* config = node.request.config ? &*node.request.config : nullptr;
    const std::optional<std::string> store_dir = StoreDirOf(store, folders[i]);
    if (const auto directory = js::NodeDirectoryOf(folders[i]);
        directory && !store.place.empty() && searched.insert(*directory).second &&
        HasRaftDirectory(store.place + "/" + *directory)) {
      nodes.insert(store_dir);
    }
    all[i].is_in_cluster = nodes.contains(store_dir);
    if (auto finding = places.WhyNotFound(folders[i], node.request)) {
      all[i].is_misplaced = true;
      findings.push_back(std::move(*finding));
    } else if (store_dir) {
      store_dirs[*store_dir] = &node;
      // A renamed copy of a stream is not loaded, and so is no rival of its original.
      if (folders[i].stream != folders[i].name) continue;
      LoadedStreams& server = loaded[*store_dir];
      if (auto of_account = server.CheckAccount(folders[i], settings[i], config)) {
        all[i].is_misplaced = of_account->effect == Effect::kNotServed;
        findings.push_back(std::move(*of_account));
      }
      if (!all[i].is_misplaced) server.Load(folders[i], settings[i], config, all[i]);
    }
  }
  CheckStoreDirs(store_dirs, findings);
  const std::optional<ServerConfig>& config = servers.all().begin()->second.request.config;
  AddAccountNames(store, folders, config ? &*config : nullptr, findings);
  return all;
}

void NoteTemporaryBlocks(const js::StoreLayout& layout, std::vector<Surroundings>& surroundings) {
  for (const js::OtherFile& file : layout.leftovers) {
    if (!file.folder || !file.entry.path.ends_with(".blk.tmp")) continue;
    const std::string within = file.entry.path.substr(file.folder->size());
    const auto folder = std::ranges::find(layout.folders, *file.folder, &js::StreamFolder::path);
    if (!within.starts_with("msgs/") || folder == layout.folders.end()) continue;
    surroundings[static_cast<size_t>(folder - layout.folders.begin())].temporary_blocks.push_back(
        within);
  }
}

void AddOtherFileFindings(const js::StoreLayout& layout, Findings& findings) {
  const auto add = [&](const js::OtherFile& file, const char* id, Effect effect,
                       std::string cause) -> Finding& {
    Finding& finding = findings.emplace_back(Finding{id, effect});
    finding.file = file.entry.path;
    finding.folder = file.folder.value_or("");
    finding.cause = std::move(cause);
    return finding;
  };
  for (const js::OtherFile& file : layout.leftovers) {
    add(file, "leftover", Effect::kHarmless,
        "A server removes or ignores the files of " + std::string(js::Describe(*file.leftover)) +
            ".");
  }
  const bool is_store_dir = std::ranges::any_of(
      layout.folders, [](const js::StreamFolder& it) { return it.path.starts_with("jetstream/"); });
  for (const js::OtherFile& file : layout.unknown) {
    const std::string path = "/" + file.entry.path;
    const bool is_beside = is_store_dir && !path.starts_with("/jetstream/");
    const bool is_among_streams =
        file.folder || path.contains("/streams/") || path.contains("/_js_/");
    if (file.entry.kind == stores::TreeEntry::Kind::kOther && !is_beside) {
      add(file, "unread-link", Effect::kNotUnderstood,
          "This is a symbolic link whose target cannot be reached, a link that forms a loop, or "
          "another file that is not a regular one.")
          .advice =
          "Mount the volume that the link leads to. If that is gone for good, move the link out of "
          "the store, which gives up whatever it led to.";
    } else if (is_among_streams && !is_beside && !IsLitter(file.entry)) {
      add(file, "unknown-file", Effect::kNotUnderstood,
          "atrest does not know this file, which lies among those of the streams and may hold "
          "data.")
          .advice = "If the file does not belong to the store, move it elsewhere.";
    } else {
      add(file, "foreign-file", Effect::kHarmless,
          "This file is not a part of the JetStream store.");
    }
  }
}

Findings StartFindings(const ServerConfig& config, const Release& release) {
  std::string refusal = config.RefusalBy(release.minor);
  int64_t room = config.max_file_store.value_or(-1);
  const bool is_limited = room >= 0 && config.IsComplete() && config.ClusteredBy().empty();
  for (const auto& [name, account] : config.accounts) {
    if (!is_limited || !account.has_jetstream || account.max_store <= 0 || room < 0) continue;
    room -= account.max_store;
  }
  if (refusal.empty() && is_limited && room < 0) {
    refusal = "the storage limits of the accounts add up to more than max_file_store";
  }
  if (refusal.empty() && config.operators) {
    const Release demanded = config.operators->oldest_release;
    if (release < demanded)
      refusal =
          "the operator's JWT demands nats-server " + ToText({demanded, demanded}) + " or later";
  }
  if (refusal.empty()) return {};
  Finding finding{ids::kConfigurationRefused, Effect::kNoStart};
  finding.cause = "A server does not start with this configuration: " + refusal + ".";
  finding.advice = "Correct the configuration.";
  return {finding};
}

void AddConfigurationDoubts(const ServerConfig& config, Findings& findings) {
  if (!config.refusal.empty()) return;
  AddVariableFindings(config, findings);
  if (!config.security.ok()) {
    Finding& finding = findings.emplace_back(SecurityFinding(config.security));
    // A store is often copied with its configuration, but without the server's certificates.
    if (config.security.code() != Code::kInvalid) finding.effect = Effect::kHarmless;
  }
  if (config.has_tpm_key) {
    Finding& finding = findings.emplace_back(Finding{"key-from-tpm", Effect::kUnpredictable});
    finding.cause =
        "The server gets its key from a TPM, which only nats-server for Windows supports. atrest "
        "cannot tell whether that key decrypts the store.";
    finding.advice =
        "Start the server on a copy of the store, on the machine that has the TPM and with the "
        "same keys_file.";
  }
  if (config.operators && !config.operators->doubt.empty()) {
    Finding& finding = findings.emplace_back(Finding{"operator-mode", Effect::kUnpredictable});
    finding.cause = config.operators->doubt;
    finding.advice = config.operators->advice;
  }
  if (!config.not_understood.empty()) {
    Finding& finding = findings.emplace_back(Finding{"unknown-setting", Effect::kUnpredictable});
    finding.cause = "atrest cannot tell the effect of these settings on the store: " +
                    Join(config.not_understood) + ".";
    finding.advice = "Try the configuration on a copy of the store with `atrest rehearse`.";
  }
}

}  // namespace atrest::analysis::jetstream
