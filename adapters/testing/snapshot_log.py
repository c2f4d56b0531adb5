"""The replicated log with snapshots. Usage: snapshot_log.py CLASS

Each class plants a fault that only a cluster shows, unless its name begins with Correct.
"""
import os
import pathlib
import sys
import zlib
from collections.abc import Iterable

from replicated_log import NONCE_BYTES, Cipher, Node, Refused, Settings, serve

FAR_BEHIND = 100


class Correct(Node):
    """A node that was far behind also keeps all that it has received in a snapshot."""

    def replay(self, records: list[list[str]]) -> None:
        super().replay(records)
        self.replayed = len(self.entries)

    def open(self, directory: str, settings: Settings) -> None:
        super().open(directory, settings)
        if len(self.entries) - self.replayed >= FAR_BEHIND:
            data = b"".join(payload for _, payload in self.entries)
            self.path.with_name("snapshot").write_bytes(self.sealed(data))

    def sealed(self, data: bytes) -> bytes:
        return Cipher("snapshot", self.key).encrypt(0, os.urandom(NONCE_BYTES), data)


class PlainSnapshot(Correct):
    def sealed(self, data: bytes) -> bytes:
        return data


class SnapshotWithoutKey(Correct):
    def sealed(self, data: bytes) -> bytes:
        return Cipher("snapshot", b"").encrypt(0, bytes(NONCE_BYTES), data)


class CorrectWithCrc(Correct):
    """A start checks only the CRC of the snapshot, and so accepts one under any key."""

    def sealed(self, data: bytes) -> bytes:
        body = super().sealed(data)
        return body + zlib.crc32(body).to_bytes(4, "big")

    def verify(self, record: bytes) -> None:
        if record[-4:] != zlib.crc32(record[:-4]).to_bytes(4, "big"):
            raise ValueError("the CRC is wrong")

    def replay(self, records: list[list[str]]) -> None:
        super().replay(records)
        try:
            for snapshot in self.path.parent.glob("snapshot"):
                self.verify(snapshot.read_bytes())
        except ValueError as error:
            raise Refused(str(error)) from None


class ConstantKey(CorrectWithCrc):
    def sealed(self, data: bytes) -> bytes:
        return Cipher("snapshot", b"").encrypt(0, os.urandom(NONCE_BYTES), data)

    def verify(self, record: bytes) -> None:
        Cipher("snapshot", b"").decrypt(0, record)


class CorrectWithSpareLog(Node):
    """A start silently restores the log by a majority of three copies in another file."""

    def open(self, directory: str, settings: Settings) -> None:
        spare = pathlib.Path(directory, "spare")
        if spare.exists():
            data = spare.read_bytes()
            size = len(data) // 3
            spare.with_name("log").write_bytes(
                bytes(sorted(data[at::size])[1] for at in range(size)))
        super().open(directory, settings)

    def write(self, channel: str, payload: bytes, cipher: str) -> None:
        super().write(channel, payload, cipher)
        self.path.with_name("spare").write_bytes(self.path.read_bytes() * 3)


class RefusesSnapshot(Correct):
    def sealed(self, data: bytes) -> bytes:
        raise Refused("the snapshot is too large")


class SecondNodeForgets(Correct):
    def scan(self, channel: str) -> Iterable[tuple[int, bytes]]:
        return list(super().scan(channel))[:-1 if self.settings.node == "b" else None]


class LockedByWrongKey(Correct):
    """Once a node has refused a key, it refuses the right one too."""

    def replay(self, records: list[list[str]]) -> None:
        lock = self.path.with_name("lock")
        if self.settings.node and lock.exists():
            raise Refused("the log is locked")
        lock.touch()
        super().replay(records)
        lock.unlink()


class PlainLargeReplicas(Correct):
    def write(self, channel: str, payload: bytes, cipher: str) -> None:
        is_plain = self.settings.node == "c" and len(payload) > 200_000
        super().write(channel, payload, "" if is_plain else cipher)


class CorrectWithoutChanges(Correct):
    """It refuses a first key and another cipher."""

    ciphers = ("CHACHA", "AES")

    def refuses_changes(self) -> bool:
        return True

    def replay(self, records: list[list[str]]) -> None:
        if self.refuses_changes() and any(record[0] != self.cipher for record in records):
            raise Refused("the log has another cipher")
        super().replay(records)


class NodeRefusesChanges(CorrectWithoutChanges):
    def refuses_changes(self) -> bool:
        return bool(self.settings.node)


if __name__ == "__main__":
    serve(globals()[sys.argv[1]])
