// A copy is no reuse, and a constant is no payload.
#include "harness/conformance/oracles/run/opaque/equal_runs.h"

#include <gtest/gtest.h>

#include <initializer_list>
#include <string>

#include "reference/base/random.h"

namespace atrest::runner {
namespace {

constexpr size_t kCiphertextBytes = 2000;
constexpr size_t kThreePayloads = 3 * kCiphertextBytes;

// One random ciphertext for each number; equal numbers give equal bytes.
std::string Ciphertexts(std::initializer_list<uint64_t> numbers, size_t size = kCiphertextBytes) {
  std::string text;
  Bytes bytes(size);
  for (const uint64_t number : numbers) {
    Random(number).Fill(bytes);
    text += AsText(bytes);
  }
  return text;
}

RunWindows RunOfLogs(std::initializer_list<std::string> states, size_t capacity = 1 << 20) {
  RunWindows run(capacity);
  for (const std::string& log : states) run.Add({{{"log", log}}});
  return run;
}

RunComparison RepeatsIn(const std::string& equal, const std::string& control) {
  return CompareRepeats(RunOfLogs({equal}), RunOfLogs({control}), kThreePayloads);
}

TEST(EqualRuns, EqualCiphertextsAreFoundWithAndWithoutCopies) {
  EXPECT_EQ(RepeatsIn(Ciphertexts({1, 2, 1}), Ciphertexts({4, 5, 6})), RunComparison::kEqualBytes);
  EXPECT_EQ(RepeatsIn(Ciphertexts({1, 1, 1, 1, 1, 1}), Ciphertexts({4, 5, 6, 4, 5, 6})),
            RunComparison::kEqualBytes);
}

TEST(EqualRuns, CopiesInBothRunsAreNoReuse) {
  EXPECT_EQ(RepeatsIn(Ciphertexts({1, 2, 3, 1, 2, 1}), Ciphertexts({4, 5, 6, 4, 5, 4})),
            RunComparison::kUnrelated);
}

TEST(EqualRuns, ACopyInOnlyOneRunIsNotBlamed) {
  EXPECT_EQ(RepeatsIn(Ciphertexts({1, 2, 3, 1, 2, 3}), Ciphertexts({4, 5, 6})),
            RunComparison::kAmbiguous);
}

TEST(EqualRuns, StoringEqualPayloadsOnceIsNoReuse) {
  EXPECT_EQ(RepeatsIn(Ciphertexts({1, 1}), Ciphertexts({4, 5, 6, 4, 5, 6})),
            RunComparison::kUnrelated);
}

TEST(EqualRuns, ConstantsOfTheFormatOrOfOneStoreAreNoReuse) {
  EXPECT_EQ(RepeatsIn(Ciphertexts({9, 1, 9, 2, 9, 3}), Ciphertexts({9, 4, 9, 5, 9, 6})),
            RunComparison::kUnrelated);
  EXPECT_EQ(RepeatsIn(Ciphertexts({8, 1, 8, 2, 8, 3}), Ciphertexts({9, 4, 9, 5, 9, 6})),
            RunComparison::kUnrelated);
}

TEST(EqualRuns, DigestsOfEqualPayloadsAreNoReuse) {
  EXPECT_EQ(RepeatsIn(Ciphertexts({1, 2, 3}) + Ciphertexts({7, 7, 7}, 128),
                      Ciphertexts({4, 5, 6}) + Ciphertexts({10, 11, 12}, 128)),
            RunComparison::kUnrelated);
}

TEST(EqualRuns, AFileThatIsEmptiedAndRefilledRepeats) {
  const RunWindows control = RunOfLogs({Ciphertexts({4, 5}), "", Ciphertexts({6})});
  const RunWindows refilled = RunOfLogs({Ciphertexts({1, 2}), "", Ciphertexts({1})});
  const RunWindows grown = RunOfLogs({Ciphertexts({1}), Ciphertexts({1}), Ciphertexts({1, 2, 3})});
  EXPECT_EQ(CompareRepeats(refilled, control, kThreePayloads), RunComparison::kEqualBytes);
  EXPECT_EQ(CompareRepeats(grown, control, kThreePayloads), RunComparison::kUnrelated);
}

TEST(EqualRuns, FilesWithoutThePayloadsGiveNoEvidence) {
  const std::string constant = Ciphertexts({7, 8, 9}) + std::string(100'000, '\0');
  EXPECT_EQ(RepeatsIn(constant, constant), RunComparison::kNoPayloads);
  const RunWindows run = RunOfLogs({constant});
  EXPECT_EQ(CompareAcrossKeys(run, run, run, kThreePayloads), RunComparison::kNoPayloads);
}

TEST(EqualRuns, ASampleStillShowsReuseUntilItIsTooThin) {
  const auto compare = [](size_t capacity) {
    return CompareRepeats(RunOfLogs({Ciphertexts({1, 1, 1})}, capacity),
                          RunOfLogs({Ciphertexts({4, 5, 6})}, capacity), kThreePayloads);
  };
  EXPECT_EQ(compare(2000), RunComparison::kEqualBytes);
  EXPECT_EQ(compare(50), RunComparison::kTooLarge);
}

TEST(EqualRuns, OnlyBytesThatFollowThePayloadCountAcrossKeys) {
  const RunWindows first = RunOfLogs({Ciphertexts({9, 1, 2, 3})});
  const RunWindows control = RunOfLogs({Ciphertexts({9, 4, 5, 6})});
  const RunWindows encrypted = RunOfLogs({Ciphertexts({9, 10, 11, 12})});
  const RunWindows encoded = RunOfLogs({"shifted" + Ciphertexts({9, 10, 2, 12})});
  EXPECT_EQ(CompareAcrossKeys(first, encrypted, control, kThreePayloads),
            RunComparison::kUnrelated);
  EXPECT_EQ(CompareAcrossKeys(first, encoded, control, kThreePayloads), RunComparison::kEqualBytes);
}

}  // namespace
}  // namespace atrest::runner
