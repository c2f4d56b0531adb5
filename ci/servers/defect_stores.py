"""Runs the reproducer of a known JetStream defect, and saves the store before the harmful start."""
import dataclasses
import json
import os
import pathlib
import re
import shlex
import shutil
import subprocess
from typing import Any, Callable, Iterator, NamedTuple

ROOT = pathlib.Path(__file__).resolve().parents[2]
LISTS = ROOT / "scenarios/known_failures"
RUN_MAX_S = 3600
ATTEMPTS = 3  # Some defects depend on a race.
# Copies the store of the server that is about to start, and those of its peers. This is a shell
# script because atrest scales its timeouts with the time that a start takes.
SAVE_BEFORE_START = r"""config=${!#} pattern='store_dir: *"([^"]*)"'
if [[ -f $config && $# -gt 1 && $(<"$config") =~ $pattern ]]; then
  printf -v store %b "${BASH_REMATCH[1]}"
  if [[ $store == "$folder"/* ]]; then
    node=${store##*/} number=1
    # The count begins again if atrest repeats the first start.
    [[ -d $store/jetstream ]] || rm -rf "$folder/starts/$node"
    while [[ -e $folder/starts/$node/$number ]]; do number=$((number + 1)); done
    saved=$folder/starts/$node/$number
    mkdir -p "$saved" && cp "$config" "$saved/server.conf"
    # The first start has no store, and a running peer can remove a file meanwhile.
    cp -a "$store" "$saved/store" 2>/dev/null
    [[ $node == store ]] || cp -a "${store%/*}" "$saved/peers" 2>/dev/null
  fi
fi
"""

Json = dict[str, Any]
# For each stream and sequence, a test of whether a payload is the acknowledged one.
Messages = dict[str, dict[int, Callable[[bytes], bool]]]


class Moment(NamedTuple):
    """When the store of a scenario is saved."""
    start: int = 2  # Before this start step, counted from 1. `check_replicas` counts as one.
    evicted: tuple[int, ...] = ()  # The sequences that a limit or a consumer has removed by then.
    of_backup: bool = False  # The harm is not in the store, but in the server's backup of it.


# The other scenarios do their harm at the second start step, or at a later one on the same store.
MOMENTS = {
    "backup/unread_blocks": Moment(of_backup=True),
    "buckets/history_kill": Moment(3, evicted=(1, 2, 8, 9)),
    "cluster/killed_conversion": Moment(3),
    "cluster/later": Moment(3),
    "cluster/slow/gap_spreads": Moment(5),
    "cluster/slow/log_behind_stream": Moment(3),
    "cluster/slow/new_block_on_all": Moment(3),
    "cluster/slow/rotation_undone": Moment(3),
    "conversions/full_disk_encrypted_later": Moment(3),
    "conversions/full_disk_other_cipher": Moment(3),
    "damage/flipped_raft_snapshot": Moment(3),
    "interrupt/change_cipher": Moment(3),
    "interrupt/change_key": Moment(3),
    "interrupt/enable_encryption": Moment(3),
    "keys/rotation_of_old_stream": Moment(4),
    "kill/two_limits": Moment(evicted=(2, 3)),
    "limits/per_subject_after_deletes": Moment(evicted=(3,)),
    "purges/subject_kill": Moment(3),
    "restart/empty_then_written": Moment(3),
    "restart/erased_in_compressed_block": Moment(3),
    "retention/cluster_dead_letters": Moment(evicted=(2,)),
    "retention/interest_dead_letters": Moment(evicted=(2,)),
    "upgrade/emptied_plaintext_stream": Moment(evicted=(1, 2)),
}
NOT_TRIED = {
    "boundaries/purges",  # The purge itself does the harm, and not a start.
    "cluster/slow/leaders_removed",  # The running cluster does the harm, and not a start.
    "copies/filtered_source_of_queue",  # The running server does the harm, and not a start.
    "limits/per_subject_after_newest_deleted",  # The running server evicts the message.
    "mqtt/qos2_restart",  # MQTT acknowledges no sequences.
    "purges/keep_after_last_deleted",  # The purge itself does the harm, and not a start.
    "purges/keep_after_newest_deleted",  # The purge itself does the harm, and not a start.
    "purges/one_of_two_filters",  # The purge has already moved the consumer.
    "purges/rollup_after_newest_deleted",  # The rollup itself does the harm, and not a start.
    "purges/subject_after_newest_deleted",  # The purge itself does the harm, and not a start.
    "retention/dead_letter_beside_other_consumer",  # An acknowledgement does the harm.
    "retention/interest_after_purge_and_restart",  # The purge has already moved the consumer.
    "state/position_after_rollup",  # The rollup has already moved the consumer.
}


@dataclasses.dataclass
class Saved:
    """A store. Each of NODES is a folder with `store` and the `server.conf` of the next start."""
    name: str
    nodes: list[pathlib.Path]
    keys: list[str]
    acknowledged: Messages
    removed: dict[str, set[int]] = dataclasses.field(default_factory=dict)
    last_sequences: dict[str, int] = dataclasses.field(default_factory=dict)
    stream_configs: list[Json] = dataclasses.field(default_factory=list)
    restarted: str = ""  # The name of a node, if only that one is about to start.
    of_backup: bool = False
    intact_copy: pathlib.Path | None = None  # The harm is done, and this store is from before it.
    # What each consumer of the stream has been delivered, and the last sequence of some subjects.
    positions: dict[str, int] = dataclasses.field(default_factory=dict)
    last_of_subjects: dict[str, int] = dataclasses.field(default_factory=dict)


def setting(config: str, name: str) -> str:
    """The value of a quoted setting in a configuration that atrest has written, or ""."""
    found = re.search(rf'\b{name}: *"([^"]*)"', config)
    return found[1].encode().decode("unicode_escape") if found else ""


def saving_server(folder: pathlib.Path, server: pathlib.Path, name: str) -> pathlib.Path:
    program = folder / name
    program.write_text(f"#!/bin/bash\nfolder={shlex.quote(str(folder))}\n{SAVE_BEFORE_START}"
                       f'exec {shlex.quote(str(server))} "$@"\n')
    program.chmod(0o755)
    return program


def payload_tests(items: list[Any]) -> Iterator[Callable[[bytes], bool]]:
    def begins(text: str, size: int) -> Callable[[bytes], bool]:
        return lambda payload: payload.startswith(text.encode()) and len(payload) == size

    for item in items:
        if isinstance(item, dict) and "series" in item:
            first = item.get("first", 1)
            for number in range(first, first + item["count"]):
                text = f"{item['series']}#{number:06}"
                yield begins(text, item.get("size", len(text)))
        else:
            text = item if isinstance(item, str) else item["repeat"][0] * item["repeat"][1]
            yield begins(text, len(text))


def follow(steps: list[Json], observed: list[Json], moment: Moment, saved: Saved) -> None:
    """Notes in SAVED what STEPS leave in the first stream, which has all the messages."""
    made = next(step["make_stream"] for step in steps if "make_stream" in step)
    tests: dict[int, Callable[[bytes], bool]] = {}
    subjects: dict[int, str] = {}
    removed = set(moment.evicted)
    for step, seen in zip(steps, observed):
        if "publish" in step:
            sequences = seen["observation"]["outcome"].get("sequences", [])
            tests.update(zip(sequences, payload_tests(step["publish"]["payloads"])))
            subjects.update(dict.fromkeys(sequences, step["publish"]["channel"]))
        elif "remove_messages" in step:
            removed.update(step["remove_messages"]["sequences"])
        elif "purge" in step:
            purge = step["purge"]
            removed.update(sequence for sequence, subject in subjects.items()
                           if sequence < purge.get("before", sequence + 1)
                           and purge.get("subject", subject) == subject)
    name = made["stream"]
    saved.acknowledged[name] = {number: tests[number] for number in tests.keys() - removed}
    saved.removed[name] = removed
    saved.last_sequences[name] = max(tests, default=0)
    saved.stream_configs.append({"name": name, "storage": "file",
                                 "subjects": sorted(set(subjects.values())) or [name]})


def at_moment(name: str, folder: pathlib.Path) -> Saved | None:
    """None if the scenario has failed before that moment."""
    kept = folder / "kept" / name
    scenario = json.loads((kept / "scenario.json").read_text())
    moment = MOMENTS.get(name.removeprefix("jetstream/"), Moment())
    steps = scenario["steps"]
    starts = [i for i, step in enumerate(steps) if "start" in step or "check_replicas" in step]
    starts = starts[:moment.start]
    observed = json.loads((kept / "kept.json").read_text())["steps"]
    if len(observed) <= starts[-1]:
        return None
    saved = Saved(name, [], list(scenario.get("keys", {}).values()), {},
                  of_backup=moment.of_backup)
    follow(steps[:starts[-1]], observed, moment, saved)

    def folder_of(node: str) -> pathlib.Path:
        count = sum(steps[i].get("node", "all") in ("all", node) for i in starts)
        return folder / "starts" / node / str(count)

    nodes = sorted(path.name for path in (folder / "starts").iterdir())
    # `check_replicas` starts only the nodes that are down.
    down = steps[starts[-1]] if "start" in steps[starts[-1]] else steps[starts[-1] - 1]
    saved.restarted = down.get("node", "all").replace("all", "")
    for node in nodes:
        place = folder / "saved" / node
        place.mkdir(parents=True)
        is_peer = saved.restarted not in ("", node)
        start = folder_of(node)
        shutil.copy((start if start.exists() else start.with_name("1")) / "server.conf", place)
        store = folder_of(saved.restarted) / "peers" / node if is_peer else start / "store"
        shutil.copytree(store, place / "store")
        saved.nodes.append(place)
    return saved


def may_show(version: str, listed: str, folder: pathlib.Path = LISTS) -> bool:
    """Whether the list of VERSION matches the pattern LISTED, or there is no such list."""
    path = folder / f"jetstream-{version}.txt"
    return not path.exists() or re.search(listed, path.read_text(), re.MULTILINE) is not None


def findings_of(command: list[object], folder: pathlib.Path) -> list[Json]:
    report = folder / "report.json"
    with open(folder / "run.log", "wb") as log:
        subprocess.run([*map(str, command), "--root", ROOT, "--keep", folder / "kept",
                        "--json-file", report], stdout=log, stderr=log, check=False,
                       timeout=RUN_MAX_S)
    verdicts = json.loads(report.read_text())["scenarios"]
    return [finding for verdict in verdicts for finding in (verdict, *verdict["findings"])]


def of_scenario(atrest: pathlib.Path, defect: str, name: str, servers: list[pathlib.Path],
                folder: pathlib.Path) -> list[Saved]:
    """SERVERS: the one to try, and an older one for upgrades. Empty if the defect does not show."""
    for _ in range(ATTEMPTS):
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
        command: list[object] = [atrest, "run", name, "--slow", "--strict"]
        for option, server in zip(("server", "older-server"), servers):
            command += ["--" + option, saving_server(folder, server, option)]
        is_shown = any(finding["defect"] == defect for finding in findings_of(command, folder))
        if is_shown and (saved := at_moment(name, folder)):
            return [saved]
    return []


def digest(payload: bytes) -> int:
    """As in harness/stores/content_digest.h."""
    multiplier, mask = 0x9E3779B97F4A7C15, 2**64 - 1
    value, end = len(payload), len(payload) // 8 * 8
    for at in range(0, end, 8):
        value = (value ^ int.from_bytes(payload[at:at + 8], "little")) * multiplier & mask
        value ^= value >> 29
    for byte in payload[end:]:
        value = (value ^ byte) * multiplier & mask
    return value ^ value >> 32


def of_workloads(atrest: pathlib.Path, defect: str, workloads: list[str], server: pathlib.Path,
                 folder: pathlib.Path) -> list[Saved]:
    """The simplest crash state of each symptom of the defect."""
    def has_digest(expected: int) -> Callable[[bytes], bool]:
        return lambda payload: digest(payload) == expected

    folder.mkdir(parents=True)
    findings = findings_of([atrest, "crash", *workloads, "--server", server, "--no-tools",
                            "--no-unencrypted", "--known-failures", "none"], folder)
    states = {pathlib.Path(finding["crash"]["report"]).parent for finding in findings
              if finding["defect"] == defect and (finding.get("crash") or {}).get("report")}
    found = []
    for state in sorted(states):
        owed = json.loads((state / "state.json").read_text())["owed"].values()
        keys = json.loads((state / "workload.json").read_text()).get("keys", {})
        found.append(Saved(
            os.path.relpath(state, folder / "kept"), [state], list(keys.values()),
            {it["name"]: {number: has_digest(value) for number, value in it["messages"]}
             for it in owed}, last_sequences={it["name"]: it["last_sequence"] for it in owed}))
    return found
