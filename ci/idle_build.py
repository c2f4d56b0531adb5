"""Builds a preset with the processor time that other steps leave unused.

Tests wait for servers, and the last large files of a build occupy only one core.
"""
import contextlib
import pathlib
import subprocess
from typing import Iterator

from machine import GB_PER_COMPILER, cores, memory_left

ROOT = pathlib.Path(__file__).resolve().parent.parent
TIMEOUT_S = 3600


@contextlib.contextmanager
def idle_build(preset: str, target: str) -> Iterator[None]:
    """Builds at the lowest priority during the block, and waits for the build at its end.

    The result is ignored: the caller builds the preset again, which reports any error. Nothing is
    built if memory is too short for two builds at once.
    """
    if (memory_left() or 0) < 2 * cores() * GB_PER_COMPILER * 2**30:
        yield
        return
    # Ninja is started directly, because it ends its compilers when it is terminated.
    script = 'cmake --preset "$0" && exec ninja -C "build/$0" -j "$1" "$2"'
    command = ["nice", "-n", "19", "sh", "-c", script, preset, str(cores()), target]
    with subprocess.Popen(command, cwd=ROOT, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                          stderr=subprocess.DEVNULL) as build:
        try:
            yield
            print(f"\nWaiting for the build of {preset}, which runs in the background.", flush=True)
            build.wait(TIMEOUT_S)
        finally:
            build.terminate()
