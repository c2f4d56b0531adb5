#!/usr/bin/env python3
"""What ./ci/demo and ./ci/test say first, and how they treat the system."""
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

CI = pathlib.Path(__file__).resolve().parents[1]
TIMEOUT_S = 120
LIBRARIES = ("GCC 16", "CMake 4.4", "Boost 1.81", "Botan", "nlohmann-json", "libnats", "RapidCheck",
             "GoogleTest")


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


@unittest.skipUnless(shutil.which("apt-get"), "other systems only get the names of the packages")
class OldToolsTest(unittest.TestCase):
    def test_an_old_compiler_or_cmake_is_named_before_anything_is_installed(self):
        for name, version, cause in (("g++", "14.2.0", "GCC 16 or later, but PATH has 14.2.0"),
                                     ("g++", "", "GCC 16 or later, but PATH has none"),
                                     ("cmake", "cmake version 3.31.6", "CMake 4.4 or later")):
            with tempfile.TemporaryDirectory() as folder:
                for program, line in ((name, f"echo {version}"), ("apt-get", "exit 9")):
                    pathlib.Path(folder, program).write_text(f"#!/bin/sh\n{line}\n")
                    pathlib.Path(folder, program).chmod(0o755)
                done = subprocess.run([CI / "install.sh"], check=False, capture_output=True,
                                      env={"PATH": f"{folder}:{os.environ['PATH']}"}, text=True,
                                      timeout=TIMEOUT_S)
            self.assertIn(cause, done.stderr)
            self.assertEqual(done.returncode, 1)


class ServicesTest(unittest.TestCase):
    def test_only_the_services_that_an_installation_adds_are_disabled_and_stopped(self):
        script = """
            . "$0"
            as_root=()
            systemctl() { if [ "$1" = stop ]; then echo "$2" >>stopped; else cat active; fi; }
            wants=etc/systemd/system/multi-user.target.wants
            mkdir -p $wants etc/rc2.d
            ln -s x $wants/own.service
            ln -s x etc/rc2.d/S01own
            printf '%s loaded\\n' own.service manual.service >active
            links=$(service_links etc) units=$(active_units)
            for name in manual started idle; do ln -s x $wants/$name.service; done
            ln -s x etc/rc2.d/S01idle
            echo started.service loaded >>active
            disable_new_services etc "$links" "$units"
        """
        with tempfile.TemporaryDirectory() as name:
            folder = pathlib.Path(name)
            subprocess.run(["bash", "-euo", "pipefail", "-c", script, CI / "platforms/services.sh"],
                           cwd=folder, check=True, stdout=subprocess.DEVNULL, timeout=TIMEOUT_S)
            self.assertCountEqual([path.name for path in folder.rglob("*") if path.is_symlink()],
                                  ["own.service", "S01own", "K01idle"])
            self.assertEqual((folder / "stopped").read_text(), "started.service\n")


if __name__ == "__main__":
    unittest.main()
