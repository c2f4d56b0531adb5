// Disk truth for JetStream: what a nats-server really wrote, judged against what it was asked to
// do, read by harness/stores/jetstream. As disk_truth.h, which is for the files of NATS Streaming,
// it is told what happened, and looks from time to time.
//
//   JetstreamTruth truth({{"K", "secret"}});
//   truth.Start({.key = "secret", .cipher = stores::Cipher::kAes}, /*succeeded=*/true);
//   truth.Publish("orders.new", payload);
//   truth.history().Expect("ORDERS", {.sequence = 1, .subject = "orders.new", .payload = payload});
//   for (const Finding& finding : truth.Look(tree, "after stop", Target::kStopped).value()) ...
//
// Behind every step: no secret in clear in any file or in the output, and no keystream used twice.
// When the server is stopped besides: key files, names in clear, and the messages. The audit
// (audit.h) accounts for each version of each file.
// Of a cluster the tree has all nodes: what was acked must be on one of them, and what was removed
// may not be left on all.
// Ownership: of files only digests and sizes are kept. Findings are said once.
// Errors: a Status where the tree could not be read; whatever is in it, is a finding.
// Threads: none shared.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/conformance/oracles/disk/clear_watch.h"
#include "harness/conformance/oracles/disk/disk_finding.h"
#include "harness/conformance/oracles/disk/disk_truth.h"
#include "harness/conformance/oracles/disk/jetstream/audit.h"
#include "harness/conformance/oracles/disk/jetstream/block_keystreams.h"
#include "harness/conformance/oracles/disk/jetstream/history.h"
#include "harness/conformance/oracles/disk/jetstream/key_files.h"
#include "harness/conformance/oracles/disk/jetstream/mode.h"
#include "harness/conformance/oracles/disk/jetstream/secret_search.h"
#include "harness/conformance/oracles/disk/text_search.h"
#include "harness/scenario/verdict/recording.h"
#include "harness/stores/file_tree.h"
#include "reference/base/status.h"

namespace atrest::disktruth {

// A known defect leaves only closed blocks in plaintext. Reports fold the findings of all blocks
// into one, so none of them has this fact unless the whole stream is within that bound.
void NoteClosedBlocks(const std::vector<stores::jetstream::StreamFolder>& folders,
                      Findings& findings);

class JetstreamTruth {
 public:
  // KEYS of the run, by name, wrong ones too.
  explicit JetstreamTruth(const std::map<std::string, std::string>& keys);
  JetstreamTruth(const JetstreamTruth&) = delete;
  JetstreamTruth& operator=(const JetstreamTruth&) = delete;

  // The server, or one more node of it, runs from now on with MODE, or refused to.
  void Start(const JetstreamMode& mode, bool succeeded);
  void Publish(const std::string& subject, std::string_view payload);
  // What else clients send: parts of messages, parts of configurations, and the names of
  // directories, which are public. WHAT describes TEXT in findings, and is empty for a payload.
  void AddContent(const std::string& what, const std::string& text);
  void AddName(const std::string& what, const std::string& text);
  void AddDirectoryName(const std::string& name) { search_.Allow(name); }
  // The server was told to log all traffic.
  void AllowPayloadsInOutput() { logs_payloads_ = true; }
  // All clients are in one account, which stands for the global account whatever its name is.
  void AssumeOneAccount() { has_one_account_ = true; }
  // The files have another format than that of nats-server, so they are only searched for secrets.
  void AssumeOwnFormat();
  // The tree has a directory for each node.
  void AssumeCluster() { is_cluster_ = true; }
  // The scenario is about the conversion of a plaintext store.
  void AskAboutConversion() { asks_about_conversion_ = true; }
  JetstreamAudit& audit() { return audit_; }
  // What the files must hold when the server is stopped.
  JetstreamHistory& history() { return history_; }
  const ClearWatch& watch() const { return watch_; }

  // What is found now and was not said before. STEP labels the findings. RECORDING, if it is not
  // null, has the calls since the last look.
  Result<Findings> Look(stores::Tree& tree, const std::string& step, Target target,
                        const verdict::Recording* recording = nullptr);

  // Takes what is there for given, after the harness itself changed files.
  Status Adopt(stores::Tree& tree);

 private:
  using Folders = std::vector<stores::jetstream::StreamFolder>;
  using Stamps = std::map<std::string, uint64_t>;
  // What a stream's files held when they had these stamps.
  struct Decrypted {
    Stamps stamps;
    JetstreamRecords records;
  };

  bool IsSealing() const;
  Status CheckOutput(stores::Tree& tree, const stores::TreeEntry& entry, Target target,
                     Findings& findings);
  Status CheckUnconverted(stores::Tree& tree, const std::string& step, Findings& findings);
  Status CheckStopped(const stores::StoreToRead& store, const Folders& folders, Findings& findings);
  Status CheckUnknownFiles(const stores::StoreToRead& store, const Folders& folders,
                           Findings& findings) const;
  void KeepUnsaid(const std::string& step, Findings& findings);

  stores::NamedKeys keys_;
  ClearWatch watch_;
  SecretSearch search_;
  JetstreamAudit audit_;
  BlockKeystreams keystreams_;
  JetstreamKeyFiles key_files_;
  JetstreamHistory history_;
  std::vector<JetstreamMode> modes_;  // since the last look at a stopped server
  JetstreamMode mode_;                // the last
  bool has_changed_key_ = false;
  bool logs_payloads_ = false;
  bool has_one_account_ = false;
  bool has_own_format_ = false;
  bool is_cluster_ = false;
  bool asks_about_conversion_ = false;
  uint64_t output_searched_ = 0;
  uint64_t output_at_stop_ = 0;  // The size of the output when the server was last stopped.
  std::map<std::string, bool> must_seal_;        // by folder: it was made under encryption
  std::set<std::string> subjects_;               // that were published to
  TextSearch names_;                             // those of them that may not stand in clear
  std::set<std::string> said_;
  std::map<std::string, Decrypted> decrypted_;  // By folder.
};

}  // namespace atrest::disktruth
