"""Mirrors and sources that are ahead of their origins: what `inspect` finds and `restore` does."""
import base64
import json
import os
import shutil
import sys
import unittest

from support import linked_streams, program
from support.jetstream_client import SERVER, Client, Server, server_series

sys.path.append(str(program.ROOT / "harness/stores/jetstream"))
from jetstream_seal import highway  # noqa: E402

MIRROR = {"mirror": {"name": "EV"}}
SOURCE = {"sources": [{"name": "EV", "filter_subject": "ev.a"}]}


def set_creation_time(stream, time):
    text = json.dumps({**json.loads((stream / "meta.inf").read_text()), "Created": time}).encode()
    (stream / "meta.inf").write_bytes(text)
    (stream / "meta.sum").write_text(highway(stream.name, text).hex())


@unittest.skipUnless(SERVER, "there is no nats-server")
class OriginsTest(program.ProgramTest):
    def setUp(self):
        super().setUp()
        os.environ["XDG_STATE_HOME"] = str(self.folder / "state")

    def findings(self, code, store):
        report = json.loads(self.ended(code, "inspect", store, "--check", "--json").stdout)
        return [(it["id"], it["messages"]) for it in report["analysis"]["findings"]
                if "origin" in it["id"]]

    def serve(self):
        self.server = Server(self.folder)
        self.addCleanup(self.server.stop)
        self.client = Client(self.server.port)
        self.addCleanup(self.client.close)

    def restore(self, code, *arguments):
        done = self.ended(code, "restore", *arguments, "--decrypt", "--to",
                          f"127.0.0.1:{self.server.port}")
        return " ".join(done.stdout.split())

    def assert_follow(self, *followers):
        self.assertEqual(self.client.ask("STREAM.INFO.EV")["state"]["last_seq"], 30)
        linked_streams.publish(self.client, "ev.a", range(5))
        for name in followers:
            linked_streams.wait_for(self.client, name, 35)

    def test_a_store_and_its_backup_are_reported_and_repaired(self):
        healthy, ahead = linked_streams.on_one_server(
            self.folder, M=MIRROR, S=SOURCE, CHAINED={"mirror": {"name": "M"}},
            WAITING={"mirror": {"name": "EV", "opt_start_seq": 100, "filter_subject": "ev.b"}})
        self.assertEqual(self.findings(0, healthy), [])
        backup = self.folder / "backup"
        self.ended(0, "backup", ahead, "--out", backup)
        for source in (ahead, backup):
            self.assertEqual(self.findings(1, source), [("copy-ahead-of-origin", 20)] * 3)
        self.serve()
        self.assertIn("EV: its last sequence was raised from 10 to 30", self.restore(0, backup))
        self.assertNotIn("raised", self.restore(0, backup))
        self.assert_follow("M", "S", "CHAINED")

    def test_streams_that_are_restored_one_at_a_time(self):
        _, ahead = linked_streams.on_one_server(self.folder, M=MIRROR, S=SOURCE)
        early = self.folder / "early"
        self.serve()
        self.assertIn("raised from 10 to 30", self.restore(0, ahead, "--stream", "EV"))
        for name in ("M", "S"):
            self.client.ask("STREAM.DELETE.EV")
            self.assertNotIn("raised", self.restore(0, early))
            self.assertIn("on the server that stream ends at 10",
                          self.restore(1, ahead, "--stream", name))
            self.client.ask("STREAM.DELETE.EV")
            self.assertRegex(self.restore(0, early), f"raised from 10 to 30, because .* {name} had")
            self.client.ask(f"STREAM.DELETE.{name}")

    def test_a_restored_source_goes_on_where_it_stopped(self):
        store = self.folder / "source/target"
        with linked_streams.serving(store.parent) as client:
            linked_streams.create(client, "EV", subjects=["ev.>"])
            linked_streams.publish(client, "ev.a", range(10))
            for name, origin in (("S", "EV"), ("CHAINED", "S")):
                linked_streams.create(client, name, sources=[{"name": origin}])
                linked_streams.wait_for(client, name, 10)
        # The second time, the origins have another creation time, as they have in a cluster.
        for number in range(2):
            folder = self.folder / str(number)
            with linked_streams.serving(folder, jetstream='key: "target key"') as client:
                self.ended(0, "restore", store, "--to", "%s:%d" % client.socket.getpeername())
            with linked_streams.serving(folder, jetstream='key: "target key"') as client:
                linked_streams.publish(client, "ev.a", range(1), "last")
                for name in ("S", "CHAINED"):
                    program.wait_until(
                        lambda: client.ask(f"STREAM.MSG.GET.{name}", seq=11).get("message"),
                        f"{name} does not go on")
                    message = client.ask(f"STREAM.MSG.GET.{name}", seq=11)["message"]
                    self.assertEqual(base64.b64decode(message["data"]), b"last 0")
            for name in ("EV", "S"):
                set_creation_time(store / linked_streams.STREAMS / name, "2021-01-01T00:00:00Z")

    def with_origin_created_again(self, **copying):
        """Checks the other states of an external origin, and returns the stores of that one."""
        both = linked_streams.on_hub_and_leaf(self.folder, **copying)
        for healthy in (both["current"], both["other"], both["older"] / "leaf"):
            self.assertEqual(self.findings(0, healthy), [])
        self.assertEqual(self.findings(1, both["older"]), [("copy-ahead-of-origin", 20)])
        return both["again"]

    def test_the_external_origin_of_a_mirror_is_recognised_by_its_messages(self):
        again = self.with_origin_created_again(mirror=linked_streams.EV_OF_HUB)
        self.assertEqual(self.findings(2, again), [("copy-may-be-ahead-of-origin", 27)])

    def test_the_external_origin_of_a_source_is_recognised_by_its_messages(self):
        again = self.with_origin_created_again(sources=[linked_streams.EV_OF_HUB])
        if server_series() < (2, 15):
            self.assertEqual(self.findings(2, again), [("copy-may-be-ahead-of-origin", 27)])
            return
        # From 2.15 on, a source notices the new origin, and copies it from its beginning.
        self.assertEqual(self.findings(0, again), [])
        for name in ("hub", "leaf"):
            shutil.copytree(again / name, self.folder / "started" / name / "target")
        with linked_streams.serving_hub_and_leaf(self.folder / "started") as (hub, leaf):
            linked_streams.publish(hub, "ev.a", range(5))
            linked_streams.wait_for(leaf, "COPY", 30 + 3 + 5)


if __name__ == "__main__":
    unittest.main()
