"""Samples of damaged and incomplete files in stores of NATS Streaming."""
import hashlib
import shutil

from cryptography.hazmat.primitives.ciphers.aead import AESGCM
from samples import Arguments, Bench, sample
from stan_inputs import (INDEX_ENTRY, cut_end, flip_byte, inspect, inspect_recorded, keep_messages,
                         small_store)
from support.stan_store import TIME_NS, VERSION, field, framed


@sample("damaged-journal:harmless", "start-refused:no_start")
def damaged_list_of_clients(bench: Bench) -> Arguments:
    store = bench.copy("stores/aes/store")
    flip_byte(store / "clients.dat", 20)
    return inspect_recorded(store, "aes")


@sample("missing-data-file:missing")
def index_without_its_data_file(bench: Bench) -> Arguments:
    store = bench.copy("stores/slices-and-limits/store")
    (store / "sl/msgs.5.dat").unlink()
    return inspect_recorded(store, "slices-and-limits")


@sample("missing-slice:missing")
def slice_removed_between_two_others(bench: Bench) -> Arguments:
    store = bench.copy("stores/slices-and-limits/store")
    for name in ("msgs.5.dat", "msgs.5.idx"):
        (store / "sl" / name).unlink()
    return inspect_recorded(store, "slices-and-limits")


@sample("empty-channel:not_understood")
def channel_copied_without_its_files(bench: Bench) -> Arguments:
    store = small_store(bench).folder
    (store / "invoices").mkdir()
    return inspect(store)


@sample("unread-slice:not_understood")
def copy_of_a_data_file_beside_it(bench: Bench) -> Arguments:
    store = small_store(bench).folder
    shutil.copy(store / "orders/msgs.1.dat", store / "orders/msgs.1.old.dat")
    return inspect(store)


@sample("lost-messages:missing", "damaged-records:missing")
def data_file_cut_within_its_last_message(bench: Bench) -> Arguments:
    store = small_store(bench).folder
    cut_end(store / "orders/msgs.1.dat", 5)
    return inspect(store)


@sample("torn-write:harmless")
def server_killed_while_it_wrote_a_message(bench: Bench) -> Arguments:
    store = small_store(bench).folder
    with open(store / "orders/msgs.1.dat", "ab") as data:
        data.write(framed(bytes(90))[:20])
    return inspect(store)


@sample("damaged-index:harmless")
def flipped_byte_in_an_index(bench: Bench) -> Arguments:
    store = small_store(bench).folder
    flip_byte(store / "orders/msgs.1.idx", 50)
    return inspect(store)


@sample("overlooked-messages:not_served")
def index_without_its_last_entry(bench: Bench) -> Arguments:
    store = small_store(bench).folder
    cut_end(store / "orders/msgs.1.idx", INDEX_ENTRY.size)
    return inspect(store)


@sample("damaged-subscriptions:missing")
def flipped_byte_in_the_subscriptions(bench: Bench) -> Arguments:
    store = bench.copy("stores/subscriptions/store")
    flip_byte(store / "s/subs.dat", 20)
    return inspect_recorded(store, "subscriptions")


@sample("missing-subscriptions:missing")
def subscriptions_file_removed(bench: Bench) -> Arguments:
    store = bench.copy("stores/subscriptions/store")
    (store / "s/subs.dat").unlink()
    return inspect_recorded(store, "subscriptions")


@sample("consumer-ahead:missing")
def messages_older_than_the_subscriptions(bench: Bench) -> Arguments:
    store = bench.copy("stores/subscriptions/store")
    keep_messages(store / "s", 1)
    return inspect_recorded(store, "subscriptions")


@sample("link-not-followed:not_understood")
def channel_moved_to_another_volume(bench: Bench) -> Arguments:
    store = bench.copy("stores/aes/store")
    (store / "foo.bar").symlink_to((store / "foo.bar").rename(bench.folder / "volume"))
    return inspect_recorded(store, "aes")


@sample("reused-nonce:exposed")
def two_payloads_under_one_nonce(bench: Bench) -> Arguments:
    store = small_store(bench)
    name, nonce = b".orders", bytes(12)
    derived = bytes(32 + len(name)) + hashlib.sha256(b"a long key").digest() + name
    cipher = AESGCM(hashlib.sha256(derived).digest())
    (store.folder / "orders/msgs.1.idx").unlink()
    (store.folder / "orders/msgs.1.dat").write_bytes(VERSION + b"".join(
        framed(field(1, sequence) + field(2, "orders")
               + field(4, b"\1" + nonce + cipher.encrypt(nonce, payload, None)) + field(5, TIME_NS))
        for sequence, payload in ((1, b"first"), (2, b"other"))))
    return inspect(store.folder, "--key", "a long key")
