"""Uses once each command that no other script of ./ci/test uses: commands_test.py ATREST BUILD.

BUILD is "quick" or "optimised".
"""
import json
import re
import shutil
import sys
import unittest

from support import ROOT, program
from support.jetstream_client import SERVER

IS_QUICK = sys.argv.pop(1) == "quick"
NOTICE = "cmake --preset package"
SCENARIO = "scenarios/crypto/round_trip/aes_restart.json"
STORE = ROOT / "fixtures/jetstream/2.9.10/plain/store"


class CommandsTest(program.ProgramTest):
    def test_the_scripts_of_the_first_run_use_every_command(self):
        tests = (ROOT / "cmake/script_tests.cmake").read_text()
        texts = ""
        for name in re.search(r"ATREST_FIRST_SCRIPTS([^)]+)", tests)[1].split():
            shared = re.search(rf"atrest_python_test\({name} (?:\$\{{(\w+))?", tests)[1]
            script = re.search(rf"\({shared or name} SCRIPT ([^\s)]+)", tests)[1]
            texts += (ROOT / script).read_text()
        verbs = json.loads(self.ended(0, "--options-json").stdout)["verbs"]
        self.assertEqual([verb["name"] for verb in verbs if f'"{verb["name"]}"' not in texts], [])

    def test_a_saved_run_is_judged_again(self):
        self.ended(0, "run", "jetstream/disk/encrypted", "--server", SERVER, "--keep",
                   self.folder / "kept")
        code, report = self.report("judge", self.folder / "kept")
        self.assertEqual((code, report["scenarios"][0]["verdict"]), (0, "pass"))

    def test_a_row_is_listed(self):
        listed = json.loads(self.ended(0, "list", "--json", "cipher-switch").stdout)
        self.assertIn("crypto/cipher_switch/aes_to_chacha", [one["id"] for one in listed])

    def test_a_property_finds_a_planted_bug(self):
        for target, code in (("inproc", 0), ("canary:cipher-switch", 1)):
            self.ended(code, "fuzz", "cipher-switch", "--target", target, "--cases", 3,
                       "--shrink-time", 0)

    def test_the_reference_survives_a_kill(self):
        code, report = self.report("crash", "crash/stan/publish", "--target", "reference",
                                   "--model", "kill", "--no-tools", "--max-states", 2)
        self.assertEqual((code, report["scenarios"][0]["timeline"]["states"]), (0, 2))

    def test_a_failure_is_minimised(self):
        small = self.folder / "small.json"
        self.ended(0, "minimise", SCENARIO, "--target", "canary:plain", "--out", small)
        self.assertLess(*(len(json.loads(path.read_text())["steps"])
                          for path in (small, ROOT / SCENARIO)))
        self.ended(1, "replay", small, "--target", "canary:plain")

    def test_a_tightly_written_file_is_not_enlarged(self):
        steps = [{"start": {"encrypt": True, "key_option": "K"}},
                 {"publish": {"channel": "a", "payloads": ["canary one 1"]}}]
        tight = self.write("tight.json", json.dumps(
            {"title": "t", "requirement": ["D-01"], "suite": "conformance", "level": "MUST",
             "needs": ["file"], "expect": "model", "keys": {"K": "k"}, "steps": steps},
            separators=(",", ":")))
        small = self.folder / "small.json"
        done = self.ended(0, "minimise", tight, "--target", "canary:plain", "--out", small)
        self.assertEqual(small.read_text(), tight.read_text())
        self.assertIn("2 steps became 2\nThe file is copied unchanged", done.stdout)

    def test_recorded_answers_and_a_captured_store_replay(self):
        recorded, root = self.folder / "recorded.json", self.folder / "captured"
        self.ended(0, "record", SCENARIO, "--target", "reference", "--out", recorded)
        self.ended(0, "replay", recorded, "--target", "inproc")
        self.ended(0, "capture", "fixtures/stores/two-keys/store", "--key", "first key", "--key",
                   "second key", "--out", root)
        self.ended(0, "replay", root / "scenarios/captured.json", "--root", root, "--target",
                   "inproc")

    def test_a_start_is_rehearsed(self):
        config = self.write("planned.conf", f'jetstream {{ store_dir: "{STORE}" }}\n')
        done = self.ended(0, "rehearse", STORE, "--server", SERVER, "--config", config)
        self.assertIn("13 messages", done.stdout)

    def test_only_a_benchmark_of_the_quick_build_names_the_faster_one(self):
        done = self.ended(0, "bench", "--target", "reference", "--rounds", 1, "--size", 128,
                          "--message-count", 100)
        self.assertEqual(done.stderr.count(NOTICE), IS_QUICK, done.stderr)

    def test_only_a_large_store_in_the_quick_build_names_the_faster_one(self):
        store = shutil.copytree(STORE, self.folder / "store")
        self.assertEqual(self.ended(0, "inspect", store).stderr, "")
        with open(store / "unrelated", "wb") as file:
            file.truncate(10**8)
        lines = self.ended(0, "inspect", store).stderr.splitlines()
        self.assertEqual([NOTICE in line for line in lines], [True] * IS_QUICK)


if __name__ == "__main__":
    unittest.main()
