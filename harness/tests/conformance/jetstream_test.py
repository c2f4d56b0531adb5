#!/usr/bin/env python3
"""The installed nats-server judged over the wire and on disk: jetstream_test.py PATH-TO-ATREST.

Only the quick part: `ci/run.py jetstream` runs all scenarios on all versions.
"""
import json
import shlex
import unittest

from support import manual_examples
from support.jetstream_client import server_version
from support.program import ROOT, ProgramTest, atrest


class JetstreamTest(ProgramTest):
    def test_the_quick_part_is_as_known(self):
        version = server_version()
        if not (ROOT / f"scenarios/known_failures/jetstream-{version}.txt").exists():
            self.skipTest(f"what nats-server {version} is known to fail was not measured")
        report = self.folder / "report.json"
        done = self.ended(0, *shlex.split(manual_examples.DEMO)[1:], "--jobs", "4",
                          "--json-file", report)
        document = json.loads(report.read_text())
        self.assertEqual((done.stderr, document["departures"]), ("", []))
        self.assertGreaterEqual(document["scorecard"]["counts"]["passed"], 5)
        if version == manual_examples.SHOWN_RELEASE:
            commands = manual_examples.commands_in((ROOT / "docs/reference/runs.md").read_text())
            shown, = (one for one in commands if one.text == manual_examples.DEMO)
            self.assertTrue(shown.shows(done.stdout),
                            f"The scorecard in the manual is out of date:\n{done.stdout}")

    def test_generated_histories_are_decided(self):
        # A case may meet a real bug of the server, which is a good result too.
        path = self.folder / "campaign.json"
        done = atrest("fuzz", "--target", "nats-server", "--property", "property/jetstream/history",
                      "--cases", 2, "--steps", 40, "--json-file", path,
                      "--features", "headers,buckets,deletes,redeliveries,stops")
        self.assertIn(done.returncode, (0, 1), done.stdout)
        document = json.loads(path.read_text())
        self.assertEqual((document["undecided"], document["skipped"]), (0, 0))
        self.assertEqual([(one["id"], one["cases"]) for one in document["properties"]],
                         [("property/jetstream/history", 2)])
        self.assertEqual(document["coverage"]["possible"], 5)
        self.assertGreaterEqual(document["coverage"]["seen"], 3)

    def test_a_wrong_number_fails_a_run_and_its_saved_copy(self):
        """Every release has the defect js-112."""
        saved = self.folder / "saved"
        done = self.ended(1, "run", "jetstream/state/removal_with_ack_all", "--target",
                          "nats-server",
                          "--known-failures", "none", "--keep", saved)
        self.assertIn("the number of unacknowledged messages is 1", done.stdout)
        self.assertIn("unacknowledged messages is 1", self.ended(1, "judge", saved).stdout)

    def test_a_run_reads_the_state_and_publishes_at_the_end(self):
        scenario = "jetstream/purges/keep"
        self.ended(0, "run", scenario, "--target", "nats-server", "--keep", self.folder / "run")
        steps = json.loads((self.folder / "run" / scenario / "kept.json").read_text())["steps"]
        states = [one["observation"]["state"] for one in steps if "state" in one["observation"]]
        self.assertTrue(states[-1]["streams"][0]["probes"][0]["has_arrived"])

    def test_an_unknown_feature_is_refused(self):
        done = atrest("fuzz", "--target", "nats-server", "--features", "headers,bukets")
        self.assertEqual(done.returncode, 64)
        self.assertIn('no feature "bukets"; the features are headers, ', done.stderr)


if __name__ == "__main__":
    unittest.main()
