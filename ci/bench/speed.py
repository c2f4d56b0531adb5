#!/usr/bin/env python3
"""Measures test runs, the reference server and the NATS servers, for docs/reference/speed.md.

It needs the preset `package`, an otherwise idle machine and about 20 minutes.
"""
import argparse
import json
import os
import pathlib
import platform
import re
import resource
import shutil
import subprocess
import sys
import time
from typing import Any

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT / "harness/tests"))
from support.launcher import free_port  # noqa: E402
from support.server_process import temporary_folder  # noqa: E402

PROGRAMS = ROOT / "build/package/bin"
ATREST, SERVER, LOAD = (PROGRAMS / name for name in ("atrest", "atrest-server", "atrest-load"))
ROUNDS = 5
STARTS = 21
SIZES = {128: "128 B", 1024: "1 KiB", 16384: "16 KiB", 262144: "256 KiB"}
CIPHERS = {"off": "none", "AES": "AES-GCM", "CHACHA": "ChaCha20"}
RATIOS = ("publish_per_s", "replay_per_s", "both_per_s", "cpu_us_per_message")
JETSTREAM_SIZES = (128, 1024, 16384)
JETSTREAM_MESSAGES = 20_000
# The metrics in the JetStream table, each with its number of decimals.
JETSTREAM_COLUMNS = {"publish_per_s": 0, "replay_per_s": 0, "cpu_us_per_message": 1, "open_ms": 0}
KEY = "bench"
UNLIMITED = ("-mm=0", "-mb=0")
PAGE = ROOT / "docs/reference/speed.md"
RUN_TIMEOUT_S = 7200
RUNS = """\
## Test runs

Each row is from a single run of {atrest} on {cores} idle cores, on {date}. SERVER is
{server}. The CPU time is the user and system time of atrest and all servers. The last column
is the elapsed time divided by the CPU time of one core, so 1 means that no core was ever idle.

| run | command | elapsed seconds | CPU seconds | ratio |
|---|---|---:|---:|---:|
{runs}
"""
REFERENCE = """\
## The reference server

These figures are from {atrest} and NATS Streaming 0.25.6{real_go}, on {date}. The machine was
{machine}.

The reference server runs on one thread, while NATS Streaming may use every core. One run of
`atrest bench` measures both in alternating order, with a client on the same machine. Both keep a
file store in `{stores}`. Each measurement has three phases: the client publishes messages, then
replays them, and then publishes and receives at the same time.

Each figure is the reference server's value divided by NATS Streaming's, as the median of {rounds}
rounds. A message rate above 1 and a CPU time below 1 mean that the reference server does better.

| Payload | Cipher | Publish rate | Replay rate | Rate of both at once | CPU time per message |
|---|---|---:|---:|---:|---:|
{server}

Replaying large ChaCha20 messages is limited by the speed of that cipher in Botan on one core.

The reference server is ready {start_ms:.1f} ms after it is started (median of {starts} starts).
"""
JETSTREAM = """\
## Encryption in JetStream

`atrest bench --target nats-server` runs the same three phases, here on {jetstream_version}.
The stream has one replica, and a durable consumer acknowledges every message. Each figure is the
median of {rounds} rounds. The ratio to plaintext is in parentheses.

| Payload | Cipher | Publishes per second | Replayed per second | CPU µs per message | Restart, ms |
|---|---|---:|---:|---:|---:|
{jetstream}
"""


def run(*command: object, **options: Any) -> str:
    return str(subprocess.check_output(list(map(str, command)), text=True, **options))


def row(*cells: str) -> str:
    """Formats a table row, and prints it so that a later failure does not lose the figures."""
    line = f"| {' | '.join(cells)} |"
    print(line, flush=True)
    return line


def replace_section(page: pathlib.Path, section: str) -> None:
    """Replaces the part of the page that has the heading with which SECTION begins."""
    heading = section.partition("\n")[0]
    before, found, rest = page.read_text().partition(f"\n{heading}\n")
    if not found:
        raise SystemExit(f"{page} has no section {heading}")
    _, marker, after = rest.partition("\n## ")
    page.write_text(f"{before}\n{section}{marker}{after}")


def start_ms(folder: pathlib.Path) -> float:
    port = free_port()
    result = run(LOAD, "--port", port, "--start-stop", STARTS, "--", SERVER, "-a", "127.0.0.1",
                 "-p", port, "-st", "file", "-dir", folder / "store", "-encryption_key", KEY)
    return float(json.loads(result)["ready_ms"]["median"])


def describe_machine(processors: str) -> str:
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 2**30
    system = platform.freedesktop_os_release()["PRETTY_NAME"]
    return f"{processors.replace(' x ', ' cores of ', 1)}, {memory:.0f} GiB of memory, {system}"


def built_with(program: pathlib.Path) -> str:
    """Returns text such as " (built with Go 1.24.1)", or "" if the program does not tell."""
    # Since Go 1.18, a 32-byte header is followed by the version and its length.
    found = re.search(rb"\xff Go buildinf:.{19}go(\d+(?:\.\d+)+)", program.read_bytes(), re.DOTALL)
    return f" (built with Go {found[1].decode()})" if found else ""


def bench(*arguments: object) -> Any:
    """Runs `atrest bench` with its stores in memory, and returns its report."""
    folder = temporary_folder()
    try:
        run(ATREST, "bench", *arguments, "--rounds", ROUNDS, "--json-file", folder / "bench.json",
            env={**os.environ, "TMPDIR": str(folder)})
        return json.loads((folder / "bench.json").read_text())
    finally:
        shutil.rmtree(folder)


def cpu_of_children() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def measure_runs(options: argparse.Namespace) -> dict[str, object]:
    runs = {"The gate, with the server as its own baseline":
            "--gate --baseline SERVER --server SERVER",
            "The check for a release": "--ci --server SERVER",
            "The same for NATS Streaming": "--ci --server NATS_STREAMING_SERVER",
            "The same for the reference server": "--ci --target reference"}
    programs = {"SERVER": options.jetstream, "NATS_STREAMING_SERVER": options.real}
    cores = len(os.sched_getaffinity(0))
    rows = []
    for name, words in runs.items():
        began, before = time.monotonic(), cpu_of_children()
        run(ATREST, "run", *(programs.get(it, it) for it in words.split()), timeout=RUN_TIMEOUT_S)
        elapsed, cpu = time.monotonic() - began, cpu_of_children() - before
        rows.append(row(name, f"`atrest run {words}`", f"{elapsed:.0f}", f"{cpu:.0f}",
                        f"{elapsed * cores / cpu:.2f}"))
    return {"runs": "\n".join(rows), "date": time.strftime("%Y-%m-%d"), "cores": cores,
            "server": run(options.jetstream, "-v").strip().replace(": v", " ")}


def measure_jetstream(options: argparse.Namespace) -> dict[str, object]:
    report = bench("--target=nats-server", "--server", options.jetstream, "--message-count",
                   JETSTREAM_MESSAGES, *(f"--size={size}" for size in JETSTREAM_SIZES))
    ratios = {(it["size"], it["cipher"]): it for it in report["ratios_to_off"]}
    rows = []
    for values in report["values"]:
        ratio = ratios.get((values["size"], values["cipher"]))
        cells = [f"{values[name]['median']:,.{decimals}f}"
                 + (f" ({ratio[name]['median']:.2f})" if ratio else "")
                 for name, decimals in JETSTREAM_COLUMNS.items()]
        rows.append(row(SIZES[values["size"]], CIPHERS[values["cipher"]], *cells))
    version = report["about"]["jetstream"].replace(": v", " ")
    return {"jetstream": "\n".join(rows),
            "jetstream_version": version + built_with(options.jetstream)}


def measure_server(options: argparse.Namespace) -> dict[str, object]:
    folder = temporary_folder()
    try:
        start = start_ms(folder)
    finally:
        shutil.rmtree(folder)
    report = bench("--target=reference", "--against=nats-streaming-server",
                   "--against-server", options.real, *(f"--size={size}" for size in SIZES))
    rows = [row(SIZES[ratios["size"]], CIPHERS[ratios["cipher"]],
                *(f"{ratios[name]['median']:.2f}" for name in RATIOS))
            for ratios in report["ratios_to_other"]]
    return {"server": "\n".join(rows), "start_ms": start, "stores": folder.parent,
            "date": report["about"]["date"][:10], "real_go": built_with(options.real),
            "machine": describe_machine(report["about"]["machine"])}


SECTIONS = {"runs": (measure_runs, RUNS), "reference": (measure_server, REFERENCE),
            "jetstream": (measure_jetstream, JETSTREAM)}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("real", type=pathlib.Path, help="the program nats-streaming-server")
    parser.add_argument("--jetstream", type=pathlib.Path, default="/usr/sbin/nats-server",
                        help="the program nats-server (default: Debian's)")
    parser.add_argument("--sections", nargs="+", choices=SECTIONS, default=list(SECTIONS),
                        help="measure only these")
    options = parser.parse_args()
    figures: dict[str, object] = {"rounds": ROUNDS, "starts": STARTS,
                                  "atrest": run(ATREST, "--version").strip()}
    for name in options.sections:
        began = time.monotonic()
        measure, section = SECTIONS[name]
        replace_section(PAGE, section.format(**figures, **measure(options)))
        print(f"{name} took {time.monotonic() - began:.0f} s\n", flush=True)


if __name__ == "__main__":
    main()
