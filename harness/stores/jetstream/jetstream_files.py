"""The small files of a JetStream store: indexes, consumers, clear side files, Raft state. Each
function takes a file's clear bytes and gives what docs/reference/json.md describes. They are those
of a whole store: what is wrong with one is an exception.
"""
import json
from operator import itemgetter
from typing import Any, Callable

from jetstream_seal import s2_block, uvarint

SET_NODE = 2048
SHOWN_MAX = 10_000


class Reader:
    """Numbers and bytes, one after the other."""

    def __init__(self, data: bytes) -> None:
        self.data = data
        self.at = 0

    def take(self, size: int) -> bytes:
        """The next SIZE bytes."""
        self.at += size
        if self.at > len(self.data):
            raise ValueError("the file is too short")
        return self.data[self.at - size:self.at]

    def fixed(self, size: int) -> int:
        """A little-endian number."""
        return int.from_bytes(self.take(size), "little")

    def count(self) -> int:
        """An unsigned number of varying length."""
        value, self.at = uvarint(self.data, self.at)
        return value

    def signed(self) -> int:
        """One that may be negative."""
        value = self.count()
        return value >> 1 if value & 1 == 0 else -(value >> 1) - 1

    def text(self, size: int | None = None) -> str:
        """Text behind its length."""
        return self.take(self.count() if size is None else size).decode()

    def more(self) -> bool:
        """Whether anything is left."""
        return self.at < len(self.data)

    def expect(self, *values: int) -> None:
        """The bytes by which a format is known."""
        if self.take(len(values)) != bytes(values):
            raise ValueError("the file is of another format")


def sequence_set(reader: Reader) -> list[int]:
    """A bit for each of 2,048 sequences of a node."""
    reader.expect(22, 2)
    nodes, _ = reader.fixed(4), reader.fixed(4)
    found = []
    for _ in range(nodes):
        base, bits, _ = reader.fixed(8), reader.fixed(SET_NODE // 8), reader.fixed(2)
        found += [base + bit for bit in range(SET_NODE) if bits >> bit & 1]
    return sorted(found)


def deleted(sequences: list[int]) -> dict[str, Any]:
    """As it is shown."""
    return {"count": len(sequences), "sequences": sequences[:SHOWN_MAX]}


def stream_index(data: bytes) -> dict[str, Any]:
    """index.db"""
    reader = Reader(data)
    reader.expect(11)
    version = reader.fixed(1)
    names = ("messages", "bytes", "first", "first_ns", "last", "last_ns")
    index: dict[str, Any] = {"version": version}
    for name in names:
        index[name] = reader.signed() if name.endswith("_ns") else reader.count()
    index["subject_count"] = reader.count()
    index["subjects"] = []
    for _ in range(index["subject_count"]):
        subject = {"subject": reader.text(), "messages": reader.count(),
                   "first_block": reader.count()}
        single = version < 4 and subject["messages"] == 1
        subject["last_block"] = subject["first_block"] if single else reader.count()
        index["subjects"].append(subject)
    index["blocks"] = [_block_of_index(reader, version, index["first_ns"])
                       for _ in range(reader.count())]
    index["last_block"] = reader.count()
    index["last_hash"] = reader.take(8).hex()
    return index


def _block_of_index(reader: Reader, version: int, base_ns: int) -> dict[str, Any]:
    block: dict[str, Any] = {"block": reader.count(), "messages": 0, "bytes": reader.count()}
    block["first"], block["first_ns"] = reader.count(), base_ns + reader.signed()
    block["last"], block["last_ns"] = reader.count(), base_ns + reader.signed()
    count = reader.count()
    block["with_ttl"] = reader.count() if version > 1 else 0
    block["scheduled"] = reader.count() if version > 2 else 0
    block["deleted"] = deleted(sequence_set(reader) if count else [])
    block["last_hash"] = ""
    return block


def block_index(number: int, data: bytes) -> dict[str, Any]:
    """N.idx"""
    reader = Reader(data)
    reader.expect(22, 1)
    block: dict[str, Any] = {"block": number, "with_ttl": 0, "scheduled": 0}
    for name in ("messages", "bytes", "first", "first_ns", "last", "last_ns"):
        block[name] = reader.signed() if name.endswith("_ns") else reader.count()
    count = reader.count()
    block["last_hash"] = reader.take(8).hex()
    block["deleted"] = deleted(sorted(block["first"] + reader.count() for _ in range(count)))
    return block


def consumer_state(data: bytes) -> dict[str, Any]:
    """o.dat"""
    reader = Reader(data)
    reader.expect(22, 2)
    floor = [reader.count(), reader.count()]
    delivered = [reader.count(), reader.count()]
    pending = reader.count()
    base = reader.signed() if pending else 0
    rows = [{"sequence": floor[1] + reader.count(), "delivery": floor[0] + reader.count(),
             "timestamp_s": base - reader.signed()} for _ in range(pending)]
    again = [{"sequence": floor[1] + reader.count(), "times": reader.count()}
             for _ in range(reader.count())]
    by_sequence = itemgetter("sequence")
    return {"acknowledged": floor, "delivered": delivered, "pending": sorted(rows, key=by_sequence),
            "redelivered": sorted(again, key=by_sequence)}


def side_file(name: str, data: bytes) -> list[dict[str, Any]]:
    """N.fss, thw.db, sched.db or sources.db"""
    reader = Reader(data)
    if name.endswith(".fss"):
        reader.expect(22, 1)
        count = reader.count()
    else:
        reader.expect(1)
        count, _ = reader.fixed(8), reader.fixed(8)
    return [_side_entry(name, reader) for _ in range(count)]


def _side_entry(name: str, reader: Reader) -> dict[str, Any]:
    entry: dict[str, Any] = {"text": "", "sequence": 0, "last": 0, "messages": 0,
                             "timestamp_ns": 0}
    if name == "sched.db":
        entry["text"] = reader.text(reader.fixed(2))
    elif name != "thw.db":
        entry["text"] = reader.text()
    if name.endswith(".fss"):
        entry["messages"] = reader.count()
    elif name != "sources.db":
        entry["timestamp_ns"] = reader.signed()
    entry["sequence"] = reader.count()
    if name.endswith(".fss"):
        entry["last"] = reader.count()
    if name == "sources.db":
        reader.text()
    return entry


def node_id(data: bytes) -> str:
    """Eight characters, or none."""
    return data.rstrip(b"\0").decode()


def peers(data: bytes) -> tuple[int, list[str]]:
    """peers.idx: how many there should be, and those that are known."""
    reader = Reader(data)
    size, count = reader.fixed(4), reader.fixed(4)
    return size, [node_id(reader.take(8)) for _ in range(count)]


def append_entry(payload: bytes) -> dict[str, Any]:
    """What a record of a Raft log holds."""
    reader = Reader(payload)
    entry: dict[str, Any] = {"leader": node_id(reader.take(8)), "term": reader.fixed(8),
                             "commit": reader.fixed(8),
                             "previous": [reader.fixed(8), reader.fixed(8)], "types": []}
    for _ in range(reader.fixed(2)):
        entry["types"].append(reader.take(reader.fixed(4))[0])
    return entry


def _stream_state(data: bytes) -> dict[str, Any]:
    reader = Reader(data)
    reader.expect(42, 1)
    state: dict[str, Any] = {name: reader.count()
                             for name in ("messages", "bytes", "first", "last", "failed")}
    reader.count()
    sequences: list[int] = []
    runs = []
    while reader.more():
        if data[reader.at] == 33:
            reader.take(1)
            runs.append([reader.count(), reader.count()])
        else:
            sequences += sequence_set(reader)
    return {**state, "deleted": deleted(sequences), "deleted_runs": runs}


def snapshot(name: str, data: bytes) -> dict[str, Any]:
    """snap.TERM.INDEX, without the hash behind it."""
    reader = Reader(data)
    term, index = reader.fixed(8), reader.fixed(8)
    _, known = peers(reader.take(reader.fixed(4)))
    rest = data[reader.at:]
    readers: dict[bytes, Callable[[bytes], Any]] = {
        b"\x2a\x01": _stream_state, b"\x16\x02": consumer_state, b'{"': json.loads}
    contents = readers.get(rest[:2], lambda packed: json.loads(s2_block(packed)))(rest)
    return {"name": name, "term": term, "index": index, "peers": known, "size": len(rest),
            "contents": contents}
