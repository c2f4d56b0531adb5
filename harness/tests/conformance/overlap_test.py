#!/usr/bin/env python3
"""The step in which clients overlap: overlap_test.py PATH-TO-ATREST."""
import json
import sys
import unittest

from support.program import ROOT, ProgramTest, atrest

START = {"start": {"encrypt": True, "cipher": "AES", "key": "K"}}
READ = {"read": {"channel": "foo", "from": "first"}}
PUBLISHERS = [{"channel": "foo", "payloads": [{"series": f"order from {place}", "count": 9}]}
              for place in ("north", "south")]


def overlap(**members):
    return {"overlap": {"publishers": PUBLISHERS, **members}}


class OverlapTest(ProgramTest):
    def scenario(self, *steps):
        return self.write("case.json", json.dumps({
            "title": "A case", "requirement": ["D-01"], "suite": "conformance", "level": "MUST",
            "keys": {"K": "the key of this test"}, "needs": ["file", "kill", "overlap"],
            "steps": [START, *steps], "expect": "model"}))

    def verdict(self, verb, *arguments):
        return self.report(verb, *arguments)[1]["scenarios"][0]["verdict"]

    def test_a_killed_overlap_passes_and_is_judged_again(self):
        for target, folder in (("inproc", "crypto"), ("reference", "crypto"),
                               ("nats-server", "jetstream")):
            with self.subTest(target):
                kept = self.folder / target
                code, run = self.report("run", f"{folder}/overlap/kill", "--target", target,
                                        "--keep", kept)
                self.assertEqual(code, 0, run)  # Release 2.9 has listed failures.
                self.assertEqual(self.verdict("judge", kept), run["scenarios"][0]["verdict"])

    def test_the_seed_fixes_the_order_in_this_process(self):
        def observations(name, seed):
            self.ended(0, "run", "crypto/overlap/one_channel", "--target", "inproc", "--seed", seed,
                       "--keep", self.folder / name)
            kept = self.folder / name / "crypto/overlap/one_channel/kept.json"
            return [step["observation"] for step in json.loads(kept.read_text())["steps"]]

        first = observations("first", 1)
        self.assertEqual(observations("again", 1), first)
        self.assertNotEqual(observations("other", 2), first)

    def test_plaintext_is_found(self):
        self.assertEqual(
            self.verdict("run", "crypto/overlap/one_channel", "--target", "canary:plain"), "fail")

    def test_an_adapter_skips_it(self):
        adapter = f"stdio:{sys.executable} {ROOT}/adapters/python/adapter.py"
        self.assertEqual(self.verdict("run", "crypto/overlap/kill", "--target", adapter), "skipped")

    def test_mistakes_are_named(self):
        for steps, text in (([overlap(kill_after=3), READ], "must follow an overlap"),
                            ([overlap(kill_after=19)], "the number of payloads"),
                            ([overlap(window=0)], "1 to 1000"),
                            ([overlap(publishers=[])], "at least one publisher"),
                            ([overlap(removers=[{"stream": "foo"}])], 'needs "jetstream"'),
                            ([overlap(), overlap()], "only once")):
            done = atrest("replay", self.scenario(*steps), "--target", "inproc")
            self.assertEqual(done.returncode, 64, done.stdout)
            self.assertIn(text, done.stderr)

    def test_generated_cases_pass(self):
        self.ended(0, "fuzz", "--target", "inproc", "--property", "property/overlap", "--strict",
                   "--seed", 1, "--cases", 10)


if __name__ == "__main__":
    unittest.main()
