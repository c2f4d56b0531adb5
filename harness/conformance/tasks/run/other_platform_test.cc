// A target on another platform than this program: what was measured on amd64 is expected of it with
// the cipher that its own platform chooses.
#include <gtest/gtest.h>

#include <utility>

#include "harness/conformance/decide/policy/decision.h"
#include "harness/conformance/oracles/run/execute.h"
#include "harness/conformance/execute/targets/inproc/driver.h"
#include "reference/env/mem_file_system.h"
#include "reference/env/posix_env.h"

namespace atrest::runner {
namespace {

constexpr Fault kSealsByChacha = Fault::kCipherDefaultChacha;

// The in-process target, as if it ran on PLATFORM.
class Elsewhere : public driver::InprocDriver {
 public:
  Elsewhere(std::string platform, Fault fault)
      : InprocDriver(std::make_unique<env::MemFileSystem>(), "/store", {.fault = fault}),
        platform_(std::move(platform)) {}
  driver::TargetInfo Info() const override {
    driver::TargetInfo info = InprocDriver::Info();
    info.platform = platform_;
    return info;
  }

 private:
  std::string platform_;
};

std::string VerdictOn(const std::string& platform, Fault fault, const std::string& id) {
  env::PosixFileSystem files;
  const auto suite = Suite::Open(files, ".").value();
  Elsewhere target(platform, fault);
  auto verdict = Execute(suite.Load({id}).value().front(), target, suite, files);
  verdict = policy::Decide(verdict, {policy::Disputes::Load(files, ".").value()});
  return verdict::NameOf(verdict.kind);
}

TEST(OtherPlatformTest, TheDefaultCipherIsThatOfTheTarget) {
  constexpr char kDefault[] = "crypto/round_trip/default_cipher";
  EXPECT_EQ(VerdictOn("arm64", kSealsByChacha, kDefault), "pass");
  EXPECT_EQ(VerdictOn("amd64", kSealsByChacha, kDefault), "fail");
  EXPECT_EQ(VerdictOn("unknown", kSealsByChacha, kDefault), "pass");
}

TEST(OtherPlatformTest, ADisputeIsOneOnEveryPlatform) {
  constexpr char kOff[] = "crypto/disputed/switched_off";
  EXPECT_EQ(VerdictOn("arm64", kSealsByChacha, kOff), "disputed");
  EXPECT_EQ(VerdictOn("amd64", Fault::kNone, kOff), "disputed");
}

}  // namespace
}  // namespace atrest::runner
