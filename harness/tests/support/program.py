"""atrest as a program, for the tests that start it; each is called with its path first."""
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest
from typing import Any, Callable

from support import ROOT, waiting

ATREST = os.path.abspath(sys.argv.pop(1)) if len(sys.argv) > 1 else ""
SELFTEST = os.path.join(os.path.dirname(ATREST), "atrest-selftest")
TIMEOUT_S = 900
# `move` needs the options of the server that wrote a file store. These go last.
DEFAULT_LIMITS = ("--", "-store", "file")
wait_until = waiting.wait_until


def atrest(*arguments: object, cwd: object = ROOT, before: Callable[[], None] | None = None,
           timeout: float = TIMEOUT_S, program: str = ATREST,
           **environment: str) -> subprocess.CompletedProcess[str]:
    """Runs it, by default in the root of the checkout; returns what subprocess.run does."""
    return subprocess.run([program, *map(str, arguments)], cwd=str(cwd), preexec_fn=before,
                          capture_output=True, text=True, timeout=timeout,
                          env={**os.environ, **environment}, check=False)


def shell(command: str) -> subprocess.CompletedProcess[str]:
    """Runs a command that atrest has advised."""
    path = os.path.dirname(ATREST) + os.pathsep + os.environ["PATH"]
    return subprocess.run(command, shell=True, env={**os.environ, "PATH": path},
                          capture_output=True, text=True, timeout=TIMEOUT_S, check=False)


def contents(folder: pathlib.Path) -> dict[pathlib.Path, bytes]:
    return {path.relative_to(folder): path.read_bytes()
            for path in sorted(folder.rglob("*")) if path.is_file()}


def set_aside_in(folder: pathlib.Path, *key: object) -> str:
    """Exports the messages of a lost-and-found folder, which need not exist."""
    if not folder.exists():
        return ""
    done = atrest("export", folder, *key)
    assert done.returncode == 0, done.stderr
    return "".join(line for line in done.stdout.splitlines(True) if "error" not in json.loads(line))


def is_alive(pid: int | str) -> bool:
    try:
        state = pathlib.Path("/proc", str(pid), "stat").read_text().rpartition(")")[2].split()[0]
        return state != "Z"
    except (FileNotFoundError, ProcessLookupError):
        return False


class ProgramTest(unittest.TestCase):
    """Each test has a folder of its own."""

    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)

    def write(self, name: str, text: str, is_program: bool = False) -> pathlib.Path:
        path = self.folder / name
        path.write_text(text)
        path.chmod(0o755 if is_program else 0o644)
        return path

    def root_with(self, *scenarios: str) -> pathlib.Path:
        """Makes a --root with only these scenarios, for an option that runs the whole suite."""
        root = self.folder / "root"
        for name in ("requirements.json", *(f"{one}.json" for one in scenarios)):
            copy = root / "scenarios" / name
            copy.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / "scenarios" / name, copy)
        for name in ("fixtures", "harness"):
            (root / name).symlink_to(ROOT / name)
        return root

    def ended(self, code: int, *arguments: object, **how: Any) -> subprocess.CompletedProcess[str]:
        """What atrest() returns of a run that must end with this code."""
        done = atrest(*arguments, **how)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done

    def report(self, verb: str, *arguments: object, **how: Any) -> tuple[int, Any]:
        """The exit code of a run, and its JSON report."""
        path = self.folder / "report.json"
        done = atrest(verb, *arguments, "--quiet", "--json-file", path, **how)
        self.assertEqual(done.stderr, "")
        return done.returncode, json.loads(path.read_text())
