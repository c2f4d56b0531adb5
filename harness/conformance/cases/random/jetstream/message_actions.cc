// Actions that publish, remove and read messages, keys and objects.
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/cases/random/jetstream/actions.h"
#include "harness/conformance/cases/random/jetstream/known_defects.h"

namespace atrest::generate::history {
namespace {

using scenario::Publish;

constexpr uint64_t kBurstBytesMax = 150'000;
constexpr uint64_t kBatchMessagesMax = 500;
constexpr uint64_t kLargeStreamBytesMax = 5'000'000;
constexpr uint64_t kObjectsPerStore = 4;
constexpr uint64_t kDeletesMax = 40;

void PublishBurst(Draft& draft, StreamState& stream) {
  const scenario::MakeStream& config = stream.config;
  Publish publish = ToAnySubject(draft, stream);
  uint64_t count = draft.Burst();
  uint64_t size = draft.OneOf<uint64_t>({0, 100, 700, 2000, 6000, 12'000});
  if (config.bucket) size = std::min<uint64_t>(size, 2000);
  const bool is_unlimited = config.max_bytes == 0 && config.max_messages_per_subject == 0 &&
                            !config.bucket && !draft.is_shared();
  if (draft.options.extremes) {
    count = draft.Between(1, 3);
    size = 0;
  } else if (is_unlimited && stream.bytes < kLargeStreamBytesMax && draft.Chance(70)) {
    count = draft.Between(1, 3);
    size = draft.Between(100'000, 900'000);
  } else if (config.max_bytes == kSmallBlocksLimit && draft.Uses(Feature::kLargePayloads, 8)) {
    count = 1;
    size = draft.Between(32'000, 50'000);  // This is more than a block.
  } else {
    size = std::min(size, kBurstBytesMax / count);
  }
  if (draft.Uses(Feature::kHeaders, 50)) publish.headers["Trace-Note"] = draft.Text("header");
  if (config.allow_atomic && draft.Chance(40)) {
    publish.batch = draft.Chance(75) ? Publish::Batch::kCommit : Publish::Batch::kOpen;
  } else if (config.allow_fast_batches && draft.Chance(40)) {
    publish.batch = Publish::Batch::kFast;
  }
  if (publish.batch != Publish::Batch::kNone) count = std::min(count, kBatchMessagesMax);
  publish.payloads = draft.Payloads(stream.prefix, count, size);
  Send(draft, stream, std::move(publish));
  if (stream.expires_soon() && draft.Chance(50))
    draft.AddFor(stream, scenario::AwaitStream{config.stream, 0});
}

void Increment(Draft& draft, StreamState& stream) {
  constexpr uint64_t kIncrementsMax = 20;
  Publish publish = ToAnySubject(draft, stream);
  publish.headers["Nats-Incr"] = "+" + std::to_string(draft.Between(10'000'000, 99'999'999));
  publish.payloads.resize(std::min(draft.Burst(), kIncrementsMax));
  Send(draft, stream, std::move(publish));
}

void StoreObject(Draft& draft, StreamState& stream) {
  scenario::PutObject put;
  put.stream = stream.config.stream;
  // Each put first purges the chunks of its object, and this one never has any.
  if (!stream.was_written && !MayPurgeUnwritten(draft, stream)) {
    put.object = "empty.txt";
    draft.AddFor(stream, put);
  }
  put.object = "report-" + std::to_string(draft.Between(1, kObjectsPerStore)) + ".txt";
  if (stream.config.max_bytes != 0) put.chunk_size = draft.OneOf<uint64_t>({100, 1000, 4000});
  const uint64_t chunks = draft.Between(1, 5);
  for (const std::string& chunk : draft.Payloads("object", chunks, put.chunk_size))
    put.data += chunk;
  // The last chunk is shorter than the others.
  put.data.resize(put.data.size() - draft.random.Below(put.chunk_size / 2));
  if (draft.Chance(30)) put.description = draft.Text("object description");
  stream.objects.insert(put.object);
  stream.NoteWrite();
  draft.AddFor(stream, std::move(put));
}

// Removes a single message, or a run that leaves a block nearly or wholly empty.
void RemoveSome(Draft& draft, StreamState& stream, bool erase) {
  const scenario::MakeStream& config = stream.config;
  if (stream.messages.empty() || config.deny_delete || config.bucket || config.sealed) return;
  scenario::RemoveMessages removed{config.stream, {}, erase};
  const uint64_t count = draft.Chance(50) ? 1 : draft.Between(2, kDeletesMax);
  const uint64_t percent = draft.OneOf<uint64_t>({50, 100});
  const uint64_t first =
      draft.Chance(15) ? stream.messages.rbegin()->first : draft.AnyIn(stream.messages).first;
  for (auto at = stream.messages.find(first);
       at != stream.messages.end() && removed.sequences.size() < count; ++at) {
    if (at->first == first || draft.Chance(percent)) removed.sequences.push_back(at->first);
  }
  if (removed.sequences.back() == stream.messages.rbegin()->first) stream.has_deleted_last = true;
  for (const uint64_t sequence : removed.sequences) stream.Remove(sequence);
  draft.AddFor(stream, std::move(removed));
}

}  // namespace

Publish ToAnySubject(Draft& draft, const StreamState& stream) {
  return {stream.Subject(draft.Between(1, draft.subjects)), {}};
}

void Send(Draft& draft, StreamState& stream, Publish publish) {
  size_t accepted = 0;
  for (const std::string& payload : publish.payloads) {
    if (!stream.Accepts(publish, payload)) break;
    if (publish.batch != Publish::Batch::kOpen) stream.Store(publish, payload);
    ++accepted;
  }
  if (accepted == 0) return;
  publish.payloads.resize(accepted);
  draft.AddFor(stream, std::move(publish));
}

void Write(Draft& draft, StreamState& stream) {
  if (stream.config.object_store) {
    StoreObject(draft, stream);
  } else if (stream.config.allow_counters) {
    Increment(draft, stream);
  } else if (stream.is_writable()) {
    PublishBurst(draft, stream);
  }
}

void CloseBlocks(Draft& draft, StreamState& stream) {
  if (!stream.is_writable() || !stream.is_old() || stream.config.max_bytes != kSmallBlocksLimit)
    return;
  for (uint64_t left = draft.Between(3, 5); left > 0; --left) {
    Publish publish = ToAnySubject(draft, stream);
    const uint64_t count = draft.Between(3, 6);
    publish.payloads = draft.Payloads(stream.prefix, count, draft.Between(3500, 6000));
    Send(draft, stream, std::move(publish));
  }
}

void PublishOnCondition(Draft& draft, StreamState& stream) {
  const scenario::MakeStream& config = stream.config;
  // A message that the server adds or removes by itself would decide the condition by its timing.
  if (!stream.is_writable() || !stream.is_tracked || stream.is_approximate || config.transform ||
      config.retention != scenario::MakeStream::Retention::kLimits || draft.IsOrigin(stream))
    return;
  const auto last_on = [&](const std::string& subject) {
    uint64_t last = 0;
    for (const auto& [sequence, message] : stream.messages)
      last = message.subject == subject ? sequence : last;
    return std::to_string(last);
  };
  Publish publish = ToAnySubject(draft, stream);
  const uint64_t choice = draft.random.Below(100);
  if (choice < 25) {
    publish.headers["Nats-Expected-Last-Sequence"] = std::to_string(stream.last);
  } else if (choice < 45 && draft.IsAtLeast(11)) {
    const std::string other = ToAnySubject(draft, stream).channel;
    publish.headers["Nats-Expected-Last-Subject-Sequence-Subject"] = other;
    publish.headers["Nats-Expected-Last-Subject-Sequence"] = last_on(other);
  } else if (choice < 80) {
    publish.headers["Nats-Expected-Last-Subject-Sequence"] = last_on(publish.channel);
  } else {
    Publish first = publish;
    first.headers["Nats-Msg-Id"] = draft.Text("message id");
    first.payloads = draft.Payloads(stream.prefix, 1, 0);
    if (!stream.Accepts(first, first.payloads[0])) return;
    publish.headers["Nats-Expected-Last-Msg-Id"] = first.headers["Nats-Msg-Id"];
    Send(draft, stream, std::move(first));
  }
  if (draft.Chance(30)) publish.headers["Nats-Expected-Stream"] = config.stream;
  publish.payloads = draft.Payloads(stream.prefix, 1, 0);
  stream.has_conditions = true;
  Send(draft, stream, std::move(publish));
}

void PublishDuplicate(Draft& draft, StreamState& stream) {
  if (!stream.is_writable() || !stream.is_tracked) return;
  Publish publish = ToAnySubject(draft, stream);
  publish.headers["Nats-Msg-Id"] = draft.Text("message id");
  // With a short window, the speed of the machine would decide whether a repetition is stored.
  const bool is_repeated = stream.config.duplicate_window_ms != kOldStoreWindowMs;
  publish.payloads = draft.Payloads(stream.prefix, is_repeated ? 2 : 1, 0);
  if (!stream.Accepts(publish, publish.payloads[0])) return;
  stream.Store(publish, publish.payloads[0]);
  draft.AddFor(stream, std::move(publish));
}

void PublishRollup(Draft& draft, StreamState& stream) {
  if (!stream.is_writable() || !stream.config.allow_rollup) return;
  Publish publish = ToAnySubject(draft, stream);
  publish.headers["Nats-Rollup"] = draft.Chance(80) ? "sub" : "all";
  publish.payloads = draft.Payloads("rollup", 1, 0);
  Send(draft, stream, std::move(publish));
}

void PublishWithTtl(Draft& draft, StreamState& stream) {
  const scenario::MakeStream& config = stream.config;
  if (!stream.is_writable() || !config.allow_ttl) return;
  Publish publish = ToAnySubject(draft, stream);
  // The shortest TTL costs a second of waiting, so it is rare.
  const bool expires =
      !draft.is_shared() && stream.is_tracked && !stream.is_approximate && draft.Chance(20);
  publish.headers["Nats-TTL"] = expires ? "1s" : draft.OneOf({"2h", "never"});
  publish.payloads = draft.Payloads("expiring", 1, 0);
  const uint64_t before = stream.last;
  Send(draft, stream, std::move(publish));
  if (!expires || stream.last == before) return;
  stream.Remove(stream.last);
  draft.AddFor(stream, scenario::AwaitStream{config.stream, stream.messages.size()});
}

void PublishSchedule(Draft& draft, StreamState& stream) {
  if (!stream.config.allow_schedules) return;
  const bool is_due = stream.is_tracked && !draft.is_guessing && draft.Chance(40);
  const Publish target = ToAnySubject(draft, stream);
  Publish publish{stream.prefix + ".schedule.s" + std::to_string(draft.payloads), {}};
  publish.payloads = draft.Payloads("scheduled", 1, 0);
  publish.headers = {
      {"Nats-Schedule", is_due ? "@at 2020-01-01T00:00:00Z" : "@at 2200-01-01T00:00:00Z"},
      {"Nats-Schedule-Target", target.channel}};
  if (draft.Has(Feature::kRareOptions)) {
    if (stream.config.allow_ttl && draft.Chance(50)) publish.headers["Nats-Schedule-TTL"] = "2h";
    if (!is_due && draft.IsAtLeast(14) && draft.Chance(50)) {
      publish.headers["Nats-Schedule-Source"] = stream.prefix + ".template";
      publish.headers["Nats-Schedule-Rollup"] = "sub";
    }
  }
  Send(draft, stream, publish);
  if (!is_due) return;
  stream.Store(target, publish.payloads[0]);
  stream.Remove(stream.last - 1);
  draft.AddFor(stream, scenario::AwaitStream{stream.config.stream, {}, stream.last});
}

void PublishOddRecord(Draft& draft, StreamState& stream) {
  if (!stream.is_writable()) return;
  Publish publish = ToAnySubject(draft, stream);
  publish.payloads = draft.Payloads(stream.prefix, 1, 0);
  if (draft.Chance(40)) publish.payloads = {""};
  if (draft.Chance(30)) publish.channel += "." + std::string(draft.Between(240, 270), 's');
  if (draft.Chance(30)) publish.headers["Trace-Note"] = std::string(draft.Between(1, 4000), 'h');
  Send(draft, stream, std::move(publish));
}

// With one publisher, and a remover that follows it, the stream ends in the same state every time.
void OverlapClients(Draft& draft) {
  if (!draft.options.can_overlap) return;
  const std::string stream = draft.Own("FLOW");
  draft.Add(scenario::MakeStream{stream, {stream + ".>"}});
  scenario::Overlap overlap{{{stream + ".a", draft.Payloads("flow", draft.Between(5, 20), 0)}}};
  overlap.window = draft.Between(1, 16);
  const bool has_reader = draft.Chance(50);
  if (has_reader) {
    overlap.readers = {{stream, "reader"}};
    draft.Add(scenario::MakeConsumer{stream, "reader", kAckWaitSeconds});
  } else {
    overlap.removers = {{stream, draft.Between(2, 4), draft.Chance(30)}};
  }
  draft.Add(std::move(overlap));
  if (has_reader) draft.Add(scenario::RemoveConsumer{stream, "reader"});
  draft.Add(scenario::Read{stream});
}

void DeleteKeyOrObject(Draft& draft, StreamState& stream) {
  if (!stream.objects.empty()) {
    const std::string object = draft.AnyIn(stream.objects);
    stream.objects.erase(object);
    draft.AddFor(stream, scenario::RemoveObject{stream.config.stream, object});
  } else if (stream.config.bucket && !stream.messages.empty()) {
    Publish marker{draft.AnyIn(stream.messages).second.subject, {""}};
    marker.headers["KV-Operation"] = "DEL";
    if (draft.Uses(Feature::kRollups, 50))
      marker.headers = {{"KV-Operation", "PURGE"}, {"Nats-Rollup", "sub"}};
    Send(draft, stream, std::move(marker));
  }
}

void DeleteMessages(Draft& draft, StreamState& stream) { RemoveSome(draft, stream, false); }

void EraseMessages(Draft& draft, StreamState& stream) {
  if (MayErase(draft, stream)) RemoveSome(draft, stream, true);
}

void PurgeMessages(Draft& draft, StreamState& stream) {
  if (stream.messages.empty() || stream.config.deny_purge || stream.config.sealed) return;
  scenario::Purge purge{stream.config.stream};
  if (draft.Chance(40)) purge.subject = stream.Filter(draft.Between(1, draft.subjects));
  const uint64_t choice = draft.random.Below(100);
  if (choice < 35) {
    purge.keep = draft.Between(1, stream.messages.size());
  } else if (choice < 70) {
    purge.before = draft.AnyIn(stream.messages).first + 1;
  }
  stream.Purge(purge);
  draft.AddFor(stream, std::move(purge));
}

void ReadPart(Draft& draft, StreamState& stream) {
  const std::string& name = stream.config.stream;
  if (!stream.objects.empty())
    return draft.AddFor(stream, scenario::GetObject{name, draft.AnyIn(stream.objects)});
  if (stream.messages.empty()) return ReadWhole(draft, stream);
  draft.AddFor(stream, scenario::Read{name, scenario::From::kSequence,
                                      draft.AnyIn(stream.messages).first, draft.Between(1, 20)});
}

void ReadFromEnd(Draft& draft, StreamState& stream) {
  const scenario::From from = draft.Chance(25) ? scenario::From::kNew : scenario::From::kLast;
  draft.AddFor(stream, scenario::Read{stream.config.stream, from});
}

void ReadWhole(Draft& draft, StreamState& stream) {
  AwaitCopies(draft, stream);
  draft.AddFor(stream, scenario::Read{stream.config.stream});
}

void AwaitCopies(Draft& draft, StreamState& stream) {
  if (!stream.copies()) return;
  draft.AddFor(stream, scenario::AwaitStream{stream.config.stream});
  const scenario::StreamSource& source =
      stream.config.mirror ? *stream.config.mirror : stream.config.sources.front();
  const StreamState* origin = draft.Find(stream.account, source.name);
  if (origin != nullptr && source.filter.empty() &&
      origin->messages.lower_bound(source.start_sequence) != origin->messages.end())
    stream.was_written = true;
}

}  // namespace atrest::generate::history
