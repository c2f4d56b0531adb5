"""A store of the installed nats-server and last night's copy, for tests of merges."""
import base64
import json
import shutil

from support import program
from support.jetstream_client import Client, Server

KEY = "secret"
SMALL_BLOCKS = 120_000  # This max_bytes gives blocks of 32,000 bytes.
THIRD_OF_BLOCK = 10_000


def payloads_in(lines):
    return {json.loads(line)["payload"].strip() for line in lines.splitlines()}


class MergeTest(program.ProgramTest):
    accounts = ""
    is_encrypted = True

    def setUp(self):
        super().setUp()
        self.store, self.night = self.folder / "live/target", self.folder / "night"
        self.merges = 0
        self.start("live")

    def start(self, name):
        (self.folder / name).mkdir(exist_ok=True)
        self.server = Server(self.folder / name, self.accounts,
                             f"key: {KEY}" if self.is_encrypted else "")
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

    def create(self, name, consumer=None, **settings):
        self.ask(f"STREAM.CREATE.{name}", name=name, subjects=[f"{name}.>"],
                 max_bytes=SMALL_BLOCKS, **settings)
        self.add_consumer(name, **consumer or {})

    def add_consumer(self, stream, **settings):
        self.ask(f"CONSUMER.DURABLE.CREATE.{stream}.worker", stream_name=stream,
                 config={"durable_name": "worker", "ack_policy": "explicit", **settings})

    def update(self, name, **settings):
        self.ask(f"STREAM.UPDATE.{name}", **self.ask(f"STREAM.INFO.{name}")["config"] | settings)

    def account(self, code, *options):
        """Returns the report's groups of messages by stream, and the whole account."""
        self.server.stop()
        done = self.ended(code, "export", self.store, self.night, "--key", KEY, "--json", *options)
        merge = json.loads(done.stderr)["merge"]
        return {stream["name"][3:]: {(it["fate"], it["evidence"]): it["messages"]
                                     for it in stream["groups"]}
                for stream in merge["streams"]}, merge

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

    def assert_merges(self, code, wanted, *options, saved=frozenset(), says="COMPLETE",
                      passed=frozenset()):
        """Leaves a server running on the result of `rescue`. Only an export has the PASSED jobs."""
        self.server.stop()
        inputs = (self.store, self.night, "--key", KEY, *options)
        self.merges += 1
        out = self.folder / f"out{self.merges}"
        self.start(f"restored{self.merges}")
        out.mkdir()
        for verb, *more in (["restore", "--to", f"127.0.0.1:{self.server.port}",
                             "--lost-and-found", out / "restore.lost+found"],
                            ["backup", "--out", out / "backup"],
                            ["rescue", "--out", out / "target"], ["export"]):
            done = self.ended(code, verb, *inputs, *more, XDG_STATE_HOME=str(self.folder))
            self.assertRegex(" ".join((done.stdout + done.stderr).split()), says)
        self.assertEqual(payloads_in(done.stdout), wanted | passed)
        self.assertEqual(payloads_in(program.atrest("export", out / "backup").stdout), wanted)
        self.assertEqual(self.served(), wanted)
        for name in ("restore", "backup", "target"):
            files = out.glob(f"{name}.lost+found/*-messages.jsonl")
            self.assertEqual(payloads_in("".join(file.read_text() for file in files)),
                             saved | passed)
        self.start(out.name)
        self.assertEqual(self.served(), wanted)
