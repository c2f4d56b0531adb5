"""A store with a journal, for the tests of evidence. Usage: journal_store.py [TRAIT...]

The file `data` has the messages up to the last stop, and `journal` has the later ones.

These traits keep the store correct:

  three-ciphers  It lists three ciphers, and `two-ciphers` lists two.
  fixed          It refuses to encrypt a plaintext store, to switch ciphers and to rotate its key.
  silent         It logs nothing.
  hides-cipher   It does not report the cipher in use.
  no-kill        It does not declare the capability `kill`.
  keyed-only     It cannot be opened without a key.
  needs-key      It refuses every start without a key, and `declares-key` says so.
  elsewhere      Its files are outside the directory.
  sparse         It maps a file of 8 GiB, and a thread keeps replacing a temporary file.

These traits are faults:

  discards-on-X  A refusal removes the journal. X is key, no-key, cipher or plaintext.
  breaks-on-X    Such a refusal removes the file `data` if there is a journal.
  keeps-cipher   It ignores a change of cipher.
  remembers-key  A start without a key uses the previous one.
  plain-third    The third cipher does not encrypt.
  prints-key     The key is printed to standard error.
  error-has-key  The refusal of a damaged store quotes the key.
  forgets        A start after a kill ignores the journal.
  rotation-drops A key rotation ignores the journal.
  trusts-length  A length beyond the end of a file is taken for a torn write.
  far-copy       With `sparse`, payloads are copied to the far end of the mapped file.
  drops-a-pair   A cipher switch drops an empty message that follows a large one in its channel.
  drops-sixth    A cipher switch drops the sixth message of a short history.
  copies-a-pair  Such a large message is copied to a file in plaintext when the empty one arrives.
  second-leaks-X With the second cipher, a large message leaks X: payload, key, log or key-to-log.
  lacks-switch   It answers "unimplemented" to a cipher switch, which is no fault by itself.
  never-starts   Every start is refused.
"""
import hashlib
import hmac
import mmap
import os
import sys
import threading
import zlib
from collections.abc import Iterable

import atrest_adapter
from atrest_adapter import Refused, Settings

TRAITS = set(sys.argv[1:])
CIPHERS = ["ONE", "TWO", "THREE"]
SPARSE_BYTES = 8 << 30
LARGE_BYTES = 65536
HEADER_BYTES = 8
NONCE_BYTES = 16
TAG_BYTES = 32


def key_check(key: bytes, cipher: str) -> bytes:
    return hmac.digest(key, cipher.encode(), "sha256")


def sync(path: str) -> None:
    os.fsync(descriptor := os.open(path, os.O_RDONLY))
    os.close(descriptor)


class JournalStore(atrest_adapter.Store):
    ciphers = CIPHERS[:3 if "three-ciphers" in TRAITS else 2 if "two-ciphers" in TRAITS else 1]
    capabilities = ["file", *([] if "no-kill" in TRAITS else ["kill"]),
                    *([] if "fixed" in TRAITS else ["key_rotation"]),
                    *(["always_encrypts"] if "declares-key" in TRAITS else [])]
    last_key: bytes | None = None

    def open(self, directory: str, settings: Settings) -> None:
        if "never-starts" in TRAITS:
            raise Refused("the licence has expired")
        if "keyed-only" in TRAITS and not settings.key:
            raise atrest_adapter.Unimplemented("the store always encrypts")
        if "silent" not in TRAITS:
            print("opening", (settings.key or b"").hex() if "prints-key" in TRAITS else "the store")
        self.directory = directory + ("-elsewhere" if "elsewhere" in TRAITS else "")
        os.makedirs(self.directory, exist_ok=True)
        if "remembers-key" in TRAITS:
            settings.key = JournalStore.last_key = settings.key or self.last_key
            settings.cipher = CIPHERS[0]
        wanted = (settings.key or b"", settings.cipher)
        data, journal = self.read("data"), self.read("journal")
        if journal and not data:
            raise Refused("the data file is missing")
        self.key, self.cipher = self.unlock(data[:TAG_BYTES]) if data else wanted
        if "lacks-switch" in TRAITS and self.key and self.cipher != settings.cipher:
            raise atrest_adapter.Unimplemented("the cipher is fixed")
        if "needs-key" in TRAITS and not settings.key:
            raise Refused("a key is required")
        self.messages: list[bytes] = []
        self.load(data[TAG_BYTES:], may_be_torn=False)
        if "forgets" not in TRAITS and not ("rotation-drops" in TRAITS and settings.previous_key):
            self.load(journal, may_be_torn=True)
        if "drops-a-pair" in TRAITS and self.key and self.cipher != settings.cipher:
            self.messages = [one for index, one in enumerate(self.messages)
                             if not self.large_before(index)]
        if "drops-sixth" in TRAITS and self.key and self.cipher != settings.cipher:
            self.messages = [one for one in self.messages if b"#000006" not in one]
        if "keeps-cipher" in TRAITS and self.cipher and settings.key:
            wanted = (settings.key, self.cipher)
        self.key, self.cipher = wanted
        self.checkpoint()
        if "hides-cipher" not in TRAITS:
            self.declare_cipher(self.cipher)
        if "sparse" in TRAITS:
            self.map_and_churn()

    def unlock(self, check: bytes) -> tuple[bytes, str]:
        """The key and the cipher of the files, unless the start is refused."""
        key = self.settings.key or b""
        candidates = [(b"", ""), *((one, cipher) for one in (key, self.settings.previous_key or key)
                                   for cipher in self.ciphers)]
        found = next((each for each in candidates if key_check(*each) == check), None)
        if found and ("fixed" not in TRAITS or found == (key, self.settings.cipher)):
            return found
        cause = ("cipher" if found[0] else "plaintext") if found else "key" if key else "no-key"
        if f"discards-on-{cause}" in TRAITS:
            self.write("journal", b"")
        if f"breaks-on-{cause}" in TRAITS and self.read("journal"):
            os.remove(f"{self.directory}/data")
        raise Refused(f"the files do not fit ({cause})")

    def large_before(self, index: int) -> bytes:
        """The large message that this one follows in its channel, if this one is empty."""
        channel, payload = self.messages[index].split(b"\0", 1)
        earlier = [] if payload else [one for one in self.messages[:index]
                                      if one.startswith(channel + b"\0")]
        return earlier[-1] if earlier and len(earlier[-1]) > LARGE_BYTES else b""

    def map_and_churn(self) -> None:
        with open(f"{self.directory}/cache", "a+b") as file:
            file.truncate(SPARSE_BYTES)
            self.cache = mmap.mmap(file.fileno(), 0)
        self.cache[:5] = b"cache"
        self.cache.seek(SPARSE_BYTES - (1 << 20))
        self.is_closing = threading.Event()
        self.thread = threading.Thread(target=self.churn, daemon=True)
        self.thread.start()

    def churn(self) -> None:
        while not self.is_closing.wait(0.005):
            self.write("scratch", b"")
            os.remove(f"{self.directory}/scratch")

    def read(self, name: str) -> bytes:
        if not os.path.exists(f"{self.directory}/{name}"):
            return b""
        with open(f"{self.directory}/{name}", "rb") as file:
            return file.read()

    def write(self, name: str, data: bytes, mode: str = "wb") -> None:
        with open(f"{self.directory}/{name}", mode) as file:
            file.write(data)
        sync(f"{self.directory}/{name}")

    def crypt(self, nonce: bytes, data: bytes) -> bytes:
        if not self.key or ("plain-third" in TRAITS and self.cipher == CIPHERS[2]):
            return data
        stream = hashlib.shake_128(self.key + self.cipher.encode() + nonce).digest(len(data))
        mixed = int.from_bytes(data, "big") ^ int.from_bytes(stream, "big")
        return mixed.to_bytes(len(data), "big")

    def frame(self, index: int) -> bytes:
        nonce = index.to_bytes(4, "big") + os.urandom(NONCE_BYTES - 4)
        record = nonce + self.crypt(nonce, self.messages[index])
        record += hmac.digest(self.key, record, "sha256")
        size = len(record).to_bytes(4, "big")
        return size + zlib.crc32(size).to_bytes(4, "big") + record

    def load(self, data: bytes, may_be_torn: bool) -> None:
        while data:
            end = HEADER_BYTES + int.from_bytes(data[:4], "big")
            has_header = zlib.crc32(data[:4]).to_bytes(4, "big") == data[4:HEADER_BYTES]
            written = len(data.rstrip(b"\0"))
            is_short = written < end - HEADER_BYTES and (has_header or "trusts-length" in TRAITS)
            if may_be_torn and (written < HEADER_BYTES or is_short):
                return
            record, tag = data[HEADER_BYTES:end - TAG_BYTES], data[end - TAG_BYTES:end]
            if not has_header or hmac.digest(self.key, record, "sha256") != tag:
                raise Refused("damaged " + (self.key.hex() if "error-has-key" in TRAITS else ""))
            if int.from_bytes(record[:4], "big") == len(self.messages):
                self.messages.append(self.crypt(record[:NONCE_BYTES], record[NONCE_BYTES:]))
            data = data[end:]

    def checkpoint(self) -> None:
        frames = map(self.frame, range(len(self.messages)))
        self.write("new", key_check(self.key, self.cipher) + b"".join(frames))
        os.rename(f"{self.directory}/new", f"{self.directory}/data")
        self.write("journal", b"")

    def append(self, channel: str, payload: bytes) -> None:
        self.messages.append(channel.encode() + b"\0" + payload)
        self.write("journal", self.frame(len(self.messages) - 1), "ab")
        if "copies-a-pair" in TRAITS:
            self.write("spill", self.large_before(len(self.messages) - 1), "ab")
        if "far-copy" in TRAITS:
            self.cache.write(payload)
        if self.key and self.cipher == CIPHERS[1] and len(payload) > LARGE_BYTES:
            self.leak(payload[:100])

    def leak(self, payload: bytes) -> None:
        for file_trait, log_trait, secret in (("payload", "log", payload),
                                              ("key", "key-to-log", self.key)):
            if f"second-leaks-{file_trait}" in TRAITS:
                self.write("spill", secret, "ab")
            if f"second-leaks-{log_trait}" in TRAITS:
                print(secret.decode(), flush=True)

    def scan(self, channel: str) -> Iterable[tuple[int, bytes]]:
        prefix = channel.encode() + b"\0"
        return enumerate((one[len(prefix):] for one in self.messages if one.startswith(prefix)), 1)

    def close(self) -> None:
        if "sparse" in TRAITS:
            self.is_closing.set()
            self.thread.join()
            self.cache.close()
        self.checkpoint()


if __name__ == "__main__":
    atrest_adapter.serve(JournalStore)
