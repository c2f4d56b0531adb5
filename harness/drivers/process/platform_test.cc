#include "harness/drivers/process/platform.h"

#include <gtest/gtest.h>

#include <fstream>
#include <string>

#include "harness/conformance/execute/targets/registry.h"
#include "reference/env/temporary_directory.h"

namespace atrest::driver {
namespace {

class PlatformTest : public testing::Test {
 protected:
  // A file that begins as a program for MACHINE does.
  std::string Program(unsigned char machine, bool is_big = false) const {
    std::string head =
        "\x7f"
        "ELF";
    head += {'\2', is_big ? '\2' : '\1', '\1'};
    head.resize(16);
    const std::string number = {static_cast<char>(machine), '\0'};
    head += is_big ? std::string("\0\2", 2) + '\0' + static_cast<char>(machine)
                   : std::string("\2\0", 2) + number;
    return Write(head + std::string(40, '\0'));
  }
  std::string Write(const std::string& bytes) const {
    std::string path = directory_.path() + "/program";
    std::ofstream(path, std::ios::binary) << bytes;
    return path;
  }
  std::string PlatformOf(const std::string& target_file, const DriverOptions& options) const {
    const std::string path = directory_.path() + "/target.json";
    std::ofstream(path) << target_file;
    const auto driver = MakeDriver(path, options);
    EXPECT_TRUE(driver.ok()) << driver.status().message();
    return driver.ok() ? driver.value()->Info().platform : "";
  }

  const env::TemporaryDirectory directory_;
};

TEST_F(PlatformTest, AProgramShowsIt) {
  EXPECT_EQ(PlatformOfProgram(Program(62)), "amd64");
  EXPECT_EQ(PlatformOfProgram(Program(183)), "arm64");
  EXPECT_EQ(PlatformOfProgram(Program(3)), "386");
  EXPECT_EQ(PlatformOfProgram(Program(40)), "arm");
  EXPECT_EQ(PlatformOfProgram(Program(22, true)), "unknown");
  EXPECT_EQ(PlatformOfProgram("sh"), HostPlatform());
}

TEST_F(PlatformTest, WhatShowsNothingRunsHere) {
  EXPECT_NE(HostPlatform(), "");
  EXPECT_EQ(PlatformOfProgram(Write("#!/bin/sh\nexec docker run server \"$@\"\n")), HostPlatform());
  EXPECT_EQ(PlatformOfProgram(Write("")), HostPlatform());
  EXPECT_EQ(PlatformOfProgram("/nonexistent/program"), HostPlatform());
}

TEST_F(PlatformTest, IsKnownByItsOtherNames) {
  EXPECT_EQ(PlatformNamed("x86_64"), "amd64");
  EXPECT_EQ(PlatformNamed("AArch64"), "arm64");
  EXPECT_EQ(PlatformNamed("linux/arm64/v8"), "arm64");
  EXPECT_EQ(PlatformNamed("linux/arm/v7"), "arm");
  EXPECT_EQ(PlatformNamed("arm46"), "");
  EXPECT_EQ(PlatformNamed(""), "");
}

TEST_F(PlatformTest, ATargetTellsItsOwn) {
  const std::string file = R"({"name": "n", "program": ")" + Program(183) + "\"";
  EXPECT_EQ(PlatformOf(file + "}", {}), "arm64");
  EXPECT_EQ(PlatformOf(file + R"(, "platform": "x86_64"})", {}), "amd64");
  DriverOptions options;
  options.platform = "arm";
  EXPECT_EQ(PlatformOf(file + R"(, "platform": "x86_64"})", options), "arm");
}

TEST_F(PlatformTest, A32BitProgramIsNotInterrupted) {
  // The numbers of its system calls are others than ours, unless we are one too.
  if (HostPlatform() == "386") GTEST_SKIP() << "we are a 32-bit program too";
  const std::string file =
      R"({"capabilities": ["interrupt"], "name": "n", "program": ")" + Program(3) + "\"}";
  const std::string path = directory_.path() + "/target.json";
  std::ofstream(path) << file;
  const TargetInfo info = MakeDriver(path, {}).value()->Info();
  EXPECT_TRUE(info.capabilities.empty());
  EXPECT_TRUE(info.lacks.contains("interrupt"));
}

TEST_F(PlatformTest, AnAttachedServerOnThisMachineIsAsWeAre) {
  DriverOptions options;
  EXPECT_EQ(MakeDriver("attach:127.0.0.1:61999", options).value()->Info().platform, HostPlatform());
  EXPECT_EQ(MakeDriver("attach:192.0.2.1:61999", options).value()->Info().platform, "unknown");
  options.platform = "arm64";
  EXPECT_EQ(MakeDriver("attach:192.0.2.1:61999", options).value()->Info().platform, "arm64");
}

TEST_F(PlatformTest, AnAdapterMayTellAnother) {
  const auto platform_of = [](const std::string& more) {
    const std::string hello =
        R"({"id": 1, "protocol": 1, "name": "n", "version": "1", "capabilities": ["memory"])";
    const auto driver =
        MakeDriver("stdio:sh -c 'read hello; echo '\\''" + hello + more + "}'\\''; read more'", {});
    EXPECT_TRUE(driver.ok()) << driver.status().message();
    return driver.value()->Trouble() ? "trouble" : driver.value()->Info().platform;
  };
  EXPECT_EQ(platform_of(""), HostPlatform());
  EXPECT_EQ(platform_of(R"(, "platform": "aarch64")"), "arm64");
  EXPECT_EQ(platform_of(R"(, "platform": "arm46")"), "trouble");
}

}  // namespace
}  // namespace atrest::driver
