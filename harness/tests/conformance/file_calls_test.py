"""Tests the recording of file system calls end to end: file_calls_test.py ATREST SERVER."""
import json
import os
import sys
import unittest

from support.program import ROOT, ProgramTest
from support.system_calls import SYSTEM_CALLS, forbid

SERVER = os.path.abspath(sys.argv.pop(1))
PAYLOAD = "q7Rw2Kx9Lm4Zt8Vb3Nc6Hy5J"
KEY = "f3Gd8Sp1Xa6Ue9Wo2Ti7"

# The example adapter, except that each payload passes through a temporary file, byte by byte.
SPOOLING_ADAPTER = f"""
import base64, sys, tempfile
sys.path.insert(0, {str(ROOT / "adapters/python")!r})
import adapter
publish = adapter.Adapter.publish
def spool_and_publish(self, request):
    with tempfile.NamedTemporaryFile(prefix="spool-", buffering=0) as file:
        for byte in base64.b64decode(request["payloads"][0]):
            file.write(bytes([byte]))
    return publish(self, request)
adapter.Adapter.publish = spool_and_publish
adapter.main()
"""


@unittest.skipUnless(SYSTEM_CALLS, "calls are recorded only on x86-64 and arm64")
class FileCallsTest(ProgramTest):
    def setUp(self):
        """Makes the test's folder a root that has only the test's own scenarios."""
        super().setUp()
        (self.folder / "scenarios/calls").mkdir(parents=True)
        for name in ("harness", "fixtures", "scenarios/requirements.json", "scenarios/checks.json",
                     "scenarios/disputes.json"):
            (self.folder / name).symlink_to(ROOT / name)

    def scenario(self, name="leak", encrypt=True, requirement="D-01", suite="conformance"):
        settings = {"encrypt": True, "key_option": "K"} if encrypt else {}
        self.write(f"scenarios/calls/{name}.json", json.dumps({
            "title": "A message is published", "suite": suite,
            "level": "MUST" if suite == "conformance" else "SHOULD",
            "requirement": [requirement], "keys": {"K": KEY},
            "needs": ["file"], "expect": "model" if suite == "conformance" else "ideal",
            "steps": [{"start": settings}, {"publish": {"channel": "foo", "payloads": [PAYLOAD]}},
                      {"stop": {}}]}))
        return "calls/" + name

    def adapter(self):
        return f"stdio:{sys.executable} -B {self.write('spooling.py', SPOOLING_ADAPTER)}"

    def wrapper(self, commands):
        script = self.write("wrapper", f'#!/bin/sh\n{commands}\nexec {SERVER} "$@"\n', True)
        return "--target", "reference", "--server", script

    def run_reported(self, code, *arguments, **how):
        """Returns the console's output and the JSON report."""
        path = self.folder / "report.json"
        done = self.ended(code, *arguments, "--root", self.folder, "--json-file", path, **how)
        return done.stdout, json.loads(path.read_text())

    def test_a_short_lived_file_of_an_adapter_is_found_and_found_again_in_the_saved_run(self):
        kept = self.folder / "kept"
        _, report = self.run_reported(1, "run", self.scenario(), "--target", self.adapter(),
                                      "--keep", kept)
        message = report["scenarios"][0]["message"]
        self.assertTrue(message.endswith(
            "it was written in plaintext to <tmp>/spool-*, which was later removed"), message)
        _, again = self.run_reported(1, "judge", kept)
        self.assertEqual(again["scenarios"][0]["message"], message)

    def test_plaintext_is_allowed_while_encryption_is_off(self):
        _, report = self.run_reported(0, "run", self.scenario(encrypt=False),
                                      "--target", self.adapter())
        self.assertFalse(report.get("notices"))

    def test_a_key_that_a_wrapper_writes_is_found_and_not_printed(self):
        target = self.wrapper('file=$(mktemp); echo "$@" >"$file"; rm "$file"')
        scenario = self.scenario(requirement="H-key-on-disk", suite="hardening")
        output, report = self.run_reported(1, "run", scenario, *target, "--strict")
        self.assertIn("key K, as it is: it was written in plaintext to <tmp>/tmp.*, which was "
                      "later removed", report["scenarios"][0]["message"])
        self.assertNotIn(KEY, output)

    def test_without_a_recording_the_run_goes_on_and_says_so_once(self):
        scenarios = self.scenario("one"), self.scenario("two")
        for why, options, before in [("ptrace is not permitted", [], forbid("ptrace")),
                                     ("seccomp is not permitted", [], forbid("seccomp")),
                                     ("--no-recording was given", ["--no-recording"], None)]:
            with self.subTest(why):
                page = self.folder / "report.html"
                # LeakSanitizer needs ptrace too.
                output, report = self.run_reported(0, "run", *scenarios, "--target", self.adapter(),
                                                   "--html", page, *options, before=before,
                                                   LSAN_OPTIONS="detect_leaks=0")
                self.assertEqual(" ".join(output.split()).count(why), 1, output)
                self.assertEqual(json.dumps(report["notices"]).count(why), 1)
                self.assertIn(why, page.read_text())

    def test_a_target_that_does_not_start_under_a_tracer_runs_without_one(self):
        target = self.wrapper("grep -q 'TracerPid:.0$' /proc/$$/status || exit 1")
        _, report = self.run_reported(0, "run", self.scenario(), *target)
        self.assertEqual(report["scenarios"][0]["verdict"], "pass")
        self.assertIn("does not start under a tracer", json.dumps(report["notices"]))


if __name__ == "__main__":
    unittest.main()
