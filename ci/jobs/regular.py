"""The jobs that run the tests without sanitizers, and the linters."""
import shutil
import sys

from jobs import affected, quick_build
from jobs.runner import LONG, NOT_LONG, ROOT, Run, say

# Options of ctest. cmake/test_labels.cmake describes the labels.
FIRST = ("-LE", "^(extended|long)$")
EXTENDED = ("-L", "^extended$")
SCRIPTS = ("-L", "^script$", *NOT_LONG)
UNIT_TESTS = ("-LE", "^(script|long)$")


def install_node_client(run: Run) -> None:
    """Installs the public Node client if Node is present. Without it, node_client is skipped."""
    if not (shutil.which("node") and shutil.which("npm")):
        return
    folder = ROOT / "build" / "npm"
    wanted = (ROOT / "reference" / "server" / "node_client" / "package.json").read_text()
    here = folder / "package.json"
    if (folder / "node_modules").exists() and here.exists() and here.read_text() == wanted:
        return
    folder.mkdir(parents=True, exist_ok=True)
    here.write_text(wanted)
    run.step("npm", "install", "--prefix", folder.relative_to(ROOT), "--no-audit", "--no-fund",
             "--no-package-lock", "--silent", ok=range(256))


def test_affected(run: Run, preset: str, *selection: str) -> None:
    """Runs the tests of `selection`, or with --since, those that the changes can affect."""
    if run.options.since is not None:
        changed = affected.changed_since(run.options.since)
        tests = affected.listed_tests(preset, *selection)
        chosen = affected.affected(tests, changed)
        say(f"\n{len(chosen)} of {len(tests)} tests are selected; changed files: {len(changed)}.")
        if not chosen:
            return
        numbers = [number for number, test in enumerate(affected.listed_tests(preset), 1)
                   if test in chosen]
        # ctest reads a range, which is empty here, and then further numbers.
        listing = ROOT / "build" / preset / "selected_tests.txt"
        listing.write_text(",".join(map(str, [0, 0, 1, *numbers])))
        selection = ("-I", str(listing))
    run.test(preset, *selection)


def build_tests(run: Run) -> str:
    """Builds what ./ci/test needs, and returns the preset."""
    quick_build.build(run)
    # The tests start thousands of Python processes, each of which would compile these modules.
    run.step(sys.executable, "-m", "compileall", "-q", "-x", "_test.py$", "adapters",
             "harness/tests/support", ok=range(256))
    return quick_build.preset()


def job_test(run: Run) -> None:
    """Run the unit tests and an end-to-end test of each command, as ./ci/test does."""
    if run.options.since is not None:
        affected.changed_since(run.options.since)  # A wrong revision fails before the build.
    run.install()
    preset = build_tests(run)
    test_affected(run, preset, *FIRST)
    if run.options.all:
        job_extended(run)
    else:
        run.last_lines.append(f"{len(affected.listed_tests(preset, *EXTENDED))} slower tests were "
                              "left out. `./ci/test --all` runs them too.")
    run.last_lines.append(f"{len(affected.listed_tests(preset, *LONG))} long runs were left out. "
                          "They have their own job, `ci/run.py long`.")


def job_extended(run: Run) -> None:
    """Run the tests that ./ci/test --all adds."""
    run.install()
    install_node_client(run)
    test_affected(run, build_tests(run), *EXTENDED)


def job_optimised(run: Run) -> None:
    """Run the scripts of ./ci/test --all on the optimised programs."""
    run.install()
    install_node_client(run)
    run.build("release", "tests_script")
    run.test("release", *SCRIPTS)


def job_long(run: Run) -> None:
    """Run the tests that take too long for .ci/run.

    These are the fault gate, all scenarios on the adapters, the server and both databases, 100
    kills under load, and the full form of the sweeps that regular tests only sample.
    """
    run.install()
    run.build("release")
    run.test("release", *LONG)


def job_lint(run: Run) -> None:
    """Run the linters, and check the instruction counts of fixed workloads."""
    run.install("checks")
    run.step(sys.executable, "ci/lint/lint.py")
    run.build("release", "atrest", "atrest-workloads")
    run.step(sys.executable, "-B", "ci/lint/instructions.py", "build/release/bin")


def job_analyze(run: Run) -> None:
    """Run clang's static analyser on each source file, or on those changed since --base."""
    run.install("checks")
    since = ["--base", run.options.base] if run.options.base else []
    run.step(sys.executable, "ci/lint/analyze.py", *since)


def job_compilers(run: Run) -> None:
    """Compile each file by itself with g++, and run the unit tests as g++ has built them."""
    run.install()
    run.build("separate")
    run.build("release")
    run.test("release", *UNIT_TESTS)
