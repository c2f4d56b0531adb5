#!/usr/bin/env python3
"""What a recovery loses or changes is found and reproduced: recovered_state_test.py ATREST."""
import json
import os
import shlex
import subprocess
import unittest

from support.faulty_builds import damaging, meddling
from support.jetstream_client import SERVER
from support.program import ProgramTest

AGES = 'api("STREAM.UPDATE.ORDERS", config("STREAM.INFO.ORDERS", max_age=240 * 10**9))'
EXPIRES = ('api("CONSUMER.DURABLE.CREATE.ORDERS.billing", {"stream_name": "ORDERS", "config": '
           'config("CONSUMER.INFO.ORDERS.billing", inactive_threshold=120 * 10**9)})')
NO_LIST = 'mappings: {"$JS.API.CONSUMER.NAMES.ORDERS": "nowhere"}'
START, STOP = {"start": {"key_option": "K"}}, {"stop": {}}
PLAIN = {"start": {}}  # On 2.10, a kill would cost an encrypted stream (js-22).
STREAM = {"make_stream": {"stream": "ORDERS", "allow_direct": True}}
CONSUMER = {"make_consumer": {"stream": "ORDERS", "consumer": "billing"}}
PUBLISH = {"publish": {"channel": "ORDERS", "payloads": [{"series": "order number", "count": 3}]}}
READ = {"read": {"channel": "ORDERS", "from": "first"}}


@unittest.skipUnless(SERVER, "there is no nats-server")
class RecoveredStateTest(ProgramTest):
    def build(self, fault):
        return meddling(self, "build", fault)

    def configured(self, edit):
        """A build that first runs `edit` on its configuration file, $conf."""
        return self.write("build", '#!/bin/bash\nfor a; do [ "$before" = -c ] && conf=$a; before=$a'
                          f'; done\n[ -z "$conf" ] || {edit}\nexec "{SERVER}" "$@"\n', True)

    def scenario(self, *steps):
        return self.write("steps.json", json.dumps({
            "title": "All is kept", "requirement": ["J-kept"], "suite": "conformance",
            "level": "MUST", "needs": ["file", "jetstream", "kill"],
            "keys": {"K": "the key of today, 32 bytes long!"}, "expect": "model", "steps": steps}))

    def replay(self, code, server, *steps):
        done = self.ended(code, "replay", self.scenario(*steps), "--server", server, "--exit-code",
                          "--keep", self.folder / "kept")
        return " ".join(done.stdout.split())

    def check_script(self, request, codes):
        script = min(self.folder.glob("kept/**/reproduce.sh"))
        self.assertIn(request, script.with_name("REPORT.md").read_text())
        for server, code in codes.items():
            done = subprocess.run(["bash", script, server], capture_output=True, text=True,
                                  timeout=300, env={**os.environ, "TMPDIR": str(self.folder)})
            self.assertEqual((done.returncode, done.stderr), (code, ""), done.stdout)

    def test_creating_again_covers_nothing_up(self):
        steps = (START, STREAM, CONSUMER, STOP, START, STREAM, CONSUMER)
        self.replay(0, SERVER, *steps)
        for fault, text, request in (
                (EXPIRES, "changed its setting inactive_threshold", "config.inactive_threshold"),
                ('api("CONSUMER.DELETE.ORDERS.billing")', "billing of ORDERS no longer exists",
                 "CONSUMER.INFO"),
                ('api("STREAM.DELETE.ORDERS")', "stream ORDERS no longer exists", "STREAM.INFO")):
            build = self.build(fault)
            self.assertIn(text, self.replay(1, build, *steps))
            self.check_script(request, {build: 1, SERVER: 0})

    def test_a_client_may_update_a_recovered_consumer(self):
        update = {"make_consumer": {**CONSUMER["make_consumer"], "description": "a later remark"}}
        self.replay(0, SERVER, START, STREAM, CONSUMER, STOP, START, update, {"kill": {}}, START)

    def test_a_written_scenario_compares_settings(self):
        job = ("run", "--ci", "jetstream/restart/three_starts", "--server", self.build(AGES))
        self.assertIn("max_age", self.ended(1, *job).stdout)

    def crash(self, code, build, *more):
        workload = self.scenario(PLAIN, STREAM, CONSUMER, PUBLISH, {**PUBLISH, "as": "crash-from"},
                                 STOP)
        done = self.ended(code, "replay", workload, "--server", build, "--exit-code", "--model",
                          "kill", *more)
        return " ".join(done.stdout.split())

    def test_a_crash_state_keeps_its_settings(self):
        build = self.build(AGES)
        self.assertIn("its setting max_age", self.crash(1, build, "--keep", self.folder / "kept"))
        self.check_script("config.max_age", {build: 1, SERVER: 0})
        state = min(self.folder.glob("kept/**/state.json")).parent
        self.ended(1, "replay", state, "--server", build, "--exit-code")

    def test_a_single_loss_without_a_crash_excuses_nothing(self):
        build = self.build('is_first() and api("STREAM.PURGE.ORDERS")')
        self.assertIn("in one of two starts", self.crash(1, build))

    def test_a_state_that_cannot_be_read_is_undecided(self):
        build = self.configured(f'echo {shlex.quote(NO_LIST)} >>"$conf"')
        self.assertIn("does not report its state",
                      self.replay(2, build, START, STREAM, CONSUMER, STOP))
        workload = self.scenario(PLAIN, STREAM, CONSUMER, {**PUBLISH, "as": "crash-from"}, STOP)
        self.ended(2, "crash", workload, "--server", build, "--model", "kill",
                   "--known-failures", "none")

    def test_a_release_must_accept_its_own_options(self):
        build = self.configured('sed -i s/max_file_store/max_folder_store/ "$conf"')
        steps = self.scenario({"start": {"key_option": "K", "tuning": "limits"}}, STREAM, PUBLISH)
        self.ended(1, "replay", steps, "--server", build)

    def test_a_read_that_nobody_judges_is_undecided(self):
        damage = {"tamper": [{"op": "remove", "file": "jetstream/$G/streams/ORDERS/meta.inf"}]}
        self.assertIn("the model promises nothing",
                      self.replay(2, SERVER, START, STREAM, PUBLISH, STOP, damage, START, READ))

    def test_two_limits_excuse_only_what_they_crowd_out(self):
        stream = {"make_stream": {"stream": "ORDERS", "max_messages": 100,
                                  "max_messages_per_subject": 10}}
        self.assertNotRegex(self.replay(1, self.build('api("STREAM.PURGE.ORDERS")'), START, stream,
                                        PUBLISH, {"kill": {}}, START, READ), r"js-4\b")

    def test_a_script_repeats_lookups(self):
        build = self.build('api("STREAM.MSG.DELETE.ORDERS", {"seq": 3})')
        last = {"stream": "ORDERS", "find": "last", "filters": ["ORDERS"]}
        self.replay(1, build, START, STREAM, PUBLISH, {"list_stream": {"stream": "ORDERS"}},
                    {"look_up": last}, STOP, START, {"look_up": {**last, "direct": True}})
        self.check_script("last_by_subj", {build: 1, SERVER: 0})

    def test_a_script_asks_for_the_wrong_number(self):
        self.ended(0, "run", "jetstream/state/ack_after_subject_purge", "--server", SERVER,
                   "--keep", self.folder / "kept")
        self.check_script("CONSUMER.INFO.ORDERS.billing", {SERVER: 1})

    def test_a_history_ends_where_it_needs_a_lost_consumer(self):
        build = self.build('api("CONSUMER.DELETE.ORDERS.billing")')
        removal = {"remove_consumer": {"stream": "ORDERS", "consumer": "billing"}}
        steps = self.scenario(START, STREAM, CONSUMER, PUBLISH, STOP, START, removal)
        code, report = self.report("replay", steps, "--server", build)
        self.assertEqual(code, 1)
        self.assertIn("billing of ORDERS is lost", report["scenarios"][0]["message"])
        self.assertNotIn("remove consumer", " ".join(report["scenarios"][0]["trace"]))

    def test_a_single_loss_on_all_nodes_is_no_disturbance(self):
        build = damaging(self, "build", '[ -d ORDERS ] && mkdir "$0.${store##*/}" 2>&- && '
                         'rm -r ORDERS && touch ORDERS')
        self.assertIn("ORDERS is lost", self.ended(1, "run", "--ci", "jetstream/cluster/restart",
                                                   "--server", build).stdout)


if __name__ == "__main__":
    unittest.main()
