"""Samples of undamaged queues and sourcing streams whose contents change at a start."""
import pathlib
import shutil

from jetstream_edits import (append_record, configured, golden, inspect, keep_records, records,
                             update)
from jetstream_store import TOMBSTONE
from samples import Arguments, Bench, sample

ORDERS: dict[str, object] = {"name": "ORDERS"}
AGAIN = "source-copied-again"
NO_REPEATS = (AGAIN, "source-may-be-copied-again")


def uvarints(*numbers: int) -> bytes:
    data = bytearray()
    for number in numbers:
        while number >= 0x80:
            data.append(number & 0x7F | 0x80)
            number >>= 7
        data.append(number)
    return bytes(data)


def with_dead_letter(bench: Bench, retention: str) -> pathlib.Path:
    """WORK holds the jobs 3 to 5. Its consumer gave up on job 3, and has passed job 4."""
    store, work = golden(bench, "2.10.27/plain", "WORK")
    update(work, retention=retention)
    update(work / "obs/W", max_deliver=2)
    (work / "obs/W/o.dat").write_bytes(uvarints(22, 2, 5, 4, 5, 4, 0, 1, 2**64 - 1, 2))
    return store


@sample("dead-letters-deleted:deleted")
def dead_letter_in_an_interest_stream(bench: Bench) -> Arguments:
    return inspect(with_dead_letter(bench, "interest"), release="2.12.8")


@sample(without=("dead-letters-deleted",))
def dead_letter_under_a_release_that_keeps_it(bench: Bench) -> Arguments:
    return inspect(with_dead_letter(bench, "interest"), release="2.12.9")


@sample(without=("dead-letters-deleted", "acknowledged-messages-may-return"))
def dead_letter_in_a_work_queue(bench: Bench) -> Arguments:
    return inspect(with_dead_letter(bench, "workqueue"))


def without_tombstones(bench: Bench, **consumer: object) -> pathlib.Path:
    """The block with the tombstones of the first two jobs is gone, and so is the index."""
    store, work = golden(bench, "2.15.1/plain", "WORK")
    keep_records(work / "msgs/1.blk", 5)
    (work / "msgs/index.db").unlink()
    append_record(work / "msgs/3.blk", 6, "work.a", b"job")
    update(work / "obs/W", **consumer)
    return store


@sample("acknowledged-messages-return:served_wrongly")
def finished_jobs_without_tombstones(bench: Bench) -> Arguments:
    return inspect(without_tombstones(bench))


@sample("acknowledged-messages-may-return:unpredictable", without=("acknowledged-messages-return",))
def jobs_that_may_be_dead_letters(bench: Bench) -> Arguments:
    return inspect(without_tombstones(bench, max_deliver=2))


def with_emptied_block(bench: Bench, release: str) -> Arguments:
    """ORDERS of 2.9 has deleted messages in its first block, and has emptied its second one."""
    store, orders = golden(bench, "2.9.10/plain")
    (orders / "msgs/2.blk").touch()
    (orders / "msgs/2.idx").write_bytes(uvarints(22, 1, 0, 0, 14, 0, 13, 0, 0) + b"checksum")
    return inspect(store, release=release)


@sample("upgrade-resets-sequence:served_wrongly")
def emptied_block_before_an_upgrade(bench: Bench) -> Arguments:
    return with_emptied_block(bench, "2.10.29")


@sample("upgrade-forgets-removals:served_wrongly", without=("upgrade-resets-sequence",))
def emptied_block_before_an_upgrade_to_a_later_series(bench: Bench) -> Arguments:
    return with_emptied_block(bench, "2.11.4")


@sample(without=("upgrade-forgets-removals", "upgrade-resets-sequence"))
def emptied_block_without_an_upgrade(bench: Bench) -> Arguments:
    return with_emptied_block(bench, "2.9.10")


def sourcing(bench: Bench, source: dict[str, object], kept: list[int] | None) -> pathlib.Path:
    """WORK has copied two messages of ORDERS. It has kept some, or has dropped their block."""
    store, work = golden(bench, "2.15.1/plain", "WORK")
    update(work, subjects=[], sources=[source])
    for name in ("obs", "msgs"):
        shutil.rmtree(work / name)
        (work / name).mkdir()
    block = work / "msgs" / ("2.blk" if kept is None else "1.blk")
    copied = [record.sequence for record in records(work.parent / "ORDERS/msgs/1.blk")][:2]
    for sequence in copied if kept is not None else ():
        header = b"NATS/1.0\r\nNats-Stream-Source: ORDERS %d > >\r\n\r\n" % sequence
        append_record(block, sequence, "orders.new", b"copied", header)
    for sequence in sorted(set(copied) - set(kept or ())):
        append_record(block, sequence | TOMBSTONE, "", b"")
    return store


@sample(AGAIN + ":served_wrongly")
def emptied_queue_whose_source_has_a_start(bench: Bench) -> Arguments:
    return inspect(sourcing(bench, ORDERS | {"opt_start_seq": 1}, None), release="2.14.5")


@sample(without=NO_REPEATS)
def emptied_queue_whose_source_resumes_by_time(bench: Bench) -> Arguments:
    return inspect(sourcing(bench, ORDERS, None), release="2.14.5")


@sample(without=NO_REPEATS)
def emptied_queue_whose_origin_has_nothing_to_repeat(bench: Bench) -> Arguments:
    source = ORDERS | {"opt_start_seq": 1, "filter_subject": "orders.none"}
    return inspect(sourcing(bench, source, None), release="2.14.5")


@sample(AGAIN + ":served_wrongly")
def queue_that_finished_only_its_last_job(bench: Bench) -> Arguments:
    return inspect(sourcing(bench, ORDERS, [1]), release="2.14.5")


@sample(without=NO_REPEATS)
def queue_that_finished_only_its_first_job(bench: Bench) -> Arguments:
    return inspect(sourcing(bench, ORDERS | {"opt_start_seq": 1}, [2]), release="2.14.5")


@sample("source-may-be-copied-again:unpredictable")
def emptied_queue_with_an_external_origin(bench: Bench) -> Arguments:
    source = ORDERS | {"opt_start_seq": 1, "external": {"api": "$JS.hub.API"}}
    return inspect(sourcing(bench, source, None), release="2.14.5")


def encrypted_by(bench: Bench, release: str) -> Arguments:
    store = sourcing(bench, ORDERS, [1, 2])
    return inspect(store, *configured(bench, store, 'key: "a new key"'), release=release)


@sample("conversion-repeats-source:served_wrongly")
def origin_that_a_server_encrypts(bench: Bench) -> Arguments:
    return encrypted_by(bench, "2.15.1")


@sample(without=("conversion-repeats-source",))
def origin_that_an_earlier_release_encrypts(bench: Bench) -> Arguments:
    return encrypted_by(bench, "2.14.5")
