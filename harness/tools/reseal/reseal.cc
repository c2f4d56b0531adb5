#include "harness/tools/reseal/reseal.h"

#include <algorithm>
#include <array>

#include "harness/base/text.h"
#include "harness/stores/volume_files.h"
#include "harness/tools/reseal/jetstream/reseal.h"
#include "harness/tools/reseal/stan/reseal.h"
#include "reference/base/assign.h"

namespace atrest::reseal {
namespace {

using stores::TreeEntry;

bool IsProcessFile(stores::Tree& tree, TreeEntry entry) {
  constexpr uint64_t kHeadBytes = 64;
  if (stores::IsNamedLikeProcessFile(entry.path)) return true;
  entry.size = std::min(entry.size, kHeadBytes);
  const Result<Bytes> head = tree.Read(entry, 0);
  return head.ok() && stores::BeginsLikeLogLine(AsText(head.value()));
}

// Nobody knows whether such a file has messages in clear, or under the old key.
void NameUnknownFiles(Work& work) {
  std::vector<std::string> of_process;
  for (const TreeEntry& entry : work.request.store.files) {
    const bool has_bytes = entry.kind == TreeEntry::Kind::kStored && entry.size > 0;
    if (!has_bytes || work.known.contains(entry.path)) continue;
    if (IsProcessFile(work.request.store.tree, entry)) {
      of_process.push_back(entry.path);
      continue;
    }
    work.summary.to_check.push_back(entry.path +
                                    " was not copied because atrest does not recognize it.");
  }
  if (of_process.empty()) return;
  work.summary.notes.push_back("Left out " + Counted(of_process.size(), "file") +
                               " of the server's process (logs, pid and ports files), such as " +
                               of_process.front() + ".");
}

}  // namespace

void Digest::Add(ByteView name, ByteView contents) {
  constexpr size_t kPendingBytesMax = 16 << 10;
  std::array<uint8_t, 2 * sizeof(uint64_t)> sizes{};
  StoreLe64(sizes.data(), name.size());
  StoreLe64(sizes.data() + sizeof(uint64_t), contents.size());
  if (pending_.size() + name.size() + contents.size() < kPendingBytesMax) {
    for (const ByteView part : {ByteView(sizes), name, contents}) Append(pending_, part);
    return;
  }
  sum_ = stores::Sha256({sum_, pending_, sizes, name, contents});
  pending_.clear();
}

Status Damaged(const std::string& file, const std::string& why) {
  return {Code::kCorrupt,
          file + " is damaged: " + why +
              ". Repair the store with `atrest rescue`, then reseal the repaired store"};
}

Status NotAsWritten(const std::string& what) {
  return {Code::kIo, "verification of " + what + " failed: the copy differs from the original"};
}

bool HasStore(const Request& request) {
  return request.is_jetstream || HasStanFiles(request.store.files);
}

Result<Summary> Reseal(const Request& request, const env::Env& env, rescue::OutFolder& out) {
  Work work{request, env, out};
  const Status done = request.is_jetstream ? ResealJetstream(work) : ResealStan(work);
  ATREST_TRY(done);
  NameUnknownFiles(work);
  return std::move(work.summary);
}

}  // namespace atrest::reseal
