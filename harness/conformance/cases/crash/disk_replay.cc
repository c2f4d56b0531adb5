#include "harness/conformance/cases/crash/disk_replay.h"

#include <algorithm>
#include <utility>

namespace atrest::crash {
namespace {

using verdict::FileCall;
using verdict::IsInStore;
using CallKind = FileCall::Kind;

constexpr uint64_t kReplayedFileMax = uint64_t{64} << 20;

Status Unmodelled(const std::string& what) {
  return Status(Code::kUnsupported, "the target " + what + ", which crash testing cannot model");
}

void Save(DiskReplay::File& file) {
  file.safe.reset();
  ++file.changes;
}

}  // namespace

bool IsSync(const FileCall& call) {
  if (call.error != 0 || call.is_cut_off) return false;
  if (call.kind == CallKind::kSync) return call.path.empty() || IsInStore(call.path);
  return call.kind == CallKind::kWrite && call.is_synced && IsInStore(call.path);
}

DiskReplay::DiskReplay(const Image& base, verdict::CrashModel model)
    : model_(model), directories_(base.directories) {
  for (const auto& [path, bytes] : base.files) files_[path] = std::make_shared<File>(File{bytes});
}

Image DiskReplay::Current() const {
  Image image{{}, directories_};
  for (const auto& [path, file] : files_) image.files[path] = file->bytes;
  return image;
}

// A file of the base image gets its number with the first call that names it.
std::shared_ptr<DiskReplay::File> DiskReplay::Find(const FileCall& call) {
  if (const auto known = by_number_.find(call.file); known != by_number_.end())
    return known->second;
  const auto named = files_.find(call.path);
  if (named == files_.end() || call.is_unlinked) return nullptr;
  if (call.file != 0) by_number_[call.file] = named->second;
  return named->second;
}

Status DiskReplay::Apply(const FileCall& call) {
  if (call.error != 0) return Status();
  const bool is_in_store = IsInStore(call.path) && call.path != ".";
  switch (call.kind) {
    case CallKind::kCreate: {
      const auto file = std::make_shared<File>();
      if (call.file != 0) by_number_[call.file] = file;
      if (is_in_store && !call.is_unlinked) files_[call.path] = file;
      return Status();
    }
    case CallKind::kMakeDirectory:
      if (is_in_store) directories_.insert(call.path);
      return Status();
    case CallKind::kRemove:
      files_.erase(call.path);
      directories_.erase(call.path);
      return Status();
    case CallKind::kRename:
    case CallKind::kLink:
      return Name(call);
    case CallKind::kExchange:
      return is_in_store || IsInStore(call.to) ? Unmodelled("exchanges two files") : Status();
    case CallKind::kSymlink:
      return is_in_store ? Unmodelled("creates a symbolic link in its store") : Status();
    case CallKind::kWrite:
    case CallKind::kTruncate:
    case CallKind::kSync:
    case CallKind::kClose:
      return Change(call);
    case CallKind::kSend:
      break;
  }
  return Status();
}

Status DiskReplay::Change(const FileCall& call) {
  if (call.kind == CallKind::kSync && call.path.empty() && !call.is_cut_off) {
    for (const auto& [number, file] : by_number_) Save(*file);
    return Status();
  }
  // If a file of the store is unknown, the final comparison with the real store reports it.
  const std::shared_ptr<File> file = Find(call);
  if (file == nullptr) return Status();
  if (call.offset + call.data.size() > kReplayedFileMax)
    return Unmodelled("writes a file of more than 64 MiB");
  if (call.kind == CallKind::kWrite) {
    if (!file->safe) file->safe = file->bytes;
    file->bytes.resize(std::max<size_t>(file->bytes.size(), call.offset));
    file->bytes.replace(call.offset, call.data.size(), call.data);
  } else if (call.kind == CallKind::kTruncate) {
    file->bytes.resize(call.offset);
    if (file->safe) file->safe->resize(call.offset);
    file->is_saved_by_close = file->is_saved_by_close || call.offset == 0;
  }
  ++file->changes;
  const bool is_flushed =
      call.kind == CallKind::kClose && std::exchange(file->is_saved_by_close, false);
  if (is_flushed || (!call.is_cut_off && (call.kind == CallKind::kSync || call.is_synced)))
    Save(*file);
  return Status();
}

Status DiskReplay::Name(const FileCall& call) {
  if (call.path == call.to) return Status();
  if (directories_.contains(call.path)) {
    MoveDirectory(call.path, call.to);
    return Status();
  }
  const std::shared_ptr<File> file = Find(call);
  if (call.kind == CallKind::kRename) files_.erase(call.path);
  if (!IsInStore(call.to)) return Status();
  if (file == nullptr) return Unmodelled("moves " + call.to + " into its store from elsewhere");
  if (model_ != verdict::CrashModel::kXfs && files_.contains(call.to)) Save(*file);
  files_[call.to] = file;
  return Status();
}

void DiskReplay::MoveDirectory(const std::string& from, const std::string& to) {
  const auto moved = [&](const std::string& path) {
    return IsAtOrBelow(path, from) ? to + path.substr(from.size()) : path;
  };
  for (auto& [path, file] : std::exchange(files_, {})) {
    if (IsInStore(moved(path))) files_[moved(path)] = std::move(file);
  }
  for (const std::string& path : std::exchange(directories_, {})) {
    if (IsInStore(moved(path))) directories_.insert(moved(path));
  }
}

}  // namespace atrest::crash
