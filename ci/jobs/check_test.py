#!/usr/bin/env python3
"""The job of .ci/run runs every test, and no failure gets lost between its steps.

The job runs with the real CMake and CTest, on a project whose tests and builds only leave notes.
"""
import contextlib
import io
import json
import os
import pathlib
import shlex
import signal
import sys
import tempfile
import unittest
from unittest import mock

from support import waiting

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))
import run  # noqa: E402
from jobs import affected, check, quick_build, regular, runner, servers  # noqa: E402

TESTS = {"unit": "", "sweep": "extended", "driver": "nats-server", "first": "script;nats-server",
         "tool": "script;extended", "real": "script;extended;nats-server",
         "costly": "script;extended;nats-server;one-server", "soak": "script;long;nats-server"}
PROJECT = """cmake_minimum_required(VERSION 4.4)
project(it NONE)
enable_testing()
get_filename_component(preset ${CMAKE_BINARY_DIR} NAME)
add_custom_target(programs ALL COMMAND ${CMAKE_SOURCE_DIR}/note build ${preset})
""" + "".join(f"""add_test(NAME {name} COMMAND ${{CMAKE_SOURCE_DIR}}/note {name} ${{preset}})
set_tests_properties({name} PROPERTIES LABELS "{labels}")
""" for name, labels in TESTS.items())
NOTE = """#!/bin/sh
cd "$(dirname "$0")"
case $1 in lint|instructions) note=$1 ;; build) note="$*" ;; *) note="$1 $2 $(nats-server)" ;; esac
echo "$note" >>notes
! grep -qxF "$note" failing
"""
FIRST_TESTS = f"""#!/bin/sh
[ "$*" = "--no-install" ] && exec ctest --preset quick {shlex.join(regular.FIRST)}
"""
EVERYTHING = ["build quick", "build syntax", "lint", "instructions", "unit quick 1",
              "sweep quick 1", "driver quick 1", "driver quick 2", "first quick 1", "first quick 2",
              "tool quick 1", "real quick 1", "real quick 2", "costly quick 2"]


class CheckTest(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        presets = [{"name": name, "configurePreset": name}
                   for name in ("quick", "syntax", "asan")]
        self.write("CMakePresets.json", json.dumps({
            "version": 6, "buildPresets": presets, "testPresets": presets,
            "configurePresets": [{"name": each["name"], "generator": "Ninja",
                                  "binaryDir": "build/${presetName}"} for each in presets]}))
        self.write("CMakeLists.txt", PROJECT)
        self.write("note", NOTE)
        self.write("ci/test", FIRST_TESTS)
        for name in ("lint", "instructions"):
            self.write(f"ci/lint/{name}.py", f"import os\nos.execl('note', './note', '{name}')\n")
        other = self.write("build/servers/2/nats-server", "#!/bin/sh\necho 2\n")
        installed = self.write("installed/nats-server", "#!/bin/sh\necho 1\n")
        path = f"{installed.parent}:{os.environ['PATH']}"
        for patch in (mock.patch.object(runner, "ROOT", self.root),
                      mock.patch.object(affected, "ROOT", self.root),
                      mock.patch.multiple(check, ROOT=self.root, QUEUE=self.root / "build/queue"),
                      mock.patch.object(quick_build, "preset", return_value="quick"),
                      mock.patch.object(regular, "install_node_client"),
                      mock.patch.object(servers, "other_server", return_value=other),
                      mock.patch.dict(os.environ, PATH=path),
                      mock.patch.object(signal, "signal")):
            self.enterContext(patch)
        self.output = self.enterContext(contextlib.redirect_stdout(io.StringIO()))

    def write(self, name, text):
        path = self.root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        path.chmod(0o755)
        return path

    def check(self, *failing):
        self.write("failing", "".join(f"{note}\n" for note in failing))
        self.write("notes", "")
        code = run.main(["check", "--no-install"])
        return code, (self.root / "notes").read_text().splitlines()

    def test_each_test_runs_once_with_each_server_that_it_starts(self):
        code, notes = self.check()
        self.assertEqual((code, sorted(notes)), (0, sorted(EVERYTHING)), self.output.getvalue())

    def test_every_failure_is_reported_and_hides_no_other(self):
        code, notes = self.check("unit quick 1", "real quick 2", "instructions", "lint",
                                 "build syntax")
        self.assertNotEqual(code, 0)
        self.assertEqual(set(notes), set(EVERYTHING))
        self.assertEqual(self.output.getvalue().count("\nfailed: "), 5, self.output.getvalue())

    def test_nothing_runs_if_the_quick_build_fails(self):
        code, notes = self.check("build quick")
        self.assertNotEqual(code, 0)
        self.assertEqual(notes, ["build quick"])

    def test_what_runs_in_the_background_ends_with_its_block(self):
        pid = self.root / "pid"
        with runner.Run(None).behind(1, "sh", "-c", "sleep 600 & echo $! >pid; wait"):
            waiting.wait_until(lambda: pid.exists() and pid.read_text(), "the command starts")
        state = pathlib.Path("/proc", pid.read_text().strip(), "cmdline")

        def has_ended():
            with contextlib.suppress(OSError):
                return not state.read_text()
            return True
        waiting.wait_until(has_ended, "its child ends")


if __name__ == "__main__":
    unittest.main()
