#include "harness/tools/export/jetstream/bucket_output.h"

#include <algorithm>
#include <utility>

#include "harness/tools/export/file_names.h"
#include "reference/base/assign.h"
#include "reference/base/utf8.h"

namespace atrest::exporting {
namespace {

constexpr char kDrafts[] = ".drafts";

// Whether NAME is a relative path that means what it says, and is harmless in a terminal.
bool IsHarmlessPath(const std::string& name) {
  constexpr size_t kPathBytesMax = 1024;
  constexpr size_t kComponentBytesMax = 255;
  const auto is_special = [](uint8_t c) { return c < ' ' || c == 0x7F || c == '\\'; };
  if (name.size() > kPathBytesMax || std::ranges::any_of(name, is_special) ||
      ReplaceBadUtf8(name) != name) {
    return false;
  }
  for (size_t begin = 0; begin <= name.size();) {
    const size_t end = std::min(name.find('/', begin), name.size());
    const std::string_view part = std::string_view(name).substr(begin, end - begin);
    if (part.empty() || part == "." || part == ".." || part.size() > kComponentBytesMax)
      return false;
    begin = end + 1;
  }
  return true;
}

}  // namespace

Result<std::unique_ptr<BucketOutput>> BucketOutput::ToFolder(env::FileSystem& files,
                                                             const std::string& folder,
                                                             const std::string& lines,
                                                             SyncTree sync) {
  ATREST_TRY(CheckFolderIsFree(files, folder));
  auto output = std::make_unique<BucketOutput>(files, nullptr);
  output->folder_ = folder;
  output->partial_ = PartialFolderOf(files, folder);
  output->sync_ = std::move(sync);
  output->is_unfinished_ = true;
  ATREST_TRY(files.MakeDirectories(output->PathOf(kDrafts)));
  ATREST_ASSIGN(output->lines_, MakeFileOutput(files, output->PathOf(lines)));
  return output;
}

BucketOutput::~BucketOutput() {
  lines_.reset();
  if (is_unfinished_) static_cast<void>(files_.RemoveAll(partial_));
}

std::string BucketOutput::PathOf(const std::string& within) const {
  return partial_ + "/" + within;
}

std::string BucketOutput::DraftPath(uint64_t draft) const {
  return PathOf(kDrafts) + "/" + std::to_string(draft);
}

Status BucketOutput::AppendToDraft(uint64_t draft, ByteView bytes) {
  ATREST_ASSIGN(const auto file,
                files_.Open(DraftPath(draft), env::FileSystem::Mode::kCreatePrivate));
  return file->Append(bytes);
}

// This fails if the path is taken, or if one of its directories is the name of a file.
bool BucketOutput::MakeRoomFor(const std::string& within) {
  const std::string path = PathOf(within);
  const std::string directory = path.substr(0, path.rfind('/'));
  return !files_.Exists(path) && files_.MakeDirectories(directory).ok() &&
         files_.Exists(directory + "/.");
}

Result<std::string> BucketOutput::Publish(uint64_t draft, const std::string& directory,
                                          const std::string& name) {
  constexpr int kNamesTriedMax = 1000;
  if (!files_.Exists(DraftPath(draft))) ATREST_TRY(AppendToDraft(draft, {}));
  std::string within = directory + "/" + name;
  if (!IsHarmlessPath(name) || !MakeRoomFor(within)) {
    ATREST_TRY(files_.MakeDirectories(PathOf(directory)));
    const std::string escaped = directory + "/" + FolderNames({name}).at(name);
    within = escaped;
    for (int i = 2; files_.Exists(PathOf(within)); ++i) {
      if (i > kNamesTriedMax) return Status(Code::kIo, "there is no free name like " + escaped);
      within = escaped + "~" + std::to_string(i);
    }
  }
  ATREST_TRY(files_.Rename(DraftPath(draft), PathOf(within)));
  return within;
}

Status BucketOutput::Finish() {
  ATREST_TRY(lines_->Finish());
  if (!has_files()) return {};
  ATREST_TRY(files_.RemoveAll(PathOf(kDrafts)));
  if (sync_) ATREST_TRY(sync_(partial_));
  is_unfinished_ = false;
  return FinishFolder(files_, partial_, folder_);
}

}  // namespace atrest::exporting
