#!/usr/bin/env python3
"""Moves encrypted rows from PostgreSQL and MariaDB into JetStream, and reads them back from there.

Each database is moved twice: live, and from a compressed dump. The script exits with 1 unless every
message arrives in order and `atrest move` stays within its memory limit.
"""
import argparse
import contextlib
import hashlib
import json
import os
import pathlib
import shlex
import struct
import subprocess
import sys
import tempfile
import time
from typing import Iterator

from cryptography.hazmat.primitives.ciphers.aead import AESGCM

import jetstream_server

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT / "harness/tests"))
from support.private_database import PrivateDatabase  # noqa: E402

KEY = "bench"
CHANNEL = b"orders"
MEMORY_MAX_MB = 300
ROWS_PER_INSERT = 1000
FIRST_TIMESTAMP_NS = 1_800_000_000 * 10**9


def varint(value: int) -> bytes:
    return bytes([value]) if value < 128 else bytes([value & 127 | 128]) + varint(value >> 7)


def payload_of(sequence: int) -> bytes:
    return b"%0100d" % sequence


def inserts(driver: str, count: int) -> Iterator[str]:
    """Yields statements that store the messages as a server with AES does (standalone.md 2.1)."""
    key = KEY.encode()
    name = b"." + CHANNEL
    prefix = bytes(len(hashlib.sha256(key).digest() + name))
    cipher = AESGCM(hashlib.sha256(prefix + hashlib.sha256(key).digest() + name).digest())
    literal = "'\\x{}'" if driver == "postgres" else "0x{}"
    yield f"INSERT INTO Channels (id, name) VALUES (1, '{CHANNEL.decode()}');\n"
    for first in range(1, count + 1, ROWS_PER_INSERT):
        rows = []
        for sequence in range(first, min(first + ROWS_PER_INSERT, count + 1)):
            nonce, timestamp = struct.pack(">IQ", 7, sequence), FIRST_TIMESTAMP_NS + sequence
            data = b"\x01" + nonce + cipher.encrypt(nonce, payload_of(sequence), None)
            blob = (b"\x08" + varint(sequence) + b"\x12" + varint(len(CHANNEL)) + CHANNEL
                    + b"\x22" + varint(len(data)) + data + b"\x28" + varint(timestamp))
            rows.append(f"(1,{sequence},{timestamp},{len(blob)},{literal.format(blob.hex())})")
        yield f"INSERT INTO Messages VALUES {','.join(rows)};\n"


def fill(database: PrivateDatabase, count: int) -> None:
    client = ["psql", "-qX", "-v", "ON_ERROR_STOP=1"] if database.driver == "postgres" \
        else ["mariadb"]
    with subprocess.Popen([*client, *database.client_options(), "stan"], stdin=subprocess.PIPE,
                          text=True) as process:
        assert process.stdin is not None
        process.stdin.writelines(inserts(database.driver, count))
    if process.returncode != 0:
        sys.exit("the rows could not be loaded")


def dump(database: PrivateDatabase, path: pathlib.Path) -> None:
    program = "pg_dump" if database.driver == "postgres" else "mariadb-dump"
    command = shlex.join([program, *database.client_options(), "stan"])
    subprocess.run(["bash", "-o", "pipefail", "-c",
                    f"{command} | gzip -1 > {shlex.quote(str(path))}"], check=True)


def check_stream(port: int, count: int) -> None:
    with contextlib.closing(jetstream_server.Client(port)) as client:
        stream = client.ask("$JS.API.STREAM.LIST", b"")["streams"][0]
        if stream["state"]["messages"] != count:
            sys.exit(f"JetStream has {stream['state']['messages']} of {count} messages")
        name = stream["config"]["name"]
        request = {"stream_name": name, "config": {"ack_policy": "none", "mem_storage": True,
                                                   "inactive_threshold": 60 * 10**9}}
        consumer = client.ask(f"$JS.API.CONSUMER.CREATE.{name}", json.dumps(request).encode())
        pull = f"$JS.API.CONSUMER.MSG.NEXT.{name}.{consumer['name']}"
        for done in range(0, count, jetstream_server.BATCH_MESSAGES):
            batch = min(jetstream_server.BATCH_MESSAGES, count - done)
            client.nats.publish(pull, b"%d" % batch, "message")
            for sequence in range(done + 1, done + batch + 1):
                if client.nats.next(client.messages).payload != payload_of(sequence):
                    sys.exit(f"message {sequence} in JetStream has another payload")


def move(options: argparse.Namespace, source: str, store: pathlib.Path) -> tuple[float, float]:
    """Returns the elapsed seconds and the peak resident memory in MB."""
    with jetstream_server.running(options.nats_server, store, KEY, "aes") as port:
        began = time.perf_counter()
        with subprocess.Popen([options.programs / "atrest", "move", source, "--key", KEY, "--to",
                               f"nats://127.0.0.1:{port}", "--decrypt"],
                              stdout=subprocess.DEVNULL) as process:
            _, status, usage = os.wait4(process.pid, 0)
            process.returncode = os.waitstatus_to_exitcode(status)
        seconds = time.perf_counter() - began
        if process.returncode != 0:
            sys.exit(f"`atrest move` ended with exit code {process.returncode}")
        check_stream(port, options.rows)
    return seconds, usage.ru_maxrss * 1024 / 1e6


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("nats_server", type=lambda path: pathlib.Path(path).resolve())
    parser.add_argument("--rows", type=int, default=1_000_000, help="(default: 1000000)")
    parser.add_argument("--drivers", nargs="+", default=["postgres", "mysql"])
    parser.add_argument("--programs", type=pathlib.Path, default=ROOT / "build/release/bin",
                        help="the folder with atrest and atrest-database")
    options = parser.parse_args()
    peak = 0.0
    for driver in options.drivers:
        with tempfile.TemporaryDirectory() as name, PrivateDatabase(
                options.programs / "atrest-database", driver, default_tuning=True) as database:
            folder = pathlib.Path(name)
            fill(database, options.rows)
            dump(database, folder / "dump.sql.gz")
            for kind, source in (("live", database.source()), ("dump", f"{folder}/dump.sql.gz")):
                seconds, megabytes = move(options, source, folder / kind)
                peak = max(peak, megabytes)
                print(f"{driver}, {kind}: {options.rows:,} messages, complete and in order, in "
                      f"{seconds:.1f} s and {megabytes:.0f} MB", flush=True)
    if peak > MEMORY_MAX_MB:
        print(f"MISSED move needs {peak:.0f} MB")
    return 1 if peak > MEMORY_MAX_MB else 0


if __name__ == "__main__":
    sys.exit(main())
