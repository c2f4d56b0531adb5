"""The interface that adapter.py had up to release 0.5, for programs that derive from its Store.

That class answered the requests and was the store too. New adapters do not need this file.
"""
import base64
import sys
from collections.abc import Iterator

from adapter import SqlcipherStore, atrest_adapter
from database import Database

HELLO = {"protocol": 1, "name": SqlcipherStore.name, "version": SqlcipherStore.version,
         "capabilities": list(SqlcipherStore.capabilities)}
SETTINGS = {*atrest_adapter.BASIC_SETTINGS, *SqlcipherStore.options}
SEQUENCE_MAX = sys.maxsize


class Store(atrest_adapter.Adapter, SqlcipherStore):  # type: ignore[misc]
    """It translates between the earlier signatures and those of SqlcipherStore."""

    def __init__(self) -> None:
        super().__init__(lambda: Opened(self))
        self.adapter = self
        self.path = ""
        self.max_messages = 0

    def hello(self, request: dict) -> dict:
        return HELLO

    def key_of(self, encoded: str | None) -> str:
        return super().raw_key(base64.b64decode(encoded or ""))

    def raw_key(self, key: bytes | None) -> str:
        return self.key_of(base64.b64encode(key).decode()) if key else ""

    def open(self, key: str) -> Database:  # type: ignore[override]
        return super().open_database(key)

    def open_database(self, key: str) -> Database:
        return self.open(key)

    def append(self, channel: bytes, payload: bytes) -> None:  # type: ignore[override]
        super().append(channel.decode(), payload)

    def last_sequence(self, channel: bytes) -> int:
        [(last,)] = self.db.rows(
            "select coalesce(max(sequence), 0) from messages where channel = ?", channel)
        return last


class Opened(atrest_adapter.Store):
    """What the kit sees of a Store during one start."""

    ciphers = SqlcipherStore.ciphers
    options = SETTINGS
    errors = SqlcipherStore.errors

    def __init__(self, store: Store) -> None:
        self.store = store

    def open(self, directory: str, settings: atrest_adapter.Settings) -> None:
        SqlcipherStore.open(self.store, directory, settings)

    def append(self, channel: str, payload: bytes) -> None:
        self.store.append(channel.encode(), payload)

    def scan(self, channel: str) -> Iterator[tuple[int, bytes]]:
        return SqlcipherStore.scan(self.store, channel)

    def close(self) -> None:
        SqlcipherStore.close(self.store)


def serve(store: Store) -> None:
    store.run()
