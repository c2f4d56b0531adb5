#include "harness/conformance/execute/jetstream/account_paths.h"

#include <algorithm>

#include "harness/scenario/verdict/own_users.h"

namespace atrest::runner {
namespace {

// Replaces the account `usual` in `path` with the one that has something in its folder `part`.
void UseStoredAccount(env::FileSystem& files, const std::string& store, const std::string& usual,
                      const char* part, std::string& path) {
  const std::string prefix = "jetstream/" + usual;
  if (!path.starts_with(prefix)) return;
  const auto accounts = files.List(store + "/jetstream");
  if (!accounts.ok()) return;
  for (const env::DirectoryEntry& account : accounts.value()) {
    const auto entries = files.List(store + "/jetstream/" + account.name + "/" + part);
    if (!entries.ok() || entries.value().empty()) continue;
    path.replace(0, prefix.size(), "jetstream/" + account.name);
    return;
  }
}

}  // namespace

std::string StoredPathOf(driver::Driver& driver, const std::string& node, std::string path) {
  if (!driver.Info().lacks.contains(verdict::kOwnAccounts)) return path;
  path = verdict::WithDefaultAccounts(path);
  UseStoredAccount(driver.files(), driver.DirectoryOf(node), "$G", "streams", path);
  UseStoredAccount(driver.files(), driver.DirectoryOf(node), "$SYS", "_js_", path);
  return path;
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
