"""The installed examples build outside the checkout, and their properties find planted faults.

Usage: example_test.py CMAKE BUILD_DIRECTORY COMPILER [TEST...]
"""
import pathlib
import re
import sys
import unittest

from testing.installed_project import BUILD, InstalledProject, run

# A library that was built with a sanitizer links only with programs that have it too.
CACHE = pathlib.Path(BUILD, "CMakeCache.txt").read_text()
IS_SANITIZED = re.search(r"\nATREST_SANITIZE:\w+=.", CACHE) is not None


class ExampleTest(InstalledProject):
    @classmethod
    def setUpClass(cls):
        cls.build(f"-DEMBEDDED={not IS_SANITIZED}")

    def finds(self, name, faulty, reason, replay_code=1):
        text = (self.example / "encryption_test.cc").read_text()
        code = re.search(rf"RC_GTEST_PROP\(Encryption, {name},.*?\n}}", text, re.DOTALL)
        self.assertLessEqual(len(code[0].splitlines()), 15)
        output = self.check(faulty, f"*.{name}", code=1, cases=2)
        self.assertIn(reason, output)
        self.saved_steps(output, replay_code)

    def test_the_properties_pass_on_correct_servers(self):
        tests = "*.TwoServers*:*.TheBytes*:*.AChangedByte*:*.OneNode*:*.ADurable*:*NoByte"
        self.passes("reference", tests, 6, cases=1)
        self.passes(self.planted("envelope"), "*.ARotation*", 1, cases=1)

    def test_two_servers_agree(self):
        self.finds("TwoServersAgree", self.faulty("key/raft-key-after-recovery"), "Failed: ")

    def test_the_bytes_on_disk_reveal_nothing(self):
        self.finds("TheBytesOnDiskRevealNothing", self.faulty("sealing/preview-behind"), "Failed: ")

    def test_a_wrong_key_changes_no_byte(self):
        refusal = 'raise Refused("the key is wrong or missing")'
        counts = (refusal, f'self.write("attempts", b"1"); {refusal}')
        self.finds("AWrongKeyChangesNoByte", self.planted(change=counts), "after == before",
                   replay_code=0)

    def test_a_rotation_keeps_all_messages(self):
        forgets = ("self.lock(key, data_key)", "self.lock(key, os.urandom(KEY_BYTES))")
        self.finds("ARotationKeepsAllMessages", self.planted("envelope", change=forgets),
                   "Failed: ")

    def test_a_changed_byte_is_never_delivered(self):
        self.finds("AChangedByteIsNeverDelivered", self.faulty("cipher/tag-unchecked"),
                   "was not published")

    def test_one_node_with_another_key_does_no_harm(self):
        self.finds("OneNodeWithAnotherKeyDoesNoHarm", self.faulty("nodes/wrong-key-accepted"),
                   "Failed: ")

    def test_a_durable_consumer_keeps_its_position(self):
        self.finds("ADurableConsumerKeepsItsPosition", self.faulty("recovery/acks-lost-at-stop"),
                   "lost its position")

    def test_a_constant_nonce_fails(self):
        output = self.check(self.planted("fixed-iv"), "*BytesOnDisk*", code=1, cases=1)
        self.assertIn("equal ciphertexts for equal plaintext", output)
        self.saved_steps(output, replay_code=1)

    def test_without_the_filter_rapidcheck_finds_stan_3(self):
        output = self.check("inproc", "*.DISABLED_AnyPlaintext*", code=1, cases=100)
        self.assertIn("(known defect stan-3)", output)
        payload, = self.saved_steps(output, replay_code=1)[1]["publish"]["payloads"]
        self.assertIn(payload["hex"][:2], ("01", "02"))

    @unittest.skipIf(IS_SANITIZED, "the test `packaging` builds this example with the sanitizer")
    def test_the_example_of_the_embedded_server_links_and_passes(self):
        output = run(self.programs / "embedded/wrong_key_test", cwd=self.folder)
        self.assertIn("[  PASSED  ] 1 test", output)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1] + sys.argv[4:])
