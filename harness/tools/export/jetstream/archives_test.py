#!/usr/bin/env python3
"""Archives, damaged backups, buckets and selections: archives_test.py PATH-TO-ATREST."""
import base64
import gzip
import hashlib
import io
import json
import lzma
import os
import pathlib
import random
import shutil
import subprocess
import sys
import tarfile
import tempfile
import unittest

FIXTURES = pathlib.Path(__file__).resolve().parents[4] / "fixtures"
BACKUPS = FIXTURES / "jetstream/backups"
ATREST = sys.argv.pop(1) if len(sys.argv) > 1 else ""


def uvarint(number):
    if number < 0x80:
        return bytes([number])
    return bytes([number & 0x7F | 0x80]) + uvarint(number >> 7)


def crc32c(data):
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ (0x82F63B78 if crc & 1 else 0)
    return crc ^ 0xFFFFFFFF


def write_backup(folder, messages):
    """A backup as `nats` names it for 2.15. MESSAGES are pairs of a subject and a payload."""
    data = b"NATSARC1"
    for sequence, (subject, payload) in enumerate(messages, 1):
        head = (len(subject), 2 * (1_700_000_000 + sequence) * 10**9, sequence, 0, len(payload))
        data += b"".join(map(uvarint, head)) + subject.encode() + payload
    data += bytes(5)
    crc = crc32c(data)
    masked = ((crc >> 15 | crc << 17) + 0xA282EAD8) & 0xFFFFFFFF
    folder.mkdir()
    (folder / "stream.arc.s2").write_bytes(
        b"\xff\x06\0\0S2sTwO\x01" + (len(data) + 4).to_bytes(3, "little")
        + masked.to_bytes(4, "little") + data)
    (folder / "backup.json").write_text(
        json.dumps({"config": {"name": folder.name, "storage": "file"}}))


def object_messages(number, name, data, digest_of=None):
    digest = base64.urlsafe_b64encode(hashlib.sha256(digest_of or data).digest()).decode()
    info = {"name": name, "nuid": f"N{number}", "size": len(data), "digest": "SHA-256=" + digest}
    return [(f"$O.b.C.N{number}", data[:2]), (f"$O.b.C.N{number}", data[2:]),
            (f"$O.b.M.{number}", json.dumps(info).encode())]


def zstd(data):
    return subprocess.run(["zstd", "-1"], input=data, capture_output=True, check=True).stdout


def files_in(folder):
    return {str(path.relative_to(folder)): path.read_bytes()
            for path in folder.rglob("*") if path.is_file()}


class Case(unittest.TestCase):
    def setUp(self):
        self.scratch = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.out = self.scratch / "out"

    def atrest(self, *words, code=0):
        done = subprocess.run([ATREST, *map(str, words)], capture_output=True, text=True,
                              timeout=120, check=False)
        self.assertEqual(done.returncode, code, done.stderr + done.stdout[:2000])
        return done

    def export(self, *words, code=0):
        return [json.loads(line)
                for line in self.atrest("export", *words, code=code).stdout.splitlines()]

    def sequences(self, *words, code=0):
        return [line["sequence"] for line in self.export(*words, code=code)
                if "error" not in line and "doubt" not in line]

    def rescue(self, *words, code=0):
        shutil.rmtree(self.out, ignore_errors=True)
        return json.loads(self.atrest("rescue", *words, "--out", self.out, "--json",
                                      code=code).stdout)

    def pack(self, name, folders, form=tarfile.PAX_FORMAT):
        path = self.scratch / name
        with tarfile.open(path, "w:gz" if name.endswith("gz") else "w", format=form) as archive:
            for inside, folder in folders.items():
                archive.add(folder, inside)
        return path


JETSTREAM = (FIXTURES / "jetstream/2.10.27/aes/store", "--key", "golden-key-1")
STAN = (FIXTURES / "stores/aes/store", "--key", "correct horse battery staple")


class ArchiveTest(Case):
    def test_a_store_reads_alike_at_any_depth_and_in_every_format(self):
        for store, *key in (JETSTREAM, STAN):
            expected = self.export(store, *key)
            for name, inside, form in (("a.tar", ".", tarfile.USTAR_FORMAT),
                                       ("b.tgz", "x" * 120 + "/bü", tarfile.GNU_FORMAT),
                                       ("c.tar.gz", "1/2/3/4/5/6/7/8/9/bü", tarfile.PAX_FORMAT)):
                with self.subTest(store=store, name=name):
                    archive = self.pack(name, {inside: store}, form)
                    self.assertEqual(self.export(archive, *key), expected)
            self.atrest("inspect", archive, *key, "--check")
            self.rescue(archive, *key)
            self.assertEqual(self.export(self.out, *key), expected)

    def test_the_contents_of_the_jetstream_directory_are_a_store(self):
        archive = self.pack("a.tar", {".": JETSTREAM[0] / "jetstream"})
        self.assertEqual(self.export(archive, *JETSTREAM[1:]), self.export(*JETSTREAM))

    def test_a_file_that_was_archived_twice_is_read(self):
        archive = self.pack("a.tar", {".": STAN[0]})
        with tarfile.open(archive, "a") as more:
            entry = tarfile.TarInfo("server.dat")
            entry.type, entry.linkname = tarfile.LNKTYPE, "server.dat"
            more.addfile(entry)
        self.atrest("inspect", archive, *STAN[1:], "--check")

    def test_several_stores_must_be_told_apart(self):
        archive = self.pack("two.tar", {"js": JETSTREAM[0], "stan": STAN[0]})
        self.assertIn("two.tar/stan", self.atrest("export", archive, code=64).stderr)
        self.assertEqual(self.export(archive / "stan", *STAN[1:]), self.export(*STAN))

    def test_an_archive_that_is_cut_between_two_files_is_not_safe(self):
        for store, *key in (JETSTREAM, STAN):
            archive = self.pack("cut.tar", {"data": store})
            data = archive.read_bytes().rstrip(b"\0")
            archive.write_bytes(data + bytes(-len(data) % 512))
            self.assertIn("cut off",
                          self.atrest("inspect", archive, *key, "--check", code=2).stdout)
            self.assertFalse(self.rescue(archive, *key, code=1)["complete"])

    def with_link(self, archive, name, target):
        with tarfile.open(archive, "a") as more:
            entry = tarfile.TarInfo(name)
            entry.type, entry.linkname = tarfile.SYMTYPE, target
            more.addfile(entry)
        return archive

    def test_a_link_beside_the_store_is_skipped(self):
        for (store, *key), name in ((JETSTREAM, "data/nats.conf"), (JETSTREAM, "var/log/nats.log"),
                                    (STAN, "stan.conf")):
            for target in ("/etc/nats.conf", "../../../../x"):
                with self.subTest(name=name, target=target):
                    archive = self.with_link(self.pack("a.tar", {"data": store}), name, target)
                    self.atrest("inspect", archive, *key, "--check")
                    self.assertEqual(self.export(archive, *key), self.export(store, *key))
                    self.rescue(archive, *key)

    def test_a_link_inside_the_store_is_not_followed_and_not_safe(self):
        block = "data/jetstream/$G/streams/ORDERS/msgs/1.blk"
        for (store, *key), name, target in (
                (JETSTREAM, "data/jetstream/B", JETSTREAM[0] / "jetstream/$G"),
                (JETSTREAM, "data/jetstream/$G/streams/MORE", "../../../../../x"),
                (JETSTREAM, block.replace("1.blk", "9.blk"), "/" + block),
                (STAN, "data/channel", "/mnt/channel")):
            with self.subTest(name=name):
                archive = self.with_link(self.pack("a.tar", {"data": store}), name, str(target))
                self.assertIn("damaged-archive",
                              self.atrest("inspect", archive, *key, "--json", code=2).stdout)
                self.assertEqual(self.sequences(archive, *key, code=1), self.sequences(store, *key))
                self.rescue(archive, *key, code=1)

    def test_absolute_and_rising_paths_are_read(self):
        archive = self.scratch / "a.tar"
        for store, *key in (JETSTREAM, STAN):
            for path in (store, f"../{store.parent.name}/store"):
                subprocess.run(["tar", "-cPf", archive, "-C", store.parent, path], check=True)
                self.assertEqual(self.export(archive, *key), self.export(store, *key))

    def test_a_rising_path_replaces_no_file_of_the_store(self):
        archive = self.pack("a.tar", {"data": STAN[0]})
        with tarfile.open(archive, "a") as more:
            more.addfile(tarfile.TarInfo("../data/server.dat"), io.BytesIO())
        self.atrest("inspect", archive / "data", *STAN[1:], "--check")

    def test_zstd_is_read_and_verified(self):
        archive = self.scratch / "volume"
        for store, *key in (JETSTREAM, STAN):
            tar = self.pack("a.tar", {"data": store}).read_bytes()
            whole = zstd(tar)
            skippable = b"\x50\x2a\x4d\x18\x01\0\0\0x"
            for data in (whole, skippable + zstd(tar[:700]) + zstd(tar[700:]) + bytes(99)):
                archive.write_bytes(data)
                self.assertEqual(self.export(archive, *key), self.export(store, *key))
            for data in (whole[:-2], whole[:-4] + bytes(4)):
                archive.write_bytes(data)
                self.assertNotEqual(subprocess.run([ATREST, "inspect", archive, *key, "--check"],
                                                   capture_output=True).returncode, 0)
            archive.write_bytes(whole)
            self.assertIn("--max-expanded",
                          self.atrest("inspect", archive, "--max-expanded", "1k", code=64).stderr)

    def test_a_zstd_archive_may_be_larger_than_the_cache(self):
        noise = self.scratch / "noise"
        noise.write_bytes(random.Random(1).randbytes(50 << 20))
        tar = self.pack("a.tar", {"a": noise, "data": STAN[0], "z": noise})
        archive = self.scratch / "a.tar.zst"
        archive.write_bytes(zstd(tar.read_bytes()))
        self.assertEqual(self.export(archive, *STAN[1:]), self.export(*STAN))

    def test_the_inside_of_an_encrypted_stream_needs_its_name(self):
        stream = {".": JETSTREAM[0] / "jetstream/$G/streams/ORDERS"}
        self.assertIn("without the names of the stream",
                      self.atrest("export", self.pack("s.tgz", stream), *JETSTREAM[1:],
                                  code=64).stderr)
        named = self.export(self.pack("ORDERS.tgz", stream), *JETSTREAM[1:])
        self.assertEqual([line["sequence"] for line in named],
                         self.sequences(*JETSTREAM, "--stream", "ORDERS"))

    def test_an_archive_that_cannot_be_read_gets_the_true_reason(self):
        tar = self.pack("a.tar", {"data": JETSTREAM[0]}).read_bytes()
        warning = b"tar: Removing leading `/' from member names\n"
        for data in (tar, gzip.compress(tar), zstd(tar)):
            piped = subprocess.run([ATREST, "inspect", "-"], input=data, capture_output=True)
            self.assertEqual(piped.returncode, 64)
            self.assertIn(b"cannot be read from a pipe", piped.stderr)
        for data in (warning + tar, warning + gzip.compress(tar), gzip.compress(warning + tar)):
            (self.scratch / "w.tar").write_bytes(data)
            self.assertIn(f"tail -c +{len(warning) + 1}",
                          self.atrest("inspect", self.scratch / "w.tar", code=64).stderr)
        dump = self.pack("d.tgz", {"nightly": FIXTURES / "sql/pg-clear-copy/dump.sql"})
        self.assertIn("nightly seems to be an SQL dump",
                      self.atrest("inspect", dump, code=64).stderr)

    def test_a_huge_file_of_zeros_is_not_held_in_memory(self):
        def inspect(store):
            """Returns the exit code, and the peak memory in KB."""
            archive = self.scratch / "a.tar"
            subprocess.run(["tar", "-cSf", archive, "-C", store, "."], check=True)
            process = subprocess.Popen([ATREST, "inspect", archive, *JETSTREAM[1:], "--check"],
                                       stdout=subprocess.DEVNULL)
            _, status, usage = os.wait4(process.pid, 0)
            process.returncode = os.waitstatus_to_exitcode(status)
            return process.returncode, usage.ru_maxrss
        _, usual_kb = inspect(JETSTREAM[0])
        for number, name in enumerate(("o.dat", "1.blk", "index.db")):
            store = shutil.copytree(JETSTREAM[0], self.scratch / str(number))
            with next((store / "jetstream/$G/streams/ORDERS").rglob(name)).open("wb") as file:
                file.truncate(250 << 20)
            code, peak_kb = inspect(store)
            self.assertIn(code, (0, 1, 2) if name == "index.db" else (1, 2))
            self.assertLess(peak_kb - usual_kb, 150 << 10, name)

    def test_a_key_file_may_have_a_comment(self):
        file = self.scratch / "nats.env"
        for line in ("JS_KEY={}  # rotated in May", "export JS_KEY='{}'\t# it's new\r",
                     'key: "{}" // jetstream'):
            file.write_text("# NATS\n" + line.format(JETSTREAM[2]) + "\n")
            self.assertEqual(self.export(JETSTREAM[0], "--key-file", file), self.export(*JETSTREAM))

    def test_a_key_in_place_of_its_file_is_not_printed(self):
        for key in ("S3cret", "S3cret/base64+x="):
            self.assertNotIn("S3cret",
                             self.atrest("export", JETSTREAM[0], "--key-file", key, code=64).stderr)

    def test_the_expansion_is_limited(self):
        entry = tarfile.TarInfo("jetstream/A/streams/S/msgs/1.blk")
        entry.size = 2 << 30
        bomb = self.scratch / "bomb.tar.gz"
        bomb.write_bytes(gzip.compress(entry.tobuf() + bytes(1 << 20)))
        self.assertIn("--max-expanded", self.atrest("inspect", bomb, code=64).stderr)
        self.atrest("inspect", bomb, "--max-expanded", "3G", "--check", code=1)
        self.atrest("export", BACKUPS / "2.14.5", "--max-expanded", "1k", code=64)


class BackupTest(Case):
    def copy(self, release):
        return shutil.copytree(BACKUPS / release, self.scratch / release / "ORDERS")

    def test_inspect_says_that_a_backup_is_plaintext(self):
        self.assertIn("plaintext", self.atrest("inspect", BACKUPS / "2.15.1/stream.tar.s2").stdout)

    def test_a_cut_backup_gives_its_beginning_and_another_copy_the_rest(self):
        backup = self.copy("2.15.1")
        archive = backup / "stream.tar.s2"
        archive.write_bytes(archive.read_bytes()[:-30])
        self.assertEqual(self.sequences(backup, code=1), [1, 2, 3, 4])
        self.assertIn("sequence 5 to 8", self.rescue(backup, code=1)["streams"][0]["lost"][0])
        self.rescue(backup, BACKUPS / "2.15.1")
        self.assertEqual(self.sequences(self.out), [1, 2, 3, 4, 6, 7])

    def findings(self, backup, code):
        report = json.loads(self.atrest("inspect", backup, "--check", "--json", code=code).stdout)
        return [it["id"] for it in report["analysis"]["findings"]]

    def test_an_intact_copy_makes_up_for_a_damaged_one(self):
        for release in ("2.14.5", "2.15.1"):
            archive = self.copy(release) / "stream.tar.s2"
            whole = archive.read_bytes()
            for damaged in (whole[:len(whole) // 2], whole[:14] + bytes(4) + whole[18:]):
                archive.write_bytes(damaged)
                self.assertEqual(self.rescue(archive, BACKUPS / release)["messages"], 6)

    def test_damage_does_not_bring_back_what_precedes_the_first_sequence(self):
        backup = self.scratch / "KEEP"
        shutil.copytree(FIXTURES / "jetstream/faulty-backups/2.9.10-purged", backup)
        described = json.loads((backup / "backup.json").read_text())
        described["state"]["first_seq"] = 35
        (backup / "backup.json").write_text(json.dumps(described))
        archive = backup / "stream.tar.s2"
        archive.write_bytes(archive.read_bytes()[:-300])
        self.assertEqual(self.sequences(backup, code=1)[:2], [35, 37])

    def test_the_archive_may_have_the_name_for_2_15(self):
        backup = self.copy("2.15.1")
        archive = (backup / "stream.tar.s2").rename(backup / "stream.arc.s2")
        for source in (backup, archive, backup.parent, self.pack("a.tgz", {"x/y": backup})):
            self.assertEqual(self.sequences(source), [1, 2, 3, 4, 6, 7])
        shutil.copy(archive, backup / "stream.tar.s2")
        self.assertIn("both", self.atrest("export", backup, code=64).stderr)

    def test_a_backup_of_a_replicated_stream_needs_no_raft_log(self):
        description = self.copy("2.15.1") / "backup.json"
        described = json.loads(description.read_text())
        described["config"]["num_replicas"] = 3
        description.write_text(json.dumps(described))
        self.assertEqual(self.findings(description, 0), [])
        self.rescue(description)

    def test_what_a_server_has_archived_wrongly_is_named(self):
        faulty = FIXTURES / "jetstream/faulty-backups"
        self.assertIn("ciphertext-in-backup", self.findings(faulty / "2.14.5-ciphertext", 1))
        self.assertIn("backup-count-differs", self.findings(faulty / "2.9.10-purged", 1))
        self.export(faulty / "2.9.10-purged", code=1)

    def test_fewer_messages_than_described_matter_unless_the_stream_removes_them(self):
        backup = self.scratch / "S"
        write_backup(backup, [("s", b"1"), ("s", b"2")])
        for retention, code in (("limits", 2), ("workqueue", 0)):
            (backup / "backup.json").write_text(json.dumps({
                "config": {"name": "S", "storage": "file", "retention": retention},
                "state": {"messages": 3, "first_seq": 1, "last_seq": 3}}))
            self.assertEqual(self.findings(backup, code), ["backup-count-differs"])

    def test_a_backup_without_its_description_is_read(self):
        for release in ("2.14.5", "2.15.1"):
            backup = self.copy(release)
            (backup / "backup.json").unlink()
            self.assertIn("backup.json is missing",
                          self.atrest("inspect", backup, "--check", code=1).stdout)

    def test_a_backup_joins_the_account_of_its_stream(self):
        self.rescue(BACKUPS / "2.14.5")
        store = self.out.rename(self.scratch / "store")
        (store / "jetstream/$G").rename(store / "jetstream/A")
        block = store / "jetstream/A/streams/ORDERS/msgs/1.blk"
        block.write_bytes(block.read_bytes().replace(b"order-3", b"ORDER-3"))
        report = self.rescue(store, BACKUPS / "2.14.5")
        self.assertEqual([(it["name"], it["messages"]) for it in report["streams"]],
                         [("A/ORDERS", 6)])

    def test_damaged_bytes_go_to_lost_and_found_unless_they_may_be_dropped(self):
        self.rescue(BACKUPS / "2.14.5")
        store = self.out.rename(self.scratch / "store")
        block = store / "jetstream/$G/streams/ORDERS/msgs/1.blk"
        block.write_bytes(block.read_bytes().replace(b"order-3", b"ORDER-3"))
        self.assertIsNone(self.rescue(store, "--sequence", "1", "--drop", code=1)["lost_and_found"])
        for name in ("out.lost+found", "out.lost+found-2"):
            self.assertEqual(self.rescue(store, code=1)["lost_and_found"], str(self.scratch / name))
        lost = self.scratch / "out.lost+found"
        place = json.loads((lost / "index.jsonl").read_text())
        self.assertIn(b"ORDER-3", (lost / place["saved_as"]).read_bytes())
        self.assertEqual(lost.stat().st_mode & 0o777, 0o700)


class SelectionTest(Case):
    def test_export_selects_by_sequence_and_time(self):
        backup = BACKUPS / "2.14.5"
        times = [line["time"] for line in self.export(backup)]
        self.assertEqual(self.sequences(backup, "--since", times[1], "--before", times[3]), [2, 3])
        self.assertEqual(self.sequences(backup, "--sequence", "2..6", "--drop"), [1, 7])
        self.assertEqual(self.sequences(backup, "--subject", "other.>", code=3), [])

    def test_a_dropped_message_is_gone_and_no_longer_pending(self):
        backup = BACKUPS / "2.14.5"
        self.atrest("rescue", backup, "--sequence", "2", "--out", self.out, code=64)
        stream = self.rescue(backup, "--sequence", "2,7", "--drop")["streams"][0]
        self.assertEqual((stream["dropped"], stream["consumers"]),
                         (2, [{"name": "C", "acknowledged": 3, "delivered": 3, "pending": 0}]))
        self.assertEqual(self.sequences(self.out), [1, 3, 4, 6])
        stored = b"".join(files_in(self.out).values())
        self.assertEqual([n for n in range(1, 9) if b"order-%d" % n in stored], [1, 3, 4, 6])


class BucketTest(Case):
    def test_the_buckets_of_a_real_server(self):
        with tarfile.open(FIXTURES / "jetstream/used/2.12.15-applications.tar.xz") as archive:
            archive.extractall(self.scratch)
        served = json.loads(lzma.decompress(
            (FIXTURES / "jetstream/used/2.12.15-applications.served.json.xz").read_bytes()))
        source = (self.scratch / "store", "--key", served["key"])
        name = max((name for name in served["streams"] if "/KV_" in name),
                   key=lambda name: len(served["streams"][name]["messages"]))
        newest = {it["subject"].split(".", 2)[2]: it for it in served["streams"][name]["messages"]}
        expected = {key: it["seq"] for key, it in newest.items()
                    if b"KV-Operation" not in base64.b64decode(it.get("hdrs", ""))}
        lines = self.export(*source, "--kv", name.replace("KV_", ""))
        self.assertEqual({line["key"]: line["revision"] for line in lines}, expected)
        name = next(name for name in served["streams"] if "/OBJ_" in name)
        self.atrest("export", *source, "--objects", name, "--files", self.out)
        lines = map(json.loads, (self.out / "objects.jsonl").read_text().splitlines())
        objects = [line for line in lines if "file" in line]
        self.assertTrue(objects)
        for line in objects:
            digest = hashlib.sha256((self.out / line["file"]).read_bytes()).digest()
            self.assertEqual("SHA-256=" + base64.urlsafe_b64encode(digest).decode(), line["digest"])

    def test_no_name_leaves_the_folder_and_a_wrong_object_is_set_apart(self):
        names = ["a/ü b.txt", "a", "a/ü b.txt/c", "../../x", str(self.scratch / "x"), "..",
                 "n" * 300]
        messages = object_messages(99, "wrong", b"wrong", digest_of=b"right")
        for number, name in enumerate(names):
            messages += object_messages(number, name, name.encode())
        write_backup(self.scratch / "OBJ_b", messages)
        self.atrest("export", self.scratch / "OBJ_b", "--objects", "b", "--files", self.out, code=1)
        self.assertEqual(sorted(path.name for path in self.scratch.iterdir()), ["OBJ_b", "out"])
        files = files_in(self.out)
        lines = [json.loads(line) for line in files.pop("objects.jsonl").splitlines()]
        self.assertEqual(files, {line["file"]: line["name"].encode() for line in lines})
        self.assertEqual([line["file"] for line in lines[:2]], ["b.damaged/wrong", "b/a/ü b.txt"])

    def test_values_at_an_earlier_time(self):
        write_backup(self.scratch / "KV_b", [("$KV.b.k", b"old"), ("$KV.b.k", b"\xff")])
        source = (self.scratch / "KV_b", "--kv", "b")
        self.assertEqual([line["value_base64"] for line in self.export(*source)], ["/w=="])
        self.assertEqual([line["value"] for line in
                          self.export(*source, "--before", "2023-11-14T22:13:22Z")], ["old"])


if __name__ == "__main__":
    unittest.main()
