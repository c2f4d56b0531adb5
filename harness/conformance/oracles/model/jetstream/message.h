// One message of a JetStream stream as the model knows it, and how it is compared with a delivery.
// Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/conformance/oracles/model/jetstream/clock.h"
#include "harness/scenario/verdict/impact.h"
#include "harness/scenario/verdict/observation.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::oracle {

using verdict::Bound;
using MessageHeaders = std::map<std::string, std::string>;

// What is wrong with an answer. The text is empty if nothing is.
struct Objection {
  std::string text = {};
  verdict::Check check = verdict::Check::kStreamRules;
  const char* symptom = "";                   // As in verdict::Finding.
  std::vector<verdict::Impact> impacts = {};  // The model fills in their stream and consumer.
  std::string evidence = {};                  // If it is not the error of the current step.
  uint64_t count = 0;                         // As in verdict::Finding.

  explicit operator bool() const { return !text.empty(); }
};

// Objections that concern a whole stream or consumer. The symptom and the details follow its name.
inline Objection AboutStream(const std::string& name, const char* symptom,
                             const std::string& details = "",
                             verdict::Check check = verdict::Check::kStreamRules) {
  return {"the stream " + name + ' ' + symptom + details, check, symptom};
}
inline Objection AboutConsumer(const std::string& name, const std::string& stream,
                               const char* symptom, const std::string& details = "",
                               verdict::Check check = verdict::Check::kStreamRules) {
  return {"the consumer " + name + " of " + stream + ' ' + symptom + details, check, symptom};
}

enum class Presence {
  kPresent,
  // A limit that removes the oldest messages first may have removed it. So it is still there if any
  // older message is.
  kAtLimit,
  kDoubtful,  // It may or may not be there.
  kLeaving,   // The server removes it soon, and before a clean stop at the latest.
  kGone,
};

enum class Removal {
  kUnknown,
  kDeleted,
  kErased,
  kPurged,
  kAcknowledged,
  kRollup,
  kMessageLimit,
  kByteLimit,
  kSubjectLimit,
  kExpired,
  kNoInterest,
  kScheduleFired,
};

// Where a message lies whose record has a known size.
enum class RecordKind { kUnknown, kFile, kMemory };

struct StreamMessage {
  static constexpr int64_t kNeverExpires = -1;
  static constexpr int kNoLink = -1;

  std::string subject;
  std::string payload;
  MessageHeaders headers = {};
  // The server may have added, changed or removed headers that begin with "Nats-".
  bool has_server_headers = false;
  bool is_payload_known = true;  // False for a counter whose previous value is in doubt.
  int64_t ttl_ms = 0;            // 0 if it has no TTL of its own.
  StepClock stored = {};
  bool is_encrypted = false;
  // For a copy: the index of the mirror or source that it came through, and its sequence there.
  int link = kNoLink;
  uint64_t origin_sequence = 0;

  Presence presence = Presence::kPresent;
  Removal removal = Removal::kUnknown;  // Why it is gone, or may be.
  bool is_removal_recorded = false;     // The files must mark it as deleted.
  bool may_expire = false;              // It stays in doubt when a client sees it, because of time,
  bool is_unstable = false;             // or because the server may yet act on something earlier.
  int64_t changed_ms = 0;               // StepClock::allowed_ms when `presence` was last set.
  RecordKind record = RecordKind::kUnknown;

  // Bounds for what it counts against a limit on bytes. They are equal if `record` is known.
  uint64_t MinSize() const;
  uint64_t MaxSize() const;
};

// The value of a header, or null.
const std::string* FindHeader(const MessageHeaders& headers, const std::string& name);
bool IsServerHeader(const std::string& name);
// The headers as they are sent and stored; empty if there are none.
std::string HeaderBlock(const MessageHeaders& headers);

// A value of Nats-TTL, or a duration such as "1h30m", in milliseconds. There is no result for a
// value that is not understood.
std::optional<int64_t> ParseDurationMs(const std::string& text);

// How the headers of DELIVERY differ from those of MESSAGE; empty if they do not.
std::string HeaderDifference(const StreamMessage& message, const verdict::Delivery& delivery);

// A clause that says why a message should be gone; empty if a client removed it itself.
std::string RemovalClause(Removal removal);

}  // namespace atrest::oracle
