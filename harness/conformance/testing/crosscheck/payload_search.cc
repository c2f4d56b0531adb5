#include "harness/conformance/testing/crosscheck/payload_search.h"

#include <algorithm>
#include <set>
#include <utility>

#include "harness/conformance/oracles/disk/jetstream/secret_search.h"
#include "harness/conformance/oracles/jetstream/sent_texts.h"
#include "harness/conformance/testing/crosscheck/deployment.h"
#include "harness/conformance/testing/crosscheck/jetstream/s2_contents.h"
#include "reference/base/assign.h"
#include "reference/env/folders.h"
#include "reference/env/posix_env.h"

namespace atrest::crosscheck {
namespace {

constexpr size_t kShortestCanary = 12;
constexpr uint64_t kSearchedFileMax = uint64_t{1} << 30;

}  // namespace

PayloadSearch::PayloadSearch(const std::vector<scenario::Step>& history) {
  std::set<std::string> contents = {kPayloadBetweenStarts, kPayloadBeforeKill};
  std::set<std::string> names;
  for (const scenario::Step& step : history) {
    for (judge::SentText& sent : judge::TextsSentBy(step.action)) {
      const bool is_content = sent.kind == judge::SentText::Kind::kPayload ||
                              sent.kind == judge::SentText::Kind::kContent;
      (is_content ? contents : names).insert(std::move(sent.text));
    }
  }
  // Names may be stored in plaintext, so a payload that is part of a name proves nothing.
  for (const std::string& name : names) canaries_.AddClearName(name);
  for (const std::string& text : contents) {
    const auto has_text = [&](const std::string& name) { return name.find(text) != name.npos; };
    if (text.size() >= kShortestCanary) {
      canaries_.AddPayload(text);
    } else if (disktruth::IsSearchable(text) && std::ranges::none_of(names, has_text)) {
      short_texts_.Add(text, 0);
    }
  }
}

Result<std::string> PayloadSearch::FirstFileIn(const std::string& folder) const {
  env::PosixFileSystem files;
  ATREST_ASSIGN(const std::vector<std::string> paths, env::ListFiles(files, folder));
  for (const std::string& path : paths) {
    ATREST_ASSIGN(const Bytes bytes, env::ReadWhole(files, folder + "/" + path, kSearchedFileMax));
    if (IsFoundIn(AsText(bytes))) return path;
  }
  return std::string();
}

bool PayloadSearch::IsFoundIn(std::string_view file) const {
  return Matches(file) || Matches(S2ContentsOf(file));
}

bool PayloadSearch::Matches(std::string_view bytes) const {
  disktruth::Findings findings;
  disktruth::CompressedParts unfinished;
  canaries_.Search({}, AsBytes(bytes), 0, unfinished, findings);
  bool is_found = !findings.empty();
  short_texts_.Find(AsBytes(bytes), 0, [&](size_t, size_t) { is_found = true; });
  return is_found;
}

}  // namespace atrest::crosscheck
