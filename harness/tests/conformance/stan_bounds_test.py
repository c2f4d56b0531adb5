#!/usr/bin/env python3
"""A known defect of NATS Streaming hides no larger loss: stan_bounds_test.py ATREST."""
import json
import pathlib
import shlex
import unittest

from support.program import ATREST, ProgramTest

REFERENCE = pathlib.Path(ATREST).with_name("atrest-server")
# FAULT strikes in the store before the start whose number, counted from 0, is START.
WRAPPER = r"""#!/bin/bash
for a; do [ "$before" = -dir ] && store=$a; before=$a; done
[ -n "$store" ] || exec SERVER "$@"
mkdir -p "$store"
starts=$(cat "$store.starts" 2>/dev/null || echo 0)
echo $((starts + 1)) >"$store.starts"
[ "$starts" != START ] || (cd "$store" && { FAULT; }) 2>/dev/null
exec SERVER "$@"
"""
# Each fault leaves the listed message as it is. The members are the defect, the scenario, the start
# before which the fault strikes, the fault, and the first message that it costs.
LARGER_LOSSES = [
    ("stan-2", "crypto/wrong_key/refused_at_start", 2, "rm foo/msgs.*", "foo:1"),
    ("stan-3", "crypto/ideal/looks_sealed", 2, "rm foo/msgs.*", "foo:1"),
    ("stan-5", "crypto/tampering/detect_tail_of_both_files", 1, "rm foo/msgs.*", "foo:1"),
    ("stan-5", "crypto/tampering/detect_slice_lost", 1, "rm foo/msgs.3.*", "foo:5"),
    ("stan-5", "crypto/tampering/detect_channel_removed", 0, "rm -r foo", "foo:1"),
]


class StanBoundsTest(ProgramTest):
    def target(self, start, fault):
        text = WRAPPER.replace("SERVER", shlex.quote(str(REFERENCE))).replace("FAULT", fault)
        return ("--target", "reference", "--server",
                self.write("wrapper", text.replace("START", str(start)), True))

    def test_a_larger_loss_fails_the_job(self):
        for defect, name, start, fault, lost in LARGER_LOSSES:
            with self.subTest(name):
                code, stock = self.report("run", "--ci", name, *self.target(start, ":"))
                self.assertEqual((code, stock["scenarios"][0]["defect"]), (0, defect))
                code, worse = self.report("run", "--ci", name, *self.target(start, fault))
                [scenario] = worse["scenarios"]
                self.assertEqual((code, scenario["message"]), (1, stock["scenarios"][0]["message"]))
                self.assertIn(f"beyond the known defect {defect}: acknowledged messages are lost: "
                              f"{lost}", json.dumps(scenario["findings"]))

    def test_a_saved_run_is_judged_alike(self):
        _, name, start, fault, _ = LARGER_LOSSES[0]
        arguments, kept = ("run", "--ci", name, *self.target(start, fault)), self.folder / "kept"
        self.ended(1, *arguments, "--keep", kept)
        self.assertIn("beyond the known defect stan-2", self.ended(1, "judge", kept).stdout)

    def test_a_refused_start_leaves_the_extent_unknown(self):
        code, document = self.report("run", "--ci", LARGER_LOSSES[0][1],
                                     *self.target(2, ": >foo/msgs.1.dat"))
        self.assertEqual((code, document["scenarios"][0]["verdict"]), (2, "undecided"))


if __name__ == "__main__":
    unittest.main()
