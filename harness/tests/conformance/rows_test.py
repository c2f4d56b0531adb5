#!/usr/bin/env python3
"""Rows by their names, and programs in the place of targets: rows_test.py ATREST SERVER."""
import json
import os
import pty
import re
import subprocess
import sys
import unittest

from support import program
from support.jetstream_client import SERVER as NATS_SERVER

REFERENCE = os.path.abspath(sys.argv.pop(1))
ROWS = ("payloads plaintext-store cipher-switch wrong-key key-rotation raft-logs crashes tampering "
        "logs other").split()
JOURNAL = f"stdio:{sys.executable} -BS adapters/testing/journal_store.py "
SCENARIO = "crypto/round_trip/aes_restart"


def text_of(row, report):
    return next(one["text"] for one in report["scorecard"]["rows"] if one["id"] == row)


class RowsTest(program.ProgramTest):
    def listed(self, *words):
        return {one["id"] for one in json.loads(self.ended(0, "list", "--json", *words).stdout)}

    def test_a_row_holds_only_if_it_ran_whole(self):
        code, report = self.report("run", "cipher-switch", "--target", "inproc", "--depth", 1)
        self.assertEqual((code, text_of("cipher-switch", report)), (0, "holds"))
        self.assertEqual({one["row"] for one in report["scenarios"]}, {"cipher-switch"})
        self.assertFalse(report["scorecard"]["complete"])
        _, report = self.report("run", "cipher-switch", "--target", "inproc", "--quick")
        self.assertEqual(text_of("cipher-switch", report), "holds so far")

    def test_a_partial_run_does_not_hold_without_a_listed_failure(self):
        listed = "crypto/cipher_switch/chacha_to_aes"
        known = self.write("known.txt", f"# See README.md\n{listed} # it has failed\n")
        job = ("run", "--target", "inproc", "--known-failures", known)
        results = self.folder / "results.json"
        code, report = self.report(*job, "crypto/cipher_switch/back_and_forth",
                                   "--results", results)
        self.assertEqual((code, text_of("cipher-switch", report)), (0, "partly tested"))
        self.assertIn(f"no result for {listed}", str(report["scorecard"]["rows"]))
        self.assertEqual(text_of("cipher-switch", self.report("judge", results)[1]),
                         "partly tested")
        _, report = self.report(*job, "cipher-switch", "--quick", "--depth", 0)
        self.assertIn(listed, [one["id"] for one in report["scenarios"]])

    def test_the_row_of_an_adapter_has_its_variants(self):
        code, report = self.report("run", "key-rotation", "--target", JOURNAL, "--depth", 1)
        self.assertEqual((code, text_of("key-rotation", report)), (0, "holds"))
        self.assertIn("crypto/key_rotation/new_key_alone+kill",
                      [one["id"] for one in report["scenarios"]])

    def test_the_rows_cover_the_suite_and_a_folder_keeps_its_meaning(self):
        self.assertEqual(self.listed(*ROWS), self.listed())
        self.assertEqual(self.listed("cluster"), self.listed("cluster/*"))
        self.assertIn("jetstream/cluster/restart", self.listed("raft-logs"))

    def test_a_mistyped_name_suggests_the_nearest(self):
        for command in (["run", "--target", "inproc"], ["list"], ["fuzz", "--target", "inproc"],
                        ["compare", "inproc", "inproc"]):
            self.assertIn('did you mean "wrong-key"?', self.ended(3, *command, "Wrong_key").stderr)

    def test_a_terminal_gets_the_rows_with_their_counts(self):
        screen, terminal = pty.openpty()
        with (self.folder / "shown").open("w") as shown, subprocess.Popen(
                ["cat"], stdin=screen, stdout=shown, stderr=subprocess.DEVNULL):
            os.close(screen)
            with open(terminal, "w") as out:
                subprocess.run([program.ATREST, "list"], stdout=out, check=True, cwd=program.ROOT,
                               timeout=program.TIMEOUT_S)
        text = (self.folder / "shown").read_text()
        self.assertLessEqual(len(text.splitlines()), 24)
        counts = dict(re.findall(r"(?m)^  (\S+) +(\d+)  ", text))
        self.assertEqual(list(counts), ROWS)
        self.assertEqual(int(counts["wrong-key"]), len(self.listed("wrong-key")))

    def test_a_pipe_gets_the_rows_and_then_every_scenario(self):
        head, _, scenarios = self.ended(0, "list").stdout.partition("\nScenarios:\n")
        self.assertEqual(re.findall(r"(?m)^  (\S+) +\d+  ", head), ROWS)
        self.assertEqual(scenarios, self.ended(0, "list", "*").stdout)

    def test_fuzz_and_compare_find_a_fault_only_in_its_row(self):
        for command in (["fuzz", "--target"], ["compare", "--shrink-runs", 0, "inproc"]):
            for code, row in ((1, "wrong-key"), (0, "cipher-switch")):
                self.ended(code, *command, "canary:wrong-key-loss", row, "--cases", 20)

    def test_fuzz_lists_the_properties_of_a_row(self):
        enabling, switch = (set(re.findall(r"`(property/.*?)`",
                                           self.ended(0, "fuzz", row, "--list").stdout))
                            for row in ("plaintext-store", "cipher-switch"))
        self.assertIn("property/rows/jetstream/enabling", enabling)
        self.assertIn("property/rows/state/cipher_switch", switch)
        self.assertEqual(enabling & switch, set())

    def test_a_wrong_key_on_nodes_is_in_both_of_its_rows(self):
        for row in ("wrong-key", "raft-logs"):
            self.assertIn("cluster/nodes/keys/wrong_on_all", self.listed(row))

    def test_skipped_evidence_shows_side_by_side(self):
        text = self.ended(0, "run", "cluster/nodes/keys/restarted_node", SCENARIO,
                          "cluster/snapshot/catch_up", "--target", "sim", "--target",
                          "inproc").stdout
        self.assertRegex(text, r"Cluster Raft logs .*\(partly tested\) +1/1 +1  not .* +- +2\n")
        self.assertIn("no evidence that a node catches up from a snapshot", text)

    def test_fuzz_rotates_the_key_of_an_adapter(self):
        for code, fault in ((0, ""), (1, "rotation-drops")):
            self.ended(code, "fuzz", "key-rotation", "--target", JOURNAL + fault, "--cases", 4)

    def test_the_cases_for_raft_logs_are_clusters(self):
        self.ended(0, "fuzz", "raft-logs", "--target", "reference", "--cases", 3, "--write-cases",
                   self.folder)
        self.assertEqual([json.loads(path.read_text())["cluster"]["nodes"]
                          for path in self.folder.iterdir()], [3, 3, 3])
        self.ended(0, "fuzz", "raft-logs", "--target", "sim", "--cases", 3)
        self.ended(3, "fuzz", "raft-logs", "--target", "inproc")


class ProgramsTest(program.ProgramTest):
    def setUp(self):
        super().setUp()
        self.stranger = self.write("stranger", f"""#!/bin/sh
case "$*" in *--seed*) echo "flag provided but not defined: -seed"; exit 2;; esac
exec {REFERENCE} "$@"
""", is_program=True)

    @unittest.skipUnless(NATS_SERVER, "there is no nats-server")
    def test_a_sample_shows_the_known_defects_of_its_category(self):
        _, report = self.report("run", "wrong-key", "--quick", "--depth", 0,
                                "--server", NATS_SERVER)
        [row] = [one for one in report["scorecard"]["rows"] if one["id"] == "wrong-key"]
        self.assertIn("js-19", row["defects"])

    def test_a_program_is_a_target(self):
        self.assertIn("(1 equal)", self.ended(0, "compare", "reference", self.stranger,
                                              "--cases", 1, "--steps", 8).stdout)
        self.ended(0, "run", SCENARIO, "--target", self.stranger)
        self.ended(0, "fuzz", "cipher-switch", "--target", self.stranger, "--cases", 1)

    def test_the_reference_runs_beside_a_program(self):
        for words in (["--target"], ["--server"],
                      ["--target", "nats-streaming-server", "--server"]):
            code, report = self.report("run", SCENARIO, "--target", "reference", *words,
                                       self.stranger)
            self.assertEqual((code, len(report["targets"])), (0, 2), words)
        _, report = self.report("run", SCENARIO, "--target", "reference", "--server", REFERENCE)
        self.assertNotIn("targets", report)
        self.assertIn("not a build of atrest-server", self.ended(
            64, "fuzz", "--target", "reference", "--server", self.stranger).stderr)

    def test_an_executable_target_file_is_still_one(self):
        file = self.write("target", '{"extends": "reference", "name": "mine"}', is_program=True)
        self.ended(0, "run", SCENARIO, "--target", file)

    @unittest.skipUnless(NATS_SERVER, "there is no nats-server")
    def test_the_wrong_kind_is_refused_in_both_directions(self):
        for target, server, cause in (("nats-server", REFERENCE, "it is NATS Streaming"),
                                      ("nats-streaming-server", NATS_SERVER, "it is nats-server")):
            for verb in ("run", "fuzz", "smoke", "crash", "bench"):
                self.assertIn(cause, self.ended(64, verb, "--target", target, "--server",
                                                server).stderr)
        self.ended(64, "compare", "reference", NATS_SERVER)

    def test_compare_advises_only_its_own_options(self):
        for words in (["/bin/true"], ["nats-streaming-server", "--server-b", "/nonexistent"],
                      ["nats-server", "--server-b", REFERENCE], [""]):
            done = program.atrest("compare", "reference", *words)
            self.assertIn(done.returncode, (64, 70))
            self.assertLessEqual(set(re.findall(r"--[\w-]+", done.stderr)), {"--server-b"}, words)


if __name__ == "__main__":
    unittest.main()
