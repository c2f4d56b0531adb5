// Messages on their way to a stream, many at a time: every one says which sequence it follows, so
// the stream takes all of them in order or none from the first refused on, and one answer in a
// hundred is enough.
// Errors: as connection.h; kInvalid where the stream refused, in the server's words.
// Threads: one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "harness/tools/move/client_names.h"

namespace atrest::moving {

class MessageWindow {
 public:
  // IS_CAREFUL: the first messages wait for an answer each, which says why it was refused.
  static Result<MessageWindow> Open(Connection& connection, const std::string& subject,
                                    bool is_careful);

  // HEADERS: without the expected sequence.
  Status Send(uint64_t sequence, std::vector<Header> headers, ByteView payload);
  // All that was sent is stored.
  Status Flush();

 private:
  MessageWindow(Connection& connection, std::string subject, int careful,
                std::unique_ptr<Answers> answers)
      : connection_(&connection),
        subject_(std::move(subject)),
        careful_(careful),
        answers_(std::move(answers)) {}
  Status SendHeld(bool is_answered);
  Status TakeAnswer();

  Connection* connection_;
  std::string subject_;
  int careful_;  // messages that wait yet
  std::unique_ptr<Answers> answers_;
  // The newest waits until it is known whether it is the last, which has to be answered.
  uint64_t held_ = 0;
  std::vector<Header> held_headers_;
  Bytes held_payload_;
  size_t unanswered_messages_ = 0;
  size_t unanswered_bytes_ = 0;
  std::deque<uint64_t> awaited_;  // sequences that an answer is to come for
};

}  // namespace atrest::moving
