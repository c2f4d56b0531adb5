#!/usr/bin/env python3
"""What `atrest judge` says about saved runs is as approved: judged_test.py ATREST [--approve].

Each run in fixtures/stored/0.5.0/judged.tar.xz is judged under each kind of list, with and
without --strict. fixtures/reports/judged_RUN.txt holds the exit codes, the console's text, and the
JSON and JUnit reports, without the server's log. The first case of a run is given in full. A case
with --strict shows how it differs from the case before it, and any other how it differs from the
first: "+" marks a new line, and "-" the beginning of one that is gone. judged_commands.txt holds
the decisions of `replay` and `fuzz` on the targets that run inside atrest.

This output may change, but never unnoticed. A difference leaves a file for
ci/data/approve.py, and --approve accepts all differences at once.
"""
import concurrent.futures
import difflib
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
from typing import Any, Iterator

from support import ROOT, stored

ARCHIVE = stored.STORED / "0.5.0" / "judged.tar.xz"
TIMEOUT_S = 900
APPROVED = ROOT / "fixtures" / "reports"
REASON = "# A reason of the user's: https://example.org/issues/1\n"
MASKED_MEMBERS = ("seconds", "started_at", "harness", "log")
DECIDED_MEMBERS = ("suite", "verdict", "kind", "requirement", "disputed", "defect", "known")
QUESTIONS = (
    "replay scenarios/crypto/round_trip/aes_restart.json",
    "replay scenarios/crypto/tampering/detect_swap.json",
    "replay stan-7",
    "fuzz --cases 3 --property property/crypto/round_trip",
    "fuzz --cases 3 --property property/tamper/swap",
)
COMMANDS = [f"{question} --target {target}{mode}" for question in QUESTIONS
            for target in ("inproc", "canary:plain") for mode in ("", " --strict")]
LINE_MAX = 330
GONE_MAX = 60
MASKS = (
    (r'\b(time|timestamp)="[^"]*"', r'\1="*"'),
    (r'("harness_version" value)="[^"]*"', r'\1="*"'),
    (r"\b\d+(\.\d+)? m?s\b", "* s"),
    (r"\batrest \d+\.\d+\.\d+", "atrest *"),
)


def lists_for(run: pathlib.Path) -> dict[str, str]:
    """Lists that a user might have, made from the verdicts in the saved run."""
    verdicts = {path.parent.relative_to(run).as_posix():
                json.loads(path.read_text("utf-8"))["verdict"]
                for path in sorted(run.rglob("kept.json"))}
    failures = {name: verdict["message"] for name, verdict in verdicts.items()
                if verdict["kind"] == "fail"}
    return {
        "user": REASON + "".join(f"{name} # {message}\n" for name, message in failures.items()),
        "stale": REASON + "".join(f"{name} # another failure\n" for name in verdicts),
        "may-pass": REASON + "".join(f"{name} may-pass # *\n" for name in verdicts),
    }


def cases_of(run: pathlib.Path, folder: pathlib.Path) -> Iterator[list[str]]:
    """The arguments of each case. The files that they name are written to `folder`."""
    shutil.copytree(run, folder / "run")
    yield ["run", "--known-failures", "none"]
    yield ["run"]
    for name, text in lists_for(run).items():
        (folder / f"{name}.txt").write_text(text, "utf-8")
        yield ["run", "--known-failures", f"{name}.txt"]
    head = (run / "run.json").read_text("utf-8")
    if "v2.9.10" in head:
        shutil.copytree(run, folder / "other-release")
        (folder / "other-release/run.json").write_text(head.replace("v2.9.10", "v2.9.25"), "utf-8")
        yield ["other-release"]


def masked(text: str, folder: pathlib.Path) -> str:
    text = text.replace(str(folder), "TMPDIR").replace(f"{ROOT}/", "")
    text = text.replace(f" --root {ROOT}", "")
    for pattern, mask in MASKS:
        text = re.sub(pattern, mask, text)
    return text


def with_masks(members: dict[str, Any]) -> dict[str, Any]:
    return {name: "*" if name in MASKED_MEMBERS else value for name, value in members.items()}


def lines_of(value: Any, path: str) -> Iterator[str]:
    """JSON as lines that each name their place. Small objects stay on one line."""
    text = json.dumps(value, ensure_ascii=False)
    if isinstance(value, dict) and len(text) > LINE_MAX:
        for name, member in value.items():
            yield from lines_of(member, f"{path}.{name}")
    elif isinstance(value, list) and len(text) > LINE_MAX:
        for number, item in enumerate(value):
            name = item.get("id") if isinstance(item, dict) else None
            yield from lines_of(item, f"{path}[{name or number}]")
    else:
        yield f"{path} = {text}"


def judge(atrest: str, arguments: list[str], folder: pathlib.Path) -> list[str]:
    """All outputs of one case, with whatever differs between two calls masked."""
    environment = {name: os.environ[name] for name in os.environ if name.endswith("SAN_OPTIONS")}
    # The length of the checkout's path would otherwise decide where a heading wraps.
    environment["ATREST_DOCS_URL"] = "docs"
    done = subprocess.run(
        [atrest, "judge", *arguments, "--root", ROOT, "--json-file", "report.json",
         "--junit", "junit.xml"], cwd=folder, env=environment, check=False, text=True,
        stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=TIMEOUT_S)
    lines = [f"exit code {done.returncode}"]
    lines += [f"console | {line}".rstrip() for line in masked(done.stdout, folder).splitlines()]
    if (folder / "report.json").exists():
        report, junit = (masked((folder / name).read_text("utf-8"), folder)
                         for name in ("report.json", "junit.xml"))
        lines += lines_of(json.loads(report, object_hook=with_masks), "json")
        lines += [f"junit | {line}".rstrip() for line in junit.splitlines()
                  if not line.startswith("log ")]
        (folder / "report.json").unlink()
    return lines


def changes(before: list[str], after: list[str]) -> list[str]:
    lines = list(difflib.unified_diff(before, after, n=0, lineterm=""))[2:]
    return [line if line[0] == "+" else line[:GONE_MAX].rstrip()
            for line in lines if line[0] != "@"]


def outputs_of(atrest: str, run: pathlib.Path) -> str:
    first: list[str] = []
    parts = []
    with tempfile.TemporaryDirectory(prefix="atrest.") as name:
        folder = pathlib.Path(name)
        for case in cases_of(run, folder):
            before = first
            for arguments in (case, [*case, "--strict"]):
                code, *lines = judge(atrest, arguments, folder)
                shown = changes(before, lines) if before else lines
                parts.append("\n".join([f"=== atrest judge {' '.join(arguments)}: {code}", *shown]))
                first, before = first or lines, lines
    return "\n\n".join(parts) + "\n"


def decisions_of(atrest: str, command: str) -> str:
    """The exit code of a command, and each failure with its defect and its reason."""
    with tempfile.TemporaryDirectory(prefix="atrest.") as folder:
        path = pathlib.Path(folder, "report.json")
        done = subprocess.run([atrest, *command.split(), "--json-file", path], cwd=ROOT,
                              check=False, capture_output=True, timeout=TIMEOUT_S)
        report = json.loads(path.read_text("utf-8"))
    failures = report.get("failures", [])
    for scenario in report.get("scenarios", []):
        failures += [scenario, *scenario["findings"]]
    lines = {" ".join(str(failure[name]) for name in DECIDED_MEMBERS if failure.get(name))
             for failure in failures}
    return "\n".join([f"=== atrest {command}: exit code {done.returncode}", *sorted(lines), ""])


def is_approved(name: str, received: str, approves: bool) -> bool:
    path = APPROVED / f"judged_{name}.txt"
    pending = path.with_name(path.name + ".received")
    pending.unlink(missing_ok=True)
    approved = path.read_text("utf-8") if path.exists() else ""
    if received == approved:
        return True
    (path if approves else pending).write_text(received, "utf-8")
    if not approves:
        sys.stdout.writelines(difflib.unified_diff(
            approved.splitlines(True), received.splitlines(True), path.name, pending.name))
    return approves


def main(arguments: list[str]) -> int:
    if not arguments or arguments[1:] not in ([], ["--approve"]):
        print(__doc__, file=sys.stderr)
        return 64
    atrest = os.path.abspath(arguments[0])
    with tempfile.TemporaryDirectory(prefix="atrest.") as folder, \
            concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        runs = sorted(stored.unpacked(ARCHIVE, pathlib.Path(folder)).iterdir())
        outputs = list(pool.map(lambda run: outputs_of(atrest, run), runs))
        decisions = "\n".join(pool.map(lambda command: decisions_of(atrest, command), COMMANDS))
    results = [is_approved(run.name, text, len(arguments) > 1) for run, text in zip(runs, outputs)]
    results.append(is_approved("commands", decisions, len(arguments) > 1))
    return 0 if runs and all(results) else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
