#!/usr/bin/env python3
"""A list of known failures keeps working when the suite grows: older_lists_test.py ATREST."""
import json
import shutil
import sys
import tarfile
import unittest

from support import program
from support.jetstream_client import SERVER, server_series, server_version

NEWER = "jetstream/config/empty_key"  # Since suite 0.3. It fails on every release.
OLDER = "jetstream/disk/encrypted"
PROMISES = program.ROOT / "fixtures/promises"


@unittest.skipUnless(SERVER, "there is no nats-server")
class OlderListsTest(program.ProgramTest):
    def setUp(self):
        super().setUp()
        version = server_version()
        self.old = program.ROOT / f"fixtures/promises/0.2.0/known_jetstream-{version}.txt"
        if not self.old.exists():
            self.skipTest(f"release 0.2 has no list for {version}")

    def run_with(self, code, known, *more, target="jetstream"):
        done = self.ended(code, "run", NEWER, OLDER, "--target", target, "--server", SERVER,
                          "--known-failures", known, *more)
        return " ".join(done.stdout.split())

    def test_the_shipped_list_applies_to_newer_scenarios_and_the_output_says_so(self):
        for target in ("jetstream", program.ROOT / "fixtures/promises/0.2.0/target_jetstream.json"):
            said = self.run_with(0, self.old, "--strict", target=target)
            self.assertIn("written for suite version 0.2", said)
            self.assertIn("scenarios/known_failures/jetstream-", said)

    def test_a_run_of_the_lists_own_suite_needs_no_other_list(self):
        self.assertNotIn("written for", self.ended(
            0, "run", OLDER, "--target", "jetstream", "--server", SERVER, "--known-failures",
            self.old, "--suite-version", "0.2").stdout)

    def test_an_empty_list_and_a_current_one_accept_nothing_more(self):
        self.run_with(1, self.write("empty.txt", ""))
        self.run_with(1, self.write("current.txt", "# Suite version: 0.3\n" + self.old.read_text()))


@unittest.skipUnless(SERVER, "there is no nats-server")
class StalledConsumerTest(program.ProgramTest):
    """Release 0.6 ended a refusal trial at a stalled consumer, so its lists lack what follows."""

    def setUp(self):
        super().setUp()
        self.old = program.ROOT / f"fixtures/promises/0.6.0/known_jetstream-{server_version()}.txt"
        if server_series() != (2, 10) or not self.old.exists():
            self.skipTest("this needs a release of 2.10 for which 0.6 has a list")

    def run_with(self, known, *more):
        code, document = self.report("run", "--strict", "jetstream/refusal/restart", "--server",
                                     SERVER, "--known-failures", known, *more)
        [scenario] = document["scenarios"]
        return code, {finding["defect"] for finding in [scenario, *scenario.get("findings", ())]}

    def test_the_shipped_list_accepts_the_later_losses(self):
        code, defects = self.run_with(self.old)
        self.assertEqual(code, 0)
        self.assertIn("js-88", defects)

    def test_suite_0_6_counts_only_the_earlier_loss(self):
        code, defects = self.run_with(self.old, "--suite-version", "0.6")
        self.assertEqual((code, defects & {"js-87", "js-88"}), (0, {"js-87"}))


class OwnVersionTest(program.ProgramTest):
    def setUp(self):
        super().setUp()
        self.release = self.ended(0, "--version").stdout.split()[-1]
        self.series = self.release.rpartition(".")[0]

    def test_an_update_records_it(self):
        known = self.folder / "known.txt"
        self.ended(0, "run", "--target", "inproc", "--known-failures", known, "--update",
                   "--root", self.root_with("crypto/tampering/detect_swap"))
        self.assertIn(f"# Suite version: {self.series}\n", known.read_text(),
                      "scenarios/version.txt must have the version of the program")

    def test_it_can_be_pinned_but_a_later_one_cannot(self):
        for code, version in ((0, self.series), (0, self.release), (64, "99.0")):
            self.ended(code, "run", "crypto/round_trip/aes_restart", "--target", "inproc",
                       "--suite-version", version)


class AdapterListTest(program.ProgramTest):
    SEALED = "crypto/any_format/payloads_are_sealed"

    def run_with(self, code, traits, known, *more):
        target = f"stdio:{sys.executable} -BS adapters/testing/journal_store.py {traits}"
        return " ".join(self.ended(code, "run", "--ci", self.SEALED, "--target", target,
                                   "--known-failures", known, *more).stdout.split())

    def test_a_list_of_an_earlier_release_covers_the_variants_of_its_entries(self):
        arguments = ("run", "--ci", "crypto/any_format/short_payloads", "--target",
                     f"stdio:{sys.executable} -BS {PROMISES}/0.5.0/own_store.py writes-key")
        self.ended(1, *arguments)
        for version in ("0.5", "0.7"):
            known = self.write("known.txt", f"# Suite version: {version}\n\n# See README.md\n"
                               "crypto/any_format/short_payloads H-key-on-disk # *\n")
            code, report = self.report(*arguments, "--known-failures", known)
            self.assertEqual((code, len(report["scenarios"])), (0, 4))

    def test_a_fault_that_only_a_newer_check_finds_fails_and_the_advice_helps(self):
        known = self.write("known.txt", "# Suite version: 0.6\n")
        self.assertRegex(self.run_with(1, "forgets", known),
                         "check that is new .*`--update`.*`--suite-version 0.6`")
        self.run_with(0, "forgets", known, "--suite-version", "0.6")
        current = self.write("current.txt", "# Suite version: 0.7\n")
        self.assertNotIn("check that is new", self.run_with(1, "forgets", current))


@unittest.skipUnless(SERVER, "there is no nats-server")
class OlderRootTest(program.ProgramTest):
    def unpacked(self, archive):
        with tarfile.open(archive) as packed:
            packed.extractall(self.folder)
        return self.folder / archive.name.removesuffix(".tar.xz")

    def test_the_root_of_each_release_passes_unpinned_and_with_its_own_version(self):
        roots = {path.parent.name: path for path in PROMISES.glob("*/root.tar.xz")}
        for release, archive in (roots | {"0.6": PROMISES / "0.7.0/root_of_0_6.tar.xz"}).items():
            root = self.unpacked(archive).rename(self.folder / release)
            for pin in ([], ["--suite-version", release]):
                done = self.ended(0, "run", "--ci", "jetstream/compaction/on_delete", "--server",
                                  SERVER, *pin, cwd=root)
                self.assertIn("checks of later releases were not made",
                              " ".join(done.stdout.split()))

    def test_an_entry_that_the_user_has_added_keeps_its_signature(self):
        root = self.unpacked(PROMISES / "0.7.0/root_of_0_6.tar.xz")
        register = root / "scenarios/defects.json"
        register.write_text(register.read_text().replace('"id": "js-19"', '"id": "ours-1"'))
        key = "no_key" if server_series() == (2, 9) else "wrong_key"
        history = root / f"scenarios/jetstream/keys/{key}_and_stream_made.json"
        path = self.folder / "report.json"
        program.atrest("replay", self.write("mine.json", history.read_text()), "--root", root,
                       "--server", SERVER, "--json-file", path)
        self.assertEqual(json.loads(path.read_text())["scenarios"][0]["defect"], "ours-1")


@unittest.skipUnless(SERVER, "there is no nats-server")
class VariantsTest(program.ProgramTest):
    def test_every_kind_of_target_runs_a_variant_on_request(self):
        for target, name in (("nats-server", "jetstream/old/restart/three_starts@AES+kill"),
                             ("inproc", "crypto/round_trip/default_cipher@CHACHA+kill")):
            code, report = self.report("run", name, "--target", target)
            [one] = report["scenarios"]
            self.assertEqual((code, one["id"]), (0, name))
            self.assertRegex("\n".join(one["trace"]), "(?s)cipher=(AES|CHACHA).*kill")
        self.ended(64, "run", "crypto/tampering/detect_tag+kill", "--target", "inproc")

    def test_a_pinned_suite_keeps_its_selection_of_variants(self):
        root = self.folder / "root"
        shutil.copytree(program.ROOT / "scenarios", root / "scenarios")
        for name in ("fixtures", "harness"):
            (root / name).symlink_to(program.ROOT / name)
        name = "crypto/round_trip/several_channels"
        (root / "scenarios/variants.txt").write_text(f"{name}+cold\n")
        for pin, marks in (([], "+cold"), (["--suite-version", "0.8"], "+read+kill")):
            code, report = self.report("run", "--ci", f"{name}*", "--target", "inproc", "--root",
                                       root, *pin)
            ran = {one["id"] for one in report["scenarios"] if one["verdict"] == "pass"}
            self.assertEqual((code, ran), (0, {name, name + marks}))


if __name__ == "__main__":
    unittest.main()
