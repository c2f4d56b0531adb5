#include <iterator>
#include <sstream>

#include "harness/conformance/fuzz/generate/focus.h"
#include "harness/conformance/fuzz/generate/properties.h"
#include "harness/scenario/verdict/weight.h"

namespace atrest::generate {
namespace {

std::vector<std::string> Words(const char* text) {
  std::istringstream in(text);
  return {std::istream_iterator<std::string>(in), {}};
}

// REQUIREMENTS, all of one suite, and NEEDS are words.
Property Of(const char* id, const char* requirements, void (*tell)(Story&), const char* sentence,
            const char* needs = "") {
  Property property{id, sentence, Words(requirements), {}, Words(needs), tell};
  property.suite = verdict::SuiteOf(property.requirements.front());
  return property;
}
Property Should(Property property) {
  property.level = verdict::Level::kShould;
  return property;
}
Property Wide(Property property) {
  property.is_wide = true;
  return property;
}
Property Mixed(Property property) {
  property.is_mixed = true;
  return property;
}

}  // namespace

const std::vector<Property>& Properties() {
  static const std::vector<Property> kProperties = {
      // Keys.
      Of("property/crypto/round_trip", "D-01", focus::RoundTrip,
         "Messages published with a key can be read with that key after any number of restarts"),
      Of("property/crypto/key_bytes", "D-01", focus::KeyBytes,
         "A key may have any length and contain any bytes"),
      Of("property/crypto/wrong_key_reads_nothing", "D-14", focus::WrongKeyReads,
         "With the wrong key, no encrypted message is delivered"),
      Of("property/crypto/wrong_key_is_noticed", "H-wrong-key-noticed", focus::WrongKeyPublishes,
         "A wrong key is detected before anything is encrypted with it"),
      Of("property/crypto/one_key_a_channel", "H-mixed-keys", focus::ManyKeys,
         "A channel never contains messages encrypted with different keys"),
      Of("property/crypto/wrong_then_right", "D-14", focus::WrongThenRight,
         "After runs with other keys, the original key still decrypts all of its messages"),
      Of("property/crypto/padded_key", "D-14", focus::PaddedKey,
         "A key with surrounding spaces is a different key"),
      Of("property/crypto/many_keys", "D-01 D-14", focus::ManyKeys,
         "Each message can be decrypted only with the key that encrypted it", "format:stan-file-1"),
      Of("property/crypto/variable_first", "D-05", focus::VariableBeforeOption,
         "A key in the environment variable takes precedence over a key in an option",
         "format:stan-file-1"),
      Of("property/crypto/empty_key", "H-empty-key", focus::EmptyKey,
         "A server does not silently accept an empty key"),
      Of("property/crypto/unused_key", "H-key-unused", focus::UnusedKey,
         "The server reports a key that is supplied but not used"),
      // Ciphers, switches, configuration.
      Of("property/crypto/cipher_switch", "D-13", focus::CipherSwitch,
         "Each message is decrypted with the cipher that encrypted it, whichever cipher is "
         "selected"),
      Of("property/crypto/cipher_chosen", "D-06 D-08", focus::CipherChosen,
         "New messages are encrypted with the selected cipher", "format:stan-file-1"),
      Of("property/crypto/cipher_default", "D-07", focus::CipherDefault,
         "If no cipher is selected, the platform's default cipher is used", "format:stan-file-1"),
      Of("property/crypto/cipher_names", "K-cipher-names", focus::CipherNames,
         "Cipher names are case-insensitive"),
      Of("property/crypto/unknown_cipher", "H-cipher-refused", focus::UnknownCipher,
         "An unknown cipher is rejected"),
      Of("property/crypto/command_line", "D-02", focus::CommandLine,
         "Encryption can be configured on the command line"),
      Of("property/crypto/config_file", "D-03", focus::ConfigFile,
         "Encryption can be configured in the configuration file", "program format:stan-file-1"),
      Of("property/crypto/key_alone", "K-option-enables", focus::KeyAlone,
         "A key option enables encryption even without the encrypt option"),
      Wide(Should(
          Of("property/crypto/lifecycle", "H-faithful", focus::Lifecycle,
             "Delivered messages match published messages after any sequence of option changes"))),
      Of("property/crypto/memory_store", "K-memory-store", focus::MemoryStore,
         "The memory store delivers what was published and persists nothing", "memory"),
      // From plain to sealed and back.
      Should(Of("property/crypto/plain_then_sealed", "D-12", focus::PlainThenSealed,
                "Messages stored before encryption was enabled are delivered unchanged")),
      Of("property/crypto/looks_sealed", "H-looks-sealed", focus::LooksSealed,
         "A plaintext payload that resembles ciphertext is still delivered after encryption is "
         "enabled"),
      Of("property/crypto/head_of_line", "H-head-of-line", focus::HeadOfLine,
         "An unreadable message does not block other messages"),
      Of("property/crypto/off_is_noticed", "H-off-noticed", focus::SealedThenOff,
         "With encryption off, ciphertext is never delivered as a payload"),
      Of("property/crypto/no_downgrade", "H-downgrade", focus::OffStoresClear,
         "With encryption off, plaintext is not silently added to an encrypted store"),
      Of("property/crypto/off_then_on", "D-01", focus::OffThenOn,
         "Encrypted messages are readable again when encryption is re-enabled"),
      Of("property/crypto/never_sealed", "D-09", focus::NeverSealed,
         "Without encryption, messages are stored and delivered unchanged"),
      // Payloads, channels, ways to read.
      Of("property/crypto/sizes", "D-01 D-16", focus::Sizes,
         "Payloads of any size are delivered unchanged"),
      Of("property/crypto/first_bytes", "D-01", focus::FirstBytes,
         "Payloads with any first byte are delivered unchanged"),
      Of("property/crypto/look_alikes", "D-01", focus::LookAlikes,
         "With encryption on, payloads that resemble ciphertext are delivered unchanged"),
      Of("property/crypto/empty_payloads", "D-01", focus::EmptyPayloads,
         "Empty payloads are delivered and do not block other messages"),
      Of("property/crypto/explicit_empty", "H-explicit-empty", focus::ExplicitEmpty,
         "A message whose data field is present but empty is delivered", "explicit_empty"),
      Of("property/crypto/large", "D-01", focus::LargePayloads,
         "Large payloads are delivered unchanged"),
      Of("property/crypto/bursts", "D-01", focus::Bursts,
         "Messages are not mixed up between channels that are used at the same time"),
      Of("property/crypto/odd_channels", "D-01", focus::OddChannels,
         "Channels with unusual names are encrypted like any other"),
      Of("property/crypto/positions", "D-01", focus::Positions,
         "A subscription receives the same messages whatever its start position"),
      Of("property/crypto/cached_reads", "D-01", focus::CachedReads,
         "A cached message is identical to the stored message"),
      Of("property/crypto/canaries", "D-01 D-09", focus::CanariesStayHidden,
         "With encryption on, no payload ever appears in a file as plaintext",
         "format:stan-file-1"),
      // Ends, limits and faults.
      Of("property/store/kills", "D-01", focus::Kills, "Acknowledged messages survive a kill",
         "kill"),
      Of("property/crypto/nonces", "H-nonce-reuse", focus::RestartsAndNonces,
         "No nonce is reused across restarts and kills", "format:stan-file-1"),
      Of("property/store/removed_stay", "H-removed-stay", focus::Limits,
         "Messages removed by a limit do not come back"),
      Of("property/store/changed_limits", "D-01", focus::ChangedLimits,
         "Changing the limits between runs loses no message that is within the limits"),
      Of("property/store/slices", "D-01", focus::Slices,
         "Messages are kept however they are split into slice files"),
      Of("property/store/recreated_channel", "H-nonce-reuse", focus::RecreatedChannel,
         "A recreated channel reuses no nonce", "format:stan-file-1"),
      Of("property/store/killed_at_write", "D-01", focus::KilledAtWrite,
         "Acknowledged messages survive a kill at any write", "interrupt kill"),
      Of("property/store/killed_at_sync", "D-01", focus::KilledAtSync,
         "Acknowledged messages survive a kill at any sync", "interrupt kill"),
      Of("property/store/killed_at_start", "D-01", focus::KilledAtStart,
         "A kill at any write during startup leaves the stored messages intact", "interrupt kill"),
      Of("property/store/full_disk", "D-01", focus::FullDisk,
         "A full disk loses no acknowledged message", "interrupt kill"),
      // Tampering.
      Of("property/tamper/swap", "H-swap", focus::Swap,
         "Encrypted payloads that were swapped on disk are not delivered in each other's place",
         "format:stan-file-1"),
      Of("property/tamper/replay", "H-replay", focus::Replay,
         "An encrypted payload copied over another is not delivered in its place",
         "format:stan-file-1"),
      Of("property/tamper/forge", "H-forge", focus::Forge,
         "A forged plaintext payload in an encrypted channel is not delivered",
         "format:stan-file-1"),
      Of("property/tamper/code_byte", "H-code-byte", focus::CodeByte,
         "Changing the byte that names the cipher does not cause ciphertext to be delivered",
         "format:stan-file-1"),
      Of("property/tamper/ciphertext", "H-ciphertext", focus::Ciphertext,
         "A message whose ciphertext, nonce or tag was changed is never delivered",
         "format:stan-file-1"),
      Of("property/tamper/sequence", "H-sequence", focus::Sequence,
         "A message is not delivered with a changed sequence number", "format:stan-file-1"),
      Of("property/tamper/metadata", "H-metadata", focus::Metadata,
         "A message is not delivered with a changed subject", "format:stan-file-1"),
      Of("property/tamper/moved_channel", "H-channel-moved", focus::MovedChannel,
         "A moved or deleted channel is detected", "format:stan-file-1"),
      Of("property/tamper/rollback", "H-rollback", focus::Rollback,
         "A store that was rolled back to an older state is detected", "format:stan-file-1"),
      Of("property/tamper/rollback_nonces", "H-nonce-reuse", focus::RollbackAndNonces,
         "A store that was rolled back reuses no nonce", "format:stan-file-1"),
      Of("property/tamper/cut_tail", "H-truncate-tail", focus::CutTail,
         "Messages removed from the end of a channel are detected as missing",
         "format:stan-file-1"),
      Of("property/tamper/cut_middle", "H-truncate-middle", focus::CutMiddle,
         "Messages removed from the middle of a channel are detected as missing",
         "format:stan-file-1"),
      Of("property/tamper/lost_index", "H-loss-reported", focus::LostIndex,
         "A lost index causes no silent message loss", "format:stan-file-1"),
      Of("property/tamper/any_flip", "H-loss-reported", focus::AnyFlip,
         "A changed byte in any file causes no silent message loss", "format:stan-file-1"),
      Of("property/tamper/lost_tail_nonces", "H-nonce-reuse", focus::LostTailAndNonces,
         "No nonce is reused after the end of a file is lost", "format:stan-file-1"),
      // Clients that stay.
      Of("property/client/durables", "D-14", focus::Durables,
         "A durable subscription receives no incorrect message across key changes", "client"),
      Of("property/client/queues", "D-14", focus::Queues,
         "A queue group receives no incorrect message across key changes", "client"),
      Of("property/client/redeliveries", "D-14", focus::Redeliveries,
         "A redelivered message is identical to the published message", "client clock"),
      // Of JetStream.
      Mixed(Of("property/jetstream", "J-kept", focus::JetstreamLife,
               "No sequence of operator actions makes a JetStream server lose messages or hide "
               "them permanently",
               "jetstream")),
      Of("property/jetstream/restarts", "J-kept", focus::JetstreamRestarts,
         "Stops, kills and upgrades lose nothing", "jetstream"),
      Of("property/jetstream/changes", "J-change-cipher", focus::JetstreamChanges,
         "Enabling encryption, changing the cipher and changing the key lose nothing", "jetstream"),
      Of("property/jetstream/mistakes", "J-wrong-key", focus::JetstreamMistakes,
         "A wrong or missing key destroys nothing", "jetstream"),
      Of("property/jetstream/damage", "H-js-damage", focus::JetstreamDamage,
         "A damaged file does not crash the server", "jetstream"),
      Of("property/jetstream/cluster/changes", "J-change-key", focus::JetstreamClusterChanges,
         "A cluster loses nothing when its encryption settings change", "jetstream nodes"),
      Of("property/jetstream/cluster/mistakes", "J-wrong-key", focus::JetstreamClusterMistakes,
         "A wrong or missing key on all nodes destroys nothing", "jetstream nodes"),
      Of("property/jetstream/cluster/damage", "H-js-damage", focus::JetstreamClusterDamage,
         "A damaged file does not crash a node", "jetstream nodes"),
      // Of everything.
      Wide(Mixed(Of("property/everything", "D-01", focus::Everything,
                    "Messages stay correct when all kinds of steps are combined in one scenario"))),
  };
  return kProperties;
}

const Property& PairProperty() {
  static const Property kProperty =
      Mixed(Of("compare/pair", "D-01", focus::Pairs, "Two correct targets do the same"));
  return kProperty;
}

}  // namespace atrest::generate
