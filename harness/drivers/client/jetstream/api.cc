#include "harness/drivers/client/jetstream/api.h"

#include <charconv>
#include <utility>

#include "harness/base/parse_json.h"
#include "harness/base/print_json.h"
#include "harness/stores/base64.h"
#include "reference/base/assign.h"

namespace atrest::moving {

const nlohmann::json& PartOf(const nlohmann::json& object, const char* name) {
  static const nlohmann::json kNone;
  const auto part = object.is_object() ? object.find(name) : object.end();
  return part == object.end() ? kNone : *part;
}

uint64_t NumberOf(const nlohmann::json& object, const char* name) {
  const nlohmann::json& part = PartOf(object, name);
  return part.is_number_unsigned() ? part.get<uint64_t>() : 0;
}

std::string TextOf(const nlohmann::json& object, const char* name) {
  const nlohmann::json& part = PartOf(object, name);
  return part.is_string() ? part.get<std::string>() : "";
}

Answered ReadAnswer(const std::string& payload) {
  Answered answered;
  auto body = ParseJsonMessage(payload);
  if (!body.ok() || !body.value().is_object()) {
    answered.error = -1;
    answered.why = "the answer is not JetStream's";
    return answered;
  }
  answered.body = std::move(body).value();
  const nlohmann::json& error = PartOf(answered.body, "error");
  if (!error.is_object()) return answered;
  answered.error = static_cast<int>(NumberOf(error, "err_code"));
  if (answered.error == 0) answered.error = -1;
  answered.why = TextOf(error, "description");
  return answered;
}

Result<Answered> AskApi(Connection& connection, const std::string& what,
                        const nlohmann::json& request) {
  ATREST_ASSIGN(const std::string answer,
                connection.Ask("$JS.API." + what, request.is_null() ? "" : JsonText(request)));
  return ReadAnswer(answer);
}

Result<StreamState> StateOf(Connection& connection, const std::string& stream, bool with_deleted) {
  nlohmann::json request;
  if (with_deleted) request["deleted_details"] = true;
  ATREST_ASSIGN(const Answered answered, AskApi(connection, "STREAM.INFO." + stream, request));
  if (!answered.ok()) return answered.refusal("stream " + stream);
  const nlohmann::json& found = PartOf(answered.body, "state");
  StreamState state{
      NumberOf(found, "first_seq"), NumberOf(found, "last_seq"), NumberOf(found, "messages"), {}};
  for (const nlohmann::json& sequence : PartOf(found, "deleted")) {
    if (sequence.is_number_unsigned()) state.deleted.push_back(sequence.get<uint64_t>());
  }
  return state;
}

std::string StoredThere::Header(const std::string& name) const {
  const std::string begin = "\r\n" + name + ": ";
  const size_t at = headers.find(begin);
  if (at == std::string::npos) return "";
  const size_t from = at + begin.size();
  return headers.substr(from, headers.find("\r\n", from) - from);
}

uint64_t StoredThere::NumberIn(const std::string& name) const {
  const std::string text = Header(name);
  uint64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

Result<StoredThere> MessageOf(Connection& connection, const std::string& stream,
                              const nlohmann::json& which) {
  ATREST_ASSIGN(const Answered answered, AskApi(connection, "STREAM.MSG.GET." + stream, which));
  StoredThere found;
  constexpr int kNoMessage = 10037;
  if (answered.error == kNoMessage) return found;
  if (!answered.ok()) return answered.refusal("stream " + stream);
  const nlohmann::json& message = PartOf(answered.body, "message");
  found.is_there = true;
  found.sequence = NumberOf(message, "seq");
  const auto headers = stores::FromBase64(TextOf(message, "hdrs"));
  if (headers) found.headers = AsText(*headers);
  return found;
}

}  // namespace atrest::moving
