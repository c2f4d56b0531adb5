"""Samples of JetStream blocks that are in plaintext, or that a server does not convert."""
import hmac
import shutil

from cryptography.hazmat.primitives.ciphers.aead import AESGCM
from jetstream_edits import KEY, configured, golden, inspect, update
from jetstream_seal import highway, open_file, open_key_file
from samples import FIXTURES, Arguments, Bench, sample

ORDERS = "jetstream/$G/streams/ORDERS"


@sample("plaintext-block:exposed", "plaintext-leftover:exposed")
def plaintext_block_and_its_stray_copy(bench: Bench) -> Arguments:
    store = bench.copy("jetstream/2.9.10/aes/store")
    block = FIXTURES / "jetstream/2.9.10/plain/store" / ORDERS / "msgs/1.blk"
    for name in ("1.blk", "1.tmp"):
        shutil.copy(block, store / ORDERS / "msgs" / name)
    (store / ORDERS / "msgs/1.key").unlink()
    return ["inspect", store, "--key", "golden-key-1", "--json"]


@sample("partly-encrypted:exposed")
def plaintext_records_within_a_stray_file(bench: Bench) -> Arguments:
    store = bench.copy("jetstream/2.9.10/aes/store")
    (store / "jetstream/notes").write_bytes(
        b"#" + (FIXTURES / "jetstream/2.9.10/plain/store" / ORDERS / "msgs/1.blk").read_bytes())
    return ["inspect", store, "--key", "golden-key-1", "--json"]


@sample("blocks-stay-plaintext:exposed")
def first_key_for_an_old_stream(bench: Bench) -> Arguments:
    store, _ = golden(bench, "2.15.1/blocks-plain")
    return inspect(store, *configured(bench, store, 'key: "a first key"'), release="2.15.1")


@sample("conversion-deadline:harmless", without=("blocks-stay-plaintext",))
def first_key_for_a_stream_with_a_long_window(bench: Bench) -> Arguments:
    store, stream = golden(bench, "2.15.1/blocks-plain", "BLK")
    update(stream, duplicate_window=100 * 365 * 86400 * 10**9)
    return inspect(store, *configured(bench, store, 'key: "a first key"'), release="2.15.1")


def change_with_a_plaintext_index(bench: Bench, settings: str) -> Arguments:
    store, stream = golden(bench, "2.15.1/blocks-aes", "BLK")
    seed = open_key_file((stream / "meta.key").read_bytes(), KEY.encode(), "$G", "BLK")
    index = stream / "msgs/index.db"
    plaintext = open_file(seed, index.read_bytes()[:-8]) if seed else None
    assert plaintext
    index.write_bytes(plaintext + highway("BLK", plaintext))
    return inspect(store, *configured(bench, store, settings), release="2.15.1")


@sample("blocks-keep-previous-key:deleted")
def key_change_of_an_old_stream_that_was_encrypted_later(bench: Bench) -> Arguments:
    return change_with_a_plaintext_index(bench, f'key: "the next key"\nprev_key: "{KEY}"')


@sample("blocks-keep-previous-key:exposed")
def key_change_that_has_left_closed_blocks_behind(bench: Bench) -> Arguments:
    store, stream = golden(bench, "2.15.1/blocks-aes", "BLK")
    key_file = stream / "msgs/1.key"
    seed = open_key_file(key_file.read_bytes(), KEY.encode(), "$G", "BLK:1")
    assert seed
    retired = AESGCM(hmac.digest(b"the retired key", b"$GBLK:1", "sha256"))
    key_file.write_bytes(seed.nonce + retired.encrypt(seed.nonce, seed.key, None))
    settings = f'key: "{KEY}"\nprev_key: "the retired key"\ncipher: aes'
    return inspect(store, *configured(bench, store, settings), release="2.15.1")


@sample("blocks-keep-cipher:harmless")
def cipher_change_of_an_old_stream_that_was_encrypted_later(bench: Bench) -> Arguments:
    return change_with_a_plaintext_index(bench, f'key: "{KEY}"\ncipher: chacha')
