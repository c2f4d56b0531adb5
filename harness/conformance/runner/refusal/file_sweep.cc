#include "harness/conformance/runner/refusal/file_sweep.h"

#include <map>
#include <set>
#include <string_view>

namespace atrest::runner {
namespace {

constexpr size_t kSweptFilesMax = 32;

// Damage to preallocated space would reach nothing. A ciphertext may end in a few zeros by chance.
size_t SizeWithoutPadding(std::string_view bytes) {
  constexpr size_t kPaddingMin = 64;
  const size_t used = bytes.find_last_not_of('\0') + 1;
  return bytes.size() - used >= kPaddingMin ? used : bytes.size();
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
    for (const Damage damage : {Damage::kFlip, Damage::kCut, Damage::kRemoval})
      sweep.push_back({path, damage});
  }
  return sweep;
}

StoreImage WithSweptFile(StoreImage image, const SweptFile& swept) {
  std::string& bytes = image.files.at(swept.path);
  const size_t size = SizeWithoutPadding(bytes);
  switch (swept.damage) {
    case SweptFile::Damage::kFlip:
      bytes[size / 2] = static_cast<char>(bytes[size / 2] ^ 1);
      break;
    case SweptFile::Damage::kCut:
      bytes.resize(size * 2 / 3);
      break;
    case SweptFile::Damage::kRemoval:
      image.files.erase(swept.path);
      break;
  }
  return image;
}

}  // namespace atrest::runner
