#!/usr/bin/env python3
"""`atrest rescue` as an operator meets it: rescue_test.py PATH-TO-ATREST.

What it says and leaves alone, and that Debian's nats-server opens what it writes, three times.
"""
import contextlib
import json
import os
import shutil
import unittest

from support import program
from support.jetstream_client import SERVER, Client, Server
from support.program import ROOT, contents

STORES = ROOT / "fixtures/jetstream"
OLD_KEY = "golden-key-1"


class OperatorTest(program.ProgramTest):
    def key_file(self, name, key):
        path = self.folder / name
        path.write_text(key + "\n")
        return path

    def rescue(self, code, *arguments):
        done = self.ended(code, "rescue", *arguments)
        self.assertNotIn("golden-key", done.stdout + done.stderr)
        return " ".join((done.stdout + done.stderr).split())


class RescueTest(OperatorTest):
    def test_a_change_of_keys_that_lost_the_consumers(self):
        store = STORES / "2.10.27/rotated"
        new_key = json.loads((store / "expect.json").read_text())["setting"]["key"]
        out = self.folder / "rescued"
        said = self.rescue(0, store / "store", "--key-file", self.key_file("old", OLD_KEY),
                           "--new-key-file", self.key_file("new", new_key), "--out", out)
        self.assertIn("COMPLETE. Only messages that their stream no longer had were left out. "
                      "Recovered 15 messages in 2 streams from a JetStream store.", said)
        self.assertIn("key 1 (--key-file", said)
        self.assertIn("consumer PEND: acknowledged up to 1, delivered up to 6, 3 pending.", said)
        self.assertEqual(0, self.ended(0, "inspect", out, "--check", "--key", new_key).returncode)

    def test_what_is_given_stays_as_it_is(self):
        store = self.folder / "store"
        shutil.copytree(STORES / "2.10.27/aes/store", store)
        before = contents(store)
        key = self.key_file("key", OLD_KEY)
        for out, code in ((store / "new", 64), (store, 64), (self.folder, 64),
                          (self.folder / "rescued", 0)):
            self.rescue(code, store, "--key-file", key, "--out", out)
            self.assertEqual(before, contents(store))
        self.assertIn("is not empty", self.rescue(64, store, "--key-file", key, "--out",
                                                  self.folder / "rescued"))

    def test_a_folder_named_from_within_the_store_is_refused(self):
        store = self.folder / "store"
        shutil.copytree(STORES / "2.10.27/plain/store", store)
        before = contents(store)
        account = store / "jetstream/$G"
        for folder, given, out in ((store, ".", "rescued"), (store, "jetstream", "jetstream/new"),
                                   (account, ".", "../new"), (account, "streams/ORDERS", "new")):
            said = self.ended(64, "rescue", given, "--out", out, cwd=folder).stderr
            self.assertIn("must not be modified", said)
            self.assertEqual(before, contents(store))
        self.ended(0, "rescue", ".", "--out", "../rescued", cwd=store)

    def test_the_new_folder_may_be_a_link_to_an_empty_one(self):
        (self.folder / "empty").mkdir()
        (self.folder / "link").symlink_to("empty")
        (self.folder / "nowhere").symlink_to("missing")
        store = STORES / "2.10.27/plain/store"
        self.rescue(0, store, "--out", self.folder / "link")
        self.assertTrue((self.folder / "empty/jetstream").is_dir())
        self.assertIn("whose target does not exist",
                      self.rescue(64, store, "--out", self.folder / "nowhere"))

    def test_a_store_with_links_is_refused(self):
        store = self.folder / "store"
        shutil.copytree(STORES / "2.10.27/plain/store", store)
        for name in ("jetstream/$G/streams/ORDERS/msgs", "jetstream"):
            (store / name).rename(self.folder / "elsewhere")
            (store / name).symlink_to(self.folder / "elsewhere")
            said = self.rescue(64, store, "--out", self.folder / "rescued")
            self.assertIn("is a symbolic link, and links are not followed", said)
            (store / name).unlink()
            (self.folder / "elsewhere").rename(store / name)
        (store / "jetstream/nowhere").symlink_to("missing")
        self.assertIn("cannot be reached", self.rescue(1, store, "--out", self.folder / "rescued"))

    def test_the_key_that_stands(self):
        store = STORES / "2.10.27/aes/store"
        old = self.key_file("old", OLD_KEY)
        for number, text in enumerate((b"", b"\r\n")):
            (self.folder / "blank").write_bytes(text)
            for option in ("--key-file", "--new-key-file"):
                said = self.rescue(64, store, "--key-file", old, option, self.folder / "blank",
                                   "--out", self.folder / f"blank{number}")
                self.assertIn("contains no key", said)
        for name, text in (("mark", b"\xef\xbb\xbfnew key\r\n"),
                           ("wide", "new key\r\n".encode("utf-16"))):
            (self.folder / name).write_bytes(text)
            out = self.folder / ("with-" + name)
            said = self.rescue(0, store, "--key-file", old, "--new-key-file", self.folder / name,
                               "--out", out)
            self.assertIn("That key is new", said)
            self.ended(0, "inspect", out, "--check", "--key", "new key")
        said = self.rescue(0, STORES / "2.10.27/plain/store", "--key-file", old, "--out",
                           self.folder / "clear")
        self.assertIn("without a key, because the store is not encrypted", said)

    def test_a_wrong_key_gives_nothing_and_leaves_nothing(self):
        out = self.folder / "rescued"
        said = self.rescue(3, STORES / "2.15.1/aes/store", "--key-file",
                           self.key_file("key", "wrong"), "--out", out)
        self.assertIn("nothing was written", said)
        self.assertIn("decrypts 0 key files", said)
        self.assertEqual(["key"], os.listdir(self.folder))

    def test_what_is_no_store(self):
        self.write("text", "no store")
        self.rescue(64, self.folder, "--out", self.folder.parent / "rescued-from-nothing")
        said = self.rescue(64, self.folder / "missing", "--out", self.folder / "rescued")
        self.assertNotIn("must not be modified", said)
        said = self.rescue(64, STORES / "2.10.27/plain/store", ROOT / "fixtures/stores/aes/store",
                           "--out", self.folder / "rescued")
        self.assertIn("cannot be merged", said)

    def test_a_file_store_with_two_keys_gets_the_chosen_one(self):
        store, out = ROOT / "fixtures/stores/two-keys/store", self.folder / "rescued"
        keys = ("--key", "second key", "--key", "first key")
        chosen = "--new-key-file", self.key_file("chosen", "second key")
        said = self.rescue(0, store, *keys, *chosen, "--out", out)
        self.assertIn("The key to use is key 1", said)
        self.ended(0, "inspect", out, "--check", *keys[:2])
        self.assertEqual(self.ended(0, "export", store, *keys).stdout,
                         self.ended(0, "export", out, *keys[:2]).stdout)

    def test_a_cut_end_without_an_index_is_not_called_complete(self):
        whole, store = ROOT / "fixtures/stores/plaintext/store", self.folder / "store"
        shutil.copytree(whole, store)
        (store / "foo/msgs.1.idx").unlink()
        (store / "foo/msgs.1.dat").write_bytes((whole / "foo/msgs.1.dat").read_bytes()[:-1])
        self.assertIn("after message 2", self.rescue(1, store, "--out", self.folder / "alone"))
        self.rescue(0, store, whole, "--out", self.folder / "joined")

    def test_a_file_store(self):
        store = self.folder / "store"
        shutil.copytree(ROOT / "fixtures/stores/plaintext/store", store)
        (store / "server.dat").write_bytes(b"")
        (store / "foo/msgs.1.idx").write_bytes(b"\2\0\0\0")
        out = self.folder / "rescued"
        report = json.loads(self.ended(0, "rescue", store, "--out", out, "--json").stdout)
        self.assertTrue(report["complete"])
        self.assertEqual(3, [it["messages"] for it in report["streams"] if it["name"] == "foo"][0])
        self.ended(0, "inspect", out, "--check")


# Debian's nats-server is among the packages that ci/install.sh installs; elsewhere it may lack.
@unittest.skipUnless(SERVER, "there is no nats-server")
class ServedTest(OperatorTest):
    def seen_by_clients(self, store, key):
        """Starts the server once: what each stream and consumer is."""
        server = Server(store.parent, jetstream=f'key: "{key}", cipher: aes')
        try:
            with contextlib.closing(Client(server.port)) as client:
                return self.streams(client)
        finally:
            server.stop()

    def streams(self, client):
        seen = {}
        for name in client.ask("STREAM.NAMES")["streams"] or []:
            state = client.ask(f"STREAM.INFO.{name}")["state"]
            found = {}
            for sequence in range(state["first_seq"], state["last_seq"] + 1):
                answer = client.ask(f"STREAM.MSG.GET.{name}", seq=sequence)
                if "message" in answer:
                    found[sequence] = answer["message"].get("data", "")
            consumers = {it["name"]: (it["ack_floor"]["stream_seq"], it["num_ack_pending"])
                         for it in client.ask(f"CONSUMER.LIST.{name}")["consumers"]}
            seen[name] = (state["last_seq"], found, consumers)
        return seen

    def test_three_damaged_copies_serve_all_messages(self):
        golden = STORES / "2.9.10/aes"
        copies = []
        for at in (40, 700, 1500):
            copies.append(self.folder / f"copy{at}")
            shutil.copytree(golden / "store", copies[-1])
            block = copies[-1] / "jetstream/$G/streams/ORDERS/msgs/1.blk"
            data = bytearray(block.read_bytes())
            data[at:at + 20] = bytes(20)
            block.write_bytes(data)
        out = self.folder / "target"  # where Server expects its store
        self.rescue(0, *copies, "--key-file", self.key_file("key", OLD_KEY), "--out", out)
        first = self.seen_by_clients(out, OLD_KEY)
        truth = json.loads((golden / "expect.json").read_text())["accounts"]["$G"]
        for name in ("ORDERS", "WORK"):
            last, found, consumers = first[name]
            self.assertEqual({it["seq"]: it["data"] for it in truth[name]["messages"]}, found)
            self.assertEqual(truth[name]["state"]["last_seq"], last)
            self.assertEqual(set(truth[name]["consumers"]), set(consumers))
        self.assertEqual(first, self.seen_by_clients(out, OLD_KEY))
        self.assertEqual(first, self.seen_by_clients(out, OLD_KEY))


if __name__ == "__main__":
    unittest.main()
