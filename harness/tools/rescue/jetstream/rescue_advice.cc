// The part of a rescue that tells the user what to do with the new store.
#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "harness/tools/analysis/finding_ids.h"
#include "harness/tools/rescue/jetstream/rescue.h"

namespace atrest::rescue {
namespace {

constexpr char kUnsafeMetadataAdvice[] =
    "Do not start this node in a cluster yet: the cluster could delete its streams about 30 "
    "seconds later. Start the cluster on empty directories, and pass all old ones to one `atrest "
    "restore` command. Or pass them to one `atrest rescue --single-server` command, and run the "
    "result without a cluster configuration.";

}  // namespace

// Some releases delete a consumer that they cannot decrypt after a rotation, and leave no trace of
// it. An earlier key that decrypts nothing at all is the only sign, and no proof.
void JetstreamRescue::WarnOfDeletedConsumers() {
  const bool is_rotated = request_.has_earlier_key && opened_.size() == 1 && report_.locked == 0;
  if (!is_rotated || !settings_->releases.Overlaps(release::kDeleteFailedConsumers)) return;
  report_.notes.emplace_back(
      "Only one of the keys decrypts anything. If nats-server 2.11 to 2.14 was started with "
      "`prev_key` and logged error 10104, it has deleted the consumers that it could not "
      "decrypt. Only a copy of the store from before the rotation still has them: name that "
      "copy as a second directory to get them back.");
}

// A user who gives a configuration expects it to be used.
void JetstreamRescue::SayUnused() {
  std::map<std::string, bool> is_used;
  for (const StreamRescue& stream : rescues_) is_used[stream.place().stream] |= stream.uses_given();
  for (const GivenConfiguration& given : request_.configurations) {
    const auto found = is_used.find(given.stream);
    if (found != is_used.end() && found->second) continue;
    report_.next.push_back(given.source + " was not used because " +
                           (found != is_used.end() ? "the store still has the configuration of "
                                                   : "the store has no stream named ") +
                           given.stream + ".");
  }
}

// The new store looks intact and keeps its Raft log, so the cluster need not fill its gaps.
// Returns whether there are any.
bool JetstreamRescue::WarnOfIncompleteReplicas() {
  std::vector<std::string> incomplete;
  for (size_t i = 0; i < rescues_.size(); ++i) {
    const StreamWriter::Place& place = rescues_[i].place();
    const StreamCopy& copy = *streams_.at({place.account, place.stream}).copies.front();
    if (copy.replayed && copy.LacksMessages() && !report_.streams[i].lost.empty())
      incomplete.push_back(report_.streams[i].name);
  }
  if (incomplete.empty()) return false;
  report_.next.push_back(
      "Do not start this store in its cluster if another node has the messages lost from " +
      FileList(incomplete) +
      ": the cluster may not copy them back, and then lacks them whenever this node leads. Pass "
      "all nodes to one `atrest restore` or `atrest rescue --single-server` command instead.");
  return true;
}

void JetstreamRescue::SayNext() {
  if (!report_.has_any()) return;
  SayUnused();
  if (is_metadata_unsafe_) report_.next.emplace_back(kUnsafeMetadataAdvice);
  const bool is_incomplete = !is_single_server_ && WarnOfIncompleteReplicas();
  const analysis::Finding* cut = report_.judgement.FindInOutput(analysis::ids::kStreamAheadOfLog);
  if (cut != nullptr) report_.next.push_back(cut->advice);
  std::string start = is_metadata_unsafe_ || is_incomplete || cut != nullptr
                          ? "When it is safe to start, run"
                      : report_.judgement.IsOutputNotSafe()
                          ? "Once the findings about the new store are resolved, run"
                          : "Start";
  start += " the server with the new directory as its store_dir";
  const bool is_encrypted = settings_->sealer != nullptr;
  if (is_encrypted) {
    start += std::string(". Configure `cipher: ") +
             (settings_->cipher == stores::Cipher::kAes ? "aes" : "chacha") +
             "`, no `prev_key`, and " + standing_->name;
  } else if (standing_ != nullptr) {
    start += " and without a key, because the store is not encrypted";
  }
  start += ".";
  report_.next.push_back(start);
  if (is_encrypted && !HasOpened(*standing_)) {
    report_.next.push_back(
        "That key is new: it decrypted nothing in the input. If the server is configured with a "
        "different key, run the command again and pass that key with --new-key-file.");
  }
  if (!is_metadata_unsafe_ && cut == nullptr) SayWhereItRuns();
}

void JetstreamRescue::SayWhereItRuns() {
  if (is_single_server_ && std::ranges::none_of(copies_, &StreamCopy::is_of_node)) {
    report_.next.emplace_back("It is for a single server; a cluster would delete its streams.");
  } else if (is_single_server_) {
    report_.next.emplace_back(
        "This store is for a single server. Do not add a cluster configuration: a cluster would "
        "delete these streams, because its metadata does not list them. To get them into a "
        "cluster, use `atrest restore`, which gives each its former replicas and placement.");
  } else {
    report_.next.emplace_back(
        "This is one node of a cluster. Keep its server name and system account, and rescue every "
        "other node into its own directory before you start any of them. To get one store for a "
        "single server instead, pass all nodes that are left to one "
        "`atrest rescue --single-server` command.");
  }
}

}  // namespace atrest::rescue
