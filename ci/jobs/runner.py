"""What all jobs use: running a command, building a preset and running its tests."""
import argparse
import contextlib
import pathlib
import re
import shlex
import signal
import subprocess
import time
from collections.abc import Callable, Container, Iterator

from jobs.machine import compilers, cores

ROOT = pathlib.Path(__file__).resolve().parents[2]
REPORTS = ROOT / "build" / "reports"
ATREST = "build/release/bin/atrest"
NATS = pathlib.Path("/usr/sbin/nats-server")
USAGE = 64
CTEST_CLOSING = re.compile(r"\d+% tests passed(, \d+ tests failed)? out of \d+")
# Options of ctest.
LONG = ("-L", "^long$")
NOT_LONG = ("-LE", "^long$")

Watch = Callable[[str], None]


class Failed(Exception):
    """A command failed, or a job could not begin (then `code` is 1)."""

    def __init__(self, what: str, code: int = 1) -> None:
        super().__init__(what)
        self.code = code


def say(text: str = "") -> None:
    print(text, flush=True)


def interrupt_on_signals() -> None:
    """Lets SIGTERM and SIGHUP end what a job has started, as Ctrl-C does. nohup still works."""
    for number in (signal.SIGTERM, signal.SIGHUP):
        if signal.getsignal(number) != signal.SIG_IGN:
            signal.signal(number, signal.default_int_handler)


def execute(command: list[str], watch: Watch | None) -> int:
    if watch is None:
        return subprocess.run(command, cwd=ROOT, check=False).returncode
    with subprocess.Popen(command, cwd=ROOT, stdout=subprocess.PIPE, text=True,
                          errors="replace") as process:
        for line in process.stdout or ():
            print(line, end="", flush=True)
            watch(line)
    return process.returncode


class Run:
    """One run of one job: its steps, how long each took, and the totals that ctest printed."""

    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        self.steps: list[tuple[float, str]] = []
        self.closings: list[tuple[str, str]] = []
        self.last_lines: list[str] = []
        self.shows_times = True
        self.began = time.monotonic()

    def step(self, *command: object, watch: Watch | None = None, ok: Container[int] = (0,)) -> int:
        """Runs a command in the root of the checkout, and calls `watch` with each line of output.

        Returns the exit code if it is in `ok`, and raises Failed otherwise.
        """
        words = [str(part) for part in command]
        text = shlex.join(words)
        say(f"\n$ {text}")
        began = time.monotonic()
        try:
            code = execute(words, watch)
        except OSError as error:
            raise Failed(f"{text} ({error.strerror})", 127) from error
        seconds = time.monotonic() - began
        if self.shows_times:
            say(f"[{seconds:.1f} s]")
        self.steps.append((seconds, text))
        if code not in ok:
            raise Failed(f"{text} (exit {code}, after {seconds:.1f} s)", code if code > 0 else 1)
        return code

    @contextlib.contextmanager
    def behind(self, niceness: int, *command: str) -> Iterator[Callable[[], bool]]:
        """Runs a command silently and at a low priority, at most until the block ends.

        The function that it yields waits for the command, and returns whether it has succeeded.
        """
        text = shlex.join(command)
        say(f"\n$ {text} &")

        def has_succeeded() -> bool:
            began = time.monotonic()
            say(f"\nWaiting for {text}")
            code = process.wait()
            self.steps.append((time.monotonic() - began, f"waiting for {text}"))
            return code == 0
        # `timeout` passes a signal on to all processes of the command.
        with subprocess.Popen(["timeout", "2h", "nice", "-n", str(niceness), *command], cwd=ROOT,
                              stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                              stderr=subprocess.DEVNULL) as process:
            try:
                yield has_succeeded
            finally:
                process.terminate()

    def install(self, *groups: str, base: str = "build") -> None:
        if not self.options.no_install:
            self.step(ROOT / "ci/install.sh", "--or-name", base, *groups)

    def build(self, preset: str, *targets: str) -> None:
        self.step("cmake", "--preset", preset, "--log-level=WARNING")
        of = ["--target", *targets] if targets else []
        self.step("cmake", "--build", "--preset", preset, "-j", compilers(), *of)

    def test(self, preset: str, *selection: str, server: pathlib.Path | None = None) -> None:
        """Runs the tests that the ctest options `selection` choose.

        `server` is a program named nats-server, which the tests use instead of the installed one.
        """
        using = f", with {server.relative_to(ROOT)}" if server else ""
        path = ["cmake", "-E", "env", "--modify", f"PATH=path_list_prepend:{server.parent}"] \
            if server else []
        # Tests of servers and adapters wait more than they compute.
        self.ctest(f"tests of the preset {preset}{using}", *path, "ctest", "--preset", preset, "-j",
                   cores() + 2, *selection)

    def ctest(self, title: str, *command: object) -> None:
        """Runs a call of ctest, and keeps its totals for the summary."""
        def watch(line: str) -> None:
            closing = (f"{title}:", line.strip())
            if CTEST_CLOSING.match(line) and closing not in self.closings:
                self.closings.append(closing)
        self.step(*command, watch=watch)

    def summary(self, name: str, outcome: str) -> None:
        if self.shows_times:
            say(f"\n== {name}: {outcome} after {time.monotonic() - self.began:.1f} s")
            for seconds, text in self.steps:
                say(f"{seconds:8.1f} s  {text}")
        for what, closing in self.closings:
            say(f"{what}\n{closing}")
        for line in self.last_lines:
            say(line)
