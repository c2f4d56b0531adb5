"""The last result of each release gate, and the files that the gates have made."""
import dataclasses
import hashlib
import json
import pathlib
import shutil

PASSED, FAILED, SKIPPED, UNFINISHED = "passed", "FAILED", "skipped", "unfinished"
NOT_RUN, OUTDATED = "not run", "outdated"
CHECKSUMS = "SHA256SUMS"


@dataclasses.dataclass
class Result:
    outcome: str
    commit: str = ""
    note: str = ""
    seconds: float = 0
    cpu_seconds: float = 0
    files: dict[str, str] = dataclasses.field(default_factory=dict)  # SHA-256 by name


def checksum(path: pathlib.Path) -> str | None:
    if not path.is_file():
        return None
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()


def listing(files: dict[str, str]) -> str:
    """The format of sha256sum."""
    return "".join(f"{digest}  {name}\n" for name, digest in sorted(files.items()))


class Results:
    """Keeps results and logs in build/gates, and the files to publish in build/dist."""

    def __init__(self, root: pathlib.Path) -> None:
        self.folder, self.dist = root / "build/gates", root / "build/dist"
        for folder in (self.folder, self.dist):
            folder.mkdir(parents=True, exist_ok=True)

    def log(self, gate: str) -> pathlib.Path:
        return self.folder / f"{gate}.log"

    def write(self, gate: str, result: Result) -> None:
        new = self.folder / f"{gate}.new"
        new.write_text(json.dumps(dataclasses.asdict(result), indent=2) + "\n")
        new.replace(new.with_suffix(".json"))

    def read(self, gate: str, commit: str) -> Result:
        """The gate's result. It is PASSED only for this commit, and while its files are intact."""
        try:
            result = Result(**json.loads((self.folder / f"{gate}.json").read_text()))
        except FileNotFoundError:
            return Result(NOT_RUN)
        except (ValueError, TypeError):
            return Result(NOT_RUN, note="its record is unreadable")
        if result.commit != commit:
            return dataclasses.replace(result, outcome=OUTDATED, files={},
                                       note=f"{result.outcome} for commit {result.commit[:10]}")
        for name, expected in result.files.items():
            if checksum(self.dist / name) != expected:
                return Result(OUTDATED, note=f"{name} is missing or has changed")
        return result

    def keep(self, made: pathlib.Path) -> dict[str, str]:
        """Copies a file to build/dist, and returns its entry for Result.files."""
        shutil.copyfile(made, self.dist / made.name)
        return {made.name: checksum(made) or ""}

    def write_checksums(self, files: dict[str, str]) -> None:
        """Lists these files, and deletes those that earlier runs have left."""
        for path in self.dist.iterdir():
            if path.name not in files and path.is_file():
                path.unlink()
        if files:
            (self.dist / CHECKSUMS).write_text(listing(files))

    def has_checksums(self, files: dict[str, str]) -> bool:
        path = self.dist / CHECKSUMS
        return (path.read_text(errors="replace") if path.exists() else "") == listing(files)
