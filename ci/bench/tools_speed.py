#!/usr/bin/env python3
"""Measures the store tools on stores of two sizes, for their section of docs/reference/speed.md.

It needs an otherwise idle machine and, at full scale, 20 GB in TMPDIR. It exits with 1 if a tool
misses one of its targets for memory or time.
"""
import argparse
import contextlib
import dataclasses
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import time
from typing import Callable, Iterator

import jetstream_server
from speed import PAGE, PROGRAMS, ROOT, UNLIMITED, replace_section, row, run

sys.path.append(str(ROOT / "harness/tests"))
from support.server_process import Server  # noqa: E402

KEY = "bench"
VERBS = ("inspect", "audit", "export", "rescue", "reseal", "rehearse", "move")
MEMORY_MAX_MB = 300
AUDIT_RATIO_MAX = 1.3  # The time of `audit`, divided by that of `inspect`.
REHEARSAL_STARTS = 5
TIMEOUT_S = 3600
SECTION = """\
## The store tools

These stores were written by {servers},
with AES encryption. Each figure is from a single run of {atrest} on {cores} cores:

    ci/run.py tools-speed --server NATS_SERVER --against PROGRAM --scale {scale:g}

Each cell has the elapsed seconds and the peak anonymous memory of `atrest` in MB. `export`
writes to `/dev/null`, and `reseal` changes the key and the cipher.

| Store | Size | {verbs} |
|---|---:|{alignment}
{tools}

For comparison, these are the elapsed seconds of other ways to do the work. The consumer's time
includes the start of the server, and it acknowledges nothing. The cipher change is a start with
the other cipher; with many small streams, it varies by a factor of two between runs.

| Store | `cp -r` | Consumer | Server's cipher change |
|---|---:|---:|---:|
{baselines}
"""


@dataclasses.dataclass
class Figures:
    store: str
    megabytes: float = 0
    seconds: dict[str, float] = dataclasses.field(default_factory=dict)
    memory: dict[str, float] = dataclasses.field(default_factory=dict)

    @contextlib.contextmanager
    def timing(self, name: str) -> Iterator[None]:
        began = time.perf_counter()
        yield
        self.seconds[name] = time.perf_counter() - began

    def tools_row(self) -> str:
        cells = [f"{self.seconds[verb]:.1f} s, {self.memory[verb]:.0f} MB"
                 if verb in self.memory else "" for verb in VERBS]
        return row(self.store, f"{self.megabytes:,.0f} MB", *cells)

    def baselines_row(self) -> str:
        return row(self.store, *(f"{self.seconds[name]:.1f}" if name in self.seconds else ""
                                 for name in ("cp", "consumer", "cipher")))

    def audit_ratio(self) -> float | None:
        if not {"audit", "inspect"} <= self.seconds.keys():
            return None
        return self.seconds["audit"] / self.seconds["inspect"]

    def misses(self) -> list[str]:
        found = [f"{verb} needs {memory:.0f} MB" for verb, memory in self.memory.items()
                 if memory > MEMORY_MAX_MB]
        seconds = self.seconds
        if (ratio := self.audit_ratio()) and ratio > AUDIT_RATIO_MAX:
            found.append(f"audit takes {ratio:.2f} times as long as inspect")
        if "consumer" in seconds and \
                seconds["rehearse"] / REHEARSAL_STARTS > 2 * seconds["consumer"]:
            found.append("rehearse takes more than twice as long per start as a consumer")
        if "cipher" in seconds and seconds["reseal"] > seconds["cipher"]:
            found.append("reseal is slower than the server's cipher change")
        return [f"{self.store}: {miss}" for miss in found]


def anonymous_megabytes(pid: int) -> float:
    for line in pathlib.Path(f"/proc/{pid}/status").read_text().splitlines():
        if line.startswith("RssAnon:"):
            return int(line.split()[1]) * 1024 / 1e6
    return 0  # The process has ended.


class Bench:
    """Measures one store in an empty folder."""

    def __init__(self, options: argparse.Namespace, folder: pathlib.Path, name: str,
                 skipped: frozenset[str] = frozenset()) -> None:
        self.options, self.folder, self.figures = options, folder, Figures(name)
        self.skipped = skipped  # These commands and their baselines are not measured.
        self.store, self.copy = folder / "store", folder / "copy"
        (folder / "new.key").write_text("another key")

    def tool(self, verb: str, store: pathlib.Path, *more: object) -> None:
        if verb in self.skipped:
            return
        command = [str(word) for word in (self.options.programs / "atrest", verb, store,
                                          "--key", KEY, *more)]
        peak, deadline = 0.0, time.monotonic() + TIMEOUT_S
        with tempfile.TemporaryFile() as report, self.figures.timing(verb), subprocess.Popen(
                command, stdout=subprocess.DEVNULL if verb == "export" else report,
                stderr=report) as process:
            while process.poll() is None and time.monotonic() < deadline:
                peak = max(peak, anonymous_megabytes(process.pid))
                time.sleep(0.01)
            process.kill()
            if process.wait() != 0:
                report.seek(0)
                sys.exit(f"`{' '.join(command)}` ended with exit code {process.returncode}:\n"
                         + report.read(4000).decode(errors="replace"))
        self.figures.memory[verb] = peak
        shutil.rmtree(self.copy, ignore_errors=True)

    def size_and_copy(self, store: pathlib.Path) -> None:
        self.figures.megabytes = sum(
            path.stat().st_size for path in store.rglob("*") if path.is_file()) / 1e6
        os.sync()
        if self.skipped >= {"rescue", "reseal", "rehearse"}:
            return
        with self.figures.timing("cp"):
            run("cp", "-r", store, self.copy)

    def reseal(self, store: pathlib.Path, *more: object) -> None:
        self.tool("reseal", store, "--new-key-file", self.folder / "new.key", "--cipher", "CHACHA",
                  "--out", self.copy, *more)

    def jetstream(self, streams: int, count: int, size: int) -> None:
        server, names = self.options.nats_server, [f"S{number}" for number in range(streams)]
        with jetstream_server.running(server, self.store, KEY, "aes") as port, \
                contextlib.closing(jetstream_server.Client(port)) as client:
            for name in names:
                client.fill(name, count, size)
        self.size_and_copy(self.store)
        if "rehearse" not in self.skipped:
            with contextlib.ExitStack() as stack, self.figures.timing("consumer"):
                port = stack.enter_context(jetstream_server.running(server, self.copy, KEY, "aes"))
                client = stack.enter_context(contextlib.closing(jetstream_server.Client(port)))
                for name in names:
                    client.consume(name, count, size)
        if "reseal" not in self.skipped:
            with contextlib.ExitStack() as stack, self.figures.timing("cipher"):
                stack.enter_context(jetstream_server.running(server, self.copy, KEY, "chacha"))
        shutil.rmtree(self.copy, ignore_errors=True)
        release = ("--server-version", run(server, "-v").split(" v")[-1].strip())
        self.tool("inspect", self.store, *release)
        self.tool("audit", self.store)
        self.tool("export", self.store, *release)
        self.tool("rescue", self.store, "--out", self.copy, *release)
        self.reseal(self.store, *release)
        planned = self.folder / "planned.conf"
        planned.write_text(jetstream_server.configuration(None, KEY, "aes"))
        self.tool("rehearse", self.store, "--server", server, "--config", planned)

    def fill_stan(self, count: int, size: int, options: list[object], ready: str = "") -> None:
        with Server(self.options.stan_server, ["-dir", self.store, *options]) as server:
            server.running.wait_for(ready)
            # Two of the three phases publish, each to a channel of its own.
            run(self.options.programs / "atrest-load", "--port", server.port, "--throughput",
                "--size", size, "--message-count", max(1, count // 2))
            server.stop()

    def stan(self, count: int, size: int, has_raft_log: bool) -> None:
        options: list[object] = ["-st", "file", "-file_sync=false", *UNLIMITED, "-encrypt",
                                 "-encryption_cipher", "AES", "-encryption_key", KEY]
        raft = self.folder / "raft"
        if has_raft_log:
            self.fill_stan(count, size, [*options, "-clustered", "-cluster_bootstrap",
                                         "-cluster_log_path", raft], "finished leader promotion")
            raft /= "test-cluster"
        else:
            self.fill_stan(count, size, options)
        self.size_and_copy(raft if has_raft_log else self.store)
        shutil.rmtree(self.copy, ignore_errors=True)
        if has_raft_log:
            self.tool("inspect", raft)
            self.tool("audit", raft)
            self.reseal(raft)
        else:
            self.tool("inspect", self.store, "--", *options)
            self.tool("audit", self.store)
            self.tool("export", self.store)
            self.tool("rescue", self.store, "--out", self.copy)
            self.reseal(self.store)
            self.tool("rehearse", self.store, "--server", self.options.stan_server, "--", *options)
        with jetstream_server.running(self.options.nats_server, self.folder / "moved", KEY,
                                      "aes") as port:
            self.tool("move", self.store, "--to", f"nats://127.0.0.1:{port}", "--decrypt",
                      *(["--raft-log", raft] if has_raft_log else []), "--", "-mm", "0", "-mb", "0")


# For each kind of store: its description, its larger size, and how to measure it at a size.
STORES: dict[str, tuple[str, int, Callable[[Bench, int], None]]] = {
    "messages": ("JetStream, {:,} messages of 100 B", 10_000_000,
                 lambda bench, count: bench.jetstream(1, count, 100)),
    "bytes": ("JetStream, {:,} messages of 16 KiB", 305_000,
              lambda bench, count: bench.jetstream(1, count, 16384)),
    "streams": ("JetStream, {:,} streams of 10 messages", 5_000,
                lambda bench, count: bench.jetstream(count, 10, 100)),
    "stan": ("NATS Streaming, {:,} messages of 100 B", 10_000_000,
             lambda bench, count: bench.stan(count, 100, False)),
    "raft": ("NATS Streaming Raft log, {:,} messages of 16 KiB", 60_000,
             lambda bench, count: bench.stan(count, 16384, True)),
}


def measure(options: argparse.Namespace) -> list[Figures]:
    measured = []
    for kind in options.stores:
        name, _, own_scale = kind.partition("=")
        description, largest, measure_at = STORES[name]
        smaller = max(1, round(largest * options.scale * float(own_scale or 1) / 10))
        for count in (smaller, 10 * smaller):
            began = time.monotonic()
            with tempfile.TemporaryDirectory() as folder:
                bench = Bench(options, pathlib.Path(folder), description.format(count),
                              frozenset(VERBS) - set(options.verbs))
                measure_at(bench, count)
            measured.append(bench.figures)
            bench.figures.tools_row()
            bench.figures.baselines_row()
            if ratio := bench.figures.audit_ratio():
                print(f"audit took {ratio:.2f} times as long as inspect.")
            print(f"This store took {time.monotonic() - began:.0f} s.\n", flush=True)
    return measured


def write_section(options: argparse.Namespace, measured: list[Figures]) -> None:
    servers = (run(options.nats_server, "-v").replace(": v", " ").strip(),
               run(options.stan_server, "-v").split(",")[0].replace(" version", "").strip())
    section = SECTION.format(
        servers=" and ".join(servers), scale=options.scale,
        cores=len(os.sched_getaffinity(0)), verbs=" | ".join(f"`{verb}`" for verb in VERBS),
        alignment="---:|" * len(VERBS),
        atrest=run(options.programs / "atrest", "--version").strip(),
        tools="\n".join(figures.tools_row() for figures in measured),
        baselines="\n".join(figures.baselines_row() for figures in measured))
    replace_section(options.page, section)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("nats_server", type=lambda path: pathlib.Path(path).resolve())
    parser.add_argument("stan_server", type=lambda path: pathlib.Path(path).resolve())
    parser.add_argument("--scale", type=float, default=1, help="a factor on all sizes (default: 1)")
    parser.add_argument("--stores", nargs="+", default=list(STORES), metavar="KIND[=SCALE]",
                        help=f"the stores to measure (default: {' '.join(STORES)})")
    parser.add_argument("--verbs", nargs="+", default=VERBS, choices=VERBS, metavar="COMMAND",
                        help="measure only these commands, and leave the page unchanged")
    parser.add_argument("--programs", type=pathlib.Path, default=PROGRAMS,
                        help="the folder with atrest and atrest-load")
    parser.add_argument("--page", type=pathlib.Path, default=PAGE)
    options = parser.parse_args()
    for kind in options.stores:
        if kind.partition("=")[0] not in STORES:
            parser.error(f"no store is called {kind}")
    measured = measure(options)
    if set(options.verbs) == set(VERBS):
        write_section(options, measured[1::2])  # The page has the larger store of each kind.
    misses = [miss for figures in measured for miss in figures.misses()]
    print("\n".join(f"MISSED {miss}" for miss in misses) or "All targets are met.")
    return 1 if misses else 0


if __name__ == "__main__":
    sys.exit(main())
