#!/usr/bin/env python3
"""The job `demo` with stand-ins, and its first program: demo_test.py DEMO-ATREST ATREST."""
import contextlib
import io
import json
import pathlib
import subprocess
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
        codes = {"canary:cipher-switch": 1} | codes

        def execute(command, _watch):
            if "--target" not in command:
                return 0
            self.targets.append(command[command.index("--target") + 1])
            if "--html" not in command:
                return codes.get(self.targets[-1], 0)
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
        for codes, expected in (({}, 0), ({"reference": 2}, 2), ({"nats-server": 1}, 1)):
            self.assertEqual(self.demo(codes), expected)
            self.assertEqual(self.targets, ["atrest-demo", "nats-server", "atrest", "reference",
                                            "reference", *["canary:cipher-switch"] * 2])

    def test_the_planted_bug_must_be_found(self):
        self.assertEqual(self.demo({"canary:cipher-switch": 0}), 1)

    def test_an_interruption_ends_the_demo(self):
        self.assertEqual(self.demo({"nats-server": 130}), 130)
        self.assertEqual(self.targets, ["atrest-demo", "nats-server"])

    def test_a_failed_build_is_no_verdict(self):
        self.assertEqual(self.demo({"atrest": 1}), demo.HARNESS_FAILED)

    def test_a_missing_report_is_an_error_of_the_harness(self):
        self.assertEqual(self.demo({}, writes_reports=False), demo.HARNESS_FAILED)


class FirstProgramTest(unittest.TestCase):
    def run_program(self, program, *arguments):
        return subprocess.run([program, "run", *arguments], cwd=runner.ROOT, check=False,
                              capture_output=True, text=True, timeout=300)

    def test_it_judges_nats_server_as_the_whole_program_does(self):
        verdicts = []
        for program in sys.argv[1:3]:
            with tempfile.NamedTemporaryFile("r") as report:
                done = self.run_program(program, "--target", "nats-server", "--quick",
                                        "jetstream/disk", "--json-file", report.name)
                self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
                scenarios = json.loads(pathlib.Path(report.name).read_text())["scenarios"]
            verdicts.append({each["id"]: each["verdict"] for each in scenarios})
        self.assertIn("pass", verdicts[0].values())
        self.assertEqual(*verdicts)

    def test_it_refuses_what_it_cannot_judge(self):
        for arguments in (["--target", "inproc"], ["--target", "nats-server", "--ci"]):
            done = self.run_program(sys.argv[1], *arguments)
            self.assertIn(done.returncode, (64, demo.HARNESS_FAILED))
            self.assertIn("use build/release/bin/atrest", done.stdout + done.stderr)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
