// Adapts a recovered stream to the server that will restore it and to the user's wishes.
// Errors: kInvalid, with a sentence for the user. Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "harness/tools/backup/stream_image.h"

namespace atrest::restore {

// Members of a configuration and their new values. A null value removes the member.
using Settings = std::vector<std::pair<std::string, nlohmann::json>>;

// Each of WORDS is NAME=VALUE. A value is JSON or plain text; that of a duration may be "36h".
Result<Settings> ParseSettings(const std::vector<std::string>& words);

struct Changes {
  std::string name = {};  // Empty to keep the name.
  int replicas = 0;       // 0 to keep the number.
  Settings settings = {};
};

Status CheckStreamName(const std::string& name);

// What the answer to $JS.API.INFO reveals about a server.
struct TargetServer {
  uint64_t api_level = 0;  // 0 up to nats-server 2.10.
  bool may_be_2_9 = false;

  // From 2.15 on, a source copies its origin again if the origin's creation time has changed.
  bool notices_replaced_origins() const { return api_level >= 5; }
};
TargetServer TargetServerOf(const nlohmann::json& account_info);

// Fails if the stream uses a feature that SERVER lacks. Adds what the user should know to NOTES.
Result<backup::StreamImage> ImageFor(const rescue::RecoveredStream& stream, const Changes& changes,
                                     const TargetServer& server, std::vector<std::string>& notes);

// Returns a sentence without its full stop if a start of SERVER can delete messages of IMAGE.
std::string RiskAtNextStart(const backup::StreamImage& image, const TargetServer& server);

void SetReplicas(int replicas, backup::StreamImage& image);

// Returns the members of the configuration WANTED that ACTUAL lacks or has with other values.
// Members that servers fill in or adjust by themselves are not compared.
std::vector<std::string> SettingsNotKept(const nlohmann::json& wanted,
                                         const nlohmann::json& actual);

}  // namespace atrest::restore
