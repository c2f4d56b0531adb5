#include "harness/drivers/client/credentials.h"

#include <gtest/gtest.h>

namespace atrest::client {
namespace {

// The key pair whose private key is the bytes 0 to 31. move_target_test.py logs in with it.
constexpr char kUserSeed[] = "SUAAAAICAMCAKBQHBAEQUCYMBUHA6EARCIJRIFIWC4MBSGQ3DQOR4H776Y";
constexpr char kUserKey[] = "UAB2CB576PHBBPQ5ODORRZ2LYCMWPZGWGCN2KDK7DXOIMZASKUY3RLKK";

TEST(CredentialsTest, ASeedGivesItsPublicKey) {
  const Credentials credentials = ParseCredentials(std::string(kUserSeed) + "\n").value();
  EXPECT_EQ(credentials.seed, kUserSeed);
  EXPECT_EQ(credentials.public_key, kUserKey);
  EXPECT_EQ(credentials.jwt, "");
}

TEST(CredentialsTest, ACredentialsFileMayHaveWindowsLineEnds) {
  const std::string text =
      "\xEF\xBB\xBF-----BEGIN NATS USER JWT-----\r\neyJ0.e30.c2ln\r\n"
      "------END NATS USER JWT------\r\n\r\nNKEYs are SUCH secrets.\r\n"
      "-----BEGIN USER NKEY SEED-----\r\n" +
      std::string(kUserSeed) + "\r\n------END USER NKEY SEED------\r\n";
  const Credentials credentials = ParseCredentials(text).value();
  EXPECT_EQ(credentials.jwt, "eyJ0.e30.c2ln");
  EXPECT_EQ(credentials.seed, kUserSeed);
}

TEST(CredentialsTest, ADamagedSeedIsRefusedAndNotPrinted) {
  std::string mistyped = kUserSeed;
  mistyped[20] = '7';
  for (const std::string& seed : {mistyped, std::string(kUserSeed, 50)})
    EXPECT_EQ(ParseCredentials(seed).status().message(), "the NKey seed is incomplete or mistyped");
  EXPECT_EQ(ParseCredentials(kUserKey).status().code(), Code::kInvalid);
}

}  // namespace
}  // namespace atrest::client
