// The NATS server that the streaming server uses, embedded (broker.h) or outside
// (external_nats.h), as a pure state machine: events of sockets come in, what is to be done to
// sockets is taken out, and the streaming server has a Link.
// Time is the caller's monotonic clock in nanoseconds and never goes back.
// Threads: one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "reference/base/bytes.h"
#include "reference/broker/connection_id.h"
#include "reference/broker/handshake.h"
#include "reference/broker/link.h"

namespace atrest::broker {

class NatsSide {
 public:
  virtual ~NatsSide() = default;

  // Events of sockets. An id that is not known (any more) is ignored.
  virtual void Received(int64_t now, ConnectionId id, ByteView bytes) = 0;
  virtual void Written(int64_t now, ConnectionId id, size_t size) = 0;  // of what TakeOutput gave
  virtual void Closed(int64_t now, ConnectionId id) = 0;  // by the peer or by an error
  virtual void OnHandshake(int64_t now, ConnectionId id, const Handshake& handshake) = 0;
  // Everything that is due.
  virtual void Tick(int64_t now) = 0;
  virtual std::optional<int64_t> NextDeadlineNs() const = 0;

  // What is to be done to sockets: connections that have output or are to be closed, in ascending
  // order, each once. A connection that is closing is forgotten once its output was taken: close
  // the socket when that is written.
  virtual std::vector<ConnectionId> TakeDirty() = 0;
  virtual Bytes TakeOutput(ConnectionId id) = 0;
  // Also true of an id that is not known (any more), so that it may be asked before or after
  // TakeOutput.
  virtual bool closing(ConnectionId id) const = 0;

  // The streaming server's side.
  virtual Link& local() = 0;
  // Hands at most MAX_MESSAGES of the queue to HANDLER, which may use local(). True if some are
  // left.
  virtual bool DeliverLocal(LinkHandler& handler, size_t max_messages) = 0;
  // How many messages the queue has.
  virtual size_t waiting() const = 0;
  // Whether one of them has a reply subject.
  virtual bool HasWaitingRequest() const = 0;

  // Closes everything for good, with what is to be sent written first.
  virtual void Shutdown(int64_t now) = 0;
};

}  // namespace atrest::broker
