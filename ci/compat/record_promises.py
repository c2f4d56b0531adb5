#!/usr/bin/env python3
"""Records what a release does, to hold later ones to it.

Usage: record_promises.py VERSION COMMIT ATREST SERVER LOAD

ATREST, SERVER and LOAD are the programs of that release, and the checkout is at COMMIT. Debian's
nats-server must be installed. What is not yet in fixtures/promises/VERSION is made with them: first
the files, then the exit codes of the calls that have "?" (see calls.py), and their documents. What
is there stays; if a program behaves differently, that is an error. MANIFEST.json says how each file
was made.

A recorded result binds all later releases. Before committing one, check that it is right: compare
it with what the real servers did in fixtures/.
"""
import concurrent.futures
import contextlib
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile
from typing import Any, Callable

import calls
import interrupted_move
import nats_server
import promises
import secured_files
from calls import UNRECORDED, Programs
from promises import ROOT

sys.path.append(str(ROOT / "harness/tests"))
from support import launcher, raw_stan  # noqa: E402

KEY_VARIABLE = "NATS_STREAMING_ENCRYPTION_KEY"
SESSION_KEY = "the key of a session"
USAGE = "64"
# A successful call with these options needs a server with TLS or an operator. That they are still
# accepted is checked by the command `options` alone.
WITHOUT_CALL = {f"{verb} --{option}" for verb in ("move", "restore") for option in
                ("creds", "nkey", "tls-ca", "tls-cert", "tls-key", "tls-first")}
# `crash` shares these options with `run`, but refuses them or the targets that they are for.
WITHOUT_CALL |= {f"crash --{option}" for option in
                 ("backend", "store", "no-recording", "dir", "start-hook", "stop-hook",
                  "kill-hook")}
# Debian 12's nats-server cannot begin with the handshake. The other logins have calls with `run`.
WITHOUT_CALL |= {"run --tls-first"} | {
    f"{verb} --{option}" for option in ("creds", "nkey", "tls-first")
    for verb in ("smoke", "fuzz", "crash", "bench", "replay", "minimise", "record", "measured")}
OWN_STORE = "stdio:python3 fixtures/promises/0.5.0/own_store.py"
PASSES = "crypto/round_trip/aes_restart "
# The targets and scenarios of the saved runs that judged_test.py reads.
JUDGED = {
    "passing": ("inproc", PASSES + "crypto/options/no_key"),
    "conformance": ("canary:plain", PASSES + "crypto/wrong_key/aes_not_delivered"),
    "hardening": ("inproc", PASSES + "crypto/tampering/detect_off"),
    "compatibility": ("canary:plain", "crypto/options/empty_cipher_is_default"),
    "dispute": ("inproc", PASSES + "crypto/disputed/empty_payload"),
    "undecided": (OWN_STORE + " never-starts", "crypto/any_format/keys_are_nowhere"),
    "additional": ("jetstream", "jetstream/config/reload_other_key jetstream/later/idle"),
    "jetstream": ("jetstream", "jetstream/disk/encrypted jetstream/disk/erased "
                  "jetstream/config/empty_key jetstream/later/and_off_again "
                  "jetstream/kill/two_limits"),
    "own_format": (OWN_STORE, PASSES + "crypto/key_rotation/new_key_alone "
                   "cluster/nodes/keys/restarted_node crypto/plaintext_store/may_fail_at_delivery"),
    "own_wording": (OWN_STORE, PASSES + "crypto/options/no_key"),
    "own_plaintext": (OWN_STORE + " only-compresses",
                      PASSES + "crypto/tampering/detect_chacha_ciphertext"),
    "own_key_file": (OWN_STORE + " writes-key", PASSES + "crypto/any_format/keys_are_nowhere"),
    "own_copy": (OWN_STORE + " keeps-copy", PASSES + "crypto/plaintext_store/may_fail_at_delivery"),
}


class Recorder:
    """Makes the files of one folder. Each method named make_* says in its docstring how."""

    def __init__(self, here: pathlib.Path, programs: Programs, folder: pathlib.Path) -> None:
        self.here, self.programs, self.folder = here, programs, folder

    def atrest(self, *words: object, ok: tuple[int, ...] = (0,)) -> str:
        done = subprocess.run([self.programs.atrest, *map(str, words)], cwd=ROOT, check=False,
                              capture_output=True, text=True, timeout=promises.TIMEOUT_S)
        if done.returncode not in ok:
            raise RuntimeError(f"{words}: exit {done.returncode}\n{done.stdout}{done.stderr}")
        return done.stdout

    def pack(self, name: str, folder: pathlib.Path) -> None:
        with tarfile.open(self.here / f"{name}.tar.xz", "w:xz") as packed:
            packed.add(folder, name, filter=anonymous)

    def save_run(self, name: str, *words: object) -> None:
        self.atrest("run", *words, "--keep", self.folder / name, ok=(0, 1, 2, 5))
        # The log lines of servers name temporary folders of the machine that records.
        temporary = re.compile(re.escape(tempfile.gettempdir()) + r"/atrest[.-]\w+")
        for path in (self.folder / name).rglob("kept.json"):
            path.write_text(temporary.sub("TMPDIR", path.read_text("utf-8")), "utf-8")

    def kept(self, name: str, *words: object) -> None:
        self.save_run(name, *words)
        self.pack(name, self.folder / name)

    def make_judged(self) -> None:
        """atrest run --keep, once for each kind of result (JUDGED in record_promises.py)"""
        for name, (target, scenarios) in JUDGED.items():
            self.save_run(f"judged/{name}", *scenarios.split(), "--target", target)
        self.pack("judged", self.folder / "judged")

    def make_kept_inproc(self) -> None:
        """atrest run --keep: what passes, is a finding of hardening, or is refused"""
        self.kept("kept_inproc", "crypto/round_trip/aes_restart", "crypto/options/no_key",
                  "crypto/wrong_key/refused_at_start", "crypto/wrong_key/aes_not_delivered",
                  "store/limits/latest_are_kept", "--target", "inproc")

    def make_kept_plain(self) -> None:
        """atrest run --keep of a target that never encrypts: verdicts that fail"""
        self.kept("kept_plain", "crypto/round_trip/aes_restart",
                  "crypto/wrong_key/aes_not_delivered", "--target", "canary:plain")

    def make_kept_server(self) -> None:
        """atrest run --keep of atrest-server, with its output and what clients saw"""
        self.kept("kept_server", "crypto/round_trip/aes_restart", "crypto/secrets/debug_log",
                  "stan/durables/*", "--target", "reference")

    def make_kept_sim(self) -> None:
        """atrest run --keep of a simulated cluster"""
        self.kept("kept_sim", "cluster/nodes/keys/raft_log_sealed", "cluster/nodes/kill/leader",
                  "--target", "sim")

    def make_kept_cluster(self) -> None:
        """atrest run --keep of a cluster of atrest-server processes"""
        self.kept("kept_cluster", "cluster/nodes/keys/raft_log_sealed", "--target", "reference")

    def make_kept_jetstream(self) -> None:
        """atrest run --keep of Debian's nats-server, alone and as a cluster: scenarios that
        pass, and two that show known defects of 2.9.10, with their reports and scripts"""
        self.kept("kept_jetstream", "jetstream/restart/consumer_goes_on",
                  "jetstream/disk/encrypted", "jetstream/cluster/restart",
                  "jetstream/ciphers/aes_to_chacha_keeps_deletes", "jetstream/disk/reload",
                  "--target", "jetstream")

    def make_kept_sql(self) -> None:
        """atrest run --keep of atrest-server on PostgreSQL, with the steps for SQL stores"""
        self.kept("kept_sql", "crypto/round_trip/aes_restart", "sql/outage/database_kill",
                  "--target", "reference", "--store", "postgres")

    def make_kept_faults(self) -> None:
        """atrest run --keep of atrest-server processes, with faults of nodes and with partitions"""
        self.kept("kept_faults", "cluster/faults/paused_and_killed",
                  "stan/partitions/different_keys", "--target", "reference")

    def make_kept_failures(self) -> None:
        """atrest run --keep of atrest-server: a failure with its report and its script"""
        self.kept("kept_failures", "crypto/tampering/detect_off", "--target", "reference")

    def make_results(self) -> None:
        """atrest run --results: both shards of a run with a known failure and a trial (0.json and
        1.json), and a whole run in which a trial fails (failed.json)"""
        out = self.folder / "results"
        out.mkdir()
        for index in (0, 1):
            self.atrest("run", "--ci", *PASSES.split(), "crypto/tampering/detect_swap",
                        "short/aes_to_chacha/after_stop", "--depth", 1, "--target", "inproc",
                        "--shard", f"{index}/2", "--results", out / f"{index}.json")
        self.atrest("run", "short/encrypted/after_stop", "--depth", 1, "--target", "canary:plain",
                    "--results", out / "failed.json", ok=(1,))
        self.pack("results", out)

    def make_pieces(self) -> None:
        """the ids of what the gate and the short histories consist of (promises.pieces_of)"""
        promises.save_packed(self.here / "pieces.json.xz", {
            words: promises.pieces_of(self.programs.atrest, self.here, words, debian_server())
            for words in ("--gate --target reference", "--gate --server {nats-server}",
                          "short --target reference", "short --server {nats-server}")})

    def make_secured(self) -> None:
        """target files for servers with a login or TLS, and a store in operator mode
        (secured_files.py)"""
        secured_files.make_targets(self.folder / "secured")
        self.pack("secured", self.folder / "secured")

    def make_crashed(self) -> None:
        """atrest crash --keep: the first saved state of a workload on atrest-server (stan), and of
        one on Debian's nats-server 2.9.10 (jetstream)"""
        jetstream = ["jetstream", "--server", debian_server()]
        for name, workload, target in (("stan", "crash/stan/new_store", ["reference"]),
                                       ("jetstream", "crash/jetstream/update", jetstream)):
            self.atrest("crash", workload, "--target", *target, "--model", "kill", "--keep",
                        self.folder / "states", "--known-failures", "none", ok=(1,))
            shutil.copytree(self.folder / "states" / workload / "state-1",
                            self.folder / "crashed" / name)
        self.pack("crashed", self.folder / "crashed")

    def make_backup(self) -> None:
        """atrest backup of fixtures/jetstream/2.9.10/aes"""
        self.atrest("backup", "fixtures/jetstream/2.9.10/aes/store", "--key", "golden-key-1",
                    "--out", self.folder / "backup")
        self.pack("backup", self.folder / "backup")

    def make_dumps(self) -> None:
        """atrest rescue of fixtures/sql/pg-subscriptions-inserts, as a dump for each database"""
        (self.folder / "dumps").mkdir()
        for kind in ("postgres", "mysql"):
            self.atrest("rescue", "fixtures/sql/pg-subscriptions-inserts/dump.sql", "--key",
                        "mykey", "--format", kind, "--out", self.folder / "dumps" / f"{kind}.sql")
        self.pack("dumps", self.folder / "dumps")

    def make_interrupted(self) -> None:
        """atrest move into nats-server 2.9.10, killed in each phase (interrupted_move.py): the
        store of NATS Streaming, and the store of JetStream as the move left it"""
        interrupted_move.make(self.folder / "interrupted", self.programs.atrest, debian_server())
        self.pack("interrupted", self.folder / "interrupted")

    def make_fuzzed(self) -> None:
        """atrest fuzz --keep: a minimal scenario and the store before it fails"""
        kept = self.folder / "kept"
        self.atrest("fuzz", "--target", "inproc", "--property", "property/tamper/replay", "--cases",
                    1, "--keep", kept)
        scenario = sorted(kept.glob("*.json"))[0]
        out = self.folder / "fuzzed"
        out.mkdir()
        shutil.copy(scenario, out / "fuzzed.json")
        shutil.copytree(scenario.with_suffix(".store-before"), out / "fuzzed.store-before")
        self.pack("fuzzed", out)

    def make_captured(self) -> None:
        """atrest capture of fixtures/stores/two-keys, with both keys"""
        out = self.folder / "captured"
        self.atrest("capture", "fixtures/stores/two-keys/store", "--key", "first key", "--key",
                    "second key", "--out", out)
        self.pack("captured", out)

    def session(self, name: str, connect: Callable[[int], raw_stan.Nats], *options: str) -> None:
        """Records the events of an atrest-server whose client publishes, reads with a durable
        subscription and acknowledges. The folder NAME gets the events and the store as it was at
        the start."""
        folder = self.folder / name
        (folder / "store").mkdir(parents=True)
        with launcher.Process(
                self.folder / "server.log", self.programs.server, "-a", "127.0.0.1", "-p", "-1",
                "-st", "FILE", "-dir", self.folder / "served", "-encrypt", "--record-events",
                folder / "events", *options, cwd=self.folder,
                env={**os.environ, KEY_VARIABLE: SESSION_KEY}) as server:
            port = server.wait_for(launcher.STAN_READY).port
            with contextlib.closing(raw_stan.Stan(None, "a", nats=connect(port))) as client:
                for payload in (b"one", b"", b"three"):
                    client.publish("foo", payload)
                sid, inbox = client.subscribe("foo", durable="d")
                client.receive(sid)
                client.ack(inbox, "foo", 1)
                client.nats.flush()
            server.end()

    def make_session(self) -> None:
        """atrest-server --record-events over a new store, with a client that publishes, reads with
        a durable subscription and acknowledges; the store is as it was at the start"""
        self.session("session", raw_stan.Nats)
        self.pack("session", self.folder / "session")

    def make_secured_session(self) -> None:
        """the same session with mutual TLS and NKeys (events of the kinds 19 and 20), and the
        server's configuration without the keys that it names"""
        login = secured_files.make_server(self.folder)
        self.session("secured_session", lambda port: secured_files.connect(port, *login),
                     "-c", "server.conf")
        shutil.copy(self.folder / "server.conf", self.folder / "secured_session")
        self.pack("secured_session", self.folder / "secured_session")

    def make_compare_plain(self) -> None:
        """atrest compare inproc canary:plain: a case that differs, without an exchange of stores"""
        self.compared("compare_plain.json", lambda case: not case["compare"]["exchange"])

    def make_compare_exchange(self) -> None:
        """atrest compare inproc canary:plain: a case that differs, with exchanges of stores"""
        self.compared("compare_exchange.json", lambda case: bool(case["compare"]["exchange"]))

    def compared(self, name: str, is_wanted: Callable[[Any], bool]) -> None:
        kept = self.folder / name
        self.atrest("compare", "inproc", "canary:plain", "--cases", 60, "--steps", 12, "--keep",
                    kept, "--shrink-runs", 0, ok=(1,))
        for path in sorted(kept.glob("*.json"), key=lambda one: (one.stat().st_size, one.name)):
            if is_wanted(json.loads(path.read_text(encoding="utf-8"))):
                shutil.copy(path, self.here / name)
                return
        raise RuntimeError("no case is as wanted")

    def make_known_lists(self) -> None:
        """copies of scenarios/known_failures"""
        lists = ROOT / "scenarios" / "known_failures"
        for path in sorted(lists.rglob("*.txt")):
            shutil.copy(path, self.here / "_".join(["known", *path.relative_to(lists).parts]))

    def make_root(self) -> None:
        """what --root needs to run scenarios, without the golden stores, and of the corpus only
        what variants.txt names"""
        # A release is frozen after it was made, so its own root does not have its frozen suite.
        series = self.here.name.rpartition(".")[0]
        left_out = shutil.ignore_patterns("corpus", "kill_matrix.json", f"{series}.json",
                                          f"{series}.variants.txt")
        for name in ("scenarios", "harness/targets", "harness/workloads"):
            shutil.copytree(ROOT / name, self.folder / "root" / name, ignore=left_out)
        variants = (ROOT / "scenarios/variants.txt").read_text(encoding="utf-8")
        for name in re.findall(r"(?m)^jetstream/corpus/[\w-]+", variants):
            copy = self.folder / "root/scenarios" / f"{name}.json"
            copy.parent.mkdir(exist_ok=True)
            shutil.copy(ROOT / "scenarios" / f"{name}.json", copy)
        (self.folder / "root/fixtures").mkdir()
        self.pack("root", self.folder / "root")

    def make_inspect(self) -> None:
        """atrest inspect --json --payloads of each store and Raft directory in fixtures/, with its
        keys and without, and of each copy that fixtures/damage changes; output that an earlier
        release has recorded is left out"""
        with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
            subjects = [one for one in promises.subjects() if "sample " not in one.name]
            texts = pool.map(lambda one: promises.inspected(self.programs.atrest, one), subjects)
            # A suggested command names the checkout, and is not promised.
            found = {subject.name: text.replace(f"{ROOT}/", "")
                     for subject, text in zip(subjects, texts)}
        empty = [name for name, text in found.items() if not text]
        if empty or len(found) != len(subjects):
            raise RuntimeError(f"nothing was printed, or two have one name: {empty}")
        for path in promises.PROMISES.glob("*/inspect.json.xz"):
            earlier = promises.load_packed(path)
            found = {name: text for name, text in found.items()
                     if json.loads(earlier.get(name, "null")) != json.loads(text)}
        if found:
            promises.save_packed(self.here / "inspect.json.xz", found)


def debian_server() -> str:
    program = nats_server.installed("2.9.10")
    if not program:
        raise RuntimeError("nats-server 2.9.10 is not installed")
    return program


def anonymous(entry: tarfile.TarInfo) -> tarfile.TarInfo:
    """An entry of an archive without the user who recorded it."""
    entry.uid = entry.gid = 0
    entry.uname = entry.gname = ""
    return entry


def record_calls(path: pathlib.Path, programs: Programs) -> None:
    """Fills in the exit codes in a file of calls, and adds its documents to documents.json.xz."""
    sessions, written = calls.sessions_in(path), path.with_name("documents.json.xz")
    lines = path.read_text(encoding="utf-8").splitlines(keepends=True)
    documents = promises.load_packed(written) if written.exists() else {}
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        results = list(pool.map(lambda one: list(calls.perform(one, programs, path.parent)),
                                sessions))
    for call, done in zip(sum(sessions, []), sum(results, [])):
        if call.exit == UNRECORDED:
            lines[call.line] = lines[call.line].replace(UNRECORDED, str(done.exit), 1)
        elif call.exit != str(done.exit):
            raise RuntimeError(f"{call.words}: exit {done.exit}, not {call.exit}\n{done.output}")
        has_document = isinstance(done.document, (dict, list))
        if not has_document and re.search(r"^read |{json}|{lines}", call.words):
            raise RuntimeError(f"{call.words}: there is no document\n{done.output}")
        if has_document:
            documents.setdefault(call.key, calls.promised(call, done.document))
    path.write_text("".join(lines), encoding="utf-8")
    promises.save_packed(written, documents)


def check_options(atrest: str) -> None:
    """Each option of each verb must be in an accepted call of this or an earlier release."""
    accepted = [call.words for name in calls.FILES for path in promises.PROMISES.glob(f"*/{name}")
                for session in calls.sessions_in(path) for call in session if call.exit != USAGE]
    missing = {f"{verb} {option}" for verb, options in calls.options_of(atrest).items() if verb
               for option in options if option.startswith("--")
               and not any(re.search(rf"\batrest {verb}\b.* {option}(?![\w-])", words)
                           for words in accepted)}
    if missing - WITHOUT_CALL:
        raise RuntimeError(f"no accepted call has {', '.join(sorted(missing - WITHOUT_CALL))}")


def write_manifest(here: pathlib.Path, version: str, commit: str) -> None:
    how = {name.removeprefix("make_"): " ".join((method.__doc__ or "").split())
           for name, method in vars(Recorder).items() if name.startswith("make_")}
    how["calls"] = ("Each line of calls.txt and long_calls.txt was run in the root of the "
                    "checkout; documents.json.xz has what is promised of the JSON that it wrote.")
    how["saved runs"] = "In each kept.json, temporary folders were replaced by the word TMPDIR."
    how["other files"] = "Inputs of the calls, as a user of this release would write them."
    manifest = {"what": "What the programs of one release did and wrote: later ones keep to it. "
                        "Only a result that the changelog lists as changed is recorded again; "
                        "ci/compat reads them.",
                "writer": {"program": "atrest", "version": version, "commit": commit},
                "how": how, "files": promises.checksums(here)}
    (here / "MANIFEST.json").write_text(json.dumps(manifest, indent=1) + "\n", encoding="utf-8")


def main() -> int:
    if len(sys.argv) != 6:
        print(__doc__, file=sys.stderr)
        return 64
    version, commit, *paths = sys.argv[1:]
    here = promises.PROMISES / version
    programs = Programs(*(os.path.abspath(path) for path in paths))
    before = set(here.iterdir())
    for name in [name for name in vars(Recorder) if name.startswith("make_")]:
        stem = name.removeprefix("make_").replace("known_lists", "known_inproc")
        if any(path.name.split(".")[0] == stem for path in before):
            continue
        with tempfile.TemporaryDirectory(prefix="atrest.") as folder:
            getattr(Recorder(here, programs, pathlib.Path(folder)), name)()
        print(name)
    for name in calls.FILES:
        record_calls(here / name, programs)
    check_options(programs.atrest)
    write_manifest(here, version, commit)
    return 0


if __name__ == "__main__":
    sys.exit(main())
