#include "harness/tools/move/channel_move.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "reference/base/assign.h"

namespace atrest::moving {
namespace {

// Placeholders at the beginning of a stream are thrown away as often as this, so that they take no
// room to speak of.
constexpr uint64_t kPurgeEvery = 1'000'000;
constexpr uint64_t kDeletesAtOnce = 64;
constexpr Duration kDeleteMax{20'000};

std::vector<Header> HeadersOf(const std::string& channel, const MessageToMove& message) {
  std::vector<Header> headers = {{kChannelHeader, channel},
                                 {kSequenceHeader, std::to_string(message.sequence)},
                                 {kTimestampHeader, std::to_string(message.timestamp_ns)}};
  if (!message.reply.empty()) headers.push_back({kReplyHeader, message.reply});
  return headers;
}

}  // namespace

Status CheckSize(const std::string& channel, const MessageToMove& message, uint64_t payload_max,
                 const StreamRules& rules) {
  // The text around the headers, and the headers that mark a gap and guard the sequence.
  constexpr uint64_t kAround = 128;
  uint64_t size = kAround + message.payload.size();
  for (const Header& header : HeadersOf(channel, message)) {
    size += std::string_view(header.name).size() + header.value.size() + 4;
  }
  const uint64_t most = std::min(payload_max, rules.message_bytes_max);
  if (size <= most) return Status();
  return Status(Code::kInvalid,
                "message " + std::to_string(message.sequence) + " of channel " + channel + " is " +
                    std::to_string(size) +
                    " bytes including its headers, but the server accepts at most " +
                    std::to_string(most) + "; raise " +
                    (most == payload_max ? "max_payload in the server's configuration"
                                         : "max_msg_size in the stream's configuration"));
}

Status ChannelMove::Bring(Connection& connection, Brought& brought) {
  connection_ = &connection;
  hole_from_ = 0;
  ATREST_ASSIGN(const StreamState state, StateOf(connection, channel_.stream));
  ATREST_TRY(Begin(state));
  ATREST_ASSIGN(MessageWindow window,
                MessageWindow::Open(connection, channel_.name, channel_.pacing));
  window_ = &window;
  brought.stopped_at = 0;
  brought.stopped_why.clear();
  // A message that cannot be read ends the channel, and is no failure of the move.
  bool is_stopped = false;
  Status read = store_.Read(channel_.name, next_, [&](const MessageToMove& message) {
    is_stopped = !message.why.empty() && !channel_.skips_unreadable;
    return Take(message, brought);
  });
  if (read.ok() || is_stopped) read = window.Flush();
  confirmed_ = std::max(confirmed_, window.Close());
  return read;
}

// What an attempt before this one left at the end of the stream.
Status ChannelMove::Begin(const StreamState& state) {
  confirmed_ = state.last;
  next_ = state.last + 1;
  begins_at_ = state.messages == 0 ? next_ : state.first;
  if (state.messages == 0) return Status();
  ATREST_ASSIGN(const StreamMessage newest,
                MessageOf(*connection_, channel_.stream, {{"last_by_subj", channel_.name}}));
  const uint64_t missing = newest.NumberIn(kMissingHeader);
  if (missing == 0 || newest.sequence != state.last) return Status();
  if (newest.NumberIn(kSequenceHeader) == 0) {
    hole_from_ = missing;
    return Status();
  }
  // They are deleted from the highest down: where the lowest is gone, all are.
  ATREST_ASSIGN(const StreamMessage lowest, MessageOf(*connection_, channel_.stream,
                                                      {{"seq", std::max(missing, state.first)}}));
  if (!lowest.is_there || lowest.sequence == newest.sequence) return Status();
  return DeletePlaceholders(missing, newest.sequence);
}

Status ChannelMove::Take(const MessageToMove& message, Brought& brought) {
  if (!message.why.empty()) {
    if (channel_.skips_unreadable) {
      brought.skipped.Add(message.sequence);
      return Status();
    }
    brought.stopped_at = message.sequence;
    brought.stopped_why = message.why;
    brought.is_locked = message.is_locked;
    return Status(Code::kCorrupt, message.why);
  }
  if (message.sequence > next_) ATREST_TRY(FillHole(message.sequence));
  ATREST_TRY(CheckSize(channel_.name, message, connection_->payload_max(), channel_.rules));
  std::vector<Header> headers = HeadersOf(channel_.name, message);
  if (hole_from_ != 0) headers.push_back({kMissingHeader, std::to_string(hole_from_)});
  ATREST_TRY(window_->Send(message.sequence, std::move(headers), message.payload));
  next_ = message.sequence + 1;
  if (hole_from_ != 0) {
    ATREST_TRY(window_->Flush());
    ATREST_TRY(DeletePlaceholders(std::exchange(hole_from_, 0), message.sequence));
  }
  progress_(message.sequence);
  return Status();
}

// A stream gives sequences without holes, so messages stand in until the one behind them is there.
Status ChannelMove::FillHole(uint64_t to) {
  if (hole_from_ == 0) hole_from_ = next_;
  if (channel_.rules.denies_delete && !CanPurge(hole_from_)) {
    ATREST_TRY(window_->Flush());
    return Status(Code::kInvalid,
                  "the sequences " + std::to_string(hole_from_) + " to " + std::to_string(to - 1) +
                      " have no messages to move, and stream " + channel_.stream +
                      " cannot skip them because it has deny_delete set. Move the channel into a "
                      "stream without that setting, and set it afterwards");
  }
  for (; next_ < to; ++next_) {
    const std::vector<Header> marks = {{kChannelHeader, channel_.name},
                                       {kMissingHeader, std::to_string(hole_from_)},
                                       {kPlaceholderHeader, std::to_string(next_)}};
    ATREST_TRY(window_->Send(next_, marks, ByteView()));
    if (!CanPurge(hole_from_) || next_ % kPurgeEvery != 0) continue;
    ATREST_TRY(window_->Flush());
    ATREST_TRY(Purge(next_));
  }
  return Status();
}

Status ChannelMove::Purge(uint64_t up_to) {
  ATREST_ASSIGN(const Answered purged,
                AskApi(*connection_, "STREAM.PURGE." + channel_.stream, {{"seq", up_to}}));
  return purged.ok() ? Status() : purged.refusal("stream " + channel_.stream);
}

Status ChannelMove::DeletePlaceholders(uint64_t first, uint64_t behind) {
  if (CanPurge(first)) return Purge(behind);
  ATREST_ASSIGN(const auto answers, connection_->Listen());
  const std::string subject =
      ApiSubject("STREAM.MSG.DELETE." + channel_.stream, connection_->domain());
  uint64_t awaited = 0;
  Status refusal;
  for (uint64_t at = behind; at > first || awaited > 0;) {
    if (at > first && awaited < kDeletesAtOnce) {
      --at;
      const std::string request = "{\"seq\":" + std::to_string(at) + ",\"no_erase\":true}";
      ATREST_TRY(connection_->Send(subject, answers->subject(), {}, AsBytes(request)));
      ++awaited;
      continue;
    }
    ATREST_ASSIGN(const auto received, answers->Require(kDeleteMax));
    const Answered deleted = ReadAnswer(received.payload);
    if (!deleted.ok() && refusal.ok()) refusal = deleted.refusal("cannot delete a placeholder");
    --awaited;
  }
  if (refusal.ok()) return refusal;
  // Releases differ in their errors for a message that an earlier attempt has already deleted.
  ATREST_ASSIGN(const StreamMessage left,
                MessageOf(*connection_, channel_.stream, {{"seq", first}, {"next_by_subj", ">"}}));
  return left.is_there && left.sequence < behind ? refusal : Status();
}

}  // namespace atrest::moving
