"""The options with which ./ci/demo and ./ci/test configure the preset `release`."""
import functools
import os
import pathlib
import shutil
import subprocess

PROBE_MAX_S = 120
# A clang that is too old, or that does not fit the installed standard library, fails on this.
PROBE = """#include <chrono>
#include <ranges>
static_assert(__clang_major__ >= 14);
int main() {}
"""


@functools.cache
def usable_clang() -> str | None:
    """clang compiles faster than g++, but a compiler that the user has chosen comes first."""
    clang = shutil.which("clang++")
    if not clang or os.environ.get("CXX"):
        return None
    done = subprocess.run([clang, "-std=c++20", "-fsyntax-only", "-x", "c++", "-"], input=PROBE,
                          text=True, capture_output=True, check=False, timeout=PROBE_MAX_S)
    return clang if done.returncode == 0 else None


def configure_options(folder: pathlib.Path, wants_quick: bool) -> list[str]:
    """Returns CMake's options for the build in FOLDER.

    A quick build chooses clang only in a new folder. A later full build undoes that choice, so that
    benchmarks and instruction counts always get the default compiler.
    """
    cache = folder / "CMakeCache.txt"
    if not wants_quick or os.environ.get("ATREST_QUICK_BUILD", "").upper() in ("OFF", "0"):
        has_chosen = cache.exists() and b"\nATREST_CHOSE_CLANG:" in cache.read_bytes()
        return ["--fresh"] if has_chosen else []
    options = ["-DATREST_QUICK_BUILD=ON"]
    if not cache.exists() and (clang := usable_clang()):
        options += [f"-DCMAKE_CXX_COMPILER={clang}", "-DATREST_CHOSE_CLANG=ON",
                    "--no-warn-unused-cli"]
    return options
