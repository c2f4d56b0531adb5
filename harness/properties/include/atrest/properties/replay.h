// Runs a scenario file with `atrest replay`, and reads its report, its saved run and its store.
// Errors: a std::exception if atrest gives no verdict. Its message may quote the target's raw text.
#pragma once

#include <atrest/properties/process.h>
#include <atrest/properties/result.h>
#include <atrest/properties/scenario_json.h>

#include <cstdint>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <sstream>
#include <string>
#include <vector>

namespace atrest::properties::internal {

// The CMake target defines the two macros.
inline std::vector<std::string> ReplayCommand(const std::string& file, const Target& target) {
  std::vector<std::string> command = {ATREST_PROPERTIES_PROGRAM, "replay", file, "--exit-code"};
  command.insert(command.end(), {"--target", target.name, "--root", ATREST_PROPERTIES_ROOT});
  command.insert(command.end(), target.options.begin(), target.options.end());
  return command;
}

inline std::string ContentsOf(const std::string& path) {
  std::ostringstream bytes;
  bytes << std::ifstream(path, std::ios::binary).rdbuf();
  return bytes.str();
}

// Returns nothing unless it can return all files.
inline Files FilesIn(const std::string& folder) {
  constexpr uintmax_t kBytesMax = uintmax_t{256} << 20;
  Files files;
  uintmax_t total = 0;
  try {
    for (const auto& entry : std::filesystem::recursive_directory_iterator(folder)) {
      if (!entry.is_regular_file()) continue;
      total += entry.file_size();
      if (total > kBytesMax) return {};
      const std::string path = entry.path();
      std::string& bytes = files[path.substr(folder.size() + 1)] = ContentsOf(path);
      if (bytes.size() != entry.file_size()) return {};
    }
  } catch (const std::filesystem::filesystem_error&) {
    return {};
  }
  return files;
}

struct Replayed {
  Json report, run, kept;
  Files store;
};

// atrest knows which capabilities a step needs, and names the first that the file lacks.
inline std::string NeedNamedIn(const std::string& errors) {
  const std::string mark = "this step needs \"";
  const size_t at = errors.find(mark);
  if (at == std::string::npos) return "";
  const std::string rest = errors.substr(at + mark.size());
  return rest.substr(0, rest.find('"'));
}

// It adds the capabilities that JSON steps need to `translation`, each at most once.
inline Replayed Replay(Translation& translation, const Target& target) {
  Workspace work;
  auto command = ReplayCommand(work / "case.json", target);
  command.insert(command.end(),
                 {"--quiet", "--json-file", work / "report", "--keep", work / "run"});
  const auto read = [&](const char* name) {
    const Json document = Json::parse(ContentsOf(work / name), nullptr, false);
    return document.is_object() ? document : Json::object();
  };
  for (;;) {
    std::ofstream(work / "case.json") << translation.File().dump();
    if (!work.Execute(command, target.time_limit))
      throw std::runtime_error("the time limit has passed");
    const Json report = read("report");
    if (!report.value("scenarios", Json()).empty()) {
      return {report, read("run/run.json"), read("run/case/kept.json"),
              FilesIn(work / "run/case/store")};
    }
    std::string errors = ContentsOf(work / "errors");
    errors.erase(errors.find_last_not_of('\n') + 1);
    const std::string need = NeedNamedIn(errors);
    if (need.empty() || !translation.Need(need))
      throw std::runtime_error("atrest gave no verdict. " + errors);
  }
}

// Returns the member "capabilities" or "ciphers" of a saved run. Each target is asked once.
// The message of its exception is printable.
inline std::vector<std::string> Ask(const Target& target, const char* member) {
  thread_local std::map<std::vector<std::string>, Json> runs;
  Json& run = runs[ReplayCommand("", target)];
  try {
    if (run.empty()) {
      const Scenario scenario = Scenario().Start({});
      Translation translation(scenario, {}, {});
      translation.Add(scenario.steps().front());
      run = Replay(translation, target).run;
    }
  } catch (const std::exception& error) {
    run["error"] = Printable(error.what());
  }
  if (!run.is_object() || !run.contains(member))
    throw std::runtime_error(run.value("error", "atrest saved no run"));
  return run.at(member).get<std::vector<std::string>>();
}

inline std::set<std::string> CapabilitiesOf(const Target& target) {
  const std::vector<std::string> names = Ask(target, "capabilities");
  return {names.begin(), names.end()};
}

}  // namespace atrest::properties::internal
