#!/usr/bin/env python3
"""The three answers for a file, through the manual's probe: replay_answer_test.py ATREST."""
import json
import os
import shlex
import subprocess
import textwrap
import unittest

from support.jetstream_client import SERVER, server_series
from support.program import ATREST, ROOT, TIMEOUT_S, ProgramTest

GOOD, BAD, SKIP, ABORT = 0, 1, 125, 255
START = {"start": {"key_option": "K"}}
HISTORY = [START, {"make_stream": {"stream": "S"}},
           {"publish": {"channel": "S", "payloads": ["the first order"]}}, {"stop": {}}]
READ = {"read": {"channel": "S", "from": "first"}}
# A wrapper's test of whether the store of this start already has a stream.
HAS_STREAM = """for a; do [ "$before" = -c ] && conf=$a; before=$a; done
[ -n "$conf" ] && store=$(printf %b "$(sed -n 's/^ *store_dir: "\\(.*\\)"/\\1/p' "$conf")")
[ -d "$store/jetstream/\\$G/streams/S" ]"""


class AnyServerTest(ProgramTest):
    def test_a_hardening_failure_is_present(self):
        arguments = ("replay", ROOT / "scenarios/crypto/ideal/empty_key.json", "--target", "inproc")
        self.assertIn("\nPRESENT ", self.ended(1, *arguments).stdout)

    def test_a_scenario_for_another_server_is_undecided(self):
        arguments = ("replay", ROOT / "scenarios/jetstream/disk/reload.json", "--target", "inproc")
        self.assertIn("\nUNDECIDED ", self.ended(2, *arguments).stdout)

    def test_an_expectation_that_a_refusal_has_cut_off_is_not_absent(self):
        def start(key):
            return {"start": {"encrypt": True, "key": key}}
        file = self.write("mine.json", json.dumps({
            "title": "Mine", "requirement": ["D-01"], "suite": "conformance", "level": "MUST",
            "needs": ["file"], "keys": {"K": "the key of today", "W": "another key entirely"},
            "steps": [start("K"), {"publish": {"channel": "foo", "payloads": ["the one payload"]}},
                      {"stop": {}}, start("W"), {"stop": {}}, start("K"),
                      {"read": {"channel": "foo", "from": "first"}, "as": "read"}],
            "expect": [{"step": "read", "receives": [[1, "the one payload"]]}]}))
        store = f"stdio:python3 {ROOT}/adapters/testing/planted_store.py"
        self.assertIn("were not checked", self.ended(2, "replay", file, "--target", store).stdout)
        self.ended(0, "replay", file, "--target", "inproc")

    def test_the_steps_are_shown_once_for_several_failures(self):
        file = ROOT / "scenarios/crypto/round_trip/aes_restart.json"
        output = self.ended(1, "replay", file, "--target", "inproc", "--fault",
                            "nonce/begins-again").stdout
        self.assertGreater(output.count("\n  required "), 1, output)
        self.assertEqual(output.count("\n  step 1 "), 1, output)


@unittest.skipUnless(SERVER, "there is no nats-server")
class JetstreamTest(ProgramTest):
    def scenario(self, *steps, **members):
        return self.write("bug.json", json.dumps({
            "title": "A bug", "requirement": ["J-kept"], "suite": "conformance", "level": "MUST",
            "needs": ["jetstream", "file", "program"], "steps": steps, "expect": "model",
            "keys": {"K": "the first key of mine", "N": "the second key of mine"}, **members}))

    def server(self, name, lines):
        return self.write(name, f'#!/bin/bash\n{lines}\nexec {shlex.quote(str(SERVER))} "$@"\n',
                          True)

    def broken(self):
        return self.server("broken", '[ "$1" = -v ] || { echo "[FTL] it is broken" >&2; exit 1; }')

    def shell(self, code, *command):
        path = os.path.dirname(ATREST) + os.pathsep + os.environ["PATH"]
        done = subprocess.run(command, cwd=ROOT, stdin=subprocess.DEVNULL, capture_output=True,
                              env={**os.environ, "PATH": path, "TMPDIR": str(self.folder)},
                              text=True, timeout=TIMEOUT_S, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout

    def probe(self, code, bug, server):
        page = (ROOT / "docs/reproduce-a-bug.md").read_text()
        [text] = [one for one in page.split("\n\n") if one.startswith("    BUILD")]
        text = textwrap.dedent(text).replace("BUILD", "true").replace("js-1", '"$1"')
        return self.shell(code, "sh", "-c", text.replace("./candidate", '"$2"'), "-", bug, server)

    def test_a_build_that_cannot_start_is_skipped(self):
        bug = self.scenario(*HISTORY, START, READ)
        self.probe(GOOD, bug, SERVER)
        self.probe(SKIP, bug, self.broken())
        self.probe(SKIP, bug, self.server("mute", "exit 2"))
        self.probe(ABORT, bug, self.folder / "missing")
        # This scenario expects a refusal.
        self.probe(SKIP, "js-26", self.broken())
        self.ended(2, "replay", bug, "--server", self.broken())
        self.ended(2, "replay", bug, "--server", self.broken(), "--exit-code", "--keep",
                   self.folder / "kept")
        self.assertEqual(list(self.folder.glob("kept/**/REPORT.md")), [])

    def test_refused_settings_are_skipped(self):
        self.probe(SKIP, self.scenario(*HISTORY, {"start": {"key_option": "K", "cipher": "odd"}},
                                       READ), SERVER)
        self.probe(SKIP, self.scenario(
            START, {"make_stream": {"stream": "S", "options": {"max_msg_size": "large"}}},
            HISTORY[2], READ), SERVER)

    def test_a_start_that_fails_after_the_history_is_bad_and_its_script_agrees(self):
        bug = self.scenario(*HISTORY, START, READ)
        faulty = self.server("faulty", HAS_STREAM + ' && { echo "[FTL] it is broken"; exit 1; }')
        self.ended(1, "replay", bug, "--server", faulty, "--exit-code", "--keep",
                   self.folder / "kept")
        folder = self.folder / "kept/bug"
        self.probe(BAD, folder, faulty)
        for code, server in ((1, faulty), (0, SERVER), (2, self.broken())):
            self.shell(code, "bash", folder / "reproduce.sh", server)

    def test_the_script_of_a_start_that_should_be_refused_tells_a_fix_from_a_broken_build(self):
        self.ended(1, "replay", "js-26", "--server", SERVER, "--keep", self.folder / "kept")
        folder = self.folder / "kept/jetstream/config/empty_key"
        self.assertRegex((folder / "REPORT.md").read_text(),
                         r"Known defect:\*\* js-26 .*An empty key.*\n.*Recorded for:\*\* \S.*\n"
                         r".*server-defects\.md#js-26")
        fixed = self.server("fixed", """for a; do
  [ -f "$a" ] && grep -q 'key: ""' "$a" && { echo "[FTL] the key is empty"; exit 1; }
done""")
        for code, server in ((1, SERVER), (0, fixed), (2, self.broken())):
            self.shell(code, "bash", folder / "reproduce.sh", server)
        self.probe(GOOD, folder, fixed)

    def test_a_listed_refusal_outranks_the_model_which_goes_on(self):
        forgetful = self.server("forgetful", HAS_STREAM + ' && rm -r "$store/jetstream"')
        refused = {"make_consumer": {"stream": "S", "consumer": "c" * 300}, "as": "refused"}
        bug = self.scenario(*HISTORY[:3], refused, HISTORY[3], START, READ, expect=[{
            "step": "refused",
            "answer": "consumer name is too long, maximum allowed is 255 (10102)"}])
        self.probe(GOOD, bug, SERVER)
        self.probe(BAD, bug, forgetful)

    def test_a_reduced_scenario_with_listed_deliveries_passes_on_a_correct_server(self):
        forgetful = self.server("forgetful", HAS_STREAM + ' && rm -r "$store/jetstream"')
        bug = self.scenario(*HISTORY, START, {**READ, "as": "all"},
                            expect=[{"step": "all", "receives": [[1, "the first order"]]}])
        small = self.folder / "small.json"
        self.ended(0, "minimise", bug, "--server", forgetful, "--out", small, "--executions", 15)
        self.assertNotIn("publish", small.read_text())
        self.probe(BAD, small, forgetful)
        self.probe(GOOD, small, SERVER)

    def test_a_key_in_the_log_is_bad(self):
        for key, code in (("N", BAD), ("K", GOOD)):
            self.probe(code, self.scenario(
                START, {"reload": {"key_option": key}}, {"stop": {}}, suite="hardening",
                level="SHOULD", requirement=["H-secret-in-log"], expect="ideal"), SERVER)

    def test_a_script_knows_when_a_release_lacks_a_feature(self):
        bug = self.scenario(START, {"make_stream": {"stream": "S", "compressed": True}},
                            HISTORY[2], {**READ, "as": "all"},
                            expect=[{"step": "all", "receives": []}])
        if server_series() < (2, 10):
            self.probe(SKIP, bug, SERVER)
            return
        self.ended(1, "replay", bug, "--server", SERVER, "--keep", self.folder / "kept")
        script = self.folder / "kept/bug/reproduce.sh"
        self.shell(1, "bash", script, SERVER)
        # The server now seems to ignore an option of a later release.
        script.write_text(script.read_text().replace(" 10 compression", " 99 later_option"))
        self.assertIn("too old", self.shell(2, "bash", script, SERVER))

    def test_a_crash_workload_and_its_saved_state_get_answers(self):
        workload = ROOT / "harness/workloads/jetstream/update.json"
        self.ended(1, "replay", workload, "--server", SERVER, "--exit-code", "--model", "kill",
                   "--keep", self.folder / "kept")
        state = self.folder / "kept/crash/file/update/state-1"
        self.probe(BAD, state, SERVER)
        for bug in (workload, state):
            self.probe(SKIP, bug, self.broken())


if __name__ == "__main__":
    unittest.main()
