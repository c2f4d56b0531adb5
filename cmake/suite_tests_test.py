#!/usr/bin/env python3
"""What ctest makes of test programs and scripts: suite_tests_test.py CTEST CMAKE."""
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

CTEST = sys.argv.pop(1) if len(sys.argv) > 1 else "ctest"
CMAKE = sys.argv.pop(1) if len(sys.argv) > 1 else "cmake"
FOLDER = pathlib.Path(__file__).resolve().parent

# Prints as a program of GoogleTest does with --gtest_brief=1.
PROGRAM = """#!/bin/sh
end() { printf '[==========] 2 tests from 1 test suite ran.\\n[  PASSED  ] %s.\\n' "$1"; }
skip() { printf 'a_test.cc:1: Skipped\\nnot on this machine\\n\\n'; }
case "$*" in
  --gtest_list_tests) printf 'Passes.\\n  One\\nSkips.\\n  One\\nFails.\\n  One\\n  Two\\n' ;;
  *Passes*) end '2 tests' ;;
  *Skips*) skip; end '0 tests'; echo '[  SKIPPED ] 2 tests.' ;;
  *Fails*) skip; echo '[  FAILED  ] Fails.Two (0 ms)'; end '0 tests'; echo '[  SKIPPED ] 1 test.'
           exit 1 ;;
esac
"""
# Both of its suites start nats-server, but only the first is listed as one that does.
STARTS_A_SERVER = """#!/bin/sh
case "$*" in
  --gtest_list_tests) printf 'JetstreamDriverTest.\\n  One\\nUnlisted.\\n  One\\n' ;;
  *) exec nats-server ;;
esac
"""
HAS_A_LONG_SUITE = """#!/bin/sh
printf 'Quick/Sweep.\\n  One/0\\nLong/Sweep.\\n  One/0\\nLongName.\\n  One\\n'
"""
SCRIPT = """import unittest
class Runs(unittest.TestCase):
    def test_passes(self): pass
    def test_fails(self): self.fail()
    def test_skips(self): self.skipTest("not on this machine")
class Absent(unittest.TestCase):
    @classmethod
    def setUpClass(cls): raise unittest.SkipTest("not on this machine")
    def test_one(self): pass
unittest.main()
"""


class SuiteTestsTest(unittest.TestCase):
    def results(self, text, *options):
        """Runs ctest on a test program with this text, with a nats-server that does nothing."""
        with tempfile.TemporaryDirectory() as name:
            folder = pathlib.Path(name)
            program = folder / "program"
            for path, script in ((program, text), (folder / "nats-server", "#!/bin/sh\n")):
                path.write_text(script)
                path.chmod(0o755)
            (folder / "CTestTestfile.cmake").write_text(
                f'set(test_program "{program}")\nset(test_prefix it)\nset(test_folder "{folder}")\n'
                f'set(test_timeout_s 60)\nset(test_labels "")\n'
                f'include("{FOLDER}/suite_tests.cmake")\n')
            done = subprocess.run([CTEST, "--output-on-failure", *options], cwd=folder,
                                  env=os.environ | {"PATH": f"{folder}:{os.environ['PATH']}"},
                                  capture_output=True, text=True, check=False, timeout=300)
        self.output = done.stdout + done.stderr
        return dict(re.findall(r"Test +#\d+: it\.([\w/]+) \.*(?:\*+)? *(Passed|Skipped|Failed)",
                               done.stdout))

    def test_a_failure_counts_though_the_others_are_skipped(self):
        self.assertEqual(self.results(PROGRAM),
                         {"Passes": "Passed", "Skips": "Skipped", "Fails": "Failed"}, self.output)

    def test_only_a_test_with_the_label_can_start_nats_server(self):
        self.assertEqual(self.results(STARTS_A_SERVER, "-L", "^nats-server$"),
                         {"JetstreamDriverTest": "Passed"}, self.output)
        self.assertEqual(self.results(STARTS_A_SERVER, "-LE", "^nats-server$"),
                         {"Unlisted": "Failed"}, self.output)
        self.assertIn('CTest label "nats-server"', self.output)

    def test_a_suite_that_is_instantiated_as_long_has_that_label(self):
        self.assertEqual(set(self.results(HAS_A_LONG_SUITE, "-LE", "^long$")),
                         {"Quick/Sweep", "LongName"}, self.output)

    def test_a_sweep_is_either_extended_or_long(self):
        program = HAS_A_LONG_SUITE.replace("Sweep", "SweepTest")
        self.assertEqual(set(self.results(program, "-L", "^extended$")), {"Quick/SweepTest"})

    def test_a_script_is_skipped_only_if_all_of_its_tests_are(self):
        cases = {"Runs.test_skips": "Skipped", "Absent": "Skipped",
                 "Absent Runs.test_skips": "Skipped", "Runs.test_passes": "Passed",
                 "Runs.test_skips Runs.test_passes": "Passed", "Runs.test_passes Absent": "Passed",
                 "Runs.test_skips Runs.test_fails": "Failed"}
        with tempfile.TemporaryDirectory() as name:
            folder = pathlib.Path(name)
            (folder / "script.py").write_text(SCRIPT)
            (folder / "CMakeLists.txt").write_text(
                "cmake_minimum_required(VERSION 4.4)\nproject(it NONE)\nenable_testing()\n"
                f'set(ATREST_PYTHON "{sys.executable}")\nset(ATREST_TEST_TIMEOUT_S 60)\n'
                f'include("{FOLDER}/atrest.cmake")\n'
                + "".join(f"atrest_python_test(case{number} SCRIPT script.py ARGS {tests})\n"
                          for number, tests in enumerate(cases)))
            subprocess.run([CMAKE, "-S", folder, "-B", folder / "build", "-G", "Ninja"], check=True,
                           stdout=subprocess.DEVNULL, timeout=300)
            said = subprocess.run([CTEST, "-j1"], cwd=folder / "build", capture_output=True,
                                  text=True, check=False, timeout=300).stdout
        results = re.findall(r"Test +#\d+: case\d+ [.* ]+(Passed|Skipped|Failed)", said)
        self.assertEqual(dict(zip(cases, results)), cases, said)


if __name__ == "__main__":
    unittest.main()
