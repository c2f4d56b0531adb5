#!/usr/bin/env python3
"""`atrest fuzz` as its users meet it. Usage: fuzz_test.py ATREST"""
import json
import pathlib
import re
import shlex
import signal
import subprocess
import sys
import unittest

from support.program import ATREST, ROOT, ProgramTest, atrest, is_alive, wait_until

NOTHING_RUN = 3
CONFORMANCE_FAILED = 1
USAGE = 64


def fuzz(*arguments, **how):
    return atrest("fuzz", "--root", ROOT, *arguments, **how)


def deaf():
    """For a process to be: it ignores and holds back what tells of children and of time."""
    for number in (signal.SIGCHLD, signal.SIGALRM):
        signal.signal(number, signal.SIG_IGN)
    signal.pthread_sigmask(signal.SIG_BLOCK, (signal.SIGCHLD, signal.SIGALRM))


def without_times(text):
    return re.sub(r"after \d+ \w+: .*\n", "", text)


class FuzzTest(ProgramTest):
    def test_properties_are_listed_without_a_target(self):
        self.assertIn("| `property/crypto/round_trip` | ", fuzz("--list").stdout)

    def test_the_seed_and_all_options_come_first_and_decide_everything(self):
        arguments = ["--target", "inproc", "--seed", "7", "--cases", "150", "--shrink-time", "0",
                     "--verbose"]
        first = fuzz(*arguments)
        self.assertIn("  seed: 7\n  cases: 150\n  steps: 20\n", first.stdout.split("\n\n")[0])
        self.assertEqual(without_times(first.stdout), without_times(fuzz(*arguments).stdout))

    def test_jobs_and_shards_see_the_same_failures(self):
        arguments = ["--target", "inproc", "--cases", "60", "--shrink-time", "0", "--property",
                     "property/tamper/*"]

        def failures(*more):
            path = self.folder / "report.json"
            fuzz(*arguments, "--json-file", path, *more)
            return {(f["suite"], f["oracle"], f["requirement"]): f["count"]
                    for f in json.loads(path.read_text())["failures"]}

        whole = failures("--jobs", "1")
        self.assertIn(("hardening", "ideal", "H-swap"), whole)
        self.assertEqual(failures("--jobs", "3"), whole)
        shards = [failures("--shard", f"{i}/2") for i in range(2)]
        both = {key: sum(shard.get(key, 0) for shard in shards) for key in whole}
        self.assertEqual(both, whole)

    def test_a_failure_is_minimised_saved_and_replayed(self):
        done = fuzz("--target", "inproc", "--property", "property/tamper/replay", "--cases", 1,
                    "--known-failures", "none", "--keep", "kept", "--json-file", "report.json",
                    cwd=self.folder)
        self.assertEqual(done.returncode, CONFORMANCE_FAILED, done.stdout + done.stderr)
        report = json.loads((self.folder / "report.json").read_text())
        [found] = [f for f in report["failures"] if f["requirement"] == "H-replay"]
        self.assertTrue(found["minimal"])
        self.assertIn("  repeat    " + found["replay"], done.stdout)
        file = self.folder / found["file"]
        scenario = json.loads(file.read_text())
        self.assertEqual(scenario["requirement"], ["H-replay"])
        self.assertEqual(len(scenario["steps"]), found["steps"])
        self.assertTrue((file.with_suffix(".store-before") / "server.dat").is_file())
        replayed = atrest(*shlex.split(found["replay"])[1:], cwd=self.folder)
        self.assertIn("H-replay", replayed.stdout, replayed.stderr)

    def test_a_case_is_repeated_by_the_command_that_is_shown(self):
        path = self.folder / "report.json"
        fuzz("--target", "inproc", "--cases", 80, "--shrink-time", 0, "--json-file", path,
             "--case-time", 50000, "--answer-ms", 7000, "--driver-seed", 3)
        failures = json.loads(path.read_text())["failures"]
        self.assertGreater(len(failures), 5)
        for failure in failures[:6]:
            again = atrest(*shlex.split(failure["again"])[1:], "--shrink-time", 0, "--json-file",
                           path)
            repeated = json.loads(path.read_text())["failures"]
            self.assertIn((failure["requirement"], failure["message"]),
                          [(f["requirement"], f["message"]) for f in repeated], again.stdout)

    def test_a_target_that_never_encrypts_fails(self):
        done = fuzz("--target", "canary:plain", "--cases", "30", "--shrink-time", "0")
        self.assertEqual(done.returncode, CONFORMANCE_FAILED, done.stdout)

    def test_the_reference_is_not_blamed_for_what_the_real_server_does_too(self):
        for name, seed in (("store/full_disk", 226), ("tamper/lost_tail_nonces", 989),
                           ("everything", 4550)):
            done = fuzz("--target", "inproc", "--property", f"property/{name}", "--seed", seed,
                        "--cases", 2)
            self.assertEqual(done.returncode, 0, done.stdout)

    def test_the_coverage_is_told(self):
        done = fuzz("--target", "inproc", "--cases", "3", "--shrink-time", "0", "--verbose")
        self.assertRegex(done.stdout, r"coverage: \d+ of \d+ pairs\n  not seen: ")

    def test_a_failure_appears_once_with_its_steps(self):
        log = without_times(fuzz("cipher-switch", "--target", "canary:cipher-switch", "--cases", 3,
                                 "--keep", self.folder).stdout)
        self.assertLessEqual(log.count("\n"), 20)
        for label in ("failed: ", "  step 1 ", "  expected ", "  seen ", "  repeat "):
            self.assertEqual(log.count(label), 1, log)

    def test_an_adapters_ciphertexts_are_checked(self):
        store = f"stdio:{sys.executable} -BS {ROOT}/adapters/testing/planted_store.py"
        job = ("payloads", "--cases", 8, "--shrink-time", 0, "--target")
        self.assertNotIn("equal ciphertexts", fuzz(*job, store).stdout)
        self.assertRegex(fuzz(*job, store + " fixed-iv").stdout, "(?s)equal ciphertexts.*FAILED")

    def test_a_failure_and_the_progress_are_logged_before_the_end(self):
        with subprocess.Popen(
                [ATREST, "fuzz", "--root", str(ROOT), "--target", "canary:plain", "--cases",
                 "100000000", "--time", "100"], stdout=subprocess.PIPE, text=True) as running:
            self.assertTrue(any(" has not passed), about " in line for line in running.stdout))
            running.send_signal(signal.SIGINT)
            self.assertIn("; interrupted", running.stdout.read())

    def test_a_time_alone_lifts_the_limit_of_cases(self):
        for limits, cases in ((["--time", 1], "no limit"), (["--time", 1, "--cases", 5], "5")):
            log = fuzz("--target", "inproc", "--shrink-time", 0, "--verbose", *limits).stdout
            self.assertIn(f"  cases: {cases}\n", log)

    def test_what_cannot_be_run_is_said(self):
        done = fuzz("--target", "inproc", "--property", "nothing")
        self.assertEqual(done.returncode, NOTHING_RUN)
        self.assertIn("no scenario matches nothing\n", done.stderr)
        done = fuzz("--target", "inproc", "--property", "nothing", "--property", "*/tamper/*")
        self.assertEqual(done.returncode, USAGE)
        self.assertIn("no scenario matches nothing\n", done.stderr)
        self.assertEqual(fuzz("--cases", "1").returncode, USAGE)
        self.assertEqual(fuzz("--target", "inproc", "--seed", "-1").returncode, USAGE)
        self.assertEqual(fuzz("--target", "inproc", "--shard", "2/2").returncode, USAGE)
        self.assertEqual(fuzz("--target", "inproc", "--shard", "x").returncode, USAGE)
        self.assertEqual(fuzz("--target", "nowhere").returncode, USAGE)

    def test_a_target_that_does_not_get_ready_is_no_empty_campaign(self):
        done = fuzz("--target", "stdio:false", "--cases", "1")
        self.assertEqual(done.returncode, 2, done.stdout + done.stderr)
        self.assertIn("exit 1", done.stderr)

    def test_an_interrupt_leaves_what_was_found(self):
        with subprocess.Popen(
                [ATREST, "fuzz", "--root", str(ROOT), "--target", "inproc", "--cases",
                 "100000000", "--jobs", "2"], stdout=subprocess.PIPE, text=True) as running:
            head = running.stdout.readline()
            self.assertTrue(head.startswith("Testing "), head)
            running.send_signal(signal.SIGINT)
            rest = running.stdout.read()
        self.assertRegex(rest, r"INTERRUPTED, exit 130: .* in \d+ case")

    def test_no_job_outlives_atrest(self):
        for number in (signal.SIGTERM, signal.SIGKILL):
            with subprocess.Popen(
                    [ATREST, "fuzz", "--root", str(ROOT), "--target", "inproc", "--cases",
                     "100000000", "--jobs", "2"], stdout=subprocess.DEVNULL) as running:
                children = pathlib.Path("/proc", str(running.pid), "task", str(running.pid),
                                        "children")
                wait_until(lambda: len(children.read_text().split()) == 2, "there are no two jobs")
                started = children.read_text().split()
                running.send_signal(number)
            wait_until(lambda: not any(map(is_alive, started)), "a job outlived atrest")

    def test_whoever_started_it_may_have_ignored_signals(self):
        done = fuzz("--target", "inproc", "--cases", "4", "--jobs", "2", "--shrink-time", "0",
                    before=deaf)
        self.assertIn(" in 4 cases", done.stdout, done.stderr)
        # A case of so many steps takes longer than a millisecond.
        done = fuzz("--target", "inproc", "--cases", "1", "--steps", "1000", "--case-time", "1",
                    "--property", "property/crypto/round_trip", "--shrink-time", "0", before=deaf)
        self.assertIn("a case took more than 1 ms", done.stdout, done.stderr)

    def test_time_ends_a_campaign(self):
        done = fuzz("--target", "inproc", "--cases", "100000000", "--time", "1", "--shrink-time",
                    "0")
        self.assertRegex(done.stdout, r" in \d+ case")


if __name__ == "__main__":
    unittest.main()
