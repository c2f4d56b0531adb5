#include "harness/conformance/testing/crosscheck/jetstream/accidents.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <string>
#include <utility>

#include "harness/base/text.h"
#include "harness/scenario/kinds.h"

namespace atrest::crosscheck {
namespace {

using QueueKind = scenario::MakeStream::Retention;

constexpr char kAccidentStream[] = "ACCIDENT_";
constexpr char kFinishedLabel[] = "finished_";  // The name of the stream follows.
constexpr uint64_t kAccidentStreams = 10;
constexpr uint64_t kOldJobs = 16;
constexpr int64_t kShortLifeMs = 1'000;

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

// Odd sequences have the subject NAME.a, and even ones NAME.b.
class AccidentWriter {
 public:
  AccidentWriter(const std::string& name, const generate::Release& release, uint64_t replicas,
                 Random& random, AccidentSteps& steps)
      : name_(name), random_(random), steps_(&steps.before_copy), later_(steps.after_copy) {
    stream_ = {name, {name + ".*"}};
    stream_.replicas = replicas;
    stream_.retention = static_cast<QueueKind>(random.Below(3));
    stream_.duplicate_window_ms = kShortLifeMs / 2;
    // Release 2.9 can overlook one of two consumers of an interest stream at its start (js-45).
    const bool has_one_consumer = release.minor < 10 && stream_.retention == QueueKind::kInterest;
    const uint64_t filters = random.Below(has_one_consumer ? 2 : 3);
    consumers_.push_back({name, "first"});
    if (filters > 0) consumers_.back().filters = {name + ".a"};
    if (filters > 1) consumers_.push_back({name, "second", 30, {name + ".b"}});
  }

  void Write() {
    Create();
    Publish(kOldJobs);
    steps_ = &later_;
    if (random_.Below(2) == 0) FinishTwoJobs();
    const Accident accident = kAccidentDraws[random_.Below(std::size(kAccidentDraws))];
    Suffer(accident);
    if (accident != Accident::kDeleteStream && random_.Below(4) > 0) Work();
  }

 private:
  void Add(scenario::Action action) { steps_->push_back({"", std::move(action)}); }

  void Create() {
    last_ = 0;
    Add(stream_);
    for (const scenario::MakeConsumer& consumer : consumers_) Add(consumer);
  }

  void Publish(uint64_t count) {
    for (uint64_t i = 0; i < count; ++i) {
      const std::string payload = name_ + " job " + std::to_string(++published_);
      Add(scenario::Publish{name_ + (++last_ % 2 == 1 ? ".a" : ".b"), {payload}});
    }
  }

  void FinishTwoJobs() {
    const scenario::MakeConsumer& worker = consumers_.front();
    Add(scenario::Fetch{name_, worker.consumer, 2});
    Add(scenario::AckFetched{name_, worker.consumer, {1, worker.filters.empty() ? 2U : 3U}});
    if (stream_.retention != QueueKind::kLimits) steps_->back().label = kFinishedLabel + name_;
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

  const std::string name_;
  Random& random_;
  std::vector<scenario::Step>* steps_;
  std::vector<scenario::Step>& later_;
  scenario::MakeStream stream_;
  std::vector<scenario::MakeConsumer> consumers_;
  uint64_t last_ = 0;
  uint64_t published_ = 0;
};

// Returns the messages of the stream NAME in WANTED whose payloads SERVED lacks.
std::vector<uint64_t> LackingPayloads(const std::string& name, const Served& wanted,
                                      const Served& served) {
  std::set<std::string> payloads;
  if (const Stream* stream = served.Find(name)) {
    for (const auto& [sequence, message] : stream->messages) payloads.insert(message.payload);
  }
  std::vector<uint64_t> lacking;
  for (const auto& [sequence, message] : wanted.streams.at(name).messages) {
    if (!payloads.contains(message.payload) && message.expires_s == 0 && !message.is_unneeded)
      lacking.push_back(sequence);
  }
  return lacking;
}

std::string LackText(const std::string& name, const std::vector<uint64_t>& lacking) {
  return name + " lacks " + Counted(lacking.size(), "message") + " from sequence " +
         std::to_string(lacking.front()) + " on";
}

}  // namespace

AccidentSteps DrawAccidents(const generate::Release& release, uint64_t replicas, Random& random) {
  AccidentSteps steps;
  for (uint64_t number = 0; number < kAccidentStreams; ++number)
    AccidentWriter(kAccidentStream + std::to_string(number), release, replicas, random, steps)
        .Write();
  return steps;
}

bool HasAccidents(const std::vector<scenario::Step>& steps) {
  return std::ranges::any_of(steps, [](const scenario::Step& step) {
    const auto* made = scenario::As<scenario::MakeStream>(step.action);
    return made != nullptr && made->stream.starts_with(kAccidentStream);
  });
}

Served TakenByAccidents(const std::vector<scenario::Step>& steps, Served older,
                        const Served& today) {
  Served taken;
  for (auto& named : older.streams) {
    const std::string& name = named.first;
    Stream& stream = named.second;
    for (const scenario::Step& step : steps) {
      const auto* reply = scenario::As<scenario::AckFetched>(step.action);
      if (reply == nullptr || !step.label.starts_with(kFinishedLabel) ||
          !name.ends_with("/" + reply->stream))
        continue;
      for (const uint64_t sequence : reply->sequences) stream.messages.erase(sequence);
    }
    for (const uint64_t sequence : LackingPayloads(name, older, today))
      taken.streams[name].messages[sequence] = stream.messages.at(sequence);
  }
  return taken;
}

Disagreements JudgeAccidents(const Served& taken, const Rewritten& report, const Served& merged) {
  Disagreements found;
  for (const auto& [name, stream] : taken.streams) {
    const std::vector<uint64_t> lacking = LackingPayloads(name, taken, merged);
    if (!lacking.empty() && (report.exit_code == 0 || !report.named_streams.contains(name)))
      found.push_back({Disagreement::Kind::kFalseSafe, LackText(name, lacking) + ", unannounced"});
  }
  return found;
}

Disagreements JudgePresence(const Served& wanted, const Served& merged) {
  Disagreements found;
  for (const auto& [name, stream] : wanted.streams) {
    if (const auto lacking = LackingPayloads(name, wanted, merged); !lacking.empty())
      found.push_back({Disagreement::Kind::kWrongMessage, LackText(name, lacking)});
  }
  return found;
}

}  // namespace atrest::crosscheck
