#!/usr/bin/env python3
"""The program as its users meet it: atrest_test.py PATH-TO-ATREST.

Exit codes, reports, secrecy of keys, and the two canaries: targets that must fail, each for the
stated reason, or the harness sees nothing.
"""
import json
import os
import re
import signal
import subprocess
import tempfile
import unittest
import xml.etree.ElementTree as ElementTree

from support.program import ATREST, ROOT, TIMEOUT_S, ProgramTest, atrest, wait_until


def has_file(folder, name):
    """Whether a file of this name is somewhere below the folder, while others come and go."""
    return any(name in files for _, _, files in os.walk(folder))


def by_id(document):
    return {verdict["id"]: verdict for verdict in document["scenarios"]}


class ReferenceTest(ProgramTest):
    def test_every_scenario_is_as_listed_whatever_the_seed_and_quick_cites_the_same(self):
        # reference_test.py checks the list of the server program.
        code, document = self.report("run", "--target", "inproc", "--seed", 1, "--strict",
                                     "--jobs", 2)
        self.assertEqual((code, document["departures"]), (0, []))
        counts = document["scorecard"]["counts"]
        self.assertGreaterEqual(counts["scenarios"], 190)
        unexpected = {"failed", "differs", "undecided"}
        self.assertEqual({name: counts[name] for name in unexpected}, dict.fromkeys(unexpected, 0))
        # Only what needs a server program is left for reference_test.py, or a cluster for others.
        skipped = [each for each in document["scenarios"] if each["verdict"] == "skipped"]
        self.assertGreaterEqual(len(document["scenarios"]) - len(skipped), 190)
        self.assertEqual({each["message"] for each in skipped} - {
            f'the target lacks the capability "{name}"'
            for name in ("client", "raw", "program", "cluster", "nodes", "jetstream", "sql",
                         "postgres", "mysql", "key_rotation", "cipher_switch",
                         "format:own")}, set())
        code, other = self.report("run", "--target", "inproc", "--seed", 2, "--depth", 1)
        self.assertEqual(code, 0)
        self.assertEqual(*({name: each["verdict"] for name, each in by_id(run).items()}
                           for run in (document, other)))
        quick = self.report("run", "--target", "inproc", "--quick")[1]
        self.assertEqual(*({name for each in run["scenarios"] for name in each["requirements"]}
                           for run in (quick, document)))

    def test_hardening_findings_count(self):
        unlisted = ("--target", "inproc", "--known-failures", "none")
        self.assertEqual(self.report("run", "crypto/tampering/detect_swap", *unlisted)[0], 1)
        self.assertEqual(self.report("run", "crypto/round_trip/aes_restart", *unlisted)[0], 0)


class CanaryTest(ProgramTest):
    def check(self, verdict, oracle, requirement, message):
        self.assertEqual((verdict["verdict"], verdict["oracle"], verdict["requirement"]),
                         ("fail", oracle, requirement))
        self.assertIn(message, verdict["message"])

    def test_a_target_that_never_encrypts_fails_for_that(self):
        code, document = self.report("run", "crypto/round_trip", "crypto/wrong_key",
                                     "--target", "canary:plain")
        self.assertEqual(code, 1)
        verdicts = by_id(document)
        self.check(verdicts["crypto/round_trip/aes_restart"], "disk", "D-01",
                   "published with encryption on, but is not stored sealed")
        self.check(verdicts["crypto/wrong_key/aes_not_delivered"], "model", "D-14",
                   "must not be delivered")

    def test_a_target_that_keeps_nothing_passes_nothing(self):
        code, document = self.report("run", "--target", "canary:nothing", "--depth", 1)
        self.assertEqual(code, 1)
        verdicts = by_id(document)
        self.check(verdicts["crypto/round_trip/golden_aes"], "model", "D-01", "must be delivered")
        self.check(verdicts["crypto/round_trip/after_kill"], "disk", "D-01",
                   "was acked, but is not on disk")
        passed = [name for name, each in verdicts.items() if each["verdict"] == "pass"]
        self.assertEqual(passed, [])


class ExitCodeTest(ProgramTest):
    def test_nothing_run_is_3(self):
        done = self.ended(3, "run", "no/such/*", "--target", "inproc")
        self.assertIn("no scenario matches no/such/*\n", done.stderr)
        done = self.ended(64, "run", "no/such/*", "crypto/*", "--target", "inproc")
        self.assertIn("no scenario matches no/such/*\n", done.stderr)
        self.assertEqual(atrest("run", "no/such/*", "--target", "inproc", "--seed", -1).returncode,
                         64)
        self.assertEqual(atrest("list", "no/such/*").returncode, 3)

    def test_usage_is_64(self):
        for arguments in ([], ["run"], ["run", "--target", "nobody"], ["dance"],
                          ["run", "--target", "inproc", "--root", "/nonexistent"],
                          ["run", "--target", "inproc", "--json-file", "/nonexistent/report"],
                          ["inspect", "/nonexistent"],
                          ["inspect", "fixtures", "--key-env", "ATREST_TEST_UNSET"],
                          ["inspect", "fixtures", "--key-file", "/nonexistent"]):
            done = self.ended(64, *arguments)
            self.assertNotEqual(done.stderr, "", arguments)

    def test_a_malformed_scenario_is_70_and_named(self):
        (self.folder / "fixtures").mkdir()
        (self.folder / "scenarios").mkdir()
        self.write("scenarios/requirements.json", "[]")
        self.write("scenarios/bad.json", '{"title": 3}')
        done = self.ended(70, "run", "--target", "inproc", "--root", self.folder)
        self.assertIn("scenarios/bad.json: /title: a string is expected", done.stderr)

    def test_help_and_version_are_0(self):
        self.assertEqual(atrest("--help").returncode, 0)
        self.assertRegex(atrest("--version").stdout, r"^atrest \d+\.\d+\.\d+\n$")


class UsageTest(ProgramTest):
    """Slips of the fingers: the wrong word is named, and what was meant."""

    def check(self, expected, *arguments, code=64):
        done = self.ended(code, *arguments)
        self.assertIn(expected, done.stderr)

    def test_what_was_meant_is_asked(self):
        self.check('no command "rnu"; did you mean "run"?', "rnu")
        self.check('no option --targt; did you mean "--target"?', "run", "--targt", "inproc")
        self.check('no option -target; did you mean "--target"?', "run", "-target", "inproc")
        self.check('no option --jsn; did you mean "--json"?', "list", "--jsn")
        self.check('no target is named "inprocc"; did you mean "inproc"?',
                   "run", "--target", "inprocc")
        self.check('did you mean "stdio:"?', "run", "--target", "stido:python3 adapter.py")
        self.check('did you mean "crypto/round_trip/aes_restart"?',
                   "run", "crypto/round_trip/aes_restrat", "--target", "inproc", code=3)
        self.check('did you mean "crypto/round_trip/aes_restart"?',
                   "run", "scenarios/crypto/round_trip/aes_restart.json", "--target", "inproc",
                   code=3)
        self.check("--target is required", "run")

    def test_times_have_units(self):
        self.check("a number of s, or one with its unit", "fuzz", "--time", "soon")
        for time in ("1s", "0.02m", "1", "1000ms"):
            done = atrest("fuzz", "--target", "inproc", "--time", time, "--cases", 1, "--verbose")
            self.assertIn(" time: 1\n", done.stdout, done.stderr)

    def test_numbers_are_decimal(self):
        for seed, taken in (("010", 10), ("08", 8), ("0x10", 16), ("000", 0)):
            done = atrest("fuzz", "--target", "inproc", "--seed", seed, "--cases", 1, "--verbose")
            self.assertIn(f"  seed: {taken}\n", done.stdout, done.stderr)
        self.check("18446744073709551615 at most", "fuzz", "--seed", "18446744073709551616")
        self.check("must not be negative", "fuzz", "--seed", "-1")
        self.check('a whole number is expected, not "ten"', "fuzz", "--seed", "ten")

    def test_help_lists_every_verb_in_one_of_four_groups(self):
        groups = re.findall(r"^(Commands for .*):\n((?:  .*\n)+)", atrest("--help").stdout, re.M)
        listed = [(heading, line.split()[0]) for heading, rows in groups
                  for line in rows.splitlines()]
        verbs = json.loads(atrest("--options-json").stdout)["verbs"]
        self.assertEqual(len(groups), 4)
        self.assertEqual([name for _, name in listed[:3]], ["run", "fuzz", "compare"])
        self.assertEqual(listed, [(verb["group"], verb["name"]) for verb in verbs])
        self.assertEqual([verb["name"] for verb in verbs if not verb["details"]], [])

    def test_help_fits_a_terminal(self):
        verbs = re.findall(r"^  ([a-z]+)  ", atrest("--help").stdout.split("Options:")[0], re.M)
        self.assertIn("inspect", verbs)
        for arguments in ([], *([verb] for verb in verbs)):
            page = atrest(*arguments, "--help").stdout
            self.assertIn("\nExamples:\n  atrest ", page, arguments)
            self.assertIn("\nExit codes:", page, arguments)
            for line in page.splitlines():
                self.assertLessEqual(len(line), 80, line)


class TemporaryFilesTest(unittest.TestCase):
    def test_none_is_left_however_it_ends(self):
        command = [ATREST, "run", "crypto", "--target", "reference"]
        for how in (signal.SIGINT, signal.SIGTERM, signal.SIGKILL):
            with tempfile.TemporaryDirectory() as folder:
                process = subprocess.Popen(command, cwd=ROOT, stdout=subprocess.DEVNULL,
                                           env={**os.environ, "TMPDIR": folder})
                try:
                    wait_until(lambda: has_file(folder, "server.dat"), "no store was made")
                finally:
                    process.send_signal(how)
                    process.wait(timeout=TIMEOUT_S)
                wait_until(lambda: not os.listdir(folder), "temporary files are left")


class ReportTest(ProgramTest):
    def test_all_three_reports_agree(self):
        junit = self.folder / "junit.xml"
        done = atrest("run", "crypto/round_trip", "--target", "inproc", "--junit", junit)
        suites = ElementTree.parse(junit).getroot()
        cases = suites.findall("testsuite/testcase")
        self.assertEqual(len(cases), int(suites.get("tests")))
        self.assertIn(f"{len(cases)} scenarios: {len(cases)} passed", done.stdout)

    def test_no_key_is_in_any_output(self):
        documents = [json.loads(path.read_text()) for path in (ROOT / "scenarios").rglob("*.json")]
        scenarios = [document for document in documents if "steps" in document]
        titles = " ".join(scenario["title"] for scenario in scenarios)
        keys = {value for scenario in scenarios for value in scenario.get("keys", {}).values()
                if isinstance(value, str) and len(value) >= 8 and value not in titles}
        self.assertGreater(len(keys), 3)
        junit, other, page = (self.folder / name for name in "jop")
        done = atrest("run", "--target", "canary:plain", "--junit", junit, "--json-file", other,
                      "--html", page, "--depth", 1)
        printed = "".join((done.stdout, done.stderr, junit.read_text(), other.read_text(),
                           page.read_text()))
        # The page shows bytes of records as hex.
        self.assertEqual([key for key in keys
                          if key in printed or key.encode().hex(" ") in printed], [])

    def test_a_kept_store_is_there(self):
        name = "crypto/round_trip/aes_restart"
        atrest("run", name, "--target", "inproc", "--keep", self.folder)
        self.assertEqual((self.folder / name / "store/server.dat").stat().st_size, 208)


class InspectTest(ProgramTest):
    def test_keys_are_numbered_in_the_order_given_and_never_shown(self):
        right = "correct horse battery staple"
        done = self.ended(0, "inspect", "fixtures/stores/aes/store", "--key", "wrong one",
                          "--key-env", "ATREST_TEST_KEY", "--key", "another", "--json",
                          ATREST_TEST_KEY=right)
        messages = json.loads(done.stdout)["channels"][0]["messages"]
        self.assertEqual(messages[0]["opened_by"], [2])
        self.assertNotIn("horse", done.stdout + done.stderr)

    def test_a_mistyped_option_does_not_print_the_key_behind_it(self):
        done = self.ended(64, "inspect", "fixtures/stores/aes/store", "--kye", "correct horse")
        self.assertNotIn("horse", done.stdout + done.stderr)


class ListTest(unittest.TestCase):
    def test_requirements_name_their_scenarios(self):
        listed = json.loads(atrest("list", "--json", "--requirements").stdout)
        scenarios = {each["id"]: each for each in json.loads(atrest("list", "--json").stdout)}
        self.assertEqual(len({each["id"] for each in listed}), len(listed))
        for requirement in listed:
            for name in requirement["scenarios"]:
                self.assertIn(requirement["id"], scenarios[name]["requirements"])


if __name__ == "__main__":
    unittest.main()
