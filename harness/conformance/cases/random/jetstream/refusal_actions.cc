// Requests that a server must refuse. The state of the draft stays as it is, so the model expects
// the same contents afterwards, also after a restart has replayed a Raft log.
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/cases/random/jetstream/actions.h"
#include "harness/conformance/cases/random/jetstream/known_defects.h"
#include "harness/scenario/jetstream/buckets.h"

namespace atrest::generate::history {
namespace {

using scenario::MakeStream;
using scenario::Publish;
using Requests = std::vector<scenario::Action>;

constexpr uint64_t kUnusedSequence = 1'000'000'000;

void AddRefusedMessages(Draft& draft, const StreamState& stream, Requests& requests) {
  const MakeStream config = scenario::Resolved(stream.config);
  if (stream.copies() || config.object_store || !MayRefuseMessage(draft)) return;
  const std::string subject = stream.Subject(draft.Between(1, draft.subjects));
  const Publish plain{subject, draft.Payloads("refused", 1, 0)};
  const auto with_header = [&](const char* name, const std::string& value) {
    Publish publish = plain;
    publish.headers[name] = value;
    return publish;
  };
  const Publish late = with_header("Nats-Expected-Last-Sequence", std::to_string(kUnusedSequence));
  requests.emplace_back(late);
  requests.emplace_back(
      with_header("Nats-Expected-Last-Subject-Sequence", std::to_string(kUnusedSequence)));
  requests.emplace_back(with_header("Nats-Expected-Stream", "ANOTHER"));
  if (MayExpectWrongId(draft, stream))
    requests.emplace_back(with_header("Nats-Expected-Last-Msg-Id", "the id of no message"));
  if (!config.allow_rollup && config.delete_marker_ms == 0 && draft.Has(Feature::kRollups))
    requests.emplace_back(with_header("Nats-Rollup", "all"));
  if (!config.allow_ttl && draft.Has(Feature::kMessageTtl))
    requests.emplace_back(with_header("Nats-TTL", "2h"));
  if (config.allow_atomic) {
    Publish batch = late;
    batch.batch = Publish::Batch::kCommit;
    batch.payloads = draft.Payloads("refused", 3, 0);
    requests.insert(requests.end(), 2, batch);
  }
  if (config.max_message_size != 0) {
    const Publish large{subject, draft.Payloads("refused", 1, config.max_message_size + 1)};
    requests.insert(requests.end(), 3, large);
  }
  // Where the server removes messages by itself, it may have made room.
  const bool is_exact = stream.is_tracked && !stream.is_approximate &&
                        config.retention == MakeStream::Retention::kLimits;
  const bool is_full = is_exact && !config.bucket && !stream.Accepts(plain, plain.payloads[0]) &&
                       (config.max_bytes == 0 || stream.bytes < config.max_bytes - 1000);
  if (config.sealed || config.allow_counters || is_full) requests.insert(requests.end(), 6, plain);
}

void AddRefusedRemovals(Draft& draft, const StreamState& stream, Requests& requests) {
  const MakeStream config = scenario::Resolved(stream.config);
  if (draft.Has(Feature::kDeletes) && MayDeleteBeyondEnd(draft, stream)) {
    const bool is_denied = (config.deny_delete || config.sealed) && !stream.messages.empty();
    const uint64_t sequence = is_denied ? draft.AnyIn(stream.messages).first : kUnusedSequence;
    requests.insert(requests.end(), is_denied ? 3 : 1,
                    scenario::RemoveMessages{config.stream, {sequence}});
  }
  if (draft.Has(Feature::kPurges) && (config.deny_purge || config.sealed))
    requests.insert(requests.end(), 4, scenario::Purge{config.stream});
}

// Each of them would also remove messages, if it were applied in part.
void AddRefusedChanges(Draft& draft, const StreamState& stream, Requests& requests) {
  if (stream.is_bucket_or_store()) return;
  MakeStream other = stream.config;
  other.max_messages = 1;
  other.description = draft.Text("refused description");
  if (draft.Has(Feature::kLimits) && !other.sealed) requests.emplace_back(other);
  if (!draft.Has(Feature::kUpdates)) return;
  if (other.sealed || other.deny_delete) {
    other.sealed = other.deny_delete = false;
  } else {
    other.memory = !other.memory;
  }
  requests.insert(requests.end(), 2, scenario::UpdateStream{other});
}

void AddOtherRefusals(Draft& draft, const StreamState& stream, Requests& requests) {
  if (!stream.consumers.empty()) {
    using AckPolicy = scenario::MakeConsumer::AckPolicy;
    scenario::MakeConsumer other = draft.AnyIn(stream.consumers).second.config;
    other.ack_policy = other.ack_policy == AckPolicy::kAll ? AckPolicy::kExplicit : AckPolicy::kAll;
    // A restart may have removed the others, and then the request would create them.
    if (!other.memory && !other.ephemeral && !stream.config.async_persist)
      requests.emplace_back(other);
  }
  for (const auto& [name, copy] : draft.backups) {
    if (copy.config.stream == stream.config.stream && MayRestore(draft))
      requests.emplace_back(scenario::RestoreStream{stream.config.stream, name});
  }
}

}  // namespace

void AskInVain(Draft& draft, StreamState& stream) {
  Requests requests;
  AddRefusedMessages(draft, stream, requests);
  AddRefusedRemovals(draft, stream, requests);
  AddRefusedChanges(draft, stream, requests);
  AddOtherRefusals(draft, stream, requests);
  if (!requests.empty()) draft.AddFor(stream, std::move(draft.AnyIn(requests)));
}

}  // namespace atrest::generate::history
