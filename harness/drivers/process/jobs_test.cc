#include "harness/drivers/process/jobs.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <pthread.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <csignal>
#include <cstdint>
#include <map>
#include <stdexcept>
#include <utility>

#include "harness/drivers/process/setup_error.h"

namespace atrest::runner {
namespace {

using ToldPieces = std::map<size_t, std::string>;

// Notes of each piece its answer, or how its worker ended.
auto NoteIn(ToldPieces& told) {
  return [&told](size_t piece, const std::optional<std::string>& answer, const std::string& how) {
    told[piece] = answer.value_or(how);
  };
}

// Ends a worker, and leaves a child that holds its pipes until HOLD is closed.
[[noreturn]] void EndButForAChild(const int (&hold)[2]) {
  if (::fork() == 0) {
    ::close(hold[1]);
    char byte;
    (void)!::read(hold[0], &byte, 1);
    ::_exit(0);
  }
  ::_exit(7);
}

// What was told of each piece: its answer, or "!" and how its worker ended.
ToldPieces Told(uint64_t jobs, size_t pieces, const std::function<std::string(size_t)>& work) {
  ToldPieces told;
  const auto done = [&](size_t piece, const std::optional<std::string>& answer,
                        const std::string& how) {
    EXPECT_FALSE(told.contains(piece)) << piece << " is told twice";
    told[piece] = answer ? *answer : "!" + how;
  };
  EXPECT_TRUE(DoInJobs({jobs, pieces, work, done}).ok());
  return told;
}

TEST(JobsTest, EveryPieceIsDoneOnceInAnotherProcess) {
  const pid_t here = ::getpid();
  const auto told = Told(3, 50, [&](size_t piece) {
    return ::getpid() == here ? "here" : std::to_string(piece * piece);
  });
  ASSERT_EQ(told.size(), 50u);
  for (const auto& [piece, answer] : told) EXPECT_EQ(answer, std::to_string(piece * piece));
}

TEST(JobsTest, AnswersLargerThanAPipeComeWhole) {
  const auto told = Told(
      2, 4, [](size_t piece) { return std::string(3'000'000, static_cast<char>('a' + piece)); });
  EXPECT_EQ(told.at(3), std::string(3'000'000, 'd'));
}

TEST(JobsTest, AWorkerThatEndsTakesOnlyItsPieceWithIt) {
  const auto told = Told(2, 10, [](size_t piece) -> std::string {
    if (piece == 2) ::kill(::getpid(), SIGKILL);
    if (piece == 5) ::_exit(3);
    return "done";
  });
  ASSERT_EQ(told.size(), 10u);
  for (const auto& [piece, answer] : told)
    EXPECT_EQ(answer, piece == 2 ? "!signal 9" : piece == 5 ? "!exit 3" : "done");
}

TEST(JobsTest, OneWorkerThatKeepsEndingGetsThroughAllTheSame) {
  const auto told = Told(1, 6, [](size_t) -> std::string { ::_exit(1); });
  ASSERT_EQ(told.size(), 6u);
  EXPECT_EQ(told.at(5), "!exit 1");
}

TEST(JobsTest, AWorkerWhoseChildHoldsItsPipeIsNotWaitedFor) {
  int hold[2];
  ASSERT_EQ(::pipe(hold), 0);
  const auto told = Told(1, 1, [&](size_t) -> std::string { EndButForAChild(hold); });
  EXPECT_EQ(told.at(0), "!exit 7");
  ::close(hold[0]);
  ::close(hold[1]);
}

TEST(JobsTest, AnExceptionEndsNoMoreThanItsPiece) {
  const pid_t here = ::getpid();
  ToldPieces told;
  try {
    told = Told(1, 3, [](size_t piece) -> std::string {
      if (piece == 1) throw std::runtime_error("none of the parent's business");
      return "done";
    });
  } catch (const std::runtime_error&) {
    if (::getpid() != here) ::_exit(0);
    throw;
  }
  EXPECT_EQ(told, (ToldPieces{
                      {0, "done"}, {1, "!exception: none of the parent's business"}, {2, "done"}}));
}

bool g_forks_die = false;

TEST(JobsTest, WorkersThatDieBeforeTheyDoAnythingAreNotReplacedForEver) {
  ASSERT_EQ(::pthread_atfork(nullptr, nullptr,
                             [] {
                               if (g_forks_die) ::_exit(9);
                             }),
            0);
  g_forks_die = true;
  const auto told = Told(2, 5, [](size_t) { return std::string("done"); });
  g_forks_die = false;
  ASSERT_EQ(told.size(), 5u);
  for (const auto& [piece, answer] : told) EXPECT_EQ(answer, "!no worker that lives");
}

TEST(JobsTest, AnAnswerInAPipeThatSomebodyHoldsIsTaken) {
  int hold[2];
  int go[2];
  ASSERT_EQ(::pipe(hold), 0);
  ASSERT_EQ(::pipe(go), 0);
  const auto work = [&](size_t piece) -> std::string {
    if (piece == 1) {
      char byte;
      (void)!::read(go[0], &byte, 1);
      return "done";
    }
    EndButForAChild(hold);
  };
  ToldPieces told;
  const auto done = [&](size_t piece, const std::optional<std::string>& answer,
                        const std::string& how) {
    told[piece] = answer.value_or(how);
    if (piece != 0) return;
    // The other answers and ends while nobody listens.
    (void)!::write(go[1], "", 1);
    siginfo_t ended{};
    ::waitid(P_ALL, 0, &ended, WEXITED | WNOWAIT);
  };
  EXPECT_TRUE(DoInJobs({2, 2, work, done}).ok());
  EXPECT_EQ(told, (ToldPieces{{0, "exit 7"}, {1, "done"}}));
  for (const int end : {hold[0], hold[1], go[0], go[1]}) ::close(end);
}

TEST(JobsTest, APieceThatTakesTooLongIsEndedAlone) {
  ToldPieces told;
  Jobs jobs;
  jobs.pieces = 3;
  jobs.piece_ms = 200;
  jobs.work = [](size_t piece) -> std::string {
    while (piece == 1) ::pause();
    return "done";
  };
  jobs.done = NoteIn(told);
  EXPECT_TRUE(DoInJobs(jobs).ok());
  EXPECT_EQ(told, (ToldPieces{{0, "done"}, {1, kTookTooLong}, {2, "done"}}));
}

TEST(JobsTest, OnceItIsOverWhatHasBegunIsFinishedAndNothingElseIsBegun) {
  Shared<std::atomic<bool>> is_over;
  ToldPieces told;
  Jobs jobs;
  jobs.pieces = SIZE_MAX;  // so many pieces cost nothing
  jobs.work = [&](size_t piece) -> std::string {
    if (piece == 4) *is_over.get() = true;
    return "done";
  };
  jobs.done = NoteIn(told);
  jobs.is_over = [&] { return is_over.get()->load(); };
  EXPECT_TRUE(DoInJobs(jobs).ok());
  EXPECT_EQ(told.size(), 5u);
  EXPECT_EQ(told[4], "done");
}

TEST(JobsTest, WhatStopsThemAllLeavesNoWorker) {
  ToldPieces told;
  Jobs jobs;
  jobs.jobs = 2;
  jobs.pieces = 100;
  jobs.work = [](size_t piece) -> std::string {
    while (piece > 0) ::pause();
    return std::to_string(::getpid());
  };
  jobs.done = NoteIn(told);
  jobs.is_stopped = [&] { return !told.empty(); };
  jobs.is_urgent = [] { return true; };
  EXPECT_TRUE(DoInJobs(jobs).ok());
  ASSERT_EQ(told.size(), 1u);
  EXPECT_EQ(::kill(std::stoi(told[0]), 0), -1);
  EXPECT_EQ(::waitpid(-1, nullptr, WNOHANG), -1) << "a worker is left";
}

TEST(JobsTest, ASetupErrorOfAWorkerEndsAllWorkAndIsReturned) {
  const driver::SetupErrorScope scope;
  ToldPieces told;
  Jobs jobs;
  jobs.jobs = 2;
  jobs.pieces = 100;
  jobs.work = [](size_t piece) -> std::string {
    while (piece != 1) ::pause();
    driver::NoteSetupError("the cause");
    driver::NoteSetupError("a consequence");
    return "no verdict";
  };
  jobs.done = NoteIn(told);
  EXPECT_EQ(DoInJobs(jobs).message(), "the cause");
  EXPECT_EQ(driver::SetupError().message(), "the cause");
  EXPECT_TRUE(told.empty());
  EXPECT_EQ(::waitpid(-1, nullptr, WNOHANG), -1) << "a worker is left";
}

TEST(JobsTest, WorkApartHasItsOwnLimitAndCostsThePieceNoTime) {
  ToldPieces told;
  Jobs jobs;
  jobs.pieces = 1;
  jobs.piece_ms = 1000;
  const auto hang = []() -> std::string {
    for (;;) ::pause();
  };
  jobs.work = [&](size_t) { return "apart: " + DoApart(1100, hang).status().message(); };
  jobs.done = NoteIn(told);
  EXPECT_TRUE(DoInJobs(jobs).ok());
  EXPECT_EQ(told[0], std::string("apart: ") + kTookTooLong);
}

TEST(JobsTest, APieceOnDemandSeesTheAnswersBeforeIt) {
  std::string text;
  bool is_busy = false;
  Jobs jobs;
  jobs.jobs = 3;
  jobs.has_next = [&] { return text.size() < 3 && !std::exchange(is_busy, true); };
  jobs.work = [&](size_t piece) {
    if (piece == 1) ::_exit(7);
    return text + std::to_string(piece);
  };
  jobs.done = [&](size_t, const std::optional<std::string>& answer, const std::string& how) {
    text = answer ? *answer : text + how.back();
    is_busy = false;
  };
  EXPECT_TRUE(DoInJobs(jobs).ok());
  EXPECT_EQ(text, "072");
}

TEST(JobsTest, NothingToDoIsDone) { EXPECT_TRUE(Told(4, 0, nullptr).empty()); }

}  // namespace
}  // namespace atrest::runner
