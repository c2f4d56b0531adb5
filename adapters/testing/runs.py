"""Runs atrest for the tests of the adapters, and reads its report."""
import dataclasses
import json
import pathlib
import subprocess
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
LIMIT_S = 3000


@dataclasses.dataclass
class Run:
    code: int
    output: str
    report: dict

    @property
    def rows(self) -> dict[str, str]:
        return {row["id"]: row["result"] for row in self.report["scorecard"]["rows"]}

    @property
    def scenarios(self) -> dict[str, dict]:
        return {scenario["id"]: scenario for scenario in self.report["scenarios"]}

    @property
    def broken(self) -> set[str]:
        """The requirements of the scorecard's failures."""
        return {failure["requirement"] for failure in self.report["scorecard"]["failures"]}


def call(atrest: str, *arguments: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run([atrest, *arguments], check=False, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, timeout=LIMIT_S, cwd=ROOT)


def reported(atrest: str, *arguments: str) -> Run:
    with tempfile.TemporaryDirectory() as directory:
        report = pathlib.Path(directory, "report.json")
        done = call(atrest, *arguments, "--json-file", str(report))
        assert report.exists(), done.stdout
        return Run(done.returncode, done.stdout, json.loads(report.read_text(encoding="utf-8")))


def evidence_of(*rows: str) -> list[str]:
    """The scenarios that these rows need. The crash workloads run only with --ci."""
    table = json.loads((ROOT / "scenarios/scorecard.json").read_text(encoding="utf-8"))
    return [name for row in table if row["id"] in rows for need in row.get("needs", ())
            if "for" not in need for name in need.get("scenarios", []) + need.get("otherwise", [])
            if not name.startswith("crash/")]
