#include "harness/conformance/oracles/peer/side.h"

#include <algorithm>
#include <utility>

#include "harness/conformance/oracles/peer/disk_facts.h"
#include "harness/conformance/oracles/peer/observation_facts.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/sql.h"
#include "reference/env/folders.h"
#include "reference/env/mem_file_system.h"

namespace atrest::compare {
namespace {

constexpr char kInBetween[] = "/store";

// Makes what is in TO what is in FROM.
Status Replace(env::FileSystem& from_files, const std::string& from, env::FileSystem& to_files,
               const std::string& to) {
  ATREST_TRY(from_files.MakeDirectories(from));
  ATREST_TRY(to_files.RemoveAll(to));
  return env::CopyFolder(from_files, from, to_files, to);
}

}  // namespace

Side::Side(const scenario::Scenario& scenario, std::unique_ptr<driver::Driver> driver,
           const suite::Suite& suite, env::FileSystem& fixtures)
    : driver_(std::move(driver)),
      performer_(scenario, *driver_, suite, fixtures),
      normaliser_(driver_->directory(), scenario.keys, scenario.cluster.has_value()),
      scenario_(scenario) {}

bool Side::HasKnownRecords() const {
  return std::ranges::count(driver_->Info().capabilities, scenario::kNeedsStanFiles) > 0;
}

bool Side::KnowsKeyRules() const { return driver_->Info().observables().knows_key_rules; }

void Side::KeepToResults(bool is_dense) {
  results_.emplace(scenario::IsOfJetstream(scenario_), is_dense);
}

Result<Side::Seen> Side::Take(const scenario::Step& step, Result<Seen> performed) {
  if (results_) results_->Follow(step.action);
  const bool tampers = std::holds_alternative<scenario::Tamper>(step.action);
  // A change that does not fit the files is refused for both alike, or else the files differ.
  if (tampers && !performed.ok())
    return Seen{verdict::Observation{verdict::Answered{performed.status().message()}, {}}};
  if (!performed.ok()) return performed.status();
  for (verdict::Observation& seen : performed.value()) {
    const auto* misfit = std::get_if<verdict::Undecided>(&seen.outcome);
    if (tampers && misfit != nullptr) seen.outcome = verdict::Answered{misfit->why};
  }
  return performed;
}

bool Side::LivesInRealTime() const {
  const auto has = driver_->Info().capabilities;
  const auto can = [&](const char* name) { return std::ranges::find(has, name) != has.end(); };
  return can("program") && !can("clock");
}

Facts Side::FactsOfOne(const verdict::Observation& seen, const std::string& channel) {
  return results_ ? results_->Of(seen) : ObservationFacts(seen, channel, normaliser_);
}

Facts Side::FactsOf(const Seen& seen, const std::string& channel) {
  if (seen.size() == 1) return FactsOfOne(seen.front(), channel);
  Facts all;
  for (size_t i = 0; i < seen.size(); ++i) {
    for (Fact& fact : FactsOfOne(seen[i], channel)) {
      fact.field.insert(0, "node " + std::to_string(i + 1) + " ");
      all.push_back(std::move(fact));
    }
  }
  return all;
}

Result<Facts> Side::FactsOnDisk(const std::vector<uint32_t>& polynomials) {
  if (results_) return results_->OnDisk(driver_->files(), driver_->directory());
  std::vector<std::string> stores = {driver_->directory()};
  if (scenario_.cluster) {
    stores.clear();
    for (uint64_t i = 0; i < scenario_.cluster->nodes; ++i)
      stores.push_back(driver_->DirectoryOf(std::string(1, static_cast<char>('a' + i))) + "/store");
  }
  Facts all;
  for (const std::string& store : stores) {
    auto tree = ReadTree(driver_->files(), store);
    if (!tree.ok()) return tree.status();
    // The database's own files differ in every run.
    std::erase(tree.value().directories, scenario::kDatabaseFolder);
    std::erase_if(tree.value().files, [](const auto& file) {
      return file.first.starts_with(std::string(scenario::kDatabaseFolder) + "/");
    });
    for (Fact& fact : DiskFacts(tree.value(), polynomials, normaliser_))
      all.push_back(std::move(fact));
  }
  return all;
}

Status Side::ExchangeStores(Side& left, Side& right) {
  env::MemFileSystem between;
  driver::Driver& l = *left.driver_;
  driver::Driver& r = *right.driver_;
  ATREST_TRY(Replace(l.files(), l.directory(), between, kInBetween));
  ATREST_TRY(Replace(r.files(), r.directory(), l.files(), l.directory()));
  ATREST_TRY(Replace(between, kInBetween, r.files(), r.directory()));
  ATREST_TRY(l.ChangeRows("", {}));
  ATREST_TRY(r.ChangeRows("", {}));
  left.normaliser_.ExchangeMemory(right.normaliser_);
  return Status();
}

}  // namespace atrest::compare
