"""`atrest audit` on JetStream stores, archives and backups: audit_test.py ATREST"""
import base64
import gzip
import hashlib
import html.parser
import json
import random
import re
import shlex
import shutil
import tarfile
import unittest

import json_shapes
from support import jetstream_client, operator_setup, program

GOLDEN = program.ROOT / "fixtures/jetstream"
KEY = "golden-key-1"
ORDERS = "jetstream/$G/streams/ORDERS"
PLAIN_BLOCK = (GOLDEN / "2.15.1/plain/store" / ORDERS / "msgs/1.blk").read_bytes()
S2_BLOCK = (GOLDEN / "2.15.1/s2-plain/store/jetstream/$G/streams/CMP/msgs/3.blk").read_bytes()
PASS, FAIL, UNKNOWN = 0, 1, 2


def key_of(name):
    return json.loads((GOLDEN / name / "expect.json").read_text())["setting"].get("key", KEY)


def exposures(report):
    return {exposure["id"]: exposure for exposure in report["exposures"]}


class AuditTest(program.ProgramTest):
    def setUp(self):
        super().setUp()
        self.key = ("--key-file", self.write("key", KEY))

    def copy(self, name):
        shutil.rmtree(self.folder / "my store", ignore_errors=True)
        self.write("key", key_of(name))
        return shutil.copytree(GOLDEN / name / "store", self.folder / "my store")

    def audit(self, code, store, *options):
        report = json.loads(self.ended(code, "audit", store, "--json", *options).stdout)
        if store.is_dir():
            size = sum(map(len, program.contents(store).values()))
            self.assertEqual(sum(it["bytes"] for it in report["classes"].values()), size)
            self.assertEqual(sum(it["bytes"] for it in report["streams"]), size)
        return report

    def follow_advice(self, report, *options):
        """Runs the advised commands. Each store that they write must pass."""
        commands = report["next_steps"][-1]["commands"]
        self.assertTrue(commands)
        for command in commands:
            done = program.shell(command)
            self.assertIn(done.returncode, (0, 1), done.stderr)
            out = self.folder / shlex.split(command.rpartition("--out ")[2])[0]
            self.audit(PASS, out, *self.key, "--one-node", *options)

    def plant(self, store, path, contents):
        (store / path).parent.mkdir(parents=True, exist_ok=True)
        with open(store / path, "ab") as file:
            file.write(contents)

    def test_golden_stores(self):
        for store in sorted(GOLDEN.glob("2.*/*/store")):
            name = str(store.parent.relative_to(GOLDEN))
            if name.endswith("rotated"):
                continue
            with self.subTest(name):
                is_plain = name.endswith("plain")
                # Since 2.10, a first key leaves the index as it was (js-36).
                has_subjects = "plain-to-" in name and any(store.rglob("index.db"))
                report = self.audit(FAIL if is_plain or has_subjects else PASS, store, "--key",
                                    key_of(name))
                self.assertEqual(report["classes"]["current_key"]["messages"] == 0, is_plain)
                report = self.audit(FAIL if is_plain or has_subjects else UNKNOWN, store)
                self.assertEqual("no plaintext found" in report["summary"],
                                 not (is_plain or has_subjects))

    def test_counts_what_was_published_even_if_it_is_deleted(self):
        server = jetstream_client.Server(self.folder)
        self.addCleanup(server.stop)
        client = jetstream_client.Client(server.port)
        self.addCleanup(client.close)
        client.ask("STREAM.CREATE.S", name="S", subjects=["s"], max_msgs=3)
        for payload in (b"expired", b"", b"deleted", b""):
            client.publish("s", payload, "answer")
            client.next()
        self.assertTrue(client.ask("STREAM.MSG.DELETE.S", seq=3, no_erase=True)["success"])
        server.stop()
        report = self.audit(FAIL, self.folder / "target", *self.key)
        self.assertEqual(report["classes"]["plaintext_payload"], {"bytes": 14, "messages": 2})

    def test_plaintext_where_no_server_serves_it(self):
        places = [f"{ORDERS}/{it}" for it in (
            "msgs/1.blk", "msgs/9.blk", "msgs/1.blk.tmp", "msgs/1.new", "msgs/1.BLK",
            "__msgs__/1.blk", "__new_msgs__/2.blk", "batches/abc/msgs/1.blk", "msgs.bak/1.blk",
            "msgs/index.db", "obs/PEND/o.dat.tmp")]
        places += ["jetstream/$G/streams/.OLD/msgs/1.blk", "jetstream/$G/__snapshots__/x", "copy"]
        for place in places:
            for code, contents in ((FAIL, PLAIN_BLOCK), (FAIL, S2_BLOCK), (UNKNOWN, b"a secret")):
                with self.subTest(place=place, contents=contents[:8]):
                    store = self.copy("2.15.1/aes")
                    self.plant(store, place, contents)
                    self.audit(code, store, *self.key)
                    self.audit(code, store)

    def test_torn_tail(self):
        store = self.copy("2.15.1/aes")
        self.plant(store, f"{ORDERS}/msgs/1.blk", PLAIN_BLOCK[:PLAIN_BLOCK[0] - 9])
        self.follow_advice(self.audit(FAIL, store, *self.key))
        self.assertIn("PARTLY", program.atrest("inspect", store, *self.key).stdout)

    def test_compressed_or_random_is_not_encrypted(self):
        for code, contents in ((FAIL, gzip.compress(PLAIN_BLOCK)),
                               (UNKNOWN, random.Random(1).randbytes(4096))):
            store = self.copy("2.15.1/aes")
            self.plant(store, "jetstream/old.gz", contents)
            self.follow_advice(self.audit(code, store, *self.key))

    def test_leftovers_are_decrypted(self):
        old = ("--retired-key-file", self.write("old", KEY))
        for part, place in (("msgs", "ORDERS/__msgs__"), ("msgs", "ORDERS/old"), ("", ".ORDERS")):
            with self.subTest(place):
                store = self.copy("2.15.1/aes")
                shutil.copytree(store / ORDERS / part, (store / ORDERS).parent / place)
                self.audit(PASS, store, *self.key, "--strict")
                report = self.audit(FAIL, store, "--key", "new", *old)
                self.assertEqual(report["classes"]["unknown"]["bytes"], 0)

    def test_rotation_leaves_consumers_under_the_old_key(self):
        store = self.copy("2.15.1/rotated")
        self.audit(UNKNOWN, store, *self.key)
        old = ("--retired-key-file", self.write("old", "\ufeff" + KEY + "\r\n"))
        self.audit(FAIL, store, *old)
        report = self.audit(FAIL, store, *self.key, *old)
        self.assertIn("prev_key", exposures(report)["retired-key-consumer"]["cause"])
        self.follow_advice(report, *old, "--strict")
        config = self.write(
            "nats.conf", f'jetstream {{ key: "{key_of("2.15.1/rotated")}", prev_key: "{KEY}" }}')
        self.assertEqual(self.audit(FAIL, store, "--config", config)["classes"], report["classes"])

    def test_each_node_of_a_plaintext_cluster_is_resealed(self):
        nodes = self.copy("2.15.1/cluster-plain")
        archive = self.folder / shutil.make_archive(nodes, "tar", nodes)
        for source, count in ((nodes, 3), (archive, 3), (nodes / "n1/jetstream/$G", 1)):
            report = self.audit(FAIL, source, *self.key)
            self.assertEqual(len(report["next_steps"][-1]["commands"]), count)
            self.follow_advice(report)

    def test_only_a_signed_account_jwt_is_metadata(self):
        store = self.copy("2.15.1/aes")
        self.plant(store, "jwt/A.jwt", operator_setup.Operator().account().encode())
        self.assertIn("account-jwt", exposures(self.audit(PASS, store, *self.key)))
        for secret in (b"secret", b"\nsecret", b".secret"):
            (store / "jwt/A.jwt").write_bytes(operator_setup.Operator().account().encode() + secret)
            self.audit(UNKNOWN, store, *self.key)

    def test_says_if_nodes_are_left_out(self):
        nodes = self.copy("2.15.1/cluster-aes")
        report = self.audit(UNKNOWN, nodes / "n2", *self.key)
        self.assertIn("1 of the cluster's 3", report["summary"])
        self.assertNotIn("nodes", self.audit(PASS, nodes, *self.key)["summary"])

    def test_only_one_key_of_a_file_is_current(self):
        store = self.copy("2.15.1/rotated")
        new = key_of("2.15.1/rotated")
        self.write("key", f'KEY="{new}"\n# OLD_KEY="{KEY}"\n')
        self.audit(UNKNOWN, store, *self.key)
        self.audit(FAIL, store, *self.key, "--retired-key", KEY)
        self.write("key", f'jetstream {{\nkey: "{new}"\nprev_key: "{KEY}"\n}}')
        self.assertIn("several key settings", self.ended(64, "audit", store, *self.key).stderr)

    def test_two_forms_of_a_key_are_two_keys(self):
        store = self.copy("2.15.1/aes")
        encoded = self.write("encoded", base64.b64encode(KEY.encode()).decode())
        report = self.audit(FAIL, store, "--key-file", encoded, "--cipher", "chacha")
        self.assertNotIn(f"--new-key-file {encoded}", report["next_steps"][-1]["commands"][0])
        other = self.folder / "other"
        self.ended(0, "reseal", store, *self.key, "--new-key-file", encoded, "--out", other)
        self.audit(PASS, other, "--key-file", encoded)
        self.ended(UNKNOWN, "audit", store, other, "--key-file", encoded)

    def test_metadata_that_no_server_encrypts_fails_only_a_strict_audit(self):
        for name, cause, can_encrypt in (("2.15.1/plain-to-aes", "plaintext-index", True),
                                         ("2.15.1/cluster-aes", "raft-group-snapshot", False)):
            store = self.copy(name)
            listed = exposures(self.audit(FAIL if can_encrypt else PASS, store, *self.key))
            self.assertIs(listed[cause]["server_can_encrypt"], can_encrypt)
            self.audit(FAIL, store, *self.key, "--strict")

    def test_a_reused_nonce_fails(self):
        store = self.copy("2.15.1/aes")
        block = (store / ORDERS / "msgs/1.blk").read_bytes()
        # This rewrites the block without its first record, under the same keystream.
        clear = self.folder / "clear"
        self.ended(0, "reseal", store, *self.key, "--decrypt", "--out", clear)
        records = (clear / ORDERS / "msgs/1.blk").read_bytes()
        rewritten = bytes(a ^ b ^ c for a, b, c in zip(block, records, records[records[0]:]))
        self.plant(store, f"{ORDERS}/msgs/1.new", rewritten)
        self.assertIn("shared-keystream", exposures(self.audit(FAIL, store, *self.key)))

    def test_required_cipher(self):
        store = self.copy("2.15.1/aes")
        self.audit(PASS, store, *self.key, "--cipher", "aes")
        chacha = ("--cipher", "ChaCha")
        self.follow_advice(self.audit(FAIL, store, *self.key, *chacha), *chacha)
        report = self.audit(FAIL, self.copy("2.15.1/cluster-aes"), *self.key, "--cipher", "aes")
        self.assertEqual(exposures(report)["raft-group-cipher"]["commands"], [])

    def test_backups_are_plaintext(self):
        for backup in sorted((GOLDEN / "backups").iterdir()):
            copy = shutil.copytree(backup, self.folder / backup.name)
            report = self.audit(FAIL, copy, *self.key)
            self.assertGreater(exposures(report)["plaintext-backup"]["messages"], 0)
            self.follow_advice(report)

    def test_an_archive_is_audited_as_a_whole(self):
        store = self.copy("2.15.1/aes")
        archive = self.folder / "volume.tar.gz"
        for code, extra in ((PASS, None), (FAIL, "elsewhere/copy"),
                            (UNKNOWN, f"data/{ORDERS}/msgs/1.blk")):
            with tarfile.open(archive, "w:gz") as tar:
                if extra:
                    tar.add(GOLDEN / "2.15.1/plain/store" / ORDERS / "msgs/1.blk", extra)
                tar.add(store, "data")
            report = self.audit(code, archive, *self.key)
            self.ended(code, "audit", f"{archive}/", *self.key)
            if extra:
                self.follow_advice(report)
            else:
                self.plant(self.folder, archive.name, b"a secret")
                self.audit(UNKNOWN, archive, *self.key)

    def test_a_wrong_key_or_a_broken_link_proves_nothing(self):
        store = self.copy("2.15.1/aes")
        self.assertIn("decrypts nothing", self.audit(UNKNOWN, store, "--key", "wrong")["summary"])
        (store / "jetstream/ACCOUNT").symlink_to(self.folder / "unmounted")
        self.audit(UNKNOWN, store, *self.key)

    def test_bad_input(self):
        store = self.copy("2.15.1/aes")
        (self.folder / "empty").mkdir()
        config = self.write("nats.conf", f'jetstream {{ key: "{KEY}", prev_key: $UNSET_KEY }}')
        before = program.contents(self.folder)
        for cause, *arguments in (
                ("no such file", store, self.folder / "missing"),
                ("no such file", store, "--raft-log", self.folder / "missing"),
                ("empty directory", self.folder / "empty"),
                ("one current key", store, "--key", "other"),
                ("same key", store, "--retired-key", KEY + "\n"),
                ("is empty", store, "--retired-key", "\n"),
                ("UNSET_KEY", store, "--config", config),
                ("AES or CHACHA", store, "--cipher", "rot13"),
                ("is inside", store, "--html", store / "page.html"),
                ("not an HTML page", store, "--html", self.key[1])):
            with self.subTest(cause):
                self.assertIn(cause, self.ended(64, "audit", *arguments, *self.key).stderr)
        self.assertEqual(program.contents(self.folder), before)

    def test_json_is_as_documented(self):
        page = (program.ROOT / "docs/reference/audit.md").read_text()
        shapes = json_shapes.Shapes(page.partition("## JSON")[2])
        node = self.copy("2.15.1/cluster-plain") / "n1"
        report = json.loads(self.ended(FAIL, "audit", node, *self.key, "--json",
                                       "--exclude", "tav.idx").stdout)
        self.assertEqual(shapes.undocumented("AUDIT", report), set())
        self.assertEqual(shapes.unseen(), [])

    def test_reports_hold_no_secret_and_names_stay_text(self):
        store = self.copy("2.15.1/aes")
        self.plant(store, "jetstream/$G/streams/<img src=x>\x1b[2J/msgs/1.blk", PLAIN_BLOCK)
        page = self.folder / "audit.html"
        text = self.ended(FAIL, "audit", store, "--key", KEY, "--html", page).stdout
        self.assertIn("FAIL", text.splitlines()[0])
        everything = text + page.read_text() + json.dumps(self.audit(FAIL, store, "--key", KEY))
        decoded = (GOLDEN / "2.15.1/plain/disk.json").read_text()
        payloads = re.findall(r'"data":"([^"]{16,})"', decoded)
        self.assertTrue(payloads)
        secrets = [KEY, hashlib.sha256(KEY.encode()).hexdigest()[:8], "\x1b", *payloads]
        for secret in secrets + [base64.b64decode(it).decode("latin-1") for it in payloads]:
            self.assertNotIn(secret, everything)
        tags = []
        parser = html.parser.HTMLParser()
        parser.handle_starttag = lambda tag, attributes: tags.append((tag, dict(attributes)))
        parser.feed(page.read_text())
        self.assertFalse({"img", "script", "link"} & {tag for tag, _ in tags})
        self.assertEqual(sum(it.get("class") == "shares" for _, it in tags), 1 + 3)


if __name__ == "__main__":
    unittest.main()
