// Judges what clients read and fetch from a stream.
#include <algorithm>
#include <cstdlib>
#include <deque>

#include "harness/conformance/oracles/model/finding.h"
#include "harness/conformance/oracles/model/jetstream/state_rules.h"
#include "harness/conformance/oracles/model/jetstream/stream.h"
#include "harness/scenario/jetstream/buckets.h"
#include "harness/scenario/verdict/identity.h"

namespace atrest::oracle {
namespace {

using verdict::Effect;

Objection AboutContents(const char* symptom, std::string text) {
  return {.text = std::move(text), .check = verdict::Check::kStreams, .symptom = symptom};
}

bool IsGraver(const Objection& one, const Objection& other) {
  return verdict::IsGraver({.impacts = one.impacts}, {.impacts = other.impacts});
}

// The gravest also gets the impacts of the others, so that a known defect cannot hide them. It
// waits for the end of the scenario only if all of them would.
Objection GravestOf(std::initializer_list<Objection> objections) {
  const Objection* first = nullptr;
  for (const Objection& objection : objections) {
    if (objection && (first == nullptr || IsGraver(objection, *first))) first = &objection;
  }
  if (first == nullptr) return {};
  Objection all = *first;
  if (all.impacts.empty()) all.impacts.emplace_back();
  for (const Objection& other : objections) {
    if (!other || &other == first) continue;
    all.impacts.insert(all.impacts.end(), other.impacts.begin(), other.impacts.end());
    // What is listed later may only follow from it.
    if (other.impacts.empty() && &other < first) all.impacts.emplace_back();
    if (IsHeldToEnd(all.check) && !IsHeldToEnd(other.check)) all.check = other.check;
  }
  return all;
}

// The number of chunks that the description of an object names.
uint64_t ChunkCountIn(const std::string& description) {
  const std::string member = R"("chunks":)";
  const size_t at = description.find(member);
  if (at == std::string::npos) return UINT64_MAX;
  return std::strtoull(description.c_str() + at + member.size(), nullptr, 10);
}

}  // namespace

std::string JetstreamStream::NameOf(uint64_t sequence) const {
  return name_ + ":" + std::to_string(sequence);
}

std::string JetstreamStream::Listed(const std::string& what,
                                    const std::vector<uint64_t>& sequences) const {
  if (sequences.empty()) return "";
  std::string text = what + ": " + NameOf(sequences.front());
  if (const StreamMessage* message = log_.Find(sequences.front()))
    text += ", " + Show(message->payload) + " on " + message->subject;
  if (sequences.size() > 1) text += ", and " + std::to_string(sequences.size() - 1) + " more";
  return text;
}

Objection JetstreamStream::About(const char* symptom, const char* what, Effect effect,
                                 const std::vector<uint64_t>& sequences) const {
  Objection objection = AboutContents(symptom, Listed(what, sequences));
  if (objection) objection.impacts = ImpactsOf(effect, sequences);
  return objection;
}

Objection JetstreamStream::AboutMissing(const char* symptom, Effect effect,
                                        const std::vector<uint64_t>& sequences) const {
  std::map<verdict::Check, std::vector<uint64_t>> by_check;
  for (const uint64_t sequence : sequences) by_check[CheckThatKeeps(sequence)].push_back(sequence);
  Objection all;
  for (const auto& [check, missing] : by_check) {
    Objection part = About(symptom, symptom, effect, missing);
    if (check != verdict::Check::kNone) part.check = check;
    all = GravestOf({all, part});
  }
  return all;
}

// Gives each delivery with an unknown sequence to an arrival that has its contents, if any.
void JetstreamStream::PlaceArrivals(const std::vector<verdict::Delivery>& deliveries) {
  if (arrivals_.empty()) return;
  const auto key_of = [&](uint64_t sequence, const std::string& subject,
                          const std::string& payload) {
    return config_.mirror ? std::to_string(sequence) : subject + ' ' + payload;
  };
  std::map<std::string, std::deque<Arrivals::iterator>> candidates;
  for (const bool is_expected : {true, false}) {
    for (auto arrival = arrivals_.begin(); arrival != arrivals_.end(); ++arrival) {
      const StreamMessage& message = arrival->message;
      if (!message.is_payload_known) may_have_more_ = true;
      if (arrival->is_expected == is_expected)
        candidates[key_of(message.origin_sequence, message.subject, message.payload)].push_back(
            arrival);
    }
  }
  for (const verdict::Delivery& delivery : deliveries) {
    auto& matches = candidates[key_of(delivery.sequence, delivery.subject, delivery.payload)];
    if (matches.empty() || log_.Find(delivery.sequence) != nullptr) continue;
    auto match = std::ranges::find_if(matches, [&](const Arrivals::iterator& arrival) {
      return HeaderDifference(arrival->message, delivery).empty();
    });
    if (match == matches.end()) match = matches.begin();
    const Arrivals::iterator arrival = *match;
    NoteArrived(*arrival);
    StreamMessage message = arrival->message;
    message.stored.waited_ms = now_.waited_ms;
    log_.Put(delivery.sequence, std::move(message));
    DoubtIfUnwanted(delivery.sequence);
    is_last_exact_ = is_last_exact_ && delivery.sequence == last_ + 1;
    last_ = std::max(last_, delivery.sequence);
    if (arrival->repeats) continue;
    matches.erase(match);
    arrivals_.erase(arrival);
  }
}

Objection JetstreamStream::JudgeDeliveries(const std::vector<verdict::Delivery>& deliveries) const {
  Objection about_headers{.symptom = "not as published", .impacts = {{Effect::kMessagesAltered}}};
  Objection first;
  std::vector<uint64_t> wrong;
  for (const verdict::Delivery& delivery : deliveries) {
    const StreamMessage* message = log_.Find(delivery.sequence);
    const auto came = [&] {
      return NameOf(delivery.sequence) + " came as " + Show(delivery.payload) + " on " +
             delivery.subject;
    };
    if (message == nullptr && may_have_more_) continue;
    if (message == nullptr || message->subject != delivery.subject ||
        (message->is_payload_known && message->payload != delivery.payload)) {
      wrong.push_back(delivery.sequence);
      if (first) continue;
      first = message == nullptr
                  ? AboutContents("published by nobody", "published by nobody: " + came())
                  : AboutContents("not as published", "not as published: " + came() + ", and was " +
                                                          Show(message->payload) + " on " +
                                                          message->subject);
      continue;
    }
    const std::string difference = HeaderDifference(*message, delivery);
    if (difference.empty()) continue;
    about_headers.impacts.front().sequences.push_back(delivery.sequence);
    about_headers.symptom = "other headers";
    if (!about_headers)
      about_headers.text = "not as published: " + NameOf(delivery.sequence) + " " + difference;
  }
  if (first) first.impacts = {ImpactOfWrong(deliveries, wrong)};
  return GravestOf({first, about_headers});
}

Objection JetstreamStream::JudgeGone(const std::vector<verdict::Delivery>& deliveries) const {
  std::vector<uint64_t> back;
  for (const verdict::Delivery& delivery : deliveries) {
    const StreamMessage* message = log_.Find(delivery.sequence);
    if (message != nullptr && message->presence == Presence::kGone)
      back.push_back(delivery.sequence);
  }
  if (back.empty()) return {};
  const std::string clause = RemovalClause(log_.Find(back.front())->removal);
  return {.text = Listed("removed and back", back) + clause,
          .check = clause.empty() ? verdict::Check::kStreams : verdict::Check::kStreamRules,
          .symptom = "removed and back",
          .impacts = ImpactsOf(Effect::kMessagesBack, back)};
}

// After a read of the whole stream, no arrival that has come can still be without a place.
Objection JetstreamStream::JudgeArrivals() {
  Objection objection;
  size_t missing = 0;
  for (const Arrival& arrival : arrivals_) {
    const StreamMessage& message = arrival.message;
    const int64_t lifetime_ms = log_.LifetimeMs(message);
    const bool may_be_gone = arrival.is_disturbed || !message.is_payload_known ||
                             config_.retention != scenario::MakeStream::Retention::kLimits ||
                             (lifetime_ms != 0 && now_.MayHavePassed(lifetime_ms, message.stored));
    if (!arrival.has_arrived || may_be_gone || ++missing > 1) continue;
    const std::string what = arrival.kind == Arrival::Kind::kMarker ? "the delete marker"
                             : arrival.kind == Arrival::Kind::kScheduled
                                 ? "the scheduled message"
                                 : "the copy from " + arrival.origin;
    objection = AboutStream(name_, "lacks",
                            ' ' + what + ": " + Show(message.payload) + " on " + message.subject);
    if (arrival.kind == Arrival::Kind::kCopy)
      objection.impacts = {{Effect::kMessagesLost, name_, "", {}, {Bound::kCopies}}};
  }
  objection.count = missing;
  if (missing > 1) objection.text += ", and " + std::to_string(missing - 1) + " more";
  if (std::erase_if(arrivals_, [](const Arrival& arrival) { return arrival.has_arrived; }) != 0)
    is_last_exact_ = false;
  return objection;
}

void JetstreamStream::Adopt(const verdict::Delivery& delivery) {
  if (!IsDeadLetter(delivery.sequence)) kept_by_.erase(delivery.sequence);
  const StreamMessage* known = log_.Find(delivery.sequence);
  const bool is_settled = known != nullptr && known->presence == Presence::kPresent &&
                          !known->has_server_headers && known->payload == delivery.payload &&
                          known->subject == delivery.subject && known->headers == delivery.headers;
  if (is_settled) return;
  StreamMessage message = known != nullptr ? *known : StreamMessage();
  message.subject = delivery.subject;
  message.payload = delivery.payload;
  message.headers = delivery.headers;
  message.has_server_headers = message.is_removal_recorded = false;
  message.is_payload_known = true;
  if (known == nullptr) {
    // Nothing is known of its age, or of what the server means to do with it.
    message.stored = {now_.waited_ms, created_ms_};
    message.is_unstable = is_opaque_ || std::ranges::any_of(delivery.headers, [](const auto& it) {
                            return it.first == "Nats-TTL" || it.first == "Nats-Schedule";
                          });
    message.presence = Presence::kDoubtful;
    is_last_exact_ = false;
  }
  const bool stays_in_doubt =
      message.presence == Presence::kLeaving ||
      (message.presence != Presence::kGone && (message.may_expire || message.is_unstable));
  if (!stays_in_doubt) {
    message.presence = Presence::kPresent;
    message.removal = Removal::kUnknown;
  }
  log_.Put(delivery.sequence, std::move(message));
  if (known == nullptr) DoubtIfUnwanted(delivery.sequence);
  last_ = std::max(last_, delivery.sequence);
}

Objection JetstreamStream::AboutLoss(const std::vector<uint64_t>& lost, Effect effect) const {
  const bool is_copy = !lost.empty() && log_.Find(lost.front())->link != StreamMessage::kNoLink;
  const char* const symptom = is_copy ? "copied and lost" : "acked and lost";
  return AboutMissing(symptom, effect, lost);
}

Objection JetstreamStream::JudgeRead(const scenario::Read& read, const verdict::Read& seen) {
  using From = scenario::From;
  const std::vector<verdict::Delivery>& deliveries = seen.deliveries;
  const bool was_complete = IsComplete();
  PlaceArrivals(deliveries);
  uint64_t from = read.from == From::kSequence ? read.sequence : 1;
  if (read.from == From::kLast || read.from == From::kNew)
    from = read.from == From::kLast && IsComplete() && is_last_exact_ ? last_ : UINT64_MAX;
  const bool is_cut = deliveries.size() >= read.max;
  const uint64_t to = !is_cut ? UINT64_MAX : deliveries.empty() ? 0 : deliveries.back().sequence;
  MessageLog::Sequences delivered;
  Objection disorder;
  for (const verdict::Delivery& delivery : deliveries) {
    if (!disorder && !delivered.empty() && delivery.sequence <= *delivered.rbegin()) {
      disorder = AboutContents("out of order", "out of order: " + NameOf(delivery.sequence) +
                                                   " came after " + NameOf(*delivered.rbegin()));
    }
    delivered.insert(delivery.sequence);
  }
  std::vector<uint64_t> absent;
  std::vector<uint64_t> lost;
  for (auto at = log_.live().lower_bound(from); at != log_.live().end() && *at <= to; ++at) {
    if (delivered.contains(*at)) continue;
    absent.push_back(*at);
    if (log_.IsPresent(*at)) lost.push_back(*at);
  }
  const bool is_whole = from <= 1 && !is_cut;
  const Objection loss = AboutLoss(lost, Effect::kMessagesLost);
  Objection objection = GravestOf({loss, JudgeGone(deliveries), JudgeDeliveries(deliveries),
                                   disorder, is_whole ? JudgeArrivals() : Objection()});
  for (const uint64_t sequence : absent)
    log_.Set(sequence, Presence::kGone, log_.Find(sequence)->removal);
  for (const verdict::Delivery& delivery : deliveries) Adopt(delivery);
  if (is_whole && !is_opaque_) may_have_more_ = false;
  // What arrived during the read may have displaced what the read had already seen.
  if (!was_complete) log_.EnforceAllLimits();
  return objection;
}

// Returns the messages that the lookup had to find and did not, in ascending order.
std::vector<uint64_t> JetstreamStream::MissedBy(const scenario::LookUp& step,
                                                const verdict::Read& seen) const {
  using Find = scenario::LookUp::Find;
  // The messages of a batch may have one time, and a message that leaves may end the answer early.
  const bool has_equal_times = config_.allow_atomic || config_.allow_fast_batches || HasArrivals();
  const bool is_at_rest = IsComplete() && log_.at_least().count == log_.at_most().count;
  if (step.find == Find::kLastPerSubject && (!is_at_rest || (step.by_time && has_equal_times)))
    return {};
  // For the filter ">", a server tries only its last sequence, whose message may be gone.
  const bool is_for_all = step.filters.empty() || step.filters.front() == ">";
  if (step.find == Find::kLast && is_for_all &&
      !(IsComplete() && is_last_exact_ && log_.IsPresent(last_)))
    return {};
  const auto group_of = [&](const std::string& subject) {
    return step.find == Find::kLastPerSubject ? subject : std::string();
  };
  MessageLog::Sequences delivered;
  std::map<std::string, uint64_t> newest;
  for (const verdict::Delivery& delivery : seen.deliveries) {
    delivered.insert(delivery.sequence);
    newest[group_of(delivery.subject)] = delivery.sequence;
  }
  const bool is_cut = seen.deliveries.size() >= step.max;
  std::vector<uint64_t> missed;
  for (auto at = log_.live().rbegin(); at != log_.live().rend(); ++at) {
    const std::string& subject = log_.Find(*at)->subject;
    if (!log_.IsPresent(*at) || !MatchesAny(step.filters, subject) || *at < step.start_sequence ||
        (step.before != 0 && *at >= step.before) || delivered.contains(*at))
      continue;
    uint64_t& last = newest[group_of(subject)];
    if (step.find == Find::kNext ? !is_cut || *at < last : *at > last) missed.push_back(*at);
    if (step.find != Find::kNext) last = std::max(last, *at);
  }
  std::ranges::reverse(missed);
  return missed;
}

Objection JetstreamStream::JudgeLookUp(const scenario::LookUp& step, const verdict::Read& seen) {
  const bool was_complete = IsComplete();
  PlaceArrivals(seen.deliveries);
  std::vector<uint64_t> unwanted;
  for (const verdict::Delivery& delivery : seen.deliveries) {
    const bool is_outside = delivery.sequence < step.start_sequence ||
                            (step.before != 0 && delivery.sequence >= step.before);
    if (!MatchesAny(step.filters, delivery.subject) || (is_outside && !step.by_time))
      unwanted.push_back(delivery.sequence);
  }
  // Only the search may be at fault, so the messages stay owed until a read decides.
  Objection missed = AboutLoss(MissedBy(step, seen), Effect::kMessagesNotFound);
  if (missed && step.before > last_ + 1) missed.impacts.front().bounds.insert(Bound::kBeyondEnd);
  Objection objection = GravestOf({missed,
                                   JudgeGone(seen.deliveries),
                                   JudgeDeliveries(seen.deliveries),
                                   {.text = Listed("found but not asked for", unwanted),
                                    .symptom = "found but not asked for"}});
  for (const verdict::Delivery& delivery : seen.deliveries) Adopt(delivery);
  if (!was_complete) log_.EnforceAllLimits();
  return objection;
}

Objection JetstreamStream::JudgeListing(const scenario::ListStream& step,
                                        const verdict::Read& seen) const {
  struct Count {
    uint64_t listed = 0;
    uint64_t at_least = 0;
    uint64_t at_most = 0;
  };
  std::map<std::string, Count> counts;
  std::vector<uint64_t> lost;
  for (const verdict::Delivery& entry : seen.deliveries) {
    if (entry.sequence == 0)
      counts[entry.subject].listed = std::strtoull(entry.payload.c_str(), nullptr, 10);
    if (log_.IsPresent(entry.sequence)) lost.push_back(entry.sequence);
  }
  if (!lost.empty()) return AboutLoss(lost, Effect::kMessagesNotFound);
  for (const uint64_t sequence : log_.Select(step.subject)) {
    Count& count = counts[log_.Find(sequence)->subject];
    count.at_least += log_.IsPresent(sequence) ? 1 : 0;
    ++count.at_most;
  }
  for (const auto& [subject, count] : counts) {
    const bool is_low = count.listed < count.at_least;
    if (!is_low && (count.listed <= count.at_most || !IsComplete())) continue;
    const char* const symptom = is_low ? "too few messages listed" : "too many messages listed";
    return {.text = std::string(symptom) + ": " + name_ + " has " + std::to_string(count.listed) +
                    " on " + subject + (is_low ? ", and must have " : ", and may have ") +
                    std::to_string(is_low ? count.at_least : count.at_most),
            .symptom = symptom,
            .impacts = {{is_low ? Effect::kMessagesNotFound : Effect::kMessagesBack}}};
  }
  return {};
}

Objection JetstreamStream::JudgeFetch(const scenario::Fetch& fetch, const verdict::Read& seen) {
  PlaceArrivals(seen.deliveries);
  const auto consumer = consumers_.find(fetch.consumer);
  JetstreamConsumer::Faults faults;
  if (consumer != consumers_.end())
    faults = consumer->second.Fetch(seen.deliveries, fetch.max, log_, now_);
  const auto former = former_consumers_.find(fetch.consumer);
  Objection revived;
  if (former != former_consumers_.end() && former->second) {
    revived = AboutConsumer(fetch.consumer, name_, "was deleted and is back");
    ForgetConsumer(fetch.consumer);
  }
  Objection other{.text = Listed(faults.other.what, faults.other.sequences),
                  .symptom = faults.other.what};
  if (!faults.skipped.empty())
    other.impacts = ImpactsOf(Effect::kMessagesUndelivered, faults.skipped);
  Objection missing = AboutMissing("not handed out", Effect::kMessagesUndelivered, faults.missing);
  for (verdict::Impact& impact : missing.impacts) {
    if (faults.were_delivered) impact.bounds.insert(Bound::kUnacknowledged);
  }
  Objection objection = GravestOf({About("acked and handed out", "acked and handed out again",
                                         Effect::kConsumerRewound, faults.acknowledged),
                                   JudgeGone(seen.deliveries), missing,
                                   JudgeDeliveries(seen.deliveries), revived, other});
  if (!objection) {
    objection = About("acked and handed out", "acked and handed out again",
                      Effect::kConsumerRewound, faults.stored);
    objection.check = verdict::Check::kSettledAcks;
  }
  // A delivery may be a consumer's last, and without acknowledgements it always is.
  for (const verdict::Delivery& delivery : seen.deliveries) {
    if (consumer != consumers_.end()) {
      Release(delivery.sequence, /*is_new=*/false);
    } else if (config_.retention == scenario::MakeStream::Retention::kInterest) {
      log_.Doubt(delivery.sequence, /*is_unstable=*/true);
    }
  }
  return objection;
}

Objection JetstreamStream::JudgeObject(const scenario::GetObject& get,
                                       const verdict::Read& seen) const {
  const auto& descriptions = log_.LiveOn(scenario::MetaSubject(get.stream, get.object));
  const auto& chunks = log_.LiveOn(scenario::ChunkSubject(get.stream, get.object));
  const std::string what = "the object " + Show(get.object) + " of " + name_;
  if (!IsComplete() || (!descriptions.empty() && !log_.IsPresent(*descriptions.rbegin())))
    return {};
  const std::string description =
      descriptions.empty() ? "" : log_.Find(*descriptions.rbegin())->payload;
  if (description.empty() || description.contains(R"("deleted":true)")) {
    if (seen.error == scenario::kNoSuchObject) return {};
    if (!seen.error.empty())
      return {.text = what + " cannot be looked up: " + seen.error,
              .symptom = "no lookup of object"};
    return {.text = what + " is there although it was deleted or never stored",
            .symptom = "object is back"};
  }
  std::string data;
  for (const uint64_t sequence : chunks) {
    if (!log_.IsPresent(sequence)) return {};
    data += log_.Find(sequence)->payload;
  }
  if (chunks.size() != ChunkCountIn(description)) return {};  // A client has removed some.
  if (!seen.error.empty() || seen.deliveries.empty())
    return {.text = what + " is lost: " + seen.error,
            .symptom = "object is lost",
            .impacts = ImpactsOf(Effect::kMessagesNotFound, {chunks.begin(), chunks.end()})};
  const std::string& payload = seen.deliveries.front().payload;
  if (payload == data) return {};
  const auto at = std::ranges::mismatch(payload, data).in1 - payload.begin();
  return {.text = what + " is not as it was stored: it has " + std::to_string(payload.size()) +
                  " of " + std::to_string(data.size()) + " bytes, and differs from byte " +
                  std::to_string(at),
          .symptom = "object is altered",
          .evidence = std::to_string(payload.size()) + " bytes"};
}

}  // namespace atrest::oracle
