#!/usr/bin/env python3
"""Freezes the suite as it is: freeze_suite.py VERSION writes scenarios/suites/VERSION.json.

A version lists every scenario with a hash of its content, and the requirements that count in it
(docs/test-a-server.md). VERSION.variants.txt beside it keeps the variants that `--ci` selects. A
version that is there is never written again.
"""
import hashlib
import json
import pathlib
import re
import sys
from typing import Any

ROOT = pathlib.Path(__file__).resolve().parents[2]
USAGE = 64


def scenario_files(root):
    """{id: path} of every scenario below the root of a checkout."""
    folder = root / "scenarios"
    files = {}
    for path in sorted(folder.rglob("*.json")):
        name = path.relative_to(folder).with_suffix("").as_posix()
        if "/" in name and not name.startswith("suites/"):
            files[name] = path
    return files


def old_variant(name: str) -> str:
    """The id of a JetStream scenario's variant on old stores; any other id stays as it is."""
    return re.sub("^jetstream/", "jetstream/old/", name)


def scenario_documents(root: pathlib.Path) -> dict[str, dict[str, Any]]:
    """The scenarios of a run without patterns, including the variants of old_stores.txt."""
    documents = {name: json.loads(path.read_text(encoding="utf-8"))
                 for name, path in scenario_files(root).items()}
    listed = root / "scenarios/old_stores.txt"
    lines = listed.read_text(encoding="utf-8").splitlines() if listed.exists() else []
    return documents | {old_variant(name): documents[name] | {"old_stores": True}
                        for name in lines if name in documents}


def content_hash(document):
    """Of a JSON value, whatever its formatting; suite_version.h of the harness has the same."""
    canonical = json.dumps(document, sort_keys=True, separators=(",", ":"), ensure_ascii=False)
    return hashlib.sha256(canonical.encode()).hexdigest()


def frozen(root, version):
    """What the file of a version of the suite below `root` holds."""
    requirements = json.loads((root / "scenarios/requirements.json").read_text())
    return {
        "version": version,
        "requirements": sorted(each["id"] for each in requirements),
        "scenarios": {name: content_hash(document)
                      for name, document in sorted(scenario_documents(root).items())},
    }


def freeze(root, version):
    """Writes a version and returns the path of its file; raises FileExistsError for an old one."""
    if not re.fullmatch(r"[0-9A-Za-z][0-9A-Za-z.-]*", version):
        raise ValueError(f"{version!r} is not the name of a version")
    path = root / "scenarios/suites" / f"{version}.json"
    text = json.dumps(frozen(root, version), indent=2, ensure_ascii=False) + "\n"
    path.parent.mkdir(exist_ok=True)
    with path.open("x") as file:
        file.write(text)
    variants = root / "scenarios/variants.txt"
    path.with_suffix(".variants.txt").write_bytes(
        variants.read_bytes() if variants.exists() else b"")
    return path


def main(arguments):
    if len(arguments) != 1 or arguments[0].startswith("-"):
        print("usage: freeze_suite.py VERSION", file=sys.stderr)
        return USAGE
    try:
        path = freeze(ROOT, arguments[0])
    except (FileExistsError, ValueError) as error:
        print(f"freeze_suite.py: {error}", file=sys.stderr)
        return 1
    print(f"wrote {path.relative_to(ROOT)}: {len(json.loads(path.read_text())['scenarios'])} "
          "scenarios")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
