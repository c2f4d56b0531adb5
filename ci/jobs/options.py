"""The command line of ci/run.py."""
import argparse
import pathlib
import sys
import time
from collections.abc import Collection
from typing import NoReturn

from jobs import release, sanitizers
from jobs.runner import USAGE


class Parser(argparse.ArgumentParser):
    """Ends with 64 on wrong usage, as atrest does: 2 would read as a verdict of ./ci/demo."""

    def error(self, message: str) -> NoReturn:
        self.print_usage(sys.stderr)
        self.exit(USAGE, f"{self.prog}: {message}\n")


def parse(arguments: list[str], jobs: Collection[str], description: str) -> argparse.Namespace:
    parser = Parser(
        description=description,
        epilog="A job stops at the first command that fails. Jobs are described by --list.")
    parser.add_argument("jobs", nargs="*", metavar="JOB", help=", ".join(jobs))
    parser.add_argument("--list", action="store_true", help="list the jobs and what they do")
    parser.add_argument("--no-install", action="store_true", help="do not install missing packages")
    parser.add_argument("--no-links", action="store_true",
                        help="test: do not link build/release/bin to the quick build, for example "
                             "while an optimised build is running there")
    parser.add_argument("--seconds", type=int, default=60,
                        help="fuzz, stress, campaign: how long to run; corpus: the CPU time that "
                             "the added histories may take (default: 60)")
    parser.add_argument("--server", type=pathlib.Path, metavar="PROGRAM",
                        help="stress: the server to load (default: atrest-server); speed, "
                             "tools-speed, transfer-speed, corpus: the nats-server; "
                             "check, other-server: the nats-server (default: Debian 13's)")
    parser.add_argument("--against", type=pathlib.Path, metavar="PROGRAM",
                        help="speed, tools-speed, crosscheck, jetstream, register: "
                             "nats-streaming-server")
    parser.add_argument("--servers", nargs="+", default=[], metavar="PROGRAM",
                        help="crosscheck, register, rescued-defects: the releases of nats-server "
                             "(default: the installed one; for register, those of Debian); "
                             "corpus: the releases on which a history must also hold")
    parser.add_argument("--histories", type=int, nargs=3, default=[200, 6, 50], metavar="N",
                        help="crosscheck: of single servers, clusters and STAN (default: 200 6 50)")
    parser.add_argument("--first-seed", type=int, default=int(time.time()), metavar="N",
                        help="crosscheck, corpus: the seed of the first history "
                             "(default: a fresh one)")
    parser.add_argument("--scale", type=float, default=1, help="tools-speed: a factor on all sizes")
    parser.add_argument("--seeds", type=int, default=200,
                        help="campaign, corpus: the number of seeds (default: 200)")
    parser.add_argument("--tests", choices=sanitizers.TESTS, default="all",
                        help="asan, tsan: the tests to run (default: all); see CONTRIBUTING.md")
    parser.add_argument("--all", action="store_true",
                        help="test: also run the slower tests, as the job `extended` does")
    parser.add_argument("--since", metavar="REV",
                        help="test, extended: only the tests that changes since REV can affect")
    parser.add_argument("--base", metavar="REV",
                        help="analyze: only the source files that have changed since REV")
    parser.add_argument("--suite", choices=["bookworm", "trixie"], default="trixie",
                        help="clean-root: the Debian release to install (default: trixie)")
    parser.add_argument("--root", type=pathlib.Path, metavar="DIR",
                        help="clean-root: the directory to install Debian in (default: "
                             "build/roots/clean, which is replaced)")
    which = parser.add_mutually_exclusive_group()
    which.add_argument("--gate", action="append", default=[], choices=release.GATES,
                       help="release: run only this gate, even if it has passed; may be repeated")
    which.add_argument("--status", action="store_true", help="release: only print the table")
    options = parser.parse_args(arguments)
    unknown = [name for name in options.jobs if name not in jobs]
    if unknown:
        parser.error(f"no job is called {', '.join(unknown)}; there are {', '.join(jobs)}")
    if not options.jobs and not options.list:
        parser.error("name a job, or --list")
    return options
