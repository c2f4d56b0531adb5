"""An atrest adapter for a message store in SQLCipher. docs/adapters.md explains it.

    atrest run --ci --target 'stdio:python3 adapters/sqlcipher/adapter.py'

SQLCipher encrypts and authenticates whole pages with AES, so it refuses a wrong or missing key when
the store is opened. A plaintext store is converted when it is first opened with a key.
"""
import contextlib
import hashlib
import os
import sys
from collections.abc import Iterator

# atrest tells its adapters where the kit is. This line finds it in a checkout without atrest.
sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "kit"))

import atrest_adapter  # noqa: E402
from database import Database, DatabaseError  # noqa: E402


class SqlcipherStore(atrest_adapter.Store):
    name = "sqlcipher-store"
    capabilities = ("file", "kill", "interrupt", "key_rotation")
    ciphers = ("AES",)
    options = ("max_messages",)
    errors = (DatabaseError,)

    def open(self, directory: str, settings: atrest_adapter.Settings) -> None:
        self.path = os.path.join(directory, "store.db")
        self.max_messages = settings.options.get("max_messages", 0)
        key = self.raw_key(settings.key)
        if key and self.is_plaintext():
            self.convert(key)
        elif settings.previous_key:
            self.rotate(self.raw_key(settings.previous_key), key)
        self.db = self.open_database(key)

    def append(self, channel: str, payload: bytes) -> None:
        self.db.execute("savepoint message")
        try:
            self.db.execute("insert into messages select ?1, coalesce(max(sequence), 0) + 1, ?2 "
                            "from messages where channel = ?1", channel.encode(), payload)
            if self.max_messages:
                self.apply_limit(self.db, channel.encode())
            self.db.execute("release message")
        except DatabaseError:
            with contextlib.suppress(DatabaseError):  # SQLite may have rolled back by itself.
                self.db.execute("rollback")
            raise

    def scan(self, channel: str) -> Iterator[tuple[int, bytes]]:
        # SQLCipher 4 can return zeros for a damaged page without an error, so all pages are checked
        # first. Version 3 ignores this pragma.
        for (remark,) in list(self.db.rows("pragma cipher_integrity_check")):
            if b"page" in remark:
                raise DatabaseError(remark.decode(errors="replace"))
        # Version 3 can return such a row before it reports the damage, so each row is held back
        # until the next step has succeeded.
        held: list[tuple[int, bytes]] = []
        for sequence, payload in self.db.rows("select sequence, payload from messages "
                                              "where channel = ? order by sequence",
                                              channel.encode()):
            yield from held
            held = [(sequence, payload)]
        yield from held

    def close(self) -> None:
        self.db.close()

    def raw_key(self, key: bytes | None) -> str:
        """A raw key as an SQL literal. Real passwords need SQLCipher's slow key derivation."""
        if not key:
            return ""
        derived = hashlib.sha256(key).digest()
        self.declare_key(derived)
        return f"\"x'{derived.hex()}'\""

    def connect(self, key: str) -> Database:
        db = Database(self.path)
        if key:
            db.execute(f"pragma key = {key}")
        return db

    def open_database(self, key: str) -> Database:
        db = self.connect(key)
        try:
            db.execute("pragma synchronous = extra")
            db.execute("create table if not exists messages "
                       "(channel, sequence, payload, primary key (channel, sequence))")
            if self.max_messages:
                for (channel,) in list(db.rows("select distinct channel from messages")):
                    self.apply_limit(db, channel)
        except DatabaseError:
            db.close()
            raise
        return db

    def is_plaintext(self) -> bool:
        if not os.path.exists(self.path):
            return False
        with open(self.path, "rb") as file:
            return file.read(16) == b"SQLite format 3\0"

    def convert(self, key: str) -> None:
        """Writes an encrypted copy and renames it, so that a crash leaves one complete store."""
        copy = self.path + ".new"
        for name in (copy, copy + "-journal"):
            with contextlib.suppress(FileNotFoundError):
                os.remove(name)
        with contextlib.closing(self.open_database("")) as db:
            db.execute(f"attach cast(? as text) as encrypted key {key}", copy.encode())
            db.execute("select sqlcipher_export('encrypted')")
        os.rename(copy, self.path)
        directory = os.open(os.path.dirname(self.path), os.O_RDONLY)
        try:
            os.fsync(directory)
        finally:
            os.close(directory)

    def rotate(self, previous: str, key: str) -> None:
        try:
            self.open_database(key).close()  # An earlier start may have changed the key already.
        except DatabaseError:
            with contextlib.closing(self.open_database(previous)) as db:
                db.execute(f"pragma rekey = {key}")

    def apply_limit(self, db: Database, channel: bytes) -> None:
        db.execute("delete from messages where channel = ?1 and sequence <= "
                   "(select max(sequence) from messages where channel = ?1) - ?2",
                   channel, self.max_messages)


if __name__ == "__main__":
    atrest_adapter.serve(SqlcipherStore)
