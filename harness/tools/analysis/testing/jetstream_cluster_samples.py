"""Samples of the nodes of JetStream clusters, with their Raft logs and metadata."""
import json
import pathlib
import shutil
from typing import NamedTuple

import jetstream_edits as edits
from jetstream_edits import GROUPS, KEY, LATER_NS, STREAMS, commit, configured, inspect, proposal
from jetstream_store import TOMBSTONE
from samples import FIXTURES, Arguments, Bench, sample

CLUSTERS = FIXTURES / "jetstream-cluster"
STREAM = "CANARYSTREAM"
CONSUMER = "CANARYCONSUMER"
SUBJECT = "canary-subject.0"
CLIENT = {"acc": "$G"}
CLUSTER = 'cluster { name: C, listen: "127.0.0.1:6222", routes: ["nats://127.0.0.1:6223"] }\n'


class Node(NamedTuple):
    """A node of a cluster whose replicated stream has 11 sequences and one consumer."""
    store: pathlib.Path
    stream: pathlib.Path
    log: pathlib.Path  # The Raft group of the stream.
    consumer_log: pathlib.Path
    metadata: pathlib.Path


def node_at(store: pathlib.Path) -> Node:
    groups = store / GROUPS
    return Node(store, store / STREAMS / STREAM, next(groups.glob("S-*")), next(groups.glob("C-*")),
                groups / "_meta_")


def first_node(bench: Bench, release: str = "2.10.27", kind: str = "plain") -> Node:
    return node_at(bench.copy(f"jetstream/{release}/cluster-{kind}/store/n1"))


@sample("one-node-of-cluster:harmless", "only-in-raft-log:harmless")
def killed_node(_: Bench) -> Arguments:
    return inspect(CLUSTERS / "killed-2.14.5/n0", "--key", "case key")


@sample("replicas-differ:unpredictable")
def replica_that_alone_has_deleted_a_message(bench: Bench) -> Arguments:
    nodes = bench.copy("jetstream/2.10.27/cluster-plain/store")
    edits.append_record(node_at(nodes / "n1").stream / "msgs/1.blk", TOMBSTONE | 7, "", b"")
    return inspect(nodes)


@sample("replicas-conflict:served_wrongly")
def replicas_with_different_messages_under_their_last_sequence(bench: Bench) -> Arguments:
    nodes = bench.copy("jetstream/2.10.27/cluster-plain/store")
    for name, payload in (("n1", b"one"), ("n2", b"two"), ("n3", b"two")):
        edits.append_record(node_at(nodes / name).stream / "msgs/1.blk", 12, SUBJECT, payload)
    return inspect(nodes)


def after_a_new_placement(bench: Bench, keeps_messages: bool) -> Arguments:
    """The node n1 has missed that only n2 keeps the stream."""
    nodes = bench.copy("jetstream/2.10.27/cluster-plain/store")
    for name in ("n2", "n3"):
        node = node_at(nodes / name)
        edits.update(node.stream, num_replicas=1)
        group = {"name": node.log.name, "peers": ["another1"], "store": "file"}
        commit(node.metadata, edits.UPDATE_STREAM,
               {"client": CLIENT, "stream": {"name": STREAM}, "group": group})
        shutil.rmtree(node.log)
        if not keeps_messages:
            shutil.rmtree(node.stream / "msgs")
    shutil.rmtree(nodes / "n3" / STREAMS)
    return inspect(nodes)


@sample("cluster-moved-stream:deleted")
def stream_that_has_begun_again_on_another_node(bench: Bench) -> Arguments:
    return after_a_new_placement(bench, keeps_messages=False)


@sample(without=("cluster-moved-stream",))
def stream_that_has_moved_with_its_messages(bench: Bench) -> Arguments:
    return after_a_new_placement(bench, keeps_messages=True)


@sample("stream-missing-on-node:missing")
def node_without_the_folder_of_its_stream(bench: Bench) -> Arguments:
    node = first_node(bench)
    shutil.rmtree(node.stream)
    return inspect(node.store)


@sample("stream-on-no-node:missing")
def listed_stream_that_none_of_all_nodes_has(bench: Bench) -> Arguments:
    nodes = bench.copy("jetstream/2.10.27/cluster-plain/store")
    group = {"name": "S-R1F-Y2xq0aBc", "peers": ["44jzkV9D"], "store": "file"}
    for name in ("n1", "n2", "n3"):
        commit(node_at(nodes / name).metadata, edits.ASSIGN_STREAM,
               {"client": CLIENT, "stream": {"name": "OTHER"}, "group": group})
    return inspect(nodes)


@sample("stream-on-other-nodes:harmless")
def stream_that_is_assigned_to_another_node(bench: Bench) -> Arguments:
    node = first_node(bench)
    group = {"name": "S-R1F-Y2xq0aBc", "peers": ["44jzkV9D"], "store": "file"}
    commit(node.metadata, edits.ASSIGN_STREAM,
           {"client": CLIENT, "stream": {"name": "OTHER"}, "group": group})
    return inspect(node.store)


@sample("node-behind:missing")
def node_that_has_only_a_snapshot_of_its_stream(bench: Bench) -> Arguments:
    node = first_node(bench, "2.15.1")
    edits.keep_records(node.stream / "msgs/1.blk", 2)
    (node.stream / "msgs/index.db").unlink()
    edits.keep_records(edits.last_block(node.log), 2)
    return inspect(node.store, release="2.15.1")


@sample("consumer-ahead-of-node:unpredictable")
def node_whose_stream_lags_behind_its_consumer(bench: Bench) -> Arguments:
    node = first_node(bench)
    for folder, count in ((node.stream, 2), (node.log, 3)):
        edits.keep_records(folder / "msgs/1.blk", count)
        (folder / "msgs/index.db").unlink()
    return inspect(node.store, release="2.10.27")


@sample("replaced-stream-key:harmless")
def node_whose_stream_key_was_replaced(bench: Bench) -> Arguments:
    node = first_node(bench, kind="aes")
    other = FIXTURES / "jetstream/2.10.27/cluster-aes/store/n2"
    shutil.copy(node_at(other).stream / "meta.key", node.stream)
    return inspect(node.store, "--key", KEY)


# The cluster metadata

@sample("cluster-metadata-missing:unpredictable", "raft-group-unknown:not_understood",
        "raft-log-missing:unpredictable")
def node_of_2_9_without_its_metadata(bench: Bench) -> Arguments:
    node = first_node(bench, "2.9.10")
    shutil.rmtree(node.metadata)
    return inspect(node.store)


@sample("cluster-metadata-incomplete:unpredictable", "raft-file-damaged:unpredictable",
        "cluster-lacks-stream:unpredictable")
def empty_snapshot_of_the_metadata(bench: Bench) -> Arguments:
    node = first_node(bench)
    next(node.metadata.glob("snapshots/*")).write_bytes(b"")
    return inspect(node.store)


@sample("cluster-metadata-unknown:unpredictable")
def metadata_operation_of_a_later_release(bench: Bench) -> Arguments:
    node = first_node(bench)
    commit(node.metadata, 99, {})
    return inspect(node.store)


@sample("unfinished-deletion:harmless")
def kill_during_the_deletion_of_a_stream(bench: Bench) -> Arguments:
    node = first_node(bench)
    commit(node.metadata, edits.REMOVE_STREAM, {"client": CLIENT, "stream": {"name": STREAM}})
    return inspect(node.store)


@sample("cluster-lacks-consumer:deleted")
def consumer_that_was_copied_to_a_node(bench: Bench) -> Arguments:
    node = first_node(bench)
    copy = shutil.copytree(node.stream / "obs" / CONSUMER, node.stream / "obs/BILLING")
    edits.update(copy, Name="BILLING", name="BILLING", durable_name="BILLING")
    return inspect(node.store)


@sample("replay-forgets-stream:deleted")
def kill_after_an_update(_: Bench) -> Arguments:
    return inspect(CLUSTERS / "updated-2.11.17/n0", release="2.11.17")


@sample("replay-empties-replica:unpredictable")
def kill_after_a_replica_was_added(_: Bench) -> Arguments:
    return inspect(CLUSTERS / "scaled-2.9.10/n1", release="2.9.10")


@sample("replay-lowers-limit:unpredictable")
def kill_after_a_limit_was_raised(_: Bench) -> Arguments:
    return inspect(CLUSTERS / "raised-2.14.5/n0", release="2.14.5")


@sample("replay-crashes-server:no_start")
def kill_after_a_stream_was_sealed(bench: Bench) -> Arguments:
    node = first_node(bench, "2.9.10")
    settings = json.loads((node.stream / "meta.inf").read_bytes()) | {"sealed": True}
    commit(node.metadata, edits.UPDATE_STREAM,
           {"client": CLIENT, "stream": settings, "group": {"name": node.log.name}})
    return inspect(node.store, release="2.9.10")


# The Raft logs of streams and consumers

@sample("raft-log-missing:not_understood")
def node_without_the_log_of_its_stream(bench: Bench) -> Arguments:
    node = first_node(bench, "2.15.1")
    shutil.rmtree(node.log)
    return inspect(node.store)


@sample("raft-log-not-given:not_understood")
def folder_of_a_replicated_stream(bench: Bench) -> Arguments:
    return inspect(first_node(bench, "2.15.1").stream)


@sample("raft-log-damaged:missing", "raft-log-damaged:unpredictable")
def logs_that_end_within_an_entry(bench: Bench) -> Arguments:
    node = first_node(bench)
    for group in (node.log, node.consumer_log):
        edits.cut(edits.last_block(group), 5)
    return inspect(node.store)


@sample("raft-format-unknown:not_understood")
def stream_operation_of_a_later_release(bench: Bench) -> Arguments:
    node = first_node(bench)
    commit(node.log, 99, {})
    return inspect(node.store)


@sample("replay-repeats-messages:unpredictable")
def rejected_message_after_the_last_snapshot(bench: Bench) -> Arguments:
    node = first_node(bench)
    edits.append_record(node.stream / "msgs/1.blk", 12, SUBJECT, b"x")
    header = b"NATS/1.0\r\nNats-Expected-Last-Sequence: 1\r\n\r\n"
    commit(node.log, edits.MESSAGE, proposal(11, LATER_NS - 1, SUBJECT, header))
    commit(node.log, edits.MESSAGE, proposal(12, LATER_NS, SUBJECT))
    return inspect(node.store)


@sample("replay-stops-stream:unpredictable")
def logged_message_that_expects_another_last_id(bench: Bench) -> Arguments:
    node = first_node(bench, "2.15.1")
    header = b"NATS/1.0\r\nNats-Expected-Last-Msg-Id: another\r\n\r\n"
    commit(node.log, edits.MESSAGE, proposal(11, LATER_NS, SUBJECT, header))
    return inspect(node.store, release="2.15.1")


@sample("replay-purges-stream:unpredictable")
def logged_purge_of_one_subject(bench: Bench) -> Arguments:
    node = first_node(bench, "2.9.10")
    commit(node.log, edits.PURGE, {"last_seq": 11, "request": {"filter": SUBJECT}})
    return inspect(node.store, release="2.9.10")


@sample("replay-purges-messages:deleted")
def logged_purge_of_an_empty_stream(bench: Bench) -> Arguments:
    store = bench.copy("jetstream-cluster/updated-2.11.17/n0")
    log = store / GROUPS / "S-R3F-LIFAGPQ4"  # The group of the empty stream C.
    commit(log, edits.PURGE, {"last_seq": 0})
    edits.append_record(store / STREAMS / "C/msgs/1.blk", 1, "C", b"x")
    commit(log, edits.MESSAGE, proposal(0, LATER_NS, "C"))
    return inspect(store, release="2.11.17")


# The keys of Raft groups

@sample("group-key-damaged:no_start", "group-key-damaged:not_served")
def empty_key_files_of_groups(bench: Bench) -> Arguments:
    node = first_node(bench, "2.15.1", "aes")
    for group in (node.metadata, node.log):
        (group / "meta.key").write_bytes(b"")
    return inspect(node.store, "--key", KEY, release="2.15.1")


@sample("locked-group:not_understood", "raft-log-locked:not_understood")
def log_that_the_key_does_not_decrypt(bench: Bench) -> Arguments:
    node = first_node(bench, "2.15.1", "aes")
    edits.flip(edits.last_block(node.log).with_suffix(".key"), 40)
    return inspect(node.store, "--key", KEY)


@sample("group-of-other-key:no_start", "group-of-other-key:deleted")
def planned_rotation_on_a_node(bench: Bench) -> Arguments:
    node = first_node(bench, "2.15.1", "aes")
    server = configured(bench, node.store, f'key: "a new key", prev_key: "{KEY}", cipher: aes',
                        CLUSTER + "server_name: n1")
    return inspect(node.store, *server, release="2.15.1")


# The configuration of a node

@sample("replica-on-single-server:not_served")
def node_started_without_a_cluster(bench: Bench) -> Arguments:
    node = first_node(bench)
    return inspect(node.store, *configured(bench, node.store))


@sample("cluster-lacks-stream:deleted")
def single_server_that_joins_a_cluster(bench: Bench) -> Arguments:
    store, _ = edits.golden(bench, "2.10.27/plain")
    return inspect(store, *configured(bench, store, more=CLUSTER + "server_name: n1"))


@sample("cluster-node-renamed:deleted")
def node_with_a_new_name(bench: Bench) -> Arguments:
    node = first_node(bench)
    return inspect(node.store, *configured(bench, node.store, more=CLUSTER + "server_name: east"))


@sample("cluster-system-account-changed:deleted")
def node_with_a_new_system_account(bench: Bench) -> Arguments:
    node = first_node(bench)
    more = CLUSTER + "server_name: n1\naccounts { SYS {} }\nsystem_account: SYS"
    return inspect(node.store, *configured(bench, node.store, more=more))
