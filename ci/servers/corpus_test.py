"""The selection of the corpus: corpus_test.py ATREST"""
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest
from unittest import mock

import corpus
import go_coverage
import store_states
from go_coverage import Branch
from history_reduction import kind_of, reduced
from support.jetstream_client import SERVER

ATREST = sys.argv.pop(1)


def branches(*lines):
    return {Branch("filestore.go", line, 1, 2) for line in lines}


def candidate(name, cpu_s, *lines):
    return corpus.Candidate(name, {}, branches(*lines), cpu_s)


class ChoiceTest(unittest.TestCase):
    def test_a_history_is_taken_only_for_new_branches_and_within_the_budget(self):
        chosen = corpus.choose([candidate("old", 1, 1), candidate("dear", 9, 2, 3, 4, 5),
                                candidate("cheap", 1, 1, 2, 3), candidate("same", 2, 2, 3),
                                candidate("more", 2, 3, 4)], branches(1), budget_s=5)
        self.assertEqual([(each.name, wanted) for each, wanted in chosen],
                         [("cheap", branches(2, 3)), ("more", branches(4))])

    def test_a_history_that_others_have_overtaken_is_dropped(self):
        kept = [candidate("first", 1, 1, 2, 3), candidate("a", 1, 2, 4), candidate("b", 1, 3, 5)]
        self.assertEqual([each.name for each in corpus.without_redundant(kept, branches(1))],
                         ["a", "b"])

    def test_a_loss_or_an_unknown_finding_rules_a_history_out(self):
        def trouble(oracle, defect):
            finding = {"oracle": oracle, "defect": defect, "message": "text"}
            return corpus.trouble_in({"verdict": "pass", "findings": [finding]})
        self.assertEqual(trouble("disk", "js-30"), "")
        self.assertEqual(trouble("disk", ""), "new: text")
        self.assertEqual(trouble("model", "js-1"), "js-1: text")


class ReductionTest(unittest.TestCase):
    def test_the_reads_and_the_last_restart_stay(self):
        streams = [{"make_stream": {"stream": name, "subjects": [name.lower() + ".>"]}}
                   for name in "AB"]
        writes = [{"publish": {"channel": subject}} for subject in ("a.1", "b.1", "a.2", "a.3")]
        needed = {"purge": {"stream": "A"}}
        run = [{"start": {}}, {"read": {"channel": "A"}}, {"read": {"channel": "B"}}, {"stop": {}}]
        history = {"steps": [{"start": {}}, *streams, *writes, needed, {"kill": {}}, *run, *run]}
        steps = reduced(history, lambda smaller: needed in smaller["steps"], trials=30)["steps"]
        self.assertEqual(list(map(kind_of, steps)),
                         ["start", "make_stream", "purge", "kill", "start", "read", "stop"])

    def test_the_trials_are_limited(self):
        holds = mock.Mock(return_value=False)
        history = {"steps": [{"purge": {"stream": str(number)}} for number in range(20)]}
        self.assertEqual(reduced(history, holds, trials=3), history)
        self.assertEqual(holds.call_count, 3)


class StatesTest(unittest.TestCase):
    def test_a_state_pairs_the_files_with_the_next_step(self):
        written = [("start", {}), ("publish", dict.fromkeys(range(1, 32), 90)),
                   ("remove_messages", {32: 30}), ("publish", {33: 90}), ("kill", {}),
                   ("start", {})]
        with tempfile.TemporaryDirectory() as made:
            folder, saved = pathlib.Path(made), []
            for step, (_, blocks) in enumerate(written):
                saved.append({"step": step, "changed": []})
                for number, size in blocks.items():
                    path = f"jetstream/$G/streams/A/msgs/{number}.blk"
                    copy = folder / "files" / str(step) / path
                    copy.parent.mkdir(parents=True, exist_ok=True)
                    copy.write_bytes(bytes(size))
                    saved[-1]["changed"].append({"path": path})
            (folder / "kept.json").write_text(json.dumps({"steps": saved}))
            states = store_states.reached_in(folder, {"steps": [{kind: {}} for kind, _ in written]})
        self.assertEqual({state.file for state in states}, {
            "remove_messages with several blocks and no index",
            "publish with several blocks and no index",
            "publish with several blocks and only tombstones in the last",
            "a start after a kill with many blocks and no index",
            "a start after a kill with many blocks and only tombstones in a closed one"})


class CoverageTest(unittest.TestCase):
    PROFILE = ("mode: set\nx/server/filestore.go:10.30,12.2 3 1\n"
               "x/server/filestore.go:13.2,14.3 1 0\nx/server/filestore.go:20.9,21.2 4 0\n"
               "x/server/client.go:1.1,2.2 9 1\n")
    FUNCTIONS = ("x/server/filestore.go:10:\t*store.Open\t75.0%\n"
                 "x/server/filestore.go:20:\t*store.Close\t0.0%\n")

    def test_the_share_and_the_unreached_functions(self):
        with tempfile.TemporaryDirectory() as made, \
                mock.patch.object(go_coverage, "covdata", return_value=self.FUNCTIONS):
            folder = pathlib.Path(made)
            for name in ("covmeta.1", "covcounters.1", "profile.txt"):
                (folder / name).write_text(self.PROFILE)
            source, reached = go_coverage.source_in(folder), go_coverage.reached_in(folder)
        self.assertEqual(source.share("filestore.go", reached), 37.5)
        self.assertEqual(source.unreached("filestore.go", reached), ["store.Close"])

    @unittest.skipUnless(SERVER, "there is no nats-server")
    def test_a_server_without_instrumentation_is_refused(self):
        done = subprocess.run([sys.executable, corpus.__file__, os.path.abspath(ATREST), SERVER],
                              capture_output=True, text=True, timeout=300, check=False)
        self.assertEqual(done.returncode, 1)
        self.assertIn("must be built with Go's option -cover", done.stderr)


if __name__ == "__main__":
    unittest.main()
