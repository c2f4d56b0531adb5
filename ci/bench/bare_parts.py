"""What a server cannot do without for one message, each part timed alone: the cipher with one
copy, the checksum, writing and syncing a file, writing to a socket."""
import json
import os
import pathlib
import socket
import subprocess
import tempfile
import time

from server_process import free_port

PIECE = b"x" * 2**20
PIECES = 128
SOCKET_PIECE = 2**16  # fits the buffers of a connection, so that one thread can be both ends


def file_seconds_per_byte(folder: pathlib.Path) -> float:
    with tempfile.TemporaryFile(dir=folder, buffering=0) as file:
        began = time.perf_counter()
        for _ in range(PIECES):
            file.write(PIECE)
        os.fsync(file)
        return (time.perf_counter() - began) / file.tell()


def socket_seconds_per_byte() -> float:
    seconds, sent = 0.0, 0
    piece = PIECE[:SOCKET_PIECE]
    with socket.create_server(("127.0.0.1", free_port())) as listener, \
            socket.create_connection(listener.getsockname()) as writer, \
            listener.accept()[0] as reader:
        writer.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        while sent < PIECES * len(PIECE):
            began = time.perf_counter()
            size = writer.send(piece, socket.MSG_DONTWAIT)
            seconds += time.perf_counter() - began
            sent += len(reader.recv(size, socket.MSG_WAITALL))
    return seconds / sent


def seconds_per_message(parts: pathlib.Path, folder: pathlib.Path,
                        size: int) -> dict[str, list[float]]:
    """By cipher: to publish, to replay, for both. PARTS: the program atrest-parts."""
    timed = json.loads(subprocess.check_output([parts, "server", str(size)]))
    checksum = timed.pop("checksum")
    storing = checksum + size * file_seconds_per_byte(folder)
    sending = checksum + size * socket_seconds_per_byte()
    sums = {cipher: [it["seal"] + storing, it["open"] + sending] for cipher, it in timed.items()}
    return {cipher: [*two, sum(two)] for cipher, two in sums.items()}
