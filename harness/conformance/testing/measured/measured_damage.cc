#include "harness/base/print_json.h"
#include "harness/conformance/testing/measured/measured_cases.h"
#include "harness/scenario/loader.h"
#include "reference/base/assign.h"

namespace atrest::runner {
namespace {

using Keys = std::map<std::string, std::string>;

// ARGUMENTS as settings, for targets without a command line; false where they have none.
bool TakeArguments(const std::vector<std::string>& arguments, scenario::Settings& settings,
                   Keys& keys) {
  for (size_t i = 0; i < arguments.size(); ++i) {
    const std::string& name = arguments[i];
    const auto value = [&] { return i + 1 < arguments.size() ? arguments[++i] : std::string(); };
    if (name == "-encrypt") {
      settings.encrypt = true;
    } else if (name == "-encryption_cipher") {
      settings.cipher = value();
    } else if (name == "-encryption_key") {
      settings.key_option = "option";
      keys["option"] = value();
    } else if (name == "-file_crc=false") {
      settings.check_crc = false;
    } else if (name == "-file_crc_poly") {
      settings.crc_polynomial = static_cast<uint32_t>(std::stoul(value()));
    } else if (name == "-file_truncate_bad_eof") {
      settings.truncate_bad_eof = true;
    } else if (name == "-cid") {
      settings.cluster_id = value();
    } else {
      return false;
    }
  }
  return true;
}

void Start(const Json& test, CaseWriter& writer) {
  scenario::Settings settings;
  Keys keys;
  const auto arguments = test.value("args", std::vector<std::string>());
  if (test.contains("config") || !TakeArguments(arguments, settings, keys)) {
    settings = scenario::Settings();
    keys.clear();
    settings.arguments = arguments;
    if (test.contains("config")) settings.config = test["config"].get<std::string>();
  }
  if (test.contains("env")) {
    settings.key_variable = "variable";
    keys["variable"] = test["env"].get<std::string>();
  }
  writer.Start(std::move(settings), keys, test["started"].get<bool>());
}

// As scenarios name the store, and without what stands before every line of the server.
std::string AsLogged(std::string line) {
  constexpr std::string_view kStore = "<root>/store";
  for (size_t at = 0; (at = line.find(kStore, at)) != std::string::npos;)
    line.replace(at, kStore.size(), "<store>");
  const size_t prefix = line.find("] STREAM: ");
  if (line.starts_with("[") && prefix == 4) line.erase(prefix + 2, 8);
  return line;
}

Result<MeasuredCase> CaseOf(const Json& test) {
  const std::string name = test["name"].get<std::string>();
  CaseWriter writer("damage/" + Slug(name), "Damage: " + name, "K-refused-damage");
  if (test.contains("base")) writer.Do(scenario::UseGolden{test["base"].get<std::string>()});
  ATREST_ASSIGN(auto operations,
                scenario::LoadTamperOperations("case", JsonText(test.value("ops", Json::array()))));
  if (!operations.empty()) writer.Do(scenario::Tamper{std::move(operations)});
  Start(test, writer);
  if (test["started"].get<bool>()) {
    writer.Read(test.value("read", Json::object()));
    writer.Do(scenario::Stop{});
  }
  MeasuredRun run;
  for (const Json& line : test["stderr"]) run.log.push_back(AsLogged(line.get<std::string>()));
  if (test.contains("exit")) run.exit_code = test["exit"].get<int>();
  if (test.contains("sizesAfter")) run.sizes = test["sizesAfter"].get<Sizes>();
  writer.EndRun(std::move(run));
  return writer.Take({"file", "format:stan-file-1"});
}

}  // namespace

Status AddDamage(env::FileSystem& files, const std::string& root,
                 std::vector<MeasuredCase>& cases) {
  ATREST_ASSIGN(const auto tests, LoadFixture(files, root + "/fixtures/damage/cases.json"));
  for (const Json& test : tests) {
    ATREST_ASSIGN(auto one, CaseOf(test));
    cases.push_back(std::move(one));
  }
  return Status();
}

}  // namespace atrest::runner
