#include "reference/store/open_ahead.h"

#include <gtest/gtest.h>

#include "reference/crypto/envelope.h"
#include "reference/env/posix_threads.h"
#include "reference/store/crypto_store.h"
#include "reference/store/file_store_fixture.h"

namespace atrest::store {
namespace {

// Sealed messages, 40 of 32 KiB unless a test says otherwise, in the cache of a file store.
class OpenAheadTest : public ::testing::Test, protected FileStoreFixture {
 protected:
  static constexpr uint64_t kCount = 40;

  std::string Plain(uint64_t sequence) const {
    return std::string(size_ + sequence % 7, static_cast<char>('0' + sequence % 64));
  }
  void Fill(uint64_t damaged = 0, uint64_t count = kCount) {
    Open();
    crypto::Envelope envelope(crypto::Cipher::kAes, key_, {{}, 1});
    for (uint64_t sequence = 1; sequence <= count; ++sequence) {
      Bytes sealed = envelope.Seal(AsBytes(Plain(sequence)));
      if (sequence == damaged) sealed[20] ^= 1;
      Put(sequence, std::string(AsText(sealed)));
    }
    reader_.emplace(OpenAhead::Reader{Messages(), std::make_shared<RunCiphers>(key_)});
  }
  // Of each that is read: '+' where it was opened ahead.
  std::string Read(uint64_t from, uint64_t to, uint64_t step = 1) {
    std::string marks;
    for (uint64_t sequence = from; sequence <= to; sequence += step) {
      const auto plaintext =
          ahead_.PlaintextOf(*reader_, sequence, Messages().Lookup(sequence).value());
      EXPECT_TRUE(!plaintext || AsText(*plaintext) == Plain(sequence)) << sequence;
      marks += plaintext ? '+' : '-';
    }
    return marks;
  }
  // MARKS, where there is a second processor.
  static std::string Helped(const std::string& marks) {
    return env::Processors() > 1 ? marks : std::string(marks.size(), '-');
  }

  size_t size_ = 32 << 10;
  const crypto::Secret master_{AsBytes("mykey")};
  const crypto::Secret key_ = crypto::DeriveChannelKey(master_, "foo");
  env::Helper helper_;
  OpenAhead ahead_{helper_};
  std::optional<OpenAhead::Reader> reader_;
};

TEST_F(OpenAheadTest, BeginsBehindARunAndIsNeverFurtherAheadThanThat) {
  Fill();
  EXPECT_EQ(Read(1, 2), "--");
  EXPECT_LE(reader_->looked_to, 5U);
  EXPECT_EQ(Read(3, kCount + 1), Helped(std::string(kCount - 2, '+') + "-"));
}

TEST_F(OpenAheadTest, NotForAReaderThatJumps) {
  Fill();
  EXPECT_EQ(Read(1, 20, 2), "----------");
}

TEST_F(OpenAheadTest, GoesWithTheReaderThatAskedLast) {
  Fill();
  EXPECT_EQ(Read(1, 6), Helped("--++++"));
  EXPECT_EQ(Read(21, 26), Helped("--++++"));
  EXPECT_EQ(Read(7, 12), Helped("--++++"));
}

TEST_F(OpenAheadTest, BeginsAgainBehindWhatWasCleared) {
  Fill();
  Read(1, 6);
  ahead_.Clear();
  EXPECT_TRUE(Read(7, 30).ends_with(Helped("++++++++++")));
}

TEST_F(OpenAheadTest, TheChannelMayEndWhileItsMessagesAreOpened) {
  Fill();
  EXPECT_EQ(Read(1, 12), Helped("--++++++++++"));
  const MessagePtr next = Messages().Lookup(13).value();
  reader_.reset();
  ASSERT_TRUE(store_->DeleteChannel("foo").ok());
  ahead_.Clear();
  EXPECT_EQ(next.use_count(), 1);
}

TEST_F(OpenAheadTest, WhatDoesNotOpenIsLeftToTheCaller) {
  Fill(/*damaged=*/7);
  EXPECT_EQ(Read(1, 9), Helped("--++++-++"));
}

TEST_F(OpenAheadTest, SmallMessagesToo) {
  size_ = 10;
  Fill(/*damaged=*/510, /*count=*/2'000);
  EXPECT_EQ(Read(1, 100), std::string(100, '-'));
  Read(101, 499);
  EXPECT_EQ(Read(500, 1'000), Helped(std::string(10, '+') + "-" + std::string(490, '+')));
}

TEST_F(OpenAheadTest, ASealingStoreGivesAllUpToADamagedOneAndThenItsError) {
  Fill(/*damaged=*/30);
  Close();
  auto files = FileStore::Open(env_, log_, "d", limits_, options_).value();
  store_ = MakeCryptoStore(std::move(files), entropy_, {crypto::Cipher::kChaCha, master_}).value();
  ASSERT_TRUE(store_->Recover().ok());
  for (uint64_t sequence = 1; sequence < 30; ++sequence) {
    EXPECT_TRUE(AsText(Messages().Lookup(sequence).value()->payload()) == Plain(sequence));
  }
  EXPECT_EQ(Messages().Lookup(30).status().message(), "cipher: message authentication failed");
}

}  // namespace
}  // namespace atrest::store
