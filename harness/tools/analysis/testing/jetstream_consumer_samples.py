"""Samples of JetStream consumers that are damaged, or that a server does not load."""
import shutil

from jetstream_edits import flip, golden, inspect, update
from samples import Arguments, Bench, sample


@sample("unfinished-consumer:harmless")
def consumer_that_was_being_created(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.15.1/plain")
    for name in ("meta.sum", "o.dat"):
        (orders / "obs/IDLE" / name).unlink()
    return inspect(store)


@sample("renamed-consumer:not_served")
def renamed_consumer(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.15.1/plain")
    (orders / "obs/PEND").rename(orders / "obs/BILLING")
    return inspect(store)


@sample("changed-consumer:not_understood")
def flipped_bit_in_the_settings(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.9.10/plain")
    settings = orders / "obs/PEND/meta.inf"
    flip(settings, settings.read_bytes().index(b"explicit"))
    return inspect(store)


@sample("consumer-in-memory:served_wrongly")
def consumer_that_was_updated_to_memory_storage(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.10.27/plain")
    update(orders / "obs/PEND", mem_storage=True)
    return inspect(store)


@sample("consumer-in-memory:harmless")
def unused_consumer_that_was_updated_to_memory_storage(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.10.27/plain")
    update(orders / "obs/IDLE", mem_storage=True)
    return inspect(store)


@sample("lost-position:missing")
def empty_position(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.10.27/plain")
    (orders / "obs/PEND/o.dat").write_bytes(b"")
    return inspect(store)


@sample("no-position-yet:harmless")
def consumer_of_the_last_message_before_its_first_delivery(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.10.27/plain")
    update(orders / "obs/IDLE", deliver_policy="last")
    (orders / "obs/IDLE/o.dat").unlink()
    return inspect(store)


@sample("messages-behind-consumer:missing", "consumer-ahead:served_wrongly")
def power_loss_that_kept_only_the_positions(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.10.27/plain")
    (orders / "msgs/1.blk").write_bytes(b"")
    (orders / "msgs/index.db").unlink()
    return inspect(store, release="2.10.27")


@sample("refused-consumer:not_served")
def work_queue_with_overlapping_consumers(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.15.1/plain")
    update(orders, retention="workqueue")
    return inspect(store)


@sample("interest-without-consumer:unpredictable")
def interest_stream_that_has_lost_a_consumer(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.15.1/plain")
    update(orders, retention="interest")
    shutil.rmtree(orders / "obs/DONE")
    (orders / "obs/IDLE/meta.inf").write_bytes(b"")
    return inspect(store, release="2.15.1")
