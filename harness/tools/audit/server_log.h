// Audits the log of a server. Its lines name streams and clients. With tracing they also quote
// payloads, and a script that starts the server may have printed a key there.
// Memory: one piece and one line. Threads: one.
#pragma once

#include <string>
#include <string_view>

#include "harness/tools/audit/ledger.h"

namespace atrest::audit {

class LogAudit {
 public:
  // KEYS is borrowed. A file without the name of a log has to begin like one.
  LogAudit(const Keys& keys, bool is_named_like_log) : keys_(keys), is_log_(is_named_like_log) {}

  // Takes the next piece of the file, after decompression.
  void Add(ByteView piece);
  // Ends the last line. IS_WHOLE is false if a part of the file could not be read.
  void Finish(bool is_whole);

  bool is_log() const { return is_log_; }
  // Enters the file as a whole, under the worst cause that any of its lines has.
  void Enter(const Part& part, const std::string& file, uint64_t size, Ledger& ledger) const;

 private:
  void TakeLines(std::string_view lines);

  const Keys& keys_;
  bool is_log_;
  bool has_begun_ = false;
  std::string pending_;  // The line that the last piece has left open.
  uint64_t payloads_ = 0;
  bool has_key_ = false;
  bool has_unknown_lines_ = false;
};

}  // namespace atrest::audit
