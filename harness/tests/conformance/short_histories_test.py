#!/usr/bin/env python3
"""The rows try every short history: short_histories_test.py PATH-TO-ATREST."""
import sys
import unittest

from support.jetstream_client import SERVER
from support.program import ProgramTest

SWITCH = "short/aes_to_chacha/after_stop"


def store(*traits):
    return "--target", (f"stdio:{sys.executable} -BS adapters/testing/journal_store.py "
                        + " ".join(("two-ciphers", "silent", *traits)))


def row_of(report, name):
    return next(row for row in report["scorecard"]["rows"] if row["id"] == name)


def harm_in(report):
    return [(group["shortest"], group["count"], group["defect"]) for trial in report["scenarios"]
            for group in trial.get("enumeration", {}).get("differences", []) if group["is_harm"]]


class AdapterTest(ProgramTest):
    def test_a_fault_that_needs_one_pair_of_steps_fails_with_exactly_that_history(self):
        code, report = self.report("run", SWITCH, *store("drops-a-pair"), "--depth", 1)
        self.assertEqual((code, row_of(report, "cipher-switch")["bound"]["depth"]), (0, 1))
        code, report = self.report("run", SWITCH, *store("drops-a-pair"),
                                   "--keep", self.folder / "kept")
        self.assertEqual((code, row_of(report, "cipher-switch")["result"]), (1, "fails"))
        self.assertEqual({found[:2] for found in harm_in(report)}, {("plain: large, empty", 1)})
        saved = report["scenarios"][0]["enumeration"]["differences"][0]["file"]
        self.ended(1, "replay", saved, "--exit-code", *store("drops-a-pair"))
        self.ended(0, "replay", saved, "--exit-code", *store())

    def test_the_files_are_searched_for_the_payloads_of_each_history(self):
        code, report = self.report("run", "short/encrypted/after_kill", *store("copies-a-pair"))
        self.assertEqual((code, row_of(report, "payloads")["result"]), (1, "fails"))
        self.assertEqual(harm_in(report), [("plain: large, empty", 1, "")])

    def test_a_refusal_is_no_failure_unless_it_destroys_something(self):
        code, report = self.report("run", "short", *store("fixed"), "--depth", 1)
        self.assertEqual((code, report["counts"]["skipped"], report["counts"]["passed"]), (0, 6, 6))
        code, report = self.report("run", "short/wrong_key", *store("discards-on-key"),
                                   "--depth", 1)
        self.assertEqual((code, report["counts"]["failed"]), (1, 1))
        self.assertIn("plain: one", [found[0] for found in harm_in(report)])

    def test_a_baseline_and_an_updated_list_accept_only_what_they_have(self):
        job = ("run", "--ci", "short/wrong_key/after_kill", "--depth", 1, *store("discards-on-key"))
        self.ended(0, *job, "--baseline", store("discards-on-key")[1])
        self.ended(1, *job, "--baseline", store()[1])
        known = ("--known-failures", self.folder / "known.txt")
        self.ended(0, *job, *known, "--update")
        self.ended(0, *job, *known)


class ReportTest(ProgramTest):
    def test_a_row_states_its_bound_in_every_report(self):
        page = self.folder / "report.html"
        job = ("run", "wrong-key", "--target", "inproc", "--quick")
        code, report = self.report(*job, "--html", page)
        bound = row_of(report, "wrong-key")["bound"]
        self.assertEqual((code, bound["depth"], bound["tried"]), (0, 1, bound["histories"]))
        sentence = f"all {bound['histories']} histories of up to 1 step were tried"
        self.assertIn(sentence, page.read_text())
        self.assertIn(sentence, " ".join(self.ended(0, *job).stdout.split()))

    def test_each_trial_counts_in_the_row_of_its_change(self):
        _, report = self.report("run", "short", "--target", "inproc", "--depth", 0)
        rows = {one["id"].split("/")[1]: one["row"] for one in report["scenarios"]}
        self.assertEqual(rows, {"encrypted": "payloads", "first_key": "plaintext-store",
                                "aes_to_chacha": "cipher-switch", "chacha_to_aes": "cipher-switch",
                                "wrong_key": "wrong-key", "no_key": "wrong-key"})

    def test_a_pinned_suite_has_no_short_histories(self):
        _, report = self.report("run", "wrong-key", "--target", "inproc", "--quick",
                                "--suite-version", "0.9")
        self.assertNotIn("bound", row_of(report, "wrong-key"))


@unittest.skipUnless(SERVER, "there is no nats-server")
class JetstreamTest(ProgramTest):
    def build(self, fault):
        """A build that runs `fault` in the folder of its streams before a start with ChaCha."""
        return self.write("build", f"""#!/bin/bash
for a; do [ "$before" = -c ] && conf=$a; before=$a; done
if [ -n "$conf" ] && grep -qi chacha "$conf"; then
  cd "$(dirname "$conf")/store/jetstream/\\$G/streams" || exit 1
  {fault}
fi
exec "{SERVER}" "$@"
""", is_program=True)

    def new_harm(self, fault):
        code, report = self.report("run", SWITCH, "--depth", 1, "--server", self.build(fault))
        self.assertEqual(code, 1)
        return report, [found[0] for found in harm_in(report) if not found[2]]

    def test_only_the_planted_loss_is_new(self):
        _, new = self.new_harm("rm -rf */obs/*")
        self.assertEqual(new, ["plain: consumer"])

    def test_a_history_that_brings_the_server_down_is_found_among_the_others(self):
        report, new = self.new_harm("[ ! -d S7 ] || { echo 'panic: planted' >&2; exit 2; }")
        self.assertEqual(len(new), 1)
        bound = row_of(report, "cipher-switch")["bound"]
        self.assertEqual(bound["tried"], bound["histories"])


if __name__ == "__main__":
    unittest.main()
