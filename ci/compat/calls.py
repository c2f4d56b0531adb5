"""The files calls.txt and long_calls.txt of a release, and how their calls are performed.

A line is "EXIT [NAME=VALUE...] PROGRAM WORDS... [> FILE]", quoted as for a shell, and is run in the
root of the checkout. An indented line continues the session of the line before it: it has the same
temporary folder and the same running server. These placeholders are replaced:

  {tmp}                  the temporary folder of the session
  {here}                 the folder of the release
  {NAME.tar.xz}          the folder NAME, unpacked from that archive of the release
  {json}, {lines}        a file for JSON, or for JSON lines, whose contents are promised
  {server}               the program atrest-server
  {nats-server}          the installed nats-server; without one the session is skipped
  {nats-server-VERSION}  the same, and the session is also skipped if it has another version
  {url}                  the URL of the server that `serve` has started
  {refused}              a URL on this machine that refuses connections

PROGRAM is atrest, atrest-server, atrest-load, bash (for the script of a saved failure), or one of
these commands. The result of each command but `serve` is promised.

  serve PROGRAM DIR [SETTINGS]  starts a nats-server on the store DIR, with these JetStream settings
  streams                       the streams and messages of that server
  positions                     the positions of its consumers
  deliveries                    what each of its consumers delivers
  read PATH                     the contents of a file or folder
  uploads DIR [STREAM...]       the number of entries in the journal of `restore` in DIR, after
                                adding these streams as release 0.3 does for an unfinished upload
  options PROGRAM               the verbs and options that a program accepts
"""
import contextlib
import hashlib
import json
import os
import pathlib
import re
import shlex
import socket
import subprocess
import tarfile
import tempfile
import unittest
from typing import Any, Generator, NamedTuple

import nats_server
import promises
from promises import ROOT, TIMEOUT_S

FILES = ("calls.txt", "long_calls.txt")
UNRECORDED = "?"
PLACEHOLDER = re.compile(r"{([\w.-]+)}")
COMMANDS = ("serve", "streams", "positions", "deliveries", "read", "uploads", "options")
STORE_VERBS = ("inspect", "audit", "export", "rescue", "reseal", "rehearse", "backup", "restore")


class Programs(NamedTuple):
    """The programs whose promises are recorded or checked."""
    atrest: str
    server: str
    load: str

    def path(self, name: str) -> str:
        return {"atrest": self.atrest, "atrest-server": self.server, "atrest-load": self.load,
                "bash": "bash"}[name]


class Call(NamedTuple):
    """One line of a file of calls."""
    line: int  # counted from 0
    exit: str  # or UNRECORDED
    words: str
    key: str  # in documents.json.xz: the words of the session up to this call, one call a line


class Done(NamedTuple):
    """The result of a call."""
    exit: int
    output: str
    document: Any  # None if the call wrote none


def sessions_in(path: pathlib.Path) -> list[list[Call]]:
    """The sessions of a file of calls, which need not exist."""
    sessions: list[list[Call]] = []
    for number, line in enumerate(path.read_text("utf-8").splitlines() if path.exists() else []):
        if not line or line.startswith("#"):
            continue
        if not line.startswith(" "):
            sessions.append([])
        code, _, words = line.lstrip().partition(" ")
        key = "\n".join([*(call.words for call in sessions[-1]), words])
        sessions[-1].append(Call(number, code, words, key))
    return sessions


def promised(call: Call, document: Any) -> Any:
    """The part of the document of a call that later releases must keep."""
    if call.words.split()[0] in COMMANDS or re.search(
            rf"\batrest ({'|'.join(STORE_VERBS)}) ", call.words):
        return promises.values(document)
    if "--suite-version" in call.words:
        return promises.shape_with_results(document)
    return promises.shape(document)


def perform(calls: list[Call], programs: Programs,
            here: pathlib.Path) -> Generator[Done, None, None]:
    """Runs the calls of a session in turn. Raises unittest.SkipTest if a nats-server is missing."""
    with tempfile.TemporaryDirectory(prefix="atrest.") as folder, contextlib.ExitStack() as stack:
        session = Session(programs, here, pathlib.Path(folder), stack)
        for call in calls:
            yield session.call(call.words)


class Session:
    """The state that the calls of a session share. STACK releases it."""

    def __init__(self, programs: Programs, here: pathlib.Path, folder: pathlib.Path,
                 stack: contextlib.ExitStack) -> None:
        self.programs, self.here, self.folder, self.stack = programs, here, folder, stack
        self.documents = {"json": folder / "written.json", "lines": folder / "written.jsonl"}
        self.places = {"tmp": folder, "here": here.relative_to(ROOT), "server": programs.server,
                       **self.documents}
        self.server: nats_server.Server | None = None

    def call(self, words: str) -> Done:
        parts = [PLACEHOLDER.sub(lambda found: self.place(found[1]), part)
                 for part in shlex.split(words)]
        if parts[0] in COMMANDS:
            return Done(0, "", self.command(*parts))
        # The user's logins and contexts must not decide which server a call connects to.
        environment = {name: value for name, value in os.environ.items()
                       if not name.startswith("NATS_")} | {"XDG_CONFIG_HOME": str(self.folder)}
        while "=" in parts[0]:
            name, _, value = parts.pop(0).partition("=")
            environment[name] = value
        for path in self.documents.values():
            path.unlink(missing_ok=True)
        program, *arguments = parts[:-2] if parts[-2:-1] == [">"] else parts
        done = subprocess.run([self.programs.path(program), *arguments], cwd=ROOT, env=environment,
                              check=False, capture_output=True, text=True, timeout=TIMEOUT_S)
        if parts[-2:-1] == [">"]:
            pathlib.Path(parts[-1]).write_text(done.stdout, encoding="utf-8")
        written = (contents(path) for path in self.documents.values() if path.exists())
        return Done(done.returncode, done.stdout + done.stderr, next(written, None))

    def place(self, name: str) -> str:
        """The text that replaces the placeholder {NAME}."""
        if name.endswith(".tar.xz"):
            return str(unpacked(self.here / name, self.folder))
        if name.startswith("nats-server"):
            program = nats_server.installed(name.removeprefix("nats-server").removeprefix("-"))
            if not program:
                raise unittest.SkipTest(f"{name} is not installed")
            return program
        if name == "refused":
            # A bound socket that does not listen keeps its port from other processes.
            bound = self.stack.enter_context(socket.socket())
            bound.bind(("127.0.0.1", 0))
            return f"nats://127.0.0.1:{bound.getsockname()[1]}"
        return str(self.places[name])

    def command(self, name: str, *arguments: str) -> Any:
        if name == "read":
            return contents(pathlib.Path(*arguments))
        if name == "uploads":
            return self.uploads(pathlib.Path(arguments[0]), arguments[1:])
        if name == "options":
            return options_of(self.programs.path(*arguments))
        if name == "serve":
            if self.server:
                self.server.stop()
            self.server = nats_server.Server(self.folder, *arguments)
            self.stack.callback(self.server.stop)
            self.places["url"] = f"nats://127.0.0.1:{self.server.port}"
            return None
        return getattr(self.server, name)()

    def uploads(self, journal: pathlib.Path, streams: tuple[str, ...]) -> dict[str, int]:
        journal.mkdir(parents=True, exist_ok=True)
        login = "\n\n\n\n@" + str(self.places["url"]).removeprefix("nats://") + "\n"
        for stream in streams:
            (journal / f"restore-{hashlib.sha256((login + stream).encode()).hexdigest()}").touch()
        return {"unfinished": len(list(journal.iterdir()))}


def unpacked(archive: pathlib.Path, to: pathlib.Path) -> pathlib.Path:
    """The folder NAME of the archive NAME.tar.xz, which is unpacked once."""
    folder = to / archive.name.removesuffix(".tar.xz")
    if not folder.exists():
        with tarfile.open(archive) as packed:
            # Not every Python 3.11 knows filters; 3.12 warns where none is given.
            safe: dict = {"filter": "data"} if hasattr(tarfile, "data_filter") else {}
            packed.extractall(to, **safe)
    return folder


def contents(path: pathlib.Path) -> Any:
    """A folder by its entries, JSON parsed, HTML and XML by their root tag, Markdown by whether
    it has text, metrics by their samples, all else by SHA-256. The result is None for a path that
    does not exist, and the text for JSON that is not valid."""
    if not path.exists():
        return None
    if path.is_dir():
        return {entry.name: contents(entry) for entry in sorted(path.iterdir())}
    if path.suffix == ".prom":
        return samples_in(path.read_text(encoding="utf-8"))
    if path.suffix not in (".json", ".jsonl", ".html", ".xml", ".md"):
        return hashlib.sha256(path.read_bytes()).hexdigest()
    text = path.read_text(encoding="utf-8")
    if path.suffix == ".md":
        return {"has_text": bool(text.strip())}
    if path.suffix in (".html", ".xml"):
        return re.findall(r"<(\w+)", text)[:1]
    try:
        if path.suffix == ".json":
            return json.loads(text)
        return [json.loads(line) for line in text.split("\n") if line]
    except json.JSONDecodeError:
        return text


def samples_in(metrics: str) -> dict[str, str]:
    """The value of each sample in the text format of Prometheus. That of a timestamp is empty."""
    samples = (line.rpartition(" ") for line in metrics.splitlines() if not line.startswith("#"))
    return {name: "" if "_timestamp_" in name else value for name, _, value in samples}


def options_of(program: str) -> dict[str, dict[str, bool]]:
    """For the program itself ("") and each verb: whether each option takes a value."""
    table = json.loads(subprocess.run([program, "--options-json"], check=True, capture_output=True,
                                      timeout=TIMEOUT_S).stdout)
    return {verb["name"]: {name: option["takes"] > 0 for option in verb["options"]
                           for name in option["names"] if name.startswith("-")}
            for verb in (table | {"name": ""}, *table["verbs"])}
