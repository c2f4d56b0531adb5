"""The jobs that search for bugs in the reference and in the harness with many seeds or faults."""
import re
import sys

from jobs.machine import cores
from jobs.runner import ATREST, REPORTS, ROOT, Failed, Run, say

JOBS_MAX = 64  # the limit of atrest's --jobs


def damaging_faults(run: Run) -> list[str]:
    lines: list[str] = []
    run.step(ATREST, "simulate", "--list-faults", watch=lines.append)
    names = re.findall(r"^(\w+) +damaging ", "".join(lines), re.MULTILINE)
    if not names:
        raise Failed("atrest names no damaging fault")
    return names


def job_campaign(run: Run) -> None:
    """Test the reference with generated scenarios, simulated clusters and --seeds N seeds."""
    run.install()
    run.build("release", "atrest")
    run.step(ATREST, "fuzz", "--target", "inproc", "--cases", 10**9, "--time", run.options.seconds,
             "--jobs", cores(), "--keep", "build/reports/campaign")
    simulate = [ATREST, "simulate", "--jobs", cores()]
    run.step(*simulate, "--seeds", f"1..{10 * run.options.seeds}", "--inject", "swarm")
    for fault in damaging_faults(run):
        run.step(*simulate, "--seeds", f"1..{run.options.seeds}", "--inject", f"swarm,{fault}")
    for seed in range(1, run.options.seeds + 1):
        run.step(ATREST, "run", "--target", "inproc", "--quiet", "--seed", seed)


def job_prove(run: Run) -> None:
    """Check that the tests detect every injected fault, and accept every conforming variant."""
    run.install()
    run.build("release", "atrest-selftest", "atrest-server")
    REPORTS.mkdir(parents=True, exist_ok=True)
    page, json = (REPORTS.relative_to(ROOT) / f"kill_matrix.{suffix}" for suffix in ("md", "json"))
    # A trial mostly waits for its server, so more of them run than there are processors.
    prove = [f"{ATREST}-selftest", "prove", "--jobs", min(4 * cores(), JOBS_MAX), "--quiet"]
    try:
        run.step(*prove, "--markdown", page, "--json-file", json)
    finally:
        say(f"reports: {page}, {json}")
    run.step(*prove, "--match", "variant/*", "--rounds", 20)


def job_stress(run: Run) -> None:
    """Load a server with 1,000 clients, then check that no verdict changes on a busy machine."""
    run.install("flake")
    run.build("release", "atrest", "atrest-server", "atrest-load")
    run.step(sys.executable, "ci/bench/soak.py", "--load", "build/release/bin/atrest-load",
             "--server", (run.options.server or ROOT / "build/release/bin/atrest-server").resolve(),
             "--seconds", run.options.seconds)
    flake = [sys.executable, "ci/bench/flake.py", "--atrest", ATREST]
    run.step(*flake, "--target", "inproc", "--runs", 1000)
    run.step(*flake, "--target", "reference", "--runs", 50, "--", "--jobs", 4)
