#include "harness/tools/audit/ledger.h"

#include <gtest/gtest.h>

#include "harness/tools/audit/report/wording.h"

namespace atrest::audit {
namespace {

class AuditLedgerTest : public testing::Test {
 protected:
  Report Concluded() const {
    return Conclude(ledger, keys, {}, [](const std::string&, bool) { return ""; });
  }
  void EnterDecrypted(uint64_t decrypted, uint64_t size) {
    Tally tally;
    tally.AddDecrypted(keys, keys.all().front(), stores::Cipher::kAes, {decrypted, 1});
    ledger.Enter({"store"}, "file", size, tally);
  }

  const Keys keys = Keys(stores::NamedKeys{{"key", stores::Secret(AsBytes("k"))}});
  Ledger ledger;
};

TEST_F(AuditLedgerTest, OneByteThatNoReaderCountsPreventsAPass) {
  EnterDecrypted(100, 100);
  EXPECT_EQ(Concluded().answer, Answer::kPass);
  EnterDecrypted(100, 101);
  EXPECT_EQ(Concluded().answer, Answer::kUnknown);
  EXPECT_EQ(Concluded().total[ByteClass::kUnknown].bytes, 1);
}

TEST_F(AuditLedgerTest, AFileThatIsCountedTwiceIsUnknown) {
  EnterDecrypted(200, 100);
  EXPECT_EQ(Concluded().total[ByteClass::kUnknown].bytes, 100);
  EXPECT_EQ(Concluded().total.Sum().bytes, 100);
}

TEST_F(AuditLedgerTest, AnUnreadFileOfUnknownSizePreventsAPass) {
  EnterDecrypted(100, 100);
  ledger.EnterUnread({"store"}, "link", 0);
  EXPECT_EQ(Concluded().answer, Answer::kUnknown);
}

TEST(AuditWordingTest, SizesHaveDecimalUnits) {
  EXPECT_EQ(SizeText(999), "999 B");
  EXPECT_EQ(SizeText(1000), "1.0 kB");
  EXPECT_EQ(SizeText(999'999), "999 kB");
  EXPECT_EQ(SizeText(5'250'000'000), "5.2 GB");
  EXPECT_EQ(SizeText(UINT64_MAX), "18.4 EB");
}

}  // namespace
}  // namespace atrest::audit
