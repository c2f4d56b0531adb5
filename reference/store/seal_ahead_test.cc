#include "reference/store/seal_ahead.h"

#include <gtest/gtest.h>

namespace atrest::store {
namespace {

class SealAheadTest : public ::testing::TestWithParam<crypto::Cipher> {
 protected:
  SealAheadTest() {
    for (size_t i = 0; i < 300; ++i) payloads_.emplace_back(1 + i * 37, static_cast<uint8_t>(i));
  }
  // Its counter wraps within the run.
  static crypto::Envelope MakeEnvelope() {
    return {GetParam(),
            crypto::DeriveChannelKey(crypto::Secret(AsBytes("mykey")), "foo"),
            {{1, 2, 3, 4}, UINT64_MAX - 100}};
  }
  std::vector<ByteView> Views() const { return {payloads_.begin(), payloads_.end()}; }

  std::vector<Bytes> payloads_;
  crypto::Envelope envelope_ = MakeEnvelope();
  crypto::Envelope alone_ = MakeEnvelope();
  env::Helper helper_;
  std::shared_ptr<RunCiphers> ciphers_ = std::make_shared<RunCiphers>(envelope_.key());
};

TEST_P(SealAheadTest, TheBytesAreThoseOfTheEnvelopeAlone) {
  SealAhead ahead(helper_, ciphers_, envelope_, Views());
  for (Bytes& payload : payloads_) {
    ASSERT_EQ(ahead.Seal(payload), alone_.Seal(payload));
    payload = Bytes();  // it is no longer borrowed
  }
  EXPECT_EQ(ahead.Seal(AsBytes("one more")), alone_.Seal(AsBytes("one more")));
}

TEST_P(SealAheadTest, APayloadThatIsLeftOutUsesNoNonce) {
  SealAhead ahead(helper_, ciphers_, envelope_, Views());
  for (const size_t i : {0U, 1U, 3U, 2U, 4U}) {
    ASSERT_EQ(ahead.Seal(payloads_[i]), alone_.Seal(payloads_[i])) << i;
  }
}

TEST_P(SealAheadTest, APartOfThePayloadIsAnotherOne) {
  SealAhead ahead(helper_, ciphers_, envelope_, {payloads_[9], payloads_[8]});
  const ByteView part = ByteView(payloads_[9]).first(5);
  EXPECT_EQ(ahead.Seal(part), alone_.Seal(part));
}

TEST_P(SealAheadTest, WhatWasSealedInVainUsesNoNonce) {
  EXPECT_EQ(SealAhead(helper_, ciphers_, envelope_, Views()).Seal(payloads_[0]),
            alone_.Seal(payloads_[0]));
  EXPECT_EQ(envelope_.Seal(payloads_[7]), alone_.Seal(payloads_[7]));
}

INSTANTIATE_TEST_SUITE_P(Ciphers, SealAheadTest,
                         ::testing::Values(crypto::Cipher::kAes, crypto::Cipher::kChaCha));

TEST(SealAheadPaysTest, OnlyForManyBytesInPayloadsThatAreNotSmall) {
  const auto pays = [](size_t count, size_t size) {
    const Bytes payload(size);
    return SealAhead::Pays(std::vector<ByteView>(count, payload));
  };
  EXPECT_TRUE(pays(64, 512));
  EXPECT_FALSE(pays(63, 512));
  EXPECT_FALSE(pays(1024, 511));
  EXPECT_FALSE(pays(1, 1 << 20));
}

}  // namespace
}  // namespace atrest::store
