#!/usr/bin/env python3
"""Holds `atrest rehearse` to what the real servers did with the golden stores.

    ci/servers/rehearsals.py ATREST STAN-SERVER [--jobs N] [PATTERN...]

Every `opens` entry of fixtures/stores is rehearsed on STAN-SERVER, and every `opening` of
fixtures/jetstream on the nats-server that did it, as far as Debian still has that version. A
rehearsal has to report each loss that was seen. It may report more only from its second start on,
or of a replica: the golden visits were one start each, and asked the leader.
"""
import argparse
import concurrent.futures
import dataclasses
import fnmatch
import json
import pathlib
import re
import subprocess
import sys
import tempfile
from typing import Any, Callable, Iterator

import jetstream_versions

FIXTURES = jetstream_versions.ROOT / "fixtures"
FIRST_KEY = "golden-key-1"
REHEARSAL_MAX_S = 3600

Json = dict[str, Any]


@dataclasses.dataclass
class Case:
    name: str
    arguments: list[object]
    seen: Json
    differences: Callable[[Json, Json], Iterator[str]]  # of what was seen, and a report


def key_options(keys: set[str]) -> list[str]:
    return [f"--key={key}" for key in sorted(keys) if key]


def stan_cases(server: pathlib.Path) -> Iterator[Case]:
    for path in sorted(FIXTURES.glob("stores/*/expect.json")):
        opens = json.loads(path.read_text())["opens"]
        keys = key_options({seen.get("key", "") for seen in opens})
        for number, seen in enumerate(opens):
            options = ["-encrypt", f"-encryption_key={seen['key']}",
                       f"-encryption_cipher={seen['cipher']}"] if seen["encrypt"] else []
            # Sequences that limits have removed were asked for, too.
            stored = {channel: {sequence: payload for sequence, payload in read.items()
                                if isinstance(opens[0]["read"][channel][sequence], str)}
                      for channel, read in seen["read"].items()}
            yield Case(f"stan/{path.parent.name}/{number}",
                       [path.parent / "store", "--server", server, *keys, "--", *options],
                       {**seen, "read": stored}, stan_differences)


def stan_differences(seen: Json, report: Json) -> Iterator[str]:
    streams = {stream["name"]: stream for stream in report["streams"]}
    for channel, read in seen["read"].items():
        if not read:  # the server refused to make it
            continue
        lost = sum(payload is None for payload in read.values())
        sealed = 0 if seen["encrypt"] else sum(
            payload[:2] in ("01", "02") and len(payload) >= 58 for payload in read.values()
            if payload)
        told = [streams[channel][what]["count"] for what in ("lost", "delivered_sealed")]
        if told != [lost, sealed] or (report["safe"] and lost + sealed > 0):
            yield f"{channel}: {lost} lost and {sealed} sealed, foretold {told}"


def configuration(setting: Json, accounts: Json) -> str:
    members = "".join(f"{name}: {json.dumps(value)}\n" for name, value in setting.items())
    own = "".join(f"{name} {{ jetstream: enabled }}\n" for name in accounts if name != "$G")
    return f"jetstream {{\n{members}}}\n" + (f"accounts {{\n{own}}}\n" if own else "")


def lost_before(golden: Json) -> set[str]:
    """Consumers that a rotation lost while the store was made. Their files are in it, and "all" is
    without them."""
    if golden["store"] != "rotated":
        return set()
    lines = golden["steps"][1]["differs_after_start"]["$G"]
    return {"$G/" + line.removeprefix("consumer ").removesuffix(": absent") for line in lines}


def jetstream_cases(servers: jetstream_versions.Servers, folder: pathlib.Path) -> Iterator[Case]:
    for path in sorted(FIXTURES.glob("jetstream/*/*/expect.json")):
        golden = json.loads(path.read_text())
        for seen in golden.get("opening", []):
            version = seen["by"].split()[-1]
            # A store with nothing in it is none to rehearse.
            if version not in servers or seen["as"].endswith("emptied"):
                continue
            name = f"{path.parent.relative_to(FIXTURES)}/{version}/{seen['as']}"
            arguments: list[object] = ["--server", servers[version]]
            for node, setting in (seen.get("settings") or {"": seen["setting"]}).items():
                config = folder / f"{name.replace('/', '-')}{node}.conf"
                text = configuration(setting, golden["accounts"])
                if node:
                    text += f"server_name: {node}\ncluster {{ name: {golden['cluster']} }}\n"
                config.write_text(text)
                arguments += [path.parent / "store" / node, "--config", config]
            arguments += key_options({FIRST_KEY, golden["setting"].get("key", "")})
            yield Case(name, arguments, {**seen, "lost_before": lost_before(golden)},
                       jetstream_differences)


def is_foretold(account: str, loss: str, streams: dict[str, Json]) -> bool:
    """LOSS: a line of `gives`. Those about counters follow from the others."""
    found = re.match(r"(?:stream|consumer) ([^/:]+)/?([^:]*): (absent|lost|extra)\b", loss)
    if not found:
        return True
    name, consumer, what = found.groups()
    stream = streams[f"{account}/{name}"]
    if not stream["shown"]:
        return True
    if consumer:
        return consumer in stream["lost_consumers"]
    return what != "absent" and stream["lost" if what == "lost" else "returned"]["count"] > 0


def jetstream_differences(seen: Json, report: Json) -> Iterator[str]:
    is_cluster = "settings" in seen
    ended = any(seen["exit"].values()) if is_cluster else "gives" not in seen
    if ended or not report["starts"]:
        if ended == report["starts"]:
            yield f"ended: {ended}, foretold: {report['refusal'] or 'it starts'}"
        return
    streams = {stream["name"]: stream for stream in report["streams"]}
    gives = {"$G": seen["gives"]} if is_cluster else seen["gives"]
    losses = {account: lost for account, lost in gives.items() if lost != "all"}
    if losses and report["safe"]:
        yield f"called safe, and the server gave {losses}"
    for account, lost in losses.items():
        yield from (f"not foretold: {loss}" for loss in lost
                    if not is_foretold(account, loss, streams))
    at_once = [stream for stream in streams.values() if stream["since_start"] == 1]
    if seen["lost_before"] and not losses:
        foretold = {f"{it['name']}/{name}" for it in at_once for name in it["lost_consumers"]}
        if foretold != seen["lost_before"]:
            yield f"consumers lost: {seen['lost_before']}, foretold: {foretold}"
        at_once = [it for it in at_once
                   if any(it[what]["count"] for what in ("lost", "returned", "changed"))]
    if at_once and not losses and (not is_cluster or seen["as"] == "same"):
        yield f"the server gave all, foretold: {at_once}"


def holds(atrest: pathlib.Path, case: Case) -> bool:
    done = subprocess.run([atrest, "rehearse", "--json", *map(str, case.arguments)], check=False,
                          capture_output=True, text=True, timeout=REHEARSAL_MAX_S)
    wrong = [done.stderr] if done.returncode not in (0, 1, 2) else list(
        case.differences(case.seen, json.loads(done.stdout)))
    print(f"{'DIFFERS' if wrong else 'agrees'} {case.name}: exit {done.returncode}", *wrong,
          sep="\n  ", flush=True)
    return not wrong


def main() -> int:
    parser = argparse.ArgumentParser(description=(__doc__ or "").split("\n", maxsplit=1)[0])
    parser.add_argument("atrest", type=pathlib.Path)
    parser.add_argument("stan_server", type=pathlib.Path)
    parser.add_argument("patterns", nargs="*", default=["*"], help="of the names of cases")
    parser.add_argument("--jobs", type=int, default=8, help="rehearsals at a time (8)")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        servers, _ = jetstream_versions.fetch_all(pathlib.Path(folder))
        cases = [case for case in (*stan_cases(options.stan_server),
                                   *jetstream_cases(servers, pathlib.Path(folder)))
                 if any(fnmatch.fnmatch(case.name, pattern) for pattern in options.patterns)]
        with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
            held = list(pool.map(lambda case: holds(options.atrest, case), cases))
    print(f"{held.count(True)} passed, {held.count(False)} failed")
    return 0 if held and all(held) else 1


if __name__ == "__main__":
    sys.exit(main())
