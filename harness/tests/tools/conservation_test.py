"""The copying commands keep what the installed nats-server serves from a killed store, and drop
nothing in a conflict between copies."""
import base64
import fcntl
import importlib
import json
import os
import resource
import shutil
import signal
import subprocess
import sys
import unittest

from support import program, stan_store
from support.jetstream_client import Client, Server

sys.path += ["harness/tools/analysis/testing", "harness/stores/jetstream"]
jetstream_edits = importlib.import_module("jetstream_edits")


class ConservationTest(program.ProgramTest):
    def start(self, name):
        """The store is NAME/target."""
        (self.folder / name).mkdir(exist_ok=True)
        server = Server(self.folder / name)
        self.addCleanup(server.stop)
        client = Client(server.port)
        self.addCleanup(client.close)
        return server, client

    def store(self, name):
        return self.folder / name / "target"

    def ask(self, client, what, **request):
        answer = client.ask(what, **request)
        self.assertNotIn("error", answer)
        return answer

    def publish(self, client, subject, payloads):
        for payload in payloads:
            client.publish(subject, payload.encode(), "answer")
            self.assertNotIn("error", json.loads(client.next().payload))

    def payloads(self, store):
        lines = program.atrest("export", store).stdout.splitlines()
        return [json.loads(line)["payload"] for line in lines]

    def saved(self, out):
        return [json.loads(line)["payload"]
                for file in sorted(self.folder.glob(out + ".lost+found/*-messages.jsonl"))
                for line in file.read_text().splitlines()]

    def limit_after_a_flood(self, retention, remove_flood):
        """Makes the killed store of the server "source", in which 20 old messages wait."""
        server, client = self.start("source")
        config = {"name": "S", "subjects": ["s.*"], "retention": retention}
        self.ask(client, "STREAM.CREATE.S", **config)
        self.publish(client, "s.slow", [f"waiting {number}" for number in range(20)])
        self.publish(client, "s.fast", [f"flood {number}" for number in range(300)])
        remove_flood(client)
        program.wait_until(lambda: self.ask(client, "STREAM.INFO.S")["state"]["messages"] == 20,
                           "the flood is not removed")
        self.ask(client, "STREAM.UPDATE.S", **config, max_msgs=300)
        server.stop(signal.SIGKILL)

    def served(self, client):
        state = self.ask(client, "STREAM.INFO.S")["state"]
        answers = (client.ask("STREAM.MSG.GET.S", seq=sequence)
                   for sequence in range(state["first_seq"], state["last_seq"] + 1))
        return {base64.b64decode(answer["message"]["data"]).decode()
                for answer in answers if "message" in answer}

    def assert_all_commands_keep_what_is_served(self):
        # Release 2.9 forgets the latest deletions at a kill, so it may serve the flood instead.
        shutil.copytree(self.store("source"), self.store("copy"))
        wanted = self.served(self.start("copy")[1])
        self.assertGreaterEqual(len(wanted), 20)
        self.assertLessEqual(wanted, set(self.payloads(self.store("source"))))
        key = self.write("new.key", "new")
        for verb, *options in (["rescue"], ["backup"], ["reseal", "--new-key-file", key]):
            with self.subTest(verb):
                out = self.folder / verb
                done = program.atrest(verb, self.store("source"), *options, "--out", out)
                self.assertIn(done.returncode, (0, 1), done.stderr)
                exported = program.atrest("export", out, "--key-file", key).stdout
                kept = {json.loads(line)["payload"] for line in exported.splitlines()}
                # `rescue` sets aside the jobs whose acknowledgement was written before the kill.
                for file in self.folder.glob("rescue.lost+found/*messages.jsonl"):
                    saved = {json.loads(line)["payload"] for line in file.read_text().splitlines()}
                    kept |= {it for it in saved if verb == "rescue" and it.startswith("flood")}
                self.assertLessEqual(wanted, kept)
        server, client = self.start("restored")
        program.atrest("restore", self.store("source"), "--to", f"127.0.0.1:{server.port}",
                       XDG_STATE_HOME=str(self.folder))
        self.assertLessEqual(wanted, self.served(client))

    def test_an_acknowledgement_is_no_delete(self):
        position = self.store("source") / "jetstream/$G/streams/S/obs/fast/o.dat"
        saved = bytearray()

        def save_position():
            saved[:] = position.read_bytes() if position.exists() else b""
            return saved

        def work(client):
            self.ask(client, "CONSUMER.DURABLE.CREATE.S.fast", stream_name="S", config={
                "durable_name": "fast", "ack_policy": "explicit", "filter_subject": "s.fast"})
            client.receive("S", "fast", 300)
            program.wait_until(save_position, "the consumer's position is never written")
        self.limit_after_a_flood("workqueue", work)
        # The server truncates this file before each write, and `reseal` refuses an empty one.
        if not position.read_bytes():
            position.write_bytes(saved)
        self.assert_all_commands_keep_what_is_served()

    def test_a_first_limit_is_no_lowered_one(self):
        def delete(client):
            for sequence in range(21, 321):
                self.ask(client, "STREAM.MSG.DELETE.S", seq=sequence, no_erase=True)
        self.limit_after_a_flood("limits", delete)
        self.assert_all_commands_keep_what_is_served()

    def fork(self):
        """Two stores share the messages 1 to 3, and each has its own messages from 4 on."""
        server, client = self.start("a")
        self.ask(client, "STREAM.CREATE.S", name="S", subjects=["s"])
        self.publish(client, "s", ["one", "two", "three"])
        server.stop()
        shutil.copytree(self.store("a"), self.store("b"))
        server, client = self.start("b")
        self.publish(client, "s", ["b4", "b5"])
        server.stop()
        server, client = self.start("a")
        self.publish(client, "s", ["a4"])
        self.ask(client, "STREAM.MSG.DELETE.S", seq=2, no_erase=True)
        server.stop()

    def test_rescue_saves_what_loses_a_conflict(self):
        self.fork()
        out = self.folder / "out"
        self.ended(1, "rescue", self.store("a"), self.store("b"), "--out", out)
        self.assertEqual(self.payloads(out), ["one", "two", "three", "a4", "b5"])
        self.assertEqual(self.saved("out"), ["b4"])

    def test_backup_keeps_what_a_stream_can_hold_and_saves_the_rest(self):
        self.fork()
        out = self.folder / "out"
        self.ended(1, "backup", self.store("a"), self.store("b"), "--out", out)
        self.assertEqual(self.payloads(out), ["one", "two", "three", "a4", "b5"])
        self.assertEqual(self.saved("out"), ["b4"])

    def test_two_servers_have_written_to_one_block(self):
        self.fork()
        block = "jetstream/$G/streams/S/msgs/1.blk"
        with open(self.store("b") / block, "ab") as file:
            file.write((self.store("a") / block).read_bytes())
        report = json.loads(self.ended(1, "rescue", self.store("b"), "--out", self.folder / "out",
                                       "--json").stdout)
        self.assertEqual(self.saved("out"), ["a4"])
        self.assertEqual(report["carried_over"], [])
        self.ended(1, "reseal", self.store("b"), "--decrypt", "--out", self.folder / "resealed")
        for store in (self.store("b"), self.folder / "resealed"):
            self.assertLessEqual({"a4", "b4", "b5"}, set(self.payloads(store)))

    def test_a_message_that_only_one_replica_has_deleted(self):
        nodes = self.folder / "nodes"
        shutil.copytree("fixtures/jetstream/2.10.27/cluster-plain/store", nodes)
        stream = "jetstream/$G/streams/CANARYSTREAM"
        tombstone = 1 << 62 | 7
        jetstream_edits.append_record(nodes / "n1" / stream / "msgs/1.blk", tombstone, "", b"")
        lines = map(json.loads, self.ended(0, "export", nodes).stdout.splitlines())
        self.assertEqual([line["sequence"] for line in lines if "doubt" in line], [7])
        self.ended(1, "backup", nodes, "--out", self.folder / "backup")
        self.assertIn("canary-payload 7", self.payloads(self.folder / "backup"))
        report = self.ended(1, "rescue", nodes, "--out", self.folder / "out", "--json").stdout
        self.assertIn("the replicas have diverged", report)
        self.assertIn("canary-payload 7", self.payloads(self.folder / "out"))

    def test_rescue_of_nats_streaming_saves_what_loses_a_conflict(self):
        for name, last, later_ns in (("a", 5, 1), ("b", 6, 2)):
            store = stan_store.Store(self.folder / name)
            store.append("orders", [1, 2, 3])
            store.append("orders", range(4, last + 1), time_ns=stan_store.TIME_NS + later_ns)
        report = json.loads(self.ended(1, "rescue", self.folder / "a", self.folder / "b", "--out",
                                       self.folder / "out", "--json").stdout)
        self.assertEqual(report["records"], {"read": 11, "written": 6, "duplicates": 3,
                                             "removed": 0, "dropped": 0, "set_aside": 2})
        self.assertEqual(self.saved("out"), ["message 4", "message 5"])

    def test_an_aborted_backup_names_the_plaintext_that_it_leaves(self):
        def limit_files():
            signal.signal(signal.SIGXFSZ, signal.SIG_DFL)
            resource.setrlimit(resource.RLIMIT_FSIZE, (100, 100))
            resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
        # A full pipe holds back the notice, so that a second signal arrives before it is written.
        reader, writer = os.pipe()
        errors = self.enterContext(open(reader))
        filler = os.write(writer, bytes(fcntl.fcntl(writer, fcntl.F_GETPIPE_SZ)))
        backup = self.enterContext(subprocess.Popen(
            [program.ATREST, "backup", "fixtures/jetstream/2.10.27/aes/store", "--key",
             "golden-key-1", "--out", self.folder / "out"], stderr=writer, preexec_fn=limit_files))
        self.addCleanup(backup.kill)
        os.close(writer)
        find = ["find", self.folder, "-type", "f", "-size", "100c"]
        program.wait_until(lambda: subprocess.run(find, capture_output=True, check=False).stdout,
                           "no file has reached the limit")
        backup.send_signal(signal.SIGXFSZ)
        os.read(reader, filler)
        backup.wait(program.TIMEOUT_S)
        notice = errors.read()
        self.assertEqual(backup.returncode, -signal.SIGXFSZ, notice)
        self.assertEqual(notice.count(f"rm -r -- {self.folder}/out.unfinished"), 1, notice)


if __name__ == "__main__":
    unittest.main()
