// Keeps a history away from the known defects of nats-server, which docs/store-does-not-open.md
// describes. Nothing is avoided if the history's options ask for known defects.
// Private to harness/conformance/cases/random/jetstream.
// Threads: none shared.
#pragma once

#include <span>
#include <string_view>

#include "harness/conformance/cases/random/jetstream/draft.h"

namespace atrest::generate::history {

// A history depends on its seed and options alone, so the generator cannot read the register of
// defects. A test holds this extract to it.
struct AvoidedDefect {
  std::string_view id;
  Release first;
  Release fixed;
};
std::span<const AvoidedDefect> AvoidedDefects();
bool HasDefect(Release release, std::string_view id);

bool MayKill(const Draft& draft);
bool MayRemovePeer(const Draft& draft);
bool MayPurgeUnwritten(const Draft& draft, const StreamState& stream);
bool MayReplicate(const Draft& draft, const scenario::MakeStream& config);
bool MayUpgrade(const Draft& draft);
bool MayErase(const Draft& draft, const StreamState& stream);
bool MayChangeLimitPerSubject(const Draft& draft, const StreamState& stream);
bool MayRestore(const Draft& draft);
bool MayUseMqtt(const HistoryOptions& options);
bool MayRefuseMessage(const Draft& draft);
bool MayDeleteBeyondEnd(const Draft& draft, const StreamState& stream);
bool MayFindLast(const Draft& draft, const StreamState& stream);
bool MayMixFilters(const Draft& draft);
bool MayExpectWrongId(const Draft& draft, const StreamState& stream);
// Whether the run must end in order, if the next one changes the key.
bool MustStopBeforeKeyChange(const Draft& draft);
// Whether the stream must be read after the start that enables encryption.
bool MustReadAfterEncryption(const Draft& draft, const StreamState& stream);

// Adds the steps after which the store survives a restart.
void PrepareForRestart(Draft& draft);

// Adds the steps after which the store survives `change`, which is a change of the cipher or of
// the key, or the enabling of encryption. Returns false if the change should not be made.
bool PrepareForConversion(Draft& draft, Feature change);

}  // namespace atrest::generate::history
