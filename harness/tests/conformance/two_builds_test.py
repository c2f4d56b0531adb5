"""Two builds of nats-server are compared answer for answer: two_builds_test.py ATREST."""
import json
import re
import unittest

from support.faulty_builds import damaging, meddling
from support.jetstream_client import SERVER
from support.program import ProgramTest, shell

ROUND = ("fuzz", "--property", "property/dense", "--cases", 3, "--seed", 2, "--shrink-time", 0)
NEARLY_ALL = r"3 dense histories, (9\d|100)% of \d{3,} answers compared"
UNREAD = [{"start": {}}, {"make_stream": {"stream": "ORDERS"}},
          {"publish": {"channel": "ORDERS", "payloads": ["the first order"]}},
          {"stop": {}}, {"start": {}}, {"stop": {}}]


@unittest.skipUnless(SERVER, "there is no nats-server")
class TwoBuildsTest(ProgramTest):
    def compare(self, code, build, *more):
        case = self.write("case.json", json.dumps({
            "title": "A restart", "requirement": ["J-kept"], "suite": "conformance",
            "level": "MUST", "needs": ["file", "jetstream"], "expect": "model", "steps": UNREAD}))
        return self.ended(code, "compare", "nats-server", "nats-server", "--server-a", SERVER,
                          "--server-b", build, "--case-file", case, *more).stdout

    def test_a_release_equals_itself(self):
        self.compare(0, SERVER)
        log = self.ended(0, *ROUND, "--server", SERVER, "--baseline", SERVER).stdout
        self.assertRegex(log, NEARLY_ALL)

    def test_an_unread_stream_is_lost(self):
        self.assertIn("stream not found", self.compare(1, damaging(self, "build", "rm -r ORDERS")))

    def test_a_changed_setting_counts_until_it_is_accepted(self):
        build = meddling(self, "build", 'api("STREAM.UPDATE.ORDERS", '
                         'config("STREAM.INFO.ORDERS", max_age=240 * 10**9))')
        self.assertIn("config.max_age", self.compare(1, build))
        self.compare(1, build, "--accept-difference", "*config.max_bytes")
        self.assertIn("100% of", self.compare(0, build, "--accept-difference", "config.max_age"))

    def regression_of(self, fault):
        """The saved case, which has been repeated with the printed command."""
        log = self.ended(1, *ROUND, "--server", damaging(self, "build", fault), "--baseline",
                         SERVER, "--keep", self.folder).stdout
        command = re.search(r"(?m)^  repeat +(.*)", log)[1]
        self.assertEqual(shell(command).returncode, 1)
        with open(command.split()[-1]) as case:
            return json.load(case)

    def test_a_loss_and_a_crash_are_traced_to_their_stream(self):
        for fault, streams in (("[ -d S2 ] && rm -rf S1", {"S1", "S2"}),
                               ("[ -d S1 ] && kill -SEGV $$", {"S1"})):
            with self.subTest(fault):
                steps = self.regression_of(fault)["steps"]
                self.assertEqual(set(re.findall(r'"stream": "(S\d)', json.dumps(steps))), streams)

    def test_a_single_crash_is_named_and_saved(self):
        build = damaging(self, "build", '[ -d S1 ] && mkdir "$0.seen" 2>&- && kill -SEGV $$')
        done = self.ended(0, *ROUND, "--server", build, "--baseline", SERVER, "--keep", self.folder)
        self.assertIn("signal 11", done.stdout)
        self.assertTrue((self.folder / "accepted/round-2.json").exists())

    def test_what_a_chance_difference_has_hidden_is_compared_again(self):
        build = damaging(self, "build", '[ -d S1 ] && mkdir "$0.seen" 2>&- && rm -rf S1')
        log = self.ended(0, *ROUND, "--server", build, "--baseline", SERVER).stdout
        self.assertIn("did not recur", log)
        self.assertRegex(log, NEARLY_ALL)

    def test_a_round_that_both_end_early_is_undecided(self):
        both = damaging(self, "both", "[ -d S1 ] && kill -SEGV $$")
        self.assertIn("both servers crash",
                      self.ended(2, *ROUND, "--server", both, "--baseline", both).stdout)

    def test_a_fix_is_an_improvement(self):
        baseline = damaging(self, "baseline", "rm -rf S1")
        self.assertIn("improvement",
                      self.ended(0, *ROUND, "--server", SERVER, "--baseline", baseline).stdout)

    def test_a_regression_behind_an_improvement_is_examined_after_the_time_is_over(self):
        baseline = damaging(self, "baseline", "rm -rf S1")
        build = damaging(self, "build", "rm -f S2/msgs/*")
        done = self.ended(1, *ROUND, "--time", 2, "--server", build, "--baseline", baseline)
        self.assertIn("improvement", done.stdout)


if __name__ == "__main__":
    unittest.main()
