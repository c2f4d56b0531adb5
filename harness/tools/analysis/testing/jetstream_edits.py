"""Copies of JetStream fixtures, and the changes that the samples make to them."""
import json
import pathlib
import struct
from typing import Any

import jetstream_files
import jetstream_store
from jetstream_seal import highway
from samples import Arguments, Bench

KEY = "golden-key-1"
ROTATED_KEY = "golden-key-2 with a longer text, 48 bytes in all!!"
STREAMS = "jetstream/$G/streams"
GROUPS = "jetstream/$SYS/_js_"
LATER_NS = 1_798_400_000 * 10**9
# The first byte of an operation in a Raft log.
ASSIGN_STREAM, REMOVE_STREAM, MESSAGE, PURGE, UPDATE_STREAM = 0, 2, 4, 5, 11


def golden(bench: Bench, name: str, stream: str = "ORDERS") -> tuple[pathlib.Path, pathlib.Path]:
    """A copy of the store fixtures/jetstream/NAME, and the folder of STREAM in it."""
    store = bench.copy(f"jetstream/{name}/store")
    return store, store / STREAMS / stream


def inspect(source: pathlib.Path, *options: object, release: str = "") -> Arguments:
    version = ["--server-version", release] if release else []
    return ["inspect", source, "--json", *version, *options]


def configured(bench: Bench, store: pathlib.Path, jetstream: str = "", more: str = "") -> Arguments:
    """The options of a server on STORE. JETSTREAM and MORE are added to its configuration."""
    text = f'jetstream {{\nstore_dir: "{store}"\n{jetstream}\n}}\n{more}\n'
    return ["--", "-c", bench.write("server.conf", text)]


def cut(path: pathlib.Path, count: int) -> None:
    """Removes the last COUNT bytes of a file."""
    path.write_bytes(path.read_bytes()[:-count])


def flip(path: pathlib.Path, offset: int) -> None:
    data = bytearray(path.read_bytes())
    data[offset] ^= 1
    path.write_bytes(data)


def append(path: pathlib.Path, data: bytes) -> None:
    with path.open("ab") as file:
        file.write(data)


def update(folder: pathlib.Path, **settings: Any) -> None:
    """Changes the settings of a plaintext stream or consumer, with a matching checksum."""
    data = json.dumps(json.loads((folder / "meta.inf").read_bytes()) | settings).encode()
    is_consumer = folder.parent.name == "obs"
    owner = f"{folder.parents[1].name}/{folder.name}" if is_consumer else folder.name
    (folder / "meta.inf").write_bytes(data)
    (folder / "meta.sum").write_text(highway(owner, data).hex(), encoding="ascii")


def records(block: pathlib.Path) -> list[jetstream_store.Record]:
    """The records of a plaintext block."""
    return list(jetstream_store.records(block.parents[1].name, int(block.stem), block.read_bytes()))


def keep_records(block: pathlib.Path, count: int) -> None:
    """Cuts a plaintext block off after its first COUNT records."""
    block.write_bytes(block.read_bytes()[:records(block)[count].offset])


def append_record(block: pathlib.Path, sequence: int, subject: str, payload: bytes,
                  header: bytes = b"", timestamp_ns: int = LATER_NS) -> None:
    """Adds a record to a plaintext block. The default time is later than that of any fixture."""
    place = struct.pack("<Qq", sequence, timestamp_ns)
    name = subject.encode()
    body = name + (struct.pack("<I", len(header)) + header if header else b"") + payload
    size = (30 + len(body)) | (jetstream_store.HEADERS if header else 0)
    checksum = highway(f"{block.parents[1].name}-{block.stem}", place + name + header + payload)
    append(block, struct.pack("<I16sH", size, place, len(name)) + body + checksum)


def last_block(folder: pathlib.Path) -> pathlib.Path:
    return max(folder.glob("msgs/*.blk"), key=lambda block: int(block.stem))


def commit(group: pathlib.Path, code: int, body: bytes | dict[str, Any]) -> None:
    """Adds an operation to the plaintext log of a Raft group, as a committed entry."""
    block = last_block(group)
    last = [record for record in records(block) if record.kind == "message"][-1]
    before = jetstream_files.append_entry(last.payload)
    operation = bytes([0, code]) + (body if isinstance(body, bytes) else json.dumps(body).encode())
    index = last.sequence + 1
    head = struct.pack("<8sQQQQHI", before["leader"].encode(), before["term"], index,
                       before["term"], last.sequence, 1, len(operation))
    append_record(block, index, "", head + operation)


def proposal(counter: int, timestamp_ns: int, subject: str, header: bytes = b"") -> bytes:
    """The body of a MESSAGE operation. COUNTER is the number of earlier proposals."""
    return (struct.pack("<QqH", counter, timestamp_ns, len(subject)) + subject.encode()
            + struct.pack("<HH", 0, len(header)) + header + struct.pack("<I", 1) + b"x")
