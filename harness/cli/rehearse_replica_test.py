#!/usr/bin/env python3
"""`rehearse` reports a replica that stays offline: rehearse_replica_test.py PATH-TO-ATREST.

This is apart from rehearse_test.py because it spends most of its time waiting for that replica.
"""
import json
import shlex
import unittest

import program
from jetstream_client import SERVER as NATS_SERVER, golden_stores


@unittest.skipUnless(NATS_SERVER, "there is no nats-server")
class OfflineReplicaTest(program.ProgramTest):
    def test_a_node_that_cannot_open_the_log_of_a_stream(self):
        # The copy is damaged only after its analysis, so nothing but the wait can notice this.
        server = self.write("server", f"""#!/bin/sh
for log in "$TMPDIR"/*/store3/jetstream/*/_js_/S-R3F-*/msgs \\
           "$TMPDIR"/*/*/store3/jetstream/*/_js_/S-R3F-*/msgs; do
  if [ -d "$log" ]; then rm -r "$log" && : > "$log"; fi
done
exec {shlex.quote(NATS_SERVER)} "$@"
""", True)
        config = self.write("nats.conf", "jetstream { key: golden-key-1, cipher: aes }\n"
                            "cluster { name: GOLD }")
        nodes = sorted((golden_stores() / "cluster-aes/store").iterdir())
        report = json.loads(self.ended(1, "rehearse", *nodes, "--server", server, "--config",
                                       config, "--json", TMPDIR=str(self.folder)).stdout)
        self.assertEqual("unknown", report["answer"])
        doubts = [it for it in report["findings"] if it["effect"] != "harmless"]
        self.assertEqual({"replica-not-current"}, {it["id"] for it in doubts})
        self.assertIn("The replica on n3 ", doubts[0]["cause"])


if __name__ == "__main__":
    unittest.main()
