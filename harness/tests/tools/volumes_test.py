"""Stores on volumes: the files beside them, a volume as the output, and the advice for a store."""
import gzip
import json
import os
import shutil
import subprocess
import unittest

from support import operator_setup, program
from support.program import ROOT, contents

KEY = "golden-key-1"
STAN_KEY = json.loads(
    (ROOT / "fixtures/stores/aes/expect.json").read_text())["writtenBy"][-1]["environmentKey"]
ORDERS = "jetstream/$G/streams/ORDERS"
BLOCK = (ROOT / "fixtures/jetstream/2.15.1/plain/store" / ORDERS / "msgs/1.blk").read_bytes()
LINE = b"[7] 2026/01/02 03:04:05.678901 [INF] Server is ready\n"
UNFINISHED = ".atrest.unfinished"
PASS, FAIL, UNKNOWN = 0, 1, 2


class VolumesTest(program.ProgramTest):
    def setUp(self):
        super().setUp()
        self.js = self.copy("jetstream/2.15.1/aes/store", "js")
        self.stan = self.copy("stores/aes/store", "stan")
        self.keys = {self.js: ("--key-file", self.write("js.key", KEY)),
                     self.stan: ("--key-file", self.write("stan.key", STAN_KEY))}
        self.volumes = 0

    def copy(self, fixture, name):
        return shutil.copytree(ROOT / "fixtures" / fixture, self.folder / name)

    def volume(self, name=""):
        self.volumes += 1
        path = self.folder / f"volume{self.volumes}" / name
        (path / "lost+found").mkdir(parents=True)
        return path

    def audit(self, code, store, *options):
        return json.loads(self.ended(code, "audit", store, "--json", *options).stdout)

    def test_the_files_of_the_process_are_normal(self):
        for store, key in self.keys.items():
            (store / "lost+found").mkdir()
            for name, data in (("nats.pid", b"4711"), ("nats.log", LINE * 3), ("output", LINE),
                               ("nats.log.1.gz", gzip.compress(LINE)),
                               ("nats-server_7.ports", b'{"nats":["nats://[::1]:4222"]}')):
                (store / name).write_bytes(data)
            self.assertEqual(self.audit(PASS, store, *key)["next_steps"], [])
            self.ended(0, "inspect", store, "--check", *key)
            for words in (("rescue",), ("reseal", "--decrypt")):
                volume = self.volume()
                self.ended(0, *words, store, *key, "--out", volume)
                self.assertFalse((volume / "nats.log").exists())
        (self.js / "A.jwt.deleted").write_text(operator_setup.Operator().account())
        self.audit(PASS, self.js, *self.keys[self.js])

    def test_a_name_hides_nothing(self):
        trace = b'[7] [TRC] 127.0.0.1:5 - cid:5 - <<- MSG_PAYLOAD: ["a secret"]\n'
        for code, cause, name, data in (
                (FAIL, "log-key", "nats.log", LINE + b"[7] [INF] key=" + KEY.encode()),
                (FAIL, "log-key", "nats.log.gz", gzip.compress(b"JS_KEY=retired-key\n" + LINE)),
                (FAIL, "log-payload", "nats.log", LINE + trace + LINE),
                (FAIL, "plaintext-leftover", "nats.log", LINE[:-1] + BLOCK),
                (FAIL, "plaintext-leftover", "nats.pid", BLOCK),
                (FAIL, "plaintext-leftover", "A.jwt.deleted", BLOCK),
                (FAIL, "plaintext-leftover", "jetstream/lost+found/#12", BLOCK),
                (UNKNOWN, "log-unknown", "nats.log", LINE + b"a secret\n" + LINE),
                (UNKNOWN, "log-unknown", "nats.log.gz", gzip.compress(LINE) + b"a secret"),
                (UNKNOWN, "log-unknown", "nats.log", b"[ERR] parser ERROR, state=40, proto='x'"),
                (UNKNOWN, "stray-file", "nats.pid", b"4111111111111111"),
                (UNKNOWN, "stray-file", "nats.ports", b'{"card":["4111"]}')):
            with self.subTest(name=name, data=data[-40:]):
                (self.js / name).parent.mkdir(exist_ok=True)
                (self.js / name).write_bytes(data)
                report = self.audit(code, self.js, "--key", KEY, "--retired-key", "retired-key")
                (self.js / name).unlink()
                self.assertEqual(report["exposures"][0]["id"], cause)
                self.assertEqual(report["exposures"][0]["commands"] == [], cause.startswith("log"))
                self.assertNotIn(KEY, json.dumps(report))

    def test_what_belongs_to_root(self):
        def run(code, *words):
            done = subprocess.run([copy, *words], capture_output=True, text=True, user=user,
                                  cwd=self.folder, check=False)
            self.assertEqual(done.returncode, code, done.stdout + done.stderr)
            return done.stdout

        copy = shutil.copy(program.ATREST, self.folder)
        volumes = [self.volume() for _ in range(4)]
        hidden = [self.js, self.js / "jetstream", self.js / ORDERS, self.stan]
        user = 65534 if os.geteuid() == 0 else None
        try:
            for path in (self.folder, *self.folder.rglob("*")):
                os.chown(path, user or -1, -1)
        except OSError:
            self.skipTest("there is no unprivileged user")
        for path in hidden + volumes:
            (path / "lost+found").mkdir(exist_ok=True)
            (path / "lost+found").chmod(0)
        for store, key in self.keys.items():
            not_seen = " ".join(json.loads(run(PASS, "audit", store, *key, "--json"))["not_seen"])
            for path in hidden:
                self.assertEqual(f"{path}/lost+found is not covered" in not_seen,
                                 path.is_relative_to(store))
            (store / "nats.log").write_bytes(LINE)
            (store / "nats.log").chmod(0)
            run(UNKNOWN, "audit", store, *key)
            run(0, "inspect", store, *key, "--check")
            exported = run(0, "export", store, *key)
            for words in (("rescue",), ("reseal", "--new-key-file", key[1])):
                run(0, *words, store, *key, "--out", volumes[-1])
                self.assertEqual(run(0, "export", volumes.pop(), *key), exported)
        (self.js / "nats.log").unlink()
        (self.js / "private").mkdir(mode=0)
        run(0, "inspect", self.js, *self.keys[self.js], "--check")
        run(UNKNOWN, "audit", self.js, *self.keys[self.js])

    def test_a_volume_gets_what_a_new_directory_gets(self):
        for store, *words in ((self.js, "rescue", "--out"), (self.js, "backup", "--out"),
                              (self.js, "reseal", "--decrypt", "--out"),
                              (self.js, "export", "--files"), (self.stan, "rescue", "--out"),
                              (self.stan, "reseal", "--decrypt", "--out")):
            with self.subTest(words):
                volume = self.volume()
                inode = volume.stat().st_ino
                for out in (volume, f"{volume}.new"):
                    self.ended(0, *words, out, store, *self.keys[store])
                new = volume.with_suffix(".new")
                self.assertEqual(contents(volume).keys(), contents(new).keys())
                self.assertEqual(set(os.listdir(volume)), {"lost+found", *os.listdir(new)})
                self.assertEqual(volume.stat().st_ino, inode)
                self.ended(64, *words, volume, store, *self.keys[store])
        volume = self.volume()
        self.ended(0, "export", self.js, "--key", KEY, "--out", ".", cwd=volume)
        self.assertEqual((volume / "messages.jsonl").read_text(),
                         self.ended(0, "export", self.js, "--key", KEY).stdout)

    def test_the_directory_jetstream_is_resealed_under_its_name(self):
        for out in (self.volume() / "jetstream", self.volume("jetstream")):
            self.ended(0, "reseal", self.js / "jetstream", "--key", KEY, "--decrypt", "--out", out)
            self.ended(0, "inspect", out.parent, "--check")

    def test_a_failure_leaves_the_volume_empty(self):
        volume = self.volume()
        self.ended(64, "reseal", self.js, "--key", "wrong", "--decrypt", "--out", volume)
        self.assertEqual(os.listdir(volume), ["lost+found"])

    def test_nobody_takes_an_interrupted_output_for_a_store(self):
        volume, pipe = self.volume(), self.folder / "pipe"
        os.mkfifo(pipe)
        # The command waits for this pipe after it has created its output.
        with subprocess.Popen([program.ATREST, "rescue", self.js, "--key", KEY, "--stream-config",
                               pipe, "--out", volume]) as rescue:
            program.wait_until(lambda: rescue.poll() is not None or (volume / UNFINISHED).exists(),
                               "the command creates no output")
            rescue.kill()
        self.assertIn(UNFINISHED, self.ended(64, "rescue", self.js, "--key", KEY,
                                             "--out", volume).stderr)
        shutil.copytree(self.js / "jetstream", volume / "jetstream")
        for verb in ("inspect", "export", "audit"):
            self.assertIn(UNFINISHED, self.ended(64, verb, volume, "--key", KEY).stderr)

    def follow_advice(self, code, store, old_key):
        keys = ("--key-file", self.write("new.key", "the new key"), "--retired-key-file", old_key)
        [command] = self.audit(FAIL, store, *keys)["next_steps"][-1]["commands"]
        done = program.shell(command)
        self.assertEqual(done.returncode, code, command + done.stdout + done.stderr)
        self.audit(PASS, command.rpartition("--out ")[2].split()[0], *keys)

    def test_the_advice_for_a_store_that_lacks_data_reports_the_loss(self):
        os.truncate(self.js / ORDERS / "msgs/1.blk", 0)
        sorted(self.stan.glob("*/msgs.1.dat"))[0].unlink()
        for store, key in self.keys.items():
            self.follow_advice(1, store, key[1])

    def test_the_advice_for_a_store_that_lacks_a_file_without_messages(self):
        (self.js / ORDERS / "msgs/1.key").unlink()
        (self.stan / "server.dat").unlink()
        for store, key in self.keys.items():
            self.follow_advice(1, store, key[1])

    def test_the_advice_for_a_store_with_links(self):
        (self.js / ORDERS).rename(self.folder / "other-disk")
        (self.js / ORDERS).symlink_to(self.folder / "other-disk")
        self.follow_advice(0, self.js, self.keys[self.js][1])


if __name__ == "__main__":
    unittest.main()
