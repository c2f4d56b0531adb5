#include "harness/conformance/oracles/crash/recovery.h"

#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <string>

#include "harness/conformance/execute/targets/inproc/nothing_driver.h"
#include "harness/drivers/process/temporary_folder.h"
#include "reference/env/posix_env.h"

namespace atrest::crash {
namespace {

struct MirrorBehaviour {
  int start_without_origin = 0;
  bool copies = true;
  const char* check_error = "";
};

// A server with the mirror M of the stream O.
class MirroringDriver : public driver::NothingDriver {
 public:
  MirroringDriver(const std::string& directory, MirrorBehaviour behaviour)
      : NothingDriver(std::make_unique<env::PosixFileSystem>(), directory), behaviour_(behaviour) {}

  Result<verdict::Observation> Start(const scenario::Settings&,
                                     const std::map<std::string, std::string>&) override {
    verdict::Observation seen{verdict::Started{true, ""}, {}};
    if (++starts_ == behaviour_.start_without_origin)
      seen.log = {{"WRN", "JetStream error response for create mirror consumer: stream not found"}};
    return seen;
  }
  Result<verdict::Observation> Read(const scenario::Read&) override {
    return WithState(verdict::Read{}, {.stream = "M", .works_alone = true});
  }
  Result<verdict::Observation> ActOnStream(const scenario::JetstreamStep&) override {
    verdict::StreamReading reading{.stream = "M", .error = behaviour_.check_error};
    reading.probes = {{.origin = "O", .sequence = 1, .has_arrived = behaviour_.copies}};
    return WithState(verdict::Answered{}, reading);
  }

 private:
  static verdict::Observation WithState(const verdict::Outcome& outcome,
                                        const verdict::StreamReading& reading) {
    verdict::Observation seen{outcome, {}};
    seen.state = std::make_shared<verdict::ServerState>(verdict::ServerState{{reading}});
    return seen;
  }

  MirrorBehaviour behaviour_;
  int starts_ = 0;
};

std::string ResultForMirror(MirrorBehaviour behaviour) {
  const driver::TemporaryFolder folder = driver::TemporaryFolder::Make().value();
  MirroringDriver server(folder.path(), behaviour);
  const Recovery recovery = Recover({}, {.candidates = {{"M", {.name = "M"}}}}, server).value();
  if (!recovery.inconclusive.empty()) return "undecided";
  if (!recovery.background.contains("M")) return "unchecked";
  return recovery.background.at("M").probes.at(0).has_arrived ? "copies" : "does not copy";
}

TEST(CrashRecoveryTest, AMirrorIsCheckedEvenIfTheServerHasMissedItsOrigin) {
  EXPECT_EQ(ResultForMirror({}), "copies");
  EXPECT_EQ(ResultForMirror({.start_without_origin = 2}), "copies");
}

TEST(CrashRecoveryTest, AMirrorIsNotBlamedWhileItMayWaitForItsOrigin) {
  EXPECT_EQ(ResultForMirror({.copies = false}), "does not copy");
  EXPECT_EQ(ResultForMirror({.start_without_origin = 1, .copies = false}), "does not copy");
  EXPECT_EQ(ResultForMirror({.start_without_origin = 2, .copies = false}), "undecided");
}

TEST(CrashRecoveryTest, ACheckThatTheServerRefusesIsInconclusive) {
  EXPECT_EQ(ResultForMirror({.check_error = "temporarily unavailable"}), "undecided");
}

}  // namespace
}  // namespace atrest::crash
