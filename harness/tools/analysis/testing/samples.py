"""Sample inputs for the findings of the store tools.

A sample is a function in a module `*_samples.py` of this folder. It prepares an input in the folder
of its Bench, and returns the arguments of an atrest command that prints JSON. Its decorator names
the findings that this JSON must have, each with its effect:

    @sample("no-blocks:missing")
    def stream_without_blocks(bench: Bench) -> Arguments:
        store = bench.copy("jetstream/2.9.10/aes/store")
        ...
        return ["inspect", store, "--key", "golden-key-1", "--json"]
"""
import contextlib
import dataclasses
import pathlib
import shutil
import tarfile
import tempfile
from typing import Callable

FIXTURES = pathlib.Path(__file__).resolve().parents[4] / "fixtures"
Arguments = list[object]


@dataclasses.dataclass
class Bench:
    """What a sample works with. Everything is released after its command has run."""
    folder: pathlib.Path
    atrest: str
    reference: str  # The program atrest-server.
    stack: contextlib.ExitStack
    environment: dict[str, str] = dataclasses.field(default_factory=dict)  # Of the command.

    def copy(self, fixture: str) -> pathlib.Path:
        """A copy of a file or folder below fixtures/. An archive .tar.xz is unpacked."""
        source = FIXTURES / fixture
        copy = pathlib.Path(tempfile.mkdtemp(dir=self.folder)) / source.name
        if fixture.endswith(".tar.xz"):
            with tarfile.open(source) as archive:
                archive.extractall(copy.parent)
            return copy.parent
        return shutil.copytree(source, copy) if source.is_dir() else shutil.copy(source, copy)

    def write(self, name: str, text: str) -> pathlib.Path:
        (self.folder / name).write_text(text, encoding="utf-8")
        return self.folder / name


Prepare = Callable[[Bench], Arguments]
SAMPLES: list[tuple[Prepare, tuple[str, ...]]] = []
EXCLUDED: dict[Prepare, tuple[str, ...]] = {}


def sample(*findings: str, without: tuple[str, ...] = ()) -> Callable[[Prepare], Prepare]:
    """Each of FINDINGS is ID:EFFECT, and WITHOUT has the ids that must not appear.

    A sample may raise unittest.SkipTest.
    """
    def register(prepare: Prepare) -> Prepare:
        SAMPLES.append((prepare, findings))
        EXCLUDED[prepare] = without
        return prepare
    return register
