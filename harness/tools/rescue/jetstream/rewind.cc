#include "harness/tools/rescue/jetstream/rewind.h"

#include <algorithm>
#include <charconv>
#include <map>

#include "harness/stores/jetstream/cluster_nodes.h"
#include "harness/stores/jetstream/consumer_log.h"

namespace atrest::rescue {
namespace {

void RewindState(uint64_t sequence, stores::jetstream::ConsumerState& state) {
  const auto is_again = [&](const auto& entry) { return entry.first >= sequence; };
  std::erase_if(state.pending, is_again);
  std::erase_if(state.redelivered, is_again);
  state.delivered.stream = std::min(state.delivered.stream, sequence - 1);
  state.acknowledged.stream = std::min(state.acknowledged.stream, sequence - 1);
  if (state.pending.empty()) state.acknowledged = state.delivered;
}

}  // namespace

Result<Rewind> ParseRewind(const std::string& text) {
  const Status malformed(
      Code::kInvalid,
      "--rewind " + text + " is not STREAM/CONSUMER=SEQUENCE with a sequence of 1 or more");
  const size_t equals = text.rfind('=');
  const size_t slash = text.rfind('/', equals);
  if (equals == std::string::npos || slash == std::string::npos) return malformed;
  Rewind rewind{text.substr(0, slash), text.substr(slash + 1, equals - slash - 1), 0};
  const char* const end = text.data() + text.size();
  if (std::from_chars(text.data() + equals + 1, end, rewind.sequence).ptr != end ||
      rewind.sequence == 0 || rewind.stream.empty() || rewind.consumer.empty()) {
    return malformed;
  }
  return rewind;
}

Status ApplyRewind(const Rewind& rewind, const std::vector<StreamCopy*>& copies,
                   bool is_single_server) {
  const std::string name = "consumer " + rewind.consumer + " of " + rewind.stream;
  bool is_found = false;
  for (StreamCopy* copy : copies) {
    for (stores::jetstream::ConsumerFiles& consumer : copy->files.consumers) {
      if (consumer.name != rewind.consumer || consumer.meta.json.empty()) continue;
      if (!is_single_server && stores::jetstream::IsReplicated(copy->files.meta.json)) {
        return {Code::kUnsupported,
                "the Raft log of the " + name + " would undo --rewind; add --single-server"};
      }
      is_found = true;
      if (!consumer.state) continue;
      RewindState(rewind.sequence, *consumer.state);
      consumer.state_bytes = EncodeConsumerState(*consumer.state);
    }
  }
  return is_found ? Status() : Status(Code::kUnsupported, "the store has no readable " + name);
}

}  // namespace atrest::rescue
