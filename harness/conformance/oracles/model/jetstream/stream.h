// What one stream of a correct JetStream server holds, given what its clients did, and whether an
// answer about it is right. Keys, starts and accounts are the business of model.h.
//
// A client's message has a known sequence. What the server writes by itself arrives at an unknown
// time, and mostly at an unknown sequence: copies from other streams, republished and scheduled
// messages, and delete markers. Such an arrival gets its place when a client sees it, or when an
// await_stream step shows that it has arrived.
//
// After a wrong answer the stream is taken to be as it was seen, so that a finding is not repeated.
// The implementation is in stream.cc (writes) and the files stream_*.cc.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <list>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/oracles/model/jetstream/admission.h"
#include "harness/conformance/oracles/model/jetstream/consumer.h"
#include "harness/conformance/oracles/model/jetstream/definitions.h"
#include "harness/conformance/oracles/model/jetstream/message_log.h"
#include "harness/conformance/oracles/model/jetstream/rules.h"
#include "harness/conformance/oracles/model/jetstream/stored.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/observation.h"
#include "harness/scenario/verdict/server_state.h"

namespace atrest::oracle {

// How a stream loses its server. In the last two cases, other nodes of a cluster go on.
enum class RunEnd { kStop, kKill, kHandover, kNodeKill };

class JetstreamStream {
 public:
  // NAME is what findings call it.
  JetstreamStream(const scenario::MakeStream& config, std::string name, const StepClock& now);

  const std::string& name() const { return name_; }
  const scenario::MakeStream& config() const { return config_; }  // With all that it implies.
  const MessageLog& log() const { return log_; }
  Definitions& definitions() { return definitions_; }
  int64_t created_ms() const { return created_ms_; }  // It tells streams of one name apart.
  bool Takes(const std::string& subject) const;
  // Whether the model knows each message that it holds or is about to hold, with its sequence.
  bool IsComplete() const { return arrivals_.empty() && !may_have_more_; }
  // Whether the server writes to it by itself.
  bool HasArrivals() const { return has_had_arrivals_ || !links_.empty(); }
  std::vector<StoredMessage> Stored() const;
  StoredStream StoredIn(const std::string& account) const;

  void set_server(const KnownServer& server) { server_ = server; }
  // Must be called before each step that concerns the stream.
  void Advance(const StepClock& now, bool is_encrypting);
  // It may hold messages that the model does not know. If it has limits, they may displace others.
  void AllowMore(bool may_displace = true);
  // A step failed in an unknown way, so any message that it selects may be gone as well.
  void DoubtAll(const std::string& pattern = "", uint64_t before = 0);

  // Writes. Those without a result follow a step that the server confirmed.

  // The messages that the stream republishes are appended to REPUBLISHED; an unknown subject is "".
  Objection Publish(const scenario::Publish& publish, const verdict::Published& seen,
                    std::vector<StreamMessage>& republished);
  // A finding about the sequence in an acknowledgement. It is held back because a read describes
  // the damage better.
  Objection TakeLateObjection() { return std::exchange(late_objection_, {}); }
  Objection Remove(const scenario::RemoveMessages& step, const std::string& error);
  Objection Purge(const scenario::Purge& step, const std::string& error);
  void Update(const scenario::MakeStream& config);
  // Turns it into its backup, and a backup into the restored stream.
  void BackUp(bool with_consumers);
  void Restore(std::string name, const StepClock& now, bool is_encrypting);
  void EndRun(RunEnd end);
  void BeginRun();
  // As JetstreamConsumer::DoubtWrites.
  void DoubtWrites();

  // Consumers.

  Objection MakeConsumer(const scenario::MakeConsumer& step, const std::string& error);
  Objection RemoveConsumer(const std::string& consumer, const std::string& error);
  Objection PauseConsumer(const scenario::PauseConsumer& step, const std::string& error);
  Objection ResetConsumer(const scenario::ResetConsumer& step, const std::string& error);
  void Reply(const scenario::AckFetched& step, const std::string& error);
  bool HasConsumer(const std::string& consumer) const { return consumers_.contains(consumer); }
  std::vector<std::string> ConsumerNames() const;
  bool HasForgotten(const std::string& consumer) const;
  // The replicas of a consumer; those of the stream if it is unknown.
  uint64_t ReplicasOf(const std::string& consumer) const;
  // Nothing is known of it any more.
  void ForgetConsumer(const std::string& consumer);
  // The same, but it still keeps the messages that no client has received.
  void ForgetPosition(const std::string& consumer);

  // Overlapping clients.
  bool HasSizeLimit() const;
  // These messages are removed at unknown moments, so they may or may not count against a limit.
  void SetFleeting(std::set<uint64_t> sequences);
  // A client has deleted it, so no limit has, although one would have done so later.
  void NoteDeleted(uint64_t sequence);
  // A kill has left open whether these messages are stored, and under which sequences.
  void AllowUnanswered(const scenario::Publish& publish);
  // Follows deliveries that were made and acknowledged at any moments of the present step.
  Objection JudgeConsumed(const std::string& consumer,
                          const std::vector<verdict::Delivery>& deliveries);

  // Arrivals.

  // The names of the streams that it copies from.
  std::vector<std::string> Origins() const;
  // Takes note of what the origin with this index holds now; null if it does not exist.
  void Pull(size_t link, const JetstreamStream* origin);
  // Another stream copies from this one, and thereby acts as its consumer with this filter.
  void NoteCopier(const std::string& filter);
  bool is_copied() const { return !copied_filters_.empty(); }
  // How many messages the stream holds once its background work is done, if that is known.
  std::optional<uint64_t> EventualCount() const;
  void ReceiveRepublished(StreamMessage message, const std::string& origin);
  // Doubts what the arrivals may have displaced. Must be called before the log is relied on.
  void MakeRoomForArrivals();
  // Returns no result if the step failed and the model cannot tell whether it had to succeed.
  std::optional<Objection> Await(const scenario::AwaitStream& step, const std::string& error);

  // Reads. SEEN has no error, except for an object.

  Objection JudgeRead(const scenario::Read& read, const verdict::Read& seen);
  Objection JudgeFetch(const scenario::Fetch& fetch, const verdict::Read& seen);
  Objection JudgeLookUp(const scenario::LookUp& step, const verdict::Read& seen);
  Objection JudgeListing(const scenario::ListStream& step, const verdict::Read& seen) const;
  Objection JudgeObject(const scenario::GetObject& get, const verdict::Read& seen) const;

  // Numbers.

  // A step may have changed the messages.
  void NoteChange(const StepClock& now);
  // READING has no error. It is also compared with the previous one, unless there was a change.
  std::vector<Objection> JudgeState(verdict::StreamReading reading);
  std::vector<Objection> JudgeProbes(verdict::StreamReading reading) const;
  // These must be called before JudgeFetch and JudgeLookUp.
  std::vector<Objection> JudgeNumbers(const scenario::Fetch& fetch,
                                      const verdict::Read& seen) const;
  std::vector<Objection> JudgeNumbers(const scenario::LookUp& step,
                                      const verdict::Read& seen) const;

  // Measures the harm to these messages. Returned ones get an impact for each kind of removal.
  std::vector<verdict::Impact> ImpactsOf(verdict::Effect effect,
                                         std::vector<uint64_t> sequences = {}) const;
  // The same for the deliveries at the sequences `wrong`, which are repeated or altered.
  verdict::Impact ImpactOfWrong(const std::vector<verdict::Delivery>& deliveries,
                                std::vector<uint64_t> wrong) const;

 private:
  struct Link {
    scenario::StreamSource source;
    int64_t since_ms = 0;           // What the origin had removed by then is not copied.
    int64_t origin_created_ms = 0;  // 0 until the origin was looked at.
    uint64_t next = 1;              // The first of the origin's sequences that was not looked at.
    uint64_t copied = 0;            // The last one that is known to have arrived.
    uint64_t repeat_from = 0;       // From here to `copied`, messages may be copied again.
    bool is_opaque = false;         // The model cannot tell what comes through it.
    bool is_removed = false;        // An update has taken it out of the configuration.
  };
  struct Arrival {
    enum class Kind { kCopy, kRepublished, kScheduled, kMarker, kUnanswered };
    Kind kind = Kind::kCopy;
    StreamMessage message;
    std::string origin = {};    // The stream that it comes from, if it is another.
    uint64_t replaces = 0;      // The schedule or the expired message, which goes when this comes.
    bool is_expected = true;    // Otherwise it may never come.
    bool has_arrived = false;   // If it comes at all.
    bool is_disturbed = false;  // It may have been removed since it came.
    bool repeats = false;       // It may come any number of times.
  };
  using Arrivals = std::list<Arrival>;
  struct MessageId {
    uint64_t sequence = 0;  // 0 if it is unknown.
    StepClock stored;
  };

  // stream.cc
  StreamMessage MessageOf(const scenario::Publish& publish, const std::string& subject) const;
  AdmissionState StateFor(const StreamMessage& message) const;
  Objection Accept(StreamMessage message, uint64_t acked_sequence);
  Objection AcceptDuplicate(const StreamMessage& message, uint64_t acked_sequence) const;
  Objection JudgeRefusal(const scenario::Publish& publish, const StreamMessage& message,
                         const std::string& error);
  uint64_t SequenceFor(uint64_t acked_sequence);
  void Increment(StreamMessage& message) const;
  void Store(uint64_t sequence, StreamMessage message);
  void ApplyRollup(uint64_t sequence, const StreamMessage& message);
  void SetLimits();
  void LoseUnflushed();
  // Some messages must be there only by a rule that a later suite has added. Their loss belongs to
  // that rule's check, on which lists of known defects depend. The others have Check::kNone.
  verdict::Check CheckThatKeeps(uint64_t sequence) const;
  void KeepBy(verdict::Check check, const std::string& pattern = "");

  // stream_arrivals.cc
  void LinkOrigins();
  void Copy(size_t link, uint64_t sequence, const StreamMessage& original, bool is_expected);
  void Rewind();
  void Expect(Arrival arrival);
  void ExpectFollowers(uint64_t sequence);
  void ExpectMarker(uint64_t sequence, bool is_expected);
  void ExpectScheduled(uint64_t sequence, const std::string& schedule);
  void Republish(const StreamMessage& message, std::vector<StreamMessage>& republished) const;
  void Disturb(const std::string& pattern);
  void NoteArrived(const Arrival& arrival);
  void Settle(uint64_t last_sequence);
  void SettleMirror(uint64_t last_sequence);
  bool IsShortLived(const StreamMessage& message) const;
  uint64_t EventualLast() const;
  bool MustReach(const scenario::AwaitStream& step) const;

  // stream_consumers.cc
  bool IsWanted(uint64_t sequence, const std::string& subject) const;
  bool IsWantedOnlyByUnplaced(uint64_t sequence) const;
  bool IsDeadLetter(uint64_t sequence) const;
  void Release(uint64_t sequence, bool is_new);
  bool IsCopied(uint64_t sequence) const;
  void DoubtIfUnwanted(uint64_t sequence);
  void ReleaseAll();
  void DoubtLeaving();
  bool InterruptConsumers(RunEnd end);

  // stream_impacts.cc
  void MeasureMessages(verdict::Impact& impact) const;
  void MeasureCauses(verdict::Impact& impact) const;

  // stream_numbers.cc
  bool IsAtRest() const;
  std::vector<uint64_t> Matching(const std::vector<std::string>& filters) const;
  std::vector<Objection> JudgeSequences(const verdict::StreamReading& reading) const;
  void JudgeCounters(const verdict::StreamReading& reading, const NumberCheck& check) const;

  // stream_reads.cc
  std::string NameOf(uint64_t sequence) const;
  std::string Listed(const std::string& what, const std::vector<uint64_t>& sequences) const;
  void PlaceArrivals(const std::vector<verdict::Delivery>& deliveries);
  Objection JudgeDeliveries(const std::vector<verdict::Delivery>& deliveries) const;
  Objection JudgeArrivals();
  Objection JudgeGone(const std::vector<verdict::Delivery>& deliveries) const;
  void Adopt(const verdict::Delivery& delivery);
  Objection AboutLoss(const std::vector<uint64_t>& lost, verdict::Effect effect) const;
  Objection About(const char* symptom, const char* what, verdict::Effect effect,
                  const std::vector<uint64_t>& sequences) const;
  Objection AboutMissing(const char* symptom, verdict::Effect effect,
                         const std::vector<uint64_t>& sequences) const;
  std::vector<uint64_t> MissedBy(const scenario::LookUp& step, const verdict::Read& seen) const;

  std::string name_;
  scenario::MakeStream config_;
  KnownServer server_;
  int64_t created_ms_ = 0;
  int64_t run_began_ms_ = 0;
  StepClock now_;
  bool is_encrypting_ = false;
  int64_t flushed_ms_ = 0;  // When it was last stopped in order.

  MessageLog log_;
  std::vector<MessageLog::Limits> former_limits_;  // As they were before each update.
  uint64_t last_ = 0;                              // Its last sequence is at least this,
  bool is_last_exact_ = true;                      // and only the arrivals can have raised it.
  bool may_reuse_sequences_ = false;
  bool may_have_more_ = false;  // Until it is read in full.
  bool is_opaque_ = false;      // It may have more at any time.
  std::map<std::string, MessageId> message_ids_;
  int64_t duplicate_window_ms_ = INT64_MAX;  // The shortest that it has had.
  Objection late_objection_;
  Definitions definitions_;
  std::set<uint64_t> fleeting_;
  std::map<uint64_t, verdict::Check> kept_by_;  // For CheckThatKeeps.

  std::map<std::string, JetstreamConsumer> consumers_;
  std::map<std::string, bool> former_consumers_;  // True if it was removed, false if forgotten.
  std::map<std::string, JetstreamConsumer> unplaced_;  // Only their interest is known.
  bool has_unknown_consumers_ = false;
  // Other streams acknowledge the messages that match these at unknown times.
  std::vector<std::string> copied_filters_;

  int64_t changed_ms_ = 0;
  std::optional<verdict::StreamCounters> counters_;  // As they were read at rest since then.

  std::vector<Link> links_;
  Arrivals arrivals_;
  bool has_had_arrivals_ = false;
};

}  // namespace atrest::oracle
