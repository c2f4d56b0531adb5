#include "harness/conformance/tasks/fuzz/tally.h"

#include <algorithm>
#include <cstring>
#include <type_traits>
#include <utility>

#include "harness/base/packed_json.h"
#include "harness/conformance/decide/policy/attempts.h"
#include "harness/conformance/decide/policy/decision.h"
#include "harness/conformance/tasks/run/recurrence_json.h"
#include "reference/base/check.h"

namespace atrest::campaign {
namespace {

constexpr size_t kAboutBytesMax = 96;  // It is part of a file's name.
constexpr size_t kMessageBytesMax = 400;
constexpr size_t kUncheckedMax = 24;

bool IsSameFailure(const Failure& one, const Failure& other) {
  if (one.difference.cause != other.difference.cause) return false;
  if (one.is_difference())
    return one.rule == other.rule || (one.blames_target() && other.blames_target());
  return one.rule == other.rule && one.defect == other.defect &&
         one.fingerprint() == other.fingerprint();
}

}  // namespace

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(DifferenceOfServers, cause, fault, is_harm, is_of_round, label,
                                   suspect, number)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Failure, suite, kind, oracle, requirement, about, message,
                                   defect, count, adding_up, seed, property, step, rule, recurrence,
                                   attempts, difference)

Failure Failure::Of(const shrink::Fingerprint& fingerprint, verdict::Rule rule,
                    const std::string& message, uint64_t seed) {
  Failure failure{};
  failure.suite = fingerprint.suite;
  failure.kind = fingerprint.kind;
  failure.oracle = fingerprint.oracle;
  failure.requirement = fingerprint.requirement;
  failure.about = fingerprint.about.substr(0, kAboutBytesMax);
  failure.message = message.substr(0, kMessageBytesMax);
  failure.count = 1;
  failure.seed = seed;
  failure.rule = rule;
  return failure;
}

bool Failure::fails_run() const { return policy::FailsRun(rule); }

// A known defect for which there is no room is still counted by its id.
void Tally::Note(const Failure& failure) {
  for (Failure& ours : failures_) {
    if (!IsSameFailure(ours, failure)) continue;
    const uint64_t count = ours.count + failure.count;
    const uint64_t adding_up = ours.adding_up + failure.adding_up;
    if (failure.seed < ours.seed) ours = failure;
    ours.adding_up = adding_up;
    ours.count = count;
    return;
  }
  const auto alike = std::ranges::count(failures_, failure.fails_run(), &Failure::fails_run);
  if (std::cmp_less(alike, kFailuresMax)) return failures_.push_back(failure);
  if (failure.fails_run()) dropped += failure.count;
}

void Tally::AddUpFlaky() {
  using verdict::Rule;
  const std::vector<Failure> all = std::exchange(failures_, {});
  for (Failure failure : all) {
    const bool is_shared = std::ranges::any_of(all, [&](const Failure& other) {
      return other.rule == Rule::kBaseline && other.fingerprint() == failure.fingerprint();
    });
    const bool was_flaky = failure.rule == Rule::kFlaky;
    if (was_flaky) {
      failure.rule = policy::RuleOfFlaky(failure.recurrence, failure.adding_up, is_shared);
    }
    if (was_flaky && failure.fails_run()) {
      OfProperty& counts = properties[failure.property];
      counts.failed = std::max<uint64_t>(counts.failed, 1);
      counts.broken = std::max<uint64_t>(counts.broken, 1);
    }
    Note(failure);
  }
}

void Tally::CountDefect(const std::string& id, uint64_t more) { defects_[id] += more; }

void Tally::CountUnchecked(const std::string& sentence, uint64_t more) {
  if (unchecked_.size() < kUncheckedMax || unchecked_.contains(sentence))
    unchecked_[sentence] += more;
}

void Tally::Add(const Tally& other) {
  for (const Failure& failure : other.failures_) Note(failure);
  for (const auto& [id, count] : other.defects()) CountDefect(id, count);
  for (const auto& [sentence, count] : other.unchecked()) CountUnchecked(sentence, count);
  dropped += other.dropped;
  cases += other.cases;
  steps += other.steps;
  if (other.undecided > 0 && (undecided == 0 || other.undecided_seed < undecided_seed)) {
    undecided_why = other.undecided_why;
    undecided_seed = other.undecided_seed;
  }
  undecided += other.undecided;
  skipped += other.skipped;
  cut_short += other.cut_short;
  harness_errors += other.harness_errors;
  for (size_t i = 0; i < kPropertiesMax; ++i) {
    properties[i].cases += other.properties[i].cases;
    properties[i].broken += other.properties[i].broken;
    properties[i].failed += other.properties[i].failed;
    properties[i].unanswered += other.properties[i].unanswered;
  }
  coverage.Add(other.coverage);
  compared.Add(other.compared);
}

// The two tables come first, as they are in memory.
std::string Tally::Packed() const {
  static_assert(std::is_trivially_copyable_v<generate::Coverage>);
  std::string packed(reinterpret_cast<const char*>(&properties), sizeof properties);
  packed.append(reinterpret_cast<const char*>(&coverage), sizeof coverage);
  return packed + PackedJson(std::tie(dropped, cases, steps, undecided, undecided_why,
                                      undecided_seed, skipped, cut_short, harness_errors, compared,
                                      defects_, unchecked_, failures_));
}

void Tally::AddPacked(const std::string& packed) {
  constexpr size_t kTables = sizeof properties + sizeof coverage;
  ATREST_CHECK(packed.size() > kTables);
  Tally other;
  std::memcpy(static_cast<void*>(&other.properties), packed.data(), sizeof properties);
  std::memcpy(static_cast<void*>(&other.coverage), &packed[sizeof properties], sizeof coverage);
  const nlohmann::json json = UnpackedJson(packed.substr(kTables));
  size_t at = 0;
  const auto take = [&](auto&... members) {
    (json.at(at++).get_to(members), ...);
  };
  take(other.dropped, other.cases, other.steps, other.undecided, other.undecided_why,
       other.undecided_seed, other.skipped, other.cut_short, other.harness_errors, other.compared,
       other.defects_, other.unchecked_, other.failures_);
  Add(other);
}

}  // namespace atrest::campaign
