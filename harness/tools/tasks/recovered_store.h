// The merge of several inputs as a Store, so that `export` writes exactly what `backup` would.
// Ownership: all is borrowed. Errors and threads: as harness/stores/store.h.
#pragma once

#include <vector>

#include "harness/stores/store.h"
#include "harness/tools/copies/jetstream/merged_cursor.h"
#include "harness/tools/rescue/jetstream/recovered_stream.h"

namespace atrest::tasks {

class RecoveredStore : public stores::Store {
 public:
  RecoveredStore(const std::vector<rescue::RecoveredStream>& streams,
                 const stores::Workers& workers)
      : streams_(streams), workers_(workers) {}

  Result<std::vector<stores::StreamInfo>> ListStreams() override {
    std::vector<stores::StreamInfo> listed;
    listed.reserve(streams_.size());
    for (const auto& stream : streams_) listed.push_back({stream.shown(), stream.shown()});
    return listed;
  }

  Status ReadMessages(const stores::ReadRequest& request,
                      stores::MessageVisitor& visitor) override {
    for (const rescue::RecoveredStream& stream : streams_) {
      if (request.streams.contains(stream.shown())) ATREST_TRY(Read(stream, visitor));
    }
    return {};
  }

  Result<stores::ConsumerList> ListConsumers() override {
    return Status(Code::kUnsupported, "an export has no consumers");
  }

 private:
  Status Read(const rescue::RecoveredStream& stream, stores::MessageVisitor& visitor) const {
    stores::jetstream::Sequences expiring;
    stores::jetstream::Sequences oversized;
    for (const rescue::StreamCopy* copy : stream.copies) {
      expiring = expiring.With(copy->contents.expiring);
      oversized = oversized.With(copy->contents.oversized);
    }
    using stores::jetstream::Removal;
    const auto rules = stores::jetstream::RulesOf(stream.contents.configuration);
    const int64_t oldest_ns = stream.copies.front()->contents.now_ns - rules.max_age_ns;
    rescue::MergedCursor cursor(stream.copies, workers_);
    while (cursor.Next()) {
      stores::FoundMessage message = cursor.message();
      message.stream = stream.shown();
      if (const auto doubt = DoubtAbout(message.sequence, stream.doubts))
        message.why_not_served = Explain(*doubt);
      if (oversized.Contains(message.sequence))
        message.why_not_served = Explain(stores::jetstream::Doubt::kTooLarge);
      if (expiring.Contains(message.sequence)) {
        message.why_not_served = "a server removes it at its start, by the rules of its stream";
        // The export of a bucket leaves out these two kinds.
        if (rules.max_age_ns > 0 && message.timestamp_ns <= oldest_ns)
          message.why_not_served = Explain(Removal::kTooOld);
        if (rules.allows_ttl && stores::jetstream::TimeToLive(message.header) > 0)
          message.why_not_served = Explain(Removal::kPastTtl);
      }
      ATREST_TRY(visitor.See(message));
    }
    return cursor.status();
  }

  const std::vector<rescue::RecoveredStream>& streams_;
  const stores::Workers& workers_;
};

}  // namespace atrest::tasks
