"""Reads from a saved run which states of its store each step of a history has met.

Statements alone are a poor guide, because many faults lie in code that every history executes, and
show only with many blocks, or with a block of an unusual kind. A state is a trait of a stream's
files together with the next step.
"""
import dataclasses
import json
import pathlib
import re
from typing import Iterator

from go_coverage import Branch
from history_reduction import ENDS, Json, kind_of

FILE = re.compile(r"(.*/streams/[^/]+)/msgs/(?:(\d+)\.blk|index\.db)")
LINEAR_SEARCH_BLOCKS = 32
REMOVALS = {"remove_messages", "purge", "ack_fetched"}
# The steps that count, each with the members that select another path through the server.
EVENTS = {"publish": (), "read": (), "fetch": (), "list_stream": (), "update_stream": (),
          "backup": (), "wait": (), "remove_messages": ("erase",),
          "purge": ("subject", "keep", "before"), "look_up": ("find", "by_time"),
          "make_consumer": ("filters", "deliver")}
# A recovery decides on everything in the store, so its state counts like several statements.
RECOVERY_WEIGHT = 5


@dataclasses.dataclass
class StreamFiles:
    sizes: dict[int, int] = dataclasses.field(default_factory=dict)  # By the number of the block.
    of_tombstones: set[int] = dataclasses.field(default_factory=set)
    index: str = "no"

    def traits(self) -> Iterator[str]:
        numbers = sorted(self.sizes)
        if not numbers:
            return
        count = ("one block" if len(numbers) == 1 else
                 "several blocks" if len(numbers) <= LINEAR_SEARCH_BLOCKS else "many blocks")
        tombstones = {number for number in numbers
                      if number in self.of_tombstones and self.sizes[number] > 0}
        holds = {f"{self.index} index": True,
                 "a removed first block": numbers[0] > 1,
                 "a removed inner block": numbers[-1] - numbers[0] >= len(numbers),
                 "an empty last block": self.sizes[numbers[-1]] == 0,
                 "only tombstones in the last": numbers[-1] in tombstones,
                 "only tombstones in a closed one": len(tombstones - {numbers[-1]}) == 1,
                 "only tombstones in closed ones": len(tombstones - {numbers[-1]}) > 1}
        yield from (f"{count} and {trait}" for trait, is_true in holds.items() if is_true)

    def write(self, block: int, size: int, kind: str) -> None:
        if block not in self.sizes and kind in REMOVALS:
            self.of_tombstones.add(block)
        elif kind == "publish" and size > self.sizes.get(block, 0):
            self.of_tombstones.discard(block)
        self.sizes[block] = size
        if self.index != "no":
            self.index = "a stale"


def events_of(steps: list[Json]) -> Iterator[tuple[str, int]]:
    """Names each step, with the weight of its states. A weight of 0 means that it has none."""
    previous, encryption = "", None
    for step in steps:
        kind = kind_of(step)
        if kind == "start":
            now = step[kind].get("key_option"), step[kind].get("cipher")
            name = "start" if now == encryption else "conversion"
            yield f"a {name} after a {previous}", RECOVERY_WEIGHT if previous in ENDS else 0
            encryption = now
        else:
            members = [member for member in EVENTS.get(kind, ()) if member in step[kind]]
            first = ["a first"] if previous == "start" else []
            yield " ".join([*first, kind, *members]), int(kind in EVENTS)
        previous = kind


def follow(saved: Json, kind: str, folder: pathlib.Path, streams: dict[str, StreamFiles]) -> None:
    for found in filter(None, map(FILE.fullmatch, saved.get("removed", []))):
        if found[2]:
            del streams[found[1]].sizes[int(found[2])]
        else:
            streams[found[1]].index = "no"
    changed = sorted(change["path"] for change in saved["changed"])  # The index comes last.
    for found in filter(None, map(FILE.fullmatch, changed)):
        stream = streams.setdefault(found[1], StreamFiles())
        if found[2]:
            copy = folder / "files" / str(saved["step"]) / found[0]
            stream.write(int(found[2]), copy.stat().st_size, kind)
        else:
            stream.index = "a current"


def reached_in(folder: pathlib.Path, history: Json) -> set[Branch]:
    """`folder` is what `--keep` has saved of the history. A state is a branch in line 0."""
    steps = history["steps"]
    streams: dict[str, StreamFiles] = {}
    states = set()
    saved_steps = json.loads((folder / "kept.json").read_text())["steps"]
    for saved, step, (event, weight) in zip(saved_steps, steps, events_of(steps)):
        kind = kind_of(step)
        named = step[kind].get("stream") if weight else None
        for path, stream in streams.items():
            if weight and (named is None or path.endswith(f"/{named}")):
                states |= {Branch(f"{event} with {it}", 0, 0, weight) for it in stream.traits()}
        follow(saved, kind, folder, streams)
    return states
