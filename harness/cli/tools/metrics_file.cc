#include "harness/cli/tools/metrics_file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <map>

#include "harness/cli/command.h"
#include "harness/tools/audit/report/formats.h"
#include "harness/tools/tasks/new_store.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

constexpr int kEndingSignals[] = {SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGPIPE, SIGABRT, SIGXCPU};

class MetricsFile {
 public:
  // ARGUMENTS begin with the name of the command.
  explicit MetricsFile(const std::vector<std::string>& arguments);
  MetricsFile(const MetricsFile&) = delete;
  MetricsFile& operator=(const MetricsFile&) = delete;
  ~MetricsFile();

  void Write(const audit::Report& report);

 private:
  static void OnSignal(int signal);
  // These two may be called in a signal handler.
  int CreateTemporary() const;
  bool Replace(const std::string& text) const;

  std::string path_;
  std::string temporary_;
  std::string name_;
  std::string error_text_;
  std::map<int, struct sigaction> previous_actions_;
};

// The file that still holds the answer of an earlier run, if any.
std::atomic<MetricsFile*> pending_metrics_file = nullptr;

struct AuditWords {
  std::string metrics = {};
  std::vector<std::string> others = {};  // They include the sources.
};

AuditWords ScanAuditWords(const std::vector<std::string>& arguments) {
  AuditWords words;
  for (size_t i = 1; i < arguments.size() && arguments[i] != "--"; ++i) {
    const std::string& word = arguments[i];
    const size_t equals = word.starts_with("--") ? word.find('=') : std::string::npos;
    const std::string option =
        equals == std::string::npos ? arguments[i - 1] : word.substr(0, equals);
    if (equals == std::string::npos && word.starts_with('-')) continue;
    const std::string value = equals == std::string::npos ? word : word.substr(equals + 1);
    if (option == "--prometheus") {
      words.metrics = value;
    } else if (option != "--exclude") {
      words.others.push_back(value);
    }
  }
  return words;
}

bool HoldsAuditMetrics(const std::string& path) {
  std::string line;
  constexpr std::string_view kBeginning = "# HELP atrest_audit_";
  line.resize(kBeginning.size());
  std::ifstream(path).read(line.data(), static_cast<std::streamsize>(line.size()));
  return line == kBeginning;
}

// The metrics must not replace a key, a configuration or a device.
std::string ReplaceablePath(const std::string& given) {
  namespace fs = std::filesystem;
  std::error_code error;
  const fs::path resolved = fs::weakly_canonical(given, error);
  const fs::path path = error ? fs::path(given) : resolved;
  const fs::file_status status = fs::symlink_status(path, error);
  if (!fs::exists(status) ||
      (fs::is_regular_file(status) &&
       (given.ends_with(".prom") || fs::is_empty(path, error) || HoldsAuditMetrics(path))))
    return path;
  throw CommandError{ExitCode::kUsage,
                     given + " exists and is not a file of metrics, so it is not replaced"};
}

// A directory that cannot be listed is left to the audit, which reports it.
Status CheckIsOutsideSources(const std::string& path, const std::vector<std::string>& words) {
  for (const std::string& word : words) {
    std::error_code error;
    if (!std::filesystem::is_directory(word, error)) continue;
    const Status status = tasks::CheckIsOutside(path, word);
    if (status.code() == Code::kInvalid) return status;
  }
  return Status();
}

MetricsFile::MetricsFile(const std::vector<std::string>& arguments) {
  const AuditWords words = ScanAuditWords(arguments);
  if (words.metrics.empty()) return;
  path_ = ReplaceablePath(words.metrics);
  // The collector reads only the files whose names end in ".prom".
  temporary_ = path_ + "." + std::to_string(::getpid()) + ".tmp";
  name_ = std::filesystem::path(words.metrics).stem();
  error_text_ = audit::MetricsOfError(name_, env::SystemClock().NowNs());
  Status usable = CheckIsOutsideSources(path_, words.others);
  if (usable.ok()) {
    const int probe = CreateTemporary();
    if (probe < 0) usable = {Code::kIo, "cannot write " + path_ + ": " + std::strerror(errno)};
    if (probe >= 0) ::close(probe);
    ::unlink(temporary_.c_str());
  }
  if (!usable.ok() && HoldsAuditMetrics(path_)) Replace(error_text_);
  Must(usable);
  pending_metrics_file = this;
  struct sigaction action = {};
  action.sa_handler = OnSignal;
  ::sigfillset(&action.sa_mask);
  for (const int signal : kEndingSignals) {
    ::sigaction(signal, nullptr, &previous_actions_[signal]);
    if (previous_actions_[signal].sa_handler == SIG_DFL) ::sigaction(signal, &action, nullptr);
  }
}

MetricsFile::~MetricsFile() {
  if (pending_metrics_file == this) Replace(error_text_);
  pending_metrics_file = nullptr;
  for (const auto& [signal, action] : previous_actions_) ::sigaction(signal, &action, nullptr);
}

void MetricsFile::Write(const audit::Report& report) {
  if (!Replace(AsMetrics(report, name_)))
    throw CommandError{ExitCode::kHarnessFailed, "cannot write " + path_};
  pending_metrics_file = nullptr;
}

void MetricsFile::OnSignal(int signal) {
  if (const MetricsFile* file = pending_metrics_file) file->Replace(file->error_text_);
  ::signal(signal, SIG_DFL);
  sigset_t only;
  ::sigemptyset(&only);
  ::sigaddset(&only, signal);
  ::pthread_sigmask(SIG_UNBLOCK, &only, nullptr);
  ::raise(signal);
  // The first process of a container survives a signal for which it has no handler.
  constexpr int kShellSignalBase = 128;
  ::_exit(kShellSignalBase + signal);
}

int MetricsFile::CreateTemporary() const {
  ::unlink(temporary_.c_str());
  return ::open(temporary_.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, S_IRUSR | S_IWUSR);
}

// If the file cannot be written, as on a full disk, its old answer is at least removed.
bool MetricsFile::Replace(const std::string& text) const {
  constexpr mode_t kReadableByAll = 0644;  // The collector runs as another user.
  const int file = CreateTemporary();
  const bool is_written =
      file >= 0 && ::write(file, text.data(), text.size()) == static_cast<ssize_t>(text.size()) &&
      ::fchmod(file, kReadableByAll) == 0 && ::fsync(file) == 0;
  if (file >= 0) ::close(file);
  if (is_written && ::rename(temporary_.c_str(), path_.c_str()) == 0) return true;
  ::unlink(temporary_.c_str());
  if (::unlink(path_.c_str()) != 0) {
    const int old = ::open(path_.c_str(), O_WRONLY | O_TRUNC | O_NOFOLLOW | O_CLOEXEC);
    if (old >= 0) ::close(old);
  }
  return false;
}

}  // namespace

void WriteMetrics(const audit::Report& report) {
  if (MetricsFile* file = pending_metrics_file) file->Write(report);
}

int WithMetricsFile(int argc, char** argv, int (*run)(int argc, char** argv)) {
  if (argc < 2 || std::string_view(argv[1]) != "audit") return run(argc, argv);
  MetricsFile file({argv + 1, argv + argc});
  const int code = run(argc, argv);
  // A run that succeeds without an answer has only printed the help.
  if (code == 0) pending_metrics_file = nullptr;
  return code;
}

}  // namespace atrest::cli
