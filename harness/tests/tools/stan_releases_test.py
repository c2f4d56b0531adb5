#!/usr/bin/env python3
"""The tools and the reference on nodes of earlier releases: stan_releases_test.py ATREST SERVER."""
import contextlib
import json
import os
import shutil
import sys
import tarfile
import unittest

from support.program import ROOT, ProgramTest, contents
from support.stan_cluster import QUICK_ELECTIONS, Cluster

SERVER = os.path.abspath(sys.argv.pop(1))
KEY = "the key of old releases"
ORDERS = [b"order %d" % number for number in range(1, 11)]
MESSAGES = {"brief": [b"kept"], "large": [b"x" * 13000], "orders": ORDERS}


class Release12Test(ProgramTest):
    FIXTURE = "0.12.0"

    def setUp(self):
        super().setUp()
        self.top = self.folder / "nodes"
        with tarfile.open(ROOT / f"fixtures/cluster-releases/{self.FIXTURE}.tar.xz") as archive:
            archive.extractall(self.top)
        self.store, self.raft = self.top / "a/store", self.top / "a/raft"
        self.key = ("--key-file", self.write("key", KEY))
        self.node = (self.store, "--raft-log", self.raft, *self.key)
        self.new = self.folder / "new"

    def exported(self, store, raft):
        channels = {}
        # One node cannot show that it has the newest messages.
        for line in self.ended(2, "export", store, "--raft-log", raft,
                               *self.key).stdout.splitlines():
            message = json.loads(line)
            channels.setdefault(message["channel"], []).append(message["payload"].encode())
        return channels

    def assert_served(self, top, key=KEY):
        with contextlib.closing(Cluster(SERVER, self.folder)) as cluster:
            cluster.start(top, "a", "-encrypt", "-encryption_key", key)
            self.assertEqual(cluster.read("orders", b"one", "me", durable="billing"), ORDERS[4:])
            self.assertEqual(cluster.read("orders", b"two", "me", durable="shipping"),
                             [*ORDERS[2:], b"one"])
            self.assertEqual(cluster.read("brief", b"end"), [b"kept"])
            self.assertEqual(cluster.read("gone", b"end"), [])

    def test_the_node_is_intact(self):
        self.ended(0, "inspect", *self.node, "--check")
        self.ended(0, "audit", self.store, self.raft, *self.key)
        self.assertEqual(self.exported(self.store, self.raft), MESSAGES)
        self.assert_served(self.top)

    def test_a_rescue_keeps_the_subscriptions_and_no_deleted_channel(self):
        self.ended(0, "rescue", self.top / "earlier-store", self.raft, *self.key, "--out", self.new)
        self.assertEqual(self.exported(self.new / "a/store", self.new / "a/raft"), MESSAGES)
        self.assert_served(self.new)

    def test_the_log_supplies_only_the_latest_channel_of_a_name(self):
        shutil.rmtree(self.store / "brief")
        self.assertEqual(self.exported(self.store, self.raft), MESSAGES)

    def test_a_resealed_node_suits_every_release(self):
        self.new.mkdir()
        key = self.write("new.key", "another key, just as long")
        self.ended(0, "reseal", self.top / "a", *self.key, "--new-key-file", key,
                   "--out", self.new / "a")
        self.ended(0, "inspect", self.new / "a/store", "--raft-log", self.new / "a/raft",
                   "--key-file", key, "--check", "--server-version", "0.12..0.25")
        self.assert_served(self.new, key.read_text())

    def test_a_damaged_field_name_is_still_damage(self):
        log = self.raft / "gold/raft.log"
        log.write_bytes(log.read_bytes().replace(b"\xa4Data", b"\xa4Dbta"))
        self.assertIn("NOT SAFE", self.ended(1, "inspect", *self.node, "--check").stdout)


class SnapshotTest(Release12Test):
    FIXTURE = "0.12.0-snapshot"


class Release21Test(Release12Test):
    FIXTURE = "0.21.2"


class UpgradedTest(Release12Test):
    FIXTURE = "upgraded"


class BinaryTimeTest(Release12Test):
    FIXTURE = "binary-time"

    def test_the_answer_depends_on_the_release(self):
        codes = {"0.21.2": 0, "0.22.0": 1, "0.25.3": 1, "0.25": 2, "0.25.4": 0}
        for release, code in codes.items():
            with self.subTest(release):
                self.ended(code, "inspect", *self.node, "--check", "--server-version", release)


class KeyOptionTest(ProgramTest):
    def test_a_cleared_switch_leaves_only_the_raft_log_in_plaintext(self):
        for name, config, options in (("key", "", ()), ("flag", "", ("-encrypt=false",)),
                                      ("file", "encrypt: false,", ())):
            top = self.folder / name
            top.mkdir()
            text = QUICK_ELECTIONS.replace("{", "{ " + config, 1)
            with contextlib.closing(Cluster(SERVER, top, text)) as cluster:
                cluster.start(top, "a", "-cluster_bootstrap", "-encryption_key", KEY, *options)
                cluster.read("foo", b"a canary")
            exposed = [path.name for path, data in contents(top).items() if b"a canary" in data]
            self.assertEqual(exposed, [] if name == "key" else ["raft.log"], name)


if __name__ == "__main__":
    unittest.main()
