"""A copy of nats-server whose blocks have another suffix is judged by its behaviour."""
import json
import pathlib
import unittest

from support import jetstream_client, program

ENCRYPTED = "jetstream/disk/encrypted"
# This script edits the configuration before it runs a server.
WRAPPER = """#!/bin/bash
for word; do [ "$last" = -c ] && sed -i '{edit}' "$word"; last=$word; done
exec {server} "$@"
"""


@unittest.skipUnless(jetstream_client.SERVER, "there is no nats-server")
class OwnFormatTest(program.ProgramTest):
    def setUp(self):
        super().setUp()
        self.renamed = self.folder / "renamed"
        original = pathlib.Path(jetstream_client.SERVER).read_bytes()
        self.renamed.write_bytes(original.replace(b".blk", b".seg"))
        self.renamed.chmod(0o755)
        self.declared = self.write("own.json", json.dumps(
            {"extends": "nats-server", "name": "renamed", "format": "own"}))

    def run_on(self, target, server, *arguments):
        code, report = self.report("run", *arguments, "--target", target, "--server", server)
        failures = [failure["requirement"] for failure in report["scorecard"]["failures"]]
        hints = [notice for notice in report["notices"] if '"format": "own"' in notice]
        return code, failures, len(hints), {one["id"]: one for one in report["scenarios"]}

    def wrapped(self, server, edit):
        return self.write("wrapper", WRAPPER.format(server=server, edit=edit), is_program=True)

    def test_it_passes_what_can_be_checked(self):
        expected = {ENCRYPTED: "pass", "jetstream/damage/flipped_bit": "pass",
                    "jetstream/disk/key_derivation": "skipped",
                    "jetstream/damage/bad_block_key": "skipped"}
        code, failures, hints, scenarios = self.run_on(self.declared, self.renamed, *expected)
        self.assertEqual((code, failures, hints), (0, [], 0))
        self.assertEqual({name: one["verdict"] for name, one in scenarios.items()}, expected)
        self.assertIn("not parsed", " ".join(scenarios[ENCRYPTED]["unchecked"]))

    def test_it_fails_if_it_ignores_its_key(self):
        careless = self.wrapped(self.renamed, r"/^ *\(key\|cipher\):/d")
        code, failures, _, _ = self.run_on(self.declared, careless, ENCRYPTED)
        self.assertEqual(code, 1)
        self.assertIn("J-encrypted", failures)

    def test_undeclared_files_give_one_hint(self):
        result = self.run_on("nats-server", self.renamed, ENCRYPTED, "jetstream/later/messages")
        self.assertEqual(result[:3], (0, [], 1))

    def test_key_files_that_do_not_open_give_one_failure_and_no_hint(self):
        other = self.wrapped(jetstream_client.SERVER, 's/^\\( *key: "\\)/\\1salt/')
        # A recording would find the key in the temporary file of sed.
        result = self.run_on("nats-server", other, ENCRYPTED, "jetstream/restart/three_starts",
                             "--no-recording")
        self.assertEqual(result[:3], (1, ["A-configured-key"], 0))

    def test_undeclared_blocks_that_cannot_be_read_give_one_failure(self):
        original = pathlib.Path(jetstream_client.SERVER).read_bytes()
        self.renamed.write_bytes(original.replace(b"%d.key", b"%d.kez"))
        result = self.run_on("nats-server", self.renamed, "jetstream/restart/three_starts")
        self.assertEqual(result[:3], (1, ["J-key-files"], 1))

    def test_another_format_is_refused(self):
        target = self.write("bad.json", '{"extends": "nats-server", "format": "mine"}')
        done = self.ended(64, "run", ENCRYPTED, "--target", target)
        self.assertIn('the only value is "own"', done.stderr)


if __name__ == "__main__":
    unittest.main()
