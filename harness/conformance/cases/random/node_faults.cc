#include "harness/conformance/cases/random/node_faults.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/cases/random/nasty.h"
#include "harness/conformance/cases/random/properties.h"
#include "harness/conformance/cases/random/story.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/series.h"

namespace atrest::generate {
namespace {

class NodeFaultBuilder {
 public:
  NodeFaultBuilder(uint64_t seed, const GenerateOptions& options)
      : random_(seed),
        capabilities_(options.capabilities),
        is_jetstream_(capabilities_.contains(scenario::kNeedsJetstream)),
        has_own_users_(options.has_own_users) {}

  std::vector<scenario::Step> Build(NodeFaults faults, size_t steps) {
    Begin(faults == NodeFaults::kRollingChanges);
    // Damage is lasting, so it stays on one node and leaves a majority intact.
    const std::string damaged = AnyNode();
    do {
      if (faults == NodeFaults::kKills) KillAtWrite(AnyNode());
      if (faults == NodeFaults::kDamage) Damage(damaged);
      if (faults == NodeFaults::kPauses) Pause(AnyNode());
      if (faults == NodeFaults::kRollingChanges) Roll();
      if (Chance(random_, 30)) Consume();
    } while (steps_.size() + kStepsPerFault < steps);
    Add(scenario::CheckReplicas{});
    return std::move(steps_);
  }

 private:
  using Settings = scenario::Settings;
  using Names = std::vector<std::string>;

  static constexpr char kChannel[] = "foo";
  static constexpr char kWorker[] = "worker";
  static constexpr size_t kStepsPerFault = 7;
  // This limit gives a stream its smallest blocks, which hold four large messages. Later messages
  // are small, so that the limit is never reached.
  static constexpr uint64_t kStreamBytes = 127'000;
  static constexpr uint64_t kLargeSize = 6'500;
  static constexpr uint64_t kLargeCount = 14;
  static constexpr uint64_t kMessagesPerFile = 4;

  void Add(scenario::Action action, const std::string& node = "") {
    steps_.push_back({"", std::move(action), node});
  }
  void AddForStream(scenario::JetstreamStep step) { Add(std::move(step)); }
  void AddForClient(scenario::ClientStep step) { Add(std::move(step)); }
  std::string AnyOf(const Names& names) { return Pick(random_, names); }
  std::string AnyNode() { return AnyOf({"a", "b", "c"}); }

  void Encrypt(Settings& settings) {
    if (!is_jetstream_) settings.encrypt = true;
    settings.key_option = kKey;
    settings.cipher = AnyOf({"AES", "CHACHA"});
  }

  void Begin(bool will_change) {
    if (!will_change || Chance(random_, 60)) Encrypt(settings_);
    if (will_change && capabilities_.contains("older_server") && Chance(random_, 40))
      settings_.server = "older";
    if (is_jetstream_ && !has_own_users_) settings_.system_account = "SYS";
    if (!is_jetstream_) settings_.slice_max_messages = kMessagesPerFile;
    Add(scenario::Start{settings_});
    if (is_jetstream_) {
      scenario::MakeStream stream{kChannel};
      stream.replicas = 3;
      stream.max_bytes = kStreamBytes;
      stream.compressed = !settings_.server && Chance(random_, 20);
      AddForStream(stream);
    }
    Publish(5 + random_.Below(5));
    if (Chance(random_, 60)) Consume();
    certain_ = published_;
    // A stop takes a Raft snapshot. Without one, the log restores whatever a store has lost.
    if (is_jetstream_ && !will_change && Chance(random_, 60)) {
      Add(scenario::Stop{});
      Add(scenario::Start{settings_});
    }
  }

  void Publish(uint64_t count) {
    const uint64_t size = is_jetstream_ && published_ + count <= kLargeCount ? kLargeSize : 0;
    Add(scenario::Publish{kChannel,
                          scenario::PayloadsOf({"an order", count, size, published_ + 1})});
    published_ += count;
  }

  void Consume() {
    constexpr int64_t kAckWaitSeconds = 3'600;
    const std::vector<uint64_t> sequences = {++consumed_};
    if (is_jetstream_) {
      if (consumed_ == 1) AddForStream(scenario::MakeConsumer{kChannel, kWorker, kAckWaitSeconds});
      AddForStream(scenario::Fetch{kChannel, kWorker, 1});
      AddForStream(scenario::AckFetched{kChannel, kWorker, sequences});
      return Publish(1);
    }
    scenario::Subscribe durable;
    durable.client = durable.name = durable.durable = kWorker;
    durable.channel = kChannel;
    durable.from = scenario::From::kFirst;
    durable.manual_acks = true;
    AddForClient(scenario::Connect{kWorker});
    AddForClient(durable);
    AddForClient(scenario::Ack{kWorker, sequences});
    AddForClient(scenario::CloseSubscription{kWorker});
    AddForClient(scenario::Disconnect{kWorker});
  }

  // Most writes go to Raft logs, so the store is often selected to give its writes a fair share.
  void Arm(const std::string& node, uint64_t writes_to_store) {
    scenario::Interrupt interrupt;
    if (Chance(random_, 60)) interrupt.file = is_jetstream_ ? "*/streams/*" : "store/*";
    interrupt.count = 1 + random_.Below((interrupt.file.empty() ? 2 : 1) * writes_to_store);
    Add(interrupt, node);
  }

  // The node has messages to catch up on, so it writes even if it has nothing to convert.
  void InterruptStart(const std::string& node, const Settings& settings, uint64_t writes) {
    Publish(3);
    Arm(node, writes);
    Add(scenario::Start{settings}, node);
    Add(scenario::Kill{}, node);
  }

  void KillAtWrite(const std::string& node) {
    Arm(node, 5);
    Publish(5);
    Add(scenario::Kill{}, node);
    if (Chance(random_, 40)) InterruptStart(node, settings_, 2);
    Add(scenario::Start{settings_}, node);
  }

  void Pause(const std::string& node) {
    if (Chance(random_, 50)) Add(scenario::Elect{}, node);
    Add(scenario::Pause{}, node);
    Publish(1 + random_.Below(5));
    if (Chance(random_, 30)) Consume();
    if (Chance(random_, 75)) return Add(scenario::Resume{}, node);
    Add(scenario::Kill{}, node);
    Add(scenario::Start{settings_}, node);
  }

  std::string AnyFile() {
    const std::string number = std::to_string(1 + random_.Below(certain_) / kMessagesPerFile);
    const bool is_of_raft = Chance(random_, 40);
    if (!is_jetstream_) {
      if (is_of_raft) return "raft/*/raft.log";
      return "store/foo/" +
             AnyOf({"msgs." + number + ".dat", "msgs." + number + ".idx", "subs.dat"});
    }
    if (is_of_raft) {
      const std::string group = AnyOf({"_meta_", "S-*", consumed_ > 0 ? "C-*" : "S-*"});
      return "jetstream/*/_js_/" + group + "/" +
             AnyOf({"msgs/*.blk", "msgs/*.key", "tav.idx", "peers.idx", "meta.key"});
    }
    const std::string block = "msgs/" + number;
    return "jetstream/*/streams/*/" +
           AnyOf({block + ".blk", block + ".blk", block + ".key", "meta.inf", "meta.key",
                  consumed_ > 0 ? "obs/*/o.dat" : "meta.sum"});
  }

  // Each of these operations either changes the file or makes the scenario inconclusive.
  void Damage(const std::string& node) {
    Add(Chance(random_, 50) ? scenario::Action(scenario::Stop{}) : scenario::Kill{}, node);
    const std::string file = AnyFile();
    const bool is_long = file.ends_with(".blk") || file.contains("/msgs.");
    const uint64_t distance = 1 + random_.Below(is_long ? 30 : 4);
    std::vector<scenario::TamperOperation> operations = {
        scenario::RemoveFile{file}, scenario::Truncate{file, {}, distance},
        scenario::FlipByte{file, -static_cast<int64_t>(distance), 1},
        scenario::FlipByte{file, static_cast<int64_t>(distance) - 1, 1}};
    // The ends of a NATS Streaming Raft log hold no entries.
    if (file.ends_with("raft.log")) {
      const uint64_t record = 1 + random_.Below(certain_);
      operations = {scenario::RemoveFile{file}, scenario::RemoveRecord{file, record},
                    scenario::ChangeRecord{file, record, true, -1, {}, uint8_t{1}}};
    }
    Add(scenario::Tamper{{Pick(random_, operations)}}, node);
    if (Chance(random_, 50)) Publish(1 + random_.Below(3));
    Add(scenario::Start{settings_}, node);
  }

  Settings NextSettings() {
    Settings next = settings_;
    if (next.server) {
      next.server.reset();
    } else if (!next.key_option) {
      Encrypt(next);
    } else if (Chance(random_, 65)) {
      next.cipher = next.cipher == "AES" ? "CHACHA" : "AES";
    } else {
      if (is_jetstream_) next.previous_key = next.key_option;
      next.key_option = next.key_option == kKey ? kOtherKey : kKey;
    }
    return next;
  }

  // NATS Streaming cannot convert a store, so a node gets a new key by starting without its files.
  void SetFilesAside(const std::string& node) {
    const std::string suffix = ".old" + std::to_string(steps_.size());
    Add(scenario::Tamper{{scenario::RenameFile{"store", "store" + suffix},
                          scenario::RenameFile{"raft", "raft" + suffix}}},
        node);
  }

  void Reconfigure(const std::string& node, const Settings& next, bool is_interrupted, bool wipes) {
    Add(scenario::Stop{}, node);
    if (wipes) SetFilesAside(node);
    if (is_interrupted) InterruptStart(node, next, is_jetstream_ && !settings_.server ? 8 : 2);
    Add(scenario::Start{next}, node);
  }

  // The change is made on one node, perhaps with a kill. It is then undone, or made on the others.
  void Roll() {
    const Settings next = NextSettings();
    const bool changes_key = settings_.key_option && next.key_option != settings_.key_option;
    // No server can turn encryption off again.
    const bool is_undone = (settings_.key_option || !next.key_option) && Chance(random_, 50);
    const bool wipes = changes_key && !is_jetstream_ && !is_undone;
    const std::string first = AnyNode();
    const bool is_interrupted =
        capabilities_.contains("interrupt") && !(changes_key && is_undone) && Chance(random_, 80);
    Reconfigure(first, next, is_interrupted, wipes);
    if (Chance(random_, 50)) Publish(1 + random_.Below(3));
    if (is_undone) {
      Settings back = settings_;
      if (changes_key && is_jetstream_ && Chance(random_, 50)) back.previous_key = next.key_option;
      return Reconfigure(first, back, false, false);
    }
    for (const char* node : {"a", "b", "c"}) {
      if (node != first) Reconfigure(node, next, false, wipes);
    }
    settings_ = next;
  }

  Random random_;
  const std::set<std::string>& capabilities_;
  const bool is_jetstream_;
  const bool has_own_users_;
  std::vector<scenario::Step> steps_;
  Settings settings_;
  uint64_t published_ = 0;
  uint64_t certain_ = 0;  // The number of messages from before the first fault.
  uint64_t consumed_ = 0;
};

}  // namespace

void GenerateNodeFaults(NodeFaults faults, uint64_t seed, const GenerateOptions& options,
                        scenario::Scenario& scenario) {
  // A longer scenario would fill the stream, and exceed the time limit of a case.
  constexpr size_t kStepsMax = 100;
  const size_t steps = std::min(options.steps, kStepsMax);
  scenario.steps = NodeFaultBuilder(seed, options).Build(faults, steps);
  scenario.cluster = scenario::Cluster{3, {}, {}};
  for (const char* name : {kKey, kOtherKey}) scenario.keys[name] = BytesOfKey(name);
  std::set<std::string> needs = scenario::NeedsOf(scenario.steps);
  needs.insert("nodes");
  scenario.needs.assign(needs.begin(), needs.end());
}

}  // namespace atrest::generate
