"""Records a release of nats-server: its two lists of known defects, and its place in the ranges."""
import itertools
import pathlib
import re
import subprocess
from collections.abc import Callable

import release_ranges
import supplied_lists
from defect_pages import ROOT, Defect
from defect_replay import ABSENT, PRESENT, Server, Trial
from jetstream_versions import predecessor

# The folder of each list, the command that updates it, and its first comment.
KINDS = (("", ("run", "--strict", "--update"), "Known failures"),
         ("crash", ("crash", "--add-known"), "Known crash findings"))
# With any other exit code, atrest has left the list as it was.
UPDATED = (0, 1)

Command = Callable[[list[str]], int]


class NotRecorded(Exception):
    """No list could be made of a run."""


def atrest_command(atrest: pathlib.Path) -> Command:
    def run(arguments: list[str]) -> int:
        print(f"\n$ {atrest} {' '.join(arguments)}", flush=True)
        return subprocess.run([str(atrest), *arguments], cwd=ROOT, check=False).returncode
    return run


def paths_of(release: str, folder: pathlib.Path) -> list[pathlib.Path]:
    return [folder / kind[0] / f"jetstream-{release}.txt" for kind in KINDS]


def listed_releases(folder: pathlib.Path) -> list[str]:
    """The releases of nats-server that have a list in this very folder."""
    return [path.stem.removeprefix("jetstream-") for path in folder.glob("jetstream-*.txt")]


def is_gone(trial: Trial) -> bool:
    return trial.answer == ABSENT and not trial.excuse()


def first_draft(model: supplied_lists.List, head: str, older: list[str],
                trials: list[Trial]) -> str:
    """The list of another release, without the defects that the replays did not find.

    One run cannot show all that depends on timing, so a new list inherits those entries.
    """
    gone = {trial.defect["id"]: trial.defect for trial in trials if is_gone(trial)}
    kept = [entry for entry in model.entries
            if all(name not in gone or supplied_lists.is_of_older(entry, gone[name], older)
                   for name in entry.defects)]
    return f"# {head}.\n" + "".join(
        f"\n{reason}\n" + "".join(f"{entry.line}\n" for entry in entries)
        for reason, entries in itertools.groupby(kept, key=lambda entry: entry.reason))


def write_lists(server: Server, trials: list[Trial], run: Command, folder: pathlib.Path,
                rewrites: bool = False) -> None:
    """Writes the lists that the release lacks, and with `rewrites` updates the others too."""
    for path, (subfolder, command, title) in zip(paths_of(server.release, folder), KINDS):
        is_missing = not path.exists()
        if is_missing:
            releases = listed_releases(path.parent)
            earlier = supplied_lists.preceding(server.release, releases)
            model = supplied_lists.read(path.with_name(f"jetstream-{earlier}.txt"))
            origin = server.older.release if server.older else predecessor(server.release, releases)
            older = [origin] if origin and not subfolder else []
            head = f"{title} of nats-server {server.release}"
            head += f", with {origin} as the older server" if older else ""
            path.write_text(first_draft(model, head, older, trials), encoding="utf-8")
        elif not rewrites:
            continue
        code = None
        try:
            keep = ["--keep", "none"] if subfolder else []
            code = run([*command, *keep, *server.options()])
        finally:
            if is_missing and code not in UPDATED:
                path.unlink()
        if code not in UPDATED:
            raise NotRecorded(f"atrest exited with {code}, so {path} was not written")


def adjust_ranges(server: Server, trials: list[Trial], lists: list[supplied_lists.List]) -> None:
    """Changes `releases` of each trial's defect to agree with what this release has shown."""
    measured = sorted({one.release for one in lists if one.path.name.startswith("jetstream-")})
    for trial in trials:
        defect = trial.defect
        is_listed = any(not supplied_lists.is_of_older(entry, defect, one.older)
                        for one in lists if one.release == server.release
                        for entry in one.entries if defect["id"] in entry.defects)
        if trial.answer == PRESENT or is_listed:
            change = release_ranges.including
        elif is_gone(trial):
            change = release_ranges.excluding
        else:
            continue
        # A defect that no release has cannot be recorded, and stays a fault of the register.
        defect["releases"] = change(defect["releases"], server.release, measured) \
            or defect["releases"]


def with_ranges(register: str, defects: list[Defect]) -> str:
    """The text of the register with the ranges of `defects`, in its own layout."""
    ranges = iter(", ".join(f'"{text}"' for text in defect["releases"]) for defect in defects)
    return re.sub(r'(?m)^    "releases": \[[^\]]*\]',
                  lambda _: f'    "releases": [{next(ranges)}]', register)


def changes(server: Server, trials: list[Trial], lists: list[supplied_lists.List]) -> str:
    """What was fixed and what is new, in comparison with the preceding release."""
    others = {one.release for one in lists} - {server.release}
    earlier = supplied_lists.preceding(server.release, others)

    def defects(had_it: bool, has_it: bool) -> list[str]:
        return [f"{trial.defect['id']}: {trial.defect['summary']}" for trial in trials
                if supplied_lists.has(trial.defect, earlier) == had_it
                and trial.is_recorded == has_it]

    parts = {"Fixed": defects(True, False), "New, and on record": defects(False, True),
             "New, and not on record": [entry.line for one in lists if one.release == server.release
                                        for entry in one.entries if not entry.defects],
             "Not confirmed": [f"{trial.defect['id']}: {trial.excuse()}" for trial in trials
                               if trial.excuse()]}
    if not server.older:
        parts["Not confirmed"].append("upgrades: no server of an earlier series was given")
    return f"nats-server {server.release}, compared with {earlier}\n" + "".join(
        f"  {title}:" + ("".join(f"\n    {line}" for line in lines) or " none") + "\n"
        for title, lines in parts.items())
