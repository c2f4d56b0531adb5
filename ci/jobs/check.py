"""The job of .ci/run. It does the work of several jobs, in an order that leaves no core idle.

Tests often wait, and compilers and linters never do. So all tests run on the quick build, and
behind them, at a low priority, g++ and the linters check the sources.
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
NICENESS = 19
SCRIPTS_FOR_INSTALLED_SERVER = ("-L", "^script$", "-LE", "^(long|one-server)$")
# A sanitized build has other targets and tests, so it must at least be configured.
SYNTAX_CHECK = "cmake --preset asan && cmake --preset syntax && cmake --build --preset syntax"


def test_scripts(run: Run, other_server: pathlib.Path) -> None:
    """The scripts for both servers share one queue, so that only its end leaves a core idle."""
    shared_queue.write(QUEUE, [
        *shared_queue.listed("build/quick", *EXTENDED, *SCRIPTS_FOR_INSTALLED_SERVER),
        *(shared_queue.with_server(test, other_server)
          for test in shared_queue.listed("build/quick", *servers.WITH_SERVER, *SCRIPTS))])
    run.ctest("scripts, with both servers", "ctest", "--test-dir", QUEUE.relative_to(ROOT),
              "--output-on-failure", "--no-tests=error", "-j", cores() + 3)


@contextlib.contextmanager
def noted_in(failures: list[Failed]) -> Iterator[None]:
    """Continues after a failure, so that one run shows all of them."""
    try:
        yield
    except Failed as failure:
        failures.append(failure)


def run_tests(run: Run, failures: list[Failed]) -> None:
    other_server = servers.other_server(run)
    regular.install_node_client(run)
    with noted_in(failures):
        run.ctest("./ci/test", "./ci/test", "--no-install")
    for selection, server in ((EXTENDED, None), (servers.WITH_SERVER, other_server)):
        with noted_in(failures):
            run.test("quick", *selection, *UNIT_TESTS, server=server)
    with noted_in(failures):
        test_scripts(run, other_server)
    with noted_in(failures):
        run.step(sys.executable, "-B", "ci/lint/instructions.py", "build/quick/bin", "--quick")


def run_side_by_side(run: Run, failures: list[Failed]) -> None:
    run.build("quick")  # If this fails, the job ends.
    checks = (("sh", "-c", f"{SYNTAX_CHECK} -j {compilers()}"), (sys.executable, "ci/lint/lint.py"))
    with contextlib.ExitStack() as stack:
        outcomes = [stack.enter_context(run.behind(NICENESS, *command)) for command in checks]
        run_tests(run, failures)
        for command, has_passed in zip(checks, outcomes):
            # What has failed in the background is repeated, to show why.
            if not has_passed():
                with noted_in(failures):
                    run.step(*command)


def job_check(run: Run) -> None:
    """Run `test --all` and `other-server` beside g++ and the linters, as .ci/run does."""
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
