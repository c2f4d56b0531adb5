// Stores that the real server wrote, damaged in every way that was measured (fixtures/damage), and
// rescued: what the bytes still hold is there, and nothing else.
#include "harness/tools/rescue/stan/rescue.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/drivers/tamper/testing/golden_damage.h"
#include "harness/stores/stan/inspect.h"

namespace atrest::rescue {
namespace {

using tamper::Json;
using testing::Contains;
using testing::HasSubstr;
using testing::IsEmpty;

using Payloads = std::map<std::string, std::map<uint64_t, std::string>>;

stores::NamedKeys KeysOfCase(const Json& test) {
  if (!test.contains("env")) return {};
  const std::string key = test["env"];
  return {{"key 1", stores::Secret(AsBytes(key)), true}};
}

inspect::Inspection Inspected(env::FileSystem& files, const std::string& directory,
                              const stores::NamedKeys& keys) {
  std::vector<stores::Secret> secrets;
  for (const auto& key : keys) secrets.push_back(key.key);
  inspect::InspectOptions options;
  options.keep_payloads = true;
  return inspect::Inspect(files, directory, secrets, options).value();
}

Payloads PayloadsIn(const inspect::Inspection& found) {
  Payloads payloads;
  for (const auto& channel : found.channels) {
    for (const auto& message : channel.messages) {
      payloads[channel.name][message.place.sequence] =
          message.payload ? ToHex(*message.payload) : "";
    }
  }
  return payloads;
}

struct RescuedStore {
  Report report;
  inspect::Inspection found;
};

RescuedStore Rescue(env::FileSystem& files, const std::vector<std::string>& directories,
                    const stores::NamedKeys& keys, std::optional<stores::KeyNumber> chosen = {}) {
  const StanRequest request{.directories = directories, .keys = keys, .configured_key = chosen};
  const auto out = OutFolder::Make(files, "rescued").value();
  auto report = StanRescue(request, files, *out).Run();
  EXPECT_TRUE(report.ok()) << report.status().message();
  if (!report.ok()) return {};
  return {std::move(report).value(), Inspected(files, out->path(), keys)};
}

TEST(StanRescue, GivesWhatTheServerStillReadOfDamagedStores) {
  size_t compared = 0;
  tamper::ForEachDamage([&](const Json& test, const std::string& name, env::FileSystem& files) {
    if (!test.contains("base")) return;
    SCOPED_TRACE(name);
    const RescuedStore rescued = Rescue(files, {"store"}, KeysOfCase(test));
    EXPECT_THAT(rescued.found.damage, IsEmpty());
    const Payloads payloads = PayloadsIn(rescued.found);
    if (!test.contains("read")) return;
    for (const auto& [channel, messages] : test["read"].items()) {
      for (const auto& [sequence, payload] : messages.items()) {
        if (!payload.is_string() || !payloads.contains(channel)) continue;
        ++compared;
        const auto& own = payloads.at(channel);
        const auto found = own.find(std::stoull(sequence));
        EXPECT_TRUE(found != own.end() && found->second == payload.get<std::string>())
            << channel << ":" << sequence;
      }
    }
  });
  EXPECT_GT(compared, 150);
}

TEST(StanRescue, GivesWhatNoServerOpensAnyMore) {
  // How many of the messages are left.
  const std::map<std::string, size_t> left = {
      {"index empty file", 9},     {"data truncated in the last record", 8},
      {"last record bit flip", 8}, {"first record bit flip, index removed", 8},
      {"data file version 2", 7},  {"index version 2", 7},
      {"subs version 2", 7},       {"server file bit flip", 7},
      {"subs file bit flip", 4},   {"slice with an invalid name", 7}};
  size_t seen = 0;
  tamper::ForEachDamage([&](const Json& test, const std::string& name, env::FileSystem& files) {
    const auto wanted = left.find(name);
    if (wanted == left.end()) return;
    SCOPED_TRACE(name);
    ++seen;
    const RescuedStore rescued = Rescue(files, {"store"}, KeysOfCase(test));
    EXPECT_EQ(rescued.report.messages(), wanted->second);
    EXPECT_THAT(rescued.found.damage, IsEmpty());
  });
  EXPECT_EQ(seen, left.size());
}

TEST(StanRescue, JoinsThreeCopiesThatAreDamagedInDifferentPlaces) {
  env::MemFileSystem files;
  const stores::NamedKeys keys = {{"key 1", stores::Secret(AsBytes("crash")), true}};
  std::vector<std::string> copies;
  for (const size_t at : {30U, 250U, 500U}) {
    copies.push_back("copy" + std::to_string(at));
    tamper::CopyFromDisk("fixtures/stores/killed/store", files, copies.back());
    const std::string path = copies.back() + "/k/msgs.1.dat";
    Bytes bytes = env::ReadWhole(files, path, 1 << 20).value();
    for (size_t i = at; i < at + 60; ++i) bytes.at(i) ^= 0x33;
    ASSERT_TRUE(env::WriteWhole(files, path, bytes).ok());
  }
  const RescuedStore one = Rescue(files, {copies[0]}, keys);
  EXPECT_LT(one.report.messages(), 9);
  EXPECT_FALSE(one.report.is_all());
  const RescuedStore all = Rescue(files, copies, keys);
  EXPECT_TRUE(all.report.is_all()) << PrintReport(all.report, "rescued");
  tamper::CopyFromDisk("fixtures/stores/killed/store", files, "whole");
  EXPECT_EQ(PayloadsIn(all.found), PayloadsIn(Inspected(files, "whole", keys)));
}

TEST(StanRescue, IsCompleteAfterAFlippedBitOnlyIfNoMessageHasChanged) {
  const stores::NamedKeys keys = {{"key 1", stores::Secret(AsBytes("crash")), true}};
  const auto times_in = [](const inspect::Inspection& found) {
    std::vector<int64_t> times;
    for (const auto& channel : found.channels) {
      for (const auto& message : channel.messages) times.push_back(message.timestamp_ns);
    }
    return times;
  };
  const std::string path = "store/k/msgs.1.dat";
  for (const bool has_index : {true, false}) {
    env::MemFileSystem files;
    tamper::CopyFromDisk("fixtures/stores/killed/store", files, "store");
    if (!has_index) {
      ASSERT_TRUE(files.Remove("store/k/msgs.1.idx").ok());
    }
    const inspect::Inspection whole = Inspected(files, "store", keys);
    const Bytes original = env::ReadWhole(files, path, 1 << 20).value();
    size_t complete = 0;
    // This covers the first record, for whose loss no gap in the sequences is evidence.
    for (size_t bit = 0; bit < 2 * original.size() / 9; ++bit) {
      Bytes bytes = original;
      const uint8_t mask = bit % 2 == 0 ? 0x02 : 0x80;
      bytes.at(stores::kFirstOffset + bit / 2) ^= mask;
      ASSERT_TRUE(env::WriteWhole(files, path, bytes).ok());
      const RescuedStore rescued = Rescue(files, {"store"}, keys);
      if (!rescued.report.is_all()) continue;
      ++complete;
      EXPECT_EQ(PayloadsIn(rescued.found), PayloadsIn(whole)) << has_index << " " << bit;
      EXPECT_EQ(times_in(rescued.found), times_in(whole)) << has_index << " " << bit;
    }
    EXPECT_TRUE(!has_index || complete > 0);
  }
}

TEST(StanRescue, KeepsSubscriptionsWithTheirPositions) {
  env::MemFileSystem files;
  tamper::CopyFromDisk("fixtures/stores/subscriptions/store", files, "store");
  const RescuedStore rescued = Rescue(files, {"store"}, {});
  const inspect::Inspection before = Inspected(files, "store", {});
  ASSERT_EQ(before.channels.size(), rescued.found.channels.size());
  size_t count = 0;
  for (size_t i = 0; i < before.channels.size(); ++i) {
    const auto& was = before.channels[i].subscriptions;
    const auto& is = rescued.found.channels[i].subscriptions;
    ASSERT_EQ(was.size(), is.size());
    for (size_t j = 0; j < was.size(); ++j, ++count) {
      EXPECT_EQ(was[j].state.id, is[j].state.id);
      EXPECT_EQ(was[j].state.durable_name, is[j].state.durable_name);
      EXPECT_EQ(was[j].state.last_sent, is[j].state.last_sent);
      EXPECT_EQ(was[j].state.is_closed, is[j].state.is_closed);
      EXPECT_EQ(was[j].pending, is[j].pending);
    }
  }
  EXPECT_GT(count, 0);
  ASSERT_TRUE(rescued.found.server.has_value());
  EXPECT_EQ(rescued.found.server->cluster_id, before.server->cluster_id);
}

TEST(StanRescue, SaysWhichMessagesNeedAnotherKey) {
  env::MemFileSystem files;
  tamper::CopyFromDisk("fixtures/stores/two-keys/store", files, "store");
  const stores::NamedKey first = {"key 1", stores::Secret(AsBytes("first key")), true};
  const stores::NamedKey second = {"key 2", stores::Secret(AsBytes("second key")), true};
  const RescuedStore one = Rescue(files, {"store"}, {second});
  EXPECT_EQ(one.report.messages(), 2);
  EXPECT_THAT(one.report.streams.back().lost, Contains(HasSubstr("2 of these are intact")));
  EXPECT_TRUE(Rescue(files, {"store"}, {first, second}, 2).report.is_all());
}

TEST(StanRescue, SaysThatAFileOfZerosHadPositions) {
  env::MemFileSystem files;
  tamper::CopyFromDisk("fixtures/stores/subscriptions/store", files, "store");
  ASSERT_TRUE(files.Remove("store/s/subs.dat").ok());
  ASSERT_TRUE(env::WriteWhole(files, "store/s/subs.dat", Bytes(1000)).ok());
  EXPECT_THAT(Rescue(files, {"store"}, {}).report.streams.back().lost,
              Contains(HasSubstr("s/subs.dat is damaged (nothing in it can be read)")));
}

TEST(StanRescue, SaysThatPositionsMayBeLost) {
  for (const bool is_missing : {true, false}) {
    env::MemFileSystem files;
    tamper::CopyFromDisk("fixtures/stores/subscriptions/store", files, "store");
    const std::string path = "store/s/subs.dat";
    if (is_missing) {
      ASSERT_TRUE(files.Remove(path).ok());
    } else {
      Bytes bytes = env::ReadWhole(files, path, 1 << 20).value();
      bytes.resize(bytes.size() - 3);
      ASSERT_TRUE(env::WriteWhole(files, path, bytes).ok());
    }
    const RescuedStore rescued = Rescue(files, {"store"}, {});
    EXPECT_THAT(
        rescued.report.streams.back().lost,
        Contains(HasSubstr(is_missing ? "s/subs.dat is missing" : "s/subs.dat is damaged")));
    // A whole copy beside it has them.
    tamper::CopyFromDisk("fixtures/stores/subscriptions/store", files, "copy");
    EXPECT_THAT(Rescue(files, {"store", "copy"}, {}).report.streams.back().lost, IsEmpty());
  }
}

}  // namespace
}  // namespace atrest::rescue
