#include "harness/tools/analysis/jetstream/config/account_names.h"

#include <filesystem>
#include <set>
#include <system_error>
#include <tuple>
#include <utility>

#include "harness/base/input_file.h"
#include "harness/base/printable.h"
#include "harness/base/text.h"
#include "harness/tools/analysis/jetstream/config/jwt.h"
#include "harness/tools/analysis/jetstream/config/operator_config.h"
#include "reference/base/assign.h"

namespace atrest::analysis {
namespace {

using JwtsByAccount = std::map<std::string, AccountJwt>;

constexpr size_t kNeighboursMax = 1000;

// Finds the newest JWT of each of some accounts.
class NameSearch {
 public:
  void Want(const std::string& account) { wanted_.insert(account); }

  void SearchIn(const stores::StoreToRead& store) {
    if (wanted_.empty()) return;
    for (const stores::TreeEntry& entry : store.files) {
      if (!entry.path.ends_with(".jwt") || entry.kind != stores::TreeEntry::Kind::kStored) continue;
      const std::string account = std::filesystem::path(entry.path).stem();
      if (wanted_.contains(account) && entry.size <= kJwtBytesMax)
        Consider(account, store.tree.Read(entry, 0));
    }
  }

  // PLACE is a store_dir, the directory "jetstream" in one, or an archive.
  void SearchBeside(const std::string& place) {
    std::erase_if(wanted_, [&](const std::string& account) { return newest_.contains(account); });
    if (wanted_.empty() || place.empty()) return;
    const std::filesystem::path path(place);
    SearchBelow(path.parent_path());
    if (path.filename() == "jetstream") SearchBelow(path.parent_path().parent_path());
  }

  const JwtsByAccount& newest() const { return newest_; }

 private:
  void SearchBelow(const std::filesystem::path& parent) {
    namespace fs = std::filesystem;
    std::error_code error;
    fs::directory_iterator entry(parent, error);
    for (size_t count = 0; count < kNeighboursMax && !error && entry != fs::directory_iterator();
         ++count, entry.increment(error)) {
      std::error_code ignored;
      if (!entry->is_directory(ignored)) continue;
      for (const std::string& account : wanted_) {
        const fs::path file = entry->path() / (account + ".jwt");
        if (fs::is_regular_file(file, ignored))
          Consider(account, input::ReadFile(file, kJwtBytesMax));
      }
    }
  }

  void Consider(const std::string& account, const Result<Bytes>& token) {
    if (!token.ok()) return;
    AccountJwt jwt = ReadAccountJwt(account, std::string(AsText(token.value())));
    if (jwt.subject != account) return;
    AccountJwt& held = newest_[account];
    if (std::tie(jwt.issued_s, jwt.name) > std::tie(held.issued_s, held.name))
      held = std::move(jwt);
  }

  std::set<std::string> wanted_;
  JwtsByAccount newest_;
};

void TakeNames(const JwtsByAccount& jwts, AccountNames& names) {
  for (auto& [account, name] : names) {
    const auto jwt = jwts.find(account);
    if (name.empty() && jwt != jwts.end() && jwt->second.subject == account)
      name = jwt->second.name;
  }
}

void AddAccountsOf(const stores::StoreToRead& store,
                   const std::vector<stores::jetstream::StreamFolder>& folders,
                   const JwtsByAccount& given, AccountNames& names) {
  for (const stores::jetstream::StreamFolder& folder : folders) {
    if (!folder.is_raft) names.try_emplace(folder.account);
  }
  TakeNames(given, names);
  NameSearch search;
  for (const auto& [account, name] : names) {
    if (name.empty() && client::IsPublicNkey(account, client::NkeyKind::kAccount))
      search.Want(account);
  }
  search.SearchIn(store);
  search.SearchBeside(store.place);
  TakeNames(search.newest(), names);
}

Result<JwtsByAccount> JwtsAt(const std::string& resolver) {
  if (resolver.empty()) return JwtsByAccount();
  std::error_code error;
  if (std::filesystem::is_directory(resolver, error)) return ReadResolverDirectory(resolver);
  ATREST_ASSIGN(const ServerConfig config, ReadServerConfig({}, resolver));
  if (config.operators) return config.operators->accounts;
  return Status(Code::kInvalid,
                resolver + " is neither the directory of a resolver nor a configuration with an " +
                    "operator" + (config.refusal.empty() ? "" : ": " + config.refusal));
}

}  // namespace

AccountNames NamesOfAccounts(const stores::StoreToRead& store,
                             const std::vector<stores::jetstream::StreamFolder>& folders,
                             const ServerConfig* config) {
  const JwtsByAccount none;
  AccountNames names;
  AddAccountsOf(store, folders,
                config != nullptr && config->operators ? config->operators->accounts : none, names);
  return names;
}

Result<AccountNames> NamesOfAccounts(const std::vector<stores::StoreToRead>& stores,
                                     const std::string& resolver) {
  ATREST_ASSIGN(const JwtsByAccount given, JwtsAt(resolver));
  AccountNames names;
  for (const stores::StoreToRead& store : stores)
    AddAccountsOf(store, stores::jetstream::FoldersOf(store), given, names);
  return names;
}

Result<std::string> KeyOfAccount(const AccountNames& names, const std::string& name) {
  if (name.empty() || names.contains(name)) return name;
  std::vector<std::string> keys;
  for (const auto& [key, its_name] : names) {
    if (its_name == name) keys.push_back(key);
  }
  if (keys.size() < 2) return keys.empty() ? name : keys.front();
  return Status(Code::kInvalid, "several accounts have the name " + report::Printable(name) +
                                    "; choose one by its key: " + Join(keys));
}

std::string AccountText(const AccountNames& names, const std::string& account) {
  const auto found = names.find(account);
  const bool has_name = found != names.end() && !found->second.empty();
  return report::Printable(has_name ? found->second + " (" + account + ")" : account);
}

}  // namespace atrest::analysis
