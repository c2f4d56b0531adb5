"""The job behind ./ci/demo."""
import pathlib
from typing import NamedTuple

from jobs.runner import REPORTS, ROOT, Failed, Run, say

HARNESS_FAILED = 70
INTERRUPTED = 128  # a higher exit code means that a signal ended the command
DEMO_REPORTS = {"--html": "html", "--junit": "xml", "--json-file": "json", "--markdown": "md"}
ATREST = "build/release/bin/atrest"
MAIN_ROWS = ["plaintext-store", "cipher-switch", "wrong-key", "raft-logs"]
PLANTED_BUG = ["--target", "canary:cipher-switch"]
FOUND = "build/found"


class Stage(NamedTuple):
    """The programs that are built, of which the first then tests a target with these scenarios."""
    notice: str
    programs: list[str]
    target: str
    scenarios: list[str]


STAGES = [
    Stage("First, only the part of atrest that tests nats-server is built.",
          ["atrest-demo"], "nats-server", ["jetstream/*"]),
    Stage("Now the other commands, the store tools and the reference server are built.",
          ["atrest", "atrest-server"], "reference", []),
]


def report_path(stage: Stage, suffix: str) -> pathlib.Path:
    return REPORTS / f"{stage.target}.{suffix}"


def build(run: Run, stage: Stage) -> None:
    try:
        if stage is STAGES[0]:
            run.install(base="demo")
        say(f"\n{stage.notice}")
        run.build("release", *stage.programs)
    except Failed as failed:
        raise Failed(str(failed), HARNESS_FAILED) from failed


def judge(run: Run, stage: Stage) -> int:
    options: list[str | pathlib.Path] = []
    for option, suffix in DEMO_REPORTS.items():
        report_path(stage, suffix).unlink(missing_ok=True)
        options += [option, report_path(stage, suffix).relative_to(ROOT)]
    return run.step(f"build/release/bin/{stage.programs[0]}", "run", "--target", stage.target,
                    "--quick", *stage.scenarios, *options, ok=range(INTERRUPTED))


def show_side_by_side(run: Run) -> int:
    say("\nThe four main scenarios now run on both servers.")
    return run.step(ATREST, "run", *MAIN_ROWS, "--quick", "--target", "reference", "--target",
                    "nats-server", ok=range(INTERRUPTED))


def show_planted_bug(run: Run) -> None:
    say("\nLast, a property finds a planted bug, and shrinks it. These two commands must fail.")
    run.step(ATREST, "fuzz", "cipher-switch", *PLANTED_BUG, "--cases", 3, "--keep", FOUND, ok=[1])
    run.step(ATREST, "replay", f"{FOUND}/conformance-D-08-disk.json", *PLANTED_BUG, ok=[1])


def job_demo(run: Run) -> None:
    """Judge Debian's nats-server and the reference server, and write reports, as ./ci/demo does."""
    REPORTS.mkdir(parents=True, exist_ok=True)
    codes = {}
    for stage in STAGES:
        build(run, stage)
        codes[stage.target] = judge(run, stage)
    codes["reference --target nats-server"] = show_side_by_side(run)
    show_planted_bug(run)
    reports = [report_path(stage, suffix) for stage in STAGES for suffix in DEMO_REPORTS.values()]
    written = " ".join(report.name for report in reports if report.exists())
    say(f"\nreports in {REPORTS.relative_to(ROOT)}: {written}")
    for target, code in codes.items():
        if code != 0:
            raise Failed(f"atrest run --target {target} ended with {code}: see "
                         "docs/test-a-server.md, exit codes", code)
    if not all(report.exists() for report in reports):
        raise Failed("atrest run ended with 0 but left no report", HARNESS_FAILED)
