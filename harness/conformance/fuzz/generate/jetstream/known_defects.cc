#include "harness/conformance/fuzz/generate/jetstream/known_defects.h"

#include <algorithm>
#include <iterator>

#include "harness/conformance/fuzz/generate/jetstream/actions.h"

namespace atrest::generate::history {
namespace {

// On a single server, these releases lose an encrypted stream that they open without an index.
bool NeedsIndex(const Draft& draft) {
  const Release release = draft.options.server;
  const bool is_affected = (release >= Release{10, 0} && release <= Release{11, 11}) ||
                           (release >= Release{12, 0} && release <= Release{12, 3});
  return is_affected && !draft.options.cluster && !draft.options.known_defects;
}

bool IsHarmedByConversion(const Draft& draft, const StreamState& stream) {
  if (stream.config.memory) return false;
  const bool loses_blocks = stream.was_compressed && draft.release() < Release{11, 7};
  const bool restores_messages = stream.has_removals && draft.release() < Release{11, 0};
  return !stream.was_written || loses_blocks || restores_messages;
}

}  // namespace

bool MayKill(const Draft& draft) {
  if (!NeedsIndex(draft) || !draft.settings.key_option) return true;
  return draft.mqtt.empty() && std::ranges::all_of(draft.streams, [](const StreamState& stream) {
           return stream.has_index || stream.config.memory;
         });
}

bool MayUpgrade(const Draft& draft) {
  return !NeedsIndex(draft) || draft.options.older_server >= Release{10, 0};
}

bool PrepareForConversion(Draft& draft, Feature change) {
  if (draft.options.known_defects) return true;
  // A key change leaves consumers and Raft groups under the old key.
  const bool is_key_change = change == Feature::kKeyChanges;
  if (is_key_change && draft.options.cluster) return false;
  // Some of the streams that the server creates for MQTT have never had a message.
  if (!draft.mqtt.empty()) return false;
  for (StreamState& stream : draft.streams) {
    if (!stream.was_written) Write(draft, stream);
    if (!stream.was_written) AwaitCopies(draft, stream);
  }
  const auto is_harmed = [&](const StreamState& stream) {
    return IsHarmedByConversion(draft, stream);
  };
  const auto must_stay = [&](const StreamState& stream) {
    return is_harmed(stream) && (draft.IsOrigin(stream) || !draft.Has(Feature::kStreamRemovals));
  };
  if (std::ranges::any_of(draft.streams, must_stay) ||
      std::ranges::all_of(draft.streams, is_harmed))
    return false;
  for (auto next = draft.streams.begin(); next != draft.streams.end();) {
    StreamState& stream = *next++;
    if (is_harmed(stream)) {
      RemoveStream(draft, stream);
    } else if (is_key_change) {
      RemoveConsumers(draft, stream);
    }
  }
  return true;
}

}  // namespace atrest::generate::history
