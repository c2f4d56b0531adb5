#!/usr/bin/env python3
"""Checks of the tree itself, run as the CTest test `tidy`: prints `file:line: error: why`.

The rules are the tables below and in layers.py; CONTRIBUTING.md explains them. A tree is a dict
of file name (from the root of the checkout) to text, so that tidy_test.py can give every check a
small bad one.
"""
import os
import pathlib
import re
import shutil
import subprocess
import sys

import layers

LINE_MAX = 100
FILE_LINES_MAX = 600
TEST_LINES_MAX = 800
ROOT_CMAKE_LINES_MAX = 120
SCRIPT_TESTS = "cmake/script_tests.cmake"

TEST = r".*_test\.cc"
HELPED = rf"{TEST}|reference/wire/testing/.*"
LAUNCHER = r"harness/drivers/process/launcher\.cc"
SERVER_THREAD = r"harness/embedded/server_thread\.(h|cc)"
PROPERTIES = r"harness/properties/include/.*"
PROPERTIES_PROCESS = r"harness/properties/include/atrest/properties/process\.h"
# (what is included, the files that may, why)
LIBRARIES = [
    (r"botan/", r"reference/crypto/.*", "Botan stays in reference/crypto"),
    (r"openssl/",
     r"harness/stores/.*|harness/drivers/client/(certificate_files|nkey|transport(_test)?)\.cc"
     r"|reference/tls/.*",
     "OpenSSL serves the store readers, TLS and the client's logins, and no store that is judged"),
    (r"highwayhash/", r"harness/stores/jetstream/.*",
     "HighwayHash stays in harness/stores/jetstream"),
    (r"snappy", r"harness/tools/backup/archive_writer\.cc", "Snappy compresses backups"),
    (r"libdeflate", r"reference/base/crc32\.cc", "libdeflate is the checksum of the reference"),
    (r"isa-l", r"harness/stores/checksum\.cc", "ISA-L is the checksum of harness/stores"),
    (r"zlib", r"harness/conformance/oracles/disk/.*|harness/stores/inflater\.cc",
     "zlib stays in the disk oracle and the inflater of the store readers"),
    (r"zstd(_errors)?\.h", r"harness/stores/zstd_decoder\.cc", "libzstd serves the store readers"),
    (r"archive(_entry)?\.h", r"harness/stores/archive/tar\.cc", "libarchive reads tar headers"),
    (r"libpq|mysql\.h|errmsg\.h|dlfcn", r"reference/database/.*",
     "libpq and libmariadb stay in reference/database, which loads them on first use"),
    (r"boost/process", LAUNCHER, "Boost.Process stays in harness/drivers/process/launcher.cc"),
    (r"boost/asio|boost/beast", rf"reference/(broker|monitor|server)/.*|{LAUNCHER}|{SERVER_THREAD}",
     "Boost.Asio stays in the reference's broker, monitor and server, and in their launchers"),
    (r"nlohmann/", r"harness/(?!scenario/verdict/|conformance/oracles/model/).*"
                   rf"|reference/monitor/answers\.cc|{TEST}",
     "JSON stays in harness (not verdict, not model), in the answers of monitoring and in tests"),
    (r"CLI/", r"harness/(cli|base/options)/.*|harness/conformance/tasks/bench/load/load_main\.cc",
     "CLI11 stays in the command lines of programs"),
    (r"pugixml", r"harness/conformance/report/.*", "pugixml stays in harness/conformance/report"),
    (r"google/protobuf|(.*/)?\w+\.pb\.h", HELPED, "protobuf is the independent check in tests"),
    (r"(nats/)?nats\.h", rf"harness/(drivers/.*|embedded/{TEST})",
     "libnats stays in harness/drivers"),
    (r"rapidcheck", rf"{HELPED}|{PROPERTIES}", "RapidCheck stays in tests"),
    (r"gtest/|gmock/", rf"{TEST}|{PROPERTIES}", "GoogleTest stays in tests"),
]

OUTSIDE_WORLD = (r"reference/env/posix_.*|harness/(drivers|conformance/execute/targets)/.*"
                 rf"|harness/conformance/tasks/bench/load/event_loop.*|{PROPERTIES_PROCESS}")
# (regular expression, the files that may use it, what to use instead)
BANNED_IN_CODE = [
    (r"\b(system|steady|high_resolution|utc|file)_clock\b|\bclock_gettime\b|\bgettimeofday\b"
     r"|\bstd::time\(|[^\w.>]time\((nullptr|NULL|0|&)", OUTSIDE_WORLD, "the Env's clock"),
    (r"\brandom_device\b|\bgetrandom\b|\bgetentropy\b|/dev/u?random|\bAutoSeeded_RNG\b"
     r"|\bSystem_RNG\b", OUTSIDE_WORLD, "the Env's entropy"),
    (r"\bs?rand\(|\bstd::mt19937|\bstd::\w+_distribution\b|\bstd::shuffle\b", r"$^",
     "reference/base/random.h: the library's differ between compilers"),
    (r"\bstd::unordered_", r"$^", "std::map or a sorted vector: iteration order leaks"),
    (r"\bstd::(jthread|thread|async)\b|\bstd::this_thread\b",
     rf"reference/.*|harness/base/threads\.cc|{SERVER_THREAD}|{OUTSIDE_WORLD}|{TEST}",
     "events and ticks"),
    # The reference is single-threaded. Asio's asynchronous resolver starts a thread of its own.
    (r"\b(std|boost)::(j?thread|async|execution)\b|\b(pthread|thrd)_create\b|\basync_resolve\b"
     r"|\b(static_)?thread_(pool|group)\b|\bsystem_(executor|context)\b|\bgetaddrinfo_a\b",
     rf"harness/.*|{TEST}", "the one thread of the reference"),
    (r"\bgetenv\b", r"reference/server/.*|harness/.*", "an option that the program passes in"),
    (r"\b(vfork|f?exec[lv]p?e?|posix_spawnp?|popen)\(|::system\(", rf"{TEST}|{PROPERTIES_PROCESS}",
     "ChildProcess, which starts programs with Boost.Process"),
    (r"(\.|->)(known|accepted_by|is_outvoted) = |(\.|->)findings\.(clear|erase|pop_back|resize)\b"
     r"|erase(_if)?\(\S*(\.|->)findings\b", layers.MAY_DECIDE,
     "a rule of conformance/decide/policy/decision.cc: no other code may accept or drop a finding"),
    (r"\bHasOwnFormat\b", r"(?!harness/conformance/(oracles|execute)/).*",
     "the target's observables: an oracle asks for what it relies on"),
    (r"\busing namespace std\b", r"$^", "qualified names"),
]

# What a header must include, itself or by one of ours, when it uses the name: which standard header
# brings in which other differs between compilers.
OWN_INCLUDES = [
    (r"\bu?int(8|16|32|64)_t\b", "cstdint"),
    (r"\bstd::array\b", "array"),
    (r"\bstd::function\b", "functional"),
    (r"\bstd::map\b", "map"),
    (r"\bstd::(unique_ptr|shared_ptr)\b", "memory"),
    (r"\bstd::optional\b", "optional"),
    (r"\bstd::set\b", "set"),
    (r"\bstd::span\b", "span"),
    (r"\bstd::string\b", "string"),
    (r"\bstd::string_view\b", "string_view"),
    (r"\bstd::variant\b", "variant"),
    (r"\bstd::vector\b", "vector"),
]

CODE_SUFFIXES = (".h", ".cc")
TEXT_SUFFIXES = CODE_SUFFIXES + (".py", ".cmake", ".sh", "CMakeLists.txt", "ci/demo", "ci/test")
UNFINISHED = re.compile(r"\b(FIX" r"ME|TO" r"DO)\b")
MACHINE_PATH = re.compile(r"/(?<![\w.]/)(work|root|farm)/")


def folder_of(name):
    return name.rpartition("/")[0]


def is_ours(name):
    return name.startswith(("reference/", "harness/"))


def is_test(name):
    """Folders named testing hold what only tests and fuzz targets use."""
    return re.search(r"_test\.(cc|py)$|/testing/", name) is not None


def library_of(name, tree):
    """The nearest folder above a file that has a CMakeLists.txt; its own folder if none has."""
    folder = folder_of(name)
    while "/" in folder:
        if f"{folder}/CMakeLists.txt" in tree:
            return folder
        folder = folder_of(folder)
    return folder_of(name)


def code_lines(tree):
    """(file, line number, line) of every line of C++ in reference/ and harness/."""
    for name, text in tree.items():
        if is_ours(name) and name.endswith(CODE_SUFFIXES):
            for number, line in enumerate(text.splitlines(), 1):
                yield name, number, line


def includes(tree):
    """(file, line number, quote, included) of every #include in reference/ and harness/."""
    for name, number, line in code_lines(tree):
        match = "include" in line and re.match(r'\s*#\s*include\s*(["<])([^">]+)[">]', line)
        if match:
            yield name, number, match[1], match[2]


def without_comments(line):
    """The line without its // comment; a // inside a string is taken for one too."""
    return line.partition("//")[0]


def check_layers(tree):
    for name, number, quote, included in includes(tree):
        library, target = library_of(name, tree), library_of(included, tree)
        if layers.layer_of(name) is None:
            yield name, number, f"{library} is in no layer of ci/lint/layers.py"
        elif not is_ours(included):
            if quote == '"' and not included.endswith(".pb.h"):
                yield name, number, f'"{included}" must be written from the root of the checkout'
        elif not layers.may_use(name, target):
            yield name, number, f"{library} must not include {target}"
        elif is_test(name):
            continue
        elif "/testing/" in included and not name.endswith("_fuzz.cc"):
            yield name, number, f"{included} is for tests only"
        elif layers.INTERFACES.get((library, target), included) != included:
            yield (name, number,
                   f"{library} may include only {layers.INTERFACES[library, target]} of {target}")


def check_cycles(tree):
    """No library includes one that includes it in turn. Tests do not count."""
    edges = [(name, number, library_of(name, tree), library_of(included, tree))
             for name, number, _, included in includes(tree)
             if is_ours(included) and not is_test(name)]
    direct = {}
    for _, _, library, target in edges:
        direct.setdefault(library, set()).add(target)
    for name, number, library, target in edges:
        if target != library and library in reached(target, direct):
            yield name, number, f"{library} and {target} include each other"


def check_links(tree):
    """A library may link only the libraries that some file of it may include."""
    lists = [name for name in tree if is_ours(name) and name.endswith("/CMakeLists.txt")]
    folders = {folder.replace("/", "_"): folder
               for folder in [*layers.REFERENCE, *map(folder_of, lists)]}
    for name in lists:
        folder = folder_of(name)
        if layers.layer_of(folder) is None:
            continue
        files = [other for other in tree if other.startswith(f"{folder}/")]
        for number, line in enumerate(tree[name].splitlines(), 1):
            for target in filter(None, map(folders.get, cmake_words(line))):
                if not any(layers.may_use(file, target) for file in files):
                    yield name, number, f"{folder} must not link {target}"


def check_libraries(tree):
    for name, number, _, included in includes(tree):
        for what, where, why in LIBRARIES:
            if re.match(what, included) and not re.fullmatch(where, name):
                yield name, number, f"<{included}>: {why}"


def check_own_includes(tree):
    direct = {}
    for name, _, _, included in includes(tree):
        direct.setdefault(name, set()).add(included)
    available = {name: reached(name, direct) for name in tree if name.endswith(".h")}
    for word, header in OWN_INCLUDES:
        suspects = {name: tree[name] for name in available if header not in available[name]
                    and re.search(word.removeprefix(r"\b"), tree[name])}
        for name, number, line in code_lines(suspects):
            if re.search(word, without_comments(line)) and header not in reached(name, direct):
                direct.setdefault(name, set()).add(header)  # said once a file
                yield name, number, f"uses what <{header}> declares and does not include it"


def reached(name, direct):
    """All that a file includes, itself or by files of ours."""
    found, pending = set(), [name]
    while pending:
        new = direct.get(pending.pop(), set()) - found
        found |= new
        pending += new
    return found


def check_banned(tree):
    for word, where, instead in BANNED_IN_CODE:
        # Word boundaries make a search slow, so a pattern without them chooses the files.
        exact, loose = re.compile(word), re.compile(word.replace(r"\b", ""))
        suspects = {name: text for name, text in tree.items() if name.endswith(CODE_SUFFIXES)
                    and not re.fullmatch(where, name) and loose.search(text)}
        for name, number, line in code_lines(suspects):
            match = exact.search(without_comments(line))
            if match:
                yield name, number, f"{match[0].strip()} is banned here, use {instead}"


def check_skipped_tests(tree):
    previous = ""
    for name, number, line in code_lines(tree):
        if re.search(r"\bGTEST_SKIP\b|\bDISABLED_", line) and "//" not in line + previous:
            yield name, number, "a skipped test needs a comment, here or just above, that says why"
        previous = line


def check_sizes(tree):
    for name, text in tree.items():
        if not name.endswith(TEXT_SUFFIXES):
            continue
        limit = TEST_LINES_MAX if is_test(name) else FILE_LINES_MAX
        if name == "CMakeLists.txt":
            limit = ROOT_CMAKE_LINES_MAX
        lines = text.splitlines()
        if len(lines) > limit:
            yield name, limit + 1, f"file exceeds {limit} lines"
        for number, line in enumerate(lines, 1):
            if len(line) > LINE_MAX:
                yield name, number, f"line exceeds {LINE_MAX} columns"


def check_headers(tree):
    for name, text in tree.items():
        if is_ours(name) and name.endswith(".h"):
            if not text.startswith("// "):
                yield name, 1, "header must open with a comment that says what it is"
            if "#pragma once" not in text.splitlines():
                yield name, 1, "header has no #pragma once"


def cmake_words(text):
    code = "\n".join(line.partition("#")[0] for line in text.splitlines())
    return re.split(r"[\s()]+", code)


def check_unbuilt(tree):
    listed = {}
    for name, text in tree.items():
        if name.rpartition("/")[2] == "CMakeLists.txt":
            listed[folder_of(name)] = cmake_words(text)
    scripts = listed.get("", []) + cmake_words(tree.get(SCRIPT_TESTS, ""))
    for name in tree:
        folder = library_of(name, tree)
        base = name.removeprefix(f"{folder}/")
        if is_ours(name) and name.endswith(".cc") and base not in listed.get(folder, []):
            yield name, 1, f"is not built: {folder}/CMakeLists.txt does not name it"
        if name.endswith("_test.py") and name not in scripts:
            yield name, 1, f"is not run: {SCRIPT_TESTS} does not name it"


def check_format_prefixes(tree):
    for name in tree:
        match = re.fullmatch(r"harness/.*/(jetstream|stan|raft_?log|sql)_\w+\.(h|cc)", name)
        if match:
            yield name, 1, f"code for one format belongs in a folder, not behind {match[1]}_"


def check_unfinished(tree):
    for name, text in tree.items():
        if name.endswith(TEXT_SUFFIXES):
            for number, line in enumerate(text.splitlines(), 1):
                match = UNFINISHED.search(line)
                if match:
                    yield name, number, f"{match[0]}: finish it, or open an issue"


def check_machine_paths(tree):
    for name, text in tree.items():
        for number, line in enumerate(text.splitlines() if MACHINE_PATH.search(text) else (), 1):
            match = MACHINE_PATH.search(line)
            if match:
                yield name, number, f"{match[0]} is a path of one machine"


CHECKS = [
    check_layers, check_cycles, check_links, check_libraries, check_own_includes, check_banned,
    check_skipped_tests, check_sizes, check_headers, check_unbuilt,
    check_format_prefixes, check_unfinished, check_machine_paths,
]


def errors_in(tree):
    """Sorted (file, line number, why) of everything that some check objects to."""
    return sorted(error for check in CHECKS for error in check(tree))


def file_names(root):
    """Names of the project's files: as git sees them, tracked or new; without git, all of them."""
    # A source archive may be unpacked inside another repository, which knows nothing of its files.
    if os.path.exists(os.path.join(root, ".git")) and shutil.which("git"):
        listed = subprocess.run(
            ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"],
            cwd=root, check=False, capture_output=True, text=True)
        if listed.returncode == 0:
            return sorted(set(filter(None, listed.stdout.split("\0"))))
    names = []
    for folder, folders, files in os.walk(root):
        folders[:] = [name for name in folders if name not in ("build", ".git", "__pycache__")]
        names += [os.path.relpath(os.path.join(folder, name), root) for name in files]
    return sorted(names)


def read_tree(root):
    tree = {}
    for name in file_names(root):
        path = root / name
        if path.is_file() and b"\0" not in (data := path.read_bytes()):
            tree[name] = data.decode("utf-8", errors="replace")
    return tree


def main():
    errors = errors_in(read_tree(pathlib.Path(__file__).resolve().parents[2]))
    for name, number, why in errors:
        print(f"{name}:{number}: error: {why}")
    return 1 if errors else 0


if __name__ == "__main__":
    sys.exit(main())
