#include "harness/drivers/process/launcher.h"

// This avoids Boost.Filesystem. From Boost 1.86 on, Boost.Process has a compiled library of its
// own, which cmake/packages.cmake links.
#define BOOST_PROCESS_USE_STD_FS

// In that mode, Boost.Process 1.81 uses these two headers without including them.
#include <boost/optional.hpp>
#include <boost/type_traits.hpp>
// The remaining headers must follow them.
#include <sys/socket.h>
#include <sys/stat.h>

#include <boost/asio/io_context.hpp>
#include <boost/process/v2/posix/vfork_launcher.hpp>
#include <boost/process/v2/process.hpp>
#include <boost/process/v2/stdio.hpp>
#include <csignal>
#include <cstdlib>
#include <thread>

#include "harness/drivers/process/call_filter.h"
#include "harness/drivers/process/descriptor.h"
#include "harness/drivers/process/open_descriptors.h"
#include "harness/drivers/process/process_guardian.h"
#include "reference/base/assign.h"

namespace atrest::driver {
namespace {

namespace bp = boost::process::v2;
using descriptor::ErrnoStatus;
using descriptor::Fd;
using descriptor::MakePipe;
using descriptor::Pipe;

// A run starts thousands of servers, and vfork, unlike fork, copies no page tables. The thread
// sanitizer keeps signal handlers in its own memory, which a child of vfork would reset. The static
// analyzer rejects any work in a child of vfork, including the library's own.
#if defined(__SANITIZE_THREAD__) || defined(__clang_analyzer__)
using BoostLauncher = bp::posix::default_launcher;
#else
using BoostLauncher = bp::posix::vfork_launcher;
#endif

constexpr int kExecFailed = 127;

// Pipes transfer values of this size atomically.
void SendInt(int fd, int value) {
  [[maybe_unused]] const ssize_t written = ::write(fd, &value, sizeof value);
}

// Returns 0 at the end of the pipe.
int ReceiveInt(int fd) {
  int value = 0;
  ssize_t size = -1;
  do {
    size = ::read(fd, &value, sizeof value);
  } while (size < 0 && errno == EINTR);
  return size == sizeof value ? value : 0;
}

std::vector<const char*> NullTerminated(const std::vector<std::string>& texts) {
  std::vector<const char*> pointers;
  pointers.reserve(texts.size() + 1);
  for (const std::string& text : texts) pointers.push_back(text.c_str());
  pointers.push_back(nullptr);
  return pointers;
}

// The library closes every descriptor that is not on its list. A user may have opened some for the
// child, as a shell does for `--config <(command)`. Our own descriptors have FD_CLOEXEC, except
// for the sockets of the client library, which the child must not keep open for another thread.
void AddInheritedDescriptors(std::vector<int>& kept) {
  for (const int fd : OpenDescriptors()) {
    const bool is_socket = ::isfdtype(fd, S_IFSOCK) == 1;
    if (fd > STDERR_FILENO && ::fcntl(fd, F_GETFD) == 0 && !is_socket) kept.push_back(fd);
  }
}

// Holds the child before exec while a callback runs. The launching thread is suspended until exec,
// so the callback needs a thread of its own.
class ExecGate {
 public:
  ExecGate(Pipe arrival, Pipe release, const std::function<void(pid_t)>& callback)
      : arrival_(std::move(arrival)), release_(std::move(release)), thread_([this, &callback] {
          const pid_t child = ReceiveInt(arrival_.read.get());
          if (child > 0) callback(child);
          SendInt(release_.write.get(), 1);
        }) {}
  ~ExecGate() {
    SendInt(arrival_.write.get(), 0);  // This ends the thread if no child has arrived.
    thread_.join();
  }

  // Called in the child.
  void Pass() const {
    SendInt(arrival_.write.get(), ::getpid());
    ReceiveInt(release_.read.get());
  }

 private:
  const Pipe arrival_;
  const Pipe release_;
  std::thread thread_;
};

// The next two types are initializers in the sense of Boost.Process. Their on_exec_* hooks run in
// the child, where only system calls are safe: the memory is shared with the parent's threads.

struct ChildSetup {
  const char* const* environment;
  const std::optional<rlimit>& address_limit;
  const std::optional<ExecGate>& gate;
  bool is_filtered;
  bool is_for_crashes;
  pid_t parent = ::getpid();

  bp::error_code on_setup(auto& launcher, const auto& /*file*/, auto& /*arguments*/) const {
    launcher.env = environment;
    return {};
  }

  bp::error_code on_exec_setup(auto& /*launcher*/, const auto& /*file*/,
                               auto& /*arguments*/) const {
    ::setpgid(0, 0);
    DieWithTheParent();
    if (::getppid() != parent) ::_exit(kExecFailed);
    // The child registers itself, because the parent might die before it could do so.
    Guard(::getpid());
    for (int signal = 1; signal < NSIG; ++signal) ::signal(signal, SIG_DFL);
    sigset_t none;
    ::sigemptyset(&none);
    ::sigprocmask(SIG_SETMASK, &none, nullptr);
    if (address_limit) ::setrlimit(RLIMIT_AS, &*address_limit);
    if (gate) gate->Pass();
    if (is_filtered && InstallCallFilter(is_for_crashes) != 0)
      return {errno, boost::system::system_category()};
    return {};
  }
};

// Sends the errno of a failed exec through a pipe. The library passes it through shared memory,
// which loses it where vfork is emulated by fork, as under QEMU and Valgrind.
struct ExecErrorReport {
  int fd;

  bp::error_code on_setup(auto& launcher, const auto& /*file*/, auto& /*arguments*/) const {
    launcher.fd_whitelist.push_back(fd);
    return {};
  }

  // If this returned, Boost 1.81 would call exit() and run the parent's destructors. The hook must
  // be variadic: the library detects it with five arguments, but calls it with four.
  void on_exec_error(const auto&... /*ignored*/) const {
    SendInt(fd, errno);
    ::_exit(kExecFailed);
  }
};

// Keeps the parent's signal handlers from running in the child, which resets them.
class AllSignalsBlocked {
 public:
  AllSignalsBlocked() {
    sigset_t all;
    ::sigfillset(&all);
    ::pthread_sigmask(SIG_SETMASK, &all, &before_);
  }
  ~AllSignalsBlocked() { ::pthread_sigmask(SIG_SETMASK, &before_, nullptr); }
  AllSignalsBlocked(const AllSignalsBlocked&) = delete;
  AllSignalsBlocked& operator=(const AllSignalsBlocked&) = delete;

 private:
  sigset_t before_{};
};

Result<pid_t> RunLauncher(const LaunchOptions& options, int in, int report,
                          const std::optional<ExecGate>& gate) {
  std::vector<const char*> arguments = NullTerminated(options.arguments);
  const std::vector<const char*> environment = NullTerminated(options.environment);
  BoostLauncher launcher;
  AddInheritedDescriptors(launcher.fd_whitelist);
  bp::error_code error;
  try {
    // A new context has no reactor yet that the library would rebuild in the child.
    boost::asio::io_context context;
    const AllSignalsBlocked blocked;
    launcher(context.get_executor(), error, options.file, arguments.data(),
             ChildSetup{environment.data(), options.address_limit, gate, options.is_filtered,
                        options.is_for_crashes},
             bp::process_stdio{in, options.out, options.err}, ExecErrorReport{report})
        .detach();
  } catch (const bp::system_error& thrown) {
    // Without pidfd_open, the library cannot make a handle for the child that it has started. The
    // handle is not needed. Its alternative, a handler for SIGCHLD, would affect the whole program.
    error = thrown.code();
  }
  if (launcher.pid < 0) return ErrnoStatus("fork", error.value());
  return launcher.pid;
}

}  // namespace

Result<Launched> Launch(const LaunchOptions& options) {
  const Fd null(options.in < 0 ? ::open("/dev/null", O_RDONLY | O_CLOEXEC) : -1);
  const int in = options.in < 0 ? null.get() : options.in;
  if (in < 0) return ErrnoStatus("/dev/null");
  ATREST_ASSIGN(Pipe report, MakePipe());
  std::optional<ExecGate> gate;
  if (options.before_exec) {
    ATREST_ASSIGN(Pipe arrival, MakePipe());
    ATREST_ASSIGN(Pipe release, MakePipe());
    gate.emplace(std::move(arrival), std::move(release), options.before_exec);
  }
  ATREST_ASSIGN(const pid_t pid, RunLauncher(options, in, report.write.get(), gate));
  report.write.Close();
  const int error = ReceiveInt(report.read.get());
  return Launched{pid, error == 0 ? Status() : ErrnoStatus(options.arguments.front(), error)};
}

}  // namespace atrest::driver
