// The classes into which an audit divides the bytes of a store, and the reasons for which bytes are
// not shown to be encrypted under the current key. Each format defines its own causes as constants.
// Threads: values.
#pragma once

#include <array>
#include <cstddef>
#include <string_view>

namespace atrest::audit {

enum class ByteClass {
  kCurrentKey,  // Decrypted with the current key, and confirmed by a tag or a checksum.
  kRetiredKey,
  kPlaintextPayload,  // Payloads and headers, compressed or not.
  kPlaintextMetadata,
  kStructure,  // Sizes, sequences, times, checksums and zeros.
  kUnknown,
};

inline constexpr std::array kByteClasses = {
    ByteClass::kCurrentKey,        ByteClass::kRetiredKey, ByteClass::kPlaintextPayload,
    ByteClass::kPlaintextMetadata, ByteClass::kStructure,  ByteClass::kUnknown};

enum class Remedy {
  kNone,        // The server always writes this.
  kReseal,      // `atrest reseal` writes a store without it.
  kRescue,      // The store is damaged, so `atrest rescue` has to write the new one.
  kRemove,      // No server needs the file.
  kGiveKey,     // Another key may decrypt it.
  kReread,      // The input could not be read in full.
  kDestroyLog,  // The file is a log, which no rewrite of the store changes.
};

struct Cause {
  std::string_view id;  // Stable, because it appears in JSON.
  ByteClass byte_class = ByteClass::kUnknown;
  Remedy remedy = Remedy::kNone;
  std::string_view text = {};    // In whole sentences.
  std::string_view defect = {};  // Its ID in scenarios/defects.json, if it is a known defect.
  // Set only for unknown bytes that are proved to hold no message. They do not prevent a pass.
  bool holds_no_message = false;
  bool reveals_key = false;       // This fails every audit.
  bool exposes_subjects = false;  // So does this, because a server should have encrypted them.
};

// The causes that all formats share.
inline constexpr Cause kUnrecognized{
    "unrecognized", ByteClass::kUnknown, Remedy::kRescue,
    "These bytes of a server's file can be neither decrypted nor decoded. They may be damage or an "
    "incomplete write, and they could hold a message."};
inline constexpr Cause kLocked{
    "not-decrypted", ByteClass::kUnknown, Remedy::kGiveKey,
    "These bytes are where ciphertext belongs, but no given key decrypts them."};
inline constexpr Cause kUnderOtherForm{
    "other-form-of-configured-key", ByteClass::kUnknown, Remedy::kGiveKey,
    "This data is encrypted under another form of the configured key. The server uses the key "
    "exactly as it is configured, so it cannot decrypt this data."};
inline constexpr Cause kUnderRetiredKey{"retired-key", ByteClass::kRetiredKey, Remedy::kReseal,
                                        "A retired key still decrypts this data."};
inline constexpr Cause kStrayPlaintext{
    "plaintext-leftover", ByteClass::kPlaintextPayload, Remedy::kRemove,
    "Files that no stream uses hold messages in plaintext. No server encrypts such files."};
inline constexpr Cause kStrayFile{
    "stray-file", ByteClass::kUnknown, Remedy::kRemove,
    "No stream uses these files, and their contents are not known. They could hold messages."};
inline constexpr Cause kUnreadable{
    "unreadable", ByteClass::kUnknown, Remedy::kReread,
    "These files could not be read in full, or are links that could not be followed."};

}  // namespace atrest::audit
