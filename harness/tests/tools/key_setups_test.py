#!/usr/bin/env python3
"""Keys that anybody knows, and clusters with a key for each node.

Usage: key_setups_test.py ATREST SERVER
"""
import contextlib
import json
import os
import shlex
import shutil
import sys
import unittest

from support import launcher, program, raw_stan
from support.jetstream_client import SERVER, Client, Server

STAN_SERVER = os.path.abspath(sys.argv.pop(1)) if len(sys.argv) > 1 else ""
FIXTURES = program.ROOT / "fixtures"
GOLDEN_KEY = "golden-key-1"
SECRET = "k3Jq9xT2mZp7LwV3cT8bN5rY1sD6fG0j"
NODES = ("n1", "n2", "n3")
PASS, FAIL, UNKNOWN, USAGE = 0, 1, 2, 64


class KeyCase(program.ProgramTest):
    def run_here(self, code, *arguments, **environment):
        done = self.ended(code, *arguments, cwd=self.folder, **environment)
        self.assertNotIn(SECRET, done.stdout + done.stderr)
        return done

    def text(self, code, *arguments, **environment):
        done = self.run_here(code, *arguments, **environment)
        return " ".join((done.stdout + done.stderr).split())

    def json(self, code, *arguments, **environment):
        return json.loads(self.run_here(code, *arguments, "--json", **environment).stdout)

    def failures(self, *arguments, **environment):
        report = self.json(FAIL, "audit", *arguments, **environment)
        return {it["id"] for it in report["exposures"] if it["answer"] == "fail"}

    def analysis(self, code, *arguments, **environment):
        return self.json(code, "inspect", *arguments, "--exit-code", **environment)["analysis"]

    def reseal(self, source, key, out, *options):
        return self.text(0, "reseal", source, *options, "--new-key-file",
                         self.write("new.key", key), "--out", out)

    def follow(self, command):
        done = program.shell(f"cd {shlex.quote(str(self.folder))} && {command}")
        self.assertEqual(done.returncode, 0, command + done.stdout + done.stderr)
        return shlex.split(command)[-1]


class KnownKeyCases:
    """These hold for both servers."""

    def store_under(self, key):
        shutil.rmtree(self.folder / "store", ignore_errors=True)
        self.write("secret", SECRET)
        return self.reseal(self.PLAIN, key, "store")

    def served_under(self, key):
        """Only a server writes a store under a key that anybody knows."""
        shutil.rmtree(self.folder / "store", ignore_errors=True)
        self.write("secret", SECRET)
        self.publish_under(key)

    def config(self, value):
        return "--config", self.write("server.conf", self.CONFIG % value)

    def test_a_known_key_fails_the_audit_and_is_explained(self):
        for key, cause in (("$JS_KEY", "unexpanded-key"), ("{{ .Values.key }}", "unexpanded-key"),
                           ("<your-key>", "placeholder-key")):
            self.served_under(key)
            config = self.config(f'"{key}"')
            self.assertEqual(self.failures("store", *config, JS_KEY=SECRET), {cause})
            self.assertEqual(self.failures("store", "--key", key), {cause})
            text = self.text(1, "inspect", "store", *config, "--check")
            self.assertIn("anybody can decrypt", text)
            self.assertIn("atrest reseal store", text)

    def test_the_advice_puts_the_store_under_the_real_secret(self):
        self.served_under("${MY_SECRET}")
        config = self.config('"${MY_SECRET}"')
        report = self.json(FAIL, "audit", "store", *config, "--key-file", "secret")
        self.assertIn("js-78", [it["defect"] for it in report["exposures"]])
        out = self.follow(*report["next_steps"][-1]["commands"])
        self.json(PASS, "audit", out, "--key-file", "secret", "--retired-key", "${MY_SECRET}")

    def test_the_text_is_tried_if_only_the_secret_is_given(self):
        self.served_under("$VAULT_7")
        for options in (("--key-env", "VAULT_7"), ("--key-file", "secret"),
                        self.config("$VAULT_7")):
            self.assertIn("unexpanded-key", self.failures("store", *options, VAULT_7=SECRET))
            done = program.atrest("inspect", "store", *options, "--check", cwd=self.folder,
                                  VAULT_7=SECRET)
            self.assertNotEqual(done.returncode, 0)
            self.assertIn("--key '$VAULT_7'", done.stdout)
        self.assertIn("in quotes", self.text(UNKNOWN, "audit", "store", "--key-file", "secret"))

    def test_a_known_key_fails_before_it_has_encrypted_anything(self):
        self.store_under(SECRET)
        self.assertEqual(self.failures("store", *self.config('"$JS_KEY"')), {"known-current-key"})

    def test_a_weak_key_passes(self):
        self.assertNotIn("Warning", self.store_under("abc"))
        self.json(PASS, "audit", "store", *self.config("abc"))

    def test_a_key_that_needs_quotes_in_its_variable(self):
        config = self.config("$THE_KEY")
        for key in ("1234567890123456789012345678901", "12345", "$k3Jq9xT2mZp7"):
            self.assertIn("quotes inside", self.store_under(key))
            for arguments in (("audit", "store"), ("export", "store"), ("inspect", "store")):
                done = program.atrest(*arguments, *config, cwd=self.folder, THE_KEY=key)
                text = " ".join((done.stdout + done.stderr).split())
                self.assertIn("""THE_KEY='"KEY"'""", text)
                self.assertNotIn(key[1:], text)
            self.json(PASS, "audit", "store", *config, THE_KEY=f'"{key}"')


@unittest.skipUnless(SERVER, "there is no nats-server")
class JetStreamKnownKeyTest(KnownKeyCases, KeyCase):
    PLAIN = FIXTURES / "jetstream/2.15.1/plain/store"
    CONFIG = "jetstream {\nstore_dir: store\nkey: %s\n}\n"

    def publish_under(self, key):
        server = Server(self.folder, "", f'key: "{key}"')
        self.addCleanup(server.stop)
        with contextlib.closing(Client(server.port)) as client:
            client.ask("STREAM.CREATE.S", name="S")
            client.publish("S", b"a payload", "answer")
            client.next()
        server.stop()
        (self.folder / "target").rename(self.folder / "store")

    def test_a_known_previous_key_counts_while_it_decrypts_something(self):
        self.served_under("$JS_KEY")
        config = self.config(f'"{SECRET}"\nprev_key: "$JS_KEY"')
        self.assertEqual(self.failures("store", *config), {"unexpanded-key", "retired-key"})
        self.store_under(SECRET)
        self.json(PASS, "audit", "store", *config)
        self.assertIn("prev_key of the configuration is an unexpanded",
                      self.text(0, "inspect", "store", *config))


class StanKnownKeyTest(KnownKeyCases, KeyCase):
    PLAIN = FIXTURES / "stores/plaintext/store"
    CONFIG = "streaming {\nstore: file\ndir: store\nencryption_key: %s\n}\n"

    def publish_under(self, key):
        with launcher.Process(self.folder / "server.log", STAN_SERVER, "-a", "127.0.0.1",
                              "-p", "-1", "-st", "FILE", "-dir", self.folder / "store",
                              "-encryption_key", key) as server:
            port = server.wait_for(launcher.STAN_READY).port
            with contextlib.closing(raw_stan.Stan(port, "a")) as client:
                client.publish("foo", b"a payload")
            server.end()


class JetStreamNodesTest(KeyCase):
    def setUp(self):
        super().setUp()
        (self.folder / "all").mkdir()
        self.keys, self.configs = [], []
        for node, cipher in zip(NODES, ("aes", "chacha", "aes")):
            self.reseal(FIXTURES / "jetstream/2.15.1/cluster-aes/store" / node, f"key-of-{node}",
                        f"all/{node}", "--key", GOLDEN_KEY, "--cipher", cipher)
            self.write(f"{node}.key", f"key-of-{node}")
            self.configure(node, f"key: key-of-{node}, cipher: {cipher}")
            self.keys += ["--key-file", f"{node}.key"]
            self.configs = ["--config", f"{node}.conf"] + self.configs

    def configure(self, node, settings):
        self.write(f"{node}.conf", f"server_name: {node}\ncluster {{ name: GOLD, port: 6222 }}\n"
                                   f"jetstream {{ store_dir: /data, {settings} }}\n")

    def test_every_command_accepts_the_healthy_cluster(self):
        original = self.run_here(0, "export", FIXTURES / "jetstream/2.15.1/cluster-aes/store",
                                 "--key", GOLDEN_KEY).stdout
        for number, options in enumerate((self.keys, self.configs)):
            self.assertEqual(self.analysis(0, "all", *options)["answer"], "safe")
            self.json(PASS, "audit", "all", *options, "--complete")
            self.json(PASS, "audit", *(f"all/{node}" for node in NODES), *options)
            exported = self.run_here(0, "export", "all", *options).stdout
            self.assertEqual(exported.count('"payload'), original.count('"payload'))
            self.assertNotIn('"doubt"', exported)
            self.run_here(0, "backup", "all", *options, "--out", f"backup{number}")
            self.run_here(0, "rescue", "all", *options, "--single-server", "--out", f"one{number}",
                          "--new-key-file", "n1.key")
            self.reseal("all", SECRET, f"resealed{number}", *options)

    def test_a_rescued_node_keeps_the_key_of_its_configuration(self):
        self.run_here(0, "rescue", "all/n2", *self.configs, "--out", "rescued")
        self.json(PASS, "audit", "rescued", "--config", "n2.conf", "--cipher", "chacha",
                  "--one-node")

    def test_a_retired_key_fails_on_the_node_that_is_still_configured_with_it(self):
        self.assertEqual(self.failures("all", *self.configs, "--retired-key-file", "n1.key"),
                         {"retired-key"})

    def test_exchanged_keys_are_found(self):
        self.configure("n1", "key: key-of-n3, cipher: aes")
        self.configure("n3", "key: key-of-n1, cipher: aes")
        self.assertEqual(self.analysis(1, "all", *self.configs)["answer"], "not_safe")
        self.assertEqual(self.failures("all", *self.configs), {"key-of-other-node"})

    def test_a_node_under_two_keys_is_found(self):
        self.reseal("all/n2", "key-of-n1", "other", *self.keys)
        groups = "jetstream/$SYS/_js_"
        shutil.rmtree(self.folder / "all/n2" / groups)
        (self.folder / "other" / groups).rename(self.folder / "all/n2" / groups)
        self.assertEqual(self.failures("all", *self.keys), {"key-of-other-node"})
        self.follow(*self.json(FAIL, "audit", "all", *self.keys)["next_steps"][-1]["commands"])
        self.json(PASS, "audit", "all/n2.resealed", "--key-file", "n2.key", "--one-node")
        shutil.rmtree(self.folder / "all/n2.resealed")
        for options in (self.keys, self.configs):
            shutil.rmtree(self.folder / "all.n2.rescued", ignore_errors=True)
            command = self.analysis(1, "all", *options)["next_step"]["command"]
            self.follow(command.replace("KEY_FILE", "n2.key"))
            out = "all.n2.rescued"
            self.assertTrue((self.folder / out / groups).is_dir())
            self.assertEqual(self.analysis(0, out, "--key-file", "n2.key")["answer"], "safe")

    def test_missing_keys_and_configurations_are_asked_for(self):
        self.assertIn("that of this node is missing",
                      self.text(UNKNOWN, "inspect", "all", *self.keys[:4], "--exit-code"))
        self.json(UNKNOWN, "audit", "all", *self.keys[:4])
        self.assertIn("one --config for each node",
                      self.text(UNKNOWN, "inspect", "all", *self.keys, *self.configs[:2],
                                "--exit-code"))
        for verb in ("inspect", "audit"):
            self.assertIn("2 configurations for 3 nodes",
                          self.text(USAGE, verb, "all", *self.configs[:4]))
        self.text(USAGE, "audit", "all/n1", *self.keys)


class StanNodesTest(KeyCase):
    def test_each_node_is_judged_by_its_own_key(self):
        shutil.copytree(FIXTURES / "cluster/three-nodes-own-keys", self.folder / "all",
                        ignore=shutil.ignore_patterns("expect.json"))
        own = {"c": "third", "a": "first", "b": "second"}
        keys = [word for key in own.values() for word in ("--key", key)]
        configs = [word for node in own for word in ("--config", f"{node}.conf")]

        def configure(node, key):
            self.write(f"{node}.conf", f"""streaming {{ id: gold, store: file, dir: all/{node}/store
                encryption_key: {key}, nats_server_url: "nats://127.0.0.1:4222"
                cluster {{ node_id: {node}, log_path: all/{node}/raft }} }}""")

        for node, key in own.items():
            configure(node, key)
        for options in (keys, configs):
            self.assertEqual(self.text(0, "inspect", "all", *options, "--check").count(" SAFE."), 3)
            self.json(PASS, "audit", "all", *options, "--complete")
        self.run_here(0, "rescue", "all", *configs, "--out", "rescued")
        self.json(PASS, "audit", "rescued/a", "--key", "first", "--one-node")
        configure("a", "second")
        configure("b", "first")
        self.assertIn("NOT SAFE", self.text(1, "inspect", "all", *configs, "--exit-code"))
        self.assertEqual(self.failures("all", *configs), {"key-of-other-node"})


if __name__ == "__main__":
    unittest.main()
