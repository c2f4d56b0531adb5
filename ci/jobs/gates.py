"""Runs release gates on one commit, and says whether that commit is ready for release."""
import contextlib
import dataclasses
import fcntl
import os
import pathlib
import shlex
import signal
import subprocess
import time
from collections.abc import Iterator, Sequence

from jobs.gate_results import FAILED, PASSED, SKIPPED, UNFINISHED, Result, Results
from jobs.runner import Failed, say

STOP_MAX_S = 10
LOG_LINES_SHOWN = 30


@dataclasses.dataclass
class Gate:
    name: str
    command: list[str]
    makes: str = ""  # the pattern of a file to publish, relative to the checkout
    obstacle: str = ""  # why the gate cannot run on this machine
    limit_s: float = 6 * 3600


def git(root: pathlib.Path, *arguments: str) -> str:
    try:
        return subprocess.run(["git", "--git-dir=.git", *arguments], cwd=root, check=True,
                              stdout=subprocess.PIPE, text=True).stdout.rstrip()
    except (OSError, subprocess.CalledProcessError) as error:
        raise Failed("a release needs git and a checkout with a commit") from error


def clean_commit(root: pathlib.Path) -> str:
    """The commit that is checked out. Raises Failed if any file differs from it."""
    if changes := git(root, "status", "--porcelain", "--untracked-files=normal"):
        raise Failed(f"results count only for a commit, so commit or remove these:\n{changes}")
    return git(root, "rev-parse", "HEAD")


@contextlib.contextmanager
def locked(path: pathlib.Path) -> Iterator[int]:
    with path.open("w") as file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError as error:
            raise Failed("another release job, or a gate of one, is still running") from error
        yield file.fileno()


def stop_group(process: subprocess.Popen[bytes]) -> None:
    """Ends whatever remains of a gate. Ninja needs a moment to pass the signal to its compilers."""
    deadline = time.monotonic() + STOP_MAX_S
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGTERM)
        while time.monotonic() < deadline:
            process.poll()
            os.killpg(process.pid, 0)
            time.sleep(0.05)
        os.killpg(process.pid, signal.SIGKILL)
    process.wait()


def cpu_of_children() -> float:
    times = os.times()
    return times.children_user + times.children_system


class Release:
    """The gates of the commit that is checked out in `root`."""

    def __init__(self, root: pathlib.Path, gates: Sequence[Gate]) -> None:
        self.root, self.gates = root, gates
        self.commit = clean_commit(root)
        self.results = Results(root)

    def result(self, gate: Gate) -> Result:
        return self.results.read(gate.name, self.commit)

    def files(self) -> dict[str, str]:
        return dict(entry for gate in self.gates for entry in self.result(gate).files.items())

    def pending(self) -> list[Gate]:
        """The gates that have not passed. Those that have failed before come last."""
        return sorted((gate for gate in self.gates if self.result(gate).outcome != PASSED),
                      key=lambda gate: self.result(gate).outcome == FAILED)

    def run(self, gates: Sequence[Gate]) -> None:
        """Runs each of the gates, even after a failure, but stops if the checkout changes."""
        with locked(self.results.folder / "lock") as lock:
            try:
                for gate in gates:
                    self.run_gate(gate, lock)
            finally:
                self.results.write_checksums(self.files())

    def run_gate(self, gate: Gate, lock: int) -> None:
        if gate.obstacle:
            self.results.write(gate.name, Result(SKIPPED, self.commit, gate.obstacle))
            return
        # This replaces an earlier result, and remains unless the gate ends on the same tree.
        self.results.write(gate.name, Result(UNFINISHED, self.commit))
        for older in self.root.glob(gate.makes) if gate.makes else ():
            older.unlink()
        log = self.results.log(gate.name)
        say(f"\n$ {shlex.join(gate.command)} > {log.relative_to(self.root)}")
        began, cpu_before = time.monotonic(), cpu_of_children()
        fault = self.execute(gate, lock)
        result = Result(PASSED, self.commit, seconds=time.monotonic() - began,
                        cpu_seconds=cpu_of_children() - cpu_before)
        if clean_commit(self.root) != self.commit:
            raise Failed(f"the commit has changed while the gate {gate.name} was running")
        if gate.makes and not fault:
            made = list(self.root.glob(gate.makes))
            if len(made) == 1:
                result.files = self.results.keep(made[0])
            else:
                fault = f"{len(made)} files match {gate.makes}"
        if fault:
            result.outcome, result.note = FAILED, f"{fault}; see {log.relative_to(self.root)}"
            say("\n".join(log.read_text(errors="replace").splitlines()[-LOG_LINES_SHOWN:]))
        self.results.write(gate.name, result)
        say(f"{gate.name}: {result.outcome} after {result.seconds / 60:.1f} min")

    def execute(self, gate: Gate, lock: int) -> str:
        """Runs the gate's command, and returns why it failed, or nothing if it passed."""
        with self.results.log(gate.name).open("wb") as log:
            try:
                # The gate shares the lock, so it keeps a second run out even if this one is killed.
                process = subprocess.Popen(gate.command, cwd=self.root, stdin=subprocess.DEVNULL,
                                           stdout=log, stderr=subprocess.STDOUT, pass_fds=[lock],
                                           start_new_session=True)
            except OSError as error:
                return f"{gate.command[0]}: {error.strerror}"
        try:
            code = process.wait(gate.limit_s)
        except subprocess.TimeoutExpired:
            return f"it did not end within {gate.limit_s:g} s"
        finally:
            stop_group(process)
        return f"exit code {code}" if code != 0 else ""

    def print_table(self) -> None:
        say(f"\nGates of commit {self.commit}:\n\n{'gate':14}{'result':12}minutes  CPU minutes")
        for gate in self.gates:
            result = self.result(gate)
            times = f"{result.seconds / 60:7.1f}{result.cpu_seconds / 60:13.1f}"
            note = result.note or " ".join(f"build/dist/{name}" for name in result.files)
            say(f"{gate.name:14}{result.outcome:12}{times if result.seconds else '':20}  {note}"
                .rstrip())


def check(root: pathlib.Path, gates: Sequence[Gate], only: Sequence[str] = (),
          status: bool = False) -> None:
    """Runs the gates named in `only`, or else those that have not passed, or none for `status`.

    Prints the table of all gates, and raises Failed unless each has passed for this commit.
    """
    release = Release(root, gates)
    try:
        if not status:
            release.run([gate for gate in gates if gate.name in only] or release.pending())
    finally:
        release.print_table()
    if pending := release.pending():
        raise Failed("the release is NOT READY, because these gates have not passed: "
                     + ", ".join(gate.name for gate in pending))
    if not release.results.has_checksums(release.files()):
        raise Failed("the list of checksums is missing or wrong; run the job without --status")
    say("\nThe release is ready. Its files and their checksums are in build/dist.")
