"""The adapter kit, which connects a message store to atrest with four methods.

    import atrest_adapter

    class MyStore(atrest_adapter.Store):
        def open(self, directory, settings): ...
        def append(self, channel, payload): ...
        def scan(self, channel): ...
        def close(self): ...

    atrest_adapter.serve(MyStore)

The kit speaks the adapter protocol, interprets the settings and read positions, keeps one store for
each node, and supervises server processes. docs/reference/adapter-kit.md describes it.

This file needs only Python 3.9 and its standard library. atrest adds its folder to the PYTHONPATH
of every adapter, and you may also copy it beside yours.

The kit never prints a key, a command line or an environment. It forwards the store's own messages
unchanged, so that atrest can search them for secrets.
"""
from __future__ import annotations

import base64
import contextlib
import io
import json
import os
import re
import select
import signal
import sys
import time
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence

# Every store gets these settings. It must list the others in Store.options.
BASIC_SETTINGS = frozenset(
    ["store", "encrypt", "cipher", "key_variable", "key_option", "previous_key"])
# Scenarios name these ciphers whether or not a store has them.
SCENARIO_CIPHERS = ("AES", "CHACHA", "CHACHAPOLY")
LEVEL_WORDS = {"FTL": "ftl|fatal|panic", "ERR": "err|error", "WRN": "wrn|warn|warning"}
POLL_S = 0.02
KILL_S = 60  # A killed process can take long only if it waits for a disk.
READ_BYTES = 1 << 16
# A server's output is read in pieces of this many reads, so that it cannot delay a response.
READS_MAX = 64
PR_SET_PDEATHSIG = 1


class Refused(Exception):
    """The store refuses a request. This can be correct, as it is for a wrong key."""


class Unimplemented(Exception):
    """`open` cannot apply these settings, so atrest skips the scenario."""


class ServerHung(Exception):
    """A server neither became ready nor exited. That is no refusal, so it ends the adapter."""


class Settings:
    """The settings of one start. Its text form shows no key.

    key           The key as bytes of any length, or None if encryption is off.
    previous_key  The key that the store had before, if this start is a key rotation.
    cipher        One of Store.ciphers, by default the first. It is "" if there is none.
    options       The given settings of those that Store.options lists, by name.
    in_memory     Whether the messages belong in memory. This needs the capability "memory".
    node, nodes   The name of this node and those of all nodes, or "" and [] for a single store.
    seed          A seed for stores that want repeatable runs.
    """

    def __init__(self, request: dict, ciphers: Sequence[str]) -> None:
        given = request["settings"]
        secret = base64.b64decode(given.get("key_variable") or given.get("key_option") or "")
        is_encrypted = bool(given.get("encrypt")) or "key_option" in given
        self.key: bytes | None = secret if is_encrypted else None
        self.is_key_unused = bool(secret) and not is_encrypted
        self.previous_key: bytes | None = None
        self.cipher = ""
        if is_encrypted:
            self.previous_key = base64.b64decode(given.get("previous_key", "")) or None
            asked: str = given.get("cipher") or next(iter(ciphers), "")
            self.cipher = {name.upper(): name for name in ciphers}.get(asked.upper(), asked)
        self.options = {name: given[name] for name in given.keys() - BASIC_SETTINGS}
        self.in_memory: bool = given["store"] == "memory"
        self.node: str = request.get("node", "")
        self.nodes: list[str] = request.get("nodes", [])
        self.seed: int = request.get("seed", 0)

    def __repr__(self) -> str:
        return (f"Settings(encrypted={self.key is not None}, cipher={self.cipher!r}, "
                f"options={sorted(self.options)}, node={self.node!r})")


class Store:
    """The base class of your store. The kit makes a new object for each start of each node.

    To refuse a request, raise Refused, an OSError or one of `errors`. Any other exception is taken
    for a bug and ends the adapter, so that it cannot pass for the refusal of a wrong key.
    """

    name = ""  # Reports show the name, by default that of the class, and the version.
    version = "1"
    # The kit also supports "memory", "interrupt", "key_rotation", "always_encrypts" and "nodes".
    capabilities: Sequence[str] = ("file", "kill")
    ciphers: Sequence[str] = ()  # The store's own names for its ciphers, with the default first.
    options: Collection[str] = ()  # Further settings that it applies, such as "max_messages".
    errors: tuple[type[Exception], ...] = ()  # The exceptions by which it refuses.
    runs_alone = False  # Set it if two instances would share a port or a file.

    # The kit sets these before it calls `check` and `open`.
    adapter: Adapter
    settings: Settings
    servers: list[Server]
    memory_files: list[int]

    def open(self, directory: str, settings: Settings) -> None:
        """Opens the store. The directory exists, and may hold the files of an earlier start."""
        raise NotImplementedError

    def append(self, channel: str, payload: bytes) -> None:
        """Stores one message. Returning from this method acknowledges it."""
        raise NotImplementedError

    def scan(self, channel: str) -> Iterable[tuple[int, bytes]]:
        """Gives the sequence and payload of each message, in order. Each channel counts from 1.

        If a generator raises an error, its earlier messages are delivered and the error is logged.
        """
        raise NotImplementedError

    def close(self) -> None:
        """Releases the directory. The kit then stops the servers that still run."""

    def check(self, settings: Settings) -> None:
        """Rejects an empty key or an unknown cipher. Override it to leave that to your store."""
        if settings.cipher and settings.cipher not in self.ciphers:
            if settings.cipher.upper() in SCENARIO_CIPHERS:
                raise Unimplemented(f"the store has no cipher {settings.cipher}")
            raise Refused("unknown cipher")
        if settings.key == b"":
            raise Refused("encryption needs a key")
        if settings.is_key_unused:
            self.report("WRN", "a key is set, but encryption is off")

    # A store with the capability "nodes" replicates its messages itself. If it also elects its
    # leader, it overrides the next three methods.

    def leads(self) -> bool:
        """Whether this node is the leader. By default one node leads while a majority runs."""
        running = self.adapter.running
        if 2 * len(running) <= len(self.settings.nodes):
            return False
        preferred = self.adapter.preferred
        return self.settings.node == (preferred if preferred in running else min(running))

    def is_current(self) -> bool:
        """Whether this node has all that the leader has."""
        return True

    def elect(self) -> None:
        """Makes this node the leader. If it raises Unimplemented, atrest restarts the leader."""
        self.adapter.preferred = self.settings.node

    def kill(self) -> None:
        """Drops this node without flushing anything. The kit has already killed its servers."""

    # The remaining methods are for the store to call.

    def peers(self) -> list:
        """The stores of the other running nodes."""
        return [store for _, store in sorted(self.adapter.running.items()) if store is not self]

    def report(self, level: str, text: str) -> None:
        """Logs a line at the level TRC, DBG, INF, WRN, ERR or FTL."""
        self.adapter.log.append({"level": level, "text": text})

    def declare_key(self, key: bytes) -> None:
        """Names a key that the store derives or generates, so that atrest searches for it."""
        self.adapter.derived_keys.append(base64.b64encode(key).decode())

    def declare_cipher(self, name: str) -> None:
        """Names the cipher that the store says it writes with. Do not repeat the setting here."""
        self.adapter.cipher_in_use = name

    def memory_file(self, content: bytes) -> str:
        """The path of a file that is on no disk, for a server that reads its key from a file."""
        self.memory_files.append(descriptor := os.memfd_create("atrest"))
        with open(descriptor, "wb", closefd=False) as file:
            file.write(content)
        return f"/proc/{os.getpid()}/fd/{descriptor}"

    def launch(self, command: Sequence[str], ready: str | Callable[[], object], *,
               environment: Mapping[str, str] | None = None, timeout_s: float = 60,
               stop_signal: int = signal.SIGTERM) -> Server:
        """Starts a server in the foreground, and waits until it is ready.

        `ready` is a regular expression for a line of its output, or a function that is called until
        it returns a true value and raises none of the store's errors. `environment` is added to
        the adapter's own. If the server exits first, the start is refused. `timeout_s` bounds this
        wait, and the wait after `stop_signal`.
        """
        server = Server(command, environment or {}, timeout_s, stop_signal)
        self.servers.append(server)
        deadline = time.monotonic() + timeout_s
        while True:
            code = server.process.poll()
            lines = self._forward(server)
            if code is not None:
                server.is_end_known = True
                errors = [line for line in server.last_lines if self.level_of(line) != "INF"]
                raise Refused(": ".join([describe_end(code), *(errors or server.last_lines)[-1:]]))
            with contextlib.suppress(*refusals_of(self)):
                if ready() if callable(ready) else any(re.search(ready, line) for line in lines):
                    return server
            if time.monotonic() > deadline:
                raise ServerHung(f"the server was not ready within {timeout_s} s")
            time.sleep(POLL_S)

    def level_of(self, line: str) -> str:
        """The level of a line of a server's output. From WRN on, it counts as a report."""
        for level, words in LEVEL_WORDS.items():
            if re.search(rf"\b({words})\b", line, re.IGNORECASE):
                return level
        return "INF"

    def _forward(self, server: Server) -> list[str]:
        lines = server.take_lines()
        for line in lines:
            self.report(self.level_of(line), line)
        return lines


def refusals_of(store: Store) -> tuple[type[Exception], ...]:
    return (Refused, OSError, *store.errors)


def describe_error(error: Exception) -> str:
    return str(error) or type(error).__name__


def describe_end(code: int) -> str:
    return f"the server exited with {code}" if code >= 0 else f"the server died of signal {-code}"


def process_state(pid: int) -> tuple[int, str] | None:
    """The parent and the start time of a process, or None if it has ended."""
    try:
        with open(f"/proc/{pid}/stat", "rb") as file:
            fields = file.read().rpartition(b")")[2].decode().split()
    except OSError:
        return None
    return (int(fields[1]), fields[19]) if fields and fields[0] != "Z" else None


def descendants_of(root: int) -> dict[int, str]:
    """The start time of each descendant, which tells it from a later process with the same id."""
    states = {int(name): process_state(int(name)) for name in os.listdir("/proc") if name.isdigit()}
    found: dict[int, str] = {}
    parents = {root}
    while parents:
        children = {pid: state[1] for pid, state in states.items()
                    if state and state[0] in parents and pid not in found}
        found.update(children)
        parents = set(children)
    return found


class Server:
    """A supervised process, as Store.launch returns it. `process` is its subprocess.Popen.

    It stays in the adapter's process group, so atrest's kill reaches it, and atrest records its
    writes. The kernel kills it if the adapter dies.
    """

    LAST_LINES_MAX = 20

    def __init__(self, command: Sequence[str], environment: Mapping[str, str], timeout_s: float,
                 stop_signal: int) -> None:
        # These modules are slow to load, and most adapters start no server.
        import ctypes
        import subprocess
        import threading
        prctl = ctypes.CDLL(None).prctl
        try:
            self.process = subprocess.Popen(
                command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                env={**os.environ, **environment},
                preexec_fn=lambda: prctl(PR_SET_PDEATHSIG, int(signal.SIGKILL)))
        except OSError as error:
            # This is a mistake in the set-up, which must not look like the store's refusal.
            raise SystemExit(f"cannot run {command[0]}: {error.strerror}") from None
        assert self.process.stdout is not None
        self.timeout_s = timeout_s
        self.stop_signal = stop_signal
        self.is_end_known = False
        self.last_lines: list[str] = []
        self._pipe = self.process.stdout.fileno()
        self._output = b""
        self._is_at_end = False
        self._lock = threading.Lock()
        os.set_blocking(self._pipe, False)
        # The thread keeps the server from blocking on a full pipe while the store waits for it.
        threading.Thread(target=self._follow, args=[self.process.stdout], daemon=True).start()

    def _follow(self, pipe: io.IOBase) -> None:
        poller = select.poll()
        poller.register(self._pipe, select.POLLIN)
        while not self._is_at_end:
            poller.poll()
            self._read_output()
        with self._lock:
            pipe.close()

    def _read_output(self) -> None:
        with self._lock, contextlib.suppress(BlockingIOError):
            for _ in range(READS_MAX):
                if self._is_at_end:
                    return
                data = os.read(self._pipe, READ_BYTES)
                self._output += data
                self._is_at_end = not data

    def take_lines(self) -> list[str]:
        """The lines that the server has written since the last call."""
        self._read_output()
        with self._lock:
            *complete, self._output = self._output.split(b"\n")
            if self._is_at_end and self._output:
                complete, self._output = [*complete, self._output], b""
        lines = [decode_line(line) for line in complete]
        self.last_lines = (self.last_lines + lines)[-self.LAST_LINES_MAX:]
        return lines

    def stop(self) -> bool:
        """Asks the server to end, and then kills what is left. Returns whether it ended in time."""
        return self._end(self.stop_signal)

    def kill(self) -> None:
        """Kills the server and its descendants."""
        self._end(signal.SIGKILL)

    def _end(self, first_signal: int) -> bool:
        self.is_end_known = True
        if self.process.poll() is not None:
            return True
        from subprocess import TimeoutExpired
        others = descendants_of(self.process.pid)
        self.process.send_signal(first_signal)
        with contextlib.suppress(TimeoutExpired):
            self.process.wait(self.timeout_s)
        has_ended = self.process.poll() is not None
        self.process.kill()
        deadline = time.monotonic() + KILL_S
        while self.process.poll() is None or others:
            if time.monotonic() > deadline:
                raise ServerHung(f"the server still runs {KILL_S} s after SIGKILL")
            others = {pid: began for pid, began in others.items()
                      if (state := process_state(pid)) and state[1] == began}
            for pid in others:
                with contextlib.suppress(ProcessLookupError):
                    os.kill(pid, signal.SIGKILL)
            time.sleep(POLL_S)
        return has_ended


def decode_line(line: bytes) -> str:
    """A line that is not UTF-8 is read as Latin-1, in which atrest also finds a binary key."""
    try:
        return line.decode()
    except UnicodeDecodeError:
        return line.decode("latin-1")


class Adapter:
    """Answers each request by the method of the same name.

    To answer further requests, derive a class that has their methods and lists them in `requests`.
    """

    requests: Collection[str] = (
        "hello", "start", "publish", "read", "wait", "stop", "kill", "status", "elect")

    def __init__(self, make_store: Callable[[], Store]) -> None:
        self.make_store = make_store
        self.model = make_store()  # It is never opened, and only describes the store.
        self.running: dict[str, Store] = {}  # By node. A single store is the node "".
        self.preferred = ""  # The node that was elected last.
        self.log: list[dict] = []
        self.derived_keys: list[str] = []
        self.cipher_in_use = ""

    def hello(self, request: dict) -> dict:
        model = self.model
        response = {"protocol": 1, "name": model.name or type(model).__name__,
                    "version": model.version, "capabilities": list(model.capabilities),
                    "runs_alone": model.runs_alone}
        return {**response, "ciphers": list(model.ciphers)} if model.ciphers else response

    def start(self, request: dict) -> dict:
        store = self.make_store()
        settings = Settings(request, store.ciphers)
        if unknown := sorted(settings.options.keys() - set(store.options)):
            raise Unimplemented("the store has no setting " + ", ".join(unknown))
        store.adapter, store.settings = self, settings
        store.servers, store.memory_files = [], []
        store.check(settings)
        os.makedirs(request["directory"], exist_ok=True)
        try:
            store.open(request["directory"], settings)
        except BaseException as error:
            is_orderly = isinstance(error, (Unimplemented, *refusals_of(store)))
            self._release(store, is_killed=not is_orderly)
            raise
        self.running[settings.node] = store
        return {}

    def publish(self, request: dict) -> dict:
        acked = 0
        try:
            store = self._serving_store()
            for payload in request["payloads"]:
                store.append(request["channel"], base64.b64decode(payload))
                acked += 1
        except refusals_of(self.model) as error:
            if acked < len(request["payloads"]):
                return {"acked": acked, "error": describe_error(error)}
        return {"acked": acked}

    def read(self, request: dict) -> dict:
        store = self._serving_store()
        position, limit = request["from"], request.get("max")
        first = request["sequence"] if position == "sequence" else 0
        found: list[tuple[int, bytes]] = []
        try:
            is_empty = position == "new" or limit == 0
            for sequence, payload in () if is_empty else store.scan(request["channel"]):
                if position == "last":
                    found = [(sequence, payload)]
                elif sequence >= first:
                    found.append((sequence, payload))
                    if len(found) == limit:
                        break
        except refusals_of(store) as error:
            store.report("ERR", f"cannot read a message: {describe_error(error)}")
            if position == "last":
                found = []  # The last one that could be read is not the channel's last.
        return {"messages": [{"sequence": sequence, "subject": request["channel"],
                              "payload": base64.b64encode(payload).decode()}
                             for sequence, payload in found]}

    def wait(self, request: dict) -> dict:
        time.sleep(request["ms"] / 1000)
        return {}

    def stop(self, request: dict) -> dict:
        store = self.running.pop(request.get("node", ""))
        try:
            store.close()
        except refusals_of(store) as error:  # The protocol lets no store refuse to stop.
            store.report("ERR", f"cannot close the store: {describe_error(error)}")
        finally:
            self._release(store)
        return {}

    def kill(self, request: dict) -> dict:
        store = self.running.pop(request["node"])
        self._release(store, is_killed=True)
        store.kill()
        return {}

    def status(self, request: dict) -> dict:
        leader = self._leader()
        if leader is None:
            return {"current": []}
        return {"leader": leader.settings.node,
                "current": [node for node, store in sorted(self.running.items())
                            if self._holds(store.is_current)]}

    def elect(self, request: dict) -> dict:
        try:
            self.running[request["node"]].elect()
        except refusals_of(self.model) as error:
            raise Unimplemented(describe_error(error)) from None
        return {}

    def _holds(self, condition: Callable[[], bool]) -> bool:
        """A node that cannot answer neither leads nor is current."""
        try:
            return condition()
        except refusals_of(self.model):
            return False

    def _leader(self) -> Store | None:
        return next((store for _, store in sorted(self.running.items())
                     if self._holds(store.leads)), None)

    def _serving_store(self) -> Store:
        store = self.running[""] if "" in self.running else self._leader()
        if store is None:
            raise Refused("no node leads")
        return store

    def _forward_output(self, store: Store) -> None:
        for server in store.servers:
            code = server.process.poll()
            store._forward(server)
            if code is not None and not server.is_end_known:
                server.is_end_known = True
                store.report("FTL" if code else "INF", describe_end(code))

    def _release(self, store: Store, is_killed: bool = False) -> None:
        self._forward_output(store)
        for server in reversed(store.servers):
            if is_killed:
                server.kill()
            elif not server.stop():
                store.report("WRN", f"the server did not stop within {server.timeout_s} s")
        self._forward_output(store)
        while store.memory_files:
            os.close(store.memory_files.pop())

    def answer(self, request: dict) -> dict:
        """The complete response to one request."""
        try:
            if request["do"] not in self.requests:
                raise Unimplemented("no such request")
            response = getattr(self, request["do"])(request)
        except Unimplemented as reason:
            response = {"unimplemented": describe_error(reason)}
        except refusals_of(self.model) as error:
            response = {"error": describe_error(error)}
        for store in self.running.values():
            self._forward_output(store)
        if self.log:
            response, self.log = {**response, "log": self.log}, []
        if self.derived_keys:
            response, self.derived_keys = {**response, "derived_keys": self.derived_keys}, []
        if self.cipher_in_use:
            response, self.cipher_in_use = {**response, "cipher_in_use": self.cipher_in_use}, ""
        return {"id": request["id"], **response}

    def run(self) -> None:
        """Answers requests until standard input ends. `print` goes to standard error meanwhile."""
        responses = sys.stdout
        try:
            with contextlib.redirect_stdout(sys.stderr):
                for line in sys.stdin:
                    responses.write(json.dumps(self.answer(json.loads(line))) + "\n")
                    responses.flush()
        finally:
            for store in self.running.values():
                self._release(store, is_killed=True)
            # No response will carry these lines, and they may explain why the adapter ends.
            for entry in self.log:
                print(entry["text"], file=sys.stderr)


def serve(make_store: Callable[[], Store]) -> None:
    """Runs an adapter for a subclass of Store, or for a function that makes such objects."""
    Adapter(make_store).run()
