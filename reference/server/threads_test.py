#!/usr/bin/env python3
"""atrest-server runs on one thread: threads_test.py PATH-TO-ATREST-SERVER.

ci/lint/tidy.py bans threads in the sources. This test also notices one that a library starts.
"""
import os
import pathlib
import re
import unittest

from server_test import KEY, Case, Server
from support.waiting import wait_until

# Large enough that the heap grows and the cipher has long runs of work.
PAYLOADS = [b"%016d" % number * 1024 for number in range(200)]
STORE = ("-st", "FILE", "-dir", "store", "-encrypt")
FAST_ELECTION = """streaming { cluster { raft_heartbeat_timeout: "50ms",
  raft_election_timeout: "50ms", raft_lease_timeout: "50ms" } }"""


class ThreadsTest(Case):
    def threads(self, server):
        process = pathlib.Path("/proc", str(server.process.pid))
        if "libtsan" in (process / "maps").read_text():
            self.skipTest("the thread sanitizer has a thread of its own")
        return os.listdir(process / "task")

    def assert_one_thread_under_load(self, server, entry):
        """Publishes and replays through the server ENTRY, and watches the threads of SERVER."""
        only_main = [str(server.process.pid)]
        client = self.client(entry, "a")
        self.assertEqual(set(client.publish_burst("foo", PAYLOADS)), {""})
        self.assertEqual(self.threads(server), only_main)
        sid, inbox = client.subscribe("foo", in_flight=64)
        for sequence, payload in enumerate(PAYLOADS, 1):
            self.assertEqual(client.receive(sid)[4], payload)
            client.ack(inbox, "foo", sequence)
            self.assertEqual(self.threads(server), only_main)

    def test_a_single_server(self):
        server = self.start(*STORE, "-m", "-1", key=KEY)
        self.assert_one_thread_under_load(server, server)

    def test_a_cluster_node(self):
        (self.folder / "node.conf").write_text(FAST_ELECTION)
        node = self.start(*STORE, "-clustered", "-cluster_bootstrap", "-cluster_log_path", "raft",
                          "-sc", "node.conf", key=KEY, ready="finished leader promotion actions")
        self.assert_one_thread_under_load(node, node)

    def test_a_server_that_connects_to_a_host_name(self):
        nats = self.start("-cid", "other")
        server = self.clean_up.enter_context(
            Server(self.folder, "-ns", f"nats://localhost:{nats.port}", *STORE, key=KEY))
        self.assert_one_thread_under_load(server, nats)

    def test_a_server_with_a_route_to_a_host_name(self):
        routed = ("-cluster", "nats://127.0.0.1:-1", "-cluster_name", "routed")
        nats = self.start(*routed, "-cid", "other")
        port = re.search(r"route connections on 127\.0\.0\.1:(\d+)", nats.log_path.read_text())[1]
        server = self.start(*routed, "-routes", f"nats://localhost:{port}", *STORE, key=KEY)
        wait_until(lambda: self.client(nats, "probe").subjects, "the route does not come up")
        self.assert_one_thread_under_load(server, nats)


if __name__ == "__main__":
    unittest.main()
