"""The jobs that use other releases of the real servers than the installed one."""
import os
import pathlib
import shutil
import sys
import tempfile
from collections.abc import Iterable

from jobs.regular import build_tests
from jobs.runner import ATREST, NATS, NOT_LONG, REPORTS, ROOT, Failed, Run

sys.path.append(str(ROOT / "ci/servers"))
import jetstream_versions  # noqa: E402

SERVERS = ROOT / "build" / "servers"
# Options of ctest.
WITH_SERVER = ("-L", "^nats-server$")


def kept(program: pathlib.Path) -> pathlib.Path:
    """A copy named nats-server. It remains, so that a printed command can be repeated."""
    copy = SERVERS / jetstream_versions.version_of(program) / "nats-server"
    copy.parent.mkdir(parents=True, exist_ok=True)
    if not (copy.exists() and copy.samefile(program)):
        shutil.copy(program, copy)
    return copy


def other_server(run: Run) -> pathlib.Path:
    """Debian 13's release, or --server."""
    with tempfile.TemporaryDirectory() as folder:
        program = run.options.server or jetstream_versions.fetch(
            "trixie", jetstream_versions.archive(), pathlib.Path(folder))
        return kept(program.resolve())


def test_with_servers(run: Run, programs: Iterable[pathlib.Path]) -> None:
    """Runs the regular tests that start nats-server with each of these programs."""
    preset = build_tests(run)
    for program in map(kept, programs):
        run.test(preset, *WITH_SERVER, *NOT_LONG, server=program)


def job_other_server(run: Run) -> None:
    """Run the tests that start nats-server with Debian 13's release, or with --server."""
    run.install()
    test_with_servers(run, [other_server(run)])


def check_lists_with_less_seen(run: Run, programs: Iterable[pathlib.Path]) -> None:
    """The supplied lists must hold without a recording, and behind hooks."""
    for program in programs:
        run.step(ATREST, "run", "--ci", "--server", program, "--no-recording")
        run.step(ATREST, "run", "--ci", "--server", program, "--target", "ci/servers/hooks.json")


def job_register(run: Run) -> None:
    """Replay every known defect on --servers, and record a release that has no lists yet."""
    options = run.options
    run.install()
    run.build("release", "atrest")
    given = ["--servers", *map(os.path.abspath, options.servers)] if options.servers else []
    given += ["--against", os.path.abspath(options.against)] if options.against else []
    run.step(sys.executable, "ci/servers/register.py", ATREST, *given)


def job_corpus(run: Run) -> None:
    """Add generated histories to the suite, by the coverage of the instrumented --server."""
    options = run.options
    if not options.server:
        raise Failed("corpus needs --server, a nats-server built with Go's option -cover")
    run.install()
    run.build("release", "atrest")
    run.step(sys.executable, "-u", "ci/servers/corpus.py", ATREST, options.server.resolve(),
             "--candidates", options.seeds, "--first-seed", options.first_seed,
             "--seconds", options.seconds, "--servers", *map(os.path.abspath, options.servers))


def job_jetstream(run: Run) -> None:
    """Run the scenarios, tests, rehearsals and fuzzing with each Debian release's nats-server."""
    run.install()
    run.build("release", "atrest", "atrest-server")
    run.step(sys.executable, "ci/servers/jetstream_versions.py", ATREST)
    with tempfile.TemporaryDirectory() as folder:
        servers, _ = jetstream_versions.fetch_all(pathlib.Path(folder))
        test_with_servers(run, servers.values())
        check_lists_with_less_seen(run, servers.values())
    stan = run.options.against or ROOT / "build/release/bin/atrest-server"
    run.step(ATREST, "run", "--ci", "--no-recording", "--target", "nats-streaming-server",
             "--server", stan.resolve())
    run.step(sys.executable, "ci/servers/rehearsals.py", ATREST, stan.resolve())
    run.step(sys.executable, "ci/servers/jetstream_defects.py", ATREST)


def job_rescued_defects(run: Run) -> None:
    """Try inspect and rescue on what each data-losing defect of the given servers leaves."""
    run.install()
    run.build("release", "atrest")
    run.step(sys.executable, "ci/servers/rescued_defects.py", ATREST,
             *map(os.path.abspath, run.options.servers or [NATS]))


def job_crosscheck(run: Run) -> None:
    """Check the store tools against real servers on generated histories."""
    options = run.options
    single, clusters, stan = options.histories
    run.install()
    run.build("release", "atrest", "atrest-crosscheck")
    REPORTS.mkdir(parents=True, exist_ok=True)
    against = options.against
    of_stan = ["--stan-server", against.resolve(), "--stan", stan] if against else []
    run.step("env", "TMPDIR=" + os.environ.get("TMPDIR", "/dev/shm"),
             "build/release/bin/atrest-crosscheck", "--atrest", ATREST,
             "--server", *map(os.path.abspath, options.servers or [NATS]),
             "--seed", options.first_seed, "--single", single, "--clusters", clusters, *of_stan,
             "--out", REPORTS / "crosscheck", "--json", REPORTS / "crosscheck.json")
