// Finds a keystream that was used twice, in files of any format.
//
// The target must be given payloads that begin with KnownPlaintext. Any two of these differ in each
// byte by the same XOR mask, and so do their ciphertexts if one keystream encrypts both. XORing
// each stored byte with the one four places later removes the mask. Two places that then agree in
// 32 random-looking bytes, but are no copies of each other, were encrypted with the same keystream.
// Earlier versions of the files count too, and so does what is stored in base64 or hexadecimal.
// Ownership: only digests are kept. Errors: a Status if the tree cannot be read.
// Threads: none shared.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "harness/conformance/oracles/disk/disk_finding.h"
#include "harness/stores/file_tree.h"
#include "reference/base/status.h"

namespace atrest::disktruth {

// One half repeats a byte, so it shows reuse at any alignment. The other half is incompressible,
// for stores that compress before they encrypt. The result repeats after 255 numbers.
std::string KnownPlaintext(size_t number);

// The search in bytes.
class MaskSearch {
 public:
  // It finds masks whose period divides `period`. `known` is one of the payloads, which is no
  // ciphertext wherever it occurs.
  MaskSearch(size_t period, const std::string& known);

  // Returns the offset of the first place that shares a keystream with an earlier one.
  std::optional<size_t> Search(ByteView bytes);
  // Whether the bytes so far have had a part of such a payload as it is.
  bool has_seen_plaintext() const { return has_seen_plaintext_; }
  // It remembers no further bytes, so it may miss a reuse.
  bool is_full() const;

 private:
  std::optional<size_t> SearchBytes(ByteView bytes);
  std::optional<size_t> SearchEncoded(ByteView bytes);

  size_t period_;
  std::map<uint64_t, uint64_t> windows_;  // The digest of the first stored bytes, by the window's.
  std::set<uint64_t> plaintext_;          // The windows of `known`.
  bool has_seen_plaintext_ = false;
};

// The search in all versions of the files of one scenario.
class KeystreamReuse {
 public:
  // Findings cite `requirement`. Larger files than `file_max` are left out.
  explicit KeystreamReuse(std::string requirement, uint64_t file_max = UINT64_MAX);

  // Reads the files that have changed. Only the first reuse of a scenario is reported.
  Status Look(stores::Tree& tree, Findings& findings);

 private:
  const std::string requirement_;
  const uint64_t file_max_;
  MaskSearch search_;
  std::map<std::string, std::pair<uint64_t, uint64_t>> versions_;  // Stamp and size, by path.
  bool has_reported_ = false;
};

Finding KeystreamFinding(const std::string& requirement, const std::string& file, uint64_t offset);

}  // namespace atrest::disktruth
