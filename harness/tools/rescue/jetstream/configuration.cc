#include "harness/tools/rescue/jetstream/configuration.h"

#include <algorithm>
#include <array>
#include <cstdio>
#include <ctime>
#include <nlohmann/json.hpp>

#include "harness/base/parse_json.h"
#include "harness/base/print_json.h"
#include "harness/base/text.h"
#include "reference/base/saved_text.h"

namespace atrest::rescue {
namespace {

using Json = nlohmann::ordered_json;

// "Created" has up to nine digits behind its point, without the zeros at their end.
constexpr uint64_t kZerosMax = 3;

// As Go's encoding/json has it.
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

std::vector<std::string> Tokens(const std::string& subject) {
  std::vector<std::string> tokens(1);
  for (const char c : subject) {
    if (c == '.') {
      tokens.emplace_back();
    } else {
      tokens.back() += c;
    }
  }
  return tokens;
}

// Whether a message can belong to both.
bool Collide(const std::string& a, const std::string& b) {
  const auto left = Tokens(a);
  const auto right = Tokens(b);
  for (size_t i = 0; i < std::min(left.size(), right.size()); ++i) {
    if (left[i] == ">" || right[i] == ">") return true;
    if (left[i] != "*" && right[i] != "*" && left[i] != right[i]) return false;
  }
  return left.size() == right.size();
}

bool IsFree(const std::vector<std::string>& subjects, const std::vector<std::string>& taken) {
  return std::ranges::none_of(subjects, [&](const std::string& subject) {
    return std::ranges::any_of(taken, [&](const auto& other) { return Collide(subject, other); });
  });
}

// "a.>" for each first word.
std::vector<std::string> Widened(const std::vector<std::string>& subjects, const char* rest) {
  std::vector<std::string> wide;
  for (const std::string& subject : subjects) {
    const size_t point = subject.find('.');
    const std::string one = point == std::string::npos ? subject : subject.substr(0, point) + rest;
    if (std::ranges::find(wide, one) == wide.end()) wide.push_back(one);
  }
  return wide;
}

// The versions write different members.
enum class Form { k2_9, k2_10, k2_11 };

Json Built(const KnownOfStream& known, const std::vector<std::string>& subjects,
           const std::string& retention, Form form) {
  const bool is_bucket = known.name.starts_with("KV_");
  const bool is_special = is_bucket || known.name.starts_with("OBJ_");
  Json json = {{"Created", TimeText(known.first_ns)}, {"name", known.name}};
  if (!subjects.empty()) json["subjects"] = subjects;
  json["retention"] = retention;
  json["max_consumers"] = -1;
  json["max_msgs"] = -1;
  json["max_bytes"] = -1;
  json["max_age"] = 0;
  // A lower number than the lost one would delete messages.
  json["max_msgs_per_subject"] =
      is_bucket ? static_cast<int64_t>(std::max<uint64_t>(known.most_of_subject, 1)) : int64_t{-1};
  json["max_msg_size"] = -1;
  json["discard"] = is_special ? "new" : "old";
  json["storage"] = "file";
  json["num_replicas"] = 1;
  json["duplicate_window"] = 120'000'000'000;
  if (form != Form::k2_9) json["compression"] = "none";
  json["allow_direct"] = is_special;
  json["mirror_direct"] = false;
  json["sealed"] = false;
  json["deny_delete"] = false;
  json["deny_purge"] = false;
  json["allow_rollup_hdrs"] = is_special;
  if (form != Form::k2_9) json["consumer_limits"] = Json::object();
  if (form == Form::k2_11) {
    json["allow_msg_ttl"] = false;
    json["metadata"] = {{"_nats.req.level", "0"}};
  }
  return json;
}

std::vector<std::vector<std::string>> Candidates(const KnownOfStream& known) {
  if (known.name.starts_with("KV_")) return {{"$KV." + known.name.substr(3) + ".>"}};
  if (known.name.starts_with("OBJ_")) {
    const std::string bucket = "$O." + known.name.substr(4);
    return {{bucket + ".C.>", bucket + ".M.>"}};
  }
  std::vector<std::vector<std::string>> all = {Widened(known.subjects, ".>"),
                                               Widened(known.subjects, ".*"), known.subjects};
  std::erase_if(all, [&](const auto& subjects) { return !IsFree(subjects, known.taken); });
  // What another stream has cannot be this one's as well.
  std::vector<std::string> rest;
  std::ranges::copy_if(known.subjects, std::back_inserter(rest),
                       [&](const std::string& subject) { return IsFree({subject}, known.taken); });
  all.push_back(rest);
  return all;
}

// "*" covers one word only.
bool Covers(const std::vector<std::string>& subjects, const KnownOfStream& known) {
  return std::ranges::all_of(known.subjects, [&](const std::string& subject) {
    return std::ranges::any_of(subjects, [&](const auto& one) { return Collide(one, subject); });
  });
}

// What gives a configuration of the lost one's length, or nearly.
struct Fit {
  uint64_t too_long = kZerosMax + 1;
  std::vector<std::string> subjects;
  std::string retention = "limits";
  Form form = Form::k2_10;
};

Fit BestFit(const KnownOfStream& known, const std::vector<std::vector<std::string>>& candidates) {
  Fit best;
  const auto covering = std::ranges::find_if(
      candidates, [&](const auto& subjects) { return Covers(subjects, known); });
  best.subjects = covering == candidates.end() ? candidates.back() : *covering;
  if (known.length == 0) return best;
  for (const std::string retention : {"limits", "workqueue", "interest"}) {
    for (const auto& subjects : candidates) {
      for (const Form form : {Form::k2_10, Form::k2_9, Form::k2_11}) {
        const size_t size = AsServersWrite(Built(known, subjects, retention, form)).size();
        if (size < known.length || size - known.length >= best.too_long) continue;
        if (Covers(subjects, known)) best = {size - known.length, subjects, retention, form};
      }
    }
  }
  return best;
}

NewConfiguration Guess(const KnownOfStream& known) {
  const Fit best = BestFit(known, Candidates(known));
  NewConfiguration guess{AsServersWrite(Built(known, best.subjects, "limits", best.form)), "", true,
                         best.subjects};
  if (known.length == 0) {
    guess.remark = "There is nothing to check this guess against";
  } else if (best.too_long > kZerosMax) {
    guess.remark =
        "Its length differs from that of the lost file, so at least one setting is different";
  } else if (best.retention == "limits") {
    guess.remark = "Its length matches that of the lost file";
  } else {
    guess.remark =
        "Its length would match that of the lost file with `retention: " + best.retention + "`";
  }
  return guess;
}

std::string Stored(const GivenConfiguration& given, const KnownOfStream& known) {
  Json json = {{"Created", given.created.empty() ? TimeText(known.first_ns) : given.created}};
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

Result<GivenConfiguration> ReadConfiguration(const std::string& source, std::string_view text) {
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
  return given;
}

NewConfiguration MakeConfiguration(const KnownOfStream& known,
                                   const std::optional<GivenConfiguration>& given) {
  if (!given) {
    NewConfiguration guess = Guess(known);
    guess.remark = "the stream configuration was lost and had to be guessed (subjects: " +
                   (guess.subjects.empty() ? "none" : Join(guess.subjects)) +
                   "; `retention: limits`; no limits set). " + guess.remark +
                   ". If you have the original, run the command again with --stream-config";
    return guess;
  }
  NewConfiguration made{Stored(*given, known), "", false, SubjectsOf(given->config)};
  made.remark = "restored the lost configuration from " + given->source;
  const uint64_t difference = made.json.size() > known.length ? made.json.size() - known.length
                                                              : known.length - made.json.size();
  if (known.length > 0 && difference > kZerosMax) {
    made.is_guess = true;
    made.remark +=
        ". It may be outdated or come from another server version: the lost configuration had " +
        std::to_string(known.length) + " bytes and this one has " +
        std::to_string(made.json.size());
  }
  return made;
}

std::string ForSingleServer(const std::string& json) {
  Json parsed = ParseOrderedJson(json);
  if (!parsed.is_object() || !parsed.contains("num_replicas")) return json;
  const Json& replicas = parsed["num_replicas"];
  if (!replicas.is_number_integer() || replicas.get<int64_t>() <= 1) return json;
  parsed["num_replicas"] = 1;
  parsed.erase("placement");
  return AsServersWrite(parsed);
}

std::vector<std::string> SubjectsOf(const std::string& json) {
  std::vector<std::string> subjects;
  const Json parsed = ParseOrderedJson(json);
  if (!parsed.is_object() || !parsed.contains("subjects")) return subjects;
  for (const Json& subject : parsed["subjects"]) {
    if (subject.is_string()) subjects.push_back(subject);
  }
  return subjects;
}

}  // namespace atrest::rescue
