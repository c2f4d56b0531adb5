#!/usr/bin/env python3
"""`atrest inspect` and `atrest export` as an operator meets them: inspect_test.py PATH-TO-ATREST.

Keys as people save them, folders as people name them, what scripts get to see.
"""
import base64
import json
import os
import pathlib
import shutil
import subprocess
import unittest

from support import program
from support.program import ATREST, ROOT

STORES = ROOT / "fixtures/stores"
KEY = "correct horse battery staple"  # of the store "aes"


class ProgramTest(program.ProgramTest):
    def atrest(self, *arguments, code=0):
        """Runs the program; its output as text, blanks and line ends as one blank each."""
        done = program.atrest(*arguments, cwd=self.folder)
        output = done.stdout + done.stderr
        self.assertEqual(done.returncode, code, output)
        self.assertNotIn("horse", output)
        self.stdout = done.stdout
        return " ".join(output.split())

    def key_file(self, content):
        path = self.folder / "stan.key"
        path.write_bytes(content if isinstance(content, bytes) else content.encode())
        return path

    def store(self, name="aes"):
        copy = self.folder / "data"
        shutil.copytree(STORES / name / "store", copy)
        return copy


class KeyTest(ProgramTest):
    def test_a_key_as_people_save_it(self):
        store = self.store()
        cases = {
            f"{KEY}\n": "without its trailing newline",
            f"{KEY}\r\n": "without its trailing newline",
            "\ufeff" + KEY: "without its byte order mark",
            f"{KEY}\r\n".encode("utf-16"): "read as UTF-16 and without its trailing newline",
            f'"{KEY}"\n': "without its trailing newline and without its surrounding quotes",
            f"NATS_STREAMING_ENCRYPTION_KEY={KEY}\n": "extracted from its NAME=value line",
            base64.b64encode(KEY.encode()): "decoded from base64",
            f'streaming {{ encrypt: true, encryption_key: "{KEY}" }}':
                "extracted from its encryption_key setting",
        }
        for content, expected in cases.items():
            output = self.atrest("inspect", store, "--key-file", self.key_file(content), code=2)
            self.assertIn("decrypts none of", output)
            self.assertIn(f"The same key {expected} decrypts all of them.", output)
            self.assertIn("exactly as given, decrypt 0 of 19", output)

    def test_a_store_is_not_safe_with_a_key_that_needs_trimming(self):
        jetstream = ROOT / "fixtures/jetstream/2.15.1/aes"
        keys = {self.store(): KEY, jetstream / "store": "golden-key-1"}
        for store, key in keys.items():
            self.atrest("inspect", store, "--key-file", self.key_file(key + "\n"), "--json", code=2)
            self.assertEqual(json.loads(self.stdout)["analysis"]["answer"], "unknown")

    def test_an_empty_and_a_wrong_key(self):
        store = self.store()
        output = self.atrest("inspect", store, "--key-file", self.key_file(""), code=1)
        self.assertIn("is empty", output)
        output = self.atrest("inspect", store, "--key", "wrong", code=2)
        self.assertIn("decrypts none of", output)
        self.atrest("inspect", store, "--key", "wrong", "--json", code=2)
        self.assertEqual(json.loads(self.stdout)["format"], "atrest-inspect-1")

    def test_a_raft_log_too(self):
        raft = ROOT / "fixtures/cluster/three-nodes-aes/a/raft/gold"
        expected = json.loads((raft.parents[2] / "expect.json").read_text())
        key = expected["keys"]["a"]
        output = self.atrest("inspect", raft, "--key", key)
        self.assertIn("of one node of a NATS Streaming cluster", output)
        output = self.atrest("inspect", raft, "--key", key + "\n", code=2)
        self.assertIn("without its trailing newline decrypts", output)


class FolderTest(ProgramTest):
    def test_a_folder_beside_the_store(self):
        store = self.store()
        for path in (self.folder, store / "foo", store / "server.dat"):
            for verb in ("inspect", "export"):
                self.assertIn("Did you mean", self.atrest(verb, path, code=64))
        self.assertIn(f"Did you mean {store}?", self.atrest("inspect", self.folder, code=64))
        (self.folder / "empty").mkdir()
        self.assertIn("an empty directory", self.atrest("inspect", "empty", code=64))

    def test_nothing_is_written(self):
        store = self.store()
        before = {path: path.stat().st_mtime_ns for path in store.rglob("*")}
        self.atrest("inspect", store, "--key", KEY, "--", "-file_truncate_bad_eof", code=1)
        self.assertEqual({path: path.stat().st_mtime_ns for path in store.rglob("*")}, before)


class CheckTest(ProgramTest):
    def test_codes_for_scripts(self):
        store = self.store()
        self.atrest("inspect", store, "--key", KEY, "--check")
        self.atrest("inspect", store, "--check", code=2)
        data = store / "foo/msgs.1.dat"
        data.write_bytes(data.read_bytes()[:-10])
        output = self.atrest("inspect", store, "--key", KEY, code=1)
        self.assertIn("would fail to start", output)
        self.assertIn("with -file_truncate_bad_eof.", output)

    def test_a_snapshot_with_a_wrong_checksum(self):
        raft = self.folder / "raft"
        shutil.copytree(ROOT / "fixtures/cluster/three-nodes-snapshot/a/raft/gold", raft)
        self.assertIn("No damage found.", self.atrest("inspect", raft, code=2))
        state = next(raft.glob("snapshots/*/state.bin"))
        content = state.read_bytes()
        for damaged in (content[:-1] + b"x", content + b"x"):
            state.write_bytes(damaged)
            output = self.atrest("inspect", raft, "--check", code=1)
            self.assertIn("its checksum does not match the one in meta.json", output)
            self.assertIn('client "holder"', output)

    def test_the_options_of_the_server(self):
        store = self.store()
        given = ("inspect", store, "--key", KEY, "--check", "--")
        self.atrest(*given, "-store", "file", "-dir", "/elsewhere", "-encrypt", "-p", "4222")
        output = self.atrest(*given, "-encrypt", "-cid", "other", code=1)
        self.assertIn('cluster ID "other" does not match', output)
        (self.folder / "stan.conf").write_text(f'streaming {{ encryption_key: "{KEY}" }}')
        self.assertIn("deliver all",
                      self.atrest("inspect", store, "--", "-sc", "stan.conf"))


class PayloadTest(ProgramTest):
    def test_long_payloads_are_cut(self):
        self.atrest("inspect", self.store(), "--key", KEY, "--payloads")
        lines = self.stdout.splitlines()
        self.assertLess(max(map(len, lines)), 500)
        self.assertTrue(any("... (65536 bytes)" in line for line in lines))


class ExportTest(ProgramTest):
    def test_every_payload_comes_out(self):
        opening = json.loads((STORES / "aes/expect.json").read_text())["opens"]
        expected = next(each["read"] for each in opening if each.get("key") == KEY)
        output = self.atrest("export", STORES / "aes/store", "--key-file",
                             self.key_file(KEY + "\n"), "--out", "all.jsonl")
        self.assertIn("without its trailing newline", output)
        seen = {}
        for line in map(json.loads, (self.folder / "all.jsonl").read_text().splitlines()):
            if "payload_base64" in line:
                payload = base64.b64decode(line["payload_base64"])
            else:
                payload = line["payload"].encode()
            seen.setdefault(line["channel"], {})[str(line["sequence"])] = payload.hex()
        for channel, reads in expected.items():
            given = {sequence: read for sequence, read in reads.items() if isinstance(read, str)}
            self.assertEqual(seen[channel], given)

    def test_exit_codes_and_names(self):
        store = self.store("two-keys")
        self.atrest("export", store, "--key", "first key", "--key", "second key")
        self.assertEqual(len(self.stdout.splitlines()), 4)
        output = self.atrest("export", store, "--key", "first key", code=1)
        self.assertIn("NOT READ 2 messages", output)
        self.assertIn("The key is missing for 2 encrypted messages", output)
        self.atrest("export", store, "--key", "first key", "--files", "out", code=1)
        self.assertEqual(len((self.folder / "out/messages.jsonl").read_text().splitlines()), 4)
        self.assertIn("already exists",
                      self.atrest("export", store, "--key", "k", "--files", "out", code=64))
        output = self.atrest("export", "--channel", "rot", "--channel", "nobody", store, "--out",
                             "new", code=64)
        self.assertIn("no channel or stream named nobody", output)
        self.assertFalse((self.folder / "new").exists())

    def test_nothing_is_written_into_the_store(self):
        store = self.store()
        before = sorted(store.rglob("*"))
        for option in ("--out", "--files"):
            output = self.atrest("export", f"{store}/", option, store / "foo/new", code=64)
            self.assertIn("which must not be modified", output)
        self.assertEqual(sorted(store.rglob("*")), before)

    def test_a_full_disk(self):
        if not pathlib.Path("/dev/full").exists():
            self.skipTest("there is no /dev/full")
        with open("/dev/full", "wb") as full:
            done = subprocess.run([ATREST, "export", STORES / "aes/store", "--key", KEY],
                                  stdout=full, stderr=subprocess.PIPE, check=False,
                                  timeout=program.TIMEOUT_S)
        self.assertEqual(done.returncode, 70)
        self.assertIn(b"the export failed", done.stderr)


class JetStreamTest(ProgramTest):
    ORDERS = ROOT / "fixtures/jetstream/2.10.27/plain/store/jetstream/$G/streams/ORDERS"

    def block(self, content, stream="S", number=1):
        path = self.folder / stream / f"msgs/{number}.blk"
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content)
        return path

    def sequences(self, directory, code=0):
        """Those of the right records, by stream."""
        self.atrest("inspect", directory, "--json", "--check", code=code)
        found = {}
        for message in json.loads(self.stdout)["messages"]:
            if message["crc_ok"]:
                found.setdefault(message["stream"], []).append(message["sequence"])
        return found

    def test_the_nodes_of_a_cluster(self):
        for node in ("a", "b"):
            account = self.folder / "all" / node / "jetstream/$G"
            shutil.copytree(self.ORDERS, account / "streams/ORDERS")
            shutil.copytree(self.ORDERS, account.parent / "$SYS/_js_/S-R3F-x")
        streams = {f"{node}/jetstream/$G/streams/ORDERS" for node in ("a", "b")}
        # The nodes lack the cluster's metadata, so the answer is "unknown".
        self.assertEqual(set(self.sequences("all", 2)), streams)
        self.assertEqual(set(self.sequences("all/a", 2)), {"$G/ORDERS"})
        self.assertEqual(set(self.sequences("all/a/jetstream/$SYS/_js_/S-R3F-x")), {"ORDERS"})
        self.atrest("export", "all", "--files", "out", code=1)
        lines = (self.folder / "out/messages.jsonl").read_text().splitlines()
        files = {json.loads(line)["payload_file"] for line in lines}
        # They are copies of one stream, which every command merges.
        self.assertEqual((len(lines), len(files)), (10, 10))

    def test_reading_goes_on_behind_each_damage(self):
        # Records of a stream S with the sequences 2^40 + 1 and on.
        first, second, third = map(bytes.fromhex, (
            "22000000010000000001000028e1e4ef7381f2180100736f6e65428d7dcfe1f984a8",
            "22000000020000000001000029e1e4ef7381f21801007374776f0945a1200b37a5ad",
            "2400000003000000000100002ae1e4ef7381f218010073746872656581f166bc7cf0131c"))
        cut = first[:2] + b"\xff" + first[3:]
        self.block(cut + second + third)
        self.assertEqual(self.sequences(".", code=1), {"S": [2**40 + 2, 2**40 + 3]})
        self.block((cut + second) * 200)
        self.assertEqual(self.sequences(".", code=1), {"S": [2**40 + 2] * 200})

    def test_which_key_opens_what(self):
        store = ROOT / "fixtures/jetstream/2.10.27/rotated/store"
        old, new = "golden-key-1", "golden-key-2 with a longer text, 48 bytes in all!!"
        for keys, code, expected in (
                ([], 2, "No key was given"),
                (["other"], 2, "decrypts none of the key files"),
                ([new], 2, "No given key decrypts the consumer"),
                ([new + "\n"], 2, "Key 1 (--key), without its trailing newline, decrypts"),
                ([old, new], 1, "unlike its stream")):
            given = [part for key in keys for part in ("--key", key)]
            self.assertIn(expected, self.atrest("inspect", store, *given, code=code))
        output = self.atrest("inspect", store, "--key", old, "--key", new, code=1)
        self.assertRegex(output, r"PEND +1 +6 +3")
        self.atrest("export", store, "--key", new, "--out", "all.jsonl")
        self.assertIn("canary-rotated-1", (self.folder / "all.jsonl").read_text())

    def test_what_a_server_will_do(self):
        golden = ROOT / "fixtures/jetstream"
        for store, code, expected in (("2.9.10/aes", 0, "streams of 2.9 only ONCE"),
                                      ("2.10.27/upgraded-aes", 1, "configuration is lost"),
                                      ("2.10.27/aes", 0, "Answer SAFE"),
                                      ("2.15.1/aes", 0, "nats-server 2.14 to 2.15"),
                                      ("2.15.1/plain-to-aes", 1, "EXPOSED")):
            output = self.atrest("inspect", golden / store / "store", "--key", "golden-key-1",
                                 code=code)
            self.assertIn(expected, output)

    def test_the_exit_code_of_check_follows_the_release(self):
        crashes = ROOT / "fixtures/jetstream/crashes"
        for store, release, code in (("new-block-without-key", "2.12.15", 0),
                                     ("new-block-without-key", "2.14", 1),
                                     ("key-beside-clear-consumer", "2.15.1", 1),
                                     ("keys-never-synced", "2.15.1", 1),
                                     ("keys-never-synced", "latest", 64)):
            self.atrest("inspect", crashes / store / "store", "--key", "crash-key-one", "--check",
                        "--server-version", release, code=code)

    def test_several_nodes_are_refused_with_advice(self):
        nodes = ROOT / "fixtures/jetstream/2.9.10/cluster-aes/store"
        self.assertIn("name the directory that contains the stores of all nodes",
                      self.atrest("inspect", nodes / "n1", nodes / "n2", code=64))

    def test_a_block_that_cannot_be_read(self):
        if os.geteuid() == 0:
            self.skipTest("root reads every file")
        content = (self.ORDERS / "msgs/1.blk").read_bytes()
        self.block(content, "ORDERS").chmod(0)
        self.block(content, "WORK/streams/ORDERS")
        output = self.atrest("export", ".", code=1)
        self.assertIn("the file cannot be read", output)
        self.assertIn("canary-plain-1", output)


if __name__ == "__main__":
    unittest.main()
