#!/usr/bin/env python3
"""The store commands on stores that change while they are read: changing_store_test.py ATREST"""
import contextlib
import json
import os
import shutil
import subprocess
import tarfile
import threading
import time
import unittest

from support import jetstream_client, program, stan_store

GOLDEN = program.ROOT / "fixtures/jetstream/2.15.1"
KEY = "golden-key-1"
STREAMS = "jetstream/$G/streams"
IN_USE = "The store is in use"


def set_age(folder, is_recent):
    written = time.time() - (0 if is_recent else 3600)
    for path in folder.rglob("*"):
        os.utime(path, (written, written))


def findings(analysis):
    return {finding["id"] for finding in analysis["findings"]}


class ChangeAtOneMomentTest(program.ProgramTest):
    """atrest reads a configuration after it has listed the store, so a pipe can hold it there."""

    def new_store(self):
        shutil.rmtree(self.folder / "store", ignore_errors=True)
        self.store = shutil.copytree(GOLDEN / "aes/store", self.folder / "store")
        self.block = self.store / STREAMS / "ORDERS/msgs/1.blk"
        self.whole = self.block.read_bytes()

    def cut_block(self):
        os.truncate(self.block, len(self.whole) - 5)

    def finish_block(self):
        with open(self.block, "ab") as file:
            file.write(self.whole[-5:])

    def run_with(self, change, code, verb, *options):
        pipe = self.folder / "server.conf"
        pipe.unlink(missing_ok=True)
        os.mkfifo(pipe)

        def serve():
            with open(pipe, "w") as file:
                change()
                file.write(f'jetstream {{ key: "{KEY}", cipher: aes, store_dir: "{self.store}" }}')
        threading.Thread(target=serve, daemon=True).start()
        done = self.ended(code, verb, self.store, "--config", pipe, "--json", *options)
        return json.loads(done.stdout)

    def test_audit_reads_a_finished_write_and_a_removed_stream_again(self):
        def change():
            self.finish_block()
            shutil.rmtree(self.store / STREAMS / "WORK")
        for is_recent in (True, False):
            with self.subTest(is_recent=is_recent):
                self.new_store()
                self.cut_block()
                set_age(self.store, is_recent)
                report = self.run_with(change, 0, "audit")
                self.assertEqual(report["bytes"],
                                 sum(map(len, program.contents(self.store).values())))
                self.assertIn(IN_USE, " ".join(report["not_seen"]))

    def test_audit_never_passes_bytes_that_stay_unknown(self):
        self.new_store()
        set_age(self.store, True)
        self.cut_block()
        report = self.run_with(lambda: os.truncate(self.block, len(self.whole) - 4), 2, "audit")
        self.assertGreater(report["classes"]["unknown"]["bytes"], 0)

    def test_audit_fails_on_plaintext_that_is_gone_at_its_end(self):
        self.new_store()
        plain = self.block.with_name("7.blk")
        shutil.copy(GOLDEN / "plain/store" / STREAMS / "ORDERS/msgs/1.blk", plain)
        self.cut_block()
        set_age(self.store, True)
        report = self.run_with(lambda: (plain.unlink(), self.finish_block()), 1, "audit")
        self.assertGreater(report["classes"]["plaintext_payload"]["messages"], 0)

    def inspect(self, change, code):
        return self.run_with(change, code, "inspect", "--exit-code", "--server-version",
                             "2.15.1")["analysis"]

    def test_inspect_reads_a_finished_write_again(self):
        for is_recent in (True, False):
            with self.subTest(is_recent=is_recent):
                self.new_store()
                self.cut_block()
                set_age(self.store, is_recent)
                self.assertIn("store-in-use", findings(self.inspect(self.finish_block, 0)))

    def test_inspect_reports_a_loss_only_in_a_stream_that_stands_still(self):
        self.new_store()
        self.block.unlink()
        set_age(self.store, False)
        self.assertNotIn("store-in-use", findings(self.inspect(lambda: None, 1)))
        touch = (self.store / STREAMS / "WORK/msgs/1.blk").touch
        self.assertIn("store-in-use", findings(self.inspect(touch, 1)))
        touch = self.block.with_name("index.db").touch
        self.assertIn("changed-while-read", findings(self.inspect(touch, 2)))


class OpenStoreTest(program.ProgramTest):
    def check_doubt_is_unknown_while_a_server_writes(self, verb, *options):
        with tarfile.open(GOLDEN.parent / "used/2.14.5-removed-return.tar.xz") as archive:
            archive.extractall(self.folder)
        store = self.folder / "store"
        call = (verb, store, "--key", "returns", *options, "--out")
        set_age(store, True)
        self.assertIn("NEEDS CHECKING", self.ended(1, *call, self.folder / "stopped").stdout)
        # A process is named after the link through which it was started.
        server = self.folder / "nats-server"
        server.symlink_to(shutil.which("cat"))
        with open(store / STREAMS / "RAISED/msgs/1.blk", "ab") as block, \
                subprocess.Popen(["cat"], executable=server, stdin=subprocess.PIPE, stdout=block):
            self.assertIn("UNKNOWN", self.ended(2, *call, self.folder / "running").stdout)

    def test_backup(self):
        self.check_doubt_is_unknown_while_a_server_writes("backup", "--stream", "RAISED")

    def test_rescue(self):
        self.check_doubt_is_unknown_while_a_server_writes("rescue")


class RemovedSliceTest(program.ProgramTest):
    """An export waits while nobody reads its output."""
    SLICES, EACH = 3, 6000

    def export_without_slices(self, is_recent):
        store = stan_store.Store(self.folder / "store")
        for number in range(self.SLICES):
            store.append("foo", range(number * self.EACH + 1, (number + 1) * self.EACH + 1),
                         number + 1)
        set_age(store.folder, is_recent)
        with subprocess.Popen([program.ATREST, "export", store.folder], stdout=subprocess.PIPE,
                              stderr=subprocess.PIPE, bufsize=0) as export:
            first = export.stdout.read(1)
            shutil.rmtree(store.folder / "foo")
            rest, report = export.communicate(timeout=program.TIMEOUT_S)
        self.assertIn(b"store is in use", report)
        return export.returncode, (first + rest).splitlines()

    def test_a_recently_written_channel_stays_readable(self):
        code, lines = self.export_without_slices(True)
        self.assertEqual((code, len(lines)), (0, self.SLICES * self.EACH))

    def test_an_unexpected_removal_makes_the_answer_unknown(self):
        self.assertEqual(self.export_without_slices(False)[0], 2)


class RunningServerTest(program.ProgramTest):
    @contextlib.contextmanager
    def busy_work_queue(self):
        jetstream_client.server_version()
        server = jetstream_client.Server(self.folder, jetstream=f'key: "{KEY}"')
        self.addCleanup(server.stop)
        client = jetstream_client.Client(server.port)
        self.addCleanup(client.close)
        client.ask("STREAM.CREATE.JOBS", name="JOBS", subjects=["job"], retention="workqueue")
        client.ask("CONSUMER.DURABLE.CREATE.JOBS.W", stream_name="JOBS",
                   config={"durable_name": "W", "ack_policy": "explicit"})
        working, ended = threading.Event(), threading.Event()

        def work():
            while not ended.wait(0.001):
                client.request("job", b"x" * 30_000)
                client.receive("JOBS", "W", 1)
                working.set()
        worker = threading.Thread(target=work)
        worker.start()
        try:
            self.assertTrue(working.wait(program.TIMEOUT_S))
            yield self.folder / "target", "--key-file", self.write("key", KEY)
            self.assertTrue(worker.is_alive())
        finally:
            ended.set()
            worker.join()

    def test_a_busy_store_passes_and_has_no_loss(self):
        with self.busy_work_queue() as store:
            for _ in range(10):
                self.ended(0, "audit", *store)
            for verb, *options in (("inspect", "--exit-code"), ("export",),
                                   ("backup", "--out", self.folder / "backup"),
                                   ("rescue", "--out", self.folder / "rescued"),
                                   ("reseal", "--decrypt", "--out", self.folder / "resealed")):
                done = program.atrest(verb, *store, *options)
                report = done.stderr if verb == "export" else done.stdout + done.stderr
                self.assertIn(done.returncode, (0, 2, 3), report)
                self.assertNotRegex(report, "LOST|NOT SAFE")
        self.assertEqual(list(self.folder.glob("*.unfinished*")), [])


if __name__ == "__main__":
    unittest.main()
