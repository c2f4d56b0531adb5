#!/usr/bin/env python3
"""Writes the manual's table of evidence from scenarios/scorecard.json: evidence_page.py [--check].

With --check, it changes nothing and fails if the table is out of date.
"""
import json
import pathlib
import re
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
PAGE = ROOT / "docs/reference/own-formats.md"
HEAD = "| category | needs evidence that | variants |\n|---|---|---|\n"
VARIANTS = {"each_cipher": "ciphers", "kill": "kill"}


def table() -> str:
    lines = [HEAD]
    for row in json.loads((ROOT / "scenarios/scorecard.json").read_text(encoding="utf-8")):
        for number, need in enumerate(one for one in row.get("needs", ()) if "for" not in one):
            variants = ", ".join(word for member, word in VARIANTS.items() if need.get(member))
            lines.append(f"| {'' if number else row['title']} | {need['what']} | {variants} |\n")
    return "".join(lines)


def main(arguments: list[str]) -> int:
    if arguments not in ([], ["--check"]):
        print(__doc__, file=sys.stderr)
        return 64
    text = PAGE.read_text(encoding="utf-8")
    wanted, count = re.subn(re.escape(HEAD) + r"(\|.*\n)*", lambda _: table(), text)
    if count != 1 or (arguments and wanted != text):
        print(f"{PAGE}: error: the table of evidence is missing, or ci/data/evidence_page.py "
              "must update it")
        return 1
    if wanted != text:
        PAGE.write_text(wanted, encoding="utf-8")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
