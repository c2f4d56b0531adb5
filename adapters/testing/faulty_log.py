"""The replicated log with three ciphers of its own. Usage: faulty_log.py CLASS

Each class plants one fault in a cipher switch, in a node with a wrong key, or in the handling of a
derived key, unless its description says otherwise.
"""
import base64
import hashlib
import os
import sys
from collections.abc import Iterable

from replicated_log import Node, Refused, Settings, Store, serve


class Correct(Node):
    """It has no fault. It refuses a relative directory, as many servers do."""

    algorithms = ("GCM", "POLY1305", "CCM")
    ciphers = algorithms
    check = Store.check

    def open(self, directory: str, settings: Settings) -> None:
        if not os.path.isabs(directory):
            raise Refused("the directory must be absolute")
        super().open(directory, settings)

    def is_switch(self, records: list[list[str]]) -> bool:
        return any(record[0] not in ("", self.cipher) for record in records)


class RefusesSwitch(Correct):
    """This is no fault: it does not start with another cipher, and changes nothing."""

    def replay(self, records: list[list[str]]) -> None:
        if self.is_switch(records):
            raise Refused("the log has another cipher")
        super().replay(records)


class RefusesSwitchTooLate(RefusesSwitch):
    """It has emptied its log by the time that it refuses."""

    def replay(self, records: list[list[str]]) -> None:
        if self.is_switch(records):
            self.path.write_text("")
        super().replay(records)


class UnreadableAfterSwitch(Correct):
    """It starts with another cipher, but then reports an error for every read."""

    def replay(self, records: list[list[str]]) -> None:
        self.has_switched = self.is_switch(records)
        super().replay(records)

    def scan(self, channel: str) -> Iterable[tuple[int, bytes]]:
        if self.has_switched:
            raise Refused("the table is corrupt")
        return super().scan(channel)


class AltersOnePair(Correct):
    """Records of the last cipher are altered when they are read under the second."""

    def decode(self, number: int, record: list[str]) -> tuple[str, bytes]:
        channel, payload = super().decode(number, record)
        is_altered = (record[0], self.cipher) == ("CCM", "POLY1305")
        return channel, payload[::-1] if is_altered else payload


class NodeResets(Correct):
    """A node takes a log that does not open for corrupt, and begins a new one."""

    def replay(self, records: list[list[str]]) -> None:
        try:
            super().replay(records)
        except Refused:
            if not self.settings.node:
                raise
            self.report("WRN", "the log is corrupt, and will be fetched from the leader")
            self.path.write_text("")
            self.entries = []


class NodeServesCiphertext(Correct):
    """A node delivers the records that do not open as they are stored."""

    def decode(self, number: int, record: list[str]) -> tuple[str, bytes]:
        try:
            return super().decode(number, record)
        except Refused:
            if not self.settings.node:
                raise
            self.report("WRN", "a record does not open")
            return "foo", base64.b64decode(record[1])


class NodeIgnoresKey(Correct):
    """The nodes of a cluster use a built-in key."""

    def derive(self, secret: bytes) -> bytes:
        return super().derive(b"built in" if self.settings.node else secret)


class NodeIsReadOnly(Correct):
    """This is no fault: a node with a wrong key starts, reports it, and stores nothing."""

    is_locked = False

    def replay(self, records: list[list[str]]) -> None:
        try:
            super().replay(records)
        except Refused as refusal:
            self.report("ERR", str(refusal))
            self.is_locked, self.entries = True, []

    def write(self, channel: str, payload: bytes, cipher: str) -> None:
        if not self.is_locked:
            super().write(channel, payload, cipher)

    def append(self, channel: str, payload: bytes) -> None:
        if self.is_locked:
            raise Refused("the log does not open")
        super().append(channel, payload)


class LeaksKey(Correct):
    """The base class of the faults that leak the derived key."""

    def derive(self, secret: bytes) -> bytes:
        key = super().derive(secret)
        self.leak(key)
        return key

    def leak(self, key: bytes) -> None:
        raise NotImplementedError


class KeyInFile(LeaksKey):
    def leak(self, key: bytes) -> None:
        self.path.with_name("cache").write_bytes(key)


class KeyInName(LeaksKey):
    def leak(self, key: bytes) -> None:
        self.path.with_name(key.hex()).touch()


class KeyInTemporaryFile(LeaksKey):
    def leak(self, key: bytes) -> None:
        import tempfile  # It is slow to load, and the tests start this file often.
        with tempfile.NamedTemporaryFile() as file:
            file.write(key)


class KeyInLog(LeaksKey):
    def leak(self, key: bytes) -> None:
        self.report("DBG", f"using {key.hex()}")


class KeyOfLastNodeInFile(Correct):
    """Each node has a key of its own, and only the last one writes it down."""

    def derive(self, secret: bytes) -> bytes:
        key = super().derive(secret + self.settings.node.encode())
        if self.settings.node == "c":
            self.path.with_name("cache").write_bytes(key)
        return key


class KeyDeclaredLater(Correct):
    """The key is in a file that does not change any more when a publish declares it."""

    def derive(self, secret: bytes) -> bytes:
        key = hashlib.sha256(secret).digest()
        self.path.with_name("cache").write_bytes(key)
        return key

    def append(self, channel: str, payload: bytes) -> None:
        self.declare_key(self.key)
        super().append(channel, payload)


if __name__ == "__main__":
    serve(globals()[sys.argv[1]])
