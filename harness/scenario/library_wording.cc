#include "harness/scenario/library_wording.h"

namespace atrest::scenario {
namespace {

// The messages of libraries that name an error completely. A library may append details to them.
constexpr std::string_view kWholeLibraryMessages[] = {
    "checksum error",                 // bbolt
    "file size too small",            // bbolt, which now adds the size
    "invalid database",               // bbolt
    "log not found",                  // raft
    "message authentication failed",  // Go's ciphers
    "nats: timeout",                  // nats.go
    "parse error",                    // Go's flags
    "proto: integer overflow",        // protobuf
    "EOF",                            // Go's readers
};

// The beginnings of messages whose remainder has details that differ between versions.
constexpr std::string_view kLibraryMessageOpenings[] = {
    "msgpack decode error",
    "runtime error: invalid memory address",
    "runtime error: slice bounds out of range",
    "pq: duplicate key value",
    "Error 1062",  // MySQL's duplicate entry
};

bool BeginsWithSeparator(std::string_view details) {
  return details.empty() || std::string_view(" :,;(").find(details.front()) != details.npos;
}

// Replaces what follows `message` in `seen`. `tail` is the server's own text after it.
void ReplaceLibraryDetails(std::string_view message, std::string_view details,
                           std::string_view tail, std::string& seen) {
  const size_t found = seen.find(message);
  if (found == seen.npos) return;
  const size_t begin = found + message.size();
  const std::string_view rest = std::string_view(seen).substr(begin);
  if (!rest.ends_with(tail)) return;
  const size_t size = rest.size() - tail.size();
  if (BeginsWithSeparator(rest.substr(0, size))) seen.replace(begin, size, details);
}

}  // namespace

std::string WithLibraryWordingOf(std::string_view expected, std::string seen) {
  for (const std::string_view opening : kLibraryMessageOpenings) {
    if (const size_t at = expected.find(opening); at != expected.npos)
      ReplaceLibraryDetails(opening, expected.substr(at + opening.size()), "", seen);
  }
  for (const std::string_view message : kWholeLibraryMessages) {
    if (const size_t at = expected.find(message); at != expected.npos)
      ReplaceLibraryDetails(message, "", expected.substr(at + message.size()), seen);
  }
  return seen;
}

}  // namespace atrest::scenario
