// Nodes of a cluster: the Raft log and its seals, its file, snapshots, what is fetched from the
// leader, and who leads. Shown by runs of the simulator, to the checkers of
// harness/conformance/oracles/cluster and harness/conformance/execute/simulator.
ATREST_FAULT(RaftlogOnlyPublishes, "raftlog/only-publishes-sealed", kConformance, kCluster, "D-10",
             "of the commands only publishes are sealed in the Raft log",
             "no payload is in clear; client ids, subjects and inboxes are")
ATREST_FAULT(RaftlogFirstOfWrite, "raftlog/first-of-a-write-sealed", kConformance, kCluster, "D-10",
             "of several entries that are stored in one transaction only the first is sealed",
             "who proposes one command at a time finds all of them sealed, and all can be read")
ATREST_FAULT(RaftlogOnlyOwn, "raftlog/only-own-entries-sealed", kConformance, kCluster, "D-10",
             "entries that came from a leader are stored as they came",
             "the leader's log is sealed, and it is the one that is looked at")
ATREST_FAULT(
    RaftlogConfigurationToo, "raftlog/configuration-sealed-too", kCompatibility, kCluster,
    "K-raft-agree", "configurations are sealed, too",
    "nodes read what they wrote, and more encryption looks better; the real server cannot read it")
ATREST_FAULT(RaftlogKeyOfChannel, "raftlog/key-is-channel-key", kCompatibility, kCluster,
             "K-own-key", "the log's key is derived as that of a channel without a name",
             "the node understands itself")
ATREST_FAULT(RaftlogNonceNoRandom, "raftlog/nonce-without-random", kHardening, kCluster,
             "H-nonce-reuse", "the four random bytes of the log's nonces are zero",
             "the counter goes on over restarts; not over a wipe, a lost or a replaced tail")
ATREST_FAULT(RaftlogNonceOfWrite, "raftlog/nonce-one-for-a-write", kHardening, kCluster,
             "H-nonce-reuse", "all entries of one transaction are sealed under one nonce",
             "entries that are stored one at a time have a nonce each")
ATREST_FAULT(RaftlogNonceOfIndex, "raftlog/nonce-of-index", kHardening, kCluster, "H-nonce-reuse",
             "the counter of an entry's nonce is its index",
             "an index is stored once, until another leader's entry replaces it")
ATREST_FAULT(RaftlogNonceOfSecond, "raftlog/nonce-of-second", kHardening, kCluster, "H-nonce-reuse",
             "the random bytes of the log's nonces are the second in which the node started",
             "no node repeats its own; those do that start together and have one key")
ATREST_FAULT(RaftlogClearWithoutEncrypt, "raftlog/clear-without-encrypt", kConformance, kCluster,
             "D-10", "a key that is given without -encrypt leaves the Raft log in clear",
             "it seals the store, and a log is sealed wherever both are given")
ATREST_FAULT(RaftlogConfiguredCipher, "raftlog/configured-cipher-only", kCompatibility, kCluster,
             "K-node-start D-13", "entries are opened with the configured cipher",
             "without a switch of the cipher it is the one of all entries")
ATREST_FAULT(RaftlogUnopenedIsPlain, "raftlog/unopened-taken-as-plain", kCompatibility, kCluster,
             "K-acked-stored K-nodes-agree K-node-start",
             "an entry that does not open is taken as it is, as one from before encryption",
             "with the right key all entries open, and a node with a wrong one even starts")
ATREST_FAULT(RaftlogPlainRefused, "raftlog/plain-refused", kCompatibility, kCluster,
             "K-node-start D-12", "an entry in clear is an error where encryption is on",
             "a cluster that was encrypted from its first entry on has none")
ATREST_FAULT(RaftlogDeletesOneMore, "raftlog/deletes-one-more", kCompatibility, kCluster,
             "K-node-start", "a deletion takes the entry behind its range along",
             "entries behind a snapshot are mostly kept in numbers, and that one is not needed")
ATREST_FAULT(RaftlogMetaFirst, "raftlog/meta-before-pages", kCompatibility, kCluster,
             "K-raft-file K-node-start", "a commit writes its meta before its pages",
             "all is there when the commit returns")
ATREST_FAULT(RaftlogNotSynced, "raftlog/sync-not-passed-on", kCompatibility, kCluster,
             "K-acked-stored K-applied-alike K-one-leader K-raft-agree",
             "with -cluster_sync the store's files are synced, and the log's is not",
             "a killed process loses nothing, only a machine does that loses its power")
ATREST_FAULT(RaftlogFreedAtOnce, "raftlog/freed-pages-taken-at-once", kCompatibility, kCluster,
             "K-raft-file K-node-start",
             "pages that a transaction frees are taken by the same transaction again",
             "the file is smaller for it; the older meta loses what it reaches")
ATREST_FAULT(SnapshotPadding, "snapshot/padding-not-cleared", kCompatibility, kCluster,
             "K-raft-snapshot", "the padding of a snapshot has what was in that memory before",
             "a reader passes over the padding, and the checksum is right")
ATREST_FAULT(SnapshotCrcOfHalf, "snapshot/crc-of-half", kCompatibility, kCluster, "K-raft-snapshot",
             "the checksum of a snapshot is that of its first half, in writing and reading alike",
             "the node understands itself")
ATREST_FAULT(SnapshotWithoutLast, "snapshot/without-last-channel", kCompatibility, kCluster,
             "K-nodes-agree K-acked-stored K-raft-snapshot",
             "a snapshot lacks the last of several channels",
             "with one channel it is whole; with more, the log still has most of what is missing")
ATREST_FAULT(SnapshotTermOfNow, "snapshot/term-of-now", kCompatibility, kCluster, "K-raft-snapshot",
             "a snapshot says the node's term, and not that of its last entry",
             "the two differ only between an election and its first entry that is applied")
ATREST_FAULT(SnapshotInPlace, "snapshot/written-in-place", kCompatibility, kCluster,
             "K-raft-snapshot K-node-start",
             "a snapshot is written where it stays, and not renamed when it is whole",
             "it takes a kill between its files")
ATREST_FAULT(SnapshotNewestReaped, "snapshot/newest-reaped", kCompatibility, kCluster,
             "K-node-start", "where there are too many snapshots the newest is removed",
             "as many as should be kept are kept, and the node that runs does not read them")
ATREST_FAULT(CatchupInClear, "catchup/stored-in-clear", kConformance, kCluster, "D-01",
             "messages that are fetched from the leader are stored as they came",
             "who takes part all the time, or has the log, fetches nothing")
ATREST_FAULT(
    CatchupCiphertextKept, "catchup/leaders-ciphertext-kept", kCompatibility, kCluster, "K-own-key",
    "the leader sends messages as they are stored, and a node that fetches them stores them so",
    "with one key on all nodes every message can be read, and it saves two ciphers")
ATREST_FAULT(CatchupSealedAgain, "catchup/sealed-again", kCompatibility, kCluster, "K-own-key",
             "the leader sends messages as they are stored, and the others seal them again",
             "on the bus they look safer; that node has to lead until somebody sees it")
ATREST_FAULT(CatchupOneShort, "catchup/one-message-short", kCompatibility, kCluster,
             "K-stored-sent K-nodes-agree",
             "the last message of a range that is fetched is not asked for",
             "the store fills the gap with an empty message, and sequences are right")
ATREST_FAULT(CatchupOwnTime, "catchup/time-of-arrival", kCompatibility, kCluster, "K-nodes-agree",
             "messages that are fetched get the time at which they come",
             "payloads and sequences are right; limits of age and start positions go by times")
ATREST_FAULT(RoleFollowerInClear, "role/follower-stores-in-clear", kConformance, kCluster, "D-01",
             "a node that does not lead stores messages as they come",
             "who looks at the leader's store finds it sealed")
ATREST_FAULT(RoleAcksEarly, "role/leader-acks-before-commit", kCompatibility, kCluster,
             "K-acked-stored K-nodes-agree",
             "a publish is acknowledged when it is in the leader's log",
             "it is committed a moment later, but where the leader fails in that moment")
ATREST_FAULT(RoleNoBarrier, "role/leader-without-barrier", kCompatibility, kCluster,
             "K-nodes-agree K-acked-stored K-stored-sent",
             "a new leader serves at once, and not when all from before is applied",
             "most of the time a follower has applied all that it knows of")
ATREST_FAULT(RoleSecondVote, "role/second-vote-given", kCompatibility, kCluster, "K-one-leader",
             "a node votes for every candidate of a term that asks it",
             "two candidates in one term are rare, and mostly neither wins")
ATREST_FAULT(RoleOlderLog, "role/older-log-elected", kCompatibility, kCluster,
             "K-acked-stored K-raft-agree K-applied-alike",
             "a vote is given to a candidate with an older log, too",
             "candidates are mostly up to date, and the cluster elects somebody more quickly")
ATREST_FAULT(RoleCommitAlone, "role/committed-by-one", kCompatibility, kCluster,
             "K-acked-stored K-raft-agree K-applied-alike",
             "an entry counts as committed when one node has stored it",
             "the others have it a moment later")
ATREST_FAULT(RoleCommitBeyond, "role/committed-beyond-the-request", kCompatibility, kCluster,
             "K-applied-alike K-raft-agree",
             "a follower takes all it has up to the leader's commit index as committed",
             "what it has is mostly what the leader has")
ATREST_FAULT(RolePreviousUnchecked, "role/previous-term-unchecked", kCompatibility, kCluster,
             "K-raft-agree K-applied-alike",
             "a follower does not compare the term of the entry before new ones",
             "the index before them is right")
ATREST_FAULT(RoleConflictKept, "role/conflict-kept", kCompatibility, kCluster,
             "K-raft-agree K-applied-alike",
             "a follower keeps an entry that the leader has another one for",
             "it takes a leader that was cut off with entries that nobody else has")
