"""Samples of JetStream stores with missing or wrong keys, and of changes of the encryption."""
import pathlib
import shutil
import subprocess

from jetstream_edits import KEY, ROTATED_KEY, STREAMS, configured, golden, inspect
from samples import FIXTURES, Arguments, Bench, sample

JETSTREAM = FIXTURES / "jetstream"
ENCRYPTED = JETSTREAM / "2.15.1/aes/store"
ROTATED = JETSTREAM / "2.15.1/rotated/store"


@sample("key-needed:not_understood")
def no_key(_: Bench) -> Arguments:
    return inspect(ENCRYPTED)


@sample("no-key-fits:not_understood")
def key_of_another_store(_: Bench) -> Arguments:
    return inspect(ENCRYPTED, "--key", "another key")


@sample("only-key-form:unpredictable")
def key_file_with_a_newline(bench: Bench) -> Arguments:
    return inspect(ENCRYPTED, "--key-file", bench.write("key", KEY + "\n"))


@sample("key-form:harmless", "consumer-of-previous-key:not_served")
def previous_key_with_a_newline(bench: Bench) -> Arguments:
    return inspect(ROTATED, "--key-file", bench.write("key", KEY + "\n"), "--key", ROTATED_KEY)


@sample("unused-key:harmless")
def second_key_that_decrypts_nothing(_: Bench) -> Arguments:
    return inspect(ENCRYPTED, "--key", "an earlier key", "--key", KEY)


@sample("locked-consumer:not_understood")
def rotated_store_with_only_the_new_key(_: Bench) -> Arguments:
    return inspect(ROTATED, "--key", ROTATED_KEY)


@sample("known-key:exposed")
def variable_in_quotes(bench: Bench) -> Arguments:
    return inspect(ENCRYPTED, *configured(bench, ENCRYPTED, 'key: "$JS_KEY"'))


@sample("node-without-configuration:unpredictable")
def configuration_of_only_one_node(bench: Bench) -> Arguments:
    nodes = bench.copy("jetstream/2.15.1/cluster-aes/store")
    (nodes / "n3").rename(bench.folder / "n3")
    subprocess.run([bench.atrest, "reseal", bench.folder / "n3", "--key", KEY, "--new-key-file",
                    bench.write("own.key", "own key"), "--out", nodes / "n3"],
                   check=True, capture_output=True)
    return inspect(nodes, *configured(bench, nodes / "n1", f'key: "{KEY}"', "server_name: n1"))


def store_of_two_keys(bench: Bench) -> pathlib.Path:
    store, work = golden(bench, "2.15.1/aes", "WORK")
    shutil.rmtree(work)
    shutil.copytree(ROTATED / STREAMS / "WORK", work)
    return store


@sample("other-key:not_understood")
def stream_whose_key_was_not_given(bench: Bench) -> Arguments:
    return inspect(store_of_two_keys(bench), "--key", KEY)


@sample("wrong-key:not_served")
def streams_with_different_keys(bench: Bench) -> Arguments:
    return inspect(store_of_two_keys(bench), "--key", KEY, "--key", ROTATED_KEY)


@sample("key-not-configured:not_served")
def server_without_a_key(bench: Bench) -> Arguments:
    return inspect(ENCRYPTED, "--key", KEY, *configured(bench, ENCRYPTED))


def planned_rotation(bench: Bench, release: str) -> Arguments:
    server = configured(bench, ENCRYPTED, f'key: "a new key", prev_key: "{KEY}", cipher: aes')
    return inspect(ENCRYPTED, *server, release=release)


@sample("rotation-loses-consumer:deleted")
def rotation_by_a_release_that_deletes_consumers(bench: Bench) -> Arguments:
    return planned_rotation(bench, "2.14.5")


@sample("rotation-loses-consumer:not_served")
def rotation_by_a_release_that_skips_consumers(bench: Bench) -> Arguments:
    return planned_rotation(bench, "2.15.1")


@sample("conversion-loses-consumer:deleted")
def change_of_cipher_for_a_consumer_without_a_position(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.15.1/aes")
    (orders / "obs/IDLE/o.dat").unlink()
    server = configured(bench, store, f'key: "{KEY}", cipher: chachapoly')
    return inspect(store, *server, release="2.14.5")


@sample("consumer-crashes-server:no_start")
def change_of_cipher_for_a_consumer_with_an_empty_position(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.15.1/aes")
    (orders / "obs/IDLE/o.dat").write_bytes(b"")
    server = configured(bench, store, f'key: "{KEY}", cipher: chachapoly')
    return inspect(store, *server, release="2.15.1")


@sample("interrupted-rotation:deleted")
def block_that_a_rotation_has_not_reached(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.15.1/rotated")
    for name in ("1.blk", "1.key"):
        shutil.copy(ENCRYPTED / STREAMS / "ORDERS/msgs" / name, orders / "msgs")
    return inspect(store, "--key", KEY, "--key", ROTATED_KEY)


@sample("interrupted-encryption:not_served", "plaintext-index:exposed")
def kill_before_a_configuration_was_encrypted(_: Bench) -> Arguments:
    return inspect(JETSTREAM / "crashes/key-beside-clear-meta/store", "--key", "crash-key-one")


@sample("interrupted-encryption:deleted")
def kill_before_a_block_was_encrypted(_: Bench) -> Arguments:
    return inspect(JETSTREAM / "crashes/key-beside-clear-block/store", "--key", "crash-key-one")


@sample("interrupted-encryption:served_wrongly", "consumer-crashes-server:no_start")
def kill_before_a_position_was_encrypted(_: Bench) -> Arguments:
    return inspect(JETSTREAM / "crashes/key-beside-clear-consumer/store", "--key", "crash-key-one")


@sample("upgrade-trap:harmless")
def encrypted_store_of_2_9(_: Bench) -> Arguments:
    return inspect(JETSTREAM / "2.9.10/aes/store", "--key", KEY)


@sample("stream-key-at-risk:not_served")
def planned_upgrade_from_2_9_to_2_10(_: Bench) -> Arguments:
    return inspect(JETSTREAM / "2.9.10/aes/store", "--key", KEY, release="2.10.27")


@sample("replaced-stream-key:not_served")
def finished_upgrade_from_2_9_to_2_10(_: Bench) -> Arguments:
    return inspect(JETSTREAM / "2.10.27/upgraded-aes/store", "--key", KEY)
