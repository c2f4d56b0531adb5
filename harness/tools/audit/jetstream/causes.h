// The causes that are particular to JetStream.
// Threads: constants.
#pragma once

#include "harness/tools/audit/cause.h"

namespace atrest::audit::jetstream {

inline constexpr Cause kUnencryptedStream{
    "unencrypted-stream", ByteClass::kPlaintextPayload, Remedy::kReseal,
    "These messages were written by a server without a key. nats-server also starts without "
    "encryption if its key is empty."};
inline constexpr Cause kUnconvertedBlock{
    "plaintext-block", ByteClass::kPlaintextPayload, Remedy::kReseal,
    "An encrypted stream has message blocks in plaintext. From 2.10 on, nats-server leaves old "
    "blocks as they are when encryption is enabled, and releases up to 2.14 do so when they "
    "restore a backup.",
    "js-28"};
inline constexpr Cause kBlockBesideKey{
    "plaintext-block-with-key", ByteClass::kPlaintextPayload, Remedy::kReseal,
    "Blocks are in plaintext although they have key files. Either their conversion was "
    "interrupted, or nats-server 2.10 wrote them after it had restarted with an empty stream or "
    "Raft log.",
    "js-29"};
inline constexpr Cause kPlaintextInBlock{
    "plaintext-in-block", ByteClass::kPlaintextPayload, Remedy::kRescue,
    "Damaged or mixed files hold messages in plaintext, although a server may not serve them."};
inline constexpr Cause kErasedRecord{
    "erased-record", ByteClass::kUnknown, Remedy::kReseal,
    "Plaintext blocks have records that are marked as erased. Nothing shows whether the server has "
    "overwritten their messages."};
inline constexpr Cause kPlaintextBackup{
    "plaintext-backup", ByteClass::kPlaintextPayload, Remedy::kRescue,
    "A stream backup is compressed, but not encrypted, even if the stream is."};
inline constexpr Cause kOpaqueBackup{
    "undecoded-backup", ByteClass::kUnknown, Remedy::kNone,
    "No plaintext message was found in this stream backup, but a backup has no key files, so "
    "nothing in it can be shown to be encrypted."};

inline constexpr Cause kRetiredConsumer{
    "retired-key-consumer", ByteClass::kRetiredKey, Remedy::kReseal,
    "Consumers are still encrypted under a retired key. A rotation with prev_key converts the "
    "streams, but not their consumers.",
    "js-18"};
inline constexpr Cause kRetiredRaftGroup{"retired-key-raft-group", ByteClass::kRetiredKey,
                                         Remedy::kReseal,
                                         "Raft logs are still encrypted under a retired key. A "
                                         "rotation with prev_key does not convert them.",
                                         "js-18"};

inline constexpr Cause kUnencryptedMetadata{
    "unencrypted-metadata", ByteClass::kPlaintextMetadata, Remedy::kReseal,
    "Subjects, configurations or consumer positions were written without a key."};
inline constexpr Cause kUnconvertedIndex{
    .id = "plaintext-index",
    .byte_class = ByteClass::kPlaintextMetadata,
    .remedy = Remedy::kReseal,
    .text =
        "The index of an encrypted stream is in plaintext, with its subjects. After encryption is "
        "enabled, the server replaces it only when the stream changes.",
    .defect = "js-36",
    .exposes_subjects = true};
inline constexpr Cause kBlockSubjects{"block-subjects", ByteClass::kPlaintextMetadata,
                                      Remedy::kNone,
                                      "nats-server 2.9 lists the subjects of each block."};
inline constexpr Cause kSideFile{
    "side-file", ByteClass::kPlaintextMetadata, Remedy::kNone,
    "These files list expiry times, the subjects of scheduled messages, or a stream's sources.",
    "js-38"};
inline constexpr Cause kGroupSnapshot{
    "raft-group-snapshot", ByteClass::kPlaintextMetadata, Remedy::kNone,
    "Raft snapshots hold the configurations of all streams and consumers, and their positions.",
    "js-37"};
inline constexpr Cause kGroupMembers{"raft-group-members", ByteClass::kPlaintextMetadata,
                                     Remedy::kNone,
                                     "A Raft group records the IDs of its members, and its vote."};
inline constexpr Cause kBackupDescription{
    "backup-description", ByteClass::kPlaintextMetadata, Remedy::kNone,
    "A stream backup has the configuration and the state of its stream."};

inline constexpr Cause kOfReplacedSeed{
    .id = "replaced-data-key",
    .remedy = Remedy::kRescue,
    .text =
        "The server has replaced the data key of these files, so nothing decrypts them. Their "
        "checksums show that they are configurations or indexes, which hold no messages.",
    .holds_no_message = true};

inline constexpr Cause kIndexNonce{
    "index-nonce", ByteClass::kCurrentKey, Remedy::kNone,
    "nats-server 2.9 encrypts a block and its index with the same key and nonce.", "js-32"};
inline constexpr Cause kSharedKeystream{
    "shared-keystream", ByteClass::kCurrentKey, Remedy::kReseal,
    "Different files have the same key and nonce, so together they reveal plaintext. A block keeps "
    "its nonce when the server rewrites it, and when it is copied to another node.",
    "js-30"};

}  // namespace atrest::audit::jetstream
