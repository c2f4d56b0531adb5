#!/usr/bin/env python3
"""What earlier releases promised by doing it: promises_test.py ATREST SERVER LOAD [CLASS...].

fixtures/promises/VERSION holds calls with their exit codes and documents, and files that were made
by the programs of that release. A failure here means that somebody's script, list or kept run
breaks: repair the program, unless the changelog lists that result as changed.
"""
import concurrent.futures
import contextlib
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

import calls
import nats_server
import promises

PROGRAMS = calls.Programs(*map(os.path.abspath, sys.argv[1:4]))
del sys.argv[1:4]
RELEASES = sorted(path for path in promises.PROMISES.iterdir() if path.is_dir())


def numbers_in(version):
    return tuple(map(int, re.findall(r"\d+", version)))


def in_parallel(function, items):
    """(item, outcome) of each."""
    items = list(items)
    with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        return list(zip(items, pool.map(function, items)))


def broken_promise(session, here, documents, programs=PROGRAMS):
    """How the first call of a session that does not behave as recorded differs; "" if none does."""
    with contextlib.closing(calls.perform(session, programs, here)) as results:
        for call, done in zip(session, results):
            if str(done.exit) != call.exit:
                return f"{call.words}: exit {done.exit}, not {call.exit}\n{done.output[-3000:]}"
            if call.key in documents and (
                    lost := promises.loss(documents[call.key], done.document)):
                return f"{call.words}: {lost}"
    return ""


def starts_nats_server(session):
    return any(re.search(r"nats-server|target.jetstream", call.words) for call in session)


def runs_a_suite(session):
    """Whether a call runs all scenarios, or all quick ones, because it names none."""
    return not starts_nats_server(session) and any(
        call.exit == "0" and call.words.startswith("atrest run --") and "--target" in call.words
        and not re.search(r" '?\w+/", call.words) for call in session)


def check_calls(test, name, is_chosen=lambda session: True):
    """Replays the file of calls NAME of each release, with one subtest for each session."""
    with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        for here in RELEASES:
            documents = promises.load_packed(here / "documents.json.xz")
            for session, future in [(one, pool.submit(broken_promise, one, here, documents))
                                    for one in calls.sessions_in(here / name) if is_chosen(one)]:
                with test.subTest(release=here.name, line=session[0].line + 1):
                    if broken := future.result():
                        test.fail(broken)


class PromisesTest(unittest.TestCase):
    maxDiff = 4000

    def test_there_are_some(self):
        self.assertTrue(RELEASES)

    def test_the_version_is_above_that_of_every_recorded_release(self):
        printed = subprocess.run([PROGRAMS.atrest, "--version"], check=True, capture_output=True,
                                 text=True, timeout=promises.TIMEOUT_S).stdout
        newest = max(numbers_in(path.name) for path in RELEASES)
        self.assertGreater(numbers_in(printed), newest, "raise the version in CMakeLists.txt")

    def test_each_recorded_release_has_a_frozen_suite(self):
        suites = (promises.ROOT / "scenarios/suites").iterdir()
        self.assertEqual({numbers_in(path.name) for path in suites},
                         {numbers_in(path.name)[:2] for path in RELEASES})

    def test_nothing_recorded_was_changed(self):
        for here in RELEASES:
            manifest = json.loads((here / "MANIFEST.json").read_text(encoding="utf-8"))["files"]
            self.assertEqual(promises.checksums(here), manifest)

    def test_calls_end_as_they_did_and_their_documents_lose_nothing(self):
        check_calls(self, "calls.txt",
                    lambda session: not starts_nats_server(session) and not runs_a_suite(session))

    def test_a_saved_run_of_jetstream_gets_the_verdicts_that_it_had(self):
        # Release 0.2.0 saved such runs but refused to judge them, so no call could be recorded.
        words = "atrest judge {kept_jetstream.tar.xz} --known-failures none --json {json}"
        done, = calls.perform([calls.Call(0, "1", words, words)], PROGRAMS,
                              promises.PROMISES / "0.2.0")
        self.assertEqual(done.exit, 1, done.output)
        self.assertEqual({one["id"]: one["verdict"] for one in done.document["scenarios"]},
                         {"jetstream/ciphers/aes_to_chacha_keeps_deletes": "fail",
                          "jetstream/cluster/restart": "pass", "jetstream/disk/encrypted": "pass",
                          "jetstream/restart/consumer_goes_on": "pass"})

    def test_inspect_says_what_it_did_and_what_another_reader_did(self):
        promised = [promises.load_packed(path)
                    for path in promises.PROMISES.glob("*/inspect.json.xz")]
        self.assertTrue(promised)
        subjects = promises.subjects()
        for told in promised:
            self.assertLessEqual(told.keys(), {subject.name for subject in subjects})
        for subject, text in in_parallel(
                lambda subject: promises.inspected(PROGRAMS.atrest, subject), subjects):
            with self.subTest(subject=subject.name):
                found = json.loads(text)
                self.assertTrue(all(each["why"] for each in found["damage"]))
                self.assertIsNone(promises.loss(subject.report, found))
                for told in promised:
                    if subject.name in told:
                        recorded = promises.without_why(json.loads(told[subject.name]))
                        self.assertIsNone(promises.loss(recorded, found))


class NatsServerTest(unittest.TestCase):
    def test_calls_end_as_they_did_and_their_documents_lose_nothing(self):
        check_calls(self, "calls.txt", starts_nats_server)

    @unittest.skipUnless(nats_server.SERVER, "there is no nats-server")
    def test_a_pinned_suite_has_the_gate_and_the_trials_that_it_had_and_no_others(self):
        paths = list(promises.PROMISES.glob("*/pieces.json.xz"))
        self.assertTrue(paths)
        for path in paths:
            for words, pieces in promises.load_packed(path).items():
                self.assertEqual(promises.pieces_of(PROGRAMS.atrest, path.parent, words,
                                                    nats_server.installed()), pieces, words)


class SuitesTest(unittest.TestCase):
    def test_calls_end_as_they_did_and_their_documents_lose_nothing(self):
        self.assertTrue(any(map(runs_a_suite, calls.sessions_in(RELEASES[0] / "calls.txt"))))
        check_calls(self, "calls.txt", runs_a_suite)


class LongTest(unittest.TestCase):
    def test_long_calls_end_as_they_did_and_their_documents_lose_nothing(self):
        check_calls(self, "long_calls.txt")


class BrokenProgramTest(unittest.TestCase):
    """The replay notices a program that breaks a promise, and accepts one that rewords a text."""

    def broken(self, words, script):
        """What the session that begins with WORDS says of an atrest that is this shell script. In
        the script, `atrest` runs the real program with the arguments of the call."""
        here = promises.PROMISES / "0.2.0"
        session = next(one for one in calls.sessions_in(here / "calls.txt")
                       if one[0].words.startswith(words))
        with tempfile.TemporaryDirectory(prefix="atrest.") as folder:
            program = pathlib.Path(folder, "atrest")
            script = script.replace("atrest", '"$REAL" "$@"')
            program.write_text(
                f"#!/bin/bash\nset -o pipefail\nREAL='{PROGRAMS.atrest}'\n{script}\n")
            program.chmod(0o755)
            return broken_promise(session, here, promises.load_packed(here / "documents.json.xz"),
                                  PROGRAMS._replace(atrest=str(program)))

    def test_changes_of_an_export(self):
        export = "atrest export fixtures/stores/two-keys/store --key 'first key' >"
        for script, text in (("atrest; exit 0", "exit 0, not 1"),
                             ("atrest | sed s/payload/data/", "payload is gone"),
                             ("atrest | sed s/one/eno/", "'eno', it was 'one'"),
                             ("atrest | sed 1d", "3 items, there were 4")):
            self.assertIn(text, self.broken(export, script))
        self.assertEqual(self.broken(export, """atrest | sed 's/"error":"/&Reworded: /'"""), "")

    def test_an_option_that_is_gone(self):
        self.assertIn("--tls-ca is gone",
                      self.broken("options atrest", "atrest | sed s/--tls-ca/--ca/"))


class BrokenMoveTest(unittest.TestCase):
    broken = BrokenProgramTest.broken

    def test_a_move_that_does_not_continue(self):
        text = self.broken("serve {nats-server} {interrupted.tar.xz}", "exit 0")
        self.assertIn("streams: $['copying']['last']: 7, it was 12", text)


class LossTest(unittest.TestCase):
    """What counts as a broken promise."""

    def test_members_may_come_and_not_go(self):
        self.assertIsNone(promises.loss({"a": 1}, {"a": 1, "b": 2}))
        self.assertEqual(promises.loss({"a": {"b": 1}}, {"a": {}}), "$['a'].b is gone")
        self.assertEqual(promises.loss({"a": 1}, {"a": True}), "$['a']: True, it was 1")

    def test_items_keep_their_places_or_their_ids(self):
        self.assertIsNotNone(promises.loss([1, 2], [2, 1]))
        self.assertIsNotNone(promises.loss([1], [1, 2]))
        self.assertIsNone(promises.loss([{"id": "b"}], [{"id": "a"}, {"id": "b", "new": 1}]))
        self.assertIsNotNone(promises.loss([{"id": "b"}], [{"id": "a"}]))
        twice = [{"id": "a", "file": 1}, {"id": "a", "file": 2}]
        self.assertIsNone(promises.loss(twice, [{"id": "b"}, *twice]))
        self.assertIsNotNone(promises.loss(twice, twice[1:]))

    def test_a_report_keeps_its_members_and_verdicts(self):
        promised = promises.shape({
            "seconds": 1.5, "counts": {"all": 1}, "scenarios": [{"id": "x", "verdict": "pass"}],
            "failures": [{"count": 1, "about": "a"}, {"count": 2, "step": 3}]})
        found = {"seconds": 2, "counts": {"all": 2, "new": 1},
                 "scenarios": [{"id": "w"}, {"id": "x", "verdict": "pass"}],
                 "failures": [{"count": 4}]}
        self.assertIsNone(promises.loss(promised, found))
        for changed in ({"seconds": "2"}, {"counts": {}}, {"scenarios": [{"id": "w"}]},
                        {"scenarios": [{"id": "x", "verdict": "fail"}]}, {"failures": []},
                        {"failures": [{"count": 4}, {}]}):
            self.assertIsNotNone(promises.loss(promised, found | changed), changed)

    def test_a_frozen_suite_keeps_the_rows_that_it_has_decided(self):
        def report(*results):
            return {"scorecard": {"rows": [{"id": str(at), "result": result}
                                           for at, result in enumerate(results)]}}
        promised = promises.shape_with_results(report("holds", "not-tested"))
        self.assertIsNone(promises.loss(promised, report("holds", "holds")))
        self.assertIsNotNone(promises.loss(promised, report("fails", "not-tested")))

    def test_only_the_message_of_a_skip_may_be_reworded(self):
        skipped, failed = ({"verdict": one, "message": "old"} for one in ("skipped", "fail"))
        self.assertIsNone(promises.loss(skipped, skipped | {"message": "new"}))
        self.assertIsNotNone(promises.loss(failed, failed | {"message": "new"}))
        self.assertIsNotNone(promises.loss(skipped, failed))

    def test_a_document_about_a_store_keeps_its_values_but_not_its_wording(self):
        found = {"messages": 3, "name": "a", "why": "text", "lost": ["a text"], "to_check": [],
                 "notes": []}
        promised = promises.values(found)
        self.assertIsNone(promises.loss(
            promised, found | {"why": "other", "lost": ["two", "texts"], "notes": ["new"]}))
        for changed in ({"messages": 4}, {"name": "b"}, {"why": None}, {"lost": []},
                        {"to_check": ["a text"]}):
            self.assertIsNotNone(promises.loss(promised, found | changed), changed)


if __name__ == "__main__":
    unittest.main()
