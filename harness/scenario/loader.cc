#include "harness/scenario/loader.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "harness/scenario/expectations.h"
#include "harness/scenario/jetstream/block_members.h"
#include "harness/scenario/jetstream/old_stores.h"
#include "harness/scenario/json_cursor.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/members.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/overlap.h"
#include "harness/scenario/step_order.h"
#include "reference/base/nearest.h"

namespace atrest::scenario {
namespace {

constexpr uint64_t kNodesMax = 7;

void ParseRequirementIds(const JsonCursor& cursor, const Requirements& known, Scenario& scenario) {
  for (const JsonCursor& item : cursor.Items()) {
    const Requirement* requirement = known.Find(item.Text());
    if (requirement == nullptr) item.Fail("no such requirement");
    if (requirement->suite != scenario.suite) {
      item.Fail(std::string("the requirement belongs to the suite ") +
                verdict::NameOf(requirement->suite));
    }
    if (scenario.level < requirement->level) {
      item.Fail(std::string("the requirement is only a ") + verdict::NameOf(requirement->level));
    }
    scenario.requirements.push_back(requirement->id);
  }
  if (scenario.requirements.empty()) cursor.Fail("at least one requirement is expected");
}

void ParseNeeds(const JsonCursor& cursor, Scenario& scenario) {
  for (const JsonCursor& item : cursor.Items()) {
    const std::string name = item.Text();
    if (std::ranges::find(Capabilities(), name) == Capabilities().end())
      item.Fail("no such capability" + DidYouMean(name, Capabilities()));
    scenario.needs.push_back(name);
  }
}

void ParseHead(JsonCursor& cursor, const Requirements& known, Scenario& scenario) {
  scenario.title = cursor.Need("title").Text();
  const JsonCursor suite = cursor.Need("suite");
  if (!verdict::Parse(suite.Text(), scenario.suite)) suite.Fail("no such suite");
  const JsonCursor level = cursor.Need("level");
  if (!verdict::Parse(level.Text(), scenario.level)) level.Fail("no such level");
  ParseRequirementIds(cursor.Need("requirement"), known, scenario);
  ParseNeeds(cursor.Need("needs"), scenario);
  if (auto keys = cursor.Find("keys")) {
    for (const std::string& name : keys->Names()) scenario.keys[name] = keys->Need(name).Payload();
  }
  if (const auto attempts = cursor.Find("attempts")) {
    scenario.attempts = attempts->Unsigned(kAttemptsMax);
    if (scenario.attempts == 0) attempts->Fail("at least one attempt is expected");
  }
}

Cluster ParseCluster(JsonCursor cursor, const Scenario& scenario) {
  Cluster cluster;
  const JsonCursor nodes = cursor.Need("nodes");
  cluster.nodes = nodes.Unsigned();
  if (cluster.nodes < 1 || cluster.nodes > kNodesMax) nodes.Fail("1 to 7 nodes are expected");
  if (const auto entries = cursor.Find("snapshot_entries"))
    cluster.snapshot_entries = entries->Unsigned();
  if (const auto entries = cursor.Find("trailing_entries"))
    cluster.trailing_entries = entries->Unsigned();
  const auto need = [&](const std::string& name) {
    if (std::ranges::find(scenario.needs, name) == scenario.needs.end())
      cursor.Fail("this cluster needs \"" + name + "\"");
  };
  need("nodes");
  if (const auto partitions = cursor.Find("partitions")) cluster.partitions = partitions->Bool();
  if (cluster.partitions) need("partitioning");
  if (cluster.snapshot_entries || cluster.trailing_entries) need("snapshots");
  cursor.Finish();
  return cluster;
}

// A previous key needs JetStream, unless the scenario asks for key rotation itself.
// A scenario for a store with its own format may tamper with the files of that store.
std::vector<std::string> NeedsOfStep(const Action& action, const Scenario& scenario) {
  if (Is<Tamper>(action) && HasNeeded(scenario, kOwnFormat)) return {};
  const auto* start = std::get_if<Start>(&action);
  if (start == nullptr || !HasNeeded(scenario, kNeedsKeyRotation)) return NeedsOf(action);
  Start without = *start;
  without.settings.previous_key.reset();
  return NeedsOf(without);
}

void CheckSteps(const JsonCursor& cursor, const Scenario& scenario) {
  Order order(scenario);
  const auto items = cursor.Items();
  for (size_t i = 0; i < items.size(); ++i) {
    const Step& step = scenario.steps[i];
    const std::string why_not = order.WhyNot(step);
    if (!why_not.empty()) items[i].Fail(why_not);
    for (const std::string& capability : NeedsOfStep(step.action, scenario)) {
      if (!HasNeeded(scenario, capability)) items[i].Fail("this step needs \"" + capability + "\"");
    }
    if (scenario.cluster && Is<Interrupt>(step.action) && !HasNeeded(scenario, kNeedsNodeFaults))
      items[i].Fail("this step needs \"node_faults\"");
    const auto* start = std::get_if<Start>(&step.action);
    const std::string unknown =
        start != nullptr && IsOfJetstream(scenario) ? UnknownToJetstream(start->settings) : "";
    if (!unknown.empty()) items[i].Fail("a JetStream server has no option \"" + unknown + "\"");
    const auto* overlap = As<Overlap>(step.action);
    const std::string unsuitable = overlap == nullptr ? "" : WhyUnsuitable(*overlap, scenario);
    if (!unsuitable.empty()) items[i].Fail(unsuitable);
    order.Take(step);
  }
}

// Asking the cursor for every kind is slow, but only then can it suggest one for a misspelt name.
std::vector<const StepKind*> KindsToTry(const JsonCursor& step) {
  static const std::vector<const StepKind*> kAll = StepKinds();
  std::vector<std::string> names = step.Names();
  std::erase_if(names, [](const std::string& name) { return name == "as" || name == "node"; });
  const auto only =
      names.size() == 1 ? std::ranges::find(kAll, names[0], &StepKind::name) : kAll.end();
  return only == kAll.end() ? kAll : std::vector{*only};
}

Step ParseStep(JsonCursor cursor, const Scenario& earlier) {
  const Keys& keys = earlier.keys;
  Step step;
  if (const auto label = cursor.Find("as")) step.label = label->Text();
  if (const auto node = cursor.Find("node")) step.node = node->Text();
  const StepKind* found = nullptr;
  for (const StepKind* kind : KindsToTry(cursor)) {
    auto body = cursor.Find(kind->name);
    if (!body) continue;
    if (found != nullptr)
      cursor.Fail("both \"" + std::string(found->name) + "\" and \"" + kind->name + "\"");
    found = kind;
    step.action = kind->make();
    Form form(*body, keys);
    Members(step.action, form);
    if (body->is_object()) body->Finish();
  }
  Form beside(cursor, keys);
  EffectMembers(step, earlier, beside);
  cursor.Finish();
  if (found == nullptr)
    cursor.Fail("a step is expected: golden, start, publish, read, stop, kill, wait, ...");
  return step;
}

void ParseSteps(const JsonCursor& cursor, Scenario& scenario) {
  const std::vector<JsonCursor> items = cursor.Items();
  scenario.steps.reserve(items.size());
  for (const JsonCursor& item : items) {
    Step step = ParseStep(item, scenario);
    const bool taken =
        !step.label.empty() &&
        std::ranges::find(scenario.steps, step.label, &Step::label) != scenario.steps.end();
    if (taken) item.Fail("the label \"" + step.label + "\" is given twice");
    scenario.steps.push_back(std::move(step));
  }
  if (scenario.steps.empty()) cursor.Fail("at least one step is expected");
}

void ParseExpect(const JsonCursor& cursor, Scenario& scenario) {
  if (cursor.is_string()) {
    const std::string oracle = OracleOf(scenario.suite);
    if (cursor.Text() != oracle)
      cursor.Fail("\"" + oracle + "\" or a list is expected in this suite");
    return;
  }
  for (const JsonCursor& item : cursor.Items()) {
    scenario.expectations.push_back(ParseExpectation(item, scenario));
  }
  if (scenario.expectations.empty()) cursor.Fail("at least one expectation is expected");
}

Scenario Aged(const JsonCursor& cursor, Scenario scenario) {
  std::optional<Scenario> aged = OnOldStores(std::move(scenario));
  if (!aged) {
    cursor.Fail(
        "no stream can be given old blocks: that needs a restart, at least two messages, and a "
        "stream whose duplicate window and sizes do not matter to the scenario");
  }
  return *std::move(aged);
}

}  // namespace

Result<Scenario> LoadScenario(const std::string& file, const std::string& id, std::string_view json,
                              const Requirements& requirements) {
  try {
    const auto document = ParseJson(file, json);
    JsonCursor cursor(file, document);
    Scenario scenario;
    scenario.id = id;
    ParseHead(cursor, requirements, scenario);
    if (const auto cluster = cursor.Find("cluster"))
      scenario.cluster = ParseCluster(*cluster, scenario);
    const JsonCursor steps = cursor.Need("steps");
    ParseSteps(steps, scenario);
    ParseExpect(cursor.Need("expect"), scenario);
    CheckSteps(steps, scenario);
    if (const auto old = cursor.Find(kOldStores); old && old->Bool())
      scenario = Aged(*old, std::move(scenario));
    cursor.Allow("compare");  // conformance/cases/rounds/case.h reads it.
    if (const auto accepts = cursor.Find("accept_known_defects")) accepts->Bool();  // For `replay`.
    cursor.Finish();
    return scenario;
  } catch (const LoadError& error) {
    return Status(Code::kInvalid, error.message);
  }
}

Result<Scenario> LoadHead(const std::string& file, const std::string& id, std::string_view json,
                          const Requirements& requirements) {
  try {
    const auto document = ParseJson(file, json);
    JsonCursor cursor(file, document);
    Scenario scenario;
    scenario.id = id;
    ParseHead(cursor, requirements, scenario);
    if (const auto old = cursor.Find(kOldStores); old && old->Bool())
      scenario.title += kOnOldStores;
    return scenario;
  } catch (const LoadError& error) {
    return Status(Code::kInvalid, error.message);
  }
}

// An expectation has a member of the same name, but only the scenario's own is a list.
std::vector<std::string> CitedIn(std::string_view json) {
  constexpr std::string_view kMember = "\"requirement\"";
  size_t list = json.find(kMember);
  while (list != json.npos) {
    list = json.find_first_not_of(": \t\r\n", list + kMember.size());
    if (list == json.npos || json[list] == '[') break;
    list = json.find(kMember, list);
  }
  std::vector<std::string> cited;
  try {
    // A file in UTF-16 must be parsed whole.
    const bool is_found = list != json.npos;
    const auto document =
        ParseJson("", is_found ? json.substr(list, json.find(']', list) + 1 - list) : json);
    JsonCursor cursor("", document);
    for (const JsonCursor& item : (is_found ? cursor : cursor.Need("requirement")).Items())
      cited.push_back(item.Text());
  } catch (const LoadError&) {
    cited.clear();
  }
  return cited;
}

Result<std::vector<TamperOperation>> LoadTamperOperations(const std::string& file,
                                                          std::string_view json) {
  try {
    const auto document = ParseJson(file, json);
    return ParseTamperOperations(JsonCursor(file, document));
  } catch (const LoadError& error) {
    return Status(Code::kInvalid, error.message);
  }
}

}  // namespace atrest::scenario
