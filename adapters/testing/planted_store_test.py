"""Each fault that the manual calls detected is planted, and what only resembles one is accepted.

Usage: planted_store_test.py ATREST [TEST...]
"""
import concurrent.futures
import os
import sys
import tempfile
import unittest
from unittest import mock

import runs

ATREST = sys.argv[1]
TARGET = f"stdio:{sys.executable} -S adapters/testing/planted_store.py "
MANUAL = runs.ROOT / "docs/reference/own-formats.md"
FOLDER = "crypto/ciphertexts/"
SEALED = "crypto/any_format/payloads_are_sealed"
MANY = "crypto/clear_on_disk/none_of_three_hundred"
LEFTOVERS = "crypto/key_rotation/leftover_files"
KEYSTREAM = FOLDER + "own_keystream"
OTHER_CIPHERS = {FOLDER + "with_chacha", FOLDER + "with_second_cipher"}
ROWS = {"D-01": "payloads", "H-equal-ciphertexts": "payloads", "A-key-dependent": "payloads",
        "H-keystream": "payloads",
        "A-key-required": "wrong-key", "H-old-key": "key-rotation", "H-damaged-file": "tampering"}


def equal(traits, scenario):
    return traits, FOLDER + scenario, "H-equal-ciphertexts"


def encoded(traits):
    return traits, FOLDER + "two_keys", "A-key-dependent"


def exchanged(traits):
    return traits, FOLDER + "exchanged_files", "A-key-required"


def damaged(traits, scenario="damage_in_each_file"):
    return traits, FOLDER + scenario, "H-damaged-file"


# For each fault of the manual: the store's traits, a scenario, and the requirement that it breaks.
PLANTED = {
    "A payload written through a memory mapping": [("mapped-copy", SEALED, "D-01")],
    "Plaintext for only some messages": [
        ("short-inline", "crypto/any_format/short_payloads", "D-01"),
        ("late-plaintext", MANY, "D-01")],
    "An encoding in place of a cipher": [
        encoded("unencrypted compressed"), encoded("xor base64")],
    "ECB": [equal("ecb", "equal_blocks"), equal("second-is-ecb", "with_second_cipher")],
    "A fixed IV, or deterministic encryption": [
        equal("fixed-iv compressed base64", "equal_payloads"),
        equal("deterministic write-ahead backup padded headers", "equal_payloads")],
    "A nonce that repeats after a restart, after a kill or in another channel": [
        equal("restarting-nonce compressed backup", "after_restarts"),
        equal("weak-write-ahead", "after_restarts"),
        equal("nonce-saved-at-stop compressed", "after_kills"),
        equal("channel-nonce compressed", "equal_payloads")],
    "A reused keystream, also behind compression": [
        (f"fixed-iv {packing}", KEYSTREAM, "H-keystream")
        for packing in ("base64", "compressed pool", "compressed as-text")],
    "A nonce that is the current second": [("clock-nonce", KEYSTREAM, "H-keystream")],
    "A constant key behind a key check": [
        exchanged("constant-key"), exchanged("constant-key one-file padded")],
    "A data key that the store reads from a plaintext file": [
        exchanged("readable-key one-file")],
    "A leftover file with which the old key opens new messages": [
        ("leftover-key envelope", LEFTOVERS, "H-old-key")],
    "An altered message is delivered": [
        damaged("unauthenticated catalogue"),
        damaged("unauthenticated base64 write-ahead", "damage_after_kill")],
    "A damaged message is dropped without a report": [damaged("drops-damaged")],
}
# The other faults of the manual, with the tests that plant them and their names there.
PLANTED_ELSEWHERE = {
    "A payload in plaintext in any file": ("sqlcipher_test.py", "SearchIndex"),
    "A key in a file": ("../../harness/conformance/tasks/run/own_format_test.cc", "with-key"),
    "A declared data key in a file": ("faulty_log_test.py", "KeyInFile"),
    "A key in the log": ("sqlcipher_test.py", "LogsSettings"),
    "A replica in plaintext": ("replicated_log_test.py", "plain-catch-up"),
    "A plaintext store that ignores its new key": ("sqlcipher_test.py", "StaysPlaintext"),
    "A plaintext copy after a conversion": ("sqlcipher_test.py", "KeepsBackup"),
    "Any key opens the store": ("sqlcipher_test.py", "BuiltInKey"),
    "A wrong key destroys the store": ("sqlcipher_test.py", "ResetsOnWrongKey"),
    "A rotation that keeps the old key": ("sqlcipher_test.py", "NeverRotates"),
    "A cipher switch that loses messages": ("replicated_log_test.py", "forgets-chacha"),
    "A cipher switch that the store ignores, and reports so": ("evidence_test.py", "keeps-cipher"),
    "A kill that loses acknowledged messages": ("sqlcipher_test.py", "CommitsAtStop"),
    "A damaged length makes a start discard intact records": ("evidence_test.py", "trusts-length"),
}
CORRECT = ("write-ahead backup headers digests envelope numbered catalogue help-text",
           "compressed padded base64 one-file envelope")


def run(traits, *arguments):
    return runs.reported(ATREST, "run", "--target", TARGET + traits, "--strict", "--no-recording",
                         *arguments)


def run_each(cases):
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        return list(pool.map(lambda case: run(*case), cases))


class PlantedStore(unittest.TestCase):
    def test_each_fault_fails_its_row(self):
        cases = [case for faults in PLANTED.values() for case in faults]
        for (traits, _, requirement), done in zip(cases, run_each(case[:2] for case in cases)):
            with self.subTest(traits):
                self.assertEqual((done.broken, done.rows[ROWS[requirement]]),
                                 ({requirement}, "fails"), done.output)
                self.assertNotEqual(done.code, 0)

    def test_the_manual_lists_exactly_the_planted_faults(self):
        section = MANUAL.read_text().split("## What a category proves")[1].split("\n## ")[0]
        rows = [line.split(" | ") for line in section.splitlines() if line.startswith("| ")][1:]
        detected = {cells[0][2:] for cells in rows}
        self.assertEqual(detected, set(PLANTED) | set(PLANTED_ELSEWHERE))
        for test, name in PLANTED_ELSEWHERE.values():
            self.assertIn(f'"{name}"', (runs.ROOT / "adapters/testing" / test).read_text())

    def test_correct_stores_pass_every_experiment(self):
        names = (FOLDER[:-1], LEFTOVERS, *runs.evidence_of("payloads"))
        for done in run_each((traits, *names) for traits in CORRECT):
            others = {name for name, one in done.scenarios.items() if one["verdict"] != "pass"}
            self.assertEqual((done.code, others), (0, OTHER_CIPHERS), done.output)
            self.assertEqual(done.rows["payloads"], "holds")

    def test_a_row_does_not_hold_without_evidence(self):
        names = [FOLDER + name for name in
                 ("equal_payloads", "two_keys", "exchanged_files", "damage_in_each_file")]
        done = run("elsewhere", SEALED, "crypto/wrong_key/refused_at_start", *names)
        for name in names:
            self.assertRegex(done.scenarios[name]["message"], "^not checked")
        self.assertEqual((done.code, done.rows["payloads"], done.rows["wrong-key"]),
                         (0, "partly-tested", "partly-tested"), done.output)

    def test_a_search_that_could_not_have_failed_is_no_evidence(self):
        hidden, slow, trial = run_each((
            ("compressed as-text", *runs.evidence_of("payloads")),
            ("clock-nonce slow-start", KEYSTREAM),
            ("compressed as-text", "short/encrypted/after_stop", "--depth", "0")))
        self.assertEqual((hidden.code, hidden.rows["payloads"]), (0, "partly-tested"))
        self.assertIn("its nonces were not checked", " ".join(hidden.output.split()))
        self.assertEqual(slow.code, 0, slow.output)
        self.assertIn("never started twice in that time", " ".join(slow.output.split()))
        self.assertIn("does not find them in this store even without a key",
                      trial.scenarios["short/encrypted/after_stop"]["unchecked"][0])

    @unittest.skipUnless(os.path.isdir("/dev/shm"), "there is no tmpfs at /dev/shm")
    def test_a_mapped_write_is_found_on_a_tmpfs(self):
        with mock.patch.dict(os.environ, TMPDIR="/dev/shm"):
            self.assertEqual(run("mapped-copy", SEALED).broken, {"D-01"})

    def test_a_saved_run_is_judged_the_same_again(self):
        with tempfile.TemporaryDirectory() as saved:
            first = run("ecb late-plaintext help-text", MANY, SEALED, FOLDER + "equal_blocks",
                        "--keep", saved)
            again = runs.reported(ATREST, "judge", saved)
        self.assertEqual(first.broken, {"D-01", "H-equal-ciphertexts"})
        for name, scenario in first.scenarios.items():
            self.assertEqual(again.scenarios[name].get("message"), scenario.get("message"))


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1] + sys.argv[2:])
