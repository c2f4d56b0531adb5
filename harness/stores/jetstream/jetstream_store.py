#!/usr/bin/env python3
"""Reads a whole JetStream store without a server: jetstream_store.py DIR [--key-file F]...

Prints what `atrest inspect DIR --json --payloads` does (docs/reference/json.md), written apart from
it, to keep it honest. For stores that are whole: damage is an exception.
"""
import argparse
import json
import pathlib
import re
import struct
import sys
from typing import Any, Iterator, NamedTuple

import jetstream_files as files
from jetstream_seal import (NONCES, SEALED_SEED, Seed, decrypt_block, highway, open_file,
                            open_key_file, s2_stream, unseal, uvarint)

HEADERS = 1 << 31
ERASED = 1 << 63
TOMBSTONE = 1 << 62
COMPRESSED = b"cmp\x01"
VERSIONS = {1: "2.10", 2: "2.11", 3: "2.12", 4: "2.14 or later"}


class Key(NamedTuple):
    """One that was given."""
    name: str
    value: bytes


class Opened(NamedTuple):
    """What a key file is: the JSON of it, and its seed where a key opens it."""
    shown: dict[str, Any]
    seed: Seed | None


class Record(NamedTuple):
    """One of a block."""
    offset: int
    kind: str
    sequence: int
    timestamp: int
    subject: str
    header: bytes
    payload: bytes
    is_right: bool


def records(name: str, number: int, data: bytes) -> Iterator[Record]:
    """Those of a clear block."""
    at = 0
    while at < len(data):
        word, sequence, timestamp, subject_size = struct.unpack_from("<IQqH", data, at)
        record = data[at:at + (word & ~HEADERS)]
        subject, rest = record[22:22 + subject_size], record[22 + subject_size:-8]
        hashed = record[4:20] + subject + rest
        header = b""
        if word & HEADERS:
            size = int.from_bytes(rest[:4], "little")
            header, rest = rest[4:4 + size], rest[4 + size:]
            hashed = record[4:20] + subject + header + rest
        kind = ("erased" if sequence & ERASED else "tombstone" if sequence & TOMBSTONE
                else "message")
        yield Record(at, kind, sequence & ~(ERASED | TOMBSTONE), timestamp, subject.decode(),
                     header, rest, highway(f"{name}-{number}", hashed) == record[-8:])
        at += len(record)


class Stream:
    """The folder of a stream or of a Raft group."""

    def __init__(self, top: pathlib.Path, folder: pathlib.Path, keys: list[Key]) -> None:
        self.top, self.folder, self.keys = top, folder, keys
        self.name = folder.name
        self.is_raft = folder.parent.name == "_js_"
        self.info = self.name if self.is_raft else folder.parent.parent.name
        self.meta, seed = self.metafile(folder, "")
        self.blocks = sorted(int(path.stem) for path in folder.glob("msgs/*.blk"))
        self.seeds: dict[int, Opened | None] = {}
        for number in self.blocks:
            self.seeds[number] = self.open_key(folder / f"msgs/{number}.key", f":{number}")
        self.index, self.index_in_clear = self.read_index(seed)
        self.compressed: set[int] = set()

    def open_key(self, path: pathlib.Path, of: str) -> Opened | None:
        """None without a key file."""
        if not path.exists():
            return None
        data = path.read_bytes()
        cipher = next(name for name, size in NONCES.items() if len(data) == size + SEALED_SEED)
        for key in self.keys:
            seed = open_key_file(data, key.value, self.info, self.name + of)
            if seed:
                return Opened({"cipher": cipher, "opened_by": key.name}, seed)
        return Opened({"cipher": cipher, "opened_by": None}, None)

    def metafile(self, folder: pathlib.Path, of: str) -> tuple[dict[str, Any], Seed | None]:
        """meta.key and meta.inf"""
        opened = self.open_key(folder / "meta.key", of)
        data = (folder / "meta.inf").read_bytes()
        owner = self.name + (of and "/" + of[1:])
        if highway(owner, data).hex() != (folder / "meta.sum").read_text():
            raise ValueError(f"meta.sum of {owner} is wrong")
        seed = opened.seed if opened else None
        plain: bytes | None = data
        if opened:
            plain = open_file(seed, data) if seed else None
        return {"key": opened.shown if opened else None,
                "config": None if plain is None else json.loads(plain),
                "config_of_other_key": seed is not None and plain is None}, seed

    def read_index(self, seed: Seed | None) -> tuple[dict[str, Any] | None, bool]:
        """index.db, and whether it is in clear though the stream is not."""
        path = self.folder / "msgs/index.db"
        if not path.exists():
            return None, False
        data = path.read_bytes()
        if highway(self.name, data[:-8]) != data[-8:]:
            raise ValueError(f"the hash of {path} is wrong")
        is_sealed = self.meta["key"] is not None
        plain = open_file(seed, data[:-8]) if seed else None
        if plain is not None:
            return files.stream_index(plain), False
        if is_sealed and (data[0] != 11 or data[1] not in VERSIONS):
            return None, False
        return files.stream_index(data[:-8]), is_sealed

    def content(self, number: int) -> bytes | None:
        """The records of a block; None if no key opens it."""
        opened = self.seeds[number]
        data = (self.folder / f"msgs/{number}.blk").read_bytes()
        if opened:
            if not opened.seed:
                return None
            data = decrypt_block(opened.seed, data)
        if not data.startswith(COMPRESSED):
            return data
        self.compressed.add(number)
        _, begin = uvarint(data, len(COMPRESSED))
        return s2_stream(data[begin:-8]) + data[-8:]

    def block_index(self, number: int) -> dict[str, Any] | None:
        """N.idx"""
        path = self.folder / f"msgs/{number}.idx"
        opened = self.seeds[number]
        if not path.exists() or (opened and not opened.seed):
            return None
        data: bytes | None = path.read_bytes()
        if data and opened and opened.seed:
            data = unseal(opened.seed.cipher, opened.seed.key, opened.seed.nonce, data)
        return files.block_index(number, data) if data else None

    def is_removed(self, number: int, sequence: int) -> bool:
        """Whether an index knows that a message is gone."""
        own = self.block_index(number)
        block = own or next((each for each in (self.index or {"blocks": []})["blocks"]
                             if each["block"] == number), None)
        if self.index and sequence < self.index["first"]:
            return True
        return block is not None and sequence <= block["last"] and (
            sequence < block["first"] or sequence in block["deleted"]["sequences"])

    def messages(self, shown: str) -> Iterator[dict[str, Any]]:
        """As they lie in the files."""
        found = [(number, record) for number in self.blocks
                 for record in records(self.name, number, self.content(number) or b"")]
        gone = {record.sequence for _, record in found if record.kind == "tombstone"}
        for number, record in found:
            is_gone = record.sequence in gone or self.is_removed(number, record.sequence)
            kind = "deleted" if record.kind == "message" and is_gone else record.kind
            path = (self.folder / f"msgs/{number}.blk").relative_to(self.top)
            yield {"stream": shown, "file": str(path), "offset": record.offset, "kind": kind,
                   "crc_ok": record.is_right, "sequence": record.sequence,
                   "timestamp_ns": record.timestamp, "subject": record.subject,
                   "header_size": len(record.header), "payload_size": len(record.payload),
                   "header": record.header.hex(), "payload": record.payload.hex()}

    def consumers(self) -> Iterator[dict[str, Any]]:
        """Those of obs/"""
        for folder in sorted((self.folder / "obs").glob("*")):
            meta, seed = self.metafile(folder, "." + folder.name)
            state = folder / "o.dat"
            data: bytes | None = state.read_bytes() if state.exists() else None
            if data and meta["key"]:
                data = open_file(seed, data) if seed else None
            yield {"name": folder.name, "meta": meta,
                   "state": files.consumer_state(data) if data else None}

    def shown_block(self, number: int) -> dict[str, Any]:
        """What is said of one block."""
        opened = self.seeds[number]
        self.content(number)
        return {"number": number, "size": (self.folder / f"msgs/{number}.blk").stat().st_size,
                "key": opened.shown if opened else None,
                "nonce": opened.seed.nonce.hex() if opened and opened.seed else None,
                "compressed": number in self.compressed, "index": self.block_index(number)}

    def describe(self, shown: str) -> dict[str, Any]:
        """Everything but the messages."""
        sides = [*self.folder.glob("msgs/*.fss"), self.folder / "msgs/thw.db",
                 self.folder / "msgs/sched.db", self.folder / "sources.db"]
        described = {
            "stream": shown, "folder": f"{self.folder.relative_to(self.top)}/", "name": self.name,
            "meta": self.meta, "blocks": [self.shown_block(number) for number in self.blocks],
            "index": self.index, "index_in_clear": self.index_in_clear,
            "side_files": {str(path.relative_to(self.folder)):
                           files.side_file(path.name, path.read_bytes())
                           for path in sides if path.exists()},
            "consumers": list(self.consumers())}
        return {**described, **self.raft()} if self.is_raft else described

    def raft(self) -> dict[str, Any]:
        """What a group has besides."""
        size, known = files.peers((self.folder / "peers.idx").read_bytes())
        vote = (self.folder / "tav.idx").read_bytes()
        commit = self.folder / "commit.idx"
        log = []
        for number in self.blocks:
            for each in records(self.name, number, self.content(number) or b""):
                entry = files.append_entry(each.payload) if each.kind == "message" else None
                log.append({"block": number, "offset": each.offset, "kind": each.kind,
                            "index": each.sequence, "timestamp_ns": each.timestamp,
                            "size": len(each.payload), "entry": entry})
        return {"peers": known, "cluster_size": size, "term": int.from_bytes(vote[:8], "little"),
                "vote": files.node_id(vote[8:]),
                "commit": (int.from_bytes(commit.read_bytes()[:8], "little")
                           if commit.exists() else None),
                "snapshots": [files.snapshot(path.name, path.read_bytes()[:-8])
                              for path in sorted(self.folder.glob("snapshots/snap.*"))],
                "log_count": len(log), "log": log}


def written_by(streams: list[Stream]) -> str:
    """The least version that has such files."""
    if any((stream.folder / name).exists() for stream in streams
           for name in ("commit.idx", "sources.db")):
        return "nats-server 2.15 or later"
    indexes = [stream.index["version"] for stream in streams if stream.index]
    if indexes:
        return "nats-server " + VERSIONS[max(indexes)]
    if any((stream.folder / "msgs/index.db").exists() for stream in streams):
        return "nats-server 2.10 or later"
    has_own = any(list(stream.folder.glob("msgs/*.idx")) for stream in streams)
    return "nats-server 2.9 or older" if has_own else ""


def inspect(top: pathlib.Path, keys: list[Key]) -> dict[str, Any]:
    """The document for the store in TOP."""
    folders = sorted({path.parent for path in top.rglob("meta.inf")
                      if re.search(r"/(streams|_js_)/[^/]+/meta\.inf$", str(path))},
                     key=lambda path: f"{path}/")
    streams = [Stream(top, folder, keys) for folder in folders]

    def short(stream: Stream) -> str:
        return f"{stream.folder.parent.parent.name}/{stream.name}"
    names = [short(stream) for stream in streams]
    shown = {stream.folder: short(stream) if names.count(short(stream)) == 1
             else str(stream.folder.relative_to(top)) for stream in streams}
    plain = [stream for stream in streams if not stream.is_raft]
    return {"format": "atrest-inspect-messages-1", "store": "jetstream",
            "messages": [message for stream in plain
                         for message in stream.messages(shown[stream.folder])],
            "damage": [], "written_by": written_by(streams),
            "streams": [stream.describe(shown[stream.folder]) for stream in plain],
            "raft_groups": [stream.describe(shown[stream.folder])
                            for stream in streams if stream.is_raft]}


def main() -> None:
    """The command line."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("directory", type=pathlib.Path)
    parser.add_argument("--key-file", action="append", default=[])
    given = parser.parse_args()
    keys = [Key(f"key {number} (--key-file {path})", pathlib.Path(path).read_bytes())
            for number, path in enumerate(given.key_file, 1)]
    json.dump(inspect(given.directory, keys), sys.stdout)


if __name__ == "__main__":
    main()
