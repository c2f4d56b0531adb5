#include "harness/conformance/execute/perform.h"

#include <algorithm>
#include <utility>

#include "harness/conformance/execute/disk.h"
#include "harness/conformance/execute/jetstream/account_paths.h"
#include "harness/conformance/execute/jetstream/disk.h"
#include "harness/conformance/execute/workspace.h"
#include "harness/drivers/tamper/tamper.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/sql.h"
#include "reference/base/assign.h"
#include "reference/env/folders.h"

namespace atrest::runner {
namespace {

using verdict::Observation;

// A change to files that has no counterpart in an SQL store skips the scenario.
Result<Observation> DoneOnRows(const Status& status) {
  if (status.code() == Code::kUnsupported)
    return Observation{verdict::Unimplemented{status.message()}, {}};
  if (status.code() == Code::kInvalid) return Observation{verdict::Undecided{status.message()}, {}};
  if (!status.ok()) return status;
  return Observation{};
}

}  // namespace

Result<std::vector<Observation>> Performer::Perform(const scenario::Step& step,
                                                    const std::vector<std::string>& canaries) {
  canaries_ = &canaries;
  if (HasSqlStore() && scenario::Is<scenario::Inspect>(step.action))
    ATREST_TRY(driver_.ShowRows(/*with_files=*/true));
  Nodes nodes = {""};
  if (!step.node.empty()) {
    ATREST_ASSIGN(nodes, driver_.NodesOf(step.node));
  }
  auto seen = Act(nodes, step.action);
  if (!seen.ok()) return seen;
  if (seen.value().size() != nodes.size())
    return Status(Code::kInvalid, "the driver did not observe each node once");
  for (size_t i = 0; i < nodes.size(); ++i) {
    seen.value()[i].node = nodes[i];
    NameTheStore(driver_, seen.value()[i]);
  }
  if (HasSqlStore()) ATREST_TRY(ShowRowsAfter(step, seen.value().front()));
  seen.value().front().output = driver_.TakeOutput();
  seen.value().front().recording = driver_.TakeRecording();
  return seen;
}

// The first call comes when a cluster has its nodes, and before any of them has started.
bool Performer::HasSqlStore() {
  if (!has_sql_store_) {
    has_sql_store_ = !scenario::DatabaseAmong(driver_.Info().capabilities).empty();
    driver_.PrepareFor(scenario_);
  }
  return *has_sql_store_;
}

// The database's logs keep what was written, so its files are read only where a run may end.
Status Performer::ShowRowsAfter(const scenario::Step& step, const Observation& seen) {
  if (scenario::Is<scenario::Inspect>(step.action) || scenario::KindOf(step.action).changes_files)
    return {};
  const auto* started = std::get_if<verdict::Started>(&seen.outcome);
  return driver_.ShowRows(&step == &scenario_.steps.back() ||
                          scenario::Is<scenario::Stop, scenario::Kill>(step.action) ||
                          (started != nullptr && !started->ok) ||
                          std::holds_alternative<verdict::Crashed>(seen.outcome));
}

Result<std::vector<Observation>> Performer::Act(const Nodes& nodes,
                                                const scenario::Action& action) {
  std::vector<Observation> all;
  const auto add = [&](Result<Observation> seen) {
    if (seen.ok()) all.push_back(std::move(seen).value());
    return seen.status();
  };
  const auto add_each = [&](const auto& step) -> Status {
    for (const std::string& node : nodes) ATREST_TRY(add(ActOnFiles(node, step)));
    return {};
  };
  if (const auto* golden = std::get_if<scenario::UseGolden>(&action)) {
    ATREST_TRY(add_each(*golden));
  } else if (const auto* tamper = std::get_if<scenario::Tamper>(&action)) {
    ATREST_TRY(add_each(*tamper));
  } else if (const auto* inspect = std::get_if<scenario::Inspect>(&action)) {
    ATREST_TRY(add_each(*inspect));
  } else if (const auto* interrupt = std::get_if<scenario::Interrupt>(&action);
             interrupt != nullptr && scenario::NamedBlockIn(interrupt->file)) {
    return InterruptAtBlock(nodes, *interrupt);
  } else if (nodes.front().empty()) {
    ATREST_TRY(add(driver::Do(driver_, action, scenario_.keys)));
  } else {
    return driver_.ActOn(nodes, action, scenario_.keys);
  }
  return all;
}

Status Performer::FindFile(const std::string& node, std::string& file) {
  file = StoredPathOf(driver_, node, file);
  const auto block = scenario::NamedBlockIn(file);
  if (!block) return {};
  ATREST_ASSIGN(file, FindBlock(*block, driver_.DirectoryOf(node), scenario_.keys));
  return {};
}

// A server may write a temporary copy in place of the block.
Result<std::vector<Observation>> Performer::InterruptAtBlock(const Nodes& nodes,
                                                             scenario::Interrupt interrupt) {
  const Status found = FindFile(nodes.front(), interrupt.file);
  if (!found.ok())
    return std::vector(nodes.size(), Observation{verdict::Undecided{found.message()}, {}});
  interrupt.file += "*";
  return driver_.ActOn(nodes, interrupt, scenario_.keys);
}

// All blocks are found first, since damage may hide what they hold.
Status Performer::Apply(const std::string& node, scenario::Tamper tamper) {
  for (scenario::TamperOperation& operation : tamper.operations) {
    ATREST_TRY(std::visit([&](auto& one) { return FindFile(node, one.file); }, operation));
    if (auto* rename = std::get_if<scenario::RenameFile>(&operation))
      ATREST_TRY(FindFile(node, rename->to));
  }
  return tamper::Apply(tamper.operations, driver_.DirectoryOf(node), driver_.files());
}

Result<Observation> Performer::ActOnFiles(const std::string& node,
                                          const scenario::UseGolden& golden) {
  ATREST_TRY(env::CopyFolder(fixtures_, suite_.GoldenDirectory(golden.name), driver_.files(),
                             driver_.DirectoryOf(node)));
  return DoneOnRows(driver_.ChangeRows(node, {}));
}

// A target that never wrote what is to be changed has shown nothing: that is not the harness's
// failure. Which nodes run is known only now.
Result<Observation> Performer::ActOnFiles(const std::string& node, const scenario::Tamper& tamper) {
  const auto stopped = node.empty() ? Nodes{node} : driver_.NodesOf("stopped");
  if (!stopped.ok() || std::ranges::find(stopped.value(), node) == stopped.value().end())
    return Status(Code::kInvalid, "files are changed only while node " + node + " is stopped");
  const Status applied = Apply(node, tamper);
  const bool not_there = applied.code() == Code::kNotFound || applied.code() == Code::kInvalid;
  if (not_there) return Observation{verdict::Undecided{applied.message()}, {}};
  ATREST_TRY(applied);
  return DoneOnRows(driver_.ChangeRows(node, tamper));
}

Result<Observation> Performer::ActOnFiles(const std::string& node,
                                          const scenario::Inspect& inspect) {
  auto texts = inspect.texts;
  for (const std::string& canary : *canaries_) {
    if (std::ranges::find(texts, canary) == texts.end()) texts.push_back(canary);
  }
  const std::string directory = driver_.DirectoryOf(node);
  if (!driver_.Info().observables().knows_layout) {
    ATREST_ASSIGN(auto found, SearchFiles(driver_.files(), directory, texts));
    return Observation{std::move(found), {}};
  }
  if (scenario::IsOfJetstream(scenario_)) {
    ATREST_ASSIGN(auto streams,
                  LookAtJetstream(driver_.files(), directory, inspect.keys, scenario_.keys, texts));
    return Observation{WithScenarioPaths(driver_, std::move(streams)), {}};
  }
  const std::string ignored = driver_.barrier_channel();
  ATREST_ASSIGN(auto disk, node.empty() ? LookAtDisk(driver_.files(), directory, inspect.keys,
                                                     scenario_.keys, texts, ignored)
                                        : LookAtNode(driver_.files(), directory, inspect.keys,
                                                     scenario_.keys, texts, ignored));
  return Observation{std::move(disk), {}};
}

void NameTheStore(const driver::Driver& driver, Observation& seen) {
  const std::string directory = driver.DirectoryOf(seen.node);
  const auto name = [&](std::string& text) {
    if (!text.empty()) text = ReplacePath(std::move(text), directory, "<store>");
  };
  for (verdict::LogLine& line : seen.log) name(line.text);
  if (auto* started = std::get_if<verdict::Started>(&seen.outcome)) name(started->refusal);
  if (auto* published = std::get_if<verdict::Published>(&seen.outcome)) name(published->error);
  if (auto* read = std::get_if<verdict::Read>(&seen.outcome)) name(read->error);
  if (auto* answered = std::get_if<verdict::Answered>(&seen.outcome)) name(answered->error);
  if (auto* crashed = std::get_if<verdict::Crashed>(&seen.outcome)) name(crashed->how);
  if (auto* undecided = std::get_if<verdict::Undecided>(&seen.outcome)) name(undecided->why);
}

}  // namespace atrest::runner
