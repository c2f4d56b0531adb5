// The findings about one channel of an SQL store: its rows, its name, its subscriptions, and what a
// server delivers from it.
// Threads: pure functions.
#pragma once

#include "harness/tools/analysis/sql/channel_tally.h"

namespace atrest::analysis::sql {

struct ServerKey {
  bool encrypts = false;
  const stores::NamedKey* key = nullptr;  // Null if the server encrypts with an unknown key.
};

// Appends the findings and the outcome of CHANNEL to RESULT.
void AddChannel(const stores::sql::Channel& channel, const ChannelTally& tally,
                const ServerKey& server_key, const Request& request, Analysis& result);

// The command that writes a repaired dump.
inline std::string RescueCommand(const Request& request) {
  return request.question.commands.Of("rescue", "--out rescued.sql");
}

}  // namespace atrest::analysis::sql
