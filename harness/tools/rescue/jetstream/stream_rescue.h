// Writes one stream of the new store from its copies in one or several stores. The files of a
// single, settled copy are taken as they are. Otherwise the messages that any copy holds are
// written to new blocks.
// Errors: a Status of the disk. What cannot be recovered is in the outcome.
// Ownership: all is borrowed. Threads: one at a time. Several streams may be written at once.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/tools/copies/jetstream/stream_output.h"
#include "harness/tools/rescue/jetstream/configuration_guess.h"
#include "harness/tools/rescue/report.h"

namespace atrest::rescue {

class StreamRescue {
 public:
  struct Options {
    bool is_single_server = false;              // The new store is for a server without a cluster.
    const GivenConfiguration* given = nullptr;  // Used only if the stream's own one is lost.
  };
  // COPIES are at least one, with the preferred one first.
  StreamRescue(const OutputSettings& settings, std::vector<const StreamCopy*> copies,
               Options options);

  // Writes everything, unless the configuration has to be guessed. Then `unconfigured()` is set,
  // and Configure must follow.
  Status Write(const stores::Workers& workers);
  const std::optional<KnownOfStream>& unconfigured() const { return unconfigured_; }
  Status Configure(const NewConfiguration& made);

  uint64_t SizeOnDisk() const;
  const StreamWriter::Place& place() const { return place_; }
  bool uses_given() const { return uses_given_; }
  // REQUIRES: outcome().is_written.
  const WrittenStream& written() const { return output_->written(); }
  Rescued& outcome() { return outcome_; }

 private:
  bool is_dry_run() const { return settings_.out == nullptr; }
  // A dry run keeps the replicas, because its streams may go back into a cluster.
  // Adapts the configuration of the stream or of a consumer to where the output goes.
  std::string ForOutput(const std::string& json) const {
    if (is_dry_run()) return ForCluster(json);
    return options_.is_single_server ? ForSingleServer(json) : json;
  }
  bool IsUnreadable() const;
  void ExplainUnreadable();
  std::string StoredConfiguration();
  uint64_t LostLength() const;
  stores::jetstream::Place LastPlace(uint64_t delivered, const std::string& json);
  Status CopyMessages();
  Status RewriteMessages(const stores::jetstream::Place& last, const std::string& json,
                         const StreamOutput::Visitor& visit);

  const OutputSettings& settings_;
  const std::vector<const StreamCopy*> copies_;
  const StreamCopy& first_;
  const Options options_;
  StreamWriter::Place place_;
  std::optional<StreamOutput> output_;
  std::optional<KnownOfStream> unconfigured_;
  bool uses_given_ = false;
  Rescued outcome_;
};

}  // namespace atrest::rescue
