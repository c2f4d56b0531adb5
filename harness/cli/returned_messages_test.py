"""The store tools on a killed store in which nats-server 2.14.5 brings removed messages back, and
on the Raft log of a killed cluster node."""
import json
import shutil
import tarfile
import unittest

import program

FIXTURES = program.ROOT / "fixtures"
KEY = ("--key", "returns")
# What the server served when it was killed, and what it served besides after its next start.
SERVED = {"KV_b": [1], "RING": [3, 5], "BYTES": [3, 4], "ROLLUP": [4], "RAISED": [3, 4, 5],
          "EARLY": [1, 2, 4], "LOWERED": [2, 3, 4], "LIMITED": [2, 3, 4]}
RETURNED = {"KV_b": [2], "RING": [2], "BYTES": [2], "ROLLUP": [2], "RAISED": [1, 2]}


class ReturnedMessagesTest(program.ProgramTest):
    def setUp(self):
        super().setUp()
        with tarfile.open(FIXTURES / "jetstream/used/2.14.5-removed-return.tar.xz") as archive:
            archive.extractall(self.folder)
        self.store = self.folder / "store"
        self.out = self.folder / "out"

    def exported(self, *arguments):
        served = {}
        for line in map(json.loads, self.ended(0, "export", *arguments).stdout.splitlines()):
            self.assertNotIn("doubt", line)
            served.setdefault(line["channel"].removeprefix("$G/"), []).append(line["sequence"])
        return served

    def assert_repaired(self, *key):
        self.ended(0, "inspect", self.out, *key, "--check")
        self.assertEqual(self.exported(self.out, *key), SERVED)

    def test_inspect_counts_the_messages_that_return_and_no_others(self):
        done = self.ended(1, "inspect", self.store, *KEY, "--check", "--json")
        found = {finding["stream"]: (finding["id"], finding["effect"], finding["messages"])
                 for finding in json.loads(done.stdout)["analysis"]["findings"]
                 if finding["effect"] not in ("harmless", "expired")}
        self.assertEqual(found, {"$G/" + name: ("removed-messages-return", "served_wrongly",
                                                len(back)) for name, back in RETURNED.items()})

    def test_export_leaves_them_out(self):
        self.assertEqual(self.exported(self.store, *KEY), SERVED)
        keys = self.ended(0, "export", self.store, *KEY, "--kv", "b").stdout.splitlines()
        self.assertEqual([json.loads(line)["key"] for line in keys], ["stays"])

    def test_rescue_leaves_them_out_even_of_a_stream_that_no_server_loads(self):
        (self.store / "jetstream/$G/streams/KV_b/meta.sum").unlink()
        self.ended(0, "rescue", self.store, *KEY, "--out", self.out)
        self.assert_repaired(*KEY)

    def test_reseal_leaves_them_out(self):
        key = self.write("new.key", "new")
        self.ended(0, "reseal", self.store, *KEY, "--seal-with", key, "--out", self.out)
        self.assert_repaired("--key-file", key)

    def test_backup_leaves_them_out(self):
        self.ended(0, "backup", self.store, *KEY, "--out", self.out)
        self.assert_repaired()


class RaftBlockWithoutKeyTest(program.ProgramTest):
    def test_rescue_drops_the_block_on_which_a_node_fails(self):
        store, out = self.folder / "store", self.folder / "out"
        shutil.copytree(FIXTURES / "jetstream-cluster/killed-2.14.5/n0", store)
        block = "jetstream/$SYS/_js_/_meta_/msgs/5.blk"
        (store / block).touch()
        options = ("--key", "case key", "--server-version", "2.14.5")
        self.ended(2, "inspect", store, *options, "--check")
        self.ended(0, "rescue", store, *options, "--out", out)
        self.assertFalse((out / block).exists())
        self.ended(0, "inspect", out, *options, "--check")


if __name__ == "__main__":
    unittest.main()
