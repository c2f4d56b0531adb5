"""A scenario passes only with its stated effects on blocks: block_effects_test.py ATREST."""
import json
import unittest

from support import jetstream_client, program

START = {"start": {"key_option": "K"}}
STOP = {"stop": {}}
# Each of the blocks 1 to 3 gets two messages, and block 4 gets the seventh.
FILLED = [{"make_stream": {"stream": "S", "max_bytes": 120000}},
          {"publish": {"channel": "S", "payloads": [{"series": "order number", "count": 7}]},
           "fills": {"stream": "S", "blocks": 3}}]


def removing(*sequences):
    return {"remove_messages": {"stream": "S", "sequences": sequences},
            "reaches": {"effect": "removed", "stream": "S"}}


@unittest.skipUnless(jetstream_client.SERVER, "there is no nats-server")
class BlockEffectsTest(program.ProgramTest):
    def verdict_of(self, steps, expect="model", target="nats-server", start=START):
        root = self.folder / "root" if (self.folder / "root").exists() else self.root_with()
        (root / "scenarios/own.json").write_text(json.dumps({
            "title": "Blocks", "requirement": ["J-kept"], "suite": "conformance", "level": "MUST",
            "needs": ["file", "jetstream"], "keys": {"K": "the key of today, 32 bytes long!"},
            "steps": [start, *FILLED, *steps], "expect": expect}))
        self.code, report = self.report("run", "own", "--root", root, "--target", target,
                                        "--server", jetstream_client.SERVER, "--no-recording")
        return report["scenarios"][0]

    def test_a_scenario_passes_only_with_its_effect(self):
        self.assertEqual(self.verdict_of([removing(1, 2), STOP])["verdict"], "pass")
        # With a key, the leaks of 2.9 would decide the exit code.
        missed = self.verdict_of([removing(1), STOP], start={"start": {}})
        self.assertEqual((self.code, missed["verdict"]), (3, "skipped"))
        self.assertRegex(missed["message"], "^not checked: .* step 4 did not remove 1 block of S")

    def test_an_effect_after_the_next_stop_does_not_count(self):
        later = [STOP, START, {"remove_messages": {"stream": "S", "sequences": [2]}}]
        self.assertEqual(self.verdict_of([removing(1), *later])["verdict"], "skipped")

    def test_an_opaque_format_is_not_asked_for_the_effect(self):
        own = self.write("own.json", json.dumps(
            {"extends": "nats-server", "name": "opaque", "format": "own"}))
        verdict = self.verdict_of([removing(1), STOP], target=own)
        self.assertEqual(verdict["verdict"], "pass")
        self.assertIn("stated effects on blocks", " ".join(verdict["unchecked"]))

    def test_blocks_are_found_by_their_names(self):
        def cut(size, **block):
            return {"op": "truncate", "file": {"stream": "S", **block}, "size": size}

        steps = [removing(1, 2), STOP,
                 {"tamper": [cut(2, block="first"), cut(3, block=5), cut(4, block="last"),
                             cut(5, block=6, key=True)]},
                 {"inspect": {}, "as": "disk"}]
        sizes = {f"jetstream/$G/streams/S/msgs/{name}": size
                 for name, size in (("2.blk", 2), ("3.blk", 3), ("4.blk", 4), ("3.key", 5))}
        verdict = self.verdict_of(steps, [{"step": "disk", "sizes": sizes}])
        self.assertEqual(verdict["verdict"], "pass", verdict["message"])


if __name__ == "__main__":
    unittest.main()
