#!/usr/bin/env python3
"""The job `demo` without its build, on the real program and on stand-ins.

Usage: demo_test.py ATREST [CLASS...]
"""
import contextlib
import io
import json
import pathlib
import shlex
import subprocess
import sys
import unittest
from unittest import mock

from support import manual_examples, program
from support.jetstream_client import server_version

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))
import run  # noqa: E402
from jobs import demo, quick_build, runner  # noqa: E402

TWO_SCREENS = 60
WRITES_REPORTS = 'for word; do case "$word" in */reports/*) touch "$word" ;; esac; done'


class Case(program.ProgramTest):
    def demo(self, atrest, build=None):
        with (contextlib.redirect_stdout(io.StringIO()) as output,
              mock.patch.object(quick_build, "build", side_effect=build),
              mock.patch.multiple(demo, ATREST=atrest, ROOT=self.folder,
                                  REPORTS=self.folder / "build/reports")):
            code = run.main(["demo", "--no-install"])
        self.output = output.getvalue()
        self.assertEqual("The demo succeeded" in self.output, code == 0, self.output)
        return code


class RealProgramTest(Case):
    def check_example(self, arguments, output):
        """The README shows the demo's run on nats-server, which writes reports besides."""
        commands = manual_examples.commands_in((program.ROOT / "README.md").read_text())
        shown, = (one for one in commands if one.text == manual_examples.MAIN_ROWS)
        words = shlex.split(shown.text)[1:]
        self.assertEqual((arguments[:len(words)], arguments[len(words)::2], shown.exit_code),
                         (words, list(demo.DEMO_REPORTS), 0))
        if server_version() == manual_examples.SHOWN_RELEASE:
            self.assertTrue(shown.shows(output), f"The README is out of date:\n{output}")

    def test_it_shows_both_scorecards_and_the_shrunk_case_on_two_screens(self):
        calls, real_run = [], subprocess.run

        def recorded_run(*command, **options):
            calls.append(real_run(*command, **options))
            return calls[-1]
        with mock.patch.object(subprocess, "run", recorded_run):
            self.assertEqual(self.demo(program.ATREST), 0, self.output)
        done, = (call for call in calls if "nats-server" in call.args)
        self.check_example(done.args[1:], done.stdout)
        self.assertRegex(self.output, "(?s)(Scorecard of .*Cluster Raft logs.*){2}failed.*step 1 ")
        self.assertNotIn("FAILED", self.output)
        self.assertLessEqual(len(self.output.splitlines()), TWO_SCREENS, self.output)
        self.assertTrue(self.output.endswith(demo.ENDING + "\n"))
        for name in demo.SERVERS:
            report = json.loads((self.folder / f"build/reports/{name}.json").read_text())
            self.assertIn("pass", {each["verdict"] for each in report["scenarios"]})


class StandInTest(Case):
    def stand_in(self, target="none", action="", first=WRITES_REPORTS):
        return self.write("atrest", f'#!/bin/sh\n{first}\necho "ran $*"\ncase "$*" in\n'
                          f'*"--target {target}"*) {action} ;;\n*canary*) exit 1 ;;\nesac\n', True)

    def test_both_servers_are_judged_even_if_one_fails(self):
        for target, code in (("none", 0), ("reference", 2), ("nats-server", 1)):
            self.assertEqual(self.demo(self.stand_in(target, f"exit {code}")), code)
            self.assertEqual(self.output.count("ran run"), 2)

    def test_the_planted_bug_must_be_found(self):
        self.assertEqual(self.demo(self.stand_in("canary", "exit 0")), 1)

    def test_an_interruption_ends_the_demo(self):
        self.assertEqual(self.demo(self.stand_in("reference", "kill $$")), 143)
        self.assertEqual(self.output.count("ran run"), 1)

    def test_a_failed_build_is_no_verdict(self):
        self.assertEqual(self.demo(self.stand_in(), runner.Failed("cmake")), demo.HARNESS_FAILED)

    def test_a_missing_report_is_an_error_of_the_harness(self):
        self.assertEqual(self.demo(self.stand_in(first="")), demo.HARNESS_FAILED)


if __name__ == "__main__":
    unittest.main()
