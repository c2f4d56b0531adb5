#!/usr/bin/env python3
"""The GitHub action: downloads atrest, runs it, and collects the files to upload.

action.yml passes the inputs as environment variables. The exit code is that of atrest. If atrest
does not run, it is 64 for a wrong input or checksum, and 2 for a failure such as that of the
download. This script runs on the user's runner, so it needs only Python 3.8, curl, tar and gzip.
"""
from __future__ import annotations

import hashlib
import json
import os
import pathlib
import re
import shlex
import shutil
import signal
import subprocess
import sys
import tarfile
import tempfile

UNDECIDED = 2
USAGE = 64
ARCHIVE_BYTES_MAX = 1 << 30
UNPACK_S = 300
# After SIGTERM, atrest has this long to stop its servers and to write its reports.
GRACE_S = 60
UNANSWERED = ("timeout", "undecided", "harness-error")


class Failed(Exception):
    def __init__(self, message: str, code: int = USAGE) -> None:
        super().__init__(message)
        self.code = code


def annotate(level: str, message: str) -> None:
    escaped = message.replace("%", "%25").replace("\r", "%0D").replace("\n", "%0A")
    print(f"::{level} title=atrest::{escaped}", flush=True)


def tell_runner(variable: str, line: str) -> None:
    with open(os.environ[variable], "a", encoding="utf-8") as file:
        print(line, file=file)


def read_input(name: str) -> str:
    return os.environ.get("INPUT_" + name.upper().replace("-", "_"), "").strip()


def checked_input(name: str, pattern: str, expected: str) -> str:
    value = read_input(name)
    if not re.fullmatch(pattern, value):
        raise Failed(f"The input {name} must be {expected}, but it is {value!r}.")
    return value


def seconds_input(name: str) -> int:
    return int(checked_input(name, r"[1-9][0-9]{0,6}", "a positive number of seconds"))


def run_arguments(mode: str) -> list[str]:
    """The arguments of `atrest run` that the inputs choose."""
    arguments = [f"--{mode}", "--server", checked_input("server", r".+", "the program to test")]
    if read_input("baseline"):
        arguments += ["--baseline", read_input("baseline")]
        lines = re.findall(r"(?im)^accept-regression:(.*)", read_input("description"))
        arguments += [f"--accept-regression={line.strip()}" for line in lines]
    try:
        return arguments + shlex.split(read_input("arguments"))
    except ValueError as error:
        raise Failed(f"The input arguments cannot be split into words: {error}.") from error


def download(url: str, checksum: str, limit_s: int, archive: pathlib.Path) -> None:
    command = ["curl", "--fail", "--silent", "--show-error", "--location", "--globoff",
               "--proto", "=http,https", "--connect-timeout", "30", "--retry", "3",
               "--max-filesize", str(ARCHIVE_BYTES_MAX), "--output", str(archive), "--url", url]
    try:
        subprocess.run(command, check=True, timeout=limit_s)
    except subprocess.TimeoutExpired as error:
        raise Failed(f"The download of {url} did not end within {limit_s} s.", UNDECIDED) from error
    except subprocess.CalledProcessError as error:
        raise Failed(f"The download of {url} failed.", UNDECIDED) from error
    found = hashlib.sha256(archive.read_bytes()).hexdigest()
    if found != checksum.lower():
        raise Failed(f"The checksum of {url} is {found}, but the input sha256 is {checksum}. "
                     "Nothing was unpacked or run.")


def unpack(archive: pathlib.Path, folder: pathlib.Path) -> pathlib.Path:
    """Returns the program."""
    folder.mkdir()
    done = subprocess.run(["tar", "-xzf", str(archive), "-C", str(folder), "--strip-components=1"],
                          check=False, timeout=UNPACK_S)
    program = folder / "bin/atrest"
    if done.returncode != 0 or not program.is_file():
        raise Failed("The download could not be unpacked as a portable archive of atrest.")
    return program


def run(command: list[str], limit_s: int) -> int:
    """Returns the exit code as a shell reports it."""
    print(shlex.join(command), flush=True)
    with subprocess.Popen(command, stdin=subprocess.DEVNULL) as process:
        # The runner cancels a step by signals to its first process.
        for number in (signal.SIGINT, signal.SIGTERM):
            signal.signal(number, lambda received, _: process.send_signal(received))
        try:
            process.wait(limit_s)
        except subprocess.TimeoutExpired:
            annotate("error", f"The run did not end within {limit_s} s, and is stopped.")
            process.terminate()
            try:
                process.wait(GRACE_S)
            except subprocess.TimeoutExpired:
                process.kill()
    return process.returncode if process.returncode >= 0 else 128 - process.returncode


def failure_folders(saved: pathlib.Path, json_report: pathlib.Path) -> list[pathlib.Path]:
    """The folders of what has failed the run. The whole saved run takes hundreds of megabytes."""
    report = json.loads(json_report.read_bytes())
    names = {name for failure in report["scorecard"]["failures"] if failure["fails_run"]
             for name in failure["scenarios"]}
    names |= {one["id"] for one in report["scenarios"]
              if not one["known"] and one["verdict"] in UNANSWERED}
    # A failure that shows only on a cluster of several scenarios is saved with that cluster.
    folders = [*(saved / name for name in names), *saved.glob("shared-*")]
    return sorted(folder for folder in folders if folder.is_dir())


def collect(saved: pathlib.Path, reports: pathlib.Path, code: int) -> None:
    if (saved / "results.json").exists():
        shutil.copy(saved / "results.json", reports)
    if code == 0 or not (reports / "atrest.json").exists():
        return
    folders = failure_folders(saved, reports / "atrest.json")
    if folders:
        # An artifact loses permissions and empty folders, and refuses some names of files.
        with tarfile.open(reports / "failures.tar.gz", "w:gz") as archive:
            for folder in folders:
                archive.add(folder, f"failures/{folder.relative_to(saved)}")


def perform() -> int:
    url = checked_input("archive", r"https?://\S+", "an HTTP or HTTPS URL")
    checksum = checked_input("sha256", r"[0-9a-fA-F]{64}", "64 hexadecimal digits")
    mode = checked_input("mode", r"gate|ci|install", "gate, ci or install")
    download_s, run_s = seconds_input("download-timeout"), seconds_input("timeout")
    arguments = [] if mode == "install" else run_arguments(mode)

    folder = pathlib.Path(tempfile.mkdtemp(prefix="atrest-", dir=os.environ["RUNNER_TEMP"]))
    download(url, checksum, download_s, folder / "archive.tar.gz")
    program = unpack(folder / "archive.tar.gz", folder / "atrest")
    tell_runner("GITHUB_PATH", str(program.parent))
    if mode == "install":
        return 0

    saved, reports = folder / "run", folder / "reports"
    reports.mkdir()
    tell_runner("GITHUB_OUTPUT", f"reports={reports}")
    code = run([str(program), "run", *arguments, "--keep", str(saved),
                "--json-file", f"{reports}/atrest.json", "--junit", f"{reports}/atrest.xml",
                "--html", f"{reports}/atrest.html",
                "--markdown", os.environ["GITHUB_STEP_SUMMARY"]], run_s)
    try:
        tell_runner("GITHUB_OUTPUT", f"exit-code={code}")
        collect(saved, reports, code)
    except (OSError, ValueError, KeyError, TypeError) as error:
        annotate("warning", f"The saved failures could not be collected: {error!r}")
    return code


def main() -> int:
    try:
        return perform()
    except Failed as error:
        annotate("error", str(error))
        return error.code
    except (OSError, subprocess.TimeoutExpired) as error:
        annotate("error", f"atrest could not be installed or started: {error}")
        return UNDECIDED


if __name__ == "__main__":
    sys.exit(main())
