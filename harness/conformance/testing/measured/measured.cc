#include "harness/conformance/testing/measured/measured.h"

#include <algorithm>
#include <cctype>
#include <map>
#include <memory>

#include "harness/base/parse_json.h"
#include "harness/conformance/testing/measured/measured_cases.h"
#include "harness/conformance/tasks/run/summary.h"
#include "harness/scenario/needs.h"

namespace atrest::runner {
namespace {

constexpr uint64_t kFixtureMax = 64u << 20;

}  // namespace

Result<std::vector<MeasuredCase>> LoadMeasured(env::FileSystem& files, const std::string& root) {
  std::vector<MeasuredCase> cases;
  try {
    ATREST_TRY(AddStores(files, root, cases));
    ATREST_TRY(AddDamage(files, root, cases));
    ATREST_TRY(AddTranscripts(files, root, cases));
  } catch (const Json::exception& error) {
    return Status(Code::kInvalid, std::string("a fixture is not as it should be: ") + error.what());
  }
  std::ranges::sort(cases, {}, [](const MeasuredCase& one) { return one.scenario.id; });
  return cases;
}

Result<verdict::RunSummary> RunMeasured(const Suite& suite, const std::vector<MeasuredCase>& cases,
                                        RunOptions options, const RunEvents& events,
                                        env::FileSystem& files, env::Clock& clock) {
  std::vector<scenario::Scenario> scenarios;
  std::map<std::string, const Measurement*> measured;
  for (const MeasuredCase& one : cases) {
    scenarios.push_back(one.scenario);
    measured[one.scenario.id] = &one.measurement;
  }
  options.also = [&](const scenario::Scenario& scenario) {
    return std::make_unique<MeasuredJudge>(*measured.at(scenario.id));
  };
  options.settle = [&](verdict::Verdict& verdict) {
    verdict.replay = "atrest-selftest measured " + verdict.scenario + TargetArguments(options);
    // A refusal that was measured is what is asked for.
    if (verdict.kind == verdict::Kind::kRejectedAsExpected) verdict.kind = verdict::Kind::kPass;
    if (verdict.kind != verdict::Kind::kFail) return;
    // Nothing here is asked for by a requirement: it was measured.
    verdict.primary.oracle = verdict::Oracle::kMeasured;
    verdict.primary.requirement =
        "fixtures/" + verdict.scenario.substr(0, verdict.scenario.find('/'));
  };
  return Run(suite, scenarios, options, events, files, clock);
}

CaseWriter::CaseWriter(const std::string& id, const std::string& title,
                       const std::string& requirement) {
  one_.scenario.id = id;
  one_.scenario.title = title;
  one_.scenario.suite = verdict::Suite::kCompatibility;
  one_.scenario.requirements = {requirement};
}

scenario::Expectation& CaseWriter::Expect(scenario::Action action) {
  auto& steps = one_.scenario.steps;
  steps.push_back({"step " + std::to_string(steps.size() + 1), std::move(action)});
  scenario::Expectation expectation;
  expectation.step = steps.back().label;
  expectation.requirement = one_.scenario.requirements.front();
  return one_.scenario.expectations.emplace_back(std::move(expectation));
}

void CaseWriter::Start(scenario::Settings settings, const std::map<std::string, std::string>& keys,
                       bool started) {
  one_.scenario.keys.insert(keys.begin(), keys.end());
  Expect(scenario::Start{std::move(settings)}).started = started;
}

void CaseWriter::Read(const Json& reads) {
  for (const auto& [channel, sequences] : reads.items()) {
    for (const auto& [sequence, first] : sequences.items()) {
      using From = scenario::Read::From;
      const scenario::Read read{channel, From::kSequence, std::stoull(sequence), 1};
      if (first.is_null()) {  // nothing came, whether or not the subscription was refused
        Do(read);
        Opaque({});
        continue;
      }
      const uint64_t came =
          first.is_string() ? std::stoull(sequence) : first.at("instead").get<uint64_t>();
      const auto payload = sequences.at(std::to_string(came)).get<std::string>();
      Expect(read).receives = {{came, FromHexText(payload), {}}};
    }
  }
}

void CaseWriter::Opaque(std::vector<std::pair<uint64_t, bool>> came) {
  one_.measurement.opaque[one_.scenario.steps.size() - 1] = std::move(came);
}

MeasuredCase CaseWriter::Take(const std::vector<std::string>& more_needs) {
  auto needs = scenario::NeedsOf(one_.scenario.steps);
  needs.insert(more_needs.begin(), more_needs.end());
  one_.scenario.needs.assign(needs.begin(), needs.end());
  return std::move(one_);
}

std::string Slug(const std::string& name) {
  std::string slug;
  for (const char c : name) {
    const bool plain = std::isalnum(static_cast<unsigned char>(c)) != 0;
    if (plain) slug += c;
    if (!plain && !slug.empty() && slug.back() != '_') slug += '_';
  }
  return slug;
}

Result<Json> LoadFixture(env::FileSystem& files, const std::string& path) {
  const auto bytes = env::ReadWhole(files, path, kFixtureMax);
  if (!bytes.ok()) return bytes.status();
  Json json = ParseOrderedJson(AsText(bytes.value()));
  if (json.is_discarded()) return Status(Code::kInvalid, path + ": is not JSON");
  return json;
}

std::string FromHexText(const std::string& hex) {
  const auto bytes = FromHex(hex);
  return bytes ? std::string(AsText(*bytes)) : std::string();
}

}  // namespace atrest::runner
