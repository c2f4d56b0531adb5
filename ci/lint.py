#!/usr/bin/env python3
"""flake8, mypy, clang-format and clang-tidy on the files that were added since these checks came.

Tests need no types. C++ is held to version 14 of the clang tools, and checked where that is
installed: other versions break lines differently, and have other checks.
"""
import os
import pathlib
import shutil
import subprocess
import sys

import lint_cpp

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
    passed = [subprocess.run(command, cwd=ROOT, check=False).returncode == 0
              for command in commands]
    if shutil.which("clang-tidy-14"):
        sources = sorted(name for name in added if name.endswith(".cc"))
        passed.append(lint_cpp.all_pass("clang-tidy-14", sources))
    return 0 if all(passed) else 1


if __name__ == "__main__":
    sys.exit(main())
