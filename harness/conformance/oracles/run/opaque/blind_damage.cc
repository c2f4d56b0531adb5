#include "harness/conformance/oracles/run/opaque/blind_damage.h"

#include <vector>

#include "harness/conformance/execute/condensed_file.h"
#include "reference/base/assign.h"
#include "reference/base/random.h"
#include "reference/env/folders.h"

namespace atrest::runner {
namespace {

constexpr uint64_t kDamagedFileBytesMax = uint64_t{256} << 20;
// About one pair of random bytes in 17 is a candidate, so one payload gives more than this.
constexpr size_t kDamageCandidatesMin = kDamagedPayloadBytes / 32;

bool IsLetterOrDigit(uint8_t byte) {
  return (byte >= '0' && byte <= '9') || (byte >= 'A' && byte <= 'Z') ||
         (byte >= 'a' && byte <= 'z');
}

}  // namespace

std::vector<size_t> DamageCandidatesIn(ByteView bytes) {
  std::vector<size_t> offsets;
  for (size_t at = 0; at + 1 < bytes.size(); ++at) {
    if (bytes[at] != bytes[at + 1] && IsLetterOrDigit(bytes[at]) && IsLetterOrDigit(bytes[at + 1]))
      offsets.push_back(at);
  }
  return offsets;
}

Result<scenario::Tamper> ChooseBlindDamage(env::FileSystem& files, const std::string& directory,
                                           uint64_t seed) {
  // The end is spared, because a store may take damage there for a write that a crash cut off.
  // All files are hit at the same proportion, since they may be copies of each other.
  const uint64_t permille = 50 + Random(seed).Below(550);
  scenario::Tamper damage;
  ATREST_ASSIGN(const auto paths, env::ListFiles(files, directory));
  const std::string prefix = directory + "/";
  for (const std::string& path : paths) {
    ATREST_ASSIGN(const auto file, files.Open(prefix + path, env::FileSystem::Mode::kRead));
    ATREST_ASSIGN(const uint64_t size, file->Size());
    if (size < kDamagedPayloadBytes) continue;
    const auto data = judge::ReadCondensed(files, prefix + path, kDamagedFileBytesMax);
    if (data.status().code() == Code::kCorrupt) continue;
    ATREST_TRY(data.status());
    const ByteView bytes = AsBytes(data.value());
    const std::vector<size_t> candidates = DamageCandidatesIn(bytes);
    if (candidates.size() < kDamageCandidatesMin) continue;
    const size_t at = candidates[candidates.size() * permille / 1000];
    // The files of a saved run are condensed themselves.
    const uint64_t offset = bytes.size() == size ? at : judge::FileOffsetOf(data.value(), at);
    damage.operations.emplace_back(scenario::FlipByte{
        path, static_cast<int64_t>(offset), static_cast<uint8_t>(bytes[at] ^ bytes[at + 1])});
  }
  return damage;
}

}  // namespace atrest::runner
