#!/usr/bin/env python3
"""Runs the project's jobs: ci/run.py JOB [JOB...]. `ci/run.py --list` names them.

A job is the same on a developer's machine and in CI. It prints each command before it runs and its
duration after it. The first command that fails ends the run, and is named again at the end.

The exit code is 0 if every job passed, and otherwise that of the failing command. `demo` passes on
the exit code of atrest, and gives 70 (the harness itself failed) if atrest could not be built.

The jobs are in ci/jobs, and use only Python's standard library.
"""
import os
import sys

from jobs import campaigns, check, demo, platforms, regular, release, sanitizers, servers, speed
from jobs.options import parse
from jobs.runner import Failed, Run, say

# Properties draw the same cases in every run of a job; RC_PARAMS in the environment overrides it.
RAPIDCHECK_PARAMS = "seed=20220601"
# Each function job_NAME is a job. The first line of its docstring is what --list prints.
JOBS = {name.removeprefix("job_").replace("_", "-"): function
        for module in (demo, regular, check, sanitizers, campaigns, servers, speed, platforms,
                       release)
        for name, function in vars(module).items() if name.startswith("job_")}


def main(arguments: list[str]) -> int:
    options = parse(arguments, JOBS, __doc__.splitlines()[0])
    if options.list:
        for name, function in JOBS.items():
            say(f"{name:16}{function.__doc__.splitlines()[0]}")
        return 0
    os.environ.setdefault("RC_PARAMS", RAPIDCHECK_PARAMS)
    for name in options.jobs:
        run = Run(options)
        try:
            JOBS[name](run)
        except Failed as failed:
            run.summary(name, "FAILED")
            say(f"failed: {failed}")
            return failed.code
        run.summary(name, "passed")
    return 0


if __name__ == "__main__":
    try:
        sys.exit(main(sys.argv[1:]))
    except KeyboardInterrupt:
        sys.exit(130)
