// Remembers which uploads this user has begun and not finished. A cluster keeps the name of such a
// stream taken, and nothing on the server tells it from a stream that must not be touched.
// Each upload has an empty file, which is locked while its process lives.
// Errors: none. Without a usable directory, only this process remembers its uploads.
// Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "harness/drivers/client/connection.h"

namespace atrest::restore {

class UploadJournal {
 public:
  // DIRECTORY is created when it is needed, and may be empty for none.
  UploadJournal(std::string directory, const client::ServerAddress& server);
  ~UploadJournal();
  UploadJournal(const UploadJournal&) = delete;
  UploadJournal& operator=(const UploadJournal&) = delete;

  void Begin(const std::string& stream, int64_t now_ns);
  void End(const std::string& stream);
  // When the unfinished upload of STREAM began, unless there is none or another process is at it.
  std::optional<int64_t> Unfinished(const std::string& stream);

 private:
  struct Entry {
    int descriptor = -1;
    int64_t began_ns = 0;
  };

  std::string PathOf(const std::string& stream) const;
  int OpenLocked(const std::string& stream, int flags) const;

  const std::string directory_;
  std::string login_;  // Identifies the server and the account.
  std::map<std::string, Entry> entries_;
};

}  // namespace atrest::restore
