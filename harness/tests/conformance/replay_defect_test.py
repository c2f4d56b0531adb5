#!/usr/bin/env python3
"""`atrest replay` with the id of a defect, and with --keep: replay_defect_test.py ATREST."""
import json
import pathlib
import shlex
import subprocess
import textwrap
import unittest

from support.jetstream_client import SERVER, server_series
from support.program import ATREST, ROOT, TIMEOUT_S, ProgramTest

REFERENCE = pathlib.Path(ATREST).with_name("atrest-server")


class ReferenceTest(ProgramTest):
    def test_a_defect_is_found_in_a_scenario_or_its_id_is_refused(self):
        output = self.ended(1, "replay", "#STAN-7", "--server", REFERENCE).stdout
        self.assertRegex(output, r"(?s)^stan-7: An empty key.*\nPRESENT +.* has stan-7\.\n")
        self.assertIn("no known defect stan-700",
                      self.ended(64, "replay", "stan-700", "--target", "inproc").stderr)

    def test_another_kind_of_server_gives_no_answer(self):
        self.assertIn("UNDECIDED", self.ended(2, "replay", "js-1", "--target", "reference").stdout)

    def test_a_failure_that_is_not_on_record_gives_no_answer(self):
        self.ended(1, "replay", "stan-15", "--target", "inproc")
        output = self.ended(2, "replay", "stan-15", "--target", "canary:nothing").stdout
        self.assertIn("not on record", output)

    def test_the_report_of_what_no_script_can_check_gives_a_command_that_can(self):
        self.ended(1, "replay", ROOT / "scenarios/crypto/ideal/empty_key.json", "--target",
                   "inproc", "--keep", self.folder / "kept")
        folder = self.folder / "kept/empty_key"
        self.assertFalse((folder / "reproduce.sh").exists())
        [command] = [line for line in (folder / "REPORT.md").read_text().splitlines()
                     if line.startswith("    atrest replay ")]
        self.ended(1, *shlex.split(command.replace("TARGET", "inproc"))[1:], "--root", ROOT,
                   cwd=folder)


@unittest.skipUnless(SERVER, "there is no nats-server")
class JetstreamTest(ProgramTest):
    def test_the_answer_is_that_of_the_release(self):
        code, document = self.report("replay", "js-1", "--server", SERVER)
        self.assertEqual(code, 1 if server_series() >= (2, 14) else 0)
        self.assertEqual(document["exit"], code)
        self.assertLessEqual({one["defect"] for one in document["scenarios"]}, {"", "js-1"})

    def test_a_defect_that_only_a_crash_workload_shows(self):
        output = self.ended(1, "replay", "js-9", "--server", SERVER, "--keep",
                            self.folder / "kept").stdout
        self.assertNotRegex(output, r"js-(?!9\b)\d")
        self.assertIn("**Known defect:** js-9 ", "".join(
            path.read_text() for path in self.folder.glob("kept/crash/**/REPORT.md")))

    def test_the_scenario_of_the_manual_is_saved_with_a_script(self):
        page = (ROOT / "docs/reproduce-a-bug.md").read_text()
        text = textwrap.dedent(page[page.index("\n    {\n"):page.index("\n    }\n") + 7])
        scenario = self.write("bug.json", json.dumps(json.loads(text)))
        forgetful = self.write("forgetful", f"""#!/bin/bash
for a; do [ "$before" = -c ] && conf=$a; before=$a; done
[ -n "$conf" ] && store=$(printf %b "$(sed -n 's/^ *store_dir: "\\(.*\\)"/\\1/p' "$conf")")
[ -n "$store" ] && rm -rf "$store/jetstream"
exec {shlex.quote(str(SERVER))} "$@"
""", True)
        self.ended(1, "replay", scenario, "--server", forgetful, "--keep", self.folder / "kept")
        done = subprocess.run(["bash", self.folder / "kept/bug/reproduce.sh", forgetful],
                              env={"PATH": "/usr/bin:/bin", "TMPDIR": str(self.folder)},
                              stdin=subprocess.DEVNULL, capture_output=True, text=True,
                              timeout=TIMEOUT_S, check=False)
        self.assertEqual(done.returncode, 1, done.stdout + done.stderr)


if __name__ == "__main__":
    unittest.main()
