#!/usr/bin/env python3
"""Tests of ci/lint/citations.py on small trees."""
import pathlib
import tempfile
import unittest

import citations

PAGES = {
    "README.md": "",
    "docs/formats.md": "# Formats\n## The `raft.log` file\n",
    "reference/spec/wire.md": "# Wire\n## 2. STAN\n### 2.1 One\n### 2.10 Ten\n### 3g Damage\n4.4\n",
}


def errors(text, name="reference/stan/server.h"):
    return [(line, why) for _, line, why in citations.errors_in({**PAGES, name: text})]


def no_section(number, line=1):
    return [(line, f"reference/spec/wire.md has no section {number}")]


class PageTest(unittest.TestCase):
    def test_accepts_paths_from_the_root_and_bare_names(self):
        self.assertEqual(errors("// README.md, docs/formats.md, formats.md and (wire.md)."), [])

    def test_accepts_a_path_from_the_citing_folder(self):
        self.assertEqual(errors("[formats](../docs/formats.md)", "fixtures/README.md"), [])

    def test_the_citing_folder_comes_before_the_root(self):
        self.assertEqual(errors("# Legend\n[marks](README.md#legend)", "fixtures/README.md"), [])

    def test_reports_a_missing_page_with_its_line(self):
        self.assertEqual(errors("\n// See clients.md 1."),
                         [(2, "clients.md is cited but is not in the repository")])

    def test_reports_a_page_in_the_wrong_folder(self):
        for path in ("docs/wire.md", "spec/wire.md", "../formats.md"):
            self.assertEqual(errors(path), [(1, f"{path} is cited but is not in the repository")])

    def test_an_anchor_needs_a_heading(self):
        self.assertEqual(errors("[log](docs/formats.md#the-raftlog-file)"), [])
        self.assertEqual(errors("[log](docs/formats.md#log)"),
                         [(1, "docs/formats.md has no heading for #log")])

    def test_a_link_within_a_page_needs_its_heading(self):
        self.assertEqual(errors("# Keys\n[a](#keys) [b](#log)", "README.md"),
                         [(2, "README.md has no heading for #log")])

    def test_ignores_urls_and_computed_paths(self):
        self.assertEqual(errors("https://host.example/a/gone.md {folder}/gone.md"), [])

    def test_ignores_stored_lists(self):
        self.assertEqual(errors("# See gone.md", "fixtures/stored/0.1.0/known.txt"), [])


class InstalledTest(unittest.TestCase):
    def test_a_link_needs_its_file_and_its_heading(self):
        with tempfile.TemporaryDirectory() as name:
            top = pathlib.Path(name)
            (top / "docs").mkdir()
            (top / "README.md").write_text("# Keys\n[a](#keys) [b](docs) [c](https://a.example/b)")
            (top / "docs/a.md").write_text("[a](../README.md#keys) [b](../README.md#log) [c](#keys)"
                                           " ![d](d.png) [e](../scenarios/e.json)")
            self.assertEqual(list(citations.dead_links(top)),
                             [f"docs/a.md links to {link}" for link in
                              ("../README.md#log", "#keys", "d.png", "../scenarios/e.json")])


class SectionTest(unittest.TestCase):
    def test_accepts_sections_that_have_a_heading(self):
        self.assertEqual(errors("wire.md 2, 2.1 to 2.10 and 3g. wire.md part 2."), [])

    def test_reports_a_missing_section_in_every_form(self):
        for text in ("wire.md 2.2", "wire.md, 2.2", "wire.md §2.2", "wire.md section 2.2",
                     "wire.md 2.1, 2.2", "wire.md 2.1 and 2.2.", "wire.md sections 2.1 to 2.2",
                     "// wire.md\n// 2.2", "// wire.md 2.1 and\n// 2.2"):
            self.assertEqual(errors(text), no_section("2.2"), text)

    def test_a_number_must_match_a_whole_heading(self):
        for number in ("3", "3h", "2.100", "4.4"):
            self.assertEqual(errors(f"wire.md {number}"), no_section(number))

    def test_a_large_number_is_not_a_section(self):
        self.assertEqual(errors("(wire.md 2.1, 100 ms)"), [])

    def test_only_the_specification_has_numbered_sections(self):
        self.assertEqual(errors("docs/formats.md 9"), [])


if __name__ == "__main__":
    unittest.main()
