#include "reference/broker/tls_layer.h"

#include <algorithm>
#include <utility>

namespace atrest::broker {

TlsLayer::Stream* TlsLayer::Find(ConnectionId id) {
  const auto found = streams_.find(id);
  return found == streams_.end() ? nullptr : &found->second;
}

void TlsLayer::Secure(ConnectionId id, std::unique_ptr<tls::Session> session, Start start) {
  Stream& stream = streams_[id];
  stream.session = std::move(session);
  stream.awaits_greeting = start != Start::kAtOnce;
  stream.is_undecided = start == Start::kIfPeerWants;
  Flush(id, stream);
}

void TlsLayer::Write(ConnectionId id, Bytes bytes) {
  Stream* const stream = Find(id);
  if (stream == nullptr) return user_.WriteToSocket(id, std::move(bytes));
  if (std::exchange(stream->awaits_greeting, false) || stream->is_undecided) {
    stream->pending.push_back({0, bytes.size()});
    user_.WriteToSocket(id, std::move(bytes));
    return Flush(id, *stream);
  }
  stream->session->Send(bytes);
  Flush(id, *stream, bytes.size());
}

void TlsLayer::Close(ConnectionId id) {
  if (Stream* const stream = Find(id)) {
    stream->session->Close();
    Flush(id, *stream);
  }
  user_.CloseSocket(id);
}

void TlsLayer::Received(ConnectionId id, ByteView bytes) {
  Stream* const stream = Find(id);
  if (stream == nullptr) return user_.OnPlaintext(id, bytes);
  if (stream->has_failed || bytes.empty()) return;
  if (std::exchange(stream->is_undecided, false)) {
    if (bytes[0] != tls::kHandshakeRecord) {
      streams_.erase(id);
      return user_.OnPlaintext(id, bytes);
    }
    user_.OnHandshake(id, {Handshake::Stage::kBegun, ""});
  }
  tls::Session& session = *stream->session;
  const bool was_established = session.is_established();
  plaintext_.clear();
  const Status received = session.Receive(bytes, plaintext_);
  Flush(id, *stream);
  if (!was_established && session.is_established()) {
    user_.OnHandshake(id, {Handshake::Stage::kComplete, session.peer()});
  }
  if (!plaintext_.empty()) user_.OnPlaintext(id, plaintext_);
  if (received.ok()) return;
  stream->has_failed = true;
  if (session.is_established()) return Close(id);
  user_.OnHandshake(id, {Handshake::Stage::kFailed, received.message()});
}

size_t TlsLayer::Written(ConnectionId id, size_t size) {
  Stream* const stream = Find(id);
  if (stream == nullptr) return size;
  const auto take = [&size](size_t& left) {
    const size_t taken = std::min(left, size);
    left -= taken;
    size -= taken;
    return taken;
  };
  size_t plaintext = 0;
  while (size > 0 && !stream->pending.empty()) {
    Pending& first = stream->pending.front();
    take(first.overhead);
    plaintext += take(first.plaintext);
    if (first.overhead + first.plaintext == 0) stream->pending.pop_front();
  }
  return plaintext;
}

void TlsLayer::Flush(ConnectionId id, Stream& stream, size_t plaintext) {
  if (stream.awaits_greeting) return;
  Bytes output = stream.session->TakeOutput();
  if (output.empty()) return;
  const size_t carried = std::min(plaintext, output.size());
  stream.pending.push_back({output.size() - carried, carried});
  user_.WriteToSocket(id, std::move(output));
}

}  // namespace atrest::broker
