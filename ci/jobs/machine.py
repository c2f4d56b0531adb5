"""What this machine, or the container that we are in, has for us: processors, memory and clang.

A container sees the memory of its host in /proc/meminfo; its own limit is that of its control
group, or of one above it, in version 1 or 2 of cgroups.
"""
import os
import pathlib
import subprocess
from typing import Iterator

CLANG = 22  # The release of the quick build and of the linters.
GB_PER_COMPILER = 3  # This suffices for the largest group (cmake/unity_groups.py).
# Files of a control group: its limit, what it uses, and the line of its statistics that says how
# much of that the system takes back when memory is short.
V2 = ("memory.max", "memory.current", "inactive_file")
V1 = ("memory.limit_in_bytes", "memory.usage_in_bytes", "total_inactive_file")


def clang_options() -> list[str]:
    """They make clang's tools read C++ as cmake/compiler.cmake does."""
    libgcc = subprocess.run(["g++", "-print-libgcc-file-name"], check=True, text=True,
                            stdout=subprocess.PIPE).stdout.strip()
    return ["-std=c++23", f"--gcc-install-dir={os.path.dirname(libgcc)}"]


def cores() -> int:
    return len(os.sched_getaffinity(0))


def compilers() -> int:
    """How many compilers may run at once: one a core, as long as memory lasts."""
    left = memory_left()
    return cores() if left is None else max(1, min(cores(), int(left / 2**30 / GB_PER_COMPILER)))


def memory_left(root: pathlib.Path = pathlib.Path("/")) -> int | None:
    """Bytes that we may still take; None where the system does not say."""
    return min([*_of_the_machine(root), *_of_groups(root)], default=None)


def _of_the_machine(root: pathlib.Path) -> Iterator[int]:
    for line in _text(root / "proc/meminfo").splitlines():
        if line.startswith("MemAvailable:"):
            yield int(line.split()[1]) * 1024


def _of_groups(root: pathlib.Path) -> Iterator[int]:
    for line in _text(root / "proc/self/cgroup").splitlines():
        number, controllers, path = line.split(":", 2)
        if number == "0":
            mount, files = root / "sys/fs/cgroup", V2
        elif "memory" in controllers.split(","):
            mount, files = root / "sys/fs/cgroup/memory", V1
        else:
            continue
        # A container may see its group as the root of the tree, by whatever path it is named.
        group = mount / path.strip("/")
        for folder in [group, *group.parents]:
            if folder == mount or mount in folder.parents:
                yield from _of_group(folder, *files)


def _of_group(folder: pathlib.Path, limit: str, usage: str, reclaimed: str) -> Iterator[int]:
    most, used = _text(folder / limit).strip(), _text(folder / usage).strip()
    if not (most.isdigit() and used.isdigit()):  # "max", or no such group here
        return
    for line in _text(folder / "memory.stat").splitlines():
        if line.split()[0] == reclaimed:
            used = str(int(used) - int(line.split()[1]))
    yield max(0, int(most) - int(used))


def _text(path: pathlib.Path) -> str:
    try:
        return path.read_text(encoding="utf-8")
    except OSError:
        return ""
