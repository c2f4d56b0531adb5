// Performs an overlap step on a server's connections. One thread serves all of them in turn and
// never waits for an answer, so the requests overlap in the server while atrest shares no data
// between threads. A subclass speaks the protocol.
// Ownership: the step is borrowed.
// Errors: a refusal is part of the outcome. A Status means that a connection broke or fell silent.
// Threads: one.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>

#include "harness/drivers/server/driver.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/observation.h"
#include "reference/base/status.h"

namespace atrest::driver {

class OverlapRun {
 public:
  // Makes the observation of a step that has not killed the target.
  using Observe = std::function<verdict::Observation(verdict::Outcome, const Status& trouble)>;

  OverlapRun(const scenario::Overlap& step, std::chrono::milliseconds answer_max);
  virtual ~OverlapRun() = default;

  // It may be called once. If the step asks for it, it kills `target`.
  Result<verdict::Observation> Perform(Driver& target, const Observe& observe);

 protected:
  using Ack = verdict::Overlapped::Ack;

  // Opens the connections of all clients.
  virtual Status Open() = 0;
  // Sends a publisher's payload with this index.
  virtual Status Send(size_t publisher, size_t index) = 0;
  // The answer to the oldest unanswered payload, if it has come.
  virtual Result<std::optional<Ack>> TakeAck(size_t publisher) = 0;
  // Lets the removers and readers go on. Returns whether they have finished.
  virtual Result<bool> ServeOthers(bool is_publishing) = 0;
  // Ends a step that has met neither a kill nor a trouble.
  virtual Status Close() { return {}; }

  // The server has brought some client closer to its end.
  void NoteProgress() { ++progress_; }

  const scenario::Overlap& step_;
  const std::chrono::milliseconds answer_max_;
  verdict::Overlapped seen_;

 private:
  Status Run();
  Status FillWindows();
  Status TakeAcks(size_t publisher);

  uint64_t answers_ = 0;
  uint64_t progress_ = 0;
};

}  // namespace atrest::driver
