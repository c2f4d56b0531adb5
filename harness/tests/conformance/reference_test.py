#!/usr/bin/env python3
"""Server programs as targets, over the wire: reference_test.py PATH-TO-ATREST [CLASS...].

The reference server, which stands beside atrest, in every scenario and everything that was measured
of the real server; and that no server outlives atrest, however that ends.
"""
import os
import signal
import subprocess
import unittest

from support.program import (ATREST, ROOT, SELFTEST, TIMEOUT_S, ProgramTest, atrest, is_alive,
                             wait_until)

# What the reference cannot do.
LACKING = [f'the target lacks the capability "{name}"'
           for name in ("cluster", "power", "key_rotation", "cipher_switch", "format:own")]
LACKING.append('the target lacks the capability "older_server": no --older-server is given')
SLOW_SERVER = """#!/bin/sh
echo $$ >> "$PIDS"
sleep 1000 &
echo $! >> "$PIDS"
trap '' TERM INT
wait
"""


class Case(ProgramTest):
    def check(self, code, document, at_least):
        unexpected = [(each["id"], each["message"]) for each in document["scenarios"]
                      if each["verdict"] not in ("pass", "rejected-as-expected", "finding",
                                                 "disputed")
                      and each["message"] not in LACKING]
        self.assertEqual(unexpected, [])
        self.assertEqual(code, 0)
        self.assertGreaterEqual(document["scorecard"]["counts"]["scenarios"], at_least)

    def run_all_of(self, *patterns, at_least):
        code, document = self.report("run", *patterns, "--target", "reference", "--strict",
                                     "--jobs", "4")
        self.check(code, document, at_least)
        self.assertEqual(document["departures"], [])

    def keep_and_judge(self, *options):
        kept = self.folder / "kept"
        run = self.ended(0, "run", "crypto/tampering", "stan", "--target", "reference", "--keep",
                         kept, "--jobs", 2, *options)
        self.assertEqual(self.ended(0, "judge", kept).stdout.splitlines()[-1],
                         run.stdout.splitlines()[-1])


class LongTest(Case):
    def test_every_scenario_of_nodes_is_as_expected(self):
        self.run_all_of("cluster/nodes", "cluster/faults", at_least=98)

    def test_a_kept_run_is_judged_the_same_again(self):
        self.keep_and_judge()


class ReferenceTest(Case):
    def test_every_scenario_of_a_server_is_as_expected(self):
        self.run_all_of("crypto", "nats", "stan", "store", at_least=263)

    def test_each_folder_of_scenarios_of_nodes_has_one_that_is_as_expected(self):
        self.run_all_of("cluster/nodes", "cluster/faults", "--quick", at_least=10)

    def test_a_kept_sample_is_judged_the_same_again(self):
        self.keep_and_judge("--quick")

    def test_everything_measured_comes_out_as_measured(self):
        self.check(*self.report("measured", "--target", "reference", program=SELFTEST),
                   at_least=160)
        self.ended(1, "measured", "stores/aes", "--target", "inproc", "--fault",
                   "key/without-channel", program=SELFTEST)


class TargetFileTest(ProgramTest):
    def refusal_of(self, *arguments):
        done = atrest("run", "crypto/options/no_key", *arguments)
        return done.returncode, done.stdout + done.stderr

    def test_a_malformed_one_is_told(self):
        for text, why in (("[]", "/: an object is expected"),
                          ("{}", '/: "name" and "program" are needed'),
                          ('{"name": "x", "program": "y", "colour": "red"}',
                           '/colour: unknown member'),
                          ('{"name": "x", "program": "y", "arguments": "-a"}',
                           '/arguments: an array is expected')):
            path = self.write("target.json", text)
            code, output = self.refusal_of("--target", path)
            self.assertEqual((code, output), (64, f"atrest: {path}: {why}\n"))

    def test_a_program_that_is_not_there_is_an_invalid_input(self):
        code, output = self.refusal_of("--target", "reference", "--server", "/nonexistent/server")
        self.assertEqual(code, 64)
        self.assertIn("/nonexistent/server: No such file or directory", output)


class NothingIsLeftTest(ProgramTest):
    def check(self, how):
        server = self.write("server", SLOW_SERVER, True)
        pids = self.write("pids", "")
        run = subprocess.Popen(
            [ATREST, "run", "crypto/options/no_key", "--target", "reference", "--server", server],
            cwd=ROOT, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL,
            env={**os.environ, "PIDS": str(pids), "TMPDIR": str(self.folder)})
        try:
            # The version is asked first, by a start of its own.
            wait_until(lambda: len(pids.read_text().split()) >= 2, "the server never started")
            run.send_signal(how)
        finally:
            run.wait(timeout=TIMEOUT_S)
        started = pids.read_text().split()
        self.assertGreaterEqual(len(started), 2)
        wait_until(lambda: not any(map(is_alive, started)), "a server outlived atrest")

    def test_after_an_interrupt(self):
        self.check(signal.SIGINT)

    def test_after_a_kill(self):
        self.check(signal.SIGKILL)

    def test_after_a_crash(self):
        # A sanitizer would report SIGSEGV as a finding.
        self.check(signal.SIGABRT)


if __name__ == "__main__":
    unittest.main()
