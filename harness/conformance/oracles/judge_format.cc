// Judges the files of a server that is meant to have a known format, but is not the reference.
// What atrest cannot parse there is not checked, and says nothing about a loss. If it holds
// payloads, the scenario still fails, because nothing then shows that they are encrypted.
#include <algorithm>
#include <charconv>
#include <utility>

#include "harness/conformance/oracles/judge.h"
#include "harness/conformance/oracles/stan/kept_state.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/verdict/missing_controls.h"
#include "harness/scenario/verdict/requirement_traits.h"
#include "harness/scenario/verdict/weight.h"

namespace atrest::judge {
namespace {

constexpr char kFileNotParsed[] =
    "Some files differ from those of NATS Streaming 0.25.6. What atrest cannot parse in them was "
    "only searched for secrets.";
constexpr char kRecordsNotParsed[] =
    "atrest cannot parse some stored messages, so their ciphers, keys and nonces are unknown.";

bool ShowsOnlyLayout(const verdict::Finding& finding) {
  const std::string& requirement = finding.requirement;
  return finding.oracle == verdict::Oracle::kDisk &&
         (verdict::SuiteOf(requirement) == verdict::Suite::kCompatibility ||
          verdict::TraitsOf(requirement).only_differs) &&
         verdict::HarmOf(finding) == verdict::Harm::kNone;
}

// The model of the documentation compares each record with the start that has first written it.
bool IsAboutRecord(const verdict::Finding& finding) {
  return finding.oracle == verdict::Oracle::kDisk && finding.check == verdict::Check::kChannels &&
         !finding.record.empty() && verdict::HarmOf(finding) != verdict::Harm::kExposure;
}

bool ShowsConversion(const verdict::Finding& finding, const KeptState& state) {
  if (!IsAboutRecord(finding) || verdict::HarmOf(finding) != verdict::Harm::kNone ||
      finding.requirement == "D-01")
    return false;
  const std::string& record = finding.record;
  const size_t colon = record.rfind(':');
  uint64_t sequence = 0;
  std::from_chars(record.data() + colon + 1, record.data() + record.size(), sequence);
  return state.MayBeConverted(record.substr(0, colon), sequence);
}

}  // namespace

bool Judge::IsOtherBuild() const {
  return oracles_.kept() != nullptr && !verdict_.self && !options_.has_planted_fault &&
         target_.Info().observables().knows_layout;
}

bool Judge::SetsAsideLayout(Found& found) {
  verdict::Finding& finding = found.finding;
  // A user's file gets all the answers that it has asked for.
  finding.is_layout = !options_.is_users_file;
  if (!finding.is_layout) return false;
  if (finding.unparsed == verdict::Unparsed::kFile) NoteUnchecked(verdict::kFilesNotParsed);
  if (options_.oracles != Options::Oracles::kOfSuite) return false;
  state_findings_.NoteOther(finding);
  NoteFurther(found);
  return true;
}

// What clients have seen of such a stream is not reported again, so the finding stands for it.
void Judge::ConcludeLayout() {
  const auto conclude = [&](verdict::Finding& finding) {
    const auto is_seen = [&](const verdict::Impact& impact) {
      return state_findings_.ConfirmsLayoutOf(impact.stream);
    };
    finding.is_layout = finding.is_layout && std::ranges::none_of(finding.impacts, is_seen);
  };
  conclude(verdict_.primary);
  std::ranges::for_each(verdict_.findings, conclude);
  for (Found& found : found_) conclude(found.finding);
}

bool Judge::SetsAside(Found& found) {
  verdict::Finding& finding = found.finding;
  if (finding.is_layout) return SetsAsideLayout(found);
  finding.is_harmless = oracles_.kept() != nullptr && ShowsOnlyLayout(finding);
  if (!IsOtherBuild() || finding.level == verdict::Level::kInfo) return false;
  const bool are_intact = finding.unparsed == verdict::Unparsed::kCiphertexts;
  if (are_intact || finding.unparsed == verdict::Unparsed::kRecords) {
    NoteUnparsedRecords(finding.place, are_intact);
    return true;
  }
  if (unparsed_records_ && IsAboutRecord(finding)) return true;
  finding.is_harmless = finding.is_harmless || ShowsConversion(finding, *oracles_.kept());
  if (finding.unparsed == verdict::Unparsed::kFile) NoteUnchecked(kFileNotParsed);
  // Such a scenario asks another question, which the difference must not keep from being answered.
  // After damage, the layout is a part of that question.
  if (!finding.is_harmless || is_damaged_ || scenario_.suite == verdict::Suite::kCompatibility ||
      options_.oracles != Options::Oracles::kOfSuite || options_.is_users_file)
    return false;
  NoteFurther(found);
  return true;
}

void Judge::NoteUnparsedRecords(const std::string& place, bool are_intact) {
  if (!are_intact) NoteUnchecked(kRecordsNotParsed);
  if (unparsed_records_) return;
  unparsed_records_ = are_intact ? verdict::OtherKeyAt(place) : verdict::OtherFormatAt(place);
  unparsed_records_->step = now_;
}

void Judge::NoteOtherLayout(verdict::Finding finding) {
  NoteUnchecked(kFileNotParsed);
  finding.step = now_;
  finding.suite = verdict::Suite::kCompatibility;
  verdict::CiteByDefault(scenario_.requirements.front(), finding);
  verdict_.findings.push_back(std::move(finding));
}

bool Judge::EndsByOtherLayout(const scenario::Step& step, const verdict::Observation& seen) {
  const auto* inconclusive = std::get_if<verdict::Undecided>(&seen.outcome);
  if (inconclusive == nullptr || inconclusive->is_of_setup || !IsOtherBuild() ||
      options_.is_users_file || options_.oracles != Options::Oracles::kOfSuite ||
      !scenario::Is<scenario::Tamper>(step.action))
    return false;
  return End(verdict::Kind::kSkipped,
             "not checked: the files lack what the scenario is to change: " + inconclusive->why);
}

// Plaintext or a message that does not come back is the better explanation of such records.
void Judge::ConcludeUnparsedRecords() {
  if (!unparsed_records_) return;
  const auto explains = [](const verdict::Finding& finding) {
    return verdict::IsReadablePayload(finding) || verdict::HasEffect(finding);
  };
  if (explains(verdict_.primary) || std::ranges::any_of(verdict_.findings, explains)) return;
  if (options_.oracles == Options::Oracles::kOfSuite) {
    verdict_.findings.push_back(*unparsed_records_);
  } else if (std::ranges::none_of(found_, explains, &Found::finding)) {
    found_.push_back({unparsed_records_->step, verdict::Suite::kConformance, *unparsed_records_});
    if (verdict_.kind == verdict::Kind::kPass) Blame(*unparsed_records_);
  }
}

}  // namespace atrest::judge
