"""What `restore` and `rescue` make of a stream that the installed nats-server has gone on using
since its backup."""
import json
import os
import re
import shutil
import tarfile
import unittest

from support import program
from support.jetstream_client import SERVER, Client, Server, server_series

KEY = "a-long-enough-key"
MESSAGES = 80  # They fill three blocks, which begin at 1, 31 and 61.


@unittest.skipUnless(SERVER, "there is no nats-server")
class RecoveryAdviceTest(program.ProgramTest):
    def setUp(self):
        super().setUp()
        os.environ["XDG_STATE_HOME"] = str(self.folder / "state")
        self.store, self.backup = self.folder / "target", self.folder / "backup"
        self.blocks = self.store / "jetstream/$G/streams/S/msgs"
        self.server = Server(self.folder, jetstream=f'key: "{KEY}"')
        self.addCleanup(self.server.stop)
        self.connect()
        # A start loads the blocks that lie within the duplicate window.
        self.config = self.ask("STREAM.CREATE.S", name="S", subjects=["s.*"], max_bytes=127_000,
                               duplicate_window=10**8)["config"]
        self.ask("CONSUMER.DURABLE.CREATE.S.C", stream_name="S",
                 config={"durable_name": "C", "ack_policy": "explicit"})
        for number in range(MESSAGES):
            self.publish("s.b" if 25 <= number < 65 else "s.a")
        self.server.stop()
        self.ended(0, "backup", self.store, "--key", KEY, "--out", self.backup)

    def connect(self):
        self.client = Client(self.server.port)
        self.addCleanup(self.client.close)

    def start(self):
        self.server.start()
        self.connect()

    def ask(self, what, **request):
        answer = self.client.ask(what, **request)
        self.assertNotIn("error", answer)
        return answer

    def publish(self, subject):
        self.client.publish(subject, b"x" * 1000, "answer")
        self.assertIn("seq", json.loads(self.client.next().payload))

    def served(self):
        return [sequence for sequence in range(1, MESSAGES + 1)
                if "message" in self.client.ask("STREAM.MSG.GET.S", seq=sequence)]

    def restore(self, code, *options):
        done = self.ended(code, "restore", self.backup, "--to", f"127.0.0.1:{self.server.port}",
                          "--decrypt", *options)
        return " ".join(done.stdout.split())

    def merge(self, codes, *options):
        """Returns what the server serves before and after its store is merged with the backup."""
        before = self.served()
        self.server.stop()
        old = self.store.rename(self.folder / "old")
        done = program.atrest("rescue", old, self.backup, "--key", KEY, "--out", self.store,
                              *options)
        self.assertIn(done.returncode, codes, done.stdout + done.stderr)
        self.start()
        return before, self.served()

    def damage(self, block, offset):
        data = bytearray((self.blocks / block).read_bytes())
        data[offset] ^= 0xff
        (self.blocks / block).write_bytes(data)

    def check_cut(self, block, offset):
        self.damage(block, offset)
        # The server cuts a block off when it rebuilds its index.
        for index in self.blocks.glob("*.idx"):
            index.unlink()
        with open(self.blocks / "3.blk", "ab") as last:
            last.write(b"torn")
        self.start()
        before, after = self.merge((0, 1))
        self.assertLess(len(before), MESSAGES - 1)
        self.assertEqual(after, list(range(1, MESSAGES + 1)))

    def check_removal(self, what, *options, codes=(0,), **request):
        self.start()
        self.ask(what, **request)
        # Before 2.12, a lower limit per subject takes effect only at the next start.
        self.server.stop()
        self.start()
        before, after = self.merge(codes, *options)
        self.assertLess(len(before), MESSAGES)
        self.assertEqual(after, before)

    def test_restore_compares_blocks_that_no_client_has_read(self):
        self.start()
        self.publish("s.a")
        self.server.stop()
        self.start()
        self.assertIn(f"with {MESSAGES} messages", self.restore(0))

    def test_restore_does_not_take_an_unreadable_record_for_a_missing_one(self):
        self.damage("2.blk", 4500)
        self.start()
        text = self.restore(1)
        self.assertIn("UNKNOWN", text)
        self.assertNotIn("lacks", text)

    def test_restore_never_advises_deleting_newer_messages(self):
        self.start()
        self.ask("STREAM.PURGE.S")
        self.publish("s.a")
        text = self.restore(1)
        self.assertIn("atrest rescue", text)
        self.assertNotIn("stream rm", text)

    def test_restore_names_a_backup_before_the_deletion_of_an_empty_stream(self):
        self.start()
        self.ask("STREAM.DELETE.S")
        self.ask("STREAM.CREATE.S", **self.config)
        self.assertRegex(self.restore(1), "atrest backup .* `nats stream rm S`, which destroys")

    def test_restore_names_the_command_that_brings_back_a_consumer(self):
        shutil.rmtree(self.blocks.parent / "obs/C")
        self.start()
        self.assertRegex(self.restore(1), "consumer C is missing.*atrest rescue STORE_DIR SOURCE")
        self.merge((0, 1))
        self.ask("CONSUMER.INFO.S.C")

    def test_restore_warns_if_the_next_start_can_overlook_a_consumer(self):
        self.start()
        self.ask("STREAM.CREATE.I", name="I", retention="interest")
        for name in ("busy", "idle"):
            self.ask("CONSUMER.DURABLE.CREATE.I." + name, stream_name="I",
                     config={"durable_name": name, "ack_policy": "explicit"})
        for _ in range(3):
            self.publish("I")
            self.client.receive("I", "busy", 1)

        position = self.blocks.parents[1] / "I/obs/busy/o.dat"

        def stored_position():
            done = program.atrest("inspect", self.store, "--key", KEY)
            return re.search(r"busy +3 +3 +0", done.stdout) and position.read_bytes()

        stored = program.wait_until(stored_position, "the server does not store the position")
        self.server.stop()
        position.write_bytes(stored)  # Release 2.9 can empty the file while it stops (js-50).
        self.backup = self.store.rename(self.folder / "old")
        self.start()
        is_affected = server_series() == (2, 9)
        text = self.restore(int(is_affected), "--key", KEY)
        self.assertEqual("js-45" in text, is_affected, text)

    def test_a_merge_keeps_the_first_block_that_the_server_has_emptied(self):
        self.check_cut("1.blk", 100)

    def test_a_merge_keeps_the_rest_of_a_block_that_the_server_has_cut(self):
        self.check_cut("2.blk", 4500)

    def test_a_merge_keeps_the_end_of_the_stream_that_the_server_has_cut(self):
        self.check_cut("3.blk", 4500)

    def test_a_merge_leaves_out_a_purged_stream_on_request(self):
        self.check_removal("STREAM.PURGE.S", "--set-aside-older", codes=(0, 1))

    def test_a_merge_leaves_out_a_purged_subject_on_request(self):
        # Where the release has left tombstones, their messages are named instead of saved.
        self.check_removal("STREAM.PURGE.S", "--set-aside-older", codes=(0, 1), filter="s.b")

    def test_a_merge_leaves_out_what_a_new_limit_has_removed_on_request(self):
        self.check_removal("STREAM.UPDATE.S", "--set-aside-older", codes=(0, 1),
                           **{**self.config, "max_msgs": 20})

    def test_a_merge_names_what_a_new_limit_per_subject_has_removed(self):
        self.check_removal("STREAM.UPDATE.S", codes=(1,),
                           **{**self.config, "max_msgs_per_subject": 2})


class RecordedStoreTest(program.ProgramTest):
    def unpack(self, name):
        with tarfile.open(program.ROOT / f"fixtures/jetstream/used/{name}.tar.xz") as archive:
            archive.extractall(self.folder)

    def test_rescue_saves_a_message_that_an_unrecorded_deletion_displaces(self):
        self.unpack("2.12.15-upgraded-and-killed")
        self.ended(1, "rescue", self.folder / "store", "--key-file", self.folder / "key1.key",
                   "--out", self.folder / "out")
        saved = program.set_aside_in(self.folder / "out.lost+found", "--key-file",
                                     self.folder / "key1.key")
        self.assertRegex(saved, r'"sequence": ?70\b')

    def test_rescue_repairs_an_index_that_hides_a_subject(self):
        self.unpack("2.12.15-subject-misindexed")
        text = self.ended(1, "inspect", self.folder / "store", "--check").stdout
        self.assertRegex(" ".join(text.split()), "no message is lost.*upgrade to nats-server 2.14")
        self.ended(0, "rescue", self.folder / "store", "--out", self.folder / "out")
        self.ended(0, "inspect", self.folder / "out", "--check")


if __name__ == "__main__":
    unittest.main()
