#!/usr/bin/env python3
"""Installs a minimal Debian in a new folder, and runs ./ci/demo and ./ci/test of HEAD in it."""
import argparse
import pathlib
import subprocess
import sys

from packages import ROOT, execute, in_root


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
    in_root(root, """\
apt-get -q update
apt-get -q install -y --no-install-recommends git
apt-get clean
rm -rf /var/lib/apt/lists/*
""")
    execute(["git", "clone", "--no-local", "--quiet", str(ROOT), str(root / "atrest")])
    in_root(root, "/atrest/ci/demo\n/atrest/ci/test")
    print(f"The root is left in {root}.")


if __name__ == "__main__":
    try:
        main()
    except subprocess.CalledProcessError as failed:
        sys.exit(failed.returncode)
