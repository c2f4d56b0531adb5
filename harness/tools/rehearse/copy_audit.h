// Audits the copy of a store before and after a server has run on it, as `atrest audit` would, and
// decides which plaintext the planned change is responsible for.
// The subjects that a server never encrypts count only if the key is new to a plaintext store.
// Otherwise, what no setting encrypts is noted, as it is in a passed audit.
// Errors: none. What cannot be audited becomes a finding. Threads: those of the workers.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "harness/tools/rehearse/plan.h"

namespace atrest::rehearse {

class CopyAudit {
 public:
  // Audits COPIES, which no server has opened yet. Each is a directory, or the data source of a
  // private database. KEYS are all keys that could decrypt them, now or later.
  CopyAudit(const Folders& copies, stores::NamedKeys keys, stores::Workers workers);

  bool had_plaintext_messages() const;
  // Audits COPIES after the server has ended. Of several calls, the worst result counts.
  void AuditAfterUse(const Folders& copies);
  // WAS_ENCRYPTED says that the server had a key before the change, and HAS_OWN_STREAM that it has
  // acknowledged a probe in kOwnStream.
  void Report(bool was_encrypted, bool has_own_stream, Use& use) const;

 private:
  // What is not encrypted in a stream, a channel or a Raft log, on the node where it is worst.
  struct Exposed {
    uint64_t messages = 0;
    bool has_payloads = false;
    bool has_metadata = false;      // Only what a server could have encrypted.
    bool has_subject_list = false;  // A file with subjects that a server never encrypts.
    bool has_no_key = false;
    bool has_undecoded_block = false;
    std::set<std::string> defects = {};
  };
  struct Audited {
    std::map<std::string, Exposed> parts = {};
    std::set<std::string> unavoidable = {};  // Sentences about what the server never encrypts.
    bool has_own_message = false;
    std::string trouble = {};
  };

  void Audit(const Folders& copies, Audited& audited) const;

  const stores::NamedKeys keys_;
  const stores::Workers workers_;
  Audited before_;
  Audited after_;
};

// Adds to USE what follows from a plan without any key, for which nothing has to be audited.
void ReportMissingKey(bool was_encrypted, Use& use);

}  // namespace atrest::rehearse
