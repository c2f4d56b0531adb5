#!/usr/bin/env python3
"""The installed nats-server judges the store tools.

Usage: crosscheck_test.py ATREST ATREST-CROSSCHECK ATREST-SERVER

This is a small part with fixed seeds. `ci/run.py crosscheck` runs many histories on many releases.
"""
import json
import os
import shutil
import subprocess
import sys
import unittest

from support.jetstream_client import SERVER, server_series
from support.program import ATREST, ROOT, TIMEOUT_S, ProgramTest
from support.server_process import FAST_FOLDER

CROSSCHECK = os.path.abspath(sys.argv.pop(1))
REFERENCE = os.path.abspath(sys.argv.pop(1))
AUDIT_ONLY = ("--verbs", "audit", "--steps", 16, "--shrink", 0)
ACCIDENTS = ("--ending", "accidents", "--verbs", "merge", "--steps", 8, "--shrink", 0)
# If a write takes more than 100 ms, even an orderly stop of nats-server 2.9 can leave a consumer's
# file empty, and the next start panics. A container's /dev/shm may be too small for the stores.
IN_MEMORY = os.access(FAST_FOLDER, os.W_OK) and shutil.disk_usage(FAST_FOLDER).free >= 1 << 30
ENVIRONMENT = {**os.environ, "TMPDIR": str(FAST_FOLDER)} if IN_MEMORY else None


class CrosscheckTest(ProgramTest):
    def crosscheck(self, code, tool, *arguments):
        report = self.folder / "report.json"
        command = [CROSSCHECK, "--atrest", tool, "--server", SERVER, "--json", report, "--jobs", 3,
                   "--out", self.folder / "saved", *arguments]
        done = subprocess.run(list(map(str, command)), cwd=ROOT, capture_output=True, text=True,
                              env=ENVIRONMENT, timeout=TIMEOUT_S, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return json.loads(report.read_text())

    def test_the_tools_agree_with_the_server(self):
        report = self.crosscheck(0, ATREST, "--single", 7, "--seed", 3, "--steps", 40,
                                 "--shrink", 0)
        self.assertEqual(report["commands"].keys() - {"merge"},
                         {"inspect", "export", "reseal", "rescue", "rehearse", "restore",
                          "export-backup", "audit"})
        for fact in ("killed", "damaged", "full"):
            self.assertGreater(report["stores"]["total"][fact], 0)

    def test_the_audit_agrees_with_the_search_for_payloads(self):
        # The reference server stands in for NATS Streaming, which Debian does not package.
        audits = self.crosscheck(0, ATREST, *AUDIT_ONLY, "--seed", 5, "--single", 3, "--stan", 2,
                                 "--stan-server", REFERENCE, "--clusters", 1)["audits"]
        for case, code in (("one key, intact", 0), ("one key, key withheld", 2),
                           ("one key, key retired", 1), ("never encrypted, key withheld", 1),
                           ("just encrypted", 1), ("just encrypted, resealed", 0),
                           ("just rotated", 1), ("just rotated, resealed", 0)):
            self.assertIn(f"exit_{code}", audits[case], case)

    def test_an_audit_with_a_fixed_answer_is_caught(self):
        # Unlike JetStream's, the histories of these seeds do not depend on the installed release.
        encrypted, plaintext = 5, 6
        for code, seed, kind, reason in (
                (0, plaintext, "false_safe", ".dat holds a published payload"),
                (0, encrypted, "false_safe", "without a key"),
                (1, plaintext, "false_alarm", "resealed"),
                (2, encrypted, "false_alarm", "one key, intact")):
            with self.subTest(code=code, seed=seed):
                script = f'#!/bin/sh\n[ "$1" = audit ] && exit {code}\nexec "{ATREST}" "$@"\n'
                report = self.crosscheck(1, self.write("fixed-answer", script, True), *AUDIT_ONLY,
                                         "--stan-server", REFERENCE, "--stan", 1, "--seed", seed)
                (found,) = report["trials"][0]["examination"]["disagreements"]
                self.assertEqual(found["kind"], kind)
                self.assertIn(reason, found["what"])

    def test_a_copy_that_is_ahead_of_its_origin_must_be_reported(self):
        trial = ("--single", 1, "--seed", 1, "--steps", 8, "--ending", "copy-ahead",
                 "--verbs", "inspect", "--shrink", 0)
        self.crosscheck(0, ATREST, *trial)
        careless = self.write("calls-all-safe", f'#!/bin/sh\n"{ATREST}" "$@"\nexit 0\n', True)
        self.assertEqual(self.crosscheck(1, careless, *trial)["failures"],
                         ["false_safe on 1 store"])

    def test_a_copy_of_emptied_streams_goes_on_working(self):
        trial = ("--single", 1, "--seed", 1, "--steps", 8, "--ending", "emptied-streams",
                 "--shrink", 0, "--verbs")
        self.crosscheck(0, ATREST, *trial, "reseal", "rescue", "restore")
        if server_series() == (2, 9):
            script = f'#!/bin/bash\nexec "{ATREST}" "${{@/#2.9.*/2.10}}"\n'
            report = self.crosscheck(1, self.write("for-2.10", script, True), *trial, "reseal")
            (found,) = report["trials"][0]["examination"]["disagreements"]
            self.assertEqual(found["kind"], "false_safe")

    def test_a_merge_must_have_the_messages_of_both_copies(self):
        trial = ("--single", 2, "--seed", 1, "--steps", 8, "--ending", "older-copy",
                 "--verbs", "merge", "--shrink", 0)
        self.crosscheck(0, ATREST, *trial)
        script = f'#!/bin/bash\nexec "{ATREST}" "${{@/%\\/store//older}}"\n'
        report = self.crosscheck(1, self.write("reads-the-older-copy", script, True), *trial)
        self.assertIn("false_safe on 2 stores", report["failures"])

    def test_a_recovery_gives_an_application_its_data_and_harms_no_other_stream(self):
        self.crosscheck(0, ATREST, *ACCIDENTS, "--single", 2, "--seed", 1)

    def faults_of_recovery(self, rewrite):
        """Runs a program whose arguments pass through `rewrite`, and that always exits with 0."""
        script = (f'#!/bin/bash\nfor word; do\ncase "$last $word" in\n{rewrite}\n'
                  f'*) words+=("$word") ;;\nesac\nlast=$word\ndone\n'
                  f'"{ATREST}" "${{words[@]}}"\nexit 0\n')
        report = self.crosscheck(1, self.write("careless", script, True), *ACCIDENTS,
                                 "--single", 1, "--seed", 2)
        found = report["trials"][0]["examination"]["disagreements"]
        return {each["kind"]: each["what"] for each in found}

    def test_a_recovery_that_brings_nothing_back_is_caught(self):
        faults = self.faults_of_recovery('*--keep-older-in* | *--removal* | *" --undelete") ;;')
        self.assertIn("unannounced", faults["false_safe"])
        for fault in ("a client cannot get $KV.", "a client cannot get $O.",
                      "ACCIDENT_FULL: it lacks",
                      "--undelete: STRICT/ACCIDENT_FRESH: no client gets"):
            self.assertIn(fault, faults["wrong_message"])
        self.assertIn("max_bytes_required",
                      (self.folder / "saved/single-2/server.conf").read_text())

    def test_a_recovery_that_changes_healthy_streams_is_caught(self):
        faults = self.faults_of_recovery(
            '"--keep-older-in ACCIDENT_0") words+=(DRAINED_QUEUE --keep-older-in KV_HEALTHY) ;;')
        self.assertIn("DRAINED_QUEUE: the consumer first repeats", faults["wrong_message"])
        self.assertIn("KV_HEALTHY: ", faults["wrong_message"])

    def test_a_planted_fault_is_found_shrunk_and_replayed(self):
        faulty = self.write("drops-a-message", f'#!/bin/sh\n"{ATREST}" "$@" | sed 1d\n', True)
        report = self.crosscheck(1, faulty, "--single", 1, "--seed", 4, "--steps", 16,
                                 "--verbs", "export", "--shrink", 15)
        self.assertEqual(report["failures"], ["false_safe on 1 store"])
        minimal = self.folder / "saved/minimal-export-false_safe"
        original, shrunk = (json.loads((folder / "scenario.json").read_text())["steps"]
                            for folder in (self.folder / "saved/single-4", minimal))
        self.assertLess(len(shrunk), len(original))
        replay = ("--replay", minimal, "--verbs", "export", "--shrink", 0)
        self.assertEqual(self.crosscheck(1, faulty, *replay)["failures"], report["failures"])
        self.crosscheck(0, ATREST, *replay)


if __name__ == "__main__":
    unittest.main()
