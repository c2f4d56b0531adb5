"""Starts a server as a child process, and reads its state and its ports from its log."""
import contextlib
import os
import pathlib
import random
import re
import signal
import socket
import subprocess
from typing import Any

from support.waiting import LIMIT_S, wait_until

NATS_READY = "Server is ready"
STAN_READY = "Streaming Server is ready"
RESERVED_PORTS_MAX = 64

_port_locks: list[int] = []


class ServerFailed(AssertionError):
    """A server did not start, answer or stop as it should."""


def free_port() -> int:
    """Returns a port above the range from which the system gives ports to clients.

    It takes the lock of harness/drivers/process/reserved_port.cc, so that neither atrest nor
    another test takes the port while its server is down.
    """
    for port in random.sample(range(61001, 65536), 100):
        with contextlib.suppress(OSError), socket.socket(socket.AF_UNIX) as lock, \
                socket.socket() as tried:
            lock.bind(f"\0atrest-port-{port}")
            tried.bind(("127.0.0.1", port))
            _port_locks.append(lock.detach())
            if len(_port_locks) > RESERVED_PORTS_MAX:
                os.close(_port_locks.pop(0))
            return port
    raise ServerFailed("no port is free")


class Process:
    """A running COMMAND whose output replaces the file LOG. HOW is passed to subprocess.Popen.

    As a context manager, it kills the process at the end.
    """

    def __init__(self, log: pathlib.Path, *command: object, patience_s: float = LIMIT_S,
                 **how: Any) -> None:
        self.log_path = log
        self.patience_s = patience_s
        with open(log, "wb") as file:
            self.process = subprocess.Popen(list(map(str, command)), stdin=subprocess.DEVNULL,
                                            stdout=file, stderr=file, **how)

    def __enter__(self) -> "Process":
        return self

    def __exit__(self, *_: object) -> None:
        self.kill()

    def log_text(self) -> str:
        return self.log_path.read_text("utf-8", errors="replace")

    def has_ended(self) -> bool:
        return self.process.poll() is not None

    def wait_for(self, text: str) -> "Process":
        """Waits until the log contains TEXT. If it never does, kills the process and fails."""
        with contextlib.suppress(AssertionError):
            wait_until(lambda: text in self.log_text() or self.has_ended(), "", self.patience_s)
        if text not in self.log_text():
            self.kill()
            raise ServerFailed(f"no '{text}' in:\n{self.log_text()[-10_000:]}")
        return self

    def serving(self, text: str = NATS_READY) -> "Process":
        """Waits for TEXT, and then for an answer on the client port.

        If the server needs a login or TLS, its greeting is that answer.
        """
        address = "127.0.0.1", self.wait_for(text).port
        with socket.create_connection(address, self.patience_s) as peer, \
                peer.makefile("rb") as lines:
            answer = lines.readline()
            if answer and not re.search(rb'"(auth|tls)_required":true', answer):
                peer.sendall(b'CONNECT {"verbose":false}\r\nPING\r\n')
                answer = lines.readline()
        if not answer:
            self.kill()
            raise ServerFailed(f"the server does not answer:\n{self.log_text()[-10_000:]}")
        return self

    def port_of(self, listener: str) -> int:
        """Returns the port in the log line that says "LISTENER on 127.0.0.1:PORT"."""
        return int(re.findall(listener + r" on 127\.0\.0\.1:(\d+)", self.log_text())[0])

    @property
    def port(self) -> int:
        return self.port_of("client connections")

    def send(self, number: signal.Signals) -> None:
        self.process.send_signal(number)

    def end(self, number: signal.Signals = signal.SIGTERM) -> int:
        """Sends the signal unless the process has ended, and returns the exit code."""
        self.send(number)
        return self.process.wait(self.patience_s)

    def kill(self) -> None:
        self.end(signal.SIGKILL)
