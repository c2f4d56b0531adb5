#include "harness/drivers/client/jetstream/api.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

#include "harness/base/parse_json.h"
#include "harness/base/print_json.h"
#include "harness/nats/headers.h"
#include "harness/stores/base64.h"
#include "reference/base/assign.h"

namespace atrest::client {

Answered ReadAnswer(const std::string& payload) {
  Answered answered;
  auto body = ParseJsonMessage(payload);
  answered.body = nlohmann::json::value_t::discarded;
  if (body.ok()) answered.body = std::move(body).value();
  if (answered.is_malformed()) {
    answered.error = -1;
    answered.why = "the answer is not JetStream's";
    return answered;
  }
  const nlohmann::json& error = PartOf(answered.body, "error");
  if (!error.is_object()) return answered;
  // Some errors have only a general status code, such as 503.
  answered.error = static_cast<int>(NumberOf(error, "err_code"));
  if (answered.error == 0) answered.error = static_cast<int>(NumberOf(error, "code"));
  if (answered.error == 0) answered.error = -1;
  answered.why = TextOf(error, "description");
  return answered;
}

bool IsTemporary(int error) {
  // In this order: incomplete results, temporarily unavailable, not the leader, stream offline,
  // consumer offline, and too many requests.
  constexpr std::array kTemporary = {10004, 10008, 10009, 10118, 10119, 10167};
  return std::ranges::find(kTemporary, error) != kTemporary.end();
}

Status Answered::refusal(const std::string& what) const {
  return Status(IsTemporary(error) ? Code::kIo : Code::kInvalid, what + ": " + why, error);
}

std::string ApiSubject(const std::string& endpoint, const std::string& domain) {
  return "$JS." + (domain.empty() ? "" : domain + ".") + "API." + endpoint;
}

Result<Answered> AskApi(Connection& connection, const std::string& endpoint,
                        const nlohmann::json& request) {
  ATREST_ASSIGN(const std::string answer,
                connection.Ask(ApiSubject(endpoint, connection.domain()),
                               request.is_null() ? "" : JsonText(request)));
  return ReadAnswer(answer);
}

Result<Answered> ListAll(Connection& connection, const std::string& endpoint, const char* member) {
  constexpr int kPagesMax = 10'000;
  nlohmann::json all = nlohmann::json::array();
  nlohmann::json missing;
  nlohmann::json offline;
  uint64_t offset = 0;
  for (int pages = 0; pages < kPagesMax; ++pages) {
    ATREST_ASSIGN(Answered page, AskApi(connection, endpoint, {{"offset", offset}}));
    if (!page.ok()) return page;
    const nlohmann::json& entries = PartOf(page.body, member);
    const size_t before = all.size() + missing.size();
    if (entries.is_array()) all.insert(all.end(), entries.begin(), entries.end());
    for (const nlohmann::json& name : PartOf(page.body, "missing")) missing.push_back(name);
    if (const auto& reasons = PartOf(page.body, "offline"); reasons.is_object())
      offline.update(reasons);
    const uint64_t covered = all.size() + missing.size() - before;
    const uint64_t limit = NumberOf(page.body, "limit");
    // A cluster of 2.9 gives the consumers of one page as their total.
    const bool is_full = limit > 0 && covered >= limit;
    offset += is_full ? limit : covered;
    if (is_full || (covered > 0 && offset < NumberOf(page.body, "total"))) continue;
    if (!missing.is_null()) page.body["missing"] = std::move(missing);
    if (!offline.is_null()) page.body["offline"] = std::move(offline);
    page.body[member] = std::move(all);
    return page;
  }
  return Status(Code::kIo, "the answer to " + endpoint + " has too many pages");
}

StreamState StateIn(const nlohmann::json& info) {
  const nlohmann::json& found = PartOf(info, "state");
  StreamState state{
      NumberOf(found, "first_seq"), NumberOf(found, "last_seq"), NumberOf(found, "messages"), {}};
  for (const nlohmann::json& sequence : PartOf(found, "deleted")) {
    if (sequence.is_number_unsigned()) state.deleted.push_back(sequence.get<uint64_t>());
  }
  return state;
}

Result<StreamState> StateOf(Connection& connection, const std::string& stream, bool with_deleted) {
  nlohmann::json request;
  if (with_deleted) request["deleted_details"] = true;
  ATREST_ASSIGN(const Answered answered, AskApi(connection, "STREAM.INFO." + stream, request));
  if (!answered.ok()) return answered.refusal("stream " + stream);
  return StateIn(answered.body);
}

// The first line is the protocol's version.
std::map<std::string, std::string> StreamMessage::Headers() const {
  std::map<std::string, std::string> all;
  for (size_t end = headers.find("\r\n"); end != std::string::npos;) {
    const size_t begin = end + 2;
    end = headers.find("\r\n", begin);
    const std::string line = headers.substr(begin, end - begin);
    if (line.empty()) continue;
    const size_t colon = std::min(line.find(':'), line.size());
    const size_t value = std::min(line.find_first_not_of(' ', colon + 1), line.size());
    const auto [entry, is_new] = all.try_emplace(line.substr(0, colon));
    entry->second += (is_new ? "" : ", ") + line.substr(value);
  }
  return all;
}

std::string StreamMessage::Header(const std::string& name) const {
  return std::string(nats::HeaderValue(AsBytes(headers), name));
}

uint64_t StreamMessage::NumberIn(const std::string& name) const {
  const std::string text = Header(name);
  uint64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

std::optional<StreamMessage> MessageIn(const nlohmann::json& body) {
  const nlohmann::json& message = PartOf(body, "message");
  const auto headers = stores::FromBase64(TextOf(message, "hdrs"));
  const auto payload = stores::FromBase64(TextOf(message, "data"));
  if (!headers || !payload) return std::nullopt;
  return StreamMessage{true, NumberOf(message, "seq"), TextOf(message, "subject"),
                       std::string(AsText(*headers)), std::string(AsText(*payload))};
}

Result<StreamMessage> MessageOf(Connection& connection, const std::string& stream,
                                const nlohmann::json& which) {
  ATREST_ASSIGN(const Answered answered, AskApi(connection, "STREAM.MSG.GET." + stream, which));
  if (answered.error == kMessageNotFound) return StreamMessage();
  if (!answered.ok()) return answered.refusal("stream " + stream);
  std::optional<StreamMessage> message = MessageIn(answered.body);
  if (!message) return Status(Code::kInvalid, "stream " + stream + ": a message is not base64");
  return *std::move(message);
}

}  // namespace atrest::client
