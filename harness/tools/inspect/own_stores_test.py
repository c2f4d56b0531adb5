#!/usr/bin/env python3
"""Stores that the reference writes, read by both readers: own_stores_test.py TEST ATREST TARGET
[SCENARIOS...].

All scenarios, or those named, are run on TARGET with their stores kept, and TEST, the program of
readers_agree_test.cc, compares what the two find in each. The runs pass, so the disk oracle has
seen in each that nothing is damaged, in clear, under another key or missing.
"""
import os
import subprocess
import sys
import tempfile

LIMIT_S = 7000


def main() -> int:
    test, atrest, target, *scenarios = sys.argv[1:]
    with tempfile.TemporaryDirectory(prefix="atrest.") as folder:
        for words, more in (([atrest, "run", *scenarios, "--target", target, "--jobs", "4",
                              "--keep", folder], {}),
                            ([test, "--gtest_filter=ReadersAgreeTest.*"],
                             {"ATREST_STORES": folder})):
            done = subprocess.run(words, env=os.environ | more, check=False, timeout=LIMIT_S,
                                  stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
            if done.returncode != 0:
                print(done.stdout[-10000:])
                return 1
    print(done.stdout)
    return 0


if __name__ == "__main__":
    sys.exit(main())
