"""The files that releases of atrest wrote, in fixtures/stored."""
import pathlib
import tarfile

from support import ROOT

STORED = ROOT / "fixtures/stored"


def unpacked(archive: pathlib.Path, to: pathlib.Path) -> pathlib.Path:
    """The folder NAME of the archive NAME.tar.xz."""
    with tarfile.open(archive) as packed:
        packed.extraction_filter = getattr(tarfile, "data_filter", None)
        packed.extractall(to)
    return to / archive.name.removesuffix(".tar.xz")
