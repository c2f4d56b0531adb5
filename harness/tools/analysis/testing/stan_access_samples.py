"""Samples of NATS Streaming servers that clients cannot reach, and of a wiped key."""
import hashlib
import zlib

from cryptography.hazmat.primitives.ciphers.aead import AESGCM

from samples import FIXTURES, Arguments, Bench, sample
from sql_dumps import sample_for_files_and_sql
from stan_inputs import INDEX_ENTRY, empty_store, inspect, inspect_recorded
from support.secured_plans import LOGIN, Plan, partition, pki, rights, users
from support.stan_store import TIME_NS, VERSION, field, framed


def planned(bench: Bench, nats: str, streaming: str = "", *flags: str) -> Arguments:
    config = bench.write("stan.conf", Plan("", "", nats, streaming).text())
    return inspect_recorded(FIXTURES / "stores/aes/store", "aes", "--", "-c", config, *flags)


@sample_for_files_and_sql("channel-outside-partition:not_served",
                          "partition-entries-overlap:harmless")
def partition_that_covers_one_channel_twice(bench: Bench) -> Arguments:
    return planned(bench, "", partition("foo", "*"))


@sample("partition-refused:no_start")
def partition_as_a_cluster_node(bench: Bench) -> Arguments:
    return planned(bench, "", partition(">"), "-clustered")


@sample_for_files_and_sql("login-refused:no_start")
def users_but_no_login(bench: Bench) -> Arguments:
    return planned(bench, users())


@sample("tls-refused:no_start")
def secure_connection_to_a_plain_server(bench: Bench) -> Arguments:
    return planned(bench, "", "", "-secure")


@sample("security-file-unreadable:no_start")
def missing_seed_file(bench: Bench) -> Arguments:
    return planned(bench, "", "nkey_seed_file: absent")


@sample("permission-missing:not_served", "no-room-for-clients:not_served")
def cluster_node_with_the_rights_and_connections_of_a_single_server(bench: Bench) -> Arguments:
    nats = rights(subscribe=["_STAN.>", "_INBOX.>"]) + "max_connections: 6"
    return planned(bench, nats, LOGIN, "-clustered")


@sample("routes-refused:unpredictable")
def expired_certificate_for_routes(bench: Bench) -> Arguments:
    p = pki.Pki(bench.folder)
    block = p.tls_block(server=p.issue("expired", p.ca, pki.LOOPBACK, days=(-9, -2)))
    return planned(bench, f"cluster {{ port: 6222\n{block} }}", "", "-clustered")


@sample("routes-refused:unpredictable")
def client_certificate_for_routes(bench: Bench) -> Arguments:
    p = pki.Pki(bench.folder)
    block = p.tls_block(server=p.issue("node", p.ca, pki.LOOPBACK, usages=[pki.CLIENT_AUTH]))
    return planned(bench, f"cluster {{ port: 6222\n{block} }}", "", "-clustered")


@sample("access-not-understood:unpredictable")
def mapping_of_the_subjects_of_the_server(bench: Bench) -> Arguments:
    return planned(bench, 'mappings { "_STAN.sub.*": "elsewhere.$1" }')


@sample_for_files_and_sql("wiped-key:exposed")
def options_of_an_embedded_server_used_twice(bench: Bench) -> Arguments:
    store = empty_store(bench)
    store.append("orders", [])
    material = hashlib.sha256(b"x" * 6).digest() + b".orders"
    cipher = AESGCM(hashlib.sha256(bytes(len(material)) + material).digest())
    data = b"\x01" + bytes(12) + cipher.encrypt(bytes(12), b"an order", None)
    record = field(1, 1) + field(2, "orders") + field(4, data) + field(5, TIME_NS)
    entry = (1, len(VERSION), TIME_NS, len(record))
    checksum = zlib.crc32(INDEX_ENTRY.pack(*entry, 0)[:-4])
    (store.folder / "orders/msgs.1.dat").write_bytes(VERSION + framed(record))
    (store.folder / "orders/msgs.1.idx").write_bytes(VERSION + INDEX_ENTRY.pack(*entry, checksum))
    return inspect(store.folder, "--key", "secret")
