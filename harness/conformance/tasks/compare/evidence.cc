#include "harness/conformance/tasks/compare/evidence.h"

#include <algorithm>
#include <map>
#include <utility>

#include "harness/conformance/oracles/peer/state_facts.h"
#include "harness/conformance/oracles/peer/whole_answers.h"
#include "harness/scenario/needs.h"

namespace atrest::compare {
namespace {

void AddFacts(const Facts& more, Facts& facts) {
  facts.insert(facts.end(), more.begin(), more.end());
}

// The field is "STREAM/plaintext" in a round, and otherwise "plaintext on disk".
bool IsPlaintext(const Fact& fact) {
  return KindOf(fact.field).starts_with("plaintext") && fact.text != "none";
}

std::string StreamOfField(const std::string& field) {
  const size_t slash = field.rfind('/');
  return slash == std::string::npos ? "" : field.substr(0, slash);
}

}  // namespace

// The models of NATS Streaming look at the files, so they cannot judge afterwards.
void Evidence::NoteStep(const std::string& history, const scenario::Step& step,
                        const Side::Seen& left, const Side::Seen& right) {
  if (scenario::IsOfJetstream(case_.scenario)) transcript_.Add(history, step, {left, right});
}

void Evidence::NoteComparison(size_t index, std::array<Facts, 2> facts,
                              const std::array<const verdict::Observation*, 2>& seen,
                              const std::vector<Difference*>& found) {
  if (std::exchange(index_, index) != index) parts_ = 0;
  const size_t part = parts_++;
  const Symptom& shows = case_.shows;
  const bool is_sought = !shows.field.empty() && shows.step == index && shows.part == part;
  if (is_joint_ || (found.empty() && !is_sought)) return;
  for (size_t side = 0; side < facts.size(); ++side) {
    if (seen[side] == nullptr) continue;
    AddFacts(AnswerFacts(*seen[side]), facts[side]);
    if (seen[side]->state) AddFacts(StateFacts(*seen[side]->state), facts[side]);
  }
  if (is_sought) value_ = ValueIn(facts[0], shows.field);
  for (Difference* difference : found) {
    const std::string& field = difference->mismatch.field;
    difference->values = {ValueIn(facts[0], field), ValueIn(facts[1], field)};
    difference->part = part;
    difference->has_records = sides_[0]->HasKnownRecords() && sides_[1]->HasKnownRecords();
  }
}

void Evidence::NoteFiles(size_t index, const std::array<Facts, 2>& facts,
                         const std::vector<Difference*>& found) {
  NoteComparison(index, facts, {}, found);
  std::map<std::string, std::array<std::vector<Fault>, 2>> by_field;
  for (size_t side = 0; side < facts.size(); ++side) {
    for (const Fact& fact : facts[side]) {
      if (!IsPlaintext(fact)) continue;
      const std::string stream = StreamOfField(fact.field);
      auto known = std::ranges::find(exposures_[side], stream, &Fault::stream);
      if (known == exposures_[side].end()) {
        known = exposures_[side].insert(
            known,
            {kExposure, stream, 0, true, "a payload that was stored under a key is readable"});
      }
      ++known->size;
      by_field[fact.field][side] = {*known};
    }
  }
  for (Difference* difference : found) {
    Fault& fault = difference->fault = GravestExcess(by_field[difference->mismatch.field]);
    if (fault.kind.empty()) continue;
    fault.tolerated = fault.size - 1;
    difference->blames[fault.side] = {
        .finding = fault.message, .is_on_record = false, .has_new_harm = true};
  }
}

verdict::Verdict Evidence::Judged(const std::string& history, size_t count, size_t side) const {
  return transcript_.Judged(case_.scenario, history, count, side, sides_[side]->driver());
}

void Evidence::Conclude(const Records& records, bool is_turned, PairOutcome& outcome) const {
  constexpr size_t kQuestionsOfHistoryMax = 4;
  std::map<std::string, size_t> asked;
  for (const auto& [number, count] : questions_) {
    const bool is_end = number >= outcome.others.size();
    if (count == 0 || (is_end && !outcome.difference)) continue;
    Difference& difference = is_end ? *outcome.difference : outcome.others[number];
    if (++asked[difference.history] > kQuestionsOfHistoryMax && !is_end) continue;
    const std::array verdicts = {Judged(difference.history, count, is_turned ? 1 : 0),
                                 Judged(difference.history, count, is_turned ? 0 : 1)};
    difference.fault = GravestExcess({FaultsIn(verdicts[0]), FaultsIn(verdicts[1])});
    if (!difference.fault.kind.empty()) {
      difference.blames = BlamesOf(verdicts, records, /*is_on_disk=*/false);
    } else if (case_.is_dense) {
      difference.fault = transcript_.MissingIn(count, is_turned);
    }
  }
}

Shown Evidence::ShownAlone() const {
  const Symptom& shows = case_.shows;
  if (shows.fault.empty()) {
    if (value_.empty()) return {.doubt = "the server did not report " + shows.field};
    if (value_ == shows.value) return {};
    return {"", 1, value_};
  }
  std::vector<Fault> faults = exposures_[0];
  if (shows.fault != kExposure) {
    const verdict::Verdict verdict = Judged("", transcript_.size(), 0);
    if (verdict.kind == verdict::Kind::kHarnessError) return {.doubt = verdict.primary.message};
    faults = FaultsIn(verdict);
  }
  for (const Fault& fault : faults) {
    if (fault.kind == shows.fault && fault.stream == shows.stream)
      return {"", fault.size, fault.message};
  }
  return {};
}

}  // namespace atrest::compare
