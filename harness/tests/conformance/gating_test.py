#!/usr/bin/env python3
"""Shards, updates of a list and unmeasured builds: gating_test.py PATH-TO-ATREST."""
import pathlib
import re
import shlex
import shutil
import unittest

from support.jetstream_client import SERVER, server_series
from support.program import ATREST, ProgramTest, shell

REFERENCE = pathlib.Path(ATREST).with_name("atrest-server")
PASSES = "crypto/round_trip/aes_restart"
SWAP = "crypto/tampering/detect_swap"
WORKLOAD = "crash/stan/new_store"
SELECTION = ("--ci", "--target", "reference", PASSES, SWAP, "crypto/ideal/empty_key", WORKLOAD,
             "crypto/cipher_switch/aes_to_chacha", "jetstream/disk/encrypted")
# Takes another version, and may misbehave before each start.
WRAPPER = r"""#!/bin/bash
[ "$1" != -v ] || exec echo "nats-server: v{version}"
for a; do [ "$before" = -c ] && conf=$a; before=$a; done
store=$(printf %b "$(sed -n 's/^ *store_dir: "\(.*\)"/\1/p' "${{conf:-/dev/null}}")")
{fault}
exec {server} "$@"
"""
# It runs $server, and then restores the key file that js-22 overwrites at a stop.
RESTORING = r"""key=$store/jetstream/\$G/streams/ORDERS/meta.key
[ -e "$key" ] || exec "$server" "$@"
saved=$(base64 "$key")
"$server" "$@" &
trap 'kill -TERM $!' TERM INT
while kill -0 $! 2>/dev/null; do wait $!; done
base64 -d <<<"$saved" >"$key"
exit
"""


def outcome_of(document):
    return (document["exit"], document["scorecard"], document["departures"],
            [(one["id"], one["verdict"], one["known"]) for one in document["scenarios"]])


class ShardsTest(ProgramTest):
    def shard(self, name, index, *more):
        path = self.folder / name
        self.report("run", *SELECTION, "--shard", index, "--results", path, *more)
        return path

    def test_joined_shards_are_the_whole_run(self):
        stale = self.write("stale.txt", f"# See README.md\n{PASSES} # it has failed\n")
        for code, more in ((0, ()), (1, ("--known-failures", stale))):
            whole = self.report("run", *SELECTION, *more)[1]
            shards = [self.shard(f"{i}.json", f"{i}/3", *more) for i in (2, 0, 1)]
            self.assertEqual(outcome_of(self.report("judge", *shards)[1]), outcome_of(whole))
            self.assertEqual(whole["exit"], code)

    def test_a_missing_or_foreign_shard_is_no_pass(self):
        first, kept = self.shard("0.json", "0/2"), self.folder / "kept"
        self.report("run", *SELECTION, "--shard", "1/2", "--keep", kept)
        self.assertIn("shard 0/2 is missing", self.ended(2, "judge", kept).stdout)
        for path in kept.iterdir():
            if path.is_dir():
                shutil.rmtree(path)
        self.ended(0, "judge", first, kept)
        self.assertIn("both shard 0/2", self.ended(64, "judge", first, kept, first).stderr)
        rebuilt = self.write("new", f'#!/bin/sh\nexec {shlex.quote(str(REFERENCE))} "$@"\n', True)
        for difference, more in (("build", ("--server", rebuilt)), ("options", ("--seed", 2)),
                                 ("list", ("--known-failures", "none")),
                                 ("suite", ("crypto/options/no_key",))):
            other = self.shard("1.json", "1/2", *more)
            self.assertIn(f"in the {difference}", self.ended(64, "judge", first, other).stderr)
        self.assertIn("--results", self.ended(64, "judge", self.folder / "report.json").stderr)
        (kept / "results.json").unlink()
        self.assertIn("no results.json", self.ended(64, "judge", kept).stderr)


class UpdateTest(ProgramTest):
    def test_a_selection_changes_only_its_own_entries(self):
        others = "crypto/ideal/downgrade # another\ncrypto/ideal/empty_key H-empty-key # *\n"
        known = self.write("known.txt", f"# See README.md\n{others}{PASSES} # gone\n")
        arguments = ("run", "--target", "inproc", "--known-failures", known, PASSES, SWAP)
        self.ended(1, *arguments)
        changes = re.findall(r"(?m)^(added|dropped|changed|kept)\b.*?: (\S+)",
                             self.ended(0, *arguments, "--update").stdout)
        self.assertEqual(set(changes), {("added", "stan-12"), ("dropped", PASSES)})
        self.ended(0, *arguments)
        self.assertIn(f"# See README.md\n{others}", known.read_text())

    def test_the_results_of_a_failed_job_are_enough(self):
        known, results = self.folder / "known.txt", self.folder / "results.json"
        job = ("run", "--ci", "--target", "reference", "--fault", "crash/ext4-acked-before-sync",
               "crash/stan/publish", SWAP)
        self.ended(1, *job, "--results", results)
        self.ended(1, "judge", results)
        self.ended(0, "judge", results, "--known-failures", known, "--update")
        self.ended(0, *job, "--known-failures", known)
        # That job has not shown the defect of this workload.
        self.ended(1, "run", "--ci", "--target", "reference", WORKLOAD, "--known-failures", known)

    def test_what_cannot_be_updated_is_refused(self):
        known = ("--known-failures", self.folder / "known.txt")
        self.ended(64, "run", "--target", "inproc", SWAP, "--update")
        self.ended(64, "run", "--target", "inproc", "--shard", "0/2", "--update", *known)
        self.ended(64, "judge", self.folder, "--update")


@unittest.skipUnless(SERVER, "there is no nats-server")
class UnmeasuredTest(ProgramTest):
    """The installed server stands in for a development build of the next series."""
    # It shows js-19 on every release.
    KNOWN = "jetstream/bystanders/wrong_key"

    def build(self, fault="", version=""):
        minor = {12: 14}.get(server_series()[1], server_series()[1] + 1)
        text = WRAPPER.format(version=version or f"2.{minor}.0-dev", fault=fault,
                              server=shlex.quote(str(SERVER)))
        return "--ci", "--server", self.write("build", text, True)

    def test_a_fixed_defect_is_accepted_unless_a_list_objects(self):
        fixed = {(2, 9): "jetstream/ciphers/keeps_acks",
                 (2, 10): "jetstream/kill/before_first_index",
                 (2, 14): "jetstream/purges/one_of_two_filters"}.get(server_series())
        if not fixed:
            self.skipTest("the test knows no scenario that the next series has fixed")
        code, document = self.report("run", *self.build(), fixed)
        self.assertEqual((code, document["scenarios"][0]["verdict"]), (0, "fail"))
        self.assertTrue(document["scenarios"][0]["defect"])
        self.assertIn("cannot tell whether such a defect has returned", str(document["notices"]))
        known = self.write("known.txt", "")
        self.ended(1, "run", *self.build(), fixed, "--known-failures", known)

    def test_a_defect_fails_a_version_that_is_beyond_its_range(self):
        # These are js-49 and js-22.
        known = {(2, 9): ("jetstream/cluster/slow/subject_purge_replayed", "2.9.17", "2.9.18"),
                 (2, 10): ("jetstream/kill/before_first_index", "2.11.11", "2.11.12")}
        if server_series() not in known:
            self.skipTest("the test knows no defect of this series with an exact end")
        scenario, last, fixed = known[server_series()]
        for code, version in ((0, last), (0, fixed + "-RC.1"), (1, fixed), (1, fixed + "-fork")):
            self.ended(code, "run", *self.build(version=version), scenario)

    def test_a_fix_is_named_only_if_the_version_of_the_baseline_can_have_the_defect(self):
        if server_series() != (2, 10):
            self.skipTest("the test needs a server with js-22")
        fixed = self.build(f"server={shlex.quote(str(SERVER))}\n{RESTORING}", "2.11.13")[-1]
        fixed = fixed.rename(self.folder / "fixed")
        for version, defect in (("2.11.11", "js-22"), ("2.11.13-dev", "js-22"),
                                ("2.11.12", ""), ("2.11.12-fork", "")):
            with self.subTest(version):
                code, document = self.report("run", "jetstream/kill/before_first_index",
                                             "--server", fixed,
                                             "--baseline", self.build(version=version)[-1])
                named = {fix["defect"] for fix in document["scorecard"]["fixes"]}
                self.assertEqual((code, named), (0, {defect}))

    def test_more_harm_fails_and_the_printed_command_accepts_it(self):
        self.ended(0, "run", *self.build(), self.KNOWN)
        worse = self.build('[ -z "$store" ] || rm -f "$store"/jetstream/*/streams/OTHER/msgs/*.blk')
        output = self.ended(1, "run", *worse, self.KNOWN, "--keep", self.folder / "kept").stdout
        [command] = re.findall(r"(?m)^ +(atrest judge .* --update)$", output)
        done = shell(f"cd {shlex.quote(str(self.folder))} && {command}")
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.ended(0, "run", *worse, self.KNOWN, "--known-failures", self.folder / "known.txt")

    def test_an_option_that_the_build_lacks_skips_its_scenario(self):
        lacking = self.build('if grep -qs max_concurrent_io "$conf"; then\n'
                             '  echo "c:9:2: unknown field \\"max_concurrent_io\\"" >&2\n'
                             '  exit 1\nfi')
        code, document = self.report("run", *lacking, "jetstream/corpus/1024", self.KNOWN)
        self.assertEqual((code, document["scenarios"][1]["verdict"]), (0, "skipped"))


if __name__ == "__main__":
    unittest.main()
