"""Samples of what `rescue` finds about the Raft logs of a NATS Streaming cluster."""
from samples import Arguments, Bench, sample
from stan_inputs import replace_bytes
from stan_node_samples import Node


def rescue(bench: Bench, node: Node) -> Arguments:
    return ["rescue", node.store, "--raft-log", node.raft, "--key", node.key, "--single-server",
            "--out", bench.folder / "new", "--json"]


@sample("raft-logs-lost:missing")
def node_without_any_log(bench: Bench) -> Arguments:
    node = Node.of(bench, "one-node-mixed")
    (node.raft / "raft.log").unlink()
    return rescue(bench, node)


@sample("too-few-raft-logs:not_understood")
def one_log_of_three(bench: Bench) -> Arguments:
    return rescue(bench, Node.of(bench, "three-nodes-aes"))


@sample("raft-entries-lost:missing")
def entry_that_no_longer_decrypts(bench: Bench) -> Arguments:
    node = Node.of(bench, "one-node-mixed")
    nonce = bytes.fromhex(node.entries[10]["nonce"])
    replace_bytes(node.raft / "raft.log", nonce, nonce[:-1] + b"\xff")
    return rescue(bench, node)
