#!/usr/bin/env python3
"""Counts the instructions of fixed workloads, and fails where one has grown.

    ci/lint/instructions.py BIN [--quick] [--approve]

BIN has the programs of the release build. Unlike times, callgrind's counts do not depend on what
else the machine does. They do depend on compiler and libraries, so instructions.json has them by
system; on another one they are only printed. --approve writes those of this system there.

With --quick, BIN has the programs of the quick build. Its counts are several times as high, so 15%
of them would hide a regression. It may grow only by as many instructions as the release build may,
because added work costs at least as much without optimisation as with it.
"""
import argparse
import concurrent.futures
import json
import pathlib
import platform
import re
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "ci"), str(ROOT / "harness/tests")]
from jobs.machine import cores  # noqa: E402
from support import stan_store  # noqa: E402

APPROVED = ROOT / "ci/lint/instructions.json"
GROWTH_MAX = 0.15
PARTS = ("envelope", "record", "crc", "raft-log", "subjects", "messages")
MESSAGES = 20_000
WORKLOAD_MAX_S = 600


def run(*command: object) -> str:
    return subprocess.run(list(map(str, command)), cwd=ROOT, check=True, capture_output=True,
                          text=True, timeout=WORKLOAD_MAX_S).stderr


def count(*command: object) -> int:
    """A fork goes on with the count of its parent."""
    said = run("valgrind", "--tool=callgrind", "--callgrind-out-file=/dev/null", *command)
    return max(map(int, re.findall(r"Collected : (\d+)", said)))


def count_all(programs: pathlib.Path, folder: pathlib.Path) -> dict[str, int]:
    atrest, key, sealed = programs / "atrest", folder / "key", folder / "sealed"
    key.write_text("a key")
    stan_store.Store(folder / "clear").append("orders", range(1, MESSAGES + 1))
    run(atrest, "reseal", folder / "clear", "--new-key-file", key, "--out", sealed)
    commands: dict[str, list[object]] = {
        **{part: [programs / "atrest-workloads", part] for part in PARTS},
        "inspect": [atrest, "inspect", sealed, "--key-file", key],
        "scenario": [atrest, "replay", "scenarios/crypto/round_trip/aes_restart.json", "--target",
                     "inproc"]}
    with concurrent.futures.ThreadPoolExecutor(cores()) as pool:
        return dict(zip(commands, pool.map(lambda words: count(*words), commands.values())))


def grown(counts: dict[str, int], approved: dict[str, int], optimised: dict[str, int]) -> list[str]:
    """Prints each count, and returns the workloads that have grown by more than their margin."""
    limits = {name: approved[name] + int(GROWTH_MAX * optimised[name]) for name in counts}
    for name, counted in counts.items():
        print(f"{name:10}{counted:14,} instructions, {counted / approved[name]:.2f} of the approved"
              + (f": more than {limits[name]:,}" if counted > limits[name] else ""))
    return [name for name in counts if counts[name] > limits[name]]


def main() -> int:
    parser = argparse.ArgumentParser(description=(__doc__ or "").split("\n", maxsplit=1)[0])
    parser.add_argument("programs", type=pathlib.Path, metavar="BIN")
    parser.add_argument("--quick", action="store_true")
    parser.add_argument("--approve", action="store_true")
    options = parser.parse_args()
    release = platform.freedesktop_os_release()
    system = f"{release['ID']} {release.get('VERSION_ID')} {platform.machine()}"
    with tempfile.TemporaryDirectory() as folder:
        counts = count_all(options.programs.resolve(), pathlib.Path(folder))
    approved = json.loads(APPROVED.read_text())
    build = f"{system} quick" if options.quick else system
    if options.approve:
        approved[build] = counts
        APPROVED.write_text(json.dumps(approved, indent=2) + "\n")
    if not {system, build} <= approved.keys():
        print(f"no counts are approved for {build}: {json.dumps(counts)}")
        return 0
    if grown(counts, approved[build], approved[system]):
        print("If this growth is intended, repeat the command with --approve.")
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
