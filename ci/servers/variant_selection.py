#!/usr/bin/env python3
"""Chooses the variants of JetStream histories that `atrest run --ci` runs (scenarios/variants.txt).

Each shipped history runs once on an instrumented nats-server. Every kind of variant then takes the
histories that reach the most statements and states for their CPU time, until its budget is spent.
A variant is left out up to the newest given release on which it fails, unless a known defect of a
single server explains that. The lines above the heading of the selection stay as they are.

Exit code: 0, or 1 after an error.
"""
import argparse
import dataclasses
import json
import pathlib
import re
import subprocess
import sys
import tempfile
from typing import Iterator

import corpus
from corpus import Candidate
from go_coverage import Branch
from history_reduction import Json, kind_of

HEADING = "# ci/servers/variant_selection.py has chosen the rest, and replaces it.\n"
# The originals of each kind of variant may take this percentage of the CPU time of all. No history
# is taken twice within one row.
BUDGETS = ({"+unread+kill": 10, "+read+kill": 5},
           {"+cold": 3, "+cold+kill": 3},
           {"+cluster": 4, "+kill+cluster.log": 3, "+cluster.empty": 2})
USAGE_WEIGHT = 10
USUAL_STEPS = 10
VERSION_MAX_S = 60
EXPIRY = {"max_age_ms", "allow_ttl", "allow_schedules"}
NO_HISTORY = {"tamper", "interrupt", "golden", "reload", "overlap"}


def usage_of(history: Json) -> Iterator[str]:
    """The states that no statement shows: each setting of a stream with each later kind of step."""
    settings: set[str] = set()
    for step in history["steps"]:
        kind = kind_of(step)
        if kind in ("make_stream", "update_stream"):
            settings |= {f"{name} {value}" if name in ("retention", "discard") else name
                         for name, value in step[kind].items()}
        yield from (f"{kind} with {setting}" for setting in settings)


def is_history(scenario: Json) -> bool:
    return (scenario["expect"] == "model" and "cluster" not in scenario
            and "older_server" not in scenario["needs"]
            and not any(kind_of(step) in NO_HISTORY
                        or {"config", "arguments", "memory"} & set(step[kind_of(step)])
                        for step in scenario["steps"]))


def shares_nodes(history: Json, marks: str) -> bool:
    """Whether the variant treats its nodes as most others with these marks do."""
    return not any(step.get("start", {"key_option": "K"}) != {"key_option": "K"}
                   or EXPIRY & set(step[kind_of(step)])
                   or step.get("remove_messages", {}).get("erase")
                   or ("kill" in step and "+kill" not in marks) for step in history["steps"])


def priced(candidate: Candidate, marks: str) -> Candidate:
    """A restart before each step makes a long history far dearer."""
    factor = len(candidate.history["steps"]) / USUAL_STEPS if "+cold" in marks else 1
    return dataclasses.replace(candidate, cpu_s=candidate.cpu_s * factor)


def chosen_of(candidates: list[Candidate], unit_s: float) -> list[str]:
    ids = []
    for row in BUDGETS:
        taken: set[str] = set()
        for marks, units in row.items():
            left = [priced(each, marks) for each in candidates if each.name not in taken
                    and ("+cluster" not in marks or shares_nodes(each.history, marks))]
            names = sorted(each.name for each, _ in corpus.choose(left, set(), units * unit_s))
            taken.update(names)
            ids += [name + marks for name in names]
    return ids


def measured(selection: corpus.Selection) -> list[Candidate]:
    def measure(path: pathlib.Path) -> Candidate:
        found = selection.measure(path.stem, json.loads(path.read_text()))
        found.reached |= {Branch(state, 0, 0, USAGE_WEIGHT) for state in usage_of(found.history)}
        return dataclasses.replace(found, name=str(path.relative_to(folder).with_suffix("")))
    folder = selection.options.root / "scenarios"
    paths = [path for path in sorted(folder.glob("jetstream/*/*.json"))
             if is_history(json.loads(path.read_text()))]
    candidates = selection.usable(corpus.in_parallel(measure, paths))
    if not any(branch.line for each in candidates for branch in each.reached):
        raise ValueError("the server wrote no coverage; it must be built with Go's option -cover")
    return candidates


def holds(verdict: Json) -> bool:
    """A known failure in a cluster would make all that share it run again."""
    has_passed = verdict["verdict"] in ("pass", "rejected-as-expected", "skipped")
    return (all(finding.get("known") for finding in verdict["findings"])
            and (has_passed or (bool(verdict.get("known")) and "+cluster" not in verdict["id"])))


def holding_on(server: pathlib.Path, ids: list[str], selection: corpus.Selection) -> list[str]:
    folder = pathlib.Path(tempfile.mkdtemp(dir=selection.scratch))
    report = folder / "report.json"
    selection.atrest(corpus.CI_MAX_S, folder, "run", "--strict", *ids, "--server", server,
                     "--json-file", report)
    output = (folder / "output.txt").read_text().strip()
    if not report.exists() or report.stat().st_size == 0:
        # The last word of the error is a variant that its history does not have.
        rest = [name for name in ids if not output.endswith(f"no variant {name}")]
        if rest == ids:
            raise ValueError(output)
        return holding_on(server, rest, selection)
    failed = {each["id"]: each for each in json.loads(report.read_text())["scenarios"]
              if not holds(each)}
    for name, verdict in failed.items():
        print(f"{name} is left out for {server.name}: {verdict['message']}")
    return [name for name in ids if name not in failed]


def release_of(server: pathlib.Path) -> list[int]:
    version = subprocess.check_output([server, "--version"], text=True, timeout=VERSION_MAX_S)
    return [int(number) for number in re.findall(r"\d+", version)[:3]]


def lines_of(ids: list[str], selection: corpus.Selection) -> list[str]:
    """Each id with the releases from which on it holds, unless those are all."""
    ranges: dict[str, str] = {}
    for server in sorted(selection.options.servers, key=release_of, reverse=True):
        ids = holding_on(server, ids, selection)
        ranges |= dict.fromkeys(ids, f" {'.'.join(map(str, release_of(server)))}..")
    return [f"{name}{'' if name in ids else since}\n" for name, since in ranges.items()]


def main() -> int:
    def path(text: str) -> pathlib.Path:
        return pathlib.Path(text).absolute()
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("atrest", type=path)
    parser.add_argument("server", type=path, help="a nats-server built with Go's option -cover")
    parser.add_argument("--servers", type=path, nargs="+", required=True,
                        help="the releases on which a variant must hold")
    parser.add_argument("--root", type=path, default=corpus.ROOT, help="the checkout to change")
    options = parser.parse_args()
    file = options.root / "scenarios/variants.txt"
    try:
        with tempfile.TemporaryDirectory() as scratch:
            selection = corpus.Selection(options, pathlib.Path(scratch))
            candidates = measured(selection)
            fixed = file.read_text().partition(HEADING)[0]
            ids = [name for name in chosen_of(candidates, sum(it.cpu_s for it in candidates) / 100)
                   if name not in fixed.split()]
            lines = lines_of(ids, selection)
        file.write_text(fixed + HEADING + "".join(lines))
    except (OSError, ValueError, subprocess.TimeoutExpired) as error:
        print(f"variant_selection: {error}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
