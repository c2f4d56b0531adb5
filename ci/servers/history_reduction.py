"""Makes a generated history smaller while it keeps a property, such as reaching a branch.

The shrinker of failures cannot do this. It would remove the reads and restarts after the branch,
which are what shows that the branch has done its work correctly.
"""
import json
from typing import Any, Callable, Iterator

Json = dict[str, Any]
Steps = list[Json]

ENDS = {"stop", "kill"}
# These steps observe, wait or set the scene, and go only with their stream or their server's run.
STRUCTURE = ENDS | {"start", "read", "wait", "await_stream", "use_account", "make_stream"}
PARTS_MAX = 16


def kind_of(step: Json) -> str:
    return next(name for name in step if name not in ("as", "on"))


def is_about(step: Json, made: Json) -> bool:
    """Whether the step concerns the stream that `made` configures."""
    action = step[kind_of(step)]
    name = made["stream"]
    if name in (action.get("stream"), action.get("channel")):
        return True
    own = [f"$KV.{name.removeprefix('KV_')}."] if made.get("bucket") else made.get("subjects", [])
    return any(action.get("channel", "").startswith(subject.rstrip("*>")) for subject in own)


def groups_of(steps: Steps) -> Iterator[set[int]]:
    """The sets of steps to drop, from large to small: streams, runs of the server, then parts."""
    kinds = [kind_of(step) for step in steps]
    made = {step["make_stream"]["stream"]: step["make_stream"]
            for step in steps if "make_stream" in step}
    for stream in made.values():
        yield {index for index, step in enumerate(steps) if is_about(step, stream)}
    ends = [index for index, kind in enumerate(kinds) if kind in ENDS]
    for end, next_end in reversed(list(zip(ends, ends[1:-1]))):
        yield set(range(end + 1, next_end + 1))
    loose = [index for index, kind in enumerate(kinds) if kind not in STRUCTURE]
    parts = 2
    while parts <= PARTS_MAX and parts < 2 * len(loose):
        for part in reversed(range(parts)):
            yield set(loose[len(loose) * part // parts:len(loose) * (part + 1) // parts])
        parts *= 2


def reduced(history: Json, holds: Callable[[Json], bool], trials: int) -> Json:
    steps = history["steps"]

    def without(indexes: set[int]) -> Json:
        kept = [step for index, step in enumerate(steps) if index not in indexes]
        return {**history, "steps": kept}

    dropped: set[int] = set()
    for group in groups_of(steps):
        if trials == 0:
            break
        if group <= dropped:
            continue
        trials -= 1
        if holds(without(dropped | group)):
            dropped |= group
    return without(dropped)


def text_of(history: Json) -> str:
    """The scenario file, with a line for each member and for each step."""
    def lines(name: str) -> str:
        if name != "steps":
            return json.dumps(history[name])
        return "[\n" + ",\n".join("    " + json.dumps(step) for step in history[name]) + "\n  ]"
    return "{\n" + ",\n".join(f'  "{name}": {lines(name)}' for name in history) + "\n}\n"
