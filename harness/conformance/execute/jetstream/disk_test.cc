#include "harness/conformance/execute/jetstream/disk.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/conformance/execute/perform.h"
#include "harness/conformance/execute/targets/registry.h"
#include "reference/env/posix_env.h"

namespace atrest::runner {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;

class JetstreamDiskTest : public testing::Test {
 protected:
  verdict::Disk Look(const std::string& store, const std::string& key) {
    env::PosixFileSystem files;
    return LookAtJetstream(files, "fixtures/jetstream/" + store + "/store", {"K"}, {{"K", key}},
                           {"orders.eu.paid"})
        .value();
  }
};

TEST_F(JetstreamDiskTest, LiveMessagesWithTheKeyThatOpensThem) {
  const verdict::Disk disk = Look("2.9.10/aes", "golden-key-1");
  ASSERT_THAT(disk.messages, SizeIs(13));  // of ORDERS and WORK
  EXPECT_EQ(disk.messages[0].channel, "ORDERS");
  EXPECT_EQ(disk.messages[0].payload, "canary-aes-1");
  EXPECT_EQ(disk.messages[0].cipher, "AES");
  EXPECT_THAT(disk.messages[0].opened_by, ElementsAre("K"));
  EXPECT_THAT(disk.damage, IsEmpty());
  EXPECT_THAT(disk.hits[0].contents, SizeIs(1));  // 1.fss
}

TEST_F(JetstreamDiskTest, WhatNoKeyOpensIsSaid) {
  const verdict::Disk disk = Look("2.15.1/chacha", "another");
  EXPECT_THAT(disk.messages, IsEmpty());
  ASSERT_THAT(disk.damage, SizeIs(2));
  EXPECT_EQ(disk.damage[0].kind, "locked");
}

TEST_F(JetstreamDiskTest, NoStoreIsEmpty) {
  const verdict::Disk disk = Look("none", "another");
  EXPECT_THAT(disk.messages, IsEmpty());
  EXPECT_THAT(disk.hits, SizeIs(1));
}

TEST_F(JetstreamDiskTest, TheStepInspectLooksSo) {
  env::PosixFileSystem files;
  const Suite suite = Suite::Open(files, ".").value();
  driver::DriverOptions options;
  options.directory = "fixtures/jetstream/2.9.10/aes/store";
  const auto driver = driver::MakeDriver("nats-server", options).value();
  scenario::Scenario scenario;
  scenario.needs = {"jetstream"};
  scenario.keys = {{"K", "golden-key-1"}};
  Performer performer(scenario, *driver, suite, files);
  scenario::Inspect inspect;
  inspect.keys = {"K"};
  const auto seen = performer.Perform({"", inspect}, {});
  ASSERT_TRUE(seen.ok()) << seen.status().message();
  EXPECT_THAT(std::get<verdict::Disk>(seen.value().front().outcome).messages, SizeIs(13));
}

}  // namespace
}  // namespace atrest::runner
