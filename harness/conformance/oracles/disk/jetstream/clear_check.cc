#include "harness/conformance/oracles/disk/jetstream/clear_check.h"

#include <algorithm>

namespace atrest::disktruth {
namespace {

using stores::jetstream::Metafile;
using stores::jetstream::SideEntry;
using stores::jetstream::StreamFolder;

void CheckKey(const std::string& file, const Metafile& meta, Findings& findings) {
  if (!meta.is_of_other_key) return;
  findings.push_back({Check::kCipher, "J-key-files", verdict::Level::kMust, file, 0,
                      "a configuration that opens with the meta.key beside it",
                      "one that was encrypted with another", ""});
  findings.back().symptom = "key file does not fit";
}

void CheckMeta(const std::string& file, const Metafile& meta, bool must_seal, Findings& findings) {
  if (!must_seal || meta.key || meta.json.empty()) return;
  findings.push_back({Check::kClear, "J-metadata-encrypted", verdict::Level::kMust, file, 0,
                      "an encrypted configuration", "one in clear", ""});
}

}  // namespace

void SayNames(const std::string& file, const std::string& seen, Findings& findings) {
  findings.push_back({Check::kClear, "H-js-names", verdict::Level::kShould, file, 0,
                      "no names beside encrypted messages", seen, ""});
}

void CheckClearFiles(const StreamFolder& folder, const stores::jetstream::StreamFiles& files,
                     bool must_seal, Findings& findings) {
  // Of a Raft group servers know the configuration, and never read it: where they replace its key,
  // which they do or not as it happens, nothing is lost.
  if (!folder.is_raft) CheckKey(folder.path + "meta.inf", files.meta, findings);
  CheckMeta(folder.path + "meta.inf", files.meta, must_seal, findings);
  for (const auto& consumer : files.consumers) {
    const std::string file = folder.path + "obs/" + consumer.name + "/meta.inf";
    CheckKey(file, consumer.meta, findings);
    CheckMeta(file, consumer.meta, must_seal, findings);
  }
  if (!files.meta.key && files.block_keys.empty()) return;
  if (files.is_index_clear && files.index->subject_count > 0) {
    SayNames(folder.path + "msgs/index.db", "an index in clear, with subjects", findings);
  }
  for (const auto& [path, entries] : files.side_files) {
    const bool has_names =
        std::ranges::any_of(entries, [](const SideEntry& entry) { return !entry.text.empty(); });
    if (has_names) SayNames(folder.path + path, "names in clear", findings);
  }
}

void CheckClearSnapshots(const StreamFolder& folder, const stores::jetstream::RaftGroup& group,
                         Findings& findings) {
  // The snapshot of a stream is JSON too before 2.10, but it holds only numbers.
  if (!folder.Find("meta.key") || folder.name != "_meta_") return;
  const bool has_names = std::ranges::any_of(
      group.snapshots, [](const auto& snapshot) { return !snapshot.json.empty(); });
  if (has_names) SayNames(folder.path + "snapshots", "configurations in clear", findings);
}

}  // namespace atrest::disktruth
