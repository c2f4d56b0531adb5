"""What clients get after a recovery, from the stream that was named and from the others."""
import base64
import json
import shlex
import shutil
import unittest

from older_copies_test import KEY, MergeTest, payloads_in
from support import ROOT, program
from support.jetstream_client import server_series

SECOND = 10**9
ROLLUP = {"Nats-Rollup": "sub"}


class RecoveryTest(MergeTest):
    def rescue(self, code, *arguments):
        """Starts a server on the result, and returns the report and the saved payloads."""
        self.stop()
        self.merges += 1
        out = self.folder / f"out{self.merges}"
        out.mkdir()
        done = self.ended(code, "rescue", self.store, *arguments, "--config",
                          self.folder / "live/server.conf", "--out", out / "target")
        self.start(out.name)
        saved = program.set_aside_in(out / "target.lost+found", "--key", KEY)
        return " ".join(done.stdout.split()), payloads_in(saved)

    def put(self, subject, payload="", **headers):
        head = "".join(f"{name}: {value}\r\n" for name, value in headers.items())
        head = f"NATS/1.0\r\n{head}\r\n" if headers else ""
        sizes = f"{len(head)} {len(head + payload)}"
        self.client.send(f"HPUB {subject} answer {sizes}\r\n{head}{payload}\r\n".encode())
        self.assertNotIn("error", json.loads(self.client.next().payload))

    def last(self, stream, subject):
        found = self.client.ask(f"STREAM.MSG.GET.{stream}", last_by_subj=subject)
        return base64.b64decode(found.get("message", {}).get("data", "")).decode()

    def settings(self, stream):
        return self.ask(f"STREAM.INFO.{stream}")["config"]

    def reject(self, stream):
        self.client.publish(f"$JS.API.CONSUMER.MSG.NEXT.{stream}.worker", b"1", "answer")
        self.client.publish(self.client.next().reply, b"-NAK")


class QueueTest(RecoveryTest):
    def test_a_healthy_queue_with_a_retry_repeats_no_job(self):
        self.create("ORDERS")
        orders = self.publish("ORDERS.old", 3)
        for name in ("DRAINED", "BUSY"):
            self.create(name, retention="workqueue")
            self.publish(f"{name}.old", 4)
        self.copy_at_night()
        self.publish("BUSY.new", 1)
        for name, left in (("DRAINED", 0), ("BUSY", 1)):
            self.reject(name)
            program.wait_until(lambda: self.ask(f"CONSUMER.INFO.{name}.worker")["num_ack_pending"],
                               "the job is not delivered")
            self.client.publish(f"$JS.API.CONSUMER.MSG.NEXT.{name}.worker", b"4", "answer")
            done = [self.client.next() for _ in range(4)]
            for job in done:
                self.client.publish(job.reply, b"+ACK")
            self.await_count(name, left)
        before = self.served()
        self.ask("STREAM.PURGE.ORDERS")
        report, saved = self.rescue(1, self.night, "--keep-older-in", "ORDERS")
        self.assertEqual((self.served(), saved), (before | orders, set()))
        self.assertEqual(self.client.pull("DRAINED", "worker", 9), [])
        self.assertEqual(len(self.client.pull("BUSY", "worker", 9)), 1)
        self.assertRegex(report,
                         r"NAME by one of '\$G/BUSY', '\$G/DRAINED':.* --keep-older-in NAME")
        self.assertEqual(len(self.client.receive("ORDERS", "worker", 3)), 3)

    def test_a_retry_does_not_bring_back_an_erased_message_of_a_log(self):
        self.create("LOG")
        lines = self.publish("LOG.old", 3)
        self.copy_at_night()
        self.reject("LOG")
        self.client.receive("LOG", "worker", 3)
        self.ask("STREAM.MSG.DELETE.LOG", seq=2)
        _, saved = self.rescue(1, self.night)
        self.assertEqual((self.served(), saved), (lines - {"LOG.old 1"}, set()))

    def test_no_warning_of_a_merge_is_hidden(self):
        names = [f"JOBS{number}" for number in range(12)]
        for name in names:
            self.create(name, retention="workqueue")
            self.publish(f"{name}.old", 1)
        self.copy_at_night()
        for name in names:
            self.ask(f"STREAM.PURGE.{name}")
        report, _ = self.rescue(1, self.night, "--keep-older-in", names[0])
        self.assertEqual(report.count("set aside 1 message"), len(names) - 1)

    def test_what_other_streams_have_removed_stays_removed(self):
        for name in ("ORDERS", "PURGED", "RETIRED"):
            self.create(name)
        orders, purged = self.publish("ORDERS.old", 2), self.publish("PURGED.old", 2)
        self.publish("RETIRED.old", 2)
        self.copy_at_night()
        for request in ("STREAM.PURGE.ORDERS", "STREAM.PURGE.PURGED", "STREAM.DELETE.RETIRED",
                        "CONSUMER.DELETE.PURGED.worker"):
            self.ask(request)
        orders |= self.publish("ORDERS.new", 1)
        report, saved = self.rescue(1, self.night, "--keep-older-in", "ORDERS")
        self.assertEqual((self.served(), saved), (orders, purged))
        self.assertEqual(self.ask("STREAM.NAMES")["streams"], ["ORDERS", "PURGED"])
        self.assertEqual(self.ask("STREAM.INFO.PURGED")["state"]["consumer_count"], 0)
        self.assertRegex(report, "RETIRED: left out this stream.*left out the consumer worker")

    def test_an_unused_successor_gives_way_only_if_its_clients_notice_nothing(self):
        for name in ("BARE", "READ"):
            self.create(name)
        bare, read = self.publish("BARE.old", 2), self.publish("READ.old", 2)
        self.copy_at_night()
        for name in ("BARE", "READ"):
            self.ask(f"STREAM.DELETE.{name}")
            self.create(name)
        self.ask("CONSUMER.DELETE.BARE.worker")
        _, saved = self.rescue(1, self.night)
        self.assertEqual((self.served(), saved), (bare, read))
        self.rescue(1, self.night, "--keep-older-in", "READ")
        self.assertEqual(self.served(), read)

    def test_a_consumer_that_was_created_again_gets_the_earlier_backlog(self):
        self.create("MAILS")
        self.publish("MAILS.old", 3)
        self.copy_at_night()
        self.ask("CONSUMER.DELETE.MAILS.worker")
        self.add_consumer("MAILS", deliver_policy="new")
        self.publish("MAILS.new", 1)
        self.client.receive("MAILS", "worker", 1)
        self.rescue(1, self.night, "--keep-older-in", "MAILS")
        self.assertEqual(self.client.receive("MAILS", "worker", 1)[0][0], 1)

    def test_a_consumer_that_had_finished_is_not_set_back(self):
        self.create("LOG")
        self.publish("LOG.old", 3)
        self.copy_at_night()
        self.client.receive("LOG", "worker", 3)
        program.wait_until(lambda: not self.ask("CONSUMER.INFO.LOG.worker")["num_ack_pending"],
                           "the server does not take the acknowledgements")
        self.ask("STREAM.PURGE.LOG")
        self.rescue(1, self.night, "--keep-older-in", "LOG")
        self.assertEqual((len(self.served()), self.client.pull("LOG", "worker", 3)), (3, []))

    def test_a_rewind_overrides_the_position_that_the_merge_would_choose(self):
        self.create("S")
        self.publish("S.old", 3)
        self.copy_at_night()
        self.ask("STREAM.PURGE.S")
        self.publish("S.new", 1)
        self.client.receive("S", "worker", 1)
        self.rescue(1, self.night, "--keep-older-in", "S", "--rewind", "S/worker=3")
        self.assertEqual(self.client.receive("S", "worker", 1)[0][0], 3)

    def test_a_last_attempt_is_no_acknowledgement(self):
        self.create("EVENTS", {"max_deliver": 1}, retention="interest")
        events = self.publish("EVENTS.old", 2)
        self.copy_at_night()
        for _ in events:
            self.reject("EVENTS")
        # Only some releases drop these events by themselves.
        self.ask("STREAM.PURGE.EVENTS")
        groups = self.account(1)[0]["EVENTS"]
        self.assertNotIn("acknowledgement", [evidence for _, evidence in groups])
        self.assertEqual(sum(groups.values()), len(events))

    def test_restore_says_what_must_come_before_its_command(self):
        self.create("LOG")
        self.publish("LOG.old", 3)
        self.copy_at_night()
        self.ask("STREAM.MSG.DELETE.LOG", seq=2)
        self.stop()
        self.start("empty")
        done = self.ended(1, "restore", self.store, self.night, "--key", KEY, "--decrypt", "--to",
                          f"127.0.0.1:{self.server.port}", XDG_STATE_HOME=str(self.folder))
        self.assertRegex(" ".join(done.stdout.split()), "--keep-older-in .*nats stream rm")

    def test_both_histories_of_a_rollback_are_counted_and_can_be_kept(self):
        self.create("LOG")
        common = self.publish("LOG.common", 2)
        self.stop()
        shutil.copytree(self.store, self.folder / "snapshot")
        self.start("live")
        undone = self.publish("LOG.undone", 3)
        self.stop()
        shutil.move(self.store, self.night)
        shutil.move(self.folder / "snapshot", self.store)
        self.start("live")
        later = self.publish("LOG.later", 3)
        self.assertEqual(self.account(1)[0], {"LOG": {("set_aside", "other_history"): 3}})
        self.assert_merges(1, common | undone | later, "--keep-older-in", "LOG", says="3 kept")


class LimitTest(RecoveryTest):
    accounts = """no_auth_user: a
accounts { A { users: [{user: a, password: a}],
               jetstream { max_file: 30000, max_bytes_required: true } } }"""

    def purge_and_refill(self, max_bytes):
        self.ask("STREAM.CREATE.LOG", name="LOG", subjects=["LOG.>"], max_bytes=max_bytes)
        old = self.publish("LOG.old", 4, max_bytes // 5)
        self.copy_at_night()
        self.ask("STREAM.PURGE.LOG")
        return old | self.publish("LOG.new", 4, max_bytes // 5)

    def test_a_limit_of_size_leaves_room_for_new_messages(self):
        wanted = self.purge_and_refill(10_000)
        self.rescue(1, self.night, "--keep-older-in", "LOG")
        self.assertEqual(self.served(), wanted)
        self.assertEqual(self.settings("LOG")["max_bytes"],
                         self.ask("STREAM.INFO.LOG")["state"]["bytes"] + 10_000)

    def test_a_limit_that_the_account_refuses_is_reported(self):
        self.purge_and_refill(25_000)
        self.stop()
        for verb in ("rescue", "backup"):
            done = self.ended(1, verb, self.store, self.night, "--keep-older-in", "LOG", "--config",
                              self.server.configuration, "--server-version", "2.10.27",
                              "--out", self.folder / verb)
            self.assertIn("max_file leaves no room", " ".join(done.stdout.split()))

    def configured(self, code, verb, change, *arguments):
        """Returns the report of a command whose configuration has this replacement."""
        self.stop()
        self.merges += 1
        text = f"jetstream {{ key: {KEY} }}\n{self.accounts}"
        self.assertIn(change[0], text)
        done = self.ended(code, verb, self.store, *arguments, "--key", KEY, "--config",
                          self.write("changed.conf", text.replace(*change)),
                          "--server-version", "2.10.27", "--out", self.folder / str(self.merges))
        return " ".join(done.stdout.split())

    def test_limits_apply_although_the_key_is_elsewhere(self):
        self.purge_and_refill(25_000)
        for key in ("key: $ATREST_UNSET", "tpm { keys_file: k }", "store_dir: $ATREST_UNSET"):
            for verb in ("rescue", "backup"):
                report = self.configured(1, verb, (f"key: {KEY}", key),
                                         self.night, "--keep-older-in", "LOG")
                self.assertIn("max_file leaves no room", report)

    def test_unknown_limits_count_except_against_a_backup_of_unchanged_streams(self):
        self.ask("STREAM.CREATE.LOG", name="LOG", subjects=["LOG.>"], max_bytes=10_000, max_msgs=4)
        self.ask("STREAM.CREATE.OTHER", name="OTHER", max_bytes=10_000)
        self.publish("LOG.old", 4)
        self.copy_at_night()
        self.publish("LOG.new", 2)
        unknown = ("30000", "$ATREST_UNSET")
        for verb, code in (("rescue", 2), ("backup", 0)):
            self.assertIn("ATREST_UNSET is not set here", self.configured(code, verb, unknown))
            for unrelated in (("no_auth", "max_payload: $ATREST_UNSET\nno_auth"),
                              ("max_file", "max_mem: $ATREST_UNSET, max_file")):
                self.configured(0, verb, unrelated, self.night)
            self.assertRegex(self.configured(2, verb, unknown, self.night),
                             "CHECK The output was not checked")
        self.configured(0, "backup", unknown, self.night, "--stream", "OTHER")

    def test_a_configuration_that_prevents_the_start_is_reported(self):
        self.purge_and_refill(10_000)
        for settings in ("key: $ATREST_UNSET }\nsystem_account: A", "max_file_store: 29000 }"):
            change = (f"key: {KEY} }}", settings)
            self.assertIn("does not start", self.configured(1, "rescue", change))
            self.assertRegex(self.configured(1, "rescue", change, self.night),
                             r"CHECK .*changed.conf: A server does not start")

    def test_a_cluster_spreads_its_streams_even_if_its_address_is_unset(self):
        self.purge_and_refill(25_000)
        self.configured(0, "rescue", (f"{KEY} }}", f"{KEY}, max_file_store: 20000 }}\n"
                                      "server_name: n\ncluster { listen: $ATREST_UNSET }"))

    def test_unchanged_streams_are_checked_for_their_restore(self):
        self.purge_and_refill(25_000)
        lowered = ("30000", "20000")
        self.assertIn("max_file leaves no room", self.configured(0, "backup", lowered))
        self.assertIn("no account A", self.configured(0, "backup", ("A {", "B {")))
        self.accounts += "\ncluster { name: C, port: 6222 }\nserver_name: n"
        for change, cause in ((lowered, "leaves no room"), (("A {", "B {"), "no account A")):
            self.assertIn(cause, self.configured(1, "rescue", change))


class BucketTest(RecoveryTest):
    def create_bucket(self, history, **settings):
        self.ask("STREAM.CREATE.KV_b", name="KV_b", subjects=["$KV.b.>"], deny_delete=True,
                 max_msgs_per_subject=history, allow_rollup_hdrs=True, discard="new", **settings)

    def values(self, keys):
        return [self.last("KV_b", f"$KV.b.{key}") for key in keys]

    def test_deleted_keys_return_and_a_later_value_stays(self):
        self.create_bucket(5)
        for key in "abcd":
            self.put(f"$KV.b.{key}", "old")
        self.put("$KV.b.d", **{"KV-Operation": "DEL"})
        self.copy_at_night()
        self.put("$KV.b.a", **{"KV-Operation": "DEL"})
        self.put("$KV.b.b", **{"KV-Operation": "PURGE"}, **ROLLUP)
        self.put("$KV.b.c", "new")
        report, _ = self.rescue(0, self.night)
        self.assertEqual(self.values("abcd"), ["", "", "new", ""])
        self.assertRegex(report, r"2 keys deleted since.* --keep-older-in '\$G/KV_b'")
        report, _ = self.rescue(1, self.night, "--keep-older-in", "KV_b")
        self.assertEqual(self.values("abcd"), ["old", "old", "new", ""])
        self.assertIn("markers were dropped: 2 messages, sequence 6 to 7", report)
        options = shlex.split(report.split("further options: `")[1].split("`")[0])
        self.rescue(1, self.night, "--keep-older-in", "KV_b", *options)
        self.assertEqual(self.values("abcd"), ["old", "old", "old", ""])

    def test_a_value_since_the_copy_is_named_and_can_be_undeleted(self):
        self.create_bucket(1)
        self.put("$KV.b.a", "old")
        self.copy_at_night()
        self.put("$KV.b.other", "kept")
        self.put("$KV.b.a", "new")
        self.put("$KV.b.a", **{"KV-Operation": "DEL"})
        report, _ = self.rescue(1, self.night, "--keep-older-in", "KV_b")
        self.assertIn("an older value of 1 key (a) than was last written", report)
        self.rescue(0, self.night, "--keep-older-in", "KV_b", "--undelete")
        self.assertEqual(self.values("a"), ["new"])

    def test_a_marker_of_the_server_is_no_proof(self):
        self.create_bucket(1, max_age=3600 * SECOND)
        self.put("$KV.b.a", "old")
        self.copy_at_night()
        # Older releases write no markers, so the test does.
        self.put("$KV.b.a", **{"Nats-Marker-Reason": "MaxAge"}, **ROLLUP)
        report, _ = self.rescue(1, self.night)
        self.assertNotIn("replaced by", report)
        self.rescue(1, self.night, "--keep-older-in", "KV_b")
        self.assertEqual(self.values("a"), ["old"])

    def test_a_deleted_object_returns_with_or_without_an_older_copy(self):
        self.ask("STREAM.CREATE.OBJ_b", name="OBJ_b", subjects=["$O.b.>"], allow_rollup_hdrs=True)
        for name in ("other", "photo"):
            self.put(f"$O.b.C.{name}", f"chunk of {name}")
            self.put(f"$O.b.M.{name}", json.dumps({"name": name, "nuid": name, "chunks": 1}),
                     **ROLLUP)
        self.copy_at_night()
        self.put("$O.b.M.photo", json.dumps({"name": "photo", "deleted": True}), **ROLLUP)
        self.ask("STREAM.PURGE.OBJ_b", filter="$O.b.C.photo")
        for source in [self.night] + ["--undelete"] * (server_series() >= (2, 10)):
            report, _ = self.rescue(int(source == self.night), source, "--keep-older-in", "OBJ_b")
            self.assertIn("clients get 1 object (photo) again", report)
            self.assertNotIn("deleted", self.last("OBJ_b", "$O.b.M.photo"))
            self.assertEqual(self.last("OBJ_b", "$O.b.C.photo"), "chunk of photo")


class UndeleteTest(RecoveryTest):
    def test_purged_messages_return_and_erased_ones_do_not(self):
        self.create("S", {"filter_subject": "S.other"})
        wanted = self.publish("S.night", 2) | self.publish("S.kept", 3)
        self.copy_at_night()
        self.publish("S.user", 1)
        wanted |= self.publish("S.noon", 3)
        for sequence in (4, 6):
            self.ask("STREAM.MSG.DELETE.S", seq=sequence)
        self.ask("STREAM.PURGE.S", filter="S.noon")
        report, _ = self.rescue(1, self.night, "--keep-older-in", "S")
        self.assertRegex(report, "Missing since .* sequence 6 to 9. Removed, but intact in the "
                                 "files: 3 messages, sequence 7 to 9.* --undelete")
        _, saved = self.rescue(0, "--keep-older-in", "S", "--undelete")
        self.assertEqual((self.served(), saved), (wanted - {"S.kept 1"}, set()))
        done = self.ended(0, "export", self.store, "--key", KEY, "--keep-older-in", "S",
                          "--undelete")
        self.assertEqual(payloads_in(done.stdout), wanted - {"S.kept 1"})

    def test_no_later_setting_or_header_excuses_an_erasure(self):
        self.create("S", allow_rollup_hdrs=True)
        wanted = self.publish("S.noon", 2) | self.publish("S.kept", 2)
        self.put("S.state", "secret", **ROLLUP)
        self.ask("STREAM.MSG.DELETE.S", seq=5)
        wanted |= self.publish("S.later", 1)
        self.ask("STREAM.PURGE.S", filter="S.noon")
        self.update("S", deny_delete=True)
        self.rescue(1, "--keep-older-in", "S", "--undelete")
        self.assertEqual(self.served(), wanted)

    def test_one_node_and_an_ambiguous_name_are_refused(self):
        node = ROOT / "fixtures/jetstream/2.10.27/cluster-plain/store/n1"
        done = self.ended(64, "rescue", node, "--keep-older-in", "CANARYSTREAM", "--undelete",
                          "--out", self.folder / "node")
        self.assertIn("cannot repair one node", done.stderr)
        self.create("S")
        self.stop()
        shutil.copytree(self.store / "jetstream/$G", self.store / "jetstream/OTHER")
        done = self.ended(64, "rescue", self.store, "--key", KEY, "--keep-older-in", "S",
                          "--out", self.folder / "both")
        self.assertIn("several accounts", done.stderr)

    def test_what_was_removed_before_the_copy_stays_out(self):
        self.create("S", {"filter_subject": "S.noon"})
        wanted = self.publish("S.kept", 1)
        self.publish("S.before", 2)
        self.ask("STREAM.PURGE.S", filter="S.before")
        self.copy_at_night()
        wanted |= self.publish("S.noon", 2)
        self.ask("STREAM.PURGE.S", filter="S.noon")
        self.assertIn("add --undelete", self.rescue(1, self.night, "--keep-older-in", "S")[0])
        self.rescue(1, self.night, "--keep-older-in", "S", "--undelete")
        self.assertEqual(self.served(), wanted)
        self.assertEqual(len(self.client.receive("S", "worker", 2)), 2)
        self.assertIn("needs --keep-older-in",
                      self.ended(64, "export", self.store, "--undelete").stderr)


class PlaintextUndeleteTest(UndeleteTest):
    is_encrypted = False


if __name__ == "__main__":
    unittest.main()
