#!/usr/bin/env python3
"""Writes the manual's tables of members from the JSON Schemas: schema_pages.py [--check].

With --check, it changes nothing and fails if a page is out of date. In both modes it fails if a
member has no description, or if schema_names.py finds that a schema and the code disagree.

Each part of a schema that has a `title` becomes a section, and each member a row. An `enum` with
`enumDescriptions` becomes a table of values. Descriptions are Markdown, and their links are paths
from the root of the repository.
"""
import json
import posixpath
import re
import sys
from collections.abc import Iterator
from typing import Any

import schema_names
from schema_names import OUTPUT, ROOT, SCENARIO, TARGET, Node

FOLDER = "docs/reference"
PAGES = {SCENARIO: "scenario-members.md", TARGET: "target-members.md", OUTPUT: "json.md"}
TYPE_WORDS = {"string": "text", "integer": "integer", "boolean": "boolean", "object": "object"}


def code(value: Any) -> str:
    return f"`{value if isinstance(value, str) and value else json.dumps(value)}`"


def table(columns: list[str], rows: list[list[str]]) -> list[str]:
    """Formats a table without its empty columns, or nothing if it has no rows."""
    kept = [at for at in range(len(columns)) if any(row[at] for row in rows)]
    lines = ["| " + " | ".join(row[at] for at in kept) + " |" for row in (columns, *rows)]
    return ["\n".join([lines[0], "|---" * len(kept) + "|", *lines[1:]])] if rows else []


def parts_of(node: Node) -> Iterator[tuple[str, Node]]:
    """The schemas directly inside `node`, except members, with what they add to a path."""
    for choice in (*node.get("anyOf", ()), *node.get("oneOf", ())):
        yield "", choice
    for item in (*node.get("prefixItems", ()), node.get("items")):
        if isinstance(item, dict):
            yield "[]", item
    if isinstance(node.get("additionalProperties"), dict):
        yield ".*", node["additionalProperties"]


class Page:
    """The page of one schema. `errors` lists what lacks a description."""

    def __init__(self, path: str, schema: Node, needs: schema_names.Needs) -> None:
        self.path = path
        self.schema = schema
        self.needs = needs
        self.errors: list[str] = []

    def target(self, node: Node) -> Node:
        """The schema that `node` refers to, or an empty one."""
        return schema_names.at(self.schema, node["$ref"][2:]) if "$ref" in node else {}

    def description(self, node: Node, name: str) -> str:
        """A member may take its description from a definition, but not from a whole section."""
        while "description" not in node and "$ref" in node and "title" not in self.target(node):
            node = self.target(node)
        if not node.get("description"):
            self.errors.append(f"{name} has no description")
        return node.get("description", "")

    def type_of(self, node: Node) -> str:
        if "title" in node:
            anchor = re.sub(r"[^\w -]", "", node["title"].lower()).replace(" ", "-")
            noun = re.sub(r"^(An?|The) ", "", node["title"])
            return f"[{noun if noun.startswith('Raft') else noun.lower()}](#{anchor})"
        if "$ref" in node:
            return self.type_of(self.target(node))
        if "enum" in node or "const" in node:
            return ", ".join(map(code, node.get("enum") or [node["const"]]))
        if "prefixItems" in node:
            return "tuple"
        kinds = node.get("type", [])
        words = [TYPE_WORDS[kind] for kind in ([kinds] if isinstance(kinds, str) else kinds)
                 if kind in TYPE_WORDS]
        for suffix, part in parts_of(node):
            word = self.type_of(part)
            if suffix == ".*":
                words = [f"map of {word}" if word else "map"]
            elif suffix == "[]":
                words.append(f"list of {word}" if word else "list")
            elif word:
                words.append(word)
        return " or ".join(dict.fromkeys(words)) or ("object" if "properties" in node else "")

    def members(self, node: Node, path: str = "") -> Iterator[tuple[str, Node, bool]]:
        """Each member's path and schema, and whether it is required. Sections are not entered."""
        for name, member in node.get("properties", {}).items():
            inner = f"{path}.{name}".lstrip(".")
            yield inner, member, name in node.get("required", ())
            yield from self.members(member, inner)
        for suffix, part in (*parts_of(node), ("", self.target(node))):
            if part and "title" not in part:
                yield from self.members(part, path + suffix)

    def member_table(self, node: Node, owner: str) -> list[str]:
        needs = self.needs.settings if node.get("title") == "Settings" else {}
        rows = [[code(path.removeprefix("[].")),
                 self.type_of(member) + (" (required)" if is_required else ""),
                 code(needs[path]) if needs.get(path) else "",
                 self.description(member, f"{owner}: {path}")]
                for path, member, is_required in self.members(node) if path != "op"]
        return table(["member", "value", "needs", "meaning"], rows)

    def value_table(self, node: Node) -> list[str]:
        values, texts = node.get("enum", []), node.get("enumDescriptions", [])
        if len(values) != len(texts) or not all(texts):
            self.errors.append(f"{node['title']}: each value needs one of enumDescriptions")
        return table(["name", "meaning"], [[code(v), text] for v, text in zip(values, texts)])

    def step(self, name: str, step: Node) -> Iterator[str]:
        body = step["properties"][name]
        sentences = [self.description(body, name)]
        if self.needs.steps.get(name):
            sentences.append(f"The step needs the capability {code(self.needs.steps[name])}.")
        if "node" in step["properties"]:
            sentences.append(f"It {'needs' if 'node' in step['required'] else 'accepts'} `node`.")
        if "title" in self.target(body):
            sentences.append(f"Its members are those of the {self.type_of(body)}.")
        elif body.get("type") == "array":
            sentences.append(f"Its value is a {self.type_of(body)}.")
        yield from (f"### {name}", " ".join(sentences))
        if "examples" in step:
            yield "\n".join(f"    {json.dumps(example)}" for example in step["examples"])
        yield from self.member_table(body, name)

    def choices(self, node: Node) -> Iterator[str]:
        """The subsections for the kinds of step, or for the operations on files."""
        kinds = {choice["$ref"].rpartition("/")[2]: self.target(choice) for choice in node["oneOf"]}
        if node["title"] == "Steps":
            shared = kinds["step_start"]["properties"] | kinds["step_publish"]["properties"]
            names = ("as", "node", "reaches", "fills")
            yield from self.member_table(
                {"properties": {name: shared[name] for name in names}}, "Steps")
        for key in sorted(kinds):
            group, _, name = key.partition("_")
            if group == "step":
                yield from self.step(name, kinds[key])
            else:
                yield from (f"### op {name}", self.description(kinds[key], key))
                yield from self.member_table(kinds[key], key)

    def section(self, node: Node) -> Iterator[str]:
        text = self.description(node, node["title"])
        if "title" in self.target(node):
            text += f" The members of the {self.type_of(self.target(node))} are included."
        yield text
        if "oneOf" in node:
            yield from self.choices(node)
        else:
            yield from self.member_table(node, node["title"]) + self.value_table(node)

    def text(self) -> str:
        blocks = [f"# {self.schema['title']}",
                  f"`ci/data/schema_pages.py` generates this page from the JSON Schema "
                  f"[{self.path}]({self.path}), whose names are checked against the code. "
                  "To change the page, edit the schema and run that script.",
                  *self.section(self.schema)]
        for node in schema_names.nodes_in(self.schema):
            if "title" in node and node is not self.schema:
                blocks += [f"## {node['title']}", *self.section(node)]
        return re.sub(r"\]\((?!#)([^)]+)\)",
                      lambda link: f"]({posixpath.relpath('/' + link[1], '/' + FOLDER)})",
                      "\n\n".join(blocks)) + "\n"


def generate(schemas: dict[str, Node], read: schema_names.Read) -> tuple[dict[str, str], list[str]]:
    """Returns the text of each page by its path, and the errors."""
    errors = list(schema_names.differences(schemas, read))
    needs = schema_names.needs_in(read)
    texts = {}
    for path, name in PAGES.items():
        page = Page(path, schemas[path], needs)
        texts[f"{FOLDER}/{name}"] = page.text()
        errors += [f"{path}: error: {error}" for error in page.errors]
    return texts, errors


def load_schemas() -> dict[str, Node]:
    return {path: json.loads(schema_names.read_file(path)) for path in PAGES}


def main(arguments: list[str]) -> int:
    if arguments not in ([], ["--check"]):
        print(__doc__, file=sys.stderr)
        return 64
    texts, errors = generate(load_schemas(), schema_names.read_file)
    for path, text in texts.items():
        if not arguments:
            (ROOT / path).write_text(text, encoding="utf-8")
        elif not (ROOT / path).exists() or schema_names.read_file(path) != text:
            errors.append(f"{path}: error: run ci/data/schema_pages.py to update this page")
    for error in errors:
        print(error)
    return 1 if errors else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
