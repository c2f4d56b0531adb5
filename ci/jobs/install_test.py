#!/usr/bin/env python3
"""What ./ci/demo and ./ci/test say first, and what they do on a system without apt."""
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

CI = pathlib.Path(__file__).resolve().parents[1]
TIMEOUT_S = 120
LIBRARIES = ("Boost 1.81", "Botan", "nlohmann-json", "libnats", "RapidCheck", "GoogleTest")


class WithoutAptTest(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.path = pathlib.Path(folder.name)
        for name in ("cat", "dirname"):
            (self.path / name).symlink_to(shutil.which(name))

    def call(self, script):
        return subprocess.run([CI / script], env={"PATH": self.path}, check=False, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=TIMEOUT_S)

    def test_both_commands_say_what_they_build_and_name_the_libraries(self):
        for script in ("demo", "test"):
            done = self.call(script)
            self.assertRegex(done.stdout, r"(?s)\AThis builds .* minutes")
            for name in ("Python", *LIBRARIES):
                self.assertIn(name, done.stdout)
            self.assertEqual(done.returncode, 1)

    def test_with_python_they_go_on_to_the_build(self):
        (self.path / "python3").symlink_to(sys.executable)
        (self.path / "cmake").write_text("#!/bin/sh\necho This is CMake.\nexit 3\n")
        (self.path / "cmake").chmod(0o755)
        for script, code in (("demo", 70), ("test", 3)):
            done = self.call(script)
            self.assertRegex(done.stdout, r"(?s)Botan.*This is CMake")
            self.assertEqual(done.returncode, code)


if __name__ == "__main__":
    unittest.main()
