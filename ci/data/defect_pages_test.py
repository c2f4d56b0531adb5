#!/usr/bin/env python3
"""The register of defects, the scorecard's rows, the shipped lists and the manual agree."""
import fnmatch
import json
import re
import unittest

import defect_pages
import scenario_files

SCENARIOS = defect_pages.ROOT / "scenarios"
DEFECTS = defect_pages.load()
IDS = list(scenario_files.scenario_documents(defect_pages.ROOT))
FIX = "https://github.com/nats-io/nats-server/pull/7099"


def loss(name: str, **members: object) -> defect_pages.Defect:
    return {"id": name, "section": "other", "cost": "data-lost", "kind": "independent",
            "summary": "Data is lost.", "releases": ["2.9.10.."], "affects": "2.9.10 and later",
            "scenarios": ["jetstream/kill"], **members}


def consequence(name: str, *causes: str) -> defect_pages.Defect:
    return loss(name, kind="consequence", follows=list(causes))


class DefectPagesTest(unittest.TestCase):
    def test_the_pages_are_up_to_date(self):
        for page, text in defect_pages.pages(DEFECTS).items():
            self.assertEqual(page.read_text(encoding="utf-8"), text, "run ci/data/defect_pages.py")

    def test_the_headline_counts_only_independent_losses_of_jetstream(self) -> None:
        defects = [loss("js-1", releases=["2.9.10", "2.14.5.."]),
                   loss("js-2", releases=["2.9.10..2.10.29"], upstream=[FIX]),
                   loss("js-3", releases=["2.9.10"], upstream=[FIX]),
                   loss("js-4", cost="exposed", upstream=[FIX]), loss("js-5", kind="damage"),
                   loss("js-6", kind="documented"), consequence("js-7", "js-1"), loss("stan-1")]
        marked = "A\n<!-- defects -->\nstale\n<!-- end of defects -->\nZ\n"
        text = defect_pages.with_headline(marked, defects)
        self.assertRegex(text, r"(?s)^A\n.* 3 independent .* has 1 of them.* for 2 of the 3, "
                               r"and for none of those 1\..*model-labelled.*Z\n$")
        self.assertNotIn("stale", text)
        self.assertRaises(ValueError, defect_pages.with_headline, "No marks.\n", defects)

    def test_the_headline_names_each_likely_defect(self) -> None:
        named = re.findall(r"(?m)^- \[(.*?)\]", defect_pages.headline(DEFECTS))
        self.assertCountEqual(named, defect_pages.LIKELY)

    def test_the_details_show_the_kind_and_the_links(self) -> None:
        defects = [loss("js-1", upstream=[FIX]), consequence("js-2", "js-1")]
        text = defect_pages.pages(defects)[defect_pages.REFERENCE]
        self.assertIn(f"- Kind: independent\n- Upstream: [#7099]({FIX})\n", text)
        self.assertIn("- Kind: a consequence of [js-1](#js-1)\n", text)

    def test_a_wrong_kind_cause_or_link_is_refused(self) -> None:
        cases = {"needs a kind": [loss("js-1", kind=None)],
                 "js-1 must have follows": [consequence("js-1")],
                 "js-2 must have follows": [loss("js-1"), loss("js-2", follows=["js-1"])],
                 "not in the register": [consequence("js-1", "js-2")],
                 "cycle": [consequence("js-1", "js-2"), consequence("js-2", "js-1")],
                 "is no issue": [loss("js-1", upstream=["https://example.com/pull/1"])]}
        for message, defects in cases.items():
            self.assertRaisesRegex(ValueError, message, defect_pages.pages, defects)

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
        bare = {name: DEFECTS[0][name]
                for name in ("id", "section", "cost", "kind", "summary", "affects")}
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
                    # The trials of short histories have no files.
                    self.assertTrue(pattern.startswith("short/") or fnmatch.filter(known, pattern),
                                    pattern)


if __name__ == "__main__":
    unittest.main()
