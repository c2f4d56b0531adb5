"""Samples of the nodes of NATS Streaming clusters, with their Raft directories."""
import dataclasses
import hashlib
import json
import os
import pathlib
import shutil
import struct

from cryptography.hazmat.primitives.ciphers.aead import AESGCM, ChaCha20Poly1305

from samples import FIXTURES, Arguments, Bench, sample
from sql_dumps import sample_for_files_and_sql
from stan_inputs import (flip_byte, inspect, inspect_recorded, keep_messages, records_in,
                         replace_bytes)
from support.stan_store import field, framed

PAGE_BYTES = 4096  # Of raft.log.


@dataclasses.dataclass
class Node:
    """A copy of the fixture cluster/CLUSTER/NAME."""
    store: pathlib.Path
    raft: pathlib.Path
    key: str
    entries: list[dict[str, str]]  # Of its log, as expect.json lists them.

    @staticmethod
    def of(bench: Bench, cluster: str, name: str = "a") -> "Node":
        folder = bench.copy(f"cluster/{cluster}/{name}")
        expected = json.loads((FIXTURES / "cluster" / cluster / "expect.json").read_bytes())
        return Node(folder / "store", folder / "raft/gold", expected["keys"][name],
                    expected["nodes"][name]["logs"])

    def inspect(self, *options: object) -> Arguments:
        return inspect(self.store, "--raft-log", self.raft, "--key", self.key, *options)

    def undo_last_transaction(self) -> None:
        """Each of the first two pages of raft.log describes one of the last two transactions."""
        data = (self.raft / "raft.log").read_bytes()
        metas = [data[page * PAGE_BYTES + 16:(page + 1) * PAGE_BYTES] for page in (0, 1)]
        older, newer = sorted(metas, key=lambda meta: struct.unpack_from("<Q", meta, 48))
        replace_bytes(self.raft / "raft.log", newer, older)


@sample("raft-log-not-checked:unpredictable")
def store_without_its_raft_directory(bench: Bench) -> Arguments:
    node = Node.of(bench, "three-nodes-aes")
    return inspect(node.store, "--key", node.key)


@sample_for_files_and_sql("not-a-cluster-store:no_start")
def store_of_a_single_server(bench: Bench) -> Arguments:
    return inspect_recorded(FIXTURES / "stores/aes/store", "aes", "--", "-encrypt", "-clustered",
                            "-cluster_log_path", bench.folder / "raft")


@sample_for_files_and_sql("other-nodes-not-checked:harmless")
def one_of_three_nodes(bench: Bench) -> Arguments:
    return Node.of(bench, "three-nodes-aes").inspect()


@sample_for_files_and_sql("raft-log-damaged:no_start")
def truncated_log(bench: Bench) -> Arguments:
    node = Node.of(bench, "three-nodes-aes")
    os.truncate(node.raft / "raft.log", 2 * PAGE_BYTES)
    return node.inspect()


@sample_for_files_and_sql("raft-log-empty:no_start")
def emptied_raft_directory(bench: Bench) -> Arguments:
    node = Node.of(bench, "three-nodes-aes")
    (node.raft / "raft.log").unlink()
    return node.inspect()


@sample_for_files_and_sql("raft-log-lost:missing")
def snapshot_without_its_log(bench: Bench) -> Arguments:
    node = Node.of(bench, "three-nodes-snapshot")
    (node.raft / "raft.log").unlink()
    return node.inspect()


@sample_for_files_and_sql("raft-entry-invalid:missing")
def overwritten_plaintext_entry(bench: Bench) -> Arguments:
    node = Node.of(bench, "one-node-mixed")
    publish = bytes.fromhex(node.entries[4]["plaintext"])
    replace_bytes(node.raft / "raft.log", publish, b"\xff" * len(publish))
    return node.inspect()


@sample_for_files_and_sql("raft-snapshot-skipped:harmless")
def damaged_snapshot_beside_an_intact_one(bench: Bench) -> Arguments:
    node = Node.of(bench, "three-nodes-snapshot")
    (intact,) = (node.raft / "snapshots").iterdir()
    damaged = shutil.copytree(intact, intact.with_name("2-38-1795290221000"))
    flip_byte(damaged / "state.bin", 100)
    return node.inspect()


@sample_for_files_and_sql("raft-time-format:no_start")
def binary_time_on_a_release_that_refuses_it(bench: Bench) -> Arguments:
    node = bench.copy("cluster-releases/binary-time.tar.xz") / "a"
    return inspect(node / "store", "--raft-log", node / "raft", "--key", "the key of old releases",
                   "--server-version", "0.24.6")


@sample_for_files_and_sql("raft-log-locked:not_understood")
def encrypted_log_without_a_key(bench: Bench) -> Arguments:
    node = Node.of(bench, "three-nodes-aes")
    return inspect(node.store, "--raft-log", node.raft)


@sample_for_files_and_sql("raft-log-wrong-key:no_start")
def log_of_a_node_with_another_key(bench: Bench) -> Arguments:
    node = Node.of(bench, "three-nodes-own-keys")
    node.raft = Node.of(bench, "three-nodes-own-keys", "b").raft
    return node.inspect()


@sample_for_files_and_sql("raft-log-not-decrypted:served_wrongly")
def node_without_encryption(bench: Bench) -> Arguments:
    return Node.of(bench, "three-nodes-aes").inspect("--", "-cid", "gold", "-clustered")


@sample_for_files_and_sql("other-node-unread:not_understood")
def other_node_without_its_log(bench: Bench) -> Arguments:
    other = Node.of(bench, "three-nodes-aes", "b")
    (other.raft / "raft.log").unlink()
    return Node.of(bench, "three-nodes-aes").inspect("--raft-log", other.raft)


@sample_for_files_and_sql("node-behind:missing")
def node_that_missed_acknowledgements(bench: Bench) -> Arguments:
    node = Node.of(bench, "three-nodes-snapshot")
    node.undo_last_transaction()
    return node.inspect("--raft-log", Node.of(bench, "three-nodes-snapshot", "b").raft)


@sample_for_files_and_sql("node-behind:not_understood")
def node_behind_one_with_an_unknown_key(bench: Bench) -> Arguments:
    node = Node.of(bench, "three-nodes-own-keys")
    node.undo_last_transaction()
    return node.inspect("--raft-log", Node.of(bench, "three-nodes-own-keys", "b").raft)


@sample_for_files_and_sql("store-behind-log:harmless")
def store_older_than_the_log(bench: Bench) -> Arguments:
    node = Node.of(bench, "three-nodes-aes")
    keep_messages(node.store / "foo", 1)
    return node.inspect()


@sample_for_files_and_sql("store-behind-snapshot:no_start", "messages-not-on-node:missing")
def store_older_than_the_snapshot(bench: Bench) -> Arguments:
    node = Node.of(bench, "three-nodes-snapshot")
    keep_messages(node.store / "foo", 2)
    return node.inspect()


@sample_for_files_and_sql("store-behind-snapshot:not_served", "messages-not-on-node:missing")
def store_without_a_channel_of_the_snapshot(bench: Bench) -> Arguments:
    node = Node.of(bench, "three-nodes-snapshot")
    shutil.rmtree(node.store / "foo")
    return node.inspect()


@sample_for_files_and_sql("raft-log-behind-store:missing")
def channel_that_the_log_does_not_know(bench: Bench) -> Arguments:
    node = Node.of(bench, "one-node-mixed")
    shutil.copytree(FIXTURES / "stores/plaintext/store/foo.bar", node.store / "foo.bar")
    return node.inspect()


@sample_for_files_and_sql("channel-deleted-in-log:harmless")
def node_stopped_before_it_deleted_a_channel(bench: Bench) -> Arguments:
    """The last entry of the log becomes the deletion, which has the same length."""
    node = Node.of(bench, "one-node-mixed")
    cipher = ChaCha20Poly1305(hashlib.sha256(node.key.encode()).digest())
    nonce, last = (bytes.fromhex(node.entries[-1][name]) for name in ("nonce", "plaintext"))
    deletion = field(1, 8) + field(9, "foo") + field(10, 4)  # The type, the channel and its ID.
    replace_bytes(node.raft / "raft.log", cipher.encrypt(nonce, last, None),
                  cipher.encrypt(nonce, deletion, None))
    return node.inspect()


def node_that_encrypted_twice(bench: Bench) -> Node:
    folder = bench.copy("snapshots/encrypted-twice/nodes/c")
    return Node(folder / "store", folder / "raft/test-cluster", "q7Vd2LxR9tKb4ZpW8mHs3NcY6fJg1EaU",
                [])


@sample_for_files_and_sql("encrypted-twice:served_wrongly")
def node_that_copied_ciphertext(bench: Bench) -> Arguments:
    return node_that_encrypted_twice(bench).inspect()


@sample_for_files_and_sql("encrypted-twice-under-other-key:not_understood")
def node_that_copied_ciphertext_of_another_key(bench: Bench) -> Arguments:
    """The inner tag of the last message is changed, so that the node's key does not fit it."""
    node = node_that_encrypted_twice(bench)
    name = hashlib.sha256(node.key.encode()).digest() + b".orders"
    key = hashlib.sha256(bytes(len(name)) + name).digest()
    file = node.store / "orders/msgs.1.dat"
    record = records_in(file)[-1]
    start = record.index(b"orders") + len(b"orders") + 2
    data = record[start:start + record[start - 1]]
    cipher: AESGCM | ChaCha20Poly1305 = AESGCM(key) if data[0] == 1 else ChaCha20Poly1305(key)
    inner = cipher.decrypt(data[1:13], data[13:], None)
    other = cipher.encrypt(data[1:13], inner[:-1] + bytes([inner[-1] ^ 1]), None)
    replace_bytes(file, framed(record), framed(record.replace(data[13:], other)))
    return node.inspect()
