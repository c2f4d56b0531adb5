"""The job behind ./ci/demo."""
import re
import shlex
import subprocess
import textwrap

from jobs import quick_build
from jobs.runner import ATREST, REPORTS, ROOT, Failed, Run, say

HARNESS_FAILED = 70
INTERRUPTED = 128  # a higher exit code means that a signal ended the command
DEMO_REPORTS = {"--html": "html", "--junit": "xml", "--json-file": "json", "--markdown": "md"}
MAIN_ROWS = ["plaintext-store", "cipher-switch", "wrong-key", "raft-logs"]
SERVERS = {
    "reference": "Our reference server has the defects of NATS Streaming 0.25.6 on purpose.",
    "nats-server": "The same four scenarios now run on the installed nats-server.",
}
PLANTED_BUG = ["--target", "canary:cipher-switch"]
FOUND = "build/found"
# The parts of atrest's output that the demo shows.
SCORECARD = r"^Scorecard.*\n(?:.+\n){4}|^Known defects that lose data.*\n(?:  .+\n)+"
FAILURE = r"^failed: .*\n|^  (?:step \d+|expected|seen|repeat) .*\n"
ENDING = """
The demo succeeded: neither server has a new failure, and the bug was found.
The reports are build/reports/nats-server.html and build/reports/reference.html.
Next, test your own server, or choose another task in README.md:
    export PATH="$PWD/build/release/bin:$PATH"
    atrest run --server PROGRAM --ci --html report.html"""


def show(arguments: list[str], excerpt: str, expected: int, *unshown: str) -> int:
    """Runs atrest, and prints all of its output only if the exit code is not as expected."""
    say(" \\\n    ".join(textwrap.wrap(f"$ atrest {shlex.join(arguments)}", 74,
                                       break_on_hyphens=False)))
    done = subprocess.run([ATREST, *arguments, *unshown], cwd=ROOT, check=False, text=True,
                          errors="replace", stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    code = done.returncode if done.returncode >= 0 else INTERRUPTED - done.returncode
    parts = re.findall(excerpt, done.stdout, re.MULTILINE) if code == expected else []
    say(("".join(parts) or done.stdout).rstrip())
    if code > INTERRUPTED:
        raise Failed(f"signal {code - INTERRUPTED} ended atrest {arguments[0]}", code)
    return code


def judge(target: str) -> int:
    say(f"\n{SERVERS[target]}")
    reports = {option: REPORTS / f"{target}.{suffix}" for option, suffix in DEMO_REPORTS.items()}
    options = []
    for option, report in reports.items():
        report.unlink(missing_ok=True)
        options += [option, str(report)]
    code = show(["run", *MAIN_ROWS, "--quick", "--target", target], SCORECARD, 0, *options)
    if code == 0 and not all(report.exists() for report in reports.values()):
        raise Failed("atrest run ended with 0 but left no report", HARNESS_FAILED)
    return code


def show_planted_bug() -> None:
    say("\nLast, a property finds a bug that we have planted, and shrinks its case.")
    fuzz = ["fuzz", "cipher-switch", *PLANTED_BUG, "--cases", "3", "--keep", FOUND]
    if (code := show(fuzz, FAILURE, 1)) != 1:
        raise Failed("atrest fuzz did not show the planted bug", code or 1)


def job_demo(run: Run) -> None:
    """Judge Debian's nats-server and the reference server, and write reports, as ./ci/demo does."""
    run.shows_times = False
    try:
        run.install(base="demo")
        quick_build.build(run, "atrest", "atrest-server")
    except Failed as failed:
        raise Failed(str(failed), HARNESS_FAILED) from failed
    REPORTS.mkdir(parents=True, exist_ok=True)
    codes = {target: judge(target) for target in SERVERS}
    for target, code in codes.items():
        if code != 0:
            raise Failed(f"atrest run --target {target} ended with {code}: see "
                         "docs/test-a-server.md, exit codes", code)
    show_planted_bug()
    say(ENDING)
