#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "harness/stores/jetstream/testing/golden_jetstream.h"
#include "harness/tools/audit/directories.h"
#include "harness/tools/audit/report/report.h"

namespace atrest::audit::jetstream {
namespace {

constexpr char kPlantedPayload[] = "card 4111 1111 1111 1111";

// A golden store in memory.
class AuditedStore {
 public:
  explicit AuditedStore(const std::string& name) : keys_(stores::jetstream::KeysOf(name)) {
    stores::PosixTree disk(stores::jetstream::kGolden + name + "/store");
    const Files files = disk.List().value();
    for (const stores::TreeEntry& file : files) {
      if (file.kind != stores::TreeEntry::Kind::kStored) continue;
      tree.Put(file.path, disk.Read(file, 0).value());
      paths.push_back(file.path);
    }
  }

  Report Audit() {
    Ledger ledger;
    EXPECT_TRUE(AuditDirectory({tree, "store", "store"}, {keys_, ledger}).ok());
    return Conclude(ledger, keys_, {}, [](const std::string&, bool) { return ""; });
  }
  uint64_t Size() const {
    uint64_t size = 0;
    for (const std::string& path : paths) size += tree.At(path).size();
    return size;
  }

  stores::MemoryTree tree;
  std::vector<std::string> paths;

 private:
  const Keys keys_;
};

RC_GTEST_PROP(JetStreamAuditTest, APayloadAnywhereInAnyFilePreventsAPass, (bool overwrites)) {
  AuditedStore store(*rc::gen::element<std::string>("2.9.10/chacha", "2.9.10/cluster-aes",
                                                    "2.10.27/s2-aes", "2.15.1/cluster-aes"));
  RC_ASSERT(store.Audit().answer == Answer::kPass);
  const std::string path = *rc::gen::elementOf(store.paths);
  std::string bytes(AsText(store.tree.At(path)));
  const size_t at =
      *rc::gen::resize(rc::kNominalSize, rc::gen::inRange<size_t>(0, bytes.size() + 1));
  store.tree.Put(path, ToBytes(bytes.replace(at, overwrites ? sizeof kPlantedPayload - 1 : 0,
                                             kPlantedPayload)));
  const Report report = store.Audit();
  RC_ASSERT(report.answer != Answer::kPass);
  RC_ASSERT(report.total.Sum().bytes == store.Size());
}

TEST(JetStreamAuditTest, APayloadAfterOrInPlaceOfEachFilePreventsAPass) {
  for (const char* name : {"2.9.10/aes", "2.15.1/features-aes", "2.15.1/cluster-aes"}) {
    AuditedStore store(name);
    ASSERT_EQ(store.Audit().answer, Answer::kPass) << name;
    for (const std::string& path : store.paths) {
      const std::string original(AsText(store.tree.At(path)));
      for (const std::string& planted : {original + "pin", std::string("4111111111111111")}) {
        store.tree.Put(path, ToBytes(planted));
        EXPECT_NE(store.Audit().answer, Answer::kPass) << name << " " << path;
      }
      store.tree.Put(path, ToBytes(original));
    }
  }
}

}  // namespace
}  // namespace atrest::audit::jetstream
