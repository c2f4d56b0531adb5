// Makes a JetStream store that a server opens from one or several that none opens any more.
// Whatever the given keys decrypt is encrypted with one of them, lost configurations are replaced,
// and damaged blocks and indexes are rewritten. Several stores (nodes of a cluster, older copies)
// give one for a single server, with the messages that any of them holds.
// The analysis says what the input holds. It also judges the new store, which is complete only if
// it is safe and has exactly what was written.
// Errors: a Status of the disk; kCorrupt if the new store differs from what was written;
// kUnsupported if the request does not fit the stores. What cannot be recovered is in the report.
// Ownership: all is borrowed. Threads: the workers of the first store.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/stores/format.h"
#include "harness/tools/common/message_selection.h"
#include "harness/tools/common/out_folder.h"
#include "harness/tools/copies/jetstream/sealer.h"
#include "harness/tools/copies/jetstream/stream_copy.h"
#include "harness/tools/rescue/jetstream/bit_repair.h"
#include "harness/tools/rescue/jetstream/configuration.h"
#include "harness/tools/rescue/jetstream/join.h"
#include "harness/tools/rescue/jetstream/recovered_stream.h"
#include "harness/tools/rescue/jetstream/rewind.h"
#include "harness/tools/rescue/jetstream/stream_rescue.h"
#include "harness/tools/rescue/report.h"
#include "reference/env/env.h"

namespace atrest::rescue {

struct JetstreamRequest {
  // All with the same keys, in any order.
  std::vector<stores::StoreToRead> stores;
  std::vector<std::string> names;  // as the stores were given
  // The key for the new store as it was given, and then its other forms. It is empty if the user
  // has given no key, or has given several without choosing one.
  stores::NamedKeys standing;
  std::vector<GivenConfiguration> configurations;
  analysis::Question question = {};
  std::optional<stores::Cipher> cipher = {};  // Of the new store; by default, that of the input.
  bool has_earlier_key = false;    // The user gave the key that the store had before a rotation.
  bool for_single_server = false;  // Even if the input is one node of a cluster.
  OlderChoice older = {};
  Destination destination = Destination::kStream;
  selection::MessageSelection selection = {};
  std::vector<Rewind> rewinds = {};
  // If it is set, Plan checks the streams (ACCOUNT/STREAM) that it chooses against
  // Question::output_config. A restore needs no such check, because its server decides.
  std::function<bool(const std::string&)> is_backed_up = {};
};

// The first few of NAMES, and the number of the others.
std::string FileList(const std::vector<std::string>& names);

class LostAndFound;

class JetstreamRescue {
 public:
  JetstreamRescue(const JetstreamRequest& request, OutFolder& out, env::Entropy& entropy)
      : request_(request), out_(&out), entropy_(&entropy) {}
  // For Plan. REQUIRES: request.for_single_server, so that the Raft logs are applied.
  explicit JetstreamRescue(const JetstreamRequest& request) : request_(request) {}

  Result<Report> Run();
  // The key of the store that Run has written. It is null if that store is in plaintext.
  const stores::NamedKey* output_key() const {
    return settings_ && settings_->sealer != nullptr ? standing_ : nullptr;
  }
  // Saves the messages that are set aside from the streams in REPORT, which Run or Plan returned.
  Status SaveSetAside(const Report& report, LostAndFound& lost) const;
  // The same, together with all other bytes that did not reach the new store.
  Status SaveUnplaced(const Report& report, LostAndFound& lost) const;
  // A dry run, which writes nothing. Adds what can be recovered to STREAMS, which are valid as long
  // as this object. They keep their number of replicas, and the messages that Run would set aside
  // because their own store doubts them.
  Result<Report> Plan(std::vector<RecoveredStream>& streams);

 private:
  using Group = std::pair<std::string, std::string>;  // account and stream

  Status Recover();
  Status ReadAll();
  Result<std::vector<ExaminedStore>> ReadStores();
  Status Merge(std::map<Group, std::vector<StreamCopy*>>& streams);
  Status Select(const std::map<Group, std::vector<StreamCopy*>>& streams);
  Status RewindConsumers(const std::map<Group, std::vector<StreamCopy*>>& streams);
  void CountKeys(const StreamCopy& copy);
  bool HasOpened(const stores::NamedKey& key) const;
  Status ChooseStanding();
  void ChooseCipher();
  Status WriteStreams();
  Status GuessLostConfigurations();
  void CheckCluster();
  Status WriteRaftGroups();
  Status HandleOtherFiles();
  Status Verify();
  bool IsInOutput(const std::string& stream) const;
  bool HasChangedStreams() const;
  void SayDoubtAboutConfiguration();
  Status CheckSettings(const analysis::Releases& releases);
  void ReportFindingsOfInput();
  void WarnOfDeletedConsumers();
  void SayUnused();
  bool WarnOfIncompleteReplicas();
  void SayWhereItRuns();
  void SayNext();

  const JetstreamRequest& request_;
  OutFolder* const out_ = nullptr;  // These two are null in a dry run.
  env::Entropy* const entropy_ = nullptr;
  std::deque<RepairedTree> trees_;          // of the given ones
  std::deque<stores::StoreToRead> stores_;  // with them
  std::vector<StreamCopy> copies_;
  std::map<Group, JoinedStream> streams_;
  NodeMetadata metadata_;
  std::vector<const StreamCopy*> raft_groups_;
  std::map<std::string, uint64_t> opened_;  // key files, by the name of the key
  const stores::NamedKey* standing_ = nullptr;
  std::optional<JetstreamSealer> sealer_;
  std::vector<analysis::Analysis> analyses_;  // Of each store.
  std::optional<OutputSettings> settings_;
  std::deque<StreamRescue> rescues_;  // In the order of streams_.
  bool is_merged_ = false;            // The Raft groups of the input are not kept.
  bool is_single_server_ = false;
  bool is_metadata_unsafe_ = false;  // a cluster that relied on this node could delete streams
  Report report_;
};

}  // namespace atrest::rescue
