#include "harness/tools/restore/upload_journal.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <utility>

#include "harness/drivers/client/server_url.h"
#include "harness/stores/sealing.h"

namespace atrest::restore {

UploadJournal::UploadJournal(std::string directory, const client::ServerAddress& server)
    : directory_(std::move(directory)),
      login_(server.domain + "\n" + server.credentials.public_key + "\n" + server.credentials.jwt +
             "\n" + server.certificate + "\n") {
  for (const client::ServerUrl& url : client::ParseServerUrls(server.url))
    login_ += url.user + "@" + url.endpoint + "\n";
}

UploadJournal::~UploadJournal() {
  for (const auto& [stream, entry] : entries_) {
    if (entry.descriptor >= 0) ::close(entry.descriptor);
  }
}

std::string UploadJournal::PathOf(const std::string& stream) const {
  return directory_ + "/restore-" + ToHex(stores::Sha256({AsBytes(login_), AsBytes(stream)}));
}

int UploadJournal::OpenLocked(const std::string& stream, int flags) const {
  if (directory_.empty()) return -1;
  const int descriptor =
      ::open(PathOf(stream).c_str(), O_RDWR | O_CLOEXEC | O_NOFOLLOW | flags, S_IRUSR | S_IWUSR);
  if (descriptor < 0 || ::flock(descriptor, LOCK_EX | LOCK_NB) == 0) return descriptor;
  ::close(descriptor);
  return -1;
}

void UploadJournal::Begin(const std::string& stream, int64_t now_ns) {
  End(stream);
  std::error_code error;
  if (!directory_.empty()) std::filesystem::create_directories(directory_, error);
  entries_[stream] = {OpenLocked(stream, O_CREAT | O_TRUNC), now_ns};
}

void UploadJournal::End(const std::string& stream) {
  const auto found = entries_.find(stream);
  if (found == entries_.end()) return;
  if (found->second.descriptor >= 0) {
    ::unlink(PathOf(stream).c_str());
    ::close(found->second.descriptor);
  }
  entries_.erase(found);
}

std::optional<int64_t> UploadJournal::Unfinished(const std::string& stream) {
  constexpr int64_t kNsPerSecond = 1'000'000'000;
  if (!entries_.contains(stream)) {
    const int descriptor = OpenLocked(stream, 0);
    if (descriptor < 0) return std::nullopt;
    struct stat file = {};
    ::fstat(descriptor, &file);
    entries_[stream] = {descriptor, file.st_mtim.tv_sec * kNsPerSecond + file.st_mtim.tv_nsec};
  }
  return entries_[stream].began_ns;
}

}  // namespace atrest::restore
