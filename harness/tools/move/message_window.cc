#include "harness/tools/move/message_window.h"

#include <utility>

#include "harness/drivers/client/jetstream/api.h"
#include "harness/tools/move/target_stream.h"
#include "reference/base/assign.h"

namespace atrest::moving {
namespace {

// Of messages for one answer, and of answers that are awaited: with messages of 1 KiB some 2,000
// are on their way, well below the 10,000 at which servers begin to refuse.
constexpr size_t kMessagesMax = 128;
constexpr size_t kBytesMax = size_t{512} << 10;
constexpr size_t kAwaitedMax = 16;
constexpr int kCareful = 10;
constexpr Duration kAnswerMax{20'000};

}  // namespace

Result<MessageWindow> MessageWindow::Open(Connection& connection, const std::string& subject,
                                          bool is_careful) {
  ATREST_ASSIGN(auto answers, connection.Listen());
  return MessageWindow(connection, subject, is_careful ? kCareful : 0, std::move(answers));
}

Status MessageWindow::SendHeld(bool is_answered) {
  if (held_ == 0) return Status();
  const uint64_t sequence = std::exchange(held_, 0);
  ATREST_TRY(connection_->Send(subject_, is_answered ? answers_->subject() : "", held_headers_,
                               held_payload_));
  if (!is_answered) return Status();
  unanswered_messages_ = unanswered_bytes_ = 0;
  awaited_.push_back(sequence);
  const size_t awaited_max = careful_ > 0 ? 0 : kAwaitedMax;
  if (careful_ > 0) --careful_;
  while (awaited_.size() > awaited_max) ATREST_TRY(TakeAnswer());
  return Status();
}

Status MessageWindow::TakeAnswer() {
  ATREST_ASSIGN(const auto received, answers_->Next(kAnswerMax));
  if (!received) return Status(Code::kIo, "the server did not respond");
  if (!received->status.empty()) {
    return Status(Code::kInvalid, "no stream captures the subject " + subject_);
  }
  const Answered answered = ReadAnswer(received->payload);
  if (!answered.ok()) return Status(Code::kInvalid, answered.why);
  const uint64_t sequence = NumberOf(answered.body, "seq");
  if (sequence != awaited_.front()) {
    return Status(Code::kInvalid, "message " + std::to_string(awaited_.front()) +
                                      " was stored with sequence " + std::to_string(sequence));
  }
  awaited_.pop_front();
  return Status();
}

Status MessageWindow::Send(uint64_t sequence, std::vector<Header> headers, ByteView payload) {
  ATREST_TRY(SendHeld(careful_ > 0 || unanswered_messages_ >= kMessagesMax ||
                      unanswered_bytes_ >= kBytesMax));
  held_ = sequence;
  held_headers_ = std::move(headers);
  held_headers_.push_back({kExpectedHeader, std::to_string(sequence - 1)});
  held_payload_.assign(payload.begin(), payload.end());
  ++unanswered_messages_;
  unanswered_bytes_ += payload.size();
  return Status();
}

Status MessageWindow::Flush() {
  ATREST_TRY(SendHeld(true));
  while (!awaited_.empty()) ATREST_TRY(TakeAnswer());
  return Status();
}

}  // namespace atrest::moving
