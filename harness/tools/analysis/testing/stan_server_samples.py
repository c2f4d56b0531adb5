"""Samples of what a NATS Streaming server does with its keys, limits and other options."""
import os
import struct
import zlib

from samples import FIXTURES, Arguments, Bench, sample
from sql_dumps import sample_for_files_and_sql
from stan_inputs import KEYS, empty_store, inspect, inspect_recorded, small_store
from support.stan_store import TIME_NS, field

DEFAULT_MAX_BYTES = 1_024_000_000
AES = FIXTURES / "stores/aes/store"
# A server with max_msgs 10 has written this store, whose three slices hold 11 messages.
SLICES = FIXTURES / "stores/slices-and-limits/store"


@sample_for_files_and_sql("start-refused:no_start")
def other_cluster_id(bench: Bench) -> Arguments:
    return inspect_recorded(AES, "aes", "--", "-encrypt", "-cid", "production")


@sample("second-start-refused:no_start")
def truncation_option_left_in_place(bench: Bench) -> Arguments:
    return inspect_recorded(AES, "aes", "--", "-encrypt", "-file_truncate_bad_eof")


@sample_for_files_and_sql("delivered-as-ciphertext:served_wrongly")
def server_without_encryption(bench: Bench) -> Arguments:
    return inspect(AES, "--", "-max_msgs", "0")


@sample_for_files_and_sql("delivered-as-ciphertext:unpredictable")
def key_not_given(bench: Bench) -> Arguments:
    return inspect(AES)


@sample_for_files_and_sql("undeliverable-messages:not_served")
def key_changed_without_resealing(bench: Bench) -> Arguments:
    return inspect(FIXTURES / "stores/two-keys/store", "--key", "second key")


@sample_for_files_and_sql("only-key-form:unpredictable")
def key_file_with_a_trailing_newline(bench: Bench) -> Arguments:
    return inspect(AES, "--key-file", bench.write("key", KEYS["aes"] + "\n"))


@sample_for_files_and_sql("inactive-channel:harmless")
def long_limit_on_inactivity(bench: Bench) -> Arguments:
    return inspect_recorded(AES, "aes", "--", "-encrypt", "-mi", "1h")


@sample_for_files_and_sql("inactive-channel:unpredictable")
def short_limit_on_inactivity(bench: Bench) -> Arguments:
    return inspect_recorded(AES, "aes", "--", "-encrypt", "-mi", "1s")


@sample("beyond-limits:unpredictable")
def limit_that_may_be_new(bench: Bench) -> Arguments:
    return inspect_recorded(SLICES, "slices-and-limits", "--", "-encrypt", "-mm", "10")


@sample("discarded-by-limits:expired")
def limit_that_is_unchanged(bench: Bench) -> Arguments:
    return inspect_recorded(SLICES, "slices-and-limits", "--same-limits", "--", "-encrypt",
                            "-mm", "10")


@sample("lowered-limits:deleted")
def limit_that_excludes_a_whole_slice(bench: Bench) -> Arguments:
    return inspect_recorded(SLICES, "slices-and-limits", "--", "-encrypt", "-mm", "1")


@sample("beyond-default-limits:unpredictable")
def more_bytes_than_a_server_keeps_by_default(bench: Bench) -> Arguments:
    """The payloads are holes in the data file, so they take no space."""
    store = empty_store(bench)
    store.append("images", [])
    payload, tail = bytes(1_000_000), field(5, TIME_NS)
    payload_head = field(4, payload)[:-len(payload)]
    channel = store.folder / "images"
    with open(channel / "msgs.1.dat", "r+b") as data, open(channel / "msgs.1.idx", "ab") as index:
        data.seek(0, os.SEEK_END)
        for sequence in range(1, DEFAULT_MAX_BYTES // len(payload) + 1):
            head = field(1, sequence) + field(2, "images") + payload_head
            size = len(head) + len(payload) + len(tail)
            entry = struct.pack("<QQQI", sequence, data.tell(), TIME_NS, size)
            index.write(entry + struct.pack("<I", zlib.crc32(entry)))
            crc = zlib.crc32(tail, zlib.crc32(payload, zlib.crc32(head)))
            data.write(struct.pack("<II", size, crc) + head)
            data.seek(len(payload), os.SEEK_CUR)
            data.write(tail)
    return inspect(store.folder)


@sample("sequences-too-far-apart:unpredictable")
def slice_of_a_much_later_copy(bench: Bench) -> Arguments:
    store = small_store(bench)
    store.append("orders", range(500_000, 500_003), number=3)
    return inspect(store.folder)


@sample("lost-at-second-start:not_served")
def old_slice_restored_after_the_newest(bench: Bench) -> Arguments:
    """The first start deletes slice 1, and the second then begins with the restored slice."""
    store = empty_store(bench)
    store.append("orders", range(500_000, 500_003), number=1)
    store.append("orders", range(500_003, 500_009), number=2)
    store.append("orders", range(1, 4), number=3)
    return inspect(store.folder, "--", "-mm", "9")
