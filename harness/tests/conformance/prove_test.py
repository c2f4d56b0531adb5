#!/usr/bin/env python3
"""`atrest-selftest prove` as a program, and the gate: in its quick form, on all targets.
Usage: prove_test.py ATREST ATREST-SERVER [TEST...]"""
import functools
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

from support import program
from support.program import ROOT

SERVER = sys.argv.pop(1) if len(sys.argv) > 1 else ""
CONFORMANCE_FAILED = 1
NOTHING_RUN = 3
USAGE = 64
QUICK_PERCENT = 90
LIMIT_S = 7000


def atrest(*arguments):
    chosen = program.SELFTEST if arguments[0] == "prove" else program.ATREST
    return program.atrest(*arguments, "--root", ROOT, timeout=LIMIT_S, program=chosen)


def prove(*arguments):
    """The finished process and its report; None where it wrote none."""
    with tempfile.TemporaryDirectory() as directory:
        path = pathlib.Path(directory) / "matrix.json"
        done = atrest("prove", "--quiet", "--json-file", path, *arguments)
        return done, json.loads(path.read_text()) if path.exists() else None


@functools.cache
def one_proof():
    """A proof that several tests examine. It names its target twice."""
    return prove("--match", "key/without-channel", "--target", "inproc", "--target", "inproc",
                 "--cases", "40", "--seed", "7")


class GateTest(unittest.TestCase):
    def test_no_fault_survives_and_no_variant_is_blamed(self):
        # A server mostly waits.
        jobs = str(4 * len(os.sched_getaffinity(0)))
        done, report = prove("--quick", "--jobs", jobs)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        figures = report["figures"]
        self.assertTrue(figures["gate"])
        self.assertEqual(figures["killed"], figures["faults"])
        self.assertEqual(figures["lawful"], figures["variants"])
        self.assertEqual((figures["unexecuted"], figures["trouble"]), (0, 0))
        # No scenario of --quick is of clusters, and few are of SQL stores.
        of_servers = figures["faults"] - sum(
            each["target"] == "sim" or each["name"].startswith(("sql/", "nodes/"))
            for each in report["faults"])
        self.assertGreaterEqual(100 * figures["quick"], QUICK_PERCENT * of_servers)

    def test_no_variant_differs_in_what_its_row_does_not_name(self):
        _, report = prove("--match", "variant/*", "--target", "inproc", "--cases", "40")
        self.assertEqual({fault["name"]: fault["unnamed"] for fault in report["faults"]
                          if fault["unnamed"]}, {})


class ProveTest(unittest.TestCase):
    def test_a_fault_is_told_with_the_check_that_killed_it(self):
        done, report = one_proof()
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn("key/without-channel", done.stdout)
        self.assertIn("1 of 1 faults killed for the stated reason", done.stdout)
        [fault] = report["faults"]
        self.assertEqual(fault["outcome"], "killed")
        self.assertTrue(fault["executed"])
        self.assertTrue(any(kill["stated"] for kill in fault["kills"]))
        self.assertGreater(len(report["toothless"]), 10)

    def test_a_kill_names_the_command_that_shows_it_again(self):
        # This fault leaves the format alone. A run would give another format as its only cause.
        _, report = prove("--match", "cipher/opens-as-selected", "--target", "inproc", "--cases",
                          "40", "--seed", "7")
        [fault] = report["faults"]
        kills = [kill for kill in fault["kills"] if kill["suite"] == "conformance"]
        for is_property in (False, True):
            kill = next(kill for kill in kills
                        if kill["check"].startswith("property/") == is_property)
            with tempfile.TemporaryDirectory() as directory:
                keep = ["--keep", directory, "--shrink-time", "0"] if is_property else []
                done = atrest(*kill["replay"].split()[1:], *keep)
            self.assertEqual(done.returncode, CONFORMANCE_FAILED, kill["replay"] + done.stdout)
            self.assertIn(kill["requirement"], done.stdout)

    def test_a_fault_of_cluster_nodes_is_tried_on_simulated_clusters(self):
        done, report = prove("--match", "role/follower-stores-in-clear", "--quick")
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        [fault] = report["faults"]
        self.assertEqual((fault["target"], fault["outcome"]), ("sim", "killed"))
        kill = next(kill for kill in fault["kills"] if kill["stated"])
        self.assertTrue(kill["check"].startswith("sim/"), kill)
        replay = kill["replay"].split()[1:]
        done = program.atrest(*replay)
        self.assertNotEqual(done.returncode, 0, done.stdout)
        self.assertIn(f"[{kill['requirement']}]", done.stdout)
        without = program.atrest(*replay[:replay.index("--fault")])
        self.assertEqual(without.returncode, 0, without.stdout)

    def test_a_fault_of_the_sql_store_is_tried_on_its_database(self):
        done, report = prove("--match", "sql/max-sequence-not-saved", "--quick")
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        kill = next(kill for kill in report["faults"][0]["kills"] if kill["stated"])
        self.assertIn("--target reference --backend postgres --fault sql/", kill["replay"])

    def test_a_target_that_is_named_twice_is_tried_on_once(self):
        done, report = one_proof()
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(report["figures"]["faults"], 1)
        self.assertEqual(report["options"]["target"], "inproc")

    def test_where_no_report_can_be_written_nothing_is_run(self):
        for option in ("--json-file", "--markdown"):
            done = atrest("prove", option, "/no/such/folder/report", "--target", "inproc")
            self.assertEqual(done.returncode, USAGE, done.stdout)
            self.assertIn("cannot write /no/such/folder/report", done.stderr)
            self.assertNotIn("the reference as it is", done.stderr)

    def test_a_run_can_be_repeated(self):
        arguments = ["--match", "nonce/from-the-size", "--target", "inproc", "--cases", "20",
                     "--seed", "9"]
        kills = [[(fault["name"], fault["kills"]) for fault in prove(*arguments)[1]["faults"]]
                 for _ in range(2)]
        self.assertEqual(*kills)

    def test_what_cannot_be_proven(self):
        self.assertEqual(prove("--match", "no/such*")[0].returncode, NOTHING_RUN)
        done, report = prove("--target", "nats-streaming-server")
        self.assertEqual((done.returncode, report), (USAGE, None))
        self.assertIn("inproc, reference and sim", done.stderr)


class FaultTest(unittest.TestCase):
    def test_only_the_reference_can_be_given_one(self):
        done = atrest("run", "--target", "canary:plain", "--fault", "key/without-channel")
        self.assertEqual(done.returncode, USAGE, done.stderr)
        self.assertIn("cannot be given a fault", done.stderr)
        done = atrest("run", "--target", "inproc", "--fault", "no/such")
        self.assertEqual(done.returncode, USAGE, done.stderr)
        self.assertIn('no fault is named "no/such"', done.stderr)

    def test_each_is_listed(self):
        listed = atrest("list", "--faults").stdout
        tables = "".join(it.read_text() for it in ROOT.glob("reference/base/faults_*.inc"))
        names = re.findall(r'^ATREST_FAULT\(\s*\w+,\s*"([^"]+)"', tables, re.M)
        self.assertGreater(len(names), 200)
        self.assertEqual([name for name in names if f"| `{name}` | " not in listed], [])

    def test_the_server_knows_them(self):
        done = subprocess.run([SERVER, "--fault", "no/such"], check=False, capture_output=True,
                              text=True, timeout=60)
        self.assertEqual(done.returncode, 1)
        self.assertIn('no fault is named "no/such"', done.stderr)

    def test_a_failure_names_the_command_that_repeats_it(self):
        scenario = "crypto/round_trip/*"
        done = atrest("run", scenario, "--target", "inproc", "--fault", "key/without-channel")
        self.assertEqual(done.returncode, CONFORMANCE_FAILED, done.stdout)
        self.assertIn("--fault key/without-channel", done.stdout)


if __name__ == "__main__":
    unittest.main()
