// Translates a Scenario into the language of docs/reference/scenarios.md.
#pragma once

#include <atrest/properties/scenario.h>

#include <boost/algorithm/hex.hpp>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <string>

namespace atrest::properties::internal {

using Json = nlohmann::json;

inline Json BytesToJson(const std::string& bytes) {
  for (const char byte : bytes) {
    if (byte < ' ' || byte > '~') return {{"hex", boost::algorithm::hex_lower(bytes)}};
  }
  return bytes;
}

inline std::string BytesOf(const Json& value) {
  if (value.is_string()) return value.get<std::string>();
  return boost::algorithm::unhex(value.at("hex").get<std::string>());
}

inline Json ToJson(const Scenario& scenario, bool is_jetstream) {
  Json file = {{"title", "A generated scenario satisfies the model"},
               {"suite", "conformance"},
               {"level", "SHOULD"},
               {"expect", "model"}};
  // The model checks every MUST. That plaintext stays readable (D-12) is checked only if cited.
  file["requirement"] = is_jetstream ? Json::array({"J-kept"}) : Json::array({"A-kept", "D-12"});
  std::set<std::string> needs = {"file"}, streams;
  std::map<std::string, std::string> key_names;
  Json steps = Json::array();
  for (const Step& step : scenario.steps()) {
    Json members = Json::object();
    if (const auto& key = step.settings.key) {
      key_names.emplace(key->bytes, "key" + std::to_string(key_names.size() + 1));
      file["keys"][key_names[key->bytes]] = BytesToJson(key->bytes);
      members[is_jetstream ? "key_option" : "key"] = key_names[key->bytes];
      if (!is_jetstream) members["encrypt"] = true;
    }
    if (!step.settings.cipher.empty()) members["cipher"] = step.settings.cipher;
    for (const std::string& bytes : step.payloads)
      members["payloads"].push_back(BytesToJson(bytes));
    if (step.kind == Step::kPublish || step.kind == Step::kRead) {
      members["channel"] = step.channel;
      // A stream is created only once, because doing it again under a wrong key destroys it.
      if (is_jetstream && streams.insert(step.channel).second)
        steps += Json{{"make_stream", {{"stream", step.channel}, {"replicas", scenario.nodes()}}}};
    }
    if (step.kind == Step::kRead) members["from"] = "first";
    if (step.kind == Step::kKill) needs.insert("kill");
    steps += Json{{step.name(), members}};
  }
  if (is_jetstream) needs.insert("jetstream");
  if (scenario.nodes() != 1) {
    needs.insert("nodes");
    file["cluster"]["nodes"] = scenario.nodes();
  }
  file["needs"] = needs;
  file["steps"] = steps;
  return file;
}

}  // namespace atrest::properties::internal
