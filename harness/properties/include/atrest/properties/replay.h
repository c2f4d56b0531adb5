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
#include <optional>
#include <set>
#include <sstream>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace atrest::properties::internal {

// The CMake target defines the two macros.
inline std::vector<std::string> ReplayCommand(const std::string& file, const Target& target) {
  std::vector<std::string> command = {ATREST_PROPERTIES_PROGRAM, "replay", file};
  command.insert(command.end(), {"--target", target.name, "--root", ATREST_PROPERTIES_ROOT});
  command.insert(command.end(), target.options.begin(), target.options.end());
  return command;
}

inline std::string ContentsOf(const std::string& path) {
  std::ostringstream bytes;
  bytes << std::ifstream(path, std::ios::binary).rdbuf();
  return bytes.str();
}

inline constexpr uintmax_t kBytesMax = uintmax_t{256} << 20;

// Returns nothing unless it can return all files.
inline Files FilesIn(const std::string& folder) {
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

// In a saved run, a marker with the offset at which the file continues replaces each long run of
// zeros (harness/conformance/execute/condensed_file.h). Returns nothing for more than `limit`
// bytes.
inline std::optional<std::string> Expanded(std::string_view saved, uintmax_t limit) {
  constexpr std::string_view kMarker =
      "\xF7\xA3\xC9\x9E\xB1\xE5\x8D\xD2\xAB\x96\xEC\xB8\xC4\x91\xDF\xA6";
  constexpr size_t kNibbles = 16;
  std::string bytes;
  for (size_t at = saved.find(kMarker);
       at != std::string_view::npos && at + kMarker.size() + kNibbles <= saved.size();
       at = saved.find(kMarker)) {
    uint64_t offset = 0;
    for (const char nibble : saved.substr(at + kMarker.size(), kNibbles))
      offset = offset << 4 | (static_cast<uint8_t>(nibble) & 0xFU);
    if (offset > limit) return std::nullopt;
    bytes.append(saved.substr(0, at)).resize(offset);
    saved.remove_prefix(at + kMarker.size() + kNibbles);
  }
  if (bytes.size() + saved.size() > limit) return std::nullopt;
  return bytes.append(saved);
}

// `copies` says where each file of a store is saved. Returns nothing unless all fit into `room`.
inline Files FilesFrom(const std::map<std::string, std::string>& copies, uintmax_t& room) {
  Files files;
  for (const auto& [path, copy] : copies) {
    std::error_code error;
    if (std::filesystem::file_size(copy, error) > room || error) return {};
    std::optional<std::string> bytes = Expanded(ContentsOf(copy), room);
    if (!bytes) return {};
    room -= bytes->size();
    files[path] = *std::move(bytes);
  }
  return files;
}

// For each step that was performed, the saved run in `folder` has the files that it changed.
inline std::vector<Files> StoresAfterStops(const Json& steps, const Json& kept,
                                           const std::string& folder) {
  const Json performed = kept.value("steps", Json::array());
  std::map<std::string, std::string> copies;
  std::vector<Files> stores;
  uintmax_t room = kBytesMax;
  auto next = performed.begin();
  for (size_t i = 0; i < steps.size(); ++i) {
    const std::string saved = folder + "/files/" + std::to_string(i) + "/";
    for (; next != performed.end() && next->at("step") == i; ++next) {
      for (const Json& path : next->value("removed", Json::array())) copies.erase(BytesOf(path));
      for (const Json& file : next->at("changed")) {
        const std::string path = BytesOf(file.at("path"));
        copies[path] = saved + path;
      }
    }
    if (steps[i].contains("stop") || steps[i].contains("kill"))
      stores.push_back(FilesFrom(copies, room));
  }
  return stores;
}

struct Replayed {
  Json report, run, kept;
  Files store;
  std::vector<Files> stores_after_stops;
};

// The scenario mixes steps of JetStream and of NATS Streaming, so the target lacks one of them.
struct UnsupportedStep : std::runtime_error {
  using std::runtime_error::runtime_error;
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
      const Json kept = read("run/case/kept.json");
      return {report, read("run/run.json"), kept, FilesIn(work / "run/case/store"),
              StoresAfterStops(translation.File().at("steps"), kept, work / "run/case")};
    }
    std::string errors = ContentsOf(work / "errors");
    errors.erase(errors.find_last_not_of('\n') + 1);
    const std::string need = NeedNamedIn(errors);
    if (need == "jetstream")
      throw UnsupportedStep("a step needs JetStream, which the target lacks");
    if (const size_t at = errors.find("a JetStream server has no option"); at != std::string::npos)
      throw UnsupportedStep(errors.substr(at));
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
