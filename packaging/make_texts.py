#!/usr/bin/env python3
"""Writes manual pages and completions: make_texts.py OUT VERSION PROGRAM... -- [EMULATOR...]

Each PROGRAM is started, by the emulator if there is one, to say what options it has. Into OUT go
the folders man, bash, zsh and fish.
"""
import gzip
import json
import pathlib
import re
import subprocess
import sys

import completion
import manual_page

SERVER = "atrest-server"
SERVER_ABOUT = "a deterministic NATS Streaming server with encryption at rest"


def printed(command: list[str]) -> str:
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True,
                          timeout=300).stdout


def table_of_usage(name: str, usage: str) -> completion.Table:
    """The options of the server, which has the usage of the real one and no --options-json."""
    options = []
    for line in usage.splitlines():
        if not line.startswith("    -"):
            continue
        columns = re.split(r"\s{2,}", line.strip())
        text = "" if columns[-1].startswith("-") else columns.pop()
        for flag, value in re.findall(r"(-[A-Za-z][\w-]*)(?: ([A-Z]+))?", " ".join(columns)):
            options.append({"names": [flag], "help": text, "takes": int(bool(value)),
                            "type": value})
    return {"name": name, "options": options, "verbs": []}


def shown(table: completion.Table) -> completion.Table:
    """The table without the spellings and options that the help leaves out."""
    options = [option | {"names": option["shown"]} for option in table["options"]
               if option["shown"]]
    return table | {"options": options, "verbs": [shown(verb) for verb in table["verbs"]]}


def write(path: pathlib.Path, text: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text, encoding="utf-8")


def main(out: pathlib.Path, version: str, programs: list[str], emulator: list[str]) -> None:
    for program in programs:
        name = pathlib.Path(program).name
        if name == SERVER:
            usage = printed([*emulator, program, "-help"])
            table = table_of_usage(name, usage)
            page = manual_page.page_of_usage(name, SERVER_ABOUT, usage, version)
        else:
            table = shown(json.loads(printed([*emulator, program, "--options-json"])))
            page = manual_page.page(table, version)
        compressed = out / "man" / f"{name}.1.gz"
        compressed.parent.mkdir(parents=True, exist_ok=True)
        compressed.write_bytes(gzip.compress(page.encode(), mtime=0))
        write(out / "bash" / name, completion.bash(table))
        write(out / "zsh" / f"_{name}", completion.zsh(table))
        write(out / "fish" / f"{name}.fish", completion.fish(table))


if __name__ == "__main__":
    end = sys.argv.index("--")
    main(pathlib.Path(sys.argv[1]), sys.argv[2], sys.argv[3:end], sys.argv[end + 1:])
