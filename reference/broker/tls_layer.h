// Encrypts connections between the sockets (tcp_host.h) and the state machines, which see only
// plaintext and the outcome of each handshake. Connections without TLS pass through unchanged.
// The state machines keep the time limits, and close a connection whose handshake has failed.
// Ownership: it borrows its user.
// Threads: one.
#pragma once

#include <cstddef>
#include <deque>
#include <map>
#include <memory>

#include "reference/base/bytes.h"
#include "reference/broker/connection_id.h"
#include "reference/broker/handshake.h"
#include "reference/tls/session.h"

namespace atrest::broker {

// These functions must not call back into the layer.
class TlsLayerUser {
 public:
  virtual ~TlsLayerUser() = default;
  virtual void WriteToSocket(ConnectionId id, Bytes bytes) = 0;
  // Closes the socket once everything has been written.
  virtual void CloseSocket(ConnectionId id) = 0;
  virtual void OnPlaintext(ConnectionId id, ByteView bytes) = 0;
  virtual void OnHandshake(ConnectionId id, const Handshake& handshake) = 0;
};

class TlsLayer {
 public:
  enum class Start {
    kAtOnce,
    kAfterGreeting,  // The first Write, which holds INFO, is sent in plaintext.
    kIfPeerWants,    // Likewise, and the peer's first byte decides whether there is TLS at all.
  };

  explicit TlsLayer(TlsLayerUser& user) : user_(user) {}

  // Nothing may be waiting to be written to the connection.
  void Secure(ConnectionId id, std::unique_ptr<tls::Session> session, Start start);

  // The state machines' output goes through these.
  void Write(ConnectionId id, Bytes bytes);
  void Close(ConnectionId id);

  // The sockets' events go through these. Written returns how much plaintext SIZE stands for.
  void Received(ConnectionId id, ByteView bytes);
  size_t Written(ConnectionId id, size_t size);
  void Closed(ConnectionId id) { streams_.erase(id); }

 private:
  // The bytes of one write that the socket has not taken yet.
  struct Pending {
    size_t overhead = 0;
    size_t plaintext = 0;
  };

  struct Stream {
    std::unique_ptr<tls::Session> session;
    bool awaits_greeting = false;
    bool is_undecided = false;
    bool has_failed = false;
    std::deque<Pending> pending;
  };

  Stream* Find(ConnectionId id);
  void Flush(ConnectionId id, Stream& stream, size_t plaintext = 0);

  TlsLayerUser& user_;
  std::map<ConnectionId, Stream> streams_;
  Bytes plaintext_;  // This is kept for its capacity.
};

}  // namespace atrest::broker
