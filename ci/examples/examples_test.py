#!/usr/bin/env python3
"""Executes the example jobs without their CI systems: examples_test.py ATREST SERVER.

Each job runs in the checkout of a project whose server is SERVER (for GitHub and Kubernetes,
Debian's nats-server), with stand-ins for apt-get and go. It downloads its archive from a server on
the loopback interface, and the program in that archive runs ATREST on a few scenarios.
"""
import os
import pathlib
import re
import shutil
import sys
import tarfile
import tempfile
import unittest
import xml.etree.ElementTree as ElementTree

import yaml

FOLDER = pathlib.Path(__file__).resolve().parent
ROOT = FOLDER.parent.parent
sys.path.insert(0, str(ROOT / "ci/action"))
from testing.workflows import ArchiveServer, Job, write_script  # noqa: E402

ATREST, SERVER = sys.argv[1:3] if len(sys.argv) > 2 else ("", "")
NATS_SERVER = shutil.which("nats-server", path=os.environ.get("PATH", "") + ":/usr/sbin")
PLACEHOLDER = "https://example.org/atrest-VERSION-amd64.tar.gz"
SCENARIOS = ("'crypto/round_trip/golden_*' jetstream/disk/encrypted 'jetstream/disk/random_*' "
             "jetstream/disk/checksums")
WORKS = f"exec '{NATS_SERVER}' \"$@\""
LOSES_BLOCKS = r"""for word; do [ "$before" = -c ] && config=$word; before=$word; done
store=$(env printf %b "$(sed -n 's/^ *store_dir: "\(.*\)"/\1/p' "${config:-/dev/null}")")
[ -z "$store" ] || rm -f "$store"/jetstream/*/streams/*/msgs/*.blk
""" + WORKS
# While the file "broken" exists, the server does not start, which leaves a run undecided.
MAY_BREAK = '[ ! -e "{home}/broken" ] || [ "$1" = -v ] || [ "$1" = --version ] || exit 1\n'


class Fixture(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.home = pathlib.Path(folder.name)
        self.artifacts = self.home / "artifacts"
        self.server = ArchiveServer()
        self.addCleanup(self.server.close)
        self.select(SCENARIOS)
        write_script(self.home / "apt-get", "")
        write_script(self.home / "go", 'cp source "$4"')

    def select(self, scenarios):
        self.server.publish(f"[ \"$1\" = run ] || exec '{ATREST}' \"$@\" --root '{ROOT}'\n"
                            f"exec '{ATREST}' \"$@\" --root '{ROOT}' {scenarios}")

    def example(self, name, checksum=None):
        """Its text, as a user would complete it."""
        text = (FOLDER / name).read_text()
        self.assertIn(PLACEHOLDER, text)
        return (text.replace(PLACEHOLDER, self.server.url)
                .replace("CHECKSUM", checksum or self.server.checksum()))

    def ended(self, job, code=0):
        self.assertEqual(job.code, code, job.log)
        return job

    def assert_reports(self, folder):
        self.assertGreater((folder / "atrest.html").stat().st_size, 0)
        cases = ElementTree.parse(folder / "atrest.xml").findall("testsuite/testcase")
        self.assertGreater(len(cases), 3)

    def breakable(self, commands):
        return MAY_BREAK.format(home=self.home) + commands

    def break_server(self, is_broken):
        (self.home / "broken").unlink(missing_ok=True)
        if is_broken:
            (self.home / "broken").touch()


@unittest.skipUnless(NATS_SERVER, "there is no nats-server")
class GithubTest(Fixture):
    def merge(self, base, request):
        """Makes a repository whose head merges a pull request. `go` only copies its source."""
        write_script(self.home / "base", base)
        write_script(self.home / "request", request)
        self.ended(Job(self.home).run([{"run": """cd; rm -rf repository
            git config --global user.name test; git config --global user.email test@example.org
            git init -q -b main repository; cd repository
            cp ../base source; git add .; git commit -qm base
            git checkout -qb request; cp ../request source; git commit -qam request --allow-empty
            git checkout -q main; git merge -q --no-ff -m merge request"""}]))

    def job(self, file, name="atrest", code=0, variables=(), context=()):
        workflow = yaml.safe_load(self.example(file))
        job = workflow["jobs"][name]
        variables = {**workflow.get("env", {}), **job.get("env", {}), **dict(variables)}
        return self.ended(Job(self.home, variables, dict(context)).run(job["steps"]), code)

    def saved_failures(self):
        with tarfile.open(self.artifacts / "atrest/failures.tar.gz") as archive:
            return archive.getnames()

    def test_whole_job(self):
        self.merge(WORKS, WORKS)
        summary = (self.job("github.yml").folder / "summary").read_text()
        self.assertIn("nats-server", summary)
        self.assertRegex(summary, r"(?i)\|.*payloads encrypted.*3 of 3 passed")
        self.assert_reports(self.artifacts / "atrest")
        self.assertEqual(sorted(os.listdir(self.artifacts / "atrest")),
                         ["atrest.html", "atrest.json", "atrest.xml", "results.json"])

    def test_whole_job_uploads_only_new_failures(self):
        failing = "jetstream/kill/without_encryption"
        self.select(f"{failing} jetstream/disk/checksums")
        self.merge(WORKS, LOSES_BLOCKS)
        job = self.job("github.yml", code=1)
        self.assertIn(f"failures/{failing}/REPORT.md", self.saved_failures())
        self.assertTrue(list(job.temporary.glob("*/run/jetstream/disk/checksums")))
        self.assertNotIn("failures/jetstream/disk/checksums", self.saved_failures())

    def test_gate_compares_with_the_first_parent(self):
        self.merge(WORKS, WORKS)
        self.job("github-gate.yml")
        self.assertTrue((self.artifacts / "atrest/atrest.html").exists())
        failing = "jetstream/ciphers/aes_to_chacha"
        self.select(failing)
        self.merge(WORKS, LOSES_BLOCKS)
        job = self.job("github-gate.yml", code=1)
        self.assertIn("**FAILED**", (job.folder / "summary").read_text())
        self.assertIn('"rule": "regression"', (self.artifacts / "atrest/atrest.json").read_text())
        for name in ("REPORT.md", "reproduce.sh"):
            self.assertIn(f"failures/{failing}/{name}", self.saved_failures())

    def test_nightly(self):
        # Two short cases stand for the hour.
        self.server.publish(f"exec '{ATREST}' $(echo \"$@\" | sed 's/--cases [0-9]*/--cases 2/; "
                            f"s/--shrink-time [^ ]*/--shrink-time 0/') --root '{ROOT}' "
                            "--property property/jetstream/restarts")
        variables = {"GITHUB_RUN_NUMBER": "7", "BASELINE_REPOSITORY": f"{self.home}/repository",
                     "BASELINE_REVISION": "main^1"}
        artifact = self.artifacts / "atrest"
        self.merge(WORKS, WORKS)
        self.job("github-nightly.yml", variables=variables)
        self.assertEqual(os.listdir(artifact), ["atrest.json"])
        self.assertIn('"seed": "700000"', (artifact / "atrest.json").read_text())
        shutil.rmtree(artifact)
        self.merge(WORKS, LOSES_BLOCKS)
        self.job("github-nightly.yml", code=1, variables=variables)
        self.assertIn('"rule": "regression"', (artifact / "atrest.json").read_text())
        self.assertTrue(list(artifact.glob("atrest-run/new/*.json")))

    def test_repeating_an_undecided_shard_turns_the_join_green(self):
        file = "github-shards.yml"
        workflow = yaml.safe_load(self.example(file))
        self.assertIn("pull_request", workflow[True])  # YAML reads "on" as a boolean.
        numbers = workflow["jobs"]["shard"]["strategy"]["matrix"]["shard"]

        def shard(number, code):
            self.break_server(code)
            self.job(file, "shard", code, context={"matrix.shard": str(number),
                                                   "strategy.job-total": str(len(numbers))})

        self.merge(WORKS, self.breakable(WORKS))
        self.job(file, "build")
        for number in numbers:
            shard(number, 2 if number == 0 else 0)
        self.job(file, "join", 2)
        shard(0, 0)
        self.job(file, "join")
        self.assert_reports(self.artifacts / "atrest")


class OtherSystemsTest(Fixture):
    def script(self, commands, variables, given=None):
        job = Job(self.home, variables)
        if given:
            shutil.copytree(given, job.workspace, dirs_exist_ok=True)
        write_script(self.home / "source", self.breakable(f"exec '{SERVER}' \"$@\""))
        write_script(job.workspace / "build.sh", 'cp "$HOME/source" nats-streaming-server')
        return job.run([{"run": command} for command in commands])

    def gitlab(self, file, name, variables=(), checksum=None):
        job = yaml.safe_load(self.example(file, checksum))[name]
        self.artifacts.mkdir(exist_ok=True)
        done = self.script(job.get("before_script", []) + job["script"],
                           {**job.get("variables", {}), **dict(variables)}, self.artifacts)
        kept = job["artifacts"]
        if done.code == 0 or kept.get("when") == "always":
            for pattern in [*kept["paths"], *kept.get("reports", {}).values()]:
                for path in done.workspace.glob(pattern):
                    copy = shutil.copytree if path.is_dir() else shutil.copy
                    copy(path, self.artifacts / path.name)
        return done

    def jenkins(self, checksum=None):
        text = self.example("Jenkinsfile", checksum)
        self.assertEqual(re.findall(r"(?:junit|archiveArtifacts) '(.+?)'", text),
                         ["atrest.xml", "atrest.html"])
        commands = re.findall(r"sh '''(.*?)'''|sh '(.+?)'", text, re.S)
        return self.script(map("".join, commands), dict(re.findall(r"(\w+) = '(.+?)'", text)))

    def test_gitlab(self):
        self.ended(self.gitlab("gitlab.yml", "atrest"))
        self.assert_reports(self.artifacts)

    def test_jenkins(self):
        self.assert_reports(self.ended(self.jenkins()).workspace)

    def test_gitlab_shards(self):
        file = "gitlab-shards.yml"
        job = yaml.safe_load(self.example(file))["atrest-shard"]

        def shard(number, code):
            self.break_server(code)
            variables = {"CI_NODE_INDEX": str(number), "CI_NODE_TOTAL": str(job["parallel"])}
            self.ended(self.gitlab(file, "atrest-shard", variables), code)

        self.ended(self.gitlab(file, "atrest-build"))
        for number in range(1, job["parallel"] + 1):
            shard(number, job["retry"]["exit_codes"] if number == 1 else 0)
        # The join may take a NATS Streaming server that has never started for another build.
        self.assertIn(self.gitlab(file, "atrest-join").code, (2, 64))
        shard(1, 0)
        self.ended(self.gitlab(file, "atrest-join"))
        self.assert_reports(self.artifacts)

    def kubernetes(self, jobs, starts_shards=True, checksum=None):
        """Follows the example's kubectl commands. `jobs` has the exit codes of each Job's pods."""
        text = self.example("kubernetes.yml", checksum)
        config, *manifests = yaml.safe_load_all(text)
        volume = self.home / "volume"
        volume.mkdir(exist_ok=True)
        for words in map(str.split, re.findall(r"(?m)^#   kubectl (.*)", text)):
            for manifest in manifests:
                name, spec = manifest["metadata"]["name"], manifest["spec"]
                if words[0] == "delete" and name in words:
                    jobs.pop(name, None)
                if f"stage={manifest['metadata']['labels']['stage']}" not in words:
                    continue
                self.assertNotIn(name, jobs, "A Job that exists does not run again.")
                codes = jobs[name] = []
                command, = spec["template"]["spec"]["containers"][0]["args"]
                for index in range(spec.get("completions", 1)):
                    if "completions" in spec and not starts_shards:
                        break
                    variables = {**config["data"], "JOB_COMPLETION_INDEX": str(index)}
                    for _ in range(1 + spec.get("backoffLimitPerIndex", 0)):
                        codes.append(self.script([f"cd '{volume}'\n{command}"], variables).code)
                        self.break_server(False)
                        if codes[-1] != 2:
                            break
        return jobs

    @unittest.skipUnless(NATS_SERVER, "there is no nats-server")
    def test_kubernetes_repeats_a_shard_and_works_a_second_time(self):
        write_script(self.home / "nats-server", self.breakable(WORKS))
        self.break_server(True)
        jobs = self.kubernetes({})
        self.assertEqual(jobs, {"atrest-shards": [2, 0, 0, 0, 0], "atrest-join": [0]})
        self.assert_reports(self.home / "volume")
        # If no pod of the second run starts, the pass of the first must not count.
        self.assertEqual(self.kubernetes(jobs, starts_shards=False)["atrest-join"], [2])
        self.assertFalse((self.home / "volume/atrest.xml").exists())

    def test_a_wrong_checksum_stops_each_job(self):
        self.server.publish('touch "$HOME/ran"')
        wrong = "f" * 64
        for job in (self.gitlab("gitlab.yml", "atrest", checksum=wrong), self.jenkins(wrong),
                    self.gitlab("gitlab-shards.yml", "atrest-build", checksum=wrong)):
            self.assertIn("atrest.tar.gz: FAILED", self.ended(job, 1).log)
        self.assertEqual(self.kubernetes({}, checksum=wrong)["atrest-shards"], [64] * 4)
        self.assertEqual([*self.home.rglob("bin"), *self.home.glob("ran")], [])


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1] + sys.argv[3:])
