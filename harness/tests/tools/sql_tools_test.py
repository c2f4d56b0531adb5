"""The store tools on SQL stores: the recorded dumps, other dumps by the real dump programs, and
live databases. Arguments: atrest, atrest-server, atrest-database."""
import base64
import gzip
import hashlib
import json
import os
import pathlib
import subprocess
import sys
import unittest
from typing import Any

from support import jetstream_client, program
from support.private_database import PrivateDatabase

SERVER, DATABASE = (os.path.abspath(sys.argv.pop(1)) for _ in range(2))
GOLDEN = program.ROOT / "fixtures/sql"
KEY = ("--key", "mykey")
PASSWORD = "S3cr/t@pw"
POSTGRES_NEIGHBOURS = """
CREATE DATABASE template1 TEMPLATE template0;
CREATE ROLE reader; ALTER ROLE reader SET search_path = chat; GRANT reader TO stan;
GRANT SELECT ON messages TO reader; ALTER DEFAULT PRIVILEGES REVOKE ALL ON FUNCTIONS FROM PUBLIC;
COMMENT ON TABLE messages IS 'it''s;
INSERT INTO public.messages VALUES (1);';
CREATE SCHEMA chat;
CREATE TABLE chat.messages (id serial, body text, copy int[]);
INSERT INTO chat.messages (body, copy) VALUES (E'a;\\nCOPY public.messages \\\\', '{1}');
CREATE TABLE notes (id int GENERATED ALWAYS AS IDENTITY, weight float, bits bit(2));
INSERT INTO notes (weight, bits) VALUES ('NaN', B'10');
CREATE TABLE nothing (); INSERT INTO nothing DEFAULT VALUES;
CREATE TABLE parts (n int) PARTITION BY HASH (n);
CREATE TABLE part PARTITION OF parts FOR VALUES WITH (MODULUS 1, REMAINDER 0);
INSERT INTO parts VALUES (1);
CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
DELETE FROM public.messages; RETURN NEW;
END $$;
CREATE TRIGGER audit AFTER UPDATE ON messages EXECUTE FUNCTION audit();
CREATE PROCEDURE purge() BEGIN ATOMIC
  SELECT CASE WHEN true THEN 1 END; INSERT INTO messages (id, seq) VALUES (1, 99);
  DELETE FROM messages;
END;
CREATE RULE twice AS ON UPDATE TO notes DO (INSERT INTO messages (id, seq) VALUES (1, 99);
                                            DELETE FROM messages);
CREATE MATERIALIZED VIEW sizes AS SELECT sum(size) FROM messages;
CREATE POLICY own ON notes USING (true); CREATE TYPE mood AS ENUM ('a;');
CREATE PUBLICATION everything; CREATE EXTENSION hstore; SELECT lo_from_bytea(0, 'large');
"""
MYSQL_NEIGHBOURS = """
CREATE TABLE notes (id int, body text, bits bit(2)) PARTITION BY HASH (id) PARTITIONS 2;
INSERT INTO notes VALUES (1, 'it''s;\\nINSERT INTO `Messages` VALUES (1);', b'10');
CREATE SEQUENCE numbers;
CREATE VIEW schedules AS SELECT '*/5 * * * *' AS `it's`, seq FROM Messages;
CREATE EVENT nightly ON SCHEDULE EVERY 1 DAY DISABLE DO DELETE FROM Messages;
DELIMITER //
CREATE TRIGGER audit AFTER UPDATE ON notes FOR EACH ROW BEGIN
INSERT INTO Messages (id, seq) VALUES (1, 99); DELETE FROM Messages;
END//
CREATE PROCEDURE clean() BEGIN
DELETE FROM Messages;
END//
DELIMITER ;
"""
Messages = dict[tuple[str, int], bytes]


def golden(name: str) -> pathlib.Path:
    return next((GOLDEN / name).glob("dump.*"))


def zstd(data: bytes) -> bytes:
    return subprocess.run(["zstd", "-1"], input=data, capture_output=True, check=True).stdout


class SqlTest(program.ProgramTest):
    def exported(self, code: int, *arguments: object, **how: Any) -> Messages:
        lines = self.ended(code, "export", *arguments, **how).stdout.split("\n")[:-1]
        return {(line["channel"], line["sequence"]):
                line["payload"].encode() if "payload" in line
                else base64.b64decode(line["payload_base64"])
                for line in map(json.loads, lines) if "error" not in line}

    def findings(self, code: int, store: object, *arguments: object) -> set[str]:
        done = self.ended(code, "inspect", store, "--json", *arguments)
        return {finding["id"] for finding in json.loads(done.stdout)["analysis"]["findings"]}

    def edited(self, name: str, old: bytes, new: bytes) -> pathlib.Path:
        text = golden(name).read_bytes()
        self.assertIn(old, text)
        (self.folder / "edited.sql").write_bytes(text.replace(old, new))
        return self.folder / "edited.sql"


class DumpTest(SqlTest):
    def test_export_gives_what_the_real_server_served(self) -> None:
        for folder in sorted(GOLDEN.iterdir()):
            expected = json.loads((folder / "expect.json").read_text())
            keys = [word for key in expected["keys"] for word in ("--key", key)]
            is_damaged = folder.name == "mariadb-truncated-raw"
            messages = self.exported(1 if is_damaged else 0, golden(folder.name), *keys)
            if is_damaged:
                self.assertEqual(messages["a😀", 1], b"sealed under the true name")
                self.assertNotIn(("foo", 3), messages)
                messages["foo", 3] = b""
            served = [(channel, int(sequence), payload) for opening in expected["opens"]
                      if opening["encrypt"] == bool(keys)
                      for channel, read in opening["read"].items()
                      for sequence, payload in read.items() if payload is not None]
            self.assertTrue(served)
            for channel, sequence, payload in served:
                got = messages[channel, sequence]
                if isinstance(payload, dict):
                    self.assertEqual(hashlib.sha256(got).hexdigest(), payload["sha256"])
                else:
                    self.assertEqual(got.hex(), payload, (folder.name, channel, sequence))

    def test_inspect_names_what_the_real_server_does_wrong(self) -> None:
        aes = golden("pg-aes-inserts")
        self.assertEqual(self.findings(0, aes, *KEY), set())
        self.assertEqual(self.findings(0, golden("pg-clear-copy")), set())
        self.assertEqual(self.findings(0, golden("mysql-deleted-raw"), *KEY), {"deleted-channel"})
        self.assertEqual(self.findings(2, aes), {"delivered-as-ciphertext"})
        self.assertIn("undeliverable-messages", self.findings(2, aes, "--key", "another"))
        self.assertIn("plaintext-like-ciphertext", self.findings(1, golden("pg-clear-copy"), *KEY))
        self.assertEqual(self.findings(1, golden("pg-subscriptions-inserts"), *KEY),
                         {"acks-before-pending"})
        self.assertEqual(self.findings(1, golden("mariadb-truncated-raw"), *KEY),
                         {"payload-cut", "timestamp-cut", "channel-name-altered"})
        gap = self.edited("pg-aes-inserts", b"INSERT INTO public.messages VALUES (1, 3,", b"--")
        self.assertEqual(self.findings(1, gap, *KEY), {"missing-rows"})

    def test_rows_that_were_changed_by_hand_are_not_safe(self) -> None:
        for name, old, new, code, found in (
                ("pg-aes-inserts", b"serverinfo VALUES (1,", b"serverinfo VALUES (2,", 1,
                 "server-info-damaged"),
                ("pg-aes-inserts", b"messages VALUES (1, 3, 17", b"messages VALUES (1, 3, 7", 2,
                 "columns-differ-from-blob"),
                ("pg-subscriptions-inserts", b"INSERT INTO public.subscriptions",
                 b"INSERT INTO public.other", 2, "subscription-row-lost"),
                ("pg-subscriptions-inserts", b"INSERT INTO public.messages",
                 b"INSERT INTO public.other", 1, "messages-removed")):
            self.assertIn(found, self.findings(code, self.edited(name, old, new), *KEY))
        self.ended(1, "rescue", self.folder / "edited.sql", *KEY, "--out", self.folder / "new.sql")

    def test_a_statement_that_is_not_understood_is_not_safe(self) -> None:
        first = b"INSERT INTO public.messages VALUES (1, 1,"
        end = b"-- PostgreSQL database dump complete"
        rows = b"INSERT INTO `Messages`"
        edits = [("pg-aes-inserts", first, first.replace(old, new)) for old, new in (
            (b"INSERT", b"INSEXT"), (b"INSERT", b"\\NSERT"), (b"INSERT", b"\0\0'ERT"),
            (b"INTO", b"IXTO"), (b"messages", b"messagez"), (b"INSERT", b"--INSERT"),
            (b"INSERT", b"SET a = 1:\nINSERT"), (b"VALUES", b"(id, sex, data) VALUES"))]
        edits += [("pg-aes-inserts", end, statement + b"\n" + end) for statement in (
            b"DROP TABLE IF EXISTS x, public.messages;", b"DROP SCHEMA public CASCADE;",
            b"ALTER TABLE public.messages RENAME TO old;", b"SELECT purge();", b"ROLLBACK;",
            b"WITH gone AS (DELETE FROM public.messages) SELECT 1;", b"\\i more.sql")]
        edits += [("pg-aes-inserts", b"-- Data for Name: messages", b"\0\0\0@ata"),
                  ("mariadb-aes-hex", b"*/;\n" + rows, b"xxxx" + rows),
                  ("mariadb-aes-hex", rows, b"#" + rows[1:]),
                  ("mariadb-aes-hex", rows, b"INSERT INTO `Messagez`")]
        for name, old, new in edits:
            with self.subTest(new=new):
                store = self.edited(name, old, new)
                self.assertIn("unknown-statement", self.findings(2, store, *KEY))
                self.ended(1, "export", store, *KEY)
        self.ended(1, "rescue", self.edited(*edits[0]), *KEY, "--out", self.folder / "new.sql")

    def test_messages_of_another_program_before_a_dump_are_harmless(self) -> None:
        store = self.folder / "dump.sql"
        for name in ("pg-aes-inserts", "mariadb-aes-hex"):
            store.write_bytes(b'Defaulted container "db" out of: db, init\n'
                              + golden(name).read_bytes())
            self.assertEqual(self.findings(0, store, *KEY), set())

    def test_a_row_that_contradicts_itself_is_doubted(self) -> None:
        for number, (old, new, finding) in enumerate((
                (b"08031203666f6f", b"08031203664f6f", "subject-differs-from-channel"),
                (b"messages VALUES (1, 3, 17", b"messages VALUES (1, 3, 16",
                 "columns-differ-from-blob"))):
            store = self.edited("pg-aes-inserts", old, new)
            self.assertEqual(self.findings(2, store, *KEY), {finding})
            lines = map(json.loads, self.ended(1, "export", store, *KEY).stdout.split("\n")[:-1])
            self.assertEqual([line["sequence"] for line in lines if "doubt" in line], [3])
            self.ended(1, "rescue", store, *KEY, "--out", self.folder / f"{number}.sql")
        store = self.edited("pg-aes-inserts", b"08031203666f6f22", b"08031203666f6f62")
        self.assertEqual(self.findings(1, store, *KEY), {"damaged-rows"})

    def test_the_expansion_of_a_dump_is_limited(self) -> None:
        store = self.folder / "dump"
        whole = golden("pg-aes-inserts").read_bytes() + b"\n" * (2 << 20)
        for compress in (gzip.compress, zstd):
            store.write_bytes(compress(whole))
            self.ended(0, "inspect", store, *KEY, "--check", "--max-expanded", "3M")
            for words in (["inspect"], ["reseal", "--decrypt", "--out", self.folder / "new.sql"]):
                self.assertIn("limit of 1048576 bytes",
                              self.ended(64, *words, store, *KEY, "--max-expanded", "1M").stderr)
        self.assertIn("limit of 100 bytes", self.ended(64, "inspect", golden("pg-chacha-custom"),
                                                       "--max-expanded", "100").stderr)

    def test_inspect_applies_the_options_of_the_server(self) -> None:
        store = golden("mariadb-subscriptions-hex")
        source = f"u:{PASSWORD}@tcp(127.0.0.1:1)/d?autocommit=0"
        for code, options, found in (
                (0, ["-sql_no_caching"], set()),
                (1, [], {"caching-switched"}),
                (1, ["-sql_no_caching", "-mm", "2"], {"beyond-limits"}),
                (2, ["-sql_no_caching", "-mm", "3000000000"], {"count-limit-too-high"}),
                (1, ["-sql_no_caching", "-sql_source", source], {"never-committed"}),
                (1, ["-sql_no_caching", "-cid", "other"], {"start-refused"}),
                (1, ["-sql_no_caching", "-sql_max_open_conns", "2"], {"too-few-connections"})):
            self.assertEqual(self.findings(code, store, *KEY, "--", "-encrypt", *options), found)

    def test_same_limits_does_not_excuse_limits_below_the_stored_ones(self) -> None:
        self.assertEqual(self.findings(1, golden("pg-aes-inserts"), *KEY, "--same-limits", "--",
                                       "-encrypt", "-mm", "2"), {"beyond-limits"})

    def test_a_new_limit_on_inactivity_is_unknown(self) -> None:
        for code, same in ((2, []), (0, ["--same-limits"])):
            self.assertEqual(self.findings(code, golden("pg-aes-inserts"), *KEY, *same, "--",
                                           "-encrypt", "-mi", "1s"), {"inactive-channel"})

    def test_rehearse_doubts_a_new_limit_on_inactivity(self) -> None:
        for code, same in ((2, []), (0, ["--same-limits"])):
            done = self.ended(code, "rehearse", golden("pg-aes-inserts"), "--server", SERVER, *same,
                              "--json", "--", "-encrypt", "-encryption_key", KEY[1], "-mi", "59s")
            self.assertEqual({finding["id"] for finding in json.loads(done.stdout)["findings"]},
                             {"inactive-channel"})

    def test_mysql_table_names_in_lower_case_are_not_safe(self) -> None:
        self.assertEqual(self.findings(0, golden("mariadb-aes-hex"), *KEY), set())
        for name in (b"`StoreLock`", b"`Messages`"):  # The first one has no rows.
            store = self.edited("mariadb-aes-hex", name, name.lower())
            self.assertEqual(self.findings(2, store, *KEY), {"table-name-case"})
        self.ended(0, "rescue", store, *KEY, "--out", self.folder / "new.sql")
        self.assertEqual(self.findings(0, self.folder / "new.sql", *KEY), set())
        self.assertEqual(self.exported(0, self.folder / "new.sql", *KEY),
                         self.exported(0, store, *KEY))

    def test_every_member_of_a_compressed_dump_is_read_and_verified(self) -> None:
        whole = golden("mariadb-aes-hex").read_bytes()
        store = self.folder / "dump"
        for compress in (gzip.compress, zstd):
            members = b"".join(map(compress, (whole[:1000], b"", whole[1000:])))
            store.write_bytes(members)
            self.assertEqual(self.exported(0, store, *KEY),
                             self.exported(0, golden("mariadb-aes-hex"), *KEY))
            store.write_bytes(members[:-4] + bytes(4))
            self.assertIn("compressed data is damaged", self.ended(64, "export", store).stderr)
            store.write_bytes(members[:-2])
            self.assertIn("cut short", self.ended(64, "export", store).stderr)

    def test_a_dump_may_come_from_standard_input(self) -> None:
        with golden("pg-aes-inserts").open("rb") as dump:
            piped = self.exported(0, "-", *KEY, before=lambda: os.dup2(dump.fileno(), 0))
        self.assertEqual(piped, self.exported(0, golden("pg-aes-inserts"), *KEY))

    def test_a_misplaced_data_source_is_not_printed(self) -> None:
        store = golden("pg-clear-copy")
        source = f"stan:{PASSWORD}@tcp(127.0.0.1:1)/d"
        for words in ([source], ["export", store, "--out", source],
                      ["rescue", store, "--out", source],
                      ["reseal", store, "--decrypt", "--out", source],
                      ["backup", source, "--out", self.folder / "backup"],
                      ["backup", store, "--out", source],
                      ["export", store, "--raft-log", source],
                      ["export", store, "--key-file", source],
                      ["export", source, "--password-file", PASSWORD]):
            self.assertNotIn(PASSWORD[:4], self.ended(64, *words).stderr)

    def test_the_keywords_of_a_data_source_may_come_in_any_order(self) -> None:
        for first in ("binary_parameters=yes", "statement_timeout = '5 s'"):
            done = self.ended(64, "export", f"{first} host={self.folder} dbname=stan")
            self.assertIn("postgres://", done.stderr)

    def test_a_cut_dump_and_an_unknown_version_are_refused(self) -> None:
        whole = golden("mariadb-aes-hex").read_bytes()
        for bytes_ in (whole[:whole.index(b"UNLOCK")], gzip.compress(whole)[:-9]):
            (self.folder / "cut").write_bytes(bytes_)
            self.assertIn("cut short", self.ended(64, "export", self.folder / "cut").stderr)
        newer = self.edited("mariadb-aes-hex", b"72,1);", b"72,2);")
        self.assertIn("unknown store version 2", self.ended(64, "inspect", newer).stderr)

    def test_rescue_repairs_names_and_keys(self) -> None:
        out = self.folder / "new.sql"
        report = self.ended(1, "rescue", golden("mariadb-truncated-raw"), *KEY, "--out", out,
                            "--widen")
        self.assertIn("message 3 was cut", report.stdout)
        self.assertEqual(out.stat().st_mode & 0o777, 0o600)
        self.assertEqual(self.findings(0, out, *KEY), set())
        self.assertEqual(self.exported(0, out, *KEY),
                         {**self.exported(1, golden("mariadb-truncated-raw"), *KEY),
                          ("foo", 3): b""})
        keys = ("--key", "first key", "--key", "second key")
        rescue = "rescue", golden("pg-mixed-copy"), *keys, "--out", f"{self.folder}/files/"
        self.assertIn("several keys decrypt", self.ended(64, *rescue).stderr)
        self.ended(0, *rescue, "--new-key-file", self.write("new.key", "second key"))
        self.assertEqual(self.exported(0, self.folder / "files", *keys[2:]),
                         self.exported(0, golden("pg-mixed-copy"), *keys))

    def test_reseal_refuses_a_row_that_would_not_fit_its_column(self) -> None:
        blob = b"\x08\x08\x12\x03foo\x22\xea\xff\x03" + b"x" * 65514 + b"\x28\x01"
        row = b"INSERT INTO `Messages` VALUES (1,8,1,%d,0x%s);\n" % (len(blob), blob.hex().encode())
        store = self.edited("mariadb-clear-raw", b"-- Dump completed", row + b"-- Dump completed")
        command = ("reseal", store, "--new-key-file", self.write("key", "new"), "--out",
                   self.folder / "new.sql")
        self.assertIn("message 8 of channel foo needs", self.ended(64, *command).stderr)
        self.assertEqual(list(self.folder.glob("new*")), [])
        self.ended(0, *command, "--widen")
        self.assertEqual(self.exported(0, self.folder / "new.sql", "--key", "new"),
                         self.exported(0, store))

    def test_a_copy_is_checked_against_max_bytes(self) -> None:
        reseal = ("reseal", golden("pg-aes-inserts"), *KEY, "--new-key-file", self.write("key",
                                                                                         "new"))
        done = self.ended(1, *reseal, "--out", self.folder / "new.sql", "--", "-mb", "200")
        self.assertIn("AT RISK", done.stdout)
        store = self.edited("pg-aes-inserts", b"1000000, 1024000000,", b"1000000, 800,")
        self.assertEqual(self.findings(0, store, *KEY), set())
        done = self.ended(1, "rescue", store, *KEY, "--out", f"{self.folder}/files/")
        self.assertIn("raise max_bytes", " ".join(done.stdout.split()))

    def test_rehearse_runs_nothing_of_a_dump_and_contacts_no_planned_database(self) -> None:
        mark = self.folder / "mark"
        self.folder.chmod(0o777)
        commands = f"\\! touch {mark}\nCOPY public.other TO PROGRAM 'touch {mark}';\nSET row_sec"
        store = self.edited("pg-aes-inserts", b"SET row_sec", commands.encode())
        config = self.write("conf", "streaming { store: SQL, encrypt: true, encryption_key: mykey\n"
                            f'sql {{ driver: postgres, source: "host={self.folder}" }} }}')
        done = self.ended(2, "rehearse", store, "--server", SERVER, "--config", config, "--json")
        self.assertIn("unknown-statement", done.stdout)
        self.assertFalse(mark.exists())

    def test_rehearse_finds_a_wrong_key(self) -> None:
        done = self.ended(1, "rehearse", golden("mariadb-aes-hex"), *KEY, "--server", SERVER,
                          "--json", "--", "-encrypt", "-encryption_key", "another")
        self.assertEqual(json.loads(done.stdout)["cause"]["setting"], "the key")


class MoveTest(SqlTest):
    def test_a_cluster_node_is_compared_with_raft_logs(self) -> None:
        node = program.ROOT / "fixtures/sql-node"
        store, own = (node / "c.sql", "--key", "k"), ("--raft-log", node / "c")
        both = (*own, "--raft-log", node / "a")
        self.assertEqual(self.findings(1, *store), {"cluster-node", "known-key"})
        self.assertEqual(self.findings(1, *store, *own), {"other-nodes-not-checked", "known-key"})
        self.assertIn("node-behind", self.findings(1, *store, *both))
        self.assertIn("raft-log-empty", self.findings(1, *store, "--raft-log", self.folder))
        server = jetstream_client.Server(self.folder)
        self.addCleanup(server.stop)
        done = self.ended(1, "move", *store, *both, "--decrypt", "--to",
                          f"nats://127.0.0.1:{server.port}")
        self.assertIn("is behind", " ".join(done.stdout.split()))
        done = self.ended(64, "rescue", *store, *own, "--out", self.folder / "new.sql")
        self.assertIn("--format files", done.stderr)
        done = self.ended(1, "reseal", *store, "--decrypt", "--out", self.folder / "new.sql")
        self.assertIn("Raft directory is not part", " ".join(done.stdout.split()))

    def test_move_takes_the_true_positions(self) -> None:
        server = jetstream_client.Server(self.folder)
        self.addCleanup(server.stop)
        done = self.ended(0, "move", golden("pg-subscriptions-inserts"), *KEY, "--decrypt", "--to",
                          f"nats://127.0.0.1:{server.port}")
        self.assertRegex(done.stdout, r"partly of client alice .* 3 +7\n")


class LiveTest(SqlTest):
    def check(self, driver: str, client: list[str], dumper: str, variants: list[str]) -> None:
        """Loads what reseal writes, and reads it live and from each kind of dump."""
        expected = self.exported(0, golden("pg-aes-inserts"), *KEY)
        key = ("--key-file", self.write("key", "new"))
        out = self.folder / "new.sql"
        self.ended(0, "reseal", golden("pg-aes-inserts"), *KEY, "--new-key-file", key[1],
                   "--format",
                   driver, "--out", out)
        with PrivateDatabase(DATABASE, driver, PASSWORD) as database:
            database.create("copy", tables=False)
            subprocess.run([client[0], *database.client_options(), *client[1:], "copy"],
                           input=out.read_bytes(), check=True)
            self.assertEqual(self.findings(0, database.source("copy"), *key), set())
            for number, options in enumerate(variants):
                dumped = subprocess.run(
                    [dumper, *database.client_options(), *options.split(), "copy"],
                    capture_output=True, check=True).stdout
                (self.folder / "dump").write_bytes(gzip.compress(dumped) if number % 2 else dumped)
                self.assertEqual(self.exported(0, self.folder / "dump", *key), expected, options)
                if options == "-Ft":
                    (self.folder / "dump").write_bytes(dumped[:-2000])
                    self.ended(64, "export", self.folder / "dump", *key)
            url = f"{driver}://stan@127.0.0.1:{database.port}/copy"
            password = self.write("password", PASSWORD + "\n")
            self.assertEqual(self.exported(0, url, *key, "--password-file", password), expected)
            port = database.port
            source = f"host=127.0.0.1 port={port} user=stan password={PASSWORD} dbname=copy"
            if driver == "mysql":
                source = f"stan:{PASSWORD}@tcp(127.0.0.1:{port})/copy"
            for code, words in ((2, ["inspect", source]),
                                (2, ["inspect", source, "--json"]),
                                (1, ["export", source]),
                                (64, ["export", source, "--channel", "none"]),
                                (64, ["export", source.replace("copy", "none")]),
                                (64, ["export", source.replace("t@", "tt@")]),
                                (64, ["inspect", *f"host=/none password={PASSWORD}".split()]),
                                (64, ["export", f"stan:{PASSWORD}@localhost:3306/copy"]),
                                (0, ["rescue", source, *key, "--out", self.folder / "saved.sql"])):
                done = self.ended(code, *words)
                self.assertNotIn(PASSWORD[:4], done.stdout + done.stderr)

    def check_neighbours(self, driver: str, client: list[str], script: str,
                         commands: list[str]) -> None:
        """No dump of a database with the objects of SCRIPT beside the store raises an alarm."""
        expected = self.exported(0, golden("pg-aes-inserts"), *KEY)
        out = self.folder / "new.sql"
        self.ended(0, "rescue", golden("pg-aes-inserts"), *KEY, "--format", driver, "--out", out)
        with PrivateDatabase(DATABASE, driver, PASSWORD) as database:
            database.create("copy", tables=False)
            subprocess.run([client[0], *database.client_options(), *client[1:], "copy"],
                           input=out.read_bytes() + script.encode(), stdout=subprocess.DEVNULL,
                           check=True)
            for command in commands:
                with self.subTest(command=command), (self.folder / "dump").open("wb") as dump:
                    name, *options = command.split()
                    subprocess.run([name, *database.client_options(), *options], stdout=dump,
                                   stderr=subprocess.STDOUT, check=True)
                    has_several = name == "pg_dumpall" or "-A" in options
                    words = (self.folder / "dump", *KEY, *["--schema", "copy"] * has_several)
                    self.assertEqual(self.findings(0, *words), set())
                    self.assertEqual(self.exported(0, *words), expected)
            if driver == "postgres":
                folder = self.folder / "directory"
                subprocess.run(["pg_dump", *database.client_options(), "-Fd", "-f", folder, "copy"],
                               check=True)
                self.assertEqual(self.findings(0, folder, *KEY), set())
                self.assertIn("--max-expanded",
                              self.ended(64, "export", folder, "--max-expanded", "100").stderr)

    def test_other_objects_in_postgres(self) -> None:
        self.check_neighbours(
            "postgres", ["psql", "-qX", "-v", "ON_ERROR_STOP=1"], POSTGRES_NEIGHBOURS,
            ["pg_dump copy", "pg_dump -C -c --if-exists --inserts copy", "pg_dump -Fc copy",
             "pg_dump -a --disable-triggers --column-inserts --on-conflict-do-nothing copy",
             "pg_dump --quote-all-identifiers --use-set-session-authorization --rows-per-insert=2 "
             "--load-via-partition-root --disable-dollar-quoting copy", "pg_dumpall -c"])

    def test_other_objects_in_mysql(self) -> None:
        self.check_neighbours(
            "mysql", ["mariadb"], MYSQL_NEIGHBOURS,
            ["mariadb-dump -R -E copy", "mariadb-dump -A --add-drop-database --flush-privileges",
             "mariadb-dump --system=all --replace -B copy",
             "mariadb-dump --skip-opt --no-autocommit --insert-ignore --skip-comments -c copy",
             "mariadb-dump --compatible=ansi --add-drop-trigger --hex-blob copy"])

    def test_postgres(self) -> None:
        self.check("postgres", ["psql", "-qX"], "pg_dump",
                   ["-c", "--inserts", "--column-inserts -a", "-Fc", "-Fc -Z0 --inserts", "-Ft"])

    def test_mysql(self) -> None:
        self.check("mysql", ["mariadb"], "mariadb-dump",
                   ["", "--hex-blob", "--skip-extended-insert -c -t", "--compact", "--databases",
                    "--skip-comments --replace --compatible=ansi"])


if __name__ == "__main__":
    unittest.main()
