#!/usr/bin/env python3
"""Cross-builds the programs for arm64 and runs them under QEMU: ci/platforms/arm64.py ATREST,
where ATREST is this machine's own build.

The packages for arm64 are unpacked into build/roots/arm64, since development packages of two
architectures cannot be installed beside each other. Run are the scenarios on the reference's store,
the simulator, whose hashes are the same everywhere, and `inspect`, which has to print what the
other build prints. A server with clients needs more of a kernel than QEMU's user
mode has.
"""
import os
import pathlib
import platform
import shlex
import shutil
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
BUILD = ROOT / "build" / "arm64"
SYSROOT = ROOT / "build" / "roots" / "arm64"
STORES = ROOT / "fixtures" / "stores"


def execute(*command: object) -> None:
    words = [str(word) for word in command]
    print("\n$ " + " ".join(map(shlex.quote, words)), flush=True)
    subprocess.run(words, cwd=ROOT, check=True)


def printed(*command: object, codes: tuple[int, ...] = (0,)) -> str:
    done = subprocess.run([str(word) for word in command], cwd=ROOT, check=False,
                          stdout=subprocess.PIPE, text=True, timeout=600)
    if done.returncode not in codes:
        done.check_returncode()
    return done.stdout


def make_sysroot() -> None:
    packages = [name for name in printed("ci/install.sh", "--list", "programs").split()
                if name.endswith("-dev")]
    # The list is written last, so an unfinished or outdated root is made again.
    listed = SYSROOT / "packages.txt"
    if listed.exists() and listed.read_text().split() == packages:
        return
    shutil.rmtree(SYSROOT, ignore_errors=True)
    SYSROOT.parent.mkdir(parents=True, exist_ok=True)
    suite = platform.freedesktop_os_release()["VERSION_CODENAME"]
    execute("mmdebstrap", "--variant=extract", "--architectures=arm64",
            f"--include={','.join(['g++', *packages])}", suite, SYSROOT)
    listed.write_text(" ".join(packages))


def make_runner() -> pathlib.Path:
    """A script that is started like the program itself."""
    runner = BUILD / "atrest"
    runner.write_text("#!/bin/sh\n"
                      f'exec qemu-aarch64-static -L {SYSROOT} {BUILD}/bin/atrest "$@"\n')
    runner.chmod(0o755)
    return runner


def main(native: str) -> None:
    make_sysroot()
    execute("cmake", "--preset", "package", "-B", BUILD, f"-DATREST_SYSROOT={SYSROOT}",
            f"-DCMAKE_TOOLCHAIN_FILE={ROOT}/cmake/arm64.cmake")
    execute("cmake", "--build", BUILD, "-j", len(os.sched_getaffinity(0)))
    atrest = make_runner()
    execute(atrest, "run", "--target", "inproc", "--quiet")
    execute(sys.executable, "harness/tests/conformance/simulated_hashes.py", atrest)
    stores = sorted(path for path in STORES.iterdir() if path.is_dir())
    for store in stores:
        inspect = ["inspect", store.relative_to(ROOT) / "store", "--json"]
        if printed(atrest, *inspect, codes=(0, 1, 2)) != printed(native, *inspect, codes=(0, 1, 2)):
            sys.exit(f"arm64.py: `atrest {shlex.join(map(str, inspect))}` differs on arm64")
    print(f"\ninspect prints the same of {len(stores)} stores")


if __name__ == "__main__":
    try:
        main(sys.argv[1])
    except subprocess.CalledProcessError as failed:
        sys.exit(f"arm64.py: a command ended with {failed.returncode}, see above")
