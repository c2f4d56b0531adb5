"""The four copying commands on a store of the installed nats-server, with last night's copy."""
import base64
import json
import shutil
import signal
import unittest

from support import program
from support.jetstream_client import Client, Server, server_series

KEY = "secret"
SMALL_BLOCKS = 120_000  # This max_bytes gives blocks of 32,000 bytes.
THIRD_OF_BLOCK = 10_000


def payloads_in(lines):
    return {json.loads(line)["payload"].strip() for line in lines.splitlines()}


class OlderCopyTest(program.ProgramTest):
    def setUp(self):
        super().setUp()
        self.store, self.night = self.folder / "live/target", self.folder / "night"
        self.start("live")

    def start(self, name):
        (self.folder / name).mkdir(exist_ok=True)
        self.server = Server(self.folder / name, jetstream=f"key: {KEY}")
        self.addCleanup(self.server.stop)
        self.client = Client(self.server.port)
        self.addCleanup(self.client.close)

    def ask(self, what, **request):
        answer = self.client.ask(what, **request)
        self.assertNotIn("error", answer)
        return answer

    def publish(self, subject, count, size=0):
        payloads = [f"{subject} {number}" for number in range(count)]
        for payload in payloads:
            self.client.publish(subject, payload.ljust(size).encode(), "answer")
            self.assertNotIn("error", json.loads(self.client.next().payload))
        return set(payloads)

    def create(self, name, **settings):
        self.ask(f"STREAM.CREATE.{name}", name=name, subjects=[f"{name}.>"],
                 max_bytes=SMALL_BLOCKS, **settings)
        self.add_consumer(name)

    def add_consumer(self, stream):
        self.ask(f"CONSUMER.DURABLE.CREATE.{stream}.worker", stream_name=stream,
                 config={"durable_name": "worker", "ack_policy": "explicit"})

    def await_count(self, stream, count):
        program.wait_until(lambda: self.ask(f"STREAM.INFO.{stream}")["state"]["messages"] == count,
                           f"{stream} keeps its messages")

    def copy_at_night(self):
        self.server.stop()
        shutil.copytree(self.store, self.night)
        self.start("live")

    def served(self):
        answers = [self.client.ask(f"STREAM.MSG.GET.{stream['config']['name']}", seq=number + 1)
                   for stream in self.ask("STREAM.LIST")["streams"]
                   for number in range(stream["state"]["last_seq"])]
        return {base64.b64decode(answer["message"]["data"]).decode().strip()
                for answer in answers if "message" in answer}

    def assert_merges(self, code, wanted, *options, saved=frozenset(), says="COMPLETE"):
        """Leaves a server running on the result of `rescue`."""
        self.server.stop()
        inputs = (self.store, self.night, "--key", KEY, *options)
        out = self.folder / f"out{len(options)}"
        self.start(f"restored{len(options)}")
        out.mkdir()
        for verb, *more in (["restore", "--to", f"127.0.0.1:{self.server.port}",
                             "--lost-and-found", out / "restore.lost+found"],
                            ["backup", "--out", out / "backup"],
                            ["rescue", "--out", out / "target"], ["export"]):
            done = self.ended(code, verb, *inputs, *more, XDG_STATE_HOME=str(self.folder))
            self.assertRegex(" ".join((done.stdout + done.stderr).split()), says)
        self.assertEqual(payloads_in(done.stdout), wanted)
        self.assertEqual(payloads_in(program.atrest("export", out / "backup").stdout), wanted)
        self.assertEqual(self.served(), wanted)
        for name in ("restore", "backup", "target"):
            files = out.glob(f"{name}.lost+found/*-messages.jsonl")
            self.assertEqual(payloads_in("".join(file.read_text() for file in files)), saved)
        self.start(out.name)
        self.assertEqual(self.served(), wanted)

    def test_ordinary_use_raises_no_alarm_and_nothing_removed_is_written(self):
        self.create("JOBS", retention="workqueue")
        self.create("LOG", max_msgs=5)
        self.create("VALUES", max_msgs_per_subject=1)
        self.create("USERS")
        for name in ("JOBS", "LOG", "VALUES", "USERS"):
            self.publish(f"{name}.old", 8, THIRD_OF_BLOCK)
        self.copy_at_night()
        self.client.receive("JOBS", "worker", 8)
        self.await_count("JOBS", 0)
        self.publish("LOG.new", 4, THIRD_OF_BLOCK)
        self.publish("VALUES.old", 5, THIRD_OF_BLOCK)
        self.ask("STREAM.MSG.DELETE.USERS", seq=2)
        self.create("NEW")
        self.assert_merges(0, self.served())

    def test_purged_messages_return_unless_they_are_set_aside(self):
        self.create("JOBS", retention="workqueue")
        self.create("LOG")
        purged = self.publish("JOBS.old", 4) | self.publish("LOG.old", 4)
        self.copy_at_night()
        for name in ("JOBS", "LOG"):
            self.ask(f"STREAM.PURGE.{name}")
        later = self.publish("LOG.new", 1)
        self.assert_merges(1, purged | later, says="Kept 8 messages .* --set-aside-older")
        self.assertEqual(len(self.client.receive("JOBS", "worker", 4)), 4)
        self.assert_merges(0, later, "--set-aside-older", saved=purged)

    def test_the_messages_of_a_lost_consumer_return_even_if_it_was_created_again(self):
        lost = set()
        for name in ("GONE", "AGAIN"):
            self.create(name, retention="interest")
            lost |= self.publish(f"{name}.old", 4)
        self.copy_at_night()
        for name in ("GONE", "AGAIN"):
            self.ask(f"CONSUMER.DELETE.{name}.worker")
            self.await_count(name, 0)
        self.add_consumer("AGAIN")
        self.publish("AGAIN.new", 1)
        self.client.receive("AGAIN", "worker", 1)
        self.await_count("AGAIN", 0)
        self.assert_merges(1, lost, says="only an older copy .* has the consumer worker")
        for name in ("GONE", "AGAIN"):
            self.assertEqual(len(self.client.receive(name, "worker", 4)), 4)

    def test_erased_messages_never_return_even_if_they_look_purged(self):
        self.create("USERS")
        self.publish("USERS.old", 10)
        self.copy_at_night()
        later = self.publish("USERS.new", 1)
        for number in range(10):
            self.ask("STREAM.MSG.DELETE.USERS", seq=number + 1)
        self.assert_merges(1, later, says="left out 10 messages, sequence 1 to 10, without saving")

    def test_a_deleted_stream_is_named(self):
        self.create("LOG")
        self.create("JOBS")
        kept, deleted = self.publish("LOG.old", 1), self.publish("JOBS.old", 2)
        self.copy_at_night()
        self.ask("STREAM.DELETE.JOBS")
        self.assert_merges(1, kept | deleted, says="JOBS: .*only an older copy .* has this stream")
        self.assert_merges(1, kept, "--set-aside-older", saved=deleted, says="has this stream")

    def test_an_empty_block_before_another_one_is_a_loss(self):
        if server_series() < (2, 10):
            self.skipTest("each block of release 2.9 has an index that shows the loss")
        self.create("LOG")
        self.publish("LOG.old", 8, THIRD_OF_BLOCK)
        self.server.stop(signal.SIGKILL)
        for number, code in ((3, 0), (2, 1)):
            (self.store / f"jetstream/$G/streams/LOG/msgs/{number}.blk").write_bytes(b"")
            self.ended(code, "rescue", self.store, "--key", KEY, "--out", self.folder / f"{number}")
        done = self.ended(1, "inspect", self.store, "--key", KEY, "--check")
        self.assertIn("A block is empty", done.stdout)


if __name__ == "__main__":
    unittest.main()
