"""Samples of JetStream streams that a server does not find or load."""
import shutil

from jetstream_edits import KEY, golden, inspect, update
from samples import FIXTURES, Arguments, Bench, sample


@sample("unfinished-stream:harmless")
def stream_that_was_being_created(bench: Bench) -> Arguments:
    store, new = golden(bench, "2.15.1/plain", "NEW")
    (new / "msgs").mkdir(parents=True)
    (new / "msgs/1.blk").touch()
    return inspect(store)


@sample("missing-checksum:not_served")
def stream_without_its_checksum(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.15.1/plain")
    (orders / "meta.sum").unlink()
    return inspect(store)


@sample("interrupted-update:not_served")
def kill_between_the_configuration_and_its_checksum(_: Bench) -> Arguments:
    store = FIXTURES / "jetstream/crashes/update-before-checksum/store"
    return inspect(store, "--key", "crash-key-one")


@sample("renamed-stream:not_served")
def renamed_plaintext_stream(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.15.1/plain")
    orders.rename(orders.with_name("SALES"))
    return inspect(store)


@sample("renamed-stream:not_understood")
def renamed_encrypted_stream(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.15.1/aes")
    orders.rename(orders.with_name("SALES"))
    return inspect(store, "--key", KEY)


@sample("renamed-files:not_served")
def file_name_in_capitals(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.15.1/plain")
    (orders / "meta.inf").rename(orders / "META.INF")
    return inspect(store)


@sample("renamed-account:not_served")
def encrypted_streams_moved_to_another_account(bench: Bench) -> Arguments:
    store, _ = golden(bench, "2.15.1/aes")
    (store / "jetstream/$G").rename(store / "jetstream/SALES")
    return inspect(store, "--key", KEY)


@sample("misplaced-stream:not_served")
def account_outside_the_folder_jetstream(bench: Bench) -> Arguments:
    store, _ = golden(bench, "2.15.1/plain")
    shutil.move(store / "jetstream/$G", store)
    return inspect(store)


@sample("invalid-configuration:not_served")
def retention_that_no_server_knows(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.15.1/plain")
    update(orders, retention="Limits")
    return inspect(store)


@sample("overlapping-subjects:not_served")
def two_streams_with_the_same_subjects(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.15.1/plain")
    update(orders, subjects=["orders.>", "work.>"])
    return inspect(store)


@sample("needs-newer-release:not_served")
def downgrade_to_a_release_that_checks_settings(_: Bench) -> Arguments:
    return inspect(FIXTURES / "jetstream/2.15.1/features-plain/store", release="2.11.17")


@sample("ignored-setting:harmless")
def downgrade_to_a_release_that_ignores_settings(_: Bench) -> Arguments:
    return inspect(FIXTURES / "jetstream/2.15.1/features-plain/store", release="2.10.27")


@sample("unknown-release:unpredictable")
def release_that_atrest_does_not_know(_: Bench) -> Arguments:
    return inspect(FIXTURES / "jetstream/2.15.1/plain/store", release="2.99.0")


@sample("unknown-file:not_understood", "foreign-file:harmless")
def files_that_no_server_wrote(bench: Bench) -> Arguments:
    store, orders = golden(bench, "2.15.1/plain")
    for folder in (store, orders / "msgs"):
        (folder / "notes.txt").write_text("Ask before you delete this.", encoding="utf-8")
    return inspect(store)
