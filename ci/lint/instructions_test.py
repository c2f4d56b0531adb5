#!/usr/bin/env python3
"""Both builds get the same margin in instructions."""
import contextlib
import io
import json
import unittest

import instructions


class MarginTest(unittest.TestCase):
    def test_a_workload_may_grow_by_15_percent_of_its_optimised_count(self):
        optimised = {"within": 1000, "beyond": 1000}
        for count in (1000, 5000):
            approved = dict.fromkeys(optimised, count)
            with contextlib.redirect_stdout(io.StringIO()):
                grown = instructions.grown({"within": count + 150, "beyond": count + 151}, approved,
                                           optimised)
            self.assertEqual(grown, ["beyond"])

    def test_each_system_has_the_counts_of_both_builds(self):
        approved = json.loads(instructions.APPROVED.read_text())
        for name in approved:
            system = name.removesuffix(" quick")
            self.assertEqual(approved[system].keys(), approved[f"{system} quick"].keys())


if __name__ == "__main__":
    unittest.main()
