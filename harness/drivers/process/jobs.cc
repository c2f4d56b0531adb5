#include "harness/drivers/process/jobs.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <exception>
#include <set>
#include <vector>

#include "harness/drivers/process/admission.h"
#include "harness/drivers/process/disk_watch.h"
#include "harness/drivers/process/orphans.h"
#include "harness/drivers/process/setup_error.h"

namespace atrest::runner {
namespace {

constexpr uint64_t kNothing = UINT64_MAX;
constexpr int kThrewCode = 70;  // of a worker that nobody caught
constexpr int kInVainMax = 3;
constexpr int kLingerMs = 1'000;
constexpr int kLookEveryMs = 1'000;
// How often, and how many times, workers that are to end early are looked at: 3 s.
constexpr int kLookAtEndMs = 50;
constexpr size_t kLooksAtEnd = 60;

struct Board {
  std::atomic<uint64_t> next = 0;                          // the first piece that nobody has taken
  std::array<std::atomic<uint64_t>, kJobsMax> doing = {};  // by place
  std::array<std::atomic<bool>, kJobsMax> waits = {};      // for a turn, by place
  std::atomic<uint64_t> on_own_turn = kNothing;  // The place that uses the turn of the pool itself.
};

// What goes before an answer in a pipe.
struct Frame {
  uint64_t piece;
  uint64_t size;
  // Errors send their text. kBegun says that the worker waits for a turn no longer.
  enum Kind : uint64_t { kAnswer, kException, kSetupError, kBegun } kind;
};

bool WriteAll(int to, const void* data, size_t size) {
  const char* at = static_cast<const char*>(data);
  while (size > 0) {
    const ssize_t n = ::write(to, at, size);
    if (n < 0 && errno == EINTR) continue;
    if (n <= 0) return false;
    at += n;
    size -= static_cast<size_t>(n);
  }
  return true;
}

std::string EndOf(int how) {
  if (WIFSIGNALED(how) && WTERMSIG(how) == SIGALRM) return kTookTooLong;
  if (WIFSIGNALED(how)) return kSignalled + std::to_string(WTERMSIG(how));
  return "exit " + std::to_string(WEXITSTATUS(how));
}

// The system ends this process when MS have passed; 0 for never.
void Alarm(int64_t ms) {
  itimerval timer{};
  timer.it_value.tv_sec = ms / 1000;
  timer.it_value.tv_usec = static_cast<suseconds_t>(ms % 1000 * 1000);
  (void)::setitimer(ITIMER_REAL, &timer, nullptr);
}

int64_t own_piece_ms = 0;  // Of the worker that this process is.
std::atomic<Status (*)()> before_forking = nullptr;

// The pieces that have been told of. They end about in their order, so that little is kept of many.
class Told {
 public:
  bool Has(size_t piece) const { return piece < first_untold_ || beyond_.contains(piece); }
  void Add(size_t piece) {
    beyond_.insert(piece);
    while (beyond_.erase(first_untold_) > 0) ++first_untold_;
  }
  size_t first_untold() const { return first_untold_; }

 private:
  size_t first_untold_ = 0;
  std::set<size_t> beyond_;
};

class Pool {
 public:
  Pool(const Jobs& jobs, Board& board) : jobs_(jobs), board_(board) {}
  ~Pool() {
    for (const Worker& worker : workers_) {
      if (worker.pid <= 0) continue;
      ::kill(worker.pid, SIGKILL);
      ::waitpid(worker.pid, nullptr, 0);
      ::close(worker.pipe);
    }
  }
  Pool(const Pool&) = delete;
  Pool& operator=(const Pool&) = delete;

  Status RunOnDemand() {
    workers_.resize(std::min(jobs_.jobs, kJobsMax));
    while (!IsStopped()) {
      for (size_t place = 0; place < workers_.size(); ++place) {
        if (workers_[place].pid <= 0 && !HasWaiting() && jobs_.has_next())
          ATREST_TRY(Hire(place, board_.next++));
      }
      if (!HasWorkers()) return {};
      ATREST_TRY(Listen(kLookEveryMs));
      if (jobs_.waiting) jobs_.waiting();
    }
    return EndEarly();
  }

  Status Run() {
    workers_.resize(std::min<uint64_t>({jobs_.jobs, kJobsMax, jobs_.pieces}));
    ATREST_TRY(HireSpare());
    while (HasWorkers() && !IsStopped()) {
      ATREST_TRY(Listen(kLookEveryMs));
      ATREST_TRY(HireSpare());
      if (jobs_.waiting) jobs_.waiting();
    }
    while (told_.first_untold() < jobs_.pieces && !IsStopped() && !IsOver()) {
      Tell(told_.first_untold(), std::nullopt,
           in_vain_ < kInVainMax ? "no word" : "no worker that lives");
    }
    return IsStopped() ? EndEarly() : Status();
  }

 private:
  struct Worker {
    pid_t pid = 0;  // 0: its place is empty
    int pipe = -1;
    std::string unread;
  };

  bool HasWorkers() const {
    return std::ranges::any_of(workers_, [](const Worker& worker) { return worker.pid > 0; });
  }
  bool IsStopped() const {
    return !driver::SetupError().ok() || (jobs_.is_stopped && jobs_.is_stopped());
  }
  bool IsOver() const { return jobs_.is_over && jobs_.is_over(); }

  void Tell(size_t piece, std::optional<std::string> answer, const std::string& how) {
    told_.Add(piece);
    jobs_.done(piece, std::move(answer), how);
  }

  // Those that do not end in time are killed by the destructor.
  Status EndEarly() {
    board_.next = jobs_.pieces;
    Orphans::Adopt();
    for (const Worker& worker : workers_) {
      if (worker.pid > 0) ::kill(worker.pid, SIGTERM);
    }
    const size_t looks_max = kLooksAtEnd + workers_.size();
    for (size_t looks = 0; looks < looks_max && HasWorkers(); ++looks) {
      if (jobs_.is_urgent && jobs_.is_urgent()) break;
      ATREST_TRY(Listen(kLookAtEndMs));
    }
    return {};
  }

  bool HasMore() const { return board_.next < jobs_.pieces && !IsOver() && !IsStopped(); }
  bool HasWaiting() const {
    return std::ranges::any_of(board_.waits, [](const auto& waits) { return waits.load(); });
  }

  // One worker is always ready for the next turn.
  Status HireSpare() {
    const auto empty = std::ranges::find(workers_, 0, &Worker::pid);
    if (empty == workers_.end() || HasWaiting() || !HasMore() || in_vain_ >= kInVainMax) return {};
    return Hire(static_cast<size_t>(empty - workers_.begin()));
  }

  Status Hire(size_t place, uint64_t only_piece = kNothing) {
    if (const auto end_threads = before_forking.load()) ATREST_TRY(end_threads());
    int ends[2];
    if (::pipe2(ends, O_CLOEXEC) != 0) return {Code::kIo, "no pipe for a job"};
    board_.doing[place] = only_piece;
    board_.waits[place] = true;
    const pid_t parent = ::getpid();
    const pid_t pid = ::fork();
    if (pid == 0) {
      ::close(ends[0]);
      Work(place, ends[1], parent);
    }
    ::close(ends[1]);
    if (pid < 0) {
      ::close(ends[0]);
      return {Code::kIo, "no process for a job"};
    }
    workers_[place] = {pid, ends[0], ""};
    return {};
  }

  // The life of a worker. It ends without the destructors of what it has from its parent.
  [[noreturn]] void Work(size_t place, int answers, pid_t parent) {
    EndWith(parent);
    for (const Worker& other : workers_) {
      if (other.pid > 0) ::close(other.pipe);
    }
    own_piece_ms = jobs_.piece_ms;
    if (jobs_.hired) jobs_.hired();
    for (bool has_more = true; has_more; has_more = !jobs_.has_next) {
      std::optional<Turn> turn;
      if (!AwaitTurn(place, turn)) break;
      const uint64_t piece = jobs_.has_next ? board_.doing[place].load() : board_.next++;
      if (!jobs_.has_next && piece >= jobs_.pieces) break;
      board_.doing[place] = piece;
      if (board_.waits[place].exchange(false)) Send({piece, 0, Frame::kBegun}, "", answers);
      const OwnPiece own(piece);
      RenewPieceTime();
      Answer(piece, answers);
      if (own_piece_ms > 0) Alarm(0);
      board_.doing[place] = kNothing;
    }
    std::_Exit(EXIT_SUCCESS);
  }

  // Returns false if the worker is no longer needed. `turn` stays empty for the pool's own turn.
  bool AwaitTurn(size_t place, std::optional<Turn>& turn) {
    for (int pauses = 0; jobs_.has_next ? !IsStopped() : HasMore(); ++pauses) {
      uint64_t user = kNothing;
      if (board_.on_own_turn.compare_exchange_strong(user, place) || user == place) {
        turn.reset();
        return true;
      }
      if ((turn ? *turn : turn.emplace()).Ask()) return true;
      // A second worker that waits for long would only hold memory.
      if (!HasWaiting()) board_.waits[place] = true;
      if (!board_.waits[place] && pauses * Turn::kPauseMs >= kLingerMs) return false;
      ::poll(nullptr, 0, Turn::kPauseMs);
    }
    return false;
  }

  // What nobody catches must not end in the frames that the worker has from its parent.
  void Answer(size_t piece, int answers) const {
    try {
      const std::string answer = jobs_.work(piece);
      if (const Status setup = driver::SetupError(); !setup.ok())
        Send({piece, setup.message().size(), Frame::kSetupError}, setup.message(), answers);
      // What was seen of a target while everything is told to end says nothing of it.
      if (IsStopped()) std::_Exit(EXIT_SUCCESS);
      if (!Send({piece, answer.size(), Frame::kAnswer}, answer, answers)) std::_Exit(EXIT_FAILURE);
    } catch (const std::exception& error) {
      Send({piece, std::strlen(error.what()), Frame::kException}, error.what(), answers);
      std::_Exit(kThrewCode);
    } catch (...) {
      std::_Exit(kThrewCode);
    }
  }

  static bool Send(const Frame& frame, const std::string& answer, int answers) {
    return WriteAll(answers, &frame, sizeof frame) &&
           WriteAll(answers, answer.data(), answer.size());
  }

  Status Listen(int limit_ms) {
    std::vector<pollfd> polled;
    std::vector<size_t> places;
    for (size_t place = 0; place < workers_.size(); ++place) {
      if (workers_[place].pid <= 0) continue;
      polled.push_back({workers_[place].pipe, POLLIN, 0});
      places.push_back(place);
    }
    const int heard = ::poll(polled.data(), polled.size(), limit_ms);
    if (heard < 0 && errno != EINTR) return {Code::kIo, "cannot wait for the jobs"};
    for (size_t i = 0; i < polled.size(); ++i) {
      if (heard > 0 && polled[i].revents != 0) Hear(places[i]);
      if (heard == 0) LookAt(places[i]);
    }
    return {};
  }

  // One that has ended although somebody else holds its pipe, which therefore says nothing.
  void LookAt(size_t place) {
    int how = 0;
    if (::waitpid(workers_[place].pid, &how, WNOHANG) <= 0) return;
    Drain(workers_[place]);
    Bury(place, how);
  }

  // What a worker that has ended said before, however long others hold its pipe.
  void Drain(Worker& worker) {
    ::fcntl(worker.pipe, F_SETFL, O_NONBLOCK);
    char bytes[1 << 16];
    for (;;) {
      const ssize_t n = ::read(worker.pipe, bytes, sizeof bytes);
      if (n < 0 && errno == EINTR) continue;
      if (n <= 0) break;
      worker.unread.append(bytes, static_cast<size_t>(n));
    }
    TakeAnswers(worker);
  }

  void Hear(size_t place) {
    Worker& worker = workers_[place];
    char bytes[1 << 16];
    const ssize_t n = ::read(worker.pipe, bytes, sizeof bytes);
    if (n < 0 && errno == EINTR) return;
    if (n > 0) {
      worker.unread.append(bytes, static_cast<size_t>(n));
      TakeAnswers(worker);
      return;
    }
    int how = 0;
    ::waitpid(worker.pid, &how, 0);
    Bury(place, how);
  }

  void Bury(size_t place, int how) {
    ::close(workers_[place].pipe);
    workers_[place] = {};
    const uint64_t piece = board_.doing[place];
    board_.waits[place] = false;
    if (board_.on_own_turn == place) board_.on_own_turn = kNothing;
    if (IsStopped()) return;
    in_vain_ = piece == kNothing && how != 0 ? in_vain_ + 1 : 0;
    if (piece != kNothing && !told_.Has(piece)) Tell(piece, std::nullopt, EndOf(how));
  }

  void TakeAnswers(Worker& worker) {
    Frame frame;
    size_t at = 0;
    while (worker.unread.size() - at >= sizeof frame) {
      std::memcpy(&frame, worker.unread.data() + at, sizeof frame);
      if (worker.unread.size() - at - sizeof frame < frame.size) break;
      std::string answer = worker.unread.substr(at + sizeof frame, frame.size);
      at += sizeof frame + frame.size;
      if (frame.kind == Frame::kSetupError) {
        driver::NoteSetupError(answer);
      } else if (frame.kind == Frame::kException) {
        Tell(frame.piece, std::nullopt, kThrew + answer);
      } else if (frame.kind == Frame::kAnswer) {
        Tell(frame.piece, std::move(answer), "");
      }
    }
    worker.unread.erase(0, at);
  }

  const Jobs& jobs_;
  Board& board_;
  Told told_;
  std::vector<Worker> workers_;
  int in_vain_ = 0;  // so many ended one after the other without a piece
};

}  // namespace

Result<std::string> DoApart(int64_t limit_ms, const std::function<std::string()>& work) {
  Result<std::string> result = Status(Code::kIo, "no word");
  Jobs jobs;
  jobs.pieces = 1;
  jobs.piece_ms = limit_ms;
  jobs.work = [&](size_t /*piece*/) { return work(); };
  jobs.done = [&](size_t /*piece*/, std::optional<std::string> answer, const std::string& how) {
    result = answer ? Result<std::string>(*std::move(answer)) : Status(Code::kIo, how);
  };
  if (own_piece_ms > 0) Alarm(0);
  const Status done = DoInJobs(jobs);
  RenewPieceTime();
  ATREST_TRY(done);
  return result;
}

void BeforeForkingWorkers(Status (*end_threads)()) { before_forking = end_threads; }

void RenewPieceTime() {
  if (own_piece_ms > 0) Alarm(own_piece_ms);
}

void EndWith(pid_t parent) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != parent) std::_Exit(EXIT_FAILURE);
}

Status DoInJobs(const Jobs& wanted) {
  ATREST_TRY(driver::SetupError());
  Jobs jobs = wanted;
  const Schedule schedule(driver::JobsWithRoom(std::max(wanted.jobs, wanted.jobs_with_parts)));
  jobs.jobs = std::min(wanted.jobs, PiecesAtOnce());
  Shared<Board> board;
  if (board.get() == nullptr) return {Code::kIo, "no memory that jobs can share"};
  // Those of workers that are killed in the middle of their work.
  const Orphans orphans;
  const Status done =
      jobs.has_next ? Pool(jobs, *board.get()).RunOnDemand() : Pool(jobs, *board.get()).Run();
  const Status setup = driver::SetupError();
  if (!setup.ok() || (jobs.is_stopped && jobs.is_stopped())) orphans.End();
  return setup.ok() ? done : setup;
}

}  // namespace atrest::runner
