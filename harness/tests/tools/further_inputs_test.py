"""A further input never makes a copy worse, and the report on a large store stays short."""
import importlib
import json
import shutil
import sys
import unittest

from support import program
from support.jetstream_client import SERVER, Client, Server

sys.path += ["harness/tools/analysis/testing", "harness/stores/jetstream"]
jetstream_edits = importlib.import_module("jetstream_edits")

GOLDEN = program.ROOT / "fixtures/jetstream"
KEY = ("--key", "golden-key-1")
ORDERS = "jetstream/$G/streams/ORDERS"
SCREEN = 50
TOMBSTONE = 1 << 62


class CopyTest(program.ProgramTest):
    def copied(self, code, verb, *arguments):
        for name in ("out", "out.lost+found"):
            shutil.rmtree(self.folder / name, ignore_errors=True)
        done = self.ended(code, verb, *arguments, "--out", self.folder / "out", "--json")
        return json.loads(done.stdout)

    def golden(self, name):
        return shutil.copytree(GOLDEN / name / "store", self.folder / "store")


class GoldenInputsTest(CopyTest):
    def test_a_store_without_streams_is_a_valid_input(self):
        empty, store = self.folder / "empty", GOLDEN / "2.15.1/plain/store"
        (empty / "jetstream/$G/streams").mkdir(parents=True)
        for verb in ("rescue", "backup"):
            for inputs in ((empty, store), (store, empty / "jetstream")):
                self.assertEqual(self.copied(0, verb, *inputs)["messages"], 13)
        self.assertIn("backup", self.copied(3, "rescue", empty)["notes"][0])
        self.ended(3, "export", empty)
        (empty / "jetstream/letter.txt").write_text("no store")
        self.ended(64, "rescue", empty, store, "--out", self.folder / "refused")

    def test_key_files_come_from_a_copy_that_has_nothing_else(self):
        store = self.golden("2.15.1/aes")
        older = shutil.copytree(store, self.folder / "older")
        (older / ORDERS / "msgs/1.blk").write_bytes(b"")
        (older / ORDERS / "meta.inf").unlink()
        for key in (store / ORDERS).rglob("*.key"):
            key.unlink()
        for inputs in ((store, older), (older, store)):
            self.assertEqual(self.copied(0, "rescue", *inputs, *KEY)["messages"], 13)

    def test_a_deleted_message_of_an_older_copy_displaces_no_live_one(self):
        store = self.golden("2.15.1/plain")
        jetstream_edits.update(store / ORDERS, max_msgs=10)
        older = shutil.copytree(store, self.folder / "older")
        jetstream_edits.append_record(store / ORDERS / "msgs/1.blk", TOMBSTONE | 9, "", b"")
        jetstream_edits.append_record(store / ORDERS / "msgs/1.blk", 13, "orders.new", b"new")
        records = self.copied(1, "backup", store, older)["streams"][0]["records"]
        self.assertEqual((records["written"], records["set_aside"]), (10, 1))

    def test_a_limit_with_room_brings_no_deleted_message_back(self):
        store = self.golden("2.15.1/plain")
        jetstream_edits.update(store / ORDERS, max_msgs=10, max_bytes=10**6)
        older = shutil.copytree(store, self.folder / "older")
        jetstream_edits.append_record(store / ORDERS / "msgs/1.blk", TOMBSTONE | 9, "", b"")
        records = self.copied(1, "backup", store, older)["streams"][0]["records"]
        self.assertEqual((records["written"], records["set_aside"]), (9, 1))

    def test_a_copy_from_the_last_stop_hides_no_torn_end(self):
        store, older = self.golden("2.15.1/plain"), GOLDEN / "2.15.1/plain/store"
        jetstream_edits.append_record(store / ORDERS / "msgs/1.blk", 13, "orders.new", b"new")
        jetstream_edits.keep_records(store / ORDERS / "msgs/1.blk", 9)
        jetstream_edits.cut(store / ORDERS / "msgs/1.blk", 5)
        self.assertIn("after 12", self.copied(1, "rescue", store, older)["streams"][0]["lost"][0])

    def test_the_analysis_is_that_of_the_first_input(self):
        store, intact = self.golden("2.15.1/plain"), GOLDEN / "2.15.1/plain/store"
        (store / ORDERS / "meta.inf").unlink()
        for *inputs, answer in ((store, intact, "not_safe"), (intact, store, "safe")):
            self.assertEqual(self.copied(0, "rescue", *inputs)["analysis"]["answer"], answer)

    def test_every_command_gives_the_same_proofs(self):
        store = GOLDEN / "2.15.1/aes/store"
        reports = [self.copied(0, *words, store, *KEY)
                   for words in (["rescue"], ["backup"], ["reseal", "--decrypt"], ["export"])]
        for report in reports:
            self.assertEqual(report["removed_by"], reports[0]["removed_by"])
            self.assertEqual(sum(report["removed_by"].values()), report["records"]["read"] - 13)
        self.assertGreater(reports[0]["removed_by"]["tombstone"], 0)

    def test_what_a_forgotten_deletion_displaces_is_saved(self):
        store = self.golden("2.9.10/plain")
        jetstream_edits.update(store / ORDERS, max_msgs=10)
        for index in (store / ORDERS).glob("msgs/*.idx"):
            index.unlink()
        orders = self.copied(1, "rescue", store, "--server-version", "2.15.1")["streams"][0]
        self.assertEqual((orders["records"]["removed"], orders["records"]["set_aside"]), (0, 1))

    def test_an_impossible_position_is_damage_and_no_loss_of_messages(self):
        store = self.golden("2.15.1/plain")
        highest = b"\xff" * 9 + b"\x01"
        (store / ORDERS / "obs/DONE/o.dat").write_bytes(
            b"\x16\x02\x01" + highest + b"\x01" + highest + b"\0\0")
        self.assertNotRegex(self.ended(1, "inspect", store, "--check").stdout, r"\d{12}")
        self.assertEqual(self.copied(1, "rescue", store)["output_analysis"]["answer"], "safe")
        self.copied(0, "rescue", store, GOLDEN / "2.15.1/plain/store")

    def test_rewind_without_a_value_says_what_it_needs(self):
        done = self.ended(64, "rescue", GOLDEN, "--rewind", "--out", self.folder / "out")
        self.assertIn("STREAM/CONSUMER=SEQUENCE", done.stderr)

    def test_a_report_hides_healthy_streams_and_long_lists(self):
        store = self.golden("2.15.1/plain")
        for number in range(20):
            shutil.copytree(store / "jetstream/$G", store / f"jetstream/HEALTHY{number}")
        block = store / ORDERS / "msgs/1.blk"
        for payload in (b"one version", b"another"):
            for sequence in range(14, 600, 2):
                jetstream_edits.append_record(block, sequence, "orders.new", payload)
        jetstream_edits.append(block, b"torn")
        for verb in ("inspect", "rescue", "backup"):
            for options in ([], ["--verbose"]):
                out = self.folder / f"{verb}{len(options)}"
                text = self.ended(1, verb, store, *options,
                                  *(["--check"] if verb == "inspect" else ["--out", out])).stdout
                self.assertIn("$G/ORDERS", text)
                self.assertEqual("HEALTHY19" in text, bool(options), text)
                self.assertEqual(len(text.splitlines()) > SCREEN, bool(options), text)


class LostFirstBlockTest(CopyTest):
    """The store "later" has lost messages 1 to 4 and deleted 5. The store "older" has all 8."""

    def make(self, **settings):
        older = self.golden("2.15.1/plain")
        shutil.rmtree((older / ORDERS).with_name("WORK"))
        for folder in (older / ORDERS).glob("obs/*"):
            if folder.name != "DONE":
                shutil.rmtree(folder)
        (older / ORDERS / "obs/DONE/o.dat").write_bytes(bytes([22, 2, 0, 0, 0, 0, 0, 0]))
        for file in (older / ORDERS).glob("msgs/*"):
            file.unlink()
        jetstream_edits.update(older / ORDERS, **settings)
        jetstream_edits.update(older / ORDERS / "obs/DONE", filter_subject="")
        for index in range(8):
            block = older / ORDERS / f"msgs/{index // 4 + 1}.blk"
            jetstream_edits.append_record(block, index + 1, "orders.new", b"job")
        later = shutil.copytree(older, self.folder / "later")
        (later / ORDERS / "msgs/1.blk").unlink()
        jetstream_edits.append_record(later / ORDERS / "msgs/2.blk", TOMBSTONE | 5, "", b"")
        return later, older

    def test_deletions_after_the_gap_prove_no_purge(self):
        later, older = self.make()
        jetstream_edits.append_record(later / ORDERS / "msgs/2.blk", TOMBSTONE | 6, "", b"")
        self.assertEqual(self.copied(1, "rescue", later, older)["messages"], 6)

    def test_only_deliveries_prove_that_the_gap_was_consumed(self):
        later, older = self.make()
        for retention in ("workqueue", "interest"):
            for store in (later, older):
                jetstream_edits.update(store / ORDERS, retention=retention)
            for deliveries, code, saved in ((5, 0, 0), (1, 1, 5), (11, 1, 5)):
                (later / ORDERS / "obs/DONE/o.dat").write_bytes(
                    bytes([22, 2, deliveries, 5, deliveries, 5, 0, 0]))
                report = self.copied(code, "rescue", later, older)
                self.assertEqual((report["messages"], report["records"]["set_aside"]), (3, saved))
                named = self.copied(1, "rescue", later, older, "--keep-older-in", "ORDERS")
                self.assertEqual(named["messages"], 8)

    def test_only_a_limit_that_is_reached_explains_unreadable_messages(self):
        later, older = self.make(max_bytes=10**6, max_age=10**18)
        (older / ORDERS / "msgs/1.blk").write_bytes(b"\xee" * 172)
        self.assertIn("1 to 4", self.copied(1, "rescue", later, older)["streams"][0]["lost"][0])
        for store in (later, older):
            jetstream_edits.update(store / ORDERS, max_msgs=3)
        self.copied(0, "rescue", later, older)


class RecreatedInClusterTest(CopyTest):
    def test_the_backup_of_a_cluster_is_kept_or_saved(self):
        name, older = "CANARYSTREAM", GOLDEN / "2.10.27/cluster-plain/store"
        count = self.copied(0, "backup", older)["messages"]
        nodes = self.golden("2.10.27/cluster-plain")
        stream = {"client": {"acc": "$G"}, "stream": {"name": name}}
        for groups in nodes.glob("*/" + jetstream_edits.GROUPS):
            jetstream_edits.commit(groups / "_meta_", jetstream_edits.REMOVE_STREAM, stream)
            jetstream_edits.commit(groups / "_meta_", jetstream_edits.ASSIGN_STREAM, stream | {
                "created": "2030-01-01T00:00:00Z", "group": {"name": "S-R3F-another1"}})
            for group in groups.glob("[SC]-*"):
                shutil.rmtree(group)
        folders = list(nodes.glob(f"*/{jetstream_edits.STREAMS}/{name}"))
        for folder in folders:
            shutil.rmtree(folder / "obs")
            (folder / "msgs/index.db").unlink()
            (folder / "msgs/1.blk").write_bytes(b"")
        self.assertEqual(self.copied(1, "backup", nodes, older)["messages"], count)
        for folder in folders:
            jetstream_edits.append_record(folder / "msgs/1.blk", 1, "canary-subject.0", b"new")
        records = self.copied(1, "backup", nodes, older)["records"]
        self.assertEqual((records["written"], records["set_aside"]), (1, 3 * count))


@unittest.skipUnless(SERVER, "there is no nats-server")
class RecreatedStreamTest(CopyTest):
    def store_with(self, name, count):
        server = Server(self.folder)
        self.addCleanup(server.stop)
        client = Client(server.port)
        self.addCleanup(client.close)
        self.assertNotIn("error", client.ask("STREAM.CREATE.S", name="S"))
        for _ in range(count):
            client.publish("S", name.encode(), "answer")
            client.next()
        server.stop()
        return (self.folder / "target").rename(self.folder / name)

    def test_an_unused_stream_gives_way_to_the_backup(self):
        inputs = self.store_with("old", 5), self.store_with("new", 0)
        for order in (inputs, inputs[::-1]):
            self.assertEqual(self.copied(1, "rescue", *order)["messages"], 5)

    def test_restore_saves_what_a_used_stream_displaces(self):
        inputs = self.store_with("old", 5), self.store_with("new", 2)
        server = Server(self.folder)
        self.addCleanup(server.stop)
        self.ended(1, "restore", *inputs, "--to", f"127.0.0.1:{server.port}",
                   "--lost-and-found", self.folder / "saved", XDG_STATE_HOME=str(self.folder))
        (saved,) = self.folder.glob("saved/*-messages.jsonl")
        self.assertEqual([json.loads(line)["payload"] for line in saved.read_text().splitlines()],
                         ["old"] * 5)


if __name__ == "__main__":
    unittest.main()
