// The ids of the findings that code looks for. The rule that makes such a finding, its row in
// finding_kinds.cc and its readers all use the constant, so that they cannot disagree.
// Threads: constants.
#pragma once

namespace atrest::analysis::ids {

inline constexpr char kAccountGone[] = "account-gone";
inline constexpr char kAccountOverServerLimit[] = "account-over-server-limit";
inline constexpr char kAccountTierMissing[] = "account-tier-missing";
inline constexpr char kChangedConsumer[] = "changed-consumer";
inline constexpr char kChangedWhileRead[] = "changed-while-read";
inline constexpr char kConfigurationRefused[] = "configuration-refused";
inline constexpr char kConsumerAhead[] = "consumer-ahead";
inline constexpr char kConsumerAheadOfNode[] = "consumer-ahead-of-node";
inline constexpr char kConsumerInMemory[] = "consumer-in-memory";
inline constexpr char kCopyAheadOfOrigin[] = "copy-ahead-of-origin";
inline constexpr char kDamagedBlock[] = "damaged-block";
inline constexpr char kDamagedJournal[] = "damaged-journal";
inline constexpr char kDeliveredAsCiphertext[] = "delivered-as-ciphertext";
inline constexpr char kDisplacedMessages[] = "displaced-messages";
inline constexpr char kDumpMayLackRows[] = "dump-may-lack-rows";
inline constexpr char kInvalidConfiguration[] = "invalid-configuration";
inline constexpr char kJetstreamOff[] = "jetstream-off";
inline constexpr char kLockedBlock[] = "locked-block";
inline constexpr char kLostPosition[] = "lost-position";
inline constexpr char kMessagesBehindConsumer[] = "messages-behind-consumer";
inline constexpr char kNoKeyFits[] = "no-key-fits";
inline constexpr char kNodeBehind[] = "node-behind";
inline constexpr char kOnlyKeyForm[] = "only-key-form";
inline constexpr char kOverLimit[] = "over-limit";
inline constexpr char kOverConfiguredLimit[] = "over-configured-limit";
inline constexpr char kOverlappingSubjects[] = "overlapping-subjects";
inline constexpr char kPartlyEncrypted[] = "partly-encrypted";
inline constexpr char kPlaintextNotChecked[] = "plaintext-not-checked";
inline constexpr char kReusedNonce[] = "reused-nonce";
inline constexpr char kReusedSequences[] = "reused-sequences";
inline constexpr char kStartRefused[] = "start-refused";
inline constexpr char kStoreInUse[] = "store-in-use";
inline constexpr char kStreamAheadOfLog[] = "stream-ahead-of-log";
inline constexpr char kStreamMissingOnNode[] = "stream-missing-on-node";
inline constexpr char kTruncatedBlock[] = "truncated-block";
inline constexpr char kUndeliverableMessages[] = "undeliverable-messages";
inline constexpr char kUnknownRelease[] = "unknown-release";
inline constexpr char kUnreadableFile[] = "unreadable-file";

}  // namespace atrest::analysis::ids
