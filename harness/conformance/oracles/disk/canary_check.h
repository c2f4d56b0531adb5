// The check "canary": no payload that was published under encryption, and no key, is found at any
// offset of any file: as it is, in base64 (either alphabet, all three alignments), in hexadecimal,
// in UTF-16 or with each byte as a character; also behind the escapes of a text format
// (unescape.h), and within gzip and zlib streams. Long payloads are searched for by three of their
// parts. Payloads that could occur by chance (short, or of few different bytes) are not searched
// for; MakeCanary makes one that cannot, and that compressors without an entropy code (LZ4, Snappy,
// S2) leave as it is.
//
// In files of an unknown format a text is searched for as a list of numbers too, and one that looks
// like a canary in pieces: scattered over pages, or between the marks of a compressor. A payload
// that is a single word is not, as it may be one of the format's own.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/conformance/oracles/disk/disk_finding.h"
#include "harness/conformance/oracles/disk/inflate.h"
#include "harness/conformance/oracles/disk/text_search.h"
#include "harness/stores/file_tree.h"

namespace atrest::disktruth {

// SIZE letters and digits without a repetition that a compressor could use: the same for the same
// seed, different for different ones. REQUIRES: SIZE >= 16.
std::string MakeCanary(uint64_t seed, size_t size = 24);

class CanaryCheck {
 public:
  enum class Format { kKnown, kAny };
  explicit CanaryCheck(Format format = Format::kKnown) : format_(format) {}

  // PAYLOAD is secret from now on, unless it was allowed. Findings call it WHAT, if that is given.
  void AddPayload(const std::string& payload, const std::string& what = "");
  // PAYLOAD was published, or put on disk, without encryption: it may be there, with all its parts.
  void Allow(const std::string& payload);
  // NAME ("key K") is shown in its place.
  void AddKey(const std::string& name, const std::string& key);
  // Names that are in clear by design; a payload that is part of one is not searched for.
  void AddClearName(const std::string& name) { clear_names_.insert(name); }

  // Searches BYTES, the contents of ENTRY; those before OLD_SIZE have been searched before, and
  // GOING_ON are the streams found in them, kept by the caller from search to search.
  void Search(const stores::TreeEntry& entry, ByteView bytes, size_t old_size,
              CompressedParts& going_on, Findings& findings) const;

  // Bytes before the end of a file that an occurrence across it may begin in.
  size_t overlap() const { return search_.overlap(); }

 private:
  struct Secret {
    std::string what;
    bool is_key = false;
    bool active = true;
    std::string text;
  };
  struct Form {
    size_t secret = 0;
    std::string_view name;
    std::string part;         // of the secret's text, as it is
    size_t piece = SIZE_MAX;  // of one in pieces: where it begins in the text
    size_t size = 0;          // of what is searched for
  };
  // One search of one file.
  struct Pass {
    const stores::TreeEntry& entry;
    Findings& findings;
    std::set<size_t> found;                             // one hit for a secret and a file
    std::map<size_t, std::map<size_t, size_t>> pieces;  // by secret: piece -> offset
  };
  // Where bytes that were made from those of the file come from.
  struct Source {
    const char* in = "";
    std::function<size_t(size_t)> offset;  // none: they are the file's own
    size_t searched = 0;                   // what ends there or before was searched for earlier
  };

  void SearchIn(ByteView bytes, size_t from, const Source& source, Pass& pass) const;
  void SearchTextIn(ByteView bytes, size_t from, const Source& source, Pass& pass) const;
  void JudgePieces(Pass& pass) const;
  void Report(const Secret& secret, const std::string& how, size_t offset, Pass& pass) const;
  void Add(const std::string& text, Secret secret);
  void AddForms(const std::string& part, size_t secret);
  void AddPieces(const std::string& text, size_t secret);
  void AddForm(std::string pattern, Form form);
  bool IsInClear(const std::string& part) const;

  Format format_;
  std::deque<Secret> secrets_;
  std::vector<Form> forms_;
  std::map<std::string, size_t> by_payload_;
  std::set<std::string> allowed_;
  std::set<std::string> clear_names_;
  TextSearch search_;
};

}  // namespace atrest::disktruth
