#!/usr/bin/env python3
"""unity_groups.py deals files with a name in common into different groups, and only those."""
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest
from unittest import mock

import unity_groups


def named(*lines, namespace="atrest"):
    return "\n".join([f"namespace {namespace} {{", *lines, f"}}  // namespace {namespace}", ""])


def unnamed(*lines, namespace="atrest"):
    return named("namespace {", *lines, "}  // namespace", "", namespace=namespace)


def together(first, second, renames=False):
    dealt = unity_groups.deal({"a": first, "b": second}, renames=renames)
    return dealt["a"] == dealt["b"]


class UnityGroupsTest(unittest.TestCase):
    def test_the_same_name_twice_does_not_compile(self):
        for line in ("constexpr size_t kMax = 3;", "std::string Text(int value) {",
                     "const char kName[] = \"x\";", "struct Seen {", "enum class Kind { kOne };",
                     "MATCHER_P(Holds, what, \"\") {",
                     "template <typename T>\nT Twice(T value) {", "class Fixture : public Base {"):
            self.assertFalse(together(unnamed(line), unnamed(line)), line)
            self.assertTrue(together(unnamed(line), unnamed("int Own();")), line)

    def test_macros_and_static_functions_count_as_unnamed(self):
        for line in ("#define TWICE(x) x", "static int Count(int value) {"):
            self.assertFalse(together(line, line), line)

    def test_a_class_on_one_line_is_its_own_name_not_that_of_its_base(self):
        one, other = (unnamed(f"class {name} : protected Base {{}};") for name in "AB")
        self.assertTrue(together(one, other))
        self.assertFalse(together(one, one))

    def test_each_namespace_has_names_of_its_own(self):
        line = "constexpr size_t kMax = 3;"
        self.assertTrue(together(unnamed(line, namespace="atrest::cli"),
                                 unnamed(line, namespace="atrest::stores")))

    def test_what_others_take_from_a_header_is_not_to_be_hidden(self):
        search = unnamed("class Search {")
        self.assertFalse(together(search, named("void Drop(Search& search) {}")))
        self.assertFalse(together(search, named("void Drop(Search& search) {}",
                                                namespace="atrest::cli")))
        self.assertTrue(together(search, named("void Drop(Walk& walk) {}")))

    def test_a_function_or_constant_of_a_header_is_not_to_be_hidden_or_overloaded(self):
        cases = (("inline int Limit(int value) {", "int Limit(int value) {", "Limit(1)"),
                 ("template <typename T>\nT Show(T value);", "int Show(long value) {", "Show(1L)"),
                 ("inline constexpr int kMax = 1;", "constexpr int kMax = 2;", "kMax"))
        with tempfile.TemporaryDirectory() as folder, \
                mock.patch.object(unity_groups, "ROOT", pathlib.Path(folder)):
            pathlib.Path(folder, "outer.h").write_text('#include "inner.h"\n')
            for declared, private, use in cases:
                pathlib.Path(folder, "inner.h").write_text(named(declared))
                unity_groups.header.cache_clear()
                hiding = unnamed(private, namespace="atrest::x")
                for expression, may_join in ((use, False), (f"thing.{use}", True)):
                    user = '#include "outer.h"\n' + named(f"int F() {{ return {expression}; }}",
                                                         namespace="atrest::x")
                    self.assertEqual(together(hiding, user), may_join, expression)

    def test_an_enumerator_without_its_type_is_not_to_be_hidden(self):
        self.assertFalse(together(unnamed("constexpr int kRefused = 1;"),
                                  unnamed("using enum Support;", "const Row kRow = {kRefused};")))

    def test_another_name_for_a_type_clashes_with_another_meaning_only(self):
        for line, other in (("using verdict::Kind;", "using fault::Kind;"),
                            ("using Json = nlohmann::json;", "using Json = ordered_json;")):
            self.assertTrue(together(unnamed(line), unnamed(line)))
            self.assertFalse(together(unnamed(line), unnamed(other)))

    def test_names_of_named_namespaces_members_and_comments_are_everybodys(self):
        for line in ("int Count(int value);", "int Store::Count() {", "// class Search {",
                     "const char* text = \"class Search {\";"):
            text = "namespace atrest {\n" + line + "\n}  // namespace atrest\n"
            self.assertTrue(together(text, text.replace("text", "other")), line)

    def test_neighbours_come_into_one_group_groups_are_of_one_size_and_main_stands_alone(self):
        rest = "// " + "x" * (unity_groups.GROUP_BYTES // 15)
        files = {f"{number}.cc": unnamed(f"int F{number}();", rest) for number in range(40)}
        dealt = unity_groups.deal({"main.cc": "int main() {}", **files})
        self.assertIsNone(dealt.pop("main.cc"))
        groups = list(dealt.values())
        self.assertEqual(groups, sorted(groups))
        self.assertEqual([groups.count(group) for group in range(3)], [14, 14, 12])

    def test_a_clash_makes_no_group_more_where_another_one_has_no_such_name(self):
        files = {f"{number}.cc": unnamed(f"int F{number % 20}();") for number in range(40)}
        self.assertEqual(set(unity_groups.deal(files, renames=False).values()), {0, 1})

    def test_the_order_of_the_files_makes_no_group_more(self):
        # A chain a - c - d - b: dealt as they come, a and b share a group and d needs a third.
        names = {"a.cc": "X", "b.cc": "Z", "c.cc": "XY", "d.cc": "YZ"}
        files = {name: unnamed(*(f"int {each}();" for each in own)) for name, own in names.items()}
        self.assertEqual(set(unity_groups.deal(files, renames=False).values()), {0, 1})


class RenamingTest(unittest.TestCase):
    def test_each_file_of_a_group_keeps_the_meaning_of_its_private_names(self):
        texts = {f"{name}.cc": "#include <stddef.h>\n" + unnamed(f"constexpr int kMax = {value};")
                 + named(f"static_assert(kMax == {value});") for value, name in enumerate("abc")}
        self.assertEqual(set(unity_groups.deal(texts).values()), {0})
        with tempfile.TemporaryDirectory() as folder:
            for name, text in texts.items():
                pathlib.Path(folder, name).write_text(text)
            subprocess.run(["c++", "-std=c++23", "-fsyntax-only", "-xc++", "-"], cwd=folder,
                           input=unity_groups.source_of(list(texts), texts), text=True, check=True)

    def test_a_name_stays_if_a_macro_could_replace_something_else(self):
        with tempfile.TemporaryDirectory() as folder, \
                mock.patch.object(unity_groups, "ROOT", pathlib.Path(folder)):
            pathlib.Path(folder, "store.h").write_text(
                "class Store {\n  int Count();\n  static constexpr int kMax = 1;\n};\n")
            unity_groups.header.cache_clear()
            for private, other in (("int Count();", '#include "store.h"'),
                                   ("constexpr int kMax = 2;", '#include "store.h"'),
                                   ("int Count();", "  store.Count();"),
                                   ("int Count();", "#ifdef ATREST_FAULTS"),
                                   ("class Fixture {", "TEST_F(Fixture, Works) {")):
                self.assertTrue(together(*[unnamed(private)] * 2, renames=True), private)
                self.assertFalse(together(*[unnamed(private) + other] * 2, renames=True), other)

    def test_a_test_keeps_a_name_that_its_assertions_expand_to(self):
        for suffix, groups in ((".cc", {0}), ("_test.cc", {0, 1})):
            texts = {name + suffix: unnamed("int Message();") for name in "ab"}
            self.assertEqual(set(unity_groups.deal(texts).values()), groups)


class EditedFilesTest(unittest.TestCase):
    def setUp(self):
        rest = "// " + "x" * (unity_groups.GROUP_BYTES // 30)
        self.base = {f"{number}.cc": unnamed(f"int F{number}();", rest) for number in range(80)}

    def test_edited_and_new_files_stand_alone_and_no_other_file_moves(self):
        grown = {"3.cc": self.base["3.cc"] * 20, "new.cc": self.base["4.cc"]}
        self.assertEqual(unity_groups.deal_unedited(self.base | grown, self.base),
                         unity_groups.deal(self.base) | dict.fromkeys(grown))

    def test_small_groups_are_more(self):
        for base in (self.base, None):
            dealt = unity_groups.deal_unedited(self.base, base, unity_groups.SMALL_GROUP_BYTES)
            self.assertEqual(set(dealt.values()), set(range(6)))

    def test_many_edited_files_stay_in_groups(self):
        edited = {name: text + "\n" for name, text in self.base.items()}
        self.assertEqual(unity_groups.deal_unedited(edited, self.base), unity_groups.deal(edited))

    @unittest.skipUnless(shutil.which("git"), "git is not installed")
    def test_git_says_which_files_are_edited_and_without_it_none_is(self):
        with tempfile.TemporaryDirectory() as top:
            folder = pathlib.Path(top, "library")
            folder.mkdir()

            def run(*command):
                return subprocess.run(command, cwd=folder, check=True, capture_output=True,
                                      text=True).stdout

            def groups(base):
                return run(sys.executable, unity_groups.__file__, f"--base={base}", "--out=g",
                           "a.cc", str(folder / "b.cc"), "c.cc").split()[::2]
            for name in "ab":
                (folder / f"{name}.cc").write_text(unnamed(f"int {name}();"))
            run("git", "init", "--quiet", top)
            run("git", "add", ".")
            tree = run("git", "write-tree").strip()
            for name in "ac":
                (folder / f"{name}.cc").write_text(unnamed(f"int Other{name}();"))
            self.assertEqual(groups(tree), ["-", "0", "-"])
            self.assertEqual(groups("1" * 40), ["0", "0", "0"])
            shutil.rmtree(pathlib.Path(top, ".git"))
            self.assertEqual(groups(tree), ["0", "0", "0"])


if __name__ == "__main__":
    unittest.main()
