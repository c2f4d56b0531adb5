// A file store of NATS Streaming that a server opens, from one or several that are damaged: every
// message that any of them has, sealed with one key, with the subscriptions that can be read.
// What was written is read again and compared before it is called done.
// Errors: a Status of the disk; kCorrupt where what was written reads otherwise. What cannot be had
// back is in the report.
// Memory: some 250 bytes for each message of a store, and a slice for each thread.
// Ownership: all is borrowed. Threads: none shared.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/stores/format.h"
#include "harness/stores/stan/inspection.h"
#include "harness/tools/common/out_folder.h"
#include "harness/tools/rescue/report.h"
#include "harness/tools/rescue/stan/right_versions.h"
#include "reference/env/env.h"

namespace atrest::rescue {

struct StanRequest {
  std::vector<std::string> directories;  // the first is preferred where they differ
  stores::NamedKeys keys;
  uint32_t crc_polynomial = stores::Checksum::kIeee;  // reversed notation
  stores::Workers workers = {};
};

class StanRescue {
 public:
  StanRescue(const StanRequest& request, env::FileSystem& files, OutFolder& out)
      : request_(request),
        files_(files),
        given_(files),
        out_(out),
        checksum_(request.crc_polynomial) {}

  Result<Report> Run();

 private:
  struct Copy {
    std::string directory;
    inspect::Inspection found;
    std::map<std::string, std::string> folders;  // of channels whose folder was renamed
    std::string FolderOf(const std::string& channel) const {
      const auto renamed = folders.find(channel);
      return renamed == folders.end() ? channel : renamed->second;
    }
  };
  // A message as one copy has it.
  struct Candidate {
    const Copy* copy = nullptr;
    const inspect::StoredMessage* message = nullptr;
    int worth = 0;
  };
  struct NewSlice {
    uint64_t number = 0;
    std::vector<Candidate> messages = {};  // until it is written
    uint64_t bytes = 0;
    stores::Digest32 sum = {};  // of its records
    bool is_sealed_anew = false;
  };

  static std::vector<uint64_t> SizesOf(const std::vector<NewSlice>& slices);
  std::vector<stores::Secret> Keys() const;
  Result<inspect::Inspection> Look(env::FileSystem& files, const std::string& directory) const;
  Status FindRenamed(Copy& copy) const;
  Status OpenAs(const Copy& copy, const std::string& name, inspect::Channel& channel) const;
  Status WriteJournals();
  Status WriteChannel(const std::string& name);
  std::map<uint64_t, Candidate> MessagesOf(const std::string& name, Rescued& outcome);
  Status WriteMessages(const std::string& name, const std::map<uint64_t, Candidate>& messages);
  Status WriteSlice(const std::string& name, NewSlice& slice) const;
  void SayDamage(const std::string& name, Rescued& outcome) const;
  void SayOfCutEnd(const std::string& name, uint64_t last, Rescued& outcome) const;
  void SayOfSubscriptions(const std::string& name, Rescued& outcome) const;
  Status WriteSubscriptions(const std::string& name, Rescued& outcome);
  Status Verify() const;
  Status VerifySlice(const inspect::Channel& channel, const NewSlice& slice) const;

  const StanRequest& request_;
  env::FileSystem& files_;
  mutable RightVersions given_;  // the same, for what is only read
  OutFolder& out_;
  const stores::Checksum checksum_;
  std::vector<Copy> copies_;
  std::map<std::string, std::vector<NewSlice>> written_;  // by channel
  std::map<std::string, uint64_t> opened_;                // messages, by the name of the key
  stores::KeyNumber standing_ = 0;
  bool is_sealed_anew_ = false;
  Report report_;
};

}  // namespace atrest::rescue
