"""What the gate runs, and how it reports the difference to a baseline: gate_test.py ATREST."""
import fnmatch
import itertools
import json
import pathlib
import re
import shlex
import unittest

import harm_table_test
from support.faulty_builds import damaging
from support.jetstream_client import SERVER
from support.program import ROOT, ProgramTest
from support.system_calls import forbid

SWITCH = "jetstream/ciphers/aes_to_chacha"
AT_SWITCH = 'grep -qi chacha "$conf" && '
# It keeps each file that matches PATTERN under another name while it is stopped.
RENAMING = r"""#!/bin/bash
for a; do [ "$before" = -c ] && conf=$a; before=$a; done
[ -n "$conf" ] || exec SERVER "$@"
streams=$(printf %b "$(sed -n 's/^ *store_dir: "\(.*\)"/\1/p' "$conf")")/jetstream/\$G/streams
shopt -s nullglob extglob
for file in "$streams"/PATTERN.other; do RESTORE; done
SERVER "$@" &
trap 'kill -TERM $!' TERM INT
while kill -0 $! 2>/dev/null; do wait $!; done
for file in "$streams"/PATTERN; do mv "$file" "$file.other"; done
"""


@unittest.skipUnless(SERVER, "there is no nats-server")
class ChoiceTest(ProgramTest):
    def plan(self, *more):
        """What the gate would run for both kinds of server. The last of so many shards is empty."""
        results = self.folder / "results.json"
        ids = set()
        for target in (("--server", SERVER), ("--target", "reference")):
            self.ended(3, "run", "--gate", *target, *more, "--shard", "999/1000",
                       "--results", results)
            ids |= {piece["id"] for piece in json.loads(results.read_text())["pieces"]
                    if not piece["is_for_other_server"]}
        return ids

    def test_the_whole_gate_has_every_test_of_the_table_of_harms(self):
        cells = itertools.product(harm_table_test.CHANGES, harm_table_test.HARMS, (True, False))
        needed = {harm_table_test.gate_test_of(*cell) for cell in cells
                  if not harm_table_test.why_impossible(*cell)}
        self.assertEqual(needed - self.plan(), set())

    def test_it_does_not_pass_if_its_crash_workloads_cannot_be_traced(self):
        done = self.ended(2, "run", "--gate", "crash/jetstream/purge/always", "--server", SERVER,
                          before=forbid("ptrace"), LSAN_OPTIONS="detect_leaks=0")
        self.assertIn("--no-recording skips them", " ".join(done.stdout.split()))

    def test_each_defect_of_encryption_has_a_reproducer_in_the_gate_or_a_reason(self):
        ids = self.plan()
        for defect in json.loads((ROOT / "scenarios/defects.json").read_text()):
            is_of_encryption = (
                defect.get("of_encryption") or defect["section"] in ("keys", "exposure")
                or re.search(r"crypt|cipher|\bkey file|\bkey\b(?! without)|conver|plaintext",
                             defect["summary"]))
            reproducers = defect.get("scenarios", []) + defect.get("workloads", [])
            is_in_gate = any(fnmatch.filter(ids, pattern) or fnmatch.filter(ids, pattern + "/*")
                             for pattern in reproducers)
            with self.subTest(defect["id"]):
                needs_reason = is_of_encryption and not (is_in_gate or "no_reproducer" in defect)
                self.assertEqual("not_in_gate" in defect, bool(needs_reason))

    def test_each_scenario_that_the_gate_names_exists(self):
        entries = json.loads((ROOT / "scenarios/gate.json").read_text())
        named = {name for entry in entries for name in entry.get("add", [])
                 if not name.startswith("short/")}
        self.assertGreater(len(named), 30)
        self.assertEqual(named - self.plan(), set())

    def test_a_misspelt_category_is_refused(self):
        root = self.root_with("crypto/round_trip/aes_restart")
        (root / "scenarios/gate.json").write_text('[{"why": "", "categories": ["wrong-keys"]}]')
        done = self.ended(64, "run", "--gate", "--target", "inproc", "--root", root)
        self.assertIn("no category wrong-keys", done.stderr)

    def test_a_named_scenario_runs_although_the_gate_leaves_it_out(self):
        left_out = "short/chacha_to_aes/after_stop"
        self.assertNotIn(left_out, self.plan())
        self.assertEqual(self.plan(left_out), {left_out})


@unittest.skipUnless(SERVER, "there is no nats-server")
class DifferenceTest(ProgramTest):
    def gate(self, code, server, baseline, *selection):
        """The lines of the console, and the scorecard with its rows by id."""
        path = self.folder / "report.json"
        done = self.ended(code, "run", "--gate", *(selection or [SWITCH]), "--server", server,
                          "--baseline", baseline, "--json-file", path)
        card = json.loads(path.read_text())["scorecard"]
        return done.stdout.splitlines(), {**card, "rows": {row["id"]: row for row in card["rows"]}}

    def renaming(self, name, pattern, restore='mv "$file" "${file%.other}"'):
        text = RENAMING.replace("SERVER", shlex.quote(str(SERVER))).replace("PATTERN", pattern)
        return self.write(name, text.replace("RESTORE", restore), True)

    def test_a_green_gate_has_a_line_for_each_row_and_one_for_the_shared_defects(self):
        lines, card = self.gate(0, SERVER, SERVER, SWITCH, "jetstream/ciphers/empty_stream",
                                "jetstream/keys/wrong_key_and_stream_made")
        self.assertEqual(card["rows"]["cipher-switch"]["comparison"], "same")
        self.assertNotIn("fixes", card)
        self.assertRegex("\n".join(lines), r"\A[^\n]*as a gate.*\n(.*  the same.*\n)+"
                         r"Cluster Raft logs +not shown.*\n(.*  the same.*\n)*"
                         r"Not new: js-\d+, js-.*\n3 scenarios: .*\npassed, exit 0.*\Z")

    def test_a_fix_is_better_and_its_reversal_is_a_regression_that_a_line_can_accept(self):
        faulty = damaging(self, "faulty", AT_SWITCH + "rm -rf ORDERS")
        lines, card = self.gate(0, SERVER, faulty)
        self.assertEqual(card["rows"]["cipher-switch"]["comparison"], "better")
        self.assertEqual([fix["scenarios"] for fix in card["fixes"]], [[SWITCH]])
        self.assertRegex("\n".join(lines), "\nFixed since the baseline: .*ORDERS is lost")

        lines, card = self.gate(1, faulty, SERVER)
        self.assertEqual(card["rows"]["cipher-switch"]["comparison"], "worse")
        self.assertRegex(lines[0], f"^Regression in {SWITCH}: ")
        self.assertRegex("\n".join(lines), r"\n  baseline +Its step \d+ was: read ORDERS.*passed")
        self.assertRegex(" ".join(lines), f"the build is {faulty} and the baseline is ")
        [advice] = [line for line in lines if "--accept-regression" in line]
        accepting = (SWITCH, *shlex.split(advice.replace("REASON", "It is retired.")))
        lines, card = self.gate(0, faulty, SERVER, *accepting)
        self.assertIn("Accepted as intended: It is retired.", lines)
        self.assertNotIn("only your list or baseline", " ".join(lines))
        self.assertEqual(card["rows"]["cipher-switch"]["comparison"], "worse")
        self.gate(0, SERVER, faulty, *accepting)

    def test_a_fix_that_only_an_exhaustive_test_shows_is_named(self):
        test = "short/aes_to_chacha/after_stop"
        # Known defects lose the empty streams in both builds, and could hide a further loss.
        faulty = damaging(self, "faulty", AT_SWITCH + "rm -rf U1")
        _, card = self.gate(0, SERVER, faulty, test, "--depth", 0)
        self.assertEqual([fix["scenarios"] for fix in card["fixes"]], [[test]])

    def test_a_run_with_a_regression_names_no_fix(self):
        build = damaging(self, "build", AT_SWITCH + "rm -rf U1")
        baseline = damaging(self, "baseline", AT_SWITCH + "rm -rf ORDERS")
        _, card = self.gate(1, build, baseline, SWITCH, "short/aes_to_chacha/after_stop",
                            "--depth", 0)
        self.assertNotIn("fixes", card)

    def test_a_fix_of_a_listed_failure_does_not_fail(self):
        known = self.write("known.txt", f"# It is lost: https://example.org/1\n"
                           f"{SWITCH} * stream_lost must-fail\n")
        self.gate(0, SERVER, SERVER, SWITCH, "--known-failures", known)
        self.ended(1, "run", SWITCH, "--server", SERVER, "--known-failures", known)

    def test_a_scenario_outside_the_gate_is_said_to_be_so(self):
        done = self.ended(3, "run", "--gate", "jetstream/bystanders/update", "--server", SERVER)
        self.assertIn("jetstream/bystanders/update is outside the gate", done.stderr)

    def test_a_fault_that_the_baseline_has_only_once_is_no_fix(self):
        racy = damaging(self, "racy", AT_SWITCH + 'mkdir "$0.seen" 2>&- && rm -rf ORDERS')
        _, card = self.gate(0, SERVER, racy)
        self.assertTrue(pathlib.Path(f"{racy}.seen").exists())
        self.assertEqual(card["rows"]["cipher-switch"]["comparison"], "same")

    def test_a_smaller_loss_of_what_the_baseline_loses_is_no_regression(self):
        less = damaging(self, "less", AT_SWITCH + "rm ORDERS/msgs/1.blk")
        more = damaging(self, "more", AT_SWITCH + "rm -rf ORDERS")
        self.gate(0, less, more)
        self.gate(1, more, less)

    def test_a_baseline_that_does_not_start_has_not_lost_less(self):
        refusing = self.write("refusing", f"""#!/bin/bash
[[ $1 == -v ]] || ! grep -qi chacha "${{@: -1}}" || exit 1
exec {shlex.quote(str(SERVER))} "$@"
""", True)
        self.gate(0, SERVER, refusing, "short/aes_to_chacha/after_stop", "--depth", 0)

    def test_a_fault_without_the_change_fails_only_the_last_row_and_only_once(self):
        faulty = damaging(self, "faulty", "rm -rf ORDERS")
        _, card = self.gate(1, faulty, SERVER, SWITCH, "jetstream/ciphers/chacha_to_aes")
        self.assertEqual([name for name, row in card["rows"].items() if row["result"] == "fails"],
                         ["other"])
        self.assertEqual([len(failure["scenarios"]) for failure in card["failures"]], [2])

    def test_files_under_other_names_fail_only_a_strict_run(self):
        build = self.renaming("build", "*/obs/*/meta.inf")
        scenario = "jetstream/disk/every_file"
        _, card = self.gate(0, build, SERVER, scenario)
        self.assertIn("J-consumer-stored", [one["requirement"] for one in card["differences"]])
        log = self.ended(0, "run", scenario, "--server", build).stdout
        self.assertIn("What atrest cannot parse in them was only searched", log)
        self.gate(1, build, SERVER, scenario, "--strict", "--keep", self.folder / "kept")
        self.ended(1, "judge", self.folder / "kept")

    def test_renamed_files_that_the_server_does_not_read_again_are_a_loss(self):
        build = self.renaming("build", "*/obs/*/meta.inf", restore=":")
        self.gate(1, build, SERVER, "jetstream/ciphers/keeps_acks")


if __name__ == "__main__":
    unittest.main()
