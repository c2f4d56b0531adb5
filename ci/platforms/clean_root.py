#!/usr/bin/env python3
"""Installs a minimal Debian in a new folder, and runs ./ci/demo and ./ci/test of HEAD in it.

The source is unpacked from an archive, and the new system has neither git nor Python at first.
It gets only this machine's GCC and CMake.
"""
import argparse
import pathlib
import subprocess
import sys

import toolchain
from packages import execute, in_root


def enabled_services(root: pathlib.Path) -> set[str]:
    links = [*root.glob("etc/systemd/system/*.wants/*"), *root.glob("etc/rc?.d/S*")]
    return {link.name for link in links}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("suite", help="the Debian release")
    parser.add_argument("root", type=pathlib.Path, help="a folder that is empty or does not exist")
    options = parser.parse_args()
    root = options.root.resolve()
    if root.exists() and any(root.iterdir()):
        sys.exit(f"{root} is not empty")
    execute(["debootstrap", "--variant=minbase", options.suite, str(root)])
    proxy = subprocess.run(["apt-config", "dump", "Acquire::http::Proxy"], check=True,
                           capture_output=True, text=True).stdout
    (root / "etc/apt/apt.conf.d/99proxy").write_text(proxy)
    execute(["git", "archive", "--prefix=atrest/", "--output", str(root / "atrest.tar"), "HEAD"])
    toolchain.install_in(root)
    before = enabled_services(root)
    # `times` prints the CPU time that the commands have used so far, in its second line.
    in_root(root, """\
rm -rf /var/lib/apt/lists/*
tar -xf /atrest.tar
/atrest/ci/demo
times
/atrest/ci/test
times
""")
    print(f"The root is left in {root}.")
    if added := enabled_services(root) - before:
        sys.exit(f"The commands have enabled {', '.join(sorted(added))}.")


if __name__ == "__main__":
    try:
        main()
    except subprocess.CalledProcessError as failed:
        sys.exit(failed.returncode)
