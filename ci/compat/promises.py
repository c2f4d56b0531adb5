"""What the programs of earlier releases did and wrote, in fixtures/promises/VERSION, and how that
is compared with the current programs.

record_promises.py fills such a folder using the programs of its release; promises_test.py reads it.
A JSON document may gain members later, but never loses or changes one: `loss` finds the first that
did. Of the report of a run, the names and types of its members and the verdicts are promised
(`shape`), and for a frozen suite also the scorecard's results. Of a document about a store, all
values are promised except text for people (`values`).
"""
import functools
import hashlib
import json
import lzma
import pathlib
import shutil
import subprocess
import tempfile
from typing import Any, Iterable, NamedTuple

ROOT = pathlib.Path(__file__).resolve().parents[2]
PROMISES = ROOT / "fixtures" / "promises"
SECOND_OPINION = ROOT / "fixtures" / "inspect" / "second_opinion.json.xz"
TIMEOUT_S = 900  # A sanitizer makes the longest calls take minutes.
IEEE = 0xEDB88320  # the CRC polynomial that is taken unless another is given
ANY = "any "  # "any text" stands for whatever text is there
EACH = "each"  # {"each": X} stands for a list of one item or more, each of which has what X has
KINDS = {str: "text", int: "number", float: "number", bool: "truth", list: "list", dict: "object"}
WILDCARDS = [ANY + kind for kind in (*KINDS.values(), "value")]
# What scripts decide by, and what lists of known failures hold word for word.
KEPT_VALUES = {"format", "exit", "id", "suite", "verdict", "oracle", "requirement", "message"}
# The results of a scorecard's row that are promised. A later release may decide the others.
DECIDED_ROWS = ("holds", "known-defects", "fails")
# Members of documents about stores that hold text for people, which may be reworded.
PROSE = {"why", "error", "doubt", "remark", "rescued_from", "out", "key", "opened_by",
         "sealed_with", "written_by", "server", "refusal", "setting", "instead", "evidence",
         "problem", "cause", "advice", "command", "to", "summary", "time", "source"}
# Lists of such texts. Whether they are empty is promised of PROBLEMS, but not of REMARKS.
PROBLEMS = {"lost", "to_check", "in_clear", "wrong_consumers"}
REMARKS = {"mended", "next", "notes", "log", "opened_by", "not_seen", "commands"}


def is_temporary(text: str) -> bool:
    """Whether TEXT names a folder that a call has made, whose name is different in every run."""
    return f"{tempfile.gettempdir()}/atrest." in text


def shape(document: Any, name: str = "") -> Any:
    """What is promised of a report, which is the value of the member NAME."""
    if isinstance(document, dict):
        return {name: shape(value, name) for name, value in document.items()}
    if name == "known_defects" and document:
        # Which defects of a server show can depend on timing, and on the shipped lists.
        return {EACH: shape(document[0]) | {"id": ANY + "text"}}
    if isinstance(document, list) and have_ids(document):
        return [shape(one) for one in document]
    if isinstance(document, list) and all(isinstance(one, dict) for one in document) and document:
        return {EACH: functools.reduce(what_both_have, map(shape, document))}
    return document if name in KEPT_VALUES else ANY + KINDS.get(type(document), "value")


def shape_with_results(report: Any) -> Any:
    """What is promised of a run of a frozen suite: its shape, and the results of its scorecard."""
    promised = shape(report)
    for row, found in zip(promised["scorecard"]["rows"], report["scorecard"]["rows"]):
        if found["result"] in DECIDED_ROWS:
            row["result"] = found["result"]
    return promised


def values(document: Any, name: str = "") -> Any:
    """What is promised of a document about a store, which is the value of the member NAME."""
    if isinstance(document, dict) and name == "assumptions":
        return dict.fromkeys(document, ANY + "value")
    if isinstance(document, list) and name == "next_steps":
        return ANY + "list"
    if isinstance(document, dict):
        return {name: values(value, name) for name, value in document.items()}
    if isinstance(document, list) and all(isinstance(one, str) for one in document):
        # A later release may have a remark about a store about which there was none.
        if name in REMARKS or name == "findings":
            return ANY + "list"
        return {EACH: ANY + "text"} if name in PROBLEMS and document else document
    if isinstance(document, list):
        return [values(one) for one in document]
    is_prose = isinstance(document, str) and document and (name in PROSE or is_temporary(document))
    if name in ("advice", "command") and not is_prose:
        return ANY + "value"
    return ANY + "text" if is_prose else document


def without_why(document: Any) -> Any:
    """What is promised of `inspect --json`: everything but the wording of the members `why` and of
    the analysis."""
    if isinstance(document, dict):
        return {name: ANY + "text" if name == "why" else
                values(value) if name == "analysis" else without_why(value)
                for name, value in document.items()}
    return [without_why(one) for one in document] if isinstance(document, list) else document


def have_ids(items: list) -> bool:
    return bool(items) and all(isinstance(one, dict) and "id" in one for one in items)


def what_both_have(one: Any, other: Any) -> Any:
    if isinstance(one, dict) and isinstance(other, dict):
        return {name: what_both_have(value, other[name]) for name, value in one.items()
                if name in other}
    if one == other:
        return one
    kinds = {each if each in WILDCARDS else ANY + KINDS[type(each)]
             for each in (one, other)}
    return kinds.pop() if len(kinds) == 1 else ANY + "value"


def loss(promised: Any, found: Any, path: str = "$") -> str | None:
    """The first thing in PROMISED that FOUND lacks or has otherwise; None if there is none. Objects
    in a list that have an `id` are looked up by it: others may come between."""
    if promised in WILDCARDS:
        kind = ANY + KINDS.get(type(found), "value")
        return None if promised in (kind, ANY + "value") else f"{path}: {kind}, it was {promised}"
    if isinstance(promised, dict) and promised.keys() == {EACH}:
        if not isinstance(found, list) or not found:
            return f"{path}: {found!r:.200}, it was a list with items"
        return first_loss(path, ((at, promised[EACH], one) for at, one in enumerate(found)))
    if type(promised) is not type(found):
        return f"{path}: {found!r:.200}, it was {promised!r:.200}"
    if isinstance(promised, dict):
        # The reason for a skip is text for people. No known-failure list holds it.
        if promised.get("verdict") == "skipped" and "message" in promised:
            promised = promised | {"message": ANY + "text"}
        gone = next((name for name in promised if name not in found), None)
        return f"{path}.{gone} is gone" if gone is not None else first_loss(
            path, ((name, value, found[name]) for name, value in promised.items()))
    if isinstance(promised, list) and have_ids(promised) and have_ids(found):
        by_id: dict[Any, list] = {}
        for one in found:
            by_id.setdefault(one["id"], []).append(one)
        # Findings of one kind share their id, and keep their order.
        return first_loss(path, ((one["id"], one, (by_id.get(one["id"]) or [None]).pop(0))
                                 for one in promised))
    if isinstance(promised, list):
        if len(promised) != len(found):
            return f"{path}: {len(found)} items, there were {len(promised)}"
        return first_loss(path, ((at, *pair) for at, pair in enumerate(zip(promised, found))))
    return None if promised == found else f"{path}: {found!r:.200}, it was {promised!r:.200}"


def first_loss(path: str, pairs: Iterable[tuple[Any, Any, Any]]) -> str | None:
    """Of (where below PATH, promised, found)."""
    losses = (loss(promised, found, f"{path}[{where!r}]") for where, promised, found in pairs)
    return next((one for one in losses if one), None)


def pieces_of(atrest: str, release: pathlib.Path, words: str, nats_server: str) -> list[str]:
    """What `atrest run WORDS` would perform with the suite of a release. The last of very many
    shards plans all of that, and performs nothing."""
    with tempfile.TemporaryDirectory(prefix="atrest.") as folder:
        results = pathlib.Path(folder, "results.json")
        subprocess.run([atrest, "run", *words.replace("{nats-server}", nats_server).split(),
                        "--suite-version", release.name, "--shard", "99999/100000", "--results",
                        results], cwd=ROOT, check=False, capture_output=True, timeout=TIMEOUT_S)
        return sorted(piece["id"] for piece in json.loads(results.read_text("utf-8"))["pieces"])


class Subject(NamedTuple):
    """A store or Raft directory that `atrest inspect` reads: one of fixtures/inspect. There is
    every STAN store and Raft directory with its keys and without, those of fixtures/damage, and
    copies with random damage."""
    name: str  # unique; of random damage it says what was done
    directory: str  # below fixtures/: what was read, or copied first
    # To the copy: [FILE, OFFSET, BYTES REMOVED, HEX PUT THERE]; [PATH]: removed; [PATH/]: an empty
    # directory made.
    changes: list[list]
    keys: list[str]
    crc_poly: int
    report: dict[str, Any]  # what the reader said; the words of `why` are free


def subjects() -> list[Subject]:
    return [Subject(**one) for one in load_packed(SECOND_OPINION)]


def changed_copy(subject: Subject, copy: pathlib.Path) -> None:
    shutil.copytree(ROOT / "fixtures" / subject.directory, copy)
    for name, *splice in subject.changes:
        path = copy / name
        if splice:
            at, removed, added = splice
            data = path.read_bytes() if path.exists() else b""
            path.unlink(missing_ok=True)  # the copy of a read-only file is one, too
            path.write_bytes(data[:at] + bytes.fromhex(added) + data[at + removed:])
        elif name.endswith("/"):
            path.mkdir()
        elif path.is_dir():
            shutil.rmtree(path)
        else:
            path.unlink()


def inspected(atrest: str, subject: Subject) -> str:
    """What `inspect --json` prints of it, byte for byte."""
    with tempfile.TemporaryDirectory(prefix="atrest.") as folder:
        directory = ROOT / "fixtures" / subject.directory
        if subject.changes:
            directory = pathlib.Path(folder, "store")
            changed_copy(subject, directory)
        words = [atrest, "inspect", str(directory), "--json", "--payloads"]
        if subject.crc_poly != IEEE:
            words += ["--crc-poly", str(subject.crc_poly)]
        for number, key in enumerate(subject.keys):
            path = pathlib.Path(folder, f"key{number}")
            path.write_text(key, encoding="utf-8", newline="")
            words += ["--key-file", str(path)]
        done = subprocess.run(words, check=False, capture_output=True, text=True, timeout=TIMEOUT_S)
        return done.stdout


def load_packed(path: pathlib.Path) -> Any:
    return json.loads(lzma.decompress(path.read_bytes()))


def save_packed(path: pathlib.Path, document: Any) -> None:
    path.write_bytes(lzma.compress(json.dumps(document, indent=1).encode()))


def checksums(here: pathlib.Path) -> dict[str, str]:
    """SHA-256 of each file of a release, but that of its manifest."""
    return {path.relative_to(here).as_posix(): hashlib.sha256(path.read_bytes()).hexdigest()
            for path in sorted(here.rglob("*"))
            if path.is_file() and path.name != "MANIFEST.json" and "__pycache__" not in path.parts}
