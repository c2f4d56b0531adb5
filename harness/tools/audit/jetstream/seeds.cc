#include "harness/tools/audit/jetstream/seeds.h"

#include <utility>

namespace atrest::audit::jetstream {
namespace {

// A renamed copy may belong to any block. Beyond this many guesses, it stays unknown.
constexpr size_t kSeedGuessesMax = 256;

FoundSeed OfBlock(uint64_t number) { return {{}, nullptr, number, ":" + std::to_string(number)}; }

FoundSeed ByName(const OwnedFile& file) {
  if (!file.consumer.empty()) return {{}, nullptr, {}, "." + file.consumer};
  return file.number ? OfBlock(*file.number) : FoundSeed();
}

std::vector<FoundSeed> GuessesFor(const OwnedFile& file, const Owner& owner) {
  std::vector<FoundSeed> guesses = {ByName(file)};
  if (file.is_live) return guesses;
  guesses.emplace_back();
  for (const uint64_t number : owner.folder.blocks) {
    if (guesses.size() == kSeedGuessesMax) break;
    guesses.push_back(OfBlock(number));
  }
  return guesses;
}

}  // namespace

Seeds::Seeds(stores::Tree& tree, const Owner& owner, const Keys& keys) {
  js::Keyring keyring(keys.all());
  for (const OwnedFile& file : owner.files) {
    if (keyring.empty() || !js::CipherOfKeyFile(file.entry.size)) continue;
    const auto bytes = tree.Read(file.entry, 0);
    if (!bytes.ok() || bytes.value().size() != file.entry.size) continue;
    for (FoundSeed& guess : GuessesFor(file, owner)) {
      auto opened = keyring.Open(owner.folder, guess.context, bytes.value());
      if (!opened) continue;
      guess.seed = std::move(opened->seed);
      guess.key = opened->by;
      paths_by_context_.emplace(guess.context, file.entry.path);
      by_path_.emplace(file.entry.path, std::move(guess));
      break;
    }
  }
}

const FoundSeed* Seeds::In(const OwnedFile& file) const {
  const auto found = by_path_.find(file.entry.path);
  return found == by_path_.end() ? nullptr : &found->second;
}

std::vector<const FoundSeed*> Seeds::For(const OwnedFile& file) const {
  const std::string context = ByName(file).context;
  std::vector<const FoundSeed*> seeds;
  const auto [begin, end] = paths_by_context_.equal_range(context);
  for (auto it = begin; it != end && seeds.size() < kSeedGuessesMax; ++it)
    seeds.push_back(&by_path_.at(it->second));
  if (file.is_live) return seeds;
  for (const auto& [path, seed] : by_path_) {
    if (seeds.size() == kSeedGuessesMax) break;
    if (seed.context != context) seeds.push_back(&seed);
  }
  return seeds;
}

}  // namespace atrest::audit::jetstream
