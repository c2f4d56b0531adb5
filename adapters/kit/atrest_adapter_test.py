"""The kit answers requests as the protocol demands, and leaves no server behind."""
import base64
import json
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import time
import unittest

import atrest_adapter as kit

KEY = b"\xffa key for the tests"
PATIENCE_S = 60


def encoded(data):
    return base64.b64encode(data).decode()


def has_ended(pid):
    deadline = time.monotonic() + PATIENCE_S
    while kit.process_state(pid) and time.monotonic() < deadline:
        time.sleep(kit.POLL_S)
    return kit.process_state(pid) is None


class Lists(kit.Store):
    """It refuses the payload "full", and cannot read the payload "damaged"."""

    ciphers = ("GCM", "Xts")
    options = ("max_messages",)
    errors = (LookupError,)

    def open(self, directory, settings):
        self.messages = []

    def append(self, channel, payload):
        if payload == b"full":
            raise LookupError()
        for node in (self, *self.peers()):
            node.messages.append(payload)

    def scan(self, channel):
        for sequence, payload in enumerate(self.messages, 1):
            if payload == b"damaged":
                raise kit.Refused("bad tag")
            yield sequence, payload


class KitTest(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        self.adapter = kit.Adapter(Lists)

    def ask(self, do, **members):
        response = self.adapter.answer({"id": 7, "do": do, **members})
        self.assertEqual(response.pop("id"), 7)
        return response

    def start(self, members={}, **settings):
        return self.ask("start", directory=str(self.folder / "store"),
                        settings={"store": "file", **settings}, **members)

    def publish(self, *payloads):
        return self.ask("publish", channel="c", payloads=list(map(encoded, payloads)))

    def sequences(self, position, **members):
        response = self.ask("read", channel="c", **{"from": position}, **members)
        return [message["sequence"] for message in response["messages"]]


class Requests(KitTest):
    def test_hello_describes_the_store(self):
        self.assertEqual(self.ask("hello"), {"protocol": 1, "name": "Lists", "version": "1",
                                             "capabilities": ["file", "kill"], "runs_alone": False,
                                             "ciphers": ["GCM", "Xts"]})
        self.assertEqual(self.ask("answer"), {"unimplemented": "no such request"})

    def test_settings_are_interpreted(self):
        key, other = encoded(KEY), encoded(b"other")
        for given, expected in (
                ({}, (None, "")),
                ({"encrypt": True, "key_variable": key, "key_option": other}, (KEY, "GCM")),
                ({"key_option": key, "cipher": "XTS"}, (KEY, "Xts")),
                ({"key_variable": key, "cipher": "XTS"}, (None, ""))):
            with self.subTest(given):
                response = self.start(**given)
                settings = self.adapter.running[""].settings
                self.assertEqual((settings.key, settings.cipher), expected)
                self.assertEqual("log" in response, bool(given) and settings.key is None)
                self.assertNotIn("for the tests", repr(settings))
                self.assertEqual(self.ask("stop"), {})

    def test_what_the_store_lacks_is_skipped_and_mistakes_are_refused(self):
        key = encoded(KEY)
        for given, member in (({"max_bytes": 1}, "unimplemented"),
                              ({"key_option": key, "cipher": "CHACHA"}, "unimplemented"),
                              ({"key_option": key, "cipher": "ROT13"}, "error"),
                              ({"key_option": ""}, "error"), ({"encrypt": True}, "error")):
            with self.subTest(given):
                self.assertEqual(list(self.start(**given)), [member])
        self.assertEqual(self.start(max_messages=3), {})
        self.assertEqual(self.adapter.running[""].settings.options, {"max_messages": 3})

    def test_read_positions(self):
        self.start()
        self.assertEqual(self.sequences("last"), [])
        self.assertEqual(self.publish(b"1", b"", b"3"), {"acked": 3})
        self.assertEqual([self.sequences("first"), self.sequences("first", max=2),
                          self.sequences("first", max=0), self.sequences("last"),
                          self.sequences("new"), self.sequences("sequence", sequence=2, max=1),
                          self.sequences("sequence", sequence=2 ** 64 - 1)],
                         [[1, 2, 3], [1, 2], [], [3], [], [2], []])

    def test_a_failure_ends_a_publish_or_a_read_and_is_reported(self):
        self.start()
        self.assertEqual(self.publish(b"1", b"damaged", b"full", b"4"),
                         {"acked": 2, "error": "LookupError"})
        self.assertEqual((self.sequences("first"), self.sequences("last")), ([1], []))
        self.assertEqual(self.ask("read", channel="c", **{"from": "first"})["log"],
                         [{"level": "ERR", "text": "cannot read a message: bad tag"}])

    def test_a_bug_is_no_refusal(self):
        self.adapter = kit.Adapter(type("Buggy", (Lists,), {"open": lambda self: None}))
        self.assertRaises(TypeError, self.start)

    def test_a_majority_has_a_leader(self):
        self.start({"node": "b", "nodes": ["a", "b", "c"]})
        self.assertEqual(self.ask("status"), {"current": []})
        self.assertEqual(self.publish(b"1"), {"acked": 0, "error": "no node leads"})
        for node in "ac":
            self.start({"node": node, "nodes": ["a", "b", "c"]})
        self.assertEqual(self.publish(b"1"), {"acked": 1})
        self.ask("elect", node="c")
        self.assertEqual(self.ask("status"), {"leader": "c", "current": ["a", "b", "c"]})
        self.ask("kill", node="c")
        self.assertEqual((self.ask("status")["leader"], self.sequences("first")), ("a", [1]))


class Servers(KitTest):
    def use(self, script, ready="^ready", **options):
        """The server is a shell script, whose argument is a file with the key."""
        launched = self.launched = []

        class Shell(Lists):
            def open(self, directory, settings):
                launched.append(self)
                self.launch(["sh", "-c", script, self.memory_file(KEY)], ready, **options)

        self.adapter = kit.Adapter(Shell)
        self.addCleanup(lambda: [server.kill() for each in launched for server in each.servers])

    def pid(self):
        return self.launched[0].servers[0].process.pid

    def test_output_is_forwarded_unchanged_with_levels(self):
        self.use('cat "$0"; echo; echo "[Warning] $X" >&2; echo ready; exec sleep 1000',
                 environment={"X": "odd"})
        self.assertEqual([(line["level"], line["text"]) for line in self.start()["log"]],
                         [("INF", KEY.decode("latin-1")), ("WRN", "[Warning] odd"),
                          ("INF", "ready")])

    def test_much_output_does_not_block_a_server(self):
        self.use(f"seq 30000; touch {self.folder}/up; exec sleep 1000",
                 ready=lambda: os.stat(self.folder / "up"))
        self.assertEqual(len(self.start()["log"]), 30000)

    def test_an_early_exit_is_a_refusal(self):
        self.use("echo ERROR: wrong key; printf bye; exit 3")
        response = self.start()
        self.assertEqual(response["error"], "the server exited with 3: ERROR: wrong key")
        self.assertEqual(response["log"][-1]["text"], "bye")

    def test_a_later_exit_is_logged(self):
        self.use("echo ready; exec sleep 1000")
        self.start()
        os.kill(self.pid(), signal.SIGKILL)
        self.launched[0].servers[0].process.wait(PATIENCE_S)
        self.assertEqual(self.ask("wait", ms=0),
                         {"log": [{"level": "FTL", "text": "the server died of signal 9"}]})

    def test_a_hang_and_a_missing_program_are_no_refusals(self):
        self.use("exec sleep 1000", timeout_s=0.1)
        self.assertRaises(kit.ServerHung, self.start)
        self.assertIsNone(kit.process_state(self.pid()))
        with self.assertRaises(SystemExit) as raised:
            self.launched[0].launch([str(self.folder / "absent"), "--key=secret"], "ready")
        self.assertNotIn("secret", str(raised.exception))

    def test_a_server_that_does_not_stop_is_killed_with_its_children(self):
        self.use("trap '' TERM; sleep 1000 & echo ready $!; wait")
        child = int(self.start()["log"][0]["text"].split()[1])
        self.launched[0].servers[0].timeout_s = 0.1
        self.assertEqual([line["level"] for line in self.ask("stop")["log"]], ["WRN"])
        self.assertEqual((kit.process_state(self.pid()), kit.process_state(child)), (None, None))

    def test_a_server_ends_with_its_adapter(self):
        program = ("import atrest_adapter\n"
                   "class Shell(atrest_adapter.Store):\n"
                   "    def open(self, directory, settings):\n"
                   "        print('this is no response')\n"
                   "        self.launch(['sh', '-c', 'echo $$; exec sleep 1000'], '.')\n"
                   "atrest_adapter.serve(Shell)\n")
        request = {"id": 1, "do": "start", "directory": str(self.folder),
                   "settings": {"store": "file"}}
        for end in (subprocess.Popen.kill, lambda adapter: adapter.stdin.close()):
            with subprocess.Popen([sys.executable, "-BSc", program], stdin=subprocess.PIPE,
                                  stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True,
                                  cwd=os.path.dirname(kit.__file__)) as adapter:
                print(json.dumps(request), file=adapter.stdin, flush=True)
                server = int(json.loads(adapter.stdout.readline())["log"][0]["text"])
                end(adapter)
            self.assertTrue(has_ended(server))


if __name__ == "__main__":
    unittest.main()
