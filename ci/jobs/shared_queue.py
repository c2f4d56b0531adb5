"""Puts CTest tests into one folder, so that one call of ctest runs some with several servers."""
import json
import pathlib
from collections.abc import Iterable
from typing import Any, NamedTuple

from jobs.affected import printed
from jobs.runner import Failed


class Test(NamedTuple):
    name: str
    command: list[str]
    properties: dict[str, Any]


def listed(folder: str, *selection: str) -> list[Test]:
    """The tests of a build folder that these options of ctest choose."""
    tests = json.loads(printed("ctest", "--test-dir", folder, "--show-only=json-v1",
                               *selection))["tests"]
    if not tests:
        raise Failed(f"{folder} has no tests for {' '.join(selection)}")
    # ctest lists no command if the program is missing. Such a test fails when it is started.
    return [Test(test["name"], test.get("command", [f"{test['name']}_NOT_BUILT"]),
                 {each["name"]: each["value"] for each in test["properties"]}) for test in tests]


def with_server(test: Test, server: pathlib.Path) -> Test:
    """The test with another nats-server, whose folder is named after its version."""
    changes = [*test.properties.get("ENVIRONMENT_MODIFICATION", ()),
               f"PATH=path_list_prepend:{server.parent}"]
    return Test(f"{test.name}@{server.parent.name}", test.command,
                test.properties | {"ENVIRONMENT_MODIFICATION": changes})


def quoted(value: object) -> str:
    text = ";".join(value) if isinstance(value, list) else str(value)
    return f"[====[{text}]====]"


def write(folder: pathlib.Path, tests: Iterable[Test]) -> None:
    lines = []
    for name, command, given in tests:
        # A test never runs beside its own copy, with which it might share files.
        properties = given | {
            "RESOURCE_LOCK": [*given.get("RESOURCE_LOCK", ()), name.partition("@")[0]]}
        pairs = " ".join(f"{key} {quoted(value)}" for key, value in properties.items())
        lines += [f"add_test({quoted(name)} {' '.join(map(quoted, command))})",
                  f"set_tests_properties({quoted(name)} PROPERTIES {pairs})"]
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "CTestTestfile.cmake").write_text("".join(f"{line}\n" for line in lines))
