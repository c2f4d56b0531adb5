"""Samples of incomplete dumps, changed schemas and server options of SQL stores."""
from samples import FIXTURES, Arguments, Bench, sample
from sql_dumps import TABLES, Tables, inspect_dump, recorded_dump, replace_once, small_tables
from stan_inputs import inspect


def without_rows_of(table: str, dump: str) -> str:
    """The effect of `pg_dump --exclude-table-data TABLE`."""
    return replace_once(dump, rf"--\n-- Data for Name: {table};.*?\\\.\n\n\n", "")


def inspect_with_options(bench: Bench, *server_options: str) -> Arguments:
    return inspect_dump(bench, small_tables().mysqldump(), "--", *server_options)


def data_source(bench: Bench, parameter: str) -> str:
    return f"stan@unix({bench.folder}/mysql.sock)/stan?{parameter}"


@sample("dump-may-lack-messages:not_understood")
def dump_without_the_rows_of_messages(bench: Bench) -> Arguments:
    return inspect_dump(bench, without_rows_of("messages", small_tables().pg_dump()))


@sample("dump-may-lack-rows:unpredictable")
def dump_without_the_rows_of_subscriptions(bench: Bench) -> Arguments:
    return inspect_dump(bench, without_rows_of("subscriptions", small_tables().pg_dump()))


@sample("no-rows:unpredictable")
def database_that_no_server_has_used(bench: Bench) -> Arguments:
    return inspect_dump(bench, Tables().pg_dump())


@sample("table-missing:not_understood", "schema-refused:no_start")
def dump_without_the_table_of_messages(bench: Bench) -> Arguments:
    section = r"-- Table structure for table `Messages`.*?UNLOCK TABLES;\n\n--\n"
    return inspect_dump(bench, replace_once(small_tables().mysqldump(), section, ""))


@sample("columns-missing:no_start")
def old_schema_without_the_proto_of_clients(bench: Bench) -> Arguments:
    dump = replace_once(small_tables().pg_dump(), "hbinbox text,\n    proto bytea", "hbinbox text")
    return inspect_dump(bench, replace_once(dump, "hbinbox, proto", "hbinbox"))


@sample("other-columns:unpredictable")
def column_added_to_messages(bench: Bench) -> Arguments:
    tables = small_tables()
    for row in tables.rows["Messages"]:
        row["archived"] = False
    last = "  `data` blob DEFAULT NULL,\n"
    added = "  `archived` tinyint(1) DEFAULT 0,\n"
    return inspect_dump(bench, replace_once(tables.mysqldump(), last, last + added))


@sample("null-columns:unpredictable")
def null_as_the_last_sequence_of_a_channel(bench: Bench) -> Arguments:
    tables = small_tables()
    tables.rows["Channels"][0]["maxseq"] = None
    return inspect_dump(bench, tables.pg_dump())


@sample("table-name-case:unpredictable")
def dump_from_mysql_on_windows(bench: Bench) -> Arguments:
    dump = small_tables().mysqldump()
    for table in TABLES:
        dump = dump.replace(f"`{table}`", f"`{table.lower()}`")
    return inspect_dump(bench, dump)


@sample("server-info-damaged:no_start")
def cluster_id_changed_only_in_its_column(bench: Bench) -> Arguments:
    tables = small_tables()
    tables.rows["ServerInfo"][0]["id"] = "production"
    return inspect_dump(bench, tables.pg_dump())


@sample("server-info-damaged:no_start")
def server_info_under_another_key(bench: Bench) -> Arguments:
    tables = small_tables()
    tables.rows["ServerInfo"][0]["uniquerow"] = 2
    return inspect_dump(bench, tables.pg_dump())


@sample("server-info-missing:harmless")
def server_info_deleted(bench: Bench) -> Arguments:
    tables = small_tables()
    tables.rows["ServerInfo"].clear()
    return inspect_dump(bench, tables.pg_dump())


@sample("deleted-channel:harmless")
def server_killed_while_it_deleted_a_channel(bench: Bench) -> Arguments:
    return inspect(recorded_dump("mysql-deleted-raw"), "--key", "mykey")


@sample("subscription-row-lost:unpredictable")
def pending_message_without_its_subscription(bench: Bench) -> Arguments:
    tables = small_tables()
    tables.add_pending(tables.add_durable(last_sent=5), 6)
    tables.rows["Subscriptions"].clear()
    return inspect_dump(bench, tables.pg_dump())


@sample("client-row-replaced:unpredictable")
def client_ids_that_differ_only_in_case(bench: Bench) -> Arguments:
    tables = small_tables()
    tables.add_durable(last_sent=6, client="worker")
    tables.rows["Clients"].clear()
    tables.add_client("Worker")
    return inspect_dump(bench, tables.mysqldump())


@sample("cluster-node:unpredictable")
def node_without_its_raft_directory(bench: Bench) -> Arguments:
    return inspect(FIXTURES / "sql-node/c.sql", "--key", "k")


@sample("node-behind:missing")
def node_that_missed_messages(bench: Bench) -> Arguments:
    nodes = FIXTURES / "sql-node"
    return inspect(nodes / "c.sql", "--key", "k", "--raft-log", nodes / "c",
                   "--raft-log", nodes / "a")


@sample("store-type-replaced:not_served")
def options_of_a_file_store(bench: Bench) -> Arguments:
    return inspect_with_options(bench, "-store", "file", "-dir", "store")


@sample("clustering-changed:unpredictable")
def clustering_switched_on(bench: Bench) -> Arguments:
    return inspect_with_options(bench, "-clustered")


@sample("count-limit-too-high:unpredictable")
def max_msgs_beyond_its_column(bench: Bench) -> Arguments:
    return inspect_with_options(bench, "-mm", "3000000000")


@sample("too-few-connections:unpredictable")
def two_connections_without_a_subscription(bench: Bench) -> Arguments:
    return inspect_with_options(bench, "-sql_max_open_conns", "2")


@sample("too-few-connections:no_start")
def two_connections_and_a_subscription(bench: Bench) -> Arguments:
    tables = small_tables()
    tables.add_durable(last_sent=6)
    return inspect_dump(bench, tables.pg_dump(), "--", "-sql_max_open_conns", "2")


@sample("never-committed:deleted")
def no_caching_and_no_autocommit(bench: Bench) -> Arguments:
    return inspect_with_options(bench, "-sql_no_caching",
                                "-sql_source", data_source(bench, "autocommit=0"))


@sample("timeout-without-caching:harmless")
def no_caching_and_a_read_timeout(bench: Bench) -> Arguments:
    return inspect_with_options(bench, "-sql_no_caching",
                                "-sql_source", data_source(bench, "readTimeout=5s"))
