"""The installed nats-server, started on a store, and what a client can read from it."""
import base64
import contextlib
import functools
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import time
from typing import Any, Iterator

from promises import ROOT, TIMEOUT_S

sys.path.insert(0, str(ROOT / "reference" / "server"))
import raw_stan  # type: ignore[import]  # noqa: E402

# The headers in which `atrest move` stores what NATS Streaming knew about a message.
PROMISED_HEADER = re.compile(
    r"^(Nats-Streaming-(?:Channel|Sequence|Timestamp|Reply)): (.*)\r$", re.MULTILINE)


@functools.cache
def installed(version: str = "") -> str | None:
    """The path of nats-server, or None if there is none or it does not have the given version."""
    program = shutil.which("nats-server", path=os.environ.get("PATH", "") + ":/usr/sbin")
    if not program or not version:
        return program
    printed = subprocess.run([program, "-v"], check=True, capture_output=True, text=True,
                             timeout=TIMEOUT_S).stdout
    return program if printed.split()[-1] == f"v{version}" else None


def port_when_ready(process: subprocess.Popen[bytes], log: pathlib.Path, ready: str) -> int:
    """Waits until the log of a server contains READY, and returns the port for its clients."""
    deadline = time.monotonic() + TIMEOUT_S
    while ready not in log.read_text("utf-8"):
        if time.monotonic() > deadline or process.poll() is not None:
            process.kill()
            raise RuntimeError(f"the server does not start:\n{log.read_text('utf-8')}")
        time.sleep(0.01)
    port, = re.findall(r"client connections on 127\.0\.0\.1:(\d+)", log.read_text("utf-8"))
    return int(port)


class Server:
    """A running nats-server. Its configuration file and its log are written to FOLDER."""

    def __init__(self, folder: pathlib.Path, program: str, store: str, settings: str = "") -> None:
        configuration, log = folder / "nats.conf", folder / "nats.log"
        configuration.write_text(f'jetstream {{ store_dir: "{store}"\n{settings} }}\n', "utf-8")
        with open(log, "wb") as output:
            self.process = subprocess.Popen(
                [program, "-a", "127.0.0.1", "-p", "-1", "-c", configuration], stdout=output,
                stderr=output)
        self.port = port_when_ready(self.process, log, "Server is ready")

    def stop(self) -> None:
        self.process.terminate()
        self.process.wait(TIMEOUT_S)

    def streams(self) -> dict[str, Any]:
        """The subjects, the last sequence and the messages of each stream."""
        with contextlib.closing(raw_stan.Nats(self.port)) as client:
            return {info["config"]["name"]: {"subjects": info["config"]["subjects"],
                                             "last": info["state"]["last_seq"],
                                             "messages": list(messages_of(client, info))}
                    for info in ask(client, "STREAM.LIST")["streams"]}

    def positions(self) -> dict[str, Any]:
        """How far each consumer has got."""
        with contextlib.closing(raw_stan.Nats(self.port)) as client:
            return {f"{info['stream_name']}/{info['name']}": {
                        "delivered": info["delivered"]["stream_seq"],
                        "acknowledged": info["ack_floor"]["stream_seq"],
                        "unacknowledged": info["num_ack_pending"], "waiting": info["num_pending"]}
                    for info in consumers_of(client)}

    def deliveries(self) -> dict[str, list[int]]:
        """The sequences that each pull consumer delivers to its next client, in ascending order."""
        with contextlib.closing(raw_stan.Nats(self.port)) as client:
            return {f"{info['stream_name']}/{info['name']}": sorted(pulled(client, info))
                    for info in consumers_of(client)}


def ask(client: raw_stan.Nats, subject: str, **request: Any) -> Any:
    payload = json.dumps(request).encode() if request else b""
    return json.loads(client.request(f"$JS.API.{subject}", payload))


def messages_of(client: raw_stan.Nats, stream: Any) -> Iterator[dict[str, Any]]:
    for sequence in range(max(stream["state"]["first_seq"], 1), stream["state"]["last_seq"] + 1):
        found = ask(client, f"STREAM.MSG.GET.{stream['config']['name']}", seq=sequence)
        if message := found.get("message"):
            headers = base64.b64decode(message.get("hdrs", "")).decode()
            yield {"sequence": sequence, "subject": message["subject"],
                   "payload_base64": message.get("data", ""),
                   "headers": dict(PROMISED_HEADER.findall(headers))}


def consumers_of(client: raw_stan.Nats) -> list[Any]:
    return [consumer for stream in ask(client, "STREAM.NAMES")["streams"] or []
            for consumer in ask(client, f"CONSUMER.LIST.{stream}")["consumers"]]


def pulled(client: raw_stan.Nats, consumer: Any) -> Iterator[int]:
    """Fetches and acknowledges all messages that a consumer has not had acknowledged."""
    inbox = f"_INBOX.pull.{client.next_sid}"
    subscription = client.subscribe(inbox)
    for _ in range(consumer["num_ack_pending"] + consumer["num_pending"]):
        client.publish(f"$JS.API.CONSUMER.MSG.NEXT.{consumer['stream_name']}.{consumer['name']}",
                       b"1", inbox)
        _, reply, _ = client.next(subscription)
        client.publish(reply, b"+ACK")
        # The reply subject ends with: stream sequence, consumer sequence, time, number pending.
        yield int(reply.split(".")[-4])
