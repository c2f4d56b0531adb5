#!/usr/bin/env python3
"""`inspect` and `rescue` on NATS Streaming clusters: rescue_nodes_test.py ATREST SERVER.

The input is what real nodes wrote, with the damage of each test. SERVER then runs on the output.
"""
import json
import os
import shutil
import struct
import sys
import unittest

from support import program, stan_cluster
from support.program import ROOT, contents

SERVER = os.path.abspath(sys.argv.pop(1)) if len(sys.argv) > 1 else ""
SNAPSHOT = [b"snap-%d" % number for number in range(1, 29)]


class NodesTest(program.ProgramTest):
    def use(self, fixture, *keys):
        self.old = self.folder / "old"
        self.new = self.folder / "new"
        shutil.copytree(ROOT / "fixtures/cluster" / fixture, self.old)
        self.keys = [word for key in keys for word in ("--key", key)]

    def log_of(self, node):
        return self.old / node / "raft/gold/raft.log"

    def keep_messages(self, node, count):
        stem = self.old / node / "store/foo/msgs.1"
        index = stem.with_suffix(".1.idx")
        os.truncate(stem.with_suffix(".1.dat"),
                    struct.unpack_from("<Q", index.read_bytes(), 4 + 32 * count + 8)[0])
        os.truncate(index, 4 + 32 * count)

    def rescue(self, code, *arguments):
        before = contents(self.old)
        shutil.rmtree(self.new, ignore_errors=True)
        done = self.ended(code, "rescue", *arguments, *self.keys, "--out", self.new, "--json",
                          cwd=self.old)
        self.assertEqual(before, contents(self.old))
        return json.loads(done.stdout) if code < 64 else done.stderr

    def exported(self, node="a"):
        """Reads only the node's store, which cannot show that it is up to date."""
        done = self.ended(2, "export", self.new / node / "store", *self.keys, "--channel", "foo")
        return [json.loads(line)["payload"].encode() for line in done.stdout.splitlines()]

    def findings(self, code, *arguments):
        done = self.ended(code, "inspect", *arguments, *self.keys, "--check", "--json",
                          cwd=self.old)
        return [it["id"] for it in json.loads(done.stdout)["analysis"]["findings"]]

    def servers(self):
        cluster = stan_cluster.Cluster(SERVER, self.folder)
        self.addCleanup(cluster.close)
        return cluster


class ServedTest(NodesTest):
    def test_a_cluster_runs_on_what_three_broken_nodes_have_left(self):
        self.use("three-nodes-snapshot", "snapshot key")
        shutil.rmtree(self.old / "a/raft")
        os.truncate(self.log_of("b"), 8192)
        self.keep_messages("b", 3)
        shutil.rmtree(self.old / "c/store")
        pending = self.rescue(1, ".")["streams"][0]["consumers"][0]["pending"]
        self.assertGreater(pending, 0)
        cluster = self.servers()
        wrong = cluster.start(self.new, "a", "-encryption_key", "another")
        self.assertEqual(wrong.process.wait(program.TIMEOUT_S), 1)
        for name in "abc":
            cluster.start(self.new, name, "-encryption_key", "snapshot key")
        self.assertEqual(cluster.read("foo", b"one"), SNAPSHOT)
        cluster.kill(cluster.leader())
        self.assertEqual(cluster.read("foo", b"two"), SNAPSHOT + [b"one"])
        cluster.kill()
        for name in "abc":
            cluster.start(self.new, name, "-encryption_key", "snapshot key")
        # A subscription that the servers did not know would receive only new messages.
        resumed = cluster.read("foo", b"three", "holder", durable="pending", start=0)
        self.assertEqual(resumed, SNAPSHOT[-pending:] + [b"one", b"two"])

    def test_a_single_server_keeps_the_positions_and_becomes_a_cluster_again(self):
        self.use("three-nodes-snapshot", "snapshot key")
        consumers = self.rescue(0, "a", "b", "--single-server")["streams"][0]["consumers"]
        cluster = self.servers()
        cluster.start_alone(self.new, "-encryption_key", "snapshot key")
        self.assertEqual(cluster.read("foo", b"one"), SNAPSHOT)
        cluster.kill()
        self.new.rename(self.old / "single")
        self.assertIn("not-a-cluster-store", self.findings(1, "single", "--raft-log", "none"))
        report = self.rescue(0, "single", "--nodes", "x,y")
        self.assertEqual(report["streams"][0]["consumers"], consumers)
        for name in "xy":
            cluster.start(self.new, name, "-encryption_key", "snapshot key")
        resumed = cluster.read("foo", b"two", "holder", durable="pending", start=0)
        self.assertEqual(resumed, SNAPSHOT[-consumers[0]["pending"]:] + [b"one"])


class FilesTest(NodesTest):
    def test_inspect_names_the_case_however_the_directories_are_given(self):
        self.use("three-nodes-snapshot", "snapshot key")
        self.keep_messages("a", 3)
        for paths in (["a"], ["a/store", "a/raft"], ["a/raft/gold", "a/store"]):
            self.assertIn("store-behind-snapshot", self.findings(1, *paths))
        self.log_of("b").unlink()
        self.assertIn("raft-log-lost", self.findings(1, "b"))
        shutil.rmtree(self.old / "c/raft/gold")
        self.assertIn("raft-log-empty", self.findings(1, "c/store", "c/raft"))
        self.assertIn("raft-log-empty", self.findings(1, "c/store", "c/gone"))
        said = self.ended(1, "inspect", self.old / "a", self.old / "b", *self.keys, "--check")
        self.assertEqual(said.stdout.count("Answer "), 2)
        self.assertIn("atrest rescue ", said.stdout)

    def test_two_intact_logs_of_three_prove_that_nothing_is_lost(self):
        self.use("three-nodes-aes", "cluster key")
        self.log_of("a").write_bytes(b"")
        self.keep_messages("b", 1)
        report = self.rescue(0, "b/store", "a/raft", "b/raft", "c/raft")
        self.assertIn("took 3 messages from the Raft logs", report["streams"][0]["mended"])
        self.assertEqual(sorted(os.listdir(self.new)), ["a", "b", "c"])
        self.assertEqual(self.exported("c"), [b"alpha-%d" % number for number in range(1, 5)])
        self.assertFalse(any(b"alpha-" in data for data in contents(self.new).values()))
        self.assertIn("Only 1 of the 3", str(self.rescue(1, "b", "b/raft")["to_check"]))

    def test_a_log_without_its_meta_pages_is_searched(self):
        self.use("one-node-many", "many key")
        expected = self.rescue(0, "a")["messages"]
        with open(self.log_of("a"), "r+b") as log:
            log.write(bytes(8192))
        self.assertEqual(self.rescue(1, "a/raft")["messages"], expected)

    def test_without_any_log_the_members_must_be_named(self):
        self.use("three-nodes-aes", "cluster key")
        self.assertIn("--nodes", str(self.rescue(1, "a/store", "--raft-log", "lost")["to_check"]))
        report = self.rescue(1, "a/store", "--nodes", "a,b", "--nodes", "c")
        self.assertIn("durable subscriptions are lost", str(report["to_check"]))
        self.assertEqual(sorted(os.listdir(self.new)), ["a", "b", "c"])
        self.assertIn("not a valid node ID", self.rescue(64, "a", "--nodes", "a,../b"))
        self.assertIn("cluster gold", self.rescue(64, "a", "--cluster-id", "other"))

    def test_messages_that_only_the_snapshot_counts_are_lost(self):
        self.use("three-nodes-snapshot", "snapshot key")
        self.keep_messages("a", 2)
        stream = self.rescue(1, "a")["streams"][0]
        self.assertRegex(stream["lost"][0], "sequence 3 to ")
        payloads = self.exported()
        self.assertEqual((payloads[:3], payloads[-1]), (SNAPSHOT[:2] + [b""], SNAPSHOT[-1]))

    def test_each_node_keeps_its_key(self):
        self.use("three-nodes-own-keys", "first", "second", "third")
        self.rescue(0, ".")
        for node, key in zip("abc", ("first", "second", "third")):
            self.ended(0, "inspect", self.new / node, "--key", key, "--check")

    def test_a_selection_drops_a_message_from_stores_and_logs(self):
        self.use("three-nodes-aes", "cluster key")
        report = self.rescue(0, ".", "--in-stream", "foo", "--sequence", "2", "--drop")
        self.assertEqual([it["dropped"] for it in report["streams"]], [1, 0])
        self.assertEqual(self.exported(), [b"alpha-1", b"", b"alpha-3", b"alpha-4"])


if __name__ == "__main__":
    unittest.main()
