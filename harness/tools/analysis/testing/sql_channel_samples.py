"""Samples of the messages, subscriptions, limits and keys of channels in SQL stores."""
from samples import FIXTURES, Arguments, Bench, sample
from sql_dumps import (HOUR_NS, MYSQL_BLOB_BYTES, inspect_dump, recorded_dump, small_tables,
                       tables_of)
from stan_inputs import KEYS, inspect


@sample("missing-rows:missing")
def message_deleted_between_others(bench: Bench) -> Arguments:
    tables = small_tables()
    del tables.rows["Messages"][2]
    return inspect_dump(bench, tables.pg_dump())


@sample("payload-cut:missing", "timestamp-cut:served_wrongly", "channel-name-altered:not_served")
def mariadb_without_strict_mode(bench: Bench) -> Arguments:
    return inspect(recorded_dump("mariadb-truncated-raw"), "--key", "mykey")


@sample("damaged-rows:missing")
def null_as_the_data_of_a_message(bench: Bench) -> Arguments:
    tables = small_tables()
    tables.rows["Messages"][2]["data"] = None
    return inspect_dump(bench, tables.pg_dump())


@sample("misplaced-messages:missing")
def message_renumbered_by_hand(bench: Bench) -> Arguments:
    tables = small_tables()
    tables.add_message(8)["seq"] = 7
    return inspect_dump(bench, tables.pg_dump())


@sample("null-message-columns:unpredictable")
def null_as_the_size_of_a_message(bench: Bench) -> Arguments:
    tables = small_tables()
    tables.rows["Messages"][2]["size"] = None
    return inspect_dump(bench, tables.pg_dump())


@sample("columns-differ-from-blob:not_understood")
def timestamp_changed_only_in_its_column(bench: Bench) -> Arguments:
    tables = small_tables()
    tables.rows["Messages"][5]["timestamp"] += HOUR_NS
    return inspect_dump(bench, tables.pg_dump())


@sample("messages-removed:unpredictable")
def table_of_messages_truncated(bench: Bench) -> Arguments:
    tables = small_tables()
    tables.add_durable(last_sent=6)
    tables.rows["Messages"].clear()
    return inspect_dump(bench, tables.pg_dump())


@sample("newest-rows-missing:missing", "hidden-by-position:not_served")
def delivered_messages_deleted_from_the_end(bench: Bench) -> Arguments:
    tables = small_tables()
    tables.add_durable(last_sent=6)
    del tables.rows["Messages"][4:]
    return inspect_dump(bench, tables.pg_dump())


@sample("channel-row-missing:missing")
def channel_deleted_without_its_messages(bench: Bench) -> Arguments:
    tables = small_tables()
    tables.rows["Channels"].clear()
    return inspect_dump(bench, tables.pg_dump())


@sample("duplicate-channel:not_served")
def channel_created_by_two_servers(bench: Bench) -> Arguments:
    tables = small_tables()
    tables.add_channel("orders")
    tables.add_message(1)
    return inspect_dump(bench, tables.pg_dump())


@sample("damaged-subscription:missing", "subscription-refused:no_start")
def truncated_state_of_a_subscription(bench: Bench) -> Arguments:
    tables = small_tables()
    subscription = tables.add_durable(last_sent=6)
    subscription["proto"] = subscription["proto"][:6]
    return inspect_dump(bench, tables.pg_dump())


@sample("acks-before-pending:served_wrongly")
def acknowledgements_before_their_messages(bench: Bench) -> Arguments:
    return inspect(recorded_dump("pg-subscriptions-inserts"), "--key", "mykey")


@sample("caching-switched:served_wrongly")
def caching_switched_on_with_pending_messages(bench: Bench) -> Arguments:
    return inspect(recorded_dump("mariadb-subscriptions-hex"), "--key", "mykey", "--", "-encrypt")


@sample("expired-messages:expired", "sequences-restart:served_wrongly")
def messages_that_expired_while_no_server_ran(bench: Bench) -> Arguments:
    tables = small_tables()
    tables.rows["Channels"][0]["maxage"] = HOUR_NS
    return inspect_dump(bench, tables.pg_dump())


@sample("beyond-limits:deleted")
def lowered_max_msgs(bench: Bench) -> Arguments:
    return inspect_dump(bench, small_tables().pg_dump(), "--", "-mm", "2")


def inspect_overfull_channel(bench: Bench, *options: str) -> Arguments:
    tables = small_tables()
    tables.rows["Channels"][0]["maxmsgs"] = 4
    return inspect_dump(bench, tables.pg_dump(), *options, "--", "-mm", "4")


@sample("beyond-limits-at-publish:deleted")
def channel_above_its_stored_limit(bench: Bench) -> Arguments:
    return inspect_overfull_channel(bench)


@sample("beyond-limits-at-publish:expired")
def channel_above_a_limit_that_is_confirmed(bench: Bench) -> Arguments:
    return inspect_overfull_channel(bench, "--same-limits")


@sample("plaintext-messages:exposed", "plaintext-like-ciphertext:not_served")
def encryption_switched_on_for_binary_messages(bench: Bench) -> Arguments:
    return inspect(recorded_dump("pg-clear-copy"), "--key", "new key")


@sample("too-large-to-encrypt:unpredictable")
def encryption_switched_on_for_a_nearly_full_blob(bench: Bench) -> Arguments:
    tables = small_tables()
    tables.add_message(7, b"x" * (MYSQL_BLOB_BYTES - 40))
    return inspect_dump(bench, tables.mysqldump(), "--key", "new key")


@sample("key-not-given:unpredictable")
def key_only_in_the_environment_of_the_server(bench: Bench) -> Arguments:
    return inspect(recorded_dump("pg-aes-inserts"), "--", "-encrypt")


@sample("no-key-fits:unpredictable")
def wrong_key(bench: Bench) -> Arguments:
    return inspect(recorded_dump("pg-aes-inserts"), "--key", "another key")


@sample("channel-renamed:not_served")
def encrypted_channel_renamed_by_hand(bench: Bench) -> Arguments:
    tables = tables_of(FIXTURES / "stores/aes/store")
    tables.rows["Channels"][0]["name"] = "orders"
    return inspect_dump(bench, tables.pg_dump(), "--key", KEYS["aes"])
