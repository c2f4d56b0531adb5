// Accounts for every version of every file that a JetStream server wrote: those that are on disk
// after a step, and those that only the recording of its system calls shows. Each version is of a
// known kind and encrypted as that kind must be (file_check.h), uses fresh keys and nonces
// (data_keys.h), and holds no secret (secret_search.h). A file of an unknown kind that holds no
// secret is reported as information.
// Ownership: the keys and canaries are borrowed. Errors: a Status if the tree cannot be read.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/oracles/disk/disk_truth.h"
#include "harness/conformance/oracles/disk/jetstream/data_keys.h"
#include "harness/conformance/oracles/disk/jetstream/file_check.h"
#include "harness/conformance/oracles/disk/jetstream/mode.h"
#include "harness/conformance/oracles/disk/jetstream/secret_search.h"
#include "harness/conformance/oracles/disk/jetstream/stopped_check.h"
#include "harness/scenario/verdict/recording.h"
#include "harness/stores/file_tree.h"
#include "reference/base/status.h"

namespace atrest::disktruth {

class JetstreamAudit {
 public:
  JetstreamAudit(const stores::NamedKeys& keys, SecretSearch& search)
      : keys_(keys), check_(keys_), search_(search) {}
  JetstreamAudit(const JetstreamAudit&) = delete;
  JetstreamAudit& operator=(const JetstreamAudit&) = delete;

  // The server, or one node, was started with MODE.
  void Start(const JetstreamMode& mode, bool succeeded);
  // The server, or one node, was killed or crashed.
  void Kill() { was_killed_ = true; }
  // The next look finds the files of a restored backup, which arrives in plaintext.
  void Restore() { is_restoring_ = true; }
  // The harness changed the files, so what the next look finds is not the server's work.
  void Adopt();
  // The files have another format than that of nats-server, so they are only searched.
  void AssumeOwnFormat() { has_own_format_ = true; }
  ExpectedConsumers& consumers() { return consumers_; }

  // Checks the writes of one step, and then the FILES that are left.
  Status Look(stores::Tree& tree, const std::vector<stores::TreeEntry>& files,
              const verdict::Recording* recording, Target target, Findings& findings);
  // The key of the last start that could open the store.
  const std::string& store_key() const { return store_key_; }
  // Whether the last look was at a stopped server that has had its chance to convert the store.
  bool is_conversion_due() const { return is_conversion_due_; }

 private:
  bool IsEncrypting() const;
  void SeeKeyFile(const FileVersion& version, bool may_be_gone, Findings& findings);
  void CheckNewKey(const DataKey& key, Findings& findings) const;
  const DataKey* SeeContents(const FileVersion& version, Findings& findings);
  void SearchOwnFormat(const FileVersion& version, Findings& findings);
  Status CheckStopped(stores::Tree& tree, const std::vector<stores::TreeEntry>& files,
                      const StoppedStore& store, Findings& findings);
  void ForgetMissingKeys(const StoppedStore& store);

  DataKeys keys_;
  FileCheck check_;
  SecretSearch& search_;
  ExpectedConsumers consumers_;
  std::vector<JetstreamMode> modes_;        // Of the starts since all nodes were last stopped.
  std::string store_key_;                   // The key that the store should have by now.
  std::map<std::string, uint64_t> stamps_;  // By path, as of the last look.
  std::map<std::string, uint64_t> stopped_stamps_;  // Of blocks that were checked in full.
  std::set<uint64_t> inherited_;  // Digests of contents that no server with a key wrote.
  std::set<std::pair<std::string, uint64_t>> searched_;  // Paths with digests of their contents.
  bool have_all_started_ = true;                         // No start in modes_ was refused.
  bool has_own_format_ = false;
  bool is_conversion_due_ = false;
  bool was_killed_ = false;
  bool is_restoring_ = false;
  bool is_adopting_ = false;
  // The files were tampered with, or a server ran with the wrong key. Real servers then leave data
  // that nothing decrypts, which is the subject of other requirements.
  bool is_disturbed_ = false;
};

}  // namespace atrest::disktruth
