#!/usr/bin/env python3
"""Writes docs/server-defects.md and docs/reference/defects.md.

To add a defect, add an entry to scenarios/defects.json and run this script. A list of known defects
refers to the entry by citing its anchor in a reason, as in docs/server-defects.md#js-1.
supplied_lists.py and ci/servers/register.py check the entry against the lists and real servers.
An entry has these members:

    id         Its anchor. Reports print it, so it never changes and is never reused.
    section    A key of SECTIONS.
    cost       A key of COSTS.
    kind       A key of KINDS; docs/reference/defects.md defines them.
    summary    One sentence in plain text, which fits a line of the scorecard.
    releases   The ranges of releases that have it; see release_ranges.py.
    affects    The same in words, with the condition. This script writes it.

It also needs a reproducer, or the reason why none can exist:

    scenarios, workloads            What reproduces it, with `atrest run` and `atrest crash`.
    no_reproducer                   The reason, in one sentence.

It needs at least one of these two, which harness/conformance/cases/suite/README.md defines.
A defect of nats-server that loses data always needs the first:

    signature                       The forms in which it shows in any history.
    tied                            Why it is recognised only in its scenarios, in one sentence.

The other members are optional:

    condition                       What else it takes, such as "with MySQL".
    details, log, avoid, recover    Text, which may contain `code`.
    scenario_releases               For a scenario that shows it only on some of its releases, their
                                    ranges. Any other scenario that is named by its id must show
                                    it on all; of a folder or a pattern, one scenario suffices.
    unconfirmed                     Releases on which only atrest has seen it, as a listed race.
    backend                         The database on which `atrest replay` tries an SQL defect.
    expected                        True if its scenarios pass on a server that has it.
    of_encryption                   True if it needs encryption, although neither its section nor
                                    its summary says so. `run --gate` must have a reproducer of it.
    not_in_gate                     Why the gate has none, in one sentence.
    expected_by                     Compatibility scenarios whose pass counts as the defect.
    follows                         The ids of its causes. Exactly the consequences have it.
    upstream                        The URLs of upstream's reports and fixes of this very defect.
    see                             Related URLs, and paths from the root of the repository.
    row, reasons                    See harness/conformance/cases/suite/scorecard_rules.h.
"""
import graphlib
import json
import pathlib
import re
from typing import Any

import release_ranges

ROOT = pathlib.Path(__file__).resolve().parents[2]
REGISTER = ROOT / "scenarios/defects.json"
GUIDE = ROOT / "docs/server-defects.md"
REFERENCE = ROOT / "docs/reference/defects.md"
HEADLINE_MARKS = re.compile(r"(?s)(?<=<!-- defects -->\n).*?(?=<!-- end of defects -->\n)")
MARK = "<!-- ci/data/defect_pages.py writes the text below from scenarios/defects.json. -->\n"

# Earlier releases link to these headings.
SECTIONS = {
    "crashes": "Crashes",
    "keys": "Keys and upgrades",
    "exposure": "Plaintext and keys on disk or in logs",
    "other": "Other defects",
    "stan": "NATS Streaming",
    "sql": "The SQL store of NATS Streaming",
}
COSTS = {"data-lost": "loss", "exposed": "exposure", "other": "other"}
KINDS = {"independent": "independent", "consequence": "a consequence of",
         "documented": "documented behaviour", "damage": "needs damaged files"}
UPSTREAM = re.compile(r"https://github\.com/nats-io/[\w.-]+/"
                      r"(?:(?:issues|pull)/(?P<number>\d+)|commit/(?P<commit>[0-9a-f]{40}))")
# The headline names these, because routine work on an encrypted store is enough to meet them.
LIKELY = ("js-18", "js-19", "js-21", "js-39")
FACTS = {"affects": "Affects", "log": "The log has", "avoid": "To avoid it",
         "recover": "To recover", "no_reproducer": "It has no reproducer",
         "not_in_gate": "The gate leaves it to `--ci`",
         "tied": "It is recognised only in its scenarios"}

Defect = dict[str, Any]


def load() -> list[Defect]:
    return list(json.loads(REGISTER.read_text(encoding="utf-8")))


def with_affects(register: str) -> str:
    """The text of the register, with each `affects` derived from `releases` and `condition`."""
    entries = re.split(r'(?m)^(?=    "id": )', register)
    for index, defect in enumerate(json.loads(register), 1):
        if not defect.get("releases"):
            raise ValueError(f"{defect['id']} needs releases")
        words = release_ranges.in_words(defect["releases"], defect.get("condition", ""))
        line = f'    "affects": {json.dumps(words)},\n'
        rest = re.sub(r'(?m)^    "affects": .*\n', "", entries[index])
        *_, before = re.finditer(r'(?m)^    "(releases|condition)": .*\n', rest)
        entries[index] = rest[:before.end()] + line + rest[before.end():]
    return "".join(entries)


def check_kinds(defects: list[Defect]) -> None:
    """Raises ValueError unless each entry has a kind, and each consequence leads to a cause."""
    for defect in defects:
        if defect.get("kind") not in KINDS:
            raise ValueError(f"{defect['id']} needs a kind: {', '.join(KINDS)}")
        if (defect["kind"] == "consequence") != bool(defect.get("follows")):
            raise ValueError(f"{defect['id']} must have follows exactly if it is a consequence")
    causes = {defect["id"]: defect.get("follows", ()) for defect in defects}
    for name in graphlib.TopologicalSorter(causes).static_order():  # A cycle is a ValueError.
        if name not in causes:
            raise ValueError(f"an entry follows {name}, which is not in the register")


def upstream_link(url: str) -> str:
    match = UPSTREAM.fullmatch(url)
    if not match:
        raise ValueError(f"{url} is no issue, pull request or commit of the NATS project")
    label = f"#{match['number']}" if match["number"] else match["commit"][:9]
    return f"[{label}]({url})"


def table(defects: list[Defect]) -> str:
    details = REFERENCE.relative_to(GUIDE.parent)
    text = "\n| id | defect | cost | affects |\n|---|---|---|---|\n"
    for defect in sorted(defects, key=lambda one: list(COSTS).index(one["cost"])):
        name = defect["id"]
        cells = [f'<a id="{name}"></a>[{name}]({details}#{name})', defect["summary"],
                 COSTS[defect["cost"]], defect["affects"]]
        text += "| " + " | ".join(cell.replace("|", r"\|") for cell in cells) + " |\n"
    return text


def reproducer(defect: Defect, name: str) -> str:
    ranges = defect.get("scenario_releases", {}).get(name)
    return f"`{name}` (on {release_ranges.in_words(ranges)})" if ranges else f"`{name}`"


def entry(defect: Defect) -> str:
    facts = [f"{label}: {defect[name]}" for name, label in FACTS.items() if name in defect]
    for name in ("scenarios", "workloads"):
        if name in defect:
            facts.append(f"{name.title()}: "
                         + ", ".join(reproducer(defect, one) for one in defect[name]))
    causes = ", ".join(f"[{name}](#{name})" for name in defect.get("follows", ()))
    facts.append(f"Kind: {KINDS[defect['kind']]} {causes}".rstrip())
    if defect.get("upstream"):
        facts.append("Upstream: " + ", ".join(map(upstream_link, defect["upstream"])))
    for link in defect.get("see", ()):
        facts.append(f"See <{link}>." if "://" in link else f"See [the manual](../../{link}).")
    text = f"**{defect['summary']}** {defect.get('details', '')}".rstrip()
    return f"\n### {defect['id']}\n\n{text}\n\n" + "".join(f"- {fact}\n" for fact in facts)


def headline(defects: list[Defect]) -> str:
    """The guide's figures. A range without an end includes the newest measured release."""
    losses = [defect for defect in defects if defect["id"].startswith("js-")
              and defect["kind"] == "independent" and defect["cost"] == "data-lost"]
    unfixed = [defect for defect in losses
               if any(text.endswith("..") for text in defect.get("releases", ()))]
    linked = [defect for defect in losses if defect.get("upstream")]
    both = sum(defect in unfixed for defect in linked)
    details = REFERENCE.relative_to(GUIDE.parent)
    likely = "".join(f"- [{one['id']}]({details}#{one['id']}), in {one['affects']}: "
                     f"{one['summary']}\n" for one in losses if one["id"] in LIKELY)
    return (f"**atrest has on record {len(losses)} independent defects "
            "of JetStream that lose data without any damage to its files.**\n"
            f"The newest nats-server that it has tested has {len(unfixed)} of them. An upstream "
            f"issue or fix is linked for {len(linked)} of the {len(losses)}, and for "
            f"{both or 'none'} of those {len(unfixed)}.\n"
            f"The [classification]({details}#kinds) is model-labelled. "
            f"An operator who encrypts is most likely to meet these:\n\n{likely}\n")


def with_headline(page: str, defects: list[Defect]) -> str:
    text, count = HEADLINE_MARKS.subn(headline(defects), page)
    if count != 1:
        raise ValueError(f"{GUIDE.name} needs the marks around its count of defects once")
    return text


def pages(defects: list[Defect]) -> dict[pathlib.Path, str]:
    """The text that each page should have. Above the mark, only the headline is rewritten."""
    check_kinds(defects)
    sections: dict[str, list[Defect]] = {heading: [] for heading in SECTIONS.values()}
    for defect in defects:
        if bool(defect.get("scenarios") or defect.get("workloads")) == ("no_reproducer" in defect):
            raise ValueError(f"{defect['id']} needs either a reproducer or no_reproducer")
        if set(defect.get("scenario_releases", ())) - set(defect.get("scenarios", ())):
            raise ValueError(f"scenario_releases of {defect['id']} names none of its scenarios")
        sections[SECTIONS[defect["section"]]].append(defect)
    texts = {page: page.read_text(encoding="utf-8").partition(MARK)[0] + MARK
             for page in (GUIDE, REFERENCE)}
    for heading, members in sections.items():
        texts[GUIDE] += f"\n## {heading}\n" + table(members)
        texts[REFERENCE] += f"\n## {heading}\n" + "".join(map(entry, members))
    return texts | {GUIDE: with_headline(texts[GUIDE], defects)}


def main() -> None:
    REGISTER.write_text(with_affects(REGISTER.read_text(encoding="utf-8")), encoding="utf-8")
    for page, text in pages(load()).items():
        page.write_text(text, encoding="utf-8")
        print(f"written: {page.relative_to(ROOT)}")


if __name__ == "__main__":
    main()
