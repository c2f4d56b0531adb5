#include "harness/conformance/oracles/run/refusal/file_sweep.h"

#include <map>
#include <set>
#include <string_view>

#include "harness/conformance/execute/condensed_file.h"

namespace atrest::runner {
namespace {

constexpr size_t kSweptFilesMax = 32;

using judge::SizeWithoutPadding;

// Adding to one of these bytes of a header makes a length point beyond the end of the file, in
// either byte order and also after a type or a checksum.
constexpr size_t kLengthBytes[] = {1, 2, 5, 9};
constexpr uint8_t kLengthMask = 0x40;

size_t BesideHoleMarker(std::string_view bytes, size_t position) {
  while (position > 0 && judge::IsInHoleMarker(bytes, position)) --position;
  return position;
}

// The mask for each position.
std::map<size_t, uint8_t> FlipsAtWrites(std::string_view bytes, const std::set<uint64_t>& offsets) {
  const size_t size = SizeWithoutPadding(bytes);
  std::vector<size_t> starts = {0};
  for (const uint64_t offset : offsets) {
    const size_t position = judge::CondensedPositionOf(bytes, offset);
    if (position > 0 && position < size) starts.push_back(position);
  }
  // Intact records must follow the damaged header, and the first write may be the file's own.
  const size_t early = starts[(starts.size() + 1) / 3];
  std::map<size_t, uint8_t> flips;
  for (const size_t position : {size_t{0}, early, starts[starts.size() * 2 / 3], size - 1})
    flips[position] = 1;
  for (const size_t distance : kLengthBytes) {
    if (early + distance < size) flips[BesideHoleMarker(bytes, early + distance)] = kLengthMask;
  }
  return flips;
}

}  // namespace

std::vector<SweptFile> SweepOfFiles(const StoreImage& image) {
  std::map<std::string, std::vector<std::string>> by_kind;
  for (const auto& [path, bytes] : image.files) {
    std::string kind = path;
    std::erase_if(kind, [](char letter) { return letter >= '0' && letter <= '9'; });
    if (SizeWithoutPadding(bytes) > 0) by_kind[kind].push_back(path);
  }
  std::set<std::string> paths;
  for (const auto& [kind, alike] : by_kind) {
    if (paths.size() < kSweptFilesMax) paths.insert({alike.front(), alike.back()});
  }
  using Damage = SweptFile::Damage;
  std::vector<SweptFile> sweep;
  for (const std::string& path : paths) {
    const std::string_view bytes = image.ContentsOf(path);
    const size_t size = SizeWithoutPadding(bytes);
    sweep.push_back({path, Damage::kFlip, BesideHoleMarker(bytes, size / 2)});
    sweep.push_back({path, Damage::kCut, BesideHoleMarker(bytes, size * 2 / 3)});
    sweep.push_back({path, Damage::kRemoval});
  }
  return sweep;
}

std::vector<SweptFile> SweepOfWrites(const StoreImage& image, const WriteStarts& writes) {
  std::vector<SweptFile> sweep;
  for (const SweptFile& swept : SweepOfFiles(image)) {
    sweep.push_back(swept);
    if (swept.damage != SweptFile::Damage::kFlip) continue;
    const auto offsets = writes.contains(swept.path) ? writes.at(swept.path) : std::set<uint64_t>();
    for (const auto& [position, mask] : FlipsAtWrites(image.ContentsOf(swept.path), offsets))
      sweep.push_back({swept.path, swept.damage, position, mask});
  }
  return sweep;
}

StoreImage WithSweptFile(StoreImage image, const SweptFile& swept) {
  std::string& bytes = image.files.at(swept.path);
  switch (swept.damage) {
    case SweptFile::Damage::kFlip:
      bytes[swept.position] = static_cast<char>(bytes[swept.position] ^ swept.mask);
      break;
    case SweptFile::Damage::kCut:
      bytes.resize(swept.position);
      break;
    case SweptFile::Damage::kRemoval:
      image.files.erase(swept.path);
      break;
  }
  return image;
}

}  // namespace atrest::runner
