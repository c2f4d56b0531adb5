#!/usr/bin/env python3
"""Runs flake8, mypy, clang-format and clang-tidy on every file not listed in ci/lint_exempt.txt.

Tests need no type annotations. C++ is held to one release of the clang tools, because other
releases break lines differently, and have other checks.
"""
import argparse
import os
import pathlib
import subprocess
import sys

import lint_cpp
import tidy

ROOT = pathlib.Path(__file__).resolve().parents[2]
EXEMPT = "ci/lint_exempt.txt"


def present_files() -> set[str]:
    return {name for name in tidy.file_names(ROOT) if (ROOT / name).is_file()}


def exempt_files() -> set[str]:
    return {line for line in (ROOT / EXEMPT).read_text().splitlines()
            if line and not line.startswith("#")}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--clang-tidy", action="store_true", help="run only clang-tidy")
    options = parser.parse_args()
    present, exempt = present_files(), exempt_files()
    for name in sorted(exempt - present):
        print(f"{EXEMPT}: {name} does not exist; correct its path or delete the line")
    if exempt - present:
        return 1
    added = sorted(present - exempt)
    python = [name for name in added if name.endswith(".py")]
    commands = [["flake8", "--max-line-length=100", *python],
                ["mypy", "--disallow-untyped-defs", "--follow-imports=silent",
                 f"--cache-dir={os.devnull}",
                 *(name for name in python if not name.endswith("_test.py"))],
                [lint_cpp.FORMAT, "--dry-run", "-Werror",
                 *(name for name in added if name.endswith((".h", ".cc")))]]
    # The sample inputs of the analysis are made with the Python reader of JetStream stores.
    folders = ("harness/stores/jetstream", "cmake", "adapters/kit")
    environment = os.environ | {"MYPYPATH": ":".join(f"{ROOT}/{name}" for name in folders)}
    passed = [subprocess.run(command, cwd=ROOT, env=environment, check=False).returncode == 0
              for command in commands if not options.clang_tidy]
    sources = sorted(name for name in added if name.endswith(".cc"))
    headers = [name for name in added if name.endswith(".h")]
    passed.append(lint_cpp.all_pass(sources, headers))
    return 0 if all(passed) else 1


if __name__ == "__main__":
    sys.exit(main())
