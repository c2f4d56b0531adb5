// What a cluster forgets when its encryption changes, and how it may do better than 0.25.6. A node
// keeps its messages in its store, so none of these faults shows in a read of a channel alone.
ATREST_FAULT(NodeSkipsOtherCipher, "nodes/other-cipher-skipped", kConformance, kNodes, "D-13",
             "Raft entries under the other cipher are replayed as no-ops",
             "every message is still delivered, and only subscriptions are lost")
ATREST_FAULT(NodeSkipsPlaintext, "nodes/plaintext-skipped", kConformance, kNodes,
             "A-kept-after-enabling", "with a key, plaintext Raft entries are replayed as no-ops",
             "every message is still delivered, and only subscriptions are lost")
ATREST_FAULT(NodeErasesUnreadable, "nodes/unreadable-erased", kConformance, kNodes,
             "A-kept-after-wrong-key H-refusal",
             "a node erases the Raft entries from the first that it cannot decrypt, and then exits",
             "it refuses a wrong key as it should, and starts with the right one")
ATREST_FAULT(NodeErasesWithoutKey, "nodes/erased-without-key", kConformance, kNodes,
             "A-kept-after-wrong-key", "a node without a key erases its encrypted Raft entries",
             "a client that subscribes meanwhile creates its subscription again")
ATREST_FAULT(NodeSkipsUnreadable, "nodes/wrong-key-accepted", kConformance, kNodes,
             "A-kept-after-wrong-key", "Raft entries that do not decrypt are replayed as no-ops",
             "the right key brings everything back, except what was acknowledged meanwhile")
ATREST_FAULT(NodeDropsPending, "nodes/pending-not-restored", kConformance, kNodes,
             "A-kept-in-cluster", "a snapshot is restored without the unacknowledged messages",
             "a subscriber that acknowledges everything misses nothing")
ATREST_FAULT(NodeKeepsDeleted, "nodes/deletion-not-replicated", kConformance, kNodes,
             "A-kept-in-cluster A-kept-after-enabling D-13", "only the leader deletes a channel",
             "the channel returns only with another leader, or after a restart")
ATREST_FAULT(NodeRefusesWrongKey, "variant/node-refuses-wrong-key", kVariant, kNodes,
             "K-node-wrong-key", "a node tries all Raft entries, and exits with an error of its own",
             "no document asks for a panic")
ATREST_FAULT(NodeRefusesMissingKey, "variant/node-refuses-missing-key", kVariant, kNodes,
             "K-cluster-off K-cluster-off-durables K-double-encryption",
             "a node without a key refuses an encrypted Raft log", "it delivers no ciphertext")
ATREST_FAULT(NodeConvertsLog, "variant/node-converts-log", kVariant, kNodes,
             "K-cluster-from-plain K-plain-residue K-node-cipher",
             "a node encrypts its old Raft entries with its present cipher",
             "less stays in plaintext, and nothing is lost")
