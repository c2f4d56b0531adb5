#include "harness/tools/analysis/stan/diagnosis.h"

#include <gtest/gtest.h>

#include "harness/tools/common/dry_run/testing/measured_stores.h"
#include "harness/tools/inspect/diagnosis/diagnosis_text.h"
#include "harness/tools/analysis/report.h"
#include "harness/tools/inspect/diagnosis/next_steps.h"
#include "reference/env/mem_file_system.h"

namespace atrest::diagnosis {
namespace {

constexpr char kKey[] = "correct horse battery staple";

class DiagnosisTest : public testing::Test {
 protected:
  void Use(const std::string& store) {
    forecast::CopyFromDisk("fixtures/stores/" + store + "/store", files_, "s");
  }
  void GiveKey(const std::string& key) {
    request_.keys.push_back({stores::Secret(AsBytes(key)), "--key-file k"});
  }
  void Cut(const std::string& name, uint64_t by) {
    Bytes bytes = env::ReadWhole(files_, "s/" + name, 1u << 28).value();
    bytes.resize(bytes.size() - by);
    ATREST_CHECK(env::WriteWhole(files_, "s/" + name, bytes).ok());
  }
  // The report in one line, so that a test need not know where lines are broken.
  std::string Report() {
    request_.directory = "s";
    request_.now_ns = 1'798'761'600'000'000'000;
    diagnosis_ = Diagnose(files_, request_).value();
    return InOneLine();
  }
  std::string InOneLine() {
    std::string line;
    for (const char c : PrintDiagnosis(diagnosis_) + NextStepText(NextStepFor(diagnosis_))) {
      const bool is_blank = c == ' ' || c == '\n';
      if (!is_blank || (!line.empty() && line.back() != ' ')) line += is_blank ? ' ' : c;
    }
    return line;
  }
  void ExpectIn(const std::string& report, const std::vector<std::string>& parts) {
    for (const std::string& part : parts) {
      EXPECT_NE(report.find(part), std::string::npos) << part << "\nis not in:\n" << report;
    }
  }

  env::MemFileSystem files_;
  Request request_;
  Diagnosis diagnosis_;
};

TEST_F(DiagnosisTest, AWholeStoreWithItsKey) {
  Use("aes");
  GiveKey(kKey);
  const std::string report = Report();
  ExpectIn(report, {"s is a NATS Streaming file store, cluster \"test-cluster\".",
                    "Damage None found.", "The key (--key-file k) decrypts all",
                    "A server with -encrypt and the key would start and deliver all",
                    "Assumes The server runs with -encrypt and has the key (--key-file k).",
                    "Next Configure the server with the key (--key-file k)"});
  EXPECT_EQ(report.find("horse"), std::string::npos);
  EXPECT_TRUE(diagnosis_.gives_all());
}

TEST_F(DiagnosisTest, AKeyWithALineEnd) {
  Use("aes");
  GiveKey(std::string(kKey) + "\n");
  const std::string report = Report();
  ExpectIn(report,
           {"decrypts none of", "The same key without its trailing newline decrypts all of them.",
            "and the key without its trailing newline would start and deliver all",
            "Give the server the key without its trailing newline."});
  EXPECT_EQ(report.find("horse"), std::string::npos);
  EXPECT_TRUE(diagnosis_.no_key_fits());
}

TEST_F(DiagnosisTest, AWrongKeyAnEmptyKeyAndNone) {
  Use("aes");
  ExpectIn(Report(), {"No key was given", "of them as ciphertext", "--key-file FILE"});
  GiveKey("wrong");
  const std::string report = Report();
  ExpectIn(report, {"decrypts none of", "message authentication failed", "stalls there permanently",
                    "Find the key", "Do not run a server on this store with the wrong key"});
  EXPECT_EQ(report.find("atrest export"), std::string::npos) << "it would write next to nothing";
  EXPECT_TRUE(diagnosis_.no_key_fits());
  request_.keys.clear();
  GiveKey("");
  ExpectIn(Report(), {"is empty", "would fail to start with this error: encryption key required"});
}

TEST_F(DiagnosisTest, AHalfCopiedStore) {
  Use("aes");
  GiveKey(kKey);
  const uint64_t stored = (Report(), diagnosis_.summary.stored());
  Cut("foo/msgs.1.dat", 3000);
  const std::string report = Report();
  EXPECT_EQ(diagnosis_.summary.stored(), stored) << "the index still knows them";
  ASSERT_TRUE(diagnosis_.remedy.has_value());
  EXPECT_EQ(diagnosis_.remedy->options, (std::vector<std::string>{"-file_truncate_bad_eof"}));
  EXPECT_LT(diagnosis_.remedy->given, stored);
  ExpectIn(report, {"would fail to start", "Work on a copy of the store",
                    "with -file_truncate_bad_eof. It will deliver " +
                        std::to_string(diagnosis_.remedy->given) + " of " + std::to_string(stored) +
                        " messages",
                    "atrest rescue"});
}

TEST_F(DiagnosisTest, WhatIsMissingIsSaid) {
  Use("killed");
  GiveKey("crash");
  ASSERT_TRUE(files_.Remove("s/server.dat").ok());
  ASSERT_TRUE(files_.Remove("s/k/msgs.1.idx").ok());
  ExpectIn(Report(),
           {"server.dat is missing", "k/msgs.1.idx is missing. A server rebuilds this index",
            "would start and deliver all"});
}

TEST_F(DiagnosisTest, BinaryPayloadsInClear) {
  Use("plaintext");
  Report();
  // One in 128 of them begins like a sealed one.
  diagnosis_.summary.channels[0].in_clear = 1280;
  diagnosis_.summary.channels[0].sealed = 10;
  EXPECT_TRUE(diagnosis_.may_be_in_clear());
  const std::string report = InOneLine();
  ExpectIn(report, {"appear to be plaintext. Only 10 of them could be ciphertext"});
  EXPECT_EQ(report.find("--key-file"), std::string::npos);
  diagnosis_.summary.channels[0].sealed = 1000;
  EXPECT_FALSE(diagnosis_.may_be_in_clear());
}

TEST_F(DiagnosisTest, FilesThatACopyHasLost) {
  Use("aes");
  GiveKey(kKey);
  ASSERT_TRUE(files_.Remove("s/foo/msgs.1.dat").ok());
  for (const char* file : {"msgs.1.dat", "msgs.1.idx", "subs.dat"}) {
    ASSERT_TRUE(files_.Remove(std::string("s/foo.bar/") + file).ok());
  }
  ExpectIn(Report(), {"foo/msgs.1.dat is missing", "Channel \"foo.bar\" has no files",
                      "If this directory is itself a copy"});
  EXPECT_TRUE(diagnosis_.is_damaged());
}

TEST_F(DiagnosisTest, AnIndexThatLostMessagesInSilence) {
  Use("killed");
  GiveKey("crash");
  Cut("k/msgs.1.idx", 32);
  const std::string report = Report();
  ASSERT_TRUE(diagnosis_.remedy.has_value()) << report;
  EXPECT_EQ(diagnosis_.remedy->removed, (std::vector<std::string>{"k/msgs.1.idx"}));
  ExpectIn(report,
           {"k/msgs.1.idx does not list every message in its data file",
            "It would overlook 1 stored message", "Remove these files from the copy: k/msgs.1.idx",
            "It will deliver all 9 messages"});
}

TEST_F(DiagnosisTest, AFileWithoutAMessageThatCanBeRead) {
  Use("key-precedence");
  Bytes bytes = env::ReadWhole(files_, "s/p/msgs.1.dat", 1u << 28).value();
  bytes.at(4 + 8 + 2) ^= 2;  // of the record's second field, its kind
  ATREST_CHECK(env::WriteWhole(files_, "s/p/msgs.1.dat", bytes).ok());
  ExpectIn(Report(),
           {"would fail to start", "Remove these files from the copy: p/msgs.1.dat", "p/msgs.1.idx",
            "with its usual options. It will start, but has no messages."});
}

// What makes a record's second field one of another kind.
TEST_F(DiagnosisTest, OneMessageThatCannotBeDecoded) {
  Use("plaintext");
  const Bytes whole = env::ReadWhole(files_, "s/foo/msgs.1.dat", 1u << 28).value();
  const Bytes index = env::ReadWhole(files_, "s/foo/msgs.1.idx", 1u << 28).value();
  const auto damage = [&](uint64_t offset) {
    Bytes bytes = whole;
    bytes.at(offset + 8 + 2) ^= 2;
    ATREST_CHECK(env::WriteWhole(files_, "s/foo/msgs.1.dat", bytes).ok());
  };
  damage(4);
  ExpectIn(Report(), {"would start, but would deliver 6 of 7 messages", "atrest rescue"});
  // Of the last one a server reads the record when it starts.
  damage(LoadLe64(&index.at(index.size() - 32 + 8)));
  ExpectIn(Report(), {"would fail to start", "Remove these files from the copy: foo/msgs.1.dat",
                      "foo/msgs.1.idx", "with its usual options. It will deliver 4 of 6 messages",
                      "atrest rescue"});
}

TEST_F(DiagnosisTest, TwoKeys) {
  Use("two-keys");
  GiveKey("first key");
  GiveKey("second key\r\n");
  ExpectIn(Report(), {"Key 1 (--key-file k) decrypts 2 of 4 encrypted messages.",
                      "Key 2 (--key-file k) decrypts none of the 4 encrypted messages. The same "
                      "key without its trailing newline decrypts 2 of 4 encrypted messages",
                      "-encrypt and key 1 would start, but would deliver 2 of 4 messages",
                      "`atrest export` accepts several"});
}

TEST_F(DiagnosisTest, ThePastedOptionsOfAServer) {
  Use("aes");
  request_.server.arguments = {"-dir", "/var/lib/stan",    "-encryption_key",
                               kKey,   "-cluster_node_id", "a"};
  const std::string report = Report();
  ExpectIn(report,
           {"The key (from the server's options) decrypts all", "A server with the given options",
            "deliver all", "ignores the following settings: -cluster_node_id"});
  EXPECT_EQ(report.find("horse"), std::string::npos);
}

}  // namespace
}  // namespace atrest::diagnosis
