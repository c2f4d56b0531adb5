"""The store tools on a killed store in which nats-server 2.14.5 brings removed messages back, and
on the Raft log of a killed cluster node."""
import json
import shutil
import tarfile
import unittest

from support import program

FIXTURES = program.ROOT / "fixtures"
KEY = ("--key", "returns")
# What the server served when it was killed, and what it served besides after its next start.
SERVED = {"KV_b": [1], "RING": [3, 5], "BYTES": [3, 4], "ROLLUP": [4], "RAISED": [3, 4, 5],
          "EARLY": [1, 2, 4], "LOWERED": [2, 3, 4], "LIMITED": [2, 3, 4]}
RETURNED = {"KV_b": [2], "RING": [2], "BYTES": [2], "ROLLUP": [2], "RAISED": [1, 2]}
BOTH = {name: sorted(own + RETURNED.get(name, [])) for name, own in SERVED.items()}


class ReturnedMessagesTest(program.ProgramTest):
    def setUp(self):
        super().setUp()
        with tarfile.open(FIXTURES / "jetstream/used/2.14.5-removed-return.tar.xz") as archive:
            archive.extractall(self.folder)
        self.store = self.folder / "store"
        self.out = self.folder / "out"

    def exported(self, *arguments):
        """Returns the sequences of each stream that have no doubt, and those that have one."""
        return self.sorted_lines(self.ended(0, "export", *arguments).stdout)

    @staticmethod
    def sorted_lines(text):
        plain, doubted = {}, {}
        for line in map(json.loads, text.splitlines()):
            (doubted if "doubt" in line else plain).setdefault(
                line["channel"].removeprefix("$G/"), []).append(line["sequence"])
        return plain, doubted

    def saved(self):
        return self.sorted_lines(program.set_aside_in(self.folder / "out.lost+found", *KEY))[1]

    def assert_output_is(self, messages, *key):
        self.ended(0, "inspect", self.out, *key, "--check")
        self.assertEqual(self.exported(self.out, *key), (messages, {}))

    def test_inspect_counts_the_messages_that_return_and_no_others(self):
        done = self.ended(1, "inspect", self.store, *KEY, "--check", "--json")
        found = {finding["stream"]: (finding["id"], finding["effect"], finding["messages"])
                 for finding in json.loads(done.stdout)["analysis"]["findings"]
                 if finding["effect"] not in ("harmless", "expired")}
        self.assertEqual(found, {"$G/" + name: ("removed-messages-return", "served_wrongly",
                                                len(back)) for name, back in RETURNED.items()})

    def test_export_marks_them(self):
        self.assertEqual(self.exported(self.store, *KEY), (SERVED, RETURNED))
        keys = self.ended(0, "export", self.store, *KEY, "--kv", "b").stdout.splitlines()
        self.assertEqual([(line["revision"], "doubt" in line) for line in map(json.loads, keys)],
                         [(1, False), (2, True)])

    def test_rescue_sets_them_aside_even_of_a_stream_that_no_server_loads(self):
        (self.store / "jetstream/$G/streams/KV_b/meta.sum").unlink()
        report = json.loads(self.ended(1, "rescue", self.store, *KEY, "--out", self.out,
                                       "--json").stdout)
        self.assert_output_is(SERVED, *KEY)
        self.assertEqual(self.saved(), RETURNED)
        self.assertEqual(report["records"]["set_aside"], 6)
        # A rollup and an index prove the removal. A limit does not.
        self.assertEqual({stream["name"] for stream in report["streams"] if stream["to_check"]},
                         {"$G/KV_b", "$G/RING", "$G/BYTES"})

    def test_rescue_succeeds_if_the_files_prove_every_removal(self):
        for name in ("KV_b", "RING", "BYTES"):
            shutil.rmtree(self.store / "jetstream/$G/streams" / name)
        done = self.ended(0, "rescue", self.store, *KEY, "--out", self.out)
        self.assertIn("3 set aside", " ".join(done.stdout.split()))
        self.assertEqual(self.saved(), {"ROLLUP": [2], "RAISED": [1, 2]})

    def test_rescue_keeps_them_if_the_limit_may_be_newer(self):
        for file in self.store.rglob("meta.inf"):
            file.touch()
        self.ended(1, "rescue", self.store, *KEY, "--out", self.out)
        self.assert_output_is({**SERVED, "RING": BOTH["RING"], "BYTES": BOTH["BYTES"]}, *KEY)

    def test_a_selection_also_applies_to_the_lost_and_found_folder(self):
        self.ended(1, "rescue", self.store, *KEY, "--out", self.out, "--in-stream", "RAISED",
                   "--sequence", 1, "--drop")
        self.assertEqual(self.saved(), {**RETURNED, "RAISED": [2]})

    def test_reseal_keeps_them_and_warns(self):
        key = self.write("new.key", "new")
        done = self.ended(1, "reseal", self.store, *KEY, "--new-key-file", key, "--out", self.out)
        self.assertEqual(done.stdout.count(": kept "), len(RETURNED))
        self.assertNotIn("delete it", " ".join(done.stdout.split()))
        self.assert_output_is(BOTH, "--key-file", key)

    def test_backup_keeps_them_and_warns(self):
        report = json.loads(self.ended(1, "backup", self.store, *KEY, "--out", self.out,
                                       "--json").stdout)
        self.assertEqual({stream["name"] for stream in report["streams"] if stream["to_check"]},
                         {"$G/" + name for name in RETURNED})
        self.assert_output_is(BOTH)

    def test_an_archive_gives_the_same_answer(self):
        archive = shutil.make_archive(self.folder / "volume", "gztar", self.store)
        self.ended(1, "rescue", archive, *KEY, "--out", self.out)
        self.assertEqual(self.saved(), RETURNED)


class RaftBlockWithoutKeyTest(program.ProgramTest):
    def test_rescue_drops_the_block_on_which_a_node_fails(self):
        store, out = self.folder / "store", self.folder / "out"
        shutil.copytree(FIXTURES / "jetstream-cluster/killed-2.14.5/n0", store)
        block = "jetstream/$SYS/_js_/_meta_/msgs/5.blk"
        (store / block).touch()
        options = ("--key", "case key", "--server-version", "2.14.5")
        self.ended(1, "inspect", store, *options, "--check")
        self.ended(0, "rescue", store, *options, "--out", out)
        self.assertFalse((out / block).exists())
        self.ended(0, "inspect", out, *options, "--check")


if __name__ == "__main__":
    unittest.main()
