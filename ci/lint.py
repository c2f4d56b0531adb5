#!/usr/bin/env python3
"""flake8, mypy and clang-format on the files that were added since these checks came.

Tests need no types. Formatting is that of clang-format 14, and checked where that is installed:
other versions break lines differently. clang-tidy takes too long for each run: ci/run.py tidy.
"""
import os
import pathlib
import shutil
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parent.parent
BEFORE_THE_CHECKS = "d19e20f"


def git(*arguments: str) -> list[str]:
    return subprocess.run(["git", *arguments], cwd=ROOT, check=True, capture_output=True,
                          text=True).stdout.splitlines()


def main() -> int:
    try:
        added = git("diff", "--name-only", "--diff-filter=A", BEFORE_THE_CHECKS)
    except (OSError, subprocess.CalledProcessError):
        print("nothing is linted: without the history nobody knows which files are new")
        return 0
    added += git("ls-files", "--others", "--exclude-standard")
    python = [name for name in added if name.endswith(".py")]
    commands = [["flake8", "--max-line-length=100", *python],
                ["mypy", "--disallow-untyped-defs", "--follow-imports=silent",
                 f"--cache-dir={os.devnull}",
                 *(name for name in python if not name.endswith("_test.py"))]]
    if shutil.which("clang-format-14"):
        commands.append(["clang-format-14", "--dry-run", "-Werror",
                         *(name for name in added if name.endswith((".h", ".cc")))])
    return max(abs(subprocess.run(command, cwd=ROOT, check=False).returncode)
               for command in commands)


if __name__ == "__main__":
    sys.exit(main())
