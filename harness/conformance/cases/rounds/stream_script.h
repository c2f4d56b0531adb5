// The steps of one stream in a round (round.h). Each stream has its own random numbers, a few sizes
// of payloads, and a random half of the kinds of steps. Sequences are positions (arguments.h).
// Threads: values.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/cases/random/jetstream/feature_stream.h"
#include "harness/scenario/scenario.h"
#include "reference/base/random.h"

namespace atrest::compare {

// Every payload that is published under a key begins with this, so one search finds them all.
inline constexpr char kSecretText[] = "qZ7vKx2Wd9Lm";

// In a stream whose name ends so, a timer stores messages among those of the steps. Their sequences
// are therefore not compared.
inline constexpr char kUnnumberedSuffix[] = "_BUSY";
// These streams, and buckets, are drawn from the generator of histories, which knows their
// sequences.
inline constexpr char kScheduleSuffix[] = "_PLAN";
inline constexpr char kCounterSuffix[] = "_SUM";

inline constexpr uint64_t kTinyBlockBytes = 32'000;
inline constexpr uint64_t kLimitForTinyBlocks = 127'000;
inline constexpr int64_t kHourInSeconds = 3'600;
inline constexpr int64_t kLapseMs = 1'000;

// Where a step can stand in a short history.
enum class StepRole {
  kAny,
  kWrites,
  kNeeds,     // It does nothing unless an earlier step has written.
  kEndsRun,   // It writes messages that expire while the server is down, so only a restart follows.
  kPrepares,  // It occurs only among the steps with which a kind of stream begins.
};

// What a step of a short history is for (oracles/exhaustive/effects.h).
enum class StepEffect {
  kStores,
  kClosesBlock,
  kShrinksBlock,
  kTrims,
  kLapses,
  kIsAccepted,
  kRestarts,
  // The others need an earlier message.
  kReplaces,
  kRemoves,
  kEvicts,
  kDelivers,
  kAcknowledges,
};

class StreamScript {
 public:
  using Actions = std::vector<scenario::Action>;
  using Move = void (StreamScript::*)();

  // The one table of steps (step_kinds.cc). Rounds draw the kinds with random arguments, and the
  // short histories (cases/exhaustive/histories.h) try every sequence of their forms.
  struct Form {
    const char* name;
    StepRole role;
    StepEffect effect;
    Move write;
    uint64_t max_bytes = kLimitForTinyBlocks;  // Its stream needs this from the beginning.
    bool is_timed = false;                     // See ShortStep.
  };
  struct StepKind {
    Move draw;
    size_t weight;  // In the streams that have the kind. With 0, a round schedules it by itself.
    std::vector<Form> forms = {};
  };
  static const std::vector<StepKind>& StepKinds();

  // What the starts of the round and its targets allow.
  struct Server {
    std::string account = scenario::kGlobalAccount;
    bool has_mqtt = false;
    bool can_overlap = false;
  };

  // The servers have the features of the release 2.`minor`.
  StreamScript(const std::string& name, uint64_t seed, int minor, Server server);

  // One run of the server consists of these, in this order.
  Actions Work(bool is_encrypted);
  Actions SetTimers();
  Actions Traffic();  // It is repeated until the timers have run out.
  Actions AfterTimers();
  Actions BeforeEnd();

  Actions Change();  // Steps that write.
  Actions Damage();
  Actions RemoveIndexes();
  Actions ReadAll();

  // The stream of a short history, whose steps are chosen for it.
  explicit StreamScript(scenario::MakeStream config);
  void BeginPayloadsWith(std::string text) { text_ = std::move(text); }
  bool has_consumer() const { return !consumers_.empty(); }
  Actions Take(Move move);
  void PublishOne();
  void AckOne();
  void EndExpiry();  // Waits for the end of Lapse, and lifts the limit.

 private:
  bool OneIn(uint64_t count) { return random_.Below(count) == 0; }
  uint64_t Between(uint64_t least, uint64_t most) {
    return least + random_.Below(most - least + 1);
  }
  uint64_t Position();
  std::string Subject();
  std::string Filter();
  scenario::Publish Messages(uint64_t count, uint64_t size);
  void Add(scenario::Action action);
  void DrawLimits();
  void Update();

  void Publish();
  void PublishSpecially();
  void PublishExtreme();
  void Delete();
  void Purge();
  void ChangeLimits();
  void List();
  void LookUp();
  void Read();
  void Consume();
  void DefineConsumer(const std::string& name);
  void Copy();
  void Recreate();

  // These are in feature_steps.cc.
  void DrawRareOptions();
  void DrawRareOptions(scenario::MakeConsumer& consumer);
  void PublishWithExpectation();
  void PublishOtherBatch();
  void SteerConsumer();
  bool MakeSideStream(scenario::MakeStream config);
  scenario::Publish MessagesTo(const std::string& subject, uint64_t count);
  scenario::Publish ScheduleIn(const std::string& stream, const char* subject, const char* when);
  void UseFeature(const std::string& stream, generate::Feature feature);
  void Schedule();
  void KeepScheduling();
  void AwaitRedelivery();
  void EndSideTimers();
  void Count();
  void UseBucket();
  void UseObjects();
  void Seal();
  void Overlap();
  void UseMqtt();
  void ReadSideStreams();

  // These are in damage.cc.
  std::string FolderOf(const std::string& stream) const;
  void DamageOwnStream();
  scenario::TamperOperation DamageOfMessages(const std::string& folder);
  scenario::TamperOperation DamageOfFolder(const std::string& folder);

  void PublishTo(const char* subject, uint64_t count, uint64_t size);
  void PublishMany();
  void RollUp();
  void DeleteAt(uint64_t position, bool erases);
  void DeleteFirst();
  void DeleteLast();
  void DeleteMiddle();
  void EraseMiddle();
  void PurgeAll();
  void KeepOne();
  void PurgeSubject();
  void AddConsumer();
  void FetchOne();
  void LimitCount();
  void PublishThreeAndOne(uint64_t size);
  void Compact();
  void Trim();
  void Expire();
  void Lapse();

  Random random_;
  int minor_ = 0;
  scenario::MakeStream config_;
  uint64_t bytes_limit_ = 0;  // A start takes the size of the blocks from it.
  bool lifts_limit_ = false;
  bool has_timers_ = false;
  bool is_made_ = false;
  bool is_damaged_ = false;
  uint64_t subjects_ = 1;
  uint64_t published_ = 0;
  std::vector<uint64_t> sizes_;
  std::vector<Move> moves_;
  std::vector<std::string> consumers_;
  std::string text_;  // Payloads begin with it.
  Server server_;
  std::set<std::string> side_streams_;
  std::map<std::string, generate::FeatureStream> drawn_streams_;
  bool has_busy_schedules_ = false;
  bool has_redeliveries_ = false;
  bool has_mqtt_session_ = false;
  uint64_t mqtt_pending_ = 0;
  std::string saved_;  // The file of which the last stop has saved a copy, if any.
  Actions actions_;
};

}  // namespace atrest::compare
