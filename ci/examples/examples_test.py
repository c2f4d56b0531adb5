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
                   f"[ \"$1\" = run ] || exec '{ATREST}' \"$@\" --root '{ROOT}'\n"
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

    @unittest.skipUnless(NATS_SERVER, "there is no nats-server")
    def test_github_gate(self):
        commands, variables, files, _ = github("github-gate.yml")
        (self.home / ".baseline").mkdir()
        self.run_commands(self.home, commands, variables)
        self.assertEqual([name for name in files if (self.home / name).exists()], files)
        restarting = commands[-1].replace("--gate", "jetstream/ciphers/aes_to_chacha --gate")
        self.fail_on_faulty_fork(restarting, variables)
        self.assertIn("**FAILED**", (self.home / "summary").read_text())

    def check_shards(self, building, shard, settings, joining, variables):
        """The joined shards pass, and without one of them they do not."""
        self.run_commands(self.home, building, variables)
        for more in settings:
            self.run_commands(self.home, shard, {**variables, **more})
        self.run_job(self.home, joining, variables, ["atrest.html", "atrest.xml"])
        min(self.home.glob("shard-*.json")).unlink()
        self.run_commands(self.home, [joining[-1].strip() + " && exit 9 || [ $? = 2 ]"], variables)

    @unittest.skipUnless(NATS_SERVER, "there is no nats-server")
    def test_github_shards(self):
        jobs = yaml.safe_load((FOLDER / "github-shards.yml").read_text())["jobs"]
        building, shard, joining = ([step["run"] for step in jobs[name]["steps"] if "run" in step]
                                    for name in ("build", "shard", "join"))
        numbers = jobs["shard"]["strategy"]["matrix"]["shard"]
        settings = [{"SHARD": str(one), "SHARDS": str(len(numbers))} for one in numbers]
        self.check_shards(building, shard, settings, joining, jobs["build"]["env"])

    def test_gitlab_shards(self):
        jobs = yaml.safe_load((FOLDER / "gitlab-shards.yml").read_text())
        build, shard, join = (jobs[f"atrest-{name}"] for name in ("build", "shard", "join"))
        settings = [{"CI_NODE_INDEX": str(one + 1), "CI_NODE_TOTAL": str(shard["parallel"])}
                    for one in range(shard["parallel"])]
        self.check_shards(build["script"], shard["script"], settings, join["script"],
                          build["variables"])

    @unittest.skipUnless(NATS_SERVER, "there is no nats-server")
    def test_kubernetes(self):
        jobs = [job["spec"] for job in yaml.safe_load_all((FOLDER / "kubernetes.yml").read_text())]
        shard, join = (job["template"]["spec"]["containers"][0]["args"] for job in jobs)
        (self.home / "nats-server").symlink_to(NATS_SERVER)
        settings = [{"JOB_COMPLETION_INDEX": str(one)} for one in range(jobs[0]["completions"])]
        self.check_shards([], shard, settings, join, {})

    def test_github_has_zstd_before_it_looks_for_the_cache(self):
        # actions/cache makes its compression a part of the key, and building atrest installs zstd.
        for file in ("github.yml", "github-gate.yml", "github-nightly.yml"):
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
