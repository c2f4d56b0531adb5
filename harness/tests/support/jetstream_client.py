"""nats-server with JetStream, and as much of a client as its requests need, for tests."""
import functools
import json
import os
import pathlib
import shutil
import signal
import subprocess
import unittest
from typing import Any

from support import ROOT, raw_stan
from support.launcher import Process, free_port
from support.waiting import LIMIT_S, wait_until

# Debian's is among the packages that ci/install.sh installs, and not in every user's PATH.
SERVER = shutil.which("nats-server", path=os.environ.get("PATH", "") + ":/usr/sbin")


@functools.cache
def server_version() -> str:
    """The version of SERVER, such as "2.10.27"; the test is skipped without a server."""
    if not SERVER:
        raise unittest.SkipTest("there is no nats-server")
    said = subprocess.run([SERVER, "-v"], stdout=subprocess.PIPE, text=True, check=True).stdout
    return said.split(" v")[-1].strip()


def server_series() -> tuple[int, ...]:
    """The first two numbers of that version, such as (2, 10)."""
    return tuple(map(int, server_version().split(".")[:2]))


def golden_stores() -> pathlib.Path:
    """The folder with those that SERVER's version wrote; the test is skipped without one."""
    folder = ROOT / "fixtures/jetstream" / server_version()
    if not folder.exists():
        raise unittest.SkipTest(f"there are no golden stores of nats-server {server_version()}")
    return folder


class Server:
    """One that keeps its port and store when it is started again."""

    def __init__(self, folder: pathlib.Path, more: str = "", jetstream: str = "") -> None:
        self.port = free_port()
        self.log = folder / "server.log"
        self.configuration = folder / "server.conf"
        store = f'jetstream {{ store_dir: "{folder / "target"}", {jetstream} }}'
        self.configuration.write_text(
            f'listen: "127.0.0.1:{self.port}"\n{"" if jetstream == "off" else store}\n{more}\n')
        self.start()

    def start(self) -> None:
        self.running = Process(self.log, SERVER, "-c", self.configuration).serving()

    def stop(self, how: signal.Signals = signal.SIGINT) -> None:
        self.running.end(how)


class Client(raw_stan.Nats):
    """A connection that is subscribed to "answer". LOGIN has further members of its CONNECT."""

    def __init__(self, port: int, **login: object) -> None:
        super().__init__(port, json.dumps({"verbose": False, "headers": True, **login}), LIMIT_S)
        self.answers = self.subscribe("answer")

    def next(self, sid: str = "") -> raw_stan.Message:
        return super().next(sid or self.answers)

    def ask(self, what: str, **request: Any) -> Any:
        answer = self.ask_once(what, request)
        # After the last stream is deleted, the server removes the account's folder in the
        # background. That can fail the creation of the next stream.
        if "error creating store" in answer.get("error", {}).get("description", ""):
            return self.ask_once(what, request)
        return answer

    def ask_once(self, what: str, request: dict[str, Any]) -> Any:
        self.publish("$JS.API." + what, json.dumps(request).encode() if request else b"", "answer")
        return json.loads(self.next().payload)

    def pull(self, stream: str, consumer: str, most: int) -> list[tuple[int, int, bytes]]:
        """Sequence, times delivered and payload of what there is; each is acknowledged."""
        self.publish(f"$JS.API.CONSUMER.MSG.NEXT.{stream}.{consumer}",
                     json.dumps({"batch": most, "no_wait": True}).encode(), "answer")
        pulled: list[tuple[int, int, bytes]] = []
        while len(pulled) < most:
            message = self.next()
            if not message.reply.startswith("$JS.ACK"):
                break
            # $JS.ACK.STREAM.CONSUMER.DELIVERED.SEQUENCE...
            tokens = message.reply.split(".")
            pulled.append((int(tokens[5]), int(tokens[4]), message.payload))
            self.publish(message.reply, b"+ACK")
        return pulled

    def receive(self, stream: str, consumer: str, count: int) -> list[tuple[int, int, bytes]]:
        """Pulls until COUNT messages have arrived.

        A server can confirm a message before its consumers know of it, so one pull is not enough.
        """
        received: list[tuple[int, int, bytes]] = []

        def has_all() -> bool:
            received.extend(self.pull(stream, consumer, count - len(received)))
            return len(received) == count
        wait_until(has_all, f"the consumer {consumer} does not deliver {count} messages")
        return received
