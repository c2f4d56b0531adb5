"""The job behind ./ci/demo."""
import pathlib
from typing import NamedTuple

from jobs.runner import REPORTS, ROOT, Failed, Run, say

HARNESS_FAILED = 70
INTERRUPTED = 128  # a higher exit code means that a signal ended the command
DEMO_REPORTS = {"--html": "html", "--junit": "xml", "--json": "json", "--markdown": "md"}


class Stage(NamedTuple):
    """What is built, the atrest that then runs, and its arguments by the name of the reports."""
    notice: str
    targets: list[str]
    program: str
    runs: dict[str, list[str]]


STAGES = [
    Stage("First, only the part of atrest that tests nats-server is built.",
          ["atrest-demo"], "build/release/demo/atrest",
          {"jetstream": ["--target", "nats-server", "--quick", "jetstream/*"]}),
    Stage("Now the other commands, the store tools and the reference server are built.",
          ["atrest", "atrest-server"], "build/release/bin/atrest",
          {"inproc": ["--target", "inproc"], "reference": ["--target", "reference", "--quick"]}),
]


def report_path(name: str, suffix: str) -> pathlib.Path:
    return REPORTS / f"{name}.{suffix}"


def judge(run: Run, program: str, name: str, arguments: list[str]) -> int:
    options: list[str | pathlib.Path] = []
    for option, suffix in DEMO_REPORTS.items():
        report_path(name, suffix).unlink(missing_ok=True)
        options += [option, report_path(name, suffix).relative_to(ROOT)]
    return run.step(program, "run", *arguments, *options, ok=range(INTERRUPTED))


def job_demo(run: Run) -> None:
    """Judge Debian's nats-server and the reference server, and write reports, as ./ci/demo does."""
    REPORTS.mkdir(parents=True, exist_ok=True)
    codes = {}
    for stage in STAGES:
        try:
            if stage is STAGES[0]:
                run.install()
            say(f"\n{stage.notice}")
            run.build("release", *stage.targets)
        except Failed as failed:
            raise Failed(str(failed), HARNESS_FAILED) from failed
        for name, arguments in stage.runs.items():
            codes[name] = judge(run, stage.program, name, arguments)
    reports = [report_path(name, suffix) for name in codes for suffix in DEMO_REPORTS.values()]
    written = " ".join(report.name for report in reports if report.exists())
    say(f"\nreports in {REPORTS.relative_to(ROOT)}: {written}")
    for name, code in codes.items():
        if code != 0:
            raise Failed(f"the {name} run ended with {code}: see docs/test-a-server.md, exit codes",
                         code)
    if not all(report.exists() for report in reports):
        raise Failed("atrest run ended with 0 but left no report", HARNESS_FAILED)
