"""The job of .ci/run. It does the work of several jobs, in an order that leaves no core idle.

Tests often wait, and compilers and linters never do. So the optimised build runs behind the tests
of the quick build, and the linters run behind those of the optimised build, at a low priority.
"""
import contextlib
import pathlib
import sys
from collections.abc import Iterator

from jobs import quick_build, regular, servers, shared_queue
from jobs.machine import compilers, cores
from jobs.regular import EXTENDED, SCRIPTS, UNIT_TESTS
from jobs.runner import ROOT, Failed, Run, interrupt_on_signals

QUEUE = ROOT / "build" / "queue"
BUILD_NICENESS = 10
LINT_NICENESS = 19
OPTIMISED_BUILD = "cmake --preset release && cmake --build --preset release --target tests_script"


def test_scripts(run: Run, other_server: pathlib.Path) -> None:
    """The scripts for both servers share one queue, so that only its end leaves a core idle."""
    shared_queue.write(QUEUE, [
        *shared_queue.listed("build/release", *EXTENDED, *SCRIPTS),
        *(shared_queue.with_server(test, other_server)
          for test in shared_queue.listed("build/release", *servers.WITH_SERVER, *SCRIPTS))])
    run.ctest("scripts, with both servers", "ctest", "--test-dir", QUEUE.relative_to(ROOT),
              "--output-on-failure", "--no-tests=error", "-j", cores() + 3)


@contextlib.contextmanager
def noted_in(failures: list[Failed]) -> Iterator[None]:
    """Continues after a failure, so that one run shows all of them."""
    try:
        yield
    except Failed as failure:
        failures.append(failure)


def run_side_by_side(run: Run, failures: list[Failed]) -> None:
    with run.behind(BUILD_NICENESS, "sh", "-c", f"{OPTIMISED_BUILD} -j {compilers()}") as has_built:
        other_server = servers.other_server(run)
        regular.install_node_client(run)
        # The tests start thousands of adapters, each of which would compile the kit.
        run.step(sys.executable, "-m", "compileall", "-q", "adapters/kit/atrest_adapter.py")
        run.build("quick")  # If this fails, the job ends.
        with noted_in(failures):
            run.ctest("./ci/test", "./ci/test", "--no-install", "--no-links")
        for selection, server in ((EXTENDED, None), (servers.WITH_SERVER, other_server)):
            with noted_in(failures):
                run.test("quick", *selection, *UNIT_TESTS, server=server)
        with run.behind(LINT_NICENESS, sys.executable, "ci/lint/lint.py") as has_no_lint:
            # What has failed in the background is repeated, to show why.
            if not has_built():
                run.build("release", "tests_script")
            with noted_in(failures):
                test_scripts(run, other_server)
            with noted_in(failures):
                regular.count_instructions(run)
            if not has_no_lint():
                run.step(sys.executable, "ci/lint/lint.py")


def job_check(run: Run) -> None:
    """Run `test --all`, `other-server` and `lint` side by side, as .ci/run does."""
    run.install("checks")
    if quick_build.preset() != "quick":
        for job in (regular.job_test, regular.job_extended, servers.job_other_server,
                    regular.job_lint):
            job(run)
        return
    interrupt_on_signals()
    failures: list[Failed] = []
    with noted_in(failures):
        run_side_by_side(run, failures)
    if failures:
        raise Failed("\nfailed: ".join(map(str, failures)), failures[0].code)
