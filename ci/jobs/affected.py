"""Chooses the tests that a change can affect, for ./ci/test --since.

A file or a test belongs to a product by its path. Whatever is in doubt selects more: a changed file
of no product selects every test, and a test of no product always runs.
"""
import json
import pathlib
import subprocess
from collections.abc import Collection
from typing import NamedTuple

from jobs.runner import ROOT, USAGE, Failed

# The prefixes of paths, and of the names of unit tests.
PRODUCTS = {
    "reference": ("reference/", "reference.", "reference_"),
    "conformance": ("harness/conformance/", "harness/cli/conformance/", "harness/workloads/",
                    "harness/tests/conformance/", "adapters/", "harness.", "harness_conformance"),
    "tools": ("harness/tools/", "harness/cli/tools/", "harness/tests/tools/", "tools.",
              "harness_tools"),
}
# Besides its own commands, these words in a script show that it uses a product.
INDIRECT_USES = {"conformance": ["crosscheck"], "tools": ['"crash"']}
COMMAND_MAX_S = 600


class Test(NamedTuple):
    name: str
    script: str = ""  # Its path from the root; empty for a unit test.
    text: str = ""  # That of the script.


def product_of(path: str) -> str | None:
    return next((name for name, prefixes in PRODUCTS.items() if path.startswith(prefixes)), None)


def uses_of(product: str) -> list[str]:
    commands = (ROOT / "harness/cli" / product).glob("*_command.cc")
    return [f'"{path.name.partition("_")[0]}"' for path in commands] + INDIRECT_USES[product]


def affected(tests: list[Test], changed: Collection[str]) -> list[Test]:
    pages = {path for path in changed if path.endswith(".md")}
    products = {product_of(path) for path in changed if path not in pages}
    if products & {None, "reference"}:  # Both other products are built on the reference.
        return tests
    words = [word for product in filter(None, products) for word in uses_of(product)]
    words += [pathlib.PurePath(page).name for page in pages]
    return [test for test in tests
            if product_of(test.script or test.name) in {None, *products}
            or any(word in test.text for word in words)
            or (pages and test.name.startswith("harness."))]  # Some of these read the manual.


def printed(*command: str) -> str:
    return subprocess.run(command, cwd=ROOT, check=True, stdout=subprocess.PIPE, text=True,
                          errors="replace", timeout=COMMAND_MAX_S).stdout


def changed_since(revision: str) -> list[str]:
    """The files that differ from REVISION, whether or not they are committed."""
    try:
        names = printed("git", "diff", "-z", "--name-only", "--no-renames", "--end-of-options",
                        revision, "--")
        names += printed("git", "ls-files", "-z", "--others", "--exclude-standard")
    except (OSError, subprocess.CalledProcessError) as error:
        raise Failed(f"--since needs a git checkout that has the revision {revision!r}",
                     USAGE) from error
    return names.split("\0")[:-1]


def listed_tests(preset: str, *selection: str) -> list[Test]:
    listing = printed("ctest", "--test-dir", f"build/{preset}", "--show-only=json-v1", *selection)
    tests = []
    for test in json.loads(listing)["tests"]:
        script = next((word for word in test.get("command", ()) if word.endswith(".py")), "")
        text = (ROOT / script).read_text(errors="replace") if script else ""
        tests.append(Test(test["name"], script, text))
    return tests
