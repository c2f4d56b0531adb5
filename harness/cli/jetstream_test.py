#!/usr/bin/env python3
"""The installed nats-server judged over the wire and on disk: jetstream_test.py PATH-TO-ATREST.

Only the quick part: `ci/run.py jetstream` runs all scenarios on all versions.
"""
import json
import os
import shutil
import subprocess
import unittest

from program import ROOT, ProgramTest, atrest


class JetstreamTest(ProgramTest):
    def test_the_quick_part_is_as_known(self):
        server = shutil.which("nats-server", path=os.environ["PATH"] + ":/usr/sbin")
        version = subprocess.run([server, "--version"], check=True, capture_output=True,
                                 text=True).stdout.split()[-1].removeprefix("v")
        if not (ROOT / f"scenarios/known_failures/jetstream-{version}.txt").exists():
            self.skipTest(f"what nats-server {version} is known to fail was not measured")
        code, document = self.report("run", "jetstream/*", "--quick", "--target", "jetstream",
                                     "--jobs", "4")
        self.assertEqual((code, document["departures"]), (0, []))
        self.assertGreaterEqual(document["counts"]["passed"], 5)

    def test_generated_histories_hold(self):
        path = self.folder / "campaign.json"
        done = atrest("fuzz", "--target", "jetstream", "--property", "property/jetstream/history",
                      "--cases", 2, "--steps", 40, "--json", path,
                      "--features", "headers,buckets,deletes,redeliveries,stops")
        self.assertEqual(done.returncode, 0, done.stdout)
        document = json.loads(path.read_text())
        self.assertEqual((document["undecided"], document["skipped"]), (0, 0))
        self.assertEqual(document["properties"],
                         [{"id": "property/jetstream/history", "cases": 2, "broken": 0}])
        self.assertEqual(document["coverage"]["possible"], 5)
        self.assertGreaterEqual(document["coverage"]["seen"], 3)

    def test_an_unknown_feature_is_refused(self):
        done = atrest("fuzz", "--target", "jetstream", "--features", "headers,bukets")
        self.assertEqual(done.returncode, 64)
        self.assertIn('no feature "bukets"; the features are headers, ', done.stderr)


if __name__ == "__main__":
    unittest.main()
