"""Reads the coverage that a nats-server built with `go build -cover` writes to GOCOVERDIR.

A server writes its counters when it exits, so the work of a process that is killed is not counted.
"""
import bisect
import dataclasses
import pathlib
import re
import subprocess
from typing import NamedTuple

# The files that count, and what reports call them.
FILES = {"filestore.go": "the file store", "raft.go": "Raft"}
TOOL_MAX_S = 600
BLOCK = re.compile(r"/server/(\w+\.go):(\d+)\.(\d+),\S+ (\d+) (\d+)$", re.MULTILINE)
FUNCTION = re.compile(r"/server/(\w+\.go):(\d+):\s+(\S+)\s", re.MULTILINE)


class Branch(NamedTuple):
    """A basic block of the server's source."""
    file: str
    line: int
    column: int
    statements: int


@dataclasses.dataclass
class Source:
    """All branches of the files that count, each with the name of its function."""
    functions: dict[Branch, str]

    def share(self, file: str, reached: set[Branch]) -> float:
        """The percentage of the file's statements that were executed."""
        own = {branch for branch in self.functions if branch.file == file}
        return 100 * statements_of(own & reached) / max(statements_of(own), 1)

    def unreached(self, file: str, reached: set[Branch]) -> list[str]:
        """The functions of which nothing was executed, in the order of the file."""
        entered = {self.functions[branch] for branch in reached if branch.file == file}
        own = (name for branch, name in sorted(self.functions.items()) if branch.file == file)
        return [name for name in dict.fromkeys(own) if name not in entered]


def statements_of(branches: set[Branch]) -> int:
    return sum(branch.statements for branch in branches)


def covdata(mode: str, folder: pathlib.Path, *more: str) -> str:
    try:
        done = subprocess.run(["go", "tool", "covdata", mode, f"-i={folder}", *more], text=True,
                              capture_output=True, timeout=TOOL_MAX_S, check=False)
    except FileNotFoundError:
        raise ValueError("reading coverage needs Go 1.20 or later, but `go` is not in PATH")
    if done.returncode != 0:
        raise ValueError(f"`go tool covdata` failed: {done.stderr.strip()}")
    return done.stdout


def counts_in(folder: pathlib.Path) -> dict[Branch, bool]:
    """Every branch of the files that count, and whether it was executed."""
    profile = folder / "profile.txt"
    covdata("textfmt", folder, f"-o={profile}")
    return {Branch(file, int(line), int(column), int(statements)): count != "0"
            for file, line, column, statements, count in BLOCK.findall(profile.read_text())
            if file in FILES}


def reached_in(folder: pathlib.Path) -> set[Branch]:
    if not any(folder.glob("covcounters.*")):
        return set()
    return {branch for branch, is_reached in counts_in(folder).items() if is_reached}


def source_in(folder: pathlib.Path) -> Source:
    branches = counts_in(folder) if any(folder.glob("covmeta.*")) else {}
    if not branches:
        raise ValueError("the server wrote no coverage of its file store; it must be built with "
                         "Go's option -cover")
    starts: dict[str, list[tuple[int, str]]] = {file: [] for file in FILES}
    for file, line, name in FUNCTION.findall(covdata("func", folder)):
        if file in FILES:
            bisect.insort(starts[file], (int(line), name.lstrip("*")))

    def function_of(branch: Branch) -> str:
        before = bisect.bisect_left(starts[branch.file], (branch.line + 1, ""))
        return starts[branch.file][before - 1][1] if before else "(initialisers)"
    return Source({branch: function_of(branch) for branch in branches})
