#!/usr/bin/env python3
"""Partitions as processes: partition_test.py PATH-TO-ATREST-SERVER.

The tests also pass with NATS Streaming 0.25.6. ATREST_OTHER_PARTITION names another program for
the second partition, so that the two can be tested side by side. Specification: secured.md 1.
"""
import os
import shutil
import unittest
from unittest import mock

import server_test
from support import launcher, raw_stan

OTHER = os.environ.get("ATREST_OTHER_PARTITION", server_test.SERVER)
CHECK = "_STAN.part.test-cluster"
READY = "Streaming Server is ready"


def channel_list(*names):
    return b"".join(len(name).to_bytes(2, "little") + name.encode() for name in names)


def free_url():
    return f"nats://127.0.0.1:{launcher.free_port()}"


class PartitionTest(server_test.Case):
    def options(self, channels, nats=""):
        path = self.folder / f"{len(os.listdir(self.folder))}.conf"
        entries = ", ".join(f'"{name}": {{}}' for name in channels)
        path.write_text(f"{nats}\nstreaming {{ partitioning: true\n"
                        f"store_limits {{ channels {{ {entries} }} }} }}\n")
        return ["-a", "127.0.0.1", "-p", "-1", "-c", path]

    def partition(self, channels, *arguments, nats="", ready=READY):
        return self.enterContext(server_test.Server(
            self.folder, *self.options(channels, nats), *arguments, ready=ready))

    def other(self, channels, *arguments):
        with mock.patch.object(server_test, "SERVER", OTHER):
            return self.partition(channels, *arguments)

    def refusal(self, channels, *arguments):
        with mock.patch.object(server_test, "SERVER", OTHER):
            ended = server_test.run(*self.options(channels), *arguments, cwd=self.folder)
        self.assertEqual(ended.returncode, 1)
        return ended.stdout + ended.stderr

    def connect(self, server):
        client = raw_stan.Stan(server.port, "app")
        self.addCleanup(client.close)
        return client

    def assert_served(self, client, *channels):
        for channel in channels:
            self.assertEqual(client.publish(channel, channel.encode()), "")
            self.assertEqual(client.receive(client.subscribe(channel)[0])[4], channel.encode())

    def test_invalid_options_are_refused(self):
        self.assertIn("Failed to start: stan: no configured channel", self.refusal([]))
        self.assertEqual(self.refusal(["a"], "-clustered"),
                         "stan: channels partitioning in clustering mode is not supported\n")

    def test_partitions_share_a_nats_server_and_a_long_list_is_split(self):
        first = self.partition(["a", "z.>"], nats="max_payload: 300")
        external = ["-ns", f"nats://127.0.0.1:{first.port}"]
        many = [f"channel.number.{number}" for number in range(60)]
        self.assertIn('Failed to start: channel "z.x" causes conflict with channels on server "',
                      self.refusal(many + ["z.x"], *external))
        self.assertIn("payload too small", self.refusal(["b" * 300], *external))
        self.other(many, *external)
        self.assert_served(self.connect(first), "a", "z.y.z", many[-1])

    def test_answers_to_lists_of_channels(self):
        server = self.partition(["a", "q.*.a", "z.>"])
        nats = self.connect(server).nats
        for broken in (b"\x01", b"\x09\x00a"):
            nats.publish(CHECK, raw_stan.encode({1: 4, 2: "other", 3: broken}), "nobody")
        for names, conflict in ((["b", "z.1"], b"z.1"), (["*"], b"a"), (["z.*"], b"z.*"),
                                (["q.b.*", "z"], None), ([], None)):
            answer = raw_stan.decode(
                nats.request(CHECK, raw_stan.encode({1: 4, 2: "other", 3: channel_list(*names)})))
            self.assertEqual((answer[1], answer.get(3)), (4, conflict))
        server.wait_for("partitioning request: unable to decode size, pos=0 len=1")
        server.wait_for("partitioning request: unable to decode channel, pos=2 len=9")

    def test_requests_for_foreign_channels_are_ignored(self):
        client = self.connect(self.partition(["a"]))
        replies = client.nats.subscribe("reply.*")
        for field, rest in ((2, {4: "inbox", 5: 1, 6: 30}), (3, {3: "none"}), (6, {3: "none"})):
            for channel in ("foreign", "a"):
                request = raw_stan.encode({1: "app", 2: channel, **rest})
                client.nats.publish(client.subjects[field], request, f"reply.{channel}")
            self.assertEqual(client.nats.next(replies)[0], "reply.a")

    def test_a_request_waits_for_its_client_to_connect(self):
        client = self.connect(self.partition(["a"]))
        acks = client.nats.subscribe("acks")
        early = raw_stan.encode({1: "late", 2: "guid", 3: "a"})
        client.nats.publish(client.subjects[1] + ".a", early, "acks")
        client.nats.publish("_STAN.discover.test-cluster", raw_stan.encode({1: "late", 2: "hb"}))
        self.assertEqual(raw_stan.decode(client.nats.next(acks)[2]), {1: b"guid"})
        client.name = "never"
        self.assertEqual(client.publish("a", b"x"), "stan: invalid publish request")
        self.assertRaisesRegex(ValueError, "invalid subscription request", client.subscribe, "a")

    def test_partitions_over_routes(self):
        url = free_url()
        first = self.partition(["a"], "-cluster_name", "c", "-cluster", url)
        self.other(["b"], "-cluster_name", "c", "-cluster", free_url(), "-routes", url)
        self.assert_served(self.connect(first), "a", "b")
        self.assertIn('channel "a" causes conflict', self.refusal(
            ["a"], "-cluster_name", "c", "-cluster", free_url(), "-routes", url))

    def nats_server(self, *arguments):
        with mock.patch.object(server_test, "SERVER", "nats-server"):
            return self.enterContext(server_test.Server(
                self.folder, "-p", "-1", "-cluster_name", "c", *arguments, ready="for route conn"))

    @unittest.skipUnless(shutil.which("nats-server"), "nats-server is not installed")
    def test_the_check_is_repeated_when_a_nats_server_joins(self):
        for is_external in (False, True):
            url = free_url()
            if is_external:
                host = self.nats_server("-cluster", url)
                host.serving()
                server = self.partition(["a"], "-ns", f"nats://127.0.0.1:{host.port}")
            else:
                host = server = self.partition(["a"], "-cluster_name", "c", "-cluster", url)
            nats = self.connect(host).nats
            requests = nats.subscribe(CHECK)
            nats.flush()
            self.nats_server("-cluster", free_url(), "-routes", url)
            _, reply, request = nats.next(requests)
            self.assertEqual(raw_stan.decode(request)[3], channel_list("a"))
            nats.publish(reply, raw_stan.encode({1: 4, 2: "other", 3: "a"}))
            self.assertEqual(server.process.wait(server_test.WAIT_S), 1)
            self.assertIn('[FTL] STREAM: Partitioning error: channel "a" causes conflict with '
                          'channels on server "other"', server.log())

    def test_a_standby_takes_over_its_partition(self):
        first = self.partition(["a"])
        group = ["-ns", f"nats://127.0.0.1:{first.port}", "-ft_group", "g", "-st", "file",
                 "-dir", "store"]
        active = self.other(["b"], *group)
        standby = self.partition(["b"], *group, ready="Starting in standby mode")
        client = self.connect(first)
        self.assert_served(client, "b")
        active.end()
        standby.wait_for(READY)
        self.assertEqual(client.receive(client.subscribe("b")[0])[4], b"b")


if __name__ == "__main__":
    unittest.main()
