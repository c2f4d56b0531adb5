#!/usr/bin/env python3
"""What the releases of atrest stored still opens: stored_formats_test.py ATREST.

Each test opens the files of one format in fixtures/stored, from all releases that have one there.
"""
import base64
import contextlib
import hashlib
import json
import os
import pathlib
import shutil
import subprocess
import unittest

from support import ROOT, program, stan_store, stored
from support.jetstream_client import SERVER, Client, Server, server_version

ROUND_TRIP = "crypto/round_trip/aes_restart"
GOLDEN = (ROOT / "fixtures/jetstream/2.15.1/aes/store", "--key", "golden-key-1")
needs_server = unittest.skipUnless(SERVER, "there is no nats-server")


def members(value, path=""):
    """The paths of all members of a JSON value."""
    if isinstance(value, list):
        return {it for item in value for it in members(item, path)}
    if not isinstance(value, dict):
        return set()
    return {it for name, item in value.items()
            for it in (f"{path}/{name}", *members(item, f"{path}/{name}"))}


class StoredTest(program.ProgramTest):
    def files(self, pattern):
        """Yields a copy of each matching file, or the folder in each matching archive."""
        paths = sorted(stored.STORED.glob(f"*/{pattern}"))
        self.assertTrue(paths, pattern)
        for path in paths:
            to = self.folder / path.parent.name / path.name
            to.mkdir(parents=True)
            is_archive = path.name.endswith(".tar.xz")
            yield stored.unpacked(path, to) if is_archive else pathlib.Path(shutil.copy(path, to))


class HarnessTest(StoredTest):
    def test_a_saved_run_has_the_verdicts_that_it_recorded(self):
        for run in self.files("kept_*.tar.xz"):
            recorded = {path.parent.relative_to(run).as_posix():
                        json.loads(path.read_text())["verdict"]["message"]
                        for path in run.rglob("kept.json")}
            _, report = self.report("judge", run, "--known-failures", "none")
            self.assertEqual({one["id"]: one["message"]
                              for one in report["scenarios"]}, recorded, run)

    def test_the_known_defects_of_a_saved_run_stay_accepted(self):
        shipped = ROOT / "scenarios/known_failures/jetstream-2.10.27.txt"
        run = stored.unpacked(stored.STORED / "0.11.0/kept_jetstream.tar.xz", self.folder)
        for code, known in ((0, shipped), (1, "none")):
            self.ended(code, "judge", run, "--known-failures", known)

    def test_a_report_has_the_members_of_its_scorecard(self):
        _, report = self.report("run", "--ci", ROUND_TRIP, "crypto/tampering/detect_off",
                                "--target", "inproc")
        for saved in self.files("scorecard.json"):
            scorecard = json.loads(saved.read_text())["scorecard"]
            self.assertEqual(members(scorecard) - members(report["scorecard"]), set())

    def test_a_saved_failure_fails_again(self):
        for run in self.files("kept_failures.tar.xz"):
            self.ended(1, "replay", run / "crypto/tampering/detect_off/scenario.json", "--target",
                       "inproc")

    def test_a_saved_regression_tells_two_targets_apart(self):
        for folder in self.files("regression.tar.xz"):
            for code, target in ((1, "canary:plain"), (0, "inproc")):
                self.ended(code, "replay", folder, "--target", target)

    def test_the_results_of_shards_are_joined(self):
        for results in self.files("results.tar.xz"):
            code, report = self.report("judge", results / "1.json", results / "0.json")
            self.assertEqual(code, 0)
            self.assertLessEqual({ROUND_TRIP, "crypto/tampering/detect_swap"},
                                 {one["id"] for one in report["scenarios"]})
            self.ended(1, "judge", results / "failed.json")

    def test_a_generated_scenario_fails_again(self):
        for case in self.files("fuzzed.tar.xz"):
            self.ended(1, "replay", case / "fuzzed.json", "--target", "inproc")

    def test_a_captured_store_is_served(self):
        for root in self.files("captured.tar.xz"):
            self.ended(0, "replay", root / "scenarios/captured.json", "--root", root, "--target",
                       "inproc")

    def test_a_saved_comparison_tells_two_targets_apart(self):
        for case in self.files("compare_plain.json"):
            for code, other in ((0, "inproc"), (1, "canary:plain")):
                self.ended(code, "compare", "inproc", other, "--case-file", case)

    def test_a_saved_crash_state_fails_again(self):
        for states in self.files("crashed.tar.xz"):
            self.ended(1, "crash", "--state", states / "stan", "--target", "reference")

    def test_a_target_file_starts_its_server(self):
        for target in self.files("target.json"):
            self.ended(0, "run", ROUND_TRIP, "--target", target, "--server",
                       pathlib.Path(program.ATREST).with_name("atrest-server"))

    def test_a_list_accepts_its_failures_before_and_after_an_update(self):
        job = ("run", "crypto/tampering", "--target", "inproc", "--strict", "--known-failures")
        self.ended(1, *job, "none")
        for known in (*self.files("known_inproc.txt"), *self.files("known_citing.txt")):
            for more in ((), ("--update",), ()):
                self.ended(0, *job, known, *more)

    def test_a_list_of_crash_tests_accepts_its_failures(self):
        job = ("crash", "crash/stan/new_store", "--target", "reference", "--keep", "none",
               "--no-tools", "--strict", "--known-failures")
        self.ended(1, *job, "none")
        for known in self.files("known_crash_reference.txt"):
            self.ended(0, *job, known)

    @needs_server
    def test_a_list_of_nats_server_accepts_its_failures(self):
        if server_version() not in ("2.9.10", "2.10.27"):
            self.skipTest("no list of this release is kept")
        job = ("run", "jetstream/disk/encrypted", "jetstream/keys/*_and_stream_made", "--server",
               SERVER, "--strict", "--known-failures")
        self.ended(1, *job, "none")
        for known in self.files(f"known_jetstream-{server_version()}.txt"):
            _, report = self.report(*job, known)
            failed = [one for one in report["scenarios"] if one["verdict"] == "fail"]
            self.assertEqual({bool(one.get("known")) for one in failed}, {True})
            self.ended(0, *job, known, "--update")
            self.ended(0, *job, known)

    @needs_server
    def test_the_list_of_a_gate_accepts_its_failures(self):
        if server_version() != "2.10.27":
            self.skipTest("no list of this release is kept")
        job = ("run", "--gate", "jetstream/keys/*", "jetstream/disk/*", "--server", SERVER)
        self.ended(1, *job, "--known-failures", "none")
        for known in self.files("known_gate_2.10.27.txt"):
            self.ended(0, *job, "--known-failures", known)

    def test_recorded_events_give_the_store_that_they_gave(self):
        key = "the key of a session"
        for session in self.files("session.tar.xz"):
            subprocess.run([pathlib.Path(program.ATREST).with_name("atrest-server"), "-a",
                            "127.0.0.1", "-st", "FILE", "-dir", session / "store", "-encrypt",
                            "--replay-events", session / "events"],
                           env={**os.environ, "NATS_STREAMING_ENCRYPTION_KEY": key},
                           check=True, capture_output=True, timeout=program.TIMEOUT_S)
            lines = self.ended(0, "export", session / "store", "--key", key).stdout.splitlines()
            self.assertEqual([json.loads(line)["payload"] for line in lines], ["one", "", "three"])


class ToolsTest(StoredTest):
    def test_export_writes_the_lines_that_it_wrote(self):
        lines = self.ended(0, "export", *GOLDEN).stdout.splitlines()
        for saved in self.files("export.jsonl"):
            self.assertEqual(list(map(json.loads, lines)),
                             list(map(json.loads, saved.read_text().splitlines())))

    def test_an_audit_has_its_members_and_metrics(self):
        def series(metrics):
            return {line.rpartition(" ")[0] for line in metrics.read_text().splitlines()
                    if not line.startswith("#")}
        metrics = self.folder / "audit.prom"
        report = json.loads(self.ended(0, "audit", *GOLDEN, "--json", "--prometheus",
                                       metrics).stdout)
        for saved in self.files("audit.json"):
            self.assertEqual(members(json.loads(saved.read_text())) - members(report), set())
        for saved in self.files("audit.prom"):
            self.assertEqual(series(saved) - series(metrics), set())

    def test_lost_and_found_has_its_messages(self):
        for folder in self.files("lost+found.tar.xz"):
            index = map(json.loads, (folder / "index.jsonl").read_text().splitlines())
            saved = [line for entry in index
                     for line in (folder / entry["saved_as"]).read_text().splitlines()]
            self.assertTrue(saved)
            self.assertEqual(self.ended(0, "export", folder).stdout.splitlines(), saved)

    def test_a_backup_has_its_messages(self):
        for backup in self.files("backup.tar.xz"):
            lines = self.ended(0, "export", backup).stdout.splitlines()
            self.assertEqual((len(lines), json.loads(lines[0])["payload"]), (13, "canary-aes-1"))

    @needs_server
    def test_an_interrupted_move_is_continued(self):
        """Each channel was interrupted in another phase."""
        gaps = [1, 2, 3, 7, 8, 9]
        channels = {"copying": range(1, 13), "subscribing": range(1, 13), "finished": range(1, 16),
                    "filling": gaps, "deleting": gaps}
        for folder in self.files("interrupted.tar.xz"):
            (folder / "nats").rename(folder / "target")
            server = Server(folder)
            self.addCleanup(server.stop)
            self.ended(0, "move", folder / "stan", "--to", f"nats://127.0.0.1:{server.port}",
                       *program.DEFAULT_LIMITS)
            with contextlib.closing(Client(server.port)) as client:
                for name, sequences in channels.items():
                    got = (client.ask(f"STREAM.MSG.GET.{name}", seq=n).get("message")
                           for n in range(1, 17))
                    self.assertEqual({it["seq"]: base64.b64decode(it["data"]) for it in got if it},
                                     {n: stan_store.payload_of(n) for n in sequences}, name)
                for name, owed in (("finished", [6, 13, 15]),
                                   ("subscribing", [3, 6, 9, 10, 11, 12])):
                    delivered = client.receive(name, "durable", len(owed))
                    self.assertEqual(sorted(one[0] for one in delivered), owed)

    @needs_server
    def test_a_restore_clears_its_own_entry_of_the_journal(self):
        server = Server(self.folder)
        self.addCleanup(server.stop)
        journal = self.folder / "state/atrest"
        journal.mkdir(parents=True)
        names = {stream: "restore-" + hashlib.sha256(
            f"\n\n\n\n@127.0.0.1:{server.port}\n{stream}".encode()).hexdigest()
            for stream in ("ORDERS", "OTHER")}
        for name in names.values():
            (journal / name).touch()
        self.ended(0, "restore", next(self.files("backup.tar.xz")), "--to",
                   f"nats://127.0.0.1:{server.port}", XDG_STATE_HOME=str(journal.parent))
        self.assertEqual([path.name for path in journal.iterdir()], [names["OTHER"]])


if __name__ == "__main__":
    unittest.main()
