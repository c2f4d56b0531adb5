#!/usr/bin/env python3
"""The jobs with sanitizers fail on a report that no test notices.

Usage: sanitizer_reports_test.py "COMPILER LINKER-FLAG..."
"""
import contextlib
import io
import pathlib
import subprocess
import sys
import tempfile
import unittest
from unittest import mock

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))
from jobs import runner, sanitizers  # noqa: E402

COMPILER, *FLAGS = sys.argv.pop(1).split()
SANITIZERS = next((flag for flag in FLAGS if flag.startswith("-fsanitize=")), "")
# For each sanitizer: a statement that it objects to, and a part of its report.
FAULTS = {
    "address": ("int* volatile p = new int; delete p; number = *p;", "heap-use-after-free"),
    "undefined": ("number = 2147483647; number = number + 1;", "signed integer overflow"),
    "thread": ("std::thread other([] { number = 1; }); number = 2; other.join();", "data race"),
}
LIBRARY = 'thread_local char text[8];\nextern "C" char* Text() { return text; }\n'
# It makes the loader allocate the library's thread-local data 16 bytes into a page.
LOADING_PROGRAM = """#include <dlfcn.h>
#include <cstdint>
#include <cstdlib>
int main(int, char** arguments) {
  auto* text = reinterpret_cast<char* (*)()>(dlsym(dlopen(arguments[1], RTLD_NOW), "Text"));
  static void* volatile blocks[4096];
  for (auto& block : blocks) {
    block = malloc(8);
    if (reinterpret_cast<uintptr_t>(block) % 4096 == 4080) break;
  }
  return *text();
}
"""


class SanitizerReportsTest(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def job(self, *child):
        """Runs tests that pass although they start `child`. Returns the failure and the output."""
        def execute(_command, _watch):
            subprocess.run(child, check=False, capture_output=True, timeout=300)
            return 0

        with (mock.patch.multiple(sanitizers, ROOT=self.root, REPORTS=self.root),
              mock.patch.object(runner, "execute", execute),
              contextlib.redirect_stdout(io.StringIO()) as output):
            try:
                sanitizers.test_sanitized(runner.Run(mock.Mock()), "asan", "all")
            except runner.Failed as failed:
                return str(failed), output.getvalue()
        return None, output.getvalue()

    def test_a_report_fails_this_run_but_not_the_next(self):
        script = 'eval "path=${ASAN_OPTIONS##*log_path=}"; echo a leak >"$path.1"'
        failure, output = self.job("sh", "-c", script)
        self.assertEqual(failure, "sanitizer reports in asan: 1")
        self.assertIn("a leak", output)
        self.assertIsNone(self.job("true")[0])

    @unittest.skipUnless(SANITIZERS, "this build has no sanitizer")
    def test_the_reports_of_this_build_are_collected(self):
        source, program = self.root / "fault.cc", self.root / "fault"
        for name in FAULTS.keys() & SANITIZERS.removeprefix("-fsanitize=").split(","):
            statement, report = FAULTS[name]
            with self.subTest(name):
                source.write_text(f"#include <thread>\nint number;\nint main() {{ {statement} }}\n")
                subprocess.run([COMPILER, *FLAGS, source, "-o", program], check=True, timeout=300)
                failure, output = self.job(program)
                self.assertIsNotNone(failure)
                self.assertIn(report, output)

    @unittest.skipUnless("address" in SANITIZERS, "this build has no leak check")
    def test_a_library_with_thread_local_data_causes_no_report(self):
        def compiled(name, text, *flags):
            subprocess.run([COMPILER, *flags, "-x", "c++", "-", "-o", self.root / name], input=text,
                           text=True, check=True, timeout=300)
            return self.root / name
        library = compiled("library.so", LIBRARY, "-shared", "-fPIC")
        failure, output = self.job(compiled("program", LOADING_PROGRAM, *FLAGS), library)
        self.assertIsNone(failure, output)


if __name__ == "__main__":
    unittest.main()
