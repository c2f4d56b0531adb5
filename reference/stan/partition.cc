#include "reference/stan/partition.h"

#include <algorithm>

#include "reference/wire/nats_subject.h"

namespace atrest::stan {
namespace {

constexpr size_t kUnknownSendersMax = 256;
constexpr size_t kHeldRequestBytesMax = size_t{64} << 20;

}  // namespace

bool Partition::Owns(std::string_view channel) const {
  return std::ranges::any_of(context_.options.partition, [channel](const std::string& pattern) {
    return wire::SubjectMatches(pattern, channel);
  });
}

bool Partition::Hold(const Incoming& request, std::string_view client_id, ByteView connection_id) {
  const Sender sender(client_id, AsText(connection_id));
  if (timed_out_.contains(sender) || held_bytes_ >= kHeldRequestBytesMax) return false;
  if (!held_.contains(sender)) {
    if (held_.size() >= kUnknownSendersMax) return false;
    held_[sender].timer = context_.After(kSecondNs, [this, sender] {
      if (timed_out_.size() >= kUnknownSendersMax) timed_out_.clear();
      timed_out_.insert(sender);
      Release(sender);
    });
  }
  std::vector<Request>& requests = held_[sender].requests;
  requests.push_back({request.handle, std::string(request.subject), std::string(request.reply),
                      Bytes(request.payload.begin(), request.payload.end())});
  held_bytes_ += requests.back().size();
  return true;
}

void Partition::ReleaseRegistered() {
  std::vector<Sender> registered;
  for (const auto& [sender, held] : held_) {
    if (clients_.FindPublisher(sender.first, AsBytes(sender.second)) != nullptr)
      registered.push_back(sender);
  }
  for (const Sender& sender : registered) Release(sender);
}

void Partition::Release(const Sender& sender) {
  Held held = std::move(held_[sender]);
  held_.erase(sender);
  context_.timers.Stop(held.timer);
  for (const Request& request : held.requests) {
    held_bytes_ -= request.size();
    retry_({request.handle, request.subject, request.reply, request.payload});
  }
}

}  // namespace atrest::stan
