#!/usr/bin/env python3
"""The job that checks the register of defects, and records a new release.

Usage: register_test.py ATREST
"""
import contextlib
import copy
import io
import json
import pathlib
import re
import tempfile
import unittest
from unittest import mock

import register
from register import defect_pages, release_lists, supplied_lists
from defect_replay import ABSENT, ATTEMPTS_MAX, PRESENT, UNDECIDED, Replay, Server, Trial
from support import program
from support.jetstream_client import SERVER, server_version

FIRST, SECOND = "jetstream/config/empty_key", "jetstream/config/empty_variable"
UPGRADE = "jetstream/upgrade/three_starts"
OLD = Server(pathlib.Path("old"), "2.14.5")
NEW = Server(pathlib.Path("new"), "2.16.0", OLD)


def defect(name="js-1", releases=("2.14.5..",), scenarios=(FIRST,), **more):
    return {"id": name, "summary": "It fails.", "releases": list(releases),
            "scenarios": list(scenarios), **more}


def replay(answer, *showing, name="js-1"):
    return Replay(answer, [
        {"id": one, "verdict": "fail" if one in showing else "pass", "message": "",
         "defect": name if one in showing else ""} for one in (FIRST, SECOND, UPGRADE)])


def tried(one, *replays, server=OLD, races=()):
    """The last replay is repeated for as long as the trial asks."""
    entries = [supplied_lists.Entry(f"# docs/server-defects.md#{one['id']}", f"{race} * * may-pass")
               for race in races]
    trial = Trial(one, server, [supplied_lists.List(pathlib.Path("list"), "2.14.5", [], entries)])
    return trial.run(lambda *_: replays[min(len(trial.replays), len(replays) - 1)])


class TrialTest(unittest.TestCase):
    def assert_fault(self, trial, text):
        self.assertEqual(len(trial.faults()), 1, trial.faults())
        self.assertIn(text, trial.faults()[0])

    def test_a_correct_entry_needs_one_replay(self):
        for trial in (tried(defect(), replay(PRESENT, FIRST)),
                      tried(defect(releases=["2.9.10"]), replay(ABSENT)),
                      tried(defect(releases=["2.9.10"]), replay(UNDECIDED))):
            self.assertEqual((trial.faults(), len(trial.replays)), ([], 1))

    def test_a_wrong_range_is_a_fault(self):
        self.assert_fault(tried(defect(), replay(ABSENT)), "`releases` has 2.14.5")
        self.assert_fault(tried(defect(releases=["2.9.10"]), replay(PRESENT, FIRST)),
                          "`releases` lacks 2.14.5")

    def test_a_defect_that_cannot_be_tested_is_not_taken_as_confirmed(self):
        self.assert_fault(tried(defect(), replay(UNDECIDED)), "could not be confirmed")
        broken = Replay(UNDECIDED, [{"id": "atrest", "verdict": "harness-error", "message": "no"}])
        self.assert_fault(tried(defect(releases=["2.9.10"]), broken), "could not be replayed")

    def test_each_named_scenario_must_show_the_defect_on_its_releases(self):
        both = defect(scenarios=[FIRST, SECOND])
        self.assert_fault(tried(both, replay(PRESENT, FIRST)), f"{SECOND}: pass")
        for other in (both | {"scenario_releases": {SECOND: ["2.15.1.."]}},
                      defect(scenarios=["jetstream/config"])):
            self.assertEqual(tried(other, replay(PRESENT, FIRST)).faults(), [])

    def test_a_defect_may_show_in_a_later_attempt(self):
        self.assertEqual(tried(defect(), replay(ABSENT), replay(PRESENT, FIRST)).faults(), [])

    def test_a_race_that_does_not_occur_is_only_reported(self):
        trial = tried(defect(), replay(ABSENT), races=[FIRST])
        self.assertEqual((trial.faults(), len(trial.replays)), ([], ATTEMPTS_MAX))
        self.assertIn("race", trial.excuse())
        self.assert_fault(tried(defect(scenarios=[FIRST, SECOND]), replay(ABSENT), races=[FIRST]),
                          "nothing shows it")

    def test_a_release_without_a_scenario_is_reported_as_not_confirmed(self):
        trial = tried(defect(scenario_releases={FIRST: ["2.15.1.."]}), replay(ABSENT))
        self.assertEqual(trial.faults(), [])
        self.assertIn("none of its scenarios", trial.excuse())

    def test_an_upgrade_is_demanded_only_with_an_older_server(self):
        upgrade = defect(scenarios=[UPGRADE])
        alone = tried(upgrade, replay(UNDECIDED))
        self.assertEqual(alone.faults(), [])
        self.assertIn("earlier series", alone.excuse())
        self.assert_fault(tried(upgrade, replay(ABSENT), server=NEW), "`releases` has 2.16.0")

    def test_a_defect_of_the_older_server_is_not_blamed_on_the_newer_one(self):
        fixed = defect(releases=["2.14.5"], scenarios=[FIRST, UPGRADE])
        self.assertEqual(tried(fixed, replay(PRESENT, UPGRADE), server=NEW).faults(), [])
        self.assert_fault(tried(fixed, replay(PRESENT, FIRST), server=NEW), "lacks 2.16.0")


class NewReleaseTest(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.folder / "crash").mkdir()
        for path in release_lists.paths_of(OLD.release, self.folder):
            path.write_text("# Of 2.14.5.\n" + "".join(
                f"\n# docs/server-defects.md#{name}\n{FIRST} J-kept # {text}\n"
                for name, text in (("js-1", "fixed"), ("js-2", "remains"), ("js-3", "race"))))
        self.paths = release_lists.paths_of(NEW.release, self.folder)
        self.trials = [
            tried(defect("js-1"), replay(ABSENT), server=NEW),
            tried(defect("js-2"), replay(PRESENT, FIRST, name="js-2"), server=NEW),
            tried(defect("js-3"), replay(ABSENT), server=NEW, races=[FIRST]),
            tried(defect("js-4", ["2.9.10"]), replay(PRESENT, FIRST, name="js-4"), server=NEW)]

    def update(self, arguments):
        self.assertEqual(arguments[-4:], ["--server", "new", "--older-server", "old"])
        if arguments[0] == "run":
            self.paths[0].write_text(f"{self.paths[0].read_text()}\n# unreviewed\n{SECOND} # new\n")
        return 0

    def test_it_gets_lists_ranges_and_a_report(self):
        release_lists.write_lists(NEW, self.trials, self.update, self.folder)
        scenarios, crashes = map(supplied_lists.read, self.paths)
        self.assertEqual((scenarios.release, scenarios.older), ("2.16.0", ["2.14.5"]))
        self.assertEqual([entry.line.split()[-1] for entry in crashes.entries], ["remains", "race"])
        lists = supplied_lists.read_all(self.folder)
        release_lists.adjust_ranges(NEW, self.trials, lists)
        self.assertEqual([trial.defect["releases"] for trial in self.trials],
                         [["2.14.5"], ["2.14.5.."], ["2.14.5.."], ["2.9.10", "2.16.0.."]])
        self.assertRegex(release_lists.changes(NEW, self.trials, lists),
                         r"2.16.0, compared with 2.14.5\s+Fixed:\s+js-1: It fails.\s+"
                         r"New, and on record:\s+js-4: It fails.\s+"
                         rf"New, and not on record:\s+{SECOND} # new\s+Not confirmed:\s+js-3")

    def test_a_run_without_a_result_leaves_no_list(self):
        with self.assertRaises(release_lists.NotRecorded):
            release_lists.write_lists(NEW, self.trials, lambda _: 70, self.folder)
        self.assertFalse(any(path.exists() for path in self.paths))

    def test_only_the_changed_ranges_of_the_register_are_rewritten(self):
        text = defect_pages.REGISTER.read_text()
        defects = json.loads(text)
        self.assertEqual(release_lists.with_ranges(text, defects), text)
        defects[1]["releases"] = ["2.9.10", "2.16.0.."]
        self.assertEqual(json.loads(release_lists.with_ranges(text, defects)), defects)


@unittest.skipUnless(SERVER, "there is no nats-server")
class RealServerTest(unittest.TestCase):
    def checked(self, **ranges):
        """The exit code and the output for js-21 and js-26, with these ranges instead of theirs."""
        if not release_lists.paths_of(server_version(), supplied_lists.FOLDER)[0].exists():
            self.skipTest("this release has no list")
        defects = copy.deepcopy(defect_pages.load())
        for one in defects:
            one["releases"] = ranges.get(one["id"].replace("-", "_"), one["releases"])
        output = io.StringIO()
        with (tempfile.TemporaryDirectory() as reports, contextlib.redirect_stdout(output),
              mock.patch.object(defect_pages, "load", return_value=defects)):
            code = register.main([program.ATREST, "--servers", SERVER, "--reports", reports,
                                  "--defects", "js-21", "js-26"])
        return code, output.getvalue()

    def test_the_failure_of_a_scenario_is_listed_as_it_is_and_not_as_a_pattern(self):
        lists = sorted((program.ROOT / "scenarios/known_failures").glob("*.txt"))
        self.assertTrue(lists)
        for path in lists:
            patterns = re.findall(r"(?m)^[^ #\n]+ # .*(?:\*/| at \*).*", path.read_text())
            self.assertEqual(patterns, [], path.name)

    def test_the_register_holds(self):
        code, output = self.checked()
        self.assertEqual(code, 0, output)
        self.assertRegex(output, r"(?m)^js-26 +present$")

    def test_a_release_that_is_missing_from_a_range_fails_the_job(self):
        code, output = self.checked(js_26=["2.2.0"])
        self.assertEqual(code, 1, output)
        self.assertIn(f"js-26: `releases` lacks {server_version()}, on which {FIRST} shows", output)


if __name__ == "__main__":
    unittest.main()
