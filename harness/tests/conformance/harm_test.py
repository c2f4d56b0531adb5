#!/usr/bin/env python3
"""The rows of NATS Streaming fail for harm, and only for harm: harm_test.py ATREST [TEST...]."""
import concurrent.futures
import json
import pathlib
import shlex
import tempfile
import unittest

from support.program import ATREST, ProgramTest, atrest

REFERENCE = shlex.quote(str(pathlib.Path(ATREST).with_name("atrest-server")))
BARRIER = "cluster/nodes/wrong_key/last_is_a_barrier"
# Each fault has the row that it must fail, and a scenario that shows it.
FAULTS = [
    ("nodes/other-cipher-skipped", "cipher-switch", "cluster/state/cipher_switch"),
    ("nodes/plaintext-skipped", "plaintext-store", "cluster/state/enabling"),
    ("raftlog/plain-refused", "plaintext-store", "cluster/state/enabling"),
    ("nodes/unreadable-erased", "wrong-key", "cluster/state/wrong_key"),
    ("nodes/unreadable-erased", "cluster", "cluster/state/damaged_entry"),
    ("nodes/erased-without-key", "wrong-key", "cluster/state/missing_key"),
    ("nodes/wrong-key-accepted", "wrong-key", "cluster/state/wrong_key_on_one"),
    ("nodes/deletion-not-replicated", "cluster", "cluster/state/deleted_channel"),
    ("nodes/pending-not-restored", "cluster", "cluster/snapshot/catch_up"),
    ("catchup/stored-in-clear", "plaintext-store", "cluster/snapshot/enabling"),
    ("catchup/sealed-again", "cluster", "cluster/snapshot/own_key"),
    ("snapshot/padding-not-cleared --cluster_snapshot_entries 1", "cluster",
     "cluster/snapshot/catch_up"),
]
# Each correct server has its options, and a scenario in which it differs from 0.25.6.
CORRECT = [
    ("--fault variant/node-refuses-wrong-key", BARRIER),
    ("--fault variant/node-refuses-missing-key", "cluster/nodes/encryption_off/durable"),
    ("--fault variant/node-converts-log", "cluster/nodes/plain_before/whole_cluster"),
    ("--fault variant/refuses-other-key", "crypto/durable/place_is_kept"),
    ("--fault variant/skips-unreadable", "crypto/plaintext_store/code_01_length_60"),
]


def row_of(report, name):
    return next(row for row in report["scorecard"]["rows"] if row["id"] == name)


class ServerTest(ProgramTest):
    def run_on(self, options, *arguments, before=":"):
        """Runs the reference with these options, as if it were somebody's build of 0.25.6."""
        folder = pathlib.Path(tempfile.mkdtemp(dir=self.folder))
        server = self.write(f"{folder.name}/server", f"""#!/bin/bash
for a; do [ "$previous" = -dir ] && store=$a; previous=$a; done
{before}
exec {REFERENCE} {options} "$@"
""", is_program=True)
        done = atrest("run", "--target", "nats-streaming-server", "--server", server, *arguments,
                      "--json-file", folder / "run.json", timeout=1500)
        return done.returncode, json.loads((folder / "run.json").read_text()), done.stdout

    def for_each(self, cases, check):
        """A cluster mostly waits for its elections, so several run at once."""
        with concurrent.futures.ThreadPoolExecutor(3) as pool:
            for case, future in [(case, pool.submit(check, *case)) for case in cases]:
                with self.subTest(case):
                    future.result()

    def check_fault(self, fault, row, scenario):
        code, report, text = self.run_on("--fault " + fault, scenario, "--no-recording")
        self.assertEqual((code, row_of(report, row)["result"]), (1, "fails"), text)


class HarmTest(ServerTest):
    def test_one_fault_of_each_row_fails_it(self):
        self.for_each({fault[1]: fault for fault in reversed(FAULTS)}.values(), self.check_fault)

    def test_each_correct_server_passes_with_a_notice(self):
        def check(options, scenario):
            code, report, text = self.run_on(options, "--ci", scenario)
            self.assertEqual((code, report["scenarios"][0]["rule"]), (0, "harmless"), text)
            self.assertNotIn("FAILS", text)
            self.assertIn("differs from NATS Streaming 0.25.6 in 1 scenario", text)
        self.for_each(CORRECT, check)

    def test_a_server_that_takes_snapshots_early_passes(self):
        code, _, text = self.run_on("--cluster_snapshot_entries 1", "--ci", BARRIER,
                                    "cluster/nodes/encryption_off/one_node_durable")
        self.assertEqual(code, 0, text)

    def test_imitation_is_still_tested_on_request(self):
        self.assertEqual(self.run_on(*CORRECT[3], "--suite", "compatibility", "--strict")[0], 1)

    def test_a_harmless_difference_hides_no_later_loss(self):
        code, report, text = self.run_on(*CORRECT[3], "--ci", before=(
            '[[ $NATS_STREAMING_ENCRYPTION_KEY = *other* ]] && truncate -s4 "$store/foo/subs.dat"'))
        self.assertEqual((code, row_of(report, "wrong-key")["result"]), (1, "fails"), text)
        self.assertIn("has lost its position", text)

    def test_a_refusal_without_a_reason_is_not_harmless(self):
        code, report, text = self.run_on("", "--ci", "crypto/cipher_switch/seven_restarts",
                                         before='[[ $* = *CHACHA* ]] && exit 1')
        self.assertEqual((code, row_of(report, "cipher-switch")["result"]), (1, "fails"), text)

    def test_expected_harm_counts_as_its_defect(self):
        code, report, _ = self.run_on("", "crypto/encryption_off/aes_raw")
        row = row_of(report, "wrong-key")
        self.assertEqual((code, row["counts"]["passed"], row["defects"]), (0, 0, ["stan-13"]))

    def test_a_node_that_loses_the_race_to_bootstrap_is_not_blamed(self):
        code, _, text = self.run_on("", "cluster/nodes/keys/by_option", before=f"""
if [[ $store = */c/store ]] && mkdir {self.folder}/raced 2>/dev/null; then
  echo "[1] 2027/01/01 00:00:00.000000 [FTL] STREAM: Failed to start:" \\
    "bootstrap only works on new clusters" >&2
  exit 1
fi""")
        self.assertEqual((code, (self.folder / "raced").exists()), (0, True), text)


class LongTest(ServerTest):
    def test_each_fault_fails_its_row(self):
        self.for_each(FAULTS, self.check_fault)

    def test_each_correct_server_passes_the_four_rows(self):
        for options, _ in CORRECT:
            with self.subTest(options):
                code, _, text = self.run_on(options, "--ci", "plaintext-store", "cipher-switch",
                                            "wrong-key", "raft-logs")
                self.assertEqual(code, 0, text)


if __name__ == "__main__":
    unittest.main()
