#include <algorithm>
#include <iterator>
#include <sstream>

#include "harness/conformance/cases/random/focus.h"
#include "harness/conformance/cases/random/properties.h"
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
Property OfHistories(const char* id, Property::History history, const char* sentence,
                     const char* needs) {
  Property property = Of(id, "J-kept", nullptr, sentence, needs);
  property.history = history;
  return property;
}

Property OfReplicas(const char* id, const char* requirement, NodeFaults faults,
                    const char* sentence, const char* needs) {
  Property property = Of(id, requirement, nullptr, sentence, needs);
  property.node_faults = faults;
  property.asked_as = "property/replicas";  // They are slow.
  return property;
}

Property Varied(Property property) {
  const bool has_nodes = std::ranges::count(property.needs, "nodes") > 0;
  property.variants = has_nodes ? Property::Variants::kClusters : Property::Variants::kRecoveries;
  property.asked_as = "property/variants";
  return property;
}

Property OfOverlaps(Property property) {
  property.asked_as = "property/overlap";
  return property;
}

// For a row of the scorecard that the other properties test rarely or never.
Property OfRow(Property property) {
  property.asked_as = "property/rows";
  return property;
}

}  // namespace

const std::vector<Property>& Properties() {
  static const std::vector<Property> kProperties = {
      // Keys.
      Of("property/crypto/round_trip", "D-01", focus::RoundTrip,
         "What is published under one key is read under it over any number of restarts"),
      Of("property/crypto/key_bytes", "D-01", focus::KeyBytes,
         "A key may be of any length and any bytes"),
      Of("property/crypto/wrong_key_reads_nothing", "D-14", focus::WrongKeyReads,
         "Under another key nothing sealed is delivered"),
      Of("property/crypto/wrong_key_is_noticed", "H-wrong-key-noticed", focus::WrongKeyPublishes,
         "A key that is not the store's is noticed before anything is stored under it"),
      Of("property/crypto/one_key_a_channel", "H-mixed-keys", focus::ManyKeys,
         "A channel is not continued under another key"),
      Of("property/crypto/wrong_then_right", "D-14", focus::WrongThenRight,
         "After runs under other keys the right key reads all that was its own"),
      Of("property/crypto/padded_key", "D-14", focus::PaddedKey,
         "A key with spaces around it is another key"),
      Of("property/crypto/many_keys", "D-01 D-14", focus::ManyKeys,
         "Each message opens under its own key and no other of the run", "format:stan-file-1"),
      Of("property/crypto/variable_first", "D-05", focus::VariableBeforeOption,
         "The variable's key goes before the option's", "format:stan-file-1"),
      Of("property/crypto/empty_key", "H-empty-key", focus::EmptyKey,
         "An empty key does not start a server silently"),
      Of("property/crypto/unused_key", "H-key-unused", focus::UnusedKey,
         "A key that is given and not used is mentioned"),
      // Ciphers, switches, configuration.
      Of("property/crypto/cipher_switch", "D-13", focus::CipherSwitch,
         "Each message is read with the cipher that sealed it, whatever is selected now"),
      Of("property/crypto/cipher_chosen", "D-06 D-08", focus::CipherChosen,
         "New messages are sealed with the cipher that is selected", "format:stan-file-1"),
      Of("property/crypto/cipher_default", "D-07", focus::CipherDefault,
         "Without a choice the platform's cipher seals", "format:stan-file-1"),
      Of("property/crypto/cipher_names", "K-cipher-names", focus::CipherNames,
         "The names of the ciphers are taken in any case"),
      Of("property/crypto/unknown_cipher", "H-cipher-refused", focus::UnknownCipher,
         "A cipher that there is not is refused"),
      Of("property/crypto/command_line", "D-02", focus::CommandLine,
         "Encryption is configured on the command line"),
      Of("property/crypto/config_file", "D-03", focus::ConfigFile,
         "Encryption is configured in the configuration file", "program format:stan-file-1"),
      Of("property/crypto/key_alone", "K-option-enables", focus::KeyAlone,
         "A key option without the switch switches encryption on"),
      Wide(Should(
          Of("property/crypto/lifecycle", "H-faithful", focus::Lifecycle,
             "Whatever options follow each other, what is delivered is what was published"))),
      Of("property/crypto/memory_store", "K-memory-store", focus::MemoryStore,
         "The memory store delivers what it was given, and keeps nothing", "memory"),
      // From plain to sealed and back.
      Should(Of("property/crypto/plain_then_sealed", "D-12", focus::PlainThenSealed,
                "Messages from before encryption are delivered as they are")),
      Of("property/crypto/looks_sealed", "H-looks-sealed", focus::LooksSealed,
         "A plaintext that looks sealed is delivered once encryption is on"),
      Of("property/crypto/head_of_line", "H-head-of-line", focus::HeadOfLine,
         "A message that cannot be read is not in the way of others"),
      Of("property/crypto/off_is_noticed", "H-off-noticed", focus::SealedThenOff,
         "With encryption off no ciphertext is delivered as a payload"),
      Of("property/crypto/no_downgrade", "H-downgrade", focus::OffStoresClear,
         "With encryption off nothing is stored in clear beside what is sealed unnoticed"),
      Of("property/crypto/off_then_on", "D-01", focus::OffThenOn,
         "What was sealed is read again when encryption is back"),
      Of("property/crypto/never_sealed", "D-09", focus::NeverSealed,
         "Without encryption everything is stored and delivered as it is"),
      // Payloads, channels, ways to read.
      Of("property/crypto/sizes", "D-01 D-16", focus::Sizes,
         "Payloads of any size are delivered as they were"),
      Of("property/crypto/first_bytes", "D-01", focus::FirstBytes,
         "Payloads with any first byte are delivered as they were"),
      Of("property/crypto/look_alikes", "D-01", focus::LookAlikes,
         "Payloads that look sealed are delivered as they were, published under a key"),
      Of("property/crypto/empty_payloads", "D-01", focus::EmptyPayloads,
         "Empty payloads are delivered, and in nobody's way"),
      Of("property/crypto/explicit_empty", "H-explicit-empty", focus::ExplicitEmpty,
         "A data field that is there and empty is delivered", "explicit_empty"),
      Of("property/crypto/large", "D-01", focus::LargePayloads,
         "Large payloads are delivered as they were"),
      Of("property/crypto/bursts", "D-01", focus::Bursts,
         "Many channels at once keep their messages apart"),
      Of("property/crypto/odd_channels", "D-01", focus::OddChannels,
         "Channels with odd names are sealed like any other"),
      Of("property/crypto/positions", "D-01", focus::Positions,
         "Every position of a subscription brings the same messages"),
      Of("property/crypto/cached_reads", "D-01", focus::CachedReads,
         "A message from the cache is the one from the store"),
      Of("property/crypto/canaries", "D-01 D-09", focus::CanariesStayHidden,
         "No sealed payload stands in any file at any time", "format:stan-file-1"),
      // Ends, limits and faults.
      Of("property/store/kills", "D-01", focus::Kills, "What was acked survives a kill", "kill"),
      Of("property/crypto/nonces", "H-nonce-reuse", focus::RestartsAndNonces,
         "No nonce is used twice over restarts and kills", "format:stan-file-1"),
      Of("property/store/removed_stay", "H-removed-stay", focus::Limits,
         "What a limit removed does not come back"),
      Of("property/store/changed_limits", "D-01", focus::ChangedLimits,
         "Limits that change from run to run lose nothing that is within them"),
      Of("property/store/slices", "D-01", focus::Slices,
         "Messages are kept over any division into slices"),
      Of("property/store/recreated_channel", "H-nonce-reuse", focus::RecreatedChannel,
         "A channel that is made again repeats no nonce", "format:stan-file-1"),
      Of("property/store/killed_at_write", "D-01", focus::KilledAtWrite,
         "What was acked survives a kill at any write", "interrupt kill"),
      Of("property/store/killed_at_sync", "D-01", focus::KilledAtSync,
         "What was acked survives a kill at any sync", "interrupt kill"),
      Of("property/store/killed_at_start", "D-01", focus::KilledAtStart,
         "A start that is killed at any write leaves the store as it was", "interrupt kill"),
      Of("property/store/full_disk", "D-01", focus::FullDisk,
         "A full disk loses nothing that was acked", "interrupt kill"),
      // Tampering.
      Of("property/tamper/swap", "H-swap", focus::Swap,
         "Sealed payloads that were exchanged are not delivered in each other's place",
         "format:stan-file-1"),
      Of("property/tamper/replay", "H-replay", focus::Replay,
         "A sealed payload copied over another is not delivered in its place",
         "format:stan-file-1"),
      Of("property/tamper/forge", "H-forge", focus::Forge,
         "A payload that nobody sealed is not delivered in a sealed channel", "format:stan-file-1"),
      Of("property/tamper/code_byte", "H-code-byte", focus::CodeByte,
         "A changed code byte does not turn ciphertext into a payload", "format:stan-file-1"),
      Of("property/tamper/ciphertext", "H-ciphertext", focus::Ciphertext,
         "A changed ciphertext, nonce or tag is never delivered", "format:stan-file-1"),
      Of("property/tamper/sequence", "H-sequence", focus::Sequence,
         "A message is not delivered under a changed sequence", "format:stan-file-1"),
      Of("property/tamper/metadata", "H-metadata", focus::Metadata,
         "A message is not delivered with a changed subject", "format:stan-file-1"),
      Of("property/tamper/moved_channel", "H-channel-moved", focus::MovedChannel,
         "A channel that was moved or taken away is missed", "format:stan-file-1"),
      Of("property/tamper/rollback", "H-rollback", focus::Rollback,
         "A store that was put back to an older state is noticed", "format:stan-file-1"),
      Of("property/tamper/rollback_nonces", "H-nonce-reuse", focus::RollbackAndNonces,
         "A store that was put back repeats no nonce", "format:stan-file-1"),
      Of("property/tamper/cut_tail", "H-truncate-tail", focus::CutTail,
         "Messages cut off the end are missed", "format:stan-file-1"),
      Of("property/tamper/cut_middle", "H-truncate-middle", focus::CutMiddle,
         "Messages cut out of the middle are missed", "format:stan-file-1"),
      Of("property/tamper/lost_index", "H-loss-reported H-refusal", focus::LostIndex,
         "A lost index loses no message unnoticed", "format:stan-file-1"),
      Of("property/tamper/any_flip", "H-loss-reported H-refusal", focus::AnyFlip,
         "A changed byte in any file loses no message unnoticed", "format:stan-file-1"),
      Of("property/tamper/lost_tail_nonces", "H-nonce-reuse", focus::LostTailAndNonces,
         "A lost tail repeats no nonce", "format:stan-file-1"),
      // Clients that stay.
      Of("property/client/durables", "D-14", focus::Durables,
         "A durable gets nothing false over changes of keys", "client"),
      Of("property/client/queues", "D-14", focus::Queues,
         "A queue group gets nothing false over changes of keys", "client"),
      Of("property/client/redeliveries", "D-14", focus::Redeliveries,
         "What is redelivered is what was published, or nothing", "client clock"),
      // Of JetStream.
      Mixed(Of("property/jetstream", "J-kept", focus::JetstreamLife,
               "Whatever people do to a JetStream server, it loses nothing and hides nothing for "
               "good",
               "jetstream")),
      Of("property/jetstream/restarts", "J-kept", focus::JetstreamRestarts,
         "Stops, kills and upgrades lose nothing", "jetstream"),
      Of("property/jetstream/changes", "J-change-cipher", focus::JetstreamChanges,
         "Encryption that comes on, another cipher and another key lose nothing", "jetstream"),
      Of("property/jetstream/mistakes", "J-wrong-key", focus::JetstreamMistakes,
         "A wrong key, or none, destroys nothing", "jetstream"),
      Of("property/jetstream/damage", "H-js-damage H-refusal", focus::JetstreamDamage,
         "A damaged file does not crash the server, which destroys nothing over it", "jetstream"),
      Of("property/jetstream/cluster/changes", "J-change-key", focus::JetstreamClusterChanges,
         "A cluster loses nothing where its encryption changes", "jetstream nodes"),
      Of("property/jetstream/cluster/mistakes", "J-wrong-key", focus::JetstreamClusterMistakes,
         "A wrong key on all nodes, or none, destroys nothing", "jetstream nodes"),
      Of("property/jetstream/cluster/damage", "H-js-damage", focus::JetstreamClusterDamage,
         "A damaged file does not crash a node", "jetstream nodes"),
      Wide(OfHistories("property/jetstream/history", Property::History::kAvoidsKnownDefects,
                       "A long history that mixes all features loses and exposes nothing",
                       "jetstream")),
      Wide(OfHistories("property/jetstream/extremes", Property::History::kExtremes,
                       "A history that crosses the server's thresholds loses and exposes nothing",
                       "jetstream")),
      OfHistories("property/jetstream/risky_history", Property::History::kMeetsKnownDefects,
                  "The same holds for histories that may trigger known defects of nats-server",
                  "jetstream"),
      OfHistories("property/jetstream/cluster/history", Property::History::kAvoidsKnownDefects,
                  "A long history of a cluster loses and exposes nothing", "jetstream nodes"),
      // Of everything.
      Wide(Mixed(Of("property/everything", "D-01", focus::Everything,
                    "Everything at once, within one key lifecycle"))),
      // Faults of single nodes.
      OfReplicas("property/replicas/jetstream/kills", "J-kept", NodeFaults::kKills,
                 "Every replica survives the kill of a node at any write",
                 "jetstream interrupt kill node_faults"),
      OfReplicas("property/replicas/jetstream/damage", "H-replicas", NodeFaults::kDamage,
                 "A node with a damaged store or Raft log serves everything or nothing",
                 "jetstream kill node_faults"),
      OfReplicas("property/replicas/jetstream/pauses", "J-kept", NodeFaults::kPauses,
                 "Every replica survives the pause of a node", "jetstream kill node_faults"),
      OfReplicas("property/replicas/jetstream/rolling", "J-kept", NodeFaults::kRollingChanges,
                 "Every replica survives a rolling change that is interrupted or undone",
                 "jetstream kill node_faults"),
      OfReplicas("property/replicas/stan/kills", "H-replicas", NodeFaults::kKills,
                 "Every replica survives the kill of a node at any write",
                 "client interrupt kill node_faults"),
      OfReplicas("property/replicas/stan/damage", "H-replicas", NodeFaults::kDamage,
                 "A node with a damaged store or Raft log serves everything or nothing",
                 "client format:stan-file-1 kill node_faults"),
      OfReplicas("property/replicas/stan/pauses", "H-replicas", NodeFaults::kPauses,
                 "Every replica survives the pause of a node", "client kill node_faults"),
      OfReplicas("property/replicas/stan/rolling", "H-replicas", NodeFaults::kRollingChanges,
                 "Every replica survives a rolling change that is interrupted or undone",
                 "client format:stan-file-1 kill node_faults"),
      OfRow(Of("property/rows/raft_logs", "D-10", focus::CipherSwitch,
               "No node's Raft log holds a payload, whatever cipher is selected", "nodes")),
      OfRow(Of("property/rows/key_rotation", "A-key-rotation", focus::KeyRotation,
               "After each rotation, the new key reads everything and the old key nothing",
               "key_rotation")),
      // Variants of shipped and generated histories.
      Varied(OfHistories("property/variants/jetstream/recoveries",
                         Property::History::kAvoidsKnownDefects,
                         "A history holds through any restart or kill", "jetstream kill")),
      Varied(OfHistories("property/variants/jetstream/clusters",
                         Property::History::kAvoidsKnownDefects,
                         "A history holds on every replica, whichever node has missed a part of it",
                         "jetstream nodes")),
      Varied(Of("property/variants/stan/recoveries", "D-01", focus::CipherSwitch,
                "A history holds through any restart or kill", "file kill")),
      Varied(Of("property/variants/stan/clusters", "D-10", focus::CipherSwitch,
                "A history holds on every replica, whichever node has missed a part of it",
                "nodes")),
      // Clients that overlap.
      OfOverlaps(Of("property/overlap/stan", "D-01", focus::Overlaps,
                    "Overlapping clients lose nothing, and share no nonce", "overlap")),
      OfOverlaps(Of("property/overlap/jetstream", "J-kept", focus::Overlaps,
                    "Overlapping clients lose nothing, and share no nonce", "jetstream overlap")),
      OfOverlaps(Of("property/overlap/cluster", "J-kept", focus::ClusterOverlaps,
                    "The same holds for a JetStream cluster", "jetstream nodes overlap")),
      // One kind of change for each row.
      OfRow(Of("property/rows/state/restarts", "A-kept-in-cluster", focus::StateOverRestarts,
               "A cluster keeps its subscriptions and deletions over restarts", "client nodes")),
      OfRow(Of("property/rows/state/enabling", "A-kept-after-enabling", focus::StateOverEnabling,
               "A cluster keeps them when encryption is enabled", "client nodes")),
      OfRow(Of("property/rows/state/cipher_switch", "D-13", focus::StateOverCipherSwitches,
               "A cluster keeps them when its cipher changes", "client nodes")),
      OfRow(Of("property/rows/state/key_mistakes", "A-kept-after-wrong-key",
               focus::StateOverKeyMistakes, "A cluster keeps them through a wrong or a missing key",
               "client nodes")),
      OfRow(Of("property/rows/jetstream/enabling", "J-encrypt-later", focus::JetstreamEnabling,
               "Enabling encryption loses nothing", "jetstream")),
      OfRow(Of("property/rows/jetstream/cipher_switch", "J-change-cipher",
               focus::JetstreamCipherSwitches, "A change of cipher loses nothing", "jetstream")),
      // In a known format, the disk oracle checks the same in every case.
      Wide(Of("property/ciphertexts/equal_payloads", "H-equal-ciphertexts", focus::EqualPayloads,
              "Equal payloads have different ciphertexts, also over restarts and kills",
              "format:own")),
      Of("property/ciphertexts/two_keys", "A-key-dependent A-key-required", focus::DistinctPayloads,
         "The stored bytes depend on the key, and no other key reads them", "format:own"),
      Of("property/ciphertexts/damage", "H-damaged-file", focus::DistinctPayloads,
         "Damage to any file alters no message, and loses none without a report", "format:own"),
      Of("property/ciphertexts/old_key", "H-old-key", focus::PayloadsAfterRotation,
         "After a rotation, the old key reads no new message", "format:own key_rotation"),
  };
  return kProperties;
}

const Property& PairProperty() {
  static const Property kProperty =
      Mixed(Of("compare/pair", "D-01", focus::Pairs, "Two correct targets do the same"));
  return kProperty;
}

}  // namespace atrest::generate
