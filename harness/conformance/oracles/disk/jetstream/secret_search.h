// The search for JetStream's secrets that ClearWatch does not do: subjects, descriptions and
// metadata; short payloads; data keys and parts of configured keys; everything in S2-compressed
// data; and the output of the server, line by line.
// Ownership: the canaries, which are the payloads and configured keys, are borrowed.
// Threads: none shared.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/conformance/oracles/disk/canary_check.h"
#include "harness/conformance/oracles/disk/disk_finding.h"
#include "harness/conformance/oracles/disk/jetstream/data_keys.h"
#include "harness/conformance/oracles/disk/jetstream/file_kinds.h"
#include "harness/conformance/oracles/disk/text_search.h"

namespace atrest::disktruth {

// Whether TEXT, sent as a payload, would be found if a file held it in plaintext.
bool IsSearchable(const std::string& text);

class SecretSearch {
 public:
  // KEYS are the configured keys of the scenario, by name.
  SecretSearch(const CanaryCheck& canaries, const std::map<std::string, std::string>& keys);

  // WHAT describes TEXT in findings: "a subject", "a header value".
  void AddName(const std::string& what, const std::string& text);
  // Has an effect only if TEXT is too short for the canaries.
  void AddContent(const std::string& what, const std::string& text);
  // TEXT and its parts may be on disk: it names a directory, or was sent to a server without a key.
  void Allow(const std::string& text);
  void AddDataKey(const DataKey& key);

  void SearchForKeys(const StoreFile& file, ByteView bytes, Findings& findings) const;
  void SearchForTexts(const StoreFile& file, ByteView bytes, Findings& findings) const;
  // With LOGS_PAYLOADS, the server was asked to log all traffic.
  void SearchOutput(std::string_view output, bool logs_payloads, Findings& findings) const;

 private:
  struct ShortText {
    std::string what;
    std::string text;
    bool is_name = false;
  };

  void AddShort(ShortText text);
  void SearchPlain(const StoreFile& file, ByteView bytes, const std::string& where,
                   Findings& findings) const;
  std::vector<std::string> KeyMaterialIn(ByteView bytes) const;
  void SearchLines(std::string_view lines, bool logs_payloads, Findings& findings) const;

  const CanaryCheck& canaries_;
  CanaryCheck names_;
  CanaryCheck key_material_{CanaryCheck::Format::kAny};
  std::set<std::string> added_;
  std::set<std::string> allowed_;
  std::vector<ShortText> short_texts_;
  TextSearch short_search_;
};

}  // namespace atrest::disktruth
