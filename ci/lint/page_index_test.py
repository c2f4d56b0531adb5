#!/usr/bin/env python3
"""Every page of the manual can be reached from its index."""
import pathlib
import re
import unittest

import tidy

TREE = tidy.read_tree(pathlib.Path(__file__).resolve().parents[2])


class PageIndexTest(unittest.TestCase):
    def test_an_index_lists_every_page(self):
        for folder, index, prefix in (("docs", "README.md", "docs/"),
                                      ("docs/reference", "docs/reference/README.md", "")):
            for path in TREE:
                name = re.fullmatch(rf"{folder}/([\w-]+\.md)", path)
                if name and path != index:
                    self.assertTrue(f"]({prefix}{name[1]})" in TREE[index], f"{index} lacks {path}")


if __name__ == "__main__":
    unittest.main()
