"""The SQLCipher example gets a fair verdict, and each planted fault fails its row of the scorecard.

Its files have a format that atrest does not know, so these tests fail if a row comes to depend on
the format of NATS Streaming. Usage: sqlcipher_test.py ATREST [TEST...]
"""
import sys
import tempfile
import unittest

import runs

ATREST = sys.argv[1]
CORRECT = f"stdio:{sys.executable} -S adapters/sqlcipher/adapter.py"
FAULTY = f"stdio:{sys.executable} -S adapters/testing/faulty_sqlcipher.py "
# Each fault has its row, scenarios that show it, and the broken requirement.
FAULTS = {
    "SearchIndex": ("payloads", "crypto/any_format/payloads_are_sealed", "D-01"),
    "StaysPlaintext": ("plaintext-store", "crypto/plaintext_store/detected_*", "D-01"),
    "KeepsBackup": ("plaintext-store", "crypto/plaintext_store/may_*", "H-plaintext-copy"),
    "BuiltInKey": ("wrong-key", "crypto/wrong_key/aes_not_delivered", "D-14"),
    "ResetsOnWrongKey": ("wrong-key", "crypto/wrong_key/nothing_is_deleted",
                         "A-kept-after-wrong-key"),
    "NeverRotates": ("key-rotation", "crypto/key_rotation/new_key_alone", "A-key-rotation"),
    "CommitsAtStop": ("crashes", "crypto/round_trip/after_kill", "A-kept-after-kill"),
    "NoAuthentication": ("tampering", "crypto/tampering/detect_tag*", "H-ciphertext"),
    "LogsSettings": ("logs", "crypto/secrets/wrong_key", "H-secret-in-log"),
    "AcceptsAnyCipher": ("other", "crypto/ideal/unknown_cipher", "H-cipher-refused"),
}


def run(target, *arguments):
    return runs.reported(ATREST, "run", "--target", target, "--jobs", "2", *arguments)


class Sample(unittest.TestCase):
    """The scenarios that show the faults, and those that the tests below name."""
    patterns = (*(fault[1] for fault in FAULTS.values()), "crypto/round_trip/aes_restart",
                "crypto/clear_on_disk/sealed_is_bigger", "crypto/disputed/switched_off",
                "crypto/cipher_switch/aes_to_chacha", "crypto/options/no_key",
                "cluster/nodes/keys/restarted_node", *runs.evidence_of("tampering", "wrong-key"))
    holding = {"tampering", "wrong-key", "other"}
    cases = "5"
    holds = "holds so far"

    @classmethod
    def setUpClass(cls):
        cls.done = run(CORRECT, *cls.patterns)

    def test_every_row_that_it_supports_holds(self):
        self.assertEqual((self.done.code, self.done.broken), (0, set()), self.done.output)
        holding = {row for row, result in self.done.rows.items() if result == "holds"}
        self.assertEqual(holding, self.holding, self.done.output)

    def test_no_row_claims_more_than_was_tested(self):
        texts = {row["id"]: row["text"] for row in self.done.report["scorecard"]["rows"]}
        self.assertEqual(texts["tampering"], f"{self.holds} (damage only)")
        self.assertEqual((texts["cipher-switch"], texts["cluster"]), ("not supported",) * 2)

    def test_differences_from_nats_streaming_are_listed_apart(self):
        done = run(CORRECT, "crypto/options/no_key")
        self.assertTrue(done.report["scorecard"]["differences"])
        self.assertIn("Differences from NATS Streaming", done.output)
        self.assertNotRegex(done.output, "(?m)^fail")

    def test_what_needs_the_format_is_not_checked(self):
        scenarios = self.done.scenarios
        self.assertEqual(scenarios["crypto/round_trip/aes_restart"]["verdict"], "pass")
        self.assertIn("not parsed", scenarios["crypto/round_trip/aes_restart"]["unchecked"][0])
        for name in ("crypto/clear_on_disk/sealed_is_bigger", "crypto/disputed/switched_off"):
            self.assertEqual(scenarios[name]["verdict"], "skipped")
            self.assertRegex(scenarios[name]["message"], "^not checked")

    def test_a_missing_cipher_skips_only_what_is_about_ciphers(self):
        scenarios = self.done.scenarios
        self.assertEqual(scenarios["crypto/any_format/payloads_are_sealed"]["verdict"], "pass")
        self.assertEqual(scenarios["crypto/cipher_switch/aes_to_chacha"]["verdict"], "skipped")

    def test_compare_accepts_what_may_differ(self):
        done = runs.call(ATREST, "compare", "inproc", CORRECT, "--cases", self.cases,
                         "--jobs", "2")
        self.assertEqual(done.returncode, 0, done.stdout)


class WholeSuite(Sample):
    patterns = ("--ci",)
    holding = {fault[0] for fault in FAULTS.values()} - {"logs"}  # It has no log.
    cases = "20"
    holds = "holds"


class Commands(unittest.TestCase):
    def test_the_other_commands_accept_it(self):
        for command in (["smoke"], ["fuzz", "--cases", "12", "--steps", "10"],
                        ["crash", "crash/stan/enable_encryption", "--max-states", "8",
                         "--keep", "none"]):
            done = runs.call(ATREST, *command, "--target", CORRECT, "--answer-ms", "30000")
            self.assertEqual(done.returncode, 0, done.stdout)


class Faulty(unittest.TestCase):
    def test_each_fault_fails_its_row(self):
        for fault, (row, scenarios, requirement) in FAULTS.items():
            with self.subTest(fault):
                done = run(FAULTY + fault, scenarios)
                self.assertEqual((done.code, done.rows[row]), (1, "fails"), done.output)
                self.assertIn(requirement, done.broken)

    def test_a_saved_run_is_judged_the_same_again(self):
        for fault in ("KeepsBackup", "NoAuthentication"):
            with self.subTest(fault), tempfile.TemporaryDirectory() as saved:
                first = run(FAULTY + fault, FAULTS[fault][1], "crypto/any_format", "--keep", saved)
                again = runs.reported(ATREST, "judge", saved)
                self.assertEqual((again.rows, again.broken), (first.rows, first.broken))


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1] + sys.argv[2:])
