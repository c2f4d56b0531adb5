#include "harness/conformance/oracles/run/opaque/alterations.h"

#include <algorithm>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>

#include "harness/conformance/oracles/run/opaque/blind_damage.h"

namespace atrest::runner {
namespace {

// The searches below consider only so many files.
constexpr size_t kAlteredFilesMax = 32;
constexpr size_t kDamagedFilesMax = 8;
// All subsets of so many files are tried.
constexpr size_t kSubsetFilesMax = 5;
// A larger file is not taken for a key file or a header with fields.
constexpr size_t kKeyFileBytesMax = 4096;
constexpr size_t kHeaderFieldsMax = 8;
// So many equal bytes separate two fields in which the stores differ.
constexpr size_t kFieldGapBytes = 3;
// The usual sizes of a key or a digest (raw, in base64 and in hexadecimal), each with its distance
// from an end of the field, where a salt may lie.
constexpr std::pair<size_t, size_t> kKeyFieldShapes[] = {
    {32, 0}, {32, 16}, {16, 0}, {44, 0}, {64, 0}};
// A header that is written together with the first message is sought in so many bytes.
constexpr size_t kLateHeaderBytes = 256;
// Fewer candidates for damage, or ones that lie closer together, belong to metadata.
constexpr size_t kFileCandidatesMin = 100;
constexpr size_t kCandidateSpanMin = 2048;
// With four payloads of one size, these places lie near the middle of each, far from any header.
constexpr size_t kDamagePercents[] = {13, 39, 61, 89};

void AddOnce(Alteration alteration, std::vector<Alteration>& all) {
  if (std::ranges::find(all, alteration) == all.end()) all.push_back(std::move(alteration));
}

// The edits that turn `from` into `to`. Those of small files come first, as they hold no messages.
Alteration DifferencesBetween(const StoreImage& from, const StoreImage& to) {
  Alteration edits;
  for (const auto& [path, bytes] : to.files) {
    if (!from.files.contains(path) || from.ContentsOf(path) != bytes)
      edits.push_back({path, bytes});
  }
  for (const auto& [path, bytes] : from.files) {
    if (!to.files.contains(path)) edits.push_back({path, std::nullopt});
  }
  std::ranges::stable_sort(edits, {}, [&](const FileEdit& edit) {
    return std::max(from.ContentsOf(edit.path).size(), to.ContentsOf(edit.path).size());
  });
  if (edits.size() > kAlteredFilesMax) edits.resize(kAlteredFilesMax);
  return edits;
}

size_t CommonPrefixOf(std::string_view a, std::string_view b) {
  return static_cast<size_t>(std::ranges::mismatch(a, b).in1 - a.begin());
}

struct HeaderField {
  size_t begin = 0;
  size_t end = 0;
};

// The stretches in which two headers of the same size differ. Since fields need not be separated,
// the parts of these stretches that have the size of a key follow.
std::vector<HeaderField> DifferingFields(std::string_view a, std::string_view b) {
  std::vector<HeaderField> fields;
  for (size_t end = 0; fields.size() < kHeaderFieldsMax;) {
    const size_t begin = end + CommonPrefixOf(a.substr(end), b.substr(end));
    if (begin == a.size()) break;
    end = begin;
    for (size_t at = begin; at < a.size() && at < end + kFieldGapBytes; ++at) {
      if (a[at] != b[at]) end = at + 1;
    }
    fields.push_back({begin, end});
  }
  for (const auto& [begin, end] : std::vector(fields)) {
    for (const auto& [size, margin] : kKeyFieldShapes) {
      if (begin + margin + size >= end) continue;
      fields.push_back({begin + margin, begin + margin + size});
      fields.push_back({end - margin - size, end - margin});
    }
  }
  return fields;
}

// Replaces the given parts of `own` by those of `taken`, unless that changes nothing or everything.
void AddSplice(const std::string& path, std::string_view own, std::string_view taken,
               std::initializer_list<HeaderField> parts, std::vector<Alteration>& all) {
  Alteration edits;
  for (const auto& [begin, end] : parts) {
    const std::string_view part = taken.substr(begin, end - begin);
    if (part != own.substr(begin, end - begin) && part.size() < own.size())
      edits.push_back({path, part, begin});
  }
  if (!edits.empty()) AddOnce(std::move(edits), all);
}

// The files that may hold a key and that the rotation has written.
std::vector<std::string> SmallChangedFiles(const StoreImage& before, const StoreImage& after) {
  std::vector<std::string> paths;
  for (const FileEdit& edit : DifferencesBetween(before, after)) {
    if (edit.bytes && edit.bytes->size() <= kKeyFileBytesMax) paths.push_back(edit.path);
  }
  return paths;
}

// Restores each small file whose earlier contents still exist in some file.
Alteration SurvivingVersions(const StoreImage& before, const StoreImage& after) {
  Alteration edits;
  for (const FileEdit& edit : DifferencesBetween(after, before)) {
    if (!edit.bytes || edit.bytes->empty() || edit.bytes->size() > kKeyFileBytesMax) continue;
    const auto holds_it = [&](const auto& file) { return file.second.contains(*edit.bytes); };
    if (std::ranges::any_of(after.files, holds_it)) edits.push_back(edit);
  }
  return edits;
}

}  // namespace

std::vector<Alteration> FileMixtures(const StoreImage& store, const StoreImage& other) {
  const Alteration all = DifferencesBetween(store, other);
  std::vector<Alteration> mixtures;
  const auto add = [&](const auto& is_taken) {
    Alteration edits;
    for (size_t i = 0; i < all.size(); ++i) {
      if (is_taken(i)) edits.push_back(all[i]);
    }
    if (!edits.empty() && edits.size() < all.size()) AddOnce(std::move(edits), mixtures);
  };
  for (size_t file = 0; file < all.size(); ++file) {
    add([&](size_t i) { return i <= file; });
    add([&](size_t i) { return i == file; });
    add([&](size_t i) { return i != file; });
  }
  // A store may adopt any key if the file with its check is missing.
  for (const FileEdit& edit : all) {
    if (store.files.contains(edit.path) && store.ContentsOf(edit.path).size() <= kKeyFileBytesMax)
      AddOnce({{edit.path, std::nullopt}}, mixtures);
  }
  const size_t smallest = std::min(all.size(), kSubsetFilesMax);
  for (size_t subset = 1; subset < size_t{1} << smallest; ++subset)
    add([&](size_t i) { return i < smallest && (subset >> i & 1) != 0; });
  return mixtures;
}

std::vector<Alteration> HeaderMixtures(const StoreStates& store, const StoreStates& other) {
  std::vector<Alteration> headers;
  std::vector<Alteration> fields;
  Alteration all_headers;
  for (const FileEdit& edit : DifferencesBetween(store.after, other.after)) {
    const std::string_view own = store.after.ContentsOf(edit.path);
    const std::string_view taken = edit.bytes.value_or("").substr(0, own.size());
    const std::string_view empty = other.before.ContentsOf(edit.path);
    // A preallocated file keeps its size, and a header may count the messages.
    const size_t unchanged = CommonPrefixOf(empty, taken);
    const size_t size =
        std::min(empty.size() < own.size() ? empty.size() : unchanged, taken.size());
    AddSplice(edit.path, own, taken, {{0, size}}, headers);
    AddSplice(edit.path, own, taken, {{0, unchanged}}, headers);
    if (size > 0) all_headers.push_back({edit.path, taken.substr(0, size), 0});
    const size_t last = std::min(size > 0 ? size : kLateHeaderBytes, taken.size());
    if (last > kKeyFileBytesMax) continue;
    // Each field may be the key check, the end of the header, or a readable data key.
    for (const auto& [begin, end] : DifferingFields(own.substr(0, last), taken.substr(0, last))) {
      AddSplice(edit.path, own, taken, {{0, end}}, fields);
      if (size == 0) continue;
      AddSplice(edit.path, own, taken, {{begin, end}}, fields);
      AddSplice(edit.path, own, taken, {{0, begin}, {end, last}}, fields);
    }
  }
  if (all_headers.size() > 1) headers.push_back(std::move(all_headers));
  for (Alteration& field : fields) AddOnce(std::move(field), headers);
  return headers;
}

std::vector<Alteration> LeftoverMixtures(const StoreImage& before, const StoreImage& after) {
  const Alteration surviving = SurvivingVersions(before, after);
  std::vector<Alteration> moves = {{}};
  AddOnce(surviving, moves);
  for (const FileEdit& edit : surviving) AddOnce({edit}, moves);
  // A leftover can also be a new file, such as a new data key that the old key encrypts.
  const std::vector<std::string> changed = SmallChangedFiles(before, after);
  for (const std::string& leftover : changed) {
    for (const std::string& path : changed) {
      if (!before.files.contains(leftover) && before.files.contains(path))
        AddOnce({{path, after.ContentsOf(leftover)}}, moves);
    }
  }
  // A check of the new key can hide a leftover, and a store may fall back on one by itself.
  std::vector<Alteration> mixtures = moves;
  for (const Alteration& move : moves) {
    for (const std::string& path : changed) {
      if (std::ranges::contains(move, path, &FileEdit::path)) continue;
      mixtures.push_back(move);
      mixtures.back().push_back({path, std::nullopt});
    }
  }
  return mixtures;
}

std::vector<Alteration> SingleFileDamage(const StoreStates& store) {
  std::vector<std::pair<std::string, std::vector<size_t>>> candidates;
  for (const auto& [path, contents] : store.after.files) {
    const std::string_view bytes = contents;
    const std::string_view earlier = store.before.ContentsOf(path);
    std::vector<size_t> offsets = DamageCandidatesIn(AsBytes(bytes));
    std::erase_if(offsets, [&](size_t at) {
      return at < earlier.size() && earlier.substr(at, 2) == bytes.substr(at, 2);
    });
    if (offsets.size() >= kFileCandidatesMin &&
        offsets.back() - offsets.front() >= kCandidateSpanMin)
      candidates.emplace_back(path, std::move(offsets));
  }
  std::ranges::stable_sort(candidates, std::ranges::greater(),
                           [](const auto& file) { return file.second.size(); });
  if (candidates.size() > kDamagedFilesMax) candidates.resize(kDamagedFilesMax);
  std::vector<Alteration> single;
  std::vector<Alteration> together;
  for (const size_t percent : kDamagePercents) {
    Alteration all;
    for (const auto& [path, offsets] : candidates) {
      const size_t at = offsets[offsets.size() * percent / 100];
      all.push_back({path, store.after.ContentsOf(path).substr(at + 1, 1), at});
      single.push_back({all.back()});
    }
    if (all.size() > 1) together.push_back(std::move(all));
  }
  single.insert(single.end(), together.begin(), together.end());
  return single;
}

}  // namespace atrest::runner
