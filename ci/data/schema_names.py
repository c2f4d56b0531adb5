"""Compares the names in the JSON Schemas with those in the source code, in both directions.

It reads the tables and the parsers as text, so it needs no build. If one of them moves or changes
its form, its names are reported as missing from the code; then adapt the pattern here.

Two other tests complete the comparison. harness/scenario/documents_test.cc checks which step has
which member, and harness/tests/tools/json_members_test.py checks the members of real JSON output.
"""
import pathlib
import re
from collections.abc import Callable, Iterable, Iterator
from typing import Any, NamedTuple

ROOT = pathlib.Path(__file__).resolve().parents[2]
SCENARIO = "scenarios/schema.json"
TARGET = "docs/schemas/target.json"
OUTPUT = "docs/schemas/output.json"

Node = dict[str, Any]
Read = Callable[[str], str]

# A call that reads a member from a JsonCursor, or declares one in a Form.
MEMBER = (r"\b(?:Find|Allow|Has|List|Say\w*|May\w*|Need\w*|Texts?In)\("
          r'(?:[^";{}]+,\s+)?"(\w+)"')
# These files in harness/scenario do not parse scenarios.
OTHER_PARSERS = ("known_store", "requirements")
# The functions of target_file.cc that parse each object of a target file.
TARGET_PARSERS = {
    "": ("Taken", "Extended", "TakeFormat", "OptionsIn", "TakenSecurity"),
    "$defs/cluster": ("TakenCluster",),
    "$defs/hooks": ("TakenHooks",),
    "$defs/login": ("TakenLogin",),
}
HOOK_CALLERS = ("harness/drivers/server/hooks.cc", "harness/drivers/server/server_process.cc",
                "harness/drivers/stan/attach_server.cc")


class Needs(NamedTuple):
    """The capability that each kind of step and each setting needs, or an empty string."""
    steps: dict[str, str]
    settings: dict[str, str]


def read_file(path: str) -> str:
    return (ROOT / path).read_text(encoding="utf-8")


def at(schema: Node, pointer: str) -> Node:
    for name in filter(None, pointer.split("/")):
        schema = schema[name]
    return schema


def nodes_in(node: Any) -> Iterator[Node]:
    """`node` and all the schemas inside it, in the order of the file."""
    if isinstance(node, list):
        for item in node:
            yield from nodes_in(item)
    elif isinstance(node, dict):
        yield node
        for keyword, value in node.items():
            if keyword != "examples":
                is_map = keyword in ("properties", "$defs")
                yield from nodes_in(list(value.values()) if is_map else value)


def between(text: str, start: str, end: str) -> str:
    return text.partition(start)[2].partition(end)[0]


def language_code(read: Read) -> str:
    """The code of the scenario language."""
    return "".join(read(str(path.relative_to(ROOT)))
                   for folder in ("harness/scenario", "harness/scenario/jetstream")
                   for path in sorted((ROOT / folder).iterdir())
                   if path.suffix in (".h", ".cc") and not path.stem.endswith("_test")
                   and path.stem not in OTHER_PARSERS)


def without_constants(text: str, read: Read) -> str:
    """Replaces the names of string constants in `text` by their literals."""
    literals = dict(re.findall(r'char (k\w+)\[\] = ("[^"]*");', language_code(read) + text))
    return re.sub(r"(?<!On::)\bk[A-Z]\w+", lambda name: literals.get(name[0], name[0]), text)


def needs_in(read: Read) -> Needs:
    kinds = without_constants(read("harness/scenario/kinds.cc"), read)
    steps = {}
    for is_client, name, rest in re.findall(r'\bOf(Client)?<[^>]*>\("(\w+)"([^)]*)\)', kinds):
        steps[name] = between(rest, '"', '"') or ("client" if is_client else "")
    settings = without_constants(read("harness/scenario/settings.cc"), read)
    return Needs(steps, dict(re.findall(r'\{"(\w+)", k\w+, "([^"]*)"', settings)))


def scenario_names(schema: Node, read: Read) -> Iterator[tuple[str, Iterable[str], Iterable[str]]]:
    needs = needs_in(read)
    steps = [choice["$ref"].removeprefix("#/$defs/step_")
             for choice in at(schema, "properties/steps/items")["oneOf"]]
    yield "step", steps, needs.steps
    yield "setting", at(schema, "$defs/settings/properties"), needs.settings
    limits = between(read("harness/scenario/settings.cc"), "kLimits[] = {", "};")
    yield "limit", at(schema, "$defs/channel_limits/properties"), re.findall(r'\{"(\w+)"', limits)
    capabilities = between(without_constants(read("harness/scenario/needs.cc"), read),
                           "& Capabilities() {", "};")
    yield ("capability", at(schema, "properties/needs/items")["enum"],
           re.findall(r'"([^"]+)"', capabilities))
    sources = between(read("harness/scenario/start_settings.h"), "kKeySources[] = {", "};")
    yield "key source", at(schema, "$defs/key_source")["enum"], re.findall(r'"(\w+)"', sources)
    # This covers the nested objects too, but does not tell which object has a member.
    parsed = re.findall(MEMBER, without_constants(language_code(read), read))
    yield ("member", [name for node in nodes_in(schema) for name in node.get("properties", ())],
           [*parsed, *needs.steps, *needs.settings])


def target_names(schema: Node, read: Read) -> Iterator[tuple[str, Iterable[str], Iterable[str]]]:
    bodies = dict(re.findall(r"^\S[^\n(]* (\w+)\((.*?)^}",
                             read("harness/drivers/server/target_file.cc"), re.M | re.S))
    security = re.findall(r'server->\w+\("(\w+)"\)', bodies.get("TakenSecurity", ""))
    yield "member of security", at(schema, "$defs/security/properties"), security
    for pointer, functions in TARGET_PARSERS.items():
        text = "".join(bodies.get(function, "") for function in functions)
        yield (f"member of {pointer.removeprefix('$defs/') or 'the file'}",
               at(schema, pointer)["properties"],
               re.findall(MEMBER, re.sub(r"server->\w+", "", text)))
    yield ("variable", at(schema, "$defs/variables")["enum"],
           re.findall(r'"(ATREST_\w+)="', "".join(map(read, HOOK_CALLERS))))


def output_names(schema: Node, read: Read) -> Iterator[tuple[str, Iterable[str], Iterable[str]]]:
    account = read("harness/tools/common/older_account.cc")
    for name, start in (("FATE", "kFates = "), ("EVIDENCE", "kEvidence = ")):
        yield (name.lower(), schema["$defs"][name]["enum"],
               re.findall(r'\{"(\w+)",', between(account, start, "});")))
    yield ("kind of damage", schema["$defs"]["DAMAGE"]["enum"],
           re.findall(r'DamageKind::\w+:\s+return "(\w+)"',
                      read("harness/stores/stan/kind_names.cc")))


def differences(schemas: dict[str, Node], read: Read) -> Iterator[str]:
    for path, names in ((SCENARIO, scenario_names), (TARGET, target_names), (OUTPUT, output_names)):
        for what, described, in_code in names(schemas[path], read):
            for name in sorted(set(in_code) - set(described)):
                yield f'{path}: error: the {what} "{name}" is in the code, but is not described'
            for name in sorted(set(described) - set(in_code)):
                yield f'{path}: error: the {what} "{name}" is described, but is not in the code'
