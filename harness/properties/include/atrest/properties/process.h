// Runs a program within a time limit, and leaves no process or temporary file behind.
// Unlike the programs, it does not use Boost.Process. This header is compiled in a user's project,
// which would then need Boost 1.81 or later, and from 1.86 on its compiled library. Projects for
// earlier releases have neither, and on Debian 12 that Boost conflicts with the default one.
// Errors: std::system_error.
#pragma once

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <string>
#include <system_error>
#include <vector>

namespace atrest::properties::internal {

// A temporary directory. Signals that would end the test are deferred until it has been removed.
class Workspace {
 public:
  Workspace() : path_(std::filesystem::temp_directory_path() / "atrest-property-XXXXXX") {
    if (::mkdtemp(path_.data()) == nullptr)
      throw std::system_error(errno, std::generic_category(), path_);
    ::sigemptyset(&deferred_);
    for (const int signal : {SIGHUP, SIGINT, SIGTERM}) {
      struct sigaction action = {};
      ::sigaction(signal, nullptr, &action);
      if (action.sa_handler == SIG_DFL) ::sigaddset(&deferred_, signal);
    }
    ::pthread_sigmask(SIG_BLOCK, &deferred_, &before_);
  }
  ~Workspace() {
    std::error_code ignored;
    std::filesystem::remove_all(path_, ignored);
    ::pthread_sigmask(SIG_SETMASK, &before_, nullptr);
    if (signal_ > 0) ::raise(signal_);
  }
  Workspace(const Workspace&) = delete;
  Workspace& operator=(const Workspace&) = delete;

  std::string operator/(const std::string& name) const { return path_ + "/" + name; }

  // Returns false if the program had to be ended. Its standard error goes to the file "errors".
  bool Execute(const std::vector<std::string>& command, std::chrono::milliseconds limit) {
    const pid_t child = Launch(command);
    if (Await(child, limit)) return true;
    ::kill(child, SIGTERM);  // atrest then ends its servers.
    if (Await(child, std::chrono::seconds(30))) return false;
    ::kill(child, SIGKILL);
    ::waitpid(child, nullptr, 0);
    return false;
  }

 private:
  pid_t Launch(std::vector<std::string> command) const {
    if (::access(command.front().c_str(), X_OK) != 0)
      throw std::system_error(errno, std::generic_category(), command.front());
    std::vector<char*> arguments;
    arguments.reserve(command.size() + 1);
    for (std::string& word : command) arguments.push_back(word.data());
    arguments.push_back(nullptr);
    const std::string errors = *this / "errors";
    const pid_t parent = ::getpid();
    const pid_t child = ::fork();
    if (child < 0) throw std::system_error(errno, std::generic_category(), "fork");
    if (child > 0) return child;
    // The test may have other threads, so the child makes only system calls.
    ::prctl(PR_SET_PDEATHSIG, SIGTERM);
    ::sigprocmask(SIG_UNBLOCK, &deferred_, nullptr);
    const bool is_ready = ::getppid() == parent && Redirect(STDIN_FILENO, "/dev/null", O_RDONLY) &&
                          Redirect(STDOUT_FILENO, "/dev/null", O_WRONLY) &&
                          Redirect(STDERR_FILENO, errors.c_str(), O_WRONLY | O_CREAT | O_TRUNC);
    if (is_ready) ::execv(arguments.front(), arguments.data());
    ::_exit(127);
  }

  static bool Redirect(int fd, const char* path, int flags) {
    const int opened = ::open(path, flags, 0600);
    return opened == fd || (opened >= 0 && ::dup2(opened, fd) == fd && ::close(opened) == 0);
  }

  bool Await(pid_t child, std::chrono::milliseconds limit) {
    const auto deadline = std::chrono::steady_clock::now() + limit;
    const timespec pause = {0, 5'000'000};
    while (::waitpid(child, nullptr, WNOHANG) == 0) {
      const int signal = ::sigtimedwait(&deferred_, nullptr, &pause);
      if (signal > 0) signal_ = signal;
      if (signal > 0 || std::chrono::steady_clock::now() > deadline) return false;
    }
    return true;
  }

  std::string path_;
  sigset_t deferred_{}, before_{};
  int signal_ = 0;
};

}  // namespace atrest::properties::internal
