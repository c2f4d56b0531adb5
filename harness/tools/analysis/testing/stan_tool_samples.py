"""Samples of findings about NATS Streaming that only `reseal` or `rehearse` reports."""
import pathlib

from samples import FIXTURES, Arguments, Bench, sample
from stan_inputs import (KEYS, NEARLY_MAX_PAYLOAD, server_that_fails_late, small_store,
                         unused_nats_url)
from support.stan_store import TIME_NS, VERSION, field, framed


def encrypt_small_store(bench: Bench, *server_options: str) -> Arguments:
    return ["reseal", small_store(bench).folder, "--new-key-file", bench.write("key", "new key"),
            "--out", bench.folder / "new", "--json", "--", *server_options]


def rehearse(store: pathlib.Path, server: object, *server_options: object) -> Arguments:
    return ["rehearse", store, "--server", server, "--json", "--", *server_options]


@sample("discarded-after-encryption:not_served")
def encryption_exceeds_max_bytes(bench: Bench) -> Arguments:
    return encrypt_small_store(bench, "-mb", "500")


@sample("returned-after-decryption:served_wrongly")
def decryption_frees_max_bytes(bench: Bench) -> Arguments:
    return ["reseal", FIXTURES / "stores/slices-and-limits/store", "--decrypt",
            "--key", KEYS["slices-and-limits"], "--out", bench.folder / "new", "--json",
            "--", "-mb", "1000"]


@sample("not-analyzed:not_understood")
def limits_of_a_server_that_does_not_start(bench: Bench) -> Arguments:
    return encrypt_small_store(bench, "-cid", "another-cluster", "-mb", "500")


@sample("store-dir-replaced:unpredictable", "store-type-replaced:unpredictable")
def planned_directory_without_a_store_type(bench: Bench) -> Arguments:
    return rehearse(small_store(bench).folder, bench.reference, "-dir", bench.folder / "other")


@sample("store-type-replaced:not_served")
def planned_store_in_memory(bench: Bench) -> Arguments:
    return rehearse(small_store(bench).folder, bench.reference, "-store", "memory")


@sample("nats-server-replaced:unpredictable")
def large_message_and_an_external_nats_server(bench: Bench) -> Arguments:
    store = small_store(bench).folder
    record = field(1, 7) + field(2, "orders") + field(4, bytes(NEARLY_MAX_PAYLOAD))
    record += field(5, TIME_NS + 7_000_000_000)
    (store / "orders/msgs.2.dat").write_bytes(VERSION + framed(record))  # A server indexes it.
    return rehearse(store, bench.reference, "-ns", unused_nats_url(bench))


@sample("later-start-fails:no_start")
def server_that_refuses_its_fourth_start(bench: Bench) -> Arguments:
    return rehearse(small_store(bench).folder, server_that_fails_late(bench))
