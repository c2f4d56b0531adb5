// Copies of stores as people make them: a part is missing, or a folder or file has another name.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cctype>
#include <functional>

#include "harness/stores/jetstream/testing/golden_jetstream.h"
#include "harness/tools/inspect/jetstream/survey.h"

namespace atrest::stores::jetstream {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;

// The name of each file in the copy; "" leaves it out.
using Rename = std::function<std::string(const std::string&)>;

class Counter : public MessageVisitor {
 public:
  Status See(const FoundMessage& message) override {
    if (message.kind == FoundKind::kMessage && !message.is_deleted) ++messages[message.stream];
    return Status();
  }
  Status See(const Unread& unread) override {
    missing.push_back(unread.file);
    return Status();
  }
  std::map<std::string, int> messages;
  std::vector<std::string> missing;
};

class CopiesTest : public testing::Test {
 protected:
  void Copy(const std::string& store, const Rename& rename) {
    PosixTree disk(kGolden + store + "/store");
    for (const TreeEntry& entry : disk.List().value()) {
      const std::string name = rename(entry.path);
      if (entry.kind != TreeEntry::Kind::kStored || name.empty()) continue;
      tree_.Put(name, disk.Read(entry, 0).value());
    }
  }

  void Read(const NamedKeys& keys) {
    const StoreToRead read{tree_, tree_.List().value(), "copy", keys};
    ASSERT_TRUE(IsStore(read.files));
    survey_ = SurveyStore(read).value();
    for (const Said& said : survey_.says) text_ += said.about + ": " + said.text + "\n";
    ASSERT_TRUE(ReadStore(read, seen_).ok());
  }

  MemoryTree tree_;
  Survey survey_;
  std::string text_;
  Counter seen_;
};

const char kOrders[] = "jetstream/$G/streams/ORDERS/";

std::string Replaced(std::string path, const std::string& from, const std::string& to) {
  const size_t at = path.find(from);
  return at == std::string::npos ? path : path.replace(at, from.size(), to);
}

TEST_F(CopiesTest, AMissingBlockIsNoWholeStore) {
  for (const std::string store : {"2.9.10/aes", "2.10.27/aes", "2.10.27/plain", "2.15.1/aes"}) {
    tree_ = MemoryTree();
    seen_ = Counter();
    text_.clear();
    const std::string block = std::string(kOrders) + "msgs/1.blk";
    Copy(store, [&](const std::string& path) { return path == block ? "" : path; });
    Read(KeysOf(store));
    EXPECT_THAT(seen_.missing, ElementsAre(block)) << store;
    EXPECT_FALSE(survey_.is_served) << store;
    EXPECT_EQ(text_.find("would deliver all messages"), std::string::npos) << text_;
  }
}

TEST_F(CopiesTest, TheFolderOfTheUsualAccountMayHaveAnotherName) {
  Copy("2.10.27/aes", [](const std::string& path) { return Replaced(path, "jetstream/$G/", ""); });
  Read(KeysOf("2.10.27/aes"));
  EXPECT_EQ(seen_.messages["ORDERS"], 10);
  EXPECT_THAT(seen_.missing, IsEmpty());
}

TEST_F(CopiesTest, ACopyOfAStreamBesideItIsReadToo) {
  Copy("2.10.27/aes", [](const std::string& path) { return path; });
  Copy("2.10.27/aes", [](const std::string& path) {
    return path.starts_with(kOrders) ? Replaced(path, "ORDERS", "ORDERS.bak") : "";
  });
  Read(KeysOf("2.10.27/aes"));
  EXPECT_THAT(seen_.messages, SizeIs(3));
  EXPECT_EQ(seen_.messages["$G/ORDERS.bak"], 10);
  EXPECT_THAT(seen_.missing, IsEmpty());
}

TEST_F(CopiesTest, NumbersOfBlocksHaveNoZerosBeforeThem) {
  Copy("2.10.27/aes", [](const std::string& path) {
    return path.starts_with(kOrders) ? Replaced(path, "1.blk", "01.blk") : path;
  });
  Read(KeysOf("2.10.27/aes"));
  EXPECT_THAT(seen_.missing, ElementsAre(std::string(kOrders) + "msgs/1.blk"));
}

TEST_F(CopiesTest, NamesInCapitals) {
  for (const std::string store : {"2.10.27/kv-aes", "2.15.1/aes", "2.9.10/plain"}) {
    tree_ = MemoryTree();
    seen_ = Counter();
    Copy(store, [](std::string path) {
      std::ranges::transform(path, path.begin(), [](char c) { return std::toupper(c); });
      return path;
    });
    Read(KeysOf(store));
    EXPECT_TRUE(survey_.is_served) << store;
    EXPECT_THAT(survey_.damage, IsEmpty()) << store << survey_.damage[0].why;
    EXPECT_THAT(seen_.missing, IsEmpty()) << store;
    EXPECT_GE(seen_.messages.begin()->second, 9) << store;
  }
}

// A server that ran with another key for a time, in which a client created a stream.
TEST_F(CopiesTest, StreamsUnderTwoKeys) {
  Copy("2.15.1/aes", [](const std::string& path) { return path.starts_with(kOrders) ? path : ""; });
  Copy("2.15.1/rotated", [](const std::string& path) {
    return path.find("/WORK/") != std::string::npos && path.find("/obs/") == std::string::npos
               ? path
               : "";
  });
  NamedKeys keys = KeysOf("2.15.1/aes");
  Read(keys);
  EXPECT_THAT(text_, HasSubstr("Streams that no given key decrypts: $G/WORK."));
  EXPECT_THAT(text_, HasSubstr("Find the other key"));
  keys.push_back(KeysOf("2.15.1/rotated")[0]);
  text_.clear();
  Read(keys);
  EXPECT_THAT(text_, HasSubstr("load only the streams that its key decrypts"));
  EXPECT_EQ(text_.find("consumers"), std::string::npos) << text_;
}

}  // namespace
}  // namespace atrest::stores::jetstream
