#!/usr/bin/env python3
"""A node that is behind never wins against current ones: stale_node_test.py PATH-TO-ATREST.

The stores are those of fixtures/jetstream-cluster/stale-*. The node n0 is behind.
"""
import itertools
import json
import shutil
import tarfile
import unittest

from support.program import ROOT, ProgramTest, atrest

NODES = ("n0", "n1", "n2")
# What each cluster served at its end: the sequences of a stream, and the last delivery of each
# consumer.
SERVED = {
    "$G/AGAIN": ([1, 2], {}),
    "$G/IDLE": ([1, 2, 3, 4, 5, 6], {"all": 0, "by_start_sequence": 0, "new": 0}),
    "$G/JOBS": ([3, 4, 5, 6], {"a": 2, "b": 0}),
    "$G/KEPT": ([1, 2, 3, 4, 5], {"again": 0, "moving": 4}),
    "$G/PURGED": ([], {}),
    "$G/STATE": ([6, 7, 9, 10, 11], {}),
}
# An o.dat with no deliveries that has acknowledged everything up to sequence 6.
UNEXPLAINED = bytes([22, 2, 0, 6, 0, 6, 0, 0])


class StaleNodeTest(ProgramTest):
    release = "2.10.29"

    def setUp(self):
        super().setUp()
        self.nodes = self.folder / "nodes"
        with tarfile.open(ROOT / f"fixtures/jetstream-cluster/stale-{self.release}.tar.xz") as tar:
            tar.extractall(self.nodes)
        self.outputs = (self.folder / f"out{number}" for number in itertools.count())

    def stream_folder(self, node, stream):
        return self.nodes / node / "jetstream/$G/streams" / stream

    def exported(self, store):
        """Returns the sequences of each stream that are exported without a doubt."""
        sequences = {}
        for line in map(json.loads, atrest("export", store).stdout.splitlines()):
            if not {"doubt", "error"} & line.keys():
                sequences.setdefault(line["channel"], []).append(line["sequence"])
        return {name: sorted(own) for name, own in sequences.items()}

    def rescued(self, *nodes, code=0):
        """Returns the merge of NODES in the form of SERVED."""
        out = next(self.outputs)
        done = atrest("rescue", *(self.nodes / node for node in nodes), "--out", out, "--json")
        self.assertEqual(done.returncode, code, done.stdout)
        sequences = self.exported(out)
        return {stream["name"]: (sequences.get(stream["name"], []),
                                 {one["name"]: one.get("delivered") or 0
                                  for one in stream["consumers"]})
                for stream in json.loads(done.stdout)["streams"]}

    def assert_export_is_served(self, store):
        self.assertEqual(self.exported(store),
                         {name: stream[0] for name, stream in SERVED.items() if stream[0]})

    def test_rescue_gives_what_the_cluster_served_in_any_order(self):
        for nodes in itertools.permutations(NODES):
            with self.subTest(nodes):
                self.assertEqual(self.rescued(*nodes), SERVED)

    def test_a_stale_store_may_be_an_older_copy_unless_there_is_one_for_each_node(self):
        shutil.copytree(self.nodes / "n1", self.nodes / "n3")
        five = [1, 2, 3, 4, 5]
        for nodes in (("n0", "n1"), ("n2", "n0"), (*NODES, "n3")):
            with self.subTest(nodes):
                merged = self.rescued(*nodes, code=1)
                # Only some releases leave a trace that tells the purge of 1 to 3 from deletions.
                self.assertEqual([each for each in merged.pop("$G/STATE")[0] if each > 3],
                                 SERVED["$G/STATE"][0])
                self.assertEqual(merged, {
                    **{name: SERVED[name] for name in ("$G/AGAIN", "$G/IDLE", "$G/JOBS")},
                    "$G/DELETED": (five, {}), "$G/PURGED": ([], {}),
                    "$G/KEPT": (five, SERVED["$G/KEPT"][1] | {"dropped": 3})})

    def test_export_gives_what_the_cluster_served_in_any_order(self):
        self.ended(0, "export", self.nodes)
        self.assert_export_is_served(self.nodes)
        (self.nodes / "n0").rename(self.nodes / "n3")
        self.assert_export_is_served(self.nodes)
        shutil.rmtree(self.nodes / "n1")
        self.assert_export_is_served(self.nodes)

    def test_backup_has_the_same_merge(self):
        out = next(self.outputs)
        self.ended(0, "backup", *(self.nodes / node for node in NODES), "--out", out)
        self.assert_export_is_served(out)

    def test_a_position_that_no_delivery_explains_is_not_taken(self):
        for policy in SERVED["$G/IDLE"][1]:
            (self.stream_folder("n1", "IDLE") / "obs" / policy / "o.dat").write_bytes(UNEXPLAINED)
        for nodes in (NODES, ("n1", "n2", "n0")):
            with self.subTest(nodes):
                self.assertEqual(self.rescued(*nodes), SERVED)
        self.assertEqual(self.rescued("n0", "n1", code=1)["$G/IDLE"], SERVED["$G/IDLE"])
        self.assert_export_is_served(self.nodes)

    def test_a_stale_node_supplies_what_the_others_have_lost(self):
        for node in NODES[1:]:
            (self.stream_folder(node, "KEPT") / "msgs/1.blk").write_bytes(b"")
            shutil.rmtree(self.stream_folder(node, "IDLE") / "obs/all")
        self.assertEqual(self.rescued("n1", "n2", "n0"), SERVED)
        self.assert_export_is_served(self.nodes)

    def test_without_metadata_the_newer_consumer_is_kept_with_a_warning(self):
        shutil.rmtree(self.nodes / "n0/jetstream/$SYS")
        for node in NODES[1:]:
            shutil.rmtree(self.nodes / node / "jetstream/$SYS/_js_/_meta_")
        created = self.stream_folder("n0", "KEPT") / "obs/again/meta.inf"
        created.write_text(json.dumps({**json.loads(created.read_text()),
                                       "Created": "2020-01-01T00:00:00Z"}))
        self.assertEqual(self.rescued(*NODES, code=1)["$G/KEPT"][1]["again"], 0)

    def test_a_backup_brings_a_deleted_stream_back_with_a_warning(self):
        atrest("backup", self.nodes / "n0", "--stream", "DELETED", "--out", self.nodes / "backup")
        self.assertEqual(self.rescued(*NODES, "backup", code=1),
                         {**SERVED, "$G/DELETED": ([1, 2, 3, 4, 5], {})})


class OldStaleNodeTest(StaleNodeTest):
    release = "2.9.10"


class KilledStaleNodeTest(StaleNodeTest):
    release = "2.12.15"


if __name__ == "__main__":
    unittest.main()
