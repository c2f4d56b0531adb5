#!/usr/bin/env python3
"""Runs the JetStream scenarios on every nats-server that Debian has, and says which fails where.

    ci/servers/jetstream_versions.py ATREST [--server PROGRAM]... [--jobs N] [PATTERN...]

The servers come from Debian's archive by apt, into a temporary folder: nothing is installed. Each
--server adds a release that Debian lacks. The older server of a run is the last release of the
preceding series; upgrades between Debian's releases are run as well, and only reported. A version's
known failures stand in scenarios/known_failures/jetstream-VERSION.txt: a departure from them fails
the run. ci/servers/register.py writes these lists.

It keeps atrest's JSON report of each run. Exit code: 0, or 1 if a run failed.

Only Python's standard library is used.
"""
import argparse
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
LISTS = ROOT / "scenarios" / "known_failures"
KEYRING = "/usr/share/keyrings/debian-archive-keyring.gpg"
# From old to new. Testing and unstable have the same program most of the time.
SUITES = ("bookworm", "trixie", "forky", "sid")
UPGRADES = "jetstream/upgrade/*"
# Of atrest run: passed, failed, inconclusive, nothing run.
RESULTS = (0, 1, 2, 3)

Servers = dict[str, pathlib.Path]  # by version, from old to new


def say(text: str = "") -> None:
    print(text, flush=True)


def output_of(*command: str | pathlib.Path, folder: pathlib.Path | None = None) -> str:
    return subprocess.run([str(part) for part in command], cwd=folder, check=True,
                          stdout=subprocess.PIPE, text=True).stdout


def archive() -> str:
    """Where this machine gets its Debian packages from."""
    release = pathlib.Path("/etc/os-release").read_text(encoding="utf-8")
    codename = re.search(r"^VERSION_CODENAME=(\w+)$", release, re.MULTILINE)
    uris = output_of("apt-get", "indextargets", "--format", "$(REPO_URI)",
                     f"Codename: {codename.group(1)}", "Created-By: Packages").split() \
        if codename else []
    if not uris:
        sys.exit("ci/servers/jetstream_versions.py: apt knows no Debian archive here")
    return uris[0]


def fetch(suite: str, uri: str, into: pathlib.Path) -> pathlib.Path:
    """The nats-server of SUITE, unpacked and not installed."""
    apt = into / "apt"
    for folder in ("lists/partial", "cache/archives/partial"):
        (apt / folder).mkdir(parents=True)
    (apt / "status").touch()
    (apt / "list").write_text(f"deb [signed-by={KEYRING}] {uri} {suite} main\n", encoding="utf-8")
    settings = {
        "Dir::Etc::sourcelist": apt / "list", "Dir::Etc::sourceparts": "/dev/null",
        "Dir::State::lists": apt / "lists", "Dir::State::status": apt / "status",
        "Dir::Cache": apt / "cache", "APT::Sandbox::User": "root", "Acquire::Languages": "none",
        "Acquire::Retries": 3}
    options = [part for name, value in settings.items() for part in ("-o", f"{name}={value}")]
    output_of("apt-get", "-qq", *options, "update")
    output_of("apt-get", "-qq", *options, "download", "nats-server", folder=apt)
    output_of("dpkg-deb", "-x", next(apt.glob("nats-server_*.deb")), into)
    return into / "usr/sbin/nats-server"


def version_of(program: pathlib.Path) -> str:
    printed = output_of(program, "-v").strip()
    return re.sub(r"^\D*", "", printed) or printed


def numbers_of(version: str) -> list[int]:
    return [int(number) for number in re.findall(r"\d+", version)]


def predecessor(version: str, versions: list[str]) -> str | None:
    """The newest of VERSIONS that belongs to an earlier series than VERSION."""
    earlier = [other for other in versions if numbers_of(other)[:2] < numbers_of(version)[:2]]
    return max(earlier, key=numbers_of, default=None)


def fetch_all(folder: pathlib.Path) -> tuple[Servers, dict[str, list[str]]]:
    """The servers, and the releases of Debian that have each version."""
    uri = archive()
    servers: Servers = {}
    suites: dict[str, list[str]] = {}
    for suite in SUITES:
        program = fetch(suite, uri, folder / suite)
        version = version_of(program)
        say(f"{suite}: nats-server {version}")
        servers.setdefault(version, program)
        suites.setdefault(version, []).append(suite)
    return servers, suites


class Judge:
    """Has atrest run scenarios on a version."""

    def __init__(self, options: argparse.Namespace, servers: Servers):
        self.options = options
        self.servers = servers
        self.failed = False

    def run(self, patterns: list[str], version: str, older: str | None,
            is_listed: bool = True) -> dict[str, object]:
        """IS_LISTED: the list of known failures is of these two versions."""
        name = f"jetstream-{version}" + (f"-from-{older}" if older else "")
        report = self.options.reports / f"{name}.json"
        command = [self.options.atrest, "run", *patterns, "--target", "nats-server", "--server",
                   self.servers[version], "--jobs", self.options.jobs, "--json-file", report,
                   "--quiet"]
        command += ["--slow"]
        command += ["--older-server", self.servers[older]] if older else []
        known = LISTS / f"jetstream-{version}.txt"
        has_list = is_listed and known.exists()
        command += ["--strict"] if is_listed else ["--known-failures", "none"]
        # Only a list that is named fails the run if it has a stale entry.
        command += ["--known-failures", known] if has_list else []
        say(f"\n$ {' '.join(map(str, command))}")
        code = subprocess.run([str(part) for part in command], cwd=ROOT, check=False).returncode
        if code not in RESULTS:
            sys.exit(f"ci/servers/jetstream_versions.py: atrest ended with {code}")
        self.failed |= code != 0 and has_list
        scenarios = json.loads(report.read_text(encoding="utf-8"))["scenarios"]
        return {"version": version, "scenarios": scenarios}


def table(runs: list[dict]) -> str:
    """A row for each scenario that did not simply pass everywhere."""
    columns = [{one["id"]: one["verdict"] for one in run["scenarios"]} for run in runs]
    lines = [" ".join(f"{run['version']:13}" for run in runs)]
    for scenario in sorted(set().union(*columns)):
        verdicts = [column.get(scenario, "-") for column in columns]
        if set(verdicts) - {"pass", "rejected-as-expected", "skipped"}:
            lines.append(" ".join(f"{verdict:13}" for verdict in verdicts) + f" {scenario}")
    for verdict in sorted({verdict for column in columns for verdict in column.values()}):
        counts = [list(column.values()).count(verdict) for column in columns]
        lines.append(" ".join(f"{count:<13}" for count in counts) + f" {verdict}")
    return "\n".join(lines)


def main(arguments: list[str]) -> int:
    parser = argparse.ArgumentParser(description=(__doc__ or "").split("\n", maxsplit=1)[0])
    parser.add_argument("atrest", type=pathlib.Path, help="the program")
    parser.add_argument("patterns", nargs="*", default=["jetstream/*"],
                        help="the scenarios (jetstream/*)")
    parser.add_argument("--server", type=pathlib.Path, action="append", default=[],
                        help="another nats-server program")
    parser.add_argument("--jobs", type=int, default=os.cpu_count(), help="scenarios at a time")
    parser.add_argument("--reports", type=pathlib.Path, default=ROOT / "build" / "reports")
    options = parser.parse_args(arguments)
    options.atrest = options.atrest.resolve()
    options.reports = options.reports.resolve()
    options.reports.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory() as folder:
        servers, _ = fetch_all(pathlib.Path(folder))
        debian = list(servers)
        servers.update({version_of(path.resolve()): path.resolve() for path in options.server})
        versions = sorted(servers, key=numbers_of)
        judge = Judge(options, servers)
        runs = [judge.run(options.patterns, version, predecessor(version, versions))
                for version in versions]
        for i, version in enumerate(debian):
            for older in debian[:i]:
                if older != predecessor(version, versions):
                    judge.run([UPGRADES], version, older, is_listed=False)
    say(f"\n{table(runs)}\n\nreports: {options.reports}")
    return int(judge.failed)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
