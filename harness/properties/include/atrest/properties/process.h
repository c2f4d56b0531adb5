// Runs a program within a time limit, and leaves no process or temporary file behind.
#pragma once

// With std::filesystem, Boost.Process needs no compiled library.
#ifndef BOOST_PROCESS_USE_STD_FS
#define BOOST_PROCESS_USE_STD_FS
#endif

#include <sys/prctl.h>

#include <boost/process.hpp>
#include <boost/process/extend.hpp>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <string>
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
    namespace bp = boost::process;
    const auto prepare = [this](auto& /*executor*/) {
      ::prctl(PR_SET_PDEATHSIG, SIGTERM);
      ::pthread_sigmask(SIG_UNBLOCK, &deferred_, nullptr);
    };
    bp::child child(command, (bp::std_in < bp::null), (bp::std_out > bp::null),
                    (bp::std_err > *this / "errors"), bp::extend::on_exec_setup = prepare);
    if (Await(child, limit)) return true;
    // On SIGTERM, atrest ends its servers. If it does not exit, the child's destructor kills it.
    ::kill(child.id(), SIGTERM);
    Await(child, std::chrono::seconds(30));
    return false;
  }

 private:
  // Boost's own wait_for is deprecated as unreliable, and replaces the handler of SIGCHLD.
  bool Await(boost::process::child& child, std::chrono::milliseconds limit) {
    const auto deadline = std::chrono::steady_clock::now() + limit;
    const timespec pause = {0, 5'000'000};
    while (child.running()) {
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
