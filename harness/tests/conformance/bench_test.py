#!/usr/bin/env python3
"""`atrest bench` and `atrest run --profile`: bench_test.py PATH-TO-ATREST. No time is asserted."""
import json
import unittest

from support.jetstream_client import SERVER as NATS_SERVER
from support.program import ROOT, ProgramTest

SMALL = ("--size", 200, "--message-count", 300, "--rounds", 2)


class BenchTest(ProgramTest):
    def target(self, name, *arguments):
        target = json.loads((ROOT / "harness/targets/reference.json").read_text())
        target["name"] = name
        target["arguments"] += arguments
        return self.write("target.json", json.dumps(target))

    def test_two_servers_are_measured_with_each_cipher(self):
        report, page = self.folder / "bench.json", self.folder / "bench.html"
        done = self.ended(0, "bench", "--target", "reference", "--against", self.target("<b>&"),
                          *SMALL, "--json-file", report, "--html", page)
        self.assertIn("200 bytes, reference / <b>&", done.stdout)
        self.assertIn("200 bytes, reference / &lt;b>&amp;", page.read_text())
        figures = json.loads(report.read_text())
        self.assertEqual([6, 4, 3], [len(figures[part])
                                     for part in ("values", "ratios_to_off", "ratios_to_other")])
        # What is not messages, the journals, is the same with each cipher.
        off, aes, chacha = (row["disk_bytes_per_message"]["median"]
                            for row in figures["values"][:3])
        self.assertAlmostEqual(29, aes - off, delta=1)
        self.assertAlmostEqual(aes, chacha, delta=1)
        for name, spread in list(figures["values"][0].items())[3:]:
            self.assertTrue(0 < spread["low"] <= spread["median"] <= spread["high"], name)

    def test_an_sql_store_is_measured(self):
        report = self.folder / "bench.json"
        for store, size in (("postgres", 200), ("mysql", 70_000)):
            done = self.ended(0, "bench", "--target", "reference", "--backend", store, "--size",
                              size,
                              "--message-count", 10, "--rounds", 1, "--json-file", report)
            self.assertIn(f"--backend {store}", done.stdout)
            for row in json.loads(report.read_text())["values"]:
                self.assertGreater(row["disk_bytes_per_message"]["median"], size)

    def test_a_server_that_refuses_messages_gets_no_figures(self):
        done = self.ended(1, "bench", "--target", self.target("mine", "-mc", "1"), *SMALL)
        self.assertIn("too many channels", done.stderr)
        self.assertEqual("", done.stdout)

    @unittest.skipUnless(NATS_SERVER, "nats-server is not installed")
    def test_jetstream_is_measured_with_each_cipher(self):
        report = self.folder / "bench.json"
        self.ended(0, "bench", "--target", "nats-server", "--server", NATS_SERVER,
                   "--against-server",
                   NATS_SERVER, "--size", 200, "--message-count", 600, "--rounds", 3,
                   "--json-file", report)
        figures = json.loads(report.read_text())
        self.assertEqual([6, 4, 3], [len(figures[part])
                                     for part in ("values", "ratios_to_off", "ratios_to_other")])
        # A record has 30 bytes besides its subject and payload. Encryption adds only key files
        # and the tags of metadata, so it shows that the key was used. On a busy machine, a trial
        # can leave more bytes than these, so the smallest store of each cipher is compared.
        sizes = [row["disk_bytes_per_message"]["low"] for row in figures["values"]]
        off, aes, chacha = map(min, sizes[:3], sizes[3:])
        self.assertAlmostEqual(200 + 30 + 10.5, off, delta=5)
        self.assertTrue(off < aes < chacha < off + 2, (off, aes, chacha))

    def wrapped_jetstream(self, script):
        """A nats-server that first runs a shell script, in which $config is its configuration."""
        program = self.write("server", f'#!/bin/sh\nfor config; do :; done\n'
                                       f'[ -f "$config" ] && {{ {script}; }}\n'
                                       f'exec {NATS_SERVER} "$@"\n', is_program=True)
        return ("bench", "--target", "nats-server", "--server", program, *SMALL)

    @unittest.skipUnless(NATS_SERVER, "nats-server is not installed")
    def test_jetstream_that_refuses_messages_gets_no_figures(self):
        limit = 'sed -i "s/^jetstream {/& max_file_store: 9000/" "$config"'
        done = self.ended(1, *self.wrapped_jetstream(limit))
        self.assertIn("refused: insufficient resources", done.stderr)

    @unittest.skipUnless(NATS_SERVER, "nats-server is not installed")
    def test_jetstream_that_loses_its_streams_gets_no_figures(self):
        done = self.ended(1, *self.wrapped_jetstream('rm -rf "${config%/*}/store"'))
        self.assertIn("after a restart", done.stderr)

    def test_what_cannot_be_measured(self):
        self.assertIn("no server program", self.ended(64, "bench", "--target", "inproc").stderr)
        self.assertIn("does not start",
                      self.ended(2, "bench", "--target", "reference", "--server", "false").stderr)
        self.ended(64, "bench", "--target", "reference", "--size", 1)

    def test_a_profile_has_the_phases_that_the_jobs_went_through(self):
        done = self.ended(0, "run", "crypto/round_trip/*", "--target", "reference", "--quiet",
                          "--profile")
        self.assertRegex(done.stderr, r"\nstarts +[1-9]")
        self.assertRegex(done.stderr, r"\njudging +[1-9]")


if __name__ == "__main__":
    unittest.main()
