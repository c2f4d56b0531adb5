#include "harness/conformance/testing/crosscheck/jetstream/accidents.h"

#include <iterator>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <utility>

#include "harness/base/print_json.h"
#include "harness/scenario/kinds.h"
#include "harness/stores/base64.h"

namespace atrest::crosscheck {
namespace {

using QueueKind = scenario::MakeStream::Retention;

constexpr uint64_t kAccidentStreams = 10;
constexpr uint64_t kOldJobs = 16;
constexpr int64_t kShortLifeMs = 1'000;
constexpr int64_t kLongLifeMs = 86'400'000;
constexpr uint64_t kAmpleBytes = 1'000'000;

enum class Accident {
  kPurge,
  kPurgeSubject,
  kPurgeButLast,
  kPurgeUpTo,
  kDeleteMessages,
  kDeleteStream,
  kRecreateStream,
  kUpdateStream,
  kDeleteConsumer,
  kRecreateConsumer,
  kUpdateConsumer,
};
// Settings and plain purges have the most variants.
constexpr Accident kAccidentDraws[] = {
    Accident::kPurge,          Accident::kPurge,          Accident::kPurgeSubject,
    Accident::kPurgeButLast,   Accident::kPurgeUpTo,      Accident::kDeleteMessages,
    Accident::kDeleteStream,   Accident::kRecreateStream, Accident::kRecreateStream,
    Accident::kUpdateStream,   Accident::kUpdateStream,   Accident::kUpdateStream,
    Accident::kUpdateStream,   Accident::kDeleteConsumer, Accident::kRecreateConsumer,
    Accident::kUpdateConsumer, Accident::kUpdateConsumer};

// What the histories of all streams have in common.
struct Circumstances {
  generate::Release release;
  uint64_t replicas = 1;
  uint64_t max_bytes = 0;
  Random& random;
  AccidentSteps& steps;
};

// Writes the history of one stream.
class StreamWriter {
 public:
  StreamWriter(const std::string& name, const Circumstances& all)
      : name_(name), all_(all), random_(all.random), stream_{name}, steps_(&all.steps.before_copy) {
    stream_.replicas = all.replicas;
    stream_.max_bytes = all.max_bytes;
    stream_.duplicate_window_ms = kShortLifeMs / 2;
  }

 protected:
  void Add(scenario::Action action, const std::string& label = "") {
    steps_->push_back({label, std::move(action)});
  }
  // The following steps come after the copy.
  void PassCopy() { steps_ = &all_.steps.after_copy; }
  std::string NewPayload() { return name_ + " payload " + std::to_string(++published_); }

  const std::string name_;
  const Circumstances& all_;
  Random& random_;
  scenario::MakeStream stream_;
  uint64_t last_ = 0;  // The last sequence.

 private:
  std::vector<scenario::Step>* steps_;
  uint64_t published_ = 0;
};

// Odd sequences have the subject NAME.a, and even ones NAME.b.
class JobWriter : public StreamWriter {
 public:
  JobWriter(const std::string& name, const Circumstances& all) : StreamWriter(name, all) {
    stream_.subjects = {name + ".*"};
    consumers_.push_back({name, "first"});
  }

  void WriteAnyAccident() {
    stream_.retention = static_cast<QueueKind>(random_.Below(3));
    // Release 2.9 can overlook one of two consumers of an interest stream at its start (js-45).
    const bool has_one = all_.release.minor < 10 && stream_.retention == QueueKind::kInterest;
    const uint64_t filters = random_.Below(has_one ? 2 : 3);
    if (filters > 0) consumers_.back().filters = {name_ + ".a"};
    if (filters > 1) consumers_.push_back({name_, "second", 30, {name_ + ".b"}});
    FillAndCopy();
    if (random_.Below(2) == 0) FinishTwoJobs();
    const Accident accident = kAccidentDraws[random_.Below(std::size(kAccidentDraws))];
    Suffer(accident);
    if (accident != Accident::kDeleteStream && random_.Below(4) > 0) Work();
  }

  // The old and the new messages together exceed the limit.
  void WritePurgeOfFullStream() {
    constexpr uint64_t kRecordBytesMax = 80;
    stream_.max_bytes = kOldJobs * kRecordBytesMax;
    FillAndCopy();
    Add(scenario::Purge{name_});
    Publish(kOldJobs - random_.Below(4));
  }

  void WritePurgeOfNewMessages() {
    if (all_.release.minor < 10) stream_.replicas = 1;  // See js-49 in Suffer.
    FillAndCopy();
    Publish(4 + random_.Below(8));
    if (random_.Below(2) == 0) {
      Add(scenario::Publish{kErasedSubject, {NewPayload()}});
      const uint64_t erased = ++last_;
      Publish(2);
      Add(scenario::RemoveMessages{name_, {erased}, true});
    }
    Add(scenario::Purge{name_, kPurgedSubject});
    Publish(random_.Below(3));
  }

  // Unless the queue is drained, some jobs stay pending, and others are not yet delivered.
  void WriteHealthyQueue(bool is_drained) {
    stream_.retention = QueueKind::kWorkQueue;
    FillAndCopy();
    Publish(4 + random_.Below(8));
    const scenario::Fetch fetch{name_, "first"};
    scenario::AckFetched retry{name_, "first", {}, scenario::AckFetched::Reply::kNak};
    scenario::AckFetched reply{name_, "first", {}};
    for (uint64_t sequence = 1; sequence <= last_; ++sequence) {
      if (sequence == last_ || random_.Below(8) == 0) retry.sequences.push_back(sequence);
      if (is_drained || sequence == 1 || (sequence < last_ && random_.Below(6) > 0))
        reply.sequences.push_back(sequence);
    }
    Add(fetch);
    Add(retry);
    Add(fetch);
    Add(reply, kFinishedLabel + name_);
    if (!is_drained) Publish(1 + random_.Below(4));
  }

 private:
  void FillAndCopy() {
    Create();
    Publish(kOldJobs);
    PassCopy();
  }

  void Create() {
    last_ = 0;
    Add(stream_);
    for (const scenario::MakeConsumer& consumer : consumers_) Add(consumer);
  }

  void Publish(uint64_t count) {
    for (uint64_t i = 0; i < count; ++i)
      Add(scenario::Publish{name_ + (++last_ % 2 == 1 ? ".a" : ".b"), {NewPayload()}});
  }

  void FinishTwoJobs() {
    const scenario::MakeConsumer& worker = consumers_.front();
    Add(scenario::Fetch{name_, worker.consumer, 2});
    Add(scenario::AckFetched{name_, worker.consumer, {1, worker.filters.empty() ? 2U : 3U}},
        kFinishedLabel + name_);
  }

  void Suffer(Accident accident) {
    const uint64_t middle = kOldJobs / 2 + random_.Below(4);
    const scenario::RemoveConsumer removal{name_, consumers_.front().consumer};
    switch (accident) {
      case Accident::kPurge:
        return Add(scenario::Purge{name_});
      case Accident::kPurgeSubject:
        // Release 2.9 can repeat a replicated purge by subject as one of everything (js-49).
        return Add(scenario::Purge{name_, stream_.replicas == 1 ? name_ + ".a" : ""});
      case Accident::kPurgeButLast:
        return Add(scenario::Purge{name_, "", 1 + random_.Below(4)});
      case Accident::kPurgeUpTo:
        return Add(scenario::Purge{name_, "", 0, middle});
      case Accident::kDeleteMessages:
        return Add(scenario::RemoveMessages{name_, {5, 7}, random_.Below(2) == 0});
      case Accident::kDeleteStream:
        return Add(scenario::RemoveStream{name_});
      case Accident::kRecreateStream:
        Add(scenario::RemoveStream{name_});
        return Create();
      case Accident::kUpdateStream:
        return UpdateStream();
      case Accident::kDeleteConsumer:
        consumers_.erase(consumers_.begin());
        return Add(removal);
      case Accident::kRecreateConsumer:
        Add(removal);
        return Add(consumers_.front());
      case Accident::kUpdateConsumer:
        return UpdateConsumer();
    }
  }

  // A server refuses some of these updates, which is an accident without harm.
  void UpdateStream() {
    scenario::UpdateStream wrong{stream_};
    const uint64_t setting = random_.Below(7);
    if (setting == 0) wrong.max_messages = 1 + random_.Below(4);
    if (setting == 1) wrong.max_bytes = 200;
    if (setting == 2) wrong.max_messages_per_subject = 1 + random_.Below(2);
    if (setting == 3) wrong.max_age_ms = kShortLifeMs;
    if (setting == 4) wrong.subjects = {name_ + ".b"};
    if (setting == 5)
      wrong.retention =
          stream_.retention == QueueKind::kLimits ? QueueKind::kInterest : QueueKind::kLimits;
    if (setting == 6) {
      wrong.max_messages = 2;
      wrong.discard = scenario::MakeStream::Discard::kNew;
    }
    Add(wrong);
    if (setting == 3) Add(scenario::AwaitStream{name_, 0});
    // The other two make the stream refuse the next jobs.
    if (setting == 4 || setting == 6 || random_.Below(3) == 0) Add(scenario::UpdateStream{stream_});
  }

  void UpdateConsumer() {
    scenario::MakeConsumer wrong = consumers_.front();
    const uint64_t setting = random_.Below(4);
    if (setting <= 1) wrong.filters = {name_ + ".c"};
    if (setting == 2) wrong.max_deliver = 1;
    if (setting == 3) wrong.max_ack_pending = 1;
    Add(wrong);
    if (setting == 1 || setting == 3) Add(consumers_.front());
  }

  // The workers leave old jobs unfinished. If they made exactly as many retries as the accident
  // took jobs, no file would show it, so they make one retry, or more than there were old jobs.
  void Work() {
    const uint64_t first = last_ + 1;
    Publish(random_.Below(2) == 0 ? 8 : kOldJobs + 4);
    for (const scenario::MakeConsumer& worker : consumers_) {
      scenario::AckFetched reply{name_, worker.consumer, {}};
      for (uint64_t sequence = first; sequence <= last_; ++sequence) {
        if (worker.filters.empty() || (sequence % 2 == 1) == (worker.consumer == "first"))
          reply.sequences.push_back(sequence);
      }
      const scenario::Fetch fetch{name_, worker.consumer};
      Add(fetch);
      const uint64_t kind = worker.consumer == "first" ? random_.Below(3) : 0;
      scenario::AckFetched retry = reply;
      retry.reply = scenario::AckFetched::Reply::kNak;
      if (kind == 1) retry.sequences.resize(1);
      const uint64_t rounds = kind < 2 ? kind : 2 * kOldJobs / retry.sequences.size() + 1;
      for (uint64_t round = 0; round < rounds; ++round) {
        Add(retry);
        Add(fetch);
      }
      Add(reply);
    }
  }

  std::vector<scenario::MakeConsumer> consumers_;
};

// Writes keys as a client library does.
class BucketWriter : public StreamWriter {
 public:
  BucketWriter(const std::string& name, const Circumstances& all) : StreamWriter(name, all) {
    stream_.bucket = true;
    stream_.max_messages_per_subject = random_.Below(2) == 0 ? 1 : 3;
  }

  void WriteHealthyBucket() {
    FillAndCopy();
    for (uint64_t change = 0; change < kKeys; ++change) {
      const uint64_t key = random_.Below(kKeys + 2);
      change % 2 == 0 ? Put(key) : Delete(key);
    }
  }

  // A script deletes or purges the keys. Some have newer values, from before or after it ran.
  void WriteDeletedKeys() {
    FillAndCopy();
    Put(random_.Below(kKeys));
    for (uint64_t key = 1 + random_.Below(2); key < kKeys; ++key) Delete(key);
    Put(random_.Below(kKeys));
    Put(kKeys);
  }

  // The markers expire too, unless the TTL is corrected at once.
  void WriteLoweredTtl() {
    stream_.max_age_ms = kLongLifeMs;
    stream_.allow_ttl = true;
    stream_.delete_marker_ms = kLongLifeMs;
    FillAndCopy();
    scenario::UpdateStream wrong{stream_};
    wrong.max_age_ms = 3 * kShortLifeMs;
    Add(wrong);
    Add(scenario::AwaitStream{name_, {}, last_ + kKeys - 1});
    if (random_.Below(3) == 0) return;
    Add(scenario::UpdateStream{stream_});
    Put(random_.Below(kKeys));
  }

 private:
  static constexpr uint64_t kKeys = 6;

  // Key 0 is deleted on purpose, and must stay so.
  void FillAndCopy() {
    Add(stream_);
    for (uint64_t key = 0; key < kKeys; ++key) Put(key);
    Put(random_.Below(kKeys));
    Delete(0);
    PassCopy();
  }

  std::string SubjectOf(uint64_t key) const {
    return "$KV." + name_.substr(name_.find('_') + 1) + ".key" + std::to_string(key);
  }

  void Put(uint64_t key) {
    ++last_;
    Add(scenario::Publish{SubjectOf(key), {NewPayload()}});
  }

  void Delete(uint64_t key) {
    ++last_;
    scenario::Publish marker{SubjectOf(key), {""}};
    marker.headers = {{"KV-Operation", "DEL"}};
    if (random_.Below(2) == 0) marker.headers = {{"KV-Operation", "PURGE"}, {"Nats-Rollup", "sub"}};
    Add(std::move(marker));
  }
};

// Writes objects as a client library does. Unlike in scenario::PutObject, each version has its own
// subject for its chunks.
class ObjectWriter : public StreamWriter {
 public:
  ObjectWriter(const std::string& name, const Circumstances& all)
      : StreamWriter(name, all), bucket_(name.substr(name.find('_') + 1)) {
    stream_.object_store = true;
    if (all.release.minor < 10) stream_.replicas = 1;  // See js-49 in JobWriter::Suffer.
  }

  // The first object is deleted on purpose, and must stay so.
  void WriteDeletedObjects() {
    Add(stream_);
    for (const char* object : {"gone", "one", "two", "three"}) Put(object);
    Delete("gone");
    PassCopy();
    if (random_.Below(2) == 0) Put("three");
    Delete("one");
    Delete("two");
    Put(random_.Below(2) == 0 ? "two" : "new");
  }

 private:
  void Put(const std::string& object) {
    const std::string replaced = std::exchange(ids_[object], "id" + std::to_string(++versions_));
    scenario::Publish chunks{ChunksOf(ids_[object]), {}};
    size_t size = 0;
    for (uint64_t left = 1 + random_.Below(3); left > 0; --left)
      size += chunks.payloads.emplace_back(NewPayload()).size();
    Add(chunks);
    Describe(object, {{"size", size}, {"chunks", chunks.payloads.size()}});
    if (!replaced.empty()) Add(scenario::Purge{name_, ChunksOf(replaced)});
  }

  void Delete(const std::string& object) {
    Describe(object, {{"size", 0}, {"chunks", 0}, {"deleted", true}});
    Add(scenario::Purge{name_, ChunksOf(std::exchange(ids_[object], ""))});
  }

  std::string ChunksOf(const std::string& id) const { return "$O." + bucket_ + ".C." + id; }

  void Describe(const std::string& object, nlohmann::json info) {
    info.update({{"name", object}, {"bucket", bucket_}, {"nuid", ids_[object]}});
    scenario::Publish publish{"$O." + bucket_ + ".M." + stores::ToBase64(AsBytes(object)),
                              {JsonText(info)}};
    publish.headers = {{"Nats-Rollup", "sub"}};
    Add(std::move(publish));
  }

  const std::string bucket_;
  std::map<std::string, std::string> ids_;  // Of the present version of each object.
  uint64_t versions_ = 0;
};

}  // namespace

AccidentSteps DrawAccidents(const generate::Release& release, uint64_t replicas,
                            const std::string& account, Random& random) {
  AccidentSteps steps;
  const Circumstances all{release, replicas, account == kStrictAccount ? kAmpleBytes : 0, random,
                          steps};
  for (uint64_t number = 0; number < kAccidentStreams; ++number)
    JobWriter(kAccidentMark + std::to_string(number), all).WriteAnyAccident();
  JobWriter("ACCIDENT_FULL", all).WritePurgeOfFullStream();
  JobWriter(kFreshStream, all).WritePurgeOfNewMessages();
  BucketWriter("KV_ACCIDENT_SCRIPT", all).WriteDeletedKeys();
  ObjectWriter("OBJ_ACCIDENT_SCRIPT", all).WriteDeletedObjects();
  JobWriter("DRAINED_QUEUE", all).WriteHealthyQueue(/*is_drained=*/true);
  JobWriter("BUSY_QUEUE", all).WriteHealthyQueue(/*is_drained=*/false);
  BucketWriter("KV_HEALTHY", all).WriteHealthyBucket();
  if (release.minor >= 11) BucketWriter(kExpiredBucket, all).WriteLoweredTtl();
  return steps;
}

std::vector<std::string> StreamsWithAccidents(const std::vector<scenario::Step>& steps) {
  std::set<std::string> names;
  for (const scenario::Step& step : steps) {
    const auto* made = scenario::As<scenario::MakeStream>(step.action);
    if (made != nullptr && made->stream.contains(kAccidentMark)) names.insert(made->stream);
  }
  return {names.begin(), names.end()};
}

}  // namespace atrest::crosscheck
