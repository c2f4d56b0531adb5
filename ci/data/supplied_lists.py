"""Reads the lists in scenarios/known_failures, and holds the register of defects against them."""
import fnmatch
import functools
import pathlib
import re
from collections.abc import Collection, Iterator
from typing import NamedTuple

import scenario_files
import release_ranges
from defect_pages import ROOT, Defect

FOLDER = ROOT / "scenarios/known_failures"
RELEASE = r"\d+\.\d+\.\d+"


@functools.cache
def cited_in(reason: str) -> list[str]:
    return re.findall(r"server-defects\.md#([a-z0-9-]+)", reason)


class Entry(NamedTuple):
    reason: str  # The comment above it.
    line: str

    @property
    def defects(self) -> list[str]:
        return cited_in(self.reason)

    @property
    def scenarios(self) -> str:
        """An id or a pattern."""
        return self.line.split()[0]

    @property
    def is_race(self) -> bool:
        return self.line.partition(" # ")[0].endswith(" may-pass")


class List(NamedTuple):
    path: pathlib.Path
    release: str
    older: list[str]  # The releases from which its upgrade scenarios start.
    entries: list[Entry]

    @property
    def name(self) -> str:
        return ("crash/" if self.path.parent.name == "crash" else "") + self.path.name


def read(path: pathlib.Path) -> List:
    """The first comment names the list's release, and then any older ones."""
    text = path.read_text(encoding="utf-8")
    releases = re.findall(RELEASE, text.partition("\n\n")[0])
    if not releases:
        raise ValueError(f"the first comment of {path} names no release")
    entries = [Entry(reason.strip(), line)
               for reason, lines in re.findall(r"(?m)^((?:#.*\n)+)((?:[^#\n].*\n)+)", text + "\n")
               for line in lines.splitlines()]
    return List(path, releases[0], releases[1:], entries)


def read_all(folder: pathlib.Path = FOLDER) -> list[List]:
    return [read(path) for path in sorted(folder.rglob("*.txt"))]


def preceding(release: str, releases: Collection[str]) -> str:
    """The newest of `releases` that is not after `release`, or else the oldest of its product."""
    own = release_ranges.numbers_of(release)
    # NATS Streaming has only releases 0.x.
    alike = sorted((one for one in releases if one.startswith("0.") == release.startswith("0.")),
                   key=release_ranges.numbers_of)
    return ([one for one in alike if release_ranges.numbers_of(one) <= own] or alike[:1])[-1]


@functools.cache
def scenario_needs() -> dict[str, list[str]]:
    """What each scenario needs, by its id."""
    return {name: document.get("needs", [])
            for name, document in scenario_files.scenario_documents(ROOT).items()}


@functools.cache
def workloads() -> list[str]:
    return [f"crash/{path.parent.name}/{path.stem}{variant}" for variant in ("", "/always")
            for path in (ROOT / "harness/workloads").glob("*/*.json")]


@functools.cache
def names_of(pattern: str) -> list[str]:
    """The scenarios and crash workloads that an id, a folder or a pattern stands for."""
    names = [*scenario_needs(), *workloads()]
    if "*" in pattern or "?" in pattern:
        return fnmatch.filter(names, pattern)
    return [name for name in names if name == pattern or name.startswith(pattern + "/")]


def is_upgrade(scenario: str) -> bool:
    return "older_server" in scenario_needs().get(scenario.replace("/old/", "/", 1), [])


def has(defect: Defect, release: str) -> bool:
    return release_ranges.contains(defect["releases"], release)


def written_for(defect: Defect, release: str) -> list[str]:
    """The scenarios that must each show the defect on this release.

    These are the ones that the register names by their id. Of a folder or a pattern, any may.
    """
    narrower = defect.get("scenario_releases", {})
    return [name for name in defect.get("scenarios", ())
            if name in scenario_needs() and has(defect, release)
            and release_ranges.contains(narrower.get(name, defect["releases"]), release)]


def entries_of(defect: Defect, release: str, lists: list[List]) -> list[Entry]:
    return [entry for one in lists if one.release == release
            for entry in one.entries if defect["id"] in entry.defects]


def is_of_older(entry: Entry, defect: Defect, older: list[str]) -> bool:
    """Whether the entry may be for what an older server has left behind in an upgrade."""
    return (any(has(defect, release) for release in older)
            and any(map(is_upgrade, [entry.scenarios, *names_of(entry.scenarios)])))


def misplaced_entries(defects: list[Defect], one: List) -> Iterator[str]:
    by_id = {defect["id"]: defect for defect in defects}
    for entry in one.entries:
        if len(entry.defects) != 1 or entry.defects[0] not in by_id:
            yield f"{one.name}: this entry must cite one defect of the register: {entry.line}"
            continue
        defect = by_id[entry.defects[0]]
        if entry.is_race and one.release in defect.get("unconfirmed", ()):
            continue
        if not has(defect, one.release) and not is_of_older(entry, defect, one.older):
            yield (f"{defect['id']}: `releases` lacks {one.release}, "
                   f"but {one.name} lists it for {entry.scenarios}")


def missing_entries(defect: Defect, release: str, lists: list[List]) -> Iterator[str]:
    listed = {name for entry in entries_of(defect, release, lists)
              for name in names_of(entry.scenarios)}
    patterns = defect.get("scenarios", []) + defect.get("workloads", [])
    if not any(listed.intersection(names_of(pattern)) for pattern in patterns):
        yield f"{defect['id']}: `releases` has {release}, whose lists have none of its reproducers"
        return
    for name in written_for(defect, release):
        if name not in listed:
            yield f"{defect['id']}: the lists of {release} lack its scenario {name}"


def disagreements(defects: list[Defect], lists: list[List]) -> list[str]:
    """Where the ranges of the register and the lists contradict each other."""
    found = [text for one in lists for text in misplaced_entries(defects, one)]
    for defect in defects:
        # No list has an entry for a scenario that expects the defect.
        if "no_reproducer" in defect or defect.get("expected"):
            continue
        for release in sorted({one.release for one in lists}, key=release_ranges.numbers_of):
            if has(defect, release):
                found += missing_entries(defect, release, lists)
    return found
