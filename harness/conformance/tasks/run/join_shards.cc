// Joins the results of the shards of a run (run_results.h).
#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/tasks/run/run_results.h"

namespace atrest::runner {
namespace {

std::string NameOfShard(uint64_t index, uint64_t count) {
  return "shard " + std::to_string(index) + "/" + std::to_string(count);
}

// The name of something in which the two differ; empty if they are shards of one run.
std::string DifferenceBetween(const RunResults& one, const RunResults& other) {
  if (one.shard.count != other.shard.count) return "number of shards";
  if (one.head.release != other.head.release) return "release of atrest";
  if (one.head.info.version != other.head.info.version) return "build";
  for (const auto& [own, its] : {std::pair(&one, &other), std::pair(&other, &one)}) {
    for (const auto& [name, value] : own->identity) {
      const auto found = its->identity.find(name);
      if (found == its->identity.end() || found->second != value) return name;
    }
  }
  return one.pieces == other.pieces ? "" : "selection of scenarios";
}

Status CheckShards(const std::vector<RunResults>& shards) {
  std::map<uint64_t, std::string> paths;
  for (const RunResults& each : shards) {
    const std::string difference = DifferenceBetween(shards.front(), each);
    if (!difference.empty()) {
      return {Code::kInvalid, shards.front().path + " and " + each.path +
                                  " are not shards of one run: they differ in the " + difference};
    }
    const auto [earlier, is_new] = paths.emplace(each.shard.index, each.path);
    if (!is_new) {
      return {Code::kInvalid, earlier->second + " and " + each.path + " are both " +
                                  NameOfShard(each.shard.index, each.shard.count)};
    }
  }
  return {};
}

template <typename Item>
void AddDistinct(const std::vector<Item>& more, std::vector<Item>& items) {
  for (const Item& item : more) {
    if (!std::ranges::contains(items, item)) items.push_back(item);
  }
}

// All but the verdicts. The shards have run side by side, so the slowest gives the duration.
void AddShard(const RunResults& shard, RunResults& whole) {
  const verdict::RunSummary& part = shard.summary;
  verdict::RunSummary& summary = whole.summary;
  summary.started_at = std::min(summary.started_at, part.started_at);
  summary.seconds = std::max(summary.seconds, part.seconds);
  if (part.trouble.empty()) summary.trouble.clear();
  if (summary.late_error.empty()) summary.late_error = part.late_error;
  summary.claims.insert(part.claims.begin(), part.claims.end());
  AddDistinct(part.departures, summary.departures);
  AddDistinct(part.notices, summary.notices);
  AddDistinct(shard.list_notices, whole.list_notices);
}

verdict::Verdict MissingVerdict(const Piece& piece, const std::string& why) {
  verdict::Verdict verdict;
  verdict.scenario = piece.id;
  verdict.requirements = piece.requirements;
  verdict.is_for_other_server = piece.is_for_other_server;
  verdict.kind = piece.is_for_other_server ? verdict::Kind::kSkipped : verdict::Kind::kUndecided;
  verdict.primary.message = why;
  return verdict;
}

using VerdictsByPiece = std::map<std::pair<uint64_t, std::string>, verdict::Verdict>;

Status TakeVerdicts(RunResults& shard, VerdictsByPiece& verdicts) {
  std::set<std::string> owed;
  for (const Piece& piece : shard.pieces) {
    if (piece.shard == shard.shard.index) owed.insert(piece.id);
  }
  for (verdict::Verdict& verdict : std::exchange(shard.summary.verdicts, {})) {
    if (owed.erase(verdict.scenario) == 0) {
      return {Code::kInvalid, shard.path + ": has a verdict too many, that of " + verdict.scenario};
    }
    verdicts[{shard.shard.index, verdict.scenario}] = std::move(verdict);
  }
  return {};
}

}  // namespace

Result<RunResults> JoinShards(std::vector<RunResults> shards) {
  ATREST_TRY(CheckShards(shards));
  std::ranges::sort(shards, {}, [](const RunResults& each) { return each.shard.index; });
  VerdictsByPiece verdicts;
  std::set<uint64_t> present;
  for (RunResults& shard : shards) {
    ATREST_TRY(TakeVerdicts(shard, verdicts));
    present.insert(shard.shard.index);
  }
  RunResults whole = shards.front();
  for (const RunResults& shard : shards) AddShard(shard, whole);
  const uint64_t count = std::exchange(whole.shard, {}).count;
  verdict::RunSummary& summary = whole.summary;
  bool is_open = false;
  for (const Piece& piece : whole.pieces) {
    const auto found = verdicts.find({piece.shard, piece.id});
    const std::string why = NameOfShard(piece.shard, count) +
                            (present.contains(piece.shard) ? " was ended early" : " is missing");
    is_open = is_open || (found == verdicts.end() && !piece.is_for_other_server);
    summary.verdicts.push_back(found == verdicts.end() ? MissingVerdict(piece, why)
                                                       : std::move(found->second));
  }
  if (present.size() < count) {
    const std::string given = "only " + std::to_string(present.size()) + " of the " +
                              std::to_string(count) + " shards were given";
    if (!is_open) return Status(Code::kInvalid, given);
    summary.notices.insert(summary.notices.begin(), "The run is not complete: " + given + ".");
  }
  whole.is_whole = whole.is_whole && !is_open;
  summary.interrupted = 0;
  summary.planned =
      static_cast<size_t>(std::ranges::count(whole.pieces, false, &Piece::is_for_other_server));
  std::ranges::sort(summary.departures, {}, &verdict::Departure::text);
  summary.configuration.erase("shard");
  if (count > 1) summary.configuration["shards"] = std::to_string(count);
  return whole;
}

}  // namespace atrest::runner
