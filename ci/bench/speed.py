#!/usr/bin/env python3
"""Measures the programs beside nats-streaming-server, and writes docs/speed.md. Figures only.

It needs a quiet machine, ten minutes, and room in TMPDIR for the largest channel.
"""
import argparse
import contextlib
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import time
from statistics import median
from typing import Any, Iterator

import bare_parts
from server_process import free_port, temporary_folder

ROOT = pathlib.Path(__file__).resolve().parents[2]
PROGRAMS = ROOT / "build/release/bin"
ATREST, PARTS = PROGRAMS / "atrest", PROGRAMS / "atrest-parts"
ROUNDS = 5
SIZES = {128: "128 B", 1024: "1 KiB", 16384: "16 KiB", 262144: "256 KiB"}
PHASES = ("publish_per_s", "replay_per_s", "both_per_s")
SMALL_ON_DISK = 194  # bytes of a sealed message of 100, with its index record
PAGE = """\
# Speed

`atrest bench` measures what encryption costs your server on your machine. `atrest run --profile`
says where the time of a test run goes.

This page is written by `ci/run.py speed --against PROGRAM`; the program is nats-streaming-server
0.25.6. Measured on {date}, on {machine}.
Figures are medians of {rounds} rounds, but test runs and the largest channels are timed once.

## Reading stores

`atrest inspect` with the key, on one encrypted channel of NATS Streaming. "Bare" is decryption and
checksum alone, of the same records in memory, on all processors.

| messages | rate | memory |
|---|---|---|
{reading}

## Test runs

`atrest run` with its default number of jobs. Clusters mostly wait for Raft's timeouts.

| target | all scenarios | without `cluster/nodes` |
|---|---|---|
{runs}

## The reference server

It answers {start_ms:.1f} ms after its start. Below, each three figures are for publish/replay/both,
with stores in `/dev/shm`. The bare parts are cipher, checksum, one copy, write and sync.

| payload | rate / real server's | CPU / real server's | time / bare parts' | CPU / bare parts' |
|---|---|---|---|---|
{server}
"""


def run(*command: object, **options: Any) -> str:
    return str(subprocess.check_output(list(map(str, command)), text=True, **options))


def timed(*command: object) -> tuple[float, float]:
    """Seconds, and the most megabytes that it had."""
    words = list(map(str, command))
    print(*words[:5], flush=True)
    began = time.perf_counter()
    with subprocess.Popen(words, stdout=subprocess.DEVNULL) as process:
        _, status, usage = os.wait4(process.pid, 0)
    if status != 0:
        sys.exit(f"speed.py: that ended with {os.waitstatus_to_exitcode(status)}")
    return time.perf_counter() - began, usage.ru_maxrss * 1024 / 1e6


def row(*cells: str) -> str:
    return f"| {' | '.join(cells)} |"


@contextlib.contextmanager
def filled(size: int, count: int) -> Iterator[pathlib.Path]:
    with tempfile.TemporaryDirectory() as folder:
        store = pathlib.Path(folder)
        (store / "bench").mkdir()
        for name in ("server.dat", "clients.dat"):
            shutil.copy(ROOT / "fixtures/stores/aes/store" / name, store)
        run(PARTS, "fill", store, size, count)
        os.sync()
        yield store


def inspected(store: pathlib.Path) -> tuple[float, float]:
    return timed(ATREST, "inspect", store, "--key", "bench", "--check", "--", "-encrypt", "-mm=0",
                 "-mb=0")


def reading_rows(gigabytes: list[int]) -> Iterator[str]:
    for size, count in ((16384, 57_600), (100, 3_000_000)):
        with filled(size, count) as store:
            rounds = [(*inspected(store), float(run(PARTS, "open", store))) for _ in range(ROUNDS)]
        seconds, memory = median(it[0] for it in rounds), median(it[1] for it in rounds)
        share = median(bare / ours for ours, _, bare in rounds)
        yield row(f"{count:,} of {size:,} bytes, cached",
                  f"{count / seconds:,.0f}/s, {size * count / seconds / 1e6:,.0f} MB/s, "
                  f"{share:.0%} of bare", f"{memory:.0f} MB")
    for size in gigabytes:
        count = size * 10**9 // SMALL_ON_DISK
        with filled(100, count) as store:
            seconds, memory = inspected(store)
        yield row(f"{size} GB, of 100 bytes", f"{count / seconds:,.0f}/s", f"{memory:.0f} MB")


def run_rows(real: pathlib.Path) -> Iterator[str]:
    scenarios = ROOT / "scenarios"
    ids = [str(path.relative_to(scenarios).with_suffix(""))
           for path in scenarios.glob("*/**/*.json")]
    single = [it for it in ids if not it.startswith(("cluster/nodes/", "suites/"))]
    for name, target in (("`reference`", ["reference"]),
                         ("`reference --quick`", ["reference", "--quick"]),
                         ("the real server", ["nats-streaming-server", f"--server={real}"])):
        command = [ATREST, "run", "--target", *target]
        yield row(name, f"{timed(*command)[0]:.1f} s", f"{timed(*command, *single)[0]:.1f} s")


def benched(real: pathlib.Path, folder: pathlib.Path, size: int) -> dict[str, Any]:
    report = folder / "bench.json"
    run(ATREST, "bench", "--target=reference", "--against=nats-streaming-server",
        "--against-server", real, "--size", size, "--rounds", ROUNDS, "--json", report,
        env={**os.environ, "TMPDIR": str(folder)})
    bare = [bare_parts.seconds_per_message(PARTS, folder, size) for _ in range(ROUNDS)]
    return {**json.loads(report.read_text()), "bare": bare}


def server_rows(report: dict[str, Any]) -> Iterator[str]:
    values = {it["cipher"]: it for it in report["values"] if it["target"] == "reference"}
    for ratios in report["ratios_to_other"]:
        cipher = ratios["cipher"]
        bare = list(map(median, zip(*(one[cipher] for one in report["bare"]))))
        cpu_seconds = values[cipher]["cpu_us_per_message"]["median"] / 1e6 * len(PHASES)
        yield row(f"{SIZES[ratios['size']]}, {'clear' if cipher == 'off' else cipher}",
                  "/".join(f"{ratios[phase]['median']:.2f}" for phase in PHASES),
                  f"{ratios['cpu_us_per_message']['median']:.2f}",
                  "/".join(f"{1 / values[cipher][phase]['median'] / seconds:.1f}"
                           for phase, seconds in zip(PHASES, bare)),
                  f"{cpu_seconds / sum(bare):.1f}")


def start_ms(folder: pathlib.Path) -> float:
    port = free_port()
    said = run(PROGRAMS / "atrest-load", "--port", port, "--start-stop", 21, "--",
               PROGRAMS / "atrest-server", "-a", "127.0.0.1", "-p", port, "-st", "file", "-dir",
               folder / "store", "-encryption_key", "bench")
    return float(json.loads(said)["ready_ms"]["median"])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("real", type=pathlib.Path, help="the program nats-streaming-server")
    parser.add_argument("--gigabytes", type=int, nargs="*", default=[10, 20],
                        help="of the largest channels (10 20)")
    options = parser.parse_args()
    runs = "\n".join(run_rows(options.real))
    folder = temporary_folder()
    try:
        start = start_ms(folder)
        reports = [benched(options.real, folder, size) for size in SIZES]
    finally:
        shutil.rmtree(folder)
    about = reports[0]["about"]
    page = PAGE.format(date=about["date"][:10], machine=about["machine"], rounds=ROUNDS, runs=runs,
                       server="\n".join(line for it in reports for line in server_rows(it)),
                       start_ms=start, reading="\n".join(reading_rows(options.gigabytes)))
    (ROOT / "docs/speed.md").write_text(page)
    print(page)


if __name__ == "__main__":
    main()
