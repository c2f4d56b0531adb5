"""Replays one defect on one server, and says where the result contradicts the register."""
import json
import pathlib
import subprocess
from collections.abc import Callable
from typing import Any, NamedTuple

import supplied_lists
from defect_pages import ROOT, Defect

PRESENT, ABSENT, UNDECIDED = "present", "absent", "undecided"
ANSWERS = {0: ABSENT, 1: PRESENT, 2: UNDECIDED, 3: UNDECIDED}  # By the exit code of atrest.
ATTEMPTS_MAX = 3
TIMEOUT_S = 3600


class Server(NamedTuple):
    program: pathlib.Path
    release: str
    older: "Server | None" = None

    def options(self) -> list[str]:
        older = ["--older-server", str(self.older.program)] if self.older else []
        return ["--server", str(self.program), *older]


class Replay(NamedTuple):
    answer: str
    verdicts: list[dict[str, Any]]  # The member `scenarios` of atrest's report.


def replay(atrest: pathlib.Path, reports: pathlib.Path, defect: Defect, server: Server) -> Replay:
    report = reports / f"{defect['id']}-{server.release}.json"
    report.unlink(missing_ok=True)
    command = [str(atrest), "replay", defect["id"], *server.options(), "--quiet",
               "--json-file", str(report)]
    try:
        done = subprocess.run(command, cwd=ROOT, check=False, capture_output=True, text=True,
                              errors="replace", timeout=TIMEOUT_S)
        if done.returncode in ANSWERS and report.exists():
            verdicts = json.loads(report.read_text(encoding="utf-8"))["scenarios"]
            return Replay(ANSWERS[done.returncode], verdicts)
        trouble = f"exit code {done.returncode}: {done.stderr.strip()}"
    except subprocess.TimeoutExpired:
        trouble = f"no answer within {TIMEOUT_S} seconds"
    return Replay(UNDECIDED, [{"id": "atrest", "verdict": "harness-error", "message": trouble}])


class Trial:
    """The replays of a defect on a server."""

    def __init__(self, defect: Defect, server: Server, lists: list[supplied_lists.List]):
        self.defect = defect
        self.server = server
        self.replays: list[Replay] = []
        listed = supplied_lists.preceding(server.release, {one.release for one in lists})
        entries = supplied_lists.entries_of(defect, listed, lists)
        self.races = {entry.scenarios for entry in entries if entry.is_race}

    def run(self, attempt: Callable[[Defect, Server], Replay]) -> "Trial":
        """A defect that should show gets further attempts, as timing can hide almost any."""
        self.replays.append(attempt(self.defect, self.server))
        while len(self.replays) < ATTEMPTS_MAX and self.lacks_evidence():
            self.replays.append(attempt(self.defect, self.server))
        return self

    @property
    def is_recorded(self) -> bool:
        return supplied_lists.has(self.defect, self.server.release)

    def lacks_evidence(self) -> bool:
        return self.is_recorded and (self.answer != PRESENT or bool(self.silent_scenarios()))

    def showing_scenarios(self) -> set[str]:
        """An upgrade says nothing about this server if only the older one is known to have it."""
        older = self.server.older
        is_inherited = (not self.is_recorded and older is not None
                        and supplied_lists.has(self.defect, older.release)
                        and not self.needs_older_server())
        return {verdict["id"] for one in self.replays for verdict in one.verdicts
                if verdict.get("defect") == self.defect["id"]
                and not (is_inherited and supplied_lists.is_upgrade(verdict["id"]))}

    def silent_scenarios(self) -> list[str]:
        """Those that were written for the defect, could run, and did not show it."""
        shown = self.showing_scenarios()
        return [name for name in supplied_lists.written_for(self.defect, self.server.release)
                if name not in shown and (self.server.older or not supplied_lists.is_upgrade(name))]

    def reproducers(self) -> list[str]:
        patterns = self.defect.get("scenarios", []) + self.defect.get("workloads", [])
        return [name for pattern in patterns for name in supplied_lists.names_of(pattern)]

    def needs_older_server(self) -> bool:
        return all(map(supplied_lists.is_upgrade, self.reproducers()))

    @property
    def answer(self) -> str:
        if self.showing_scenarios():
            return PRESENT
        return UNDECIDED if all(one.answer == UNDECIDED for one in self.replays) else ABSENT

    def excuse(self) -> str:
        """Why a defect that is on record for the release may not have shown; empty if it must."""
        if not self.is_recorded or self.answer == PRESENT:
            return ""
        if self.needs_older_server() and not self.server.older:
            return "it needs a server of an earlier series"
        named = set(supplied_lists.written_for(self.defect, self.server.release))
        if not named and set(self.reproducers()) <= set(self.defect.get("scenario_releases", ())):
            return "none of its scenarios is for this release"
        certain = named - self.races
        if self.answer == ABSENT and self.races.intersection(self.reproducers()) and not certain:
            return "it depends on a race, which did not occur"
        return ""

    def outcomes(self, name: str | None = None) -> str:
        """What became of one scenario, or of all, in the last replay."""
        return "; ".join(" ".join(filter(None, (one["id"] + ":", one["verdict"], one["message"])))
                         for one in self.replays[-1].verdicts if name in (None, one["id"]))

    def faults(self) -> list[str]:
        """Where the register is wrong about this release, or could not be confirmed."""
        name, release = self.defect["id"], self.server.release
        if not self.is_recorded:
            if self.answer == PRESENT:
                return [f"{name}: `releases` lacks {release}, on which "
                        f"{min(self.showing_scenarios())} shows it"]
            is_broken = all(one["verdict"] == "harness-error" for one in self.replays[-1].verdicts)
            return [f"{name}: it could not be replayed on {release} ({self.outcomes()})"] \
                if is_broken and self.replays[-1].verdicts else []
        if self.excuse():
            return []
        if self.answer == ABSENT:
            return [f"{name}: `releases` has {release}, on which nothing shows it"]
        if self.answer == UNDECIDED:
            return [f"{name}: it could not be confirmed on {release} ({self.outcomes()})"]
        return [f"{name}: {release} has it, but a scenario for it does not show it "
                f"({self.outcomes(scenario)})"
                for scenario in self.silent_scenarios() if scenario not in self.races]
