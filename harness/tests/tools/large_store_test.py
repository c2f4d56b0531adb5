#!/usr/bin/env python3
"""Channels of several slices, which threads share, and of which the forecast of `atrest inspect`
reads only the beginning unless something is different: large_store_test.py PATH-TO-ATREST."""
import json
import shutil
import unittest

from support import stan_store
from support.program import ProgramTest, contents

SLICES = 3
EACH = 8_000


class LargeStoreTest(ProgramTest):
    def setUp(self):
        super().setUp()
        clear = stan_store.Store(self.folder / "clear")
        for number in range(SLICES):
            clear.append("foo", range(number * EACH + 1, (number + 1) * EACH + 1), number + 1)
        self.store = self.sealed("one")
        self.last = self.store / f"foo/msgs.{SLICES}.dat"

    def sealed(self, key):
        self.ended(0, "reseal", self.folder / "clear", "--new-key-file", self.write("key", key),
                   "--out", self.folder / key)
        return self.folder / key

    def said(self, code, *arguments):
        done = self.ended(code, "inspect", self.store, "--check", *arguments)
        return " ".join(done.stdout.replace(",000", "000").split())

    def test_all_is_given_but_what_limits_remove_or_no_key_opens(self):
        self.assertIn("all 24000 messages", self.said(0, "--key", "one"))
        self.assertIn("20000 of 24000", self.said(2, "--key", "one", "--", "-encrypt", "-mm=20000",
                                                  "-cid=cluster"))
        self.said(2)

    def test_a_changed_byte_near_the_end(self):
        data = bytearray(self.last.read_bytes())
        data[len(data) - (len(data) - 4) // EACH - 15] ^= 1
        self.last.write_bytes(data)
        self.assertRegex(self.said(1, "--key", "one"), "23,?999 of 24000")

    def test_another_key_near_the_end(self):
        shutil.copy(self.sealed("two") / "foo" / self.last.name, self.last)
        self.assertRegex(self.said(1, "--key", "one", "--key", "two"), "Server .*16000 of 24000")

    def test_an_export_on_all_processors_keeps_the_order(self):
        lines = self.ended(0, "export", self.store, "--key", "one").stdout.splitlines()
        self.assertEqual([json.loads(line)["payload"].encode() for line in lines],
                         [stan_store.payload_of(i + 1) for i in range(SLICES * EACH)])

    def test_slices_are_numbered_through_where_gaps_make_more_of_them(self):
        gaps = stan_store.Store(self.folder / "gaps")
        wanted = stan_store.Store(self.folder / "wanted")
        for number, (was_in, sequences) in enumerate(((4, [7, 8]), (4, [11]), (9, [13, 14])), 1):
            gaps.append("foo", sequences, was_in)
            wanted.append("foo", sequences, number)
        for verb, *options in (("reseal", "--decrypt"), ("rescue",)):
            self.ended(1, verb, gaps.folder, *options, "--out", self.folder / verb)
            self.assertEqual(contents(wanted.folder / "foo"), contents(self.folder / verb / "foo"))

    def test_reseal_names_the_first_message_that_it_cannot_open(self):
        done = self.ended(64, "reseal", self.store, "--decrypt", "--out", self.folder / "out")
        self.assertIn("message 1 of foo", done.stderr)

    def test_reseal_refuses_slices_that_overlap(self):
        for suffix in ("dat", "idx"):
            shutil.copy(self.store / f"foo/msgs.1.{suffix}", self.store / f"foo/msgs.4.{suffix}")
        done = self.ended(64, "reseal", self.store, "--key", "one", "--decrypt", "--out",
                          self.folder / "out")
        self.assertIn("out of order", done.stderr)

    def test_a_missing_slice(self):
        for path in self.store.glob("foo/msgs.2.*"):
            path.unlink()
        self.assertRegex(self.ended(1, "inspect", self.store, "--key", "one").stdout,
                         r"all\s+16,?000\s+messages")


if __name__ == "__main__":
    unittest.main()
