// What the kinds of measured cases share: a case in the making. Private to measured*.cc.
// Errors: a fixture's JSON of another form is thrown as such, and caught by LoadMeasured.
// Threads: one.
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "harness/conformance/testing/measured/measured.h"

namespace atrest::runner {

using Json = nlohmann::ordered_json;

class CaseWriter {
 public:
  // REQUIREMENT: the one that most of what is asked stands for.
  CaseWriter(const std::string& id, const std::string& title, const std::string& requirement);

  void Do(scenario::Action action) { one_.scenario.steps.push_back({"", std::move(action)}); }
  // Does ACTION, of which something is expected.
  scenario::Expectation& Expect(scenario::Action action);
  // A start that was measured as STARTED, with KEYS.
  void Start(scenario::Settings settings, const std::map<std::string, std::string>& keys,
             bool started);
  // READS, {CHANNEL: {SEQUENCE: ...}}: what a subscription that starts at SEQUENCE gets first, a
  // payload in hex, {"instead": n} or null.
  void Read(const Json& reads);
  // What was measured of the run that ends now.
  void EndRun(MeasuredRun run) { one_.measurement.runs.push_back(std::move(run)); }
  // The last read came as these sequences, each with a payload or without.
  void Opaque(std::vector<std::pair<uint64_t, bool>> came);

  MeasuredCase Take(const std::vector<std::string>& more_needs = {});

 private:
  MeasuredCase one_;
};

// ID's last part for NAME.
std::string Slug(const std::string& name);

// The cases of each kind, appended.
Status AddStores(env::FileSystem& files, const std::string& root, std::vector<MeasuredCase>& cases);
Status AddDamage(env::FileSystem& files, const std::string& root, std::vector<MeasuredCase>& cases);
Status AddTranscripts(env::FileSystem& files, const std::string& root,
                      std::vector<MeasuredCase>& cases);

// A fixture's JSON.
Result<Json> LoadFixture(env::FileSystem& files, const std::string& path);
std::string FromHexText(const std::string& hex);

}  // namespace atrest::runner
