#include "harness/conformance/testing/crosscheck/jetstream/ending.h"

#include <cstdint>
#include <iterator>
#include <utility>

#include "harness/conformance/testing/crosscheck/jetstream/accidents.h"

namespace atrest::crosscheck {
namespace {

constexpr char kEndingConsumer[] = "reader";
constexpr uint64_t kEndingBytesMax = 120'000;  // Gives blocks of 32,000 bytes.
constexpr size_t kThirdOfBlock = 10'000;
constexpr uint64_t kEndingAgeMs = 2'000;
constexpr int64_t kEndingFlushMs = 500;
constexpr uint64_t kEndingNodes = 3;
constexpr char kObjectStream[] = "OBJ_ending";
constexpr uint64_t kBusyMessages = 24;
constexpr size_t kTenthOfBlock = 3'000;

// With large payloads, the messages fill three blocks.
scenario::Publish EndingMessages(size_t size) {
  constexpr int kMessages = 8;
  scenario::Publish publish{kEndingStream, {}};
  for (int number = 0; number < kMessages; ++number)
    publish.payloads.push_back("last message " + std::to_string(number) + std::string(size, '.'));
  return publish;
}

class EndingWriter {
 public:
  EndingWriter(const generate::Release& release, const std::string& account, Random& random)
      : release_(release), account_(account), random_(random) {}

  std::vector<scenario::Step> Write(Ending ending, bool is_cluster) {
    Add(scenario::UseAccount{account_});
    switch (ending) {
      case Ending::kExpiry:
        FillStream(ending);
        StopOrKill();
        break;
      case Ending::kLostMessages:
        LoseMessages();
        break;
      case Ending::kLostBlock:
        FillStream(ending);
        Add(scenario::Stop{});
        Add(scenario::Tamper{
            {scenario::RemoveFile{FileOfStream(std::to_string(1 + random_.Below(3)) + ".blk")}}});
        break;
      case Ending::kCopyAhead:
        SetOriginBack();
        break;
      case Ending::kReturnedMessage:
        RemoveWithoutTombstone();
        break;
      case Ending::kOpenBatch:
        LeaveBatchOpen();
        break;
      case Ending::kStaleNode:
        LeaveNodeBehind();
        break;
      case Ending::kLaggingNode:
      case Ending::kDamagedReplicas:
      case Ending::kOlderCopy:
        OutliveCopy(ending);
        break;
      case Ending::kAccidents:
        SufferAccidents(is_cluster ? kEndingNodes : 1);
        break;
      case Ending::kEmptiedStreams:
        EmptyStreams();
        break;
    }
    return std::move(steps_);
  }

 private:
  void Add(scenario::Action action, const std::string& node = "") {
    steps_.push_back({"", std::move(action), node});
  }

  void StopOrKill(const std::string& node = "") {
    random_.Below(2) == 0 ? Add(scenario::Stop{}, node) : Add(scenario::Kill{}, node);
  }

  void PublishTo(const std::string& subject, uint64_t count, size_t size = 0) {
    scenario::Publish publish{subject, {}};
    for (uint64_t number = 0; number < count; ++number)
      publish.payloads.push_back("ending " + std::to_string(++published_) + std::string(size, '.'));
    Add(std::move(publish));
  }

  std::string FileOfStream(const std::string& name) const {
    return "jetstream/" + account_ + "/streams/" + kEndingStream + "/msgs/" + name;
  }

  void FillStream(Ending ending) {
    scenario::MakeStream made{kEndingStream};
    made.max_bytes = kEndingBytesMax;
    made.compressed = release_.minor >= 10 && random_.Below(2) == 0;
    made.allow_atomic = ending == Ending::kOpenBatch;
    if (ending == Ending::kExpiry) made.max_age_ms = kEndingAgeMs;
    Add(made);
    Add(EndingMessages(ending == Ending::kLostMessages ? 0 : kThirdOfBlock));
  }

  // Only the consumer shows that the stream had messages.
  void LoseMessages() {
    FillStream(Ending::kLostMessages);
    Add(scenario::MakeConsumer{kEndingStream, kEndingConsumer});
    Add(scenario::Fetch{kEndingStream, kEndingConsumer});
    Add(scenario::Stop{});
    Add(scenario::Tamper{
        {scenario::Truncate{FileOfStream("1.blk"), 0, {}},
         scenario::RemoveFile{FileOfStream(release_.minor >= 10 ? "index.db" : "1.idx")}}});
  }

  void LeaveBatchOpen() {
    FillStream(Ending::kOpenBatch);
    scenario::Publish batch = EndingMessages(1);
    batch.batch = scenario::Publish::Batch::kOpen;
    Add(std::move(batch));
    Add(scenario::Kill{});
  }

  void SetOriginBack() {
    constexpr char kOrigin[] = "ENDING_ORIGIN";
    constexpr char kBackup[] = "ending";
    Add(scenario::MakeStream{kOrigin});
    scenario::MakeStream copy{kEndingStream};
    if (random_.Below(2) == 0) {
      copy.mirror = scenario::StreamSource{kOrigin};
    } else {
      copy.sources = {scenario::StreamSource{kOrigin}};
    }
    Add(copy);
    PublishTo(kOrigin, 1 + random_.Below(8));
    Add(scenario::BackUpStream{kOrigin, kBackup});
    PublishTo(kOrigin, 2 + random_.Below(8));
    Add(scenario::AwaitStream{kEndingStream});
    Add(scenario::RemoveStream{kOrigin});
    Add(scenario::RestoreStream{kOrigin, kBackup});
    StopOrKill();
  }

  // A limit removes a message without a tombstone, and the removal of its successor makes room.
  void RemoveWithoutTombstone() {
    scenario::MakeStream made{kEndingStream, {"ending.>"}};
    made.max_messages_per_subject = 1 + random_.Below(2);
    Add(made);
    PublishTo("ending.first", 1);
    PublishTo("ending.key", made.max_messages_per_subject + 1);
    const uint64_t newest = published_;
    PublishTo("ending.last", 1);
    if (random_.Below(2) == 0) {
      Add(scenario::Purge{kEndingStream, "ending.key"});
    } else {
      Add(scenario::RemoveMessages{kEndingStream, {newest}});
    }
    Add(scenario::Wait{kEndingFlushMs});
    Add(scenario::Kill{});
  }

  void Consume(const std::string& stream, const std::string& consumer, uint64_t first,
               uint64_t count) {
    Add(scenario::Fetch{stream, consumer, count});
    scenario::AckFetched ack{stream, consumer, {}};
    for (uint64_t number = 0; number < count; ++number) ack.sequences.push_back(first + number);
    Add(std::move(ack));
  }

  // The filtered consumer stays behind the last sequence. With two filters, an interest
  // stream also skips the sequences of other subjects.
  void EmptyStream(const std::string& name, scenario::MakeStream::Retention retention,
                   bool filters_both) {
    scenario::MakeStream made{name, {name + ".*"}};
    made.retention = retention;
    Add(made);
    scenario::MakeConsumer early{name, "early"};
    early.filters = {name + ".early"};
    Add(early);
    scenario::MakeConsumer reader{name, kEndingConsumer};
    if (filters_both) reader.filters = {name + ".late"};
    Add(reader);
    const uint64_t count = 2 + random_.Below(6);
    PublishTo(name + ".early", count);
    PublishTo(name + ".late", count);
    Consume(name, early.consumer, 1, count);
    Consume(name, kEndingConsumer, filters_both ? count + 1 : 1, filters_both ? count : 2 * count);
  }

  void EmptyStreams() {
    using enum scenario::MakeStream::Retention;
    EmptyStream("ENDING_INTEREST", kInterest, false);
    EmptyStream("ENDING_FILTERED", kInterest, true);
    EmptyStream("ENDING_QUEUE", kWorkQueue, true);
    EmptyStream("ENDING_PURGED", kLimits, false);
    Add(scenario::Purge{"ENDING_PURGED"});
    Add(scenario::MakeStream{"ENDING_UNUSED"});
    Add(scenario::MakeConsumer{"ENDING_UNUSED", kEndingConsumer});
    Add(scenario::Wait{kEndingFlushMs});
    Add(scenario::Stop{});
  }

  void LeaveNodeBehind() {
    constexpr char kQueue[] = "ENDING_QUEUE";
    constexpr char kDeleted[] = "ENDING_DELETED";
    constexpr char kDropped[] = "dropped";
    scenario::MakeStream made{kEndingStream, {"ending.>"}};
    made.max_messages_per_subject = 4;
    scenario::MakeStream queue{kQueue};
    queue.retention = random_.Below(2) == 0 ? scenario::MakeStream::Retention::kWorkQueue
                                            : scenario::MakeStream::Retention::kInterest;
    scenario::MakeStream deleted{kDeleted};
    for (scenario::MakeStream* stream : {&made, &queue, &deleted}) {
      stream->replicas = kEndingNodes;
      Add(*stream);
    }
    for (const char* subject : {"ending.a", "ending.b", "ending.c"}) PublishTo(subject, 4);
    Add(scenario::MakeConsumer{kEndingStream, kEndingConsumer});
    Add(scenario::MakeConsumer{kEndingStream, kDropped});
    Consume(kEndingStream, kEndingConsumer, 1, 9 + random_.Below(4));
    Add(scenario::MakeConsumer{kQueue, kEndingConsumer});
    PublishTo(kQueue, 6);
    Consume(kQueue, kEndingConsumer, 1, 2);
    PublishTo(kDeleted, 3);

    StopOrKill(std::string(1, static_cast<char>('a' + random_.Below(kEndingNodes))));
    PublishTo("ending.b", 1 + random_.Below(4));
    Add(scenario::RemoveMessages{kEndingStream, {10}});
    if (random_.Below(2) == 0) Add(scenario::Purge{kEndingStream, "ending.a"});
    Add(scenario::RemoveConsumer{kEndingStream, kEndingConsumer});
    Add(scenario::MakeConsumer{kEndingStream, kEndingConsumer});
    if (random_.Below(2) == 0) Add(scenario::Fetch{kEndingStream, kEndingConsumer, 1});
    Add(scenario::RemoveConsumer{kEndingStream, kDropped});
    Consume(kQueue, kEndingConsumer, 3, 2);
    Add(scenario::RemoveStream{kDeleted});
    StopOrKill();
  }

  // The ways in which the busy stream loses messages.
  enum class Drain {
    kBytes,
    kCount,
    kHistory,
    kWorkQueue,
    kInterest,
    kDelete,
    kLostConsumer,
    kPurge,
    kPurgeSubject
  };

  void FillBusyStream(Drain drain, uint64_t replicas) {
    scenario::MakeStream made{kBusyStream, {"busy.>"}};
    made.replicas = replicas;
    made.max_bytes = kEndingBytesMax;
    if (drain == Drain::kCount) made.max_messages = kBusyMessages;
    if (drain == Drain::kHistory) made.max_messages_per_subject = kBusyMessages;
    if (drain == Drain::kWorkQueue) made.retention = scenario::MakeStream::Retention::kWorkQueue;
    if (drain == Drain::kInterest || drain == Drain::kLostConsumer)
      made.retention = scenario::MakeStream::Retention::kInterest;
    Add(made);
    Add(scenario::MakeConsumer{kBusyStream, kEndingConsumer});
    const uint64_t first = 1 + random_.Below(6);
    PublishTo("busy.a", first, kTenthOfBlock);
    PublishTo("busy.b", kBusyMessages - first - 1, kTenthOfBlock);
    PublishTo("busy.a", 1, kTenthOfBlock);
  }

  void DrainBusyStream(Drain drain) {
    const uint64_t count = 1 + random_.Below(kBusyMessages);
    if (drain <= Drain::kHistory)
      return PublishTo("busy.b", kBusyMessages / 2 + count, kTenthOfBlock);
    if (drain <= Drain::kInterest) Consume(kBusyStream, kEndingConsumer, 1, count);
    if (drain == Drain::kDelete) Add(scenario::RemoveMessages{kBusyStream, {count}});
    if (drain == Drain::kLostConsumer) Add(scenario::RemoveConsumer{kBusyStream, kEndingConsumer});
    if (drain >= Drain::kPurge)
      Add(scenario::Purge{kBusyStream, drain == Drain::kPurge ? "" : "busy.b"});
    const bool may_be_erasure = drain == Drain::kDelete || drain == Drain::kPurgeSubject;
    if (drain >= Drain::kDelete)
      steps_.back().label = may_be_erasure ? kPartialPurgeLabel : kAccidentLabel;
    if (random_.Below(2) == 0) PublishTo("busy.a", 2);
  }

  // Puts a version of an object, whose chunks fill more than a block, as a client library does.
  void PutObject(const std::string& version) {
    PublishTo("$O.ending.C." + version, 5, kThirdOfBlock);
    scenario::Publish description{"$O.ending.M.YQ==",
                                  {R"({"name":"a","nuid":")" + version + "\"}"}};
    description.headers["Nats-Rollup"] = "sub";
    Add(std::move(description));
  }

  // Without its index, the server notices the damage at its start, and its next index hides it.
  void CutBlock(const std::string& node) {
    const std::string block = std::to_string(1 + random_.Below(2));
    const uint64_t size = random_.Below(3) * kThirdOfBlock + 1 + random_.Below(kTenthOfBlock);
    Add(scenario::Tamper{{scenario::Truncate{FileOfStream(block + ".blk"), size, {}},
                          scenario::RemoveFile{
                              FileOfStream(release_.minor >= 10 ? "index.db" : block + ".idx")}}},
        node);
  }

  void OutliveCopy(Ending ending) {
    const uint64_t replicas = ending == Ending::kOlderCopy ? 1 : kEndingNodes;
    const auto node = [&](uint64_t number) {
      return replicas == 1 ? "" : std::string(1, static_cast<char>('a' + number % replicas));
    };
    // Release 2.9 can repeat a replicated purge by subject as one of everything (js-49).
    const auto drain = static_cast<Drain>(random_.Below(
        static_cast<uint64_t>(Drain::kPurgeSubject) + (release_.minor >= 10 ? 1 : 0)));
    scenario::MakeStream made{kEndingStream};
    made.replicas = replicas;
    made.max_bytes = kEndingBytesMax;
    Add(made);
    Add(EndingMessages(kThirdOfBlock));
    FillBusyStream(drain, replicas);
    scenario::MakeStream objects{kObjectStream, {"$O.ending.>"}};
    objects.replicas = replicas;
    objects.max_bytes = kEndingBytesMax;
    objects.allow_rollup = true;
    Add(objects);
    PutObject("old");
    steps_.push_back({kOlderCopyLabel, scenario::Stop{}});
    const uint64_t first = random_.Below(replicas);
    const uint64_t damaged =
        ending == Ending::kLaggingNode ? 0 : random_.Below(2) + (replicas > 1 ? 1 : 0);
    for (uint64_t i = 0; i < damaged; ++i) CutBlock(node(first + i));
    Add(scenario::Start{});
    Add(scenario::UseAccount{account_});
    // The node that lags is most often one that is intact.
    if (replicas > 1) StopOrKill(node(first + std::min<uint64_t>(random_.Below(5), 2)));
    PublishTo(kEndingStream, 1 + random_.Below(5));
    DrainBusyStream(drain);
    if (release_.minor >= 10 || replicas == 1) {
      PutObject("new");
      Add(scenario::Purge{kObjectStream, "$O.ending.C.old"});
    }
    Add(scenario::Wait{kEndingFlushMs});
    replicas > 1 ? StopOrKill() : Add(scenario::Stop{});
  }

  void SufferAccidents(uint64_t replicas) {
    const AccidentSteps drawn = DrawAccidents(release_, replicas, account_, random_);
    steps_.insert(steps_.end(), drawn.before_copy.begin(), drawn.before_copy.end());
    steps_.push_back({kOlderCopyLabel, scenario::Stop{}});
    Add(scenario::Start{});
    Add(scenario::UseAccount{account_});
    steps_.insert(steps_.end(), drawn.after_copy.begin(), drawn.after_copy.end());
    Add(scenario::Wait{kEndingFlushMs});
    Add(scenario::Stop{});
  }

  const generate::Release& release_;
  const std::string& account_;
  Random& random_;
  std::vector<scenario::Step> steps_;
  uint64_t published_ = 0;
};

}  // namespace

bool IsPossible(Ending ending, const generate::Release& release, bool is_cluster) {
  if (ending == Ending::kAccidents) return true;
  const bool needs_cluster = ending == Ending::kStaleNode || ending == Ending::kLaggingNode ||
                             ending == Ending::kDamagedReplicas;
  if (is_cluster != needs_cluster) return false;
  if (ending == Ending::kReturnedMessage) return release.minor >= 10;
  return ending != Ending::kOpenBatch || release.minor >= 12;
}

Ending ChooseEnding(const generate::Release& release, bool is_cluster, Random& random) {
  std::vector<Ending> possible;
  for (size_t number = 0; number < std::size(kEndingNames); ++number) {
    const auto ending = static_cast<Ending>(number);
    if (IsPossible(ending, release, is_cluster)) possible.push_back(ending);
  }
  return possible[random.Below(possible.size())];
}

std::vector<scenario::Step> StepsOf(Ending ending, const generate::Release& release,
                                    const std::string& account, bool is_cluster, Random& random) {
  return EndingWriter(release, account, random).Write(ending, is_cluster);
}

}  // namespace atrest::crosscheck
