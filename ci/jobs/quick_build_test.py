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
cmake_minimum_required(VERSION 4.4)
project(it CXX)
include("{ROOT}/cmake/atrest.cmake")
atrest_executable(atrest SOURCES main.cc)
"""
PRECOMPILING_PROJECT = f"""\
cmake_minimum_required(VERSION 4.4)
project(it CXX)
include("{ROOT}/cmake/quick.cmake")
add_compile_options(-std=c++23 -isystem${{PROJECT_SOURCE_DIR}})
add_executable(reference_basics ${{PROJECT_SOURCE_DIR}}/main.cc)
target_include_directories(reference_basics PRIVATE cmake)
atrest_precompile(base HEADER base.h FOR reference_basics)
"""


class QuickBuildTest(program.ProgramTest):
    def call(self, *command):
        return subprocess.run(command, cwd=self.folder, check=False, capture_output=True,
                              timeout=program.TIMEOUT_S).returncode

    def test_without_a_working_clang_the_optimised_build_is_made(self):
        self.write("g++", "#!/bin/sh\n", True)
        for code, preset in ((None, "release"), (1, "release"), (0, "quick")):
            if code is not None:
                self.write("clang++-22", f"#!/bin/sh\nexit {code}\n", True)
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

    def test_a_header_is_precompiled_again_only_if_it_has_changed_whatever_its_date(self):
        quick_build.preset.cache_clear()
        if quick_build.preset() != "quick":
            self.skipTest("the quick build needs clang and mold")
        (self.folder / "cmake/quick").mkdir(parents=True)
        self.write("cmake/quick/base.h", "#include <system.h>\n")
        self.write("CMakeLists.txt", PRECOMPILING_PROJECT)
        self.write("main.cc", "int main() { return Code(); }\n")
        built, times = self.folder / "build/reference_basics", set()
        for code in (3, 3, 4):
            header = self.write("system.h", f"inline int Code() {{ return {code}; }}\n")
            os.utime(header, (code, code))
            self.call("cmake", "-G", "Ninja", "-B", "build", "-DCMAKE_CXX_COMPILER=clang++-22")
            self.assertEqual((self.call("cmake", "--build", "build"), self.call(built)), (0, code))
            times.add(built.stat().st_mtime_ns)
        self.assertEqual(len(times), 2)

    def test_each_hot_file_exists(self):
        for line in (ROOT / "cmake/quick/hot.txt").read_text().splitlines():
            self.assertTrue(line[:1] in "#" or pathlib.Path(ROOT, line).is_file(), line)


if __name__ == "__main__":
    unittest.main()
