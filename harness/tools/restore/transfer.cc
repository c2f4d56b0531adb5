#include "harness/tools/restore/transfer.h"

#include <algorithm>

#include "harness/tools/backup/archive_writer.h"
#include "reference/base/assign.h"

namespace atrest::restore {
namespace {

constexpr uint64_t kPieceBytesMax = 512 << 10;
constexpr size_t kUnconfirmedMax = 16;
constexpr client::Duration kPieceWaitMax{30'000};

}  // namespace

Status Upload::AwaitConfirmation() {
  constexpr client::Duration kReasonWaitMax{1'000};
  Result<client::Received> received = answers_->Require(kPieceWaitMax);
  // A server that fails stops listening before it says why, so "no responders" for later pieces can
  // overtake its reason.
  for (--unconfirmed_; received.status().code() == Code::kNotFound && unconfirmed_ > 0;
       --unconfirmed_) {
    Result<client::Received> later = answers_->Require(kReasonWaitMax);
    if (later.ok() && !later.value().payload.empty()) received = std::move(later);
  }
  if (!received.ok()) return received.status().WithPrefix("the server stopped taking the stream: ");
  const std::string& answer = received.value().payload;
  if (answer.empty()) return {};
  const client::Answered refusal = client::ReadAnswer(answer);
  return {Code::kInvalid, "the server could not store the stream: " +
                              (refusal.is_malformed() ? answer : refusal.why)};
}

Status Upload::Send(ByteView piece) {
  if (answers_ == nullptr) {
    ATREST_ASSIGN(answers_, connection_.Listen());
  }
  if (unconfirmed_ >= kUnconfirmedMax) ATREST_TRY(AwaitConfirmation());
  ATREST_TRY(connection_.Send(subject_, answers_->subject(), {}, piece));
  ++unconfirmed_;
  bytes_sent_ += piece.size();
  last_sent_ns_ = clock_.NowNs();
  return {};
}

// In a cluster, the answer that names the subject can overtake the subscription to it.
Status Upload::SendFirst(ByteView piece) {
  constexpr int kAttemptsMax = 60;
  constexpr client::Duration kAttemptPause{50};
  for (int attempts = 1;; ++attempts, client::Pause(kAttemptPause)) {
    ATREST_TRY(Send(piece));
    Status confirmed = AwaitConfirmation();
    if (confirmed.code() != Code::kNotFound || attempts == kAttemptsMax) return confirmed;
  }
}

Status Upload::Add(ByteView chunks) {
  // A quarter of the limit leaves room for the headers that leaf nodes and imports add.
  const uint64_t piece_max =
      std::clamp<uint64_t>(connection_.payload_max() / 4 * 3, 1, kPieceBytesMax);
  while (failure_.ok() && !chunks.empty()) {
    const ByteView piece = chunks.first(std::min<uint64_t>(chunks.size(), piece_max));
    failure_ = bytes_sent_ == 0 ? SendFirst(piece) : Send(piece);
    chunks = chunks.subspan(piece.size());
  }
  return failure_;
}

void Upload::KeepAlive() {
  constexpr int64_t kSilenceMaxNs = 1'000'000'000;
  if (bytes_sent_ > 0 && clock_.NowNs() - last_sent_ns_ > kSilenceMaxNs)
    failure_ = Add(backup::PaddingChunk());
}

Status Upload::Drain() {
  while (failure_.ok() && unconfirmed_ > 0) failure_ = AwaitConfirmation();
  return failure_;
}

Result<client::Answered> Upload::Finish(client::Duration patience,
                                        const std::function<void(uint64_t)>& on_wait) {
  // The server unpacks, checks and perhaps encrypts the stream, and says nothing meanwhile.
  constexpr uint64_t kSlowestBytesPerSecond = 1 << 20;
  constexpr client::Duration kSecond{1'000};
  const uint64_t seconds_max = static_cast<uint64_t>(std::max(patience, kPieceWaitMax) / kSecond) +
                               bytes_sent_ / kSlowestBytesPerSecond;
  ATREST_TRY(Send({}));
  for (uint64_t seconds = 1; seconds <= seconds_max; ++seconds) {
    ATREST_ASSIGN(const auto answer, answers_->Next(kSecond));
    if (answer) {
      ATREST_TRY(client::CheckResponders(*answer));
      return client::ReadAnswer(answer->payload);
    }
    on_wait(seconds);
  }
  return client::NoAnswerInTime();
}

Result<client::Answered> AskUntilAnswered(client::Connection& connection,
                                          const std::string& endpoint) {
  constexpr int kRequestsMax = 15;
  constexpr client::Duration kRequestInterval{1'000};
  ATREST_ASSIGN(const auto answers, connection.Listen());
  for (int i = 0; i < kRequestsMax; ++i) {
    ATREST_TRY(connection.Send(client::ApiSubject(endpoint, connection.domain()),
                               answers->subject(), {}, {}));
    ATREST_ASSIGN(const auto answer, answers->Next(kRequestInterval));
    if (!answer) continue;
    ATREST_TRY(client::CheckResponders(*answer));
    return client::ReadAnswer(answer->payload);
  }
  return Status(Code::kIo, "the server did not answer " + endpoint);
}

Status ReceiveSnapshot(client::Connection& connection, const std::string& stream,
                       const std::function<void(const client::StreamState&)>& begin,
                       const std::function<Status(ByteView)>& take) {
  constexpr uint64_t kSnapshotPieceBytes = 256 << 10;
  ATREST_ASSIGN(const auto pieces, connection.Listen());
  const nlohmann::json request = {
      {"deliver_subject", pieces->subject()},
      {"no_consumers", true},
      {"chunk_size", std::min(kSnapshotPieceBytes, connection.payload_max() / 2)}};
  ATREST_ASSIGN(const auto answer,
                client::AskApi(connection, "STREAM.SNAPSHOT." + stream, request));
  if (!answer.ok()) {
    // The snapshot of a run that was interrupted takes the server a moment to end.
    const Status refusal = answer.refusal("the server refused a snapshot for the comparison");
    return answer.why.ends_with("in progress") ? Status(Code::kIo, refusal.message()) : refusal;
  }
  begin(client::StateIn(answer.body));
  for (;;) {  // The stream is finite, and each wait is bounded.
    ATREST_ASSIGN(const client::Received piece, pieces->Require(kPieceWaitMax));
    if (piece.payload.empty()) return {};
    if (!piece.reply.empty()) ATREST_TRY(connection.Send(piece.reply, "", {}, {}));
    ATREST_TRY(take(AsBytes(piece.payload)));
  }
}

}  // namespace atrest::restore
