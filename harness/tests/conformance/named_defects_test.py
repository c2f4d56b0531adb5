#!/usr/bin/env python3
"""A list of expected failures names defects: named_defects_test.py ATREST."""
import re
import sys
import unittest

from support import program
from support.jetstream_client import SERVER

SWAP, OFF = "crypto/tampering/detect_swap", "crypto/tampering/detect_off"
OPENED = "jetstream/keys/*_and_stream_made"


def ids_in(known):
    return re.findall(r"(?m)^([a-z]+-\d+) # \S", known.read_text())


class NamedDefectsTest(program.ProgramTest):
    def run_with(self, code, known, *more):
        return self.ended(code, "run", "--target", "inproc", "--strict", "--known-failures", known,
                          *more)

    def test_an_update_names_the_defects_and_each_name_is_needed(self):
        known = self.folder / "known.txt"
        self.run_with(0, known, SWAP, OFF, "--update")
        self.assertNotIn("crypto/", known.read_text())
        ids = ids_in(known)
        self.assertTrue(ids)
        self.run_with(0, self.write("bare.txt", "\r\n".join(ids).upper()), SWAP, OFF)
        for left_out in ids:
            self.run_with(1, self.write("less.txt", "\n".join(set(ids) - {left_out})), SWAP, OFF)

    def test_an_unknown_defect_is_wrong_usage(self):
        self.assertIn("js-9999", self.run_with(64, self.write("known.txt", "js-9999"), SWAP).stderr)

    def test_an_entry_covers_the_variants_of_its_scenario(self):
        name = "crypto/any_format/short_payloads"
        job = ("run", "--ci", name, "--target",
               f"stdio:{sys.executable} -BS adapters/testing/journal_store.py prints-key")
        self.ended(1, *job)
        known = self.write("known.txt", f"# See README.md\n{name} H-secret-in-log # *\n")
        code, report = self.report(*job, "--known-failures", known)
        self.assertEqual(code, 0)
        self.assertGreater(len(report["scenarios"]), 1)


@unittest.skipUnless(SERVER, "there is no nats-server")
class JetstreamTest(program.ProgramTest):
    def test_a_list_accepts_a_defect_in_other_scenarios_and_no_defect_that_it_omits(self):
        known = self.folder / "known.txt"
        job = ("run", "--ci", "--server", SERVER, "--known-failures", known)
        self.ended(0, *job, "jetstream/disk/encrypted", "--update")
        self.ended(1, *job, OPENED)
        self.ended(0, *job, OPENED, "--update")
        self.assertTrue(ids_in(known))
        self.ended(0, *job, f"{OPENED}+kill")

    def test_every_kind_of_target_runs_a_variant_on_request(self):
        for target, name in (("nats-server", "jetstream/old/restart/three_starts@AES+kill"),
                             ("inproc", "crypto/round_trip/default_cipher@CHACHA+kill")):
            code, report = self.report("run", name, "--target", target)
            [one] = report["scenarios"]
            self.assertEqual((code, one["id"]), (0, name))
            self.assertRegex("\n".join(one["trace"]), "(?s)cipher=(AES|CHACHA).*kill")
        self.ended(64, "run", "crypto/tampering/detect_tag+kill", "--target", "inproc")


if __name__ == "__main__":
    unittest.main()
