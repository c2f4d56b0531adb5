#!/usr/bin/env python3
"""Runs clang's static analyser on every source file that is not listed in ci/lint_exempt.txt.

lint.py leaves the analyser out, because it must read each file by itself, which takes much longer.
"""
import argparse
import concurrent.futures
import subprocess
import sys

import lint
import lint_cpp


def passes(source: str) -> bool:
    done = subprocess.run([lint_cpp.TIDY, "--quiet", "--checks=-*,clang-analyzer-*", source, "--",
                           *lint_cpp.FLAGS], cwd=lint.ROOT, check=False, capture_output=True,
                          text=True)
    print(f"{source}: passed" if done.returncode == 0 else
          f"{done.stdout}{done.stderr}{source}: FAILED", flush=True)
    return done.returncode == 0


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--base", metavar="REV", help="only the files that have changed since REV")
    base = parser.parse_args().base
    sources = {name for name in lint.present_files() - lint.exempt_files() if name.endswith(".cc")}
    if base:
        changed = subprocess.run(["git", "diff", "--name-only", base, "--"], cwd=lint.ROOT,
                                 check=False, stdout=subprocess.PIPE, text=True)
        if changed.returncode != 0:
            return changed.returncode
        sources &= set(changed.stdout.splitlines())
    with concurrent.futures.ThreadPoolExecutor(lint_cpp.compilers()) as pool:
        passed = list(pool.map(passes, sorted(sources)))
    print(f"{passed.count(True)} files passed, {passed.count(False)} failed")
    return 0 if all(passed) else 1


if __name__ == "__main__":
    sys.exit(main())
