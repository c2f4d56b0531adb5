#!/usr/bin/env python3
"""A list of known failures keeps working when the suite grows: older_lists_test.py ATREST."""
import unittest

from support import program
from support.jetstream_client import SERVER, server_series, server_version

NEWER = "jetstream/config/empty_key"  # Since suite 0.3. It fails on every release.
OLDER = "jetstream/disk/encrypted"


@unittest.skipUnless(SERVER, "there is no nats-server")
class OlderListsTest(program.ProgramTest):
    def setUp(self):
        super().setUp()
        version = server_version()
        self.old = program.ROOT / f"fixtures/promises/0.2.0/known_jetstream-{version}.txt"
        if not self.old.exists():
            self.skipTest(f"release 0.2 has no list for {version}")

    def run_with(self, code, known, *more, target="jetstream"):
        done = self.ended(code, "run", NEWER, OLDER, "--target", target, "--server", SERVER,
                          "--known-failures", known, *more)
        return " ".join(done.stdout.split())

    def test_the_shipped_list_applies_to_newer_scenarios_and_the_output_says_so(self):
        for target in ("jetstream", program.ROOT / "fixtures/promises/0.2.0/target_jetstream.json"):
            said = self.run_with(0, self.old, "--strict", target=target)
            self.assertIn("written for suite version 0.2", said)
            self.assertIn("scenarios/known_failures/jetstream-", said)

    def test_a_run_of_the_lists_own_suite_needs_no_other_list(self):
        self.assertNotIn("written for", self.ended(
            0, "run", OLDER, "--target", "jetstream", "--server", SERVER, "--known-failures",
            self.old, "--suite-version", "0.2").stdout)

    def test_an_empty_list_and_a_current_one_accept_nothing_more(self):
        self.run_with(1, self.write("empty.txt", ""))
        self.run_with(1, self.write("current.txt", "# Suite version: 0.3\n" + self.old.read_text()))


@unittest.skipUnless(SERVER, "there is no nats-server")
class StalledConsumerTest(program.ProgramTest):
    """Release 0.6 ended a refusal trial at a stalled consumer, so its lists lack what follows."""

    def setUp(self):
        super().setUp()
        self.old = program.ROOT / f"fixtures/promises/0.6.0/known_jetstream-{server_version()}.txt"
        if server_series() != (2, 10) or not self.old.exists():
            self.skipTest("this needs a release of 2.10 for which 0.6 has a list")

    def run_with(self, known, *more):
        code, document = self.report("run", "--strict", "jetstream/refusal/restart", "--server",
                                     SERVER, "--known-failures", known, *more)
        [scenario] = document["scenarios"]
        return code, {finding["defect"] for finding in [scenario, *scenario.get("findings", ())]}

    def test_the_shipped_list_accepts_the_later_losses(self):
        code, defects = self.run_with(self.old)
        self.assertEqual(code, 0)
        self.assertIn("js-88", defects)

    def test_suite_0_6_counts_only_the_earlier_loss(self):
        code, defects = self.run_with(self.old, "--suite-version", "0.6")
        self.assertEqual((code, defects & {"js-87", "js-88"}), (0, {"js-87"}))


class UpdateTest(program.ProgramTest):
    def test_an_update_records_the_latest_suite(self):
        known = self.folder / "known.txt"
        self.ended(0, "run", "--target", "inproc", "--known-failures", known, "--update")
        latest = max((path.stem for path in (program.ROOT / "scenarios/suites").iterdir()),
                     key=lambda name: list(map(int, name.split("."))))
        self.assertIn(f"# Suite version: {latest}\n", known.read_text())


if __name__ == "__main__":
    unittest.main()
