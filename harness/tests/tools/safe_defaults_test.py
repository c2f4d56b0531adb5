#!/usr/bin/env python3
"""The store tools lose and expose nothing by default: safe_defaults_test.py ATREST SERVER."""
import base64
import json
import os
import shutil
import sys
import unittest

from support import program
from support.jetstream_client import SERVER, Client, Server

STAN_SERVER = os.path.abspath(sys.argv.pop(1)) if len(sys.argv) > 1 else ""
FIXTURES = program.ROOT / "fixtures"
GOLDEN = FIXTURES / "jetstream/2.9.10"
KEY = "golden-key-1"
RECORD_HEADER_BYTES = 22
# It notes whether the server on the given port demands a login, and then becomes that server.
WATCHING_SERVER = """#!{python}
import os, socket, sys, time
if "-p" in sys.argv and os.fork() == 0:
    parent, port = os.getppid(), int(sys.argv[sys.argv.index("-p") + 1])
    while os.getppid() == parent:
        try:
            with socket.create_connection(("127.0.0.1", port)) as link, open({log!r}, "ab") as log:
                log.write(link.makefile("rb").readline())
            break
        except OSError:
            time.sleep(0.001)
    os._exit(0)
os.execv({server!r}, [{server!r}, *sys.argv[1:]])
"""


def bytes_below(folder):
    return b"".join(program.contents(folder).values())


class KeyTest(program.ProgramTest):
    def test_rescue_keeps_the_only_key_that_decrypts_anything(self):
        for name, keys in (("first", (KEY, "a retired key")), ("last", ("a retired key", KEY))):
            out = self.folder / name
            self.ended(0, "rescue", GOLDEN / "aes/store", "--key", keys[0], "--key", keys[1],
                       "--out", out)
            self.ended(0, "audit", out, "--key", KEY)

    def test_rescue_demands_a_choice_if_several_keys_decrypt(self):
        chosen = self.write("chosen.key", "the chosen key\n")
        rotated = "golden-key-2 with a longer text, 48 bytes in all!!"
        for store, first, second in (("jetstream/2.15.1/rotated/store", KEY, rotated),
                                     ("stores/two-keys/store", "first key", "second key")):
            out = self.folder / store.partition("/")[0]
            rescue = "rescue", FIXTURES / store, "--key", first, "--key", second, "--out", out
            self.assertIn("--new-key-file", self.ended(64, *rescue).stderr)
            self.assertFalse(out.exists())
            self.ended(0, *rescue, "--new-key-file", chosen)
            self.ended(0, "audit", out, "--key", "the chosen key")

    def test_a_new_key_that_anybody_knows_is_refused(self):
        for verb, key in (("reseal", "changeme\r\n"), ("rescue", "changeme"), ("reseal", "q")):
            done = self.ended(64, verb, GOLDEN / "aes/store", "--key", KEY, "--new-key-file",
                              self.write("new.key", key), "--out", self.folder / "out")
            self.assertIn("anybody can guess", done.stderr)
            self.assertFalse((self.folder / "out").exists())
        for store, key, text in ((GOLDEN / "aes/store", KEY, 'jetstream { key: "$JS_KEY" }'),
                                 (FIXTURES / "stores/subscriptions/store", "subs",
                                  'streaming { encryption_key: "$JS_KEY" }')):
            done = self.ended(64, "rescue", store, "--key", key, "--config",
                              self.write("quoted.conf", text), "--out", self.folder / "out")
            self.assertIn("anybody can guess", done.stderr)

    def test_a_key_of_one_byte_fails_the_audit(self):
        done = self.ended(1, "audit", GOLDEN / "aes/store", "--key", "q", "--json")
        self.assertIn("known-current-key", done.stdout)

    def test_a_rehearsal_of_nats_streaming_demands_a_login(self):
        log = self.folder / "greetings"
        server = self.write("server", WATCHING_SERVER.format(
            python=sys.executable, log=str(log), server=STAN_SERVER), True)
        self.ended(0, "rehearse", FIXTURES / "stores/subscriptions/store", "--server", server,
                   "--", "-encryption_key", "subs")
        greetings = [json.loads(line[len("INFO"):]) for line in log.read_text().splitlines()]
        self.assertEqual({greeting.get("auth_required") for greeting in greetings}, {True})


class LostAndFoundTest(program.ProgramTest):
    def rescued(self, setting, *key):
        """Damages the checksum of the first record, and returns the lost-and-found folder."""
        store = shutil.copytree(GOLDEN / setting / "store", self.folder / "store")
        first = json.loads(self.ended(0, "export", store, *key).stdout.partition("\n")[0])
        self.payload = first["payload"].encode()
        block = store / "jetstream/$G/streams/ORDERS/msgs/1.blk"
        data = bytearray(block.read_bytes())
        end = RECORD_HEADER_BYTES + len(first["subject"]) + len(self.payload)
        data[end:end + 8] = bytes(byte ^ 0xA5 for byte in data[end:end + 8])
        block.write_bytes(data)
        self.ended(1, "rescue", store, *key, "--out", self.folder / "out")
        return self.folder / "out.lost+found"

    def saved_bytes(self, folder, *key):
        lines = self.ended(0, "export", folder, *key).stdout.splitlines()
        return b"".join(base64.b64decode(json.loads(line)["bytes_base64"]) for line in lines)

    def test_it_is_encrypted_with_the_key_of_the_output(self):
        folder = self.rescued("aes", "--key", KEY)
        self.assertNotIn(self.payload, bytes_below(folder))
        self.assertIn(self.payload, self.saved_bytes(folder, "--key", "other", "--key", KEY))
        for key in ((), ("--key", "other")):
            done = self.ended(1, "export", folder, *key)
            self.assertEqual((done.stdout, "no given key" in done.stderr), ("", True))

    def test_an_incomplete_file_is_noticed(self):
        folder = self.rescued("aes", "--key", KEY)
        [file] = folder.glob("*.encrypted")
        whole = file.read_bytes()
        # The last chunk has its length, its number, and the overhead of the cipher.
        for damaged in (whole[:-1], whole[:-(4 + 8 + 29)], b"\xff" * 4 + whole[4:]):
            file.write_bytes(damaged)
            self.assertIn("damaged", self.ended(1, "export", folder, "--key", KEY).stderr)

    def test_a_folder_in_plaintext_is_read_too(self):
        folder = self.rescued("plain")
        self.assertIn(self.payload, bytes_below(folder))
        self.assertIn(self.payload, self.saved_bytes(folder))


class EvidenceTest(program.ProgramTest):
    def inspect(self, code, text, *options):
        done = self.ended(code, "inspect", GOLDEN / "plain/store", "--config",
                          self.write("nats.conf", text), "--server-version", "2.9.10", *options)
        return " ".join((done.stdout + done.stderr).split())

    def test_includes_are_read_as_by_the_server_up_to_a_stated_limit(self):
        found = f'jetstream {{ store_dir: "{GOLDEN}/plain/store" }}\n'
        part = self.write("part.conf", "max_payload: 1MB\n")
        self.inspect(0, found + "include part.conf\n" * 1100)
        self.assertIn("does not start", self.inspect(1, found + f'include "{part}"\n'))
        for excess in ("include part.conf\n" * 10_001, "a: " + "[" * 200 + "]" * 200):
            said = self.inspect(2, found + excess)
            self.assertIn("atrest's limit", said)
            self.assertNotIn("does not start", said)

    def test_a_configuration_must_say_where_the_store_is(self):
        self.assertIn("no store_dir", self.inspect(2, "jetstream {}"))
        self.inspect(0, "jetstream {}", "--", "-sd", GOLDEN / "plain/store")

    def test_a_node_is_exported_completely_only_with_a_majority_of_the_logs(self):
        nodes = FIXTURES / "cluster/three-nodes-aes"
        for names, code in (("", 2), ("a", 2), ("aa", 2), ("ab", 0)):
            logs = (word for name in names for word in ("--raft-log", nodes / name / "raft/gold"))
            self.ended(code, "export", nodes / "a/store", "--key", "cluster key", *logs)

    def test_a_rescued_cluster_remembers_its_replicas(self):
        def settings_in_backup(name, *stores):
            self.ended(0, "backup", *stores, "--key", KEY, "--out", self.folder / name)
            return [json.loads(path.read_text())["config"]
                    for path in sorted((self.folder / name).rglob("backup.json"))]

        nodes = sorted((GOLDEN / "cluster-aes/store").iterdir())
        self.ended(0, "rescue", *nodes, "--key", KEY, "--out", self.folder / "single")
        direct = settings_in_backup("direct", *nodes)
        self.assertEqual({config["num_replicas"] for config in direct}, {3})
        self.assertEqual(settings_in_backup("later", self.folder / "single"), direct)


@unittest.skipUnless(SERVER, "there is no nats-server")
class ServerTest(program.ProgramTest):
    def start(self, name, jetstream=""):
        (self.folder / name).mkdir(exist_ok=True)
        self.server = Server(self.folder / name, "", jetstream)
        self.addCleanup(self.server.stop)
        self.client = Client(self.server.port)
        self.addCleanup(self.client.close)

    def test_an_encrypted_source_goes_only_to_a_target_that_encrypts(self):
        self.start("target", "key: the-target-key")
        keyless = "--target-config", self.write("keyless.conf", "jetstream {}")
        known = "--target-config", self.write("known.conf", 'jetstream { key: "$JS_KEY" }')
        keyed = "--target-config", self.write("keyed.conf", "jetstream { key: $UNSET_TARGET_KEY }")
        to = "--to", f"127.0.0.1:{self.server.port}"
        restore = "restore", GOLDEN / "aes/store", "--key", KEY, *to
        move = "move", FIXTURES / "stores/subscriptions/store", "--key", "subs", *to
        state = {"XDG_STATE_HOME": str(self.folder)}
        for command, last in ((restore, ()), (move, program.DEFAULT_LIMITS)):
            before = self.client.ask("STREAM.NAMES")["total"]
            for options in ((), keyless, known, keyed + keyless):
                done = self.ended(64, *command, *options, *last, **state)
                self.assertIn("--target-config", done.stderr)
            self.assertEqual(self.client.ask("STREAM.NAMES")["total"], before)
            self.ended(0, *command, *keyed, *last, **state)

    def test_move_demands_the_limits_of_a_file_store(self):
        done = self.ended(64, "move", FIXTURES / "stores/plaintext/store", "--to", "127.0.0.1:1")
        self.assertIn("channel limit", done.stderr)

    def publish(self, prefix, count):
        for number in range(count):
            self.client.publish("S", f"{prefix} {number}".encode(), "answer")
            self.assertNotIn("error", json.loads(self.client.next().payload))

    def waiting(self):
        return self.client.ask("CONSUMER.INFO.S.worker")["num_pending"]

    def work(self, count):
        payloads = []
        for _ in range(count):
            self.client.publish("$JS.API.CONSUMER.MSG.NEXT.S.worker", b"1", "answer")
            message = self.client.next()
            self.client.publish(message.reply, b"+ACK", "answer")
            self.client.next()
            payloads.append(message.payload.decode())
        return payloads

    def test_a_position_counts_only_for_its_own_history(self):
        for retention, is_named, finished in (("limits", True, 0), ("limits", False, 0),
                                              ("limits", True, 4), ("workqueue", False, 0)):
            with self.subTest(retention=retention, is_named=is_named, finished=finished):
                name = f"{retention}-{is_named}-{finished}"
                live, night, evening = (self.folder / (name + it) for it in ("", "-n", "-e"))
                self.start(name)
                self.client.ask("STREAM.CREATE.S", name="S", retention=retention)
                self.client.ask("CONSUMER.DURABLE.CREATE.S.worker", stream_name="S",
                                config={"durable_name": "worker", "ack_policy": "explicit"})
                self.publish("old", 6)
                self.work(4)
                self.server.stop()
                shutil.copytree(live, night)
                self.start(name)
                self.publish("lost", 6)
                self.work(6)
                self.server.stop()
                live.rename(evening)
                night.rename(live)
                self.start(name)
                self.publish("new", 3)
                seen = self.work(finished)
                self.server.stop()
                (self.folder / f"{name}-out").mkdir()
                self.ended(1, "rescue", live / "target", evening / "target",
                           *(("--keep-older-in", "S") if is_named else ()),
                           "--out", self.folder / f"{name}-out/target")
                self.start(f"{name}-out")
                seen += self.work(self.waiting())
                self.assertEqual([it for it in seen if it.startswith("new")],
                                 ["new 0", "new 1", "new 2"])


if __name__ == "__main__":
    unittest.main()
