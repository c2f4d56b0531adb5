#!/usr/bin/env python3
"""The choice of the build, and what build/release/bin holds when both builds are in use."""
import os
import pathlib
import subprocess
import sys
import unittest
from unittest import mock

from support import ROOT, program

sys.path.insert(0, str(ROOT / "ci"))
from jobs import quick_build  # noqa: E402

PROJECT = f"""\
cmake_minimum_required(VERSION 3.25)
project(it CXX)
include("{ROOT}/cmake/atrest.cmake")
atrest_executable(atrest SOURCES main.cc)
"""


class QuickBuildTest(program.ProgramTest):
    def call(self, *command):
        return subprocess.run(command, cwd=self.folder, check=False, capture_output=True,
                              timeout=program.TIMEOUT_S).returncode

    def test_without_a_working_clang_the_optimised_build_is_made(self):
        for code, preset in ((None, "release"), (1, "release"), (0, "quick")):
            if code is not None:
                self.write("clang++", f"#!/bin/sh\nexit {code}\n", True)
            quick_build.preset.cache_clear()
            with mock.patch.dict(os.environ, PATH=str(self.folder)):
                self.assertEqual(quick_build.preset(), preset)

    def test_the_program_is_never_stale_and_the_optimised_build_keeps_no_link(self):
        """Each program is known by its exit code."""
        self.enterContext(mock.patch.object(quick_build, "ROOT", self.folder))
        (self.folder / "build/quick/bin").mkdir(parents=True)
        quick = self.write("build/quick/bin/atrest", "#!/bin/sh\nexit 7\n", True)
        atrest = self.folder / "build/release/bin/atrest"
        quick_build.link_programs()
        self.assertEqual(self.call(atrest), 7)
        self.write("CMakeLists.txt", PROJECT)
        self.write("main.cc", "int main() { return 8; }\n")
        self.assertEqual(self.call("cmake", "-G", "Ninja", "-B", "build/release"), 0)
        # The first change makes the program look stale, although its sources are the same.
        for name, text, code in (("CMakeLists.txt", PROJECT, 8),
                                 ("main.cc", "int main() { return 9; }\n", 9)):
            self.assertEqual(self.call("cmake", "--build", "build/release"), 0)
            quick_build.link_programs()
            self.assertEqual(self.call(atrest), 8)
            self.write(name, text)
            quick.touch()
            quick_build.link_programs()
            self.assertEqual(self.call(atrest), 7)
            self.assertEqual(self.call("cmake", "--build", "build/release"), 0)
            self.assertEqual((self.call(atrest), self.call(quick)), (code, 7))

    def test_each_hot_file_exists(self):
        for line in (ROOT / "cmake/quick/hot.txt").read_text().splitlines():
            self.assertTrue(line[:1] in "#" or pathlib.Path(ROOT, line).is_file(), line)


if __name__ == "__main__":
    unittest.main()
