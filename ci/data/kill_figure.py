#!/usr/bin/env python3
"""Keeps the result of `ci/run.py prove`, for `atrest list --kills`.

    ci/data/kill_figure.py            write it, from build/reports/kill_matrix.json
    ci/data/kill_figure.py --check    is it there, and of the faults that there are?

The check is one of the tests: a fault that is added, renamed or removed asks for a new matrix.
"""
import argparse
import json
import pathlib
import re
import sys
from typing import Any

ROOT = pathlib.Path(__file__).resolve().parents[2]
RECORD = ROOT / "scenarios" / "kill_matrix.json"
FAULTS = ROOT / "reference" / "base"
REPORT = ROOT / "build" / "reports" / "kill_matrix.json"
NAME = re.compile(r'^ATREST_FAULT\(\s*\w+,\s*"([^"]+)"', re.M)

Record = dict[str, Any]


def first_of(kills: list[Record], kind: str) -> str:
    """The check that speaks loudest, with its reason; of a lawful variant nothing does."""
    if not kills or kind == "variant":
        return ""
    kill = max(kills, key=lambda each: each["stated"])
    return f"{kill['check']} ({kill['requirement'] or kill['oracle']})"


def row(fault: Record) -> Record:
    kills = fault["kills"]
    checks = {kill["check"] for kill in kills}
    properties = {check for check in checks if check.startswith("property/")}
    return {"name": fault["name"], "kind": fault["kind"], "outcome": fault["outcome"],
            "scenarios": len(checks - properties), "properties": len(properties),
            "oracles": sorted({kill["oracle"] for kill in kills}),
            "requirements": sorted({kill["requirement"] for kill in kills} - {""}),
            "first": first_of(kills, fault["kind"])}


def record(report: Record) -> Record:
    """What is kept of the report of `atrest prove --json`."""
    if report["early_end"]:
        raise SystemExit("the matrix of --quick is no matrix")
    return {"date": report["date"][:10], "version": report["version"],
            "figures": report["figures"], "faults": [row(fault) for fault in report["faults"]],
            "toothless": report["toothless"]}


def text_of(kept: Record) -> str:
    """The record with a line for each fault, so that a change of one shows as one."""
    members = []
    for name, value in kept.items():
        text = json.dumps(value, ensure_ascii=False)
        if isinstance(value, list):
            rows = ",\n".join("  " + json.dumps(each, ensure_ascii=False) for each in value)
            text = f"[\n{rows}\n ]"
        members.append(f' "{name}": {text}')
    return "{\n" + ",\n".join(members) + "\n}\n"


def faults() -> set[str]:
    """The names in the tables of faults."""
    return {name for table in FAULTS.glob("faults_*.inc")
            for name in NAME.findall(table.read_text(encoding="utf-8"))}


def read(path: pathlib.Path) -> Record:
    if not path.exists():
        raise SystemExit(f"{path.name} is missing: ci/run.py prove, then ci/data/kill_figure.py")
    found: Record = json.loads(path.read_text(encoding="utf-8"))
    return found


def check(kept: Record, there: set[str]) -> list[str]:
    """What is wrong with what is in the tree: lines."""
    again = "ci/run.py prove, then ci/data/kill_figure.py"
    tried = {fault["name"] for fault in kept["faults"]}
    wrong = [f"{name} is not in the kill matrix: {again}" for name in sorted(there - tried)]
    wrong += [f"{name} is in the kill matrix and is no fault: {again}"
              for name in sorted(tried - there)]
    return wrong


def main() -> int:
    parser = argparse.ArgumentParser(description=(__doc__ or "").split("\n", maxsplit=1)[0])
    parser.add_argument("--check", action="store_true", help="only look")
    if not parser.parse_args().check:
        kept = record(read(REPORT))
        RECORD.write_text(text_of(kept), encoding="utf-8")
    wrong = check(read(RECORD), faults())
    for line in wrong:
        print(line)
    return 1 if wrong else 0


if __name__ == "__main__":
    sys.exit(main())
