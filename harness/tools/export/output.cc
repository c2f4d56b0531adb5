#include "harness/tools/export/output.h"

#include <cerrno>
#include <cstring>
#include <utility>

#include "harness/tools/common/out_folder.h"
#include "harness/stores/volume_files.h"

namespace atrest::exporting {
namespace {

constexpr size_t kBufferSize = 1u << 16;

class StreamOutput : public Output {
 public:
  explicit StreamOutput(std::FILE* stream) : stream_(stream) {}
  Status Write(std::string_view bytes) override {
    const bool written = std::fwrite(bytes.data(), 1, bytes.size(), stream_) == bytes.size();
    return written ? Status() : Failed();
  }
  Status Finish() override { return std::fflush(stream_) == 0 ? Status() : Failed(); }

 private:
  static Status Failed() {
    return Status(Code::kIo, std::string("cannot write the output: ") + std::strerror(errno));
  }
  std::FILE* stream_;
};

class FileOutput : public Output {
 public:
  FileOutput(env::FileSystem& files, std::string path, std::unique_ptr<env::File> file)
      : files_(files), path_(std::move(path)), file_(std::move(file)) {}
  ~FileOutput() override {
    if (file_ != nullptr) (void)files_.Remove(path_ + kPartial);
  }

  Status Write(std::string_view bytes) override {
    buffer_ += bytes;
    return buffer_.size() < kBufferSize ? Status() : Flush();
  }

  Status Finish() override {
    ATREST_TRY(Flush());
    ATREST_TRY(file_->Sync());
    file_.reset();
    return TakeName(files_, path_);
  }

 private:
  Status Flush() {
    const std::string bytes = std::exchange(buffer_, {});
    return file_->Append(AsBytes(bytes));
  }

  env::FileSystem& files_;
  const std::string path_;
  std::unique_ptr<env::File> file_;  // null once all is in it
  std::string buffer_;
};

}  // namespace

Status CheckIsFree(env::FileSystem& files, const std::string& path) {
  if (files.Exists(path)) {
    return Status(Code::kInvalid, path + " already exists and will not be overwritten");
  }
  if (files.Exists(path + kPartial)) {
    return Status(Code::kInvalid, path + kPartial +
                                      " belongs to an export that was interrupted or is still "
                                      "running; remove it, or choose another output name");
  }
  return Status();
}

Status TakeName(env::FileSystem& files, const std::string& path) {
  if (files.Exists(path)) {
    return Status(
        Code::kInvalid,
        path + " was created during the export; the complete export is in " + path + kPartial);
  }
  ATREST_TRY(files.Rename(path + kPartial, path));
  const size_t slash = path.rfind('/');
  return files.SyncDirectory(slash == std::string::npos ? "." : path.substr(0, slash + 1));
}

std::string PartialFolderOf(env::FileSystem& files, const std::string& folder) {
  return files.Exists(folder) ? folder + "/" + stores::kUnfinishedInVolume : folder + kPartial;
}

Status CheckFolderIsFree(env::FileSystem& files, const std::string& folder) {
  ATREST_TRY(stores::CheckHasNoUnfinishedOutput(files, folder));
  return stores::IsEmptyVolume(files, folder) ? Status() : CheckIsFree(files, folder);
}

Status FinishFolder(env::FileSystem& files, const std::string& partial, const std::string& folder) {
  if (partial == folder + kPartial) return TakeName(files, folder);
  return rescue::MoveIntoVolume(files, folder)
      .WithPrefix("the export is left in " + partial + ": ");
}

std::unique_ptr<Output> MakeStreamOutput(std::FILE* stream) {
  return std::make_unique<StreamOutput>(stream);
}

Result<std::unique_ptr<Output>> MakeFileOutput(env::FileSystem& files, const std::string& path) {
  ATREST_TRY(CheckIsFree(files, path));
  auto file = files.Open(path + kPartial, env::FileSystem::Mode::kCreateExclusive);
  if (!file.ok()) return file.status();
  return std::unique_ptr<Output>(
      std::make_unique<FileOutput>(files, path, std::move(file).value()));
}

}  // namespace atrest::exporting
