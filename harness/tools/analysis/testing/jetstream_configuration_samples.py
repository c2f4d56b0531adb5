"""Samples of configurations of nats-server that do not suit a healthy store."""
from jetstream_edits import configured, golden, inspect, update
from samples import FIXTURES, Arguments, Bench, sample

STORE = FIXTURES / "jetstream/2.10.27/plain/store"


@sample("jetstream-off:not_served")
def server_without_jetstream(bench: Bench) -> Arguments:
    return inspect(STORE, "--", "-c", bench.write("server.conf", "port: 4222\n"))


@sample("store-dir-unset:unpredictable")
def server_without_a_store_dir(_: Bench) -> Arguments:
    return inspect(STORE, "--", "-js")


@sample("store-dir-differs:unpredictable")
def server_with_another_store_dir(bench: Bench) -> Arguments:
    return inspect(STORE, *configured(bench, bench.folder / "elsewhere"))


@sample("account-gone:not_served")
def accounts_in_place_of_the_global_one(bench: Bench) -> Arguments:
    accounts = "accounts { SALES { jetstream: enabled } }"
    return inspect(STORE, *configured(bench, STORE, more=accounts))


@sample("over-configured-limit:not_served")
def stream_that_exceeds_max_file_store(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.10.27/plain")
    update(orders, max_bytes=2 << 20)
    return inspect(store, *configured(bench, store, "max_file_store: 1MB"))


@sample("configuration-refused:no_start")
def account_that_exceeds_max_file_store(bench: Bench) -> Arguments:
    accounts = "accounts { SALES { jetstream { max_file: 2MB } } }"
    return inspect(STORE, *configured(bench, STORE, "max_file_store: 1MB", accounts))


@sample("unknown-setting:unpredictable")
def setting_of_a_later_release(bench: Bench) -> Arguments:
    return inspect(STORE, *configured(bench, STORE, "setting_of_a_later_release: true"))


@sample("operator-mode:unpredictable")
def server_with_an_operator(bench: Bench) -> Arguments:
    operator = 'operator: "operator.jwt"\nresolver: MEMORY'
    return inspect(STORE, *configured(bench, STORE, more=operator))
