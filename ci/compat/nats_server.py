"""The installed nats-server, started on a store, and what a client can read from it."""
import base64
import contextlib
import pathlib
import re
import sys
from typing import Any, Iterator

from promises import ROOT

sys.path.insert(0, str(ROOT / "harness/tests"))
from support.jetstream_client import SERVER, Client, server_version  # noqa: E402
from support.launcher import Process  # noqa: E402

# The headers in which `atrest move` stores what NATS Streaming knew about a message.
PROMISED_HEADER = re.compile(
    r"^(Nats-Streaming-(?:Channel|Sequence|Timestamp|Reply)): (.*)\r$", re.MULTILINE)


def installed(version: str = "") -> str | None:
    """The path of nats-server, or None if there is none or it does not have the given version."""
    return SERVER if SERVER and version in ("", server_version()) else None


class Server:
    """A running nats-server. Its configuration file and its log are written to FOLDER."""

    def __init__(self, folder: pathlib.Path, program: str, store: str, settings: str = "") -> None:
        configuration, log = folder / "nats.conf", folder / "nats.log"
        configuration.write_text(f'jetstream {{ store_dir: "{store}"\n{settings} }}\n', "utf-8")
        self.running = Process(log, program, "-a", "127.0.0.1", "-p", -1, "-c", configuration)
        self.port = self.running.serving().port

    def stop(self) -> None:
        self.running.end()

    def streams(self) -> dict[str, Any]:
        """The subjects, the last sequence and the messages of each stream."""
        with contextlib.closing(Client(self.port)) as client:
            return {info["config"]["name"]: {"subjects": info["config"]["subjects"],
                                             "last": info["state"]["last_seq"],
                                             "messages": list(messages_of(client, info))}
                    for info in client.ask("STREAM.LIST")["streams"]}

    def positions(self) -> dict[str, Any]:
        """How far each consumer has got."""
        with contextlib.closing(Client(self.port)) as client:
            return {f"{info['stream_name']}/{info['name']}": {
                        "delivered": info["delivered"]["stream_seq"],
                        "acknowledged": info["ack_floor"]["stream_seq"],
                        "unacknowledged": info["num_ack_pending"], "waiting": info["num_pending"]}
                    for info in consumers_of(client)}

    def deliveries(self) -> dict[str, list[int]]:
        """The sequences that each pull consumer delivers to its next client, in ascending order."""
        with contextlib.closing(Client(self.port)) as client:
            return {f"{info['stream_name']}/{info['name']}": sorted(pulled(client, info))
                    for info in consumers_of(client)}


def messages_of(client: Client, stream: Any) -> Iterator[dict[str, Any]]:
    for sequence in range(max(stream["state"]["first_seq"], 1), stream["state"]["last_seq"] + 1):
        found = client.ask(f"STREAM.MSG.GET.{stream['config']['name']}", seq=sequence)
        if message := found.get("message"):
            headers = base64.b64decode(message.get("hdrs", "")).decode()
            yield {"sequence": sequence, "subject": message["subject"],
                   "payload_base64": message.get("data", ""),
                   "headers": dict(PROMISED_HEADER.findall(headers))}


def consumers_of(client: Client) -> list[Any]:
    return [consumer for stream in client.ask("STREAM.NAMES")["streams"] or []
            for consumer in client.ask(f"CONSUMER.LIST.{stream}")["consumers"]]


def pulled(client: Client, consumer: Any) -> Iterator[int]:
    """Fetches and acknowledges all messages that a consumer has not had acknowledged."""
    for _ in range(consumer["num_ack_pending"] + consumer["num_pending"]):
        client.publish(f"$JS.API.CONSUMER.MSG.NEXT.{consumer['stream_name']}.{consumer['name']}",
                       b"1", "answer")
        reply = client.next().reply
        client.publish(reply, b"+ACK")
        # The reply subject ends with: stream sequence, consumer sequence, time, number pending.
        yield int(reply.split(".")[-4])
