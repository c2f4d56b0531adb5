#include "harness/conformance/runner/jetstream/account_paths.h"

#include <algorithm>
#include <filesystem>
#include <variant>

#include "harness/scenario/verdict/own_users.h"

namespace atrest::runner {
namespace {

// Replaces the account `usual` in `path` with the one that has something in its folder `part`.
void UseStoredAccount(const std::string& store, const std::string& usual, const char* part,
                      std::string& path) {
  namespace fs = std::filesystem;
  const std::string prefix = "jetstream/" + usual;
  if (!path.starts_with(prefix)) return;
  std::error_code error;
  for (fs::directory_iterator account(store + "/jetstream", error), end; !error && account != end;
       account.increment(error)) {
    std::error_code missing;
    if (fs::is_empty(account->path() / part, missing) || missing) continue;
    path.replace(0, prefix.size(), "jetstream/" + account->path().filename().string());
    return;
  }
}

}  // namespace

scenario::Tamper WithStoredPaths(driver::Driver& driver, const std::string& node,
                                 scenario::Tamper tamper) {
  if (!driver.Info().lacks.contains(verdict::kOwnAccounts)) return tamper;
  const auto translate = [store = driver.DirectoryOf(node)](std::string& path) {
    UseStoredAccount(store, "$G", "streams", path);
    UseStoredAccount(store, "$SYS", "_js_", path);
  };
  for (scenario::TamperOperation& operation : tamper.operations) {
    std::visit([&](auto& one) { translate(one.file); }, operation);
    if (auto* rename = std::get_if<scenario::RenameFile>(&operation)) translate(rename->to);
  }
  return tamper;
}

verdict::Disk WithScenarioPaths(const driver::Driver& driver, verdict::Disk disk) {
  if (!driver.Info().lacks.contains(verdict::kOwnAccounts)) return disk;
  const auto translate = [](std::string& path) { path = verdict::WithDefaultAccounts(path); };
  for (auto& size : disk.sizes) translate(size.first);
  for (verdict::DiskDamage& damage : disk.damage) translate(damage.file);
  for (verdict::ScanHit& hit : disk.hits) {
    std::ranges::for_each(hit.contents, translate);
    std::ranges::for_each(hit.names, translate);
  }
  std::ranges::sort(disk.sizes);
  return disk;
}

}  // namespace atrest::runner
