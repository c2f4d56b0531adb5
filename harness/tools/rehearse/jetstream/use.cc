#include "harness/tools/rehearse/jetstream/use.h"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <memory>
#include <nlohmann/json.hpp>
#include <system_error>
#include <utility>

#include "harness/drivers/client/jetstream/api.h"
#include "harness/tools/rehearse/use_outcome.h"
#include "reference/base/assign.h"

namespace atrest::rehearse {
namespace {

namespace fs = std::filesystem;
using client::Connection;

constexpr std::chrono::milliseconds kUseMax(10'000);

// Returns null if the server refuses the users of the account.
Result<std::unique_ptr<Connection>> LogInIfAdmitted(uint16_t port, client::Duration answer_max,
                                                    const Login& login) {
  auto connection = LogIn(port, answer_max, login);
  if (connection.status().code() == Code::kRefused) return std::unique_ptr<Connection>();
  return connection;
}

Result<bool> MakeStream(Connection& connection, const std::string& stream, size_t nodes) {
  constexpr size_t kReplicasMax = 5;
  const nlohmann::json config = {{"name", stream},
                                 {"subjects", {kOwnStream + ("." + stream)}},
                                 {"storage", "file"},
                                 {"retention", "limits"},
                                 {"num_replicas", std::min(nodes, kReplicasMax)}};
  const auto answer = client::AskApi(connection, "STREAM.CREATE." + stream, config);
  if (answer.status().code() == Code::kNotFound) return false;  // no JetStream here
  ATREST_TRY(answer.status());
  return answer.value().ok();
}

std::string FolderOf(const std::string& account, const std::string& stream) {
  return "/jetstream/" + account + "/streams/" + stream + "/msgs";
}

}  // namespace

Status JetstreamUse::Publish(uint16_t port) {
  for (const auto& [account, login] : logins_) {
    ATREST_ASSIGN(const auto connection, LogInIfAdmitted(port, kUseMax * patience_, login));
    if (!connection) continue;
    ATREST_ASSIGN(const bool is_made, MakeStream(*connection, kOwnStream, stores_.size()));
    if (!is_made) continue;
    const auto acked = connection->Ask(std::string(kOwnStream) + "." + kOwnStream, kProbePayload);
    ATREST_TRY(acked.status());
    has_published_ = client::ReadAnswer(acked.value()).ok();
    return Status();
  }
  return Status();
}

Status JetstreamUse::Create(uint16_t port, const std::vector<std::string>& streams) {
  for (const std::string& stream : streams) {
    had_[stream] = BytesOf(stream);
    const size_t slash = stream.find('/');
    const auto login = logins_.find(stream.substr(0, slash));
    if (login == logins_.end()) continue;
    ATREST_ASSIGN(const auto connection, LogInIfAdmitted(port, kUseMax * patience_, login->second));
    if (!connection) continue;
    // Whether it is refused makes no difference to what may be destroyed.
    ATREST_TRY(MakeStream(*connection, stream.substr(slash + 1), stores_.size()).status());
  }
  return Status();
}

uint64_t JetstreamUse::BytesOf(const std::string& stream) const {
  const size_t slash = stream.find('/');
  uint64_t bytes = 0;
  for (const std::string& store : stores_) {
    std::error_code error;
    fs::directory_iterator entry(
        store + FolderOf(stream.substr(0, slash), stream.substr(slash + 1)), error);
    for (const fs::directory_iterator end; !error && entry != end; entry.increment(error)) {
      if (entry->path().extension() == ".blk") bytes += entry->file_size(error);
    }
  }
  return bytes;
}

std::vector<std::string> JetstreamUse::Destroyed() const {
  std::vector<std::string> destroyed;
  for (const auto& [stream, bytes] : had_) {
    if (BytesOf(stream) < bytes) destroyed.push_back(stream);
  }
  return destroyed;
}

}  // namespace atrest::rehearse
