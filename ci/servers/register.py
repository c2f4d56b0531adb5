#!/usr/bin/env python3
"""Checks the register of defects against real servers, and records new releases of nats-server.

    ci/servers/register.py ATREST [--servers PROGRAM...] [--against PROGRAM] [--defects ID...]

It runs `atrest replay ID` for each defect on each server. The older server of an upgrade is the
newest given one of an earlier series. The check fails where a release shows a defect outside its
ranges, where a release within them does not, or where a scenario that the register names for the
defect does not show it. A race that does not occur is only reported as not confirmed.

For a release without lists, it first writes them, adjusts the ranges and the pages of defects, and
reports what was fixed and what is new. Exit code: 0 if the register, the lists and the servers
agree, and otherwise 1.
"""
import argparse
import concurrent.futures
import functools
import os
import pathlib
import re
import sys
import tempfile

import jetstream_versions
from jetstream_versions import ROOT, say

sys.path.append(str(ROOT / "ci/data"))
import defect_pages  # noqa: E402
import release_lists  # noqa: E402
import release_ranges  # noqa: E402
import supplied_lists  # noqa: E402
from defect_replay import ABSENT, PRESENT, UNDECIDED, Server, Trial, replay  # noqa: E402

MARKS = {PRESENT: "present", ABSENT: "-", UNDECIDED: "?"}


def release_of(program: pathlib.Path) -> str:
    version = jetstream_versions.version_of(program)
    if not re.match(supplied_lists.RELEASE + r"(,|$)", version):
        raise ValueError(f"{program} is not a release: its version is {version}")
    return version.partition(",")[0]


def servers_of(programs: list[pathlib.Path]) -> list[Server]:
    """The given releases of nats-server from old to new, each with its older server."""
    by_release = {release_of(program): program.resolve() for program in programs}
    servers: dict[str, Server] = {}
    for release in sorted(by_release, key=release_ranges.numbers_of):
        if release.startswith("0."):
            raise ValueError(f"{by_release[release]} is NATS Streaming; pass it to --against")
        older = jetstream_versions.predecessor(release, list(by_release))
        servers[release] = Server(by_release[release], release, servers[older] if older else None)
    return list(servers.values())


def has_lists(server: Server) -> bool:
    return all(map(os.path.exists, release_lists.paths_of(server.release, supplied_lists.FOLDER)))


def is_for(defect: defect_pages.Defect, server: Server) -> bool:
    return ("no_reproducer" not in defect
            and defect["id"].startswith("js-") != server.release.startswith("0."))


def table(trials: list[Trial]) -> str:
    """A row for each defect, and a column for each release."""
    marks = {(trial.defect["id"], trial.server.release): MARKS[trial.answer] for trial in trials}
    names, releases = (list(dict.fromkeys(keys)) for keys in zip(*marks))
    rows = [["", *releases]]
    rows += [[name, *(marks.get((name, release), "") for release in releases)] for name in names]
    return "\n".join("".join(f"{cell:9}" for cell in row).rstrip() for row in rows)


class Check:
    def __init__(self, options: argparse.Namespace):
        self.options = options
        self.defects = defect_pages.load()
        unknown = set(options.defects) - {defect["id"] for defect in self.defects}
        if unknown:
            raise ValueError(f"the register has no defect {', '.join(sorted(unknown))}")

    def replay_on(self, server: Server) -> list[Trial]:
        chosen = self.options.defects
        lists = supplied_lists.read_all()
        trials = [Trial(defect, server, lists) for defect in self.defects
                  if is_for(defect, server) and (not chosen or defect["id"] in chosen)]
        attempt = functools.partial(replay, self.options.atrest, self.options.reports)
        with concurrent.futures.ThreadPoolExecutor(self.options.jobs) as pool:
            for trial in pool.map(lambda one: one.run(attempt), trials):
                say(f"{server.release} {trial.defect['id']}: {trial.answer}")
        return trials

    def record(self, server: Server, trials: list[Trial]) -> str:
        run = release_lists.atrest_command(self.options.atrest)
        release_lists.write_lists(server, trials, run, supplied_lists.FOLDER, self.options.update)
        lists = supplied_lists.read_all()
        release_lists.adjust_ranges(server, trials, lists)
        register = defect_pages.REGISTER.read_text(encoding="utf-8")
        defect_pages.REGISTER.write_text(release_lists.with_ranges(register, self.defects),
                                         encoding="utf-8")
        defect_pages.main()
        return release_lists.changes(server, trials, lists)

    def run(self, servers: list[Server]) -> int:
        to_record = [server for server in servers if self.options.update or not has_lists(server)]
        if to_record and self.options.defects:
            raise ValueError(f"the lists of {to_record[0].release} need a run without --defects")
        if self.options.against:
            servers = [*servers,
                       Server(self.options.against.resolve(), release_of(self.options.against))]
        trials: list[Trial] = []
        reports = []
        for server in servers:
            own = self.replay_on(server)
            trials += own
            if server in to_record:
                reports.append(self.record(server, own))
        if not trials:
            raise ValueError("none of these defects can be replayed on these servers")
        say(f"\n{table(trials)}\n")
        for trial in (one for one in trials if one.excuse() and one.server not in to_record):
            say(f"not confirmed: {trial.defect['id']} on {trial.server.release}: {trial.excuse()}")
        for report in reports:
            say(report)
        faults = [fault for trial in trials for fault in trial.faults()]
        faults += supplied_lists.disagreements(self.defects, supplied_lists.read_all())
        for fault in faults:
            say(f"FAILED: {fault}")
        say(f"Replays: {len(trials)}. Faults: {len(faults)}. Reports: {self.options.reports}")
        return int(bool(faults))


def main(arguments: list[str]) -> int:
    parser = argparse.ArgumentParser(description=(__doc__ or "").split("\n", maxsplit=1)[0])
    parser.add_argument("atrest", type=pathlib.Path, help="the program")
    parser.add_argument("--servers", type=pathlib.Path, nargs="+", default=[], metavar="PROGRAM",
                        help="the releases of nats-server (default: those of Debian's releases)")
    parser.add_argument("--against", type=pathlib.Path, metavar="PROGRAM",
                        help="nats-streaming-server, to check its defects too")
    parser.add_argument("--defects", nargs="+", default=[], metavar="ID",
                        help="replay only these defects")
    parser.add_argument("--update", action="store_true",
                        help="also rewrite the lists and ranges of releases that have lists")
    parser.add_argument("--jobs", type=int, default=os.cpu_count(), help="replays at a time")
    parser.add_argument("--reports", type=pathlib.Path, default=ROOT / "build/reports/register")
    options = parser.parse_args(arguments)
    options.atrest = options.atrest.resolve()
    options.reports = options.reports.resolve()
    options.reports.mkdir(parents=True, exist_ok=True)
    try:
        check = Check(options)
        with tempfile.TemporaryDirectory() as folder:
            programs = options.servers or list(
                jetstream_versions.fetch_all(pathlib.Path(folder))[0].values())
            return check.run(servers_of([program.absolute() for program in programs]))
    except (OSError, ValueError, release_lists.NotRecorded) as error:
        print(f"register.py: {error}", file=sys.stderr)
        return 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
