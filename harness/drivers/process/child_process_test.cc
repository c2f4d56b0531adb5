#include "harness/drivers/process/child_process.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <fstream>
#include <functional>
#include <string>
#include <thread>
#include <vector>

namespace atrest::driver {
namespace {

using Duration = ChildProcess::Duration;
constexpr Duration kLong(30'000);

std::unique_ptr<ChildProcess> Shell(const std::string& script) {
  auto child = ChildProcess::Start({"sh", {"-c", script}, EnvironmentWithout({})});
  EXPECT_TRUE(child.ok()) << child.status().message();
  return std::move(child).value();
}

// What CHILD wrote until TEXT stood in it.
std::string OutputUntil(ChildProcess& child, const std::string& text) {
  std::string out;
  while (out.find(text) == std::string::npos) {
    child.WaitForOutput(kLong);
    const auto more = child.TakeOutput().out;
    if (more.empty() && child.WaitFor(Duration(0))) break;
    out += more;
  }
  return out;
}

// A zombie is dead: who reaps it, and when, is not our business.
bool IsAlive(pid_t pid) {
  std::ifstream stat("/proc/" + std::to_string(pid) + "/stat");
  std::string number;
  std::string name;
  char state = 'Z';
  stat >> number >> name >> state;
  return state != 'Z';
}

// A kill takes effect a moment after the call.
bool Dies(pid_t pid) {
  for (int i = 0; i < 5000 && IsAlive(pid); ++i) ::usleep(1000);
  return !IsAlive(pid);
}

TEST(ChildProcessTest, TellsHowAChildEnded) {
  EXPECT_EQ(Describe(Shell("exit 0")->WaitFor(kLong).value()), "exit 0");
  EXPECT_EQ(Describe(Shell("exit 3")->WaitFor(kLong).value()), "exit 3");
  EXPECT_EQ(Describe(Shell("kill -ABRT $$")->WaitFor(kLong).value()), "signal 6");
}

TEST(ChildProcessTest, AProgramThatIsNotThereIsAnError) {
  const auto child = ChildProcess::Start({"/nonexistent/program", {}, {}});
  EXPECT_EQ(child.status().message(), "/nonexistent/program: No such file or directory");
  EXPECT_EQ(ChildProcess::Start({"no-such-program-anywhere", {}, {}}).status().code(), Code::kIo);
}

TEST(ChildProcessTest, AFailedExecLeavesNoChildBehind) {
  const auto children = [] {
    std::string list;
    std::getline(std::ifstream("/proc/thread-self/children"), list);
    return list;
  };
  Shell("exit 0");  // This starts the guardian, which stays.
  const std::string before = children();
  // The list exists only in kernels that were built with CONFIG_PROC_CHILDREN.
  if (before.empty()) GTEST_SKIP() << "this kernel does not list the children of a thread";
  EXPECT_EQ(ChildProcess::Start({"/dev/null", {}, {}}).status().message(),
            "/dev/null: Permission denied");
  EXPECT_EQ(children(), before);
}

TEST(ChildProcessTest, TheProgramIsCalledByTheNameThatWasGiven) {
  EXPECT_EQ(OutputUntil(*Shell("echo $0"), "\n"), "sh\n");
}

TEST(ChildProcessTest, InheritsTheDescriptorsThatAShellWouldPassOn) {
  const int own = ::open("/dev/null", O_RDONLY | O_CLOEXEC);
  const int passed = ::fcntl(own, F_DUPFD, 200);
  const int closed = ::fcntl(own, F_DUPFD_CLOEXEC, 100);
  ASSERT_GE(passed, 200);
  ASSERT_GE(closed, 100);
  const std::string open = OutputUntil(*Shell("ls /proc/$$/fd; echo end"), "end\n");
  for (const int fd : {own, passed, closed}) ::close(fd);
  EXPECT_NE(open.find("\n" + std::to_string(passed) + "\n"), std::string::npos) << open;
  EXPECT_EQ(open.find("\n" + std::to_string(closed) + "\n"), std::string::npos) << open;
}

TEST(ChildProcessTest, SeveralThreadsStartChildrenAtOnce) {
  const auto start_children = [](int code) {
    const std::string script = "exit " + std::to_string(code);
    for (int i = 0; i < 10; ++i) {
      EXPECT_EQ(Shell(script)->WaitFor(kLong), (ProcessEnd{code, {}}));
      EXPECT_FALSE(ChildProcess::Start({"/nonexistent/program", {}, {}}).ok());
    }
  };
  const std::jthread first(start_children, 1);
  const std::jthread second(start_children, 2);
  start_children(3);
}

TEST(ChildProcessTest, KeepsTheStreamsApartAndWhatWasWrittenBeforeTheEnd) {
  const auto child = Shell("echo out; echo err >&2; echo more");
  child->WaitFor(kLong);
  const auto output = child->TakeOutput();
  EXPECT_EQ(output.out, "out\nmore\n");
  EXPECT_EQ(output.err, "err\n");
  EXPECT_EQ(child->TakeOutput().out, "");
}

TEST(ChildProcessTest, HasTheEnvironmentItIsGivenAndNothingOnItsInput) {
  const auto child =
      ChildProcess::Start({"/bin/sh", {"-c", "cat; echo $A:$HOME"}, {"A=b"}}).value();
  child->WaitFor(kLong);
  EXPECT_EQ(child->TakeOutput().out, "b:\n");
}

TEST(ChildProcessTest, OneThatIgnoresTheSignalIsKilled) {
  const auto child = Shell("trap '' TERM; echo ready; while :; do sleep 1; done");
  EXPECT_EQ(OutputUntil(*child, "ready"), "ready\n");
  child->Signal(SIGTERM);
  EXPECT_EQ(child->WaitFor(Duration(50)), std::nullopt);
  EXPECT_EQ(Describe(child->Kill()), "signal 9");
  EXPECT_EQ(Describe(child->Kill()), "signal 9");  // once more changes nothing
}

TEST(ChildProcessTest, EndlessOutputNeitherBlocksNorGrows) {
  const auto child = Shell("yes atrest & yes atrest >&2");
  size_t taken = 0;
  while (taken < 2 * ChildProcess::kOutputMax) {
    child->WaitForOutput(kLong);
    const auto output = child->TakeOutput();
    EXPECT_LE(output.out.size(), ChildProcess::kOutputMax);
    EXPECT_LE(output.err.size(), ChildProcess::kOutputMax);
    taken += output.out.size() + output.err.size();
  }
  EXPECT_EQ(Describe(child->Kill()), "signal 9");
}

TEST(ChildProcessTest, GrandchildrenGoWithTheGroup) {
  auto child = Shell("sleep 1000 & echo $!; wait");
  const pid_t grandchild = std::stoi(OutputUntil(*child, "\n"));
  EXPECT_TRUE(IsAlive(grandchild));
  EXPECT_NE(::getpgid(child->pid()), ::getpgid(0));
  child.reset();
  EXPECT_TRUE(Dies(grandchild));
}

// In a process of its own that ends as SIGNAL makes it: starts a child that starts another, and
// prints the number of both.
[[noreturn]] void StartAndDie(int signal, int report) {
  const auto child = Shell("trap '' TERM INT; sleep 1000 & echo $$ $!; wait");
  const std::string pids = OutputUntil(*child, "\n");
  if (::write(report, pids.data(), pids.size()) < 0) ::_exit(1);
  ::signal(signal, SIG_DFL);
  ::raise(signal);
  ::_exit(1);
}

class OrphanTest : public testing::TestWithParam<int> {};

TEST_P(OrphanTest, NothingOutlivesUs) {
  int ends[2];
  ASSERT_EQ(::pipe(ends), 0);
  const pid_t harness = ::fork();
  if (harness == 0) {
    ::close(ends[0]);
    StartAndDie(GetParam(), ends[1]);
  }
  ::close(ends[1]);
  char pids[64] = {};
  ASSERT_GT(::read(ends[0], pids, sizeof pids - 1), 0);
  ::close(ends[0]);
  int status = 0;
  ASSERT_EQ(::waitpid(harness, &status, 0), harness);
  EXPECT_TRUE(WIFSIGNALED(status));
  int child = 0;
  int grandchild = 0;
  ASSERT_EQ(std::sscanf(pids, "%d %d", &child, &grandchild), 2);
  EXPECT_TRUE(Dies(child));
  EXPECT_TRUE(Dies(grandchild));
}

INSTANTIATE_TEST_SUITE_P(Signals, OrphanTest, testing::Values(SIGKILL, SIGINT, SIGABRT));

std::unique_ptr<ChildProcess> ShellWithInput(const std::string& script) {
  ChildProcess::Command command{"sh", {"-c", script}, EnvironmentWithout({})};
  command.has_input = true;
  auto child = ChildProcess::Start(command);
  EXPECT_TRUE(child.ok()) << child.status().message();
  return std::move(child).value();
}

TEST(ChildProcessTest, ReadsWhatItIsGivenUntilItsInputIsClosed) {
  const auto child = ShellWithInput("cat; echo end");
  const std::string much(1u << 20, 'x');  // more than a pipe holds
  EXPECT_TRUE(child->Write(much, kLong).ok());
  child->CloseInput();
  EXPECT_EQ(OutputUntil(*child, "end\n"), much + "end\n");
}

TEST(ChildProcessTest, OneThatDoesNotReadIsAnErrorAndNoSignal) {
  const std::string much(1u << 20, 'x');
  EXPECT_EQ(ShellWithInput("sleep 600")->Write(much, Duration(1)).message(),
            "it does not read its input");
  const auto ended = ShellWithInput("exit 0");
  ended->WaitFor(kLong);
  EXPECT_EQ(ended->Write(much, kLong).message(), "its input: Broken pipe");
}

TEST(ChildProcessTest, AnOutputThatIsClosedIsSeenWhileTheChildRunsOn) {
  const auto child = ShellWithInput("echo last; exec >&-; cat >&2");
  EXPECT_EQ(OutputUntil(*child, "last\n"), "last\n");
  for (int i = 0; i < 5000 && !child->HasClosedOutput(); ++i) ::usleep(1000);
  EXPECT_TRUE(child->HasClosedOutput());
  EXPECT_FALSE(child->WaitFor(Duration(0)).has_value());
}

TEST(ChildProcessTest, AWriterThatNeverPausesDoesNotHoldUsUp) {
  ChildProcess::Command command{"sh", {"-c", "exec yes"}, EnvironmentWithout({})};
  command.output_max = 1000;
  const auto child = ChildProcess::Start(command).value();
  child->WaitForOutput(kLong);
  EXPECT_EQ(child->TakeOutput().out.substr(0, 4), "y\ny\n");
  EXPECT_LE(child->TakeOutput().out.size(), 1000U);
}

// What BODY returns in a process of its own: what it does to that cannot be undone.
int InAProcess(const std::function<bool()>& body) {
  const pid_t child = ::fork();
  if (child == 0) ::_exit(body() ? 0 : 1);
  int how = -1;
  ::waitpid(child, &how, 0);
  return how;
}

bool EndsWith(const std::string& script, const std::string& end) {
  const auto seen = Shell(script)->WaitFor(kLong);
  return seen && Describe(*seen) == end;
}

TEST(ChildProcessTest, HearsOfEndsThoughItInheritedThatItDoesNot) {
  EXPECT_EQ(InAProcess([] {
              ::signal(SIGCHLD, SIG_IGN);
              return EndsWith("exit 3", "exit 3");
            }),
            0);
}

TEST(ChildProcessTest, WhatWeIgnoreTheChildDoesNot) {
  EXPECT_EQ(InAProcess([] {
              ::signal(SIGTERM, SIG_IGN);
              return EndsWith("kill -TERM $$; exit 3", "signal 15");
            }),
            0);
}

TEST(ChildProcessTest, AnEndThatSomebodyElseWaitedForIsAnEnd) {
  const auto child = Shell("exit 3");
  ASSERT_EQ(::waitpid(child->pid(), nullptr, 0), child->pid());
  EXPECT_EQ(Describe(child->Kill()), "an end that nobody saw");
}

TEST(ChildProcessTest, OurLimitOnAddressesIsNotTheChilds) {
  const auto limit = [] {
    const auto child = Shell("ulimit -v");
    child->WaitFor(kLong);
    return child->TakeOutput().out;
  };
  const std::string before = limit();
  EXPECT_EQ(InAProcess([&] {
              LimitOwnAddresses(uint64_t{1} << 48);  // TSan reserves nearly half of that.
              rlimit own{};
              ::getrlimit(RLIMIT_AS, &own);
              return own.rlim_cur == uint64_t{1} << 48 && limit() == before;
            }),
            0);
}

// From now on this process's kernel has no call of NUMBERS.
bool Forget(const std::vector<uint32_t>& numbers) {
  std::vector<sock_filter> filter = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr))};
  for (const uint32_t number : numbers) {
    filter.push_back(BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, number, 0, 1));
    filter.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | ENOSYS));
  }
  filter.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW));
  const sock_fprog program{static_cast<uint16_t>(filter.size()), filter.data()};
  return ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
         ::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) == 0;
}

// A pipe that was open when the first child was started, which takes a process of ours beside it.
bool PipeEnds() {
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0 || !EndsWith("exit 3", "exit 3")) return false;
  ::close(ends[1]);
  pollfd end{ends[0], POLLIN, 0};
  return ::poll(&end, 1, static_cast<int>(kLong.count())) == 1;
}

TEST(ChildProcessTest, OldKernelsDo) {
  EXPECT_EQ(InAProcess([] {
              return Forget({SYS_close_range, SYS_pidfd_open}) && PipeEnds() &&
                     EndsWith("kill -KILL $$", "signal 9") &&
                     Describe(Shell("sleep 1000")->Kill()) == "signal 9";
            }),
            0);
}

}  // namespace
}  // namespace atrest::driver
