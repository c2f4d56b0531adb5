#!/usr/bin/env python3
"""A source is checked by clang-tidy again exactly if something that decides the result changes."""
import pathlib
import tempfile
import unittest

import lint_cpp

FILES = {"a/one.cc": '#include "a/one.h"\n#include <vector>\n#include "generated.pb.h"\n',
         "a/one.h": '#include "b/deep.h"\n#include "beside.inc"\n', "a/beside.inc": "",
         "b/deep.h": '#include "a/one.h"\n', "b/other.cc": '#include "b/other.h"\n',
         "b/other.h": ""}


class CacheKeysTest(unittest.TestCase):
    def keys(self, edited="", rules="rules", checked=()):
        with tempfile.TemporaryDirectory() as folder:
            root = pathlib.Path(folder)
            for name, text in FILES.items():
                (root / name).parent.mkdir(exist_ok=True)
                (root / name).write_text(text + ("// A comment.\n" if name == edited else ""))
            keys = lint_cpp.CacheKeys(root, rules, list(checked))
            return {name: keys.of(name) for name in FILES if name.endswith(".cc")}

    def checked_again(self, **change):
        before = self.keys()
        return [name for name, key in self.keys(**change).items() if key != before[name]]

    def test_an_edit_concerns_only_the_sources_that_include_the_file(self):
        for name in ("a/one.cc", "a/one.h", "a/beside.inc", "b/deep.h"):
            self.assertEqual(self.checked_again(edited=name), ["a/one.cc"], name)
        self.assertEqual(self.checked_again(edited="b/other.h"), ["b/other.cc"])
        self.assertEqual(self.checked_again(), [])

    def test_other_rules_concern_all_sources(self):
        self.assertEqual(self.checked_again(rules="stricter"), ["a/one.cc", "b/other.cc"])

    def test_a_header_that_is_no_longer_exempt_is_checked(self):
        self.assertEqual(self.checked_again(checked=["b/deep.h"]), ["a/one.cc"])


if __name__ == "__main__":
    unittest.main()
