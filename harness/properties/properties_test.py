"""The installed atrest::properties works outside the checkout.

Usage: properties_test.py CMAKE BUILD_DIRECTORY COMPILER [TEST...]
"""
import contextlib
import json
import os
import pathlib
import re
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import unittest

CMAKE, BUILD, COMPILER = sys.argv[1:4]
ROOT = pathlib.Path(__file__).resolve().parents[2]
ADAPTER = re.findall(r"```python\n(.*?)```", (ROOT / "docs/adapters.md").read_text(), re.DOTALL)[0]
TIMEOUT_S = 500
FAULTS = {
    "APlaintextStoreKeepsItsMessagesWhenItGetsAKey": "cipher/plain-not-detected",
    "MessagesSurviveACipherSwitch": "cipher/opens-as-selected",
    "AWrongKeyRevealsNothingAndDestroysNothing": "recovery/unreadable-channel-emptied",
    "RaftLogsHoldNoPlaintext": "raftlog/only-own-entries-sealed",
}
FETCHED = f"""include(FetchContent)
FetchContent_Declare(atrest SOURCE_DIR "{ROOT}")
FetchContent_MakeAvailable(atrest)
"""
HANG = "Path({!r}).touch(); __import__('signal').pause()"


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


class PropertiesTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        top = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        run(CMAKE, "--install", BUILD, "--prefix", top / "first")
        cls.prefix = (top / "first").rename(top / "moved here")
        cls.example = cls.prefix / "share/doc/atrest/examples/properties"
        project = shutil.copytree(ROOT / "harness/properties/testing", top / "project")
        cls.configure(project, f"-DEXAMPLE={cls.example}")
        run(CMAKE, "--build", project / "build")
        cls.program = project / "build/example/encryption_test"

    @classmethod
    def configure(cls, project, *options, code=0):
        return run(CMAKE, "-GNinja", "-S", project, "-B", project / "build", *options,
                   f"-DCMAKE_PREFIX_PATH={cls.prefix}", f"-DCMAKE_CXX_COMPILER={COMPILER}",
                   code=code)

    def setUp(self):
        self.folder, self.temporary = (
            pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) for _ in range(2))

    def setting(self, target):
        return {"cwd": self.folder,
                "env": os.environ | {"ATREST_TARGET": target, "TMPDIR": str(self.temporary),
                                     "RC_PARAMS": "seed=1 max_success=3"}}

    def check(self, target, tests, code=0):
        output = run(self.program, f"--gtest_filter={tests}", code=code, **self.setting(target))
        self.wait_until(lambda: not is_in_use(self.folder))
        self.assertEqual(list(self.temporary.iterdir()), [])
        return output

    def passes(self, target, tests, count):
        output = self.check(target, tests)
        self.assertIn(f"[  PASSED  ] {count} tests", output)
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

    def faulty(self, fault):
        target = json.loads((ROOT / "harness/targets/reference.json").read_text())
        target["arguments"] += ["--fault", fault]
        (self.folder / "faulty.json").write_text(json.dumps(target))
        return "faulty.json"

    def saved_steps(self, output, replay_code):
        """Runs the printed command, and returns the steps of its file."""
        command = shlex.split(re.search(r"To repeat these steps: (.*)", output)[1])
        run(*command, cwd=self.folder, code=replay_code)
        saved = json.loads(pathlib.Path(command[2]).read_text())
        for key in saved["keys"].values():
            self.assertNotIn(key, output)
        self.assertRegex(output, r"\n  1\. .*\n  2\. ")
        return saved["steps"]

    def wait_until(self, condition):
        deadline = time.monotonic() + 120
        while not condition():
            self.assertLess(time.monotonic(), deadline)
            time.sleep(0.02)

    def test_the_reference_passes(self):
        self.passes("reference", "-Failing.*", 6)

    def test_nats_server_passes_and_its_unrelated_defects_are_named(self):
        output = self.passes("nats-server", "Encryption.*:Library.*", 5)
        self.assertRegex(output, r"not counted: js-\d+")

    def test_the_adapter_of_the_guide_passes_without_a_cluster(self):
        output = self.passes(self.adapter(), "Encryption.*:Library.*-*Raft*", 4)
        self.assertIn("no switch was tested", output)

    def test_each_property_fails_on_its_fault_and_shrinks(self):
        for name, fault in FAULTS.items():
            with self.subTest(name):
                output = self.check(self.faulty(fault), f"*.{name}", code=1)
                self.assertRegex(output, r"Falsifiable after \d+ tests and \d+ shrink")
                self.assertRegex(output, r"Failed: \S")
                steps = self.saved_steps(output, replay_code=1)
                self.assertLessEqual(len(steps), 10)
                self.assertEqual([len(step["publish"]["payloads"])
                                  for step in steps if "publish" in step], [1])

    def test_generated_steps_shrink_to_those_that_the_fault_needs(self):
        output = self.check(self.faulty("sealing/plain-goes-on"), "*.APlaintextStore*", code=1)
        self.assertEqual([kind for step in self.saved_steps(output, 1) for kind in step],
                         ["start", "publish", "stop", "start", "publish", "read"])

    def test_plaintext_in_the_files_of_an_adapter_fails(self):
        target = self.adapter(append="Path(self.directory, 'copy').write_bytes(payload)")
        self.saved_steps(self.check(target, "Failing.Publish", code=1), replay_code=1)

    def test_a_failed_assertion_saves_the_smallest_case(self):
        steps = self.saved_steps(self.check("inproc", "Failing.OwnAssertion", code=1), 0)
        self.assertEqual(len(steps[1]["publish"]["payloads"]), 2)

    def test_a_key_in_an_answer_is_not_printed(self):
        target = self.adapter(open="self.key = settings.key",
                              append="raise ValueError('bad: ' + self.key.decode())")
        output = self.check(target, "Failing.Publish", code=1)
        self.assertIn("bad: <key>", output)
        self.assertNotIn("never print", output)

    def test_a_skipped_or_undecided_case_is_no_pass(self):
        self.assertRegex(self.check(self.adapter(), "*Raft*", code=1), r"Skipped: \S")
        self.assertRegex(self.check("./missing", "Failing.Publish", code=1), "Undecided: .*missing")
        self.assertIn("[  PASSED  ] 0 tests", self.check("./missing", "Encryption.*", code=1))
        refusing = self.adapter(open="raise ValueError('no')")
        self.assertRegex(self.check(refusing, "Failing.Publish", code=1), r"Undecided: \S")

    def test_the_time_limit_ends_a_case_which_is_not_shrunk(self):
        target = self.adapter(append=HANG.format(str(self.folder / "mark")))
        output = self.check(target, "Failing.TimeLimit", code=1)
        self.assertIn("Undecided: the time limit has passed", output)
        self.assertIn("Falsifiable after 1 tests\n", output)

    def test_a_signal_leaves_no_process_and_only_sigkill_leaves_files(self):
        for number in (signal.SIGTERM, signal.SIGKILL):
            mark = self.folder / number.name
            target = self.adapter(append=HANG.format(str(mark)))
            with subprocess.Popen([self.program, "--gtest_filter=Failing.Publish"],
                                  stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL,
                                  **self.setting(target)) as test:
                self.wait_until(mark.exists)
                test.send_signal(number)
                self.assertEqual(test.wait(TIMEOUT_S), -number)
            self.wait_until(lambda: not is_in_use(self.folder))
            if number == signal.SIGTERM:
                self.assertEqual(list(self.temporary.iterdir()), [])

    def test_only_a_project_that_asks_for_the_library_needs_its_packages(self):
        disabled = [f"-DCMAKE_DISABLE_FIND_PACKAGE_{name}=ON"
                    for name in ("Boost", "GTest", "nlohmann_json", "rapidcheck")]
        for text, code in ((FETCHED, 0), ("find_package(atrest REQUIRED COMPONENTS embedded)", 0),
                           ("find_package(atrest REQUIRED OPTIONAL_COMPONENTS properties)", 0),
                           ("find_package(atrest REQUIRED COMPONENTS properties)", 1)):
            (self.folder / "CMakeLists.txt").write_text(
                f"cmake_minimum_required(VERSION 3.25)\nproject(mine NONE)\n{text}\n")
            output = self.configure(self.folder, *disabled, code=code)
        self.assertIn("RapidCheck", output)

    def test_fetchcontent_builds_the_programs_unless_they_are_prebuilt(self):
        project = shutil.copytree(self.example, self.folder / "project")
        lists = project / "CMakeLists.txt"
        lists.write_text(re.sub(r"find_package\(atrest.*",
                                FETCHED + "atrest_find_properties(REQUIRED)", lists.read_text()))
        for prebuilt in ("", self.prefix):
            self.configure(project, f"-DATREST_PREBUILT={prebuilt}")
            commands = run("ninja", "-C", project / "build", "-t", "commands", "encryption_test")
            self.assertEqual("--target atrest atrest-server" in commands, not prebuilt)
            self.assertIn(f"{prebuilt or 'programs'}/bin/atrest", commands)
            self.assertIn(f"{prebuilt or ROOT / 'harness/properties'}/include", commands)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1] + sys.argv[4:])
