"""clang-tidy on sources in groups, as the build compiles them: headers are read once for many.

Its static analyser looks only at files that are checked alone, as `ci/run.py tidy` does. A group
that passed is not checked again until it, a header of ours or the rules change.
"""
import concurrent.futures
import hashlib
import json
import pathlib
import subprocess
import sys

from machine import compilers

ROOT = pathlib.Path(__file__).resolve().parent.parent
WORK = ROOT / "build" / "lint"
FLAGS = ["-std=c++20", f"-I{ROOT}", "-DATREST_FAULTS", "-DNATS_HAS_STREAMING",
         "-isystem/usr/include/postgresql", "-isystem/usr/include/mariadb"]


def groups_of(sources: list[str]) -> list[list[str]]:
    dealt = subprocess.run([sys.executable, "cmake/unity_groups.py", *sources], cwd=ROOT,
                           check=True, capture_output=True, text=True).stdout
    groups: dict[str, list[str]] = {}
    for group, name in (line.split(maxsplit=1) for line in dealt.splitlines()):
        groups.setdefault(name if group == "-" else group, []).append(name)
    return list(groups.values())


def passes(program: str, group: list[str], headers: list[str]) -> bool:
    inputs = [ROOT / ".clang-tidy", *(ROOT / name for name in group),
              *sorted(ROOT.glob("harness/**/*.h")), *sorted(ROOT.glob("reference/**/*.h"))]
    passed = WORK / hashlib.sha256(b"".join(path.read_bytes() for path in inputs)).hexdigest()
    if passed.exists():
        return True
    source = passed.with_suffix(".cc")
    source.write_text("".join(f'#include "{name}"  // NOLINT\n' for name in group))
    checked = json.dumps([{"name": name} for name in (*group, *headers)])
    done = subprocess.run([program, "--quiet", "--checks=-clang-analyzer-*",
                           f"--line-filter={checked}", source, "--", *FLAGS],
                          check=False, capture_output=True, text=True)
    if done.returncode == 0:
        source.rename(passed)
    else:
        print(done.stdout + done.stderr, flush=True)
    return done.returncode == 0


def all_pass(program: str, sources: list[str], headers: list[str]) -> bool:
    """Check SOURCES, and those of the headers they include that are among HEADERS."""
    WORK.mkdir(parents=True, exist_ok=True)
    with concurrent.futures.ThreadPoolExecutor(compilers()) as pool:
        results = pool.map(lambda group: passes(program, group, headers), groups_of(sources))
        return all(list(results))
