"""The SQLCipher example with one planted fault. Usage: faulty_sqlcipher.py CLASS"""
import contextlib
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "sqlcipher"))

from adapter import SqlcipherStore, atrest_adapter  # noqa: E402
from database import Database, DatabaseError  # noqa: E402


class SearchIndex(SqlcipherStore):
    """A second database, which has no key, indexes the payloads."""

    def append(self, channel: str, payload: bytes) -> None:
        super().append(channel, payload)
        with contextlib.closing(Database(self.path + ".search")) as index:
            index.execute("create table if not exists words (text)")
            index.execute("insert into words values (?)", payload)


class StaysPlaintext(SqlcipherStore):
    """A plaintext store ignores the key that it is given later."""

    def convert(self, key: str) -> None:
        pass

    def connect(self, key: str) -> Database:
        return super().connect("" if self.is_plaintext() else key)


class KeepsBackup(SqlcipherStore):
    """The conversion keeps the plaintext database under another name."""

    def convert(self, key: str) -> None:
        os.link(self.path, self.path + ".bak")
        super().convert(key)


class BuiltInKey(SqlcipherStore):
    """Every key is replaced by the same one."""

    def raw_key(self, key: bytes | None) -> str:
        return super().raw_key(key and b"built-in")


class ResetsOnWrongKey(SqlcipherStore):
    """A database that does not open is taken for corrupt, and is created anew."""

    def open_database(self, key: str) -> Database:
        try:
            return super().open_database(key)
        except DatabaseError:
            os.remove(self.path)
            return super().open_database(key)


class NeverRotates(SqlcipherStore):
    """The store goes on using the previous key, so the new key alone does not open it."""

    previous = ""

    def rotate(self, previous: str, key: str) -> None:
        self.previous = previous

    def open_database(self, key: str) -> Database:
        previous, self.previous = self.previous, ""
        return super().open_database(previous or key)


class CommitsAtStop(SqlcipherStore):
    """Messages are acknowledged before they are committed."""

    def open_database(self, key: str) -> Database:
        db = super().open_database(key)
        db.execute("begin")
        return db

    def close(self) -> None:
        with contextlib.suppress(DatabaseError):
            self.db.execute("commit")
        super().close()


class NoAuthentication(SqlcipherStore):
    """Pages are encrypted, but have no HMAC."""

    def connect(self, key: str) -> Database:
        db = super().connect(key)
        db.execute("pragma cipher_use_hmac = off")
        return db


class LogsSettings(SqlcipherStore):
    """Each start logs its key."""

    def check(self, settings: atrest_adapter.Settings) -> None:
        self.report("INF", f"starting with the key {(settings.key or b'').decode('latin-1')}")
        super().check(settings)


class AcceptsAnyCipher(SqlcipherStore):
    """A misspelt cipher is silently replaced by the default."""

    def check(self, settings: atrest_adapter.Settings) -> None:
        settings.cipher = ""
        super().check(settings)


if __name__ == "__main__":
    faults = {fault.__name__: fault for fault in SqlcipherStore.__subclasses__()}
    atrest_adapter.serve(faults[sys.argv[1]])
