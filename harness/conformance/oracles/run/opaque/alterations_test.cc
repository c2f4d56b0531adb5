// The chosen alterations include the one that shows each kind of fault.
#include "harness/conformance/oracles/run/opaque/alterations.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <string>

#include "reference/base/random.h"
#include "reference/env/mem_file_system.h"

namespace atrest::runner {
namespace {

using AlteredFiles = std::map<std::string, std::string>;

std::string RandomText(uint64_t seed, size_t size) {
  Bytes bytes(size);
  Random(seed).Fill(bytes);
  return std::string(AsText(bytes));
}

// The files after each alteration, all written to one directory as the experiments do.
std::vector<AlteredFiles> OutcomesOf(const StoreImage& image,
                                     const std::vector<Alteration>& alterations) {
  env::MemFileSystem files;
  std::vector<AlteredFiles> outcomes;
  for (const Alteration& alteration : alterations) {
    EXPECT_TRUE(WriteStoreImage(image, alteration, files, "/store").ok());
    outcomes.push_back(ReadStoreImage(files, "/store").value().files);
  }
  return outcomes;
}

bool IsAmong(const AlteredFiles& wanted, const std::vector<AlteredFiles>& outcomes) {
  return std::ranges::contains(outcomes, wanted);
}

TEST(Alterations, FilesAreExchangedAloneAndTogether) {
  const StoreImage store = {{{"check", "a"}, {"key", "A"}, {"log", "first"}, {"of/a", "1"}}};
  const StoreImage other = {{{"check", "b"}, {"key", "B"}, {"log", "other"}, {"of/b", "2"}}};
  const auto outcomes = OutcomesOf(store, FileMixtures(store, other));
  EXPECT_TRUE(IsAmong({{"check", "b"}, {"key", "A"}, {"log", "first"}, {"of/a", "1"}}, outcomes));
  EXPECT_TRUE(IsAmong({{"check", "b"}, {"key", "A"}, {"log", "first"}, {"of/b", "2"}}, outcomes));
  EXPECT_TRUE(IsAmong({{"key", "A"}, {"log", "first"}, {"of/a", "1"}}, outcomes));
  EXPECT_FALSE(IsAmong(other.files, outcomes));
}

TEST(Alterations, AHeaderIsExchangedWholeAndByField) {
  const std::string key = RandomText(1, 32);
  const std::string header = "MAGIC" + key + RandomText(2, 48);
  const std::string other_check = RandomText(4, 48);
  const std::string other_header = "MAGIC" + RandomText(3, 32) + other_check;
  const std::string records = RandomText(5, 3000);
  const StoreStates store = {{{{"db", header}}}, {{{"db", header + records}}}};
  const StoreStates other = {{{{"db", other_header}}},
                             {{{"db", other_header + RandomText(6, 3000)}}}};
  const auto outcomes = OutcomesOf(store.after, HeaderMixtures(store, other));
  EXPECT_TRUE(IsAmong({{"db", other_header + records}}, outcomes));
  EXPECT_TRUE(IsAmong({{"db", "MAGIC" + key + other_check + records}}, outcomes));
}

TEST(Alterations, AKeyBetweenTwoFieldsOfTheCheckIsKept) {
  const auto states = [](const std::string& salt, const std::string& key, const std::string& tag) {
    const StoreImage image = {{{"meta", "salt=" + salt + ", key=" + key + ", tag=" + tag}}};
    return StoreStates{image, image};
  };
  const StoreStates store = states("aaaa", "bbbbbbbb", "cccc");
  const StoreStates other = states("xxxx", "yyyyyyyy", "zzzz");
  EXPECT_TRUE(IsAmong(states("xxxx", "bbbbbbbb", "zzzz").after.files,
                      OutcomesOf(store.after, HeaderMixtures(store, other))));
}

TEST(Alterations, LeftoversTakeThePlaceOfTheirSuccessors) {
  const StoreImage before = {{{"key", "old key"}, {"log", "1"}}};
  const StoreImage after = {
      {{"key", "new key"}, {"history", "- old key -"}, {"key.tmp", "pending"}, {"log", "12"}}};
  const auto outcomes = OutcomesOf(after, LeftoverMixtures(before, after));
  EXPECT_EQ(outcomes.front(), after.files);
  for (const char* leftover : {"old key", "pending"}) {
    AlteredFiles wanted = after.files;
    wanted["key"] = leftover;
    EXPECT_TRUE(IsAmong(wanted, outcomes)) << leftover;
  }
}

TEST(Alterations, WhatARotationHasOverwrittenIsNoLeftover) {
  const StoreImage before = {{{"key", "old key"}, {"log", "1"}}};
  const StoreImage after = {{{"key", "new key"}, {"log", "12"}}};
  for (AlteredFiles& files : OutcomesOf(after, LeftoverMixtures(before, after)))
    EXPECT_NE(files["key"], "old key");
}

TEST(Alterations, DamageHitsOnlyWhatTheMessagesHaveAdded) {
  const std::string catalogue = RandomText(1, 20'000);
  const std::string records = RandomText(2, 8000);
  const StoreStates store = {
      {{{"catalogue", catalogue}, {"db", catalogue + std::string(20'000, '\0')}}},
      {{{"catalogue", catalogue},
        {"db", catalogue + records + std::string(12'000, '\0')},
        {"wal", records}}}};
  std::map<std::string, int> counts;
  for (const Alteration& damage : SingleFileDamage(store)) {
    ++counts[EditedPaths(damage)];
    const FileEdit& edit = damage.front();
    const size_t at = edit.offset.value_or(SIZE_MAX);
    EXPECT_LT(at - (edit.path == "db" ? catalogue.size() : 0), records.size());
    EXPECT_NE(OutcomesOf(store.after, {damage}).front(), store.after.files);
  }
  EXPECT_EQ(counts, (std::map<std::string, int>{{"db", 4}, {"db, wal", 4}, {"wal", 4}}));
}

}  // namespace
}  // namespace atrest::runner
