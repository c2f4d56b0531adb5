#include "harness/drivers/stdio/messages.h"

#include <algorithm>
#include <array>
#include <optional>

#include "harness/base/print_json.h"
#include "harness/drivers/server/fill_in.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/overlap.h"
#include "harness/scenario/own_cipher.h"
#include "harness/scenario/settings.h"
#include "harness/stores/base64.h"

namespace atrest::driver {
namespace {

using Json = nlohmann::json;
using Keys = std::map<std::string, std::string>;

constexpr size_t kShownMax = 120;
constexpr std::array kLevels = {"TRC", "DBG", "INF", "WRN", "ERR", "FTL"};

std::string Show(const Json& value) {
  const std::string text = JsonText(value);
  return text.size() <= kShownMax ? text : text.substr(0, kShownMax) + "...";
}

[[noreturn]] void Expect(const std::string& what, const Json& where) {
  throw BadAnswer{what + " was expected, but the answer is " + Show(where)};
}

// The member NAME of OBJECT; null if it is not there.
const Json* Find(const Json& object, const char* name) {
  const auto found = object.find(name);
  return found == object.end() ? nullptr : &*found;
}

std::string Text(const Json& object, const char* name) {
  const Json* const value = Find(object, name);
  if (value == nullptr) return "";
  if (!value->is_string()) Expect(std::string("a string as \"") + name + "\"", object);
  return value->get<std::string>();
}

bool Bool(const Json& object, const char* name, bool without) {
  const Json* const value = Find(object, name);
  if (value == nullptr) return without;
  if (!value->is_boolean()) Expect(std::string("true or false as \"") + name + "\"", object);
  return value->get<bool>();
}

uint64_t NeedNumber(const Json& object, const char* name) {
  const Json* const value = Find(object, name);
  if (value == nullptr || !value->is_number_unsigned())
    Expect(std::string("a number, not negative, as \"") + name + "\"", object);
  return value->get<uint64_t>();
}

std::string NeedBytes(const Json& object, const char* name) {
  const Json* const value = Find(object, name);
  const auto bytes = value != nullptr && value->is_string()
                         ? stores::FromBase64(value->get_ref<const std::string&>())
                         : std::nullopt;
  if (!bytes) Expect(std::string("bytes in base64, with padding, as \"") + name + "\"", object);
  return std::string(AsText(*bytes));
}

std::vector<std::string> NeedTexts(const Json& object, const char* name) {
  const Json* const list = Find(object, name);
  const auto is_text = [](const Json& item) { return item.is_string(); };
  if (list == nullptr || !list->is_array() || !std::all_of(list->begin(), list->end(), is_text))
    Expect(std::string("a list of strings as \"") + name + "\"", object);
  return list->get<std::vector<std::string>>();
}

std::string ToBase64(std::string_view bytes) { return stores::ToBase64(AsBytes(bytes)); }

void RefuseError(const Json& answer) {
  if (Find(answer, "error") != nullptr)
    Expect("no \"error\", since this request cannot be refused,", answer);
}

std::vector<std::string> CiphersOf(const Json& hello) {
  std::vector<std::string> ciphers;
  if (Find(hello, "ciphers") == nullptr) return ciphers;
  for (const std::string& name : NeedTexts(hello, "ciphers")) {
    if (name.empty() || (!ciphers.empty() && scenario::SelectedCipher(ciphers, name)))
      Expect("different names, none of them empty, as \"ciphers\"", hello.at("ciphers"));
    ciphers.push_back(name);
  }
  return ciphers;
}

Json ToJson(const scenario::Settings& settings, const Keys& keys) {
  using Form = scenario::Setting::Form;
  Json json = {{"store", settings.store}};
  for (const scenario::Setting& setting : scenario::AllSettings()) {
    const auto value = scenario::ValueOf(settings, setting);
    if (!value) continue;
    if (setting.form == Form::kKey) {
      const std::string name =
          setting.name == std::string_view("key") ? "key_variable" : setting.name;
      json[name] = ToBase64(keys.at(scenario::TextOf(*value)));
    } else if (setting.form == Form::kTextWithKeys) {
      json[setting.name] = ToBase64(WithKeys(scenario::TextOf(*value), keys));
    } else {
      std::visit([&](const auto& held) { json[setting.name] = held; }, *value);
    }
  }
  for (const auto& [name, limits] : settings.channels) json["channels"][name] = limits;
  for (const std::string& argument : settings.arguments)
    json["arguments"].push_back(ToBase64(WithKeys(argument, keys)));
  return json;
}

struct ClientRequestMaker {
  Json operator()(const scenario::Connect& s) const {
    return {{"do", "connect"}, {"client", s.client}};
  }
  Json operator()(const scenario::Disconnect& s) const {
    return {{"do", "disconnect"}, {"client", s.client}};
  }
  Json operator()(const scenario::Vanish& s) const {
    return {{"do", "vanish"}, {"client", s.client}};
  }
  Json operator()(const scenario::Subscribe& s) const {
    Json json = {{"do", "subscribe"},          {"client", s.client},
                 {"subscription", s.name},     {"channel", s.channel},
                 {"from", NameOf(s.from)},     {"durable", s.durable},
                 {"queue", s.queue},           {"max_in_flight", s.max_in_flight},
                 {"ack_wait_s", s.ack_wait_s}, {"manual_acks", s.manual_acks}};
    if (s.from == scenario::Subscribe::From::kSequence) json["sequence"] = s.sequence;
    if (s.from == scenario::Subscribe::From::kTimeDelta) json["ago_ms"] = s.time_delta_ms;
    return json;
  }
  Json operator()(const scenario::Receive& s) const {
    return {{"do", "receive"}, {"subscription", s.subscription}};
  }
  Json operator()(const scenario::Ack& s) const {
    return {{"do", "ack"}, {"subscription", s.subscription}, {"sequences", s.sequences}};
  }
  Json operator()(const scenario::CloseSubscription& s) const {
    return {{"do", "close"}, {"subscription", s.subscription}};
  }
  Json operator()(const scenario::Unsubscribe& s) const {
    return {{"do", "unsubscribe"}, {"subscription", s.subscription}};
  }
  Json operator()(const scenario::Request& s) const {
    return {{"do", "request"}, {"subject", s.subject}, {"payload", ToBase64(s.payload)}};
  }
  Json operator()(const scenario::Raw& s) const {
    return {{"do", "raw"}, {"bytes", ToBase64(s.bytes)}};
  }
};

}  // namespace

Json HelloRequest() { return {{"do", "hello"}, {"protocol", kProtocolVersion}}; }

Json StartRequest(const scenario::Settings& settings, const Keys& keys,
                  const std::string& directory, uint64_t seed) {
  return {{"do", "start"},
          {"directory", directory},
          {"seed", seed},
          {"settings", ToJson(settings, keys)}};
}

Json PublishRequest(const scenario::Publish& publish) {
  Json payloads = Json::array();
  for (const std::string& payload : publish.payloads) payloads.push_back(ToBase64(payload));
  Json json = {{"do", "publish"}, {"channel", publish.channel}, {"payloads", std::move(payloads)}};
  if (!publish.client.empty()) json["client"] = publish.client;
  if (publish.explicit_empty) json["explicit_empty"] = true;
  return json;
}

Json ReadRequest(const scenario::Read& read) {
  Json json = {{"do", "read"}, {"channel", read.channel}, {"from", NameOf(read.from)}};
  if (read.from == scenario::Read::From::kSequence) json["sequence"] = read.sequence;
  if (read.max != UINT64_MAX) json["max"] = read.max;
  return json;
}

Json StopRequest() { return {{"do", "stop"}}; }

Json WaitRequest(const scenario::Wait& wait) { return {{"do", "wait"}, {"ms", wait.ms}}; }

Json ClientRequest(const scenario::ClientStep& step) {
  return std::visit(ClientRequestMaker{}, step);
}

Json StatusRequest() { return {{"do", "status"}}; }

Json NodeRequest(const std::string& what, const std::string& node) {
  return {{"do", what}, {"node", node}};
}

TargetInfo HelloAnswer(const Json& answer) {
  if (NeedNumber(answer, "protocol") != kProtocolVersion)
    Expect("\"protocol\": " + std::to_string(kProtocolVersion), answer);
  TargetInfo info;
  info.name = Text(answer, "name");
  info.version = Text(answer, "version");
  if (info.name.empty() || info.version.empty())
    Expect("a \"name\" and a \"version\", not empty,", answer);
  info.capabilities = NeedTexts(answer, "capabilities");
  std::erase(info.capabilities, scenario::kNeedsOverlap);  // Its requests come one at a time.
  // The format of NATS Streaming has the ciphers of NATS Streaming.
  if (std::ranges::count(info.capabilities, scenario::kNeedsStanFiles) == 0)
    info.ciphers = CiphersOf(answer);
  std::erase(info.capabilities, scenario::kNeedsCipherSwitch);
  if (info.ciphers.size() > 1) info.capabilities.emplace_back(scenario::kNeedsCipherSwitch);
  info.is_reference = Bool(answer, "is_reference", false);
  info.runs_alone = Bool(answer, "runs_alone", false);
  if (Find(answer, "platform") != nullptr) info.platform = PlatformNamed(Text(answer, "platform"));
  if (info.platform.empty())
    Expect("a \"platform\" like \"amd64\" or \"arm64\", if there is one,", answer);
  return info;
}

verdict::Started StartAnswer(const Json& answer) {
  verdict::Started started;
  started.refusal = Text(answer, "error");
  started.ok = Find(answer, "error") == nullptr;
  if (Find(answer, "exit_code") != nullptr)
    started.exit_code = static_cast<int>(NeedNumber(answer, "exit_code"));
  return started;
}

verdict::Published PublishAnswer(const Json& answer, uint64_t asked) {
  const verdict::Published published{NeedNumber(answer, "acked"), Text(answer, "error")};
  if (published.acked > asked) Expect("\"acked\": " + std::to_string(asked) + " at most", answer);
  if ((published.acked < asked) == published.error.empty())
    Expect("an \"error\" if and only if not all payloads were acked", answer);
  return published;
}

verdict::Read ReadAnswer(const Json& answer) {
  verdict::Read read;
  read.error = Text(answer, "error");
  const Json* const messages = Find(answer, "messages");
  if (messages == nullptr && !read.error.empty()) return read;
  if (messages == nullptr || !messages->is_array()) Expect("a list as \"messages\"", answer);
  for (const Json& message : *messages) {
    if (!message.is_object()) Expect("objects in \"messages\"", message);
    if (Find(message, "subject") == nullptr) Expect("the channel as \"subject\"", message);
    read.deliveries.push_back({NeedNumber(message, "sequence"), NeedBytes(message, "payload"),
                               Text(message, "subject"), Bool(message, "redelivered", false)});
  }
  return read;
}

verdict::Outcome ClientAnswer(const scenario::ClientStep& step, const Json& answer) {
  if (std::holds_alternative<scenario::Receive>(step)) return ReadAnswer(answer);
  if (!scenario::IsRaw(step)) return verdict::Answered{Text(answer, "error")};
  verdict::Reply reply;
  reply.answered = Bool(answer, "answered", true);
  reply.closed = Bool(answer, "closed", false);
  if (reply.answered) reply.bytes = NeedBytes(answer, "bytes");
  return reply;
}

ClusterStatus StatusAnswer(const Json& answer) {
  RefuseError(answer);
  const bool is_null = answer.contains("leader") && answer.at("leader").is_null();
  return {is_null ? "" : Text(answer, "leader"), NeedTexts(answer, "current")};
}

verdict::Done DoneAnswer(const Json& answer) {
  RefuseError(answer);
  return {};
}

std::vector<verdict::LogLine> LogOf(const Json& answer) {
  std::vector<verdict::LogLine> log;
  const Json* const lines = Find(answer, "log");
  if (lines == nullptr) return log;
  if (!lines->is_array()) Expect("a list as \"log\"", answer);
  for (const Json& line : *lines) {
    if (!line.is_object()) Expect("objects in \"log\"", line);
    const std::string level = Text(line, "level");
    if (std::ranges::find(kLevels, level) == kLevels.end())
      Expect("TRC, DBG, INF, WRN, ERR or FTL as \"level\"", line);
    log.push_back({level, Text(line, "text")});
  }
  return log;
}

std::string CipherOf(const Json& answer) { return Text(answer, "cipher_in_use"); }

std::vector<std::string> TakeDerivedKeys(Json& answer) {
  constexpr char kMember[] = "derived_keys";
  constexpr char kNoKeys[] =
      "a list of bytes in base64, with padding, was expected as \"derived_keys\"";
  std::vector<std::string> keys;
  const Json* const list = Find(answer, kMember);
  if (list == nullptr) return keys;
  if (!list->is_array()) throw BadAnswer{kNoKeys};
  for (const Json& item : *list) {
    const auto key =
        item.is_string() ? stores::FromBase64(item.get_ref<const std::string&>()) : std::nullopt;
    if (!key) throw BadAnswer{kNoKeys};
    keys.emplace_back(AsText(*key));
  }
  answer.erase(kMember);
  return keys;
}

std::string UnimplementedOf(const Json& answer) {
  if (Find(answer, "unimplemented") == nullptr) return "";
  const std::string why = Text(answer, "unimplemented");
  return why.empty() ? "(the adapter gives no reason)" : why;
}

}  // namespace atrest::driver
