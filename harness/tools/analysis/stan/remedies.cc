#include "harness/tools/analysis/stan/remedies.h"

#include <algorithm>

#include "harness/stores/stan/layout.h"
#include "reference/base/assign.h"

namespace atrest::diagnosis {
namespace {

using Names = std::vector<std::string>;
using inspect::DamageKind;

constexpr char kTruncate[] = "-file_truncate_bad_eof";
constexpr char kNoChecksums[] = "-file_crc=false";

void AddTo(Names& names, const Names& more) {
  for (const std::string& name : more) {
    if (std::ranges::find(names, name) == names.end()) names.push_back(name);
  }
}

Names Joined(Names names, const Names& more) {
  AddTo(names, more);
  return names;
}

// The files that a server may stumble over, by what is lost without them.
struct Suspects {
  Names indexes;   // nothing: they are made again
  Names journals;  // who was connected and subscribed, and the server's own name
  Names slices;    // messages, though none that a server could read
  Names damaged;   // also messages that atrest export can read
};

bool IsSlice(const std::string& file) {
  return file.find(stores::kSlicePrefix) != std::string::npos;
}

Suspects SuspectsOf(const StoreSummary& summary) {
  Suspects suspects;
  for (const ChannelSummary& channel : summary.channels) {
    AddTo(suspects.indexes, channel.short_indexes);
    AddTo(suspects.slices, channel.unread_slices);
  }
  for (const inspect::Damage& damage : summary.found.damage) {
    if (damage.file.ends_with(stores::kIndexSuffix)) {
      AddTo(suspects.indexes, {damage.file});
    } else if (!IsSlice(damage.file)) {
      AddTo(suspects.journals, {damage.file});
    } else {
      const std::string stem = damage.file.substr(0, damage.file.size() - 4);
      AddTo(damage.kind == DamageKind::kVersion ? suspects.slices : suspects.damaged,
            {damage.file, stem + stores::kIndexSuffix});
    }
  }
  // A file whose name looks like a slice's and is none stops a server too.
  for (const std::string& file : summary.found.other_files) {
    if (file.find(std::string("/") + stores::kSlicePrefix) != std::string::npos &&
        file.ends_with(stores::kDataSuffix)) {
      AddTo(suspects.slices, {file});
    }
  }
  return suspects;
}

struct Attempt {
  Names options;
  Names removed;
  bool is_last_resort = false;  // not tried where anything else starts the server
};

// From the mildest on. With checksums off, a payload in clear may come damaged.
std::vector<Attempt> AttemptsFor(const Suspects& suspects, const Names& cluster_id) {
  const Names cut = Joined(cluster_id, {kTruncate});
  const Names unchecked = Joined(cut, {kNoChecksums});
  const Names journals = Joined(suspects.indexes, suspects.journals);
  const Names all = Joined(journals, suspects.slices);
  const Names with_damaged = Joined(all, suspects.damaged);
  return {{cluster_id, {}},
          {cluster_id, suspects.indexes},
          {cut, {}},
          {cut, suspects.indexes},
          {cluster_id, suspects.journals},
          {cluster_id, journals},
          {cut, journals},
          {cluster_id, suspects.slices},
          {cluster_id, all},
          {cut, all},
          {Joined(cluster_id, {kNoChecksums}), {}, true},
          {Joined(cluster_id, {kNoChecksums}), suspects.indexes, true},
          {unchecked, all, true},
          {cluster_id, suspects.damaged, true},
          {cluster_id, with_damaged, true},
          {cut, with_damaged, true}};
}

// The id that the store has, if the server was refused for another.
Names ClusterIdFor(const forecast::Question& question, const forecast::Forecast& forecast,
                   const StoreSummary& summary) {
  if (forecast.starts || !summary.found.server) return {};
  const forecast::Choice choice = forecast::ChooseServer(question.directory, question.settings);
  if (choice.options.cluster_id == summary.found.server->cluster_id) return {};
  return {"-cid", summary.found.server->cluster_id};
}

bool IsUsed(const Names& arguments, const std::string& option) {
  return std::ranges::any_of(arguments, [&](const std::string& argument) {
    return argument.find(option.substr(1, option.find('=') - 1)) != std::string::npos;
  });
}

}  // namespace

Result<std::optional<Remedy>> FindRemedy(env::FileSystem& files, const forecast::Question& question,
                                         const forecast::Forecast& forecast,
                                         const StoreSummary& summary) {
  std::optional<Remedy> best;
  if (forecast.starts && forecast.given() >= summary.stored()) return best;
  const Suspects suspects = SuspectsOf(summary);
  std::vector<Attempt> tried(1);
  for (const Attempt& attempt : AttemptsFor(suspects, ClusterIdFor(question, forecast, summary))) {
    if (attempt.is_last_resort && (forecast.starts || best)) break;
    const auto is_same = [&](const Attempt& other) {
      return other.options == attempt.options && other.removed == attempt.removed;
    };
    const bool is_repeated = std::ranges::any_of(attempt.options, [&](const std::string& option) {
      return option.starts_with("-file") && IsUsed(question.settings.arguments, option);
    });
    if (is_repeated || std::ranges::any_of(tried, is_same)) continue;
    tried.push_back(attempt);

    forecast::Question changed = question;
    AddTo(changed.removed, attempt.removed);
    auto& arguments = changed.settings.arguments;
    arguments.insert(arguments.end(), attempt.options.begin(), attempt.options.end());
    changed.reads = false;
    ATREST_ASSIGN(const auto starts, forecast::Foretell(files, changed));
    if (!starts.starts) continue;
    changed.reads = true;
    ATREST_ASSIGN(const auto after, forecast::Foretell(files, changed));
    const uint64_t given = after.given();
    const bool is_better =
        best ? given > best->given : !forecast.starts || given > forecast.given();
    if (is_better) best = Remedy{attempt.options, attempt.removed, given};
    if (given >= summary.stored() - summary.lost()) break;  // as many as can be read
  }
  return best;
}

}  // namespace atrest::diagnosis
