#!/usr/bin/env python3
"""The store tools on a node that has encrypted messages twice: encrypted_twice_test.py ATREST."""
import json
import shutil
import unittest

from support.program import ROOT, ProgramTest, atrest

NODES = ROOT / "fixtures/snapshots/encrypted-twice/nodes"
KEY = ("--key", "q7Vd2LxR9tKb4ZpW8mHs3NcY6fJg1EaU")


class EncryptedTwiceTest(ProgramTest):
    def exported(self, store, *keys):
        done = atrest("export", store, *keys)
        # Without Raft logs, it is unknown whether a node is up to date.
        self.assertEqual(done.returncode, 2 if "Node " in done.stderr else 0, done.stderr)
        lines = done.stdout.splitlines()
        return [json.loads(line).get("payload") for line in lines]

    def test_only_that_node_is_not_safe(self):
        for node, code in (("a", 0), ("c", 1)):
            done = self.ended(code, "inspect", NODES / node / "store", "--raft-log",
                              NODES / node / "raft", *KEY, "--exit-code")
            self.assertEqual("encrypted twice" in done.stdout, code == 1)

    def test_export_and_rescue_recover_what_its_peer_has(self):
        published = self.exported(NODES / "a/store", *KEY)
        self.assertEqual((len(published), published.count(None)), (225, 0))
        self.assertEqual(self.exported(NODES / "c/store", *KEY), published)
        new = self.folder / "new"
        done = atrest("rescue", NODES / "c/store", *KEY, "--out", new)
        self.assertIn("the second encryption of 220 messages was removed", done.stdout)
        self.ended(0, "inspect", new, "--raft-log", NODES / "c/raft", *KEY, "--exit-code")
        self.assertEqual(self.exported(new, *KEY), published)

    def test_a_single_server_keeps_what_its_clients_have_published(self):
        store = shutil.copytree(NODES / "c/store", self.folder / "store")
        shutil.copy(ROOT / "fixtures/stores/aes/store/server.dat", store)
        self.ended(0, "inspect", store, *KEY, "--exit-code")
        self.ended(0, "rescue", store, *KEY, "--out", self.folder / "new")
        for folder in (store, self.folder / "new"):
            self.assertEqual(self.exported(folder, *KEY).count(None), 220)


if __name__ == "__main__":
    unittest.main()
