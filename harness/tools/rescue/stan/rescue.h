// A file store of NATS Streaming that a server opens, from one or several that are damaged: every
// message that any of them has, sealed with one key, with the subscriptions that can be read.
// What was written is read again and compared before it is called done.
// Errors: a Status of the disk; kCorrupt where what was written reads otherwise. What cannot be had
// back is in the report.
// Memory: see message_runs.h; each thread also holds the index of one slice.
// Ownership: all is borrowed. Threads: none shared.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/stores/format.h"
#include "harness/stores/stan/inspect.h"
#include "harness/tools/common/out_folder.h"
#include "harness/tools/rescue/report.h"
#include "harness/tools/rescue/stan/message_runs.h"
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
    std::map<std::string, std::string> folders;     // of channels whose folder was renamed
    std::map<std::string, RunCollector> runs = {};  // by channel
    std::string FolderOf(const std::string& channel) const {
      const auto renamed = folders.find(channel);
      return renamed == folders.end() ? channel : renamed->second;
    }
  };
  struct NewSlice {
    std::string channel;
    uint64_t number = 0;
    std::vector<ChosenRun> parts = {};
    uint64_t bytes = 0;  // An upper bound.
    // If not 0, an empty message with this sequence is written to one more slice.
    uint64_t placeholder = 0;
    bool is_sealed_anew = false;
  };

  std::vector<stores::Secret> Keys() const;
  inspect::InspectOptions Options() const;
  Status ReadCopy(const std::string& directory);
  Status FindRenamed(Copy& copy) const;
  Status WriteJournals();
  void PlanChannel(const std::string& name);
  void PlanSlices(const std::string& name, const Selection& selection);
  inspect::NumberRuns IndexedSequences(const std::string& name) const;
  void ReportMessages(const std::string& name, const Selection& selection, Rescued& outcome);
  Status WriteChannels();
  Status WriteSlice(NewSlice& slice) const;
  void SayDamage(const std::string& name, Rescued& outcome) const;
  void SayOfCutEnd(const std::string& name, uint64_t last, Rescued& outcome) const;
  void SayOfSubscriptions(const std::string& name, Rescued& outcome) const;
  void PlanSubscriptions(const std::string& name, Rescued& outcome);
  Status VerifySlice(const std::string& file, const stores::Digest32& expected) const;

  const StanRequest& request_;
  env::FileSystem& files_;
  mutable RightVersions given_;  // the same, for what is only read
  OutFolder& out_;
  const stores::Checksum checksum_;
  std::vector<Copy> copies_;
  std::vector<NewSlice> slices_;
  std::vector<std::pair<std::string, Bytes>> subscription_files_;  // Paths and contents.
  std::map<std::string, uint64_t> opened_;  // messages, by the name of the key
  stores::KeyNumber standing_ = 0;
  Report report_;
};

}  // namespace atrest::rescue
