"""`atrest move` from stores that the real server wrote, and from larger ones, into Debian's
nats-server: what its clients then get is what they were owed."""
import hashlib
import json
import shutil
import signal
import subprocess
import unittest

from support import program
from support.jetstream_client import SERVER, Client, Server
from support.stan_store import TIME_NS, Store, payload_of

STORES = program.ROOT / "fixtures/stores"
CLUSTERS = program.ROOT / "fixtures/cluster"


def fingerprint(folder):
    return {str(path.relative_to(folder)): hashlib.sha256(path.read_bytes()).hexdigest()
            for path in folder.rglob("*") if path.is_file()}


# Debian's nats-server is among the packages that ci/install.sh installs; elsewhere it may lack.
@unittest.skipUnless(SERVER, "there is no nats-server")
class MoveTest(program.ProgramTest):
    def setUp(self):
        super().setUp()
        self.server = None
        self.client = None
        self.addCleanup(self.stop)

    def stop(self):
        if self.client:
            self.client.close()
        if self.server:
            self.server.stop()

    def serve(self, **how):
        self.server = Server(self.folder, **how)
        self.connect()

    def connect(self):
        if self.client:
            self.client.close()
        self.client = Client(self.server.port)

    def move(self, code, store, *arguments, to=""):
        """Runs it; the store must be as it was. Returns all that was said."""
        before = fingerprint(store)
        done = self.ended(code, "move", store, "--to", to or f"nats://127.0.0.1:{self.server.port}",
                          "--decrypt", *arguments,
                          *(() if "--" in arguments else program.DEFAULT_LIMITS))
        self.assertEqual(before, fingerprint(store))
        return done.stdout + done.stderr

    def key(self, text):
        return self.write("key " + text, text)

    def messages(self, stream):
        """Sequence to payload, of all that the stream has, read by a consumer."""
        self.client.ask(f"CONSUMER.DURABLE.CREATE.{stream}.all", stream_name=stream,
                        config={"durable_name": "all", "ack_policy": "explicit",
                                "max_ack_pending": -1})
        found = {}
        while pulled := self.client.pull(stream, "all", 1000):
            for sequence, _, payload in pulled:
                self.assertNotIn(sequence, found)
                found[sequence] = payload
        self.client.ask(f"CONSUMER.DELETE.{stream}.all")
        return found

    def test_golden_stores_arrive_as_a_server_gives_them(self):
        self.serve()
        for name in ("aes", "chacha", "slices-and-limits", "subscriptions"):
            expected = json.loads((STORES / name / "expect.json").read_text())
            opened = next(it for it in expected["opens"] if it.get("key") and it["read"]
                          and all(None not in read.values() for read in it["read"].values()))
            self.move(0, STORES / name / "store", "--key-file", self.key(opened["key"]))
            for channel, read in opened["read"].items():
                stream = self.client.ask("STREAM.NAMES", subject=channel)["streams"][0]
                found = self.messages(stream)
                # Of a message that limits removed it says which one comes instead.
                given = {int(it): bytes.fromhex(text) for it, text in read.items()
                         if isinstance(text, str)}
                self.assertEqual(given, {it: found[it] for it in given}, name)
                self.client.ask(f"STREAM.DELETE.{stream}")

    def test_holes_late_beginnings_and_original_times_stay(self):
        store = Store(self.folder / "store")
        sequences = [*range(3001, 3050), *range(3060, 3100), 3200]
        store.append("a.b", sequences[:60])
        store.append("a.b", sequences[60:], number=2)
        store.append("a_b", [1])
        self.serve()
        self.move(0, store.folder)
        self.assertEqual({it: payload_of(it) for it in sequences}, self.messages("a_b"))
        self.assertEqual({1: payload_of(1)}, self.messages("a_b-2"))
        state = self.client.ask("STREAM.INFO.a_b")
        self.assertEqual(["a.b"], state["config"]["subjects"])
        self.assertEqual((3001, 3200, len(sequences)), tuple(
            state["state"][it] for it in ("first_seq", "last_seq", "messages")))
        consumer = {"durable_name": "one", "ack_policy": "explicit", "opt_start_seq": 3060,
                    "deliver_policy": "by_start_sequence"}
        self.client.ask("CONSUMER.DURABLE.CREATE.a_b.one", stream_name="a_b", config=consumer)
        self.client.publish("$JS.API.CONSUMER.MSG.NEXT.a_b.one", b"", "answer")
        headers = self.client.next().headers
        self.assertIn("Nats-Streaming-Channel: a.b\r\n", headers)
        self.assertIn("Nats-Streaming-Sequence: 3060\r\n", headers)
        self.assertIn(f"Nats-Streaming-Timestamp: {TIME_NS + 3060 * 10**9}\r\n", headers)

    def test_killed_and_started_again_it_goes_on(self):
        store = Store(self.folder / "store")
        store.append("orders", range(1, 20001))
        self.serve()
        for reached in (1, 5000):
            moving = subprocess.Popen(
                [program.ATREST, "move", store.folder, "--to", f"127.0.0.1:{self.server.port}",
                 *program.DEFAULT_LIMITS],
                stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
            program.wait_until(lambda: moving.poll() is not None or self.last("orders") > reached,
                               "nothing arrives")
            moving.kill()
            moving.wait()
        # Where the server is killed, too, the next run waits for it.
        self.server.stop(signal.SIGKILL)
        self.server.start()
        self.connect()
        self.move(0, store.folder)
        store.append("orders", range(20001, 20011))
        said = self.move(0, store.folder)
        self.assertRegex(said, r"orders +orders +1 +20010 +20010 +10\n")
        self.assertEqual({it: payload_of(it) for it in range(1, 20011)}, self.messages("orders"))

    def last(self, stream):
        return self.client.ask("STREAM.INFO." + stream).get("state", {}).get("last_seq", 0)

    def test_each_durable_goes_on_with_what_it_was_owed(self):
        store = Store(self.folder / "store")
        store.append("c", range(11, 31))
        store.subscribe("c", 1, 20, (), client="x", durable="all acknowledged")
        store.subscribe("c", 2, 25, (5, 12, 25), client="x", durable="d")
        store.subscribe("c", 3, 30, (30,), client="y", durable="d")
        store.subscribe("c", 4, 18, (13, 17), client="y", group="workers:group")
        store.subscribe("c", 5, 21, (21,), client="z", group="workers:group")
        self.serve()
        said = self.move(0, store.folder)
        # The first two of x have moved on since, and nobody has used their consumers yet.
        self.assertRegex(said, r"d of client x +d_x +2 +26\n")
        store.subscribe("c", 2, 26, (12, 26), client="x", durable="d")
        self.move(0, store.folder)
        owed = {"all_acknowledged": ([], 21), "d_x": ([12, 26], 27), "d_y": ([30], 31),
                "workers": ([13, 17, 21], 22)}
        for consumer, (again, then) in owed.items():
            pulled = self.client.pull("c", consumer, 100)
            self.assertEqual([*again, *range(then, 31)], [it[0] for it in pulled], consumer)
            self.assertEqual(again, [it[0] for it in pulled if it[1] > 1], consumer)
        # A consumer that somebody reads is left as it is.
        self.assertRegex(self.move(0, store.folder), r"d of client x +d_x +in use")
        self.assertEqual([], self.client.pull("c", "d_x", 100))

    def test_limits_of_the_server_count(self):
        store = Store(self.folder / "store")
        store.append("c", range(1, 31))
        store.append("other", range(1, 31))
        store.subscribe("c", 1, 4, (2,), client="x", durable="d")
        configuration = self.write("stan.conf", """
            streaming { store_limits { channels { "c" { max_msgs: 10 } } } }""")
        self.serve()
        self.move(0, store.folder, "--", "-sc", configuration)
        self.assertEqual({it: payload_of(it) for it in range(21, 31)}, self.messages("c"))
        self.assertEqual(30, len(self.messages("other")))
        self.assertEqual([*range(21, 31)], [it[0] for it in self.client.pull("c", "d", 100)])
        self.assertIn("no such file",
                      self.move(64, store.folder, "--", "-sc", self.folder / "missing"))

    def test_a_node_has_its_durables_in_its_raft_log(self):
        node = CLUSTERS / "three-nodes-snapshot/b"
        key = self.key("snapshot key")
        self.serve()
        self.assertIn("--raft-log", self.move(64, node / "store", "--key-file", key))
        own = node / "store", "--key-file", key, "--raft-log", node / "raft/gold"
        self.assertIn("not compared with a majority", " ".join(self.move(2, *own).split()))
        said = self.move(0, *own, "--raft-log", node.parent / "c/raft/gold")
        consumer = self.client.ask("CONSUMER.NAMES.foo")["consumers"][0]
        self.assertIn(consumer, said)
        self.assertRegex(said, r"Verified .* node b, which\s+was compared with 1 other node")
        pulled = self.client.pull("foo", consumer, 100)
        self.assertTrue([it for it in pulled if it[1] > 1])
        self.assertEqual(self.last("foo"), pulled[-1][0])

    def test_the_answer_counts_the_nodes_that_were_compared(self):
        nodes = CLUSTERS / "three-nodes-aes"
        logs = [word for node in "abc" for word in ("--raft-log", nodes / node / "raft/gold")]
        self.serve()
        said = self.move(0, nodes / "a/store", "--key", "cluster key", *logs)
        self.assertIn("node a, which was compared with 2 other nodes.", " ".join(said.split()))

    def test_control_characters_in_names_are_escaped(self):
        channel = "a\x1b[2K\x9b"
        store = Store(self.folder / "store")
        store.append(channel, range(1, 4))
        store.subscribe(channel, 1, 2, [2], client="c\x1b", durable="d\x07\x9b")
        self.serve()
        said = self.move(0, store.folder)
        stream = self.client.ask("STREAM.NAMES")["streams"][0]
        self.client.publish(channel, b"from an application", "answer")
        self.client.next()
        self.client.ask(f"STREAM.MSG.DELETE.{stream}", seq=1)
        said += self.move(1, store.folder)
        store.append(channel, [4])
        said += self.move(64, store.folder)
        for text in ("a\\x1b[2K", "d\\x07", "is in use", "were deleted from", "did not come from"):
            self.assertIn(text, said)
        self.assertNotRegex(said, "[\x1b\x07\x9b]")

    def test_messages_are_taken_from_the_raft_log(self):
        node = self.folder / "node"
        shutil.copytree(CLUSTERS / "three-nodes-aes/a", node)
        shutil.rmtree(node / "store/foo")
        self.serve()
        self.move(0, node / "store", "--key", "cluster key", "--raft-log", node / "raft/gold",
                  "--raft-log", CLUSTERS / "three-nodes-aes/b/raft/gold")
        exported = self.ended(2, "export", CLUSTERS / "three-nodes-aes/a/store", "--channel", "foo",
                              "--key", "cluster key").stdout.splitlines()
        self.assertEqual([json.loads(it)["sequence"] for it in exported], [*self.messages("foo")])
        self.assertEqual(exported, self.ended(
            2, "export", node / "store", "--channel", "foo", "--key", "cluster key", "--raft-log",
            node / "raft/gold").stdout.splitlines())

    def test_a_store_behind_its_snapshot_is_not_complete(self):
        node = self.folder / "node"
        shutil.copytree(CLUSTERS / "three-nodes-snapshot/b", node)
        shutil.rmtree(node / "store/foo")
        self.serve()
        said = self.move(1, node / "store", "--key", "snapshot key", "--raft-log",
                         node / "raft/gold")
        self.assertIn("NOT MOVED Channel foo stopped at message 1", said)

    def test_the_messages_of_a_node_without_its_raft_log(self):
        store = CLUSTERS / "three-nodes-snapshot/b/store"
        self.serve()
        said = self.move(2, store, "--key", "snapshot key", "--without-raft-log")
        self.assertIn("no durable subscription was moved", said)
        self.assertEqual([], self.client.ask("CONSUMER.NAMES.foo")["consumers"])
        self.assertIn(28, self.messages("foo"))

    def test_a_slice_that_is_missing_with_its_index_is_reported(self):
        self.serve()
        store = Store(self.folder / "stan")
        store.append("c", range(1, 4))
        store.append("c", range(7, 10), 3)
        (store.folder / "lost+found").mkdir()
        self.assertIn("c/msgs.2.dat: 3 messages", self.move(1, store.folder))

    def test_messages_that_only_the_index_still_has_are_reported(self):
        self.serve()
        store = Store(self.folder / "stan")
        for channel in ("cut", "first", "last"):
            store.append(channel, range(1, 4))
            store.append(channel, range(4, 7), 2)
        cut = store.folder / "cut/msgs.2.dat"
        cut.write_bytes(cut.read_bytes()[:-1])
        (store.folder / "first/msgs.1.dat").unlink()
        (store.folder / "last/msgs.2.dat").unlink()
        said = self.move(1, store.folder)
        for channel, sequence in (("cut", 6), ("first", 1), ("last", 4)):
            self.assertIn(f"Channel {channel} stopped at message {sequence}", said)
        self.assertIn("Channel first is missing 3 messages",
                      self.move(1, store.folder, "--skip-unreadable"))
        self.assertEqual(sorted(self.messages("first")), [4, 5, 6])

    def test_a_wrong_key_in_the_middle(self):
        keys = ("first key", "second key")
        store = STORES / "two-keys/store"
        self.serve()
        said = self.move(1, store, "--key-file", self.key(keys[0]))
        self.assertIn("none of the given keys decrypts it", said)
        self.assertIn("move resumes there", said)
        self.move(0, store, *(it for key in keys for it in ("--key-file", self.key(key))))

    def test_what_stands_in_the_way_is_said_before_anything_moves(self):
        store = Store(self.folder / "store")
        store.append("orders.new", [1, 2])
        self.serve()
        self.client.ask("STREAM.CREATE.ALL", name="ALL", subjects=["orders.>"])
        said = self.move(64, store.folder)
        self.assertIn("stream ALL (subjects: orders.>)", said)
        self.client.ask("STREAM.DELETE.ALL")
        self.client.ask("STREAM.CREATE.mine", name="mine", subjects=["orders.new"])
        self.client.publish("orders.new", b"of somebody else")
        self.assertIn("did not come from channel orders.new", self.move(64, store.folder))
        self.client.ask("STREAM.PURGE.mine")
        self.move(64, store.folder, "--channel", "missing")
        self.assertEqual(1, len(self.client.ask("STREAM.NAMES")["streams"]))

    def test_a_server_without_jetstream_and_one_that_is_gone(self):
        store = Store(self.folder / "store")
        store.append("c", [1])
        self.serve(jetstream="off")
        self.assertIn("does not have JetStream enabled", self.move(64, store.folder))
        self.server.stop()
        url = f"nats://user:secret@127.0.0.1:{self.server.port}"
        said = self.move(70, store.folder, "--wait", 0, to=url)
        self.assertIn(f"127.0.0.1:{self.server.port}", said)
        self.assertNotIn("secret", said)

    def test_too_little_space(self):
        store = Store(self.folder / "store")
        store.append("c", range(1, 5001))
        self.serve(jetstream="max_file_store: 100K")
        said = self.move(64, store.folder)
        self.assertIn("run the same command again", said)
        self.server.stop()
        self.server = None
        shutil.copytree(self.folder / "target", self.folder / "kept")
        self.serve()
        self.assertGreater(self.last("c"), 0)
        self.move(0, store.folder)
        self.assertEqual({it: payload_of(it) for it in range(1, 5001)}, self.messages("c"))


if __name__ == "__main__":
    unittest.main()
