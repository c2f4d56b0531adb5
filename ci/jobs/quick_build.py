"""The build of ./ci/demo and ./ci/test: the preset `quick`, or `release` without its tools."""
import functools
import os
import pathlib
import shutil
import subprocess
import tempfile

from jobs.machine import CLANG, clang_options
from jobs.runner import ROOT, Run, say

COMMAND_MAX_S = 600
PROBE = """\
#include <chrono>
#include <span>
#include <string>
int main() { return std::stoi("0"); }
"""


def output_of(*command: str | pathlib.Path, given: str = "") -> str | None:
    """What a command prints, or None if it fails."""
    try:
        return subprocess.run(command, input=given, check=True, capture_output=True, text=True,
                              errors="replace", timeout=COMMAND_MAX_S).stdout
    except (OSError, subprocess.SubprocessError):
        return None


@functools.cache
def preset() -> str:
    with tempfile.TemporaryDirectory() as folder:
        if shutil.which("g++") and output_of(
                f"clang++-{CLANG}", *clang_options(), "-fuse-ld=mold", "-x", "c++", "-", "-o",
                f"{folder}/probe", given=PROBE) is not None:
            return "quick"
    say(f"\nThe quick build needs clang++-{CLANG} and mold, which do not work here.\n"
        "The optimised build is made instead, which takes about three times as long.")
    return "release"


def link_programs() -> None:
    """Links build/release/bin, which users have in PATH, to the programs of the quick build.

    An optimised program stays if it is up to date.
    """
    release = ROOT / "build/release"
    for program in (ROOT / "build/quick/bin").glob("*"):
        link = release / "bin" / program.name
        if link.is_symlink() or (link.exists() and "no work to do" in (
                output_of("ninja", "-C", release, "-n", program.name) or "")):
            continue
        # This makes the optimised build run CMake again, which removes the links.
        if (release / "CMakeCache.txt").exists():
            os.utime(release / "CMakeCache.txt")
        link.parent.mkdir(parents=True, exist_ok=True)
        link.unlink(missing_ok=True)
        link.symlink_to(os.path.relpath(program, link.parent))


def build(run: Run, *targets: str) -> None:
    run.build(preset(), *targets)
    if preset() == "quick" and not run.options.no_links:
        link_programs()
