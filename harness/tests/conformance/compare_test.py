#!/usr/bin/env python3
"""`atrest compare` as its users meet it: compare_test.py PATH-TO-ATREST.

Exit codes, what is printed, replay files, several jobs.
"""
import json
import unittest

from support.program import ProgramTest, atrest


def compare(*arguments):
    return atrest("compare", *arguments)


class CompareTest(ProgramTest):
    def test_equal_targets(self):
        done = compare("inproc", "inproc", "--cases", 20, "--seed", 7, "--jobs", 3)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertRegex(done.stdout, r"0 failures in 20 cases \(20 equal\), 100% of \d+ answers")

    def test_a_difference_is_shown_and_can_be_replayed(self):
        done = compare("inproc", "canary:plain", "--cases", 8, "--keep", self.folder)
        self.assertEqual(done.returncode, 1)
        self.assertIn("failed: the two servers differ\n  step 1 ", done.stdout)
        self.assertIn(f"--case-file {self.folder}/seed-", done.stdout)
        for replay in self.folder.glob("seed-*.json"):
            self.assertLess(len(json.loads(replay.read_text())["steps"]), 10)
            again = compare("inproc", "canary:plain", "--case-file", replay)
            self.assertEqual(again.returncode, 1)
            self.assertIn("  step ", again.stdout)
            self.assertEqual(compare("inproc", "inproc", "--case-file", replay).returncode, 0)

    def test_the_stores_of_a_replay_can_be_kept(self):
        case = self.write("case.json", json.dumps({
            "title": "A start", "suite": "conformance", "level": "MUST", "requirement": ["D-01"],
            "needs": ["file"], "steps": [{"start": {}}, {"stop": {}}], "expect": "model"}))
        done = compare("inproc", "inproc", "--case-file", case, "--keep", self.folder)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        for side in ("left", "right"):
            self.assertTrue((self.folder / side / "server.dat").is_file())
        inside = case.rename(self.folder / "left/case.json")
        done = compare("inproc", "inproc", "--case-file", inside, "--keep", self.folder)
        self.assertEqual((done.returncode, inside.exists()), (64, True), done.stderr)

    def test_the_last_line_counts_what_the_user_has_accepted(self):
        done = compare("inproc", "canary:plain", "--accept-difference", "*")
        self.assertRegex(done.stdout.splitlines()[-1],
                         r" 20 cases \(\d+ equal\), .* may be lost: \w")

    def test_no_case_is_no_pass(self):
        self.ended(3, "compare", "inproc", "inproc", "--cases", 0)

    def test_what_cannot_be_done_is_a_usage_error(self):
        for arguments in (["inproc", "nobody"], ["inproc"], ["inproc", "inproc", "--jobs", "0"],
                          ["inproc", "inproc", "--case-file", "no such file"]):
            self.assertEqual(compare(*arguments).returncode, 64, arguments)


if __name__ == "__main__":
    unittest.main()
