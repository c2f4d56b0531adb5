#!/usr/bin/env python3
"""The rows try every short history: short_histories_test.py PATH-TO-ATREST."""
import json
import pathlib
import re
import sys
import unittest

from support import ROOT
from support.faulty_builds import meddling
from support.jetstream_client import SERVER, server_series
from support.program import ProgramTest

SWITCH = "short/aes_to_chacha/after_stop"
SWITCH_BACK = "short/chacha_to_aes/after_stop"
HAS_KEY = 'grep -q "^ *key:" "$conf"'
HAS_WRONG_KEY = 'grep -q pG6kXe9uNa1Q "$conf"'
# It runs the adapter that its arguments name, and refuses each wait.
WAITLESS = """import runpy, sys, atrest_adapter
def refuse(adapter, request):
    open(__file__ + ".asked", "w").close()
    return {"unimplemented": "no such request"}
atrest_adapter.Adapter.wait = refuse
del sys.argv[0]
runpy.run_path(sys.argv[0], run_name="__main__")
"""
# It never answers a read of the channel of "plain: no step".
HANGING = """import runpy, sys, threading, atrest_adapter
read = atrest_adapter.Adapter.read
def hang(adapter, request):
    if request["channel"] == "S1":
        threading.Event().wait()
    return read(adapter, request)
atrest_adapter.Adapter.read = hang
del sys.argv[0]
runpy.run_path(sys.argv[0], run_name="__main__")
"""
# It withholds the messages of "used: read" once, and its next read ends with MISHAP.
LOSING_ONCE = """import os, runpy, sys, threading, atrest_adapter
read = atrest_adapter.Adapter.read
def fail(adapter, request):
    open(__file__ + ".mishap", "w").close()
    MISHAP
def lose(adapter, request):
    global read
    answer = read(adapter, request)
    if request["channel"] != "U7" or os.path.exists(__file__ + ".mishap"):
        return answer
    read = fail
    return {"messages": []}
atrest_adapter.Adapter.read = lose
del sys.argv[0]
runpy.run_path(sys.argv[0], run_name="__main__")
"""

IN_USE = ("used", "used_queue", "used_interest", "unread")


def empty_kinds():
    return 4 if server_series() < (2, 10) else 6


def kinds_of_stream():
    return empty_kinds() + len(IN_USE)


def store(*traits):
    return "--target", (f"stdio:{sys.executable} -BS adapters/testing/journal_store.py "
                        + " ".join(("two-ciphers", "silent", *traits)))


def row_of(report, name):
    return next(row for row in report["scorecard"]["rows"] if row["id"] == name)


def harm_in(report):
    return [(group["shortest"], group["count"], group["defect"]) for trial in report["scenarios"]
            for group in trial.get("enumeration", {}).get("differences", []) if group["is_harm"]]


class AdapterTest(ProgramTest):
    def test_a_fault_that_needs_one_pair_of_steps_fails_with_exactly_that_history(self):
        code, report = self.report("run", SWITCH, *store("drops-a-pair"), "--depth", 1)
        self.assertEqual((code, row_of(report, "cipher-switch")["bound"]["depth"]), (0, 1))
        code, report = self.report("run", SWITCH, *store("drops-a-pair"),
                                   "--keep", self.folder / "kept")
        self.assertEqual((code, row_of(report, "cipher-switch")["result"]), (1, "fails"))
        self.assertEqual({found[:2] for found in harm_in(report)}, {("plain: large, empty", 1)})
        found = report["scenarios"][0]["enumeration"]
        self.assertGreater(found["pairs"]["covered"], len(found["pairs"]["values"]))
        saved = found["differences"][0]["file"]
        self.ended(1, "replay", saved, "--exit-code", *store("drops-a-pair"))
        self.ended(0, "replay", saved, "--exit-code", *store())

    def test_the_files_are_searched_for_the_payloads_of_each_history(self):
        code, report = self.report("run", "short/encrypted/after_kill", *store("copies-a-pair"))
        self.assertEqual((code, row_of(report, "payloads")["result"]), (1, "fails"))
        self.assertEqual(harm_in(report), [("plain: large, empty", 1, "")])

    def test_a_leak_that_the_control_shares_fails_the_category_of_its_secret(self):
        for leak, requirement, row in (("payload", "D-01", "payloads"),
                                       ("key", "H-key-on-disk", "payloads"),
                                       ("log", "H-secret-in-log", "logs"),
                                       ("key-to-log", "H-secret-in-log", "logs")):
            with self.subTest(leak):
                code, report = self.report("run", "--ci", SWITCH_BACK, "--depth", 1,
                                           *store(f"second-leaks-{leak}"))
                [failure] = report["scorecard"]["failures"]
                self.assertEqual((code, failure["requirement"], row_of(report, row)["result"]),
                                 (1, requirement, "fails"))

    def test_the_control_of_a_change_that_is_not_made_is_searched_too(self):
        for trait in ("fixed", "lacks-switch"):
            with self.subTest(trait):
                job = ("run", "--ci", SWITCH_BACK, "--depth", 1)
                card = self.report(*job, *store(trait))[1]["scorecard"]
                self.assertEqual(card["counts"]["skipped"], 1)
                code, report = self.report(*job, *store(trait, "second-leaks-payload"))
                self.assertEqual((code, harm_in(report)), (1, [("plain: large", 2, "")]))

    def test_an_adapter_without_wait_gets_all_histories(self):
        adapter = self.write("waitless.py", WAITLESS)
        code, report = self.report("run", SWITCH, "--depth", 1, "--target",
                                   store()[1].replace("-BS ", f"-BS {adapter} "))
        bound = row_of(report, "cipher-switch")["bound"]
        self.assertEqual((code, bound["tried"]), (0, bound["histories"]))
        self.assertTrue(pathlib.Path(f"{adapter}.asked").exists())

    def test_a_refusal_is_no_failure_unless_it_destroys_something(self):
        code, report = self.report("run", "short", *store("fixed"), "--depth", 1)
        counts = report["scorecard"]["counts"]
        self.assertEqual((code, counts["skipped"], counts["passed"]), (0, 6, 6))
        code, report = self.report("run", "short/wrong_key", *store("discards-on-key"),
                                   "--depth", 1)
        self.assertEqual((code, report["scorecard"]["counts"]["failed"]), (1, 1))
        self.assertIn("plain: one", [found[0] for found in harm_in(report)])

    def test_a_store_that_has_refused_a_change_is_opened_with_its_old_settings(self):
        for test, cause in (("first_key", "plaintext"), ("aes_to_chacha", "cipher")):
            for fault in ("discards", "breaks"):
                with self.subTest(test=test, fault=fault):
                    code, report = self.report("run", "--ci", f"short/{test}", "--depth", 0,
                                               *store("fixed", f"{fault}-on-{cause}"))
                    self.assertEqual((code, [(one["id"].split("/")[2], one["verdict"])
                                             for one in report["scenarios"]]),
                                     (1, [("after_stop", "skipped"), ("after_kill", "fail")]))

    def test_a_loss_at_a_refusal_is_saved_and_can_be_accepted(self):
        faulty = store("fixed", "discards-on-plaintext")
        job = ("run", "--ci", "short/first_key/after_kill", "--depth", 0, *faulty)
        _, report = self.report(*job, "--keep", self.folder / "kept")
        saved = report["scenarios"][0]["enumeration"]["differences"][0]["file"]
        self.ended(1, "replay", saved, "--exit-code", *faulty)
        self.ended(0, "replay", saved, "--exit-code", *store("fixed"))
        self.ended(1, *job, "--baseline", store("fixed")[1])
        self.ended(0, *job, "--baseline", faulty[1])

    def test_a_baseline_and_an_updated_list_accept_only_what_they_have(self):
        job = ("run", "--ci", "short/wrong_key/after_kill", "--depth", 1, *store("discards-on-key"))
        self.ended(0, *job, "--baseline", store("discards-on-key")[1])
        self.ended(1, *job, "--baseline", store()[1])
        known = ("--known-failures", self.folder / "known.txt")
        self.ended(0, *job, *known, "--update")
        self.ended(0, *job, *known)

    def test_a_hang_hides_no_loss_and_is_worse_than_a_baseline_that_answers(self):
        adapter = self.write("hanging.py", HANGING)

        def hanging(*traits):
            return "--target", store(*traits)[1].replace("-BS ", f"-BS {adapter} ")

        job = ("run", "short/wrong_key/after_kill", "--depth", 1, "--answer-ms", 500)
        code, report = self.report(*job, *hanging("discards-on-key"))
        self.assertEqual((code, report["scenarios"][0]["verdict"]), (1, "timeout"))
        self.assertIn("plain: one", [found[0] for found in harm_in(report)])
        code, report = self.report(*job, *hanging(), "--baseline", store()[1])
        self.assertEqual((code, harm_in(report)), (1, [("plain: no step", 1, "")]))
        self.assertIn("does not answer read", report["scenarios"][0]["message"])


class RareLossTest(ProgramTest):
    def test_a_rare_loss_counts_although_a_later_step_has_to_be_repeated(self):
        for name, mishap in (("undecided", "os._exit(125)"), ("hang", "threading.Event().wait()")):
            with self.subTest(name):
                adapter = self.write(f"{name}.py", LOSING_ONCE.replace("MISHAP", mishap))
                target = store()[1].replace("-BS ", f"-BS {adapter} ")
                code, report = self.report("run", SWITCH, "--depth", 1, "--answer-ms", 2000,
                                           "--target", target)
                self.assertTrue(pathlib.Path(f"{adapter}.mishap").exists())
                self.assertEqual((code, harm_in(report)), (1, [("used: read", 1, "")]))


class ReportTest(ProgramTest):
    def test_a_row_states_its_bound_in_every_report(self):
        page = self.folder / "report.html"
        job = ("run", "wrong-key", "--target", "inproc", "--quick")
        code, report = self.report(*job, "--html", page)
        bound = row_of(report, "wrong-key")["bound"]
        self.assertEqual((code, bound["depth"], bound["tried"]), (0, 1, bound["histories"]))
        sentence = f"all {bound['histories']} operation sequences of up to 1 step were tried"
        self.assertIn(sentence, page.read_text())
        self.assertIn(sentence, " ".join(self.ended(0, *job).stdout.split()))

    def test_each_trial_counts_in_the_row_of_its_change(self):
        _, report = self.report("run", "short", "--target", "inproc", "--depth", 0)
        rows = {one["id"].split("/")[1]: one["row"] for one in report["scenarios"]}
        self.assertEqual(rows, {"encrypted": "payloads", "first_key": "plaintext-store",
                                "aes_to_chacha": "cipher-switch", "chacha_to_aes": "cipher-switch",
                                "wrong_key": "wrong-key", "no_key": "wrong-key"})

    def test_each_trial_of_a_group_shows_where_its_own_time_went(self):
        path = self.folder / "run.json"
        profile = self.ended(0, "run", "short/*/after_stop", "--target", "reference", "--depth", 1,
                             "--profile", "--json-file", path).stderr
        trials = json.loads(path.read_text())["scenarios"]
        self.assertEqual(len(trials), 6)
        for trial in trials:
            seconds = trial["enumeration"]["seconds"]
            self.assertEqual({phase for phase in seconds if seconds[phase] > 0}, {
                "setup", "starts", "stops", "clients", "waits", "files", "judging"}, trial["id"])
            self.assertAlmostEqual(sum(seconds.values()), trial["seconds"], places=2)
            self.assertRegex(profile, rf"(?m)^{trial['id'].removeprefix('short/')}( +\d+){{7}}$")
        self.assertRegex(profile, r"(?m)^steps of clients +[1-9]")


@unittest.skipUnless(SERVER, "there is no nats-server")
class JetstreamTest(ProgramTest):
    def build(self, script, when='grep -qi chacha "$conf"'):
        """A build that runs `script` in the folder of its streams before certain starts."""
        return self.write("build", f"""#!/bin/bash
for a; do [ "$before" = -c ] && conf=$a; before=$a; done
streams=$(dirname "$conf")/store/jetstream/\\$G/streams
if [ -n "$conf" ] && {when}; then
  [ ! -d "$streams" ] || cd "$streams"
  [ ! -d "$streams" ] || {{ {script}; }}
fi
exec "{SERVER}" "$@"
""", is_program=True)

    def test_compact_rewrites_its_block_and_trim_leaves_the_purged_records(self):
        seen = self.folder / "seen"
        build = self.build(f"mkdir {seen} 2>/dev/null && cp -r . {seen}", when=HAS_KEY)
        self.ended(0, "run", "short/first_key/after_stop", "--depth", 1, "--server", build)
        # These are "plain: compact" and "plain: trim".
        compacted, trimmed = ((seen / name / "msgs/1.blk").read_bytes()
                              for name in (f"S{step * empty_kinds() + 1}" for step in (7, 8)))
        self.assertEqual((compacted.count(b"#000001"), compacted.count(b"#000004")), (0, 1))
        self.assertEqual((trimmed.count(b"#000001"), trimmed.count(b"#000004")),
                         (int(server_series() >= (2, 10)), 1))

    def test_every_step_takes_effect(self):
        _, report = self.report("run", "short/encrypted/after_stop", "--depth", 1,
                                "--server", SERVER)
        bound = row_of(report, "payloads")["bound"]
        manual = (ROOT / "docs/reference/short-histories.md").read_text().split("| step |")[1]
        manual = manual.split("\n\n")[0]
        names = re.findall(r"`(\w+)`", " ".join(re.findall(r"(?m)^\|([^|]*)\|", manual)))
        self.assertEqual({name for name, step in bound["steps"].items() if step["effective"]},
                         {*names, "del_middle"})
        self.assertIn("interest: one", bound["idle_histories"])
        self.assertEqual(bound["effective"], bound["tried"] - len(bound["idle_histories"]))

    def test_what_an_own_format_hides_is_not_confirmed(self):
        own = self.write("own.json", '{"extends": "nats-server", "name": "own", "format": "own"}')
        _, report = self.report("run", "short/wrong_key/after_stop", "--depth", 0,
                                "--target", own, "--server", SERVER)
        bound = row_of(report, "wrong-key")["bound"]
        self.assertEqual(bound["unconfirmed_histories"], [f"{kind}: no step" for kind in IN_USE])
        self.assertIn("it is not confirmed that the step many closes a block", bound["text"])

    def test_a_plaintext_copy_that_the_next_start_removes_is_not_the_known_defect(self):
        build = self.build("rm -rf ../../../copy; compgen -G '*/meta.key' || { cd ../../..; "
                           "mkdir copy; cp --parents jetstream/*/streams/*/msgs/*.blk copy; }",
                           when=HAS_KEY)
        for test in ("short/first_key/after_stop", "jetstream/later/messages"):
            code, report = self.report("run", "--ci", test, "--depth", 0, "--server", build)
            [verdict] = report["scenarios"]
            new = [it["message"] for it in (verdict, *verdict["findings"]) if it["rule"] == "new"]
            self.assertEqual((code, " copy/jetstream/" in str(new)), (1, True), new)

    def test_a_leak_that_the_control_shares_is_not_counted_as_other_behaviour(self):
        # This is how the payloads of "plain: no step" begin.
        build = self.build("echo qZ7vKx2Wd9LmaS1#000001 > ../../../copy", when=HAS_KEY)
        code, report = self.report("run", "--ci", SWITCH_BACK, "--depth", 0, "--server", build)
        self.assertEqual((code, row_of(report, "payloads")["result"]), (1, "fails"))

    def test_no_store_is_made_or_visited_twice(self):
        starts = self.folder / "starts"
        build = self.build(f"[ ! -d S1 ] || echo >> {starts}", when="true")
        code, report = self.report("run", "short/*/after_stop", "--depth", 0, "--server", build)
        tried = row_of(report, "wrong-key")["bound"]["tried"]
        self.assertEqual((code, tried), (0, kinds_of_stream()))
        # Three twins and three conversions take two starts each. So does a rotation, which 2.9
        # refuses at its first. A wrong and a missing key change nothing, so each takes one.
        rotation = 1 if server_series() < (2, 10) else 2
        self.assertEqual(len(starts.read_text()), 2 * (3 + 3) + rotation + 2)

    def test_a_wrong_key_that_changes_anything_is_followed_up(self):
        for damage in ("rm -rf S*/obs/*",
                       "printf %64s | dd of=S1/meta.inf conv=notrunc status=none"):
            code, report = self.report("run", "short/wrong_key/after_stop", "--depth", 1,
                                       "--server", self.build(damage, when=HAS_WRONG_KEY))
            self.assertEqual(code, 1, damage)
            self.assertEqual({found[0] for found in harm_in(report) if not found[2]},
                             {"plain: consumer" if "obs" in damage else "plain: no step"})

    def test_a_wrong_key_that_only_leaves_a_link_is_followed_up(self):
        lock = f"if {HAS_WRONG_KEY}; then ln -s S1 ../lock; elif [ -L ../lock ]; then exit 1; fi"
        self.ended(1, "run", "short/wrong_key/after_stop", "--depth", 0,
                   "--server", self.build(lock, when="true"))

    def test_a_wrong_key_that_only_changes_a_permission_is_followed_up(self):
        lock = (f"if {HAS_WRONG_KEY}; then chmod +x S1/meta.inf; "
                "elif [ -x S1/meta.inf ]; then exit 1; fi")
        self.ended(1, "run", "short/wrong_key/after_stop", "--depth", 0,
                   "--server", self.build(lock, when="true"))

    def new_harm(self, fault):
        code, report = self.report("run", SWITCH, "--depth", 1, "--server", self.build(fault))
        self.assertEqual(code, 1)
        return report, [found[0] for found in harm_in(report) if not found[2]]

    def test_only_the_planted_loss_is_new(self):
        _, new = self.new_harm("rm -rf S*/obs/*")
        self.assertEqual(new, ["plain: consumer"])

    def test_a_setting_that_the_change_alters_is_harm(self):
        aging = meddling(self, "aging", 'api("STREAM.UPDATE.S1", '
                         'config("STREAM.INFO.S1", max_age=240 * 10**9))')
        build = self.build(f'exec {aging} "$@"')
        code, report = self.report("run", "--ci", SWITCH, "--depth", 0, "--server", build,
                                   "--keep", self.folder / "kept")
        [found] = [group for group in report["scenarios"][0]["enumeration"]["differences"]
                   if group["is_harm"] and not group["defect"]]
        self.assertEqual((code, found["shortest"]), (1, "plain: no step"))
        self.assertIn("changed its setting max_age", found["summary"])
        self.ended(1, "replay", found["file"], "--server", build)
        self.ended(0, "replay", found["file"], "--server", SERVER)

    def test_a_panic_that_no_half_of_the_store_shows_is_saved_with_the_whole_store(self):
        build = self.build(f"[ $(ls | wc -l) -lt {kinds_of_stream()} ] || kill -SEGV $$")
        code, report = self.report("run", SWITCH, "--ci", "--depth", 0, "--server", build,
                                   "--keep", self.folder / "kept")
        self.assertEqual((code, [found[0] for found in harm_in(report) if not found[2]]),
                         (1, [f"a store of {kinds_of_stream()} histories"]))
        saved = report["scenarios"][0]["enumeration"]["differences"][0]["file"]
        self.ended(1, "replay", saved, "--exit-code", "--server", build)

    def test_lesser_harm_that_needs_a_second_stream_is_shrunk_to_two(self):
        build = self.build("[ $(ls | wc -l) = 1 ] || truncate -cs 0 S*/obs/*/o.dat")
        code, report = self.report("run", SWITCH, "--depth", 1, "--server", build,
                                   "--keep", self.folder / "kept")
        saved = next(group["file"] for group in report["scenarios"][0]["enumeration"]["differences"]
                     if group["is_harm"] and not group["defect"])
        steps = json.loads(pathlib.Path(saved).read_text())["steps"]
        self.assertEqual((code, sum("make_stream" in step for step in steps)), (1, 2))

    def test_a_listed_failure_excuses_no_other_history(self):
        known = ("--known-failures", self.folder / "known.txt")
        job = ("run", "short/wrong_key/after_stop", "--depth", 1, *known, "--server")
        self.ended(0, *job, self.build("rm -rf S1", when=HAS_WRONG_KEY), "--update")
        worse = self.build("rm -rf S1 */msgs/2.blk", when=HAS_WRONG_KEY)
        self.ended(1, *job, worse, "--keep", self.folder / "kept")
        self.ended(1, "judge", self.folder / "kept", *known)

    def test_each_harm_has_its_own_steps_and_command(self):
        log = self.ended(1, "run", "short/wrong_key/after_stop", "--depth", 1, "--server",
                         self.build("rm -rf */obs/* */msgs/2.blk", when=HAS_WRONG_KEY),
                         "--keep", self.folder / "kept").stdout
        harms = log.split("\nfailed  ")[-2:]
        for harm in harms:
            stream = re.search(r"(?m)^  (?:why|seen) .*?\b(S\d+)\b", harm)[1]
            self.assertRegex(harm, rf"(?m)^  step .*\b{stream}\b")
        self.assertEqual(len({re.search(r"(?m)^  repeat .*", harm)[0] for harm in harms}), 2)

    def test_a_history_that_brings_the_server_down_is_found_among_the_others(self):
        report, new = self.new_harm("[ ! -d S7 ] || { echo 'panic: planted' >&2; exit 2; }")
        self.assertEqual(len(new), 1)
        bound = row_of(report, "cipher-switch")["bound"]
        self.assertEqual(bound["tried"], bound["histories"])


@unittest.skipUnless(SERVER, "there is no nats-server")
class ValuesTest(ProgramTest):
    build = JetstreamTest.build

    def new_harm(self, test, build, *more):
        code, report = self.report("run", test, "--gate", "--server", build, *more)
        self.assertEqual(code, 1)
        return report, {found[0] for found in harm_in(report) if not found[2]}

    def test_each_value_meets_the_change_and_a_large_block_is_named_when_it_is_cut(self):
        build = self.build("[ -e S1/meta.key ] || find . -name '*.blk' -size +4M -delete", HAS_KEY)
        report, new = self.new_harm("short/first_key/after_stop", build,
                                    "--keep", self.folder / "kept")
        self.assertEqual(new, {"full blocks"})
        found = report["scenarios"][0]["enumeration"]
        [saved] = {it["file"] for it in found["differences"] if it["shortest"] == "full blocks"}
        self.ended(1, "replay", saved, "--exit-code", "--server", build)
        self.ended(0, "replay", saved, "--exit-code", "--server", SERVER)
        self.assertGreater(set(found["pairs"]["values"]), {
            "stream.retention=workqueue", "consumer.ack_policy=none", "key.include", "other cipher",
            "restore before the change", "consumer during the change", "compact after the change"})
        accidents = ("it had no effect", "it was rejected", "the target hides its effect",
                     "its operation sequence was not tried")
        uncovered = found["pairs"]["uncovered"]
        [left_out] = [it for it in uncovered if it["reason"] == "the gate leaves it out"]
        self.assertGreater(left_out["count"], found["pairs"]["covered"])
        self.assertEqual([it for it in uncovered if it["reason"] in accidents], [])

    def test_a_key_in_a_file_that_is_removed_at_once_is_found(self):
        build = self.build('cp "$conf" ../../../settings; rm ../../../settings', HAS_KEY)
        code, report = self.report("run", "--ci", "short/encrypted/after_stop", "--depth", 0,
                                   "--server", build)
        [failure] = report["scorecard"]["failures"]
        self.assertEqual((code, failure["requirement"]), (1, "H-key-on-disk"))


if __name__ == "__main__":
    unittest.main()
