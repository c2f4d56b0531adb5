#include "harness/tools/tasks/audit_stan_advice.h"

#include <algorithm>
#include <filesystem>

#include "harness/stores/archive/mounts.h"
#include "harness/tools/analysis/commands.h"
#include "harness/tools/audit/stan/causes.h"

namespace atrest::tasks {
namespace {

std::string QuotedPath(const std::string& path) { return analysis::Commands(path, {}).Path(""); }

std::string RescuedPathOf(const std::string& store) {
  std::error_code error;
  std::string path =
      store.ends_with('.') ? std::filesystem::weakly_canonical(store, error).string() : store;
  while (path.ends_with('/')) path.pop_back();
  return path + ".rescued";
}

}  // namespace

std::optional<std::string> StanRewriteCommand(const audit::Ledger& ledger,
                                              const StanRewrite& rewrite) {
  const auto has = [&](const audit::Cause& cause) {
    return std::ranges::any_of(ledger.parts(), [&](const auto& it) {
      return it.first.store == rewrite.store && it.second.causes.contains(&cause);
    });
  };
  if (!has(audit::stan::kNames)) return std::nullopt;
  std::string steps;
  std::string path = rewrite.path;
  const std::string archive = stores::archive::ArchiveOrPath(path);
  std::error_code error;
  if (!rewrite.is_sql && std::filesystem::is_regular_file(archive, error)) {
    const std::string folder = archive + ".unpacked";
    steps = "mkdir -p -m 700 " + QuotedPath(folder) + " && tar -xf " + QuotedPath(archive) +
            " -C " + QuotedPath(folder) + " && ";
    path.replace(0, archive.size(), folder);
  }
  // A rescued store no longer matches its node's Raft log, and reseal also drops a torn tail.
  const bool is_node = std::ranges::any_of(
      ledger.parts(), [](const auto& it) { return it.first.kind == audit::Part::Kind::kRaftLog; });
  // Reseal refuses messages whose channel has no row.
  const auto other = ledger.parts().find({rewrite.store});
  const bool has_orphans =
      rewrite.is_sql && other != ledger.parts().end() && other->second.classes.Sum().messages > 0;
  if ((rewrite.needs_rescue || has_orphans) && !is_node) {
    const std::string rescued = RescuedPathOf(path);
    // Rescue exits with 1 if it has written a store without some damaged bytes.
    steps += analysis::Commands(path, rewrite.keys).Of("rescue", "--out " + QuotedPath(rescued)) +
             rewrite.read_options + "; ";
    path = rescued;
  }
  // With a key missing, this option would encrypt ciphertext a second time.
  const bool as_stored = has(audit::stan::kPlaintextLookalike) && !has(audit::kLocked);
  return steps + analysis::Commands(path, rewrite.keys)
                     .Reseal(rewrite.key_options + rewrite.read_options +
                             (as_stored ? " --as-stored" : ""));
}

}  // namespace atrest::tasks
