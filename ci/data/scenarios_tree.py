#!/usr/bin/env python3
"""Checks of the scenarios as a whole: prints `file: error: why`.

Every requirement has a scenario, or a checker of simulated clusters that judges it, and every claim
of the documentation a scenario in conformance; every scenario cites a requirement; a claim reads as
when its scenarios were written (clauses.json); lists of known failures name scenarios that exist,
and leave each JetStream requirement a scenario that passes.
"""
import fnmatch
import hashlib
import json
import pathlib
import re
import sys

import scenario_files

ROOT = pathlib.Path(__file__).resolve().parents[2]
REGISTER = "scenarios/requirements.json"
CLAUSES = "scenarios/clauses.json"
CLAIM_PREFIX = "D-"
# The checkers that judge a requirement which no scenario cites. They name what they judge.
CHECKERS = ("harness/conformance/oracles/cluster/*.cc",
            "harness/conformance/execute/simulator/*.cc",
            "harness/conformance/cases/crash/requirements.h",
            "harness/conformance/tasks/fuzz/reduce_failure.cc",
            "harness/conformance/oracles/run/opaque/plaintext_copy.h",
            "harness/scenario/verdict/finding.h")
# Requirements that are in the register before their first scenario. Empty at a release; one that
# has a scenario must not be here.
AWAITED = set()


def load(path):
    return json.loads(path.read_text())


def clause_hash(requirement):
    """Of the sentence that scenarios were written for, and its level."""
    clause = f"{requirement['level']} {requirement['text']}"
    return hashlib.sha256(clause.encode()).hexdigest()


def simulated(root):
    """The requirements that checkers of simulated clusters judge."""
    files = [each for pattern in CHECKERS for each in root.glob(pattern)]
    texts = [each.read_text() for each in files if not each.name.endswith("_test.cc")]
    return {found for text in texts for found in re.findall(r'"((?:[ADHK]|P\d)-[\w-]+)"', text)}


def errors_in(root, awaited=frozenset()):
    """(file, why) of everything that is wrong below `root`."""
    requirements = {each["id"]: each for each in load(root / REGISTER)}
    scenarios = scenario_files.scenario_documents(root)
    judged = simulated(root)
    yield from unknown(requirements, judged)
    yield from uncited(requirements, scenarios, awaited, judged)
    yield from edited_clauses(root, requirements, scenarios)
    yield from stale_entries(root, scenarios)
    yield from unguarded(root, scenarios)


def unknown(requirements, judged):
    for each in sorted(judged - set(requirements)):
        yield REGISTER, f"{each} is what a checker of simulated clusters judges, and is not there"


def uncited(requirements, scenarios, awaited, judged):
    citing = {}
    for name, scenario in scenarios.items():
        known = [each for each in scenario["requirement"] if each in requirements]
        if not known:
            yield f"scenarios/{name}.json", "cites no requirement of the register"
        for each in known:
            citing.setdefault(each, set()).add(scenario["suite"])
    for each in requirements:
        wanted = "conformance" if each.startswith(CLAIM_PREFIX) else requirements[each]["suite"]
        has_one = wanted in citing.get(each, ())
        if has_one and each in awaited:
            yield REGISTER, f"{each} has a scenario and is no longer awaited"
        is_judged = each in judged and not each.startswith(CLAIM_PREFIX)
        if not has_one and each not in awaited and not is_judged:
            yield REGISTER, f"{each} has no scenario in {wanted}"


def edited_clauses(root, requirements, scenarios):
    pinned = load(root / CLAUSES)
    claims = {each for each in requirements if each.startswith(CLAIM_PREFIX)}
    for each in sorted(claims ^ set(pinned)):
        yield CLAUSES, f"{each} is in only one of it and the register"
    for each in sorted(claims & set(pinned)):
        if clause_hash(requirements[each]) == pinned[each]:
            continue
        stale = sorted(name for name, scenario in scenarios.items()
                       if each in scenario["requirement"])
        yield CLAUSES, f"{each} reads otherwise now; look through {', '.join(stale) or 'nothing'}"


def stale_entries(root, scenarios):
    names = {*scenarios, *map(scenario_files.old_variant, scenarios)}
    for path in sorted((root / "scenarios/known_failures").glob("*.txt")):
        for line in path.read_text().splitlines():
            name = line.partition(" ")[0]
            original = name.partition("+")[0]  # An entry may be only for some variants.
            if line and not line.startswith("#") and not fnmatch.filter(names, original):
                yield f"scenarios/known_failures/{path.name}", f"{name} is not a scenario"


def listed_as_failing(line, name, cited):
    """Whether a line of a known-failure list says that the scenario `name` fails."""
    subject = line.partition(" # ")[0].split()
    if not subject or line.startswith("#"):
        return False
    if subject[-1] in ("must-fail", "may-pass"):
        return subject[0] == name
    is_general = subject[0] in ("*", "jetstream/*")
    return not is_general and fnmatch.fnmatchcase(name, subject[0]) and subject[1] in cited


def unguarded(root, scenarios):
    """A requirement guards nothing if the real server fails every scenario that cites it."""
    cites = {name: scenario["requirement"] for name, scenario in scenarios.items()
             if "jetstream" in scenario.get("needs", ())}
    for path in sorted((root / "scenarios/known_failures").glob("jetstream-*.txt")):
        lines = path.read_text().splitlines()
        passing = [cited for name, cited in cites.items()
                   if not any(listed_as_failing(line, name, cited) for line in lines)]
        for each in sorted(set().union(*cites.values()) - set().union(*passing)):
            yield (f"scenarios/known_failures/{path.name}",
                   f"every JetStream scenario that cites {each} is listed as failing")


def main():
    errors = list(errors_in(ROOT, AWAITED))
    for name, why in errors:
        print(f"{name}: error: {why}")
    return 1 if errors else 0


if __name__ == "__main__":
    sys.exit(main())
