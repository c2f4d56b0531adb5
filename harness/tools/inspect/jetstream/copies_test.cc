// Copies of stores as people make them: a part is missing, or a folder or file has another name.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>

#include <algorithm>
#include <cctype>
#include <functional>

#include "harness/stores/jetstream/testing/golden_jetstream.h"
#include "harness/tools/inspect/jetstream/survey_json.h"

namespace atrest::stores::jetstream {
namespace {

using testing::ElementsAre;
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
    std::ostringstream out;
    damage_ = PrintSurvey(read, out).value();
    ASSERT_TRUE(ReadStore(read, seen_).ok());
  }

  MemoryTree tree_;
  std::vector<Unread> damage_;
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
    const std::string block = std::string(kOrders) + "msgs/1.blk";
    Copy(store, [&](const std::string& path) { return path == block ? "" : path; });
    Read(KeysOf(store));
    EXPECT_THAT(seen_.missing, ElementsAre(block)) << store;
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
    EXPECT_THAT(damage_, IsEmpty()) << store << damage_[0].why;
    EXPECT_THAT(seen_.missing, IsEmpty()) << store;
    EXPECT_GE(seen_.messages.begin()->second, 9) << store;
  }
}

}  // namespace
}  // namespace atrest::stores::jetstream
