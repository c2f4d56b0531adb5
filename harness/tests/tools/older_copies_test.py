"""The four copying commands on a store of the installed nats-server, with last night's copy."""
import base64
import json
import shlex
import shutil
import signal
import unittest

from support import program
from support.jetstream_client import Client, Server, server_series

KEY = "secret"
SMALL_BLOCKS = 120_000  # This max_bytes gives blocks of 32,000 bytes.
THIRD_OF_BLOCK = 10_000


def payloads_in(lines):
    return {json.loads(line)["payload"].strip() for line in lines.splitlines()}


class MergeTest(program.ProgramTest):
    accounts = ""
    is_encrypted = True

    def setUp(self):
        super().setUp()
        self.store, self.night = self.folder / "live/target", self.folder / "night"
        self.merges = 0
        self.start("live")

    def start(self, name):
        (self.folder / name).mkdir(exist_ok=True)
        self.server = Server(self.folder / name, self.accounts,
                             f"key: {KEY}" if self.is_encrypted else "")
        self.addCleanup(self.server.stop)
        self.client = Client(self.server.port)
        self.addCleanup(self.client.close)

    def stop(self):
        """Release 2.9 can end while it rewrites a consumer's file, which it then leaves empty."""
        is_live = self.server.log.parent.name == "live" and not self.server.running.has_ended()
        if is_live and server_series() == (2, 9):
            program.wait_until(self.are_positions_stored, "a consumer's position is not stored")
        self.server.stop()

    def are_positions_stored(self):
        report = json.loads(program.atrest("inspect", self.store, "--key", KEY, "--json").stdout)
        for stream in report["streams"]:
            for consumer in stream["consumers"]:
                told = self.client.ask(f"CONSUMER.INFO.{stream['name']}.{consumer['name']}")
                state = consumer["state"] or {"delivered": [0], "pending": []}
                # The file keeps a dead letter as pending.
                if "error" in told or told["config"]["max_deliver"] > 0:
                    continue
                if (state["delivered"][0], len(state["pending"])) != (
                        told["delivered"]["consumer_seq"], told["num_ack_pending"]):
                    return False
        return True

    def ask(self, what, **request):
        answer = self.client.ask(what, **request)
        self.assertNotIn("error", answer)
        return answer

    def publish(self, subject, count, size=0):
        payloads = [f"{subject} {number}" for number in range(count)]
        for payload in payloads:
            self.client.publish(subject, payload.ljust(size).encode(), "answer")
            self.assertNotIn("error", json.loads(self.client.next().payload))
        return set(payloads)

    def create(self, name, consumer=None, **settings):
        self.ask(f"STREAM.CREATE.{name}", name=name, subjects=[f"{name}.>"],
                 max_bytes=SMALL_BLOCKS, **settings)
        self.add_consumer(name, **consumer or {})

    def add_consumer(self, stream, **settings):
        self.ask(f"CONSUMER.DURABLE.CREATE.{stream}.worker", stream_name=stream,
                 config={"durable_name": "worker", "ack_policy": "explicit", **settings})

    def update(self, name, **settings):
        self.ask(f"STREAM.UPDATE.{name}", **self.ask(f"STREAM.INFO.{name}")["config"] | settings)

    def account(self, code, *options):
        """Returns the report's groups of messages by stream, and the whole account."""
        self.stop()
        done = self.ended(code, "export", self.store, self.night, "--key", KEY, "--json", *options)
        merge = json.loads(done.stderr)["merge"]
        return {stream["name"][3:]: {(it["fate"], it["evidence"]): it["messages"]
                                     for it in stream["groups"]}
                for stream in merge["streams"]}, merge

    def await_count(self, stream, count):
        program.wait_until(lambda: self.ask(f"STREAM.INFO.{stream}")["state"]["messages"] == count,
                           f"{stream} keeps its messages")

    def copy_at_night(self):
        self.stop()
        shutil.copytree(self.store, self.night)
        self.start("live")

    def served(self):
        answers = [self.client.ask(f"STREAM.MSG.GET.{stream['config']['name']}", seq=number + 1)
                   for stream in self.ask("STREAM.LIST")["streams"]
                   for number in range(stream["state"]["last_seq"])]
        return {base64.b64decode(answer["message"].get("data", "")).decode().strip()
                for answer in answers if "message" in answer}

    def assert_merges(self, code, wanted, *options, saved=frozenset(), says="COMPLETE",
                      passed=frozenset()):
        """Leaves a server running on the result of `rescue`. Only an export has the PASSED jobs."""
        self.stop()
        inputs = (self.store, self.night, "--key", KEY, *options)
        self.merges += 1
        out = self.folder / f"out{self.merges}"
        self.start(f"restored{self.merges}")
        out.mkdir()
        for verb, *more in (["restore", "--decrypt", "--to", f"127.0.0.1:{self.server.port}",
                             "--lost-and-found", out / "restore.lost+found"],
                            ["backup", "--out", out / "backup"],
                            ["rescue", "--out", out / "target"], ["export"]):
            done = self.ended(code, verb, *inputs, *more, XDG_STATE_HOME=str(self.folder))
            self.assertRegex(" ".join((done.stdout + done.stderr).split()), says)
        self.assertEqual(payloads_in(done.stdout), wanted | passed)
        self.assertEqual(payloads_in(program.atrest("export", out / "backup").stdout), wanted)
        self.assertEqual(self.served(), wanted)
        for name in ("restore", "backup", "target"):
            lines = program.set_aside_in(out / f"{name}.lost+found", "--key", KEY)
            self.assertEqual(payloads_in(lines), saved | passed)
        self.start(out.name)
        self.assertEqual(self.served(), wanted)


class OlderCopyTest(MergeTest):
    def test_ordinary_use_raises_no_alarm_and_the_account_has_every_stream(self):
        queues = [f"JOBS{number}" for number in range(8)]
        for name in queues:
            self.create(name, {"filter_subject": f"{name}.*"}, retention="workqueue")
        self.create("LOG", max_msgs=5)
        self.create("VALUES", max_msgs_per_subject=1)
        for name in (*queues, "LOG", "VALUES"):
            self.publish(f"{name}.old", 8, THIRD_OF_BLOCK)
        self.copy_at_night()
        for name in queues:
            self.publish(f"{name}.new", 2)
            self.client.receive(name, "worker", 10)
            self.await_count(name, 0)
        self.publish("LOG.new", 4, THIRD_OF_BLOCK)
        self.publish("VALUES.old", 5, THIRD_OF_BLOCK)
        self.create("NEW")
        self.assert_merges(0, self.served(), says=r"COMPLETE.*JOBS7: 8 messages only in an older")
        self.assertEqual(self.account(0)[0], {
            **dict.fromkeys(queues, {("left_out", "acknowledgement"): 8}), "NEW": {},
            "LOG": {("left_out", "limit"): 4}, "VALUES": {("left_out", "limit"): 1}})

    def test_the_operator_gets_back_even_what_was_rightly_removed(self):
        self.create("JOBS", retention="workqueue")
        self.create("EVENTS", retention="interest")
        self.create("LOG", max_msgs=3)
        self.create("OTHER", max_msgs=1)
        old = set().union(*(self.publish(f"{name}.old", 3) for name in ("JOBS", "EVENTS", "LOG")))
        self.publish("OTHER.old", 1)
        self.copy_at_night()
        for name in ("JOBS", "EVENTS"):
            self.client.receive(name, "worker", 3)
            self.await_count(name, 0)
        later = self.publish("LOG.new", 3) | self.publish("OTHER.new", 1)
        self.assert_merges(1, old | later, *(f"--keep-older-in={name}" for name in
                                             ("JOBS", "$G/EVENTS", "LOG")),
                           says="on purpose may be among")
        self.assertEqual(len(self.client.receive("JOBS", "worker", 3)), 3)
        self.assertIn("no input has a stream TYPO",
                      self.ended(64, "export", self.night, "--key", KEY, "--keep-older-in",
                                 "TYPO").stderr)

    def test_a_setting_that_differs_proves_nothing(self):
        self.create("COUNT")
        self.create("AGE", duplicate_window=10**8)
        self.create("EVENTS", {"filter_subject": "EVENTS.old"}, retention="interest")
        old = set().union(*(self.publish(f"{name}.old", 4) for name in ("COUNT", "AGE", "EVENTS")))
        self.copy_at_night()
        self.update("COUNT", max_msgs=1)
        self.update("AGE", max_age=10**8)
        self.await_count("AGE", 0)
        self.add_consumer("EVENTS", filter_subject="EVENTS.other")
        later = self.publish("COUNT.new", 1)
        groups, merge = self.account(1)
        for name in ("COUNT", "AGE"):
            self.assertEqual(groups[name], {("kept", "changed_setting"): 4})
        self.assertEqual([stream["changed_settings"][0] for stream in merge["streams"]],
                         ["max_age (none, later 100ms)", "max_msgs (none, later 1)",
                          "the filter of consumer worker (EVENTS.old, later EVENTS.other)"])
        if groups["EVENTS"]:  # Some releases keep the messages until their next start.
            self.assertEqual(groups["EVENTS"], {("kept", "changed_setting"): 4})
        self.assert_merges(1, old | later, "--keep-older",
                           says=r"differ in max_age \(none, later 100ms\)")

    def test_a_filter_does_not_hide_a_purge(self):
        self.create("JOBS", {"filter_subject": "JOBS.mail"}, retention="workqueue")
        self.publish("JOBS.mail", 3)
        self.copy_at_night()
        self.ask("STREAM.PURGE.JOBS")
        self.publish("JOBS.mail", 6)
        self.client.receive("JOBS", "worker", 6)
        self.await_count("JOBS", 0)
        self.assertEqual(self.account(1)[0], {"JOBS": {("set_aside", "deletion"): 3}})

    def test_a_purged_dead_letter_does_not_pass_for_acknowledged(self):
        self.create("JOBS", {"max_deliver": 2}, retention="workqueue")
        self.publish("JOBS.mail", 1)
        for _ in range(2):
            self.client.publish("$JS.API.CONSUMER.MSG.NEXT.JOBS.worker", b"1", "answer")
            self.client.publish(self.client.next().reply, b"-NAK")
        self.publish("JOBS.later", 1)
        self.client.receive("JOBS", "worker", 1)
        self.await_count("JOBS", 1)
        self.copy_at_night()
        self.ask("STREAM.PURGE.JOBS")
        self.assertEqual(self.account(1)[0], {"JOBS": {("set_aside", "deletion"): 1}})

    def test_one_tombstone_is_named_and_the_printed_command_undoes_it(self):
        self.create("LOG")
        old = self.publish("LOG.old", 3)
        self.copy_at_night()
        self.ask("STREAM.MSG.DELETE.LOG", seq=2)
        groups, merge = self.account(1)
        self.assertEqual(groups, {"LOG": {("left_out", "deletion"): 1}})
        self.assertNotIn(KEY, merge["command"])
        done = self.ended(1, *shlex.split(merge["command"].replace("KEY", KEY))[1:])
        self.assertEqual(payloads_in(done.stdout), old - {"LOG.old 1"})
        command = json.loads(done.stderr)["merge"]["streams"][0]["removals"][0]["command"]
        self.assertEqual(payloads_in(program.shell(command.replace("KEY", KEY)).stdout), old)
        both = self.folder / "both"
        for copy in (self.store, self.night):
            shutil.copytree(copy, both / copy.name)
        self.assertIn("1 left out", self.ended(1, "export", both, "--key", KEY).stderr)
        self.assertEqual(payloads_in(self.ended(0, "export", both, "--key", KEY,
                                                "--removal", "LOG=2").stdout), old)

    def test_times_order_the_copies_although_a_stream_has_begun_again(self):
        self.create("ORDERS")
        self.create("RETIRED")
        old = self.publish("ORDERS.old", 8) | self.publish("RETIRED.old", 2)
        self.copy_at_night()
        for name in ("ORDERS", "RETIRED"):
            self.ask(f"STREAM.DELETE.{name}")
        self.create("ORDERS")
        self.create("AUDIT")
        later = self.publish("ORDERS.new", 1) | self.publish("AUDIT.new", 2)
        self.assertEqual(self.account(1, "--set-aside-older")[0],
                         {"AUDIT": {}, "ORDERS": {("set_aside", "other_stream"): 8},
                          "RETIRED": {("set_aside", "none"): 2}})
        self.assert_merges(1, old | later, "--keep-older", says="added 1 to the sequences")

    def test_a_separate_server_is_no_older_copy(self):
        self.create("ORDERS")
        self.create("OWN")
        self.publish("ORDERS.east", 2)
        self.stop()
        self.start("west")
        self.create("ORDERS")
        self.publish("ORDERS.west", 1)
        self.stop()
        self.start("live")
        own = self.publish("OWN.east", 1)
        self.stop()
        self.start("west")
        self.publish("ORDERS.west", 9)
        self.stop()
        done = self.ended(0, "export", self.folder, "--key", KEY, "--set-aside-older")
        self.assertLessEqual(own, payloads_in(done.stdout))
        self.assertNotIn("older copy", done.stdout)

    def test_purged_messages_are_set_aside_unless_their_stream_is_named(self):
        self.create("JOBS", retention="workqueue")
        self.create("LOG")
        jobs, lines = self.publish("JOBS.old", 4), self.publish("LOG.old", 4)
        self.copy_at_night()
        for name in ("JOBS", "LOG"):
            self.ask(f"STREAM.PURGE.{name}")
        later = self.publish("LOG.new", 1)
        self.publish("JOBS.new", 1)
        self.client.receive("JOBS", "worker", 1)
        self.await_count("JOBS", 0)
        self.assert_merges(1, later, saved=jobs | lines, says="8 messages: 8 set aside")
        self.assert_merges(1, jobs | later, "--keep-older-in", "JOBS", saved=lines, says="4 kept")
        self.assertEqual(len(self.client.receive("JOBS", "worker", 4)), 4)
        self.assert_merges(0, later, "--set-aside-older", saved=jobs | lines)

    def test_the_messages_of_a_lost_consumer_return_even_if_it_was_created_again(self):
        lost = {}
        for name in ("GONE", "AGAIN"):
            self.create(name, retention="interest")
            lost[name] = self.publish(f"{name}.old", 4)
        self.copy_at_night()
        for name in ("GONE", "AGAIN"):
            self.ask(f"CONSUMER.DELETE.{name}.worker")
            self.await_count(name, 0)
        self.add_consumer("AGAIN")
        self.publish("AGAIN.new", 1)
        self.client.receive("AGAIN", "worker", 1)
        self.await_count("AGAIN", 0)
        self.assert_merges(1, lost["GONE"], passed=lost["AGAIN"],
                           says="only an older copy .* has the consumer worker")
        self.assert_merges(1, lost["GONE"] | lost["AGAIN"], "--keep-older", says="8 kept")
        for name in ("GONE", "AGAIN"):
            self.assertEqual(len(self.client.receive(name, "worker", 4)), 4)

    def test_erased_messages_never_return_even_if_they_look_purged(self):
        self.create("USERS")
        self.publish("USERS.old", 10)
        self.copy_at_night()
        later = self.publish("USERS.new", 1)
        for number in range(10):
            self.ask("STREAM.MSG.DELETE.USERS", seq=number + 1)
        self.assert_merges(1, later, says="left out 10 messages, sequence 1 to 10, without saving")

    def test_a_deleted_stream_is_named(self):
        self.create("LOG")
        self.create("JOBS")
        kept, deleted = self.publish("LOG.old", 1), self.publish("JOBS.old", 2)
        self.copy_at_night()
        self.ask("STREAM.DELETE.JOBS")
        if server_series() >= (2, 10):  # Release 2.9 records the time of each start.
            self.assert_merges(1, kept | deleted, "--set-aside-older",
                               says="no time shows which copy is older")
        self.stop()
        self.start("live")
        kept |= self.publish("LOG.new", 1)
        self.assert_merges(1, kept | deleted, says="JOBS: .*only an older copy .* has this stream")
        self.assert_merges(1, kept, "--set-aside-older", saved=deleted, says="has this stream")

    def test_a_backup_does_not_show_that_a_deleted_message_was_not_erased(self):
        self.create("USERS")
        self.publish("USERS.old", 3)
        self.copy_at_night()
        self.ask("STREAM.MSG.DELETE.USERS", seq=2)
        self.stop()
        for copy in (self.store, self.night):
            self.ended(0, "backup", copy, "--key", KEY, "--out", f"{copy}.backup")
        self.ended(1, "rescue", f"{self.store}.backup", f"{self.night}.backup", "--set-aside-older",
                   "--out", self.folder / "out")
        self.assertFalse((self.folder / "out.lost+found").exists())

    def test_rescue_gives_a_consumer_that_was_updated_to_memory_its_position_back(self):
        self.create("LOG")
        self.publish("LOG.old", 3)
        self.client.receive("LOG", "worker", 2)
        update = self.client.ask(
            "CONSUMER.DURABLE.CREATE.LOG.worker", stream_name="LOG",
            config={"durable_name": "worker", "ack_policy": "explicit", "mem_storage": True})
        if "error" in update:
            self.skipTest("this release refuses the update")
        program.wait_until(lambda: self.ask("CONSUMER.INFO.LOG.worker")["num_ack_pending"] == 0,
                           "the server does not take the acknowledgements")
        self.stop()
        self.assertIn("mem_storage", self.ended(1, "inspect", self.store, "--key", KEY,
                                                "--check").stdout)
        (self.folder / "out").mkdir()
        self.ended(0, "rescue", self.store, "--key", KEY, "--out", self.folder / "out/target")
        self.start("out")
        self.assertEqual(self.client.receive("LOG", "worker", 1)[0][0], 3)

    def test_an_empty_block_before_another_one_is_a_loss(self):
        if server_series() < (2, 10):
            self.skipTest("each block of release 2.9 has an index that shows the loss")
        self.create("LOG")
        self.publish("LOG.old", 8, THIRD_OF_BLOCK)
        self.server.stop(signal.SIGKILL)
        for number, code in ((3, 0), (2, 1)):
            (self.store / f"jetstream/$G/streams/LOG/msgs/{number}.blk").write_bytes(b"")
            self.ended(code, "rescue", self.store, "--key", KEY, "--out", self.folder / f"{number}")
        done = self.ended(2, "inspect", self.store, "--key", KEY)
        self.assertIn("A block is empty", done.stdout)


if __name__ == "__main__":
    unittest.main()
