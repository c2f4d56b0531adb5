"""An adapter for a replicated log with its own format. Usage: replicated_log.py [FAULT]

Each node has one file of records, and each record names its cipher. The nodes run in this process.
The leader appends a message to the logs of all running nodes, and a node that starts catches up
from the longest log. A cipher that a start names is refused unless it is among CIPHERS.

FAULT plants one fault:
  stays-plaintext  A log that began without a key is never encrypted.
  forgets-chacha   Records in CHACHA are dropped when the node starts with another cipher.
  ignores-key      Every key is replaced by the same one.
  plain-catch-up   A node that catches up writes those records in plaintext.
  no-replay        A node of a cluster forgets its log when it starts.
  fixed-nonce      All records have the same nonce.
  only-chacha      This is no fault: AES is refused.
"""
import base64
import hashlib
import hmac
import os
import pathlib
import sys
from collections.abc import Iterable

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "kit"))

from atrest_adapter import Refused, Settings, Store, serve  # noqa: E402

FAULT = sys.argv[1] if len(sys.argv) > 1 else ""
CIPHERS = ("CHACHA",) if FAULT == "only-chacha" else ("CHACHA", "AES")
NONCE_BYTES = 12
TAG_BYTES = 16


class Cipher:
    """An authenticated stream cipher that differs for each name, and is meant only for tests.

    They start this adapter hundreds of times, and importing `cryptography` triples that cost.
    """

    def __init__(self, name: str, key: bytes) -> None:
        self.key = hmac.digest(key, name.encode(), "sha256")

    def encrypt(self, number: int, nonce: bytes, data: bytes) -> bytes:
        body = nonce + self.apply_keystream(nonce, data)
        return body + self.tag(number, body)

    def decrypt(self, number: int, record: bytes) -> bytes:
        body = record[:-TAG_BYTES]
        if record[-TAG_BYTES:] != self.tag(number, body):
            raise ValueError("the tag is wrong")
        return self.apply_keystream(body[:NONCE_BYTES], body[NONCE_BYTES:])

    def apply_keystream(self, nonce: bytes, data: bytes) -> bytes:
        stream = hashlib.shake_256(self.key + nonce).digest(len(data))
        mixed = int.from_bytes(data, "big") ^ int.from_bytes(stream, "big")
        return mixed.to_bytes(len(data), "big")

    def tag(self, number: int, body: bytes) -> bytes:
        return hmac.digest(self.key, b"%d:" % number + body, "sha256")[:TAG_BYTES]


def sync(path: str | pathlib.Path) -> None:
    os.fsync(descriptor := os.open(path, os.O_RDONLY))
    os.close(descriptor)


class Node(Store):
    """It does not name its ciphers in `hello`, so atrest has to find out which it has."""

    name = "replicated-log"
    capabilities = ("file", "kill", "nodes")
    algorithms: tuple[str, ...] = CIPHERS

    def check(self, settings: Settings) -> None:
        if settings.key is None:
            super().check(settings)
        elif not settings.key or settings.cipher.upper() not in ("", *self.algorithms):
            raise Refused("encryption needs a key and a known cipher")

    def open(self, directory: str, settings: Settings) -> None:
        self.path = pathlib.Path(directory, "log")
        self.cipher, self.key = "", b""
        if settings.key:
            self.cipher = settings.cipher.upper() or "CHACHA"
            self.key = self.derive(b"" if FAULT == "ignores-key" else settings.key)
        if FAULT == "no-replay" and settings.node:
            self.path.unlink(missing_ok=True)
        self.path.touch()
        sync(directory)
        *lines, torn = self.path.read_text("latin-1").split("\n")
        self.replay([line.split(":") for line in lines])
        if torn:
            self.report("WRN", "an incomplete record at the end of the log is dropped")
            os.truncate(self.path, self.path.read_bytes().rfind(b"\n") + 1)
        nodes = [self, *self.peers()]
        longest = max((node.entries for node in nodes), key=len)
        for node in nodes:
            for channel, payload in longest[len(node.entries):]:
                node.write(channel, payload, "" if FAULT == "plain-catch-up" else node.cipher)

    def append(self, channel: str, payload: bytes) -> None:
        for node in (self, *self.peers()):
            node.write(channel, payload, node.cipher)
        self.declare_cipher(self.cipher)

    def scan(self, channel: str) -> Iterable[tuple[int, bytes]]:
        return enumerate((payload for name, payload in self.entries if name == channel), 1)

    def derive(self, secret: bytes) -> bytes:
        self.declare_key(key := hashlib.sha256(secret).digest())
        return key

    def replay(self, records: list[list[str]]) -> None:
        if FAULT == "forgets-chacha" and self.cipher != "CHACHA":
            records = [record for record in records if record[0] != "CHACHA"]
        if FAULT == "stays-plaintext" and records and not records[0][0]:
            self.cipher = ""
        self.entries = [self.decode(number, record) for number, record in enumerate(records)]

    def decode(self, number: int, record: list[str]) -> tuple[str, bytes]:
        try:
            cipher, text = record
            data = base64.b64decode(text)
            if cipher:
                data = Cipher(cipher, self.key).decrypt(number, data)
            channel, _, payload = data.partition(b"\0")
            return channel.decode(), payload
        except ValueError:
            raise Refused(f"record {number} does not open with this key") from None

    def write(self, channel: str, payload: bytes, cipher: str) -> None:
        data = channel.encode() + b"\0" + payload
        if cipher:
            nonce = bytes(NONCE_BYTES) if FAULT == "fixed-nonce" else os.urandom(NONCE_BYTES)
            data = Cipher(cipher, self.key).encrypt(len(self.entries), nonce, data)
        with self.path.open("a") as file:
            file.write(f"{cipher}:{base64.b64encode(data).decode()}\n")
        sync(self.path)
        self.entries.append((channel, payload))


if __name__ == "__main__":
    serve(Node)
