"""An adapter for a small store with its own format. Usage: planted_store.py [TRAIT...]

The file `check` recognises the key, and `log` has one encrypted and authenticated record for each
message. The ciphers are built from hashes so that the store needs only the standard library.

These traits keep the store correct, but resemble a fault from outside:
  write-ahead   Each record is also written to a file that is emptied at the next start.
  backup        Each stop copies the log to a new file.
  compressed    Messages are compressed before they are encrypted.
  padded        Records fill whole pages, and the log is preallocated.
  headers       Each record begins with a long text and with the store's random identity.
  base64        Records are stored in base64.
  digests       Each record has the digest of its payload under the key.
  envelope      A random data key encrypts the records, and the user's key encrypts the data key.
  numbered      The nonce is the number of the record. It needs `envelope`.
  one-file      The key check is the header of the log.
  catalogue     A large file without messages is verified at each start.
  help-text     A file has ordinary text, among it the keys and payloads of the scenarios.
  as-text       Messages are encoded in base64 before they are compressed.
  pool          A file has 10 MiB of random bytes that never change.
  slow-start    Each start takes more than a second.
  elsewhere     The messages are kept outside the directory.

These traits are faults:
  ecb                  The cipher is a block cipher in ECB mode, with a new key for each record.
  second-is-ecb        The store names two ciphers of its own, and the second one is `ecb`.
  fixed-iv             All records have the same nonce.
  deterministic        The nonce is a digest of the message.
  restarting-nonce     The nonce is a counter that begins anew at each start.
  nonce-saved-at-stop  The nonce is a counter that only a clean stop saves.
  channel-nonce        The nonce is the message's sequence in its channel.
  clock-nonce          The nonce is the second of the start, with the number of the record since.
  weak-write-ahead     The write-ahead file has its own counter, which begins anew at each start.
  unencrypted          Records are not encrypted. Other traits may still compress or encode them.
  xor                  Records are XORed with a constant.
  constant-key         The key is checked, but a built-in one encrypts the records.
  readable-key         The data key is stored in plaintext, next to the key check.
  leftover-key         A rotation keeps the earlier file with the data key. It needs `envelope`.
  unauthenticated      The tags of the records are not verified.
  drops-damaged        A record with a wrong tag is passed over silently.
  mapped-copy          Payloads are copied in plaintext to a file that is mapped into memory.
  short-inline         Payloads of less than 12 bytes are also stored in plaintext.
  late-plaintext       The payloads after the hundredth are also stored in plaintext.
"""
import base64
import hashlib
import hmac
import json
import mmap
import os
import sys
import time
import zlib

TRAITS = set(sys.argv[1:])
SETTINGS = {"store", "encrypt", "cipher", "key_variable", "key_option", "previous_key"}
PAGE_BYTES = 4096
PREALLOCATED_BYTES = 1 << 18
NONCE_BYTES = BLOCK_BYTES = 16
KEY_BYTES = TAG_BYTES = 32
CHECK_BYTES = NONCE_BYTES + TAG_BYTES + KEY_BYTES
BANNER = "".join(f"field {number} of the record header is reserved; " for number in range(30))
HELP = ("The key comes from the command line or from the environment. Choose a long and winding "
        'key. This is a text for nobody else, with "quotes", and one of many lines\n') * 2


class Refused(Exception):
    pass


def digest(key: bytes, data: bytes) -> bytes:
    return hmac.digest(key, data, "sha256")


def xor(left: bytes, right: bytes) -> bytes:
    return (int.from_bytes(left, "big") ^ int.from_bytes(right, "big")).to_bytes(len(left), "big")


def stream_cipher(key: bytes, nonce: bytes, data: bytes) -> bytes:
    return xor(data, hashlib.shake_128(key + nonce).digest(len(data)))


def ecb_cipher(key: bytes, data: bytes) -> bytes:
    """A Feistel network with one round key is its own inverse. A partial block is only masked."""
    whole = len(data) - len(data) % BLOCK_BYTES
    result = bytearray()
    for at in range(0, whole, BLOCK_BYTES):
        left, right = data[at:at + 8], data[at + 8:at + BLOCK_BYTES]
        for _ in range(3):
            left, right = right, xor(left, hashlib.md5(key + right).digest()[:8])
        result += right + left
    return bytes(result) + stream_cipher(key, b"", data[whole:])


def cipher(key: bytes, nonce: bytes, data: bytes) -> bytes:
    """Encrypts and decrypts."""
    if not key or "unencrypted" in TRAITS:
        return data
    if "ecb" in TRAITS:
        return ecb_cipher(digest(key, nonce), data)
    if "xor" in TRAITS:
        return xor(data, b"\x5a" * len(data))
    return stream_cipher(key, nonce, data)


def packed(message: bytes) -> bytes:
    if "as-text" in TRAITS:
        message = base64.b64encode(message)
    # Without these bytes it is raw deflate.
    return zlib.compress(message)[2:-4] if "compressed" in TRAITS else message


def unpacked(message: bytes) -> bytes:
    if "compressed" in TRAITS:
        message = zlib.decompress(message, -15)
    return base64.b64decode(message) if "as-text" in TRAITS else message


class Store:
    def __init__(self, directory: str, key: bytes, previous_key: bytes) -> None:
        self.directory = directory + ("-elsewhere" if "elsewhere" in TRAITS else "")
        os.makedirs(self.directory, exist_ok=True)
        self.check_file = "log" if "one-file" in TRAITS else "check"
        self.end = CHECK_BYTES if "one-file" in TRAITS else 0
        self.key = self.unlock(key, previous_key)
        self.messages: list[tuple[str, bytes]] = []
        self.records = 0
        time.sleep(1.05 if "slow-start" in TRAITS else 0)
        self.started = int(time.time())
        self.written = 0  # The records since this start.
        self.saved_counter = int(self.read("counter") or 0)
        self.write_other_files()
        self.load()

    def path(self, name: str) -> str:
        return os.path.join(self.directory, name)

    def read(self, name: str) -> bytes:
        if not os.path.exists(self.path(name)):
            return b""
        with open(self.path(name), "rb") as file:
            return file.read()

    def write(self, name: str, data: bytes, offset: int | None = None) -> None:
        """Appends unless an offset is given."""
        with open(os.open(self.path(name), os.O_RDWR | os.O_CREAT), "r+b") as file:
            file.seek(offset or 0, os.SEEK_END if offset is None else os.SEEK_SET)
            file.write(data)

    def unlock(self, key: bytes, previous_key: bytes) -> bytes:
        """Returns the key of the records. The check has a salt, a tag and room for a data key."""
        check = self.read(self.check_file)[:CHECK_BYTES]
        if not check:
            check = self.lock(key, os.urandom(KEY_BYTES))
        salt, tag, kept = check[:NONCE_BYTES], check[NONCE_BYTES:-KEY_BYTES], check[-KEY_BYTES:]
        known = [each for each in (key, previous_key or key) if digest(each, salt) == tag]
        if not known:
            raise Refused("the key is wrong or missing")
        data_key = kept if "readable-key" in TRAITS else stream_cipher(known[0], salt, kept)
        if known[0] != key:
            if "leftover-key" in TRAITS:
                self.write("check.previous", check, 0)
            self.lock(key, data_key)
        if key and "constant-key" in TRAITS:
            return b"built in"
        return data_key if key and TRAITS & {"envelope", "readable-key"} else key

    def lock(self, key: bytes, data_key: bytes) -> bytes:
        salt = os.urandom(NONCE_BYTES)
        kept = data_key if "readable-key" in TRAITS else stream_cipher(key, salt, data_key)
        check = salt + digest(key, salt) + kept
        self.write(self.check_file, check, 0)
        return check

    def write_other_files(self) -> None:
        if TRAITS & {"write-ahead", "weak-write-ahead"}:
            self.write("wal", b"")
            os.truncate(self.path("wal"), 0)
        if "padded" in TRAITS and len(self.read("log")) == self.end:
            self.write("log", bytes(PREALLOCATED_BYTES))
        if "headers" in TRAITS and not self.read("identity"):
            self.write("identity", os.urandom(700))
        if "pool" in TRAITS and not os.path.exists(self.path("a-pool")):
            self.write("a-pool", os.urandom(10 << 20))
        if "help-text" in TRAITS:
            self.write("help", HELP.encode())
        if "catalogue" in TRAITS:
            catalogue = hashlib.shake_128(b"catalogue").digest(1 << 16)
            if self.read("catalogue") not in (b"", catalogue):
                raise Refused("the catalogue is damaged")
            self.write("catalogue", catalogue, 0)
        if "mapped-copy" in TRAITS:
            self.write("redo", bytes(PREALLOCATED_BYTES), 0)
            with open(self.path("redo"), "r+b") as file:
                self.redo = mmap.mmap(file.fileno(), 0)
            self.redo[:] = bytes(PREALLOCATED_BYTES)  # Later writes cause no page fault.

    def header(self) -> bytes:
        return BANNER.encode() + self.read("identity") if "headers" in TRAITS else b""

    def next_nonce(self, channel: str, message: bytes) -> bytes:
        counters = {"fixed-iv": 0, "numbered": self.records, "restarting-nonce": self.written,
                    "nonce-saved-at-stop": self.saved_counter + self.written,
                    "clock-nonce": self.started << 32 | self.written,
                    "channel-nonce": len(self.payloads_of(channel))}
        for trait, counter in counters.items():
            if trait in TRAITS:
                return counter.to_bytes(NONCE_BYTES, "big")
        if "deterministic" in TRAITS:
            return digest(self.key, message)[:NONCE_BYTES]
        return os.urandom(NONCE_BYTES)

    def encode(self, message: bytes, nonce: bytes) -> bytes:
        """A frame is its size and a record of a header, a digest, a nonce, data and a tag."""
        label = digest(self.key, message if "digests" in TRAITS else nonce)
        record = self.header() + label + nonce + cipher(self.key, nonce, packed(message))
        record += digest(self.key, b"%d" % self.records + record)
        if "base64" in TRAITS:
            record = base64.b64encode(record)
        frame = len(record).to_bytes(4, "big") + record
        return frame + bytes(-len(frame) % PAGE_BYTES if "padded" in TRAITS else 0)

    def decode(self, record: bytes) -> bytes | None:
        if "base64" in TRAITS:
            record = base64.b64decode(record)
        record, tag = record[:-TAG_BYTES], record[-TAG_BYTES:]
        if tag != digest(self.key, b"%d" % self.records + record):
            if "drops-damaged" in TRAITS:
                return None
            if "unauthenticated" not in TRAITS:
                raise Refused(f"record {self.records} is damaged")
        record = record[len(self.header()) + TAG_BYTES:]
        return unpacked(cipher(self.key, record[:NONCE_BYTES], record[NONCE_BYTES:]))

    def load(self) -> None:
        log = self.read("log")
        while size := int.from_bytes(log[self.end:self.end + 4], "big"):
            if message := self.decode(log[self.end + 4:self.end + 4 + size]):
                channel, _, payload = message.partition(b"\0")
                self.messages.append((channel.decode(errors="replace"), payload))
            self.records += 1
            self.end += 4 + size + (-(4 + size) % PAGE_BYTES if "padded" in TRAITS else 0)

    def payloads_of(self, channel: str) -> list[bytes]:
        return [payload for name, payload in self.messages if name == channel]

    def append(self, channel: str, payload: bytes) -> None:
        message = channel.encode() + b"\0" + payload
        frame = self.encode(message, self.next_nonce(channel, message))
        if "write-ahead" in TRAITS:
            self.write("wal", frame)
        if "weak-write-ahead" in TRAITS:
            self.write("wal", stream_cipher(self.key, b"%d" % self.written, message))
        if "mapped-copy" in TRAITS:
            self.redo.write(payload)
        if ("short-inline" in TRAITS and len(payload) < 12
                or "late-plaintext" in TRAITS and self.records >= 100):
            self.write("index", payload)
        self.write("log", frame, self.end)
        self.end += len(frame)
        self.records += 1
        self.written += 1
        self.messages.append((channel, payload))

    def close(self) -> None:
        if "backup" in TRAITS:
            self.write(f"backup.{self.records}", self.read("log"), 0)
        if "nonce-saved-at-stop" in TRAITS:
            self.write("counter", b"%d" % (self.saved_counter + self.written), 0)


class Adapter:
    """Each request is answered by the method of the same name."""

    store: Store  # It exists only after a successful start.

    def hello(self, request: dict) -> dict:
        rotation = ["key_rotation"] if "envelope" in TRAITS else []
        ciphers = {"ciphers": ["AES", "BLOCKS"]} if "second-is-ecb" in TRAITS else {}
        return {"protocol": 1, "name": "planted-store", "version": "1", **ciphers,
                "capabilities": ["file", "kill", *rotation]}

    def start(self, request: dict) -> dict:
        settings = request["settings"]
        if settings.get("cipher") == "BLOCKS":
            TRAITS.add("ecb")
        elif set(settings) - SETTINGS or settings.get("cipher", "AES") != "AES":
            return {"unimplemented": "the store has one cipher and no tuning"}
        key = base64.b64decode(settings.get("key_variable") or settings.get("key_option") or "")
        if not settings.get("encrypt") and "key_option" not in settings:
            key = b""
        elif not key:
            raise Refused("encryption needs a key")
        previous_key = base64.b64decode(settings.get("previous_key", ""))
        self.store = Store(request["directory"], key, previous_key)
        return {}

    def publish(self, request: dict) -> dict:
        for payload in request["payloads"]:
            self.store.append(request["channel"], base64.b64decode(payload))
        return {"acked": len(request["payloads"])}

    def read(self, request: dict) -> dict:
        payloads = self.store.payloads_of(request["channel"])
        positions = {"first": 1, "last": len(payloads), "new": len(payloads) + 1}
        first = positions.get(request["from"], request.get("sequence", 0))
        messages = [{"sequence": sequence, "subject": request["channel"],
                     "payload": base64.b64encode(payload).decode()}
                    for sequence, payload in enumerate(payloads, 1) if sequence >= first]
        return {"messages": messages[:request.get("max")]}

    def stop(self, request: dict) -> dict:
        self.store.close()
        return {}

    def wait(self, request: dict) -> dict:
        time.sleep(request["ms"] / 1000)
        return {}


def main() -> None:
    adapter = Adapter()
    for line in sys.stdin:
        request = json.loads(line)
        handler = getattr(adapter, request["do"], lambda _: {"unimplemented": "no such request"})
        try:
            response = handler(request)
        except (Refused, ValueError, zlib.error) as refusal:
            response = {"error": str(refusal)}
        print(json.dumps({"id": request["id"], **response}), flush=True)


if __name__ == "__main__":
    main()
