#!/usr/bin/env python3
"""The store tools with secured plans and wiped keys: secured_plans_test.py ATREST SERVER."""
import contextlib
import json
import os
import re
import shlex
import socket
import sys
import unittest

import unrelated_plans
from support import operator_setup, program, secured_plans, stan_cluster

SERVER = os.path.abspath(sys.argv.pop(1))
STORE = program.ROOT / "fixtures/stores/aes/store"
KEY = "correct horse battery staple"


def unsafe_findings(report):
    return {f"{it['id']}:{it['effect']}" for it in report.get("analysis", report)["findings"]
            if it["effect"] != "harmless"}


class PlansTest(program.ProgramTest):
    def setUp(self):
        super().setUp()
        self.pki = secured_plans.pki.Pki(self.folder)
        (self.folder / "etc").mkdir()

    def judged(self, plan, verb, *options):
        """Relative paths start at the working directory, and not beside the configuration."""
        code = 2 if plan.finding.endswith("unpredictable") else 1 if plan.finding else 0
        done = self.ended(code, verb, STORE, "--key", KEY, "--json", *options, "--", *plan.flags,
                          "-c", self.write("etc/stan.conf", plan.text()), cwd=self.folder,
                          NATS_STREAMING_ENCRYPTION_KEY=KEY)
        self.assertEqual(unsafe_findings(json.loads(done.stdout)), {plan.finding} - {""})
        self.assertNotRegex(done.stdout + done.stderr, r"-password-1|\$2a\$|\bSU[A-Z2-7]{56}|eyJ")
        return done.stdout

    def test_plans_with_an_embedded_nats_server(self):
        for plan in secured_plans.embedded_plans(self.pki, operator_setup.Operator()):
            with self.subTest(plan.name):
                self.judged(plan, "inspect")
                if plan.name in ("mutual", "no login", "operator", "partition", "small partition"):
                    self.judged(plan, "rehearse", "--server", SERVER)

    def test_settings_that_the_streaming_part_does_not_use(self):
        for plan in unrelated_plans.all_plans(self.pki, operator_setup.Operator()):
            with self.subTest(plan.name):
                self.judged(plan, "inspect")
                if plan.name in ("MQTT by flags", "TLS 1.3 suite", "other limits { max_subs: 3 }",
                                 "own limits { max_subs: 3 }"):
                    self.judged(plan, "rehearse", "--server", SERVER)

    def test_a_warning_prevents_the_start_unless_the_file_is_given_with_c(self):
        config = self.write("stan.conf", "accounts { A {} }\nping_interval: 30\n"
                            "streaming { encrypt: true }")
        for code, option in ((0, "-c"), (1, "-sc")):
            self.ended(code, "inspect", STORE, "--key", KEY, "--", option, config,
                       NATS_STREAMING_ENCRYPTION_KEY=KEY)

    def test_an_external_nats_server_is_never_contacted(self):
        with socket.create_server(("127.0.0.1", 0)) as listener:
            url = f"nats://127.0.0.1:{listener.getsockname()[1]}"
            for plan in secured_plans.external_plans(self.pki, url):
                with self.subTest(plan.name):
                    self.assertIn("was not contacted", self.judged(plan, "inspect"))
                    if plan.name == "-ns, mutual TLS":
                        self.assertIn("was not contacted",
                                      self.judged(plan, "rehearse", "--server", SERVER))
            listener.setblocking(False)
            self.assertRaises(BlockingIOError, listener.accept)

    def test_certificates_and_nkeys_of_jetstream(self):
        store = program.ROOT / "fixtures/jetstream/2.10.27/plain/store"
        key = secured_plans.pki.Nkey()
        self.pki.write("marked.pem", b"\xef\xbb\xbf" + (self.folder / "ca.pem").read_bytes())
        foreign = self.pki.issue("foreign", self.pki.ca, kind="secp256k1")
        for code, text, *flags in (
                (0, self.pki.tls_block() + secured_plans.users(f"nkey: {key.public}")),
                (0, self.pki.tls_block("cert_file: absent")),
                (1, self.pki.tls_block("key_file: client.key")),
                (1, self.pki.tls_block("ca_file: marked.pem")),
                (1, self.pki.tls_block(server=foreign)),
                (1, secured_plans.users(f"nkey: {key.seed}")),
                (0, "", "--tls", "--tlscert", "server.pem", "--tlskey", "server.key"),
                (0, "", "--tls", "--tlscert", "absent", "--tlskey", "server.key")):
            config = self.write("nats.conf", "jetstream {}\n" + text)
            done = self.ended(code, "inspect", store, "--", "-c", config, "-sd", store, *flags,
                              cwd=self.folder)
            self.assertNotIn(key.seed, done.stdout)
            self.assertEqual("cannot be read here" in " ".join(done.stdout.split()),
                             "absent" in text or "absent" in flags)
            self.ended(0, "export", store, "--config", config, cwd=self.folder)


class WipedKeyTest(program.ProgramTest):
    def store_under(self, *keys):
        """Writes one message under each key in turn."""
        self.write("REAL_KEY_FILE", KEY)
        with contextlib.closing(stan_cluster.Cluster(SERVER, self.folder)) as servers:
            for number, key in enumerate(keys):
                servers.start_alone(self.folder / "store", "-encryption_key", key)
                with servers.client(f"app{number}") as client:
                    self.assertEqual(client.publish("orders", b"a confidential order"), "")
                servers.kill()

    def output(self, code, command):
        done = self.ended(code, *shlex.split(command), cwd=self.folder)
        return re.sub(r"\\\n *", "", done.stdout)  # Long commands are wrapped.

    def test_the_advised_command_recovers_a_mixed_store(self):
        self.store_under(KEY, "x" * len(KEY), KEY)
        audit = self.output(1, "audit store --key-file REAL_KEY_FILE")
        self.assertIn(f"--key {'x' * len(KEY)} ", audit)
        report = self.output(1, "inspect store --check --key-file REAL_KEY_FILE")
        self.assertIn("EncryptionKey", report)
        self.output(0, re.findall(r"atrest (reseal .*)", report)[-1])
        self.output(0, "audit DIR --key-file REAL_KEY_FILE")
        self.assertEqual(self.output(0, "export DIR --key-file REAL_KEY_FILE").count("\n"), 3)

    def test_the_key_is_found_without_the_real_one(self):
        self.store_under("x" * 10)
        self.assertIn("--key xxxxxxxxxx ", self.output(1, "inspect store"))
        self.assertIn("wiped-key", self.output(1, "inspect store --check --json --key xxxxxxxxxx"))
        self.assertIn("wiped-key", self.output(2, "audit store --json --key xxxxxxxxxx"))

    def test_another_wrong_key_is_not_called_wiped(self):
        self.store_under(KEY, "xxxxxxxxxy")
        self.assertNotIn("wiped", self.output(1, "inspect store --json --key-file REAL_KEY_FILE"))
        self.output(2, "audit store --key-file REAL_KEY_FILE")


if __name__ == "__main__":
    unittest.main()
