#!/usr/bin/env python3
"""Nodes of a cluster as processes: cluster_test.py PATH-TO-ATREST-SERVER.

Among themselves, over one NATS server and over embedded ones joined by routes, and with a member
that is no server of ours (raft_peer.py), which follows or leads; and what real nodes were asked and
answered (fixtures/raft-transport), asked again. The NATS server between them is another
atrest-server. Specification: raft-transport.md.
"""
import base64
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

import raft_peer
from support import launcher, raw_stan
from support.waiting import wait_until

SERVER = os.path.abspath(sys.argv.pop(1)) if len(sys.argv) > 1 else ""
RECORDINGS = pathlib.Path("fixtures/raft-transport").resolve()
WAIT_S = 120
raw_stan.WAIT_S = 60
LEADS = "finished leader promotion actions"
FAST = """streaming { cluster { raft_heartbeat_timeout: "500ms", raft_election_timeout: "500ms",
  raft_lease_timeout: "400ms", raft_commit_timeout: "10ms" } }"""
# A node that never campaigns.
PATIENT = """streaming { cluster { raft_heartbeat_timeout: "1h", raft_election_timeout: "1h" } }"""


def wait_for(what, condition):
    return wait_until(condition, f"{what} did not come", WAIT_S)


def launch(folder, name, arguments):
    return launcher.Process(folder / f"{name}.log", SERVER, *arguments, patience_s=WAIT_S,
                            cwd=folder)


class ClusterTest(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.folder)
        self.nodes = {}
        self.addCleanup(self.end_all)
        self.broker = launch(self.folder, "broker", ["-a", "127.0.0.1", "-p", "-1", "-cid", "no"])
        self.addCleanup(self.broker.kill)
        self.port = self.broker.serving(launcher.STAN_READY).port

    def end_all(self):
        for node in self.nodes.values():
            node.kill()

    def start(self, name, peers="a,b,c", config=FAST, extra=()):
        path = self.folder / f"{name}.conf"
        path.write_text(config)
        arguments = ["-ns", f"nats://127.0.0.1:{self.port}", "-cid", "tc", "-clustered",
                     "-cluster_node_id", name, "-st", "FILE", "-dir", f"store-{name}",
                     "-cluster_log_path", f"raft-{name}", "-sc", path, *extra]
        if peers:
            arguments += ["-cluster_peers", peers]
        node = self.nodes[name] = launch(self.folder, name, arguments)
        return node.wait_for("Message store is RAFT_FILE")

    def leader(self):
        """The only one that leads."""
        def leaders():
            names = [name for name, node in self.nodes.items() if node.process.poll() is None
                     and node.log_text().rfind(LEADS)
                     > node.log_text().rfind("server lost leadership")]
            return names if len(names) == 1 else None
        return wait_for("a leader", leaders)[0]

    def stored(self, name):
        messages = self.folder / f"store-{name}" / "foo" / "msgs.1.dat"
        return messages.read_bytes() if messages.exists() else b""

    def peer(self, name):
        peer = raft_peer.Peer(self.port, "tc", name)
        self.addCleanup(peer.close)
        return peer

    def publish(self, client, payload):
        """Until it is acknowledged."""
        message = raw_stan.encode({1: client.name, 2: payload, 3: "foo", 5: payload,
                                   6: f"conn-{client.name}"})
        wait_for("an ack", lambda: raw_stan.decode(
            client.nats.request("_STAN.pub.tc.foo", message)) == {1: payload})

    # Nodes of ours

    def test_a_leader_that_is_killed_is_replaced_and_nothing_is_lost(self):
        for name in "abc":
            self.start(name)
        first = self.leader()
        client = raw_stan.Stan(self.port, "me", "tc")
        for number in range(20):
            self.publish(client, b"before-%d." % number)
        self.nodes[first].kill()
        for number in range(20):
            self.publish(client, b"after-%d." % number)
        second = self.leader()
        self.assertNotEqual(first, second)
        self.start(first)
        wait_for("what was missed", lambda: b"after-19." in self.stored(first))
        self.assertEqual(self.leader(), second)
        inbox, ack = client.subscribe("foo")
        for number in range(40):
            message = client.receive(inbox)
            expected = b"before-%d." % number if number < 20 else b"after-%d." % (number - 20)
            self.assertEqual((message[1], message[4]), (number + 1, expected))
            client.ack(ack, "foo", message[1])
        client.close()

    def test_a_node_that_was_emptied_asks_to_join(self):
        self.start("a", peers="", extra=["-cluster_bootstrap"])
        self.assertEqual(self.leader(), "a")
        client = raw_stan.Stan(self.port, "me", "tc")
        self.publish(client, b"only one.")
        for name in "bc":
            self.start(name, peers="")
            wait_for("the message", lambda name=name: b"only one." in self.stored(name))
        self.nodes["b"].kill()
        shutil.rmtree(self.folder / "store-b")
        shutil.rmtree(self.folder / "raft-b")
        self.start("b", peers="")
        wait_for("the message", lambda: b"only one." in self.stored("b"))
        client.close()

    def test_what_is_refused(self):
        for config, extra, why in [
                ('streaming { cluster { raft_lease_timeout: "3s" } }', [],
                 "LeaderLeaseTimeout (3s) cannot be larger than heartbeat timeout (2s)"),
                ('streaming { cluster { raft_election_timeout: "1s" } }', [],
                 "ElectionTimeout (1s) must be equal or greater than Heartbeat Timeout (2s)"),
                (FAST, ["-cluster_log_snapshots", "0"], "must retain at least one snapshot")]:
            path = self.folder / "bad.conf"
            path.write_text(config)
            node = launch(self.folder, "bad", [
                "-ns", f"nats://127.0.0.1:{self.port}", "-clustered", "-cluster_bootstrap",
                "-st", "FILE", "-dir", "bad", "-cluster_log_path", "bad-log", "-sc", path, *extra])
            self.assertEqual(node.process.wait(WAIT_S), 1)
            self.assertIn(f"[FTL] STREAM: Failed to start: {why}", node.log_text())
        done = subprocess.run([SERVER, "-clustered"], capture_output=True, text=True, check=False,
                              timeout=WAIT_S)
        self.assertEqual((done.returncode, done.stdout), (
            1, "stan: clustering mode not supported with MEMORY store type\n"))

    def test_embedded_servers_are_joined_by_routes(self):
        def start(name, *routes):
            node = self.nodes[name] = launch(self.folder, name, [
                "-a", "127.0.0.1", "-p", "-1", "-cluster", "nats://us:pw@127.0.0.1:-1",
                "-cluster_name", "rc", *routes, "-cid", "tc", "-clustered", "-cluster_node_id",
                name, "-cluster_peers", "a,b,c", "-st", "FILE", "-dir", f"store-{name}",
                "-cluster_log_path", f"raft-{name}"])
            found = wait_for("its ports", lambda: re.search(
                r"client connections on 127.0.0.1:(\d+)(?s:.*)route connections on 127.0.0.1:(\d+)",
                node.log_text()))
            return int(found[1]), found[2]
        port, routes = start("a")
        to_a = ["-routes", f"nats://us:pw@127.0.0.1:{routes}"]
        ports = {"a": port, "b": start("b", *to_a)[0], "c": start("c", *to_a)[0]}
        # B and C learn of each other from A, password or not, and go on without it.
        leader = self.leader()
        follower = next(name for name in "bc" if name != leader)
        client = raw_stan.Stan(ports[follower], "me", "tc")
        self.publish(client, b"with three.")
        wait_for("the message everywhere",
                 lambda: all(b"with three." in self.stored(name) for name in "abc"))
        self.nodes["a"].kill()
        self.publish(client, b"with two.")
        client.close()

    # With a member that is none of ours

    def test_leads_another_implementation(self):
        node = self.start("a", peers="a,b", extra=["-encrypt", "-encryption_key", "k"])
        peer = self.peer("b")
        self.assertEqual(self.leader(), "a")
        client = raw_stan.Stan(self.port, "me", "tc")
        self.publish(client, b"a payload")
        client.close()
        data = [entry["Data"] or b"" for entry in peer.log]
        self.assertTrue(any(b"a payload" in one for one in data))
        self.assertEqual([entry["Type"] for entry in peer.log[:3]],
                         [raft_peer.CONFIGURATION, raft_peer.NOOP, raft_peer.BARRIER])
        self.assertEqual([entry["Index"] for entry in peer.log],
                         list(range(1, len(peer.log) + 1)))
        log = (self.folder / "raft-a" / "tc" / "raft.log").read_bytes()
        self.assertNotIn(b"a payload", log)
        peer.close()  # the majority is gone
        node.wait_for("server lost leadership")

    def test_follows_another_implementation(self):
        self.start("b", peers="a,b", config=PATIENT)
        peer = self.peer("a")
        stream = peer.dial("b")
        self.assertTrue(stream.ask(raft_peer.VOTE, peer.vote_request(2, 1, 1))["Granted"])

        def publish(sequence, payload):
            message = raw_stan.encode({1: sequence, 2: "foo", 4: payload, 5: 1})
            return 2, 0, raw_stan.encode({2: raw_stan.encode({1: message}), 10: 3})
        entries = [(2, raft_peer.NOOP, None), (2, raft_peer.BARRIER, None),
                   publish(1, b"first"), publish(2, b"never committed")]
        answer = stream.ask(raft_peer.APPEND, peer.append_request(2, (1, 1), 0, entries))
        self.assertEqual((answer["Success"], answer["LastLog"]), (True, 1))
        # Another leader replaces the last entry.
        self.assertTrue(peer.dial("b").ask(
            raft_peer.VOTE, peer.vote_request(3, 5, 2, transfer=True))["Granted"])
        answer = stream.ask(raft_peer.APPEND, peer.append_request(
            3, (4, 2), 5, [(3, *publish(2, b"second")[1:])]))
        self.assertEqual((answer["Success"], answer["LastLog"]), (True, 5))
        wait_for("both messages",
                 lambda: b"first" in self.stored("b") and b"second" in self.stored("b"))
        self.assertNotIn(b"never committed", self.stored("b"))
        # Whoever leads it learns at once that it was killed, when it is back.
        self.nodes["b"].kill()
        self.start("b", peers="a,b", config=PATIENT)
        self.assertEqual(stream.heard.get(timeout=WAIT_S), b"")

    def recorded(self, name):
        """(subject, reply, payload, meaning) of each message."""
        lines = (RECORDINGS / f"{name}.jsonl").read_text().splitlines()
        messages = map(json.loads, lines)
        return [(one["subject"], one["reply"], base64.b64decode(one["data"]), one["meaning"])
                for one in messages if one["subject"]]

    def test_recorded_requests_get_the_recorded_answers(self):
        recording = self.recorded("01-election-three-nodes")
        for name in "ac":
            self.start(name, config=PATIENT)
            stream = self.peer("b").dial(name)
            asked = [data for _, _, data, meaning in recording
                     if meaning.startswith(f"b->{name} ")]
            answered = [data for _, _, data, meaning in recording
                        if meaning.startswith(f"{name}->b ")]
            self.assertGreater(len(asked), 10)
            for request, answer in zip(asked, answered):
                stream.send(request)
                self.assertEqual(stream.raw_answer().hex(), answer.hex())

    def test_a_recorded_snapshot_is_installed(self):
        recording = self.recorded("05-follower-wiped-caught-up-by-snapshot")
        self.start("a", config=PATIENT)
        leader = self.peer("c")
        messages = [data for _, _, data, meaning in recording if "restored message" in meaning]

        def fetch(heard):
            self.assertEqual(heard[2], (1).to_bytes(8, "little") + (55).to_bytes(8, "little"))
            for message in messages:
                leader.bus.publish(heard[1], message, "sfa")
        leader.bus.hear("_STAN.snap.tc.foo", fetch)
        stream = leader.dial("a")
        answers = iter([data for _, _, data, meaning in recording
                        if meaning.startswith("a->c ") and "LastLog=67" not in meaning])
        begin = next(i for i, one in enumerate(recording) if "prev 67/t2 commit 68" in one[3])
        for _, _, data, meaning in recording[begin:]:
            if not meaning.startswith("c->a ") or "Heartbeat" in meaning:
                continue
            stream.send(data)
            if "InstallSnapshot" in meaning:
                continue  # the snapshot follows
            self.assertEqual(stream.raw_answer().hex(), next(answers).hex(), meaning)
            if "prev 59/t2" in meaning:
                break
        stored = self.stored("a")
        for message in messages:
            self.assertIn(raw_stan.decode(message)[4], stored)


if __name__ == "__main__":
    unittest.main()
