#include "harness/conformance/testing/measured/measured_cases.h"
#include "reference/base/assign.h"

namespace atrest::runner {
namespace {

std::string TitleOf(const std::string& store, const Json& opening) {
  if (!opening["encrypt"].get<bool>()) return "The store " + store + ", opened without encryption";
  return "The store " + store + ", opened with " + opening["cipher"].get<std::string>() +
         " and a key";
}

MeasuredCase CaseOf(const std::string& id, const std::string& store, const Json& opening) {
  CaseWriter writer(id, TitleOf(store, opening), "K-code-decides");
  writer.Do(scenario::UseGolden{store});
  scenario::Settings settings;
  std::map<std::string, std::string> keys;
  if (opening["encrypt"].get<bool>()) {
    settings.encrypt = true;
    settings.cipher = opening["cipher"].get<std::string>();
    settings.key_variable = "key";
    keys["key"] = opening["key"].get<std::string>();
  }
  writer.Start(settings, keys, true);
  writer.Read(opening["read"]);
  writer.Do(scenario::Stop{});
  MeasuredRun run{MeasuredRun::Lines::kErrors, {}};
  for (const Json& line : opening["errors"])
    run.log.push_back(line.get<std::string>().substr(std::string("STREAM: ").size()));
  writer.EndRun(std::move(run));
  return writer.Take();
}

}  // namespace

Status AddStores(env::FileSystem& files, const std::string& root,
                 std::vector<MeasuredCase>& cases) {
  ATREST_ASSIGN(const auto stores, files.List(root + "/fixtures/stores"));
  for (const env::DirectoryEntry& entry : stores) {
    if (!entry.is_directory) continue;
    ATREST_ASSIGN(const auto expected,
                  LoadFixture(files, root + "/fixtures/stores/" + entry.name + "/expect.json"));
    size_t number = 0;
    for (const Json& opening : expected["opens"]) {
      const std::string id = "stores/" + Slug(entry.name) + "/" + std::to_string(++number);
      cases.push_back(CaseOf(id, entry.name, opening));
    }
  }
  return Status();
}

}  // namespace atrest::runner
