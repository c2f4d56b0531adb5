"""A nats-server with JetStream as a child process, and a minimal client that fills and reads it.

The client parses next to nothing, so that the server and not Python limits the rate.
"""
import contextlib
import json
import pathlib
import signal
import socket
import subprocess
import time
from typing import Any, Iterator

from server_process import ServerFailed, free_port

TIMEOUT_S = 900
BATCH_MESSAGES = 4000
BATCH_BYTES = 8 << 20
END_OF_PAYLOAD = b"\x01"  # No other byte that the server sends has this value.


def configuration(store: pathlib.Path | None, key: str, cipher: str) -> str:
    where = f"store_dir: {json.dumps(str(store))}, " if store else ""
    return f'jetstream {{ {where}key: "{key}", cipher: {cipher} }}\n'


@contextlib.contextmanager
def running(program: pathlib.Path, store: pathlib.Path, key: str, cipher: str) -> Iterator[int]:
    """Starts the server, yields its port when it is ready, and stops it in order."""
    port, config, log = free_port(), store.with_suffix(".conf"), store.with_suffix(".log")
    config.write_text(configuration(store, key, cipher))
    with open(log, "wb") as output, subprocess.Popen(
            [str(program), "-a", "127.0.0.1", "-p", str(port), "-c", str(config)],
            stdout=output, stderr=output) as process:
        try:
            deadline = time.monotonic() + TIMEOUT_S
            while b"Server is ready" not in (logged := log.read_bytes()[-2000:]):
                if process.poll() is not None or time.monotonic() > deadline:
                    raise ServerFailed(f"{program} does not start:\n{logged.decode()}")
                time.sleep(0.02)
            yield port
            process.send_signal(signal.SIGINT)
            process.wait(TIMEOUT_S)
        finally:
            process.kill()


def batch_of(size: int) -> int:
    return max(1, min(BATCH_MESSAGES, BATCH_BYTES // size))


class Client:
    def __init__(self, port: int) -> None:
        self.socket = socket.create_connection(("127.0.0.1", port), TIMEOUT_S)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.input = self.socket.makefile("rb")
        self.socket.sendall(b'CONNECT {"verbose":false}\r\nSUB answer 1\r\nSUB message 2\r\n')

    def close(self) -> None:
        self.input.close()
        self.socket.close()

    def ask(self, subject: str, payload: bytes, before: bytes = b"") -> Any:
        """Sends the bytes `before` and then a request, and returns the decoded answer."""
        self.socket.sendall(b"%sPONG\r\nPUB %s answer %d\r\n%s\r\n"
                            % (before, subject.encode(), len(payload), payload))
        for line in self.input:
            if line.startswith(b"MSG answer "):
                answer = json.loads(self.input.read(int(line.split()[-1])) or b"{}")
                if "error" in answer:
                    raise ServerFailed(f"{subject}: {answer['error']}")
                return answer
        raise ServerFailed("the server closed the connection")

    def fill(self, stream: str, count: int, size: int) -> None:
        """Creates a stream and publishes to it. The last message of each batch is acknowledged."""
        self.ask(f"$JS.API.STREAM.CREATE.{stream}", json.dumps({"name": stream}).encode())
        payload = b"x" * (size - 1) + END_OF_PAYLOAD
        frame = b"PUB %s %d\r\n%s\r\n" % (stream.encode(), size, payload)
        for done in range(0, count, batch_of(size)):
            batch = min(batch_of(size), count - done)
            if self.ask(stream, payload, frame * (batch - 1))["seq"] != done + batch:
                raise ServerFailed(f"the server dropped messages for {stream}")

    def consume(self, stream: str, count: int, size: int) -> None:
        """Reads the stream through a pull consumer that needs no acknowledgements."""
        config = {"ack_policy": "none", "mem_storage": True, "inactive_threshold": 60 * 10**9}
        name = self.ask(f"$JS.API.CONSUMER.CREATE.{stream}",
                        json.dumps({"stream_name": stream, "config": config}).encode())["name"]
        pull = f"$JS.API.CONSUMER.MSG.NEXT.{stream}.{name}".encode()
        asked = received = 0
        while received < count:
            # A second batch is requested while the first one arrives.
            while asked < count and asked - received <= batch_of(size):
                batch = b"%d" % min(batch_of(size), count - asked)
                self.socket.sendall(b"PONG\r\nPUB %s message %d\r\n%s\r\n"
                                    % (pull, len(batch), batch))
                asked += int(batch)
            chunk = self.input.read1(1 << 20)
            if not chunk:
                raise ServerFailed("the server closed the connection")
            received += chunk.count(END_OF_PAYLOAD)
