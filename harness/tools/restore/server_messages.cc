#include "harness/tools/restore/server_messages.h"

#include <algorithm>
#include <string>
#include <utility>

#include "harness/tools/restore/snapshot_reader.h"
#include "harness/tools/restore/transfer.h"
#include "reference/base/assign.h"

namespace atrest::restore {
namespace {

Result<Sequences> RemovedOnServer(client::Connection& connection,
                                  const backup::StreamImage& image) {
  ATREST_ASSIGN(client::StreamState state, client::StateOf(connection, image.name, true));
  const Sequences gaps = Sequences::Of(std::move(state.deleted));
  const Sequences before =
      image.source->contents.messages.Within({0, std::max<uint64_t>(state.first, 1) - 1});
  return Sequences::UnionOf({&gaps, &before});
}

// 2.15 leaves a damaged message out of a snapshot, but goes on counting it.
Result<bool> IsConclusive(client::Connection& connection, const backup::StreamImage& image,
                          const SnapshotReader& reader, const MessageDifferences& found) {
  if (found.unseen == 0) return true;
  if (!reader.is_all_read()) return false;
  if (found.missing.empty()) return true;
  ATREST_ASSIGN(const Sequences removed, RemovedOnServer(connection, image));
  return found.missing.Without(removed).empty();
}

}  // namespace

// From 2.10 to 2.14, a snapshot has ciphertext for each block that the server has not loaded since
// its start (js-39). A request for one message loads a block, so the second snapshot is readable.
Result<ServerMessages> CompareWithServer(client::Connection& connection,
                                         const backup::StreamImage& image,
                                         const stores::Workers& workers,
                                         const std::function<int64_t()>& now_ns,
                                         bool stops_at_conflict) {
  constexpr int kSnapshotsMax = 2;
  for (int snapshots = 0; snapshots < kSnapshotsMax; ++snapshots) {
    MessageComparison comparison(image, workers, now_ns);
    const auto is_stopped = [&] { return stops_at_conflict && comparison.has_conflict(); };
    SnapshotReader reader(image.name, [&](const stores::FoundMessage& record) {
      comparison.Take(record);
      return is_stopped() ? Status(Code::kUnsupported, "the messages differ") : Status();
    });
    const Status received = ReceiveSnapshot(
        connection, image.name, [&](const client::StreamState& state) { comparison.Begin(state); },
        [&](ByteView piece) { return reader.Add(piece); });
    if (is_stopped()) return ServerMessages{.has_conflict = true};
    ATREST_TRY(received);
    ATREST_TRY(reader.Finish());
    Sequences removed;
    if (comparison.has_deleted_records() || !reader.is_all_read()) {
      ATREST_ASSIGN(removed, RemovedOnServer(connection, image));
    }
    ATREST_ASSIGN(MessageDifferences found, comparison.Finish(removed));
    ATREST_ASSIGN(const bool is_conclusive, IsConclusive(connection, image, reader, found));
    if (is_conclusive)
      return ServerMessages{std::move(found), comparison.has_conflict(), reader.block_starts()};
    for (const uint64_t sequence : reader.SequencesInUnreadBlocks()) {
      // The next snapshot shows whether the server could read the block.
      ATREST_TRY(
          client::AskApi(connection, "STREAM.MSG.GET." + image.name, {{"seq", sequence}}).status());
    }
  }
  return Status(
      Code::kInvalid,
      "it is UNKNOWN whether the server has the source's messages, because a part of its "
      "snapshot of the stream cannot be read. Keep both the stream and the source. Stop "
      "the server, and merge the two with `atrest rescue STORE_DIR SOURCE --out NEW_DIR`");
}

}  // namespace atrest::restore
