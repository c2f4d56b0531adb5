#include "harness/conformance/tasks/run/kept_run.h"

#include <utility>

#include "harness/base/parse_json.h"
#include "harness/base/print_json.h"
#include "harness/base/version.h"
#include "harness/conformance/execute/condensed_file.h"
#include "harness/conformance/execute/observation_json.h"
#include "harness/conformance/execute/recording_file.h"
#include "harness/conformance/tasks/run/run.h"
#include "harness/conformance/tasks/run/verdict_json.h"
#include "harness/conformance/cases/suite/suite.h"
#include "harness/scenario/needs.h"
#include "reference/base/assign.h"

namespace atrest::runner {
namespace {

using Json = nlohmann::json;

constexpr char kFormat[] = "atrest-kept-1";
constexpr uint64_t kFileMax = uint64_t{1} << 30;

Status WriteJson(env::FileSystem& files, const std::string& path, const Json& document) {
  const std::string text = JsonText(document, 1) + "\n";
  return env::WriteWhole(files, path, AsBytes(text));
}

// A known format is parsed again, so it keeps its zeros.
Result<std::string> ContentsToKeep(env::FileSystem& files, const std::string& path,
                                   bool has_own_format) {
  if (has_own_format) return judge::ReadCondensed(files, path, kFileMax);
  ATREST_ASSIGN(const Bytes bytes, env::ReadWhole(files, path, kFileMax));
  return std::string(AsText(bytes));
}

std::string ParentOf(const std::string& path) { return path.substr(0, path.rfind('/')); }

}  // namespace

KeptHead HeadOf(const RunOptions& options, const driver::TargetInfo& info) {
  return {options.target, options.server, options.seed, info, options.left_out};
}

Status MayKeepIn(env::FileSystem& files, const std::string& directory) {
  if (!files.Exists(directory) || files.Exists(directory + "/run.json")) return {};
  ATREST_ASSIGN(const auto listed, files.List(directory));
  if (listed.empty()) return {};
  return {Code::kInvalid, directory + ": is not empty, and holds no kept run (no run.json)"};
}

Json ToJson(const KeptHead& head) {
  return {{"format", kFormat},
          {"harness", suite::kVersion},
          {"target", head.target},
          {"server", head.server},
          {"seed", head.seed},
          {"name", head.info.name},
          {"version", BytesToJson(head.info.version)},
          {"capabilities", head.info.capabilities},
          {"ciphers", head.info.ciphers},
          {"is_reference", head.info.is_reference},
          {"platform", head.info.platform},
          {"lacks", head.info.lacks},
          {"left_out", head.left_out}};
}

Status WriteHead(env::FileSystem& files, const std::string& directory, const KeptHead& head) {
  ATREST_TRY(files.MakeDirectories(directory));
  return WriteJson(files, directory + "/run.json", ToJson(head));
}

Result<Json> ReadKept(env::FileSystem& files, const std::string& path) {
  const auto bytes = env::ReadWhole(files, path, kFileMax);
  if (!bytes.ok())
    return Status(Code::kInvalid, "the kept run is not whole: " + bytes.status().message());
  auto document = ParseJsonMessage(AsText(bytes.value()));
  if (!document.ok()) return Status(Code::kInvalid, path + ": is not JSON");
  return document;
}

KeptHead HeadFrom(const Json& json) {
  KeptHead head;
  head.target = json.at("target");
  if (head.target == "jetstream") head.target = "nats-server";  // Its name in older saved runs.
  head.server = json.at("server");
  head.seed = json.at("seed");
  head.info.name = json.at("name");
  head.info.version = json.at("version").is_string() ? json.at("version") : Json("?");
  head.info.capabilities = json.at("capabilities").get<std::vector<std::string>>();
  head.info.ciphers = json.value("ciphers", std::vector<std::string>());
  head.info.is_reference = json.at("is_reference");
  // Runs that are kept without it were made and judged on one machine.
  head.info.platform = json.value("platform", head.info.platform);
  head.info.lacks = json.at("lacks").get<std::map<std::string, std::string>>();
  head.release = json.value("harness", "");
  head.left_out = json.value("left_out", std::set<std::string>());
  return head;
}

Result<KeptHead> ReadHead(env::FileSystem& files, const std::string& directory) {
  const std::string path = directory + "/run.json";
  ATREST_ASSIGN(const auto document, ReadKept(files, path));
  const Json& json = document;
  try {
    if (json.at("format") != kFormat)
      return Status(Code::kInvalid, path + ": a run kept by another version of atrest");
    return HeadFrom(json);
  } catch (const Json::exception& error) {
    return Status(Code::kInvalid, path + ": " + error.what());
  }
}

Status KeepObserver::Walk(driver::Driver& driver, const std::string& below, const std::string& to,
                          Tree& tree, Json& changes) {
  env::FileSystem& from = driver.files();
  const bool has_own_format = scenario::HasOwnFormat(driver.Info().capabilities);
  const auto listed = from.List(driver.directory() + "/" + below);
  if (listed.status().code() == Code::kNotFound) return {};
  if (!listed.ok()) return listed.status();
  for (const env::DirectoryEntry& entry : listed.value()) {
    const std::string path = below + entry.name;
    if (entry.is_directory) {
      tree.directories.insert(path);
      ATREST_TRY(Walk(driver, path + "/", to, tree, changes));
      continue;
    }
    if (!entry.is_regular) continue;
    const auto bytes = ContentsToKeep(from, driver.directory() + "/" + path, has_own_format);
    if (bytes.status().code() == Code::kNotFound) continue;  // removed since it was listed
    if (!bytes.ok()) return bytes.status();
    const std::string contents = secrets_.HiddenInFile(path, bytes.value());
    const std::string hash = suite::HashOf(contents);
    tree.hashes[path] = hash;
    const auto known = last_.hashes.find(path);
    if (known != last_.hashes.end() && known->second == hash) continue;
    ATREST_TRY(files_.MakeDirectories(ParentOf(to + "/" + path)));
    ATREST_TRY(env::WriteWhole(files_, to + "/" + path, AsBytes(contents)));
    changes.push_back({{"path", BytesToJson(path)}, {"sha256", hash}});
  }
  return {};
}

// The first of several nodes has what the step changed, in the files of all.
Status KeepObserver::After(size_t index, const scenario::Step&,
                           const std::vector<verdict::Observation>& seen, driver::Driver& driver) {
  Tree tree;
  Json changed = Json::array();
  ATREST_TRY(Walk(driver, "", folder_ + "/files/" + std::to_string(index), tree, changed));
  Json first = {{"changed", changed}};
  for (const auto& [path, hash] : last_.hashes) {
    if (!tree.hashes.contains(path)) first["removed"].push_back(BytesToJson(path));
  }
  for (const std::string& path : last_.directories) {
    if (!tree.directories.contains(path)) first["removed"].push_back(BytesToJson(path));
  }
  for (const std::string& path : tree.directories) {
    if (!last_.directories.contains(path)) first["made"].push_back(BytesToJson(path));
  }
  last_ = std::move(tree);
  if (const auto& calls = seen.front().recording;
      calls && !(calls->calls.empty() && calls->gaps.empty())) {
    const std::string contents = EncodeRecording(secrets_.HiddenInCalls(*calls));
    ATREST_TRY(files_.MakeDirectories(folder_ + "/calls"));
    ATREST_TRY(
        env::WriteWhole(files_, folder_ + "/calls/" + std::to_string(index), AsBytes(contents)));
    first["calls"] = suite::HashOf(contents);
  } else if (calls) {
    first["calls"] = "";
  }
  for (const verdict::Observation& one : seen) {
    Json step = &one == &seen.front() ? std::move(first) : Json{{"changed", Json::array()}};
    step["step"] = index;
    step["observation"] = ToJson(one);
    if (!one.node.empty()) step["node"] = one.node;
    if (!one.output.empty()) step["output"] = BytesToJson(one.output);
    steps_.push_back(std::move(step));
  }
  return {};
}

Status KeepObserver::End(const std::string& scenario, const verdict::Verdict& verdict) {
  const Json kept = {{"steps", steps_}, {"verdict", ToJson(verdict)}};
  ATREST_TRY(files_.MakeDirectories(folder_));
  ATREST_TRY(WriteJson(files_, folder_ + "/kept.json", kept));
  return env::WriteWhole(files_, folder_ + "/scenario.json", AsBytes(scenario));
}

}  // namespace atrest::runner
