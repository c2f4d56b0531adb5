#include "harness/conformance/execute/targets/registry.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>

#include "harness/base/input_file.h"
#include "harness/base/limits.h"
#include "harness/base/threads.h"
#include "harness/drivers/process/jobs.h"
#include "harness/conformance/execute/targets/inproc/targets.h"
#include "harness/conformance/execute/targets/preflight.h"
#include "harness/drivers/database/instance.h"
#include "harness/drivers/jetstream/cluster_driver.h"
#include "harness/drivers/jetstream/driver.h"
#include "harness/drivers/jetstream/version.h"
#include "harness/drivers/process/absolute_path.h"
#include "harness/drivers/process/call_log.h"
#include "harness/drivers/process/disk_watch.h"
#include "harness/drivers/process/setup_error.h"
#include "harness/drivers/process/temporary_folder.h"
#include "harness/drivers/server/fill_in.h"
#include "harness/drivers/server/server_or_cluster.h"
#include "harness/drivers/server/target_file.h"
#include "harness/drivers/server/target_security.h"
#include "harness/drivers/stan/attach_server.h"
#include "harness/drivers/stan/process_cluster_driver.h"
#include "harness/drivers/stan/process_driver.h"
#include "harness/drivers/stdio/driver.h"
#include "reference/base/nearest.h"
#include "reference/env/posix_env.h"

namespace atrest::driver {
namespace {

const std::string kSystem = "/usr/sbin/";

// Whether the system would run PROGRAM, a path or a name in PATH.
Status CanRun(const std::string& program) {
  const std::string file = FileOf(program);
  if (file.find('/') == std::string::npos) return Status(Code::kIo, "no such program in PATH");
  if (::access(file.c_str(), X_OK) != 0) return Status(Code::kIo, std::strerror(errno));
  std::error_code ignored;
  if (std::filesystem::is_directory(file, ignored)) return Status(Code::kIo, "it is a directory");
  return Status();
}

// Programs of a target file may stand beside this one.
void FindPrograms(const DriverOptions& options, TargetFile& target) {
  const std::map<std::string, std::string> values = {{"executables", options.executables}};
  target.program =
      options.server.empty() ? FillIn({target.program}, values).front() : options.server;
  // Where Debian puts servers, and where PATH leads nobody but root.
  if (!target.program.empty() && FileOf(target.program).find('/') == std::string::npos &&
      CanRun(kSystem + target.program).ok())
    target.program = kSystem + target.program;
  if (target.cluster) target.cluster->nats = FillIn(target.cluster->nats, values);
}

Status NoFaults(const std::string& target) {
  return Status(Code::kUnsupported, "the target " + target + " cannot be given a fault");
}

Status AddFault(const DriverOptions& options, TargetFile& target) {
  if (options.fault.empty()) return Status();
  if (target.fault.empty()) return NoFaults(target.name);
  const auto more =
      FillIn(target.fault, {{"fault", options.fault}, {"fault_trace", options.fault_trace}});
  target.arguments.insert(target.arguments.end(), more.begin(), more.end());
  target.is_reference = false;
  return Status();
}

// The hooks of the command line take precedence.
Status AddHooks(const DriverOptions::Hooks& given, TargetFile& target) {
  HookCommands& hooks = target.hooks;
  if (!given.start.empty()) hooks.start = given.start;
  if (!given.stop.empty()) hooks.stop = given.stop;
  if (!given.kill.empty()) hooks.kill = given.kill;
  if (hooks.start.empty()) return {};
  target.why_unrecorded = "a hook starts the server";
  return hooks.stop.empty() ? Status(Code::kInvalid, "a start hook needs a stop hook") : Status();
}

// The target file at PATH, with the program that OPTIONS ask for.
Result<TargetFile> ReadTargetFile(const std::string& path, const DriverOptions& options,
                                  const client::LoginSettings& login) {
  // The program may be started at once, to find out what it is.
  ATREST_TRY(WatchDisk(TemporaryParent()));
  env::PosixFileSystem files;
  const auto json = input::ReadFile(files, path, limits::kSmallFileBytes);
  auto target = json.ok() ? ParseDerivedTargetFile(path, AsText(json.value()), options.targets)
                          : json.status();
  if (!target.ok() && !path.ends_with(".json") && CanRun(path).ok()) {
    return Status(
        Code::kInvalid,
        path + " is a program, not a target file; an adapter is named with stdio:" + path);
  }
  if (target.ok()) ATREST_TRY(AddHooks(options.hooks, target.value()));
  if (target.ok()) ATREST_TRY(ResolveSecurity(path, login, target.value()));
  if (target.ok()) FindPrograms(options, target.value());
  if (target.ok()) target.value().answer_max = std::chrono::milliseconds(options.answer_ms);
  if (target.ok() && !options.store.empty()) UseSqlStore(options.store, target.value());
  return target;
}

Result<std::unique_ptr<Driver>> MakeJetstream(const TargetFile& target,
                                              const DriverOptions& options) {
  auto server =
      JetstreamDriver::Make(target, options.older_server, options.directory, options.patience);
  if (!server.ok()) return server;
  return std::unique_ptr<Driver>(
      std::make_unique<ServerOrCluster>(std::move(server).value(), [target, options] {
        return JetstreamClusterDriver::Make(target, options.older_server, options.directory,
                                            options.patience);
      }));
}

// A script or a hook may mount the store in a container, or give it to another user.
bool MayUseTmpfs(const TargetFile& target) {
  return target.hooks.start.empty() && target.database.empty() && IsMachineCode(target.program);
}

Result<std::unique_ptr<Driver>> MakeFromFile(const std::string& path, const DriverOptions& options,
                                             const client::LoginSettings& login) {
  auto target = ReadTargetFile(path, options, login);
  if (!target.ok()) return target.status();
  if (!options.platform.empty()) target.value().platform = options.platform;
  if (!options.may_record) target.value().why_unrecorded = CallLog::kSwitchedOff;
  target.value().is_trial = options.is_trial;
  target.value().may_use_tmpfs = path.starts_with(options.targets) && MayUseTmpfs(target.value());
  target.value().environment.insert(options.environment.begin(), options.environment.end());
  ATREST_TRY(AddFault(options, target.value()));
  if (options.wire_only) {
    target.value().control.clear();
    std::erase(target.value().capabilities, "clock");
  }
  if (IsJetstream(target.value())) return MakeJetstream(target.value(), options);
  const auto make_cluster = [file = target.value(), options] {
    return ProcessClusterDriver::Make(file, options.directory, options.seed, options.patience,
                                      options.older_server);
  };
  const auto& can = target.value().capabilities;
  const bool stands_alone =
      std::ranges::find(can, "file") != can.end() || std::ranges::find(can, "memory") != can.end();
  if (target.value().cluster && !stands_alone) return make_cluster();
  const bool has_nodes = target.value().cluster.has_value();
  auto server = ProcessDriver::Make(std::move(target).value(), options.directory, options.seed,
                                    options.patience, ServerProcess::Start, options.older_server);
  if (!has_nodes || !server.ok()) return server;
  return std::unique_ptr<Driver>(
      std::make_unique<ServerOrCluster>(std::move(server).value(), make_cluster));
}

Result<std::unique_ptr<Driver>> MakeAdapted(const std::string& command,
                                            const DriverOptions& options,
                                            const client::LoginSettings& /*login*/) {
  return StdioDriver::Make(command, options);
}

// To add a way to reach targets: a row here. What follows the prefix is for MAKE.
struct SchemeRow {
  const char* prefix;
  TargetRow row;
  Result<std::unique_ptr<Driver>> (*make)(const std::string&, const DriverOptions&,
                                          const client::LoginSettings&);
};
constexpr SchemeRow kSchemes[] = {
    {"stdio:",
     {"stdio:COMMAND", "any system, through an adapter program (see docs/adapters.md)"},
     MakeAdapted},
    {"attach:",
     {"attach:HOST:PORT",
      "NATS Streaming, started and stopped by your commands (see docs/reference/targets.md)"},
     MakeAttached},
};
constexpr TargetRow kPrograms[] = {
    {"reference", "atrest-server, the NATS Streaming server included in atrest"},
    {"nats-streaming-server", "NATS Streaming, from PATH or --server"},
    {"nats-server", "nats-server with JetStream, from PATH or --server"},
};

// The way that TARGET is reached by; null for one that is a name or a file.
const SchemeRow* SchemeOf(const std::string& target) {
  const auto* const found = std::ranges::find_if(
      kSchemes, [&](const SchemeRow& row) { return target.starts_with(row.prefix); });
  return found == std::end(kSchemes) ? nullptr : found;
}

// Whether somebody has left out how an adapter's command is told from a name.
bool LooksLikeACommand(const std::string& target) {
  const size_t blank = target.find(' ');
  return blank != std::string::npos && CanRun(target.substr(0, blank)).ok();
}

// The file that describes TARGET; "" for one that has none.
std::string TargetFileOf(const std::string& target, const DriverOptions& options) {
  if (IsTargetFile(target)) return LooksLikeACommand(target) ? "" : target;
  const auto is_it = [&](const TargetRow& row) { return target == row.name; };
  if (std::ranges::none_of(kPrograms, is_it)) return "";
  return options.targets + "/" + (target == "nats-server" ? "jetstream" : target) + ".json";
}

Status NoSuchTarget(const std::string& target) {
  std::vector<std::string> names;
  for (const TargetRow& row : Targets()) names.emplace_back(row.name);
  std::vector<std::string> prefixes;
  for (const SchemeRow& row : kSchemes) prefixes.emplace_back(row.prefix);
  const size_t colon = target.find(':');
  std::string meant = DidYouMean(target, names);
  if (meant.empty() && colon != std::string::npos)
    meant = DidYouMean(target.substr(0, colon + 1), prefixes);
  if (LooksLikeACommand(target)) meant = "; an adapter is named with stdio:" + target;
  if (meant.empty()) meant = "; `atrest list --targets` shows them";
  return Status(Code::kNotFound, "no target is named \"" + target + "\"" + meant);
}

// A start hook may use the program's name in any way, for example as that of an image.
Status CanStart(const TargetFile& target) {
  return target.hooks.start.empty() ? CanRun(target.program) : Status();
}

// NATS Streaming and its forks also print the version of the nats-server that they embed.
bool IsVersionOfStreaming(const std::string& printed) {
  return printed.starts_with("nats-streaming-server") ||
         printed.find(", nats-server: v") != std::string::npos;
}

// Refuses a program that says that it is the other kind of server.
Status CheckKindOfProgram(const std::string& target, const TargetFile& file) {
  const std::string printed = KnownVersionOf(file);
  const bool is_jetstream = IsJetstream(file);
  if (is_jetstream ? !printed.starts_with("nats-streaming-server")
                   : !printed.starts_with("nats-server"))
    return {};
  const auto kind = [](bool has_jetstream) {
    return has_jetstream ? "nats-server" : "NATS Streaming";
  };
  return {Code::kInvalid, file.program + " says that it is " + kind(!is_jetstream) +
                              ", but the target " + target + " is for " + kind(is_jetstream) +
                              "; give the program itself as the target"};
}

Status CheckOlderServer(const TargetFile& older) {
  const Status can = CanStart(older);
  if (!can.ok()) {
    return {Code::kIo,
            "the older server cannot be started: " + older.program + ": " + can.message()};
  }
  if (IsJetstream(older) && KnownVersionOf(older).starts_with("nats-streaming-server")) {
    return {Code::kInvalid, "the older server " + older.program +
                                " is NATS Streaming, but the target is a nats-server"};
  }
  if (IsJetstream(older)) return CheckJetstreamServer(older, /*always_starts=*/false);
  if (!VersionOf(older).starts_with("nats-server")) return {};
  return {Code::kInvalid, "the older server " + older.program +
                              " is a nats-server, but the target is a NATS Streaming server"};
}

// Also prepares the database, so that the processes of a run's jobs need not.
Status CheckSqlStore(const std::string& target, const DriverOptions& options,
                     const client::LoginSettings& login) {
  const auto driver = database::DriverNamed(options.store);
  const auto file = ProgramOf(target, options, login);
  if (!driver || !file.ok() || IsJetstream(file.value())) {
    return {Code::kInvalid, "--backend " + options.store +
                                " needs a NATS Streaming server program " +
                                "as the target: nats-streaming-server, reference or a target file"};
  }
  const Status prepared = DatabaseInstance::Prepare({*driver});
  return prepared.ok() ? prepared : Status(Code::kIo, prepared.message());
}

}  // namespace

bool IsTargetFile(const std::string& target) {
  if (SchemeOf(target) != nullptr) return false;
  return target.find('/') != std::string::npos || target.ends_with(".json");
}

std::string WithoutUrlLogin(const std::string& target) {
  const size_t login_end = target.rfind('@');
  if (login_end == std::string::npos) return target;
  size_t begin = target.starts_with(kAttachPrefix) ? kAttachPrefix.size() : 0;
  for (const std::string_view scheme : {"nats://", "tls://"}) {
    if (target.compare(begin, scheme.size(), scheme) == 0) begin += scheme.size();
  }
  return begin == 0 ? target : target.substr(0, begin) + target.substr(login_end + 1);
}

std::vector<TargetRow> Targets() {
  std::vector<TargetRow> targets = InprocTargets();
  for (const TargetRow& row : kPrograms) targets.push_back(row);
  for (const SchemeRow& row : kSchemes) targets.push_back(row.row);
  targets.push_back(
      {"FILE.json", "a server described by a target file (see docs/test-a-server.md)"});
  targets.push_back({"PROGRAM", "a build of nats-server or NATS Streaming, by its path"});
  return targets;
}

Result<std::unique_ptr<Driver>> MakeDriver(const std::string& target, const DriverOptions& options,
                                           const client::LoginSettings& login) {
  ATREST_TRY(SetupError());
  if (auto inproc = MakeInprocTarget(target, options)) return std::move(*inproc);
  for (const std::string& path : {TemporaryParent(), options.directory, options.hooks.directory}) {
    if (!path.empty()) ATREST_TRY(WatchDisk(path));
  }
  const std::string file = TargetFileOf(target, options);
  if (!options.fault.empty() && file.empty()) return NoFaults(target);
  DriverOptions resolved = options;
  resolved.directory = AsAbsolutePath(options.directory);
  if (const SchemeRow* const scheme = SchemeOf(target))
    return scheme->make(target.substr(std::string_view(scheme->prefix).size()), resolved, login);
  return file.empty() ? NoSuchTarget(target) : MakeFromFile(file, resolved, login);
}

Result<TargetFile> ProgramOf(const std::string& target, const DriverOptions& options,
                             const client::LoginSettings& login) {
  const std::string path = TargetFileOf(target, options);
  if (path.empty()) return Status(Code::kInvalid, "the target " + target + " is no server program");
  return ReadTargetFile(path, options, login);
}

bool IsProgram(const std::string& target, const DriverOptions& options) {
  const auto is_it = [&](const TargetRow& row) { return target == row.name; };
  if (SchemeOf(target) != nullptr || target.ends_with(".json") ||
      std::ranges::any_of(Targets(), is_it) || !CanRun(target).ok())
    return false;
  // On some file systems, every target file is executable.
  env::PosixFileSystem files;
  const auto json = input::ReadFile(files, target, limits::kSmallFileBytes);
  return !json.ok() || !ParseDerivedTargetFile(target, AsText(json.value()), options.targets).ok();
}

bool IsOtherThanReference(const DriverOptions& options) {
  if (options.server.empty()) return false;
  auto file = ProgramOf("reference", options);
  if (!file.ok() || !IsVersionOfStreaming(KnownVersionOf(file.value()))) return false;
  file.value().version.insert(file.value().version.end(), {"--seed", "1"});
  return !IsVersionOfStreaming(KnownVersionOf(file.value()));
}

Result<std::string> TargetOfProgram(const DriverOptions& options) {
  if (!options.hooks.start.empty())
    return Status(Code::kUnsupported, "a server behind a start hook cannot be asked what it is");
  const auto file = ProgramOf("nats-server", options);
  if (!file.ok()) return file.status();
  const std::string& program = file.value().program;
  if (const Status can = CanRun(program); !can.ok())
    return Status(Code::kInvalid, "the server " + program + " cannot be run: " + can.message());
  if (IsVersionOfStreaming(KnownVersionOf(file.value())))
    return std::string("nats-streaming-server");
  if (CheckJetstreamServer(file.value(), /*always_starts=*/false).ok())
    return std::string("nats-server");
  return Status(Code::kUnsupported,
                program + " answers neither as nats-server nor as NATS Streaming");
}

bool IsInProcess(const std::string& target) {
  return std::ranges::any_of(InprocTargets(), [&](const auto& row) { return target == row.name; });
}

// Scenarios on a server mostly wait for it. A target file or an attached server may have a port or
// a folder that cannot be shared, and targets in this process are done in a moment.
uint64_t DefaultJobs(const std::string& target) {
  constexpr uint64_t kJobsAProcessor = 12;
  const auto is_it = [&](const TargetRow& row) { return target == row.name; };
  return std::ranges::any_of(kPrograms, is_it) || target.starts_with("stdio:")
             ? std::min(kJobsAProcessor * Processors(), runner::kJobsMax)
             : 1;
}

Status CheckTarget(const std::string& target, const DriverOptions& options,
                   const client::LoginSettings& login, FirstStart first_start) {
  const std::string path = TargetFileOf(target, options);
  if (path.empty()) {
    const auto rows = Targets();
    const auto is_it = [&](const TargetRow& row) { return target == row.name; };
    const bool is_there = SchemeOf(target) != nullptr || std::ranges::any_of(rows, is_it);
    if (!is_there) return NoSuchTarget(target);
    if (target.starts_with(kAttachPrefix) && target != kAttachPrefix) {
      ATREST_TRY(AttachedAccess(target.substr(kAttachPrefix.size()), login).status());
    } else if (login != client::LoginSettings()) {
      return Status(Code::kInvalid, "--creds and the TLS options need a target that is a server");
    }
    return options.store.empty() ? Status() : CheckSqlStore(target, options, login);
  }
  const auto file = ReadTargetFile(path, options, login);
  if (!file.ok()) return Status(Code::kInvalid, file.status().message());
  if (!options.older_server.empty())
    ATREST_TRY(CheckOlderServer(WithProgram(file.value(), options.older_server)));
  const Status can = CanStart(file.value());
  if (can.ok()) ATREST_TRY(CheckKindOfProgram(target, file.value()));
  if (can.ok() && target == "reference" && IsOtherThanReference(options)) {
    return {Code::kInvalid, options.server +
                                " is not a build of atrest-server, which the target reference "
                                "needs; give the program itself as the target"};
  }
  if (can.ok() && !options.store.empty()) ATREST_TRY(CheckSqlStore(target, options, login));
  if (can.ok()) ATREST_TRY(CheckSecuredStart(file.value()));
  // Otherwise every scenario would blame the server for a mistake in how it is started.
  if (can.ok() && IsJetstream(file.value()) && first_start == FirstStart::kRequired)
    return CheckJetstreamServer(file.value(), path == target || !file.value().hooks.start.empty());
  if (can.ok()) return {};
  const char* const advice = options.server.empty() && path != target
                                 ? "; give the path of its program as the target"
                                 : "";
  return Status(Code::kInvalid, "the target " + target + " cannot be started: " +
                                    file.value().program + ": " + can.message() + advice);
}

}  // namespace atrest::driver
