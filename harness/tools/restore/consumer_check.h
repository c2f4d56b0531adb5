// Compares a consumer on a server with the one that was restored: its settings, and whether it will
// deliver the same messages.
// Errors: those of the connection. Threads: one.
#pragma once

#include <string>

#include "harness/drivers/client/jetstream/api.h"
#include "harness/tools/backup/stream_image.h"

namespace atrest::restore {

struct ConsumerCheck {
  enum class Result {
    kSame,
    kAdvanced,  // Clients have used it since.
    kGone,      // It is missing, but servers delete such a consumer when nobody uses it.
    kDiffers,
  };
  Result result = Result::kSame;
  std::string difference = {};  // A phrase that follows the consumer's name.
  bool is_missing = false;
};

// MESSAGES are those of the source that the server has.
Result<ConsumerCheck> CheckConsumer(client::Connection& connection, const std::string& stream,
                                    const backup::ConsumerImage& consumer,
                                    const stores::jetstream::Sequences& messages);

// INFO describes a stream or a consumer. Returns what its replicas still lack, or "".
std::string ReplicasBehind(const nlohmann::json& info);

}  // namespace atrest::restore
