#!/usr/bin/env python3
"""What the page of versions makes of results."""
import re
import unittest

import jetstream_page


def run(version, older=None, **verdicts):
    """Of scenarios by name, with __ for a /: a verdict, or the message of one that failed."""
    scenarios = [{"id": "jetstream/" + name.replace("__", "/"), "title": name.title(),
                  "verdict": text if text in ("pass", "skipped", "undecided") else "fail",
                  "message": text} for name, text in verdicts.items()]
    return {"version": version, "older": older, "scenarios": scenarios}


class PageTest(unittest.TestCase):
    def rows(self, *runs, upgrades=()):
        page = jetstream_page.page({"runs": runs, "upgrades": upgrades})
        return page, [re.sub(r"\[(.*)\]\(\.\./\.\./scenarios/jetstream/\S+\.json\)", r"\1", line)
                      for line in page.splitlines() if line.startswith("| ")]

    def test_each_cell_is_a_result(self):
        lost = "acked and lost: ORDERS:1"
        page, rows = self.rows(run("1", ciphers__a=lost, ciphers__b="pass"),
                               run("2", ciphers__a="pass", ciphers__b="pass"),
                               run("3", ciphers__a="skipped", ciphers__b="skipped"))
        self.assertEqual(rows, ["| Cipher change | 1 | 2 | 3 |",
                                "| Ciphers__A | **messages lost** | yes | – |"])
        self.assertRegex(page, r"\b1 more scenarios")

    def test_every_failing_scenario_has_one_row(self):
        _, rows = self.rows(run("1", mqtt__a="what is this?", cluster__b_kill="what is this?"))
        self.assertEqual([row.split(" | ")[0] for row in rows],
                         ["| Clusters", "| Cluster__B_Kill", "| Restarts and other features",
                          "| Mqtt__A"])

    def test_an_upgrade_has_a_column_for_each_way(self):
        two, three = run("2", "1", upgrade__a="pass"), run("3", "2", upgrade__a="what is this?")
        _, rows = self.rows(run("1", upgrade__a="skipped"), two, three,
                            upgrades=[run("3", "1", upgrade__a="the stream S is lost (2)")])
        self.assertEqual(rows, ["| Upgrade | 1 to 2 | 1 to 3 | 2 to 3 |",
                                "| Upgrade__A | yes | **stream lost** | **no** |"])

    def test_the_page_has_every_scenario_that_is_known_to_fail(self):
        text = jetstream_page.PAGE.read_text(encoding="utf-8")
        self.assertEqual(jetstream_page.not_shown(text), [], "see ci/data/jetstream_page.py")
        self.assertIn("jetstream/cluster/no_key",
                      jetstream_page.not_shown(text.replace("cluster/no_key", "")))

    def test_partial_results_are_noticed(self):
        missing = jetstream_page.not_run({"runs": [run("1", cluster__no_key="pass")]})
        self.assertIn("jetstream/cluster/wrong_key", missing)
        self.assertNotIn("jetstream/cluster/no_key", missing)

    def test_what_was_not_seen_is_named(self):
        runs = [run("1", keys__a="pass", keys__b="what is this?"), run("2", keys__a="undecided")]
        self.assertEqual(jetstream_page.unseen({"runs": runs, "upgrades": []}),
                         ["jetstream/keys/a on 2: undecided: undecided"])
        self.assertIn("| Keys__A | yes | undecided |", self.rows(*runs)[1])


if __name__ == "__main__":
    unittest.main()
