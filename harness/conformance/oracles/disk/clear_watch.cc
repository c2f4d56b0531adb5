#include "harness/conformance/oracles/disk/clear_watch.h"

#include <algorithm>

#include "harness/stores/content_digest.h"
#include "reference/base/assign.h"

namespace atrest::disktruth {
namespace {

// Read behind a part, so that what begins in it is seen whole.
constexpr uint64_t kTailBytes = uint64_t{1} << 20;

}  // namespace

ClearWatch::ClearWatch(const std::map<std::string, std::string>& keys)
    : canaries_(CanaryCheck::Format::kAny) {
  for (const auto& [name, key] : keys) canaries_.AddKey("key " + name, key);
}

void ClearWatch::Publish(const std::string& payload, const std::string& what) {
  if (IsSealing()) {
    canaries_.AddPayload(payload, what);
  } else {
    canaries_.Allow(payload);
  }
}

Result<Findings> ClearWatch::Look(stores::Tree& tree, const std::string& step) {
  ATREST_ASSIGN(const auto listed, tree.List());
  Findings findings;
  uint64_t left = kLookMax;
  for (auto& [path, file] : files_) file.is_listed = false;
  for (const stores::TreeEntry& entry : listed) {
    if (!files_.contains(entry.path)) SearchName(entry, findings);
    const bool has_bytes = entry.kind != stores::TreeEntry::Kind::kDirectory &&
                           entry.kind != stores::TreeEntry::Kind::kOther;
    if (has_bytes) ATREST_TRY(SearchFile(tree, entry, left, findings));
    files_[entry.path].is_listed = true;
  }
  std::erase_if(files_, [](const auto& file) { return !file.second.is_listed; });
  // A file that is written anew has the same secret at another place.
  std::erase_if(findings, [&](const Finding& finding) {
    return !said_.insert(finding.requirement + finding.file + '\n' + finding.seen).second;
  });
  for (Finding& finding : findings) finding.step = step;
  return findings;
}

Result<Findings> ClearWatch::LookForUnconverted(stores::Tree& tree, const std::string& step) {
  for (const auto& [payload, what] : std::exchange(unconverted_, {})) {
    if (!of_unconverted_)
      of_unconverted_ = std::make_unique<ClearWatch>(std::map<std::string, std::string>());
    of_unconverted_->canaries_.AddPayload(payload, what);
    of_unconverted_->files_.clear();
  }
  if (!of_unconverted_) return Findings();
  ATREST_ASSIGN(Findings found, of_unconverted_->Look(tree, step));
  Findings findings;
  for (Finding& finding : found) {
    if (finding.requirement != "D-01" || finding.level != verdict::Level::kMust) continue;
    finding.requirement = "H-js-converted";
    finding.level = verdict::Level::kShould;
    finding.expected = "no plaintext copy after encryption was enabled";
    finding.reported_as = verdict::Check::kWiderSearch;
    findings.push_back(std::move(finding));
  }
  return findings;
}

Status ClearWatch::SearchFile(stores::Tree& tree, const stores::TreeEntry& entry, uint64_t& left,
                              Findings& findings) {
  FileState& file = files_[entry.path];
  if (entry.stamp != 0 && entry.stamp == file.stamp && entry.size == file.size) return {};
  file.stamp = entry.stamp;
  file.size = entry.size;
  const uint64_t size = std::min(entry.size, left);
  left -= size;
  file.parts.resize(static_cast<size_t>((size + kPartBytes - 1) / kPartBytes));
  stores::TreeEntry part = entry;
  for (uint64_t from = 0; from < size; from += kPartBytes) {
    part.size = std::min(from + kPartBytes + kTailBytes, size);
    ATREST_ASSIGN(const auto bytes, tree.Read(part, from));
    const size_t before = findings.size();
    SearchPart(entry, bytes, file.parts[from / kPartBytes], findings);
    for (size_t made = before; made < findings.size(); ++made) findings[made].offset += from;
  }
  if (size == entry.size) return {};
  findings.push_back({Check::kCanary, "D-01", verdict::Level::kInfo, entry.path, size,
                      "files that can be searched in one look",
                      std::to_string(entry.size - size) + " bytes that were not searched", ""});
  return {};
}

void ClearWatch::SearchPart(const stores::TreeEntry& entry, ByteView bytes, Part& part,
                            Findings& findings) const {
  const bool is_known =
      part.size <= bytes.size() && ContentDigest(bytes.first(part.size)) == part.digest;
  if (!is_known) part = {};
  if (part.size < bytes.size()) canaries_.Search(entry, bytes, part.size, part.streams, findings);
  part.size = bytes.size();
  part.digest = ContentDigest(bytes);
}

void ClearWatch::SearchName(const stores::TreeEntry& entry, Findings& findings) const {
  const size_t before = findings.size();
  CompressedParts streams;
  canaries_.Search(entry, AsBytes(entry.path), 0, streams, findings);
  for (size_t made = before; made < findings.size(); ++made) findings[made].seen += " in its name";
}

}  // namespace atrest::disktruth
