#include "harness/conformance/oracles/run/effect_watch.h"

#include <algorithm>
#include <string>

#include "harness/conformance/oracles/disk/jetstream/file_kinds.h"
#include "harness/scenario/jetstream/blocks.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/verdict/known_race.h"

namespace atrest::runner {
namespace {

bool IsRaftCut(const scenario::BlockEffect& effect) {
  return effect.kind == scenario::BlockEffect::Kind::kRaftCut;
}

bool IsRaftBlock(const std::string& path) {
  const disktruth::StoreFile file = disktruth::ClassifyFile(path);
  return file.group == disktruth::StoreFile::Group::kRaft &&
         file.kind == disktruth::FileKind::kBlock && file.IsPermanent();
}

}  // namespace

// A server either truncates the block, or renames a shorter copy over it.
std::set<uint64_t> RaftCuts::Follow(const verdict::Recording& recording) {
  using enum verdict::FileCall::Kind;
  std::set<uint64_t> cut;
  for (const verdict::FileCall& call : recording.calls) {
    if (call.error != 0) continue;
    uint64_t& size = sizes_[call.file];
    if (call.kind == kWrite) size = std::max<uint64_t>(size, call.offset + call.data.size());
    if (call.kind == kTruncate) {
      if (call.offset > 0 && call.offset < size && IsRaftBlock(call.path)) cut.insert(call.file);
      size = call.offset;
    }
    if (call.kind == kRename && size > 0 && size < sizes_[call.other] && IsRaftBlock(call.to))
      cut.insert(call.other);
  }
  return cut;
}

EffectWatch::EffectWatch(const scenario::Scenario& scenario, driver::Driver& driver)
    : scenario_(scenario),
      driver_(driver),
      awaits_cut_(std::ranges::any_of(scenario.steps, [](const scenario::Step& step) {
        return step.reaches && IsRaftCut(*step.reaches);
      })) {}

void EffectWatch::Before(size_t index) {
  if (const auto& effect = scenario_.steps[index].reaches)
    awaited_.push_back({index, *effect, ListStoredBlocks(driver_)});
}

void EffectWatch::After(size_t index, const verdict::Recording* recording) {
  const size_t cuts = awaits_cut_ && recording != nullptr ? cuts_.Follow(*recording).size() : 0;
  if (std::ranges::all_of(awaited_, &Awaited::is_over)) return;
  std::optional<StoredBlocks> now = ListStoredBlocks(driver_);
  for (Awaited& one : awaited_) {
    if (one.is_over) continue;
    if (!one.before || !now) {
      one.is_observable = false;
    } else if (IsRaftCut(one.effect)) {
      one.is_observable = one.is_observable && recording != nullptr && recording->gaps.empty();
      one.blocks += cuts;
    } else {
      const std::string& stream = one.effect.stream;
      one.blocks = CountChangedBlocks(one.effect.kind, (*one.before)[stream], (*now)[stream]);
    }
    one.is_over = one.blocks >= one.effect.blocks ||
                  scenario::Is<scenario::Stop, scenario::Kill>(scenario_.steps[index].action);
  }
}

void EffectWatch::Conclude(verdict::Verdict& verdict) const {
  for (const Awaited& one : awaited_) {
    if (one.blocks >= one.effect.blocks || !verdict::IsPass(verdict)) continue;
    const std::string step = "step " + std::to_string(one.step + 1);
    if (!one.is_observable) {
      verdict.unchecked.push_back(std::string("atrest could not see whether the steps have ") +
                                  "their stated effects on blocks, which needs " +
                                  (one.before ? "a recording." : "a known file format."));
      return;
    }
    verdict.kind = verdict::Kind::kSkipped;
    verdict.obstacle = verdict::Obstacle::kUnreached;
    verdict.primary.message = "not checked: the scenario ran without a failure, but " + step +
                              " did not " + Describe(one.effect);
  }
}

}  // namespace atrest::runner
