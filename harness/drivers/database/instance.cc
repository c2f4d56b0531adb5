#include "harness/drivers/database/instance.h"

#include <chrono>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <utility>

#include "harness/drivers/process/process_guardian.h"
#include "reference/base/assign.h"

namespace atrest::driver {
namespace {

constexpr ChildProcess::Duration kDatabaseWaitMax(120'000);
constexpr ChildProcess::Duration kDatabaseKillMax(10'000);
constexpr size_t kDatabaseLogMax = size_t{64} << 20;
constexpr size_t kLogTailBytes = 600;

std::string TailOfLog(const std::string& log) {
  const size_t begin = log.size() > kLogTailBytes ? log.size() - kLogTailBytes : 0;
  return log.substr(begin, log.find_last_not_of('\n') + 1 - begin);
}

bool IsDatabaseName(const std::string& name) {
  return !name.empty() &&
         name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") == std::string::npos;
}

// The kernel's list of a thread's children is optional, so the parent of each process is read.
std::vector<pid_t> ProcessesStartedBy(pid_t parent) {
  std::vector<pid_t> children;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator("/proc", error)) {
    pid_t pid = 0;
    std::string rest;
    std::ifstream stat(entry.path() / "stat");
    if (!(stat >> pid) || !std::getline(stat, rest)) continue;
    const size_t name_end = rest.rfind(") ");
    if (name_end != std::string::npos && name_end + 4 < rest.size() &&
        std::strtol(rest.c_str() + name_end + 4, nullptr, 10) == parent)
      children.push_back(pid);
  }
  return children;
}

}  // namespace

DatabaseInstance::DatabaseInstance(DatabaseOptions options, DatabaseEngine engine,
                                   DatabaseFolder folder)
    : options_(std::move(options)), engine_(std::move(engine)), folder_(std::move(folder)) {}

DatabaseInstance::~DatabaseInstance() { Kill(); }

Result<std::unique_ptr<DatabaseInstance>> DatabaseInstance::Make(const DatabaseOptions& options) {
  ATREST_ASSIGN(DatabaseEngine engine, DatabaseEngine::Find(options.driver));
  ATREST_ASSIGN(DatabaseFolder folder, DatabaseFolder::Make());
  std::unique_ptr<DatabaseInstance> instance(
      new DatabaseInstance(options, std::move(engine), std::move(folder)));
  if (!options.password.empty()) {
    ATREST_ASSIGN(instance->port_, ReservedPort::Reserve());
  }
  return instance;
}

Result<std::shared_ptr<const DataImage>> DatabaseInstance::ImageFor(
    const DatabaseOptions& options) {
  static std::map<std::pair<database::Driver, std::string>, std::shared_ptr<const DataImage>> known;
  auto& image = known[{options.driver, options.password}];
  if (image) return image;
  ATREST_ASSIGN(const auto first, Make({options.driver, false, options.password}));
  ATREST_ASSIGN(DataImage made, first->Initialise());
  image = std::make_shared<const DataImage>(std::move(made));
  return image;
}

Status DatabaseInstance::Prepare(const DatabaseOptions& options) {
  return ImageFor(options).status();
}

Result<std::unique_ptr<DatabaseInstance>> DatabaseInstance::Start(const DatabaseOptions& options) {
  ATREST_ASSIGN(auto image, ImageFor(options));
  ATREST_ASSIGN(auto instance, Make(options));
  const auto& owner = instance->engine_.owner();
  instance->image_ = std::move(image);
  ATREST_TRY(instance->image_->Copy(instance->data_directory(), DataImage::Part::kMain, owner));
  ATREST_TRY(instance->folder_.GiveTo(owner));
  ATREST_TRY(instance->Restart());
  return instance;
}

Status DatabaseInstance::Run(const std::vector<std::string>& command) {
  ATREST_ASSIGN(const auto child, ChildProcess::Start(engine_.CommandOf(command)));
  if (child->WaitFor(kDatabaseWaitMax) == ProcessEnd{0, {}}) return {};
  const ChildProcess::Output output = child->TakeOutput();
  return {Code::kIo, command.front() + " failed: " + TailOfLog(output.out + output.err)};
}

Result<DataImage> DatabaseInstance::Initialise() {
  const bool has_account = !options_.password.empty();
  ATREST_TRY(DataImage().Copy(data_directory(), DataImage::Part::kMain, engine_.owner()));
  ATREST_TRY(folder_.GiveTo(engine_.owner()));
  const auto command = engine_.InitialiseCommand(folder_.path(), has_account);
  if (!command.empty()) ATREST_TRY(Run(command));
  ATREST_TRY(Restart());
  for (const auto& [name, statement] : engine_.SetupStatements(options_.password)) {
    ATREST_ASSIGN(const auto session, Connect(name));
    ATREST_TRY(session->ExecuteScript(statement));
  }
  ATREST_TRY(CreateTables(kDefaultDatabase));
  ATREST_TRY(Stop());
  return DataImage::Capture(data_directory(), engine_.deferred_prefix());
}

std::string DatabaseInstance::socket() const { return engine_.SocketIn(folder_.path()); }

uint16_t DatabaseInstance::port() const {
  return port_.number() != 0 ? port_.number() : engine_.default_port();
}

std::string DatabaseInstance::Source(const std::string& name) const {
  return engine_.Source(folder_.path(), port(), name);
}

Result<std::unique_ptr<database::Connection>> DatabaseInstance::Connect(
    const std::string& name) const {
  ATREST_ASSIGN(const auto source, database::ParseDataSource(driver(), Source(name)));
  return database::Connect(source, {kDatabaseWaitMax.count(), kDatabaseWaitMax.count()});
}

Status DatabaseInstance::CreateTables(const std::string& name) const {
  ATREST_ASSIGN(const auto session, Connect(name));
  return session->ExecuteScript(engine_.Schema());
}

Status DatabaseInstance::CreateDatabase(const std::string& name, Tables tables) {
  if (!IsDatabaseName(name)) return {Code::kInvalid, "\"" + name + "\" is not a database name"};
  if (!std::exchange(has_template_, true))
    ATREST_TRY(image_->Copy(data_directory(), DataImage::Part::kDeferred, engine_.owner()));
  ATREST_ASSIGN(const auto session, Connect());
  ATREST_TRY(session->ExecuteScript(engine_.CreateDatabaseStatement(name)));
  return tables == Tables::kOfStreaming ? CreateTables(name) : Status();
}

Status DatabaseInstance::Restart() {
  if (IsRunning()) return {};
  Kill();
  auto command = engine_.ServerCommand(
      {folder_.path(), port(), !options_.password.empty(), options_.has_default_tuning});
  command.insert(command.end(), options_.arguments.begin(), options_.arguments.end());
  const size_t begin = log_.size();
  ATREST_ASSIGN(server_, ChildProcess::Start(engine_.CommandOf(command)));
  const auto until = std::chrono::steady_clock::now() + kDatabaseWaitMax;
  for (bool runs = true; runs && std::chrono::steady_clock::now() < until;) {
    server_->WaitForOutput(kDatabaseKillMax);
    runs = IsRunning();
    if (runs && Log().find(engine_.ready_line(), begin) != std::string::npos) {
      engine_.ReleaseSharedMemory(data_directory());
      return {};
    }
  }
  Kill();
  return {Code::kIo, engine_.name() + " does not start: " + TailOfLog(log_.substr(begin))};
}

Status DatabaseInstance::Stop() {
  if (!server_) return {};
  Thaw();
  server_->Signal(engine_.stop_signal());
  const bool has_stopped = server_->WaitFor(kDatabaseWaitMax) == ProcessEnd{0, {}};
  Kill();
  if (has_stopped) return {};
  return {Code::kIo, engine_.name() + " did not shut down cleanly: " + TailOfLog(log_)};
}

void DatabaseInstance::Kill() {
  if (!server_) return;
  Thaw();
  server_->Signal(engine_.kill_signal());
  (void)server_->WaitFor(kDatabaseKillMax);
  server_->Kill();
  (void)Log();
  server_.reset();
}

// Each child of PostgreSQL leads a process group. A suspended one would not notice that its parent
// has died, so the guardian has to know of it.
void DatabaseInstance::Freeze() {
  if (!IsRunning() || !frozen_.empty()) return;
  server_->Signal(SIGSTOP);
  frozen_ = ProcessesStartedBy(server_->pid());
  for (const pid_t child : frozen_) {
    Guard(child);
    ::kill(child, SIGSTOP);
  }
  frozen_.push_back(server_->pid());
}

// The server comes last, because it reaps its children and so frees their IDs.
void DatabaseInstance::Thaw() {
  for (const pid_t process : std::exchange(frozen_, {})) {
    if (process != server_->pid()) Unguard(process);
    ::kill(process, SIGCONT);
  }
}

const std::string& DatabaseInstance::Log() {
  if (!server_) return log_;
  const ChildProcess::Output output = server_->TakeOutput();
  if (log_.size() < kDatabaseLogMax) log_ += output.err + output.out;
  return log_;
}

Result<std::vector<WrittenFile>> DatabaseInstance::WrittenFiles() const {
  return image_->Differences(data_directory());
}

}  // namespace atrest::driver
