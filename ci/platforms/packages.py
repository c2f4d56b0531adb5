#!/usr/bin/env python3
"""Does what users of a fresh Debian do with a package, as root: packages.py [SUITE...].

For each suite (bookworm, trixie) there are two root filesystems. In one the .deb is built; then
a project of ten lines gets this repository by git URL and runs the conformance test of its server,
including cluster scenarios. The other is new and gets the .deb and nothing else: programs run, a
store is looked into and exported, and after the removal nothing is left. HEAD is tested, not the
work tree.

They stay in build/roots/SUITE: the next run builds with the packages and the compiler's cache of
this one. Delete the folder to begin anew.
"""
import argparse
import pathlib
import platform
import shlex
import shutil
import subprocess
import sys
from xml.etree import ElementTree

import toolchain

ROOT = pathlib.Path(__file__).resolve().parents[2]
ROOTS = ROOT / "build" / "roots"
PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

# Where the project's build has our source and programs. The package is built in the same place, so
# that the compiler's cache knows the files.
SOURCE = "/project/build/_deps/atrest-src"
PROGRAMS = "/project/build/_deps/atrest-build/programs"

# The server under test is a copy of the packaged atrest-server. Under this name and in this place
# it is a third-party program, both to the CMake function and to atrest.
SERVER = "/opt/vendor/streaming-server"
REPORT = "/project/build/conformance/conformance.xml"

PROJECT = f"""\
cmake_minimum_required(VERSION 4.4)
project(mine LANGUAGES NONE)
enable_testing()
include(FetchContent)
FetchContent_Declare(atrest GIT_REPOSITORY file:///atrest.git GIT_TAG main)
FetchContent_MakeAvailable(atrest)
add_test(NAME own COMMAND ${{CMAKE_COMMAND}} -E true)
atrest_add_conformance_test(NAME conformance SERVER {SERVER} SUITES conformance QUICK JOBS 2)
"""

STORE = "/usr/share/atrest/fixtures/stores/aes/store"
# What a user of the package does, line by line.
USE = f"""\
cd /home
printf "correct horse battery staple" > key
atrest run --target reference --jobs 2 --quiet
atrest inspect {STORE} --key-file key -- --encrypt
atrest export {STORE} --key-file key > messages.jsonl
wc -l messages.jsonl
test -s messages.jsonl
test -s /usr/share/man/man1/atrest.1.gz
"""


def execute(command: list[str]) -> None:
    print("\n$ " + " ".join(map(shlex.quote, command)), flush=True)
    subprocess.run(command, cwd=ROOT, check=True)


def in_root(root: pathlib.Path, script: str) -> None:
    """Runs a shell script as in a fresh login of the root; its mounts end with it."""
    print(f"\nin {root}:\n{script}", flush=True)
    mounts = f"mount -t proc proc {root}/proc && mount --rbind /dev {root}/dev"
    enter = f"exec chroot {root} env -i HOME=/root TERM=dumb PATH={PATH} sh -exc"
    script = f"{mounts} && {enter} {shlex.quote(script)}"
    subprocess.run(["unshare", "--mount", "sh", "-ec", script], check=True)


def fresh_root(root: pathlib.Path, suite: str) -> None:
    """A Debian with apt and nothing else, that reaches the archive as this machine does."""
    unfinished = root.with_suffix(".unfinished")
    shutil.rmtree(unfinished, ignore_errors=True)
    root.parent.mkdir(parents=True, exist_ok=True)
    execute(["mmdebstrap", "--variant=apt", suite, str(unfinished)])
    settings = subprocess.run(["apt-config", "dump", "Acquire::http::Proxy"], check=True,
                              capture_output=True, text=True).stdout
    (unfinished / "etc/apt/apt.conf.d/99proxy").write_text(settings)
    unfinished.rename(root)


def build_package(root: pathlib.Path, flags: str) -> pathlib.Path:
    """The .deb of HEAD, built in the root. /atrest.git there is a repository with HEAD as main."""
    for folder in ("atrest.git", "project"):
        shutil.rmtree(root / folder, ignore_errors=True)
    repository = str(root / "atrest.git")
    execute(["git", "clone", "--quiet", "--bare", "--no-local", str(ROOT), repository])
    head = subprocess.run(["git", "rev-parse", "HEAD"], cwd=ROOT, check=True, capture_output=True,
                          text=True).stdout.strip()
    execute(["git", "-C", repository, "update-ref", "refs/heads/main", head])
    in_root(root, f"""\
apt-get -q update
apt-get -q install -y --no-install-recommends git ca-certificates dpkg-dev file
git config --global --add safe.directory '*'
git clone --quiet --branch main /atrest.git {SOURCE}
{SOURCE}/ci/install.sh programs
cmake -S {SOURCE} -B {PROGRAMS} --preset package '{flags}'
cmake --build {PROGRAMS}
cd {PROGRAMS}
cpack
""")
    package, = (root / PROGRAMS[1:]).glob("*.deb")
    return package


def copy_of_fresh_root(suite: str, name: str) -> pathlib.Path:
    """Replaces the root of this name with a fresh Debian."""
    fresh, root = ROOTS / suite / "fresh", ROOTS / suite / name
    if not fresh.exists():
        fresh_root(fresh, suite)
    shutil.rmtree(root, ignore_errors=True)
    execute(["cp", "-a", str(fresh), str(root)])
    return root


def use_package(suite: str, package: pathlib.Path) -> None:
    root = copy_of_fresh_root(suite, "user")
    shutil.copy(package, root / "atrest.deb")
    in_root(root, """\
apt-get -q update
apt-get -q install -y --no-install-recommends /atrest.deb
""")
    in_root(root, USE)
    in_root(root, """\
apt-get -q purge -y atrest
! find /usr /etc /var/lib -name '*atrest*' | grep .
""")
    print(f"\n{suite}: {package.name} installs, works and can be removed", flush=True)


def check_cluster_scenarios(report: pathlib.Path) -> None:
    """Exits unless the JUnit report has a passed scenario that started several server processes."""
    passed = [case for case in ElementTree.parse(report).iter("testcase")
              if all(case.find(tag) is None for tag in ("skipped", "failure", "error"))]
    if not any(case.attrib["classname"].startswith("cluster/nodes/") for case in passed):
        sys.exit(f"packages.py: no scenario of cluster/nodes has passed in {report}")


def use_repository(root: pathlib.Path, flags: str) -> None:
    in_root(root, f"install -D {PROGRAMS}/bin/atrest-server {SERVER}")
    shutil.rmtree(root / "project")
    (root / "project").mkdir()
    (root / "project" / "CMakeLists.txt").write_text(PROJECT)
    in_root(root, f"""\
cd /project
cmake -S . -B build '-DATREST_CMAKE_ARGS={flags}'
cmake --build build
ctest --test-dir build -N
ctest --test-dir build --output-on-failure --no-tests=error
test "$(ctest --test-dir build -N | grep -c 'Test  *#')" = 2
""")
    check_cluster_scenarios(root / REPORT[1:])


def use_library(root: pathlib.Path, flags: str) -> None:
    """Builds and runs the example of atrest::embedded, which gets the repository by git URL."""
    in_root(root, f"""\
apt-get -q install -y --no-install-recommends libgtest-dev
cp -r {SOURCE}/harness/embedded/example /project/example
cd /project/example
cmake -S . -B build -DATREST_URL=file:///atrest.git '-DATREST_CMAKE_ARGS={flags}'
cmake --build build
ctest --test-dir build --output-on-failure --no-tests=error
""")


def main() -> None:
    parser = argparse.ArgumentParser(description=(__doc__ or "").split("\n", maxsplit=1)[0])
    parser.add_argument("suites", nargs="*", metavar="SUITE", default=["bookworm", "trixie"])
    parser.add_argument("--flags", default="-O2", help="of the compiler; -O0 is built quicker")
    parser.add_argument("--deb", type=pathlib.Path, metavar="FILE",
                        help="build nothing, and only try this package on this machine's Debian")
    options = parser.parse_args()
    if options.deb:
        use_package(platform.freedesktop_os_release()["VERSION_CODENAME"], options.deb)
        return
    flags = f"-DCMAKE_CXX_FLAGS_RELEASE={options.flags}"
    for suite in options.suites:
        builder = ROOTS / suite / "builder"
        if not builder.exists():
            toolchain.install_in(copy_of_fresh_root(suite, "builder"))
        use_package(suite, build_package(builder, flags))
        use_repository(builder, flags)
        print(f"\n{suite}: a project runs the conformance test of its server", flush=True)
        use_library(builder, flags)
        print(f"\n{suite}: a project embeds the reference server in its test", flush=True)


if __name__ == "__main__":
    try:
        main()
    except subprocess.CalledProcessError as failed:
        sys.exit(f"packages.py: a command ended with {failed.returncode}, see above")
