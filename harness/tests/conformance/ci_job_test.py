#!/usr/bin/env python3
"""`atrest run --ci`, on servers with planted regressions: ci_job_test.py PATH-TO-ATREST."""
import json
import pathlib
import shlex
import shutil
import unittest

from support.jetstream_client import SERVER
from support.program import ATREST, ROOT, ProgramTest

REFERENCE = pathlib.Path(ATREST).with_name("atrest-server")
STARTS = "jetstream/restart/three_starts"
# Sets $conf and $store for the rest of a wrapper, which may then misbehave before each start.
WRAPPER = r"""#!/bin/bash
for a; do [ "$before" = -c ] && conf=$a; before=$a; done
[ -n "$conf" ] || exec SERVER "$@"
setting() { printf %b "$(sed -n "s/^ *$1: \"\(.*\)\"/\1/p" "$conf")"; }
store=$(setting store_dir)
FAULT
exec SERVER "$@"
"""


def rows_of(document):
    return {row["id"]: row for row in document["scorecard"]["rows"]}


class ReferenceTest(ProgramTest):
    def ci(self, *arguments):
        return self.report("run", "--ci", "--target", "reference", *arguments)

    def test_scenarios_and_workloads_share_one_scorecard(self):
        code, document = self.ci("crypto/round_trip/aes_restart", "crash/stan/new_store")
        self.assertEqual((code, document["exit"]), (0, 0))
        self.assertEqual([one["id"] for one in document["scenarios"]],
                         ["crypto/round_trip/aes_restart", "crash/stan/new_store"])
        self.assertEqual(rows_of(document)["payloads"]["result"], "partly-tested")
        self.assertEqual(rows_of(document)["crashes"]["defects"], ["stan-9"])

    def test_a_new_loss_in_a_crash_is_repeated_and_saved(self):
        code, document = self.ci("crash/stan/publish", "--fault", "crash/ext4-acked-before-sync",
                                 "--keep", self.folder / "kept")
        self.assertEqual((code, rows_of(document)["crashes"]["result"]), (1, "fails"))
        self.assertIn("crash/stan/publish failed in 2 of 2 attempts.", document["notices"])
        self.assertTrue(list(self.folder.glob("kept/crash/stan/publish/state-*/REPORT.md")))

    def test_a_hardening_failure_gives_1_and_is_named_without_a_list(self):
        code, document = self.ci("crypto/ideal/empty_key", "--known-failures", "none")
        self.assertEqual(code, 1)
        self.assertEqual([one["defect"] for one in document["scorecard"]["failures"]], ["stan-7"])

    def test_a_run_that_tests_nothing_says_so(self):
        self.assertEqual(self.ci(STARTS)[0], 3)
        self.assertEqual(self.ci("crash/stan/publish", "--no-recording")[0], 3)
        self.assertIn("no scenario matches crash/stan/publsh", self.ended(
            64, "run", "--ci", "--target", "reference", "crypto/ideal", "crash/stan/publsh").stderr)

    def test_a_fixed_defect_fails_only_the_list_of_a_user(self):
        scenario = "crypto/round_trip/aes_restart"
        entry = f"# Fixed by now: docs/server-defects.md#stan-3\n{scenario} # it failed\n"
        root = self.folder / "root"
        (root / "scenarios/known_failures").mkdir(parents=True)
        for path in [*ROOT.glob("scenarios/*.json"), ROOT / "harness", ROOT / "fixtures"]:
            (root / path.relative_to(ROOT)).symlink_to(path)
        shutil.copytree(ROOT / "scenarios/crypto/round_trip", root / "scenarios/crypto/round_trip")
        self.write("root/scenarios/known_failures/reference.txt", entry)
        code, document = self.ci(scenario, "--root", root)
        self.assertEqual(code, 0)
        self.assertIn(f"stan-3 no longer shows in {scenario}", " ".join(document["notices"]))
        self.assertEqual(self.ci(scenario, "--known-failures", self.write("own", entry))[0], 1)
        self.ended(0, "run", "--target", "reference", scenario, "--root", root)

    def test_a_list_accepts_only_the_crash_defects_that_it_names(self):
        named = self.write("named", "stan-9\n")
        self.assertEqual(self.ci("crash/stan/new_store", "--known-failures", named)[0], 0)
        other = self.write("other", "# https://example.org/1\ncrash/stan/publish P1-acked # *\n")
        self.assertEqual(self.ci("crash/stan/new_store", "--known-failures", other)[0], 1)
        self.ended(0, "run", "--target", "reference", "crypto/round_trip/aes_restart",
                   "--known-failures", other)

    def test_a_program_is_asked_what_it_is(self):
        _, document = self.report("run", "--server", REFERENCE, "crypto/round_trip/aes_restart")
        self.assertEqual((document["target"], document["exit"]), ("nats-streaming-server", 0))
        self.assertIn("answers neither as", self.ended(64, "run", "--server", "true").stderr)
        self.assertIn("cannot be run", self.ended(64, "crash", "--server", "./absent").stderr)
        self.assertIn("one --server for each", self.ended(
            64, "run", *["--target", "reference"] * 3, *["--server", REFERENCE] * 2).stderr)


@unittest.skipUnless(SERVER, "there is no nats-server")
class JetstreamTest(ProgramTest):
    def wrapper(self, fault):
        text = WRAPPER.replace("SERVER", shlex.quote(str(SERVER))).replace("FAULT", fault)
        return self.write("wrapper", text, True)

    def test_a_key_in_the_log_counts_even_once_and_also_without_ci(self):
        mark = self.folder / "has logged"
        server = self.wrapper('ls "$store"/jetstream/*/streams/* &>/dev/null &&\n'
                              f'  mkdir "{mark}" 2>/dev/null && echo "[INF] $(setting key)" >&2')
        code, document = self.report("run", "--ci", "--server", server, STARTS)
        self.assertEqual((code, rows_of(document)["logs"]["result"]), (1, "fails"))
        self.assertIn(f"{STARTS} failed in 1 of 2 attempts.", " ".join(document["notices"]))
        mark.rmdir()
        self.assertIn("H-secret-in-log", self.ended(1, "run", "--server", server, STARTS).stdout)

    def test_a_known_crash_defect_does_not_hide_the_same_loss_in_another_workload(self):
        workload = "crash/jetstream/consumer"
        self.assertEqual(self.report("run", "--ci", "--server", SERVER, workload)[0], 0)
        server = self.wrapper('for f in "$store"/jetstream/*/streams/*/msgs/1.blk; do\n'
                              '  [ -s "$f" ] && cat "$f" >"$f.copy" && mv "$f.copy" "$f"\ndone')
        code, document = self.report("run", "--ci", "--server", server, workload)
        self.assertEqual((code, rows_of(document)["crashes"]["result"]), (1, "fails"))

    def test_two_builds_begin_with_their_difference(self):
        server = self.wrapper('echo "[INF] Store key: $(setting key)" >&2')
        paths = {suffix: self.folder / f"report.{suffix}" for suffix in ("md", "json", "html")}
        output = self.ended(1, "run", "--server", SERVER, "--server", server, STARTS, "--markdown",
                            paths["md"], "--json-file", paths["json"], "--html",
                            paths["html"]).stdout
        self.assertRegex(output, rf"(?s)\npassed +passed \+ H-[^\n]*{STARTS}  <>\n.*\nScorecard ")
        self.assertRegex(paths["md"].read_text(), r"(?s)Scenario that differs.*\| Question")
        self.assertIn("The results differ in 1 scenario", paths["html"].read_text())
        document = json.loads(paths["json"].read_text())
        self.assertEqual([run["target"] for run in document["targets"]], [str(SERVER), str(server)])
        self.assertTrue(document["scenarios"][0]["differs"])


if __name__ == "__main__":
    unittest.main()
