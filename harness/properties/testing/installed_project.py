"""Builds the examples outside the checkout, against an installed atrest, and runs them.

A script that imports this takes the arguments CMAKE BUILD_DIRECTORY COMPILER [TEST...].
"""
import contextlib
import json
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import time
import unittest
from collections.abc import Callable
from typing import Any

CMAKE, BUILD, COMPILER = sys.argv[1:4]
ROOT = pathlib.Path(__file__).resolve().parents[3]
ADAPTER = re.findall(r"```python\n(.*?)```", (ROOT / "docs/adapters.md").read_text(), re.DOTALL)[0]
TIMEOUT_S = 500


def run(*command: str | pathlib.Path, code: int = 0, **options: Any) -> str:
    done = subprocess.run(command, text=True, errors="replace", stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, timeout=TIMEOUT_S, check=False, **options)
    if done.returncode != code:
        raise AssertionError(f"{command} ended with {done.returncode}:\n{done.stdout}")
    return done.stdout


def is_in_use(folder: pathlib.Path) -> bool:
    """Whether the folder is the working directory of any process."""
    for process in pathlib.Path("/proc").iterdir():
        with contextlib.suppress(OSError):
            if folder.samefile(process / "cwd"):
                return True
    return False


class InstalledProject(unittest.TestCase):
    prefix: pathlib.Path
    example: pathlib.Path
    programs: pathlib.Path
    program: pathlib.Path

    @classmethod
    def build(cls, *options: str) -> None:
        """The project also has the file manual.cc, which holds the properties of the guide."""
        top = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        run(CMAKE, "--install", BUILD, "--prefix", top / "first")
        cls.prefix = (top / "first").rename(top / "moved here")
        cls.example = cls.prefix / "share/doc/atrest/examples/properties"
        project = shutil.copytree(ROOT / "harness/properties/testing", top / "project")
        guide = (ROOT / "docs/properties.md").read_text()
        blocks = re.findall(r"```cpp\n(.*?)```", guide, re.DOTALL)
        (project / "manual.cc").write_text("".join(blocks))
        cls.configure(project, f"-DEXAMPLES={cls.example.parent}", *options)
        run(CMAKE, "--build", project / "build")
        cls.programs = project / "build"
        cls.program = project / "build/example/encryption_test"

    @classmethod
    def configure(cls, project: pathlib.Path, *options: str, code: int = 0) -> str:
        return run(CMAKE, "-GNinja", "-S", project, "-B", project / "build", *options,
                   f"-DCMAKE_PREFIX_PATH={cls.prefix}", f"-DCMAKE_CXX_COMPILER={COMPILER}",
                   code=code)

    def setUp(self) -> None:
        self.folder, self.temporary = (
            pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) for _ in range(2))

    def setting(self, target: str, cases: int = 3) -> dict[str, Any]:
        return {"cwd": self.folder,
                "env": os.environ | {"ATREST_TARGET": target, "TMPDIR": str(self.temporary),
                                     "RC_PARAMS": f"seed=1 max_success={cases}"}}

    def check(self, target: str, tests: str, code: int = 0, cases: int = 3) -> str:
        output = run(self.program, f"--gtest_filter={tests}", "--gtest_also_run_disabled_tests",
                     code=code, **self.setting(target, cases))
        self.wait_until(lambda: not is_in_use(self.folder))
        self.assertEqual(list(self.temporary.iterdir()), [])
        return output

    def passes(self, target: str, tests: str, count: int, cases: int = 3) -> str:
        output = self.check(target, tests, cases=cases)
        self.assertIn(f"[  PASSED  ] {count} test", output)
        self.assertEqual(list(self.folder.glob("*.json")), [])
        return output

    def adapter(self, **statements: str) -> str:
        """The guide's adapter, in which each named method begins with one more statement."""
        text = ADAPTER
        for method, statement in statements.items():
            text, count = re.subn(rf"def {method}\(.*\n", rf"\g<0>        {statement}\n", text)
            self.assertEqual(count, 1)
        (self.folder / "adapter.py").write_text(text)
        return f"stdio:{sys.executable} -B {self.folder}/adapter.py"

    def planted(self, *traits: str, change: tuple[str, str] = ("", "")) -> str:
        """The store of planted_store.py, in whose code a text may be replaced."""
        text = (ROOT / "adapters/testing/planted_store.py").read_text()
        self.assertIn(change[0], text)
        (self.folder / "planted.py").write_text(text.replace(*change))
        return f"stdio:{sys.executable} -SB {self.folder}/planted.py {' '.join(traits)}"

    def faulty(self, fault: str) -> str:
        target = json.loads((ROOT / "harness/targets/reference.json").read_text())
        target["arguments"] += ["--fault", fault]
        (self.folder / "faulty.json").write_text(json.dumps(target))
        return "faulty.json"

    def saved_steps(self, output: str, replay_code: int) -> list[dict[str, Any]]:
        """Runs the printed command, and returns the steps of its file. At most ten are printed."""
        command = shlex.split(re.findall(r"To repeat these steps: (.*)", output)[0])
        run(*command, cwd=self.folder, code=replay_code)
        saved = json.loads(pathlib.Path(command[2]).read_text())
        for key in saved["keys"].values():
            self.assertNotIn(key, output)
        self.assertRegex(output, r"\n  1\. .*\n  2\. ")
        self.assertNotRegex(output, r"\n  11\. ")
        return saved["steps"]

    def wait_until(self, condition: Callable[[], bool]) -> None:
        deadline = time.monotonic() + 120
        while not condition():
            self.assertLess(time.monotonic(), deadline)
            time.sleep(0.02)
