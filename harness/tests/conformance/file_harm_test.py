#!/usr/bin/env python3
"""Neither replay nor minimise passes over the harm in a scenario file: file_harm_test.py ATREST."""
import json
import sys
import unittest

from support.program import ProgramTest

PLAIN = {"start": {}}
KEYED = {"start": {"encrypt": True, "key": "K"}}
WRONG = {"start": {"encrypt": True, "key": "W"}}
STOP = {"stop": {}}
READ = {"read": {"channel": "orders", "from": "first"}}
LOOKALIKE = "\x01 is the version of this order"
INPROC = ("--target", "inproc")

# It converts plaintext to its first key, and refuses any other. Its argument names a fault.
ADAPTER = '''
import hashlib, hmac, os, sys
from pathlib import Path
import atrest_adapter

FAULT = sys.argv[1]


def masked(key, nonce, data):
    return bytes(a ^ b for a, b in zip(data, hashlib.shake_128(key + nonce).digest(len(data))))


def is_third_time():
    with open(__file__ + ".count", "a") as count:
        count.write(".")
        return count.tell() % 3 == 1


class Store(atrest_adapter.Store):
    def open(self, directory, settings):
        self.directory, self.key, self.messages = Path(directory), settings.key, []
        files = sorted(self.directory.glob("*.msg"))
        if FAULT == "logs-key" and self.key:
            self.report("INF", "the key is " + self.key.decode())
        if FAULT == "panics" and files:
            os.abort()
        if FAULT == "panics-like-go" and files:
            raise atrest_adapter.Refused("panic: runtime error: index out of range")
        if FAULT == "rarely-loses" and files and is_third_time():
            files.pop().unlink()
        for file in files:
            data = file.read_bytes()
            if not data.startswith(b"plain"):
                if not self.key or data[-32:] != hmac.digest(self.key, data[:-32], "sha256"):
                    raise atrest_adapter.Refused("wrong key")
                self.messages.append(masked(self.key, data[:16], data[16:-32]))
            elif self.key and FAULT == "refuses-plaintext":
                raise atrest_adapter.Refused("the store is not encrypted")
            elif self.key and FAULT == "drops-plaintext":
                file.unlink()
            else:
                self.store(data[5:])

    def store(self, message):
        data = b"plain" + message
        if self.key:
            data = (nonce := os.urandom(16)) + masked(self.key, nonce, message)
            data += hmac.digest(self.key, data, "sha256")
        (self.directory / f"{len(self.messages):08}.msg").write_bytes(data)
        self.messages.append(message)

    def append(self, channel, payload):
        if FAULT == "refuses-large" and len(payload) > 100:
            raise atrest_adapter.Refused("too large")
        self.store(channel.encode() + b"\\0" + payload)

    def scan(self, channel):
        prefix = channel.encode() + b"\\0"
        return enumerate((one[len(prefix):] for one in self.messages if one.startswith(prefix)), 1)


atrest_adapter.serve(Store)
'''


def publish(*payloads):
    return {"publish": {"channel": "orders", "payloads": payloads}}


def enabling(*payloads, **limits):
    return [PLAIN, publish(*payloads), STOP, {"start": {**KEYED["start"], **limits}}]


class FileTest(ProgramTest):
    def scenario(self, *steps, **members):
        return self.write("bug.json", json.dumps({
            "title": "A bug", "requirement": ["D-01"], "suite": "conformance", "level": "MUST",
            "needs": ["file"], "keys": {"K": "a key for this test", "W": "quite another key"},
            "steps": steps, "expect": "model", **members}))

    def adapter(self, fault="none"):
        return "--target", f"stdio:{sys.executable} -B {self.write('store.py', ADAPTER)} {fault}"

    def answer(self, code, bug, target, *options):
        return self.ended(code, "replay", bug, "--exit-code", *target, *options).stdout

    def reduced(self, bug, target, *options):
        small = self.folder / "small.json"
        self.ended(0, "minimise", bug, *target, "--out", small, *options)
        return small, [next(iter(step)) for step in json.loads(small.read_text())["steps"]]


class MissingMessageTest(FileTest):
    def test_deleted_plaintext_is_present_whatever_the_file_cites(self):
        for cited in ("D-01", "J-kept"):
            bug = self.scenario(*enabling("the first order"), READ, requirement=[cited])
            self.answer(1, bug, self.adapter("drops-plaintext"))
        self.answer(0, bug, self.adapter())
        self.answer(0, bug, self.adapter("refuses-plaintext"))

    def test_the_known_defect_is_named_in_the_answer_and_in_the_report(self):
        bug = self.scenario(*enabling("the first order", LOOKALIKE, "the third order"), READ)
        kept = self.folder / "kept"
        self.assertRegex(self.answer(1, bug, INPROC, "--keep", kept), "Known defect: .*#stan-3\n")
        [report] = kept.glob("*/REPORT.md")
        self.assertIn("**Known defect:** stan-3 ", report.read_text())
        self.ended(1, "judge", kept)
        self.ended(1, "replay", bug, *INPROC)
        self.answer(0, bug, self.adapter())

    def test_a_subscription_misses_it_too(self):
        for durable in ({}, {"durable": "d"}):
            request = {"client": "a", "name": "s", "channel": "orders", "from": "first", **durable}
            for payload, code in ((LOOKALIKE, 1), ("the second order", 0)):
                bug = self.scenario(*enabling("the first order", payload),
                                    {"connect": {"client": "a"}}, {"subscribe": request},
                                    {"receive": {"subscription": "s"}}, needs=["file", "client"])
                self.assertEqual("#stan-3\n" in self.answer(code, bug, ("--target", "reference")),
                                 code == 1)

    def test_a_cluster_misses_it_too(self):
        for node in ({}, {"node": "all"}):
            for payload, code in ((LOOKALIKE, 1), ("the second order", 0)):
                bug = self.scenario(PLAIN, publish("the first order", payload), STOP,
                                    {**KEYED, **node}, READ, needs=["nodes"], cluster={"nodes": 3})
                self.assertEqual("#stan-3\n" in self.answer(code, bug, ("--target", "sim")),
                                 code == 1)

    def test_a_message_behind_one_of_another_key_is_present(self):
        history = [KEYED, publish("the first order"), STOP, WRONG]
        self.answer(0, self.scenario(*history, READ), INPROC)
        bug = self.scenario(*history, publish("the second order"), STOP, KEYED,
                            publish("the third order"), READ)
        self.assertIn("Known defect: ", self.answer(1, bug, INPROC))
        self.answer(0, bug, self.adapter())

    def test_a_limit_excuses_only_what_it_can_have_removed(self):
        for limit, code in (({"max_messages": 1}, 0), ({"max_messages": 2}, 1),
                            ({"max_bytes": 70}, 0), ({"max_bytes": 1000}, 1),
                            ({"max_age_ms": 86_400_000}, 1)):
            self.answer(code, self.scenario(
                *enabling(LOOKALIKE, "the second order", **limit), READ), INPROC)

    def test_a_panic_is_no_way_to_refuse_a_key(self):
        bug = self.scenario(KEYED, publish("the first order"), STOP, WRONG, READ)
        self.answer(0, bug, self.adapter())
        self.answer(1, bug, self.adapter("panics-like-go"))

    def test_a_refused_key_is_no_obstacle_to_an_answer(self):
        self.answer(0, self.scenario(
            KEYED, publish("the first order"), STOP, WRONG, STOP, KEYED, READ, {"inspect": {}},
            needs=["file", "format:stan-file-1"]), self.adapter())


class ListedAnswerTest(FileTest):
    def test_listed_deliveries_outrank_the_model(self):
        self.answer(0, self.scenario(
            *enabling("the first order", LOOKALIKE), {**READ, "as": "all"}, READ,
            expect=[{"step": "all", "receives": [[1, "the first order"]]}]), INPROC)

    def test_an_accepted_read_does_not(self):
        self.answer(1, self.scenario(*enabling(LOOKALIKE), {**READ, "as": "all"},
                                     expect=[{"step": "all", "answer": ""}]), INPROC)

    def test_the_model_goes_on_after_a_listed_refusal(self):
        bug = self.scenario(PLAIN, {**publish("x" * 200), "as": "large"}, publish("the next order"),
                            STOP, KEYED, READ, expect=[{"step": "large", "published": False}])
        self.answer(1, bug, self.adapter())
        self.answer(0, bug, self.adapter("refuses-large"))
        self.write("store.py", ADAPTER.replace('"drops-plaintext"', '"refuses-large"'))
        self.answer(1, bug, ("--target", f"stdio:{sys.executable} -B {self.folder}/store.py "
                             "refuses-large"))


class ReductionTest(FileTest):
    RESTART = (KEYED, publish("the first order", "the second order"), READ, STOP, KEYED, STOP,
               KEYED, READ)

    def test_listed_deliveries_are_not_left_behind(self):
        hardening = {"suite": "hardening", "level": "SHOULD", "requirement": ["H-looks-sealed"]}
        for members in ({}, hardening):
            small, kinds = self.reduced(self.scenario(
                *enabling("the first order", LOOKALIKE), STOP, KEYED, {**READ, "as": "all"},
                expect=[{"step": "all", "receives": [[1, "the first order"], [2, LOOKALIKE]]}],
                **members), INPROC)
            self.assertEqual(kinds, ["start", "publish", "stop", "start", "read"])
            self.assertIn("#stan-3\n", self.answer(1, small, INPROC))
            self.answer(0, small, self.adapter())

    def test_a_listed_refusal_needs_a_baseline(self):
        bug = self.scenario(PLAIN, READ, {**publish("x" * 200), "as": "large"}, READ,
                            expect=[{"step": "large", "published": False}])
        fixed = self.adapter("refuses-large")
        for options, expected in (((), ["start", "read", "publish"]),
                                  (("--baseline", fixed[1]), ["start", "publish"])):
            small, kinds = self.reduced(bug, INPROC, *options, "--executions", 12)
            self.assertEqual(kinds, expected)
            self.answer(1, small, INPROC)
            self.answer(0, small, fixed)
        self.ended(64, "minimise", bug, *INPROC, "--baseline", "inproc")

    def test_the_reference_confirms_an_expectation(self):
        small, kinds = self.reduced(self.scenario(
            *self.RESTART, {"inspect": {}, "as": "disk"}, needs=["file", "format:stan-file-1"],
            expect=[{"step": "disk", "messages": [{"channel": "orders", "sequence": 2}]}],
            suite="hardening", level="SHOULD", requirement=["H-faithful"]),
            ("--target", "canary:nothing"))
        self.assertLess(len(kinds), len(self.RESTART))
        self.answer(0, small, INPROC)

    def test_an_exposure_and_a_panic_stay(self):
        for fault, shown in (("logs-key", "H-secret-in-log"), ("panics", "signal 6")):
            bug, faulty = self.scenario(*self.RESTART), self.adapter(fault)
            self.answer(1, bug, faulty)
            small, kinds = self.reduced(bug, faulty, "--executions", 8)
            self.assertLess(len(kinds), len(self.RESTART))
            self.assertIn(shown, self.answer(1, small, faulty))
            self.answer(0, small, self.adapter())

    def test_a_rare_loss_stays(self):
        bug = self.scenario(*self.RESTART[:5], READ)
        small, kinds = self.reduced(bug, self.adapter("rarely-loses"), "--executions", 30)
        self.assertEqual((kinds.count("start"), "publish" in kinds), (2, True))
        self.answer(0, small, self.adapter())
        (self.folder / "store.py.count").unlink()
        self.answer(1, small, self.adapter("rarely-loses"))


if __name__ == "__main__":
    unittest.main()
