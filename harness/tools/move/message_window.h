// Publishes messages to a stream, and checks that each was stored under its sequence. A stream
// cannot reuse a sequence, so it must never store a message after one that it has dropped.
// Errors: as connection.h; kInvalid if the stream refuses a message.
// Threads: one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "harness/tools/move/client_names.h"

namespace atrest::moving {

enum class Pacing {
  // A batch is sent when all of the previous one is confirmed. This suffices for a stream on one
  // server, where a failure loses the end of a batch and leaves no gap.
  kBatches,
  // A new leader of a replicated stream may take the rest of a batch that the old one has dropped.
  kOneByOne,
  // The server enforces the sequences through the header Nats-Expected-Last-Sequence. That header
  // stays in the message, and makes other streams refuse it if it is republished to them.
  kGuardedBatches,
};

class MessageWindow {
 public:
  static Result<MessageWindow> Open(Connection& connection, const std::string& subject,
                                    Pacing pacing);

  // SEQUENCE must follow that of the previous call.
  Status Send(uint64_t sequence, std::vector<Header> headers, ByteView payload);
  // Waits until everything that was sent is stored.
  Status Flush();
  // Takes the acknowledgements that still arrive after a failure, and returns the highest sequence
  // that the server has confirmed.
  uint64_t Close();

 private:
  MessageWindow(Connection& connection, std::string subject, Pacing pacing,
                std::unique_ptr<Answers> answers)
      : connection_(&connection),
        subject_(std::move(subject)),
        pacing_(pacing),
        answers_(std::move(answers)) {}
  Status TakeAnswer(Duration wait_max);
  Status Explained(const Status& failure) const;

  Connection* connection_;
  std::string subject_;
  Pacing pacing_;
  std::unique_ptr<Answers> answers_;
  uint64_t confirmed_ = 0;
  size_t batch_messages_ = 0;
  size_t batch_bytes_ = 0;
  // The first batch has one message, so that a refusal of all messages costs only one.
  size_t batch_messages_max_ = 1;
};

}  // namespace atrest::moving
