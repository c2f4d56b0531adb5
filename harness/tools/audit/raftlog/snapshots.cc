#include "harness/tools/audit/raftlog/snapshots.h"

#include <algorithm>

#include "harness/stores/base64.h"
#include "harness/stores/raftlog/node_snapshot.h"

namespace atrest::audit::raftlog {
namespace {

constexpr uint64_t kSnapshotMetaBytesMax = 1 << 20;
constexpr uint64_t kSnapshotStateBytesMax = 256 << 20;

// The member Peers repeats the addresses of the servers as a msgpack array.
bool HasOnlyKnownPeers(const std::string& line, const stores::SnapshotMetaLine& meta) {
  constexpr std::string_view kMember = R"("Peers":")";
  constexpr size_t kMarkerBytesMax = 3;
  const size_t begin = line.find(kMember) + kMember.size();
  const auto peers = stores::FromBase64(line.substr(begin, line.find('"', begin) - begin));
  if (!peers) return false;
  std::string_view rest = AsText(*peers);
  for (const stores::SnapshotServer& server : meta.servers) {
    const size_t at = rest.find(server.address);
    if (at <= 2 * kMarkerBytesMax) rest.remove_prefix(at + server.address.size());
  }
  return rest.size() <= 1;
}

bool IsSnapshotMeta(std::string line) {
  // An unfinished snapshot has no checksum yet.
  constexpr std::string_view kUnfinished = "null}\n";
  if (line.ends_with(kUnfinished))
    line.replace(line.size() - kUnfinished.size(), kUnfinished.size(), "\"AAAAAAAAAAA=\"}\n");
  const auto meta = stores::ReadSnapshotMeta(AsBytes(line));
  return meta && meta->id.find_first_not_of("0123456789-") == std::string::npos &&
         HasOnlyKnownPeers(line, *meta);
}

}  // namespace

void AuditSnapshotMeta(stores::Source& file, stan::RecordAudit& audit) {
  const ByteView bytes = file.At(0, std::min(file.size(), kSnapshotMetaBytesMax));
  if (IsSnapshotMeta(std::string(AsText(bytes)))) {
    audit.tally().Add(stan::kNames, {bytes.size()});
  } else {
    audit.AddUnframed(bytes, *audit.causes().foreign);
  }
}

void AuditSnapshotState(stores::Source& file, stan::RecordAudit& audit) {
  constexpr size_t kSizeBytes = 4;
  ByteView bytes = file.At(0, std::min(file.size(), kSnapshotStateBytesMax));
  if (bytes.size() >= kSizeBytes && LoadLe32(bytes.data()) <= bytes.size() - kSizeBytes) {
    const ByteView record = bytes.subspan(kSizeBytes, LoadLe32(bytes.data()));
    audit.tally().AddStructure(kSizeBytes);
    audit.AddRecord(record, stores::kSnapshotSchema);
    bytes = bytes.subspan(kSizeBytes + record.size());
  }
  audit.AddUnframed(bytes, *audit.causes().foreign);
}

}  // namespace atrest::audit::raftlog
