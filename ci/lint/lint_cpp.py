"""clang-tidy on sources in groups, as the build compiles them: headers are read once for many.

Its static analyser looks only at files that are checked alone, as analyze.py does. A source
that passed is not checked again until it, a header that it includes, or the rules change. The
groups are made of the remaining sources.
"""
import concurrent.futures
import hashlib
import json
import os
import pathlib
import re
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "ci"), str(ROOT / "cmake")]
import unity_groups  # noqa: E402
from jobs.machine import CLANG, clang_options, compilers  # noqa: E402

FORMAT = f"clang-format-{CLANG}"
TIDY = f"clang-tidy-{CLANG}"
WORK = ROOT / "build" / "lint"
FLAGS = [*clang_options(), f"-I{ROOT}", "-DATREST_FAULTS", "-DNATS_HAS_STREAMING",
         "-isystem/usr/include/postgresql", "-isystem/usr/include/mariadb",
         "-isystem/usr/include/botan-3", "-isystem/usr/include/botan-2",
         f"-I{ROOT}/harness/embedded/include", f"-I{ROOT}/harness/properties/include",
         '-DATREST_PROPERTIES_PROGRAM="atrest"', '-DATREST_PROPERTIES_ROOT="."']
# clang-tidy generates no code, so it has memory for larger groups than the compiler.
GROUP_BYTES = 3 * unity_groups.SMALL_GROUP_BYTES
# Huge pages spare clang-tidy most of its page faults.
ALLOCATOR = {"GLIBC_TUNABLES": "glibc.malloc.hugetlb=1:glibc.malloc.top_pad=67108864"}
INCLUDE = re.compile(r'^\s*#\s*include\s*"([^"]+)"', re.MULTILINE)
INSTALLED_INCLUDE = re.compile(r"^#include <(atrest/(\w+)[^>]*)>", re.MULTILINE)


class CacheKeys:
    """Digests of everything that decides whether a source below ROOT passes."""

    def __init__(self, root: pathlib.Path, rules: str, checked_headers: list[str]) -> None:
        self.root, self.rules, self.checked_headers = root, rules, set(checked_headers)
        self.files: dict[str, tuple[str, list[str]]] = {}

    def read(self, name: str) -> tuple[str, list[str]]:
        """The digest of a file, and the files of this project that it includes directly."""
        if name not in self.files:
            text = (self.root / name).read_bytes()
            places = [place for included in INCLUDE.findall(text.decode(errors="replace"))
                      for place in (included, f"{name.rpartition('/')[0]}/{included}")]
            places += [f"harness/{library}/include/{included}" for included, library
                       in INSTALLED_INCLUDE.findall(text.decode(errors="replace"))]
            self.files[name] = (hashlib.sha256(text).hexdigest(),
                                [place for place in places if (self.root / place).is_file()])
        return self.files[name]

    def of(self, source: str) -> str:
        reached, pending = {source}, [source]
        while pending:
            new = set(self.read(pending.pop())[1]) - reached
            reached |= new
            pending += new
        inputs = [(name, self.read(name)[0], name in self.checked_headers)
                  for name in sorted(reached)]
        return hashlib.sha256(json.dumps([self.rules, source, inputs]).encode()).hexdigest()


def groups_of(sources: list[str]) -> list[list[str]]:
    """Tests get groups of their own, so that the others do not parse the test frameworks."""
    groups: dict[object, list[str]] = {}
    for of_tests in (False, True):
        texts = {name: (ROOT / name).read_text() for name in sources
                 if name.endswith("_test.cc") == of_tests}
        # clang-tidy would not check a name that a macro replaces.
        for name, group in unity_groups.deal(texts, GROUP_BYTES, renames=False).items():
            groups.setdefault(name if group is None else (of_tests, group), []).append(name)
    return sorted(groups.values(), key=len, reverse=True)


def check(group: list[str], headers: list[str]) -> subprocess.CompletedProcess[str]:
    source = WORK / f"group_of_{group[0].replace('/', '_')}"
    entry = unity_groups.FUZZ_ENTRY  # Every fuzz target defines this function.
    source.write_text("".join(
        f'#define {entry} {entry}{number}\n#include "{name}"  // NOLINT\n#undef {entry}\n'
        for number, name in enumerate(group)))
    checked = json.dumps([{"name": name} for name in (*group, *headers)])
    return subprocess.run([TIDY, "--quiet", "--checks=-clang-analyzer-*",
                           f"--line-filter={checked}", source, "--", *FLAGS],
                          env=os.environ | ALLOCATOR, check=False, capture_output=True, text=True)


def all_pass(sources: list[str], headers: list[str]) -> bool:
    """Check SOURCES, and those of the headers they include that are among HEADERS."""
    WORK.mkdir(parents=True, exist_ok=True)
    version = subprocess.run([TIDY, "--version"], check=True, capture_output=True,
                             text=True).stdout
    keys = CacheKeys(ROOT, version + (ROOT / ".clang-tidy").read_text() + " ".join(FLAGS), headers)
    stamps = {name: WORK / keys.of(name) for name in sources}
    unchecked = [name for name in sources if not stamps[name].exists()]
    groups = groups_of(unchecked)
    print(f"clang-tidy: {len(unchecked)} of {len(sources)} files to check", flush=True)
    passed = True
    with concurrent.futures.ThreadPoolExecutor(compilers()) as pool:
        results = pool.map(lambda group: check(group, headers), groups)
        for number, (group, done) in enumerate(zip(groups, results), 1):
            print(f"clang-tidy: group {number} of {len(groups)} is checked", flush=True)
            if done.returncode == 0:
                for name in group:
                    stamps[name].touch()
            else:
                print(done.stdout + done.stderr, flush=True)
                passed = False
    return passed
