// The recorded programs are small Python and shell scripts that work in the store.
#include <fcntl.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <map>
#include <memory>
#include <sstream>
#include <string>
#include <vector>

#include "harness/drivers/process/call_log.h"
#include "harness/drivers/process/child_process.h"
#include "reference/env/temporary_directory.h"

namespace atrest::driver {
namespace {

using verdict::FileCall;
using verdict::Recording;
using Contents = std::map<std::string, std::string>;  // By path.

constexpr ChildProcess::Duration kRecordedMax(60'000);
constexpr char kIsDirectory[] = "(directory)";

// Builds the store from the recorded calls alone.
class ReplayedStore {
 public:
  explicit ReplayedStore(const Recording& recording) {
    for (const FileCall& call : recording.calls) {
      if (call.error == 0) Apply(call);
    }
  }

  Contents contents() {
    Contents contents;
    for (const auto& [path, file] : names_) {
      if (verdict::IsInStore(path)) contents[path] = files_[file];
    }
    return contents;
  }

 private:
  void Apply(const FileCall& call) {
    std::string& bytes = files_[call.file];
    switch (call.kind) {
      case FileCall::Kind::kMakeDirectory:
      case FileCall::Kind::kSymlink:
      case FileCall::Kind::kCreate:
        EXPECT_EQ(bytes, "") << "the number of " << call.path << " was used before";
        bytes = call.kind == FileCall::Kind::kMakeDirectory ? kIsDirectory : call.data;
        if (!call.is_unlinked) names_[call.path] = call.file;
        return;
      case FileCall::Kind::kWrite:
        bytes.resize(std::max<size_t>(bytes.size(), call.offset));
        bytes.replace(call.offset, call.data.size(), call.data);
        return;
      case FileCall::Kind::kTruncate:
        return bytes.resize(call.offset);
      case FileCall::Kind::kRename:
        return Rename(call);
      case FileCall::Kind::kExchange:
        names_[call.path] = call.other;
        [[fallthrough]];
      case FileCall::Kind::kLink:
        names_[call.to] = call.file;
        return;
      case FileCall::Kind::kRemove:
        EXPECT_EQ(names_[call.path], call.file) << call.path;
        names_.erase(call.path);
        return;
      case FileCall::Kind::kSync:
      case FileCall::Kind::kClose:
      case FileCall::Kind::kSend:
        return;
    }
  }

  void Rename(const FileCall& call) {
    EXPECT_EQ(names_.contains(call.to) ? names_[call.to] : 0, call.other) << call.to;
    names_.erase(call.to);
    std::map<std::string, uint64_t> names;
    for (const auto& [path, file] : names_) {
      const bool moves = path == call.path || path.starts_with(call.path + "/");
      names[moves ? call.to + path.substr(call.path.size()) : path] = file;
    }
    names_ = names;
  }

  std::map<std::string, uint64_t> names_;
  std::map<uint64_t, std::string> files_;
};

class CallRecorderTest : public testing::Test {
 protected:
  void SetUp() override {
    const Status available = SyscallTracer::RecordingAvailability();
    // Some containers forbid ptrace or seccomp.
    if (!available.ok()) GTEST_SKIP() << available.message();
    std::filesystem::create_directory(store_);
  }

  std::unique_ptr<ChildProcess> Start(const std::string& script,
                                      const std::optional<scenario::Interrupt>& interrupt = {}) {
    ChildProcess::Command command{
        "sh", {"-c", "cd \"$0\" || exit; " + script, store_}, EnvironmentWithout({"LSAN_OPTIONS"})};
    command.has_input = true;
    command.files = {store_, ""};
    command.interrupt = interrupt;
    command.calls = log_;
    auto child = ChildProcess::Start(command);
    EXPECT_TRUE(child.ok()) << child.status().message();
    return std::move(child).value();
  }
  static std::string End(ChildProcess& child) {
    const auto end = child.WaitFor(kRecordedMax);
    return end ? Describe(*end) : "runs";
  }
  Recording Record(const std::string& script) {
    const auto child = Start(script);
    EXPECT_EQ(End(*child), "exit 0") << child->TakeOutput().err;
    return *log_->Take();
  }
  Recording RecordPython(const std::string& program) {
    return Record("python3 -B -S -c 'import os\n" + program + "'");
  }

  Contents RealStore() const {
    Contents contents;
    for (const auto& entry : std::filesystem::recursive_directory_iterator(store_)) {
      std::string& bytes = contents[entry.path().string().substr(store_.size() + 1)];
      if (entry.is_symlink()) {
        bytes = std::filesystem::read_symlink(entry).string();
      } else if (entry.is_directory()) {
        bytes = kIsDirectory;
      } else {
        std::ostringstream text;
        text << std::ifstream(entry.path()).rdbuf();
        bytes = text.str();
      }
    }
    return contents;
  }

  const env::TemporaryDirectory scratch_;
  const std::string store_ = scratch_.path() + "/store";
  std::shared_ptr<CallLog> log_ = std::make_shared<CallLog>(store_, scratch_.path());
};

TEST_F(CallRecorderTest, ReplayingEveryKindOfCallGivesTheRealDirectory) {
  const Recording recording = RecordPython(R"py(
import ctypes
os.mkdir("d"); d = os.open("d", os.O_RDONLY)
os.mkdir("below", dir_fd=d); os.mkdir("gone/"); os.rmdir("gone")
a = os.open("a", os.O_RDWR | os.O_CREAT, dir_fd=d)
os.write(a, b"write,"); os.writev(a, [b"wri", b"", b"tev,"]); os.pwrite(a, b"pwrite", 40)
os.lseek(a, 20, 0); os.write(os.dup(a), b"seek"); os.pwritev(a, [b"p", b"v"], 30)
os.pwritev(a, [b"end"], 0, os.RWF_APPEND); os.pwritev(a, [b"here"], -1, os.RWF_DSYNC)
os.pwrite(os.open("d/a", os.O_WRONLY | os.O_APPEND), b"appended", 0)
b = os.open("b", os.O_RDWR | os.O_CREAT)
os.copy_file_range(a, b, 6, 0); os.copy_file_range(a, b, 6, 6, 50); os.sendfile(b, a, 20, 4)
r, w = os.pipe(); os.write(w, b"spliced"); os.splice(r, b, 7, offset_dst=25)
os.ftruncate(b, 53); os.posix_fallocate(b, 50, 20); os.posix_fallocate(b, 0, 5)
for name in "cefg":
    with open(name, "w") as file: file.write(name * 9)
os.truncate("c", 4); open("e", "w").write("short"); os.rename("f", "g"); os.mknod("node")
os.link("c", "hard"); os.unlink("c"); open("hard", "a").write("+"); os.symlink("hard", "soft")
os.rename("d", "moved"); os.write(a, b"after"); os.rename("a", "z", src_dir_fd=d, dst_dir_fd=d)
assert ctypes.CDLL(None).renameat2(-100, b"e", -100, b"g", 2) == 0
open("../outside", "w").write("moved in"); os.rename("../outside", "inside")
for turn in range(3):
    open("again", "w").write(str(turn)); os.unlink("again")
)py");
  EXPECT_EQ(recording.gaps, std::vector<std::string>());
  EXPECT_EQ(RealStore().size(), 10U);
  EXPECT_EQ(ReplayedStore(recording).contents(), RealStore());
}

TEST_F(CallRecorderTest, ThreadsAndChildrenThatShareAFileAreRecordedInTheOrderOfTheirEffect) {
  const Recording recording = RecordPython(R"py(
import threading
shared = os.open("shared", os.O_WRONLY | os.O_CREAT)
def work(name):
    for turn in range(40):
        os.write(shared, name * (turn + 1)); os.pwrite(shared, name, 0)
child = os.fork()
threads = [threading.Thread(target=work, args=(bytes([65 + i + 9 * (child == 0)]),))
           for i in range(3)]
for thread in threads: thread.start()
for thread in threads: thread.join()
if child: os.wait()
)py");
  EXPECT_EQ(RealStore()["shared"].size(), 6U * 820);
  EXPECT_EQ(ReplayedStore(recording).contents(), RealStore());
}

TEST_F(CallRecorderTest, CallsCarryTheirResultsAndFlags) {
  const Recording recording = RecordPython(R"py(
file = os.open("../t", os.O_WRONLY | os.O_CREAT | os.O_EXCL | os.O_SYNC)
os.unlink("../t"); os.write(file, b"data"); os.fdatasync(file); os.write(1, b"to a pipe")
try: os.rmdir("missing")
except OSError: pass
)py");
  using Kind = FileCall::Kind;
  const std::string path = "<scratch>/t";
  const std::vector<FileCall> expected = {
      {.kind = Kind::kCreate, .file = 1, .path = path, .is_temporary = true},
      {.kind = Kind::kRemove, .file = 1, .path = path},
      {.file = 1, .path = path, .data = "data", .is_unlinked = true, .is_synced = true},
      {.kind = Kind::kSync, .file = 1, .path = path, .is_unlinked = true},
      {.kind = Kind::kRemove, .path = "missing", .error = ENOENT}};
  EXPECT_EQ(recording.calls, expected);
}

TEST_F(CallRecorderTest, AFileWithoutANameIsFollowedUntilItGetsOne) {
  const Recording recording = RecordPython(R"py(
try: file = os.open(".", os.O_WRONLY | os.O_TMPFILE)
except OSError: raise SystemExit
os.write(file, b"hidden")
os.link("/proc/self/fd/%d" % file, "named", src_dir_fd=file, follow_symlinks=True)
)py");
  // The probe runs without the recorder, so that a fault of the recorder cannot cause the skip.
  const int probe = ::open(std::filesystem::path(store_).c_str(), O_TMPFILE | O_WRONLY, 0600);
  // Some file systems for containers lack the flag.
  if (probe < 0) GTEST_SKIP() << "the file system does not support O_TMPFILE";
  ::close(probe);
  ASSERT_EQ(recording.calls.size(), 3U);
  EXPECT_TRUE(recording.calls[1].is_unlinked);
  EXPECT_EQ(ReplayedStore(recording).contents(), (Contents{{"named", "hidden"}}));
}

TEST_F(CallRecorderTest, OnlyAWritableMappingOfAFileIsAGap) {
  const std::string open = "import mmap\nf = open(\"m\", \"w+b\", 0); f.write(b\"12345\")\n";
  EXPECT_EQ(
      RecordPython(open + "mmap.mmap(f.fileno(), 5, prot=mmap.PROT_READ); mmap.mmap(-1, 5)").gaps,
      std::vector<std::string>());
  const Recording recording =
      RecordPython(open + "mmap.mmap(f.fileno(), 5); mmap.mmap(f.fileno(), 5)");
  ASSERT_EQ(recording.gaps.size(), 1U);
  EXPECT_NE(recording.gaps[0].find("maps a file for writing"), std::string::npos);
}

TEST_F(CallRecorderTest, TheBoundCutsOneStepAndSaysSo) {
  log_ = std::make_shared<CallLog>(store_, scratch_.path(), 1 << 20);
  const Recording cut = Record("head -c 3000000 /dev/zero >big");
  size_t bytes = 0;
  for (const FileCall& call : cut.calls) bytes += call.data.size();
  EXPECT_LE(bytes, 1U << 20);
  ASSERT_EQ(cut.gaps.size(), 1U);
  EXPECT_NE(cut.gaps[0].find("more than 1 MiB in one step"), std::string::npos);
  EXPECT_EQ(RealStore()["big"].size(), 3'000'000U);
  EXPECT_EQ(Record("echo next >>big").calls.at(0).offset, 3'000'000U);
}

TEST_F(CallRecorderTest, AnOpenThatWaitsForAnotherProcessDoesNotBlockIt) {
  Record("mkfifo ../pipe; echo through >../pipe & echo first >a; cat ../pipe >b; wait");
  EXPECT_EQ(RealStore(), (Contents{{"a", "first\n"}, {"b", "through\n"}}));
}

TEST_F(CallRecorderTest, InterruptsWorkWhileRecording) {
  using scenario::Interrupt;
  const std::string script = "echo 1 >a; echo 2 >>a; echo 3 >>a";
  const auto killed = Start(script, Interrupt{Interrupt::At::kWrite, 2, Interrupt::How::kKill});
  EXPECT_EQ(End(*killed), "signal 9");
  EXPECT_TRUE(killed->WasInterrupted());
  EXPECT_EQ(ReplayedStore(*log_->Take()).contents(), (Contents{{"a", "1\n"}}));
  EXPECT_EQ(RealStore(), (Contents{{"a", "1\n"}}));

  const auto full = Start("read go; " + script);
  ASSERT_TRUE(full->Interrupt({Interrupt::At::kWrite, 2, Interrupt::How::kFull, 1}).ok());
  full->CloseInput();
  EXPECT_EQ(End(*full), "exit 0");
  EXPECT_EQ(RealStore(), (Contents{{"a", "1\n3\n"}}));
  EXPECT_EQ(log_->Take()->calls.at(2).error, ENOSPC);
}

TEST_F(CallRecorderTest, SignalsAndExitCodesPassThrough) {
  EXPECT_EQ(End(*Start("trap 'echo got >a; exit 7' HUP; kill -URG $$; kill -HUP $$")), "exit 7");
  EXPECT_EQ(ReplayedStore(*log_->Take()).contents(), (Contents{{"a", "got\n"}}));
  const auto waiting = Start("read never");
  waiting->Signal(SIGTERM);
  EXPECT_EQ(End(*waiting), "signal 15");
}

TEST_F(CallRecorderTest, DescendantsEndWithTheChildEvenInAnotherSession) {
  // The output is closed once the last process that holds it has ended.
  const auto child =
      Start("mkfifo ../up; setsid sh -c 'echo >../up; exec sleep 600' & read up <../up");
  EXPECT_EQ(End(*child), "exit 0");
  const auto until = std::chrono::steady_clock::now() + kRecordedMax;
  while (!child->HasClosedOutput() && std::chrono::steady_clock::now() < until) child->TakeOutput();
  EXPECT_TRUE(child->HasClosedOutput());
}

TEST_F(CallRecorderTest, TheLeakCheckOfASanitizerBuildIsSwitchedOff) {
  Record("echo $LSAN_OPTIONS >options");
  EXPECT_EQ(RealStore()["options"], "detect_leaks=0\n");
}

TEST_F(CallRecorderTest, RecordsClosesAndSendsOnlyForCrashTests) {
  using Kind = FileCall::Kind;
  const auto kinds_of = [&](const std::string& name) {
    const Recording recording = Record(
        "exec /usr/bin/python3 -IS -c \"import os, _socket\n"
        "near, far = _socket.socketpair()\n"
        "file = os.open('" +
        name +
        "', os.O_CREAT | os.O_WRONLY)\n"
        "os.write(file, b'data'); near.send(b'ack'); os.write(2, b'log'); os.close(file)\n"
        "os.close(os.open('" +
        name + "', os.O_RDONLY)); os.write(1, b'answer')\"");
    std::vector<Kind> kinds;
    kinds.reserve(recording.calls.size());
    for (const FileCall& call : recording.calls) kinds.push_back(call.kind);
    return kinds;
  };
  EXPECT_EQ(kinds_of("first"), (std::vector{Kind::kCreate, Kind::kWrite}));
  ASSERT_TRUE(log_->RecordForCrashes().ok());
  EXPECT_EQ(kinds_of("second"),
            (std::vector{Kind::kCreate, Kind::kWrite, Kind::kSend, Kind::kClose, Kind::kSend}));
}

}  // namespace
}  // namespace atrest::driver
