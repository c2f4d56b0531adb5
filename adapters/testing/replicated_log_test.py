"""A replicated log with its own format is judged in all four families through an adapter.

Usage: replicated_log_test.py ATREST [TEST...]
"""
import sys
import unittest

import runs

ATREST = sys.argv[1]
TARGET = f"stdio:{sys.executable} -S adapters/testing/replicated_log.py "
RESTARTED_NODE = "cluster/nodes/keys/restarted_node"
# Each fault has its row and a scenario that shows it.
FAULTS = {
    "stays-plaintext": ("plaintext-store", "crypto/plaintext_store/detected_and_returned"),
    "forgets-chacha": ("cipher-switch", "crypto/cipher_switch/chacha_to_aes"),
    "ignores-key": ("wrong-key", "crypto/wrong_key/aes_not_delivered"),
    "plain-catch-up": ("cluster", RESTARTED_NODE),
    "no-replay": ("cluster", RESTARTED_NODE),
}


def run(fault, *arguments):
    return runs.reported(ATREST, "run", "--target", TARGET + fault, "--jobs", "2", *arguments)


class ReplicatedLog(unittest.TestCase):
    def test_the_four_families_hold_but_for_a_snapshot(self):
        done = run("", *(scenario for _, scenario in FAULTS.values()), "cluster/nodes/keys",
                   "cluster/nodes/kill/leader", "cluster/nodes/kill/all",
                   "cluster/nodes/wrong_key/two_of_three", "crypto/nonce/behind_a_read",
                   *runs.evidence_of(*(row for row, _ in FAULTS.values())))
        self.assertEqual((done.code, done.broken), (0, set()), done.output)
        self.assertEqual({row for row, _ in FAULTS.values() if done.rows[row] != "holds"},
                         {"cluster"})
        self.assertRegex(done.output, "Cluster Raft logs: There is no evidence .* from a snapshot")
        self.assertEqual(done.scenarios["cluster/nodes/keys/raft_log_sealed"]["verdict"], "pass")

    def test_it_survives_crashes(self):
        done = runs.call(ATREST, "run", "--ci", "--target", TARGET, "crash/stan/publish")
        self.assertEqual(done.returncode, 0, done.stdout)

    def test_each_fault_fails_the_run_and_its_row(self):
        for fault, (row, scenario) in FAULTS.items():
            with self.subTest(fault):
                done = run(fault, scenario)
                self.assertEqual((done.code, done.rows[row]), (1, "fails"), done.output)

    def test_known_plaintext_shows_a_reused_nonce(self):
        done = run("fixed-nonce", "crypto/nonce/behind_a_read")
        self.assertEqual((done.broken, done.rows["payloads"]), ({"H-nonce-reuse"}, "fails"))

    def test_refusing_one_cipher_is_allowed(self):
        done = run("only-chacha", "crypto/round_trip/aes_restart", RESTARTED_NODE,
                   "crypto/cipher_switch/chacha_to_aes")
        self.assertEqual([one["verdict"] for one in done.scenarios.values()],
                         ["pass", "pass", *["skipped"] * 4, "pass"], done.output)

    def test_smoke_accepts_it(self):
        done = runs.call(ATREST, "smoke", "--target", TARGET, "--answer-ms", "30000")
        self.assertEqual(done.returncode, 0, done.stdout)
        self.assertIn("ok     three nodes agree on a leader", done.stdout)


class ClusterEvidence(unittest.TestCase):
    SHORT = "crypto/any_format/short_payloads"

    def run_on(self, store, *arguments):
        target = TARGET.replace("replicated_log", "snapshot_log") + store
        return runs.reported(ATREST, "run", "--target", target, "--jobs", "2", *arguments)

    def test_a_fault_of_the_cluster_fails_only_the_variant_and_counts_in_its_row(self):
        for store, name in (("PlainSnapshot", self.SHORT), ("RefusesSnapshot", self.SHORT),
                            ("SecondNodeForgets", self.SHORT),
                            ("PlainLargeReplicas", "crypto/any_format/large_payloads"),
                            ("SnapshotWithoutKey", "crypto/ciphertexts/two_keys"),
                            ("LockedByWrongKey", "crypto/wrong_key/own_wrong_then_right")):
            with self.subTest(store):
                done = self.run_on(store, name)
                verdicts = [done.scenarios[name + marks]["verdict"] for marks in ("", "+cluster")]
                self.assertEqual((done.code, verdicts, done.rows["cluster"]),
                                 (1, ["pass", "fail"], "fails"), done.output)

    def test_a_correct_store_passes_each_kind_and_its_snapshot_is_seen(self):
        kinds = ("", ".log", ".empty", ".rolling", ".whole")
        done = self.run_on("Correct", *(f"crypto/round_trip/aes_restart+cluster{k}" for k in kinds))
        self.assertEqual([one["verdict"] for one in done.scenarios.values()], ["pass"] * len(kinds))
        self.assertNotIn("No snapshot was seen", done.output)

    def test_a_cluster_may_refuse_only_the_changes_that_its_single_store_refuses(self):
        for store, fails in (("NodeRefusesChanges", True), ("CorrectWithoutChanges", False)):
            done = self.run_on(store, "crypto/plaintext_store/own_accepted+cluster",
                               "crypto/cipher_switch/own_next_cipher+cluster")
            rows = [done.rows[row] == "fails" for row in ("plaintext-store", "cipher-switch")]
            self.assertEqual((done.code, rows), (int(fails), [fails] * 2), done.output)

    def test_a_constant_key_is_told_from_a_crc(self):
        for store, has_note in (("ConstantKey", True), ("CorrectWithCrc", False)):
            done = self.run_on(store, "--ci", "crypto/ciphertexts/exchanged_files+cluster")
            self.assertEqual((done.code, "a constant key" in done.output), (0, has_note), store)

    def test_the_report_says_if_there_was_no_snapshot(self):
        self.assertIn("No snapshot was seen", run("", self.SHORT).output)

    def test_the_report_says_if_no_damage_had_an_effect(self):
        for store, is_noted in (("CorrectWithSpareLog", True), ("Correct", False)):
            done = self.run_on(store, "crypto/ciphertexts/damage_in_each_file+cluster")
            self.assertEqual([one["verdict"] for one in done.scenarios.values()], ["pass"])
            self.assertEqual("No damage to the cluster" in done.output, is_noted, done.output)


class Comparison(unittest.TestCase):
    cases = "4"
    faults = ["forgets-chacha"]

    def test_compare_accepts_what_may_differ(self):
        for pair in (["reference", TARGET], [TARGET + "only-chacha", "inproc"]):
            done = runs.call(ATREST, "compare", *pair, "--cases", self.cases, "--jobs", "2")
            self.assertRegex(done.stdout, rf"\A.*\n\npassed, .* \({self.cases} equal\)")

    def test_compare_shows_a_fault(self):
        for fault in self.faults:
            with self.subTest(fault):
                done = runs.call(ATREST, "compare", "inproc", TARGET + fault, "--cases", self.cases,
                                 "--jobs", "2", "--shrink-runs", "0")
                self.assertEqual(done.returncode, 1, done.stdout)


class LongComparison(Comparison):
    cases = "20"
    faults = ["forgets-chacha", "ignores-key"]


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1] + sys.argv[2:])
