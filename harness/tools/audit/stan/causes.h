// The causes of exposed and unknown bytes in the stores of NATS Streaming.
#pragma once

#include "harness/tools/audit/cause.h"

namespace atrest::audit::stan {

inline constexpr Cause kPlaintextMessage{
    "stan-plaintext-message", ByteClass::kPlaintextPayload, Remedy::kReseal,
    "These messages were stored while encryption was off. With -encrypt, NATS Streaming encrypts "
    "only new messages, and never those that it has already stored."};
inline constexpr Cause kPlaintextLookalike{
    "stan-plaintext-like-ciphertext", ByteClass::kPlaintextPayload, Remedy::kReseal,
    "These plaintext payloads begin with the byte 1 or 2. A server with -encrypt takes them for "
    "ciphertext, and delivers neither them nor any later message.",
    "stan-3"};
inline constexpr Cause kRetiredLeftover{
    "stan-retired-key-leftover", ByteClass::kRetiredKey, Remedy::kRemove,
    "A retired key decrypts archived or copied files from which no server can deliver."};
inline constexpr Cause kNames{"stan-metadata", ByteClass::kPlaintextMetadata, Remedy::kNone,
                              "NATS Streaming cannot encrypt the names of channels, clients, "
                              "subscriptions, inboxes and cluster nodes."};
inline constexpr Cause kForeignField{
    "stan-unknown-field", ByteClass::kUnknown, Remedy::kReseal,
    "These records have fields or bytes that no server writes. They could hold a message."};
inline constexpr Cause kRepeatedNonce{"stan-reused-nonce", ByteClass::kCurrentKey, Remedy::kReseal,
                                      "Different ciphertexts have the same key and nonce, which "
                                      "reveals how their plaintexts differ."};

inline constexpr Cause kPlaintextLogEntry{
    "stan-raft-plaintext-message", ByteClass::kPlaintextPayload, Remedy::kReseal,
    "The Raft log holds messages that were replicated while this node did not encrypt it. Each "
    "node has its own setting, and -encrypt applies only to new entries."};
inline constexpr Cause kPlaintextFreePage{"stan-raft-free-page", ByteClass::kPlaintextPayload,
                                          Remedy::kReseal,
                                          "Free pages of the Raft log hold messages in plaintext. "
                                          "Log compaction frees pages without erasing them."};
inline constexpr Cause kPlaintextOperation{
    "stan-raft-plaintext-operation", ByteClass::kPlaintextMetadata, Remedy::kReseal,
    "Raft log entries that were written without encryption name clients, channels and inboxes."};
inline constexpr Cause kLogFragment{
    "stan-raft-fragment", ByteClass::kUnknown, Remedy::kReseal,
    "Free pages of the Raft log hold the ends of entries that were compacted and partly "
    "overwritten. This is normal, but what remains cannot be proved to be ciphertext unless the "
    "same audit reads a file store that still has their messages."};
inline constexpr Cause kLogEntryEnd{
    "stan-raft-entry-end",
    ByteClass::kUnknown,
    Remedy::kReseal,
    "Free pages of the Raft log hold the last 28 or fewer bytes of overwritten entries. That part "
    "of an entry has only its tag, a timestamp and the ID of a channel.",
    "",
    true};
inline constexpr Cause kForeignLogBytes{"stan-raft-unknown", ByteClass::kUnknown, Remedy::kReseal,
                                        "These bytes of a Raft log or snapshot are not in a form "
                                        "that a server writes. They could hold a message."};

// The causes that depend on where bytes were found.
struct PlaceCauses {
  const Cause* plaintext;
  const Cause* lookalike;
  const Cause* retired;
  const Cause* foreign;
};
inline constexpr PlaceCauses kInChannel{&kPlaintextMessage, &kPlaintextLookalike, &kUnderRetiredKey,
                                        &kForeignField};
inline constexpr PlaceCauses kInLog{&kPlaintextLogEntry, &kPlaintextLogEntry, &kUnderRetiredKey,
                                    &kForeignLogBytes};
inline constexpr PlaceCauses kInFreePage{&kPlaintextFreePage, &kPlaintextFreePage,
                                         &kUnderRetiredKey, &kForeignLogBytes};
inline constexpr PlaceCauses kInLeftover{&kStrayPlaintext, &kStrayPlaintext, &kRetiredLeftover,
                                         &kStrayFile};

}  // namespace atrest::audit::stan
