// Searches recorded writes (verdict/recording.h) for secrets that a look at the store between two
// steps cannot find: those in files that were removed, truncated or overwritten, in files without a
// name, and in files outside the store. It knows no file format.
// The written bytes are put together by file and offset, so a secret may be split over any number
// of writes. Bytes that stay in the store are left to the disk oracle and are not searched twice.
// Threads: none shared.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "harness/conformance/oracles/disk/canary_check.h"
#include "harness/conformance/oracles/disk/disk_finding.h"
#include "harness/scenario/verdict/recording.h"

namespace atrest::disktruth {

class WriteSearch {
 public:
  // When more written bytes than this are held, all are searched and most are dropped.
  static constexpr size_t kHeldMax = size_t{64} << 20;

  // Files named LOG in the harness's scratch directory are the server's log, which the disk oracle
  // searches as its output.
  explicit WriteSearch(std::string log = "", size_t held_max = kHeldMax)
      : log_(std::move(log)), held_max_(held_max) {}

  // The disk oracle has reported FINDINGS, so the same secrets in the same files are not repeated.
  void Exclude(const Findings& findings);

  // Follows the calls of one step, and returns at most one finding for a file and a requirement.
  // If IS_ENCRYPTING is false, the step may write plaintext.
  Findings Follow(const verdict::Recording& recording, const CanaryCheck& secrets,
                  bool is_encrypting);

  // The harness has changed the files, so the held bytes no longer describe them.
  void Forget();

 private:
  struct Extent {
    std::string bytes;
    CompressedParts streams;
  };
  struct File {
    std::string path;        // Its current name.
    std::string written_to;  // What a finding calls it.
    bool is_unlinked = false;
    std::map<uint64_t, Extent> extents;       // By offset. They neither overlap nor touch.
    std::map<uint64_t, uint64_t> unsearched;  // Ranges of offsets, each within one extent.
  };
  // The state of one call of Follow.
  struct Pass {
    const CanaryCheck& secrets;
    bool is_encrypting = false;
    Findings findings = {};
  };

  void Apply(const verdict::FileCall& call, Pass& pass);
  void Write(const verdict::FileCall& call, Pass& pass);
  void Truncate(File& file, uint64_t size, Pass& pass);
  void Move(const verdict::FileCall& call, Pass& pass);
  // Searches the unsearched ranges that overlap [BEGIN, END). FATE ends the message of a finding.
  void Search(File& file, uint64_t begin, uint64_t end, const char* fate, Pass& pass);
  void SearchName(const std::string& name, Pass& pass);
  void SearchHiddenFiles(Pass& pass);
  void Shrink(Pass& pass);
  void Report(Finding finding, const std::string& where, const char* fate, Pass& pass);
  File* Find(uint64_t number);
  std::string Shown(const std::string& path) const;

  const std::string log_;
  const size_t held_max_;
  size_t held_ = 0;
  std::map<uint64_t, File> files_;
  std::set<uint64_t> named_;  // Only these move with a directory. A server may remove millions.
  std::set<std::string> random_names_;                      // Paths that mkstemp or mkdtemp chose.
  std::set<std::pair<std::string, std::string>> excluded_;  // Kinds of secret and file names.
  std::set<std::pair<std::string, std::string>> reported_;  // Requirements and places.
};

}  // namespace atrest::disktruth
