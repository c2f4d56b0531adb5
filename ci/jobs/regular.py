"""The jobs that run the tests without sanitizers, and the linters."""
import shutil
import sys

from jobs import affected
from jobs.runner import LONG, NOT_LONG, ROOT, Run, say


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


def selection_for(changed: list[str]) -> tuple[str, ...]:
    """The options of ctest for the regular tests that these files can affect."""
    regular = affected.listed_tests("release", *NOT_LONG)
    chosen = affected.affected(regular, changed)
    say(f"\n{len(chosen)} of {len(regular)} tests are selected; changed files: {len(changed)}.")
    numbers = [number for number, test in enumerate(affected.listed_tests("release"), 1)
               if test in chosen]
    # ctest reads a range, which is empty here, and then further numbers.
    listing = ROOT / "build/release/selected_tests.txt"
    listing.write_text(",".join(map(str, [0, 0, 1, *numbers])))
    return "-I", str(listing)


def job_test(run: Run) -> None:
    """Run the regular tests, as ./ci/test does."""
    since = run.options.since
    changed = None if since is None else affected.changed_since(since)
    run.install()
    install_node_client(run)
    run.build("release", "tests_plain", "tests_codec")
    run.test("release", *(NOT_LONG if changed is None else selection_for(changed)))


def job_long(run: Run) -> None:
    """Run the tests that take too long for ./ci/test.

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
    """Compile each file by itself with g++, then build with clang and run the regular tests.

    The test simulated_hashes shows that clang's build gives the same results as that of g++.
    """
    run.install("clang")
    run.build("separate")
    run.build("clang")
    run.test("clang", *NOT_LONG)
