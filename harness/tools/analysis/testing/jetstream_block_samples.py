"""Samples of JetStream stores whose message blocks or indexes are damaged or missing."""
import os
import shutil
import struct

from jetstream_edits import KEY, LATER_NS, append, append_record, cut, flip, golden, inspect, update
from jetstream_seal import highway
from samples import FIXTURES, Arguments, Bench, sample

CRASHES = FIXTURES / "jetstream/crashes"


@sample("damaged-block:missing", "behind-damage:deleted")
def flipped_bit_in_a_block_without_an_index(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.15.1/plain")
    flip(orders / "msgs/1.blk", 30)
    (orders / "msgs/index.db").unlink()
    return inspect(store, release="2.15.1")


@sample("damaged-leftover:unpredictable")
def flipped_bit_in_a_deleted_message(bench: Bench) -> Arguments:
    store, work = golden(bench, "2.15.1/plain", "WORK")
    flip(work / "msgs/1.blk", 30)
    return inspect(store)


@sample("record-too-large:deleted")
def record_that_is_one_byte_too_large(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.10.27/plain")
    size = (32 << 20) + 1
    # The checksum is given, because it takes the Python implementation too long.
    append(orders / "msgs/1.blk", struct.pack("<IQqH", size, 13, LATER_NS, 1) + b"a"
           + bytes(size - 31) + bytes.fromhex("3592a8f9dffd2957"))
    return inspect(store)


@sample("truncated-block:missing")
def block_that_ends_within_a_record(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.9.10/plain")
    append_record(orders / "msgs/1.blk", 13, "orders.new", b"the last order")
    cut(orders / "msgs/1.blk", 10)
    (orders / "msgs/1.idx").write_bytes(b"")
    return inspect(store)


@sample("undecipherable-block:missing", "interrupted-rotation:not_served")
def change_of_cipher_that_replaced_only_the_key_of_a_block(_: Bench) -> Arguments:
    return inspect(CRASHES / "new-key-old-block/store", "--key", "crash-key-one")


@sample("locked-block:not_understood")
def half_a_rotation_with_only_the_old_key(_: Bench) -> Arguments:
    return inspect(CRASHES / "rotation-half-done/store", "--key", "crash-key-one")


@sample("lost-block-key:missing", "lost-configuration:not_served", "lost-consumer:missing")
def key_files_that_a_power_loss_emptied(_: Bench) -> Arguments:
    return inspect(CRASHES / "keys-never-synced/store", "--key", "crash-key-one")


@sample("missing-messages:missing")
def missing_block_that_the_index_lists(bench: Bench) -> Arguments:
    store, stream = golden(bench, "2.10.27/blocks-plain", "BLK")
    (stream / "msgs/4.blk").unlink()
    return inspect(store)


@sample("lost-last-sequence:not_understood")
def power_loss_after_a_purge_has_begun_its_block(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.15.1/plain")
    shutil.rmtree(orders / "obs")
    (orders / "__new_msgs__").mkdir()
    (orders / "__new_msgs__/2.blk").touch()
    return inspect(store)


def with_one_empty_block(bench: Bench, name: str) -> Arguments:
    store, orders = golden(bench, "2.15.1/plain")
    stream = orders.rename(orders.with_name(name))
    for folder in ("obs", "msgs"):
        shutil.rmtree(stream / folder)
        (stream / folder).mkdir()
    (stream / "msgs/4.blk").touch()
    update(stream, name=name)
    return inspect(store)


@sample("lost-last-sequence:not_understood")
def stream_that_may_have_had_messages(bench: Bench) -> Arguments:
    return with_one_empty_block(bench, "EVENTS")


@sample(without=("lost-last-sequence",))
def unused_mqtt_stream_after_several_kills(bench: Bench) -> Arguments:
    return with_one_empty_block(bench, "$MQTT_out")


@sample("unexplained-gap:not_understood")
def missing_block_without_an_index(bench: Bench) -> Arguments:
    store, stream = golden(bench, "2.10.27/blocks-aes", "BLK")
    for name in ("4.blk", "4.key", "index.db"):
        (stream / "msgs" / name).unlink()
    return inspect(store, "--key", KEY, release="2.15.1")


@sample("no-blocks:missing")
def stream_without_blocks(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.15.1/plain")
    shutil.rmtree(orders / "msgs")
    return inspect(store)


@sample("full-last-block:not_understood")
def last_block_that_is_full(bench: Bench) -> Arguments:
    # A stream with so small a max_bytes has blocks of 32,000 bytes.
    store, stream = golden(bench, "2.10.27/blocks-plain", "BLK")
    for sequence in range(13, 113):
        append_record(stream / "msgs/6.blk", sequence, "blk.s0", bytes(284))
    return inspect(store)


@sample("reused-sequences:not_understood")
def two_messages_with_the_same_sequence(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.10.27/plain")
    append_record(orders / "msgs/1.blk", 12, "orders.new", b"another order")
    return inspect(store)


@sample("damaged-index:harmless")
def flipped_bit_in_the_index(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.15.1/aes")
    flip(orders / "msgs/index.db", 30)
    return inspect(store, "--key", KEY, release="2.15.1")


@sample("damaged-block-index:unpredictable")
def missing_index_of_a_block(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.9.10/plain")
    (orders / "msgs/1.idx").unlink()
    return inspect(store)


@sample("unknown-format:not_understood")
def index_of_a_later_version(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.15.1/plain")
    index = orders / "msgs/index.db"
    body = bytes([11, 99]) + index.read_bytes()[2:-8]
    index.write_bytes(body + highway("ORDERS", body))
    return inspect(store)


@sample("unreadable-file:not_understood")
def key_file_that_is_too_large_to_read(bench: Bench) -> Arguments:
    # Permissions would not keep root from reading a file.
    store, orders = golden(bench, "2.15.1/aes")
    os.truncate(orders / "msgs/1.key", 1 << 25)
    return inspect(store, "--key", KEY)


@sample("stale-subject-table:unpredictable")
def table_of_subjects_that_is_out_of_date(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.9.10/plain")
    update(orders, max_msgs_per_subject=1)
    # The table gives the subject one message, with sequence 2. The index also lists message 1.
    table = b"\x16\x01\x01\x0aorders.new\x01\x02\x02"
    (orders / "msgs/1.fss").write_bytes(table + highway("ORDERS-1", table))
    return inspect(store, release="2.9.10")


@sample("temporary-block:unpredictable", "leftover:harmless")
def temporary_block_before_a_release_that_reads_it(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.9.10/plain")
    append(orders / "msgs/1.blk.tmp", (orders / "msgs/1.blk").read_bytes()[:100])
    return inspect(store)


@sample("temporary-block:unpredictable")
def temporary_block_beside_a_current_index(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.10.27/plain")
    append(orders / "msgs/1.blk.tmp", (orders / "msgs/1.blk").read_bytes()[:100])
    return inspect(store, release="2.10.27")
