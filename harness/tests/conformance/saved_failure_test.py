#!/usr/bin/env python3
"""Runs the scripts in the saved folders of failures: saved_failure_test.py PATH-TO-ATREST."""
import json
import os
import pathlib
import shutil
import subprocess
import sys
import unittest

from support.jetstream_client import server_series
from support.program import ATREST, ROOT, TIMEOUT_S, ProgramTest, contents

NOT_REPRODUCED, REPRODUCED, UNKNOWN = range(3)
ROUND_TRIP = "crypto/round_trip/aes_restart"
REFERENCE = pathlib.Path(ATREST).with_name("atrest-server")


class SavedFailureTest(ProgramTest):
    def saved(self, scenario, *target):
        """Runs a scenario, and moves its folder as somebody who sends it away does."""
        self.report("run", scenario, "--target", *target, "--keep", self.folder / "run")
        return (self.folder / "run" / scenario).rename(self.folder / "it's $sent")

    def reproduce(self, code, folder, *server, script="reproduce.sh"):
        before = contents(folder)
        done = subprocess.run(["bash", folder / script, *server], cwd=self.folder,
                              env={**os.environ, "TMPDIR": str(self.folder), "QUIET": "3"},
                              stdin=subprocess.DEVNULL, capture_output=True, text=True,
                              timeout=TIMEOUT_S, check=False)
        self.assertEqual((done.returncode, done.stderr), (code, ""), done.stdout)
        self.assertEqual(contents(folder), before)
        return done.stdout

    def test_a_crash_state_of_nats_server_is_reproduced(self):
        _, document = self.report("crash", "crash/jetstream/change_cipher", "--target",
                                  "nats-server",
                                  "--model", "kill", "--no-tools", "--no-unencrypted",
                                  "--max-states", 8, "--keep", self.folder / "states")
        crash = document["scenarios"][0]["crash"]
        self.assertNotIn("_test_", " ".join(crash["calls"]))
        report = pathlib.Path(crash["report"])
        self.assertRegex(report.read_text(), r"(?s)Release:\*\* nats-server: v2.*Cause:\*\* A kill"
                                             r".*## Expected.*ORDERS: messages 1.*## Seen")
        self.assertIn("**Known defect:** js-2 ", report.read_text())
        self.assertIn('"the key of the crash test"', (report.parent / "server.conf").read_text())
        self.reproduce(REPRODUCED, report.parent)
        self.reproduce(UNKNOWN, report.parent, "true")
        self.assertIn("was not found", self.reproduce(UNKNOWN, report.parent, "./missing"))

    def test_a_loss_is_reproduced_from_an_empty_store_and_not_without_its_cause(self):
        # Release 2.9 loses the bucket without a key, and later releases under a wrong key.
        key = "no_key" if server_series() < (2, 10) else "wrong_key"
        folder = self.saved(f"jetstream/keys/{key}_and_bucket_opened", "nats-server")
        self.reproduce(REPRODUCED, folder)
        shutil.copy(folder / "server.conf", folder / "server-2.conf")
        # From 2.11 on, the wrong key also makes an earlier step fail. Without it, that step departs
        # from the report too, so the script cannot tell whether it has tested the same thing.
        answer = NOT_REPRODUCED if server_series() < (2, 11) else UNKNOWN
        self.assertIn('"green 7Hq2Lm9Xz"', self.reproduce(answer, folder))

    def test_a_key_in_the_log_is_found_but_not_printed(self):
        folder = self.saved("jetstream/disk/reload", "nats-server")
        output = self.reproduce(REPRODUCED, folder) + (folder / "REPORT.md").read_text()
        for key in json.loads((folder / "scenario.json").read_text())["keys"].values():
            self.assertNotIn(key, output)

    def test_what_only_a_store_reader_sees_gets_no_reproducer(self):
        folder = self.saved("jetstream/disk/erased", "nats-server")
        self.assertFalse((folder / "reproduce.sh").exists())
        self.assertIn("\n    atrest replay js-33 --server ", (folder / "REPORT.md").read_text())
        self.assertIn("cannot check", self.reproduce(UNKNOWN, folder, script="steps.sh"))

    def test_a_reduced_report_has_its_title_its_payload_and_its_store(self):
        self.write("bug.json", json.dumps({
            "title": "Old orders are delivered", "requirement": ["D-12"], "suite": "conformance",
            "level": "SHOULD", "needs": ["file"], "keys": {"K": "a key for this test"},
            "steps": [{"start": {}},
                      {"publish": {"channel": "orders",
                                   "payloads": ["a", "b", "c", "\x01 is its version", "d"]}},
                      {"stop": {}}, {"start": {"key_option": "K"}},
                      {"read": {"channel": "orders", "from": "first"}}],
            "expect": "model"}))
        target = ("--target", "reference", "--root", ROOT)
        self.ended(0, "minimise", "bug.json", *target, "--out", "small.json", cwd=self.folder)
        reports = {}
        for name in ("bug", "small"):
            self.ended(1, "replay", f"{name}.json", "--exit-code", *target, "--keep", name,
                       cwd=self.folder)
            self.assertTrue(list((self.folder / name / name / "store").glob("*/msgs.1.dat")))
            reports[name] = (self.folder / name / name / "REPORT.md").read_text()
            self.assertIn("Old orders are delivered", reports[name].splitlines()[0])
        self.assertIn(r'message 4 of orders, from step 2: "\x01 is its version"', reports["bug"])
        self.assertRegex(reports["small"], r'publish .*: "\\x01')

    def test_ciphertext_with_a_new_nonce_is_the_same_failure(self):
        folder = self.saved("crypto/tampering/detect_off", "reference")
        self.reproduce(REPRODUCED, folder, REFERENCE)

    def test_a_step_that_cannot_be_scripted_is_named_and_another_report_is_suggested(self):
        if server_series() >= (2, 15):
            self.skipTest("from 2.15 on, a restore writes no plaintext, so that step does not fail")
        _, document = self.report("run", "jetstream/backup/restore", "jetstream/disk/reload",
                                  "--target", "nats-server", "--keep", self.folder / "run")
        self.assertIn("/disk/reload/REPORT.md", json.dumps(document))
        self.assertRegex((self.folder / "run/jetstream/backup/restore" / "REPORT.md").read_text(),
                         r"cannot perform .*step 7 \(restore ORDERS.* by hand")

    def test_a_scenario_that_passes_has_no_report(self):
        self.assertFalse((self.saved(ROUND_TRIP, "inproc") / "REPORT.md").exists())

    def test_tampering_that_fuzz_finds_is_reproduced_from_the_changed_store(self):
        path = self.folder / "fuzz.json"
        self.ended(0, "fuzz", "--target", "reference", "--property", "property/tamper/replay",
                   "--cases", 1, "--keep", self.folder / "kept", "--shrink-time", 600,
                   "--json-file", path)
        [report] = [pathlib.Path(one["report"]) for one in json.loads(path.read_text())["failures"]
                    if one["requirement"] == "H-replay"]
        self.assertIn("a copy of `start-store/`", report.read_text())
        self.reproduce(REPRODUCED, report.parent, REFERENCE)

    def test_an_adapter_that_stores_plaintext_is_told_from_one_that_encrypts(self):
        adapter = f"{sys.executable} -B {ROOT}/adapters/python/adapter.py"
        careless = self.write("careless.sh",
                              f"sed -u 's/\"encrypt\":true/\"encrypt\":false/' | {adapter}\n")
        folder = self.saved(ROUND_TRIP, f"stdio:PASSWORD=hunter2 sh {careless}",
                            "--markdown", self.folder / "summary")
        for path in (folder / "REPORT.md", folder / "reproduce.sh", self.folder / "summary"):
            self.assertNotIn("hunter2", path.read_text())
        self.assertIn("command is missing", self.reproduce(UNKNOWN, folder))
        self.reproduce(REPRODUCED, folder, f"sh {careless}")
        self.assertIn("\nnote_leaks ", (folder / "reproduce.sh").read_text())
        self.reproduce(NOT_REPRODUCED, folder, adapter)

    def test_the_texts_of_a_scenario_stay_text(self):
        text = "$(touch made) `touch made` '\" <b>\\"
        root = self.folder / "root"
        (root / "scenarios").mkdir(parents=True)
        for path in (ROOT / "scenarios").glob("*.json"):
            shutil.copy(path, root / "scenarios")
        for name in ("harness", "fixtures", "docs"):
            (root / name).symlink_to(ROOT / name)
        (root / "scenarios/own").mkdir()
        self.write("root/scenarios/own/texts.json", json.dumps({
            "title": text, "requirement": ["J-acked-stored"], "suite": "conformance",
            "level": "MUST", "needs": ["file", "jetstream"], "keys": {"K": f"key {text}"},
            "steps": [{"start": {"key_option": "K"}}, {"make_stream": {"stream": "S"}},
                      {"publish": {"channel": "S",
                                   "payloads": [text, "\0long" * 2000, "@a", "", "\0\n\u00e9\0"]}},
                      {"read": {"channel": "S", "from": "first"}, "as": "all"}],
            "expect": [{"step": "all", "receives": []}]}))
        folder = self.saved("own/texts", "nats-server", "--root", root)
        self.assertIn(text, self.reproduce(REPRODUCED, folder))
        self.assertEqual(list(self.folder.glob("made")), [])
        self.assertIn(r"\<b\>", (folder / "REPORT.md").read_text().splitlines()[0])


if __name__ == "__main__":
    unittest.main()
