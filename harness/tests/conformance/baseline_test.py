#!/usr/bin/env python3
"""`fuzz` and `run` tell a regression from a failure of the baseline: baseline_test.py ATREST."""
import json
import shlex
import sys
import unittest

from support.faulty_builds import damaging
from support.jetstream_client import SERVER
from support.program import ROOT, ProgramTest, atrest

# A correct store, except that FAULT may change the `messages` of each read.
ADAPTER = """
import os, sys, time
sys.path.insert(0, FOLDER)
import planted_store
correct = planted_store.Adapter.read
def is_first():
    return not os.path.exists(__file__ + ".seen") and open(__file__ + ".seen", "w")
def read(self, request):
    messages = correct(self, request)["messages"]
    FAULT
    return {"messages": messages}
planted_store.Adapter.read = read
STORE, start = [], planted_store.Adapter.start
planted_store.Adapter.start = lambda self, it: STORE.append(it["directory"]) or start(self, it)
planted_store.main()
"""
CASE = ("--property", "property/crypto/round_trip", "--seed", 3, "--cases", 1, "--steps", 6,
        "--no-recording")
SCENARIO = "crypto/round_trip/aes_restart"
CHANNELS = "crypto/round_trip/several_channels"


class BaselineTest(ProgramTest):
    def fuzz(self, code, *arguments):
        """The log, and the failures that are neither on record nor left to --strict."""
        path = self.folder / "fuzz.json"
        log = self.ended(code, "fuzz", *arguments, "--json-file", path).stdout
        return log, [failure for failure in json.loads(path.read_text())["failures"]
                     if failure["suite"] == "conformance" and not failure["defect"]]


class AdapterTest(BaselineTest):
    def adapter(self, fault="pass"):
        text = ADAPTER.replace("FOLDER", repr(str(ROOT / "adapters/testing")))
        name = f"adapter{len(list(self.folder.glob('*.py')))}.py"
        path = self.write(name, text.replace("FAULT", fault))
        return "stdio:" + shlex.join([sys.executable, "-BS", str(path)])

    def pair(self, fault, baseline_fault="pass"):
        return "--target", self.adapter(fault), "--baseline", self.adapter(baseline_fault)

    def test_a_shared_loss_is_reported_and_saved_apart(self):
        pair = self.pair("del messages[:1]", "del messages[:1]")
        log, failures = self.fuzz(0, *CASE, *pair, "--keep", self.folder / "kept",
                                  "--shrink-time", 0, "--verbose")
        self.assertEqual({failure["rule"] for failure in failures}, {"baseline"})
        self.assertIn("seen in 2 of 2 attempts, and in 1 of 1 on the baseline\n", log)
        self.assertTrue(list(self.folder.glob("kept/baseline/*.json")))
        self.assertFalse((self.folder / "kept/new").exists())
        self.assertRegex(self.ended(0, "run", SCENARIO, *pair, "--verbose").stdout,
                         rf"(?s){SCENARIO} +\(also in the baseline\).*\n  baseline +{SCENARIO}")

    def test_a_larger_loss_in_the_same_step_is_a_regression(self):
        pair = self.pair("del messages[:2]", "del messages[:1]")
        log, failures = self.fuzz(1, *CASE, *pair)
        self.assertEqual(failures[0]["rule"], "regression")
        self.assertRegex(log, r"(?s)\nfailed \(regression\): .*\nFAILED, exit 1: ")
        code, document = self.report("run", SCENARIO, *pair)
        self.assertEqual((code, document["scenarios"][0]["rule"]), (1, "regression"))

    def test_a_loss_after_the_shared_failure_is_a_regression(self):
        shared = 'if request["channel"] == "orders": del messages[:1]'
        self.ended(0, "run", CHANNELS, *self.pair(shared, shared))
        done = self.ended(1, "run", CHANNELS, *self.pair("del messages[:1]", shared))
        self.assertRegex(done.stdout, "only here +acknowledged messages are lost")

    def test_a_loss_counts_even_once_and_keeps_its_store(self):
        log, failures = self.fuzz(
            1, *CASE, "--target", self.adapter("if messages and is_first(): del messages[0]"),
            "--keep", self.folder / "kept", "--shrink-time", 0)
        self.assertEqual((failures[0]["rule"], failures[0]["recurrence"]["flaky"]), ("new", True))
        self.assertIn("seen in 1 of 2 attempts\n", log)
        self.assertTrue(list(self.folder.glob("kept/*.store-after/log")))
        self.assertFalse(list(self.folder.glob("kept/.*")))

    def test_a_crash_that_does_not_repeat_is_flaky(self):
        log, failures = self.fuzz(0, *CASE, *self.pair("if is_first(): os._exit(3)"), "--verbose")
        self.assertEqual([failure["rule"] for failure in failures], ["flaky"])
        self.assertIn("seen in 1 of 3 attempts, and in 0 of 10 on the baseline\n", log)

    def test_a_flaky_failure_of_three_cases_adds_up(self):
        # Only the first of each case's three attempts fails.
        fault = ('note = open(__file__ + ".stores", "a+"); note.write(STORE[0] + "\\n"); '
                 "note.seek(0); len(set(note)) % 3 == 1 and os._exit(3)")
        for cases, code, rule in ((2, 0, "flaky"), (3, 1, "new")):
            _, failures = self.fuzz(code, *CASE[:5], cases, *CASE[6:], "--jobs", 1,
                                    "--target", self.adapter(fault))
            self.assertEqual([(one["rule"], one["count"]) for one in failures], [(rule, cases)])

    def test_a_build_that_hangs_does_not_pass(self):
        hang = "time.sleep(900)"
        _, failures = self.fuzz(2, *CASE, *self.pair(hang), "--case-time", 4000)
        self.assertEqual((failures[0]["kind"], failures[0]["recurrence"]["seen"]), ("timeout", 2))
        self.fuzz(2, *CASE, *self.pair(hang, hang), "--case-time", 300)

    def test_a_small_regression_passes_on_the_baseline(self):
        # The smallest scenario that fails on the build has one message, and fails on both.
        pair = self.pair("del messages[:1]", "if len(self.store.messages) == 1: del messages[:1]")
        _, [failure, *_] = self.fuzz(1, *CASE, *pair, "--keep", self.folder / "kept")
        self.assertTrue(failure["reproduced"])
        self.assertIn("/kept/new/", failure["file"])
        self.ended(1, "replay", failure["file"], "--target", pair[1])
        self.ended(0, "replay", failure["file"], "--target", pair[3])

    def test_a_baseline_that_cannot_start_is_refused_first(self):
        for command in (("fuzz", *CASE), ("run", SCENARIO)):
            for baseline in ("stdio:false", "false", "./absent", "absent.json", ""):
                done = self.ended(64, *command, "--target", "reference", "--baseline", baseline)
                self.assertIn("--baseline", done.stderr)
                self.assertEqual(done.stdout, "")

    def test_a_hook_that_would_start_the_build_again_is_refused(self):
        done = atrest("run", SCENARIO, "--target", "reference", "--start-hook", 'exec false "$@"',
                      "--stop-hook", "true", "--baseline", "./upstream")
        self.assertIn("does not mention $ATREST_PROGRAM", done.stderr)

    def test_crash_workloads_are_compared_too(self):
        job = ("run", "--ci", "--target", "reference", "--known-failures", "none", "--baseline",
               "reference")
        code, document = self.report(*job, "crash/stan/new_store")
        self.assertEqual((code, document["scenarios"][0]["rule"]), (0, "baseline"))
        code, document = self.report(*job, "crash/stan/publish", "--fault",
                                     "crash/ext4-acked-before-sync")
        self.assertEqual((code, document["scenarios"][0]["rule"]), (1, "regression"))


@unittest.skipUnless(SERVER, "there is no nats-server")
class JetstreamTest(BaselineTest):
    def wrapper(self, name, fault):
        return damaging(self, name, fault)

    def test_a_loss_after_the_shared_failure_is_a_regression(self):
        baseline = self.wrapper("baseline", "rm -rf ORDERS")
        job = ("run", "jetstream/bystanders/update", "--baseline", baseline, "--server")
        self.ended(0, *job, baseline)
        self.assertRegex(self.ended(1, *job, self.wrapper("build", "rm -rf ORDERS OTHER")).stdout,
                         r"(?s)regression.*OTHER")

    def test_an_exposure_in_a_second_stream_is_a_regression(self):
        leak = 'printf %b "$(grep " key:" "$conf")" | tee >/dev/null ORDERS/note'
        baseline = self.wrapper("baseline", leak)
        job = ("run", "--ci", "jetstream/bystanders/early_kill", "--baseline", baseline, "--server")
        self.assertIn("are also in the baseline", self.ended(0, *job, baseline, "--verbose").stdout)
        self.ended(1, *job, self.wrapper("build", leak + " OTHER/note"))

    def test_a_loss_at_every_second_start_is_a_regression(self):
        build = self.wrapper("build", 'rmdir "$0.odd" 2>&- || { mkdir "$0.odd"; rm -rf ./*; }')
        _, failures = self.fuzz(1, "--property", "property/jetstream/history", "--cases", 1,
                                "--seed", 3, "--steps", 8, "--server", build, "--baseline", SERVER)
        self.assertEqual(failures[0]["rule"], "regression")

    def test_a_users_list_outranks_the_signatures_in_a_variant(self):
        job = ("run", "--ci", "jetstream/keys/no_key_and_stream_made+kill",
               "jetstream/keys/wrong_key_and_stream_made+kill", "--server", SERVER)
        self.ended(0, *job)
        entries = "# We accept these: https://example.org/1\n* H-js-names # *\n* H-js-keystream # *"
        self.ended(1, *job, "--known-failures", self.write("known.txt", entries))

    def test_a_baseline_of_another_kind_is_refused(self):
        self.assertIn("JetStream servers, or neither",
                      self.ended(64, "fuzz", "--server", SERVER, "--baseline", "inproc").stderr)


if __name__ == "__main__":
    unittest.main()
