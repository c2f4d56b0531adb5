"""Samples of clusters whose size or settings keep them from serving what their files hold."""
import pathlib
import shutil
import struct

import jetstream_edits as edits
from jetstream_cluster_samples import CLIENT, CLUSTER, SUBJECT, first_node, node_at
from jetstream_edits import LATER_NS, commit, configured, inspect, proposal
from samples import Arguments, Bench, sample

NO_QUORUM = ("too-few-nodes", "too-few-replicas")
ALWAYS = "sync_interval: always"


def two_nodes(bench: Bench, size: int) -> pathlib.Path:
    nodes = bench.copy("jetstream/2.10.27/cluster-plain/store")
    shutil.rmtree(nodes / "n3")
    for peers in nodes.rglob("_meta_/peers.idx"):
        peers.write_bytes(struct.pack("<I", size) + peers.read_bytes()[4:])
    return nodes


@sample("too-few-nodes:unpredictable")
def two_of_four_nodes(bench: Bench) -> Arguments:
    return inspect(two_nodes(bench, 4))


@sample(without=NO_QUORUM)
def two_of_three_nodes(bench: Bench) -> Arguments:
    return inspect(two_nodes(bench, 3))


@sample("one-node-of-cluster:harmless", without=NO_QUORUM)
def one_of_five_nodes(bench: Bench) -> Arguments:
    return inspect(two_nodes(bench, 5) / "n1")


@sample("too-few-replicas:unpredictable", without=("too-few-nodes",))
def majority_without_the_node_of_a_stream(bench: Bench) -> Arguments:
    nodes = two_nodes(bench, 3)
    group = {"name": "S-R1F-Y2xq0aBc", "peers": ["44jzkV9D"], "store": "file"}
    for node in nodes.iterdir():
        commit(node_at(node).metadata, edits.ASSIGN_STREAM,
               {"client": CLIENT, "stream": {"name": "OTHER"}, "group": group})
    return inspect(nodes)


def two_groups(bench: Bench, limit: int, release: str) -> Arguments:
    store = first_node(bench).store
    options = configured(bench, store, f"limits {{ max_ha_assets: {limit} }}", CLUSTER)
    return inspect(store, *options, release=release)


@sample("too-many-raft-groups:unpredictable")
def groups_over_their_limit(bench: Bench) -> Arguments:
    return two_groups(bench, 1, "2.14.5")


@sample(without=("too-many-raft-groups",))
def groups_at_their_limit(bench: Bench) -> Arguments:
    return two_groups(bench, 2, "2.14.5")


@sample(without=("too-many-raft-groups",))
def release_that_starts_groups_over_their_limit(bench: Bench) -> Arguments:
    return two_groups(bench, 1, "2.15.1")


def node_with_log_up_to_12(bench: Bench, last: int) -> pathlib.Path:
    node = first_node(bench, "2.15.1")
    commit(node.log, edits.MESSAGE, proposal(11, LATER_NS + 12, SUBJECT))
    for sequence in range(12, last + 1):
        edits.append_record(node.stream / "msgs/1.blk", sequence, SUBJECT, b"late",
                            timestamp_ns=LATER_NS + sequence)
    return node.store


def started_with(bench: Bench, last: int, setting: str, release: str = "2.15.1") -> Arguments:
    store = node_with_log_up_to_12(bench, last)
    return inspect(store, *configured(bench, store, setting, CLUSTER), release=release)


@sample("stream-ahead-of-log:deleted")
def short_log_with_a_sync_at_each_write(bench: Bench) -> Arguments:
    return started_with(bench, 14, ALWAYS)


@sample("stream-ahead-of-log:unpredictable")
def short_log_without_a_configuration(bench: Bench) -> Arguments:
    return inspect(node_with_log_up_to_12(bench, 14), release="2.15.1")


@sample("stream-ahead-of-log:deleted")
def rescue_of_a_short_log(bench: Bench) -> Arguments:
    store = node_with_log_up_to_12(bench, 14)
    return ["rescue", store, "--config", configured(bench, store, 'sync: "Always"', CLUSTER)[-1],
            "--server-version", "2.15.1", "--out", "out", "--json"]


@sample(without=("stream-ahead-of-log",))
def short_log_with_another_interval(bench: Bench) -> Arguments:
    return started_with(bench, 14, 'sync_interval: "1s"')


@sample(without=("stream-ahead-of-log",))
def short_log_on_an_earlier_release(bench: Bench) -> Arguments:
    return started_with(bench, 14, ALWAYS, "2.14.5")


@sample(without=("stream-ahead-of-log",))
def whole_log_with_a_sync_at_each_write(bench: Bench) -> Arguments:
    return started_with(bench, 12, ALWAYS)
