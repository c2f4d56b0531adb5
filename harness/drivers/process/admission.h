// Lets the pieces of work of this process and of its forks take turns, by one scheduler
// (scheduler.h). Whoever divides a piece into smaller ones already has a turn, which one of them
// uses, so the work never comes to a halt.
// Threads: REQUIRES, for Schedule, that the process has one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>

namespace atrest::runner {

class Scheduler;

// Gives this process a scheduler for as long as it lives, unless it is at work on a piece already.
class Schedule {
 public:
  explicit Schedule(uint64_t most);
  ~Schedule();
  Schedule(const Schedule&) = delete;
  Schedule& operator=(const Schedule&) = delete;

 private:
  Scheduler* own_ = nullptr;
};

// How many pieces may run at once; 1 without a scheduler.
uint64_t PiecesAtOnce();

// While it lives, this process works on the piece with this number. The parts of a piece get their
// turns before those of later pieces, and before any piece that has not begun.
class OwnPiece {
 public:
  explicit OwnPiece(uint64_t piece);
  ~OwnPiece();
  OwnPiece(const OwnPiece&) = delete;
  OwnPiece& operator=(const OwnPiece&) = delete;

 private:
  uint64_t rank_before_;
};

// The turn of one more piece. It is awaited from the first call of Ask, and lasts until the end of
// this object.
class Turn {
 public:
  // How long to sleep between two calls of Ask.
  static constexpr int kPauseMs = 10;

  Turn() = default;
  ~Turn();
  Turn(const Turn&) = delete;
  Turn& operator=(const Turn&) = delete;

  // Whether the piece may begin now. It must not be asked again after that.
  bool Ask();

 private:
  std::optional<size_t> place_;
};

// Calls `work` with each number below `count`, beginning in their order. Each call is a piece, and
// at most `most` of them run at once, on threads. The caller's thread is one of these.
void DoSideBySide(size_t count, size_t most, const std::function<void(size_t)>& work);

}  // namespace atrest::runner
