#!/usr/bin/env python3
"""Every sample of testing/*_samples.py gives the findings that it names, and the samples cover
the table of findings in finding_kinds.cc.

Usage: samples_test.py ATREST SERVER [PATTERN]. With PATTERN, only the samples whose MODULE.FUNCTION
matches it are run. The patterns "with-server" and "without-server" choose the modules by whether
they use nats-server.
"""
import concurrent.futures
import contextlib
import fnmatch
import importlib
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

HERE = pathlib.Path(__file__).resolve().parent
sys.path += [str(HERE / "testing"), str(HERE.parents[1] / "stores/jetstream")]
ATREST, REFERENCE = map(os.path.abspath, sys.argv[1:3])
PATTERN = sys.argv[3] if len(sys.argv) > 3 else "*"
TIMEOUT_S = 300

samples = importlib.import_module("samples")
for module in sorted((HERE / "testing").glob("*_samples.py")):
    importlib.import_module(module.stem)


def name_of(prepare):
    return f"{prepare.__module__}.{prepare.__name__}"


def is_chosen(prepare):
    uses_server = hasattr(sys.modules[prepare.__module__], "SERVER")
    return (PATTERN == ("with-server" if uses_server else "without-server")
            or fnmatch.fnmatch(name_of(prepare), PATTERN))


def findings_in(document):
    """ID:EFFECT of the findings anywhere in a report."""
    if isinstance(document, list):
        return set().union(*map(findings_in, document))
    if not isinstance(document, dict):
        return set()
    if document.keys() >= {"id", "effect"}:
        return {f"{document['id']}:{document['effect']}"}
    return findings_in(list(document.values()))


def findings_of(prepare):
    with tempfile.TemporaryDirectory(prefix="atrest.") as folder, contextlib.ExitStack() as stack:
        bench = samples.Bench(pathlib.Path(folder), ATREST, REFERENCE, stack)
        arguments = prepare(bench)
        done = subprocess.run([ATREST, *map(str, arguments)], cwd=folder, check=False, text=True,
                              env=os.environ | {"XDG_STATE_HOME": folder} | bench.environment,
                              capture_output=True, timeout=TIMEOUT_S)
    if not done.stdout.startswith("{"):
        raise AssertionError(f"exit {done.returncode} without JSON: {done.stdout}{done.stderr}")
    return findings_in(json.loads(done.stdout))


def ids_in_table():
    table = (HERE / "finding_kinds.cc").read_text()
    constants = dict(re.findall(r'(k\w+)\[\] = "(.*)"', (HERE / "finding_ids.h").read_text()))
    rows = re.findall(r'^ +\{(?:"([a-z0-9-]+)"|ids::(\w+))', table, re.MULTILINE)
    return {literal or constants[name] for literal, name in rows}


def ids_in_rules():
    """The literals that a source file assigns to an id, or pairs with an effect. The causes of
    an audit are no findings."""
    pattern = re.compile(r'\bid = "([a-z0-9-]+)"|"([a-z0-9-]+)",\s*(?:analysis::)?Effect::')
    sources = [path for path in HERE.parent.rglob("*.cc")
               if not path.stem.endswith("_test") and HERE.parent / "audit" not in path.parents]
    return {assigned or paired for path in sources
            for assigned, paired in pattern.findall(path.read_text())}


class TableTest(unittest.TestCase):
    def test_the_rows_are_the_findings_that_samples_produce(self):
        sampled = {finding.split(":")[0] for _, named in samples.SAMPLES for finding in named}
        self.assertEqual(ids_in_table(), sampled)

    def test_no_rule_has_an_id_without_a_row(self):
        self.assertIn("interrupted-rotation", ids_in_rules())
        self.assertEqual(ids_in_rules() - ids_in_table(), set())

    def test_no_code_compares_an_id_with_a_literal(self):
        self.assertEqual([path for path in HERE.parent.rglob("*.cc") if "_test" not in path.name
                          and re.search(r'\.id [=!]= "', path.read_text())], [])


class SamplesTest(unittest.TestCase):
    def test_each_sample_gives_its_findings(self):
        chosen = [one for one in samples.SAMPLES if is_chosen(one[0])]
        self.assertTrue(chosen)
        with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
            futures = [pool.submit(findings_of, prepare) for prepare, _ in chosen]
            for (prepare, expected), future in zip(chosen, futures):
                with self.subTest(name_of(prepare)):
                    found = future.result()
                    self.assertLessEqual(set(expected), found, sorted(found))
                    self.assertEqual([one for one in found
                                      if one.split(":")[0] in samples.EXCLUDED[prepare]], [])


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
