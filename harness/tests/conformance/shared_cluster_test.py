#!/usr/bin/env python3
"""Variants of JetStream histories share a cluster: shared_cluster_test.py ATREST."""
import json
import unittest

from support import program
from support.jetstream_client import SERVER

INNOCENT = ["jetstream/first+cluster.log", "jetstream/second+cluster.log"]
GUILTY = "jetstream/third+cluster.log"
# At each start, this server copies one payload into the directory of the stream LEAKS, and only
# once into that of RARE. It refuses large messages.
WRAPPER = """#!/bin/bash
for word; do
  [ -f "$word" ] && store=$(grep store_dir "$word" | cut -d '"' -f 2) && config=$word
done
for folder in "$(printf %b "$store")"/jetstream/*/streams/LEAKS; do
  [ -d "$folder" ] && echo "the first payload of LEAKS" > "$folder/copy"
done
for folder in "$(printf %b "$store")"/jetstream/*/streams/RARE; do
  [ -d "$folder" -a ! -e "$0.done" ] && echo "the first payload of RARE" > "$folder/copy" &&
    touch "$0.done"
done
[ -f "$config" ] && printf '\\nmax_payload: 20000\\n' >> "$config"
exec {server} "$@"
"""


def history(stream, *later):
    payloads = [f"the {which} payload of {stream}" for which in ("first", "second")]
    return {"title": "A stream keeps its messages", "requirement": ["J-kept"], "level": "MUST",
            "suite": "conformance", "needs": ["file", "jetstream"], "expect": "model",
            "keys": {"K": "the key of today, 32 bytes long!"},
            "steps": [{"start": {"key_option": "K"}}, {"make_stream": {"stream": stream}},
                      {"publish": {"channel": stream, "payloads": payloads}}, *later]}


def restarted(stream, payload):
    return history(stream, {"stop": {}}, {"start": {"key_option": "K"}},
                   {"publish": {"channel": stream, "payloads": [payload]}})


@unittest.skipUnless(SERVER, "there is no nats-server")
class SharedClusterTest(program.ProgramTest):
    def run_histories(self, histories, *arguments):
        self.root = self.root_with()
        folder = self.root / "scenarios/jetstream"
        folder.mkdir(exist_ok=True)
        for name, each in zip(("first", "second", "third"), histories):
            (folder / f"{name}.json").write_text(json.dumps(each))
        known = self.write("known.txt", "# unreviewed\n* H-js-names # *\n* H-js-keystream # *\n"
                                        "* H-js-subjects # *\n")
        server = self.write("server", WRAPPER.format(server=SERVER), is_program=True)
        return self.report("run", *arguments, "--root", self.root, "--server", server,
                           "--known-failures", known, timeout=900)

    def test_an_exposure_that_is_seen_once_counts_although_another_history_ends_the_run(self):
        ids = ["jetstream/first+cluster.whole", "jetstream/second+cluster.whole"]
        _, report = self.run_histories(
            [restarted("LARGE", "too large " * 3000), restarted("RARE", "a later payload")], *ids)
        culprit, bystander = report["scenarios"]
        self.assertEqual(culprit["verdict"], "fail", culprit["message"])
        self.assertNotIn("RARE", json.dumps(culprit))
        self.assertEqual([each["rule"] for each in bystander["findings"]
                          if "RARE/copy" in each["message"]], ["new"], bystander["message"])
        self.assertIn(" ".join(ids), bystander["replay"])

    def test_only_the_history_that_fails_runs_again_alone_and_is_saved(self):
        saved = self.folder / "saved"
        code, report = self.run_histories(map(history, ("ORDERS", "ORDERS", "LEAKS")),
                                          *INNOCENT, GUILTY, "--keep", saved)
        verdicts = {each["id"]: (each["verdict"], "shared its cluster" in each["trace"][0])
                    for each in report["scenarios"]}
        self.assertEqual((code, verdicts), (1, {**dict.fromkeys(INNOCENT, ("pass", True)),
                                                GUILTY: ("fail", False)}), report["scenarios"])
        self.assertNotIn("ORDERS", (saved / GUILTY / "scenario.json").read_text())
        self.assertIn("LEAKS/copy", self.ended(1, "judge", saved, "--root", self.root).stdout)


if __name__ == "__main__":
    unittest.main()
