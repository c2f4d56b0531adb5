#!/usr/bin/env python3
"""No decision on the findings of nats-server reads their wording: noise_test.py ATREST."""
import json
import random
import re
import string
import unittest

from support import ROOT, program
from support.jetstream_client import SERVER, server_version

SCENARIOS = ("jetstream/disk/*", "jetstream/keys/*_and_stream_made", "jetstream/config/empty_key",
             "jetstream/damage/bad_block_key", "jetstream/damage/short_consumer_state")


def scramble(value, noise):
    """Replaces the texts of every finding, which is an object with an oracle."""
    if isinstance(value, dict) and "oracle" in value:
        for member in ("message", "expected", "seen"):
            value[member] = "".join(noise.choices(string.ascii_lowercase, k=12))
    if isinstance(value, (dict, list)):
        for item in value.values() if isinstance(value, dict) else value:
            scramble(item, noise)


@unittest.skipUnless(SERVER, "there is no nats-server")
class NoiseTest(program.ProgramTest):
    def decisions(self, results, known):
        code, report = self.report("judge", results, "--strict", "--known-failures", known)
        return code, [(one["id"], one["verdict"],
                       [(it.get("known"), it.get("defect"))
                        for it in (one, *one.get("findings", ()))])
                      for one in report["scenarios"]]

    def recorded_list(self, results):
        known = results.with_suffix(".txt")
        self.ended(0, "judge", results, "--known-failures", known, "--update")
        return re.sub(r" # .*", "", known.read_text())

    def test_verdicts_defects_and_lists_stay_the_same(self):
        shipped = ROOT / f"scenarios/known_failures/jetstream-{server_version()}.txt"
        if not shipped.exists():
            self.skipTest("this release is not measured")
        worded = self.folder / "worded.json"
        self.ended(0, "run", *SCENARIOS, "--server", SERVER, "--results", worded)
        results = json.loads(worded.read_text())
        scramble(results["verdicts"], random.Random(1))
        noisy = self.write("noisy.json", json.dumps(results))
        for code, known in ((0, shipped), (1, "none"), (1, self.write("one.txt", "js-19"))):
            decided = self.decisions(worded, known)
            self.assertEqual(decided[0], code, known)
            self.assertEqual(self.decisions(noisy, known), decided, known)
        recorded = self.recorded_list(worded)
        self.assertGreater(recorded.count("js-"), 3)
        self.assertEqual(self.recorded_list(noisy), recorded)


if __name__ == "__main__":
    unittest.main()
