#include "harness/conformance/tasks/fuzz/tally.h"

#include <algorithm>
#include <cstring>
#include <memory>
#include <type_traits>
#include <vector>

#include "harness/conformance/decide/policy/attempts.h"
#include "harness/conformance/decide/policy/decision.h"
#include "reference/base/check.h"

namespace atrest::campaign {
namespace {

void CountIn(auto& counts, const std::string& text, uint64_t more) {
  for (auto& count : counts) {
    if (count.cases > 0 && !(count.text == text)) continue;
    count.text = text;
    count.cases += more;
    return;
  }
}

std::map<std::string, uint64_t> CountsIn(const auto& counts) {
  std::map<std::string, uint64_t> by_text;
  for (const auto& count : counts) {
    if (count.cases > 0) by_text[count.text.str()] = count.cases;
  }
  return by_text;
}

}  // namespace

static_assert(std::is_trivially_copyable_v<Tally>);

Failure Failure::Of(const shrink::Fingerprint& fingerprint, verdict::Rule rule,
                    const std::string& message, uint64_t seed) {
  Failure failure{};
  failure.suite = fingerprint.suite;
  failure.kind = fingerprint.kind;
  failure.oracle = fingerprint.oracle;
  failure.requirement = fingerprint.requirement;
  failure.about = fingerprint.about;
  failure.message = message;
  failure.count = 1;
  failure.seed = seed;
  failure.rule = rule;
  return failure;
}

bool Failure::fails_run() const { return policy::FailsRun(rule); }

// A known defect for which there is no room is still counted by its id.
void Tally::Note(const Failure& failure) {
  const std::string defect = failure.defect.str();
  const shrink::Fingerprint fingerprint = failure.fingerprint();
  for (size_t i = 0; i < failure_count_; ++i) {
    Failure& ours = failures_[i];
    if (ours.rule != failure.rule || !(ours.defect == defect) || !ours.Is(fingerprint)) continue;
    const uint64_t count = ours.count + failure.count;
    const uint64_t adding_up = ours.adding_up + failure.adding_up;
    if (failure.seed < ours.seed) ours = failure;
    ours.adding_up = adding_up;
    ours.count = count;
    return;
  }
  if ((failure.fails_run() ? failure_count_ - other_count_ : other_count_) == kFailuresMax) {
    if (failure.fails_run()) dropped += failure.count;
    return;
  }
  failures_[failure_count_++] = failure;
  if (!failure.fails_run()) ++other_count_;
}

void Tally::AddUpFlaky() {
  using verdict::Rule;
  const std::vector<Failure> all(failures_.data(), failures_.data() + failure_count_);
  failure_count_ = other_count_ = 0;
  for (Failure failure : all) {
    const bool is_shared = std::ranges::any_of(all, [&](const Failure& other) {
      return other.rule == Rule::kBaseline && other.Is(failure.fingerprint());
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

void Tally::CountDefect(const std::string& id, uint64_t more) { CountIn(defects_, id, more); }

void Tally::CountUnchecked(const std::string& sentence, uint64_t more) {
  CountIn(unchecked_, sentence, more);
}

std::map<std::string, uint64_t> Tally::defects() const { return CountsIn(defects_); }
std::map<std::string, uint64_t> Tally::unchecked() const { return CountsIn(unchecked_); }

void Tally::Add(const Tally& other) {
  for (size_t i = 0; i < other.failure_count_; ++i) Note(other.failures_[i]);
  for (const auto& [id, count] : other.defects()) CountDefect(id, count);
  for (const auto& [sentence, count] : other.unchecked()) CountUnchecked(sentence, count);
  dropped += other.dropped;
  cases += other.cases;
  steps += other.steps;
  if (other.undecided > 0 && (undecided == 0 || other.undecided_seed < undecided_seed)) {
    undecided_why = other.undecided_why.str();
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
}

std::string Tally::Packed() const {
  const auto* begin = reinterpret_cast<const char*>(this);
  return {begin, reinterpret_cast<const char*>(failures_.data() + failure_count_)};
}

void Tally::AddPacked(const std::string& packed) {
  const auto other = std::make_unique<Tally>();
  ATREST_CHECK(packed.size() <= sizeof(Tally));
  std::memcpy(static_cast<void*>(other.get()), packed.data(), packed.size());
  Add(*other);
}

}  // namespace atrest::campaign
