#!/usr/bin/env python3
"""Runs as their users meet them: run_test.py PATH-TO-ATREST.

Jobs, subsets and orders, known failures, versions, disputes, kept runs (docs/test-a-server.md).
"""
import json
import os
import pathlib
import shlex
import shutil
import signal
import subprocess
import unittest
import xml.etree.ElementTree as ElementTree

from support.program import ATREST, ROOT, TIMEOUT_S, ProgramTest, atrest, is_alive, wait_until


def without_times(document):
    """A report without what may differ from run to run."""
    for name in ("seconds", "started_at", "calibration"):
        document.pop(name)
    for each in document["scenarios"]:
        each.pop("seconds")
    return document


class RunTest(ProgramTest):
    def report(self, *arguments):
        return super().report("run", *arguments)


class ScorecardTest(RunTest):
    def test_two_targets_have_a_column_each_and_every_link_has_its_anchor(self):
        summary = self.folder / "summary"
        _, document = self.report("crypto/any_format", "crypto/ideal", "--target", "inproc",
                                  "--target", "canary:plain", "--markdown", summary)
        cards = [target["scorecard"] for target in document["targets"]]
        self.assertEqual([card["rows"][0]["result"] for card in cards], ["known-defects", "fails"])
        self.assertRegex(summary.read_text(), r"on disk \| .*the rest holds.* \| \*\*FAILS")
        # This scenario is only for stores with their own format, and counts in no row of others.
        counted = {it["id"] for it in document["scenarios"]} - {"crypto/any_format/large_payloads"}
        for card in cards:
            self.assertEqual(sum(row["counts"]["scenarios"] for row in card["rows"]), len(counted))
        for defect in cards[0]["known_defects"]:
            page, anchor = defect["link"].split("#")
            self.assertIn(f'<a id="{anchor}">', (ROOT / page).read_text())
            self.assertIn(defect["link"], summary.read_text())


class JobsTest(RunTest):
    def test_jobs_change_nothing_but_times(self):
        for target in ("inproc", "canary:plain"):
            one = self.report("crypto", "--target", target, "--quick")
            several = self.report("crypto", "--target", target, "--quick", "--jobs", 3)
            self.assertEqual(one[0], several[0])
            self.assertEqual(without_times(one[1]), without_times(several[1]))

    def test_so_it_is_for_a_server_program(self):
        one = self.report("crypto/round_trip/golden_*", "--target", "reference")
        several = self.report("crypto/round_trip/golden_*", "--target", "reference", "--jobs", 2)
        self.assertEqual(without_times(one[1]), without_times(several[1]))

    def test_no_job_outlives_atrest(self):
        server = self.write("server", "#!/bin/sh\necho $$ >> \"$PIDS\"\nexec sleep 1000\n", True)
        pids = self.write("pids", "")
        run = subprocess.Popen(
            [ATREST, "run", "crypto/options/no_key", "crypto/round_trip", "--target", "reference",
             "--server", server, "--jobs", "2"], cwd=ROOT, stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL, env={**os.environ, "PIDS": str(pids)})
        wait_until(lambda: len(pids.read_text().split()) >= 2, "two jobs started no two servers")
        run.kill()
        run.wait(timeout=TIMEOUT_S)
        started = [int(pid) for pid in pids.read_text().split()]
        wait_until(lambda: not any(map(is_alive, started)), "a server outlived atrest")


class AdapterTest(RunTest):
    def test_what_targets_leave_behind_does_not_pile_up(self):
        starts = self.write("starts", "")
        adapter = self.write("adapter", f"#!/bin/sh\necho >> '{starts}'\n"
                             "cat | python3 adapters/python/adapter.py\n", True)
        run = subprocess.Popen([ATREST, "run", "crypto/round_trip", "--target", f"stdio:{adapter}"],
                               cwd=ROOT, stdout=subprocess.DEVNULL)
        wait_until(lambda: len(starts.read_text()) >= 6 or run.poll() is not None,
                   "the adapter was not started often enough")
        self.assertIsNone(run.poll())
        dead = [name for name, parent, state in processes()
                if name == "cat" and parent == run.pid and state == "Z"]
        run.terminate()
        self.assertEqual(run.wait(TIMEOUT_S), -signal.SIGTERM)
        self.assertEqual(dead, [])


SCENARIO_CASES = "testsuite[@name!='further findings'][@name!='run']/testcase"
# A server that hangs from its 60th start on, when some scenarios are over.
HANGING_SERVER = """#!/bin/sh
echo $$ >> "$STARTS"
[ "$(wc -l < "$STARTS")" -lt 60 ] || exec sleep 1000
exec "$SERVER" "$@"
"""


class InterruptionTest(RunTest):
    def check(self, how, *arguments):
        server = self.write("server", HANGING_SERVER, True)
        starts = self.write("starts", "")
        temporary = self.folder / "tmp"
        temporary.mkdir()
        junit, report, page = (self.folder / name for name in ("j.xml", "r.json", "r.html"))
        run = subprocess.Popen(
            [ATREST, "run", "crypto", "--target", "reference", "--server", server, "--junit", junit,
             "--json-file", report, "--html", page, *arguments], cwd=ROOT, text=True,
            stdout=subprocess.PIPE, stderr=subprocess.PIPE,
            env={**os.environ, "STARTS": str(starts), "TMPDIR": str(temporary),
                 "SERVER": str(pathlib.Path(ATREST).parent / "atrest-server")})
        wait_until(lambda: len(starts.read_text().split()) >= 60 or run.poll() is not None,
                   "the server was not started often enough")
        run.send_signal(how)
        printed, errors = run.communicate(timeout=TIMEOUT_S)
        self.assertEqual((run.returncode, errors), (-how, ""))
        document = json.loads(report.read_text())
        done = sum(not one.get("for_other_server") for one in document["scenarios"])
        self.assertGreater(done, 0)
        self.assertEqual(document["exit"], 128 + how)
        self.assertNotIn("harness-error", {one["verdict"] for one in document["scenarios"]})
        self.assertRegex(printed, rf"\nINTERRUPTED: {done} of \d+ scenarios completed")
        self.assertEqual(len(ElementTree.parse(junit).findall(SCENARIO_CASES)), done)
        error = ElementTree.parse(junit).find("testsuite[@name='run']/testcase/error")
        self.assertEqual(error.get("type"), "undecided")
        self.assertIn("INTERRUPTED", page.read_text())
        # Whatever ended the program, its folder is removed behind it.
        wait_until(lambda: not list(temporary.iterdir()), "temporary files are left")
        self.assertEqual([pid for pid in map(int, starts.read_text().split()) if is_alive(pid)], [])

    def test_reports_hold_what_was_done(self):
        self.check(signal.SIGINT)

    def test_so_they_do_with_jobs(self):
        self.check(signal.SIGTERM, "--jobs", "2")


class AgainTest(RunTest):
    def test_the_command_that_repeats_a_failure_names_all_of_the_target(self):
        document = self.report("crypto/round_trip/aes_restart", "--target", "canary:plain",
                               "--platform", "arm64", "--answer-ms", 5000, "--root", ROOT)[1]
        replay = document["scenarios"][0]["replay"]
        self.assertEqual(replay, "atrest run crypto/round_trip/aes_restart --target canary:plain "
                         f"--platform arm64 --answer-ms 5000 --root {shlex.quote(str(ROOT))}")
        self.ended(1, *shlex.split(replay)[1:])


class ComparisonTest(RunTest):
    def test_a_report_that_cannot_be_written_costs_no_run(self):
        for option in ("--json-file", "--html"):
            done = atrest("run", "--target", "inproc", "--target", "canary:plain", option,
                          self.folder / "none" / "report")
            self.assertEqual((done.returncode, done.stdout), (64, ""))
            self.assertIn("cannot write ", done.stderr)


class JunitTest(RunTest):
    def test_every_outcome_has_its_reason_as_text(self):
        junit = self.folder / "junit.xml"
        code, document = self.report("crypto", "--target", "canary:plain", "--quick", "--junit",
                                     junit)
        self.assertEqual(code, 1)
        messages = {each["id"]: each["message"] for each in document["scenarios"]}
        outcomes = 0
        for case in ElementTree.parse(junit).findall(SCENARIO_CASES):
            for outcome in ("failure", "error", "skipped"):
                for element in case.findall(outcome):
                    outcomes += 1
                    name = f"{case.get('classname')}/{case.get('name')}"
                    self.assertTrue(element.text.startswith(messages[name]), name)
        self.assertGreater(outcomes, 20)


def processes():
    """The name, parent and state of each process."""
    for path in pathlib.Path("/proc").glob("[0-9]*/stat"):
        try:
            before, _, behind = path.read_text(errors="replace").rpartition(")")
        except (FileNotFoundError, ProcessLookupError):  # it has gone meanwhile
            continue
        state, parent = behind.split()[:2]
        yield before.partition("(")[2], int(parent), state


class ChoiceTest(RunTest):
    def test_quick_claims_nothing_beyond_its_sample_and_names_a_missing_feature(self):
        code, document = self.report("--target", "reference", "--quick", "cluster/nodes/keys",
                                     "crypto/key_rotation")
        rows = {row["id"]: (row["result"], row["unsupported"], row["text"])
                for row in document["scorecard"]["rows"]}
        self.assertEqual((code, rows["cluster"]), (0, ("partly-tested", False, "partly tested")))
        self.assertEqual(rows["key-rotation"], ("not-tested", True, "not supported"))
        self.assertEqual(rows["cipher-switch"], ("not-tested", False, "not tested"))

    def test_one_suite(self):
        document = self.report("crypto/ideal", "crypto/round_trip", "--target", "inproc",
                               "--suite", "hardening")[1]
        self.assertEqual({each["suite"] for each in document["scenarios"]}, {"hardening"})
        self.assertEqual(atrest("run", "--target", "inproc", "--suite", "x").returncode, 64)

    def test_the_calibration_is_told(self):
        self.assertRegex(self.report("crypto/round_trip/aes_restart", "--target", "inproc")[1]
                         ["calibration"], r"^a start or stop takes up to \d+ ms; .* is 10000 ms$")


class KnownFailuresTest(RunTest):
    SWAP = "crypto/tampering/detect_swap"
    MESSAGE = ('step "all": accepted silently: something was delivered that was never published '
               "so")

    def with_list(self, text, *arguments):
        known = self.write("list.txt", text)
        code, document = self.report("--target", "inproc", "--known-failures", known, *arguments)
        return code, document

    def test_what_is_listed_fails_nothing(self):
        code, document = self.with_list(f"# unreviewed\n{self.SWAP} # {self.MESSAGE}\n", self.SWAP,
                                        "--strict")
        self.assertEqual((code, document["departures"]), (0, []))
        self.assertEqual(document["scorecard"]["counts"]["known"], 1)

    def test_everything_else_fails_the_run(self):
        entry = f"# unreviewed\n{self.SWAP} # {self.MESSAGE}\n"
        for text, runs, departure in (
                ("", self.SWAP, f"{self.SWAP}: finding, but not listed: {self.MESSAGE}"),
                (f"# unreviewed\n{self.SWAP} # other\n", self.SWAP,
                 f"{self.SWAP}: finding otherwise than listed: {self.MESSAGE}"),
                (entry + "crypto/round_trip/aes_restart # m\n", "crypto/round_trip/aes_restart",
                 "crypto/round_trip/aes_restart: listed, but its verdict is pass"),
                (entry + "nats/lines # m\n", "crypto/round_trip",
                 "nats/lines: listed, but there is no such scenario"),
                ("# unreviewed\ncrypto/options/program/spellings # m\n", "crypto/options/program",
                 "crypto/options/program/spellings: listed, but its verdict is skipped")):
            code, document = self.with_list(text, runs)
            self.assertEqual((code, document["departures"]), (1, [departure]))

    def test_departures_are_in_every_report(self):
        junit = self.folder / "junit.xml"
        known = self.write("list.txt", "")
        done = atrest("run", self.SWAP, "--target", "inproc", "--known-failures", known, "--junit",
                      junit)
        self.assertIn("FAILED: the run found 1 new failure", done.stdout)
        self.assertIn(f"failed  {self.SWAP}\n", done.stdout)
        failures = ElementTree.parse(junit).findall(".//testcase[failure]")
        self.assertEqual([each.get("name") for each in failures], ["detect_swap"])

    def test_departures_that_are_no_failures_are_in_every_report(self):
        junit = self.folder / "junit.xml"
        known = self.write("list.txt", "# unreviewed\ncrypto/round_trip/aes_restart # m\n")
        done = atrest("run", "crypto/round_trip", "--target", "inproc", "--known-failures", known,
                      "--junit", junit)
        line = "crypto/round_trip/aes_restart: listed, but its verdict is pass"
        self.assertIn(f"\nresults that do not match {known}:\n  {line}\n", done.stdout)
        self.assertEqual([each.text for each in ElementTree.parse(junit).findall(".//failure")],
                         [line + "\n"])

    def test_an_update_makes_the_run_pass(self):
        known = self.write("list.txt", f"# mine: https://example.org/7\n{self.SWAP} # "
                           f"{self.MESSAGE}\ncrypto/x # old\n")
        root = self.root_with(self.SWAP, "crypto/ideal/downgrade", "crypto/round_trip/aes_restart")
        arguments = ("--target", "inproc", "--known-failures", known, "--root", root)
        done = self.ended(0, "run", *arguments, "--update")
        self.assertIn("\ndropped: crypto/x # old\n", done.stdout)
        self.assertIn("\nadded: ", done.stdout)
        self.assertEqual(self.report(*arguments, "--strict")[0], 0)
        text = known.read_text()
        self.assertTrue(text.startswith(f"# mine: https://example.org/7\n{self.SWAP} "), text)
        self.assertIn(f" must-fail # {self.MESSAGE}\n\n", text)
        self.assertIn("# unreviewed\n", text)

    def test_no_update_of_a_target_in_trouble(self):
        known = self.write("list.txt", "# unreviewed\na # b\n")
        done = self.ended(70, "run", "--target", "stdio:exit 5", "--known-failures", known,
                          "--update", "--root", self.root_with(self.SWAP))
        self.assertIn(f"--update left {known} as it was", done.stderr)
        self.assertEqual(known.read_text(), "# unreviewed\na # b\n")

    def test_a_malformed_list_is_wrong_usage(self):
        known = self.write("list.txt", "a # b\n")
        done = atrest("run", self.SWAP, "--target", "inproc", "--known-failures", known)
        self.assertEqual((done.returncode, done.stderr),
                         (64, f"atrest: {known}:1: no reason stands above the entry\n"))


class DisputeTest(RunTest):
    def test_a_dispute_is_no_failure(self):
        code, document = self.report("crypto/disputed", "--target", "reference")
        self.assertEqual(code, 0)
        self.assertEqual({each["verdict"] for each in document["scenarios"]}, {"disputed"})
        self.assertEqual(document["scorecard"]["counts"]["disputed"], len(document["scenarios"]))
        listed = {each["id"]: each for each in json.loads(
            atrest("list", "--disputes", "--json").stdout)}
        for each in document["scenarios"]:
            self.assertIn(each["id"], listed[each["dispute"]]["scenarios"])

    def test_what_the_entry_does_not_explain_is_a_failure(self):
        code, document = self.report("crypto/disputed", "--target", "canary:nothing")
        self.assertEqual(code, 1)
        self.assertNotIn("disputed", {each["verdict"] for each in document["scenarios"]})

    def test_the_register_is_printed(self):
        printed = atrest("list", "--disputes").stdout
        self.assertIn("X-empty-variable  [D-05]", printed)


class KeepTest(RunTest):
    def test_a_kept_run_is_judged_the_same_again(self):
        # KeptRunTest in kept_run_test.cc does this with every scenario.
        for target in ("inproc", "canary:plain"):
            kept, judged = self.folder / target, self.folder / "judged.json"
            code, run = self.report("crypto/wrong_key", "crypto/tampering", "--quick", "--target",
                                    target, "--keep", kept, "--jobs", 2)
            done = atrest("judge", kept, "--json-file", judged)
            self.assertEqual((done.returncode, done.stderr), (code, ""))
            again = json.loads(judged.read_text())
            names = ("id", "verdict", "oracle", "requirement", "message", "trace", "log")
            self.assertEqual([{name: each[name] for name in names} for each in run["scenarios"]],
                             [{name: each[name] for name in names} for each in again["scenarios"]])

    def test_the_advised_command_repeats_a_users_scenario(self):
        own, kept, judged = (self.folder / name for name in ("bug.json", "kept", "judged.json"))
        shutil.copy("scenarios/crypto/round_trip/aes_restart.json", own)
        atrest("replay", own, "--target", "canary:plain", "--keep", kept)
        atrest("judge", kept, "--json-file", judged)
        advised = json.loads(judged.read_text())["scenarios"][0]["replay"]
        self.assertEqual(atrest(*advised.split()[1:]).returncode, 1, advised)

    def test_it_keeps_the_list_and_the_strictness_of_its_run(self):
        own, kept = self.write("own.txt", "# No known defect.\n"), self.folder / "kept"
        self.ended(0, "run", "crypto/tampering/detect_swap", "--target", "inproc")
        self.ended(1, "run", "crypto/tampering/detect_swap", "--target", "inproc", "--strict",
                   "--known-failures", own, "--keep", kept)
        for path in (kept, kept / "results.json"):
            self.assertIn("with --strict", self.ended(1, "judge", path).stdout)

    def test_a_run_that_has_not_ended_is_refused(self):
        kept = self.folder / "kept"
        self.report("crypto/round_trip/aes_restart", "--target", "inproc", "--keep", kept)
        (kept / "results.json").write_text("{")
        self.assertIn("is not JSON", self.ended(64, "judge", kept).stderr)
        (kept / "results.json").unlink()
        self.assertIn("has not ended", self.ended(64, "judge", kept).stderr)
        self.ended(64, "judge", self.folder / "none")

    def test_an_edited_scenario_is_replayed_and_changes_no_saved_result(self):
        name, kept = "crypto/tampering/detect_swap", self.folder / "kept"
        self.ended(1, "run", name, "--target", "inproc", "--keep", kept, "--known-failures", "none")
        path = kept / name / "scenario.json"
        self.ended(1, "replay", path, "--target", "inproc")
        scenario = json.loads(path.read_text())
        scenario["requirement"] = ["H-truncate-tail"]
        scenario["expect"] = [{"step": scenario["expect"][0]["step"], "errors": []}]
        path.write_text(json.dumps(scenario))
        self.ended(0, "replay", path, "--target", "inproc")
        self.ended(1, "judge", kept)


if __name__ == "__main__":
    unittest.main()
