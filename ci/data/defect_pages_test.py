#!/usr/bin/env python3
"""The register of defects, the scorecard's rows, the shipped lists and the manual agree."""
import fnmatch
import json
import re
import unittest

import defect_pages
import freeze_suite

SCENARIOS = defect_pages.ROOT / "scenarios"
DEFECTS = defect_pages.load()
IDS = list(freeze_suite.scenario_documents(defect_pages.ROOT))


class DefectPagesTest(unittest.TestCase):
    def test_the_pages_are_up_to_date(self):
        for page, text in defect_pages.pages(DEFECTS).items():
            self.assertEqual(page.read_text(encoding="utf-8"), text, "run ci/data/defect_pages.py")

    def test_the_readme_counts_the_defects_and_the_losses(self):
        defects = [{"id": "js-1", "cost": "data-lost", "releases": ["2.9.10", "2.14.5.."]},
                   {"id": "js-2", "cost": "data-lost", "releases": ["2.9.10..2.10.29"]},
                   {"id": "js-3", "cost": "exposed", "releases": ["2.9.10.."]},
                   {"id": "stan-1", "cost": "data-lost", "releases": ["0.25.6.."]}]
        marked = "A\n<!-- defects -->\nstale\n<!-- end of defects -->\nZ\n"
        text = defect_pages.with_headline(marked, defects)
        self.assertRegex(text, r"(?s)^A\n.*\[4 defects .* 3 of them lose data.* has 1 that .*Z\n$")
        self.assertNotIn("stale", text)
        self.assertRaises(ValueError, defect_pages.with_headline, "No marks.\n", defects)

    def test_affects_is_derived_from_the_ranges(self):
        register = defect_pages.REGISTER.read_text(encoding="utf-8")
        self.assertEqual(register, defect_pages.with_affects(register),
                         "run ci/data/defect_pages.py")

    def test_each_defect_has_one_anchor(self):
        anchors = re.findall(r'<a id="(.*?)">', defect_pages.GUIDE.read_text(encoding="utf-8"))
        self.assertCountEqual(anchors, {defect["id"] for defect in DEFECTS})

    def test_the_headings_of_earlier_releases_remain(self):
        for heading in ("Precautions", "Crashes", "Keys and upgrades", "Other defects",
                        "The SQL store of NATS Streaming", "Results by release"):
            self.assertIn(f"\n## {heading}\n", defect_pages.GUIDE.read_text(encoding="utf-8"))

    def test_each_summary_fits_a_line_of_the_scorecard(self):
        for defect in DEFECTS:
            line = f"  #{defect['id'].partition('-')[0]}-00 {defect['summary']}"
            self.assertLessEqual(len(line), 80, line)

    def test_the_scenarios_of_each_defect_exist(self):
        for pattern in (one for defect in DEFECTS for one in defect.get("scenarios", ())):
            self.assertTrue(fnmatch.filter(IDS, pattern) + fnmatch.filter(IDS, pattern + "/*"),
                            pattern)

    def test_a_defect_has_either_a_reproducer_or_a_reason(self):
        bare = {name: DEFECTS[0][name] for name in ("id", "section", "cost", "summary", "affects")}
        excused = {**bare, "no_reproducer": "It needs special hardware."}
        self.assertIn("It needs special hardware.",
                      defect_pages.pages([excused])[defect_pages.REFERENCE])
        for defect in (bare, {**bare, "scenarios": []}, {**excused, "workloads": ["crash/*"]}):
            self.assertRaises(ValueError, defect_pages.pages, [defect])

    def test_each_pattern_of_a_row_matches_something(self):
        register = json.loads((SCENARIOS / "requirements.json").read_text())
        names = {"requirements": [one["id"] for one in register], "scenarios": IDS, "evidence": IDS,
                 "not_evidence": IDS}
        for row in json.loads((SCENARIOS / "scorecard.json").read_text()):
            for member, known in names.items():
                for pattern in row.get(member, ()):
                    self.assertTrue(fnmatch.filter(known, pattern), pattern)


if __name__ == "__main__":
    unittest.main()
