#!/usr/bin/env python3
"""A test that has exercised nothing is undecided, and plaintext is not called encrypted.

Usage: false_successes_test.py ATREST SERVER
"""
import json
import os
import shutil
import sys
import unittest

from support import program
from support.jetstream_client import SERVER, Client, Server

REFERENCE = os.path.abspath(sys.argv.pop(1)) if len(sys.argv) > 1 else ""
FIXTURES = program.ROOT / "fixtures"
UNDECIDED = 2
ADAPTER = f"""\
import sys
sys.dont_write_bytecode = True
sys.path.insert(0, {str(program.ROOT / "adapters/python")!r})
import adapter
setattr(adapter.Adapter, sys.argv[1], lambda *_: {{"acked": 0, "error": "no space left"}})
adapter.main()
"""


class RefusingTargetTest(program.ProgramTest):
    def refusing(self, request):
        return f"stdio:{sys.executable} {self.write('refusing.py', ADAPTER)} {request}"

    def assert_undecided(self, *arguments):
        self.assertIn("no space left", self.ended(UNDECIDED, *arguments).stdout)

    def test_a_scenario_whose_messages_are_all_refused(self):
        scenario = self.write("scenario.json", json.dumps({
            "title": "Nothing is logged", "requirement": ["H-loss-reported"], "suite": "hardening",
            "level": "SHOULD", "needs": ["file"],
            "steps": [{"start": {}, "as": "start"},
                      {"publish": {"channel": "a", "payloads": ["a secret payload"]}}],
            "expect": [{"step": "start", "started": True}]}))
        self.ended(0, "replay", scenario, "--target", "inproc")
        self.assert_undecided("replay", scenario, "--target", self.refusing("publish"))

    def test_a_comparison_of_two_targets_that_refuse_alike(self):
        for request, why in (("start", "does not start: no space left"),
                             ("publish", "accepted no message")):
            done = self.ended(UNDECIDED, "compare", *[self.refusing(request)] * 2, "--cases", 3)
            self.assertIn(why, done.stdout)

    def test_a_crash_workload(self):
        for request in ("start", "publish"):
            self.assert_undecided("crash", "crash/stan/publish", "--target", self.refusing(request),
                                  "--keep", "none")


@unittest.skipUnless(SERVER, "there is no nats-server")
class RefusedWorkloadTest(program.ProgramTest):
    def crash(self, code, *steps):
        workload = self.write("workload.json", json.dumps({
            "title": "Orders", "requirement": ["P1-acked"], "suite": "conformance", "level": "MUST",
            "needs": ["file", "jetstream"], "expect": "model",
            "steps": [{"start": {}}, {"make_stream": {"stream": "A", "subjects": ["a"]}},
                      {"publish": {"channel": "a", "payloads": ["the first order"]}}, *steps]}))
        return self.ended(code, "crash", workload, "--target", "nats-server", "--server", SERVER,
                          "--model", "kill", "--known-failures", "none", "--keep", "none",
                          "--no-tools", "--max-states", 2)

    @staticmethod
    def publish(subject):
        return {"publish": {"channel": subject, "payloads": ["the next order"]}, "as": "crash-from"}

    def test_a_stream_that_does_not_fit_on_the_disk(self):
        stream = {"stream": "B", "subjects": ["b"], "max_bytes": 1 << 50}
        done = self.crash(UNDECIDED, {"make_stream": stream}, self.publish("a"))
        self.assertIn("the disk of ", done.stderr)

    def test_tested_messages_that_no_stream_takes(self):
        self.crash(0, self.publish("a"))
        self.assertIn("accepted no message", self.crash(UNDECIDED, self.publish("mistyped")).stdout)


class BenchTest(program.ProgramTest):
    def bench(self, code, change):
        target = json.loads((program.ROOT / "harness/targets/reference.json").read_text())
        change(target)
        path = self.write("target.json", json.dumps(target))
        return self.ended(code, "bench", "--target", path, "--server", REFERENCE, "--size", 24,
                          "--rounds", 1, "--message-count", 5).stderr

    def test_a_server_that_does_not_encrypt(self):
        self.assertIn("plaintext", self.bench(
            1, lambda target: target["options"].update(encrypt=["-encrypt=false"])))

    def test_a_server_that_keeps_its_messages_in_memory(self):
        self.assertIn("not in its directory", self.bench(
            UNDECIDED, lambda target: target.update(file_store=["-store", "memory"])))


class PlaintextTest(program.ProgramTest):
    def plaintext_files(self, store, *key):
        self.assertIn("PARTLY encrypted", program.atrest("inspect", store, *key).stdout)
        findings = json.loads(program.atrest("inspect", store, *key, "--json").stdout)
        return sorted(finding["file"] for finding in findings["analysis"]["findings"]
                      if finding["id"] in ("plaintext-block", "plaintext-leftover"))

    def test_closed_blocks_that_were_never_encrypted(self):
        store = shutil.copytree(FIXTURES / "jetstream/2.15.1/blocks-aes/store", self.folder / "s")
        key = ("--key", "golden-key-1")
        self.assertIn("The store is encrypted", self.ended(0, "inspect", store, *key).stdout)
        self.ended(0, "reseal", store, *key, "--decrypt", "--out", self.folder / "plain")
        block = min((self.folder / "plain").rglob("*.blk")).relative_to(self.folder / "plain")
        shutil.copy(self.folder / "plain" / block, store / block)
        (store / block).with_suffix(".key").unlink()
        self.ended(1, "inspect", store, *key, "--check", "--server-version", "2.15.1")
        for given in (key, ()):
            self.assertEqual(self.plaintext_files(store, *given), [str(block)])

    def test_blocks_of_raft_logs_and_of_an_unfinished_restore(self):
        fixtures = FIXTURES / "jetstream/2.15.1"
        store = shutil.copytree(fixtures / "cluster-aes/store/n1", self.folder / "s")
        plain = fixtures / "cluster-plain/store/n1"
        group = min(plain.glob("jetstream/*/_js_/S-*"))
        shutil.copytree(group, store / group.relative_to(plain))
        staged = store / "jetstream/.snap-staging/msgs/1.blk"
        staged.parent.mkdir(parents=True)
        shutil.copy(min(plain.glob("jetstream/*/streams/*/msgs/1.blk")), staged)
        expected = [path.relative_to(plain) for path in group.rglob("*.blk") if path.stat().st_size]
        self.assertTrue(expected)
        self.assertEqual(self.plaintext_files(store, "--key", "golden-key-1"),
                         sorted(map(str, [*expected, staged.relative_to(store)])))

    @unittest.skipUnless(SERVER, "there is no nats-server")
    def test_a_restore_into_a_server_with_a_key_leaves_no_plaintext(self):
        (self.folder / "source").mkdir()
        source = Server(self.folder / "source")
        self.addCleanup(source.stop)
        client = Client(source.port)
        self.addCleanup(client.close)
        # A server reads the blocks of its duplicate window by itself.
        client.ask("STREAM.CREATE.S", name="S", subjects=["s"], duplicate_window=100_000_000)
        for _ in range(40):
            client.publish("s", b"card number " + os.urandom(500_000), "answer")
            client.next()
        source.stop()
        target = Server(self.folder, jetstream='key: "a key"')
        self.addCleanup(target.stop)
        self.ended(0, "restore", self.folder / "source/target", "--to",
                   f"nats://127.0.0.1:{target.port}", XDG_STATE_HOME=str(self.folder))
        blocks = list((self.folder / "target").rglob("*.blk"))
        self.assertGreater(len(blocks), 2)
        self.assertEqual([path for path in blocks if b"card number" in path.read_bytes()], [])


if __name__ == "__main__":
    unittest.main()
