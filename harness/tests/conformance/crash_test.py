#!/usr/bin/env python3
"""`atrest crash` as a program, on a few short workloads: crash_test.py PATH-TO-ATREST."""
import json
import pathlib
import shlex
import sys
import unittest
import xml.etree.ElementTree as ElementTree

from support.program import ROOT, ProgramTest

PYTHON_ADAPTER = ROOT / "adapters/python/adapter.py"


def findings_of(document):
    """The findings of all workloads, including those that decided a verdict."""
    return [one for workload in document["scenarios"] for one in [workload, *workload["findings"]]
            if one["requirement"]]


class Case(ProgramTest):
    def crash(self, *arguments):
        return self.report("crash", *arguments, "--keep", self.folder / "states")


class CrashTest(Case):
    def test_the_reference_and_the_tools_survive_every_kill(self):
        code, document = self.crash("crash/stan/publish", "crash/stan/compaction", "--target",
                                    "reference", "--model", "kill", "--strict",
                                    "--known-failures", "none")
        self.assertEqual((code, findings_of(document)), (0, []))
        for workload in document["scenarios"]:
            self.assertGreater(workload["timeline"]["states"], 4)

    def test_the_reference_shares_one_defect_with_the_real_server(self):
        code, document = self.crash("crash/stan/new_store", "--target", "reference", "--model",
                                    "kill", "--strict")
        self.assertEqual(code, 0)
        self.assertGreater(document["scenarios"][0]["timeline"]["unencrypted"], 0)
        for finding in findings_of(document):
            self.assertRegex(finding["message"], "^kill, after create .* file version: EOF$")

    def test_a_file_that_is_never_synced_is_told_from_one_that_a_kill_leaves_empty(self):
        _, document = self.crash("crash/stan/new_store", "--target", "reference", "--model", "ext4",
                                 "--no-tools", "--no-unencrypted")
        triggers = [one["message"].split(":")[0] for one in findings_of(document)
                    if "subscription store" in one["message"]]
        self.assertEqual(triggers, ["kill, after create subs.dat", "ext4, unsynced subs.dat lost"])

    def test_a_missing_sync_is_found_under_ext4_explained_and_replayed(self):
        target = ["--target", "reference", "--fault", "crash/ext4-acked-before-sync", "--no-tools"]
        html, junit = self.folder / "report.html", self.folder / "report.xml"
        code, document = self.crash("crash/stan/publish", *target, "--known-failures", "none",
                                    "--html", html, "--junit", junit)
        self.assertEqual(code, 1)
        lost = next(one for one in findings_of(document) if one["requirement"] == "P1-acked")
        crash = lost["crash"]
        self.assertEqual(crash["model"], "ext4")
        self.assertIn("call: write orders/msgs.1.dat", " ".join(crash["dropped"]))
        self.assertRegex(crash["acknowledged"][0], r"^orders: messages 1-[34];")
        self.assertRegex(crash["unencrypted"], "^fails too: ext4")
        self.assertIn('class="bad shown"', html.read_text())
        self.assertIn(crash["dropped"][0], "".join(ElementTree.parse(junit).getroot().itertext()))
        replayed = self.ended(1, *shlex.split(crash["replay"])[1:], "--no-recording")
        self.assertIn(crash["served"][0], replayed.stdout)

    def test_what_was_never_promised_is_no_finding(self):
        _, document = self.crash("crash/stan/publish", "--target", "reference", "--no-tools",
                                 "--fault", "crash/ext4-acked-before-sync", "--unsynced-acks",
                                 "--no-unencrypted")
        self.assertNotIn("P1-acked", [one["requirement"] for one in findings_of(document)])
        self.assertGreater(document["scenarios"][0]["timeline"]["states"], 4)

    def test_a_listed_finding_fails_no_run(self):
        run = ["crash", "crash/stan/compaction", "--target", "reference", "--model", "kill",
               "--fault", "crash/kill-rewritten-in-place", "--no-tools", "--no-unencrypted",
               "--keep", "none", "--known-failures"]
        self.assertIn("kill, after truncate subs.dat", self.ended(1, *run, "none").stdout)
        known = self.write("known.txt", "# Known: https://example.org/1\n"
                           "crash/* P6-recovers # kill, after * subs.dat: *\n")
        self.assertRegex(self.ended(0, *run, known).stdout,
                         "(?s)Known defect: A kill .* subs.dat.*1 accepted\npassed, exit 0")

    def test_the_bound_is_reported(self):
        _, document = self.crash("crash/stan/publish", "--target", "reference", "--no-tools",
                                 "--model", "kill", "--max-states", 2)
        timeline = document["scenarios"][0]["timeline"]
        self.assertEqual(timeline["states"], 2)
        self.assertIn(f"left out {timeline['left_out']} states", " ".join(document["notices"]))

    def test_a_writable_mapping_leaves_the_result_undecided(self):
        adapter = self.write("mapping.py", f"""\
import mmap, runpy, sys, tempfile
with tempfile.TemporaryFile() as file:
    file.truncate(4096)
    mmap.mmap(file.fileno(), 4096)
sys.path.insert(0, {str(PYTHON_ADAPTER.parent)!r})
runpy.run_path({str(PYTHON_ADAPTER)!r}, run_name="__main__")
""")
        code, document = self.crash("crash/stan/new_store", "--target",
                                    f"stdio:{sys.executable} -B {adapter}")
        self.assertEqual(code, 2)
        self.assertIn("maps a file for writing", document["scenarios"][0]["message"])


class JetstreamTest(Case):
    def test_an_interrupted_conversion_of_nats_server_is_found(self):
        code, document = self.crash("crash/jetstream/change_cipher", "--target", "nats-server",
                                    "--model", "kill", "--no-tools", "--max-states", 8,
                                    "--known-failures", "none")
        self.assertEqual(code, 1)
        requirements = {one["requirement"] for one in findings_of(document)}
        self.assertLessEqual({"P2-safe", "P3-like-unencrypted"}, requirements)

    def test_what_cannot_be_tested_is_refused(self):
        foreign = self.write("state.json", json.dumps({"format": "other"})).parent
        for arguments, reason in (
                (["--target", "inproc"], "not a process"),
                (["--target", "sim"], "single server"),
                (["--target", "nats-server", "jetstream/cluster/restart"], "needs a cluster"),
                (["--target", "reference", "--no-recording"], "cannot be recorded"),
                (["--target", "reference", "crash/stan/publsh"], "crash/stan/publish"),
                (["--target", "reference", "--state", foreign], "workload.json"),
                (["--target", "reference", "--state", pathlib.Path("docs")], "not a crash state")):
            self.assertIn(reason, self.ended(64, "crash", *arguments).stderr)


if __name__ == "__main__":
    unittest.main()
