#!/usr/bin/env python3
"""Packs a finished build into OUT/atrest-VERSION-ARCH.tar.gz, which runs on any Linux.

The archive has one folder, laid out like an installation. Its `bin` holds copies of the static
launcher (launcher.cc). `lib` holds the real programs, the dynamic loader and every shared library
that they use, and `share/doc/atrest/libraries` the versions and licences of those libraries.
"""
import argparse
import pathlib
import platform
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile

PROGRAMS = ("atrest", "atrest-server", "atrest-load")
# The programs load these with dlopen, so ldd does not list them.
LOADED_ON_DEMAND = ("libpq.so.5", "libmariadb.so.3")
# These come with the compiler, which is newer than Debian's.
GCC_RUNTIME = ("libstdc++.so.6", "libgcc_s.so.1")
ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}
TIMEOUT_S = 600


def output_of(*command: object) -> str:
    return subprocess.run([str(word) for word in command], check=True, text=True,
                          stdout=subprocess.PIPE, timeout=TIMEOUT_S).stdout


def needed_libraries(files: list[pathlib.Path]) -> set[pathlib.Path]:
    """The shared libraries that these files load, directly or not, and the dynamic loader."""
    listing = output_of("ldd", *files)
    if missing := re.findall(r"(\S+) => not found", listing):
        sys.exit(f"make_archive.py: {', '.join(sorted(set(missing)))} not found")
    return {pathlib.Path(path) for path in re.findall(r"(/\S+) \(0x", listing)}


def libraries_for(programs: list[pathlib.Path]) -> tuple[set[pathlib.Path], list[pathlib.Path]]:
    """All libraries to bundle, and MariaDB's authentication plugins."""
    libc, = (path for path in needed_libraries(programs) if path.name == "libc.so.6")
    on_demand = [libc.parent / name for name in LOADED_ON_DEMAND]
    for path in on_demand:
        if not path.exists():
            sys.exit(f"make_archive.py: {path} is missing; run ci/install.sh")
    plugins = sorted(libc.parent.glob("libmariadb3/plugin/*.so"))
    return needed_libraries(programs + on_demand + plugins) | set(on_demand), plugins


def copy_licences(libraries: set[pathlib.Path], folder: pathlib.Path) -> None:
    """Writes the copyright file and the source version of each library's Debian package."""
    runtime = {path for path in libraries if path.name in GCC_RUNTIME}
    patterns = sorted(f"*/{path.resolve().parent.name}/{path.resolve().name}"
                      for path in libraries - runtime)
    packages = sorted({line.partition(": ")[0] for line in
                       output_of("dpkg-query", "--search", *patterns).splitlines()
                       if not line.startswith("diversion ")})
    folder.mkdir(parents=True)
    for package in packages:
        name = package.partition(":")[0]
        shutil.copy(f"/usr/share/doc/{name}/copyright", folder / f"{name}.copyright")
    shutil.copy("/usr/share/doc/libstdc++6/copyright", folder / "gcc.copyright")
    shutil.copytree("/usr/share/common-licenses", folder / "common-licenses")
    versions = output_of("dpkg-query", "--show", "--showformat",
                         "${Package}: ${source:Package} ${source:Version}\\n", *packages)
    (folder / "SOURCES.txt").write_text(
        f"{' and '.join(GCC_RUNTIME)} are the runtime of the compiler,\n"
        f"{output_of('g++', '--version').splitlines()[0]}.\n\n"
        "The other libraries in lib/ are unmodified builds of these Debian source packages.\n\n"
        + versions)


def assemble(cmake: str, build: pathlib.Path, top: pathlib.Path) -> None:
    """Installs the build in TOP and makes it independent of the system's libraries."""
    # This leaves out the component "embedded", because a library cannot bring its own C library.
    output_of(cmake, "--install", build, "--prefix", top, "--strip", "--component", "Unspecified")
    libraries, plugins = libraries_for([top / "bin" / name for name in PROGRAMS])
    loader, = (path.name for path in libraries if path.name.startswith("ld-linux"))
    lib = top / "lib"
    for folder in ("programs", "loader", "mariadb"):
        (lib / folder).mkdir(parents=True)
    for library in libraries:
        shutil.copy(library, lib)
    for plugin in plugins:
        shutil.copy(plugin, lib / "mariadb")
    for name in PROGRAMS:
        (top / "bin" / name).rename(lib / "programs" / name)
        shutil.copy(build / "packaging" / "portable_launcher", top / "bin" / name)
        (lib / "loader" / name).symlink_to(f"../{loader}")
    copy_licences(libraries, top / "share/doc/atrest/libraries")


def for_any_user(entry: tarfile.TarInfo) -> tarfile.TarInfo:
    """Makes an entry belong to root and readable by all, whatever the builder's umask is."""
    entry.uid = entry.gid = 0
    entry.uname = entry.gname = "root"
    entry.mode = 0o755 if entry.mode & 0o100 else 0o644
    return entry


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=pathlib.Path, help="the build directory")
    parser.add_argument("out", type=pathlib.Path, help="the folder for the archive")
    parser.add_argument("--cmake", default="cmake", help="the CMake program")
    parser.add_argument("--level", type=int, default=9, help="the compression level")
    options = parser.parse_args()
    version = output_of(options.build / "bin" / "atrest", "--version").split()[-1]
    name = f"atrest-{version}-{ARCHITECTURES.get(platform.machine(), platform.machine())}"
    options.out.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=options.out) as folder:
        work = pathlib.Path(folder).resolve()
        assemble(options.cmake, options.build, work / name)
        with tarfile.open(work / "archive", "w:gz", compresslevel=options.level) as archive:
            archive.add(work / name, name, filter=for_any_user)
        for older in options.out.glob("atrest-*.tar.gz"):
            older.unlink()
        print((work / "archive").rename(options.out / f"{name}.tar.gz"))


if __name__ == "__main__":
    main()
