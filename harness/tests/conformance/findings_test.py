#!/usr/bin/env python3
"""Further findings and the lists of releases, on the installed nats-server.

    findings_test.py PATH-TO-ATREST

A wrapper around the server reports another version or logs the key. The tests use a small copy of
the suite, with lists of their own.
"""
import shutil
import sys
import unittest

from support.jetstream_client import SERVER, server_version
from support.program import ROOT, ProgramTest

PASSES = "jetstream/disk/encrypted"
CRASHES = "jetstream/damage/short_consumer_state"
WRAPPER = """#!{python}
import os, re, sys
if sys.argv[1:] == ["-v"]:
    sys.exit(print("nats-server: v{version}"))
if {logs_key} and "-c" in sys.argv:
    with open(sys.argv[sys.argv.index("-c") + 1]) as config:
        for key in re.findall(r'\\bkey: "(.*)"', config.read()):
            key = key.encode().decode("unicode_escape")
            print("[1] 2026/01/01 00:00:00.000000 [INF] key", key, file=sys.stderr, flush=True)
os.execv("{server}", ["{server}"] + sys.argv[1:])
"""


class FindingsTest(ProgramTest):
    def setUp(self):
        super().setUp()
        self.release = server_version()
        self.root = self.folder / "root"
        self.lists = self.root / "scenarios/known_failures"
        self.lists.mkdir(parents=True)
        for name in ("fixtures", "harness"):
            (self.root / name).symlink_to(ROOT / name)
        for name in ("requirements", PASSES, CRASHES):
            copy = self.root / f"scenarios/{name}.json"
            copy.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / f"scenarios/{name}.json", copy)
        self.list = self.lists / f"jetstream-{self.release}.txt"
        self.list.touch()
        self.run_on(0, "--update")
        self.list.write_text(self.list.read_text().replace("unreviewed", "Reviewed: README.md"))

    def arguments(self, suffix="", logs_key=False):
        wrapper = WRAPPER.format(python=sys.executable, version=self.release + suffix,
                                 logs_key=logs_key, server=SERVER)
        return "--target", "nats-server", "--server", self.write("server", wrapper, is_program=True)

    def run_on(self, code, *arguments, **server):
        return self.ended(code, "run", "--root", self.root, *self.arguments(**server),
                          *arguments).stdout

    def test_a_key_in_the_log_is_found_in_scenarios_about_something_else(self):
        self.run_on(0, "--strict")
        code, document = self.report("run", "--root", self.root, *self.arguments(logs_key=True),
                                     "--strict")
        self.assertEqual(code, 1)
        self.assertEqual([one["known"] != "" for one in document["scenarios"]], [True, False])
        for scenario in document["scenarios"]:
            new = [one["requirement"] for one in scenario["findings"] if not one["known"]]
            self.assertEqual(new, ["H-secret-in-log"])
        output = self.run_on(1, logs_key=True)
        self.assertEqual(output.count("required    H-secret-in-log: "), 1)
        self.assertIn("and in 1 more", output)
        self.run_on(1, PASSES, "--strict", "--known-failures", "none", logs_key=True)

    def test_update_makes_a_finding_known_and_it_need_not_show_again(self):
        self.assertIn(f"added: {PASSES} H-secret-in-log canary ",
                      self.run_on(0, "--update", "--strict", logs_key=True))
        self.assertIn("# Reviewed: README.md\n", self.list.read_text())
        self.assertIn("\nKnown defects that ", self.run_on(0, "--strict", logs_key=True))
        self.run_on(0, "--strict")

    def test_a_release_without_a_list_is_compared_with_the_nearest(self):
        (self.lists / "jetstream-1.0.0.txt").touch()
        with self.list.open("a") as file:
            file.write(f"\n# Fixed since: README.md\n{PASSES} # something else\n")
        self.assertIn("may have fixed it", self.run_on(0))
        output = self.run_on(0, "--strict", suffix="-dev")
        self.assertIn(f"no list of known defects for release {self.release}-dev", output)
        self.assertIn(self.list.name, output)
        self.assertIn("--update", output)
        self.run_on(1, "--known-failures", "none", suffix="-dev")
        self.list.write_text("")
        self.run_on(1, suffix="-dev")

    def test_the_list_of_a_new_release_takes_its_reasons_from_the_nearest(self):
        self.run_on(0, "--update", suffix="-RC.1")
        written = (self.lists / f"jetstream-{self.release}-RC.1.txt").read_text()
        self.assertIn(f"# Reviewed: README.md\n{CRASHES} - crashed ", written)
        self.run_on(64, "--update", "--known-failures", "none")


if __name__ == "__main__":
    unittest.main()
