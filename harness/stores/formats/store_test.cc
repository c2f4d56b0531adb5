// The contract of the Store interface. Every implementation runs every test on all its samples.
#include "harness/stores/store.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>

#include "harness/stores/formats/store_formats.h"
#include "harness/stores/formats/testing/samples.h"
#include "reference/env/posix_env.h"

namespace atrest::stores::samples {
namespace {

using ::testing::IsEmpty;
using ::testing::IsSubsetOf;
using ::testing::Not;

// Keeps what a store passes to its visitor, by the name of the stream.
class Recording : public MessageVisitor {
 public:
  Status See(const FoundMessage& message) override {
    order[message.stream].push_back(message.sequence);
    const bool is_live =
        message.kind == FoundKind::kMessage && !message.is_deleted && !message.is_superseded;
    if (!message.is_right) {
      ++damaged;
    } else if (message.is_locked()) {
      ++locked;
    } else if (is_live) {
      payloads[message.stream][message.sequence] = AsText(message.payload);
      if (message.opened_by != nullptr) ++decrypted;
    }
    return Status();
  }
  Status See(const Unread& unread) override {
    EXPECT_THAT(unread.why, Not(IsEmpty()));
    ++(unread.is_locked ? locked : damaged);
    return Status();
  }

  std::map<std::string, Payloads> payloads;  // Of intact, live and readable messages.
  std::map<std::string, std::vector<uint64_t>> order;
  size_t decrypted = 0;
  size_t locked = 0;
  size_t damaged = 0;
};

Recording Record(Store& store, const ReadRequest& request) {
  Recording recording;
  const Status status = store.ReadMessages(request, recording);
  EXPECT_TRUE(status.ok()) << status.message();
  return recording;
}

ReadRequest ForAllStreams(Store& store, ReadMode mode) {
  ReadRequest request{{}, mode};
  for (const StreamInfo& stream : store.ListStreams().value()) request.streams.insert(stream.name);
  return request;
}

std::vector<uint64_t> SequencesOf(const Payloads& payloads) {
  std::vector<uint64_t> sequences;
  sequences.reserve(payloads.size());
  for (const auto& [sequence, payload] : payloads) sequences.push_back(sequence);
  return sequences;
}

class StoreContractTest : public ::testing::TestWithParam<Implementation> {
 protected:
  static void ForEachSample(const std::function<void(const Sample&, Store&)>& check) {
    static std::map<std::string, std::vector<Sample>> loaded;
    std::vector<Sample>& samples = loaded[GetParam().name];
    if (samples.empty()) samples = GetParam().samples();
    ASSERT_THAT(samples, Not(IsEmpty()));
    for (const Sample& sample : samples) {
      SCOPED_TRACE(sample.name);
      check(sample, *sample.open(sample.keys));
    }
  }

  // Also passes the messages that the real server delivered from the stream.
  static void ForEachStream(
      const std::function<void(Store&, const std::string&, const Payloads&)>& check) {
    ForEachSample([&](const Sample& sample, Store& store) {
      for (const StreamInfo& stream : store.ListStreams().value()) {
        SCOPED_TRACE(stream.name);
        check(store, stream.name, sample.messages.at(stream.served_as));
      }
    });
  }
};

TEST_P(StoreContractTest, ListsEachStreamOnceUnderTheServersName) {
  ForEachSample([](const Sample& sample, Store& store) {
    std::set<std::string> names;
    std::set<std::string> served_as;
    for (const StreamInfo& stream : store.ListStreams().value()) {
      EXPECT_TRUE(names.insert(stream.name).second) << stream.name;
      const bool is_first = served_as.insert(stream.served_as).second;
      EXPECT_TRUE(is_first || !stream.replica_of.empty()) << stream.name;
    }
    std::set<std::string> expected;
    for (const auto& [name, payloads] : sample.messages) expected.insert(name);
    EXPECT_EQ(served_as, expected);
  });
}

TEST_P(StoreContractTest, ServedModeReadsWhatTheRealServerDelivered) {
  ForEachStream([](Store& store, const std::string& stream, const Payloads& delivered) {
    Recording read = Record(store, {{stream}, ReadMode::kServed});
    EXPECT_EQ(read.order.size(), 1U) << "only the requested stream is read";
    EXPECT_EQ(read.order[stream], SequencesOf(delivered));
    EXPECT_EQ(read.payloads[stream], delivered);
    EXPECT_EQ(read.locked + read.damaged, 0U);
  });
}

TEST_P(StoreContractTest, SalvageFindsTheSameLiveMessagesInAnIntactStore) {
  ForEachSample([](const Sample& sample, Store& store) {
    Recording read = Record(store, ForAllStreams(store, ReadMode::kSalvage));
    for (const StreamInfo& stream : store.ListStreams().value())
      EXPECT_EQ(read.payloads[stream.name], sample.messages.at(stream.served_as)) << stream.name;
    EXPECT_EQ(read.locked + read.damaged, 0U);
    EXPECT_EQ(read.decrypted > 0, !sample.keys.empty());
  });
}

TEST_P(StoreContractTest, ReadingCanStartAtAnySequence) {
  ForEachStream([](Store& store, const std::string& stream, const Payloads& delivered) {
    const uint64_t last = delivered.rbegin()->first;
    for (const uint64_t first : {(delivered.begin()->first + last) / 2, last, last + 1}) {
      EXPECT_EQ(Record(store, {{stream}, ReadMode::kServed, first}).payloads[stream],
                Payloads(delivered.lower_bound(first), delivered.end()));
    }
  });
}

TEST_P(StoreContractTest, ListsTheDeliveredMessagesNewestFirst) {
  ForEachStream([](Store& store, const std::string& stream, const Payloads& delivered) {
    std::vector<uint64_t> listed;
    const Status status = store.ListMessages(stream, [&](const MessageEntry& entry) {
      listed.insert(listed.begin(), entry.sequence);
      EXPECT_GE(entry.stored_bytes, delivered.at(entry.sequence).size());
      EXPECT_GE(entry.counted_bytes, entry.stored_bytes);
    });
    EXPECT_TRUE(status.ok()) << status.message();
    EXPECT_EQ(listed, SequencesOf(delivered));
  });
}

TEST_P(StoreContractTest, ListsConsumersWithTheirPositions) {
  size_t checked = 0;
  ForEachSample([&](const Sample& sample, Store& store) {
    const ConsumerList list = store.ListConsumers().value();
    EXPECT_EQ(list.damage.size(), 0U);
    std::map<std::string, Positions> found;
    for (const Consumer& consumer : list.consumers) {
      found[consumer.stream][consumer.id] =
          Position(consumer.ack_floor, consumer.last_sent, consumer.unacknowledged.size());
    }
    for (const StreamInfo& stream : store.ListStreams().value()) {
      const auto expected = sample.consumers.find(stream.served_as);
      if (expected == sample.consumers.end()) continue;
      EXPECT_EQ(found[stream.name], expected->second) << stream.name;
      checked += expected->second.size();
    }
  });
  EXPECT_GT(checked, 0U);
}

TEST_P(StoreContractTest, AWrongOrMissingKeyIsReportedAndNeverYieldsWrongPayloads) {
  const NamedKeys wrong = {{"a wrong key", Secret(AsBytes("not the key")), true}};
  ForEachSample([&](const Sample& sample, Store&) {
    for (const NamedKeys& keys : {wrong, NamedKeys()}) {
      const auto store = sample.open(keys);
      for (const ReadMode mode : {ReadMode::kServed, ReadMode::kSalvage}) {
        Recording read = Record(*store, ForAllStreams(*store, mode));
        EXPECT_EQ(read.locked > 0, !sample.keys.empty());
        EXPECT_EQ(read.decrypted + read.damaged, 0U);
        for (const StreamInfo& stream : store->ListStreams().value()) {
          EXPECT_THAT(read.payloads[stream.name], IsSubsetOf(sample.messages.at(stream.served_as)));
        }
      }
    }
  });
}

TEST_P(StoreContractTest, ACorruptedMessageIsReportedAndCostsNoOther) {
  std::string scratch = ::testing::TempDir() + "atrest-store-XXXXXX";
  ASSERT_NE(::mkdtemp(scratch.data()), nullptr);
  const Sample sample = GetParam().corrupted_sample(scratch);
  const auto store = sample.open(sample.keys);
  for (const ReadMode mode : {ReadMode::kServed, ReadMode::kSalvage}) {
    Recording read = Record(*store, ForAllStreams(*store, mode));
    size_t missing = 0;
    for (const StreamInfo& stream : store->ListStreams().value()) {
      const Payloads& delivered = sample.messages.at(stream.served_as);
      EXPECT_THAT(read.payloads[stream.name], IsSubsetOf(delivered));
      missing += delivered.size() - read.payloads[stream.name].size();
    }
    EXPECT_EQ(missing, 1U);
    EXPECT_GT(read.damaged, 0U);
  }
  std::filesystem::remove_all(scratch);
}

class FailingVisitor : public MessageVisitor {
 public:
  Status See(const FoundMessage&) override { return Fail(); }
  Status See(const Unread&) override { return Fail(); }

  int calls = 0;

 private:
  Status Fail() {
    ++calls;
    return Status(Code::kIo, "the disk is full");
  }
};

TEST_P(StoreContractTest, AnErrorOfTheVisitorStopsTheReading) {
  ForEachSample([](const Sample&, Store& store) {
    for (const ReadMode mode : {ReadMode::kServed, ReadMode::kSalvage}) {
      FailingVisitor visitor;
      EXPECT_EQ(store.ReadMessages(ForAllStreams(store, mode), visitor).message(),
                "the disk is full");
      EXPECT_EQ(visitor.calls, 1);
    }
  });
}

INSTANTIATE_TEST_SUITE_P(All, StoreContractTest, ::testing::ValuesIn(Implementations()),
                         [](const auto& instance) { return instance.param.name; });

TEST(OpenStoreTest, RefusesWhatNoFormatRecognises) {
  env::PosixFileSystem disk;
  for (const char* address : {"fixtures/vectors", "fixtures/stores/aes/store/foo", "fixtures/none",
                              "fixtures/cluster/three-nodes-aes/a/raft/gold"})
    EXPECT_EQ(OpenStore({address}, {disk}).status().code(), Code::kUnsupported) << address;
}

TEST(OpenStoreTest, OnlyTheStoreOfAClusterNodeHasANodeId) {
  env::PosixFileSystem disk;
  const auto id_at = [&](const char* address) {
    return OpenStore({address}, {disk}).value()->ClusterNodeId();
  };
  EXPECT_EQ(id_at("fixtures/cluster/three-nodes-aes/b/store"), "b");
  EXPECT_EQ(id_at("fixtures/stores/aes/store"), "");
}

}  // namespace
}  // namespace atrest::stores::samples
