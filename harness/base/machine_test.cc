#include "harness/base/machine.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

namespace atrest {
namespace {

class MachineTest : public testing::Test {
 protected:
  MachineTest() {
    Put("proc/stat",
        "cpu  9 9 9 1111 9 0\ncpu0 9 9 9 1 9 0\ncpu1 9 9 9 10 9 0\ncpu2 9 9 9 100 9 0\n"
        "cpu10 9 9 9 1000 9 0\nintr 5\n");
    Put("proc/meminfo", "MemTotal: 9000000 kB\nMemFree: 1 kB\nMemAvailable: 4000000 kB\n");
  }
  ~MachineTest() override { std::filesystem::remove_all(root_); }

  void Put(const std::string& path, const std::string& text) const {
    std::filesystem::create_directories((root_ / path).parent_path());
    std::ofstream(root_ / path) << text;
  }
  Machine Read() const { return {root_, {0, 2, 10}}; }

  const std::filesystem::path root_ =
      std::filesystem::path(testing::TempDir()) / ("machine-" + std::to_string(::getpid()));
};

TEST_F(MachineTest, OnlyTheProcessorsThatMayBeUsedCount) {
  EXPECT_EQ(Read().cores(), 3U);
  const Machine::Load load = Read().LoadAt(5);
  EXPECT_EQ(load.idle_ns, 1101 * (1'000'000'000 / ::sysconf(_SC_CLK_TCK)));
  EXPECT_EQ(load.unused_ns, std::nullopt);
  EXPECT_EQ(load.free_bytes, uint64_t{4'000'000} * 1024);
}

TEST_F(MachineTest, TheStrictestLimitsOfTheControlGroupsApply) {
  Put("proc/self/cgroup", "0::/pods/job\n");
  Put("sys/fs/cgroup/pods/cpu.max", "150000 100000\n");
  Put("sys/fs/cgroup/pods/cpu.stat", "usage_usec 1000\nuser_usec 1\n");
  Put("sys/fs/cgroup/pods/memory.max", "max\n");
  Put("sys/fs/cgroup/pods/job/cpu.max", "max 100000\n");
  Put("sys/fs/cgroup/pods/job/memory.max", "5000\n");
  Put("sys/fs/cgroup/pods/job/memory.current", "4000\n");
  Put("sys/fs/cgroup/pods/job/memory.stat", "anon 3000\ninactive_file 200\nactive_file 30\n");
  EXPECT_EQ(Read().cores(), 2U);
  const Machine::Load load = Read().LoadAt(2'000'000);
  EXPECT_EQ(load.unused_ns, 2'000'000);
  EXPECT_EQ(load.free_bytes, 1230U);
}

TEST_F(MachineTest, AQuotaOfVersion1Applies) {
  Put("sys/fs/cgroup/cpu/cpu.cfs_quota_us", "-1\n");
  Put("sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000\n");
  EXPECT_EQ(Read().cores(), 3U);
  Put("sys/fs/cgroup/cpu/cpu.cfs_quota_us", "50000\n");
  Put("sys/fs/cgroup/cpu/cpuacct.usage", "100\n");
  EXPECT_EQ(Read().cores(), 1U);
  EXPECT_EQ(Read().LoadAt(1'000).unused_ns, 400);
}

TEST_F(MachineTest, ASystemThatRevealsNothingHasNoIdleTimeAndNoLimit) {
  const Machine::Load load = Machine(root_ / "missing", {0}).LoadAt(5);
  EXPECT_EQ(load.idle_ns, 0);
  EXPECT_EQ(load.free_bytes, UINT64_MAX);
}

}  // namespace
}  // namespace atrest
