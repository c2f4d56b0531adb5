"""A saved regression tells two builds apart: saved_regression_test.py ATREST."""
import json
import os
import pathlib
import subprocess
import unittest

from support.faulty_builds import damaging
from support.jetstream_client import SERVER
from support.program import ATREST, ROOT, ProgramTest

# Both builds leave their configuration, with its key, in the store.
SHARED = 'cp "$conf" settings; '
AT_SWITCH = 'grep -qi chacha "$conf" && '


@unittest.skipUnless(SERVER, "there is no nats-server")
class TwoBuilds(ProgramTest):
    def check(self, fault, *selection, tries_script=False):
        baseline = damaging(self, "baseline", SHARED + "true")
        faulty = damaging(self, "faulty", SHARED + fault)
        report, summary = self.folder / "report.json", self.folder / "summary"
        done = self.ended(1, "run", "--ci", *selection, "--server", faulty, "--baseline", baseline,
                          "--keep", self.folder / "kept", "--json-file", report,
                          "--markdown", summary)
        [test] = json.loads(report.read_text())["scenarios"]
        folders = [one["folder"] for one in (test, *test["findings"]) if "folder" in one]
        offered = [folder for folder in folders if f"{folder}/REPORT.md" in done.stdout]
        self.assertTrue(offered, done.stdout)
        folder = pathlib.Path(offered[0])
        self.assertIn(f"{folder}/REPORT.md", summary.read_text())
        self.assertIn(f"atrest replay {folder} ", summary.read_text())
        self.assertRegex(summary.read_text(), r"\n +step.* start with ")
        self.assertIn("## To confirm a fix", (folder / "REPORT.md").read_text())
        for code, server in ((1, faulty), (0, baseline)):
            self.ended(code, "replay", folder, "--server", server)
            if tries_script:
                script = subprocess.run(["bash", folder / "reproduce.sh", server], check=False,
                                        capture_output=True, text=True, timeout=300,
                                        env={**os.environ, "ATREST": str(ATREST)})
                self.assertEqual(script.returncode, code, script.stdout + script.stderr)
        return folder


class QuickTest(TwoBuilds):
    def test_a_scenario(self):
        folder = self.check(AT_SWITCH + "rm -rf ORDERS", "jetstream/ciphers/aes_to_chacha",
                            tries_script=True)
        (folder / "regression.json").write_text('{"format": "atrest-regression-1"}')
        self.assertIn("is not a saved regression",
                      self.ended(64, "replay", folder, "--server", SERVER).stderr)

    def test_an_exhaustive_test(self):
        self.check(AT_SWITCH + "rm -rf U1", "short/aes_to_chacha/after_stop", "--depth", 0)

    def test_minimise_removes_a_key_that_the_failure_does_not_need(self):
        faulty = damaging(self, "faulty", "rm -rf ./*")
        out = self.folder / "minimal.json"
        done = self.ended(0, "minimise", ROOT / "scenarios/jetstream/ciphers/aes_to_chacha.json",
                          "--server", faulty, "--out", out, "--executions", 6)
        self.assertIn("The failure needs no encryption.", done.stdout)
        self.assertEqual(json.loads(out.read_text())["requirement"], ["J-kept"])


class LongTest(TwoBuilds):
    def test_a_crash_state(self):
        # Only a crash leaves a consumer without its checksum.
        self.check("for it in */obs/*/; do [ ! -d $it -o -s $it/meta.sum ] || rm */msgs/*; done",
                   "crash/jetstream/new_stream/always", tries_script=True)

    def test_a_cluster(self):
        self.check("rm -rf ./*/ ../../*/_js_/S-*", "jetstream/cluster/restart")


if __name__ == "__main__":
    unittest.main()
