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

CMAKE, BUILD, COMPILER = sys.argv[1:4]
ROOT = pathlib.Path(__file__).resolve().parents[3]
ADAPTER = re.findall(r"```python\n(.*?)```", (ROOT / "docs/adapters.md").read_text(), re.DOTALL)[0]
TIMEOUT_S = 500


def run(*command, code=0, **options):
    done = subprocess.run(command, text=True, errors="replace", stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, timeout=TIMEOUT_S, check=False, **options)
    if done.returncode != code:
        raise AssertionError(f"{command} ended with {done.returncode}:\n{done.stdout}")
    return done.stdout


def is_in_use(folder):
    """Whether the folder is the working directory of any process."""
    for process in pathlib.Path("/proc").iterdir():
        with contextlib.suppress(OSError):
            if folder.samefile(process / "cwd"):
                return True
    return False


class InstalledProject(unittest.TestCase):
    @classmethod
    def build(cls, *options):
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
    def configure(cls, project, *options, code=0):
        return run(CMAKE, "-GNinja", "-S", project, "-B", project / "build", *options,
                   f"-DCMAKE_PREFIX_PATH={cls.prefix}", f"-DCMAKE_CXX_COMPILER={COMPILER}",
                   code=code)

    def setUp(self):
        self.folder, self.temporary = (
            pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) for _ in range(2))

    def setting(self, target, cases=3):
        return {"cwd": self.folder,
                "env": os.environ | {"ATREST_TARGET": target, "TMPDIR": str(self.temporary),
                                     "RC_PARAMS": f"seed=1 max_success={cases}"}}

    def check(self, target, tests, code=0, cases=3):
        output = run(self.program, f"--gtest_filter={tests}", "--gtest_also_run_disabled_tests",
                     code=code, **self.setting(target, cases))
        self.wait_until(lambda: not is_in_use(self.folder))
        self.assertEqual(list(self.temporary.iterdir()), [])
        return output

    def passes(self, target, tests, count, cases=3):
        output = self.check(target, tests, cases=cases)
        self.assertIn(f"[  PASSED  ] {count} test", output)
        self.assertEqual(list(self.folder.glob("*.json")), [])
        return output

    def adapter(self, **statements):
        """The guide's adapter, in which each named method begins with one more statement."""
        text = ADAPTER
        for method, statement in statements.items():
            text, count = re.subn(rf"def {method}\(.*\n", rf"\g<0>        {statement}\n", text)
            self.assertEqual(count, 1)
        (self.folder / "adapter.py").write_text(text)
        return f"stdio:{sys.executable} -B {self.folder}/adapter.py"

    def planted(self, *traits, change=("", "")):
        """The store of planted_store.py, in whose code a text may be replaced."""
        text = (ROOT / "adapters/testing/planted_store.py").read_text()
        self.assertIn(change[0], text)
        (self.folder / "planted.py").write_text(text.replace(*change))
        return f"stdio:{sys.executable} -SB {self.folder}/planted.py {' '.join(traits)}"

    def faulty(self, fault):
        target = json.loads((ROOT / "harness/targets/reference.json").read_text())
        target["arguments"] += ["--fault", fault]
        (self.folder / "faulty.json").write_text(json.dumps(target))
        return "faulty.json"

    def saved_steps(self, output, replay_code):
        """Runs the printed command, and returns the steps of its file. At most ten are printed."""
        command = shlex.split(re.search(r"To repeat these steps: (.*)", output)[1])
        run(*command, cwd=self.folder, code=replay_code)
        saved = json.loads(pathlib.Path(command[2]).read_text())
        for key in saved["keys"].values():
            self.assertNotIn(key, output)
        self.assertRegex(output, r"\n  1\. .*\n  2\. ")
        self.assertNotRegex(output, r"\n  11\. ")
        return saved["steps"]

    def wait_until(self, condition):
        deadline = time.monotonic() + 120
        while not condition():
            self.assertLess(time.monotonic(), deadline)
            time.sleep(0.02)
