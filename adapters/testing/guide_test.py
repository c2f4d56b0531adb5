"""The adapter of docs/adapters.md is correct, and copies of the examples work in any folder.

Usage: guide_test.py ATREST [TEST...]
"""
import pathlib
import re
import shutil
import sys
import tempfile
import unittest

import runs

ATREST = sys.argv[1]
PAGE = (runs.ROOT / "docs/adapters.md").read_text(encoding="utf-8")
ADAPTER = re.findall(r"```python\n(.*?)```", PAGE, re.DOTALL)[0]
ROWS = {
    "payloads": "crypto/any_format/payloads_are_sealed",
    "plaintext-store": "crypto/plaintext_store/detected_and_returned",
    "wrong-key": "crypto/wrong_key/aes_not_delivered",
    "crashes": "crypto/round_trip/after_kill",
}


class Case(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        self.target = f"stdio:{sys.executable} -B {self.folder}/adapter.py"

    def run_ci(self, *scenarios):
        return runs.reported(ATREST, "run", "--ci", "--target", self.target, "--jobs", "2",
                             *scenarios)

    def check_sample(self):
        smoke = runs.call(ATREST, "smoke", "--target", self.target, "--answer-ms", "30000")
        self.assertEqual(smoke.returncode, 0, smoke.stdout)
        done = self.run_ci(*ROWS.values())
        self.assertEqual((done.code, {one["verdict"] for one in done.scenarios.values()}),
                         (0, {"pass"}), done.output)


class Samples(Case):
    def test_the_adapter_of_the_page(self):
        (self.folder / "adapter.py").write_text(ADAPTER, encoding="utf-8")
        self.check_sample()

    def test_a_copy_of_the_example_of_release_0_5(self):
        shutil.copy(runs.ROOT / "fixtures/adapters/sqlcipher_0_5.py", self.folder / "adapter.py")
        shutil.copy(runs.ROOT / "adapters/sqlcipher/database.py", self.folder)
        self.check_sample()


class WholeSuite(Case):
    def test_the_adapter_of_the_page(self):
        (self.folder / "adapter.py").write_text(ADAPTER, encoding="utf-8")
        done = self.run_ci()
        self.assertEqual((done.code, done.broken), (0, set()), done.output)
        self.assertEqual({done.rows[row] for row in (*ROWS, "tampering", "logs")}, {"holds"})


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1] + sys.argv[2:])
