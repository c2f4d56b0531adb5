"""Own ciphers, wrong keys on nodes and derived keys. Usage: faulty_log_test.py ATREST [TEST...]"""
import base64
import hashlib
import json
import os
import pathlib
import sys
import tempfile
import unittest

import runs

ATREST = sys.argv[1]
SWITCHES = ("crypto/cipher_switch/own_ciphers_*", "crypto/cipher_switch/aes_to_chacha")
WRONG_KEY = "cluster/nodes/keys/wrong_on_"
SINGLE = "crypto/wrong_key/aes_not_delivered"


def target(store):
    return f"stdio:{sys.executable} -BS adapters/testing/faulty_log.py {store}"


def run(store, *arguments):
    return runs.reported(ATREST, "run", "--target", target(store), "--jobs", "2", *arguments)


class Case(unittest.TestCase):
    def run_and_judge(self, store, *arguments):
        """Also checks that the saved run, which has a relative path, is judged the same again."""
        with tempfile.TemporaryDirectory() as saved:
            first = run(store, *arguments, "--keep", os.path.relpath(saved, runs.ROOT))
            again = runs.reported(ATREST, "judge", saved)
        self.assertEqual((again.rows, again.broken), (first.rows, first.broken), again.output)
        for name, scenario in first.scenarios.items():
            self.assertEqual(again.scenarios[name]["verdict"], scenario["verdict"], name)
        return first


class OwnCiphers(Case):
    def test_a_correct_switch_holds(self):
        done = self.run_and_judge("Correct", *SWITCHES, *runs.evidence_of("cipher-switch"))
        self.assertEqual((done.code, done.rows["cipher-switch"]), (0, "holds"), done.output)

    def test_lost_unreadable_or_altered_messages_fail_the_row(self):
        for store in ("RefusesSwitchTooLate", "UnreadableAfterSwitch", "AltersOnePair"):
            with self.subTest(store):
                done = run(store, *SWITCHES)
                self.assertEqual((done.code, done.rows["cipher-switch"], done.broken),
                                 (1, "fails", {"D-13"}), done.output)

    def test_a_harmless_refusal_is_not_supported(self):
        done = self.run_and_judge("RefusesSwitch", SWITCHES[0], SINGLE)
        [row] = [row for row in done.report["scorecard"]["rows"] if row["id"] == "cipher-switch"]
        self.assertEqual((done.code, row["text"]), (0, "not supported"), done.output)
        self.assertIn("the log has another cipher",
                      done.scenarios["crypto/cipher_switch/own_ciphers_forwards"]["message"])

    def test_bad_names_and_keys_break_the_protocol(self):
        hello = {"id": 1, "protocol": 1, "name": "n", "version": "1", "capabilities": ["file"]}
        for member, value in (("ciphers", ["gcm", "GCM"]), ("ciphers", "GCM"),
                              ("derived_keys", ["a key, not in base64"])):
            with self.subTest(value):
                line = json.dumps({**hello, member: value}).replace('"', r'\"')
                done = runs.call(ATREST, "smoke", "--target",
                                 f"""stdio:sh -c 'read x; echo "{line}"; read x'""")
                self.assertEqual(done.returncode, 1, done.stdout)
                self.assertRegex(done.stdout, f'as\\s+"{member}"')
                self.assertNotIn("not in base64", done.stdout)


class WrongKeyOnNodes(Case):
    def test_a_refusal_or_a_report_passes_without_an_exit_code(self):
        for store in ("Correct", "NodeIsReadOnly"):
            with self.subTest(store):
                done = self.run_and_judge(store, WRONG_KEY + "*", *runs.evidence_of("cluster"))
                self.assertEqual((done.code, done.rows["cluster"], done.broken),
                                 (0, "partly-tested", set()), done.output)
                [row] = [one for one in done.report["scorecard"]["rows"] if one["id"] == "cluster"]
                self.assertRegex("".join(row["missing"]), "^[^.]* from a snapshot[^:]*$")
                self.assertNotIn("skipped", {one["verdict"] for one in done.scenarios.values()})

    def test_each_fault_fails_the_row_of_its_requirement(self):
        for store, scenario, requirement in (
                ("NodeResets", "each_in_turn", "A-node-wrong-key"),
                ("NodeServesCiphertext", "one", "A-node-wrong-key"),
                ("NodeIgnoresKey", "one_is_noticed", "H-wrong-key-noticed"),
                ("NodeIgnoresKey", "all", "D-14")):
            with self.subTest(store=store, scenario=scenario):
                done = run(store, WRONG_KEY + scenario)
                row = "cluster" if requirement == "A-node-wrong-key" else "wrong-key"
                self.assertEqual((done.rows[row], done.broken), ("fails", {requirement}),
                                 done.output)


class DerivedKeys(Case):
    def test_each_leak_is_found_again_in_the_saved_run(self):
        for store, scenario, row, requirement in (
                ("KeyInFile", SINGLE, "payloads", "H-key-on-disk"),
                ("KeyInName", SINGLE, "payloads", "H-key-on-disk"),
                ("KeyInTemporaryFile", SINGLE, "payloads", "H-key-on-disk"),
                ("KeyDeclaredLater", SINGLE, "payloads", "H-key-on-disk"),
                ("KeyOfLastNodeInFile", WRONG_KEY + "one", "payloads", "H-key-on-disk"),
                ("KeyInLog", SINGLE, "logs", "H-secret-in-log")):
            with self.subTest(store):
                done = self.run_and_judge(store, scenario)
                if store == "KeyInTemporaryFile" and "not recorded" in json.dumps(done.report):
                    self.skipTest("file system calls cannot be recorded here")
                self.assertEqual((done.rows[row], done.broken), ("fails", {requirement}),
                                 done.output)

    def test_no_report_shows_a_key(self):
        scenario = pathlib.Path(runs.ROOT, "scenarios", SINGLE + ".json")
        secret = json.loads(scenario.read_text(encoding="utf-8"))["keys"]["right"]
        key = hashlib.sha256(secret.encode()).digest()
        with tempfile.TemporaryDirectory() as saved:
            done = run("KeyInFile", SINGLE, "--keep", saved, "--verbose")
            pages = [path.read_text(encoding="utf-8") for path in pathlib.Path(saved).rglob("*")
                     if path.suffix in (".md", ".sh", ".txt", ".html")]
        text = "".join([done.output, json.dumps(done.report), *pages])
        self.assertIn("derived key 1", text)
        self.assertNotIn(key.hex(), text)
        self.assertNotIn(base64.b64encode(key).decode(), text)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1] + sys.argv[2:])
