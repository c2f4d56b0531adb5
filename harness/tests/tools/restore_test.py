"""`atrest backup` and `atrest restore`, from stores that real servers wrote into Debian's
nats-server. What it then serves is compared with what those servers served."""
import base64
import json
import os
import shutil
import signal
import socket
import subprocess
import threading
import unittest

from support import program
from support.jetstream_client import SERVER, Client, Server, golden_stores
from support.program import contents

LARGE_MESSAGES = 8
LARGE_BYTES = 500_000


class StallingProxy:
    """Forwards connections to a port, but stalls the first client after `limit` bytes. It turns
    the first occurrence of `garbled` into capitals."""

    def __init__(self, port, limit, garbled=b""):
        self.garbled = garbled
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.port = self.listener.getsockname()[1]
        self.stalled = threading.Event()
        self.sockets = [self.listener]
        threading.Thread(target=self.accept, args=(port, limit), daemon=True).start()

    def accept(self, port, limit):
        try:
            while True:
                client, _ = self.listener.accept()
                server = socket.create_connection(("127.0.0.1", port))
                self.sockets += [client, server]
                for ends in ((client, server, limit), (server, client, float("inf"))):
                    threading.Thread(target=self.forward, args=ends, daemon=True).start()
                limit = float("inf")
        except OSError:
            pass  # The test has ended.

    def forward(self, source, target, left):
        try:
            while left > 0 and (data := source.recv(65536)):
                if self.garbled and self.garbled in data:
                    data = data.replace(self.garbled, self.garbled.upper())
                    self.garbled = b""
                target.sendall(data)
                left -= len(data)
        except OSError:
            return
        if left <= 0:
            self.stalled.set()

    def cut(self, with_listener=False):
        for end in self.sockets[0 if with_listener else 1:]:
            try:
                end.shutdown(socket.SHUT_RDWR)
            except OSError:
                pass  # The other side has closed it.
            end.close()


@unittest.skipUnless(SERVER, "there is no nats-server")
class RestoreTest(program.ProgramTest):
    def setUp(self):
        super().setUp()
        os.environ["XDG_STATE_HOME"] = str(self.folder / "state")
        self.server = Server(self.folder)
        self.addCleanup(self.server.stop)
        self.client = Client(self.server.port)
        self.addCleanup(self.client.close)
        self.url = f"nats://127.0.0.1:{self.server.port}"

    def golden(self, name):
        """Returns the stores, the options with the key, and what the server served."""
        folder = golden_stores() / name
        expected = json.loads((folder / "expect.json").read_text())
        stores = sorted(path.parent for path in folder.rglob("jetstream"))
        key = expected["setting"].get("key")
        return stores, ["--key", key] if key else [], expected["accounts"]["$G"]

    def restore(self, code, *arguments):
        done = self.ended(code, "restore", *arguments, "--decrypt", "--to", self.url, "--json")
        return {stream["name"]: stream for stream in json.loads(done.stdout)["streams"]}

    def messages(self, stream):
        state = self.client.ask(f"STREAM.INFO.{stream}")["state"]
        answers = (self.client.ask(f"STREAM.MSG.GET.{stream}", seq=sequence)
                   for sequence in range(max(state["first_seq"], 1), state["last_seq"] + 1))
        return [{"hdrs": "", "data": "", **answer["message"]}
                for answer in answers if "message" in answer]

    def assert_serves(self, stream, expected):
        self.assertEqual(self.messages(stream), expected["messages"])
        for name, consumer in expected["consumers"].items():
            info = self.client.ask(f"CONSUMER.INFO.{stream}.{name}")
            for member in ("delivered", "ack_floor"):
                self.assertEqual(info[member]["stream_seq"], consumer[member]["stream_seq"], name)
            self.assertEqual(info["num_ack_pending"], consumer["num_ack_pending"], name)

    def publish(self, stream, payloads, **config):
        self.client.ask(f"STREAM.CREATE.{stream}", name=stream, **config)
        for payload in payloads:
            self.client.publish(stream, payload, "answer")
            self.assertIn("seq", json.loads(self.client.next().payload))

    def store_with(self, stream, payloads, **config):
        """Returns a copy of the server's store with this stream, which the server then forgets."""
        self.publish(stream, payloads, **config)
        self.server.stop()
        store = self.folder / "source"
        shutil.move(self.folder / "target", store)
        self.server.start()
        self.client.close()
        self.client = Client(self.server.port)
        self.addCleanup(self.client.close)
        return store

    def test_a_store_goes_through_a_backup_and_a_second_run_changes_nothing(self):
        stores, key, expected = self.golden("aes")
        before = contents(stores[0])
        backup = self.folder / "backup"
        (self.folder / "backup.unfinished").mkdir()
        done = self.ended(0, "backup", *stores, *key, "--out", backup)
        self.assertIn("backup.unfinished", done.stdout)
        self.assertEqual({str(path) for path in contents(backup)},
                         {f"{name}/{file}" for name in expected
                          for file in ("backup.json", "stream.tar.s2")})
        self.assertEqual({path.stat().st_mode & 0o077 for path in backup.rglob("*")}, {0})
        for result in ("restored", "already_there"):
            report = self.restore(0, backup)
            for name, stream in expected.items():
                self.assertEqual(report[name]["result"], result)
                self.assertEqual(report[name]["messages"], len(stream["messages"]))
                self.assert_serves(name, stream)
        self.assertEqual(before, contents(stores[0]))

    def test_the_nodes_of_a_cluster_go_into_a_single_server(self):
        stores, key, expected = self.golden("cluster-aes")
        report = self.restore(0, *stores, *key)
        for name, stream in expected.items():
            self.assertEqual(report[name]["replicas"], 1)
            self.assert_serves(name, stream)

    def test_a_stream_gets_another_name_and_loses_a_selected_message(self):
        stores, key, expected = self.golden("aes")
        name = max(expected, key=lambda name: len(expected[name]["messages"]))
        dropped, *kept = expected[name]["messages"]
        self.restore(0, *stores, *key, "--stream", name, "--as", "RENAMED",
                     "--sequence", dropped["seq"], "--drop")
        self.assertEqual(self.client.ask("STREAM.NAMES")["streams"], ["RENAMED"])
        self.assertEqual(self.messages("RENAMED"), kept)

    def test_an_existing_stream_is_never_changed_and_never_taken_for_the_source(self):
        store = self.store_with("S", [b"one", b"two", b"three"])
        for payloads in ([], [b"one", b"two", b"three"]):  # Only their times differ.
            self.publish("S", payloads)
            before = self.messages("S")
            self.assertEqual(self.restore(1, store)["S"]["result"], "refused")
            self.assertEqual(self.messages("S"), before)
        refusal = " ".join(self.ended(1, "restore", store, "--to", self.url, "--as", "T")
                           .stdout.split())
        self.assertRegex(refusal, "--set subjects=.* The source is unchanged.* command again")
        self.restore(0, store, "--as", "T", "--set", "subjects=other")
        self.assertEqual([base64.b64decode(message["data"]) for message in self.messages("T")],
                         [b"one", b"two", b"three"])

    def test_the_comparison_finds_a_missing_message_and_a_missing_consumer(self):
        self.client.ask("STREAM.CREATE.S", name="S")
        self.client.ask("CONSUMER.DURABLE.CREATE.S.C", stream_name="S",
                        config={"durable_name": "C", "ack_policy": "explicit"})
        store = self.store_with("S", [b"one", b"two", b"three"])
        self.restore(0, store)
        self.client.ask("STREAM.MSG.DELETE.S", seq=2, no_erase=True)
        self.client.ask("CONSUMER.DELETE.S.C")
        stream = self.restore(1, store)["S"]
        self.assertEqual(stream["result"], "unverified")
        self.assertIn("lacks 1 message, sequence 2", stream["to_check"][0])
        self.assertEqual(stream["to_check"][1], "consumer C is missing")

    def test_expired_messages_make_a_restore_incomplete(self):
        stores, key, expected = self.golden("aes")
        name = max(expected, key=lambda name: len(expected[name]["messages"]))
        one = (*stores, *key, "--stream", name)
        stream = self.restore(1, *one, "--set", "max_age=10m")[name]
        self.assertEqual(stream["messages"], 0)
        self.assertEqual(stream["expired"], len(expected[name]["messages"]))

    def test_without_the_key_nothing_is_written(self):
        stores, _, _ = self.golden("aes")
        self.ended(3, "backup", *stores, "--out", self.folder / "backup")
        self.assertEqual(list(self.folder.glob("backup*")), [])
        self.assertEqual(self.restore(3, *stores), {})

    def backup_of(self, store):
        self.ended(0, "backup", store, "--out", self.folder / "backup")
        return self.folder / "backup"

    def test_an_edited_description_is_applied(self):
        store = self.store_with("S", [b"one"], max_age=3600 * 10**9, description="old")
        path = self.backup_of(store) / "S/backup.json"
        described = json.loads(path.read_text())
        described["config"].update(max_age=0, subjects=["S", "t"])
        del described["config"]["description"]
        edited = json.dumps(described, indent=1).replace("\n", "\r\n")
        for encoding in ("utf-8", "utf-8-sig", "utf-16"):
            path.write_bytes(edited.encode(encoding))
            self.assertEqual(self.restore(0, path.parent)["S"]["notes"], [])
            config = self.client.ask("STREAM.INFO.S")["config"]
            self.assertEqual([config.get(name) for name in ("max_age", "subjects", "description")],
                             [0, ["S", "t"], None])
            self.client.ask("STREAM.DELETE.S")
        for text, remark in ((edited + ",", "line"), (edited.replace('"S",', '"T",'), "--as")):
            path.write_text(text)
            self.assertRegex(self.restore(0, path.parent)["S"]["notes"][0],
                             "backup.json.*" + remark)
            self.client.ask("STREAM.DELETE.S")

    def test_no_stream_is_made_from_an_empty_folder(self):
        backup = self.backup_of(self.store_with("S", [b"one"]))
        (backup / "KV_cache").mkdir()
        for name in ("backup.json", "stream.tar.s2"):
            (backup / "KV_cache" / name).touch()
        for code, verb, *words in ((1, "restore", "--to", self.url), (2, "inspect"),
                                   (1, "backup", "--out", self.folder / "again")):
            said = " ".join(self.ended(code, verb, backup, *words).stdout.split())
            self.assertRegex(said, "memory storage.*KV_cache")
        self.assertEqual([path.name for path in (self.folder / "again").iterdir()], ["S"])
        self.restore(0, backup, "--stream", "S")
        self.restore(3, backup / "KV_cache")
        self.assertEqual(self.client.ask("STREAM.NAMES")["streams"], ["S"])

    def test_a_backup_that_lacks_consumers_needs_checking(self):
        path = self.backup_of(self.store_with("S", [b"one"])) / "S/backup.json"
        path.write_text(path.read_text().replace('"consumer_count": 0', '"consumer_count": 2'))
        for verb, *words in (("restore", "--to", self.url),
                             ("rescue", "--out", self.folder / "new")):
            said = " ".join(self.ended(1, verb, path.parent, *words).stdout.split())
            self.assertIn("only 0 of the 2 consumers", said)

    def test_a_stream_without_messages_survives_restarts_of_an_encrypted_server(self):
        self.client.ask("STREAM.CREATE.S", name="S")
        self.client.ask("CONSUMER.DURABLE.CREATE.S.C", stream_name="S",
                        config={"durable_name": "C", "ack_policy": "explicit"})
        store = self.store_with("S", [])
        (self.folder / "encrypted").mkdir()
        target = Server(self.folder / "encrypted", jetstream='key: "target key"')
        self.addCleanup(target.stop)
        self.ended(0, "restore", store, "--to", f"nats://127.0.0.1:{target.port}")
        for messages in (0, 1):
            target.stop()
            target.start()
            self.client = Client(target.port)
            self.addCleanup(self.client.close)
            state = self.client.ask("STREAM.INFO.S")["state"]
            self.assertEqual((state["messages"], state["consumer_count"]), (messages, 1))
            self.publish("S", [b"one"])

    def test_the_backup_of_an_unused_stream_survives_the_servers_own_restore(self):
        self.client.ask("STREAM.CREATE.S", name="S")
        backup = self.backup_of(self.store_with("S", [])) / "S"
        self.ended(0, "inspect", backup, "--check")
        (self.folder / "encrypted").mkdir()
        target = Server(self.folder / "encrypted", jetstream='key: "target key"')
        self.addCleanup(target.stop)
        self.client = Client(target.port)
        self.addCleanup(self.client.close)
        request = self.client.ask("STREAM.RESTORE.S",
                                  **json.loads((backup / "backup.json").read_text()))
        for chunk in ((backup / "stream.tar.s2").read_bytes(), b""):
            self.client.publish(request["deliver_subject"], chunk, "answer")
            self.assertNotIn(b"error", self.client.next().payload)
        for messages in (0, 1):
            target.stop()
            target.start()
            self.client = Client(target.port)
            self.addCleanup(self.client.close)
            self.assertEqual(len(self.messages("S")), messages)
            self.publish("S", [b"one"])

    def test_a_name_may_have_the_control_characters_that_a_server_accepts(self):
        store = self.store_with("S", [b"one"])
        done = self.ended(0, "restore", store, "--to", self.url, "--as", "S\x1b[2K")
        self.assertNotIn("\x1b", done.stdout + done.stderr)
        self.assertEqual(len(self.messages("S\x1b[2K")), 1)
        self.assertIn("whitespace",
                      self.ended(64, "restore", store, "--to", self.url, "--as", "a\tb").stderr)

    def test_a_request_is_repeated_if_its_answer_names_no_subject(self):
        """A cluster answers like this if a node with an empty replica wins the election."""
        store = self.store_with("S", [b"one"])
        proxy = StallingProxy(self.server.port, float("inf"), b"deliver_subject")
        self.addCleanup(proxy.cut, True)
        done = self.ended(0, "restore", store, "--to", f"nats://127.0.0.1:{proxy.port}")
        self.assertIn("elected a leader", done.stderr)
        self.assertEqual(len(self.messages("S")), 1)

    def test_an_upload_that_breaks_off_says_how_to_go_on_and_is_repeated(self):
        store = self.store_with("S", (os.urandom(LARGE_BYTES) for _ in range(LARGE_MESSAGES)))
        for how, code in (("signal", -signal.SIGTERM), ("gone", 70), ("back", 0)):
            proxy = StallingProxy(self.server.port, 2 * LARGE_BYTES)
            self.addCleanup(proxy.cut, True)
            command = [program.ATREST, "restore", store, "--to", f"nats://127.0.0.1:{proxy.port}",
                       "--wait", "0" if how == "gone" else "60"]
            with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                                  text=True) as process:
                self.assertTrue(proxy.stalled.wait(program.TIMEOUT_S))
                if how == "signal":
                    process.terminate()
                else:
                    proxy.cut(with_listener=how == "gone")
                output, _ = process.communicate(timeout=program.TIMEOUT_S)
            self.assertEqual(process.returncode, code, output)
            self.assertEqual("Run the same command again" in output, code != 0, output)
            self.assertEqual("error" in self.client.ask("STREAM.INFO.S"), code != 0)
        self.assertEqual(self.client.ask("STREAM.INFO.S")["state"]["messages"], LARGE_MESSAGES)


if __name__ == "__main__":
    unittest.main()
