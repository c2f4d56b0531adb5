"""Samples of messages that a server removes, loses or brings back when it loads a stream."""
import pathlib
import shutil

from cryptography.hazmat.primitives.ciphers.aead import AESGCM

from jetstream_edits import (KEY, append_record, configured, cut, flip, golden, inspect, last_block,
                             records, update)
from jetstream_seal import NONCES, highway, open_key_file
from samples import FIXTURES, Arguments, Bench, sample

JETSTREAM = FIXTURES / "jetstream"
IN_2023_NS = 1_700_000_000 * 10**9
# The index that 2.10.27 writes for a new stream, without its checksum.
EMPTY_INDEX = bytes.fromhex("0b01 00000000000000 01 01000100000000 01 0000000000000000")
NEW_KEY = 'key: "a new key"'


@sample("over-limit:expired")
def limit_that_was_lowered(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.15.1/plain")
    update(orders, max_msgs=3)
    return inspect(store)


@sample("expired:expired", "ttl-ignored:deleted")
def max_age_and_a_message_that_never_expires(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.15.1/plain")
    shutil.rmtree(orders / "obs")
    for file in list(orders.glob("msgs/*")):
        file.unlink()
    update(orders, max_age=3600 * 10**9, allow_msg_ttl=True)
    append_record(orders / "msgs/1.blk", 1, "orders.new", b"old", timestamp_ns=IN_2023_NS)
    append_record(orders / "msgs/1.blk", 2, "orders.new", b"permanent",
                  b"NATS/1.0\r\nNats-TTL: never\r\n\r\n", IN_2023_NS)
    return inspect(store, release="2.14.5")


@sample("displaced-messages:deleted")
def overwritten_messages_that_count_against_a_limit(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.15.1/plain")
    update(orders, max_msgs=6, max_msgs_per_subject=1)
    (orders / "msgs/index.db").unlink()
    return inspect(store, release="2.14.5")


@sample("purged-at-first-sequence:deleted")
def stream_that_begins_at_its_first_seq(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.10.27/plain")
    update(orders, first_seq=1)
    return inspect(store, release="2.10.27")


@sample("consumer-overlooked:deleted")
def interest_stream_with_a_consumer_that_acknowledged_nothing(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.9.10/plain")
    update(orders, retention="interest")
    return inspect(store, release="2.9.10")


@sample("removed-messages-return:served_wrongly")
def change_of_cipher_that_forgets_deletions(bench: Bench) -> Arguments:
    store, _ = golden(bench, "2.9.10/aes")
    server = configured(bench, store, f'key: "{KEY}", cipher: chachapoly')
    return inspect(store, *server, release="2.9.10")


@sample("interrupted-purge:deleted")
def kill_during_a_purge(_: Bench) -> Arguments:
    return inspect(JETSTREAM / "crashes/purge-before-index/store", "--key", "crash-key-one")


@sample("last-block-compressed:deleted")
def kill_after_a_block_was_compressed(_: Bench) -> Arguments:
    return inspect(JETSTREAM / "crashes/last-block-compressed/store", "--key", "crash-key-one")


@sample("miswritten-block:deleted", without=("undecipherable-block",))
def purge_into_a_compressed_block(bench: Bench) -> Arguments:
    stores = bench.copy("jetstream/used/miswritten-blocks.tar.xz")
    return inspect(stores / "purged-aes/store", "--key", "a-long-enough-key")


@sample("damaged-compression:deleted")
def flipped_bit_in_a_compressed_block(bench: Bench) -> Arguments:
    store, stream = golden(bench, "2.15.1/s2-plain", "CMP")
    flip(stream / "msgs/1.blk", 60)
    (stream / "msgs/index.db").unlink()
    return inspect(store, release="2.15.1")


@sample("downgrade-compressed:deleted", "downgrade-tombstones:served_wrongly")
def downgrade_to_2_9(_: Bench) -> Arguments:
    return inspect(JETSTREAM / "2.10.27/s2-plain/store", release="2.9.10")


@sample("conversion-trap:harmless")
def compressed_blocks_that_a_key_would_destroy(_: Bench) -> Arguments:
    return inspect(JETSTREAM / "2.10.27/s2-plain/store")


@sample("compressed-conversion:deleted")
def encryption_of_compressed_blocks(bench: Bench) -> Arguments:
    store, _ = golden(bench, "2.10.27/s2-plain")
    return inspect(store, *configured(bench, store, NEW_KEY), release="2.10.27")


@sample("block-without-key:deleted")
def kill_before_the_key_of_a_new_block(_: Bench) -> Arguments:
    return inspect(JETSTREAM / "crashes/new-block-without-key/store", "--key", "crash-key-one")


@sample("empty-block-key:not_served")
def new_block_with_half_a_key_file(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.9.10/aes")
    (orders / "msgs/2.blk").touch()
    cut(shutil.copy(orders / "msgs/1.key", orders / "msgs/2.key"), 32)
    return inspect(store, "--key", KEY)


def empty(stream: pathlib.Path) -> None:
    """Makes a stream of 2.10 look as if it had never had a message or a consumer."""
    shutil.rmtree(stream / "obs")
    (stream / "msgs/1.blk").write_bytes(b"")
    index = EMPTY_INDEX
    if (stream / "meta.key").exists():
        seed = open_key_file((stream / "meta.key").read_bytes(), KEY.encode(), "$G", stream.name)
        assert seed
        nonce = bytes(NONCES["AES"])
        index = nonce + AESGCM(seed.key).encrypt(nonce, index, None)
    (stream / "msgs/index.db").write_bytes(index + highway(stream.name, index))


def encryption_of_an_empty_stream(bench: Bench, release: str) -> Arguments:
    store, orders = golden(bench, "2.10.27/plain")
    empty(orders)
    return inspect(store, *configured(bench, store, NEW_KEY), release=release)


@sample("unconverted-empty-block:unpredictable")
def encryption_of_an_empty_stream_by_2_11(bench: Bench) -> Arguments:
    return encryption_of_an_empty_stream(bench, "2.11.17")


@sample("empty-block-conversion:deleted")
def encryption_of_an_empty_stream_by_2_14(bench: Bench) -> Arguments:
    return encryption_of_an_empty_stream(bench, "2.14.5")


@sample("plaintext-after-restart:exposed")
def restart_with_an_empty_encrypted_stream(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.10.27/aes")
    empty(orders)
    return inspect(store, "--key", KEY, release="2.10.27")


@sample("kept-displaced-messages:unpredictable")
def rescue_of_displaced_messages(bench: Bench) -> Arguments:
    _, *options = overwritten_messages_that_count_against_a_limit(bench)
    return ["rescue", *options, "--out", bench.folder / "rescued"]


@sample("messages-may-be-displaced:unpredictable")
def full_stream_that_has_lost_its_indexes_in_an_upgrade(bench: Bench) -> Arguments:
    store, stream = golden(bench, "2.9.10/plain")
    update(stream, max_msgs=10)
    for index in (*stream.glob("msgs/*.idx"), *stream.glob("msgs/*.fss")):
        index.unlink()
    return inspect(store, release="2.15.1")


@sample("subject-misindexed:served_wrongly")
def index_that_hides_the_oldest_message_of_a_subject(bench: Bench) -> Arguments:
    store = bench.copy("jetstream/used/2.12.15-subject-misindexed.tar.xz") / "store"
    return inspect(store, release="2.15.1")


@sample("tombstone-block-misplaced:unpredictable")
def many_blocks_of_which_one_has_only_a_tombstone(bench: Bench) -> Arguments:
    store, stream = golden(bench, "2.10.27/plain")
    (stream / "msgs/index.db").unlink()
    block = last_block(stream)
    last = max(record.sequence for record in records(block))
    blocks = [block.with_stem(str(int(block.stem) + 1 + offset)) for offset in range(33)]
    append_record(blocks.pop(16), last + 1 | 1 << 62, "", b"")
    for sequence, later in enumerate(blocks, last + 1):
        append_record(later, sequence, "orders.new", b"x")
    return inspect(store, release="2.11.17")


@sample("empty-stream-not-indexed:unpredictable")
def emptied_stream_as_release_0_6_copied_it(bench: Bench) -> Arguments:
    store, stream = golden(bench, "2.10.27/plain")
    (stream / "msgs/1.blk").write_bytes(b"")
    append_record(stream / "msgs/1.blk", 1 << 63 | 20, "", b"")
    return inspect(store, release="2.9.10")
