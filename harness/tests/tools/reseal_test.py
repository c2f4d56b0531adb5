#!/usr/bin/env python3
"""`atrest reseal` as an operator meets it: reseal_test.py PATH-TO-ATREST PATH-TO-ATREST-SERVER.

The stores are the real servers'. What it writes is opened by servers, through `atrest rehearse`.
"""
import json
import os
import resource
import shutil
import signal
import sys
import unittest

from support import program
from support.jetstream_client import SERVER as NATS_SERVER, golden_stores
from support.program import ROOT, contents

STAN_SERVER = os.path.abspath(sys.argv.pop()) if len(sys.argv) > 1 else ""
STAN = ROOT / "fixtures/stores"
JETSTREAM = ROOT / "fixtures/jetstream"
STAN_KEY = "correct horse battery staple"
OLD_KEY = "golden-key-1"
NEW_KEY = "a key that is new"


def key_options(*keys):
    return [part for key in keys for part in ("--key", key)]


class ResealTest(program.ProgramTest):
    def setUp(self):
        super().setUp()
        self.out = self.folder / "out"
        self.seal = ("--new-key-file", self.write("new.key", "\ufeff" + NEW_KEY + "\r\n"))

    def reseal(self, code, store, *arguments, **how):
        """What a run says that ends so, changes nothing in the store and prints no key."""
        shutil.rmtree(self.out, ignore_errors=True)
        before = contents(store)
        done = self.ended(code, "reseal", store, "--out", self.out, *arguments, **how)
        self.assertEqual(before, contents(store))
        self.assertEqual([self.out] if code < 2 else [], list(self.folder.glob("out*")))
        said = " ".join((done.stdout + done.stderr).split())
        for key in (STAN_KEY, OLD_KEY, NEW_KEY):
            self.assertNotIn(key, said)
        return said

    def messages(self, store, *keys):
        lines = self.ended(0, "export", store, *key_options(*keys)).stdout.splitlines()
        self.assertTrue(lines)
        return lines

    def copied(self, store):
        return shutil.copytree(store, self.folder / "store")


class StanTest(ResealTest):
    def test_there_and_back_gives_the_bytes_of_the_real_server(self):
        store = STAN / "plaintext/store"
        self.reseal(0, store, *self.seal)
        sealed = self.out.rename(self.folder / "sealed")
        self.assertEqual(self.messages(store), self.messages(sealed, NEW_KEY))
        self.ended(1, "export", sealed)
        self.reseal(0, sealed, "--key", NEW_KEY, "--decrypt")
        self.assertEqual(contents(store), contents(self.out))

    def test_a_byte_limit_that_only_the_plaintext_fits(self):
        store = STAN / "plaintext/store"
        size = sum(path.stat().st_size - 4 for path in store.glob("foo.bar/msgs.*"))
        self.reseal(0, store, *self.seal, "--", "-mb", 2 * size)
        said = self.reseal(1, store, *self.seal, "--", "-mb", size)
        self.assertIn("max_bytes discards the oldest", said)

    def test_two_keys_become_one_that_a_server_reads(self):
        store, keys = STAN / "two-keys/store", ("first key", "second key")
        self.assertIn("none of the given keys decrypts message 3 of rot",
                      self.reseal(64, store, "--key", keys[0], *self.seal))
        self.reseal(0, store, *key_options(*keys), *self.seal, "--cipher", "ChaCha")
        self.assertEqual(self.messages(store, *keys), self.messages(self.out, NEW_KEY))
        found = json.loads(self.ended(2, "inspect", self.out, "--json",
                                      *key_options(*keys)).stdout)
        self.assertEqual([], found["nonce_reuse"])
        self.assertEqual({"CHACHA"}, {one["cipher"] for one in found["channels"][0]["messages"]})
        self.ended(0, "rehearse", self.out, "--server", STAN_SERVER, "--", "-encryption_key",
                   NEW_KEY)

    def test_clear_messages_that_look_sealed_are_served_afterwards(self):
        store = STAN / "plaintext-lookalike/store"
        self.assertIn("--as-stored", self.reseal(64, store, *self.seal))
        self.reseal(0, store, *self.seal, "--as-stored")
        self.ended(0, "inspect", self.out, "--check", "--key", NEW_KEY)

    def test_a_cluster_goes_on_under_one_new_key(self):
        nodes = self.copied(ROOT / "fixtures/cluster/three-nodes-own-keys")
        (nodes / "expect.json").unlink()
        self.reseal(0, nodes, *key_options("first", "second", "third"), *self.seal)
        self.ended(2, "inspect", self.out / "a/raft/gold", "--key", "first")
        logs = [part for node in "abc" for part in ("--raft-log", self.out / node / "raft/gold")]
        done = self.ended(0, "rehearse", *(self.out / node / "store" for node in "abc"), *logs,
                          "--server", STAN_SERVER, "--", "-cid", "gold", "-encryption_key", NEW_KEY)
        self.assertIn("preserved (5 messages", done.stdout)
        self.assertIn("reseal its Raft log",
                      self.reseal(0, nodes / "a/store", "--key", "first", *self.seal))

    def test_damage_is_left_to_rescue(self):
        store = self.copied(STAN / "aes/store")
        os.truncate(store / "foo/msgs.1.dat", 100)
        self.assertIn("atrest rescue", self.reseal(64, store, "--key", STAN_KEY, *self.seal))

    def test_what_is_not_in_the_copy_is_named(self):
        store = self.copied(STAN / "plaintext/store")
        shutil.copy(store / "foo/msgs.1.dat", store / "foo/msgs.1.dat.bak")
        index = store / "foo/msgs.1.idx"
        os.truncate(index, index.stat().st_size - 32)
        said = self.reseal(1, store, *self.seal)
        self.assertIn("foo/msgs.1.dat.bak was not copied", said)
        self.assertIn("bytes of foo/msgs.1.dat were not copied", said)

    def test_a_disk_that_takes_no_more(self):
        def limit():
            signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
            resource.setrlimit(resource.RLIMIT_FSIZE, (400, 400))
        self.assertIn("disk space", self.reseal(70, STAN / "plaintext/store", *self.seal,
                                                before=limit))

    def test_calls_that_cannot_be_meant(self):
        store = STAN / "plaintext/store"
        self.assertIn("--decrypt", self.reseal(64, store))
        self.assertIn("AES or CHACHA", self.reseal(64, store, *self.seal, "--cipher", "rot13"))
        self.assertIn("contains no key",
                      self.reseal(64, store, "--new-key-file", self.write("k", "\n")))
        self.reseal(64, store, *self.seal, "--decrypt")
        self.reseal(64, store / "foo", *self.seal)


class JetstreamTest(ResealTest):
    def test_there_and_back_gives_the_bytes_of_the_real_servers(self):
        stores = sorted(JETSTREAM.glob("*/*plain/store"))
        self.assertEqual(12, len(stores))
        for number, store in enumerate(stores):
            with self.subTest(store):
                self.reseal(0, store, *self.seal, "--cipher", ("aes", "chacha")[number % 2])
                sealed = self.out.rename(self.folder / f"sealed{number}")
                for path, data in contents(sealed).items():
                    self.assertFalse(path.suffix == ".blk" and b"canary" in data, path)
                self.reseal(0, sealed, "--key", NEW_KEY, "--decrypt")
                release, kind = store.parts[-3:-1]
                hides_subject = release == "2.10.27" and kind in ("blocks-plain", "s2-plain")
                if release != "2.9.10" and "cluster" not in kind and not hides_subject:
                    self.assertEqual(contents(store), contents(self.out))
                else:  # Streams of 2.9, of killed nodes and with js-90 get a new index.db.
                    self.assertEqual(self.messages(store), self.messages(self.out))

    def test_the_old_key_files_open_nothing_in_the_copy(self):
        store = JETSTREAM / "2.15.1/s2-aes/store"
        self.assertIn("`cipher: aes`", self.reseal(0, store, "--key", OLD_KEY, *self.seal))
        self.assertEqual(self.messages(store, OLD_KEY), self.messages(self.out, NEW_KEY))
        self.assertEqual(set(), set(contents(store).values()) & set(contents(self.out).values()))

    def test_a_rotation_that_left_consumers_behind_needs_both_keys(self):
        golden = JETSTREAM / "2.15.1/rotated"
        key = json.loads((golden / "expect.json").read_text())["setting"]["key"]
        self.assertIn("/obs/", self.reseal(64, golden / "store", "--key", key, *self.seal))
        self.reseal(0, golden / "store", *key_options(key, OLD_KEY), *self.seal)
        self.ended(0, "inspect", self.out, "--check", "--key", NEW_KEY)

    def test_what_is_not_whole_is_refused(self):
        store = self.copied(JETSTREAM / "2.10.27/plain/store")
        stream = store / "jetstream/$G/streams/ORDERS"
        self.assertIn("only a part", self.reseal(64, stream, *self.seal))
        os.truncate(stream / "msgs/1.blk", 0)
        self.assertIn("atrest rescue", self.reseal(64, store, *self.seal))
        self.assertIn("the file is empty", self.ended(1, "export", store).stdout)
        self.ended(1, "inspect", store, "--check")
        self.assertIn("atrest rescue", self.reseal(64, JETSTREAM / "2.10.27/upgraded-aes/store",
                                                   "--key", OLD_KEY, *self.seal))

    def test_a_node_whose_cluster_would_delete_its_streams(self):
        node = self.copied(JETSTREAM / "2.10.27/cluster-plain/store/n1")
        system = (node / "jetstream/$SYS").rename(node / "jetstream/OPS")
        self.reseal(0, node, *self.seal)
        self.assertTrue((self.out / "jetstream/OPS/_js_/_meta_/meta.key").exists())
        os.truncate(system / "_js_/_meta_/snapshots/snap.1.6", 0)
        self.assertIn("snap.1.6 is damaged", self.reseal(1, node, *self.seal))
        shutil.rmtree(system / "_js_/_meta_")
        said = self.reseal(1, node, *self.seal)
        self.assertIn("(_js_/_meta_) is missing", said)
        self.assertIn("Do not start a cluster", said)

    @unittest.skipUnless(NATS_SERVER, "there is no nats-server")
    def test_a_server_has_all_messages_and_consumers_under_another_key_and_cipher(self):
        self.reseal(0, golden_stores() / "aes/store", "--key", OLD_KEY, *self.seal,
                    "--cipher", "chacha")
        config = self.write("new.conf",
                            f'jetstream {{ key: "{NEW_KEY}", store_dir: "{self.out}" }}')
        done = self.ended(0, "rehearse", self.out, "--server", NATS_SERVER, "--config", config)
        self.assertIn("All messages and consumers are preserved (13 messages in 2 streams)",
                      " ".join(done.stdout.split()))


if __name__ == "__main__":
    unittest.main()
