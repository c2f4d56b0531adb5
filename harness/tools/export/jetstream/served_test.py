#!/usr/bin/env python3
"""`atrest export` gives what real servers served from their stores: served_test.py PATH-TO-ATREST.
"""
import base64
import json
import lzma
import pathlib
import subprocess
import sys
import tarfile
import tempfile
import unittest

FIXTURES = pathlib.Path(__file__).resolve().parents[4] / "fixtures/jetstream"
ATREST = sys.argv.pop(1) if len(sys.argv) > 1 else ""


def contents(line, name):
    if name in line:
        return line[name].encode()
    return base64.b64decode(line.get(name + "_base64", ""))


class ServedTest(unittest.TestCase):
    def setUp(self):
        self.scratch = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def unpack(self, name):
        with tarfile.open(FIXTURES / f"used/{name}.tar.xz") as archive:
            archive.extractall(self.scratch / name)
        return self.scratch / name / "store"

    def run_atrest(self, *words, code=0):
        done = subprocess.run([ATREST, *map(str, words)], capture_output=True, text=True,
                              timeout=120, check=False)
        self.assertEqual(done.returncode, code, done.stderr + done.stdout[:2000])
        return done

    def export(self, *words, code=0):
        done = self.run_atrest("export", *words, code=code)
        return [json.loads(line) for line in done.stdout.splitlines()]

    def test_a_killed_store_that_applications_have_used(self):
        served = json.loads(lzma.decompress(
            (FIXTURES / "used/2.12.15-applications.served.json.xz").read_bytes()))
        lines = self.export(self.unpack("2.12.15-applications"), "--key", served["key"],
                            "--server-version", served["server"])
        # The server had evicted these, and brought them back when it started after the kill.
        self.assertEqual([(line["channel"], line["sequence"]) for line in lines if "doubt" in line],
                         [("A/RINGZ", 174), ("A/RINGZ", 175)])
        self.assertCountEqual(
            [(line["channel"], line["sequence"], line["subject"], contents(line, "header"),
              contents(line, "payload")) for line in lines],
            [(name, one["seq"], one["subject"], base64.b64decode(one.get("hdrs", "")),
              base64.b64decode(one.get("data", "")))
             for name, stream in served["streams"].items() for one in stream["messages"]])

    def test_healthy_stores_that_look_damaged(self):
        for name, served in {"2.14.5-retired-key": range(19, 24), "2.11.17-s2": range(1, 21),
                             "2.14.5-killed-bucket": [20], "2.14.5-open-batch": [1]}.items():
            with self.subTest(name):
                lines = self.export(self.unpack(name), "--key", "case key")
                self.assertEqual([(line["sequence"], line.get("doubt")) for line in lines],
                                 [(sequence, None) for sequence in served])

    def test_plaintext_beside_a_new_key_file_is_read(self):
        for name in ("2.15.1-plaintext-block", "2.15.1-plaintext-consumer"):
            with self.subTest(name):
                lines = self.export(self.unpack(name), "--key", "crash-key-one")
                self.assertEqual([line["payload"][:11] for line in lines],
                                 [f"CANARY-{sequence:04}" for sequence in range(1, 7)])

    def test_a_purged_message_that_the_server_has_served_again_is_kept(self):
        # The server was killed after it had enabled encryption, and then served message 2 again.
        store = self.unpack("2.15.1-plaintext-index")
        options = ("--key", "secret_of_key1_in_a_generated_history", "--server-version", "2.15.1")
        self.assertIn("no message is lost",
                      self.run_atrest("inspect", store, *options, code=1).stdout)
        self.run_atrest("rescue", store, "--out", self.scratch / "rescued", *options)
        for source in (store, self.scratch / "rescued"):
            sequences = [line["sequence"] for line in self.export(source, *options)]
            self.assertEqual((sequences[:3], len(sequences)), ([2, 4, 5], 19))

    def test_what_a_server_does_not_serve_is_marked(self):
        lines = self.export(FIXTURES / "2.10.27/upgraded-aes/store", "--key", "golden-key-1")
        self.assertEqual({"does not serve" in line["doubt"] for line in lines}, {True})
        lines = self.export(self.unpack("2.15.1-plaintext-block"), "--key", "crash-key-one",
                            "--server-version", "2.15.1")
        self.assertEqual([line["sequence"] for line in lines if "doubt" not in line], [1, 2, 3, 4])

    def test_a_file_that_is_not_understood_is_named(self):
        store = self.unpack("2.14.5-killed-bucket")
        (next(store.glob("jetstream/*/streams/*/msgs")) / "2.segment").write_bytes(b"data")
        self.assertIn("2.segment",
                      self.run_atrest("export", store, "--key", "case key", code=1).stderr)

    def test_every_verb_that_reads_takes_a_backup(self):
        for release in ("2.9.10", "2.14.5", "2.15.1"):
            with self.subTest(release):
                backup = FIXTURES / "backups" / release
                lines = self.export(backup)
                self.assertEqual([(line["payload"], "header" in line) for line in lines],
                                 [(f"order-{n}", n % 2 == 1) for n in (1, 2, 3, 4, 6, 7)])
                self.run_atrest("inspect", backup, "--check")
                self.run_atrest("rescue", backup, "--out", self.scratch / release)
                self.assertEqual(self.export(self.scratch / release), lines)


if __name__ == "__main__":
    unittest.main()
