#!/usr/bin/env python3
"""Tries `inspect` and `rescue` on the stores that the data-losing defects of JetStream leave.

    ci/servers/rescued_defects.py ATREST SERVER... [--defects ID...] [--every-release] [--keep DIR]

Each reproducer in scenarios/defects.json runs on the latest SERVER that has its defect, and the
store is saved before the start that destroys it. `inspect` must not call that store safe.
`rescue` then runs as the entry's `recover` says, and the real server must serve the result through
two starts. For the defects in damaged_stores.py, this is repeated after the harmful start, where
`rescue` also gets a backup and must recover everything.

These words of the advice decide what is done and what must hold:

    `atrest rescue`                      Every acknowledged message is served, and no removed one.
    ... and "needs a backup"             The same for some stores. Rescue reports each loss.
    neither                              Rescue does not recover all of the entry's stores.
    `--single-server`, `--stream-config` Rescue gets that option.
    "another node"                       Rescue also gets the store of a peer.
    "an intact node alone"               Rescue gets only the node with the most stored messages.
    "only the backup"                    Rescue does not get a store that has no files left.
    "later release"                      The latest SERVER serves the result.
    "only notes the return"              Removed messages may return, and the answer be SAFE.

Exit code: 0 if all of this holds, and at least one defect was tried.
"""
import argparse
import base64
import concurrent.futures
import contextlib
import dataclasses
import fnmatch
import json
import pathlib
import re
import shutil
import subprocess
import sys
import time
from typing import Any, Callable, Iterator

import damaged_stores
import defect_stores
import jetstream_versions
from defect_stores import ROOT, Json, Saved, setting

sys.path += [str(ROOT / "harness/tests"), str(ROOT / "ci/data")]
import release_ranges  # noqa: E402
from support import raw_stan  # noqa: E402
from support.launcher import Process, ServerFailed, free_port  # noqa: E402

TOOL_MAX_S = 600
READY_MAX_S = 120
ANSWER_MAX_S = 5
ELECTIONS_MAX = 30


@dataclasses.dataclass
class Outcome:
    name: str
    is_complete: bool
    faults: list[str]  # Of the tools, whatever the advice says.
    remark: str


def ask(port: int, subject: str, request: Json | bytes = b"") -> Json:
    """The answer to a request. A request without an answer yields an error."""
    body = request if isinstance(request, bytes) else json.dumps(request).encode()
    try:
        with contextlib.closing(raw_stan.Nats(port, wait_s=ANSWER_MAX_S)) as client:
            answers = client.subscribe("answer")
            client.publish(subject, body, "answer")
            return dict(json.loads(client.next(answers).payload))
    except (OSError, ValueError) as error:
        return {"error": {"code": 503, "description": repr(error)}}


def settled(port: int, subject: str, request: Json | bytes = b"",
            is_final: Callable[[Json], Any] = lambda answer: True) -> Json:
    """Repeats a request until JetStream is available and the answer IS_FINAL, or time is up."""
    deadline = time.monotonic() + READY_MAX_S
    while True:
        answer = ask(port, "$JS.API." + subject, request)
        is_available = answer.get("error", {}).get("code") != 503
        if (is_available and is_final(answer)) or time.monotonic() > deadline:
            return answer
        time.sleep(0.2)


def write_config(node: pathlib.Path, store: pathlib.Path, key: str,
                 is_single: bool) -> pathlib.Path:
    """The node's configuration, with the encryption that STORE has."""
    sizes = {path.stat().st_size for path in store.glob("jetstream/*/streams/*/meta.key")}
    encryption = f"key: {json.dumps(key)}, cipher: {'aes' if 64 in sizes else 'chacha'}"
    original = (node / "server.conf").read_text()
    rest = re.sub(r"(?ms)^jetstream \{(?:[^\n]*\}$|.*?^\})", "", original)
    path = store.with_suffix(".conf")
    path.write_text(f"jetstream {{ store_dir: {json.dumps(str(store))}\n"
                    f"{encryption if sizes else ''} }}\n"
                    + (re.sub(r"(?ms)^cluster \{.*?^\}", "", rest) if is_single else rest))
    return path


@contextlib.contextmanager
def running(server: pathlib.Path, configs: list[pathlib.Path]) -> Iterator[int]:
    """Starts a server for each configuration, yields the port of one, and stops them cleanly."""
    with contextlib.ExitStack() as stack:
        nodes = [stack.enter_context(Process(config.with_suffix(".log"), server, "-c", config, "-a",
                                             "127.0.0.1", "-p", free_port(),
                                             patience_s=READY_MAX_S)) for config in configs]
        yield [node.serving() for node in nodes][0].port
        for node in nodes:
            node.end()


def differences(port: int, saved: Saved, stream: str, is_cluster: bool) -> set[str]:
    """What any replica of STREAM serves wrongly when it is the leader."""
    def has_leader(answer: Json) -> bool:
        return not is_cluster or bool(answer.get("cluster", {}).get("leader"))

    wrong: set[str] = set()
    leaders = set()
    for _ in range(ELECTIONS_MAX):
        info = settled(port, "STREAM.INFO." + stream, is_final=has_leader)
        if "error" in info or not has_leader(info):
            return {f"{stream} is not served"}
        for sequence in (*saved.acknowledged[stream], *saved.removed.get(stream, ())):
            message = settled(port, "STREAM.MSG.GET." + stream, {"seq": sequence}).get("message")
            is_right = saved.acknowledged[stream].get(sequence)
            if is_right and not (message and is_right(base64.b64decode(message.get("data", "")))):
                wrong.add(f"{stream}:{sequence} is lost")
            elif message and not is_right:
                wrong.add(f"{stream}:{sequence} has returned")
        leaders.add(info.get("cluster", {}).get("leader"))
        if len(leaders) >= info["config"]["num_replicas"]:
            return wrong
        settled(port, "STREAM.LEADER.STEPDOWN." + stream)
    return wrong | {f"a replica of {stream} never leads"}


def wrong_answers(port: int, saved: Saved, stream: str) -> set[str]:
    """The consumers and the lookups by subject that differ from those in SAVED."""
    wrong = set()
    for consumer, position in saved.positions.items():
        info = ask(port, f"$JS.API.CONSUMER.INFO.{stream}.{consumer}")
        if info.get("delivered", {}).get("stream_seq") != position:
            wrong.add(f"the position of {consumer} is lost")
    for subject, sequence in saved.last_of_subjects.items():
        found = ask(port, "$JS.API.STREAM.MSG.GET." + stream, {"last_by_subj": subject})
        if found.get("message", {}).get("seq") != sequence:
            wrong.add(f"the last message of {subject} is not found")
    return wrong


def publish_one(port: int, saved: Saved, stream: str) -> set[str]:
    """Some defects strike only after a new message. It must not evict an acknowledged one."""
    config = ask(port, "$JS.API.STREAM.INFO." + stream).get("config")
    if not config or config["max_msgs"] > 0 or not config.get("subjects"):
        return set()
    subject = re.sub("[*>]", "new", config["subjects"][0])
    if config["max_msgs_per_subject"] > 0 and subject == config["subjects"][0]:
        return set()
    sequence = ask(port, subject, b"new").get("seq")
    is_used = sequence is not None and sequence <= saved.last_sequences[stream]
    return {f"{stream}:{sequence} is used again"} if is_used else set()


def served_wrongly(server: pathlib.Path, configs: list[pathlib.Path], saved: Saved) -> set[str]:
    wrong: set[str] = set()
    try:
        for start in (1, 2):
            with running(server, configs) as port:
                for stream in saved.acknowledged:
                    wrong |= differences(port, saved, stream, len(configs) > 1)
                    wrong |= wrong_answers(port, saved, stream)
                    wrong |= publish_one(port, saved, stream) if start == 1 else set()
    except ServerFailed:
        wrong.add("the server does not start")
    return wrong


def make_backup(server: pathlib.Path, saved: Saved, folder: pathlib.Path) -> pathlib.Path:
    """Saves the server's backup of the stream as `nats stream backup` does."""
    store = shutil.copytree(saved.nodes[0] / "store", folder / "backed-up")
    backup = folder / "backup"
    backup.mkdir()
    with running(server, [write_config(saved.nodes[0], store, saved.keys[0], True)]) as port, \
            contextlib.closing(raw_stan.Nats(port)) as client:
        chunks = client.subscribe("chunks")
        client.flush()
        answer = ask(port, f"$JS.API.STREAM.SNAPSHOT.{next(iter(saved.acknowledged))}",
                     {"deliver_subject": "chunks"})
        (backup / "backup.json").write_text(
            json.dumps({"config": answer["config"], "state": answer["state"]}))
        with open(backup / "stream.tar.s2", "wb") as archive:
            while (chunk := client.next(chunks)).payload:
                archive.write(chunk.payload)
                if chunk.reply:
                    client.publish(chunk.reply)
    return backup


def stored_bytes(node: pathlib.Path, pattern: str) -> int:
    return sum(path.stat().st_size for path in (node / "store").rglob(pattern) if path.is_file())


class Trial:
    """The tools and the real server on one saved store. Their files are kept in FOLDER."""

    def __init__(self, options: argparse.Namespace, advice: str, saved: Saved, version: str,
                 folder: pathlib.Path) -> None:
        self.atrest, self.servers = options.atrest, options.servers
        self.advice, self.saved, self.version, self.folder = advice, saved, version, folder
        folder.mkdir(parents=True)

    def tool(self, *arguments: object) -> int:
        command = [str(word) for word in (self.atrest, *arguments)]
        command += [f"--key={key}" for key in self.saved.keys]
        with open(self.folder / "tools.log", "a", encoding="utf-8") as log:
            print("$", *command, file=log, flush=True)
            return subprocess.run(command, stdout=log, stderr=log, check=False,
                                  timeout=TOOL_MAX_S).returncode

    def inspect(self) -> int:
        nodes = self.saved.nodes
        if self.saved.of_backup:
            backup = make_backup(self.servers[self.version], self.saved, self.folder)
            return self.tool("inspect", backup)
        store = nodes[0] / "store"
        if len(nodes) > 1:
            store = self.folder / "nodes"
            for node in nodes:
                shutil.copytree(node / "store", store / node.name)
        # Another store_dir alone would make the answer unknown.
        own = store / nodes[0].name if len(nodes) > 1 else store
        config = self.folder / "inspected.conf"
        place = f"store_dir: {json.dumps(str(own))}"
        config.write_text(re.sub(r'store_dir: *"[^"]*"', lambda _: place,
                                 (nodes[0] / "server.conf").read_text()))
        # Its peers may run with other settings than a node that starts alone.
        more = [] if self.saved.restarted else ["--config", config]
        return self.tool("inspect", store, *more, "--server-version", self.version)

    def rescue(self, node: pathlib.Path, others: list[pathlib.Path], version: str) -> int:
        """Writes the rescued store of NODE, under the key of its next start or else the first."""
        more: list[object] = ["--single-server"] if "`--single-server`" in self.advice else []
        if "`--stream-config`" in self.advice:
            for config in self.saved.stream_configs:
                path = self.folder / f"{config['name']}.json"
                path.write_text(json.dumps(config))
                more += ["--stream-config", path]
        stores = [it / "store" for it in (node, *others)]
        if self.saved.intact_copy:
            is_left_out = "only the backup" in self.advice and not stored_bytes(node, "*")
            stores = [*([] if is_left_out else stores), self.folder / "backup"]
            self.tool("backup", self.saved.intact_copy, "--out", stores[-1])
        if any((node / "store").rglob("*.key")):
            (self.folder / "key").write_text(self.key_of(node))
            more += ["--new-key-file", self.folder / "key"]
        return self.tool("rescue", *stores, "--out", self.folder / node.name,
                         "--server-version", version, *more)

    def key_of(self, node: pathlib.Path) -> str:
        return setting((node / "server.conf").read_text(), "key") or "".join(self.saved.keys[:1])

    def run(self) -> Outcome:
        saved = self.saved
        name = f"{saved.name} on {self.version}"
        if not saved.intact_copy and not any(stored_bytes(node, "*") for node in saved.nodes):
            return Outcome(name, False, [], "the server has already deleted every file")
        inspected = self.inspect()
        may_return = "only notes the return" in self.advice
        is_noticed = inspected in (1, 2) or (inspected == 0 and may_return) or saved.intact_copy
        faults = [] if is_noticed else [f"inspect exits with {inspected}"]
        version = list(self.servers)[-1] if "later release" in self.advice else self.version
        is_single = "`--single-server`" in self.advice or len(saved.nodes) == 1
        codes, configs = [], []
        nodes = saved.nodes
        if "an intact node alone" in self.advice:
            nodes = [max(nodes, key=lambda node: stored_bytes(node, "streams/*/msgs/*.blk"))]
        for node in nodes[:1] if is_single else nodes:
            others = [it for it in nodes if it != node]
            if not is_single and saved.restarted not in ("", node.name):
                shutil.copytree(node / "store", self.folder / node.name)
            else:
                merged = others if is_single or "another node" in self.advice else []
                codes.append(self.rescue(node, merged, version))
            configs.append(
                write_config(node, self.folder / node.name, self.key_of(node), is_single))
        wrong = served_wrongly(self.servers[version], configs, saved)
        wrong = {it for it in wrong if not (may_return and it.endswith("has returned"))}
        if max(codes) > 3 or (wrong and max(codes) == 0):
            faults.append(f"rescue exits with {max(codes)}")
        if wrong and saved.intact_copy:
            faults.append("a merge with a backup does not recover everything")
        remark = f"{', '.join(sorted(wrong)[:4])} ({len(wrong)} in all)" if wrong else "all served"
        return Outcome(name, not wrong, faults,
                       f"inspect {inspected}, rescue {max(codes)}, {remark}")


def reproducers(defect: Json) -> list[str]:
    """The scenarios of DEFECT, "crash" for its workloads, or "recipe"."""
    if defect["id"] in damaged_stores.RECIPES:
        return ["recipe"]
    names = [path.relative_to(ROOT / "scenarios").with_suffix("").as_posix()
             for path in sorted(ROOT.glob("scenarios/jetstream/**/*.json"))]
    return [name for pattern in defect.get("scenarios", [])
            for name in fnmatch.filter(names, pattern)
            if name.removeprefix("jetstream/") not in defect_stores.NOT_TRIED
            ] + (["crash"] if "workloads" in defect else [])


def harmed_stores(defect: str, server: pathlib.Path, folder: pathlib.Path) -> list[Saved]:
    """The stores of the recipe for DEFECT, unless SERVER still serves everything from them."""
    stores = damaged_stores.of_recipe(damaged_stores.RECIPES[defect], server, folder)
    node = stores[-1].nodes[0]
    control = shutil.copytree(node / "store", folder / "control")
    config = write_config(node, control, damaged_stores.KEY, True)
    return stores if served_wrongly(server, [config], stores[-1]) else []


def outcomes_of(options: argparse.Namespace, defect: Json, name: str) -> list[Outcome]:
    outcomes: list[Outcome] = []
    for version, server in reversed(options.servers.items()):
        folder = options.keep / defect["id"] / version / name.replace("/", "-")
        stores = []
        if name == "recipe":
            if release_ranges.contains(defect["releases"], version):
                stores = harmed_stores(defect["id"], server, folder)
        elif name == "crash":
            if defect_stores.may_show(version, f"#{defect['id']}$", defect_stores.LISTS / "crash"):
                stores = defect_stores.of_workloads(options.atrest, defect["id"],
                                                    defect["workloads"], server, folder)
        elif defect_stores.may_show(version, f"^{name} ((?!H-)|.* must-fail|.* may-pass)"):
            stores = defect_stores.of_scenario(
                options.atrest, defect["id"], name, [server, next(iter(options.servers.values()))],
                folder)
        for number, saved in enumerate(stores, 1):
            outcomes.append(Trial(options, defect.get("recover", ""), saved, version,
                                  folder / f"trial-{number}").run())
            print(f"{defect['id']} {outcomes[-1].name}: {outcomes[-1].remark}\n", end="",
                  flush=True)
        if stores and not options.every_release:
            break
    return outcomes


def mistake_in(advice: str, outcomes: list[Outcome]) -> str:
    complete = [outcome.is_complete for outcome in outcomes]
    if not advice:
        return "the entry does not say how to recover"
    if "`atrest rescue`" not in advice:
        return "rescue recovers everything, but the advice does not say so" if all(complete) else ""
    if not all(complete) and "needs a backup" not in advice:
        return "rescue recovers less than the advice claims"
    return ""


def main() -> int:
    parser = argparse.ArgumentParser(description=(__doc__ or "").split("\n", maxsplit=1)[0])
    parser.add_argument("atrest", type=lambda path: pathlib.Path(path).resolve())
    parser.add_argument("servers", nargs="+", type=lambda path: pathlib.Path(path).resolve())
    parser.add_argument("--defects", nargs="+", default=["*"], help="patterns of ids (all)")
    parser.add_argument("--every-release", action="store_true",
                        help="try each server that has a defect, not only the latest")
    parser.add_argument("--jobs", type=int, default=3, help="reproducers at a time (3)")
    parser.add_argument("--keep", type=lambda path: pathlib.Path(path).resolve(),
                        default=ROOT / "build/reports/rescued-defects")
    options = parser.parse_args()
    versions = {jetstream_versions.version_of(server): server for server in options.servers}
    options.servers = dict(sorted(
        versions.items(), key=lambda it: [int(part) for part in re.findall(r"\d+", it[0])]))
    defects = [defect for defect in json.loads((ROOT / "scenarios/defects.json").read_text())
               if defect["id"].startswith("js-")
               and (defect["cost"] == "data-lost" or defect["id"] in damaged_stores.RECIPES)
               and any(fnmatch.fnmatch(defect["id"], pattern) for pattern in options.defects)]
    summary: dict[str, list[str]] = {"tried": [], "fully recovered": [], "failed": [],
                                     "not shown by these servers": []}
    for defect in defects:
        shutil.rmtree(options.keep / defect["id"], ignore_errors=True)
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        work = [[pool.submit(outcomes_of, options, defect, name) for name in reproducers(defect)]
                for defect in defects]
        for defect, futures in zip(defects, work):
            name = defect["id"]
            outcomes = [outcome for future in futures for outcome in future.result()]
            summary["tried" if outcomes else "not shown by these servers"].append(name)
            if not outcomes:
                continue
            faults = [f"{it.name}: {fault}" for it in outcomes for fault in it.faults]
            faults += filter(None, [mistake_in(defect.get("recover", ""), outcomes)])
            for fault in faults:
                print(f"FAILED {name} {fault}", flush=True)
            summary["fully recovered"] += [name] * all(it.is_complete for it in outcomes)
            summary["failed"] += [name] * bool(faults)
    for label, names in summary.items():
        print(f"{len(names)} {label}:", *names)
    return 0 if summary["tried"] and not summary["failed"] else 1


if __name__ == "__main__":
    sys.exit(main())
