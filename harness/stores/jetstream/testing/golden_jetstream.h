// For tests: the stores in fixtures/jetstream, with the keys that they were written with. Beside
// each:
//
// disk.json, what a decoder of its own found: by stream its blocks, with each record's offset,
// kind, sequence, time ("ts"), subject, headers and data (base64); then index and consumers; seeds
// and nonces too where it is encrypted.
//
// expect.json, what the server itself gave: accounts.ACCOUNT.STREAM has configuration, state, every
// message and consumer. "setting" is the key and cipher that the store was last written with,
// "steps" how it came about. "opening" has one visit each: "by" which server, "as" which setting,
// what it "gives" ("all", or each difference in words), what it "log"s, which "files" it changes,
// and "then_as_written": what the original setting gives afterwards.
#pragma once

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "harness/stores/jetstream/streams.h"

namespace atrest::stores::jetstream {

inline constexpr char kGolden[] = "fixtures/jetstream/";
inline constexpr char kFirstKey[] = "golden-key-1";  // before a rotation

inline nlohmann::json GoldenJson(const std::string& store, const std::string& file) {
  std::ifstream in(kGolden + store + "/" + file);
  return nlohmann::json::parse(in);
}

// "VERSION/NAME" of each.
inline std::vector<std::string> GoldenNames() {
  std::vector<std::string> names;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(kGolden)) {
    const std::string path = entry.path().string();
    if (!path.ends_with("/disk.json")) continue;
    names.push_back(path.substr(sizeof kGolden - 1));
    names.back().resize(names.back().size() - sizeof "/disk.json" + 1);
  }
  std::ranges::sort(names);
  return names;
}

inline NamedKey KeyOf(const std::string& text) {
  return {"key \"" + text + "\"", Secret(AsBytes(text)), true};
}

// The key that STORE was last written with; none for one in clear.
inline NamedKeys KeysOf(const std::string& store) {
  const auto setting = GoldenJson(store, "expect.json").at("setting");
  if (!setting.contains("key")) return {};
  return {KeyOf(setting.at("key"))};
}

}  // namespace atrest::stores::jetstream
