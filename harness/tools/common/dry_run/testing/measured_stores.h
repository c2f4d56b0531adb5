// What the real server did with golden stores and with damaged ones (fixtures/README.md): for tests
// that hold a forecast, or a diagnosis, to it.
//
// The expect.json of a golden store:
//   { "name",
//     "writtenBy": [ { "args", "environmentKey", "config", "killed" } ],   one for each phase
//     "opens": [ { "encrypt", "cipher", "key",
//                  "read": { CHANNEL: { SEQUENCE: hex | null | { "instead": n } } },
//                  "errors": [ text ] } ] }
// For each of "opens" the server was started on a fresh copy with "-store file -dir COPY"; where
// "encrypt" is true also with "-encrypt -encryption_cipher CIPHER" and the key in
// NATS_STREAMING_ENCRYPTION_KEY (its UTF-8 bytes); with nothing else, so without the limits that
// the store was written under. "read" is what a new subscriber (one message in flight, manual acks)
// that starts at exactly this sequence got first: the payload, another sequence instead, or null
// when nothing came within half a second. "errors" are the distinct "STREAM: Error" lines of its
// log.
// Null does not always mean that decryption failed: in unusual-channels the server refused channel
// "A" (it differs from "a" in case only) and the writer stopped before "été", so neither exists.
//
// Errors: a fixture that cannot be read is a CHECK.
// Threads: none shared.
#pragma once

#include <functional>
#include <string>

#include "harness/drivers/tamper/testing/golden_damage.h"
#include "harness/tools/common/dry_run/server_choice.h"

namespace atrest::forecast {

using tamper::CopyFromDisk;
using tamper::ForEachDamage;
using tamper::Json;
using tamper::LoadJson;

inline constexpr int64_t kMeasuredNowNs = 1'798'761'600'000'000'000;

// Calls VISIT with each opening of each golden store, the store's folder and a name for it.
inline void ForEachOpening(const std::function<void(const Json& opening, const std::string& store,
                                                    const std::string& where)>& visit) {
  env::PosixFileSystem disk;
  size_t openings = 0;
  for (const env::DirectoryEntry& store : disk.List("fixtures/stores").value()) {
    if (!store.is_directory) continue;
    const std::string folder = "fixtures/stores/" + store.name;
    const Json expected = LoadJson(folder + "/expect.json");
    for (const Json& opening : expected.at("opens")) {
      visit(opening, folder + "/store", store.name + ", opening " + std::to_string(++openings));
    }
  }
  ATREST_CHECK(openings >= 13);
}

// The server's options in a case of damage, but for its key.
inline Settings SettingsOf(const Json& test) {
  Settings settings;
  settings.arguments = test.value("args", std::vector<std::string>());
  if (!test.contains("config")) return settings;
  settings.arguments.insert(settings.arguments.end(), {"-sc", "stan.conf"});
  settings.read_file = [text = test["config"].get<std::string>()](const std::string&) {
    return Result<std::string>(text);
  };
  return settings;
}

}  // namespace atrest::forecast
