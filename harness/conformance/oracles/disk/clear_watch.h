// The clear watch: whether anything that a target was given to seal stands in clear in the files
// that it writes, whatever their format is. It knows no record and no checksum: it searches bytes
// (canary_check.h) for the payloads that were published under encryption and for the keys. What was
// published in clear before or since, and names of channels and clients, may be there.
//
// Use: tell it each start, publish and name as they happen, and call Look behind each step. Where
// the format is known, DiskTruth (disk_truth.h) does this and much more.
//
// Files of any size are read in parts of kPartBytes, and of a file that grew or changed only the
// parts that are not as they were are searched: what was there before it was secret is no leak.
// Ownership: of a file only sizes and digests are kept. Findings are said once.
// Errors: a Status where the tree could not be read.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/oracles/disk/canary_check.h"
#include "harness/conformance/oracles/disk/disk_finding.h"
#include "harness/conformance/oracles/disk/history.h"
#include "harness/stores/file_tree.h"
#include "reference/base/status.h"

namespace atrest::disktruth {

class ClearWatch {
 public:
  static constexpr uint64_t kPartBytes = uint64_t{8} << 20;
  // What is read of all files in one look; a file beyond it is named as not searched.
  static constexpr uint64_t kLookMax = uint64_t{4} << 30;

  // KEYS of the run, by name.
  explicit ClearWatch(const std::map<std::string, std::string>& keys);

  // The target runs from now on, with MODE.
  void Start(const Mode& mode) { mode_ = mode; }
  // Secret if MODE says so, else in clear with all that is in it. WHAT is as in CanaryCheck.
  void Publish(const std::string& payload, const std::string& what = "");
  // Bytes that may be a publish or anything else: secret is what Publish says.
  void Send(const std::string& bytes) {
    if (!IsSealing()) canaries_.Allow(bytes);
  }
  // A further key, which findings call NAME. The next look searches all files again.
  void AddKey(const std::string& name, const std::string& key) {
    canaries_.AddKey(name, key);
    files_.clear();
  }
  // Of a channel, client, durable or queue.
  void AddName(const std::string& name) { canaries_.AddClearName(name); }

  // What is found now and was not said before. STEP labels the findings.
  Result<Findings> Look(stores::Tree& tree, const std::string& step);

  // The target has got this payload without a key, and converts its store once it has one.
  void AddUnconverted(const std::string& payload, const std::string& what = "") {
    unconverted_.emplace_back(payload, what);
  }
  // The same search for those payloads, in a store that should have been converted by now.
  Result<Findings> LookForUnconverted(stores::Tree& tree, const std::string& step);

  // The secrets so far, for a search of other bytes than those of the tree.
  const CanaryCheck& canaries() const { return canaries_; }
  bool IsSealing() const { return mode_.is_judged && mode_.encrypt; }

 private:
  // So many bytes as of the last look, with a digest that stands for them.
  struct Part {
    uint64_t size = 0;
    uint64_t digest = 0;
    CompressedParts streams;  // that went on at their end
  };
  struct FileState {
    uint64_t size = 0;
    uint64_t stamp = 0;
    bool is_listed = false;
    std::vector<Part> parts;
  };

  Status SearchFile(stores::Tree& tree, const stores::TreeEntry& entry, uint64_t& left,
                    Findings& findings);
  void SearchPart(const stores::TreeEntry& entry, ByteView bytes, Part& part,
                  Findings& findings) const;
  void SearchName(const stores::TreeEntry& entry, Findings& findings) const;

  Mode mode_;
  CanaryCheck canaries_;
  std::map<std::string, FileState> files_;
  std::set<std::string> said_;
  // They are only prepared for the search if the store ever gets a key.
  std::vector<std::pair<std::string, std::string>> unconverted_;
  std::unique_ptr<ClearWatch> of_unconverted_;
};

}  // namespace atrest::disktruth
