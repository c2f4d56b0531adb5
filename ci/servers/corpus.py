#!/usr/bin/env python3
"""Extends the corpus of generated histories by the coverage of an instrumented nats-server.

It measures what `atrest run --ci` executes, and then tries generated histories. One is kept only
for branches that nothing else reaches, or for states of the store that no other history does. It is
shrunk while it reaches them, and must show nothing but known defects on every given release.
The histories that are already in the corpus stay.

The report gives the coverage, the functions that nothing reaches, and the histories that were left
out because they failed, which may have found a new defect. Exit code: 0, or 1 after an error.
"""
import argparse
import concurrent.futures
import dataclasses
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import textwrap
from typing import Callable, Iterable, TypeVar

import go_coverage
import store_states
from go_coverage import Branch, Source, statements_of
from history_reduction import Json, reduced, text_of

ROOT = pathlib.Path(__file__).resolve().parents[2]
FOLDER = "jetstream/corpus"
# Clusters are left out, because the branches that they reach depend on elections.
PROPERTIES = {"property/jetstream/extremes": 7, "property/jetstream/history": 1,
              "property/jetstream/risky_history": 1,
              "property/jetstream/changes": 1}  # Each with its tenths of the candidates.
LENGTHS = (40, 70)
CI_MAX_S = 4 * 3600
HISTORY_MAX_S = 300
NOTHING_RUN = 3
ROUNDS = 3
STATEMENTS_MIN = 2
NAMES_IN_TITLE = 3

Item = TypeVar("Item")
Result = TypeVar("Result")


@dataclasses.dataclass
class Candidate:
    name: str
    history: Json
    reached: set[Branch]  # In every execution so far.
    cpu_s: float
    trouble: str = ""  # Why it cannot be kept.


def in_parallel(work: Callable[[Item], Result], items: Iterable[Item]) -> list[Result]:
    with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        return list(pool.map(work, items))


def trouble_in(verdict: Json) -> str:
    """A history must run to its end, and may show only known defects that lose nothing."""
    failures = [verdict] if verdict["verdict"] != "pass" else []
    for failure in failures + verdict["findings"]:
        if not failure.get("defect") or failure["oracle"] != "disk":
            return f"{failure.get('defect') or 'new'}: {failure['message']}"
    return ""


def choose(candidates: list[Candidate], reached: set[Branch],
           budget_s: float) -> list[tuple[Candidate, set[Branch]]]:
    """Takes the most new statements per CPU second first, each with the branches it is for."""
    chosen: list[tuple[Candidate, set[Branch]]] = []
    covered = set(reached)
    left = list(candidates)
    while True:
        left = [each for each in left if each.cpu_s <= budget_s
                and statements_of(each.reached - covered) >= STATEMENTS_MIN]
        if not left:
            return chosen
        best = max(left, key=lambda each: statements_of(each.reached - covered) / each.cpu_s)
        chosen.append((best, best.reached - covered))
        covered |= best.reached
        budget_s -= best.cpu_s


def without_redundant(kept: list[Candidate], reached: set[Branch]) -> list[Candidate]:
    """Later histories may have come to reach all that an earlier one was chosen for."""
    for candidate in list(kept):
        others = [each for each in kept if each is not candidate]
        if not candidate.reached - reached.union(*(each.reached for each in others)):
            kept = others
    return kept


def title_of(source: Source, branches: set[Branch]) -> str:
    states = sorted(branches - source.functions.keys(), key=lambda it: (-it.statements, it.file))
    if 2 * statements_of(set(states)) > statements_of(branches):
        return f"A generated history reaches {states[0].file}"
    by_function: dict[str, int] = {}
    for branch in sorted(branches & source.functions.keys()):
        name = source.functions[branch].rpartition(".")[2]
        by_function[name] = by_function.get(name, 0) + branch.statements
    names = sorted(by_function, key=lambda name: -by_function[name])
    return "A generated history reaches branches of " + ", ".join(names[:NAMES_IN_TITLE])


class Selection:
    def __init__(self, options: argparse.Namespace, scratch: pathlib.Path) -> None:
        self.options = options
        self.scratch = scratch
        self.corpus = options.root / "scenarios" / FOLDER
        self.left_out: list[Candidate] = []

    def atrest(self, limit_s: int, coverage: pathlib.Path, *words: object) -> tuple[int, float]:
        """Returns the exit code, and the CPU time of atrest and its servers."""
        command = ["timeout", limit_s, self.options.atrest, *words, "--root", self.options.root]
        with open(coverage / "output.txt", "w") as output:
            process = subprocess.Popen(list(map(str, command)), stdout=output, stderr=output,
                                       env={**os.environ, "GOCOVERDIR": str(coverage)})
            _, status, usage = os.wait4(process.pid, 0)
        process.returncode = os.waitstatus_to_exitcode(status)
        return process.returncode, usage.ru_utime + usage.ru_stime

    def baseline(self) -> tuple[Source, set[Branch]]:
        folder = self.options.coverage or pathlib.Path(tempfile.mkdtemp(dir=self.scratch))
        if not self.options.coverage:
            server = ("--server", self.options.server)
            # One scenario shows within a second whether the server is instrumented.
            self.atrest(HISTORY_MAX_S, folder, "run", "jetstream/disk/encrypted", *server)
            go_coverage.source_in(folder)
            code, cpu_s = self.atrest(CI_MAX_S, folder, "run", "--ci", *server)
            print(f"`atrest run --ci` exited with {code} after {cpu_s:.0f} CPU seconds.")
        present = in_parallel(lambda path: self.measure(path.stem, json.loads(path.read_text())),
                              sorted(self.corpus.glob("*.json")))
        reached = go_coverage.reached_in(folder).union(*(each.reached for each in present))
        return go_coverage.source_in(folder), reached

    def generate(self) -> dict[str, Json]:
        folder = pathlib.Path(tempfile.mkdtemp(dir=self.scratch))
        seed = self.options.first_seed
        for name, tenths in PROPERTIES.items():
            for steps in LENGTHS:
                count = -(-self.options.candidates * tenths // (10 * len(LENGTHS)))
                code, _ = self.atrest(HISTORY_MAX_S, folder, "fuzz", "--property", name,
                                      "--server", self.options.server, "--steps", steps,
                                      "--seed", seed, "--cases", count, "--write-cases", folder)
                if code != 0:
                    raise ValueError((folder / "output.txt").read_text().strip())
                seed += count
        return {path.stem: json.loads(path.read_text()) for path in sorted(folder.glob("*.json"))
                if not (self.corpus / path.name).exists()}

    def measure(self, name: str, history: Json) -> Candidate:
        with tempfile.TemporaryDirectory(dir=self.scratch) as made:
            folder = pathlib.Path(made)
            file, report = folder / f"{name}.json", folder / "report.json"
            file.write_text(text_of(history))
            _, cpu_s = self.atrest(HISTORY_MAX_S, folder, "replay", file, "--keep", folder / "run",
                                   "--server", self.options.server, "--json-file", report)
            try:
                trouble = trouble_in(json.loads(report.read_text())["scenarios"][0])
            except (OSError, ValueError, LookupError):
                trouble = "no verdict: " + (folder / "output.txt").read_text().strip()
            reached = set() if trouble else (
                go_coverage.reached_in(folder)
                | store_states.reached_in(folder / "run" / name, history))
            return Candidate(name, history, reached, cpu_s, trouble)

    def trouble_on_releases(self, candidate: Candidate) -> str:
        """Judges the history as a member of the corpus, and takes it out again."""
        file = self.corpus / f"{candidate.name}.json"
        with tempfile.TemporaryDirectory(dir=self.scratch) as made:
            folder = pathlib.Path(made)
            try:
                file.write_text(text_of(candidate.history))
                for server in [self.options.server, *self.options.servers]:
                    code, _ = self.atrest(HISTORY_MAX_S, folder, "run", "--strict",
                                          f"{FOLDER}/{candidate.name}", "--server", server)
                    if code not in (0, NOTHING_RUN):
                        return f"new: on {server.name}\n" + (folder / "output.txt").read_text()
            finally:
                file.unlink(missing_ok=True)
        return ""

    def refine(self, choice: tuple[Candidate, set[Branch]]) -> Candidate:
        """Shrinks a history for those of its branches that do not depend on a race."""
        candidate, wanted = choice
        best = self.measure(candidate.name, candidate.history)
        wanted = wanted & best.reached
        best.reached &= candidate.reached
        if not wanted:
            best.trouble = best.trouble or "its branches depend on a race"
            return best

        def holds(history: Json) -> bool:
            nonlocal best
            smaller = self.measure(candidate.name, history)
            if wanted <= smaller.reached:
                smaller.reached &= best.reached
                best = smaller
            return best is smaller

        reduced(candidate.history, holds, self.options.trials)
        best.trouble = self.trouble_on_releases(best)
        print(f"{best.name}: {statements_of(wanted)} statements and states, "
              f"{len(best.history['steps'])} of "
              f"{len(candidate.history['steps'])} steps. {best.trouble}".partition("\n")[0])
        return best

    def usable(self, candidates: list[Candidate]) -> list[Candidate]:
        self.left_out += [each for each in candidates if each.trouble]
        return [each for each in candidates if not each.trouble]

    def select(self, reached: set[Branch]) -> list[Candidate]:
        self.corpus.mkdir(parents=True, exist_ok=True)
        generated = self.generate()
        left = self.usable(in_parallel(lambda item: self.measure(*item), generated.items()))
        print(f"{len(left)} of {len(generated)} candidates ran to their end.")
        kept: list[Candidate] = []
        # Shrinking and leaving out free some of the budget for another round.
        for _ in range(ROUNDS):
            chosen = choose(left, reached.union(*(each.reached for each in kept)),
                            self.options.seconds - sum(each.cpu_s for each in kept))
            left = [each for each in left if all(each is not taken for taken, _ in chosen)]
            kept += self.usable(in_parallel(self.refine, chosen))
        return without_redundant(kept, reached)

    def save(self, kept: list[Candidate], source: Source, reached: set[Branch]) -> None:
        for each in kept:
            others = reached.union(*(other.reached for other in kept if other is not each))
            history = {**each.history, "title": title_of(source, each.reached - others)}
            (self.corpus / f"{each.name}.json").write_text(text_of(history))
        print(f"Added {len(kept)} histories to scenarios/{FOLDER}, which take "
              f"{sum(each.cpu_s for each in kept):.0f} CPU seconds.")
        failed = [each for each in self.left_out if each.trouble.startswith("new")]
        shutil.rmtree(self.options.failed, ignore_errors=True)
        for each in failed:
            self.options.failed.mkdir(parents=True, exist_ok=True)
            (self.options.failed / f"{each.name}.json").write_text(text_of(each.history))
            (self.options.failed / f"{each.name}.txt").write_text(each.trouble + "\n")
        if failed:
            print(f"{len(failed)} failed in a way that is not on record: see {self.options.failed}")


def report(source: Source, before: set[Branch], after: set[Branch]) -> None:
    print(f"\nStates of the store: {len(after - source.functions.keys())} reached, "
          f"{len(before - source.functions.keys())} without the added histories.")
    for file, name in go_coverage.FILES.items():
        print(f"\nStatements of {name} ({file}): {source.share(file, after):.1f}% executed, "
              f"{source.share(file, before):.1f}% without the added histories.")
        print(textwrap.fill("Nothing reaches: " + (", ".join(source.unreached(file, after)) or "-"),
                            width=100, subsequent_indent="  "))


def parse(arguments: list[str]) -> argparse.Namespace:
    def path(text: str) -> pathlib.Path:
        return pathlib.Path(os.path.abspath(text))
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("atrest", type=path)
    parser.add_argument("server", type=path, help="a nats-server built with Go's option -cover")
    parser.add_argument("--servers", type=path, nargs="*", default=[],
                        help="the releases on which a history must also hold")
    parser.add_argument("--candidates", type=int, default=200, help="0 only reports the coverage")
    parser.add_argument("--first-seed", type=int, default=1)
    parser.add_argument("--seconds", type=int, default=60, help="the CPU time that may be added")
    parser.add_argument("--trials", type=int, default=30, help="executions to shrink a history")
    parser.add_argument("--coverage", type=path, help="the GOCOVERDIR of an earlier run of --ci")
    parser.add_argument("--root", type=path, default=ROOT, help="the checkout to extend")
    options = parser.parse_args(arguments)
    options.failed = options.root / "build/reports/corpus"
    return options


def main(arguments: list[str]) -> int:
    options = parse(arguments)
    with tempfile.TemporaryDirectory() as scratch:
        selection = Selection(options, pathlib.Path(scratch))
        try:
            source, before = selection.baseline()
            kept = selection.select(before)
            selection.save(kept, source, before)
        except (OSError, ValueError, subprocess.TimeoutExpired) as error:
            print(f"corpus: {error}", file=sys.stderr)
            return 1
    report(source, before, before.union(*(each.reached for each in kept)))
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
