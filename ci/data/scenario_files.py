"""The scenarios of a checkout, for the checks of its data."""
import json
import pathlib
import re
from typing import Any


def scenario_files(root):
    """{id: path} of every scenario below the root of a checkout."""
    folder = root / "scenarios"
    files = {}
    for path in sorted(folder.rglob("*.json")):
        name = path.relative_to(folder).with_suffix("").as_posix()
        if "/" in name:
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
