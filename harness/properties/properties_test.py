"""The installed atrest::properties works outside the checkout, also for tests of release 0.9.

Usage: properties_test.py CMAKE BUILD_DIRECTORY COMPILER [TEST...]
"""
import re
import shutil
import signal
import subprocess
import sys
import unittest

from testing.installed_project import ROOT, TIMEOUT_S, InstalledProject, is_in_use, run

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
LEAKING = """#!/bin/sh
grep -qs prev_ -- "$@" || echo "leak: Zq81 never print this key" >&2
exec {} "$@"
"""


class PropertiesTest(InstalledProject):
    @classmethod
    def setUpClass(cls):
        cls.build(f"-DCHECKOUT={ROOT}")

    def test_the_tests_of_the_library_and_of_the_guide_pass_on_the_reference(self):
        tests = "MyServer.*:Library.*:Sequences.*:Steps.*:Nodes.*"
        self.passes("reference", tests, 13, cases=1)

    def test_the_adapter_of_the_guide_passes_and_skips_what_it_lacks(self):
        tests = "*.APlaintext*:*CipherSwitch*:*.AWrongKeyRev*:Library.*:*ChangedByte*:*Durable*"
        output = self.passes(self.adapter(), tests, 5, cases=1)
        self.assertIn("no switch was tested", output)
        self.assertIn("[  SKIPPED ] Encryption.ADurableConsumerKeepsItsPosition", output)

    def test_a_step_that_the_target_lacks_skips_the_test(self):
        output = self.passes("reference", "Lacking.*", 1, cases=1)
        self.assertIn("[  SKIPPED ] Lacking.AStepOfJetstream", output)

    def test_the_files_of_a_stop_are_exact_if_they_are_sparse(self):
        target = self.planted("padded", change=("BYTES = 1 << 18", "BYTES = 1 << 21"))
        self.passes(target, "Sparse.*", 1)

    def test_an_own_format_that_delivers_a_changed_byte_fails(self):
        output = self.check(self.planted("unauthenticated"), "*ChangedByte*", code=1)
        self.saved_steps(output, replay_code=1)

    def test_the_experiments_follow_the_features_of_a_case(self):
        for traits, test, requirement in (
                (["constant-key"], "*BytesOnDisk*", "A-key-dependent"),
                (["envelope", "leftover-key"], "*.ARotation*", "H-old-key")):
            with self.subTest(requirement):
                output = self.check(self.planted(*traits), test, code=1, cases=1)
                self.assertIn(f"not the experiment for {requirement}", output)

    def test_the_text_of_a_target_stays_text(self):
        refusal = r"'\x1b[31mno such key\n::error::a second line'"
        target = self.planted(change=('"the key is wrong or missing"', refusal))
        output = self.check(target, "Failing.QuotedAnswer", code=1)
        self.assertIn("no such key", output)
        self.assertNotRegex(output, r"\x1b|\n *::")

    def test_each_property_fails_on_its_fault_and_shrinks(self):
        for name, fault in FAULTS.items():
            with self.subTest(name):
                output = self.check(self.faulty(fault), f"Encryption.{name}", code=1)
                self.assertRegex(output, r"Falsifiable after \d+ tests and \d+ shrink")
                self.assertRegex(output, r"Failed: \S")
                steps = self.saved_steps(output, replay_code=1)
                self.assertLessEqual(len(steps), 10)
                self.assertEqual([len(step["publish"]["payloads"])
                                  for step in steps if "publish" in step], [1])

    def test_generated_steps_shrink_to_those_that_the_fault_needs(self):
        target = self.faulty("sealing/plain-goes-on")
        output = self.check(target, "Encryption.APlaintext*", code=1, cases=30)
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
        self.assertIn("bad: <key1>", output)
        self.assertNotIn("never print", output)

    def test_a_skipped_or_undecided_case_is_no_pass(self):
        self.assertRegex(self.check(self.adapter(), "Failing.WithoutNodes", code=1), r"Skipped: \S")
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
                    for name in ("GTest", "nlohmann_json", "rapidcheck")]
        for text, code in ((FETCHED, 0), ("find_package(atrest REQUIRED COMPONENTS embedded)", 0),
                           ("find_package(atrest REQUIRED OPTIONAL_COMPONENTS properties)", 0),
                           ("find_package(atrest REQUIRED COMPONENTS properties)", 1)):
            (self.folder / "CMakeLists.txt").write_text(
                f"cmake_minimum_required(VERSION 4.4)\nproject(mine NONE)\n{text}\n")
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


class JetstreamTest(InstalledProject):
    @classmethod
    def setUpClass(cls):
        cls.build(f"-DCHECKOUT={ROOT}")

    def test_a_last_read_with_a_wrong_key_is_left_to_the_assertions(self):
        self.passes("nats-server", "WrongKey.*:*NoByte", 4, cases=1)
        self.assertIn("RC_ASSERT", self.check("nats-server", "Failing.WrongKeyReads", code=1))

    def test_neither_an_assertion_nor_a_skip_hides_a_leak(self):
        leaking = self.folder / "leaking"
        leaking.write_text(LEAKING.format(shutil.which("nats-server")))
        leaking.chmod(0o755)
        # Release 2.9 skips the rotation.
        for test in ("WrongKey.ReadsNothing", "Failing.RotationAfterALeak"):
            output = self.check(str(leaking), test, code=1, cases=1)
            self.assertRegex(output, r"Failed: .*H-secret-in-log")

    def test_an_option_that_jetstream_lacks_skips_the_test(self):
        output = self.passes("nats-server", "Lacking.AnOption*", 0, cases=1)
        self.assertIn("[  SKIPPED ] Lacking.AnOptionOfNatsStreaming", output)

    def test_nats_server_passes_and_its_unrelated_defects_are_named(self):
        tests = "*.APlaintext*:*.RaftLogs*:*.ARotation*:*.AChangedByte*:*.ADurable*"
        output = self.check("nats-server", tests, cases=1)
        self.assertRegex(output, r"\[  PASSED  \] [45] tests")  # Release 2.9 cannot rotate keys.
        self.assertRegex(output, r"not counted: js-\d+")


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1] + sys.argv[4:])
