"""`inspect` lists the removals of a stream, and a recovery undoes only the chosen ones."""
import json
import signal
import time
import unittest

from named_streams_test import ROLLUP, RecoveryTest
from older_copies_test import KEY, SMALL_BLOCKS, THIRD_OF_BLOCK
from support import program
from support.jetstream_client import server_series

UNDELETE = ("--keep-older-in", "S", "--undelete")


class RemovalTest(RecoveryTest):
    def erase(self, *sequences, stream="S"):
        for sequence in sequences:
            self.ask(f"STREAM.MSG.DELETE.{stream}", seq=sequence)

    def listed(self):
        self.stop()
        done = program.atrest("inspect", self.store, "--key", KEY, "--json")
        return json.loads(done.stdout)["removals"]

    def create_without_consumer(self, **settings):
        self.ask("STREAM.CREATE.S", name="S", subjects=["S.>"], **settings)

    def needs_tombstones(self):
        if server_series() < (2, 10):
            self.skipTest("this release does not record the order of removals")


class PurgeTest(RemovalTest):
    def erase_a_customer_and_purge(self, has_backup):
        """Returns what the stream keeps, what the purge takes, and what was erased."""
        self.needs_tombstones()
        self.create_without_consumer()
        kept, erased = self.publish("S.kept", 2), self.publish("S.customer", 3)
        purged = self.publish("S.early", 2)
        if has_backup:
            self.copy_at_night()
        self.erase(3, 4, 5)
        kept |= self.publish("S.later", 1)
        self.ask("STREAM.PURGE.S", filter="S.early")
        return kept, purged, erased

    def test_an_earlier_erasure_stays_out_unless_it_is_named(self):
        kept, purged, erased = self.erase_a_customer_and_purge(False)
        first, second = self.listed()
        self.assertEqual([(it["kind"], it["subjects"], it["messages"]) for it in (first, second)],
                         [("purge", ["S.customer"], 3), ("purge", ["S.early"], 2)])
        self.assertTrue(first["after"] < first["before"] <= second["after"])
        report, _ = self.rescue(3, *UNDELETE)
        self.assertEqual(self.served(), kept)
        self.assertRegex(report, r"undid no removal.*S.early.* --removal '\$G/S=6..7'")
        for named, wanted in (("S=7", purged), ("S=7,3", purged | erased),
                              ("S=4..6", {"S.customer 1", "S.customer 2", "S.early 0"})):
            _, saved = self.rescue(0, "--removal", named)
            self.assertEqual((self.served(), saved), (kept | wanted, set()))

    def test_a_backup_gives_back_no_erased_message(self):
        kept, purged, _ = self.erase_a_customer_and_purge(True)
        for code, options, wanted in ((0, ["--removal", "S=6"], purged), (3, UNDELETE, set()),
                                      (1, [], set())):
            _, saved = self.rescue(code, self.night, *options)
            self.assertEqual((self.served(), saved), (kept | wanted, set()))

    def test_the_last_of_two_purges_is_undone_and_the_other_is_listed(self):
        self.needs_tombstones()
        self.create_without_consumer()
        wanted, earlier = self.publish("S.kept", 1), self.publish("S.wanted", 2)
        self.ask("STREAM.PURGE.S", filter="S.wanted")
        wanted |= self.publish("S.accident", 3)
        self.ask("STREAM.PURGE.S", filter="S.accident")
        report, _ = self.rescue(0, *UNDELETE)
        self.assertEqual(self.served(), wanted)
        self.assertRegex(report, "Removed .*purge of 2 messages on S.wanted .sequence 2 to 3.")
        done = self.ended(0, "export", self.store, "--key", KEY, "--json", *UNDELETE)
        command = json.loads(done.stderr)["merge"]["streams"][0]["removals"][0]["command"]
        lines = program.shell(command.replace("KEY", KEY)).stdout.splitlines()
        self.assertEqual({json.loads(it)["payload"] for it in lines}, wanted | earlier)

    def test_an_erasure_after_the_accident_is_not_taken_for_it(self):
        self.create_without_consumer()
        kept, purged = self.publish("S.kept", 3), self.publish("S.accident", 4)
        self.ask("STREAM.PURGE.S", filter="S.accident")
        kept |= self.publish("S.later", 1)
        self.erase(2)
        self.rescue(0, *UNDELETE)
        self.assertEqual(self.served(), (kept - {"S.kept 1"}) | purged)

    def test_an_erasure_right_beside_a_purge_stays_out_and_is_named(self):
        self.create_without_consumer()
        wanted = self.publish("S.other.kept", 1)
        self.publish("S.order.bob", 1)
        wanted |= self.publish("S.order.al", 3)
        self.erase(2)
        self.ask("STREAM.PURGE.S", filter="S.order.al")
        self.assertIn("did not undelete 1 message, sequence 2", self.rescue(1, *UNDELETE)[0])
        self.assertEqual(self.served(), wanted)

    def test_a_purge_that_begins_with_the_first_message_is_undone_in_full(self):
        self.create_without_consumer()
        wanted = self.publish("S.accident", 2) | self.publish("S.kept", 1)
        self.put("S.accident", "third")
        self.put("S.accident", "fourth")
        self.ask("STREAM.PURGE.S", filter="S.accident")
        self.update("S", deny_purge=True)
        self.rescue(0, *UNDELETE)
        self.assertEqual(self.served(), wanted | {"third", "fourth"})

    def test_a_purge_that_has_emptied_later_blocks_is_not_called_complete(self):
        self.create_without_consumer(max_bytes=SMALL_BLOCKS)
        self.publish("S.kept", 1)
        self.publish("S.accident", 9, THIRD_OF_BLOCK)
        self.ask("STREAM.PURGE.S", filter="S.accident")
        self.stop()
        done = program.atrest("export", self.store, "--key", KEY, *UNDELETE)
        self.assertLess(len(done.stdout.splitlines()), 10)
        self.assertIn(done.returncode, (1, 2), done.stderr)

    def test_a_full_purge_that_hides_an_erasure_is_not_undone_by_default(self):
        self.create_without_consumer()
        older = self.publish("S.old", 3)
        self.copy_at_night()
        self.erase(2)
        self.ask("STREAM.PURGE.S")
        self.rescue(1, self.night)
        self.assertEqual(self.served(), set())
        report, _ = self.rescue(1, self.night, *UNDELETE)
        self.assertEqual(self.served(), older)
        self.assertIn("destroyed the traces of earlier ones", report)

    def test_an_empty_recovery_and_a_wrong_name_have_their_own_codes(self):
        self.create_without_consumer()
        kept = self.publish("S.kept", 2)
        self.assertEqual(self.listed(), [])
        self.assertIn("Nothing was undeleted", self.rescue(3, *UNDELETE)[0])
        self.assertEqual(self.served(), kept)
        for named, cause in (("S=2", "no removal"), ("T=2", "no input has"), ("S", "form"),
                             ("S=x", "x")):
            done = self.ended(64, "rescue", self.store, "--key", KEY, "--removal", named,
                              "--out", self.folder / "refused")
            self.assertRegex(done.stderr, f"--removal: .*{cause}")
        self.assertFalse((self.folder / "refused").exists())


class OtherKindsTest(RemovalTest):
    def test_a_lowered_limit_is_undone_with_room_for_new_messages(self):
        self.create_without_consumer()
        wanted = self.publish("S.old", 9)
        self.update("S", max_msgs=3)
        self.assertEqual([(it["kind"], it["messages"]) for it in self.listed()], [("limit", 6)])
        self.assertIn("max_msgs from 3 to none", self.rescue(1, *UNDELETE)[0])
        wanted |= self.publish("S.new", 20)
        self.assertEqual(self.served(), wanted)

    def test_a_lowered_limit_does_not_make_a_consumer_with_a_retry_repeat_its_work(self):
        self.create("S")
        self.publish("S.old", 9)
        self.reject("S")
        self.client.receive("S", "worker", 3)
        program.wait_until(lambda: not self.ask("CONSUMER.INFO.S.worker")["num_ack_pending"],
                           "the server does not take the acknowledgements")
        position = self.ask("CONSUMER.INFO.S.worker")["delivered"]["stream_seq"]
        self.update("S", max_msgs=2)
        self.rescue(1, *UNDELETE)
        self.assertEqual(self.client.receive("S", "worker", 1)[0][0], position + 1)

    def test_the_consumers_of_a_stream_that_was_created_again_are_named(self):
        self.create("S")
        self.publish("S.old", 2)
        self.copy_at_night()
        self.ask("STREAM.DELETE.S")
        self.create_without_consumer()
        self.publish("S.new", 1)
        report, _ = self.rescue(1, self.night, "--key", KEY, *UNDELETE)
        self.assertIn("left out 1 consumer that only the older copy has (worker)", report)
        self.assertNotRegex(report, "decrypts 0|10104")

    def test_export_doubts_what_a_limit_may_have_removed_before_a_kill(self):
        self.needs_tombstones()
        self.create_without_consumer(max_msgs=2)
        old = self.publish("S.old", 6)
        meta = self.store / "jetstream/$G/streams/S/meta.inf"
        stored_ns = time.time_ns()
        program.wait_until(lambda: self.update("S", max_msgs=9)
                           or meta.stat().st_mtime_ns > stored_ns, "the update is not stored")
        self.publish("S.new", 1)
        self.server.stop(signal.SIGKILL)
        lines = self.ended(0, "export", self.store, "--key", KEY).stdout.splitlines()
        self.assertEqual({it["payload"] for it in map(json.loads, lines) if "doubt" in it}, old)

    def test_a_key_that_was_purged_earlier_stays_purged(self):
        self.ask("STREAM.CREATE.KV_b", name="KV_b", subjects=["$KV.b.>"], deny_delete=True,
                 max_msgs_per_subject=1, allow_rollup_hdrs=True, discard="new")
        for key in ("kept", "token", "a", "b"):
            self.put(f"$KV.b.{key}", key)
        self.put("$KV.b.token", **{"KV-Operation": "PURGE"}, **ROLLUP)
        self.put("$KV.b.later", "later")
        for key in "ab":
            self.put(f"$KV.b.{key}", **{"KV-Operation": "DEL"})
        self.assertEqual([(it["kind"], it["subjects"]) for it in self.listed()],
                         [("keys", ["$KV.b.token"]), ("keys", ["$KV.b.a", "$KV.b.b"])])
        self.rescue(0, "--keep-older-in", "KV_b", "--undelete")
        self.assertEqual(self.served(), {"kept", "later", "a", "b", ""})

    def test_the_finished_jobs_of_a_purged_queue_stay_finished(self):
        self.needs_tombstones()
        self.create("S", retention="workqueue")
        self.publish("S.done", 3)
        self.client.receive("S", "worker", 3)
        self.await_count("S", 0)
        waiting = self.publish("S.waiting", 4) | self.publish("S.kept", 1)
        self.ask("STREAM.PURGE.S", filter="S.waiting")
        self.rescue(1, *UNDELETE)
        self.assertEqual(self.served(), waiting)
        self.assertEqual(len(self.client.receive("S", "worker", 5)), 5)

    def test_an_erased_job_of_a_queue_with_a_retry_is_not_saved(self):
        self.create("S", retention="workqueue")
        self.publish("S.job", 4)
        self.copy_at_night()
        self.reject("S")
        self.reject("S")
        self.erase(3)
        self.client.receive("S", "worker", 3)
        self.await_count("S", 0)
        self.assertNotIn("S.job 2", self.rescue(1, self.night)[1])


if __name__ == "__main__":
    unittest.main()
