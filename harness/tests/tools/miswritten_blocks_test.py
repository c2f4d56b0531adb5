"""Every command that reads blocks, on those that real servers have written but cannot read."""
import json
import tarfile
import unittest

from support import program

KEY = ("--key", "a-long-enough-key")


class MiswrittenBlocksTest(program.ProgramTest):
    def setUp(self):
        super().setUp()
        with tarfile.open(program.ROOT / "fixtures/jetstream/used/miswritten-blocks.tar.xz") as tar:
            tar.extractall(self.folder)
        self.cases = sorted(self.folder.iterdir())
        self.assertEqual(len(self.cases), 11)

    def assert_holds_all(self, case, source, *key):
        lines = map(json.loads, self.ended(0, "export", source, *key).stdout.splitlines())
        found = {str(line["sequence"]): line["payload"] for line in lines}
        self.assertEqual(found, json.loads((case / "acknowledged.json").read_text()))

    def test_inspect_names_the_cause_and_export_gives_every_message(self):
        for case in self.cases:
            with self.subTest(case.name):
                done = self.ended(1, "inspect", case / "store", *KEY, "--check", "--json")
                ids = {finding["id"] for finding in json.loads(done.stdout)["analysis"]["findings"]}
                is_mixed = case.name.startswith("mixed")
                self.assertIn("interrupted-encryption" if is_mixed else "miswritten-block", ids)
                self.assertFalse(ids & {"undecipherable-block", "damaged-block", "truncated-block"})
                self.assert_holds_all(case, case / "store", *KEY)

    def test_rescue_and_reseal_write_a_safe_store_with_every_message(self):
        new_key = self.write("new.key", "the next key")
        for case in self.cases:
            with self.subTest(case.name):
                key = () if case.name.endswith("plain") else KEY
                self.ended(0, "rescue", case / "store", *key, "--out", case / "rescued")
                self.ended(0, "inspect", case / "rescued", *key, "--check")
                self.assert_holds_all(case, case / "rescued", *key)
                self.ended(0, "reseal", case / "store", *key, "--new-key-file", new_key,
                           "--out", case / "resealed")
                self.ended(0, "inspect", case / "resealed", "--key-file", new_key, "--check")
                self.assert_holds_all(case, case / "resealed", "--key-file", new_key)

    def test_a_backup_has_every_message(self):
        for case in self.cases:
            with self.subTest(case.name):
                self.ended(0, "backup", case / "store", *KEY, "--out", case / "backup")
                self.assert_holds_all(case, case / "backup")

    def test_audit_passes_only_what_is_encrypted(self):
        for case in self.cases:
            with self.subTest(case.name):
                has_plaintext = case.name.startswith("mixed") or case.name.endswith("plain")
                self.ended(1 if has_plaintext else 0, "audit", case / "store", *KEY)

    def test_audit_fails_a_plaintext_block_without_header_beside_a_key_file(self):
        block = "store/jetstream/$G/streams/S/msgs/1.blk"
        (self.folder / "purged-plain" / block).replace(self.folder / "purged-aes" / block)
        self.ended(1, "audit", self.folder / "purged-aes/store", *KEY)


if __name__ == "__main__":
    unittest.main()
