"""The documented shapes of JSON documents, and their comparison with real documents. Shapes reads
the notation of docs/reference/audit.md, and SchemaShapes reads a JSON Schema."""
import dataclasses
import re
from typing import Any, Iterator

TOKEN = re.compile(r'"[^"]*"|\([^)]*\)|\w+|[][{}:,|+=]')


@dataclasses.dataclass
class Member:
    """A documented member. It is the same object in every shape that includes it."""
    path: str
    choices: list["Shape"]
    is_seen: bool = False


@dataclasses.dataclass
class Shape:
    """An object (the sum of `parts` and `members`), a map, a list, anything, or else a scalar."""
    kind: str = "scalar"
    parts: list["Shape"] = dataclasses.field(default_factory=list)
    name: str = ""  # Of the definition that a shape of the kind "name" refers to.
    members: dict[str, Member] = dataclasses.field(default_factory=dict)


class Shapes:
    def __init__(self, page: str) -> None:
        code = "\n".join(line for line in page.splitlines() if line.startswith("    "))
        self.tokens = [token for token in TOKEN.findall(code) if not token.startswith("(")]
        self.tokens.reverse()
        self.members: list[Member] = []
        self.definitions: dict[str, Shape] = {}
        while self.tokens:
            name = self.tokens.pop()
            self.expect("=")
            self.definitions[name], = self.parse_choices(name)

    def takes(self, token: str) -> bool:
        return self.tokens[-1:] == [token] and bool(self.tokens.pop())

    def expect(self, token: str) -> None:
        if not self.takes(token):
            raise ValueError(f"{token} is expected before {' '.join(self.tokens[:-9:-1])}")

    def parse_choices(self, path: str) -> list[Shape]:
        parts = [self.parse_value(path)]
        while self.takes("+"):
            parts.append(self.parse_value(path))
        first = parts[0] if len(parts) == 1 else Shape("object", parts)
        return [first, *(self.parse_choices(path) if self.takes("|") else [])]

    def parse_value(self, path: str) -> Shape:
        token = self.tokens.pop()
        if token == "{":
            return self.parse_object(path)
        if token == "[":
            items = self.parse_choices(f"{path}[]")
            self.expect("]")
            return Shape("list", items)
        if token.isupper() and not token.startswith('"'):
            return Shape("name", name=token)
        return Shape("any" if token == "any" else "scalar")

    def parse_object(self, path: str) -> Shape:
        shape = Shape("object")
        while not self.takes("}"):
            token = self.tokens.pop()
            name = token.strip('"')
            choices = self.parse_choices(f"{path}.{name}") if self.takes(":") else [Shape()]
            if name == token:
                shape = Shape("map", choices)
            else:
                shape.members[name] = Member(f"{path}.{name}", choices)
                self.members.append(shape.members[name])
            self.takes(",")
        return shape

    def resolved(self, shape: Shape) -> Shape:
        return self.resolved(self.definitions[shape.name]) if shape.kind == "name" else shape

    def members_of(self, shape: Shape) -> dict[str, Member]:
        members = dict(shape.members)
        for part in shape.parts:
            members |= self.members_of(self.resolved(part))
        return members

    def undocumented(self, name: str, document: Any) -> set[str]:
        """The paths in DOCUMENT that the shape NAME lacks. The others are marked as seen."""
        return set(self.walk([self.definitions[name]], document, name))

    def walk(self, choices: list[Shape], value: Any, path: str) -> Iterator[str]:
        shapes = [self.resolved(choice) for choice in choices]
        may_be_anything = any(shape.kind == "any" for shape in shapes)
        if isinstance(value, list) and not may_be_anything:
            items = [item for shape in shapes if shape.kind == "list" for item in shape.parts]
            for item in value:
                yield from self.walk(items, item, f"{path}[]")
        if not isinstance(value, dict):
            return
        for shape in shapes:
            if shape.kind == "map":
                for item in value.values():
                    yield from self.walk(shape.parts, item, f"{path}.*")
                return
        objects = [self.members_of(shape) for shape in shapes if shape.kind == "object"]
        members: dict[str, Member] = min(
            objects, key=lambda known: len(value.keys() - known.keys()), default={})
        if may_be_anything and not value.keys() <= members.keys():
            return
        for name, item in value.items():
            if name in members:
                members[name].is_seen = True
                yield from self.walk(members[name].choices, item, f"{path}.{name}")
            else:
                yield f"{path}.{name}"

    def unseen(self) -> list[str]:
        """The documented members that no document has had."""
        return [member.path for member in self.members if not member.is_seen]


class SchemaShapes(Shapes):
    """The shapes in `$defs`. Only `"additionalProperties": true` allows undocumented members."""

    def __init__(self, schema: dict[str, Any]) -> None:
        super().__init__("")
        for name, node in schema["$defs"].items():
            self.definitions[name], = self.choices_in(node, name)

    def choices_in(self, node: dict[str, Any], path: str) -> list[Shape]:
        if "anyOf" in node:
            return [shape for choice in node["anyOf"] for shape in self.choices_in(choice, path)]
        if "items" in node:
            return [Shape("list", self.choices_in(node["items"], f"{path}[]"))]
        if (values := node.get("additionalProperties")) is True:
            return [Shape("any")]
        if isinstance(values, dict):
            return [Shape("map", self.choices_in(values, f"{path}.*"))]
        named = [Shape("name", name=node["$ref"].rpartition("/")[2])] if "$ref" in node else []
        if "properties" not in node:
            return named or [Shape()]
        members = {name: Member(f"{path}.{name}", self.choices_in(member, f"{path}.{name}"))
                   for name, member in node["properties"].items()}
        self.members += members.values()
        return [Shape("object", named, members=members)]
