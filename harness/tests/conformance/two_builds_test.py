"""Two builds of nats-server are compared answer for answer: two_builds_test.py ATREST [CLASS].

The rounds wait for timers, so CTest runs the classes side by side.
"""
import json
import re
import signal
import subprocess
import unittest

from support import program
from support.faulty_builds import damaging, editing, meddling
from support.jetstream_client import SERVER
from support.launcher import free_port
from support.program import ProgramTest, atrest, shell

# This seed is cheap with each release. Others have large messages, or a mirror that stalls.
ROUND = ("fuzz", "--property", "property/dense", "--cases", 3, "--seed", 5, "--shrink-time", 0)
NEARLY_ALL = r"3 operation sequences, (9\d|100)% of \d{3,} answers compared"
UNREAD = [{"start": {}}, {"make_stream": {"stream": "ORDERS"}},
          {"publish": {"channel": "ORDERS", "payloads": ["the first order"]}},
          {"stop": {}}, {"start": {}}, {"stop": {}}]


@unittest.skipUnless(SERVER, "there is no nats-server")
class AnswersTest(ProgramTest):
    def compare(self, code, build, *more):
        case = self.write("case.json", json.dumps({
            "title": "A restart", "requirement": ["J-kept"], "suite": "conformance",
            "level": "MUST", "needs": ["file", "jetstream"], "expect": "model", "steps": UNREAD}))
        return self.ended(code, "compare", "nats-server", "nats-server", "--server-a", SERVER,
                          "--server-b", build, "--case-file", case, *more).stdout

    def test_a_release_equals_itself(self):
        self.compare(0, SERVER)
        log = self.ended(0, *ROUND, "--server", SERVER, "--baseline", SERVER).stdout
        self.assertRegex(log, NEARLY_ALL)

    def test_an_unread_stream_is_lost(self):
        self.assertIn("stream not found", self.compare(1, damaging(self, "build", "rm -r ORDERS")))

    def test_a_changed_setting_counts_until_it_is_accepted(self):
        build = meddling(self, "build", 'api("STREAM.UPDATE.ORDERS", '
                         'config("STREAM.INFO.ORDERS", max_age=240 * 10**9))')
        self.assertIn("config.max_age", self.compare(1, build))
        self.compare(1, build, "--accept-difference", "*config.max_bytes")
        self.assertIn("100% of", self.compare(0, build, "--accept-difference", "config.max_age"))

    def test_a_changed_answer_is_a_failure_in_json_and_replays_on_one_server(self):
        build = editing(self, "build", 's/^ *store_dir: /limits { duplicate_window: "100s" }\\n&/')
        path = self.folder / "report.json"
        self.ended(1, *ROUND, "--server", build, "--baseline", SERVER, "--keep", self.folder,
                   "--json-file", path)
        failure = json.loads(path.read_text())["failures"][0]
        self.assertEqual((failure["about"], failure["rule"], failure["fails_run"]),
                         ("config.duplicate_window", "regression", True))
        self.assertIn("100000000000", shell(failure["replay"]).stdout)
        self.ended(1, "replay", failure["file"], "--exit-code", "--server", build)
        self.ended(0, "replay", failure["file"], "--exit-code", "--server", SERVER)

    def test_a_server_that_cannot_run_twice_gets_one_job(self):
        server = self.write("server", f'#!/bin/sh\nexec {SERVER} "$@" -m {free_port()}\n', True)
        log = self.ended(0, "fuzz", "--server", server, "--property", "property/jetstream/restarts",
                         "--cases", 4, "--steps", 8).stdout
        self.assertIn("only one job", log)


@unittest.skipUnless(SERVER, "there is no nats-server")
class SteadyHarmTest(ProgramTest):
    def regression_of(self, fault):
        """The saved case, which has been repeated with the printed command."""
        log = self.ended(1, *ROUND, "--server", damaging(self, "build", fault), "--baseline",
                         SERVER, "--keep", self.folder).stdout
        command = re.search(r"(?m)^  repeat +(.*)", log)[1]
        self.assertEqual(shell(command).returncode, 1)
        with open(command.split()[-1]) as case:
            return json.load(case)

    def test_a_loss_and_a_crash_are_traced_to_their_stream(self):
        for fault, streams in (("[ -d S2 ] && rm -rf S1", {"S1", "S2"}),
                               ("[ -d S1 ] && kill -SEGV $$", {"S1"})):
            with self.subTest(fault):
                steps = self.regression_of(fault)["steps"]
                self.assertEqual(set(re.findall(r'"stream": "(S\d)', json.dumps(steps))), streams)

    def test_a_failure_is_saved_at_once_and_outlasts_an_interrupt_of_its_round(self):
        build = damaging(self, "build", "rm -rf S1")
        command = [program.ATREST, *ROUND, "--attempts", 100, "--server", build, "--baseline",
                   SERVER, "--keep", self.folder]
        with subprocess.Popen(list(map(str, command)), stdout=subprocess.PIPE, text=True) as run:
            next(line for line in run.stdout if line.startswith("Found a regression"))
            was_saved = (self.folder / "new/round-5.json").exists()
            run.send_signal(signal.SIGINT)
            log = run.communicate(timeout=program.TIMEOUT_S)[0]
        self.assertEqual((run.returncode, was_saved), (1, True), log)
        self.assertIn("failed (regression): the two servers differ", log)


@unittest.skipUnless(SERVER, "there is no nats-server")
class RareHarmTest(ProgramTest):
    def test_a_single_crash_and_a_single_lost_stream_are_regressions(self):
        for name, fault in (("panic", "kill -SEGV $$"), ("loss", "rm -rf S1")):
            with self.subTest(name):
                build = damaging(self, name, f'[ -d S1 ] && mkdir "$0.seen" 2>&- && {fault}')
                log = self.ended(1, *ROUND, "--server", build, "--baseline", SERVER, "--keep",
                                 self.folder / f"{name}s").stdout
                self.assertIn(f"Found a regression: {name} on the build", log)
                self.assertRegex(log, r"seen in 1 of \d attempts, and in 0 of 20 on the baseline")
                self.assertTrue((self.folder / f"{name}s/new/round-5.json").exists())


@unittest.skipUnless(SERVER, "there is no nats-server")
class FaultyBaselineTest(ProgramTest):
    def test_a_loss_that_the_baseline_has_too_is_accepted_and_its_round_repeated(self):
        build = damaging(self, "build", '[ -d S1 ] && mkdir "$0.seen" 2>&- && rm -rf S1')
        baseline = damaging(self, "baseline", "[ -d S1 -a ! -d S2 ] && rm -r S1")  # Only alone.
        log = self.ended(0, *ROUND, "--server", build, "--baseline", baseline).stdout
        self.assertIn("a race of both servers", log)
        self.assertRegex(log, NEARLY_ALL)

    def test_harm_that_the_baseline_cannot_be_asked_about_is_undecided(self):
        build = damaging(self, "build", '[ -d S1 ] && mkdir "$0.seen" 2>&- && kill -SEGV $$')
        baseline = damaging(self, "baseline", f"[ -d {build}.seen ] && kill -KILL $$")
        log = self.ended(2, *ROUND, "--server", build, "--baseline", baseline).stdout
        self.assertIn("it could not be examined", log)

    def test_a_round_that_both_end_early_is_undecided(self):
        both = damaging(self, "both", "[ -d S1 ] && kill -SEGV $$")
        self.assertIn("both servers crash",
                      self.ended(2, *ROUND, "--server", both, "--baseline", both).stdout)

    def test_a_case_that_passes_does_not_make_up_for_a_round_that_ends_early(self):
        both = damaging(self, "both", "[ -d S7 ] && kill -SEGV $$")
        log = self.ended(2, "fuzz", "--server", both, "--baseline", both, "--cases", 1, "--steps",
                         8).stdout
        self.assertIn("less than half of the answers", log)

    def test_a_fix_is_an_improvement(self):
        baseline = damaging(self, "baseline", "rm -rf S1")
        self.assertIn("improvement",
                      self.ended(0, *ROUND, "--server", SERVER, "--baseline", baseline).stdout)

    def test_a_regression_behind_an_improvement_is_examined_after_the_time_is_over(self):
        baseline = damaging(self, "baseline", "rm -rf S1")
        build = damaging(self, "build", "rm -f S2/msgs/*")
        # On a slow machine, the time ends the round before it has met either fault.
        for seconds in (2, 20, 200):
            done = atrest(*ROUND, "--time", seconds, "--server", build, "--baseline", baseline)
            if done.returncode != 0 or "improvement" in done.stdout:
                break
        # Such a machine may not finish the examination either.
        self.assertIn(done.returncode, (1, 2), done.stdout)
        self.assertIn("wrong     the build: ", done.stdout)


if __name__ == "__main__":
    unittest.main()
