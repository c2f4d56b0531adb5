#!/usr/bin/env python3
"""Deals sources into groups that can be compiled as one: unity_groups.py [OPTION...] FILE...

Much of a compiler's time goes into headers and templates that files share, so twenty of them
compiled as one take about as long as six. What stands in the way are names that two files of a
namespace both use for themselves: of unnamed namespaces, of macros, of using declarations. A macro
around the file's include replaces such a name where that is safe, and otherwise the files come into
different groups. Those given side by side come into one group where they can, so give files that
share headers so. Called by atrest.cmake; writes the source of group N to PREFIX_N.cxx, and prints
"N FILE" a line, with - for a file that stays alone. The same files always give the same result.

With --base, the files that differ from COMMIT stay alone, so that editing one again recompiles only
that file. The groups are dealt from the files as they are in COMMIT, so no other group changes.

Only what clang-format guarantees is read: namespaces do not indent, so what a namespace declares
begins in column 0. A private name could also hide or overload a function or constant of one of our
headers without any error, so a file that uses such a name never joins a file that has its own.
"""
import argparse
import collections
import functools
import os
import pathlib
import re
import subprocess
import sys
from typing import Iterator

# A compiler takes up to three gigabytes for a group of this size (ci/jobs/machine.py).
GROUP_BYTES = 1_100_000
# With --small, for code that a sanitizer instruments.
SMALL_GROUP_BYTES = 500_000
# A byte of a test costs more: its assertions are macros and templates.
TEST_WEIGHT = 2
# With more edited files than this, as after a change of branch, groups are faster.
EDITED_MAX = 40
HAS_MAIN = re.compile(r"^int main\(", re.M)
FUZZ_ENTRY = "LLVMFuzzerTestOneInput"
NOISE = re.compile(r'R"(\w*)\(.*?\)\1"|//[^\n]*|/\*.*?\*/|"(?:\\.|[^"\\\n])*"', re.S)
END_OF_NAMESPACE = "}  // namespace"  # the comment tells it from the end of a function
NAMESPACE = re.compile(r"^(?:inline )?namespace\b([^{;=]*)\{")
USING = re.compile(r"^using\s+([\w:]+::(\w+));")
MACRO = re.compile(r"^#\s*define\s+(\w+)")
TYPE = re.compile(r"^(?:template\b.*>\s*)?(?:struct|class|enum(?: class)?|union)\s+(\w+)"
                  r"(?![^{]*;$)")
ALIAS = re.compile(r"^using\s+(\w+)\s*=\s*(\S.*)")
MATCHER = re.compile(r"^MATCHER\w*\((\w+)")
# A function or a variable: a type, then a name that is no member of something.
VALUE = re.compile(r"^(?!using|namespace|template|return|TEST|INSTANTIATE|RC_GTEST|MATCHER|#|\s|\})"
                   r"[\w:<>,&*\s\[\]]*?[\s&*>](?<!::)(\w+)\s*(?:\(|=|\{|;|\[)")
TYPE_USED = re.compile(r"(?<![.:>\w])([A-Z]\w*)\b(?!\s*\()")
VALUE_USED = re.compile(r"(?<![.\w])(?<!::)(?<!->)(k?[A-Z]\w*)")
INCLUDE = re.compile(r'^#include "([^"]+)"', re.M)
DIRECTIVE = re.compile(r"^#.*", re.M)
PLAIN_INCLUDE = re.compile(r'#include (<|"[^"]+\.h")')
WORD = re.compile(r"\bk?[A-Z]\w*")
# A member or a qualified name may be something else, and the macros of tests paste their names.
FIXED_WORD = re.compile(r"(?:\.|->|::|\b(?:\w*TEST\w*|MATCHER\w*)\()\s*(k?[A-Z]\w*)")
MEMBER_CONSTANT = re.compile(r"^ +static .*?\b(k[A-Z]\w*)", re.M)
# GoogleTest finds this function by its name.
HOOKS = {"PrintTo"}
# Its macros expand to these names, which a test uses without spelling them.
IN_TEST_MACROS = {"AssertionResult", "Compare", "Message", "Test", "TestBody", "TestInfo"}
ROOT = pathlib.Path(__file__).resolve().parent.parent
Name = tuple[str, str]  # A namespace, and a word in it.


def without_noise(found):
    noise = found.group()
    return noise if noise.startswith("// namespace") else '""'


class File:
    """What matters of one file: `own` has the names that nobody else may use for something else,
    each with what it means; `shared` the others that it declares; `used` those it has from
    elsewhere. A name is one of its namespace: (namespace, name)."""

    def __init__(self, name, text):
        self.size = len(text) * (TEST_WEIGHT if name.endswith("_test.cc") else 1)
        self.includes = INCLUDE.findall(text)
        self.directives = DIRECTIVE.findall(text)
        text = NOISE.sub(without_noise, text)
        self.words = set(WORD.findall(text))
        self.fixed = set(FIXED_WORD.findall(text)) | HOOKS
        if name.endswith("_test.cc"):
            self.fixed |= IN_TEST_MACROS
        # A header's other constants are qualified where they are used, or a private one hides them.
        self.exposed = {word for word in self.words if word[0] != "k"}
        self.exposed |= set(MEMBER_CONSTANT.findall(text))
        self.renamed = set()
        self.own, self.shared = {}, set()
        seen_from, inner = {""}, []
        for line in text.split("\n"):
            opened = NAMESPACE.match(line)
            if opened:
                inner.append(opened.group(1).strip())
                words = "::".join(filter(None, inner)).split("::")
                seen_from |= {"::".join(words[:count]) for count in range(1, len(words) + 1)}
            elif line.startswith(END_OF_NAMESPACE) and inner:
                inner.pop()
            elif line[:1].strip():
                self.read(line, "::".join(filter(None, inner)), "" in inner)
        if name.endswith(".h"):
            text = ""  # Only what a header declares matters.
        types = set(TYPE_USED.findall(text)) - {word for _, word in self.own}
        self.used = {(namespace, name) for name in types for namespace in seen_from}
        if "using enum " in text:  # Any constant that it does not define may be an enumerator.
            constants = {word for word in self.words if word[0] == "k"}
            self.used |= {(namespace, word) for word in constants for namespace in seen_from}
            self.used -= set(self.own)
        self.seen_from, self.values = seen_from, set(VALUE_USED.findall(text))

    def add_uses_of_headers(self) -> None:
        """Count the functions and constants that the file takes from our headers as used."""
        reached, pending = set(self.includes), list(self.includes)
        while pending:
            included = header(pending.pop())
            pending += set(included.includes) - reached
            reached |= set(included.includes)
            self.fixed |= included.exposed & self.words
            for home, name in included.shared | included.own.keys():
                if name in self.values and home in self.seen_from:
                    self.used |= {(namespace, name) for namespace in self.seen_from}
        imported = {word for (_, word), meaning in self.own.items() if meaning is not self}
        self.used = {name for name in self.used if name[1] not in imported}

    def read(self, line, namespace, is_unnamed):
        if line.startswith("#undef "):
            self.own.pop(("", line.split()[1]), None)
        for pattern in (USING, ALIAS):
            found = pattern.match(line)
            if found and (pattern is USING or is_unnamed):
                name, meaning = found.group(2, 1) if pattern is USING else found.group(1, 2)
                self.own[namespace, name] = meaning
                return
        for pattern in (MACRO, TYPE, ALIAS, MATCHER, VALUE):
            found = pattern.match(line)
            if found and (pattern is MACRO or is_unnamed or line.startswith("static ")):
                self.own["" if pattern is MACRO else namespace, found.group(1)] = self
            elif found:
                self.shared.add((namespace, found.group(1)))
            if found:
                return

    def give_up(self, name: Name) -> None:
        """Lets a macro replace a private name, unless it could also replace something else."""
        word = name[1]
        if word in self.words - self.fixed and all(map(PLAIN_INCLUDE.match, self.directives)):
            self.renamed.add(word)


def clashes(files: dict[str, File]) -> Iterator[tuple[str, str, Name]]:
    """Each file with a private name that means something else in a second file."""
    owners = collections.defaultdict(list)
    for path, file in files.items():
        for name in file.own:
            owners[name].append(path)
    for path, file in files.items():
        foreign = file.shared | file.used
        for name in sorted(owners.keys() & (foreign | file.own.keys())):
            for owner in owners[name]:
                differs = name in foreign or file.own[name] != files[owner].own[name]
                if owner != path and differs and name[1] not in file.renamed | files[owner].renamed:
                    yield owner, path, name


@functools.cache
def header(name: str) -> File:
    path = ROOT / name
    return File(name, path.read_text(errors="replace") if path.is_file() else "")


@functools.cache
def read_together(texts: tuple[tuple[str, str], ...], renames: bool) -> dict[str, File]:
    """The files that can join a group, each with the names that it must give up."""
    files = {name: File(name, text) for name, text in texts if not HAS_MAIN.search(text)}
    for file in files.values():
        file.add_uses_of_headers()
    for owner, _, name in clashes(files) if renames else ():
        files[owner].give_up(name)
    return files


def source_of(group: list[str], texts: dict[str, str]) -> str:
    """The source of one of the groups into which TEXTS were dealt."""
    files, lines = read_together(tuple(texts.items()), True), []
    for name in group:
        path = os.path.relpath(name, ROOT) if os.path.isabs(name) else name
        tag = re.sub(r"\W", "_", path)
        file = files.get(name) or File(name, "")
        renamed = sorted(file.renamed | (file.words & {FUZZ_ENTRY}))
        # The headers come first, so that the macros change nothing in them.
        lines += file.directives if file.renamed else []
        lines += [f"#define {word} {word}_{tag}" for word in renamed]
        lines += [f'#include "{path}"', *(f"#undef {word}" for word in renamed)]
    return "".join(line + "\n" for line in lines)


def deal(texts, group_bytes=GROUP_BYTES, renames=True):
    """Group number or None for each of TEXTS, a dictionary of name to text."""
    files = read_together(tuple(texts.items()), renames)
    rivals = {name: set() for name in files}
    for one, other, _ in clashes(files):
        rivals[one].add(other)
        rivals[other].add(one)
    total = sum(file.size for file in files.values())
    sizes = [0] * -(-total // group_bytes)
    dealt = {}

    def closed_to(name):
        return {dealt[rival] for rival in rivals[name] if rival in dealt}
    left = list(files)
    while left:
        # The file with the least choice first, so that few groups do (colouring by DSATUR).
        name = max(left, key=lambda name: (len(closed_to(name)), len(rivals[name])))
        left.remove(name)
        dealt[name] = group_for(sizes, closed_to(name), total / len(sizes))
        sizes[dealt[name]] += files[name].size
    return {name: dealt.get(name) for name in texts}


def group_for(sizes, closed, share):
    """Of the groups of SIZES that are not CLOSED: the first that has less than its SHARE, else the
    smallest, else a new one."""
    free = [number for number in range(len(sizes)) if number not in closed]
    if not free:
        sizes.append(0)
        return len(sizes) - 1
    return next((number for number in free if sizes[number] < share),
                min(free, key=lambda number: sizes[number]))


def texts_in(commit: str, names: list[str]) -> dict[str, str] | None:
    """The text that each of the files has in COMMIT, if it is there; None if git cannot tell."""
    requests = "".join(f"{commit}:./{os.path.relpath(name)}\n" for name in [".", *names])
    try:
        answers = subprocess.run(["git", "cat-file", "--batch"], input=requests.encode(),
                                 check=True, capture_output=True).stdout
    except (OSError, subprocess.CalledProcessError):
        return None
    texts, at = {}, 0
    for name in [".", *names]:
        end = answers.index(b"\n", at)
        size, at = answers[at:end].split()[-1], end + 1
        if size.isdigit():
            texts[name] = answers[at:at + int(size)].decode(errors="replace")
            at += int(size) + 1
    return texts if texts.pop(".", None) is not None else None


def deal_unedited(texts: dict[str, str], base: dict[str, str] | None,
                  group_bytes: int = GROUP_BYTES) -> dict[str, int | None]:
    """Like deal, but the files of TEXTS that are new or differ from BASE get no group."""
    dealt = texts_to_deal(texts, base)
    groups = deal(dealt, group_bytes)
    return {name: groups[name] if dealt.get(name) == texts[name] else None for name in texts}


def texts_to_deal(texts: dict[str, str], base: dict[str, str] | None) -> dict[str, str]:
    if base is None or sum(base.get(name) != text for name, text in texts.items()) > EDITED_MAX:
        return texts
    return base


def write_if_changed(path: pathlib.Path, text: str) -> None:
    if not path.exists() or path.read_text() != text:
        path.write_text(text)


def main():
    parser = argparse.ArgumentParser(description=__doc__.split("\n", maxsplit=1)[0])
    parser.add_argument("--base", metavar="COMMIT")
    parser.add_argument("--small", action="store_true")
    parser.add_argument("--out", metavar="PREFIX", required=True)
    parser.add_argument("files", nargs="*", metavar="FILE")
    options = parser.parse_args()
    files = {name: pathlib.Path(name).read_bytes().decode() for name in options.files}
    base = texts_in(options.base, options.files) if options.base else None
    groups = deal_unedited(files, base, SMALL_GROUP_BYTES if options.small else GROUP_BYTES)
    for number in set(groups.values()) - {None}:
        members = [name for name in groups if groups[name] == number]
        write_if_changed(pathlib.Path(f"{options.out}_{number}.cxx"),
                         source_of(members, texts_to_deal(files, base)))
    for name, group in groups.items():
        print("-" if group is None else group, name)
    return 0


if __name__ == "__main__":
    sys.exit(main())
