#include "harness/tools/move/message_window.h"

#include <algorithm>

#include "harness/drivers/client/jetstream/api.h"
#include "reference/base/assign.h"

namespace atrest::moving {
namespace {

// Servers begin to drop messages when 10,000 of them, or 128 MiB, wait for a stream.
constexpr size_t kBatchMessagesMax = 1024;
constexpr size_t kBatchBytesMax = size_t{4} << 20;
constexpr Duration kAcknowledgementMax{10'000};

Status CheckAcknowledgement(const std::string& payload, const std::string& expected) {
  const Answered answered = ReadAnswer(payload);
  // In a guarded batch, this error means that an earlier message was dropped.
  if (answered.error == client::kWrongLastSequence) return Status(Code::kIo, answered.why);
  if (!answered.ok()) return answered.refusal("message " + expected);
  const std::string assigned = std::to_string(NumberOf(answered.body, "seq"));
  if (assigned == expected) return Status();
  // The next attempt examines the stream, and explains what to do.
  return Status(Code::kIo, "message " + expected + " was stored with sequence " + assigned);
}

}  // namespace

Result<MessageWindow> MessageWindow::Open(Connection& connection, const std::string& subject,
                                          Pacing pacing) {
  ATREST_ASSIGN(auto answers, connection.Listen(".*"));
  return MessageWindow(connection, subject, pacing, std::move(answers));
}

Status MessageWindow::Explained(const Status& failure) const {
  if (failure.code() != Code::kNotFound) return failure;
  return Status(Code::kNotFound, "no stream receives the subject " + subject_);
}

// The reply subject of a message ends with its sequence.
Status MessageWindow::TakeAnswer(Duration wait_max) {
  const auto received = answers_->Require(wait_max);
  if (!received.ok()) return Explained(received.status());
  --batch_messages_;
  const std::string sequence = received.value().subject.substr(answers_->subject().size() + 1);
  ATREST_TRY(CheckAcknowledgement(received.value().payload, sequence));
  confirmed_ = std::max<uint64_t>(confirmed_, std::stoull(sequence));
  return Status();
}

Status MessageWindow::Send(uint64_t sequence, std::vector<Header> headers, ByteView payload) {
  if (pacing_ == Pacing::kOneByOne) {
    const auto answer = connection_->Ask(subject_, std::string(AsText(payload)), headers);
    if (!answer.ok()) return Explained(answer.status());
    ATREST_TRY(CheckAcknowledgement(answer.value(), std::to_string(sequence)));
    confirmed_ = sequence;
    return Status();
  }
  if (pacing_ == Pacing::kGuardedBatches)
    headers.push_back({"Nats-Expected-Last-Sequence", std::to_string(sequence - 1)});
  const std::string reply = answers_->subject() + "." + std::to_string(sequence);
  ATREST_TRY(connection_->Send(subject_, reply, headers, payload));
  ++batch_messages_;
  batch_bytes_ += payload.size();
  const bool is_full = batch_messages_ >= batch_messages_max_ || batch_bytes_ >= kBatchBytesMax;
  return is_full ? Flush() : Status();
}

Status MessageWindow::Flush() {
  if (batch_messages_ == 0) return Status();
  // The library would otherwise wait for more data before it writes.
  ATREST_TRY(connection_->Flush());
  while (batch_messages_ > 0) ATREST_TRY(TakeAnswer(kAcknowledgementMax));
  batch_bytes_ = 0;
  batch_messages_max_ = std::min(batch_messages_max_ * 4, kBatchMessagesMax);
  return Status();
}

uint64_t MessageWindow::Close() {
  constexpr Duration kLateAnswerMax{500};
  while (batch_messages_ > 0) {
    if (!TakeAnswer(kLateAnswerMax).ok()) break;
  }
  return confirmed_;
}

}  // namespace atrest::moving
