#!/usr/bin/env python3
"""`atrest rehearse` as an operator meets it: rehearse_test.py PATH-TO-ATREST PATH-TO-ATREST-SERVER.

JetStream on Debian's nats-server, NATS Streaming on the reference: what it foretells is what the
real servers did with the same stores (fixtures/README.md).
"""
import contextlib
import json
import os
import shlex
import shutil
import sys
import unittest

import hesitant_server
from support import program, raw_stan
from support.jetstream_client import (SERVER as NATS_SERVER, Client, Server, golden_stores,
                                      server_series)
from support.launcher import Process
from support.program import ROOT, contents

JETSTREAM = ROOT / "fixtures/jetstream"
STAN = ROOT / "fixtures/stores"
KEY = "golden-key-1"
STAN_SERVER = os.path.abspath(sys.argv.pop(1)) if len(sys.argv) > 1 else ""


class RehearsalTest(program.ProgramTest):
    def setUp(self):
        super().setUp()
        self.temporary = self.folder / "temporary"
        self.temporary.mkdir()

    def rehearsed(self, code, store, server, *arguments):
        """The JSON report of a run that ends so, and leaves the store and no copy behind."""
        before = contents(store)
        done = self.ended(code, "rehearse", store, "--server", server, "--json", *arguments,
                          TMPDIR=str(self.temporary))
        self.assertEqual(before, contents(store))
        self.assertEqual([], os.listdir(self.temporary))
        self.assertNotIn(KEY, done.stdout + done.stderr)
        return json.loads(done.stdout)


# Debian's nats-server is among the packages that ci/install.sh installs; elsewhere it may lack.
@unittest.skipUnless(NATS_SERVER, "there is no nats-server")
class JetstreamTest(RehearsalTest):
    def configured(self, text):
        return self.write("planned.conf", "port: 4222\nhttp: 8222\n" + text)

    def planned(self, code, store, section, *arguments):
        folder = golden_stores() / store / "store"
        config = self.configured(f'jetstream {{\nstore_dir: "{folder}"\n{section} }}')
        return self.rehearsed(code, folder, NATS_SERVER, "--config", config, *arguments)

    def only_on(self, version):
        if golden_stores().name != version:
            self.skipTest(f"a defect of {version}")

    def key_file(self):
        return "--key-file", self.write("old.key", KEY + "\n")

    def test_the_same_settings(self):
        report = self.planned(0, "aes", f"key: {KEY}, cipher: aes")
        self.assertTrue(report["safe"])
        self.assertEqual(13, report["messages"])
        self.assertIn("http", report["notes"][0])

    def test_a_key_that_anybody_knows_is_not_safe(self):
        section = 'key: "$JS_KEY"'
        server = Server(self.folder, jetstream=section)
        self.addCleanup(server.stop)
        with contextlib.closing(Client(server.port)) as client:
            client.ask("STREAM.CREATE.S", name="S", subjects=["s"])
            client.request("s", b"a payload")
        server.stop()
        store = self.folder / "target"
        config = self.configured(f'jetstream {{ store_dir: "{store}", {section} }}')
        report = self.rehearsed(1, store, NATS_SERVER, "--config", config)
        self.assertIn("known-key", json.dumps(report))

    def test_another_cipher_brings_deleted_messages_back(self):
        self.only_on("2.9.10")
        report = self.planned(1, "aes", f"key: {KEY}, cipher: chacha")
        orders, work = report["streams"]
        self.assertEqual("4, 7", orders["returned"]["sequences"])
        self.assertEqual("1-2", work["returned"]["sequences"])
        self.assertEqual("the cipher", report["cause"]["setting"])
        self.assertTrue(report["cause"]["explains_all"])

    def test_another_key(self):
        report = self.planned(1, "aes", "key: other, cipher: aes", *self.key_file())
        self.assertEqual([10, 3], [stream["lost"]["count"] for stream in report["streams"]])
        self.assertEqual("the key", report["cause"]["setting"])
        self.assertIn("without its trailing newline", report["cause"]["instead"])

    def test_another_key_where_nobody_has_the_old_one(self):
        report = self.planned(1, "aes", "key: other, cipher: aes")
        self.assertFalse(any(stream["shown"] for stream in report["streams"]))
        self.assertIn("decrypts none of 8 key files", report["cause"]["evidence"])

    def test_no_key(self):
        report = self.planned(1, "aes", "max_file: 1G", *self.key_file())
        self.assertEqual("the missing key", report["cause"]["setting"])
        destroyed = [] if golden_stores().name == "2.10.27" else ["$G/ORDERS", "$G/WORK"]
        self.assertEqual(destroyed, report["destroyed_when_created"])
        self.assertTrue(report["in_clear"])

    def test_an_unchanged_plan_is_not_blamed_for_what_the_release_never_encrypts(self):
        self.only_on("2.9.10")
        store = shutil.copytree(JETSTREAM / "2.9.10/aes/store", self.folder / "store")
        for subjects in list(store.rglob("*.fss")):
            subjects.unlink()
        config = self.configured(f'jetstream {{ store_dir: "{store}", key: {KEY}, cipher: aes }}')
        report = self.rehearsed(0, store, NATS_SERVER, "--config", config)
        self.assertIn("lists the subjects of each block", " ".join(report["notes"]))

    def test_an_older_server(self):
        self.only_on("2.9.10")
        store = shutil.copytree(JETSTREAM / "2.10.27/aes/store", self.folder / "store")
        # For a consumer, the server would scan 2^62 sequences until the rehearsal gives up.
        for consumer in list(store.glob("jetstream/*/streams/*/obs/*")):
            shutil.rmtree(consumer)
        report = self.rehearsed(1, store, NATS_SERVER, "--config",
                                self.configured(f"jetstream {{ key: {KEY}, cipher: aes }}"))
        self.assertEqual([2, 2], [stream["invented"] for stream in report["streams"]])
        self.assertEqual("", report["cause"]["setting"])

    def test_a_configuration_that_the_server_refuses(self):
        report = self.planned(1, "plain", "key: k, cipher: rot13")
        self.assertIn('Unknown cipher type: "rot13"', report["refusal"])

    def test_a_refused_configuration_is_not_blamed_on_the_key(self):
        config = self.configured(f"jetstream {{ key: {KEY} }}\nmax_payload: 8MB\nmax_pending: 2MB")
        report = self.rehearsed(1, golden_stores() / "aes/store", NATS_SERVER, "--config", config)
        self.assertIn("max_pending", report["refusal"])
        self.assertIn("rejects its configuration", report["cause"]["evidence"])

    def test_another_store_directory_is_unknown(self):
        report = self.planned(2, "plain", "store_dir: /elsewhere")
        self.assertEqual("unknown", report["answer"])

    def test_a_linked_stream_is_rehearsed_on_a_copy_of_its_target(self):
        store, other = self.folder / "store", self.folder / "other disk"
        shutil.copytree(golden_stores() / "plain/store", store)
        (store / "jetstream/$G/streams/ORDERS").rename(other)
        (store / "jetstream/$G/streams/ORDERS").symlink_to(other)
        before = contents(other)
        self.assertEqual(13, self.rehearsed(0, store, NATS_SERVER)["messages"])
        self.assertEqual(before, contents(other))

    def test_reading_changes_no_kind_of_stream(self):
        kinds = {"LIMITS": {}, "WORK": {"retention": "workqueue"}, "FULL": {"max_consumers": 1},
                 "INTEREST": {"retention": "interest"}, "SEALED": {}}
        server = Server(self.folder)
        self.addCleanup(server.stop)
        with contextlib.closing(Client(server.port)) as client:
            for name, more in kinds.items():
                config = {"name": name, "subjects": [f"{name}.>"], **more}
                client.ask(f"STREAM.CREATE.{name}", **config)
                client.ask(f"CONSUMER.DURABLE.CREATE.{name}.C", stream_name=name,
                           config={"durable_name": "C", "ack_policy": "explicit"})
                # Enough bytes for the server's flow control.
                for number in range(150):
                    client.publish(f"{name}.{number}", bytes([number]) * 20000, "answer")
                    client.next()
            self.assertNotIn("error", client.ask("STREAM.UPDATE.SEALED", **config, sealed=True))
        server.stop()
        report = self.rehearsed(0, self.folder / "target", NATS_SERVER, "--config",
                                server.configuration)
        self.assertEqual([(150, 0)] * len(kinds),
                         [(it["messages"], it["removed_by_its_rules"]["count"])
                          for it in report["streams"]])

    def test_accounts_that_the_store_does_not_have(self):
        config = self.configured("jetstream: enabled\naccounts { NEW { jetstream: enabled } }")
        report = self.rehearsed(1, JETSTREAM / "2.9.10/plain/store", NATS_SERVER, "--config",
                                config)
        self.assertFalse(any(stream["shown"] for stream in report["streams"]))

    def test_a_warning_about_the_configuration_does_not_prevent_the_start(self):
        store = golden_stores() / "plain/store"
        warned = f'jetstream {{ store_dir: "{store}" }}\nping_interval: 30\n'
        self.assertTrue(self.rehearsed(0, store, NATS_SERVER, "--config",
                                       self.configured(warned))["safe"])
        report = self.rehearsed(1, store, NATS_SERVER, "--config",
                                self.configured(warned + "websocket { prot: 1 }"))
        self.assertIn("unknown field", json.dumps(report))

    def test_a_single_server_that_is_planned_to_join_a_cluster(self):
        config = self.configured("jetstream {}\nserver_name: n0")
        report = self.rehearsed(1, golden_stores() / "plain/store", NATS_SERVER, "--", "-c", config,
                                "--cluster_name", "C", "--cluster", "nats://127.0.0.1:6222")
        self.assertEqual([10, 3], [stream["lost"]["count"] for stream in report["streams"]])
        self.assertEqual("the cluster", report["cause"]["setting"])
        self.assertTrue(report["cause"]["explains_all"])

    def test_nodes_that_are_planned_to_get_other_names(self):
        arguments = ["rehearse", "--server", NATS_SERVER]
        for node in ("n1", "n2", "n3"):
            config = self.write(node, f"jetstream {{}}\nserver_name: new-{node}")
            arguments += [golden_stores() / "cluster-plain/store" / node, "--config", config,
                          "--node", node]
        report = json.loads(self.ended(1, *arguments, "--json").stdout)
        self.assertEqual("not_safe", report["answer"])
        self.assertIn("renamed-nodes", [finding["id"] for finding in report["findings"]])

    def test_a_cluster_that_does_not_list_its_streams_and_consumers_at_first(self):
        first, *others = sorted((golden_stores() / "cluster-aes/store").iterdir())
        config = ("--config", self.configured(f"jetstream {{ key: {KEY}, cipher: aes }}\n"
                                              "cluster { name: GOLD }"))
        mark = self.folder / "refused to list"
        command = (sys.executable, "-B", hesitant_server.__file__, mark, NATS_SERVER)
        hesitant = self.write("server", f'#!/bin/sh\nexec {shlex.join(map(str, command))} "$@"\n',
                              True)
        report = self.rehearsed(0, first, hesitant, *others, *config, "--", "-sd", first)
        self.assertEqual(10, report["messages"])
        self.assertEqual({"passed"}, set(probes_in(report).values()))
        self.assertTrue(mark.exists() and mark.with_suffix(".consumers").exists())
        one = ("rehearse", "--server", NATS_SERVER, *config, first)
        self.assertIn("the cluster has 3 nodes", self.ended(64, *one).stderr)
        self.assertIn('no node "n4"',
                      self.ended(64, *one, *others, "--node=n1", "--node=n2", "--node=n4").stderr)


def probes_in(report):
    return {f"{it['stream']} {it['consumer']}".strip(): it["why"] or it["result"]
            for it in report["probes"]}


@unittest.skipUnless(NATS_SERVER, "there is no nats-server")
class ObservationTest(RehearsalTest):
    """What only a server that is used can show."""

    def start(self, more="", **login):
        self.store = self.folder / "target"
        self.server = Server(self.folder, more)
        self.addCleanup(self.server.stop)
        self.connect(**login)

    def connect(self, **login):
        self.client = Client(self.server.port, **login)
        self.addCleanup(self.client.close)

    def stream(self, name, **config):
        self.assertNotIn("error", self.client.ask(f"STREAM.CREATE.{name}", name=name, **config))

    def consumer(self, stream, name, **config):
        config = {"durable_name": name, "ack_policy": "explicit", **config}
        self.assertNotIn("error", self.client.ask(f"CONSUMER.DURABLE.CREATE.{stream}.{name}",
                                                  stream_name=stream, config=config))

    def publish(self, subject, count=1, payload=b"confidential"):
        for _ in range(count):
            self.client.publish(subject, payload, "answer")
            self.assertNotIn(b"error", self.client.next().payload)

    def await_messages(self, stream, count):
        program.wait_until(
            lambda: self.client.ask(f"STREAM.INFO.{stream}")["state"]["messages"] == count,
            f"{stream} does not get {count} messages")

    def planned(self, code, key=""):
        self.server.stop()
        config = self.server.configuration
        if key:
            config = self.write("planned.conf", f"jetstream {{ key: {key} }}")
        return self.rehearsed(code, self.store, NATS_SERVER, "--config", config)

    def test_a_healthy_store_is_safe_and_the_report_says_what_was_probed(self):
        self.start("accounts { A { jetstream: enabled, users: [{user: a, password: a}] } }",
                   **{"user": "a", "pass": "a"})
        self.stream("WILD", subjects=["w.*.>"], max_msgs=3)
        self.stream("JOBS", subjects=["j.>"], retention="workqueue")
        self.stream("FULL", subjects=["f"], max_msgs=1, discard="new")
        self.stream("QUIET", subjects=["q"], no_ack=True)
        self.stream("SEALED", subjects=["s"])
        self.consumer("WILD", "pull", filter_subject="w.eu.*", max_ack_pending=1)
        self.consumer("WILD", "push", filter_subject="w.us.>", deliver_subject="d",
                      deliver_group="g")
        self.consumer("JOBS", "busy", filter_subject="j.a", max_ack_pending=1)
        self.consumer("JOBS", "idle", filter_subject="j.b")
        for subject, count in (("w.eu.1", 3), ("j.a", 2), ("f", 1), ("s", 1)):
            self.publish(subject, count)
        self.client.publish("$JS.API.CONSUMER.MSG.NEXT.JOBS.busy", b"1", "answer")
        self.client.next()
        self.client.ask("STREAM.UPDATE.SEALED", name="SEALED", subjects=["s"], sealed=True)
        probes = probes_in(self.planned(0))
        self.assertIn("a limit", probes.pop("A/FULL"))
        self.assertEqual({"A/WILD": "passed", "A/WILD pull": "passed", "A/WILD push": "passed",
                          "A/JOBS": "passed", "A/JOBS idle": "passed",
                          "A/JOBS busy": "it has reached max_ack_pending",
                          "A/QUIET": "it does not acknowledge messages (no_ack)",
                          "A/SEALED": "it is sealed"}, probes)

    def test_a_source_that_is_copied_again_differs_from_one_that_catches_up(self):
        self.start()
        self.stream("A", subjects=["a"])
        self.publish("a", 4)
        self.stream("EMPTIED", sources=[{"name": "A", "opt_start_seq": 2}])
        self.stream("LATE", sources=[{"name": "A"}])
        self.await_messages("EMPTIED", 3)
        self.await_messages("LATE", 4)
        self.client.ask("STREAM.PURGE.EMPTIED")
        self.server.stop()
        # Only the origin keeps what is published from here on.
        streams = self.store / "jetstream/$G/streams"
        saved = shutil.copytree(streams, self.folder / "saved", ignore=shutil.ignore_patterns("A"))
        self.server.start()
        self.connect()
        self.publish("a", 2)
        self.server.stop()
        for stream in saved.iterdir():
            shutil.rmtree(streams / stream.name)
            stream.rename(streams / stream.name)
        repeats = server_series() < (2, 15)  # js-70
        _, emptied, late = self.planned(int(repeats))["streams"]
        self.assertEqual("4-6" if repeats else "", emptied["repeated"]["sequences"])
        self.assertEqual((0, "5-6"), (late["repeated"]["count"], late["added"]["sequences"]))

    def test_a_new_key_that_makes_a_stream_copy_its_source_again(self):
        if server_series() < (2, 15):
            self.skipTest("js-67 is a defect of 2.15")
        self.start()
        self.stream("A", subjects=["a"])
        self.stream("ALL", sources=[{"name": "A"}])
        self.publish("a", 3)
        self.await_messages("ALL", 3)
        report = self.planned(1, KEY)
        self.assertEqual("4-6", report["streams"][1]["repeated"]["sequences"])
        self.assertIn("reseal", report["next_step"]["command"])

    def test_a_new_key_that_leaves_old_blocks_in_plaintext(self):
        self.start()
        self.stream("S", subjects=["s"], max_bytes=120000)
        self.publish("s", 14, b"confidential " * 500)
        leaves = server_series() in ((2, 10), (2, 11))  # js-28
        # 2.9 encrypts the messages, but not the subjects.
        report = self.planned(int(server_series() < (2, 12)), KEY)
        self.assertTrue(report["audited"])
        self.assertEqual(leaves, "js-28" in " ".join(report["in_clear"]))
        if leaves:
            self.assertIn("reseal", report["next_step"]["command"])

    def test_a_consumer_that_is_ahead_of_its_stream_after_a_restart(self):
        self.start()
        self.stream("S", subjects=["s"])
        self.consumer("S", "c")
        self.publish("s", 5)
        self.client.receive("S", "c", 5)
        self.client.ask("CONSUMER.INFO.S.c")
        self.server.stop()
        # The fourth start is the first at which a rehearsal publishes.
        forgetful = self.write("server", f"""#!/bin/sh
            case " $* " in *" -p "*) echo >> "$0.starts"
              [ "$(wc -l < "$0.starts")" -ne 4 ] || find "$TMPDIR" -path '*/S/msgs/*' -delete ;;
            esac
            exec {NATS_SERVER} "$@"
            """, True)
        probes = probes_in(self.rehearsed(1, self.store, forgetful))
        self.assertEqual("new-messages-skipped", probes["$G/S"])
        if server_series() < (2, 11):  # Later releases move such a consumer back.
            self.assertEqual("new-messages-skipped", probes["$G/S c"])


class StanTest(RehearsalTest):
    def opened(self, code, store, *options, key="correct horse battery staple"):
        given = self.write("key", key)
        return self.rehearsed(code, STAN / store / "store", STAN_SERVER, "--key-file", given, "--",
                              *options)

    def test_the_same_key(self):
        report = self.opened(0, "aes", "-encrypt", "-encryption_key",
                             "correct horse battery staple", "-store", "file", "-dir",
                             STAN / "aes/store", "-p", "4222", "-m", "8222")
        self.assertTrue(report["safe"] and report["audited"])
        self.assertEqual({it["name"]: "passed" for it in report["streams"]}, probes_in(report))

    def test_a_new_key_leaves_the_old_messages_in_plaintext(self):
        report = self.rehearsed(1, STAN / "plaintext/store", STAN_SERVER, "--", "-encrypt",
                                "-encryption_key", "new")
        self.assertIn("foo", [it.split(":")[0] for it in report["in_clear"]])

    def test_a_server_that_loses_a_new_message_at_a_restart(self):
        store = STAN / "plaintext/store"
        forgetful = self.write("server", f"""#!/bin/sh
            [ "$1" = -version ] || for copy in $(find "$TMPDIR" -name foo); do
              cp {shlex.quote(str(store))}/foo/msgs.* "$copy"
            done
            exec {STAN_SERVER} "$@"
            """, True)
        self.assertEqual("lost-after-publish",
                         probes_in(self.rehearsed(1, store, forgetful))["foo"])

    def test_no_encryption_delivers_what_nobody_can_read(self):
        report = self.opened(1, "aes")
        self.assertEqual([16, 3], [it["delivered_sealed"]["count"] for it in report["streams"]])
        self.assertEqual("the missing key", report["cause"]["setting"])
        self.assertTrue(report["in_clear"])

    def test_messages_beyond_a_limit_are_lost_unless_the_limit_is_the_same(self):
        plan = ("--", "-encrypt", "-encryption_key", "correct horse battery staple",
                "-max_msgs", 10)
        report = self.rehearsed(1, STAN / "aes/store", STAN_SERVER, *plan)
        self.assertEqual("1-7", report["streams"][0]["lost"]["sequences"])
        self.assertIn("--same-limits", " ".join(report["notes"]))
        self.assertEqual(17, report["streams"][0]["messages"])
        report = self.rehearsed(0, STAN / "aes/store", STAN_SERVER, "--same-limits", *plan)
        self.assertEqual("1-7", report["streams"][0]["removed_by_its_rules"]["sequences"])

    def test_a_short_limit_on_inactivity_is_unknown_unless_it_is_the_same(self):
        plan = ("--", "-encrypt", "-encryption_key", "correct horse battery staple", "-mi", "59s")
        report = self.rehearsed(2, STAN / "aes/store", STAN_SERVER, *plan)
        self.assertEqual({"inactive-channel"}, {it["id"] for it in report["findings"]})
        self.rehearsed(0, STAN / "aes/store", STAN_SERVER, "--same-limits", *plan)

    def test_another_key(self):
        report = self.opened(1, "mixed-ciphers", "-encrypt", "-encryption_key", "other",
                             key="mixkey")
        self.assertEqual("3-7", report["streams"][0]["lost"]["sequences"])
        self.assertEqual("the key", report["cause"]["setting"])

    def test_a_single_server_that_is_planned_to_be_clustered(self):
        report = self.rehearsed(1, STAN / "plaintext/store", STAN_SERVER, "--", "-clustered")
        self.assertIn("not previously clustered", report["refusal"])
        self.assertEqual("the cluster", report["cause"]["setting"])

    def test_a_server_that_forgets_durable_subscriptions(self):
        forgetful = self.write("server", '#!/bin/sh\nrm -f "$TMPDIR"/*/store1/*/subs.dat '
                               f'"$TMPDIR"/*/*/store1/*/subs.dat\nexec {STAN_SERVER} "$@"\n', True)
        store = STAN / "subscriptions/store"
        for server, forgets in ((STAN_SERVER, False), (forgetful, True)):
            streams = self.rehearsed(1, store, server)["streams"]
            self.assertEqual(forgets, any(stream["lost_consumers"] for stream in streams))

    @contextlib.contextmanager
    def client_of_a_node(self, name):
        with Process(self.folder / "log", STAN_SERVER, "-a=127.0.0.1", "-p=-1", "-st=file",
                     f"-dir={self.folder}/store", "-clustered", "-cluster_bootstrap",
                     "-cluster_node_id=a", f"-cluster_log_path={self.folder}/raft") as node:
            node.wait_for("finished leader promotion")
            with contextlib.closing(raw_stan.Stan(node.port, name)) as client:
                yield client
            node.end()

    def test_a_node_that_forgets_a_durable_subscription(self):
        raft, older = self.folder / "raft/test-cluster", self.folder / "older.log"
        with self.client_of_a_node("early") as client:
            client.publish("foo", b"one")
            client.subscribe("foo", durable="kept")
        shutil.copy(raft / "raft.log", older)
        with self.client_of_a_node("late") as client:
            client.subscribe("foo", durable="forgotten")
        forgetful = self.write("server", '#!/bin/sh\nfind "$TMPDIR" -name raft.log -exec cp '
                               f'{older} {{}} ";"\nexec {STAN_SERVER} "$@"\n', True)
        report = self.rehearsed(1, self.folder / "store", forgetful, "--raft-log", raft)
        self.assertEqual(["late/forgotten"], report["streams"][0]["lost_consumers"])

    def test_a_node_with_another_key(self):
        nodes = ROOT / "fixtures/cluster/three-nodes-own-keys"
        rest = [nodes / "b/store", nodes / "c/store"]
        for node, key in zip("abc", ("first", "wrong", "third")):
            config = self.write(node, f"id: gold, encrypt: true, encryption_key: {key}")
            rest += ["--raft-log", nodes / node / "raft/gold", "--config", config]
        report = self.rehearsed(1, nodes / "a/store", STAN_SERVER, *rest, "--key", "second")
        self.assertRegex(report["refusal"], "^node b: .*authentication failed")
        self.assertEqual("the key", report["cause"]["setting"])
        self.assertTrue(report["cause"]["explains_all"])
        self.assertIn("--raft-log",
                      self.ended(64, "rehearse", nodes / "a/store", "--server", STAN_SERVER).stderr)


class RefusedTest(RehearsalTest):
    def test_what_is_no_store(self):
        self.ended(64, "rehearse", self.folder, "--server", STAN_SERVER)
        part = JETSTREAM / "2.9.10/plain/store/jetstream/$G"
        self.assertIn("only a part", self.ended(64, "rehearse", part, "--server", "x").stderr)

    def test_what_is_no_server(self):
        store = JETSTREAM / "2.9.10/plain/store"
        self.assertIn("is not a nats-server",
                      self.ended(64, "rehearse", store, "--server", "true").stderr)

    def test_a_copy_that_does_not_fit(self):
        store = self.folder / "store"
        shutil.copytree(STAN / "plaintext/store", store)
        with open(store / "foo/msgs.2.dat", "wb") as large:
            large.truncate(1 << 43)
        # Another file system, with which no blocks are shared.
        done = self.ended(64, "rehearse", store, "--server", STAN_SERVER, TMPDIR="/dev/shm")
        self.assertIn("set TMPDIR", done.stderr)


if __name__ == "__main__":
    unittest.main()
