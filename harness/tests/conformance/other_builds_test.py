#!/usr/bin/env python3
"""Other builds of NATS Streaming fail only for harm: other_builds_test.py ATREST [TEST...].

The reference with a planted change stands in for each build.
"""
import json
import pathlib
import re
import unittest

from support.program import ATREST, ROOT, ProgramTest, atrest

REFERENCE = pathlib.Path(ATREST).with_name("atrest-server")
SWITCH = "crypto/cipher_switch/aes_to_chacha"
WITHOUT_KEY = "crypto/tampering/detect_off"
LARGE = "crypto/round_trip/large_payload"
ON_REQUEST = "cluster/snapshot/made_on_request"
KNOWN = ROOT / "scenarios/known_failures/reference.txt"
SINGLE_SERVER = ["file", "memory", "kill", "client", "program"]
# Each change has scenarios in which the build differs from 0.25.6.
HARMLESS = {
    "sealing/empty-too": ["crypto/empty_payload/not_sealed", "crypto/explicit_empty/memory_store"],
    "sealing/subject-too": ["crypto/round_trip/binary_payloads"],
    "recovery/padded-at-stop": ["crypto/round_trip/binary_payloads"],
    "recovery/reseals-at-start": ["crypto/cipher_switch/back_and_forth"],
    "config/number-as-key": ["crypto/options/program/config_types"],
    "errors/records-matched": ["crypto/tampering/channel_renamed"],
}
# The model of harm does not judge these, so the files or the answers of 0.25.6 must show the harm.
HARMFUL = {
    "config/only-true-is-true": "crypto/options/program/words_for_true",
    "config/key-reference-literal": "crypto/options/program/config_places",
    "delivery/refused-is-acked": "store/interrupt/full_disk_new_channel",
    "errors/checksum-not-checked": "crypto/tampering/code_byte_bad_checksum",
    "recovery/rebuild-skips-empty": "store/recovery/rebuilt_with_empty_ones",
    "recovery/channels-go-with-server-file": "store/recovery/server_file_removed",
    "recovery/place-not-kept": "crypto/kill/pending_of_a_durable",
}


class BuildTest(ProgramTest):
    def run_on(self, fault, *arguments, **members):
        target = json.loads((ROOT / "harness/targets/reference.json").read_text())
        target |= {"name": "fork", "program": str(REFERENCE), "is_reference": False, **members}
        target["arguments"] += ["--fault", fault] if fault else []
        done = atrest("run", "--target", self.write("fork.json", json.dumps(target)), *arguments,
                      "--json-file", self.folder / "run.json", timeout=900)
        self.card = json.loads((self.folder / "run.json").read_text())["scorecard"]
        self.rows = {row["id"]: row for row in self.card["rows"]}
        return done.returncode, done.stdout


class DifferenceTest(BuildTest):
    def test_a_difference_without_harm_passes(self):
        for fault, scenarios in HARMLESS.items():
            with self.subTest(fault):
                code, text = self.run_on(fault, "--ci", *scenarios)
                self.assertEqual((code, self.card["failures"]), (0, []), text)
                self.assertIn("That is accepted, because it is harmless", text)

    def test_harm_beyond_the_model_fails(self):
        for fault, scenario in HARMFUL.items():
            with self.subTest(fault):
                code, text = self.run_on(fault, "--ci", scenario)
                self.assertEqual((code, bool(self.card["failures"])), (1, True), text)

    def test_exact_imitation_can_still_be_demanded(self):
        for fault in ("sealing/empty-too", "config/number-as-key"):
            code, text = self.run_on(fault, "--suite", "compatibility", "--strict",
                                     HARMLESS[fault][0])
            self.assertEqual(code, 1, text)


class FormatTest(BuildTest):
    def fails_once(self, fault, requirement, *scenarios):
        code, text = self.run_on(fault, "--strict", "crypto/round_trip/chacha_restart", *scenarios)
        self.assertEqual((code, [one["requirement"] for one in self.card["failures"]]),
                         (1, [requirement]), text)
        self.assertNotRegex(text, "no record of it|not stored sealed")
        return text

    def test_records_that_do_not_parse_are_one_cause_and_no_loss(self):
        text = self.fails_once("sealing/length-inside", "A-known-format", SWITCH)
        self.assertIn('"format": "own"', text)

    def test_intact_records_under_another_key_are_no_other_format(self):
        # The trial before the run sees the first fault, and only a scenario sees the second.
        for fault in ("key/second-half-zero", "key/reversed-for-chacha"):
            with self.subTest(fault):
                text = " ".join(self.fails_once(fault, "A-configured-key").split())
                self.assertIn("intact records that do not open with the configured key", text)
                self.assertNotRegex(text, '"format"|opaque')
                self.assertEqual(self.rows["payloads"]["result"], "fails")

    def test_an_own_format_inherits_the_defect_of_a_missing_key(self):
        code, text = self.run_on("sealing/twice", "--ci", "crypto/wrong_key/own_none_is_noticed",
                                 "--known-failures", KNOWN, format="own",
                                 capabilities=SINGLE_SERVER)
        self.assertEqual((code, self.rows["wrong-key"]["defects"]), (0, ["stan-13"]), text)

    def test_a_program_can_name_its_cipher_in_its_log(self):
        both = [SWITCH, "crypto/cipher_switch/chacha_to_aes",
                "crypto/cipher_switch/own_next_cipher"]
        for members, has_evidence in (({}, False), ({"cipher_line": "encrypted with"}, True)):
            self.run_on("variant/names-cipher-at-start", *both, format="own",
                        capabilities=SINGLE_SERVER, **members)
            missing = " ".join(self.rows["cipher-switch"].get("missing", []))
            self.assertEqual("cipher_line" in missing, not has_evidence, missing)


class SnapshotTest(BuildTest):
    def test_an_own_format_makes_its_own_snapshot(self):
        for fault, expected in (("", 0), ("nodes/pending-not-restored", 1),
                                ("catchup/stored-in-clear", 1)):
            with self.subTest(fault):
                code, text = self.run_on(fault, ON_REQUEST, format="own")
                self.assertEqual(code, expected, text)
                self.assertNotIn("No snapshot was seen", text)


class ReportTest(BuildTest):
    def test_a_long_scenario_shows_the_change_and_the_wrong_answer(self):
        _, text = self.run_on("delivery/durable-moves-on", "crypto/state/wrong_key")
        wrong = re.search(r"when +step (\d+), after the changes", text)[1]
        self.assertRegex(text, r"step \d+ +start with .*<wrong>")
        self.assertRegex(text, rf"step {wrong} +\w+ receives.*\n +\(\d+ more steps\)")

    def test_delivered_ciphertext_is_called_that(self):
        _, text = self.run_on("", WITHOUT_KEY)
        self.assertRegex(text, r'(why|seen) .*the ciphertext of "[^"]+" under the key <\w+>')

    def test_a_crash_shows_its_panic(self):
        # The limit on the size of files ends the server at its first large message.
        program = self.write("server", f"""#!/bin/bash
ulimit -f 64
{{ "{REFERENCE}" "$@" 2>&3; }} 3>&2 2>/dev/null && exit
echo "panic: the buffer is too short" >&2
exit 2
""", True)
        _, text = self.run_on("", "--no-recording", LARGE, program=str(program))
        self.assertRegex(text, r"ended by itself: exit 2\n(.*\n)+ +log +.*panic: the buffer")

    def test_one_fault_is_one_failure_and_the_counts_agree(self):
        for fault, folder in (("sealing/first-after-start-clear", "crypto/round_trip"),
                              ("nonce/no-random-part", "crypto/nonce")):
            with self.subTest(fault):
                _, text = self.run_on(fault, "--ci", "--no-recording", folder,
                                      capabilities=[*SINGLE_SERVER, "format:stan-file-1"])
                self.assertEqual(len(self.card["failures"]), 1, text)
                failed = self.card["counts"]["failed"]
                self.assertEqual(len(self.card["failures"][0]["scenarios"]), failed)
                self.assertIn(f" passed, {failed} failed", text)


if __name__ == "__main__":
    unittest.main()
