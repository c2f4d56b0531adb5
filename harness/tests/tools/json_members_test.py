#!/usr/bin/env python3
"""The JSON of the store tools has exactly the members that docs/schemas/output.json describes.

docs/reference/json.md is generated from that schema.

Usage: json_members_test.py ATREST SERVER
"""
import base64
import json
import re
import shutil
import sys
import tarfile
import unittest

import json_shapes
from support import jetstream_client, program, stan_store

REFERENCE = sys.argv.pop(1) if len(sys.argv) > 1 else ""
FIXTURES = program.ROOT / "fixtures"
SCHEMA = json.loads((program.ROOT / "docs/schemas/output.json").read_text(encoding="utf-8"))
NATS_KEY = ("--key", "golden-key-1")
DETAILS = ("--json", "--messages", "--payloads")


class ShapesTest(unittest.TestCase):
    PAGE = """    A = { "x" (a remark), "list": [ B + { "z" } ], "map": { NAME: B }, "raw": any }
    B = { "y": null | { "why" } }"""

    def test_a_renamed_member_is_both_undocumented_and_unseen(self):
        shapes = json_shapes.Shapes(self.PAGE)
        document = {"x": [1], "list": [{"y": {"problem": 1}, "z": 2}], "map": {"k": {"why": 3}},
                    "raw": {"free": 4}}
        self.assertEqual(shapes.undocumented("A", document), {"A.list[].y.problem", "A.map.*.why"})
        self.assertEqual(shapes.unseen(), ["B.y.why"])

    def test_a_member_without_a_shape_holds_no_object(self):
        self.assertEqual(json_shapes.Shapes(self.PAGE).undocumented("A", {"x": [{"inner": 1}]}),
                         {"A.x[].inner"})


class MembersTest(program.ProgramTest):
    maxDiff = None

    def setUp(self):
        super().setUp()
        self.shapes = json_shapes.SchemaShapes(SCHEMA)
        self.undocumented = set()
        self.outputs = 0

    def out(self):
        self.outputs += 1
        return self.folder / f"out{self.outputs}"

    def see_lines(self, shape, text):
        self.assertTrue(text, shape)
        documents = [json.loads(line) for line in text.splitlines()]
        for document in documents:
            self.undocumented |= self.shapes.undocumented(shape, document)
        return documents

    def see(self, shape, *arguments):
        done = program.atrest(*arguments, XDG_STATE_HOME=str(self.folder))
        self.assertTrue(done.stdout, f"{arguments}: {done.stderr}")
        is_lines = shape.endswith("_LINE")
        return self.see_lines(shape, done.stdout if is_lines else done.stdout.replace("\n", ""))

    def see_files(self, shape, index, *arguments):
        out = self.out()
        program.atrest("export", *arguments, "--files", out)
        self.see_lines(shape, (out / index).read_text())

    def changed_copy(self, source, name, change):
        """A copy of the fixture SOURCE in which the file NAME has been given to CHANGE."""
        copy = shutil.copytree(FIXTURES / source, self.out())
        (copy / name).write_bytes(change((copy / name).read_bytes()))
        return copy

    def see_stan(self):
        for name, key in (("subscriptions", "subs"), ("killed", "crash")):
            self.see("FILE_STORE", "inspect", FIXTURES / f"stores/{name}/store", "--key", key,
                     *DETAILS)
        repeated = self.changed_copy("stores/killed/store", "k/msgs.1.dat",
                                     lambda data: data + data[4:-5])
        self.see("FILE_STORE", "inspect", repeated, "--key", "crash", *DETAILS)
        self.see("MESSAGE_LINE", "export", repeated, "--key", "crash")
        out = self.out()
        self.see("RESCUE", "rescue", repeated, "--key", "crash", "--out", out, "--json")
        self.see_lines("LOST_AND_FOUND",
                       out.with_name(f"{out.name}.lost+found").joinpath("index.jsonl").read_text())
        self.see("MESSAGE_LINE", "export", f"{out}.lost+found", "--key", "crash")
        out = self.out()
        self.see("RESCUE", "rescue", FIXTURES / "jetstream/2.10.27/plain/store",
                 FIXTURES / "jetstream/2.15.1/plain/store", "--out", out, "--json")
        self.see_lines("LOST_AND_FOUND",
                       out.with_name(f"{out.name}.lost+found").joinpath("index.jsonl").read_text())
        store = stan_store.Store(self.out())
        store.append("orders", [1])
        with open(store.folder / "orders/msgs.1.dat", "ab") as file:
            fields = enumerate((2, "orders", "a.reply", "payload", stan_store.TIME_NS), 1)
            record = stan_store.framed(b"".join(stan_store.field(*field) for field in fields))
            file.write(record + record.replace(b"payload", b"damaged"))
        self.see("MESSAGE_LINE", "export", store.folder)
        two_keys = (FIXTURES / "stores/two-keys/store", "--key", "first key")
        self.see("MESSAGE_LINE", "export", *two_keys)
        self.see("MESSAGE_LINE", "export", *two_keys, "--as-stored")
        self.see_files("MESSAGE_LINE", "messages.jsonl", *two_keys)
        store = FIXTURES / "stores/subscriptions/store"
        self.see("REHEARSE", "rehearse", store, "--server", REFERENCE, "--key", "subs", "--json",
                 "--", "-store", "file", "-dir", store, "-encrypt", "-encryption_key", "another")

    def see_raft_directories(self):
        for log in sorted((FIXTURES / "cluster").rglob("raft.log")):
            self.see("RAFT_DIRECTORY", "inspect", log.parent, *DETAILS)
        node = "cluster/three-nodes-aes/a"
        log, = self.see("RAFT_DIRECTORY", "inspect", FIXTURES / node / "raft/gold", "--key",
                        "cluster key", *DETAILS)
        nonces = [bytes.fromhex(entry["nonce"]) for entry in log["entries"] if entry["nonce"]]
        reused = self.changed_copy(f"{node}/raft/gold", "raft.log",
                                   lambda data: data.replace(nonces[1], nonces[0]))
        self.see("RAFT_DIRECTORY", "inspect", reused, *DETAILS)
        cut = self.changed_copy(f"{node}/raft/gold", "raft.log", lambda data: data[:3 * 4096])
        self.see("RAFT_DIRECTORY", "inspect", cut, *DETAILS)
        self.see("RESEAL", "reseal", FIXTURES / node, "--key", "cluster key", "--decrypt", "--out",
                 self.out(), "--json")

    def see_sql(self):
        for name in ("pg-subscriptions-inserts", "mariadb-truncated-raw", "mysql-deleted-raw"):
            self.see("SQL_STORE", "inspect", FIXTURES / f"sql/{name}/dump.sql", "--key", "mykey",
                     *DETAILS)

    def see_jetstream(self):
        for name in ("2.9.10/aes", "2.15.1/features-aes", "2.15.1/cluster-aes",
                     "2.10.27/cluster-aes"):
            self.see("JETSTREAM_STORE", "inspect", FIXTURES / f"jetstream/{name}/store", *NATS_KEY,
                     *DETAILS)
        source = "jetstream/2.9.10/aes/store"
        cut = self.changed_copy(source, "jetstream/$G/streams/ORDERS/msgs/1.blk",
                                lambda data: data[:-5])
        self.see("JETSTREAM_STORE", "inspect", cut, *NATS_KEY, *DETAILS)
        self.see("MESSAGE_LINE", "export", FIXTURES / source, *NATS_KEY)
        self.see("EXPORT", "export", FIXTURES / "jetstream/2.10.27/cluster-plain/store",
                 "--out", self.out(), "--json")
        self.see("EXPORT", "export", cut, *NATS_KEY, "--out", self.out(), "--json")
        stateless = self.changed_copy(source, "jetstream/$G/streams/ORDERS/obs/DONE/o.dat",
                                      lambda data: b"")
        self.see("RESCUE", "rescue", stateless, *NATS_KEY, "--out", self.out(), "--json")
        self.see("RESEAL", "reseal", FIXTURES / source, *NATS_KEY, "--decrypt", "--out", self.out(),
                 "--json")
        self.see("BACKUP", "backup", FIXTURES / source, *NATS_KEY, "--out", self.out(), "--json")
        with tarfile.open(FIXTURES / "jetstream/used/2.12.15-applications.tar.xz") as archive:
            archive.extractall(self.folder / "used")
        used = (self.folder / "used/store", "--key", "golden key")
        self.see("JETSTREAM_STORE", "inspect", *used, "--json")
        self.see("VALUE_LINE", "export", *used, "--kv", "A/cfg")
        self.see_files("OBJECT_LINE", "objects.jsonl", *used, "--objects", "A/files")

    def see_live_server(self):
        server = jetstream_client.Server(self.folder)
        self.addCleanup(server.stop)
        self.see("RESTORE", "restore", FIXTURES / "jetstream/2.9.10/aes/store", *NATS_KEY, "--to",
                 f"nats://127.0.0.1:{server.port}", "--decrypt", "--json")
        client = jetstream_client.Client(server.port)
        self.addCleanup(client.close)
        client.ask("STREAM.CREATE.OBJ_o", name="OBJ_o", subjects=["$O.o.C.>", "$O.o.M.>"])
        client.ask("STREAM.CREATE.KV_k", name="KV_k", subjects=["$KV.k.>"])
        for info in ({"name": "lost", "size": 1, "nuid": "n", "description": "Its chunk is lost.",
                      "headers": {"a": ["b"]}, "metadata": {"c": "d"}},
                     {"name": "link", "options": {"link": {"bucket": "o", "name": "lost"}}}):
            name = base64.urlsafe_b64encode(info["name"].encode()).decode()
            client.publish(f"$O.o.M.{name}", json.dumps(info).encode(), "answer")
            client.next()
        header = b"NATS/1.0\r\nBinary: \xff\r\n\r\n"
        for key in (b"first", b"second"):
            client.socket.sendall(b"HPUB $KV.k.%s answer %d %d\r\n%s\xff\r\n"
                                  % (key, len(header), len(header) + 1, header))
            client.next()
        server.stop()
        store = self.folder / "target"
        self.see("OBJECT_LINE", "export", store, "--objects", "o")
        self.see("MESSAGE_LINE", "export", store, "--stream", "KV_k")
        block = store / "jetstream/$G/streams/KV_k/msgs/1.blk"
        block.write_bytes(block.read_bytes()[:-5])
        self.see("VALUE_LINE", "export", store, "--kv", "k")

    @unittest.skipUnless(jetstream_client.SERVER, "there is no nats-server")
    def test_every_documented_member_is_printed_and_every_printed_member_is_documented(self):
        self.see_stan()
        self.see_raft_directories()
        self.see_sql()
        self.see_jetstream()
        self.see_live_server()
        self.assertEqual(sorted(self.undocumented), [], "printed, but not documented")
        self.assertEqual(self.shapes.unseen(), [], "documented, but never printed")

    def test_the_page_of_store_commands_describes_only_members_that_the_schema_has(self):
        names = {member.path.rpartition(".")[2] for member in self.shapes.members}
        export = (program.ROOT / "docs/reference/store-commands.md").read_text(encoding="utf-8")
        tables = re.findall(r"^\| member\b.*\n((?:\|.*\n?)+)", export, re.MULTILINE)
        described = {name for table in tables for row in table.splitlines()
                     for name in re.findall(r"`(\w+)`", row.split("|")[1])}
        self.assertEqual(described - names, set())


if __name__ == "__main__":
    unittest.main()
