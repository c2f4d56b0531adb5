#!/usr/bin/env python3
"""What earlier releases promised by doing it: promises_test.py ATREST SERVER.

fixtures/promises/VERSION holds calls with their exit codes and documents, and files that were made
by the programs of that release. A failure here means that somebody's script, list or kept run
breaks: mend the program, not the fixture.
"""
import concurrent.futures
import json
import os
import sys
import unittest

import promises

PROGRAMS = promises.Programs(*map(os.path.abspath, sys.argv[1:3]))
del sys.argv[1:3]
RELEASES = sorted(path for path in promises.PROMISES.iterdir() if path.is_dir())


def in_parallel(function, items):
    """(item, outcome) of each."""
    items = list(items)
    with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        return list(zip(items, pool.map(function, items)))


class PromisesTest(unittest.TestCase):
    maxDiff = 4000

    def test_there_are_some(self):
        self.assertTrue(RELEASES)

    def test_nothing_recorded_was_changed(self):
        for here in RELEASES:
            manifest = json.loads((here / "MANIFEST.json").read_text(encoding="utf-8"))["files"]
            self.assertEqual(promises.checksums(here), manifest)

    def test_calls_end_as_they_did_and_their_documents_lose_nothing(self):
        for here in RELEASES:
            documents = promises.load_packed(here / "documents.json.xz")
            calls = promises.calls_in((here / "calls.txt").read_text(encoding="utf-8"))
            for call, done in in_parallel(
                    lambda call, here=here: promises.perform(call.words, PROGRAMS, here), calls):
                with self.subTest(call=call.words):
                    self.assertEqual(str(done.exit), call.exit, done.output[-3000:])
                    if call.words in documents:
                        self.assertIsNone(promises.loss(documents[call.words], done.document))

    def test_inspect_says_what_it_did_and_what_another_reader_did(self):
        promised = [promises.load_packed(here / "inspect.json.xz") for here in RELEASES]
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
                        self.assertIsNone(promises.loss(json.loads(told[subject.name]), found))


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


if __name__ == "__main__":
    unittest.main()
