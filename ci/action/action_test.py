#!/usr/bin/env python3
"""Tests the GitHub action and the release workflow, with a shell script in the place of atrest.

ci/examples/examples_test.py runs the action with the real program.
"""
import json
import pathlib
import shutil
import subprocess
import tarfile
import tempfile
import unittest

import yaml

from testing.workflows import ACTION, TIMEOUT_S, USES, ArchiveServer, Job, write_script

RECORDS_ARGUMENTS = r"""printf '%s\n' "$@" > "$HOME/arguments"
for word; do
  case "$before" in --keep) keep=$word ;; --json-file) json=$word ;; --html) html=$word ;; esac
  before=$word
done
echo page > "$html"
"""


class Fixture(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.home = pathlib.Path(folder.name)
        self.server = ArchiveServer()
        self.addCleanup(self.server.close)
        self.server.publish(RECORDS_ARGUMENTS)


class ActionTest(Fixture):
    def use(self, code, inputs=(), then=()):
        inputs = {"archive": self.server.url, "sha256": self.server.checksum(),
                  "server": "./server", **dict(inputs)}
        job = Job(self.home).run([{"uses": USES, "with": inputs}, *then])
        self.assertEqual(job.code, code, job.log)
        return job

    def arguments(self):
        words = (self.home / "arguments").read_text().splitlines()
        return words[:words.index("--keep")]

    def uploaded(self):
        return sorted(path.name for path in self.home.glob("artifacts/atrest/*"))

    def assert_nothing_unpacked(self, job):
        self.assertEqual(list(job.temporary.rglob("bin")), [])
        self.assertEqual((job.folder / "path").read_text(), "")
        self.assertFalse((self.home / "arguments").exists())
        self.assertEqual(job.outputs, {"exit-code": "", "reports": ""})

    def test_the_mode_chooses_the_job(self):
        self.use(0, {"baseline": "old/server"})
        self.assertEqual(self.arguments(),
                         ["run", "--gate", "--server", "./server", "--baseline", "old/server"])
        self.use(0, {"mode": "ci", "sha256": self.server.checksum().upper()})
        self.assertEqual(self.arguments(), ["run", "--ci", "--server", "./server"])

    def test_a_line_of_the_description_accepts_a_regression(self):
        text = "A change.\r\nAccept-Regression: a:stream_lost=1 # $(why)\r\nMore text."
        self.use(0, {"baseline": "old/server", "description": text})
        self.assertEqual(self.arguments()[6:], ["--accept-regression=a:stream_lost=1 # $(why)"])

    def test_install_only_puts_atrest_in_the_path(self):
        self.server.publish('echo "$@" >> "$HOME/calls"')
        self.use(0, {"mode": "install", "server": ""}, [{"run": "atrest fuzz"}])
        self.assertEqual((self.home / "calls").read_text(), "fuzz\n")

    def test_no_shell_reads_the_inputs(self):
        server = "./my \"server\"; $(echo x) 'y'"
        self.use(0, {"server": server, "arguments": "'two words' $HOME\n/* `id`"})
        self.assertEqual(self.arguments()[3:], [server, "two words", "$HOME", "/*", "`id`"])

    def test_exit_codes_are_unchanged_and_reports_are_uploaded(self):
        for code in (0, 1, 2, 64):
            self.server.publish(f'{RECORDS_ARGUMENTS}echo {code} > "$html"; exit {code}')
            self.assertEqual(self.use(code).outputs["exit-code"], str(code))
            self.assertEqual((self.home / "artifacts/atrest/atrest.html").read_text(), f"{code}\n")

    def test_a_wrong_checksum_stops_it_before_anything_is_unpacked(self):
        job = self.use(64, {"sha256": "0" * 64})
        self.assertIn(f"is {self.server.checksum()}, but", job.log)
        self.assert_nothing_unpacked(job)

    def test_wrong_inputs_stop_it_before_the_download(self):
        for name, value in [("sha256", ""), ("sha256", "CHECKSUM"), ("archive", "atrest.tar.gz"),
                            ("mode", "fuzz"), ("server", ""), ("arguments", "'open"),
                            ("timeout", "0"), ("download-timeout", "5m")]:
            self.assertIn(f"The input {name} ", self.use(64, {name: value}).log)
        self.assertEqual(self.server.requests, [])

    def test_a_missing_or_stalled_download_is_undecided(self):
        job = self.use(2, {"archive": f"{self.server.address}/missing"})
        self.assertIn("404", job.log)
        self.assert_nothing_unpacked(job)
        job = self.use(2, {"archive": f"{self.server.address}/stalled", "download-timeout": 1})
        self.assertIn("did not end within 1 s", job.log)

    def test_another_archive_is_refused(self):
        self.server.publish("", "bin/other")
        self.assertIn("portable archive", self.use(64).log)

    def test_a_run_that_does_not_end_is_stopped(self):
        self.server.publish(f"exec sleep {TIMEOUT_S}")
        self.assertIn("did not end within 1 s", self.use(143, {"timeout": 1}).log)

    def test_a_cancelled_step_passes_its_signal_on(self):
        # The program sends SIGTERM to the action as soon as that has a handler for it.
        self.server.publish(r"""caught() { sed -n 's/^SigCgt:\t/0x/p' /proc/$PPID/status; }
            for attempt in $(seq 2000); do [ $(($(caught) & 0x4000)) = 0 ] || break; done
            kill $PPID; exec sleep 60 >&- 2>&-""")
        self.assertEqual(self.use(143).outputs["exit-code"], "143")

    def test_only_what_fails_the_run_is_uploaded(self):
        report = {"scorecard": {"failures": [{"fails_run": True, "scenarios": ["a/new", "a/gone"]},
                                             {"fails_run": False, "scenarios": ["a/old"]}]},
                  "scenarios": [{"id": "a/slow", "known": "", "verdict": "timeout"},
                                {"id": "a/listed", "known": "js-1", "verdict": "timeout"},
                                {"id": "a/good", "known": "", "verdict": "pass"}]}
        self.server.publish(f"""{RECORDS_ARGUMENTS}echo '{json.dumps(report)}' > "$json"
            mkdir "$keep"; cd "$keep"; touch results.json
            mkdir -p a/new a/old a/slow a/listed a/good shared-2-a; exit 1""")
        self.use(1)
        self.assertEqual(self.uploaded(),
                         ["atrest.html", "atrest.json", "failures.tar.gz", "results.json"])
        with tarfile.open(self.home / "artifacts/atrest/failures.tar.gz") as archive:
            self.assertEqual(archive.getnames(),
                             ["failures/a/new", "failures/a/slow", "failures/shared-2-a"])

    def test_an_unreadable_report_does_not_change_the_exit_code(self):
        self.server.publish(RECORDS_ARGUMENTS + 'echo { > "$json"; exit 2')
        self.assertIn("could not be collected", self.use(2).log)
        self.assertEqual(self.uploaded(), ["atrest.html", "atrest.json"])


class ReleaseTest(Fixture):
    NAME = "atrest-1.0.0-amd64.tar.gz"

    def release(self, tag):
        (self.home / "archive").write_bytes(self.server.archive)
        write_script(self.home / "apt-get", "")
        write_script(self.home / "pip", "")
        write_script(self.home / "git", '[ "$1" != clone ] || install -D "$HOME/run.py" ci/run.py')
        write_script(self.home / "run.py",
                     f'install -D "$HOME/archive" "build/$1/{self.NAME}"')
        write_script(self.home / "gh", 'mkdir "$HOME/$1-$2-$3"; cp "$4" "$5" "$HOME/$1-$2-$3"')
        context = {"github.event.release.tag_name": tag, "github.token": "token",
                   "github.repository": "OWNER/atrest"}
        for job in yaml.safe_load((ACTION / "release.yml").read_text())["jobs"].values():
            done = Job(self.home, context=dict(context)).run(job["steps"])
            if done.code:
                break
        return done

    def test_the_archive_is_attached_with_its_checksum(self):
        job = self.release("v1.0.0")
        self.assertEqual(job.code, 0, job.log)
        files = self.home / "release-upload-v1.0.0"
        self.assertEqual((files / self.NAME).read_bytes(), self.server.archive)
        self.assertEqual((files / f"{self.NAME}.sha256").read_text(),
                         f"{self.server.checksum()}  {self.NAME}\n")

    def test_a_tag_of_another_version_gets_no_archive(self):
        self.assertIn("The tag v1.1.0 is not the version", self.release("v1.1.0").log)
        self.assertEqual(list(self.home.glob("release-*")), [])


@unittest.skipUnless(shutil.which("actionlint"), "actionlint is not installed")
class LintTest(Fixture):
    def test_actionlint_accepts_the_workflows(self):
        # actionlint checks an action and its inputs only if the repository contains it.
        (self.home / ".git").mkdir()
        (self.home / ".github/workflows").mkdir(parents=True)
        shutil.copytree(ACTION, self.home / "action")
        for path in [ACTION / "release.yml", *ACTION.parent.glob("examples/github*.yml")]:
            (self.home / ".github/workflows" / path.name).write_text(
                path.read_text().replace(USES, "./action"))
        done = subprocess.run(["actionlint"], cwd=self.home, capture_output=True, text=True,
                              check=False, timeout=TIMEOUT_S)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)


if __name__ == "__main__":
    unittest.main()
