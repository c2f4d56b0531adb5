"""The job behind ./ci/demo."""
from jobs.runner import REPORTS, ROOT, Failed, Run, say

HARNESS_FAILED = 70
INTERRUPTED = 128  # a higher exit code means that a signal ended the command
# The targets of the demo, and the scenarios for each. The last two run as server processes.
DEMO_RUNS: dict[str, list[str]] = {
    "inproc": [], "reference": ["--quick"], "jetstream": ["--quick", "jetstream/*"]}
DEMO_REPORTS = {"--html": "html", "--junit": "xml", "--json": "json", "--markdown": "md"}


def job_demo(run: Run) -> None:
    """Judge the reference server and Debian's nats-server, and write reports, as ./ci/demo does."""
    try:
        run.install()
        run.build("release", "atrest", "atrest-server")
    except Failed as failed:
        raise Failed(str(failed), HARNESS_FAILED) from failed
    REPORTS.mkdir(parents=True, exist_ok=True)
    codes = {}
    reports = []
    for target, selection in DEMO_RUNS.items():
        options = []
        for option, suffix in DEMO_REPORTS.items():
            reports.append(REPORTS / f"{target}.{suffix}")
            reports[-1].unlink(missing_ok=True)
            options += [option, reports[-1].relative_to(ROOT)]
        codes[target] = run.step("build/release/bin/atrest", "run", "--target", target, *selection,
                                 *options, ok=range(INTERRUPTED))
    written = " ".join(report.name for report in reports if report.exists())
    say(f"\nreports in {REPORTS.relative_to(ROOT)}: {written}")
    for target, code in codes.items():
        if code != 0:
            raise Failed(f"atrest run --target {target} ended with {code}: see "
                         "docs/test-a-server.md, exit codes", code)
    if not all(report.exists() for report in reports):
        raise Failed("atrest run ended with 0 but left no report", HARNESS_FAILED)
