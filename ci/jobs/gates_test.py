#!/usr/bin/env python3
"""The release logic, with shell commands as gates in a small repository."""
import contextlib
import io
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest

from support.waiting import wait_until

CI = pathlib.Path(__file__).resolve().parents[1]
sys.path.insert(0, str(CI))
from jobs import gates, release, runner  # noqa: E402

TIMEOUT_S = 60
COMMIT = ("git add -A && git -c user.name=a -c user.email=a@example.org -c commit.gpgsign=false "
          "commit -q --allow-empty -m change")


def gate(name, script="true", **members):
    return gates.Gate(name, ["sh", "-c", f"echo {name} >>build/ran; {script}"], **members)


@unittest.skipUnless(shutil.which("git"), "git is not installed")
class GatesTest(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.shell(f"git init -q && printf 'build\\n__pycache__\\n' >.gitignore && {COMMIT}")

    def shell(self, script):
        subprocess.run(["sh", "-ec", script], cwd=self.root, check=True, timeout=TIMEOUT_S)

    def check(self, all_gates, ready, ran, **options):
        """Asserts the answer and the gates that ran, and keeps the output."""
        with contextlib.redirect_stdout(io.StringIO()) as output:
            try:
                gates.check(self.root, all_gates, **options)
                self.failure = None
            except runner.Failed as failed:
                self.failure = str(failed)
        self.output = output.getvalue()
        self.assertEqual((self.failure is None, "is ready" in self.output), (ready, ready),
                         f"{self.output}{self.failure}")
        noted = self.root / "build/ran"
        self.assertEqual(noted.read_text().split() if noted.exists() else [], ran.split())
        noted.unlink(missing_ok=True)

    def test_a_gate_that_has_passed_runs_again_only_on_request(self):
        both = [gate("a"), gate("b", "test ! -e build/broken")]
        self.check(both, False, "", status=True)
        self.check(both, False, "b", only=["b"])
        self.check(both, True, "a")
        self.check(both, True, "")
        self.shell("touch build/broken")
        self.check(both, False, "b", only=["b"])

    def test_a_failure_does_not_hide_the_later_gates(self):
        three = [gate("a", "echo the cause; test -e build/repaired"), gate("b"), gate("c")]
        self.check(three[:2], False, "a b")
        self.assertRegex(self.output, r"(?s)\nthe cause\n.*\na +FAILED .*exit code 1.*\nb +passed")
        self.shell("touch build/repaired")
        self.check(three, True, "c a")

    def test_a_gate_that_is_skipped_missing_killed_or_too_slow_has_not_passed(self):
        self.check([gate("a", obstacle="it needs root"), gates.Gate("b", ["./absent"]),
                    gate("c", "kill -9 $$"), gates.Gate("d", ["sleep", "600"], limit_s=0.01)],
                   False, "c")
        self.assertRegex(self.output, r"\na +skipped +it needs root\nb +FAILED .*\nc +FAILED .*\n"
                                      r"d +FAILED .*did not end")

    def test_results_of_another_commit_do_not_count(self):
        both = [gate("a"), gate("b")]
        self.check(both, True, "a b")
        self.shell(COMMIT)
        self.check(both, False, "b", only=["b"])
        self.assertRegex(self.output, r"\na +outdated .*passed for commit \w{10}\nb +passed")
        self.check(both, True, "a")

    def test_a_dirty_tree_is_refused(self):
        self.check([gate("a")], True, "a")
        for change in ("touch new", "echo more >>.gitignore"):
            self.shell(change)
            for status in (False, True):
                self.check([gate("a")], False, "", status=status)
                self.assertIn(change.split()[-1].lstrip(">"), self.failure)
            self.shell("git clean -qf && git checkout -q .")

    def test_a_gate_during_which_the_tree_changes_does_not_count(self):
        for change, undo in (("touch new", "rm new"), (COMMIT, "git reset -q HEAD~")):
            both = [gate("a", change), gate("b")]
            self.check(both, False, "a")
            self.shell(undo)
            self.check(both, False, "", status=True)
            self.assertRegex(self.output, r"\na +unfinished\nb +not run")

    def test_an_unreadable_record_does_not_count(self):
        self.check([gate("a")], True, "a")
        self.shell("truncate -s 20 build/gates/a.json")
        self.check([gate("a")], True, "a")

    def test_only_intact_files_of_this_commit_are_published(self):
        maker = [gate("a", "git rev-parse HEAD >build/$(git rev-parse HEAD).deb",
                      makes="build/*.deb")]
        for change in ("true", "for f in build/dist/*.deb; do echo >>$f; done", "rm -r build/dist",
                       COMMIT):
            self.shell(change)
            self.check(maker, True, "a")
            self.shell("cd build/dist; sha256sum --quiet -c SHA256SUMS; "
                       'test "$(cat *.deb)" = "$(git rev-parse HEAD)"')
        self.shell("rm build/dist/SHA256SUMS")
        self.check(maker, False, "", status=True)
        self.check(maker, True, "")
        self.check([gate("a", makes="build/*.deb")], False, "a", only=["a"])
        self.assertEqual(os.listdir(self.root / "build/dist"), [])

    def test_the_job_stops_its_gate_on_a_signal_and_resumes_there(self):
        """The real job and its list of gates, with a stand-in for the jobs that it starts."""
        shutil.copytree(CI, self.root / "ci", ignore=shutil.ignore_patterns("__pycache__"))
        (self.root / "ci/run.py").rename(self.root / "ci/real")
        (self.root / "ci/run.py").write_text(f"""\
import os, pathlib, sys, time
name = sys.argv[1]
print(name, *sys.argv[2:], file=open("build/ran", "a"), flush=True)
if name == "portable":
    os.makedirs("build/portable")
    pathlib.Path("build/portable/atrest-1.tar.gz").touch()
if name == "test" and not os.path.exists("build/pid"):
    pathlib.Path("build/new").write_text(str(os.getpid()))
    os.rename("build/new", "build/pid")
    time.sleep({TIMEOUT_S})
""")
        self.shell(COMMIT)

        def start():
            job = self.enterContext(subprocess.Popen(
                [sys.executable, "ci/real", "release"], cwd=self.root, text=True,
                stdout=subprocess.PIPE))
            self.addCleanup(job.terminate)
            return job

        job = start()
        wait_until((self.root / "build/pid").exists, "the gate does not begin")
        self.assertIn("still running", start().communicate(timeout=TIMEOUT_S)[0])
        job.send_signal(signal.SIGTERM)
        self.assertRegex(job.communicate(timeout=TIMEOUT_S)[0], r"\ntest +unfinished\n")
        self.assertEqual(job.returncode, 130)
        with self.assertRaises(ProcessLookupError):
            os.kill(int((self.root / "build/pid").read_text()), 0)

        (self.root / "build/ran").unlink()
        job = start()
        output = job.communicate(timeout=TIMEOUT_S)[0]
        ran = (self.root / "build/ran").read_text().splitlines()
        self.assertEqual(ran[0], "test --all")
        self.assertNotIn("portable", ran)
        for name in release.GATES:
            self.assertRegex(output, rf"\n{name} +(passed|skipped|FAILED) ")
        # The stand-in makes no Debian package.
        self.assertRegex(output, "NOT READY.*deb")
        self.assertEqual(job.returncode, 1)


if __name__ == "__main__":
    unittest.main()
