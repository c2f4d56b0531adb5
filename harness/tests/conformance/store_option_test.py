#!/usr/bin/env python3
"""The conformance harness with --store, on the reference server and both databases.

    store_option_test.py PATH-TO-ATREST [TEST...]
"""
import json
import unittest

from support.program import ProgramTest

# One scenario of each family, one that begins with a golden store, and one that changes rows.
PASSING = ("crypto/plaintext_store/detected_and_returned", "crypto/cipher_switch/aes_to_chacha",
           "crypto/wrong_key/aes_not_delivered", "cluster/nodes/keys/raft_log_sealed",
           "crypto/round_trip/golden_aes", "crypto/tampering/swapped", "sql/outage/database_kill")
KNOWN = "sql/rows/cut_record"
SKIPPED = "store/slices/by_count"


def on(store):
    return "--target", "reference", "--backend", store


def verdicts(document):
    return {each["id"]: each["verdict"] for each in document["scenarios"]}


class StoreOptionTest(ProgramTest):
    def check_a_saved_run(self, store):
        kept = self.folder / "kept"
        code, document = self.report("run", *PASSING, KNOWN, SKIPPED, *on(store), "--keep", kept,
                                     "--strict")
        expected = {**dict.fromkeys(PASSING, "pass"), KNOWN: "finding", SKIPPED: "skipped"}
        self.assertEqual((code, verdicts(document)), (0, expected))
        code, document = self.report("judge", kept, "--strict")
        self.assertEqual((code, verdicts(document)), (0, expected))

    def test_a_saved_run_on_postgres(self):
        self.check_a_saved_run("postgres")

    def test_a_saved_run_on_mysql(self):
        self.check_a_saved_run("mysql")

    def test_plaintext_is_found_where_no_row_has_it(self):
        for store, fault in (("postgres", "sql/plaintext-replaced"),
                             ("mysql", "sql/plaintext-rolled-back")):
            code, document = self.report("run", "sql/plaintext/compressible_payload", *on(store),
                                         "--fault", fault)
            self.assertEqual(code, 1)
            self.assertIn("(D-01)", document["scenarios"][0]["message"])
            self.assertIn("(database)/", document["scenarios"][0]["message"])

    def test_a_change_that_rows_cannot_hold_skips_the_scenario(self):
        scenario = self.write("flip.json", json.dumps({
            "title": "A wrong checksum", "requirement": ["H-ciphertext"], "suite": "hardening",
            "level": "SHOULD", "needs": ["file", "format:stan-file-1"], "expect": "ideal",
            "steps": [{"start": {}}, {"publish": {"channel": "foo", "payloads": ["text"]}},
                      {"stop": {}},
                      {"tamper": [{"op": "flip", "file": "foo/msgs.1.dat", "at": -1, "xor": 1}]}]}))
        done = self.ended(2, "replay", scenario, *on("mysql"))
        self.assertIn("a wrong checksum", done.stdout)

    def test_fuzz_and_compare(self):
        self.ended(0, "fuzz", *on("mysql"), "--property", "property/crypto/round_trip",
                   "--cases", 2, "--steps", 8)
        done = self.ended(0, "compare", "reference", "reference", "--backend", "mysql",
                          "--cases", 2, "--steps", 10)
        self.assertIn("2 cases (2 equal)", done.stdout)

    def test_what_cannot_work_is_refused(self):
        for arguments, text in (
                (("crash", *on("postgres")), "cannot test an SQL store"),
                (("run", "--target", "inproc", "--backend", "mysql"), "needs a NATS Streaming"),
                (("run", *on("oracle")), "file, postgres and mysql")):
            self.assertIn(text, self.ended(64, *arguments).stderr)
        done = self.ended(2, "run", KNOWN, *on("postgres"), ATREST_DATABASE_PATH="")
        self.assertIn("install the package postgresql", done.stderr)


class SuiteTest(ProgramTest):
    LIMIT_S = 7000  # The sanitizers make a run many times slower.

    def check_the_suite(self, store):
        code, document = self.report("run", *on(store), "--strict", timeout=self.LIMIT_S)
        self.assertEqual(code, 0, (document["departures"], document["scorecard"]["failures"]))
        self.assertGreater(list(verdicts(document).values()).count("pass"), 300)

    def test_postgres(self):
        self.check_the_suite("postgres")

    def test_mysql(self):
        self.check_the_suite("mysql")


if __name__ == "__main__":
    unittest.main()
