#!/usr/bin/env python3
"""The example jobs, as far as a machine without their systems can: examples_test.py ATREST SERVER.

The shell does what each job says in the checkout of a project whose server is SERVER (for GitHub,
Debian's nats-server), with stand-ins for apt-get, git, go and the build of the portable archive.
Then all that the job hands on has to be there, and the JUnit report readable. A second run, given
only the cache, must build nothing.
"""
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile
import unittest
import xml.etree.ElementTree as ElementTree

import yaml

FOLDER = pathlib.Path(__file__).resolve().parent
ROOT = FOLDER.parent.parent
ATREST, SERVER = sys.argv[1:3] if len(sys.argv) > 2 else ("", "")
NATS_SERVER = shutil.which("nats-server", path=os.environ.get("PATH", "") + ":/usr/sbin")
TIMEOUT_S = 500
LOSES_BLOCKS = rf"""for word; do [ "$before" = -c ] && config=$word; before=$word; done
store=$(env printf %b "$(sed -n 's/^ *store_dir: "\(.*\)"/\1/p' "${{config:-/dev/null}}")")
[ -z "$store" ] || rm -f "$store"/jetstream/*/streams/*/msgs/*.blk
exec '{NATS_SERVER}' "$@"
"""


def github(file="github.yml"):
    """The commands of the job, its variables, the files that it hands on, and what it caches."""
    job = yaml.safe_load((FOLDER / file).read_text())["jobs"]["atrest"]
    paths = {step["uses"].partition("@")[0]: step["with"]["path"].split()
             for step in job["steps"] if "path" in step.get("with", {})}
    return ([step["run"] for step in job["steps"] if "run" in step], job["env"],
            paths["actions/upload-artifact"],
            set(paths["actions/cache/save"]) & set(paths["actions/cache/restore"]))


def gitlab():
    job = yaml.safe_load((FOLDER / "gitlab.yml").read_text())["atrest"]
    artifacts = job["artifacts"]
    return (job["before_script"] + job["script"], job["variables"],
            artifacts["paths"] + [artifacts["reports"]["junit"]], job["cache"]["paths"])


def jenkins():
    text = (FOLDER / "Jenkinsfile").read_text()
    commands = re.findall(r"sh '''(.*?)'''|sh '(.+?)'", text, re.S)
    return (["".join(command) for command in commands], dict(re.findall(r"(\w+) = '(.+?)'", text)),
            re.findall(r"(?:junit|archiveArtifacts) '(.+?)'", text), [])


class ExamplesTest(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.home = pathlib.Path(folder.name)
        # Installed, it finds the scenarios by itself; a few will do.
        self.write(self.home / "atrest",
                   f"exec '{ATREST}' \"$@\" --root '{ROOT}' 'crypto/round_trip/golden_*' "
                   "jetstream/disk/encrypted 'jetstream/disk/random_*' jetstream/disk/checksums")
        with tarfile.open(self.home / "archive", "w:gz") as archive:
            archive.add(self.home / "atrest", "atrest-1.0.0-amd64/bin/atrest")
        self.write(self.home / "apt-get", "")
        self.write(self.home / "go", f"cp '{NATS_SERVER}' \"$4\"")
        self.write(self.home / "git",
                   '[ "$1" != clone ] || install -D "$HOME/run.py" "$4/ci/run.py"')
        self.write(self.home / "run.py", 'echo "$1" >> "$HOME/builds"\n'
                   'install -D "$HOME/archive" "${0%/ci/*}/build/portable/atrest-1.0.0.tar.gz"')

    @staticmethod
    def write(path, command):
        path.write_text(f"#!/bin/sh\n{command}\n")
        path.chmod(0o755)

    def check(self, commands, variables, files, cached):
        first, second = self.home / "first", self.home / "second"
        first.mkdir()
        self.run_job(first, commands, variables, files)
        second.mkdir()
        for path in cached:
            shutil.copytree(first / path, second / path)
        self.run_job(second, commands, variables, files)
        self.assertEqual((self.home / "builds").read_text(), "portable\n")

    def run_commands(self, project, commands, variables):
        self.write(project / "build.sh", f"cp '{SERVER}' nats-streaming-server")
        environment = {**os.environ, **variables, "HOME": str(self.home), "TMPDIR": str(self.home),
                       "GITHUB_STEP_SUMMARY": str(project / "summary"),
                       "PATH": f"{self.home}:{os.environ['PATH']}"}
        for command in commands:
            done = subprocess.run(["/bin/sh", "-e", "-c", command], cwd=project, check=False,
                                  capture_output=True, text=True, timeout=TIMEOUT_S,
                                  env=environment)
            self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def run_job(self, project, commands, variables, files):
        self.run_commands(project, commands, variables)
        self.assertLessEqual({"atrest.html", "atrest.xml"}, set(files))
        for name in set(files) - {"atrest-failures"}:
            self.assertGreater((project / name).stat().st_size, 0, name)
        cases = ElementTree.parse(project / "atrest.xml").findall("testsuite/testcase")
        self.assertGreater(len(cases), 3)

    @unittest.skipUnless(NATS_SERVER, "there is no nats-server")
    def test_github(self):
        self.check(*github())
        summary = (self.home / "second/summary").read_text()
        self.assertIn("nats-server", summary)
        self.assertRegex(summary, r"(?i)\|.*payloads encrypted.*holds")
        self.assertNotIn("atrest-run", github()[2])
        self.assertFalse((self.home / "second/atrest-failures").exists())

    def fail_on_faulty_fork(self, command, variables):
        self.write(self.home / "nats-server", LOSES_BLOCKS)
        self.run_commands(self.home, [command.strip() + " && exit 9 || [ $? = 1 ]"], variables)

    @unittest.skipUnless(NATS_SERVER, "there is no nats-server")
    def test_github_uploads_only_new_failures(self):
        (*building, testing, collecting), variables, files, _ = github()
        failing = "jetstream/kill/without_encryption"
        self.run_commands(self.home, building, variables)
        self.fail_on_faulty_fork(testing.replace("--ci", f"{failing} --ci"), variables)
        self.run_commands(self.home, [collecting], variables)
        folder = self.home / "atrest-failures"
        self.assertIn(folder.name, files)
        self.assertTrue((folder / failing / "REPORT.md").exists())
        self.assertTrue((self.home / "atrest-run/jetstream/disk/checksums").exists())
        self.assertFalse((folder / "jetstream/disk/checksums").exists())

    @unittest.skipUnless(NATS_SERVER, "there is no nats-server")
    def test_github_nightly(self):
        commands, variables, files, _ = github("github-nightly.yml")
        # Two short cases stand for the hour.
        self.write(self.home / "short", f"exec '{ATREST}' $(echo \"$@\" | sed 's/--cases [0-9]*/"
                   f"--cases 2/; s/--shrink-time [^ ]*/--shrink-time 0/') --root '{ROOT}' "
                   "--property property/jetstream/restarts")
        with tarfile.open(self.home / "archive", "w:gz") as archive:
            archive.add(self.home / "short", "atrest-1.0.0-amd64/bin/atrest")
        variables["GITHUB_RUN_NUMBER"] = "7"
        self.run_commands(self.home, commands, variables)
        self.assertEqual([name for name in files if (self.home / name).exists()], ["atrest.json"])
        self.assertIn('"seed": "700000"', (self.home / "atrest.json").read_text())
        self.fail_on_faulty_fork(commands[-1], variables)
        self.assertIn('"rule": "regression"', (self.home / "atrest.json").read_text())
        self.assertTrue(list((self.home / files[1]).glob("*.json")))
        self.assertEqual(files[2:], [f"atrest-run/{name}"
                                     for name in ("flaky", "baseline", "accepted")])

    def test_github_has_zstd_before_it_looks_for_the_cache(self):
        # actions/cache makes its compression a part of the key, and building atrest installs zstd.
        for file in ("github.yml", "github-nightly.yml"):
            steps = yaml.safe_load((FOLDER / file).read_text())["jobs"]["atrest"]["steps"]
            restore = [step.get("uses", "").partition("@")[0] for step in steps].index(
                "actions/cache/restore")
            before = "".join(step.get("run", "") for step in steps[:restore])
            self.assertRegex(before, r"apt-get install .* zstd\b", file)

    def test_gitlab(self):
        self.check(*gitlab())

    def test_jenkins(self):
        self.check(*jenkins())


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1] + sys.argv[3:])
