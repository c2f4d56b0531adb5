#!/usr/bin/env python3
"""The ranges of releases in the register of defects agree with the supplied lists."""
import copy
import itertools
import pathlib
import unittest

import analysis_releases
import defect_pages
import release_ranges
import supplied_lists

DEFECTS = defect_pages.load()
LISTS = supplied_lists.read_all()


def changed(name, **members):
    return [defect | members if defect["id"] == name else defect for defect in DEFECTS]


def with_entry(release, reason, line):
    lists = copy.deepcopy(LISTS)
    one = next(one for one in lists if one.name == f"jetstream-{release}.txt")
    one.entries.append(supplied_lists.Entry(reason, line))
    return lists


class AgreementTest(unittest.TestCase):
    def assert_found(self, text, defects=DEFECTS, lists=LISTS):
        self.assertIn(text, "\n".join(supplied_lists.disagreements(defects, lists)))

    def test_the_register_and_the_lists_agree(self):
        self.assertEqual(supplied_lists.disagreements(DEFECTS, LISTS), [])

    def test_every_entry_is_read_and_each_list_names_its_own_release(self):
        for one in LISTS:
            lines = [line for line in one.path.read_text().splitlines() if line[:1] not in "#"]
            self.assertEqual([entry.line for entry in one.entries], lines, one.name)
            self.assertIn(one.release, (one.path.stem.removeprefix("jetstream-"), "0.25.6"))

    def test_a_range_that_is_too_narrow_is_found(self):
        self.assert_found("js-1: `releases` lacks 2.14.5", changed("js-1", releases=["2.15.1.."]))
        self.assert_found("js-5: `releases` lacks 2.10.27, but crash/jetstream-2.10.27.txt",
                          changed("js-5", releases=["2.10.29.."]))
        self.assert_found("sql-1: `releases` lacks 0.25.6", changed("sql-1", releases=["0.25.5"]))

    def test_a_range_that_is_too_wide_is_found(self):
        self.assert_found("js-1: `releases` has 2.12.15", changed("js-1", releases=["2.12.0.."]))

    def test_a_scenario_that_does_not_show_its_defect_on_a_release_is_found(self):
        self.assert_found("js-20: the lists of 2.10.27 lack its scenario jetstream/cluster/later",
                          changed("js-20", scenario_releases={}))

    def test_an_entry_must_cite_one_id(self):
        page = "docs/server-defects.md"
        for reason in ("# unreviewed", f"# Raft logs ignore the configured cipher: {page}",
                       f"# {page}#js-9999", f"# {page}#js-2, {page}#js-3"):
            self.assert_found("must cite one defect",
                              lists=with_entry("2.14.5", reason, "jetstream/disk/erased # lost"))

    def test_a_defect_of_the_older_server_may_be_listed_only_for_upgrades(self):
        reason = "# docs/server-defects.md#js-22"
        self.assert_found("js-22: `releases` lacks 2.11.17",
                          lists=with_entry("2.11.17", reason, "jetstream/disk/erased # lost"))
        upgrade = "jetstream/upgrade/three_starts # lost"
        self.assertEqual(
            supplied_lists.disagreements(DEFECTS, with_entry("2.11.17", reason, upgrade)), [])
        self.assert_found("js-22: `releases` lacks 2.14.5",
                          lists=with_entry("2.14.5", reason, upgrade))

    def test_each_release_has_both_lists_and_is_named_in_the_guide(self):
        names = {one.name for one in LISTS}
        for name in (pathlib.Path(name) for name in names if "jetstream-" in name):
            self.assertLessEqual({name.name, f"crash/{name.name}"}, names)
            self.assertIn(name.stem.removeprefix("jetstream-"),
                          defect_pages.GUIDE.read_text().partition(defect_pages.MARK)[0])


class RangesTest(unittest.TestCase):
    MEASURED = ["2.9.10", "2.10.9", "2.10.27", "2.12.15", "2.15.1"]

    def test_the_text_is_derived_from_the_ranges(self):
        self.assertEqual(release_ranges.in_words(["2.9.1", "2.10.0..2.11.1", "2.15.1.."], "on XFS"),
                         "2.9.1, 2.10.0 to 2.11.1, 2.15.1 and later (on XFS)")

    def test_a_malformed_range_is_refused(self):
        for text in ("", "all", "2.10", "..2.10.0", "2.11.0..2.10.0", "2.10.0..2.11"):
            self.assertRaises(ValueError, release_ranges.ends_of, text)

    def test_a_change_concerns_one_measured_release_only(self):
        for order in itertools.permutations(self.MEASURED, 4):
            ranges, having = [], set()
            for release in (*order, *order[1:]):
                change = release_ranges.excluding if release in having else release_ranges.including
                ranges = change(ranges, release, self.MEASURED)
                having ^= {release}
                self.assertEqual(
                    {one for one in self.MEASURED if release_ranges.contains(ranges, one)}, having)

    def test_a_new_release_closes_extends_or_splits_a_range(self):
        for change, ranges, release, expected in (
                (release_ranges.excluding, ["2.9.10.."], "2.16.0", ["2.9.10..2.15.1"]),
                (release_ranges.excluding, ["2.15.1.."], "2.15.2", ["2.15.1"]),
                (release_ranges.excluding, ["2.9.10.."], "2.14.0", ["2.9.10..2.12.15", "2.15.1.."]),
                (release_ranges.including, ["2.9.10"], "2.16.0", ["2.9.10", "2.16.0.."]),
                (release_ranges.including, ["2.9.10..2.15.1"], "2.16.0", ["2.9.10.."]),
                (release_ranges.including, ["2.10.0..2.12.15"], "2.12.16", ["2.10.0..2.12.16"]),
                (release_ranges.including, ["2.12.15", "2.15.1.."], "2.14.0", ["2.12.15.."])):
            self.assertEqual(change(ranges, release, self.MEASURED), expected)


class AnalysisTest(unittest.TestCase):
    def test_the_analysis_has_the_releases_of_the_register(self):
        defects = defect_pages.load()
        self.assertEqual(list(analysis_releases.disagreements(defects)), [])
        understated = [*defects, {"id": "js-23", "releases": ["2.10.27..2.10.29"]}]
        self.assertIn("js-23 on 2.11.6", analysis_releases.disagreements(understated))


if __name__ == "__main__":
    unittest.main()
