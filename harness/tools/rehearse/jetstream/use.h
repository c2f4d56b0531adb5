// Creates streams, as applications do after a start: one for a test message, and those that they do
// not find. Shows whether creating a stream destroys one that the server does not offer.
// Errors: kIo where the server falls silent. Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/tools/rehearse/jetstream/config.h"
#include "reference/base/status.h"

namespace atrest::rehearse {

class JetstreamUse {
 public:
  // Of a server, or the nodes of a cluster, with these STORES.
  JetstreamUse(std::vector<std::string> stores, const Logins& logins, int patience)
      : stores_(std::move(stores)), logins_(logins), patience_(patience) {}

  // A message to a stream of its own, in the first account that has JetStream.
  Status Publish(uint16_t port);
  bool has_published() const { return has_published_; }
  // STREAMS: by the names that people use.
  Status Create(uint16_t port, const std::vector<std::string>& streams);

  // REQUIRES: the server has ended.
  std::vector<std::string> Destroyed() const;

 private:
  uint64_t BytesOf(const std::string& stream) const;

  const std::vector<std::string> stores_;
  const Logins& logins_;
  const int patience_;
  bool has_published_ = false;
  std::map<std::string, uint64_t> had_;  // bytes of messages, by the name of the stream
};

}  // namespace atrest::rehearse
