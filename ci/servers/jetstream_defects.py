#!/usr/bin/env python3
"""Shows that generated sequences find the known defects of nats-server, and make them small.

    ci/servers/jetstream_defects.py ATREST [--seed N] [--jobs N] [--keep DIR]

Runs `atrest fuzz` from a fresh seed on the versions that have the defects, as far as Debian still
has them. A defect counts as found where a reduced scenario has the steps that cause it, fails as it
does, and can be read in a minute. Exit code: 0 if all were found.
"""
import argparse
import json
import pathlib
import re
import secrets
import subprocess
import sys
import tempfile
from typing import Any, NamedTuple

import jetstream_versions

STEPS_MAX = 14
BYTES_MAX = 2500
SHRINK_S = 900
CAMPAIGN_MAX_S = 7200
CASES = {"restarts": 30, "changes": 100, "mistakes": 20, "cluster/changes": 16,
         "cluster/mistakes": 16, "cluster/damage": 64}


class Defect(NamedTuple):
    what: str
    version: str
    focus: str  # the property, behind "property/jetstream/"
    failure: str  # a pattern of its requirement and message
    steps: str  # a pattern of its scenario


DEFECTS = (
    Defect("a client's create deletes a locked stream", "2.15.1", "mistakes",
           "J-wrong-key .*lost", "make_stream.*start.*make_stream"),
    Defect("a client's create empties a locked stream", "2.10.27", "mistakes",
           "J-wrong-key .*lost", "make_stream.*start.*make_stream"),
    Defect("streams open once after an upgrade or an early kill", "2.10.27", "restarts",
           "J-(upgrade|kept) the stream .* is lost", '("older"|"kill":).*start.*start'),
    Defect("a change of keys stops a cluster", "2.15.1", "cluster/changes",
           "J-change-key .*must start", '"cluster".*previous_key'),
    Defect("a wrong key empties a cluster", "2.10.27", "cluster/mistakes",
           "J-wrong-key .*lost", '"cluster"'),
    Defect("sealing anew destroys compressed blocks", "2.10.27", "changes",
           "acked and lost", "compressed"),
    Defect("another cipher brings purged messages back", "2.10.27", "changes",
           "J-change-cipher removed and back", "purge"),
    Defect("another cipher brings deleted messages back", "2.9.10", "changes",
           "J-change-cipher removed and back", "remove_messages|purge|ack_fetched"),
    Defect("an erase does not erase", "2.10.27", "changes", "J-erased", "key_option.*erase"),
    Defect("an empty key file of Raft crashes a node", "2.15.1", "cluster/damage",
           "panic", r'_meta_/meta.key", "size": [08]'),
)


def campaign(options: argparse.Namespace, servers: jetstream_versions.Servers, version: str,
             focus: str) -> list[dict[str, Any]]:
    """The failures of one property on one version."""
    keep = options.keep / str(options.seed) / f"{version}-{focus.replace('/', '-')}"
    keep.mkdir(parents=True, exist_ok=True)
    report = keep / "campaign.json"
    command = [options.atrest, "fuzz", "--target", "nats-server", "--server", servers[version],
               "--property", f"property/jetstream/{focus}", "--seed", options.seed,
               "--cases", CASES[focus], "--jobs", options.jobs, "--keep", keep,
               "--shrink-time", SHRINK_S, "--json-file", report, "--known-failures", "none"]
    for older in list(servers)[:list(servers).index(version)][-1:]:
        command += ["--older-server", servers[older]]
    with open(keep / "campaign.txt", "wb") as said:
        subprocess.run(list(map(str, command)), stdout=said, check=False, timeout=CAMPAIGN_MAX_S)
    return list(json.loads(report.read_text())["failures"])


def shows(failure: dict[str, Any], defect: Defect) -> bool:
    if not failure.get("reproduced") or failure["steps"] > STEPS_MAX:
        return False
    text = " ".join(pathlib.Path(failure["file"]).read_text().split())
    return bool(len(text) <= BYTES_MAX and re.search(defect.steps, text)
                and re.search(defect.failure, f"{failure['requirement']} {failure['message']}"))


def main() -> int:
    parser = argparse.ArgumentParser(description=(__doc__ or "").split("\n", maxsplit=1)[0])
    parser.add_argument("atrest", type=pathlib.Path)
    parser.add_argument("--seed", type=int, default=secrets.randbelow(10**9), help="(a fresh one)")
    parser.add_argument("--jobs", type=int, default=8, help="cases at a time (8)")
    parser.add_argument("--keep", type=pathlib.Path,
                        default=jetstream_versions.ROOT / "build/reports/jetstream-defects")
    options = parser.parse_args()
    print(f"seed {options.seed}", flush=True)
    failures: dict[tuple[str, str], list[dict[str, Any]]] = {}
    found = []
    with tempfile.TemporaryDirectory() as folder:
        servers, _ = jetstream_versions.fetch_all(pathlib.Path(folder))
        for defect in (defect for defect in DEFECTS if defect.version in servers):
            where = defect.version, defect.focus
            if where not in failures:
                failures[where] = campaign(options, servers, *where)
            shown = [f"{failure['steps']} steps, {failure['file']}" for failure in failures[where]
                     if shows(failure, defect)]
            print(f"{defect.version}: {defect.what}: {shown[0] if shown else 'NOT FOUND'}",
                  flush=True)
            found.append(bool(shown))
    print(f"{found.count(True)} passed, {found.count(False)} failed, "
          f"{len(DEFECTS) - len(found)} skipped")
    return 0 if found and all(found) else 1


if __name__ == "__main__":
    sys.exit(main())
