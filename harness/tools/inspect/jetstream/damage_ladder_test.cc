// Every kind of file that servers of the three generations write, with each byte changed and cut at
// each length: a result, or what is wrong in words, and never much memory. A sample of the bytes is
// tried; with ATREST_FULL_LADDER (the job "ladder") it is every one.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>
#include <sys/resource.h>

#include "harness/stores/jetstream/testing/golden_jetstream.h"
#include "harness/tools/inspect/jetstream/survey_json.h"

namespace atrest::stores::jetstream {
namespace {

#if defined(ATREST_FULL_LADDER)
constexpr size_t kStep = 1;
#else
constexpr size_t kStep = 61;
#endif

#if defined(__SANITIZE_ADDRESS__)
constexpr bool kCountsMemory = false;
#elif defined(__has_feature)
constexpr bool kCountsMemory = !__has_feature(address_sanitizer);
#else
constexpr bool kCountsMemory = true;
#endif

// Files with bytes that say nothing: no checksum covers them, and what they hold is passed over.
bool HasIdleBytes(const std::string& path) {
  for (const char* name : {".fss", "thw.db", "sched.db", "sources.db", "peers.idx", "meta.sum"}) {
    if (path.ends_with(name)) return true;
  }
  return false;
}

// All that is said of a store.
class Transcript : public MessageVisitor {
 public:
  explicit Transcript(const StoreToRead& store) {
    std::ostringstream details;
    const auto damage = PrintSurvey(store, details);
    EXPECT_TRUE(damage.ok());
    text = details.str();
    for (const Unread& unread : damage.value()) (void)See(unread);
    EXPECT_TRUE(ReadStore(store, *this).ok());
  }
  Status See(const FoundMessage& message) override {
    text += "\n" + std::to_string(message.sequence) + " " + std::to_string(message.timestamp_ns) +
            message.subject + ToHex(message.header) + " " + ToHex(message.payload) +
            (message.is_deleted ? " deleted" : "") + (message.is_right ? "" : " wrong") +
            std::to_string(static_cast<int>(message.kind));
    return Status();
  }
  Status See(const Unread& unread) override {
    EXPECT_FALSE(unread.why.empty());
    text += "\n" + unread.file + " " + std::to_string(unread.offset) + " " + unread.why;
    return Status();
  }
  std::string text;
};

// The parameter: a folder of a golden store, "VERSION/NAME/store/..."
class DamageLadder : public testing::TestWithParam<std::string> {
 protected:
  void SetUp() override {
    const size_t store_end = GetParam().find("/store/");
    const std::string store = GetParam().substr(0, store_end);
    const std::string within = GetParam().substr(store_end + sizeof "/store/" - 1);
    keys_ = KeysOf(store);
    PosixTree disk(kGolden + GetParam());
    for (const TreeEntry& entry : disk.List().value()) {
      if (entry.kind != TreeEntry::Kind::kStored) continue;
      tree_.Put(within + "/" + entry.path, disk.Read(entry, 0).value());
      files_.push_back(within + "/" + entry.path);
    }
    ASSERT_FALSE(files_.empty());
  }

  std::string Read() { return Transcript({tree_, tree_.List().value(), "", keys_}).text; }

  void Climb(size_t step) {
    const std::string right = Read();
    for (const std::string& path : files_) {
      const Bytes whole = tree_.At(path);
      for (size_t at = 0; at < whole.size(); at += step) {
        Bytes changed = whole;
        changed[at] ^= static_cast<uint8_t>(1U << at % 8);
        Try(path, std::move(changed), right, at);
        Try(path, Bytes(whole.begin(), whole.begin() + static_cast<std::ptrdiff_t>(at)), right, at);
      }
      tree_.Put(path, whole);
    }
    EXPECT_EQ(Read(), right);
    ExpectLittleMemory();
  }

  void Try(const std::string& path, Bytes damaged, const std::string& right, size_t at) {
    tree_.Put(path, std::move(damaged));
    const std::string found = Read();
    // Never printed: they are long.
    if (!HasIdleBytes(path)) {
      EXPECT_TRUE(found != right) << path << " at " << at;
    }
  }

  static void ExpectLittleMemory() {
    constexpr long kMostKib = 512 * 1024;
    struct rusage usage = {};
    ASSERT_EQ(getrusage(RUSAGE_SELF, &usage), 0);
    if (kCountsMemory) {
      EXPECT_LT(usage.ru_maxrss, kMostKib);
    }
  }

  MemoryTree tree_;
  NamedKeys keys_;
  std::vector<std::string> files_;
};

TEST_P(DamageLadder, GivesAResultOrSaysWhatIsWrong) { Climb(kStep); }

std::vector<std::string> Folders() {
  std::vector<std::string> folders = {
      "2.9.10/aes/store/jetstream/$G/streams/ORDERS",
      "2.9.10/plain/store/jetstream/$G/streams/WORK",
      "2.10.27/chacha/store/jetstream/$G/streams/ORDERS",
      "2.10.27/s2-aes/store/jetstream/$G/streams/CMP",
      "2.10.27/s2-plain/store/jetstream/$G/streams/CMP",
  };
  // Those of a cluster have names that were drawn by it.
  for (const char* store : {"2.9.10/cluster-plain", "2.15.1/cluster-aes"}) {
    const std::string groups = std::string(store) + "/store/n1/jetstream/$SYS/_js_";
    for (const auto& entry : std::filesystem::directory_iterator(kGolden + groups)) {
      folders.push_back(groups + "/" + entry.path().filename().string());
    }
  }
  const std::string features = "2.15.1/features-plain/store/jetstream/$G/streams";
  for (const auto& entry : std::filesystem::directory_iterator(kGolden + features)) {
    folders.push_back(features + "/" + entry.path().filename().string());
  }
  std::ranges::sort(folders);
  return folders;
}

INSTANTIATE_TEST_SUITE_P(All, DamageLadder, testing::ValuesIn(Folders()),
                         [](const auto& info) { return "Folder" + std::to_string(info.index); });

}  // namespace
}  // namespace atrest::stores::jetstream
