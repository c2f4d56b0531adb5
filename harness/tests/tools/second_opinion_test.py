#!/usr/bin/env python3
"""`inspect --json` agrees with an independent reader: second_opinion_test.py ATREST.

Each subject in fixtures/inspect/second_opinion.json.xz has a `directory` below fixtures, its `keys`
and `crc_poly`, the other reader's `report`, and `changes` to a copy of the directory. A change is
[FILE, OFFSET, BYTES REMOVED, HEX INSERTED], [PATH] for a removal, or [PATH/] for a new directory.
"""
import concurrent.futures
import json
import lzma
import os
import pathlib
import shutil
import tempfile
import unittest

from support.program import ROOT, atrest

SUBJECTS = json.loads(lzma.decompress((ROOT / "fixtures/inspect/second_opinion.json.xz")
                                      .read_bytes()))


def change(store, name, *splice):
    path = store / name
    if splice:
        at, removed, added = splice
        data = path.read_bytes() if path.exists() else b""
        path.unlink(missing_ok=True)  # The copy of a read-only file is read-only too.
        path.write_bytes(data[:at] + bytes.fromhex(added) + data[at + removed:])
    elif name.endswith("/"):
        path.mkdir()
    elif path.is_dir():
        shutil.rmtree(path)
    else:
        path.unlink()


def inspected(subject):
    with tempfile.TemporaryDirectory() as folder:
        store = ROOT / "fixtures" / subject["directory"]
        if subject["changes"]:
            store = shutil.copytree(store, pathlib.Path(folder, "store"))
        for one in subject["changes"]:
            change(store, *one)
        keys = [f"--key={key}" for key in subject["keys"]]
        return json.loads(atrest("inspect", store, "--json", "--payloads", "--crc-poly",
                                 subject["crc_poly"], *keys).stdout)


def part_of(found, expected):
    """What `found` has of the members of `expected`. "any text" stands for every text."""
    if expected == "any text" and isinstance(found, str) and found:
        return expected
    if isinstance(found, dict) and isinstance(expected, dict):
        return {name: part_of(found[name], expected[name]) for name in found.keys() & expected}
    if isinstance(found, list) and isinstance(expected, list) and len(found) == len(expected):
        return [part_of(*pair) for pair in zip(found, expected)]
    return found


class SecondOpinionTest(unittest.TestCase):
    def test_every_member_is_as_the_other_reader_has_it(self):
        self.assertGreater(len(SUBJECTS), 100)
        with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
            for subject, found in zip(SUBJECTS, pool.map(inspected, SUBJECTS)):
                with self.subTest(subject["name"]):
                    self.assertEqual(part_of(found, subject["report"]), subject["report"])


if __name__ == "__main__":
    unittest.main()
