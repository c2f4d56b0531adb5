#!/usr/bin/env python3
"""`atrest inspect --json` and the Python reader say the same of every golden JetStream store:
readers_agree_test.py PATH-TO-ATREST. With the key that the store was written with, with the
previous one too, and with none.
"""
import json
import pathlib
import subprocess
import sys
import tempfile
import unittest

import jetstream_store

GOLDEN = pathlib.Path(__file__).resolve().parents[3] / "fixtures/jetstream"
ATREST = sys.argv.pop(1) if len(sys.argv) > 1 else ""
FIRST_KEY = "golden-key-1"


def difference(ours, theirs, path="$"):
    """Where two JSON values differ first, and how; None if they are equal."""
    if ours == theirs:
        return None
    if isinstance(ours, dict) and isinstance(theirs, dict) and ours.keys() == theirs.keys():
        pairs = [(ours[key], theirs[key], f"{path}.{key}") for key in ours]
    elif isinstance(ours, list) and isinstance(theirs, list) and len(ours) == len(theirs):
        pairs = [(*pair, f"{path}[{at}]") for at, pair in enumerate(zip(ours, theirs))]
    else:
        return path, ours, theirs
    return next(found for found in (difference(*pair) for pair in pairs) if found)


class ReadersAgreeTest(unittest.TestCase):
    def compare(self, store, keys):
        with tempfile.TemporaryDirectory() as folder:
            paths = []
            for number, key in enumerate(keys):
                paths.append(pathlib.Path(folder) / str(number))
                paths[-1].write_text(key)
            options = [part for path in paths for part in ("--key-file", str(path))]
            done = subprocess.run([ATREST, "inspect", store, "--json", "--payloads", *options],
                                  capture_output=True, timeout=300, check=False)
            self.assertIn(done.returncode, (0, 1, 2), done.stderr)
            given = [jetstream_store.Key(f"key {number} (--key-file {path})", path.read_bytes())
                     for number, path in enumerate(paths, 1)]
            ours = jetstream_store.inspect(store, given)
        theirs = json.loads(done.stdout)
        if not keys:  # then the blocks that are encrypted are named
            theirs["damage"] = []
        # The other reader knows the files, but not what a server does.
        del theirs["analysis"], theirs["removals"]
        self.assertIsNone(difference(ours, theirs))
        return ours

    def test_every_store(self):
        stores = sorted(GOLDEN.glob("2.*/*/store"))
        self.assertEqual(len(stores), 47)
        for store in stores:
            setting = json.loads((store.parent / "expect.json").read_text())["setting"]
            keys = [setting["key"]] if "key" in setting else []
            with self.subTest(store=store):
                found = self.compare(store, keys)
                self.assertTrue(found["messages"])
                if keys and store.parts[-2] == "rotated":
                    both = self.compare(store, [*keys, FIRST_KEY])
                    self.assertTrue(all(consumer["state"] for stream in both["streams"]
                                        for consumer in stream["consumers"]))
                elif keys:
                    self.assertFalse(self.compare(store, [])["messages"])


if __name__ == "__main__":
    unittest.main()
