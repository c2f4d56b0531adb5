#!/usr/bin/env python3
"""Configurations with values that atrest cannot get: unset_variables_test.py PATH-TO-ATREST."""
import json
import unittest

from support import program
from support.jetstream_client import SERVER as NATS_SERVER, golden_stores

STORES = program.ROOT / "fixtures/jetstream/2.9.10"
KEY = "golden-key-1"
JETSTREAM = f"jetstream {{ key: {KEY}, cipher: aes }}\n"
UNSET = "ATREST_TEST_UNSET"


class UnsetVariablesTest(program.ProgramTest):
    def inspected(self, code, text, *options, store="aes/store", **environment):
        if "store_dir" not in text:
            options += ("-sd", STORES / store)
        done = self.ended(code, "inspect", STORES / store, "--key", KEY, "--check", "--json",
                          "--server-version", "2.9.10", "--", "-c", self.write("nats.conf", text),
                          *options, **environment)
        return json.loads(done.stdout)["analysis"]

    def rehearsed(self, code, text):
        if not NATS_SERVER:
            self.skipTest("there is no nats-server")
        done = self.ended(code, "rehearse", golden_stores() / "aes/store", "--json",
                          "--server", NATS_SERVER, "--config", self.write("nats.conf", text),
                          "--", "-sd", golden_stores() / "aes/store")
        return json.loads(done.stdout)

    def assert_is_requested(self, report):
        self.assertEqual("unknown", report["answer"])
        doubts = [it for it in report["findings"] if it["effect"] != "harmless"]
        self.assertIn("unset-variable", [it["id"] for it in doubts])
        self.assertIn(f"Set {UNSET} ", " ".join(it["advice"] or "" for it in doubts))

    def test_a_variable_that_matters_is_requested(self):
        self.write("included.conf", f"key: ${UNSET}")
        for text in (f"jetstream {{ key: ${UNSET}, cipher: aes }}",
                     f"K: ${UNSET}\njetstream {{ key: $K }}",
                     "jetstream { include included.conf }",
                     f"jetstream: ${UNSET}",
                     f"jetstream {{ key: {KEY}, cipher: ${UNSET} }}",
                     f"jetstream {{ key: {KEY}, max_file_store: ${UNSET} }}",
                     JETSTREAM + f"store_dir: ${UNSET}",
                     JETSTREAM + f"accounts: ${UNSET}",
                     JETSTREAM + f"system_account: ${UNSET}",
                     JETSTREAM + f"cluster {{ listen: ${UNSET} }}",
                     JETSTREAM + f"operator: ${UNSET}\nresolver: MEMORY"):
            with self.subTest(text):
                self.assert_is_requested(self.inspected(2, text))

    def test_the_request_for_the_variable_is_the_next_step(self):
        config = self.write("nats.conf", f"jetstream {{ key: ${UNSET} }}")
        done = self.ended(2, "inspect", STORES / "aes/store", "--check", "--", "-c", config)
        self.assertRegex(done.stdout, f"Next +Set {UNSET} ")

    def test_a_variable_that_does_not_matter_is_only_named(self):
        for text in (f"server_name: ${UNSET}", f"port: ${UNSET}",
                     f"authorization {{ user: a, password: ${UNSET} }}"):
            with self.subTest(text):
                findings = self.inspected(0, JETSTREAM + text)["findings"]
                self.assertIn(UNSET, " ".join(it["cause"] for it in findings))
        self.inspected(0, JETSTREAM + f"store_dir: ${UNSET}", "-sd", STORES / "aes/store")

    def test_the_name_of_a_node_matters(self):
        text = JETSTREAM + f"server_name: ${UNSET}\ncluster {{ name: GOLD, port: 6222 }}"
        self.assert_is_requested(self.inspected(2, text, store="cluster-aes/store/n1"))
        self.inspected(0, text, store="cluster-aes/store/n1", **{UNSET: "n1"})

    def test_other_faults_are_still_found(self):
        self.assertEqual("not_safe", self.inspected(
            1, f"jetstream {{ key: wrong }}\nserver_name: ${UNSET}")["answer"])
        self.inspected(1, f"jetstream {{ key: ${UNSET}, cipher: rot13 }}")
        self.inspected(1, JETSTREAM + "authorization { default_permissions { publish: $JS.API.> }}")

    def test_a_rehearsal_requests_what_it_needs(self):
        self.assert_is_requested(self.rehearsed(2, f"jetstream {{ key: ${UNSET} }}"))
        # The server's own check of the file needs a number here.
        self.assert_is_requested(self.rehearsed(2, JETSTREAM + f"port: ${UNSET}"))
        self.assertEqual(13, self.rehearsed(0, JETSTREAM + f"server_name: ${UNSET}")["messages"])

    def test_a_key_from_a_tpm_is_unknown(self):
        def answer(code, settings):
            config = self.write("nats.conf", f"jetstream {{ tpm {{ keys_file: k }}\n{settings} }}")
            done = self.ended(code, "inspect", STORES / "aes/store", "--key", KEY, "--json",
                              "--server-version", "2.12", "--", "-c", config)
            return json.loads(done.stdout)["analysis"]["answer"]
        self.assertEqual("unknown", answer(2, ""))
        self.assertEqual("not_safe", answer(1, f"key: {KEY}"))

    def test_nats_streaming_requests_a_variable_too(self):
        config = self.write("stan.conf", f"streaming {{ encrypt: true, encryption_key: ${UNSET} }}")
        store = program.ROOT / "fixtures/stores/subscriptions/store"
        for verb in (("inspect", "--check"), ("rehearse", "--server", "true")):
            self.assertIn(f"{UNSET}, which is not set here",
                          self.ended(64, *verb, store, "--", "-sc", config).stderr)


if __name__ == "__main__":
    unittest.main()
