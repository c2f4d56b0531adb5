#!/usr/bin/env python3
"""Records what a release does, to hold later ones to it.

Usage: record_promises.py VERSION COMMIT ATREST SERVER

ATREST and SERVER are the programs of that release, the checkout is at COMMIT. What is not yet in
fixtures/promises/VERSION is made with them: files first, then the exit codes of the calls that
calls.txt has with "?", and their documents. What is there stays; where a program does otherwise,
that is an error. MANIFEST.json says how each file was made.
"""
import concurrent.futures
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile
import time
from typing import Any, Callable

import promises
from promises import ROOT, UNRECORDED, Programs

sys.path.insert(0, str(ROOT / "reference" / "server"))
import raw_stan  # noqa: E402  pylint: disable=wrong-import-position

KEY_VARIABLE = "NATS_STREAMING_ENCRYPTION_KEY"
SESSION_KEY = "the key of a session"
WAIT_S = 60
USAGE = 64
VERBS = ("run compare prove judge fuzz measured smoke list inspect replay minimise record capture "
         "simulate").split()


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
            packed.add(folder, name)

    def kept(self, name: str, *words: object) -> None:
        self.atrest("run", *words, "--keep", self.folder / name, ok=(0, 1, 5))
        self.pack(name, self.folder / name)

    def make_kept_inproc(self) -> None:
        """atrest run --keep: what passes, is a finding of hardening, or is refused"""
        self.kept("kept_inproc", "crypto/round_trip/aes_restart", "crypto/tampering/detect_swap",
                  "crypto/options/no_key", "crypto/wrong_key/aes_not_delivered",
                  "store/limits/latest_are_kept", "--target", "inproc")

    def make_kept_plain(self) -> None:
        """atrest run --keep of a target that never encrypts: verdicts that fail"""
        self.kept("kept_plain", "crypto/round_trip/aes_restart",
                  "crypto/wrong_key/aes_not_delivered", "--target", "canary:plain")

    def make_kept_server(self) -> None:
        """atrest run --keep of atrest-server, with its output and what clients saw"""
        self.kept("kept_server", "crypto/round_trip/aes_restart", "crypto/secrets/debug_log",
                  "stan/durables/*", "--target", "reference")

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

    def make_session(self) -> None:
        """atrest-server --record-events over a new store, with a client that publishes, reads with
        a durable subscription and acknowledges; the store is as it was at the start"""
        folder = self.folder / "session"
        (folder / "store").mkdir(parents=True)
        log = self.folder / "server.log"
        with open(log, "wb") as output, subprocess.Popen(
                [self.programs.server, "-a", "127.0.0.1", "-p", "-1", "-st", "FILE", "-dir",
                 self.folder / "served", "-encrypt", "--record-events", folder / "events"],
                stdout=output, stderr=output,
                env={**os.environ, KEY_VARIABLE: SESSION_KEY}) as server:
            deadline = time.monotonic() + WAIT_S
            while "Streaming Server is ready" not in log.read_text("utf-8"):
                if time.monotonic() > deadline or server.poll() is not None:
                    raise RuntimeError(log.read_text("utf-8"))
                time.sleep(0.01)
            port = re.search(r"client connections on 127\.0\.0\.1:(\d+)", log.read_text("utf-8"))
            assert port
            client = raw_stan.Stan(int(port[1]), "a")
            for payload in (b"one", b"", b"three"):
                client.publish("foo", payload)
            sid, inbox = client.subscribe("foo", durable="d")
            client.receive(sid)
            client.ack(inbox, "foo", 1)
            client.nats.flush()
            client.close()
            server.terminate()
        self.pack("session", folder)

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
        """copies of scenarios/known_failures; known_citing.txt has the entries of crypto/tampering,
        each with another document of this release in its reason"""
        for path in sorted((ROOT / "scenarios" / "known_failures").glob("*.txt")):
            shutil.copy(path, self.here / f"known_{path.name}")
        listed = subprocess.run(["git", "ls-files", "*.md"], cwd=ROOT, check=True,
                                capture_output=True, text=True).stdout.split()
        inproc = (self.here / "known_inproc.txt").read_text("utf-8")
        entries = re.findall(r"^crypto/.* # .*$", inproc, re.MULTILINE)
        lines = [f"# See {document}, 2\n{entry}\n" for document, entry
                 in zip(listed * (len(entries) // len(listed) + 1), entries)]
        if len(entries) < len(listed):
            raise RuntimeError("not every document is cited")
        (self.here / "known_citing.txt").write_text("\n".join(lines), encoding="utf-8")

    def make_inspect(self) -> None:
        """atrest inspect --json --payloads of each store and Raft directory in fixtures/, with its
        keys and without, and of each copy that fixtures/damage changes"""
        with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
            subjects = list(promises.subjects())
            texts = pool.map(lambda one: promises.inspected(self.programs.atrest, one), subjects)
            found = {subject.name: text for subject, text in zip(subjects, texts)}
        empty = [name for name, text in found.items() if not text]
        if empty or len(found) != len(subjects):
            raise RuntimeError(f"nothing was printed, or two have one name: {empty}")
        promises.save_packed(self.here / "inspect.json.xz", found)


def record_calls(here: pathlib.Path, programs: Programs) -> None:
    """Fills in calls.txt and documents.json.xz."""
    path, written = here / "calls.txt", here / "documents.json.xz"
    text = path.read_text(encoding="utf-8")
    documents = promises.load_packed(written) if written.exists() else {}

    calls = list(promises.calls_in(text))
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        all_done = list(pool.map(lambda call: promises.perform(call.words, programs, here), calls))
    for call, done in zip(calls, all_done):
        if call.exit not in (UNRECORDED, str(done.exit)):
            raise RuntimeError(f"{call}: exit {done.exit}\n{done.output}")
        text = text.replace(f"\n{UNRECORDED} {call.words}\n", f"\n{done.exit} {call.words}\n")
        if done.document is not None and call.words not in documents:
            documents[call.words] = promises.shape(done.document)
    path.write_text(text, encoding="utf-8")
    promises.save_packed(written, documents)
    check_options(programs.atrest,
                  [call.words for call, done in zip(calls, all_done) if done.exit != USAGE])


def check_options(atrest: str, accepted: list[str]) -> None:
    """Each option that a verb's help names must be in a call that was accepted."""
    missing = []
    for verb in VERBS:
        told = subprocess.run([atrest, verb, "--help"], check=True, capture_output=True,
                              text=True).stdout
        of_verb = [words for words in accepted if re.search(rf"\batrest {verb}\b", words)]
        for option in re.findall(r"^ +(?:-\w,)?(--[\w-]+)", told, re.MULTILINE):
            if not any(re.search(rf"{option}(?![\w-])", words) for words in of_verb):
                missing.append(f"{verb} {option}")
    if missing:
        raise RuntimeError(f"no accepted call has {', '.join(missing)}")


def write_manifest(here: pathlib.Path, version: str, commit: str) -> None:
    how = {name.removeprefix("make_"): " ".join((method.__doc__ or "").split())
           for name, method in vars(Recorder).items() if name.startswith("make_")}
    how["calls"] = ("Each line of calls.txt was run in the root of the checkout; documents.json.xz "
                    "has what is promised of the JSON that it wrote.")
    manifest = {"what": "What the programs of one release did and wrote: later ones keep to it. "
                        "These files are never written anew; ci/compat reads them.",
                "writer": {"program": "atrest", "version": version, "commit": commit},
                "how": how, "files": promises.checksums(here)}
    (here / "MANIFEST.json").write_text(json.dumps(manifest, indent=1) + "\n", encoding="utf-8")


def main() -> int:
    if len(sys.argv) != 5:
        print(__doc__, file=sys.stderr)
        return 64
    version, commit, atrest, server = sys.argv[1:]
    here = promises.PROMISES / version
    programs = Programs(os.path.abspath(atrest), os.path.abspath(server))
    before = set(here.iterdir())
    for name in [name for name in vars(Recorder) if name.startswith("make_")]:
        stem = name.removeprefix("make_").replace("known_lists", "known_citing")
        if any(path.name.split(".")[0] == stem for path in before):
            continue
        with tempfile.TemporaryDirectory(prefix="atrest.") as folder:
            getattr(Recorder(here, programs, pathlib.Path(folder)), name)()
        print(name)
    record_calls(here, programs)
    write_manifest(here, version, commit)
    return 0


if __name__ == "__main__":
    sys.exit(main())
