"""Each row holds on its evidence, fails for its own cause, and says what it lacks.

Usage: evidence_test.py ATREST [TEST...]
"""
import pathlib
import signal
import subprocess
import sys
import tempfile
import unittest

import runs

ATREST = sys.argv[1]
PYTHON = f"stdio:{sys.executable} -BS "
TARGET = PYTHON + "adapters/testing/journal_store.py "
SEALED = "crypto/any_format/payloads_are_sealed"
WRONG = "crypto/wrong_key/own_wrong_then_right"
KILLS = "crypto/kill/own_kills"
NEXT = "crypto/cipher_switch/own_next_cipher"
ROTATED = "crypto/key_rotation/new_key_alone"
HEADERS = "crypto/refusal/own_headers"
# The fault, further traits, the scenarios, the only row that fails, and the cited requirement.
FAULTS: tuple[tuple[str, list[str], list[str], str, str], ...] = (
    ("plain-third", ["three-ciphers", "fixed"], [SEALED, WRONG + "@THREE"], "payloads", "D-01"),
    ("discards-on-plaintext", ["fixed"], ["crypto/plaintext_store/own_refused"],
     "plaintext-store", "A-kept-after-kill"),
    ("discards-on-cipher", ["two-ciphers", "fixed"], [NEXT + "@TWO+kill"], "cipher-switch", "D-13"),
    ("keeps-cipher", ["two-ciphers", "no-kill"], [NEXT], "cipher-switch", "D-08"),
    ("discards-on-key", [], [WRONG], "wrong-key", "A-kept-after-wrong-key"),
    ("discards-on-no-key", [], ["crypto/wrong_key/own_none_then_right"], "wrong-key",
     "A-kept-after-wrong-key"),
    ("remembers-key", [], ["crypto/wrong_key/own_none_then_right"], "wrong-key", "D-14"),
    ("rotation-drops", [], [ROTATED], "key-rotation", "A-kept-after-kill"),
    ("forgets", [], [KILLS, WRONG, ROTATED, SEALED], "crashes", "A-kept-after-kill"),
    ("trusts-length", [], [HEADERS], "tampering", "H-refusal"),
    ("prints-key", [], [SEALED + "+kill", ROTATED + "+kill"], "logs", "H-secret-in-log"),
    ("error-has-key", [], ["crypto/tampering/detect_tag"], "logs", "H-secret-in-log"),
)


def run(traits: str, *arguments: str) -> runs.Run:
    return runs.reported(ATREST, "run", "--target", TARGET + traits, "--jobs", "2", *arguments)


def rows_with(result: str, done: runs.Run) -> set[str]:
    return {row for row, seen in done.rows.items() if seen == result}


class Rows(unittest.TestCase):
    def test_a_correct_store_holds_and_its_output_is_about_itself(self) -> None:
        done = run("two-ciphers", "--ci", "--depth", "1")
        self.assertEqual((done.code, set(done.rows) - rows_with("holds", done)), (0, {"cluster"}),
                         done.output)
        self.assertTrue(done.report["scorecard"]["complete"])
        self.assertEqual([name for name, one in done.scenarios.items()
                          if one["suite"] == "compatibility" and not one["for_other_server"]], [])
        self.assertNotRegex(done.output, r"(?m)^fail|^skipped|CHACHA|NATS")
        self.assertIn("cipher=TWO", done.scenarios[WRONG + "@TWO+kill"]["trace"][0])

    def test_each_fault_fails_only_its_row(self) -> None:
        for fault, traits, scenarios, row, requirement in FAULTS:
            with self.subTest(fault):
                done = run(" ".join([fault, *traits]), *scenarios, "--strict")
                self.assertEqual((rows_with("fails", done), done.broken), ({row}, {requirement}),
                                 done.output)
                self.assertNotEqual(done.code, 0)

    def test_a_row_without_evidence_says_what_to_add(self) -> None:
        expected = {
            "plaintext-store": ("not supported", "migration"),
            "cipher-switch": ("not supported", "only one cipher"),
            "wrong-key": ("partly tested", "without a key"),
            "key-rotation": ("not supported", "`key_rotation`"),
            "cluster": ("not supported", "`nodes`"),
            "crashes": ("not tested", "`kill`"),
            "tampering": ("not tested", "in the directory"),
            "logs": ("partly tested", "standard error"),
        }
        done = run("fixed silent no-kill keyed-only elsewhere",
                   *runs.evidence_of("payloads", *expected))
        self.assertEqual((done.code, done.rows["payloads"]), (2, "undecided"), done.output)
        rows = {row["id"]: row for row in done.report["scorecard"]["rows"]}
        for name, (text, advice) in expected.items():
            self.assertEqual(rows[name]["text"], text, done.output)
            self.assertIn(advice, rows[name]["missing"][0])
            self.assertIn(rows[name]["missing"][0], done.output)

    def test_a_cipher_switch_holds_only_on_a_report_of_the_cipher(self) -> None:
        done = run("two-ciphers hides-cipher keeps-cipher no-kill", NEXT)
        self.assertEqual((done.code, done.rows["cipher-switch"]), (0, "partly-tested"), done.output)
        self.assertIn("get the selected cipher", done.output)

    def test_a_key_that_the_store_quotes_is_in_no_report(self) -> None:
        done = run("error-has-key", "crypto/tampering/detect_tag", "--ci")
        [scenario] = done.scenarios.values()
        self.assertRegex(scenario["trace"][-1], r"refused: .*<\w+>")
        self.assertRegex(done.output, r"repeat +atrest run crypto/tampering/detect_tag ")

    def test_a_harmless_refusal_is_not_supported_and_no_failure(self) -> None:
        done = run("fixed two-ciphers no-kill", *runs.evidence_of("plaintext-store"), NEXT)
        self.assertEqual(done.code, 0, done.output)
        self.assertRegex(done.output, "plaintext store .*not supported.*\nCipher sw.*not supported")
        fuzzed = runs.call(ATREST, "fuzz", "--target", TARGET + "fixed", "--cases", "20",
                           "--property", "property/crypto/lifecycle", "--jobs", "2")
        self.assertEqual(fuzzed.returncode, 0, fuzzed.stdout)
        self.assertNotIn("compatibility", fuzzed.stdout)

    def test_a_refused_cipher_switch_is_no_log(self) -> None:
        done = run("fixed silent two-ciphers no-kill", *runs.evidence_of("logs"), NEXT)
        self.assertRegex(done.output, "No secrets in logs .*partly tested")

    def test_a_store_that_always_encrypts_passes_smoke_if_it_says_so(self) -> None:
        for traits, code, text in (("needs-key declares-key", 0, "all checks passed"),
                                   ("keyed-only", 0, "all checks passed"),
                                   ("needs-key", 1, 'declare the capability "always_encrypts"'),
                                   ("declares-key", 1, "leave out the capability")):
            done = runs.call(ATREST, "smoke", "--answer-ms", "60000", "--target", TARGET + traits)
            self.assertEqual(done.returncode, code, done.stdout)
            self.assertIn(text, done.stdout)

    def test_a_store_that_always_encrypts_is_still_tried_without_its_key(self) -> None:
        plain, missing = "crypto/round_trip/not_configured", "crypto/wrong_key/own_none_then_right"
        done = run("needs-key declares-key no-kill", plain, missing)
        self.assertEqual((done.code, done.scenarios[plain]["verdict"]), (0, "skipped"), done.output)
        self.assertEqual(done.scenarios[missing]["verdict"], "pass")
        self.assertNotIn("could not be started", done.output)
        done = run("needs-key declares-key discards-on-no-key", missing)
        self.assertEqual(rows_with("fails", done), {"wrong-key"}, done.output)

    def test_a_list_may_name_a_variant_and_a_scenario_that_is_not_run(self) -> None:
        with tempfile.NamedTemporaryFile("w") as known:
            known.write(f"# unreviewed\n{WRONG}+kill # foo:3 must be delivered, but was not\n"
                        "crypto/options/no_key # another wording\n")
            known.flush()
            done = run("discards-on-key", WRONG, "--ci", "--known-failures", known.name)
        self.assertEqual((done.code, done.rows["wrong-key"]), (0, "known-defects"), done.output)


class Techniques(unittest.TestCase):
    def test_a_mapped_sparse_file_skips_only_the_crash_states(self) -> None:
        done = run("sparse", "--ci", KILLS, "crash/stan/publish", "crypto/ciphertexts/two_keys",
                   "crypto/plaintext_store/may_fail_at_delivery", *runs.evidence_of("tampering"))
        others = {name for name, one in done.scenarios.items() if one["verdict"] != "pass"}
        self.assertEqual((done.code, others, done.rows["crashes"]),
                         (0, {"crash/stan/publish"}, "partly-tested"), done.output)

    def test_plaintext_beyond_a_hole_is_found_and_saved(self) -> None:
        with tempfile.TemporaryDirectory() as saved:
            first = run("sparse far-copy", SEALED, "--keep", saved)
            again = runs.reported(ATREST, "judge", saved)
            blocks = sum(path.stat().st_blocks for path in pathlib.Path(saved).rglob("*"))
        self.assertLess(blocks * 512, 64 << 20)
        for done in (first, again):
            self.assertIn(f"cache at {(8 << 30) - (1 << 20)}",
                          done.scenarios[SEALED + "+kill"]["message"])

    def test_smoke_says_what_cannot_be_tested(self) -> None:
        done = runs.call(ATREST, "smoke", "--target", TARGET + "sparse silent fixed",
                         "--answer-ms", "30000")
        self.assertEqual(done.returncode, 0, done.stdout)
        for text in ("maps a file", "logs nothing", "refuses to open its plaintext", "`nodes`"):
            self.assertIn(text, done.stdout)


class Endings(unittest.TestCase):
    def test_a_store_that_never_starts_blames_no_row(self) -> None:
        for target in (TARGET + "never-starts",
                       PYTHON + "-c 'raise SystemExit(\"the licence has\" + \" expired\")'"):
            done = runs.reported(ATREST, "run", "--target", target, "--ci", "crypto/wrong_key")
            self.assertEqual((done.code, rows_with("fails", done)), (2, set()), done.output)
            self.assertEqual(done.output.count("the licence has expired"), 1, done.output)
        fuzzed = runs.call(ATREST, "fuzz", "--target", TARGET + "never-starts", "--cases", "1")
        self.assertEqual(fuzzed.returncode, 2, fuzzed.stdout)

    def test_the_last_line_names_the_code_of_a_failed_update(self) -> None:
        with tempfile.TemporaryDirectory() as folder:
            done = run("never-starts", "--update", "--known-failures", folder + "/known.txt")
        self.assertEqual((done.code, done.report["exit"]), (70, 70))
        self.assertIn("exit 70", done.output.splitlines()[-1])

    def test_an_interrupted_campaign_has_not_passed(self) -> None:
        with subprocess.Popen(
                [ATREST, "fuzz", "--target", TARGET, "--cases", "1000000", "--time", "100"],
                cwd=runs.ROOT, stdout=subprocess.PIPE, text=True,
                preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL)) as running:
            assert running.stdout is not None
            running.stdout.readline()
            running.send_signal(signal.SIGINT)
            self.assertRegex(running.stdout.readlines()[-1], "^INTERRUPTED, exit 130")
        self.assertEqual(running.returncode, -signal.SIGINT)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1] + sys.argv[2:])
