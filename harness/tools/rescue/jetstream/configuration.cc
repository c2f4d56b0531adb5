#include "harness/tools/rescue/jetstream/configuration.h"

#include <algorithm>
#include <array>
#include <cstdio>
#include <ctime>
#include <nlohmann/json.hpp>

#include "harness/base/parse_json.h"
#include "harness/base/print_json.h"
#include "harness/stores/jetstream/config_check.h"
#include "reference/base/saved_text.h"

namespace atrest::rescue {
namespace {

using Json = nlohmann::ordered_json;

// From 2.12 on, a server takes a stream with an unknown member offline, but any release accepts
// metadata.
constexpr char kClusterSettings[] = "atrest.cluster";

std::string Stored(const GivenConfiguration& given, int64_t first_ns) {
  Json json = {{"Created", given.created.empty() ? TimeText(first_ns) : given.created}};
  const Json config = ParseOrderedJson(given.config);
  for (const auto& [name, value] : config.items()) {
    // Servers add two members to what they tell clients.
    if (name == "metadata" && value.is_object()) {
      Json kept = value;
      kept.erase("_nats.ver");
      kept.erase("_nats.level");
      if (!kept.empty()) json[name] = kept;
    } else if (name != "Created" && name != "created") {
      json[name] = value;
    }
  }
  return AsServersWrite(json);
}

}  // namespace

std::string AsServersWrite(const Json& json) {
  std::string text;
  for (const char c : JsonText(json)) {
    switch (c) {
      case '<':
        text += "\\u003c";
        break;
      case '>':
        text += "\\u003e";
        break;
      case '&':
        text += "\\u0026";
        break;
      default:
        text += c;
    }
  }
  return text;
}

std::string TimeText(int64_t time_ns) {
  constexpr int64_t kSecond = 1'000'000'000;
  const int64_t rest = (time_ns % kSecond + kSecond) % kSecond;
  const std::time_t seconds = (time_ns - rest) / kSecond;
  std::tm parts{};
  ::gmtime_r(&seconds, &parts);
  std::array<char, 64> text{};
  std::strftime(text.data(), text.size(), "%Y-%m-%dT%H:%M:%S", &parts);
  std::array<char, 16> fraction{};
  std::snprintf(fraction.data(), fraction.size(), ".%09lld", static_cast<long long>(rest));
  return std::string(text.data()) + fraction.data() + "Z";
}

Result<GivenConfiguration> ReadConfiguration(const std::string& source, std::string_view text,
                                             int minor) {
  const auto strict = ParseJsonFile(source, text);
  ATREST_TRY(strict.status());
  // The strict parser names what is wrong, the other one keeps the order.
  const auto saved = SavedText(text);
  ATREST_TRY(saved.status());
  const Json json = ParseOrderedJson(saved.value());
  const bool is_info = json.is_object() && json.contains("config") && json["config"].is_object();
  const Json config = is_info ? json["config"] : json;
  if (!config.is_object() || !config.contains("name") || !config["name"].is_string()) {
    return Status(Code::kInvalid, source +
                                      " does not contain a stream configuration; expected the "
                                      "output of `nats stream info STREAM --json`");
  }
  GivenConfiguration given{source, config["name"].get<std::string>(), "", JsonText(config)};
  for (const char* const name : {"created", "Created"}) {
    if (json.contains(name) && json[name].is_string()) given.created = json[name];
  }
  const std::string why = stores::jetstream::WhyServerRefuses(Stored(given, 0), minor);
  if (!why.empty())
    return Status(Code::kInvalid, source + " has a configuration that nats-server refuses: " + why);
  if (config.contains("storage") && config["storage"] == "memory") {
    return Status(Code::kInvalid, source +
                                      " has `storage: memory`, with which a server ignores the "
                                      "rescued messages; it must be `file`");
  }
  return given;
}

NewConfiguration RestoreConfiguration(const GivenConfiguration& given, uint64_t lost_length,
                                      int64_t first_ns) {
  NewConfiguration made{Stored(given, first_ns),
                        "restored the lost configuration from " + given.source, false};
  const uint64_t length = made.json.size();
  if (lost_length > 0 &&
      std::max(length, lost_length) - std::min(length, lost_length) > kCreatedZerosMax) {
    made.is_guess = true;
    made.remark +=
        ". It may be outdated or come from another server version: the lost configuration had " +
        std::to_string(lost_length) + " bytes and this one has " + std::to_string(length);
  }
  return made;
}

std::string ForSingleServer(const std::string& json) {
  Json parsed = ParseOrderedJson(json);
  if (!parsed.is_object() || !parsed.contains("num_replicas")) return json;
  const Json& replicas = parsed["num_replicas"];
  if (!replicas.is_number_integer() || replicas.get<int64_t>() <= 1) return json;
  Json remembered = {{"num_replicas", replicas}};
  if (parsed.contains("placement")) remembered["placement"] = parsed["placement"];
  parsed["num_replicas"] = 1;
  parsed.erase("placement");
  if (!parsed["metadata"].is_object()) parsed["metadata"] = Json::object();
  parsed["metadata"][kClusterSettings] = JsonText(remembered);
  return AsServersWrite(parsed);
}

std::string ForCluster(const std::string& json) {
  Json parsed = ParseOrderedJson(json);
  if (!parsed.is_object() || !parsed["metadata"].is_object()) return json;
  const Json text = parsed["metadata"].value(kClusterSettings, Json());
  const Json remembered = text.is_string() ? ParseOrderedJson(text.get<std::string>()) : Json();
  if (!remembered.is_object()) return json;
  parsed["metadata"].erase(kClusterSettings);
  if (parsed["metadata"].empty()) parsed.erase("metadata");
  for (const char* const name : {"num_replicas", "placement"}) {
    if (remembered.contains(name)) parsed[name] = remembered[name];
  }
  return AsServersWrite(parsed);
}

std::vector<std::string> SubjectsOf(const std::string& json) {
  std::vector<std::string> subjects;
  const Json parsed = ParseOrderedJson(json);
  if (!parsed.is_object()) return subjects;
  for (const Json& subject : parsed.value("subjects", Json::array())) {
    if (subject.is_string()) subjects.push_back(subject);
  }
  // A stream that gets its messages nowhere else listens on its name.
  const bool has_origin =
      !parsed.value("mirror", Json()).empty() || !parsed.value("sources", Json()).empty();
  if (subjects.empty() && !has_origin && parsed.value("name", Json()).is_string())
    subjects.push_back(parsed["name"]);
  return subjects;
}

}  // namespace atrest::rescue
