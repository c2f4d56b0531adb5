"""The files that releases of atrest wrote, in fixtures/stored."""
import pathlib
import tarfile

from support import ROOT

STORED = ROOT / "fixtures/stored"


def unpacked(archive: pathlib.Path, to: pathlib.Path) -> pathlib.Path:
    """The folder NAME of the archive NAME.tar.xz."""
    with tarfile.open(archive) as packed:
        # Not every Python 3.11 has filters, and 3.12 warns if none is given.
        safe: dict = {"filter": "data"} if hasattr(tarfile, "data_filter") else {}
        packed.extractall(to, **safe)
    return to / archive.name.removesuffix(".tar.xz")
