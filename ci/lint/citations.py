#!/usr/bin/env python3
"""Checks that every cited page exists: prints `file:line: error: why`.

A citation is the name of a Markdown file. It is valid if it is a path from the citing file's
folder or from the root of the checkout, or the bare name of a page of the manual or specification.
A page of reference/spec/ must also have the sections that are cited, as in "wire.md 2.7 and 2.9",
and any page must have a heading for the anchor of a link.
"""
import functools
import pathlib
import posixpath
import re
import sys
from collections.abc import Iterator, Mapping

import tidy

SPECIFICATION = "reference/spec"
FOLDERS_OF_BARE_NAMES = (SPECIFICATION, "docs", "docs/reference")
# Files in which the name of a page is data: stored lists, and tests that invent pages.
EXEMPT = re.compile(
    r"fixtures/stored/.*|harness/.*/(known_(failures|findings)|named_defects)(_test)?\.cc"
    r"|ci/\w+/(citations|scenarios_tree|tidy)_test\.py")
# Pages that a job or a program writes among its reports.
GENERATED = {"kill_matrix.md", "REPORT.md"}

# A name that follows a slash is the end of a URL or of a path that is computed.
PAGE = re.compile(r"(?<![\w./-])(?:\.\./)*\w[\w./-]*\.md\b")
ANCHOR = re.compile(r"#([\w-]+)")
LINK_WITHIN_PAGE = re.compile(r"\]\(#([\w-]+)\)")
NUMBER = r"\d\d?(?:\.\d+|[a-z])?\b"
# A list of sections may continue on the next line of a comment.
GAP = r"(?: +|\n *(?:(?://|#) +)?)"
SECTIONS = re.compile(
    rf",?{GAP}(?:(?:sections?|part){GAP}|§)?({NUMBER}(?:(?:,|,?{GAP}(?:and|to)){GAP}{NUMBER})*)")
LINK = re.compile(r"\]\((?!\w+:)([^)#\s]*)(?:#([^)\s]+))?\)")
HEADING = re.compile(rf"^#+ ({NUMBER})", re.MULTILINE)


def resolve(tree: Mapping[str, str], citing: str, cited: str) -> str | None:
    """The file that a citation names, or None if there is none."""
    folders = (posixpath.dirname(citing), "", *(() if "/" in cited else FOLDERS_OF_BARE_NAMES))
    paths = (posixpath.normpath(posixpath.join(folder, cited)) for folder in folders)
    return next((path for path in paths if path in tree), None)


def missing_sections(page: str, text: str, position: int) -> list[str]:
    """The sections that are cited at `position` of `text` and have no heading in `page`."""
    cited = SECTIONS.match(text, position)
    if not cited:
        return []
    present = HEADING.findall(page)
    return [number for number in re.findall(NUMBER, cited[1]) if number not in present]


@functools.cache
def anchors_of(page: str) -> set[str]:
    """The anchors that GitHub makes of the page's headings, and those that the page sets itself."""
    headings = re.findall(r"^#+ (.*)", page, re.MULTILINE)
    made = {re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in headings}
    return made | set(re.findall(r'<a id="([^"]+)">', page))


def errors_in(tree: Mapping[str, str]) -> Iterator[tuple[str, int, str]]:
    """(file, line number, why) of every citation of a missing page, heading or section."""
    for name, text in tree.items():
        if name.endswith(".md"):
            for link in LINK_WITHIN_PAGE.finditer(text):
                if link[1] not in anchors_of(text):
                    line = text.count("\n", 0, link.start()) + 1
                    yield name, line, f"{name} has no heading for #{link[1]}"
        if ".md" not in text or EXEMPT.fullmatch(name):
            continue
        for match in PAGE.finditer(text):
            line = text.count("\n", 0, match.start()) + 1
            page = resolve(tree, name, match[0])
            if page is None:
                if re.sub(r"^build/.*/", "", match[0]) not in GENERATED:
                    yield name, line, f"{match[0]} is cited but is not in the repository"
            elif anchor := ANCHOR.match(text, match.end()):
                if anchor[1] not in anchors_of(tree[page]):
                    yield name, line, f"{page} has no heading for {anchor[0]}"
            elif posixpath.dirname(page) == SPECIFICATION:
                for number in missing_sections(tree[page], text, match.end()):
                    yield name, line, f"{page} has no section {number}"


def dead_links(folder: pathlib.Path) -> Iterator[str]:
    """The links of an installed manual that lead to no file or to no heading."""
    anchors = functools.cache(lambda page: anchors_of(page.read_text(encoding="utf-8")))
    for page in sorted(folder.rglob("*.md")):
        for path, anchor in LINK.findall(page.read_text(encoding="utf-8")):
            target = page.parent / path if path else page
            if not target.exists() or (anchor and anchor not in anchors(target)):
                yield f"{page.relative_to(folder)} links to {path}#{anchor}".removesuffix("#")


def main() -> int:
    errors = list(errors_in(tidy.read_tree(pathlib.Path(__file__).resolve().parents[2])))
    for name, line, why in errors:
        print(f"{name}:{line}: error: {why}")
    return 1 if errors else 0


if __name__ == "__main__":
    sys.exit(main())
