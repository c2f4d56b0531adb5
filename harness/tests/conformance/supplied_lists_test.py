#!/usr/bin/env python3
"""The supplied lists hold however a server is observed or built.

Usage: supplied_lists_test.py ATREST SERVER
"""
import json
import os
import re
import sys
import unittest

from support import program
from support.jetstream_client import SERVER

REFERENCE = os.path.abspath(sys.argv.pop(1)) if len(sys.argv) > 1 else ""
LISTS = program.ROOT / "scenarios/known_failures"
HOOKS = program.ROOT / "ci/servers/hooks.json"
# Their known defects show in temporary files, and in the server's exit code.
SCENARIOS = ("jetstream/config/variable_cut_short", "jetstream/damage/short_consumer_state",
             "jetstream/backup/restore")
# Behind hooks, the server is killed at a point that these scenarios do not name.
ABANDONED = ("jetstream/interrupt/enable_encryption",
             "jetstream/conversions/full_disk_encrypted_later")


class ListsTest(unittest.TestCase):
    def test_what_is_listed_for_a_temporary_file_is_listed_for_the_file_that_it_becomes(self):
        # A recording shows the temporary file first, and the defect is reported only once.
        for path in LISTS.glob("*.txt"):
            lines = [line.partition(" # ")[0] for line in path.read_text().splitlines()]
            for line in lines:
                permanent = line.replace(".key.tmp", ".key")
                self.assertTrue(permanent in lines, f"{path.name} lacks {permanent}")

    def test_no_pattern_ends_in_the_details_of_a_panic(self):
        for path in LISTS.rglob("*.txt"):
            self.assertEqual(re.findall(r'evidence="[^"]*runtime error: [^"]*[^*"]"(?! must-fail)',
                                        path.read_text()), [], path.name)


class ServersTest(program.ProgramTest):
    def in_background(self, extends):
        """A target whose start hook returns at once, so that no exit code is seen."""
        hooks = json.loads(HOOKS.read_text())["hooks"]
        hooks["start"] = ('"$ATREST_PROGRAM" "$@" >>"$ATREST_LOG" 2>&1 & '
                          'echo $! >"$ATREST_SCRATCH/pid"')
        return self.write("target.json", json.dumps({"extends": extends, "hooks": hooks}))

    @unittest.skipUnless(SERVER, "there is no nats-server")
    def test_seeing_less_of_jetstream_creates_no_failure(self):
        for how in (["--no-recording"], ["--target", HOOKS],
                    ["--target", self.in_background("nats-server")]):
            with self.subTest(how):
                done = self.ended(0, "run", "--ci", "--server", SERVER, *how, *SCENARIOS)
                self.assertIn("js-24", done.stdout)

    @unittest.skipUnless(SERVER, "there is no nats-server")
    def test_a_start_that_cannot_be_interrupted_creates_no_failure(self):
        done = self.ended(0, "run", "--ci", "--server", SERVER, "--target", HOOKS, *ABANDONED,
                          "jetstream/restart/empty_then_written")
        self.assertIn("so it cannot be interrupted (2)", done.stdout)

    def test_an_exit_code_that_is_not_seen_creates_no_failure(self):
        self.ended(0, "run", "--ci", "crypto/options/program/no_key",
                   "--server", REFERENCE,
                   "--target", self.in_background("nats-streaming-server"))

    def test_a_library_may_add_details_to_a_refusal(self):
        for edit, code in (("s/too small$/& 4096/", 0), ("s/too small$/too large/", 1)):
            wrapper = self.write("wrapper", f"""#!/bin/bash
                set -o pipefail
                for word; do [[ $word = */raft ]] && log=$word/tc/raft.log; done
                [ "$(stat -c %s "$log" 2>/dev/null)" = 4096 ] || exec {REFERENCE} "$@"
                {REFERENCE} "$@" 2>&1 | sed '{edit}' >&2
                """, True)
            self.ended(code, "run", "--strict", "cluster/nodes/damage/log_cut_at_4096",
                       "--target", "nats-streaming-server", "--server", wrapper)


if __name__ == "__main__":
    unittest.main()
