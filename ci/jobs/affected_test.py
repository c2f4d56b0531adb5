"""Which tests ./ci/test --since chooses."""
import pathlib
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))
from jobs import affected, runner  # noqa: E402

TESTS = [affected.Test(*members) for members in (
    ["tidy", "ci/lint/tidy.py"],
    ["reference.WireTest"],
    ["harness.JudgeTest"],
    ["tools.RescueTest"],
    ["runs", "harness/tests/conformance/a_test.py", 'atrest("run")'],
    ["runs_and_inspects", "harness/tests/conformance/b_test.py", 'atrest("inspect")'],
    ["reads_a_page", "harness/tests/tools/c_test.py", "docs/reference/json.md"])]


def chosen(*changed):
    return [test.name for test in affected.affected(TESTS, changed)]


class AffectedTest(unittest.TestCase):
    def test_a_product_selects_its_tests_and_those_that_use_its_commands(self):
        self.assertEqual(chosen("harness/tools/rescue/a.cc"),
                         ["tidy", "tools.RescueTest", "runs_and_inspects", "reads_a_page"])
        self.assertEqual(chosen("adapters/kit/a.py"),
                         ["tidy", "harness.JudgeTest", "runs", "runs_and_inspects"])

    def test_a_page_selects_the_tests_that_name_it(self):
        self.assertEqual(chosen("docs/reference/json.md"),
                         ["tidy", "harness.JudgeTest", "reads_a_page"])

    def test_a_shared_or_unknown_file_selects_everything(self):
        for path in ("reference/base/a.h", "harness/stores/a.cc", "scenarios/defects.json", "new"):
            self.assertEqual(len(chosen("README.md", path)), len(TESTS), path)

    def test_an_unknown_revision_is_a_usage_error(self):
        for revision in ("no-such-revision", "--stat"):
            with self.assertRaises(runner.Failed) as caught:
                affected.changed_since(revision)
            self.assertEqual(caught.exception.code, runner.USAGE)


if __name__ == "__main__":
    unittest.main()
