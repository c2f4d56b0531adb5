#!/usr/bin/env python3
"""Variants of JetStream histories share a cluster: shared_cluster_test.py ATREST."""
import json
import unittest

from support import program
from support.jetstream_client import SERVER

INNOCENT = ["jetstream/first+cluster.log", "jetstream/second+cluster.log"]
GUILTY = "jetstream/third+cluster.log"
# At each start, this server copies one payload into the directory of the stream LEAKS.
WRAPPER = """#!/bin/bash
for word; do
  [ -f "$word" ] && store=$(grep store_dir "$word" | cut -d '"' -f 2)
done
for folder in "$(printf %b "$store")"/jetstream/*/streams/LEAKS; do
  [ -d "$folder" ] && echo "the first payload of LEAKS" > "$folder/copy"
done
exec {server} "$@"
"""


def history(stream):
    payloads = [f"the {which} payload of {stream}" for which in ("first", "second")]
    return {"title": "A stream keeps its messages", "requirement": ["J-kept"], "level": "MUST",
            "suite": "conformance", "needs": ["file", "jetstream"], "expect": "model",
            "keys": {"K": "the key of today, 32 bytes long!"},
            "steps": [{"start": {"key_option": "K"}}, {"make_stream": {"stream": stream}},
                      {"publish": {"channel": stream, "payloads": payloads}}]}


@unittest.skipUnless(SERVER, "there is no nats-server")
class SharedClusterTest(program.ProgramTest):
    def test_only_the_history_that_fails_runs_again_alone_and_is_saved(self):
        root = self.root_with()
        (root / "scenarios/jetstream").mkdir(exist_ok=True)
        for name, stream in (("first", "ORDERS"), ("second", "ORDERS"), ("third", "LEAKS")):
            (root / f"scenarios/jetstream/{name}.json").write_text(json.dumps(history(stream)))
        known = self.write("known.txt", "# unreviewed\n* H-js-names # *\n* H-js-keystream # *\n"
                                        "* H-js-subjects # *\n")
        server = self.write("server", WRAPPER.format(server=SERVER), is_program=True)
        saved = self.folder / "saved"
        code, report = self.report("run", *INNOCENT, GUILTY, "--root", root, "--server", server,
                                   "--known-failures", known, "--keep", saved, timeout=900)
        verdicts = {each["id"]: (each["verdict"], "shared its cluster" in each["trace"][0])
                    for each in report["scenarios"]}
        self.assertEqual((code, verdicts), (1, {**dict.fromkeys(INNOCENT, ("pass", True)),
                                                GUILTY: ("fail", False)}), report["scenarios"])
        self.assertNotIn("ORDERS", (saved / GUILTY / "scenario.json").read_text())
        self.assertIn("LEAKS/copy", self.ended(1, "judge", saved, "--root", root).stdout)


if __name__ == "__main__":
    unittest.main()
