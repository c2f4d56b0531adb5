#include "harness/tools/analysis/jetstream/plaintext_findings.h"

#include "harness/stores/jetstream/block_file.h"

namespace atrest::analysis::jetstream {

namespace js = stores::jetstream;

std::vector<uint64_t> PlaintextBlocksOf(const js::StreamFolder& folder,
                                        const js::StreamFiles& files) {
  std::vector<uint64_t> blocks;
  for (const uint64_t number : folder.blocks) {
    if (files.KeyOfBlock(number) == nullptr && folder.BlockEntry(number).size > 0)
      blocks.push_back(number);
  }
  return blocks;
}

Findings PlaintextFindings(stores::Tree& tree, const js::StoreLayout& layout,
                           const std::vector<std::vector<uint64_t>>& blocks,
                           const NodeServers& servers, const Commands& commands) {
  constexpr char kOptions[] = "--new-key-file KEY_FILE --out NEW_DIR";
  Findings findings;
  const auto add = [&](const char* id, const std::string& file, const char* cause) -> Finding& {
    Finding& finding = findings.emplace_back(Finding{id, Effect::kHarmless});
    finding.file = file;
    finding.cause = cause;
    finding.advice =
        "Write a copy in which everything is encrypted, and start the server on it. You may keep "
        "the same key. Delete this store only if the command exits with 0 and the server works "
        "with the copy.";
    finding.command = commands.Reseal(kOptions);
    return finding;
  };
  for (size_t i = 0; i < layout.folders.size(); ++i) {
    const js::StreamFolder& folder = layout.folders[i];
    for (const uint64_t number : blocks[i]) {
      Finding& finding =
          add("plaintext-block", folder.BlockEntry(number).path,
              "Message blocks are in PLAINTEXT, so anyone can read their payloads without a key. "
              "After encryption is enabled or a backup is restored, releases from 2.10 on encrypt "
              "an old block only when they load it (js-28).");
      finding.folder = folder.path;
      finding.command = servers.Of(folder).request.question.commands.Reseal(kOptions);
      if (!folder.is_raft) finding.stream = folder.shown;
    }
  }
  for (const auto* files : {&layout.leftovers, &layout.unknown}) {
    for (const js::OtherFile& file : *files) {
      if (!js::BeginsLikePlaintextBlock(tree, file.entry)) continue;
      add("plaintext-leftover", file.entry.path,
          "Files that no stream uses hold messages in PLAINTEXT. No server encrypts them.")
          .folder = file.folder.value_or("");
    }
  }
  return findings;
}

}  // namespace atrest::analysis::jetstream
