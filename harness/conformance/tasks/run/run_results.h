// The results of a run without its stores: all that is needed to write its reports again, to update
// a list from it, and to join it with the other shards. docs/reference/runs.md has the format.
// Errors: kInvalid "PATH: why" for a file that is not one of ours, and for shards that do not fit.
// Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/cases/suite/shards.h"
#include "harness/conformance/tasks/run/kept_run.h"
#include "harness/scenario/verdict/verdict.h"
#include "reference/base/status.h"
#include "reference/env/env.h"

namespace atrest::runner {

// One thing that a run performs, and for which it owes exactly one verdict.
struct Piece {
  std::string id;
  uint64_t shard = 0;
  std::vector<std::string> requirements = {};
  bool is_for_other_server = false;

  bool operator==(const Piece&) const = default;
};

struct RunResults {
  std::string path = {};  // From which they were read.
  KeptHead head = {};
  suite::Shard shard = {};
  // What the shards of a run must agree on, by a name for people such as "build".
  std::map<std::string, std::string> identity = {};
  std::vector<Piece> pieces = {};  // Of all shards, in the order of the whole run.
  bool is_whole = false;           // The user has selected no part of the suite.
  bool needs_own_list = false;     // The build is unmeasured, and has neither list nor baseline.
  std::set<std::string> asked_rows = {};
  verdict::RunSummary summary = {};  // Its verdicts are decided, and have their histories.
  // What the lists have added to the notices. It does not hold under other lists.
  std::vector<std::string> list_notices = {};
  bool is_decided = true;  // It is false only for those of older_run.h.
};

// For a run without shards that has ended, and so has all its verdicts.
RunResults ResultsOfWholeRun(const KeptHead& head, verdict::RunSummary summary);

std::string PrintResults(const RunResults& results);
Result<RunResults> ReadResults(env::FileSystem& files, const std::string& path);

// The results of the whole run. A piece without a verdict is inconclusive, as are those of a shard
// that is missing. It is an error if a shard is given twice or belongs to another run.
// REQUIRES: there is at least one shard.
Result<RunResults> JoinShards(std::vector<RunResults> shards);

}  // namespace atrest::runner
