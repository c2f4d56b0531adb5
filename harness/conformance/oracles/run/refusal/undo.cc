#include "harness/conformance/oracles/run/refusal/undo.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include "harness/base/text.h"
#include "harness/conformance/execute/condensed_file.h"
#include "harness/scenario/history_facts.h"
#include "reference/base/utf8.h"

namespace atrest::runner {
namespace {

// So few bytes hold no record and no key, and as many equal bytes do not occur by chance.
constexpr size_t kScrapBytes = 16;

// Reverts each changed byte that is still among its neighbours, and adds the end that was cut off.
std::string WithDamageReverted(std::string_view intact, std::string_view damaged,
                               std::string_view left) {
  if (left.starts_with(damaged)) return std::string(intact);
  const auto is_unmoved = [&](size_t at) {
    const size_t begin = at - std::min(at, kScrapBytes);
    const size_t size = std::min({at + kScrapBytes, damaged.size(), left.size()}) - begin;
    return left.substr(begin, size) == damaged.substr(begin, size);
  };
  std::string reverted(left);
  for (size_t at = 0; at < std::min({intact.size(), damaged.size(), left.size()}); ++at) {
    if (intact[at] != damaged[at] && is_unmoved(at)) reverted[at] = intact[at];
  }
  if (damaged.size() < intact.size() && damaged.size() <= left.size() && is_unmoved(damaged.size()))
    reverted.replace(damaged.size(), std::string::npos, intact.substr(damaged.size()));
  return reverted;
}

// A recovery may add to a damaged file what it takes from another, such as a write-ahead log. This
// keeps such additions, and reverts each changed byte that is still at its offset.
std::string WithFlipsReverted(std::string_view intact, std::string_view damaged, std::string left) {
  for (size_t at = 0; at < intact.size() && intact.size() == damaged.size(); ++at) {
    if (intact[at] == damaged[at]) continue;
    const size_t now = judge::CondensedPositionOf(left, judge::FileOffsetOf(intact, at));
    if (now < left.size() && left[now] == damaged[at]) left[now] = intact[at];
  }
  return left;
}

// A start removes the one that a killed server has left.
bool IsLockFile(const std::string& path) {
  const std::string name = ToLower(path.substr(path.rfind('/') + 1));
  return name == "lock" || name == "lockfile" || name.ends_with(".lock") ||
         name.ends_with("-lock") || name.ends_with(".lck") || name.ends_with(".pid");
}

std::string FirstFewOf(std::vector<std::string> names, std::string_view separator) {
  constexpr size_t kNamedMax = 4;
  if (names.size() > kNamedMax) {
    names.resize(kNamedMax);
    names.emplace_back("...");
  }
  return Join(names, separator);
}

}  // namespace

DamageUndo::DamageUndo(const StoreImage& intact, const StoreImage& damaged, const StoreImage& left,
                       StoreKind kind)
    : intact_(intact), damaged_(damaged), left_(left), kind_(kind) {
  for (const auto& [path, bytes] : intact.files) {
    if (IsDamaged(path)) damaged_paths_.push_back(path);
  }
  for (const auto& [path, bytes] : damaged.files) {
    if (!intact.files.contains(path)) damaged_paths_.push_back(path);
  }
  undone_ = Undone();
  for (const auto& [path, bytes] : intact.files) {
    if (!IsIndex(path) && !HasSurvived(path) && undone_.ContentsOf(path) != bytes)
      changed_.push_back(path);
  }
}

bool DamageUndo::IsDamaged(const std::string& path) const {
  return intact_.files.contains(path) != damaged_.files.contains(path) ||
         intact_.ContentsOf(path) != damaged_.ContentsOf(path);
}

// Whether the damage has left nothing of the file that a server could destroy.
bool DamageUndo::IsTaken(const std::string& path) const {
  const size_t size = damaged_.ContentsOf(path).size();
  return intact_.files.contains(path) &&
         (!damaged_.files.contains(path) ||
          (size <= kScrapBytes && size < intact_.ContentsOf(path).size()));
}

// A server derives these from the files of messages.
bool DamageUndo::IsIndex(const std::string& path) const {
  const bool is_of_messages =
      path.find(kind_ == StoreKind::kStan ? "/msgs." : "/msgs/") != path.npos;
  return kind_ != StoreKind::kOpaque && is_of_messages &&
         (path.ends_with(".idx") || path.ends_with(".db") || path.ends_with(".fss"));
}

// Whether all bytes that the server found in the file are still there, or were moved aside.
bool DamageUndo::HasSurvived(const std::string& path) const {
  const std::string_view found = damaged_.ContentsOf(path);
  if (left_.ContentsOf(path).starts_with(found)) return true;
  return std::ranges::any_of(left_.files, [&](const auto& file) {
    const std::string& name = file.first;
    // nats-server gives such names to what it is about to delete.
    const bool is_doomed = kind_ == StoreKind::kJetstream &&
                           (name.find("/.") != name.npos || name.find("/__") != name.npos);
    return file.second == found && !damaged_.files.contains(name) && !is_doomed;
  });
}

bool DamageUndo::IsRewritten(const std::string& path) const {
  return left_.files.contains(path) &&
         !damaged_.ContentsOf(path).starts_with(left_.ContentsOf(path));
}

StoreImage DamageUndo::Undone() const {
  StoreImage undone{left_.files, intact_.directories};
  for (const std::string& path : damaged_paths_) {
    if (!intact_.files.contains(path)) {
      undone.files.erase(path);
    } else if (IsTaken(path) || HasSurvived(path)) {
      undone.files[path] = intact_.ContentsOf(path);
    } else if (left_.files.contains(path)) {
      undone.files[path] = WithDamageReverted(intact_.ContentsOf(path), damaged_.ContentsOf(path),
                                              left_.ContentsOf(path));
    }
    // A key without its block is what a crash leaves, so a server has to remove it.
    if (kind_ != StoreKind::kJetstream || !path.ends_with(".blk") || !IsTaken(path)) continue;
    const std::string key = path.substr(0, path.rfind('.')) + ".key";
    if (intact_.files.contains(key) && !IsDamaged(key)) undone.files[key] = intact_.ContentsOf(key);
  }
  return undone;
}

std::vector<StoreImage> DamageUndo::Repairs() const {
  // This one also drops what the server has added, and has the earlier indexes.
  StoreImage earliest = intact_;
  for (const std::string& path : changed_) {
    earliest.files.erase(path);
    if (undone_.files.contains(path)) earliest.files[path] = undone_.ContentsOf(path);
  }
  // In an unknown format, any file that the server has rewritten may be an index.
  const bool is_known = kind_ != StoreKind::kOpaque;
  StoreImage without_indexes = is_known ? undone_ : earliest;
  std::erase_if(without_indexes.files, [&](const auto& file) {
    const std::string& path = file.first;
    return is_known ? IsIndex(path) : !IsDamaged(path) && std::ranges::contains(changed_, path);
  });
  std::vector<StoreImage> repairs;
  const auto add = [&](const StoreImage& image) {
    if (!std::ranges::contains(repairs, image.files, &StoreImage::files)) repairs.push_back(image);
  };
  add(undone_);
  add(earliest);
  add(without_indexes);
  // The server may have replaced a missing file with one that works.
  const auto is_replaced = [&](const auto& path) { return IsTaken(path) && IsRewritten(path); };
  if (!is_known || std::ranges::any_of(damaged_paths_, is_replaced)) add(left_);
  if (is_known) return repairs;
  StoreImage recovered = left_;
  for (auto& [path, bytes] : recovered.files) {
    if (IsDamaged(path))
      bytes =
          WithFlipsReverted(intact_.ContentsOf(path), damaged_.ContentsOf(path), std::move(bytes));
  }
  add(recovered);
  return repairs;
}

DamageAllowance DamageUndo::Allowance() const {
  DamageAllowance allowance;
  for (const std::string& path : damaged_paths_) {
    if (IsIndex(path)) continue;
    const size_t before = intact_.ContentsOf(path).size();
    const size_t after = damaged_.ContentsOf(path).size();
    const bool is_kept = HasSurvived(path);
    allowance.bytes += before - std::min(before, after);
    if ((after > 0 && after < before) || (after == before && !is_kept))
      allowance.has_torn_record = true;
    // Every start rewrites a part of a Raft log, and that is no reason to forget a subscription.
    const bool is_raft_log = kind_ == StoreKind::kStan && path.ends_with("/raft.log");
    if (!is_kept && !is_raft_log && !left_.ContentsOf(path).empty())
      allowance.has_trimmed_file = true;
  }
  return allowance;
}

void DamageUndo::AddCircumstances(verdict::Impact& impact) const {
  // A block and its key file belong together, and so do the files of a consumer.
  const auto unit_of = [](const std::string& path) {
    return path.substr(0, path.rfind(scenario::RoleOfFile(path) == "consumer" ? '/' : '.'));
  };
  std::set<std::string> damaged_units;
  impact.facts.insert("undone");
  for (const std::string& path : damaged_paths_) {
    damaged_units.insert(unit_of(path));
    if (kind_ == StoreKind::kJetstream && !scenario::IsFileOf(path, impact)) continue;
    impact.facts.merge(scenario::FactsOfDamage(path, !damaged_.files.contains(path)));
  }
  impact.bounds.insert({verdict::Bound::kDamagedFiles, verdict::Bound::kBlocksKept});
  for (const std::string& path : changed_) {
    // A conversion rewrites every file.
    if (IsRewritten(path) || damaged_units.contains(unit_of(path))) continue;
    impact.bounds.erase(verdict::Bound::kDamagedFiles);
    if (path.ends_with(".blk")) impact.bounds.erase(verdict::Bound::kBlocksKept);
  }
}

std::string DamageUndo::Shown(const std::string& path) const {
  constexpr std::string_view kStreams = "/streams/";
  const size_t at = kind_ == StoreKind::kJetstream ? path.find(kStreams) : path.npos;
  return at == path.npos ? path : path.substr(at + kStreams.size());
}

std::string DamageUndo::DescribeDamage() const {
  std::vector<std::string> parts;
  for (const std::string& path : damaged_paths_) {
    const size_t before = intact_.ContentsOf(path).size();
    const size_t after = damaged_.ContentsOf(path).size();
    const char* what = "a change in ";
    if (after != before) what = after < before ? "a cut of " : "an addition to ";
    if (!damaged_.files.contains(path)) what = "the removal of ";
    if (!intact_.files.contains(path)) what = "the creation of ";
    parts.push_back(what + Shown(path));
  }
  return parts.empty() ? "a change to the directories" : FirstFewOf(std::move(parts), " and ");
}

std::string DamageUndo::DescribeChangedByte() const {
  if (damaged_paths_.size() != 1) return "";
  const std::string_view before = intact_.ContentsOf(damaged_paths_.front());
  const std::string_view after = damaged_.ContentsOf(damaged_paths_.front());
  if (before.size() != after.size() || before == after) return "";
  const auto at = static_cast<size_t>(std::ranges::mismatch(before, after).in1 - before.begin());
  return " (byte " + std::to_string(judge::FileOffsetOf(before, at)) + ")";
}

// A conversion rewrites many files of a known format, so there these are named only if nothing else
// explains a loss. In another format, nobody knows which files hold the messages.
std::string DamageUndo::DescribeDestruction() const {
  std::vector<std::string> removed;
  std::vector<std::string> truncated;
  std::vector<std::string> rewritten;
  const bool has_others = !std::ranges::all_of(changed_, IsLockFile);
  for (const std::string& path : changed_) {
    if (has_others && IsLockFile(path)) continue;
    auto& names = IsRewritten(path) ? rewritten : left_.files.contains(path) ? truncated : removed;
    names.push_back(Shown(path));
  }
  std::vector<std::string> parts;
  const auto add = [&](const char* verb, const std::vector<std::string>& names) {
    if (names.empty()) return;
    parts.push_back(verb + Counted(names.size(), "file") + " (" + FirstFewOf(names, ", ") + ")");
  };
  add("removed ", removed);
  add("truncated ", truncated);
  if (parts.empty() || kind_ == StoreKind::kOpaque) add("rewritten ", rewritten);
  return Join(parts, " and ");
}

}  // namespace atrest::runner
