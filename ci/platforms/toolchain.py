"""Gives a fresh Debian the GCC and the CMake of this machine, because its own are too old."""
import pathlib
import shutil
import subprocess
import sys

PROGRAMS = ("g++", "c++", "cmake", "ctest", "cpack")


def found(name: str) -> pathlib.Path:
    return pathlib.Path(shutil.which(name) or sys.exit(f"{name} is not in PATH")).resolve()


def gcc_file(name: str) -> pathlib.Path:
    return pathlib.Path(subprocess.run(["g++", f"-print-file-name={name}"], check=True, text=True,
                                       stdout=subprocess.PIPE).stdout.strip()).resolve()


def install_in(root: pathlib.Path) -> None:
    """Both keep their paths, and are called through /usr/local/bin."""
    # These are PREFIX/lib/gcc/TARGET/VERSION/libgcc.a and PREFIX/bin/cmake.
    prefixes = {gcc_file("libgcc.a").parents[4], found("cmake").parents[1]}
    if pathlib.Path("/usr") in prefixes:
        sys.exit("GCC and CMake can be copied to another system only from outside /usr.")
    subprocess.run(["cp", "-a", "--parents", *prefixes, *map(found, PROGRAMS), root], check=True)
    for name in PROGRAMS:
        link = root / "usr/local/bin" / name
        if not link.is_symlink() and not link.exists():
            link.symlink_to(found(name))
    (root / "etc/ld.so.conf.d/00-gcc.conf").write_text(f"{gcc_file('libstdc++.so').parent}\n")
    subprocess.run(["ldconfig", "-r", root], check=True)
