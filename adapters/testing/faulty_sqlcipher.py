"""The SQLCipher example with one planted fault. Usage: faulty_sqlcipher.py CLASS

The faults derive from the interface of release 0.5, so they also test that it keeps working.
"""
import contextlib
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "sqlcipher"))

from adapter import Store, serve  # noqa: E402
from database import Database, DatabaseError  # noqa: E402


class SearchIndex(Store):
    """A second database, which has no key, indexes the payloads."""

    def append(self, channel: bytes, payload: bytes) -> None:
        super().append(channel, payload)
        with contextlib.closing(Database(self.path + ".search")) as index:
            index.execute("create table if not exists words (text)")
            index.execute("insert into words values (?)", payload)


class StaysPlaintext(Store):
    """A plaintext store ignores the key that it is given later."""

    def convert(self, key: str) -> None:
        pass

    def connect(self, key: str) -> Database:
        return super().connect("" if self.is_plaintext() else key)


class KeepsBackup(Store):
    """The conversion keeps the plaintext database under another name."""

    def convert(self, key: str) -> None:
        os.link(self.path, self.path + ".bak")
        super().convert(key)


class BuiltInKey(Store):
    """Every key is replaced by the same one."""

    def key_of(self, encoded: str | None) -> str:
        return super().key_of(encoded and "YnVpbHQtaW4=")


class ResetsOnWrongKey(Store):
    """A database that does not open is taken for corrupt, and is created anew."""

    def open(self, key: str) -> Database:
        try:
            return super().open(key)
        except DatabaseError:
            os.remove(self.path)
            return super().open(key)


class NeverRotates(Store):
    """The store goes on using the previous key, so the new key alone does not open it."""

    previous = ""

    def rotate(self, previous: str, key: str) -> None:
        self.previous = previous

    def open(self, key: str) -> Database:
        previous, self.previous = self.previous, ""
        return super().open(previous or key)


class CommitsAtStop(Store):
    """Messages are acknowledged before they are committed."""

    def open(self, key: str) -> Database:
        db = super().open(key)
        db.execute("begin")
        return db

    def stop(self, request: dict) -> dict:
        with contextlib.suppress(DatabaseError):
            self.db.execute("commit")
        return super().stop(request)


class NoAuthentication(Store):
    """Pages are encrypted, but have no HMAC."""

    def connect(self, key: str) -> Database:
        db = super().connect(key)
        db.execute("pragma cipher_use_hmac = off")
        return db


class LogsSettings(Store):
    """The settings of each start are logged, with the key."""

    def start(self, request: dict) -> dict:
        self.log.append({"level": "INF", "text": f"starting with {request['settings']}"})
        return super().start(request)


class AcceptsAnyCipher(Store):
    """A misspelt cipher is silently replaced by the default."""

    def start(self, request: dict) -> dict:
        request["settings"].pop("cipher", None)
        return super().start(request)


if __name__ == "__main__":
    serve({fault.__name__: fault for fault in Store.__subclasses__()}[sys.argv[1]]())
