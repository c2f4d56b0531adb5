#!/usr/bin/env python3
"""The job `demo` of ci/run.py, with its commands replaced by stand-ins."""
import contextlib
import io
import pathlib
import sys
import tempfile
import unittest
from unittest import mock

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))
from jobs import demo, runner  # noqa: E402


class DemoTest(unittest.TestCase):
    def demo(self, codes, writes_reports=True):
        """Runs the job; `codes` gives the exit code of atrest by target. Returns the job's own."""
        self.targets = []

        def execute(command, _watch):
            if "--target" not in command or command[0] == "cmake":
                return 0
            self.targets.append(command[command.index("--target") + 1])
            for option in demo.DEMO_REPORTS if writes_reports else ():
                (runner.ROOT / command[command.index(option) + 1]).touch()
            return codes.get(self.targets[-1], 0)

        with tempfile.TemporaryDirectory() as folder, contextlib.redirect_stdout(io.StringIO()):
            root = pathlib.Path(folder)
            with (mock.patch.multiple(runner, ROOT=root, execute=execute),
                  mock.patch.multiple(demo, ROOT=root, REPORTS=root / "reports")):
                try:
                    demo.job_demo(runner.Run(mock.Mock(no_install=True)))
                except runner.Failed as failed:
                    return failed.code
        return 0

    def test_both_servers_are_judged_even_if_one_fails(self):
        for codes, expected in (({}, 0), ({"reference": 2}, 2), ({"jetstream": 1}, 1)):
            self.assertEqual(self.demo(codes), expected)
            self.assertEqual(self.targets, ["inproc", "reference", "jetstream"])

    def test_an_interruption_ends_the_demo(self):
        self.assertEqual(self.demo({"inproc": 130}), 130)
        self.assertEqual(self.targets, ["inproc"])

    def test_a_missing_report_is_an_error_of_the_harness(self):
        self.assertEqual(self.demo({}, writes_reports=False), demo.HARNESS_FAILED)


if __name__ == "__main__":
    unittest.main()
