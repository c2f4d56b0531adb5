#!/usr/bin/env python3
"""Known defects are recognised anywhere, and hide only themselves: known_defects_test.py ATREST."""
import json
import shlex
import unittest

from support.jetstream_client import SERVER, server_series
from support.program import ProgramTest, atrest

# FAULT strikes before each start whose number, counted from 0, matches the pattern START.
WRAPPER = r"""#!/bin/bash
for a; do [ "$before" = -c ] && conf=$a; before=$a; done
[ -n "$conf" ] || exec SERVER "$@"
store=$(printf %b "$(sed -n 's/^ *store_dir: "\(.*\)"/\1/p' "$conf")")
starts=$(cat "$conf.starts" 2>/dev/null || echo 0)
echo $((starts + 1)) >"$conf.starts"
[[ $starts != START ]] || (cd "$store/jetstream/\$G/streams" 2>/dev/null && { FAULT; })
exec SERVER "$@"
"""
# Each scenario has a known loss in Debian's releases. The fault leaves its message as it is, but
# destroys more. The members are the series that have the defect, the defect, the scenario, the
# start before which the fault strikes, the fault, and a part of the new failure.
LARGER_LOSSES = [
    ({9}, "js-19", "bystanders/no_key", 2, "rm -r OTHER", "the stream OTHER is lost"),
    ({10}, "js-19", "bystanders/wrong_key", 2, "rm -r OTHER", "the stream OTHER is lost"),
    ({9, 10}, "js-3", "bystanders/update", 2, "rm -r OTHER/obs/*", "audit of OTHER is lost"),
    ({10}, "js-22", "bystanders/early_kill", 3, "rm OTHER/msgs/*", "acked and lost: OTHER:1"),
    ({10}, "js-18", "keys/rotation_keeps_consumers", 1, "rm ORDERS/msgs/*.blk", "lost: ORDERS:1"),
    ({10}, "js-40", "damage/bad_block_key", 1, "rm -r ORDERS", "the stream ORDERS is lost"),
]
# Under the wrong key or none, an application creates its stream again, which is js-19.
OWN_SCENARIO = {
    "title": "My application survives a mistake", "requirement": ["J-wrong-key"],
    "suite": "conformance", "level": "MUST", "needs": ["file", "jetstream"],
    "keys": {"A": "the right key of mine", "B": "the wrong key of mine"},
    "steps": [{"start": {"key_option": "A"}}, {"make_stream": {"stream": "MINE"}},
              {"publish": {"channel": "MINE", "payloads": ["a message of mine"]}}, {"stop": {}},
              {"start": {}}, {"make_stream": {"stream": "MINE"}}, {"stop": {}},
              {"start": {"key_option": "A"}},
              {"read": {"channel": "MINE", "from": "first"}, "as": "all"}],
    "expect": [{"step": "all", "receives": [[1, "a message of mine"]]}]}


@unittest.skipUnless(SERVER, "there is no nats-server")
class KnownDefectsTest(ProgramTest):
    def wrapper(self, start, fault):
        text = WRAPPER.replace("SERVER", shlex.quote(str(SERVER))).replace("FAULT", fault)
        return self.write("wrapper", text.replace("START", str(start)), True)

    def fuzz(self, *arguments):
        path = self.folder / "fuzz.json"
        code = atrest("fuzz", *arguments, "--json-file", path).returncode
        return code, json.loads(path.read_text())

    def test_a_larger_loss_fails_the_job(self):
        losses = [loss[1:] for loss in LARGER_LOSSES if server_series()[1] in loss[0]]
        if not losses:
            self.skipTest("the losses are those of Debian's releases")
        for defect, name, start, fault, failure in losses:
            with self.subTest(name):
                arguments = ("--ci", f"jetstream/{name}", "--server")
                code, stock = self.report("run", *arguments, SERVER)
                self.assertEqual((code, stock["scenarios"][0]["defect"]), (0, defect))
                code, worse = self.report("run", *arguments, self.wrapper(start, fault))
                [scenario] = worse["scenarios"]
                self.assertEqual((code, scenario["message"]), (1, stock["scenarios"][0]["message"]))
                self.assertRegex(json.dumps(scenario["findings"]),
                                 f'beyond the known defect {defect}: [^"]*{failure}')

    def test_a_crash_after_the_last_step_is_beyond_the_defect(self):
        if server_series() != (2, 10):
            self.skipTest("the defect is that of Debian 13's release")
        code, document = self.report("run", "--ci", "jetstream/damage/bad_block_key", "--server",
                                     self.wrapper(2, "kill -SEGV $$"))
        self.assertIn("beyond the known defect js-40: the target ended by itself",
                      json.dumps(document["scenarios"][0]["findings"]))
        self.assertEqual(code, 1)

    def test_a_lookup_that_misses_a_message_is_a_loss_only_if_a_read_misses_it_too(self):
        arguments = ("run", "jetstream/lookups/last_in_earlier_block", "--server")
        code, document = self.report(*arguments, self.wrapper(1, "rm STATE/msgs/1.*"))
        [effect] = document["scenarios"][0]["effects"]
        self.assertEqual((code, effect["effect"], effect["sequences"][0]), (1, "messages_lost", 1))
        if server_series() <= (2, 11):
            _, document = self.report("run", "jetstream/lookups/last_after_delete", "--server",
                                      SERVER)
            self.assertEqual(document["scenarios"][0]["effects"], [
                {"effect": "wrong_answer", "stream": "ORDERS", "consumer": "", "sequences": [2]}])

    def test_damage_in_one_stream_explains_no_loss_in_another(self):
        damage = {"op": "truncate", "file": "jetstream/$G/streams/MINE/msgs/1.key", "size": 40}
        steps = [*OWN_SCENARIO["steps"][:3], {"make_stream": {"stream": "OTHER"}},
                 {"publish": {"channel": "OTHER", "payloads": [{"series": "other", "count": 5}]}},
                 {"stop": {}}, {"tamper": [damage]}, {"start": {"key_option": "A"}}]
        file = self.write("mine.json", json.dumps({
            **OWN_SCENARIO, "requirement": ["H-refusal"], "suite": "hardening", "level": "SHOULD",
            "expect": "ideal", "steps": steps}))
        server = self.wrapper("*", '[ "$(stat -c %s MINE/msgs/1.key)" != 40 ] || rm -r OTHER')
        [scenario] = self.report("replay", file, "--strict", "--server", server)[1]["scenarios"]
        self.assertEqual({(effect["effect"], finding["defect"])
                          for finding in [scenario, *scenario["findings"]]
                          for effect in finding.get("effects", ()) if effect["stream"] == "OTHER"},
                         {("stream_lost", "")})

    def test_a_server_that_destroys_what_it_refuses_fails(self):
        stream = "jetstream/$G/streams/MINE"
        damage = {"tamper": [{"op": "remove", "file": f"{stream}/meta.sum"}]}
        scenario = {**OWN_SCENARIO, "requirement": ["H-refusal"], "suite": "hardening",
                    "level": "SHOULD", "expect": "ideal",
                    "steps": [*OWN_SCENARIO["steps"][:4], damage, {"start": {"key_option": "A"}}]}
        file = self.write("mine.json", json.dumps(scenario))
        arguments = ("replay", file, "--strict", "--server")
        self.ended(0, *arguments, SERVER)
        destroyer = self.wrapper("*", "[ -f MINE/meta.sum ] || rm -f MINE/msgs/1.blk")
        code, document = self.report(*arguments, destroyer)
        self.assertNotEqual(code, 0)
        self.assertRegex(document["scenarios"][0]["message"],
                         "undoing the removal of MINE/meta.sum does not bring back .*1.blk")

    def test_a_list_that_names_a_defect_accepts_no_greater_loss_in_its_scenario(self):
        known = self.folder / "known.txt"
        job = ("run", "--ci", "jetstream/bystanders/update", "--known-failures", known, "--server")
        self.ended(0, *job, SERVER, "--update")
        self.assertRegex(known.read_text(), r"(?m)^js-3 ")
        self.ended(0, *job, SERVER)
        self.assertIn("the stream OTHER is lost",
                      self.ended(1, *job, self.wrapper(2, "rm -r OTHER")).stdout)

    def test_a_saved_run_is_judged_alike(self):
        server, kept = self.wrapper(2, "rm -r OTHER"), self.folder / "kept"
        self.ended(1, "run", "jetstream/bystanders/update", "--server", server, "--keep", kept)
        self.assertIn("the stream OTHER is lost", self.ended(1, "judge", kept).stdout)

    def test_a_scenario_of_ones_own_is_recognised_only_with_its_trigger(self):
        scenario = json.loads(json.dumps(OWN_SCENARIO))
        if server_series() == (2, 10):
            scenario["steps"][4] = {"start": {"key_option": "B"}}
        file = self.write("mine.json", json.dumps(scenario))
        code, document = self.report("replay", file, "--server", SERVER)
        self.assertEqual((code, document["scenarios"][0]["defect"]), (1, "js-19"))
        del scenario["steps"][5]
        file = self.write("mine.json", json.dumps(scenario))
        code, document = self.report("replay", file, "--server", self.wrapper(2, "rm -r MINE"))
        self.assertEqual((code, document["scenarios"][0].get("defect", "")), (1, ""))

    def test_fuzz_counts_known_defects_and_fails_on_new_ones(self):
        # The first case creates a stream without the key, or under a wrong one.
        seed = 696 if server_series() == (2, 9) else 7
        arguments = ("--property", "property/jetstream/mistakes", "--seed", seed, "--cases", 3,
                     "--steps", 10, "--strict", "--server")
        code, document = self.fuzz(*arguments, SERVER)
        self.assertFalse(any(one["defect"] and one["fails_run"] for one in document["failures"]))
        self.assertEqual(code, any(one["fails_run"] for one in document["failures"]))
        self.assertIn("js-19", [defect["id"] for defect in document["known_defects"]])
        path = self.folder / "faulty.json"
        faulty = self.wrapper(2, "rm -f */msgs/*.blk")
        log = self.ended(1, "fuzz", *arguments, faulty, "--json-file", path).stdout
        self.assertEqual(json.loads(path.read_text())["failures"][0]["defect"], "")
        self.assertRegex(log, "is not a known defect.* --baseline ")
        code, document = self.fuzz(*arguments, SERVER, "--known-failures", "none")
        self.assertEqual((code, document["known_defects"]), (1, []))


if __name__ == "__main__":
    unittest.main()
