"""Executes the steps of GitHub workflows for tests, and serves archives on the loopback interface.

It knows only the expressions, conditions and actions that this project's workflows use, and raises
an error for any other.
"""
import dataclasses
import glob
import hashlib
import http.server
import io
import os
import pathlib
import re
import shutil
import subprocess
import tarfile
import tempfile
import threading
from typing import Any

import yaml  # type: ignore

ACTION = pathlib.Path(__file__).resolve().parents[1]
USES = "OWNER/atrest/ci/action@COMMIT"
TIMEOUT_S = 500


def write_script(path: pathlib.Path, commands: str) -> None:
    path.write_text(f"#!/bin/sh\n{commands}\n")
    path.chmod(0o755)


class ArchiveServer(http.server.ThreadingHTTPServer):
    """Serves an archive at `url`, which redirects as the address of a release's file does."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), ArchiveHandler)
        self.address = f"http://127.0.0.1:{self.server_port}"
        self.url = f"{self.address}/release"
        self.archive = b""
        self.requests: list[str] = []
        self.closing = threading.Event()
        threading.Thread(target=self.serve_forever, args=(0.01,), daemon=True).start()

    def publish(self, commands: str, name: str = "bin/atrest") -> None:
        """The archive gets one shell script."""
        script, packed = f"#!/bin/sh\n{commands}\n".encode(), io.BytesIO()
        entry = tarfile.TarInfo(f"atrest-1.0.0-amd64/{name}")
        entry.size, entry.mode = len(script), 0o755
        with tarfile.open(fileobj=packed, mode="w:gz") as archive:
            archive.addfile(entry, io.BytesIO(script))
        self.archive = packed.getvalue()

    def checksum(self) -> str:
        return hashlib.sha256(self.archive).hexdigest()

    def close(self) -> None:
        self.closing.set()
        self.shutdown()
        self.server_close()


class ArchiveHandler(http.server.BaseHTTPRequestHandler):
    server: ArchiveServer

    def do_GET(self) -> None:
        self.server.requests.append(self.path)
        if self.path == "/stalled":
            self.server.closing.wait(TIMEOUT_S)
            return
        self.send_response({"/release": 302, "/archive": 200}.get(self.path, 404))
        self.send_header("Location", "/archive")
        self.end_headers()
        if self.path == "/archive":
            self.wfile.write(self.server.archive)

    def log_message(self, format: str, *arguments: Any) -> None:
        """The requests are in `requests` instead of the test's output."""


def expand(values: dict[str, Any], context: dict[str, str]) -> dict[str, str]:
    def lookup(match: re.Match[str]) -> str:
        may_be_empty = match[1].startswith(("steps.", "github.event."))
        return context.get(match[1], "") if may_be_empty else context[match[1]]
    return {name: re.sub(r"\$\{\{ (\S+) \}\}", lookup, str(value))
            for name, value in values.items()}


@dataclasses.dataclass
class Job:
    """One attempt of a job. `home` has stand-ins for programs, `repository` and `artifacts`."""
    home: pathlib.Path
    variables: dict[str, str] = dataclasses.field(default_factory=dict)
    context: dict[str, str] = dataclasses.field(default_factory=dict)
    code: int = 0  # That of the first step that has failed.
    log: str = ""

    def __post_init__(self) -> None:
        self.folder = pathlib.Path(tempfile.mkdtemp(dir=self.home))
        self.workspace, self.temporary = self.folder / "workspace", self.folder / "temporary"
        self.workspace.mkdir()
        self.temporary.mkdir()
        (self.folder / "path").touch()
        self.context |= {f"env.{name}": value for name, value in self.variables.items()}

    def shell(self, command: str, variables: dict[str, str] | None = None) -> dict[str, str]:
        """Runs a command, and returns its outputs."""
        outputs = self.folder / "outputs"
        outputs.write_text("")
        path = [*(self.folder / "path").read_text().splitlines(), self.home, os.environ["PATH"]]
        inherited = {name: value for name, value in os.environ.items()
                     if not name.startswith(("GIT_", "GITHUB_"))}
        runner = {"HOME": self.home, "TMPDIR": self.temporary, "RUNNER_TEMP": self.temporary,
                  "PATH": ":".join(map(str, path)), "no_proxy": "127.0.0.1",
                  "GITHUB_ACTION_PATH": ACTION, "GITHUB_WORKSPACE": self.workspace,
                  "GITHUB_OUTPUT": outputs, "GITHUB_PATH": self.folder / "path",
                  "GITHUB_STEP_SUMMARY": self.folder / "summary"}
        done = subprocess.run(
            ["/bin/sh", "-e", "-c", command], cwd=self.workspace, check=False, text=True,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=TIMEOUT_S,
            env=inherited | expand(runner, {}) | self.variables | (variables or {}))
        self.code = self.code or done.returncode
        self.log += done.stdout
        return dict(line.split("=", 1) for line in outputs.read_text().splitlines())

    def run(self, steps: list[dict[str, Any]]) -> "Job":
        for step in steps:
            if self.holds(step.get("if", "success()")):
                self.perform(step)
        return self

    def holds(self, condition: str) -> bool:
        status, _, output = condition.partition(" && ")
        return ({"success()": self.code == 0, "always()": True}[status]
                and (not output or bool(self.context.get(output))))

    def perform(self, step: dict[str, Any]) -> None:
        if "run" in step:
            if "${{" in step["run"]:
                raise ValueError(f"An expression is part of a shell command: {step['run']}")
            outputs = self.shell(step["run"], expand(step.get("env", {}), self.context))
            self.context |= {f"steps.{step.get('id')}.outputs.{name}": value
                             for name, value in outputs.items()}
            return
        inputs = expand(step.get("with", {}), self.context)
        name = step["uses"].partition("@")[0]
        if name != "actions/setup-go":
            {USES.partition("@")[0]: self.action, "actions/checkout": self.checkout,
             "actions/upload-artifact": self.upload,
             "actions/download-artifact": self.download}[name](inputs)

    def action(self, inputs: dict[str, str]) -> None:
        action = yaml.safe_load((ACTION / "action.yml").read_text())
        if unknown := inputs.keys() - action["inputs"].keys():
            raise ValueError(f"The action has no inputs {unknown}")
        self.context |= {f"inputs.{name}": inputs.get(name, about.get("default", ""))
                         for name, about in action["inputs"].items()}
        self.run(action["runs"]["steps"])
        self.outputs = expand({name: about["value"] for name, about in action["outputs"].items()},
                              self.context)

    def checkout(self, inputs: dict[str, str]) -> None:
        self.shell('git clone -q --depth "$DEPTH" "file://$HOME/repository" .',
                   {"DEPTH": inputs.get("fetch-depth", "1")})

    def upload(self, inputs: dict[str, str]) -> None:
        found = [self.workspace / name for pattern in inputs["path"].splitlines()
                 for name in glob.glob(pattern, root_dir=self.workspace)]
        files = [file for path in found for file in (path, *path.rglob("*")) if file.is_file()]
        if not files:
            return
        artifact = self.home / "artifacts" / inputs["name"]
        if inputs.get("overwrite") == "True":
            shutil.rmtree(artifact, ignore_errors=True)
        artifact.mkdir(parents=True)
        top = os.path.commonpath([path if path.is_dir() else path.parent for path in found])
        for file in files:
            copy = artifact / file.relative_to(top)
            copy.parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(file, copy)  # This loses the permissions, as GitHub does.

    def download(self, inputs: dict[str, str]) -> None:
        for artifact in (self.home / "artifacts").glob(inputs.get("name") or inputs["pattern"]):
            shutil.copytree(artifact, self.workspace / ("" if "name" in inputs else artifact.name),
                            dirs_exist_ok=True)
