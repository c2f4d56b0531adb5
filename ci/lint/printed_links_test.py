#!/usr/bin/env python3
"""The pages that released programs name, in their help, errors and reports, can still be found.

At each release, add what its programs and its files in scenarios/ cite, with any anchors.
"""
import pathlib
import re
import unittest

import citations
import tidy

TREE = tidy.read_tree(pathlib.Path(__file__).resolve().parents[2])
MOVED_PAGES = "docs/reference/moved.md"
DEFECTS_OF_0_4 = [*(f"js-{number}" for number in (*range(1, 56), *range(60, 66))),
                  *(f"{kind}-{number}" for kind in ("stan", "sql") for number in range(1, 17))]
PRINTED = {
    "0.1": "cluster.md options.md standalone.md wire.md",
    "0.2": """docs/adapters.md docs/formats.md docs/inspect-json.md docs/reference-server.md
              docs/scenarios.md docs/store-does-not-open.md docs/test-a-server.md""",
    "0.3": "docs/crash-testing.md docs/server-defects.md docs/sql.md",
    "0.4": """docs/recover-jetstream.md#removed-messages-that-return-after-a-kill
              docs/reference/audit.md docs/reference/formats.md docs/reference/json.md """
           + " ".join(f"docs/server-defects.md#{anchor}" for anchor in DEFECTS_OF_0_4),
    "0.5": """docs/reference/adapter-protocol.md docs/reference/runs.md docs/reference/scenarios.md
              docs/reference/targets.md docs/reproduce-a-bug.md """
           + " ".join(f"docs/server-defects.md#js-{number}" for number in range(56, 78)),
    "0.6": """docs/reference/adapter-kit.md docs/reference/jetstream-scenarios.md#old-stores
              docs/reference/known-defects.md docs/reference/own-formats.md
              docs/reference/refusals.md docs/reference/releases.md docs/server-defects.md#stan-17
           """ + " ".join(f"docs/server-defects.md#js-{number}" for number in range(78, 93)),
    "0.7": "docs/reference/state-checks.md " + " ".join(
        f"docs/server-defects.md#js-{number}" for number in (*range(93, 100), *range(110, 126))),
    "0.8": "docs/reference/cluster-faults.md " + " ".join(
        f"docs/server-defects.md#js-{number}" for number in range(126, 135)),
    "0.9": "docs/reference/comparison.md docs/reference/harm.md docs/reference/properties.md "
           + " ".join(f"docs/server-defects.md#js-{number}" for number in range(135, 149)) + " "
           + " ".join(f"docs/server-defects.md#stan-{number}" for number in range(18, 22)),
    "0.10": "docs/properties.md docs/reference/short-histories.md docs/reference/ways-to-run.md "
            + " ".join(f"docs/server-defects.md#js-{number}" for number in (149, 160, 161)),
}
# Release 0.1 also prints these, which no later release has had.
PRINTED_AND_MOVED = """LANGUAGE.md RAFT.md bug-catalogue.md documentation.md
    harness/driver/PROTOCOL.md harness/inspect/INSPECT.md harness/prove/MATRIX.md
    harness/prove/README.md harness/targets/README.md reference/FAULTS.md
    reference/crypto/FORMAT.md""".split()


def errors(text, folder=""):
    """The broken citations of a file with this text. A release may name a page that has moved."""
    name = folder + "citing.txt"
    pages = {path: page for path, page in TREE.items() if path.endswith(".md")}
    return [why for path, _, why in citations.errors_in(pages | {name: text})
            if path == name and " has moved: " not in why]


class PrintedLinksTest(unittest.TestCase):
    def test_a_missing_page_or_anchor_is_noticed(self):
        self.assertEqual(len(errors("docs/gone.md docs/sql.md#gone")), 2)

    def test_the_pages_exist(self):
        for release, links in PRINTED.items():
            self.assertEqual(errors(links), [], release)

    def test_the_table_of_moved_pages_leads_to_the_others(self):
        rows = re.findall(r"^\| (`.*`) \| (\[.*) \|$", TREE[MOVED_PAGES], re.MULTILINE)
        listed = {name for old, _ in rows for name in re.findall(r"`(.+?)`", old)}
        self.assertEqual(set(PRINTED_AND_MOVED) - listed, set())
        self.assertEqual(errors("\n".join(new for _, new in rows), "docs/reference/"), [])

    def test_an_index_lists_every_page(self):
        for folder, index, prefix in (("docs", "README.md", "docs/"),
                                      ("docs/reference", "docs/reference/README.md", "")):
            for path, page in TREE.items():
                name = re.fullmatch(rf"{folder}/([\w-]+\.md)", path)
                if name and path != index and "This page has moved" not in page:
                    self.assertTrue(f"]({prefix}{name[1]})" in TREE[index], f"{index} lacks {path}")


if __name__ == "__main__":
    unittest.main()
