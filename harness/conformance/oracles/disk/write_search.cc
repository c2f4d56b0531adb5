#include "harness/conformance/oracles/disk/write_search.h"

#include <algorithm>
#include <iterator>

#include "harness/conformance/oracles/disk/random_names.h"

namespace atrest::disktruth {
namespace {

using verdict::FileCall;

constexpr uint64_t kEndOfFile = UINT64_MAX;
constexpr char kRemoved[] = ", which was later removed";

std::string LastNameOf(const std::string& path) { return path.substr(path.rfind('/') + 1); }

// Adds [BEGIN, END) to RANGES, and joins it with those that it overlaps or touches.
void AddRange(std::map<uint64_t, uint64_t>& ranges, uint64_t begin, uint64_t end) {
  auto next = ranges.upper_bound(begin);
  if (next != ranges.begin() && std::prev(next)->second >= begin) begin = (--next)->first;
  for (; next != ranges.end() && next->first <= end; next = ranges.erase(next))
    end = std::max(end, next->second);
  ranges[begin] = end;
}

// Changes PATH if it lies in the directory FROM, which has become TO.
bool MoveBelow(std::string& path, const std::string& from, const std::string& to) {
  const bool is_below = path.starts_with(from) && path[from.size()] == '/';
  if (is_below) path.replace(0, from.size(), to);
  return is_below;
}

}  // namespace

void WriteSearch::Exclude(const Findings& findings) {
  for (const Finding& finding : findings) {
    if (finding.check == Check::kCanary && finding.level != verdict::Level::kInfo)
      excluded_.emplace(finding.expected, LastNameOf(finding.file));
  }
}

Findings WriteSearch::Follow(const verdict::Recording& recording, const CanaryCheck& secrets,
                             bool is_encrypting) {
  Pass pass{secrets, is_encrypting};
  for (const FileCall& call : recording.calls) {
    if (call.error == 0) Apply(call, pass);
    if (held_ > held_max_) Shrink(pass);
  }
  SearchHiddenFiles(pass);
  return std::move(pass.findings);
}

void WriteSearch::Forget() {
  files_.clear();
  named_.clear();
  random_names_.clear();
  held_ = 0;
}

WriteSearch::File* WriteSearch::Find(uint64_t number) {
  const auto found = files_.find(number);
  return found == files_.end() ? nullptr : &found->second;
}

void WriteSearch::Apply(const FileCall& call, Pass& pass) {
  using Kind = FileCall::Kind;
  File* const file = Find(call.file);
  switch (call.kind) {
    case Kind::kCreate:
    case Kind::kMakeDirectory:
    case Kind::kSymlink:
      // Servers also create the ordinary directories of a store with the mode that mkdtemp uses.
      if (call.is_temporary && (call.kind == Kind::kCreate || !verdict::IsInStore(call.path))) {
        random_names_.insert(call.path);
        held_ += call.path.size();
      }
      return SearchName(LastNameOf(call.path) + "/" + call.data, pass);
    case Kind::kWrite:
      return Write(call, pass);
    case Kind::kTruncate:
      if (file != nullptr) Truncate(*file, call.offset, pass);
      return;
    case Kind::kRename:
    case Kind::kExchange:
    case Kind::kLink:
      return Move(call, pass);
    case Kind::kRemove:
      if (file != nullptr) Search(*file, 0, kEndOfFile, kRemoved, pass);
      named_.erase(call.file);
      return;
    case Kind::kSync:
    case Kind::kClose:
    case Kind::kSend:
      return;
  }
}

void WriteSearch::Write(const FileCall& call, Pass& pass) {
  const bool is_log = call.path.starts_with("<scratch>/") && LastNameOf(call.path) == log_;
  const uint64_t end = call.offset + call.data.size();
  if (is_log || end <= call.offset) return;
  if (!pass.is_encrypting && Find(call.file) == nullptr) return;
  File& file = files_[call.file];
  if (file.path.empty()) {
    file.path = call.path;
    file.written_to = Shown(call.path);
    held_ += sizeof file + 2 * call.path.size();
  }
  file.is_unlinked = call.is_unlinked;
  if (!file.is_unlinked) named_.insert(call.file);
  Search(file, call.offset, end, ", which was later overwritten", pass);

  auto extent = file.extents.upper_bound(call.offset);
  const auto end_of = [](const auto& it) { return it->first + it->second.bytes.size(); };
  if (extent != file.extents.begin() && end_of(std::prev(extent)) >= call.offset) {
    --extent;
  } else {
    extent = file.extents.try_emplace(call.offset).first;
    held_ += sizeof *extent;
  }
  std::string& bytes = extent->second.bytes;
  const size_t size_before = bytes.size();
  bytes.replace(call.offset - extent->first, call.data.size(), call.data);
  held_ += bytes.size() - size_before;
  for (auto next = std::next(extent); next != file.extents.end() && next->first <= end;
       next = file.extents.erase(next)) {
    if (end_of(next) > end) bytes.append(next->second.bytes, end - next->first);
  }
  if (pass.is_encrypting) AddRange(file.unsearched, call.offset, end);
}

void WriteSearch::Truncate(File& file, uint64_t size, Pass& pass) {
  Search(file, size, kEndOfFile, ", which was later truncated", pass);
  file.extents.erase(file.extents.lower_bound(size), file.extents.end());
  if (file.extents.empty()) return;
  auto& [offset, last] = *file.extents.rbegin();
  last.bytes.resize(std::min<uint64_t>(last.bytes.size(), size - offset));
}

void WriteSearch::Move(const FileCall& call, Pass& pass) {
  const bool is_exchange = call.kind == FileCall::Kind::kExchange;
  SearchName(LastNameOf(call.to), pass);
  File* const other = call.other == call.file ? nullptr : Find(call.other);
  if (other != nullptr && is_exchange) other->path = call.path;
  if (other != nullptr && !is_exchange) {
    Search(*other, 0, kEndOfFile, ", which was later replaced", pass);
    named_.erase(call.other);
  }
  if (File* const file = Find(call.file)) {
    file->path = call.to;
    file->is_unlinked = false;
    named_.insert(call.file);
    return;
  }
  for (const uint64_t number : named_) {
    std::string& path = files_.at(number).path;
    if (!MoveBelow(path, call.path, call.to) && is_exchange) MoveBelow(path, call.to, call.path);
  }
}

void WriteSearch::Search(File& file, uint64_t begin, uint64_t end, const char* fate, Pass& pass) {
  auto range = file.unsearched.upper_bound(begin);
  if (range != file.unsearched.begin() && std::prev(range)->second > begin) --range;
  Findings found;
  for (; range != file.unsearched.end() && range->first < end;
       range = file.unsearched.erase(range)) {
    auto& [offset, extent] = *std::prev(file.extents.upper_bound(range->first));
    // A secret may end in bytes that were written earlier.
    const size_t size =
        std::min<uint64_t>(extent.bytes.size(), range->second - offset + pass.secrets.overlap());
    std::erase_if(extent.streams, [&](size_t stream) { return stream >= size; });
    pass.secrets.Search({}, AsBytes(extent.bytes).first(size), range->first - offset,
                        extent.streams, found);
  }
  for (Finding& finding : found) {
    const bool is_reported = verdict::IsInStore(file.path) &&
                             excluded_.contains({finding.expected, LastNameOf(file.path)});
    if (!is_reported) Report(std::move(finding), file.written_to, fate, pass);
  }
}

// The name is not shown, because it holds the secret.
void WriteSearch::SearchName(const std::string& name, Pass& pass) {
  if (!pass.is_encrypting) return;
  Findings found;
  CompressedParts streams;
  pass.secrets.Search({}, AsBytes(name), 0, streams, found);
  for (Finding& finding : found) Report(std::move(finding), "a directory entry", "", pass);
}

void WriteSearch::SearchHiddenFiles(Pass& pass) {
  for (auto& [number, file] : files_) {
    if (file.is_unlinked) {
      Search(file, 0, kEndOfFile, ", which had no name at the time", pass);
    } else if (!verdict::IsInStore(file.path)) {
      Search(file, 0, kEndOfFile, ", which ended up outside the store", pass);
    }
  }
}

// The end of each recent file is kept, because the next write may complete a secret there.
void WriteSearch::Shrink(Pass& pass) {
  const size_t tail = pass.secrets.overlap();
  SearchHiddenFiles(pass);
  random_names_.clear();
  held_ = 0;
  for (auto it = files_.end(); it != files_.begin();) {
    File& file = (--it)->second;
    Search(file, 0, kEndOfFile, "", pass);
    if (file.extents.empty() || held_ > held_max_ / 2) {
      named_.erase(it->first);
      it = files_.erase(it);
      continue;
    }
    const auto& [offset, last] = *file.extents.rbegin();
    const size_t dropped = last.bytes.size() - std::min(last.bytes.size(), tail);
    file.extents = {{offset + dropped, Extent{last.bytes.substr(dropped), {}}}};
    held_ += sizeof file + 2 * file.path.size() + tail;
  }
}

void WriteSearch::Report(Finding finding, const std::string& where, const char* fate, Pass& pass) {
  if (!reported_.emplace(finding.requirement, where).second) return;
  finding.seen += ": it was written in plaintext to " + where + fate;
  finding.offset = 0;
  finding.written_to = where;
  finding.reported_as = verdict::Check::kRecordedWrites;
  pass.findings.push_back(std::move(finding));
}

std::string WriteSearch::Shown(const std::string& path) const {
  std::string shown;
  for (size_t begin = 0; begin < path.size();) {
    const size_t end = std::min(path.find('/', begin), path.size());
    const std::string name = path.substr(begin, end - begin);
    shown += random_names_.contains(path.substr(0, end))
                 ? MaskTemporaryName(name)
                 : MaskRandomParts(name, !verdict::IsInStore(path));
    if (end < path.size()) shown += '/';
    begin = end + 1;
  }
  return shown;
}

}  // namespace atrest::disktruth
