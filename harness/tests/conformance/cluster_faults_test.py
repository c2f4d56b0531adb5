#!/usr/bin/env python3
"""Faults in processes of atrest-server that show in nothing but the Raft logs of a cluster:
cluster_faults_test.py PATH-TO-ATREST. Each must be noticed for what it is."""
import unittest

from support.program import ProgramTest

# In both a node is killed and catches up, and no expectation looks at its Raft log.
CATCHES_UP = "cluster/nodes/kill/leader"
NONCES = "cluster/nodes/keys/nonces"
# Fault: where it is looked for, the requirement that it breaks, and what is said of it.
FAULTS = {
    "raftlog/only-own-entries-sealed": (CATCHES_UP, "D-01", "/raft/tc/raft.log"),
    "raftlog/first-of-a-write-sealed": (CATCHES_UP, "D-01", "/raft/tc/raft.log"),
    "raftlog/nonce-one-for-a-write": (NONCES, "H-nonce-reuse", "the nonce "),
    "raftlog/nonce-without-random": (NONCES, "H-nonce-reuse", "as before on "),
    "raftlog/clear-without-encrypt": ("cluster/nodes/keys/by_option", "D-10", "the Raft log"),
}


class ClusterFaultsTest(ProgramTest):
    def verdict(self, scenario, *more):
        _, document = self.report("run", scenario, "--target", "reference", "--known-failures",
                                  "none", *more)
        return document["scenarios"][0]

    def test_without_a_fault_all_is_well(self):
        for scenario in (CATCHES_UP, NONCES):
            self.assertEqual(self.verdict(scenario)["verdict"], "pass", scenario)

    def test_each_is_noticed_for_what_it_is(self):
        for fault, (scenario, requirement, text) in FAULTS.items():
            with self.subTest(fault):
                verdict = self.verdict(scenario, "--fault", fault)
                self.assertEqual(verdict["requirement"], requirement, verdict["message"])
                self.assertIn(text, verdict["message"])

    def test_a_log_under_another_derived_key_is_reported_as_that(self):
        verdict = self.verdict(CATCHES_UP, "--fault", "raftlog/key-is-channel-key")
        self.assertEqual([one["requirement"] for one in verdict["findings"]], ["A-configured-key"])

    def test_a_fault_that_depends_on_the_time_is_noticed_on_the_simulated_clock(self):
        # It shows only if two nodes start in the same second, which processes need not do.
        run = ("simulate", "--seed", 1, "--ops", 20, "--inject", "none", "--exit-code")
        self.ended(0, *run)
        done = self.ended(1, *run, "--fault", "raftlog/nonce-of-second")
        self.assertIn("[H-nonce-reuse]", done.stdout)

    def test_such_a_failure_is_made_small(self):
        faulty = ("--target", "reference", "--fault", "raftlog/only-own-entries-sealed")
        small = self.folder / "small.json"
        done = self.ended(0, "minimise", f"scenarios/{CATCHES_UP}.json", *faulty, "--out", small)
        self.assertIn("conformance: fail D-01 (disk)", done.stdout)
        self.ended(1, "replay", small, *faulty)
        self.ended(0, "replay", small, "--target", "reference")


if __name__ == "__main__":
    unittest.main()
