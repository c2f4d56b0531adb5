// The part of a partitioned server that decides which requests it handles, and when. Every
// partition answers a connect request, and a client proceeds after the first answer. A request from
// a client that this partition has not registered yet is therefore held for a second.
// Specification: secured.md 1. The check for conflicts is in server/partition_check.h.
// Ownership: borrows its Context and Clients, and copies the requests that it holds.
// Threads: one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "reference/stan/clients.h"
#include "reference/stan/context.h"

namespace atrest::stan {

class Partition {
 public:
  // RETRY receives each held request when its wait is over.
  Partition(Context& context, Clients& clients, std::function<void(const Incoming&)> retry)
      : context_(context), clients_(clients), retry_(std::move(retry)) {}

  bool Owns(std::string_view channel) const;
  // Holds a request from an unknown client. Returns false if it must be refused now, because that
  // client has already been waited for or too much is held.
  bool Hold(const Incoming& request, std::string_view client_id, ByteView connection_id);
  // Retries the requests of the clients that have been registered since.
  void ReleaseRegistered();

 private:
  using Sender = std::pair<std::string, std::string>;  // The client ID and the connection ID.
  struct Request {
    uint64_t handle = 0;
    std::string subject;
    std::string reply;
    Bytes payload;

    size_t size() const { return sizeof(Request) + subject.size() + reply.size() + payload.size(); }
  };
  struct Held {
    Timers::Id timer = 0;
    std::vector<Request> requests;
  };

  void Release(const Sender& sender);

  Context& context_;
  Clients& clients_;
  const std::function<void(const Incoming&)> retry_;
  std::map<Sender, Held> held_;
  size_t held_bytes_ = 0;
  std::set<Sender> timed_out_;
};

}  // namespace atrest::stan
