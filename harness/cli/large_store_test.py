#!/usr/bin/env python3
"""`atrest inspect` on channels of which its forecast reads only the beginning, unless something in
them is different: large_store_test.py PATH-TO-ATREST."""
import json
import shutil
import unittest

import stan_store
from program import ProgramTest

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
        self.ended(0, "reseal", self.folder / "clear", "--seal-with", self.write("key", key),
                   "--out", self.folder / key)
        return self.folder / key

    def said(self, code, *arguments):
        done = self.ended(code, "inspect", self.store, "--check", *arguments)
        return " ".join(done.stdout.replace(",000", "000").split())

    def test_all_is_given_but_what_limits_remove_or_no_key_opens(self):
        self.assertIn("all 24000 messages", self.said(0, "--key", "one"))
        self.assertIn("20000 of 24000", self.said(1, "--key", "one", "--", "-encrypt", "-mm=20000",
                                                  "-cid=cluster"))
        self.said(1)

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

    def test_a_missing_slice(self):
        for path in self.store.glob("foo/msgs.2.*"):
            path.unlink()
        self.assertRegex(self.ended(0, "inspect", self.store, "--key", "one").stdout,
                         r"all\s+16,?000\s+messages")


if __name__ == "__main__":
    unittest.main()
