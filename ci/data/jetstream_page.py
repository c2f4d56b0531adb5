#!/usr/bin/env python3
"""Writes docs/reference/results-by-release.md from the results of ci/servers/jetstream_versions.py:

    ci/data/jetstream_page.py [build/reports/jetstream-versions.json]

Each row is a scenario, and each cell is its result on one version. Scenarios that pass on every
version that can run them are omitted. Only Python's standard library is used.
"""
import json
import pathlib
import re
import sys

import supplied_lists

ROOT = pathlib.Path(__file__).resolve().parents[2]
RESULTS = ROOT / "build" / "reports" / "jetstream-versions.json"
PAGE = ROOT / "docs" / "reference" / "results-by-release.md"

INTRODUCTION = """\
# Results by release

The tables show where releases of `nats-server` lose or expose encrypted data. Each row links to a
short test scenario, which `atrest run SCENARIO --target nats-server --known-failures none` repeats.
"yes" means that the statement is true for that release, "–" means that the release lacks the
feature, "undecided" means that the run gave no verdict, and bold text says what went wrong.
{others} more scenarios pass on every release and are not shown. Each cell is from one run, and some
defects depend on timing; the
[lists of known defects](../../scenarios/known_failures) name all that were seen.
`ci/servers/jetstream_versions.py` runs the scenarios, and `ci/data/jetstream_page.py`
writes this page.
"""
SECTIONS = {
    "Upgrade": r"upgrade/",
    "Key change with `prev_key`": r"keys/rotation",
    "Cipher change": r"ciphers/",
    "Enabling or disabling encryption": r"later/",
    "Start with a wrong or missing key": r"keys/(no|wrong)_key",
    "Clusters": r"cluster/",
    "Kills": r"kill/|(?!config/).*_kill$",
    "Kills at a chosen write": r"interrupt/",
    "Damaged files": r"damage/",
    "Configuration and logs": r"config/",
    "What the files show": r"disk/|backup/",
    "Restarts and other features": r"",
}
# Row labels, by scenario. A scenario that is not listed here is shown with its title.
LABELS = {
    "upgrade/and_other_cipher":
        "Upgrading and changing the cipher at the same time preserves all data",
    "upgrade/empty_stream": "An empty stream survives the upgrade and later restarts",
    "upgrade/three_starts": "Encrypted streams survive the upgrade and later restarts",
    "keys/rotation_keeps_consumers": "Consumers keep their positions",
    "keys/rotation_of_compressed": "Compressed streams keep their messages",
    "keys/rotation_of_empty_stream": "An empty stream survives",
    "ciphers/aes_to_chacha_keeps_deletes": "Deleted messages stay deleted (AES to ChaCha)",
    "ciphers/chacha_to_aes_keeps_deletes": "Deleted messages stay deleted (ChaCha to AES)",
    "ciphers/empty_stream": "A stream that never had a message survives",
    "ciphers/finished_work_queue": "A fully acknowledged work queue and its consumer survive",
    "ciphers/keeps_acks": "A work queue does not redeliver acknowledged messages",
    "ciphers/keeps_compressed": "Compressed streams keep their messages",
    "ciphers/keeps_purges": "Purged messages stay deleted",
    "later/and_off_again": "Enabling encryption and then disabling it destroys no data",
    "later/compressed": "Compressed streams keep their messages when encryption is enabled",
    "later/empty_stream": "A stream that never had a message survives when encryption is enabled",
    "keys/no_key_and_bucket_opened": "No key: a key-value bucket survives when a client opens it",
    "keys/no_key_and_stream_made":
        "No key: a stream survives when a client tries to create it again",
    "keys/wrong_key_and_bucket_opened":
        "Wrong key: a key-value bucket survives when a client opens it",
    "keys/wrong_key_and_stream_made":
        "Wrong key: a stream survives when a client tries to create it again",
    "cluster/later": "Enabling encryption on all nodes and then disabling it destroys no data",
    "cluster/no_key": "Starting all nodes without the key destroys no data",
    "cluster/rotation": "After a key change with `prev_key`, consumers keep their positions",
    "cluster/wrong_key": "Starting all nodes with a wrong key destroys no data",
    "kill/acked_is_stored": "Acknowledged messages and deletes survive a kill",
    "kill/before_first_index": "Streams survive a kill during the server's first run",
    "damage/bad_block_key": "A block whose key file is damaged is not deleted",
    "damage/short_consumer_state": "A truncated consumer state does not crash the server",
    "disk/erased": "An erased message cannot be decrypted any more",
    "disk/names": "Enabling encryption also hides the subjects of an idle stream",
    "disk/reload": "A refused reload with another key logs neither key",
    "disk/rotated": "After a key change, the new key decrypts every file",
    "restart/record_of_7368035_bytes": "A record of 7,368,035 bytes survives a restart",
    "restart/record_of_7368035_bytes_in_clear":
        "A record of 7,368,035 bytes survives a restart without encryption",
}
# What a verdict's message begins with, and what it means for data. In the order of its weight.
OUTCOMES = {
    r"acked and lost|messages lost on every node": "messages lost",
    r"messages lost on some nodes": "gap in a replica",
    r"unavailable on every node": "stream unavailable",
    r"unavailable on some nodes": "replica unavailable",
    r"the stream \S+ is lost": "stream lost",
    r"the consumer \S+ of \S+ is lost": "consumer lost",
    r"removed and back": "deleted messages return",
    r"the server must start, and refused": "does not start",
    r"the target ended by itself": "server crashes",
    r"cipher \(J-key-files\) \S+/meta\.inf": "key file overwritten",
    r"cipher \(J-key-files\)": "key files left unconverted",
    r"history \(J-consumer-stored\)": "consumer lost",
    r"history \(J-erased\)": "not erased",
    r"(canary|clear) \(J-encrypted\)|cipher \(H-js-converted\)": "plaintext on disk",
    r"clear \(H-js-names\)": "names in plaintext",
    r"nonces \(H-js-keystream\)": "keystream reused",
    r"canary \(H-secret-in-log\)": "key in the log",
    r".*is expected, but it is not there": "block deleted",
    r".* reports a wrong number": "wrong number",
}

# Verdicts that say nothing of the server.
UNSEEN = ("undecided", "timeout", "harness-error")

Run = dict  # version, older, scenarios


def unseen(results: dict) -> list[str]:
    """The scenarios that ended without a verdict."""
    return [f"{one['id']} on {run['version']}: {one['verdict']}: {one['message']}"
            for run in [*results["runs"], *results["upgrades"]]
            for one in run["scenarios"] if one["verdict"] in UNSEEN]


def cell(scenario: dict | None) -> str:
    if scenario is None or scenario["verdict"] == "skipped":
        return "–"
    if scenario["verdict"] in UNSEEN:
        return "undecided"
    if scenario["verdict"] in ("pass", "rejected-as-expected"):
        return "**not always**" if scenario.get("known") else "yes"
    if any(one["message"].startswith("acked and lost") for one in scenario.get("findings", ())):
        return "**messages lost**"
    for pattern, outcome in OUTCOMES.items():
        if re.match(pattern, scenario["message"]):
            return f"**{outcome}**"
    return "**no**"


def heading_of(scenario: str) -> str:
    """The first section that the scenario fits."""
    return next(heading for heading, pattern in SECTIONS.items()
                if re.match(pattern, scenario.removeprefix("jetstream/")))


def section(heading: str, columns: dict[str, Run]) -> tuple[str, int]:
    """Its table, "" for none, and how many scenarios hold everywhere."""
    found = {name: {one["id"]: one for one in run["scenarios"]
                    if heading_of(one["id"]) == heading}
             for name, run in columns.items()}
    titles = {one["id"]: one["title"] for run in found.values() for one in run.values()}
    rows, others = [], 0
    for scenario, title in sorted(titles.items()):
        cells = [cell(run.get(scenario)) for run in found.values()]
        if set(cells) <= {"yes", "–"}:
            others += 1
        else:
            label = LABELS.get(scenario.removeprefix("jetstream/"), title)
            link = f"[{label}](../../scenarios/{scenario.replace('/old/', '/', 1)}.json)"
            rows.append(f"| {link} | " + " | ".join(cells) + " |\n")
    if not rows:
        return "", others
    head = f"\n| {heading} | " + " | ".join(found) + " |\n|---" + "|---" * len(found) + "|\n"
    return head + "".join(rows), others


def page(results: dict) -> str:
    versions = {run["version"]: run for run in results["runs"]}
    steps = [run for run in [*results["upgrades"], *results["runs"]] if run["older"]]
    order = [run["version"] for run in results["runs"]]
    steps.sort(key=lambda run: (order.index(run["older"]), order.index(run["version"])))
    upgrades = {f"{run['older']} to {run['version']}": run for run in steps}
    tables, others = "", 0
    for heading in SECTIONS:
        text, more = section(heading, upgrades if heading == "Upgrade" else versions)
        tables += text
        others += more
    return INTRODUCTION.format(others=others) + tables


def not_run(results: dict) -> list[str]:
    """The scenarios of the suite that one of the runs lacks."""
    wanted = set(supplied_lists.names_of("jetstream/*"))
    return sorted({name for run in results["runs"]
                   for name in wanted - {one["id"] for one in run["scenarios"]}})


def not_shown(text: str) -> list[str]:
    """The scenarios that fail by a supplied list, but have no row in TEXT."""
    failing = {entry.scenarios for listed in supplied_lists.read_all() for entry in listed.entries
               if entry.line.split()[1] == "#"}
    return [name for name in supplied_lists.names_of("jetstream/*") if name in failing
            and f"/{name.replace('/old/', '/', 1)}.json)" not in text]


def main(arguments: list[str]) -> int:
    path = pathlib.Path(arguments[0]) if arguments else RESULTS
    try:
        results = json.loads(path.read_text(encoding="utf-8"))
    except (OSError, ValueError) as error:
        print(f"jetstream_page.py: {path}: {error}; ci/servers/jetstream_versions.py writes it",
              file=sys.stderr)
        return 1
    if missing := not_run(results):
        print(f"jetstream_page.py: {path} lacks {len(missing)} scenarios, such as {missing[0]}",
              file=sys.stderr)
        return 1
    PAGE.write_text(page(results), encoding="utf-8")
    print(f"written: {PAGE.relative_to(ROOT)}")
    if unseen(results):
        print("jetstream_page.py: these cells are undecided; repeat them on an idle machine:",
              *unseen(results), sep="\n  ", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
