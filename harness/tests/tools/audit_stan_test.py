"""`atrest audit` on NATS Streaming: plaintext is planted in each place of a file store, a Raft log
and an SQL store. Arguments: atrest, atrest-database."""
import gzip
import hashlib
import json
import os
import random
import shutil
import struct
import subprocess
import sys
import tarfile
import unittest
import zlib

from cryptography.hazmat.primitives.ciphers.aead import AESGCM

from support import program
from support.private_database import PrivateDatabase
from support.stan_store import TIME_NS, VERSION, Store, field, framed

DATABASE = os.path.abspath(sys.argv.pop(1))
FIXTURES = program.ROOT / "fixtures"
SECRET = b"the card number is 4111 1111 1111 1111"
PASS, FAIL, UNKNOWN = 0, 1, 2
PAGE = 4096


def encrypted(plaintext, counter, key="mykey", channel="foo"):
    """Without a channel, the key is that of a Raft log."""
    derived = hashlib.sha256(key.encode()).digest()
    if channel:
        name = b"." + channel.encode()
        derived = hashlib.sha256(bytes(32 + len(name)) + derived + name).digest()
    nonce = b"\x91\x92\x93\x94" + struct.pack(">Q", counter)
    return b"\1" + nonce + AESGCM(derived).encrypt(nonce, plaintext, None)


def message(sequence, payload):
    return field(1, sequence) + field(2, "foo") + field(4, payload) + field(5, TIME_NS + sequence)


def index_entry(body):
    return body + struct.pack("<I", zlib.crc32(body))


def append(path, data):
    path.parent.mkdir(parents=True, exist_ok=True)
    with open(path, "ab") as file:
        file.write(data)


def add_slice(store, number, first, records):
    data = index = VERSION
    for sequence, record in enumerate(records, first):
        index += index_entry(
            struct.pack("<QQQI", sequence, len(data), TIME_NS + sequence, len(record)))
        data += framed(record)
    append(store / f"foo/msgs.{number}.dat", data)
    append(store / f"foo/msgs.{number}.idx", index)


class AuditTest(program.ProgramTest):
    KEY = "mykey"

    def setUp(self):
        super().setUp()
        self.keys = ("--key-file", self.write("key", self.KEY),
                     "--retired-key-file", self.write("old", "oldkey"))
        self.paths = 0

    def new_path(self):
        self.paths += 1
        return self.folder / f"case{self.paths}"

    def audit(self, code, source, *options, cause=None, keys=None, adds_up=True):
        keys = self.keys if keys is None else keys
        report = json.loads(self.ended(code, "audit", source, "--one-node", *options, *keys,
                                       "--json").stdout)
        if adds_up:
            files = [source] if source.is_file() else source.rglob("*")
            self.assertEqual(sum(it["bytes"] for it in report["classes"].values()),
                             sum(it.stat().st_size for it in files if it.is_file()))
        if cause:
            self.assertIn(cause, [it["id"] for it in report["exposures"]])
        return report

    def follow_advice(self, report):
        """Runs the printed command in a shell. What it writes must pass."""
        [command] = report["next_steps"][-1]["commands"]
        done = program.shell(command)
        out = self.folder / command.rpartition("--out ")[2].split()[0]
        self.assertTrue(out.exists(), command + done.stdout + done.stderr)
        self.audit(PASS, out)


class FileStoreTest(AuditTest):
    def store(self):
        store = Store(self.new_path()).folder
        add_slice(store, 1, 1, [message(1, encrypted(SECRET, 1)), message(2, b"")])
        append(store / "foo/subs.dat", VERSION)
        return store

    def test_recorded_stores(self):
        for name, code in (("aes", PASS), ("chacha", PASS), ("subscriptions", PASS),
                           ("slices-and-limits", PASS), ("unusual-channels", PASS),
                           ("two-keys", UNKNOWN), ("plaintext-lookalike", FAIL)):
            with self.subTest(name):
                folder = FIXTURES / "stores" / name
                start = json.loads((folder / "expect.json").read_text())["writtenBy"][-1]
                keys = ("--key", start.get("environmentKey") or "k")
                self.audit(code, folder / "store", keys=keys)
                self.audit(code or UNKNOWN, folder / "store", keys=())

    def test_classes_are_exact(self):
        store = self.store()
        add_slice(store, 2, 3, [message(3, b"abc"), message(4, encrypted(b"de", 4, "oldkey"))])
        classes = self.audit(FAIL, store)["classes"]
        self.assertEqual(classes["current_key"], {"bytes": len(SECRET) + 29, "messages": 1})
        self.assertEqual(classes["retired_key"], {"bytes": 31, "messages": 1})
        self.assertEqual(classes["plaintext_payload"], {"bytes": 3, "messages": 1})
        self.assertEqual(classes["unknown"]["bytes"], 0)

    def test_served_records(self):
        valid = message(3, encrypted(b"x", 3))
        for code, cause, record in (
                (FAIL, "stan-plaintext-message", message(3, SECRET)),
                (FAIL, "stan-plaintext-message", message(3, b"\2short")),
                (FAIL, "stan-plaintext-like-ciphertext", message(3, b"\1" + SECRET)),
                (FAIL, "stan-plaintext-message", field(4, SECRET) + valid),
                (FAIL, "retired-key", message(3, encrypted(b"x", 3, "oldkey"))),
                (UNKNOWN, "stan-unknown-field", valid + field(15, SECRET)),
                (UNKNOWN, "stan-unknown-field", field(2, SECRET) + valid)):
            with self.subTest(record=record):
                store = self.store()
                add_slice(store, 2, 3, [record])
                self.follow_advice(self.audit(code, store, cause=cause))

    def test_bytes_that_no_server_serves(self):
        record = framed(message(3, SECRET))
        cases = [(FAIL, "foo/msgs.1.dat", it) for it in (
            record, record[:-20], record[:4] + b"crc!" + record[8:], bytes(99) + record)]
        cases += [(FAIL, it, VERSION + record) for it in (
            "foo/msgs.9.dat.bak", "foo/old/msgs.1.dat", "foo.copy/msgs.1.dat", "subs123")]
        cases += [(UNKNOWN, it, SECRET) for it in (
            "server.dat", "clients.dat", "foo/subs.dat", "foo/msgs.1.idx", "foo/msgs.1.dat",
            ".rootdir.lck")]
        cases += [(UNKNOWN, "foo/msgs.1.idx", index_entry(SECRET[:28])),
                  (UNKNOWN, "foo/msgs.1.dat", framed(message(3, encrypted(SECRET, 3)))[:-60]),
                  (UNKNOWN, "server.dat", framed(field(1, SECRET))),
                  (UNKNOWN, "clients.dat", framed(field(1, "me") + field(9, SECRET), 1)),
                  (UNKNOWN, "foo/subs.dat", framed(field(2, SECRET), 9))]
        for code, name, data in cases:
            with self.subTest(name, data=data):
                store = self.store()
                append(store / name, data)
                self.audit(code, store, keys=())
                self.follow_advice(self.audit(code, store))

    def test_copies_are_decrypted_and_reuse_no_nonce(self):
        store = self.store()
        shutil.copytree(store / "foo", store / "foo.copy")
        shutil.copy(store / "foo/msgs.1.dat", store / "foo/msgs.1.dat.bak")
        report = self.audit(PASS, store)
        self.assertEqual([it["id"] for it in report["exposures"]], ["stan-metadata"])
        append(store / "foo.copy/msgs.1.dat", framed(message(3, encrypted(b"x", 1, "oldkey"))))
        report = self.audit(FAIL, store, cause="stan-retired-key-leftover")
        self.assertNotIn("stan-reused-nonce", [it["id"] for it in report["exposures"]])

    def test_advice_for_an_archive(self):
        store = self.store()
        add_slice(store, 2, 3, [message(3, SECRET)])
        archive = shutil.make_archive(store, "gztar", self.folder, store.name)
        self.follow_advice(self.audit(FAIL, archive, adds_up=False))

    def test_reused_nonces(self):
        for counters in ((1, 4), (3, 3)):
            store = self.store()
            add_slice(store, 2, 3, [message(3, encrypted(b"x", counters[0])),
                                    message(4, encrypted(b"y", counters[1]))])
            counts = {it["id"]: it["messages"] for it in self.audit(FAIL, store)["exposures"]}
            self.assertEqual(counts["stan-reused-nonce"], 1)


def publish(*payloads):
    batch = b"".join(field(1, message(*it)) for it in enumerate(payloads, 1))
    return field(2, batch) + field(10, 4)


def entry(index, data, extensions=b"\xc0", kind=0):
    return (struct.pack(">Q", index),
            b"\x86\xaaAppendedAt\xa8\0\0\0\4\x6b\1\2\3\xa4Data\xda" + struct.pack(">H", len(data))
            + data + b"\xaaExtensions" + extensions
            + b"\xa5Index%c\xa4Term\2\xa4Type%c" % (index, kind))


def pages(data):
    return data + bytes(-len(data) % PAGE)


def leaf(number, key, value, flags=0):
    overflow = (31 + len(key + value)) // PAGE
    return pages(struct.pack("<QHHI4I", number, 2, 1, overflow, flags, 16, len(key), len(value))
                 + key + value)


class RaftLogTest(AuditTest):
    KEY = "snapshot key"

    def node(self):
        folder = FIXTURES / "cluster/three-nodes-snapshot/a/raft/gold"
        return shutil.copytree(folder, self.new_path())

    def with_leaf(self, *pair):
        node = self.node()
        append(node / "raft.log", leaf((node / "raft.log").stat().st_size // PAGE, *pair))
        return node

    def command(self, index, *payloads):
        return entry(index, encrypted(publish(*payloads), index - 3, self.KEY, ""))

    def test_recorded_clusters(self):
        self.audit(PASS, FIXTURES / "cluster/three-nodes-snapshot/a")
        mixed = FIXTURES / "cluster/one-node-mixed/a"
        self.audit(FAIL, mixed, keys=(), cause="stan-raft-plaintext-message")

    def test_inspect_fails_the_exposures_of_a_log_without_its_store(self):
        mixed = FIXTURES / "cluster/one-node-mixed/a/raft/gold"
        self.assertIn("(partly-encrypted)",
                      self.ended(FAIL, "inspect", mixed, "--key", "mixed key").stdout)
        log = shutil.copytree(FIXTURES / "cluster/three-nodes-aes/a/raft/gold", self.new_path())
        inspect = ("inspect", log, "--key", "cluster key")
        entries = json.loads(self.ended(PASS, *inspect, "--json").stdout)["entries"]
        first, second, *_ = (bytes.fromhex(it["nonce"]) for it in entries if it["nonce"])
        (log / "raft.log").write_bytes((log / "raft.log").read_bytes().replace(second, first))
        self.assertIn("reused-nonce", self.ended(FAIL, *inspect).stdout)

    def test_text_in_the_slack_of_each_page(self):
        log = self.node() / "raft.log"
        original = log.read_bytes()
        for end in range(PAGE, len(original) + 1, PAGE):
            log.write_bytes(original[:end - len(SECRET)] + SECRET + original[end:])
            self.audit(UNKNOWN, log.parent)

    def test_free_leaves(self):
        for code, cause, pair in (
                (FAIL, "stan-raft-free-page", entry(90, publish(SECRET))),
                (FAIL, "retired-key", entry(90, encrypted(publish(SECRET), 1, "oldkey", ""))),
                (UNKNOWN, "stan-raft-unknown", entry(90, SECRET, kind=1)),
                (UNKNOWN, "stan-raft-unknown", entry(90, b"", b"\xbf" + SECRET[:31])),
                (UNKNOWN, "stan-raft-unknown", (b"LastVoteCand", SECRET)),
                (UNKNOWN, "stan-raft-unknown", (SECRET, bytes(16), 1))):
            with self.subTest(pair=pair):
                self.follow_advice(self.audit(code, self.with_leaf(*pair), cause=cause))

    def test_foreign_bucket_and_pair(self):
        for old, new in ((b"channels", b"cardfile"), (b"LastVoteCand", b"LastVoteCard")):
            log = self.node() / "raft.log"
            log.write_bytes(log.read_bytes().replace(old, new))
            self.follow_advice(self.audit(UNKNOWN, log.parent, cause="stan-raft-unknown"))

    def test_an_entry_may_be_cut_at_any_byte(self):
        node = self.with_leaf(*self.command(90, b"a neighbour"))
        cut, after = b"".join(self.command(91, SECRET, SECRET)), b"".join(self.command(92, b"x"))
        for rest in (b"", after):
            append(node / "raft.log", b"".join(pages(cut[at:] + rest) for at in range(len(cut))))
        self.audit(PASS, node)

    def test_cut_entries_of_other_releases(self):
        def of_release(head, middle, data):
            return (struct.pack(">Q", 91) + head + b"\xa4Data\xda" + struct.pack(">H", len(data))
                    + data + middle + b"\xa5Index\x5b\xa4Term\2\xa4Type\0")

        without_id = publish(SECRET, SECRET).removesuffix(field(10, 4))
        for form in ((b"\x84", b""), (b"\x85", b"\xaaExtensions\xc0"),
                     (b"\x86\xaaAppendedAt\xaf\1" + bytes(14), b"\xaaExtensions\xc0")):
            whole = of_release(*form, encrypted(without_id, 88, self.KEY, ""))
            for code, cuts in ((PASS, [whole[at:] for at in (*range(100), *range(-40, 0))]),
                               (UNKNOWN, [whole[60:70] + SECRET + whole[70 + len(SECRET):]]),
                               (FAIL, [of_release(*form, without_id)[-60:]])):
                with self.subTest(form, code=code):
                    node = self.with_leaf(*self.command(90, b"a neighbour"))
                    append(node / "raft.log", b"".join(map(pages, cuts)))
                    self.audit(code, node)

    def test_fragments_need_a_proof(self):
        payloads = [random.Random(seed).randbytes(3000) for seed in (1, 2)]
        store = Store(self.new_path()).folder
        add_slice(store, 1, 1, [message(n, encrypted(it, n, self.KEY))
                                for n, it in enumerate(payloads, 1)])
        binary, text = self.command(91, *payloads), self.command(91, SECRET * 150)
        neighbour = self.command(90, b"x")
        for code, intact, cut, others in (
                (PASS, binary, binary, ()), (PASS, neighbour, text, ()),
                (PASS, neighbour, binary, (store,)), (UNKNOWN, neighbour, binary, ()),
                (FAIL, neighbour, entry(91, publish(*payloads)), ())):
            fragment = cut[1][1000:]
            planted = fragment[:500] + SECRET + fragment[500 + len(SECRET):]
            for expected, data in ((code, fragment), (code or UNKNOWN, planted)):
                node = self.with_leaf(*intact)
                append(node / "raft.log", pages(data))
                self.audit(expected, node, *others, adds_up=not others)

    def test_snapshots(self):
        for name, change in (
                ("state.bin", lambda it: it + SECRET),
                ("state.bin", lambda it: it[:-len(SECRET)] + SECRET),
                ("meta.json", lambda it: it + SECRET),
                ("meta.json", lambda it: b'{"Note":"' + SECRET + b'",' + it[1:])):
            for suffix in ("", ".tmp"):
                with self.subTest(name, suffix=suffix):
                    node = self.node()
                    [path] = node.rglob(name)
                    path.write_bytes(change(path.read_bytes()))
                    path.parent.rename(f"{path.parent}{suffix}")
                    self.follow_advice(self.audit(UNKNOWN, node))


class SqlTest(AuditTest):
    def dump(self, data):
        path = self.new_path()
        path.write_bytes(data)
        return path

    def test_recorded_dumps_are_fully_understood(self):
        for path in sorted(FIXTURES.glob("sql/*/dump.*")):
            with self.subTest(path.parent.name):
                report = json.loads(program.atrest("audit", path, *self.keys, "--json").stdout)
                self.assertNotIn("sql-foreign-text", [it["id"] for it in report["exposures"]])
        for name in ("pg-clear-copy", "mariadb-clear-raw"):
            copy = self.dump((FIXTURES / "sql" / name / "dump.sql").read_bytes())
            self.follow_advice(self.audit(FAIL, copy))

    def test_additions_to_a_script(self):
        original = (FIXTURES / "sql/pg-aes-inserts/dump.sql").read_bytes()
        self.audit(PASS, self.dump(b"\xef\xbb\xbf" + original.replace(b"\n", b"\r\n")))
        for text in (b"%s", b"-- %s", b"/* %s */", b"--" + b" " * 2000 + b"%s", b"SET a = '%s';",
                     b"GRANT %s;", b"\\restrict %s", b"WARNING: %s",
                     b"COMMENT ON TABLE public.messages IS '%s';",
                     b"COPY public.notes FROM stdin;\n%s\n\\.",
                     b"INSERT INTO public.notes VALUES ('%s');",
                     b"INSERT INTO old.messages VALUES (1, 1, 1, 1, '%s');",
                     b"INSERT INTO public.messages (id, seq, data, name) VALUES (9, 1, '', '%s');",
                     b"INSERT INTO public.messages VALUES (1, 99, 1, 1, '%s');",
                     b"INSERT INTO public.subspending VALUES (1, 1, 1, 1, '%s', NULL);"):
            with self.subTest(text[:70]):
                path = self.dump(original + text % SECRET + b"\n")
                self.audit(UNKNOWN, path, "--schema", "public")
        blob = message(1, SECRET).hex()
        orphan = f"INSERT INTO public.messages VALUES (9, 1, 1, 1, '\\x{blob}');"
        self.follow_advice(self.audit(FAIL, self.dump(original + orphan.encode())))
        self.follow_advice(self.audit(UNKNOWN, self.dump(original + b"-- " + SECRET)))
        damaged = b"INSERT INTO public.messages VALUES (1, 99, 1, 1, '%s');" % SECRET
        self.follow_advice(self.audit(UNKNOWN, self.dump(original + damaged)))

    def test_compressed_script(self):
        original = (FIXTURES / "sql/mariadb-aes-hex/dump.sql").read_bytes()
        packed = gzip.compress(original)
        self.assertEqual(self.audit(PASS, self.dump(packed), adds_up=False)["bytes"], len(original))
        commented = packed[:3] + b"\x10" + packed[4:10] + SECRET + b"\0" + packed[10:]
        for data in (packed + SECRET, commented,
                     gzip.compress(original + b"/*!40101 SET @a='" + SECRET + b"' */;")):
            self.audit(UNKNOWN, self.dump(data), cause="sql-foreign-text", adds_up=False)

    def test_database_and_its_archives(self):
        def archive(kind):
            path = self.new_path()
            subprocess.run(["pg_dump", "-F", kind, "-Z0", "-f", path, database.source()],
                           check=True, timeout=program.TIMEOUT_S)
            return path

        def insert(channel, payload):
            database.execute(f"INSERT INTO messages VALUES ({channel}, 1, 1, 1, "
                             f"decode('{message(1, payload).hex()}', 'hex'))")

        with PrivateDatabase(DATABASE, "postgres") as database:
            database.execute("INSERT INTO channels (id, name, deleted) "
                             "VALUES (1, 'foo', true), (2, 'foo', false)")
            insert(2, encrypted(SECRET, 1))
            self.audit(PASS, database.source(), adds_up=False)
            custom, tar, directory = paths = [archive(kind) for kind in "ctd"]
            for path in paths:
                self.audit(PASS, path)
            append(custom, SECRET)
            append(directory / "notes", SECRET)
            with tarfile.open(tar, "a") as members:
                members.add(directory / "notes", "notes")
            database.execute("CREATE TABLE saved AS SELECT * FROM messages")
            for path in paths + [archive("c")]:
                self.audit(UNKNOWN, path, cause="sql-foreign-text")
            self.audit(UNKNOWN, database.source(), cause="sql-foreign-table", adds_up=False)
            insert(1, SECRET)
            self.audit(FAIL, database.source(), keys=(), adds_up=False)


if __name__ == "__main__":
    unittest.main()
