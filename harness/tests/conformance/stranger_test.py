#!/usr/bin/env python3
"""The reference passes when it is judged like any other program: stranger_test.py ATREST SERVER."""
import json
import os
import shlex
import sys
import unittest

from support.program import ProgramTest, shell

SERVER = os.path.abspath(sys.argv.pop(1))
SAMPLE = ("cluster/raft_log", "crypto/plaintext_store/detected_and_returned",
          "crypto/cipher_switch/aes_to_chacha", "crypto/wrong_key/aes_not_delivered",
          "cluster/nodes/keys/raft_log_sealed")
CODE_BYTE = ("--property", "property/tamper/code_byte", "--seed", 1, "--cases", 3, "--steps", 8)
KEY_IN_FILE = ("--property", "property/everything", "--seed", 47, "--cases", 1)
CAPITALS = ("--property", "property/everything", "--seed", 7063, "--cases", 1)
FORGED = ("--property", "property/tamper/sequence", "--seed", 11056, "--cases", 1, "--steps", 20)
MISSING_FILE = ("--property", "property/tamper/cut_tail", "--seed", 77, "--cases", 1)


class StrangerTest(ProgramTest):
    def server_with(self, options):
        return self.write("server", f'#!/bin/sh\nexec {shlex.quote(SERVER)} "$@" {options}\n', True)

    def verdicts(self, *arguments):
        code, report = self.report("run", "--ci", *arguments)
        return code, [scenario["verdict"] for scenario in report["scenarios"]]

    def fuzz(self, code, *arguments):
        """Returns the report, after checking that the summary agrees with the exit code."""
        path = self.folder / "fuzz.json"
        log = self.ended(code, "fuzz", *arguments, "--json-file", path).stdout
        self.assertEqual("\nfailed" in log, code != 0, log)
        self.assertRegex(log.splitlines()[-1],
                         f"^FAILED, exit {code}: [1-9]" if code else "^passed, exit 0: 0 ")
        return json.loads(path.read_text())

    def test_a_sample_of_the_suite_passes(self):
        # The finding is the known defect stan-21, in cluster/raft_log/key_with_encrypt_false.
        self.assertEqual(self.verdicts("--server", SERVER, "--jobs", 4, *SAMPLE),
                         (0, ["pass"] * 3 + ["finding"] + ["pass"] * 7))

    def test_the_target_reference_runs_a_raft_scenario(self):
        self.assertEqual(self.verdicts("--target", "reference", "cluster/raft_log/sealed_aes"),
                         (0, ["pass"]))

    def test_the_messages_of_a_node_do_not_stand_in_for_its_raft_log(self):
        server = self.server_with(f"-cluster_log_path {shlex.quote(str(self.folder))}/raft$$")
        _, report = self.report("run", "--server", server, "cluster/raft_log/clear_while_off")
        self.assertEqual(report["scenarios"][0]["verdict"], "differs")

    def test_a_sample_of_strict_fuzzing_passes(self):
        for cases in (CODE_BYTE, KEY_IN_FILE, CAPITALS, ("--cases", 30, "--steps", 10)):
            self.assertEqual(self.fuzz(0, "--server", SERVER, "--strict", *cases)["undecided"], 0)

    def test_a_message_skipped_behind_a_forged_sequence_is_on_record(self):
        report = self.fuzz(0, "--server", SERVER, "--strict", *FORGED)
        self.assertIn("stan-12", [defect["id"] for defect in report["known_defects"]])
        self.assertEqual({each["oracle"] for each in report["failures"]}, {"ideal"})

    def test_a_step_that_cannot_apply_is_no_failure(self):
        for baseline in ((), ("--baseline", SERVER)):
            report = self.fuzz(0, "--server", SERVER, *baseline, "--strict", *MISSING_FILE)
            self.assertEqual(report["cut_short"], 1)

    def test_the_known_defects_of_the_reference_are_not_new(self):
        report = self.fuzz(0, "--target", "reference", "--strict", *CODE_BYTE)
        self.assertIn("stan-11", [defect["id"] for defect in report["known_defects"]])

    def test_a_difference_after_a_start_by_file_is_found_and_replayed(self):
        target = ("--server", self.server_with("-max_msgs 1"))
        report = self.fuzz(1, *target, "--strict", "--property", "property/crypto/config_file",
                           "--cases", 1, "--keep", self.folder / "kept", "--shrink-time", 0)
        (failure,) = [each for each in report["failures"] if each["oracle"] == "reference"]
        self.assertNotIn("refused", failure["message"])
        replayed = shell(failure["replay"])
        self.assertEqual(replayed.returncode, 1, replayed.stdout)
        self.assertIn("K-same-answers", replayed.stdout)

    def test_the_summary_counts_a_finding_only_if_the_exit_code_does(self):
        cases = ("--target", "inproc", *CODE_BYTE)
        self.fuzz(0, *cases)
        self.fuzz(1, *cases, "--known-failures", "none")


if __name__ == "__main__":
    unittest.main()
