// Lawful differences.
// Of the store.
ATREST_FAULT(NoReadAhead, "variant/no-read-ahead", kVariant, kStore, "K-read-ahead",
             "messages are read one by one", "only what is noticed of a wrong size word differs")
ATREST_FAULT(NothingCached, "variant/nothing-cached", kVariant, kStore,
             "K-stale-index K-explicit-empty K-silent-channel-loss",
             "no message is cached: each read is from the disk", "a cache is nobody's right")
ATREST_FAULT(ChecksumAlwaysChecked, "variant/checksum-always-checked", kVariant, kStore,
             "K-crc-off", "checksums are checked also where the option says no",
             "more damage is noticed, and nothing else changes")
ATREST_FAULT(WrongKeyRefused, "variant/wrong-key-refused", kVariant, kStore,
             "K-start-silent K-head-of-line K-empty-not-sealed K-off-then-on K-kill K-retry "
             "K-channel-key K-crc-off K-last-record K-position K-mixed-keys K-key-bytes "
             "K-publish-goes-on K-partition-keys",
             "a store whose channel does not end with a message that opens is refused at the "
             "start",
             "the documentation lets a server fail at startup on data that it cannot decrypt")
ATREST_FAULT(MissingSliceRefused, "variant/missing-slice-refused", kVariant, kStore,
             "K-missing-slice", "a start where messages are missing between two slices is refused",
             "the loss is reported, in the strongest way")
ATREST_FAULT(RebuildReported, "variant/rebuild-reported", kVariant, kStore,
             "K-index-rebuild K-refused-damage K-meta-file-removed",
             "that an index is missing and made again is logged as a warning",
             "more is said than by 0.25.6")
ATREST_FAULT(VariantNewerField, "variant/newer-field", kVariant, kStore,
             "K-empty-not-sealed K-garbage-behind K-overhead K-sequence-once K-silent-channel-loss "
             "K-silent-tail-loss K-slices K-stale-index K-tail-loss K-zero-padding",
             "each stored message has a field more than that of 0.25.6, with nothing secret in it",
             "readers pass over fields that they do not know, as those of 0.25.6 do")
ATREST_FAULT(CachedLonger, "variant/cached-longer", kVariant, kStore,
             "K-stale-index K-silent-channel-loss",
             "messages stay cached for ten seconds instead of one",
             "how long a cache keeps what is on the disk too is its own affair")
// Of the server.
ATREST_FAULT(RefusesEmptyKeyOption, "variant/refuses-empty-key-option", kVariant, kServer,
             "K-empty-option K-variable-alone",
             "an empty key option on the command line switches encryption on, as a file's does",
             "it is refused for want of a key, which is what hardening asks for")
ATREST_FAULT(WarnsOfUnusedKey, "variant/warns-of-unused-key", kVariant, kServer, "K-variable-alone",
             "a key in the variable that is not used is warned of at the start",
             "the documentation says nothing of logs, and hardening asks for it")
ATREST_FAULT(WarnsOfKeyOnCommandLine, "variant/warns-of-key-on-command-line", kVariant, kServer, "",
             "a key on the command line is warned of at the start",
             "the documentation itself advises against it")
ATREST_FAULT(NamesCipherAtStart, "variant/names-cipher-at-start", kVariant, kServer, "",
             "a line at the start says which cipher is used",
             "the name of the cipher is no secret: it is in each message's first byte")
ATREST_FAULT(ExitCodeTwo, "variant/exit-code-2", kVariant, kServer,
             "K-exit-code K-cipher-names K-config-key-first K-config-types K-flag-syntax "
             "K-key-required",
             "a server that does not start ends with exit code 2",
             "the documentation names no exit codes")
ATREST_FAULT(ExplicitEmptyAsAbsent, "variant/explicit-empty-as-absent", kVariant, kServer,
             "K-explicit-empty",
             "a data field that is there and empty is stored as if it were absent",
             "it is the same payload, and is delivered as one")
ATREST_FAULT(SkipsUnreadable, "variant/skips-unreadable", kVariant, kServer,
             "K-head-of-line K-retry K-position K-aes-failure-text K-chacha-failure-text "
             "K-channel-key K-crc K-crc-off K-durable-wrong-key K-explicit-empty K-first-byte "
             "K-kill K-mixed-keys K-publish-goes-on K-queue-wrong-key K-read-ahead "
             "K-short-data-text K-skip-on-removal K-stale-index K-tampered-data K-undecodable",
             "a message that cannot be opened is logged and passed over, except by durables",
             "the documentation says that decryption may fail at delivery, and not what follows")
ATREST_FAULT(OtherWording, "variant/other-wording", kVariant, kServer,
             "K-head-of-line K-retry K-redelivery-wrong-key K-aes-failure-text "
             "K-chacha-failure-text K-channel-key K-crc K-crc-off K-durable-wrong-key "
             "K-empty-not-sealed K-explicit-empty K-first-byte K-key-bytes K-kill K-last-record "
             "K-mixed-keys K-off-then-on K-position K-publish-goes-on K-queue-wrong-key "
             "K-read-ahead K-redelivery-fills K-short-data-text K-skip-on-removal K-stale-index "
             "K-start-silent K-tampered-data K-undecodable K-partition-keys",
             "the errors of messages that cannot be opened have other words for the same",
             "the documentation gives no texts")
ATREST_FAULT(BurstsOfOne, "variant/bursts-of-one", kVariant, kServer, "K-no-binding",
             "deliveries are interrupted for other work after each message",
             "order and number are the same")
ATREST_FAULT(BatchesOfOne, "variant/batches-of-one", kVariant, kServer, "",
             "publishes are flushed and acked one by one, however many have come",
             "each is stored before it is acked")
ATREST_FAULT(OtherInboxes, "variant/other-inboxes", kVariant, kServer, "",
             "the server's inboxes have another form", "clients take them as they are told")
ATREST_FAULT(WarnsOfOtherKey, "variant/warns-of-other-key", kVariant, kServer,
             "K-start-silent K-kill",
             "a channel whose last message cannot be opened is warned of at the start",
             "the documentation says nothing of logs, and hardening asks for it")
ATREST_FAULT(RefusesOtherKey, "variant/refuses-other-key", kVariant, kServer,
             "K-start-silent K-head-of-line K-mixed-keys K-key-bytes K-durable-wrong-key "
             "K-channel-key K-crc-off K-empty-not-sealed K-key-precedence K-kill K-last-record "
             "K-off-then-on K-option-enables K-position K-publish-goes-on K-queue-wrong-key "
             "K-redelivery-fills K-redelivery-wrong-key K-retry K-skip-on-removal K-partition-keys",
             "a start is refused where a channel's last message cannot be opened",
             "the documentation says when decryption fails at the latest, not at the earliest")
// Of sealing.
ATREST_FAULT(VariantNonceAllRandom, "variant/nonce-all-random", kVariant, kStore,
             "K-nonce-counter K-no-conversion", "all twelve bytes of a nonce are drawn at random",
             "no document says what a nonce is made of, and none repeats")
ATREST_FAULT(VariantNonceLittleEndian, "variant/nonce-little-endian", kVariant, kStore,
             "K-nonce-counter K-no-conversion", "the counter of the nonces is little-endian",
             "no nonce repeats, and a reader takes it as it stands")
ATREST_FAULT(VariantNonceLongPrefix, "variant/nonce-long-prefix", kVariant, kStore,
             "K-nonce-counter K-no-conversion",
             "eight bytes that the four random ones decide, and a counter of four",
             "no nonce repeats within 2^32 messages of a run")
ATREST_FAULT(VariantNonceByTwos, "variant/nonce-by-twos", kVariant, kStore, "K-nonce-counter",
             "the counter goes in steps of two", "no nonce repeats, which is all that matters")
ATREST_FAULT(VariantNonceFromOne, "variant/nonce-from-one", kVariant, kStore, "K-nonce-counter",
             "the counter begins with 1 at every start", "the random bytes are new at every start")
ATREST_FAULT(VariantNonceFromAnywhere, "variant/nonce-from-anywhere", kVariant, kStore,
             "K-nonce-counter K-no-conversion", "the counter begins with a random number",
             "the random bytes are new at every start: no nonce repeats")
ATREST_FAULT(VariantNonceForEmpty, "variant/nonce-for-empty", kVariant, kStore, "K-nonce-counter",
             "an empty payload uses a nonce up, too", "what nobody sees used is as good as lost")
ATREST_FAULT(VariantShortIsPlain, "variant/short-is-plain", kVariant, kStore,
             "K-short-data-text K-first-byte K-aes-failure-text K-chacha-failure-text "
             "K-head-of-line",
             "data that are too short to be sealed are delivered as they are",
             "the documentation asks for exactly that where it is possible")
ATREST_FAULT(VariantOneFailureText, "variant/one-failure-text", kVariant, kStore,
             "K-aes-failure-text K-chacha-failure-text K-channel-key K-crc-off K-empty-not-sealed "
             "K-first-byte K-head-of-line K-key-bytes K-kill K-last-record K-mixed-keys "
             "K-off-then-on K-position K-publish-goes-on K-retry K-skip-on-removal K-start-silent "
             "K-tampered-data K-partition-keys",
             "one text of its own says that a message cannot be opened",
             "no document has a text for it, and the message is still named")
