"""The job `release` and its gates. Each gate is another job."""
import os
import platform
import sys

from jobs import gates
from jobs.platforms import ARCHIVE, DEB
from jobs.runner import ROOT, Run, interrupt_on_signals

# The files to publish and the cheap gates come first. No two gates build the same preset with
# different flags, or run a test on the same build and server.
GATES: dict[str, list[str]] = {
    "portable": [],
    "deb": [],
    "lint": [],
    "test": ["--all"],
    "other-server": [],
    "arm64": [],
    "fuzz": ["--seconds", "20"],
    "optimised": [],
    "long": [],
    "asan": ["--tests", "selection"],
    "clean-root": ["--suite", "trixie"],
}
MAKES = {"portable": ARCHIVE, "deb": DEB}


def obstacle(gate: str) -> str:
    if gate in ("deb", "clean-root") and os.getuid() != 0:
        return "it needs root"
    # Elsewhere, the job would pass without checking the C++ code or the instruction counts.
    if gate == "lint" and platform.freedesktop_os_release().get("VERSION_CODENAME") != "bookworm":
        return "it needs Debian 12"
    return ""


def job_release(run: Run) -> None:
    """Run the release gates that this commit has not passed, and make the files to publish."""
    interrupt_on_signals()
    shared = ["--no-install"] if run.options.no_install else []
    chosen = [gates.Gate(name, [sys.executable, "ci/run.py", name, *arguments, *shared],
                         MAKES.get(name, ""), obstacle(name)) for name, arguments in GATES.items()]
    gates.check(ROOT, chosen, run.options.gate, run.options.status)
