#!/usr/bin/env python3
"""How the store tools treat links, pipes, permissions and names: store_safety_test.py ATREST."""
import os
import resource
import shutil
import signal
import subprocess
import unittest

from support import program
from support.program import ROOT, contents
from support.stan_store import Store

KEY = ("--key", "golden-key-1")
STREAMS = "jetstream/$G/streams"


class StoreSafetyTest(program.ProgramTest):
    def setUp(self):
        super().setUp()
        self.js = self.folder / "js"
        shutil.copytree(ROOT / "fixtures/jetstream/2.10.27/aes/store", self.js)
        self.stream = sorted((self.js / STREAMS).iterdir())[0]
        self.stan = self.folder / "stan"
        self.writer = Store(self.stan)
        self.writer.append("orders", range(1, 4))
        self.writer.append("audit", range(1, 3))
        self.out = self.folder / "out"

    def link_away(self, path):
        target = self.folder / "other-disk"
        path.rename(target)
        path.symlink_to(target)
        return target

    def test_links_in_a_jetstream_store_are_followed(self):
        exported = self.ended(0, "export", self.js, *KEY).stdout
        for path in (self.stream, self.stream / "msgs/1.blk", self.js / "jetstream"):
            with self.subTest(path=path):
                target = self.link_away(path)
                self.assertEqual(self.ended(0, "export", self.js, *KEY).stdout, exported)
                self.assertIn(self.stream.name,
                              self.ended(0, "inspect", self.js, "--check", *KEY).stdout)
                path.unlink()
                target.rename(path)

    def test_a_broken_link_or_a_loop_is_never_safe(self):
        link = self.js / STREAMS / "ELSEWHERE"
        for target, cause in ((self.folder / "unmounted", "cannot be reached"), ("..", "a loop")):
            link.symlink_to(target)
            for code, verb in ((2, "inspect"), (1, "export")):
                done = self.ended(code, verb, self.js, *KEY)
                self.assertIn(cause, " ".join((done.stdout + done.stderr).split()))
            for words in (("rescue",), ("reseal", "--decrypt")):
                shutil.rmtree(self.out, ignore_errors=True)
                done = self.ended(64 if target == ".." else 1, *words, self.js, *KEY,
                                  "--out", self.out)
                self.assertIn("ELSEWHERE", done.stdout + done.stderr)
            link.unlink()

    def test_a_link_beside_the_store_does_not_matter(self):
        (self.js / "latest.log").symlink_to("/nowhere")
        self.assertIn("encryption is not proved for every file",
                      self.ended(0, "inspect", self.js, *KEY).stdout.splitlines()[-1])

    def test_a_linked_channel_is_named(self):
        self.link_away(self.stan / "audit")
        for code, *words in ((2, "inspect"), (2, "inspect", "--json"),
                             (1, "export"), (64, "rescue", "--out", self.out),
                             (64, "move", "--to", "nats://127.0.0.1:1")):
            self.assertIn("audit is a symbolic link", self.ended(code, *words, self.stan).stderr)

    def test_nothing_is_written_into_a_store(self):
        before = contents(self.stan)
        self.ended(64, "export", ".", "--files", "out", cwd=self.stan)
        self.assertEqual(contents(self.stan), before)
        self.ended(64, "export", self.stream, *KEY, "--out", self.js / "jetstream/out")
        self.ended(64, "export", self.js, *KEY, "--out", self.link_away(self.stream) / "out")

    def test_decrypted_output_is_private(self):
        for number, words in enumerate((("export", "--out"), ("export", "--files"),
                                        ("rescue", "--out"), ("reseal", "--decrypt", "--out"))):
            out = self.folder / str(number)
            self.ended(0, *words, out, self.js, *KEY, before=lambda: os.umask(0))
            self.assertEqual({path.stat().st_mode & 0o077 for path in (out, *out.rglob("*"))}, {0})

    def test_an_interrupt_names_what_is_left(self):
        # The command waits for this pipe after it has created its output.
        pipe = self.folder / "pipe"
        os.mkfifo(pipe)
        with subprocess.Popen([program.ATREST, "rescue", self.js, *KEY, "--stream-config", pipe,
                               "--out", self.out], stderr=subprocess.PIPE, text=True) as rescue:
            program.wait_until(lambda: rescue.poll() is not None or self.opens(pipe),
                               "the command does not read its configuration")
            rescue.terminate()
            self.assertIn(f"rm -r -- {self.out}.unfinished", rescue.communicate()[1])
        self.assertEqual(rescue.returncode, -signal.SIGTERM)

    def opens(self, pipe):
        try:
            self.addCleanup(os.close, os.open(pipe, os.O_WRONLY | os.O_NONBLOCK))
        except OSError:
            return False
        return True

    def test_a_key_can_come_from_a_pipe(self):
        subprocess.run([program.ATREST, "reseal", self.js, "--key-file", "/dev/stdin",
                        "--new-key-file", "/dev/stdin", "--out", self.out],
                       input=KEY[1], text=True, capture_output=True, check=True)
        self.ended(0, "inspect", self.out, "--check", *KEY)
        self.assertIn("the limit", self.ended(64, "inspect", self.js, "--key-file",
                                              "/dev/zero").stderr)

    def test_a_new_key_is_the_value_of_a_setting(self):
        for verb in ("reseal", "rescue"):
            for text, code in (("JS_KEY=next-key\n", 0), ("'next-key'\n", 1),
                               ("key: a\nprev_key: b\n", 64)):
                shutil.rmtree(self.out, ignore_errors=True)
                self.ended(code, verb, self.js, *KEY, "--new-key-file", self.write("new", text),
                           "--out", self.out)
                if code != 64:
                    self.ended(0, "inspect", self.out, "--check", "--key", "next-key")

    def test_names_do_not_control_the_terminal(self):
        self.writer.append("a\x1b[2K\u202eb", range(1, 3))
        for words in (("inspect",), ("rescue", "--out", self.out), ("export", "--channel", "\x1b")):
            done = program.atrest(*words, self.stan)
            self.assertIn("\\x1b", done.stdout + done.stderr)
            self.assertNotRegex(done.stdout + done.stderr, "[\x1b\u202e]")

    def test_a_stream_needs_its_account_only_if_it_is_ambiguous(self):
        name = self.stream.name
        self.assertEqual(self.ended(0, "export", self.js, *KEY, "--channel", name).stdout,
                         self.ended(0, "export", self.js, *KEY, "--channel", "$G/" + name).stdout)
        shutil.copytree(self.js / "jetstream/$G", self.js / "jetstream/B")
        self.assertIn(f"'$G/{name}' or B/{name}",
                      self.ended(64, "export", self.js, *KEY, "--channel", name).stderr)

    def test_the_configuration_of_the_server_decides_what_is_safe(self):
        config = self.folder / "nats.conf"
        for key, store_dir, code in (("golden-key-1", self.js, 0), ("another", self.js, 1),
                                     ("golden-key-1", self.js / "jetstream", 0),
                                     ("golden-key-1", self.js.parent, 2)):
            config.write_text(
                f'jetstream {{ store_dir: "{store_dir}", cipher: aes, key: "{key}" }}')
            self.ended(code, "inspect", self.js, "--check", "--", "-c", config)
        self.ended(1, "inspect", self.js, "--check", *KEY, "--", "--nonsense")
        self.ended(64, "inspect", self.js, "--check", *KEY, "--", "-c", "absent.conf")

    def test_the_limit_of_open_files_is_not_blamed_on_the_store(self):
        for number in range(40):
            self.writer.append(f"c{number}", range(1, 2))
        hard = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
        self.ended(0, "inspect", self.stan, "--check",
                   before=lambda: resource.setrlimit(resource.RLIMIT_NOFILE, (32, hard)))

    def test_missing_permission_is_not_damage(self):
        def as_owner(code, *words):
            done = subprocess.run([copy, *words, self.js, *KEY], capture_output=True, text=True,
                                  user=user, cwd=self.folder, check=False)
            self.assertEqual(done.returncode, code, done.stdout + done.stderr)
            return done.stderr

        copy = shutil.copy(program.ATREST, self.folder)
        user = 65534 if os.geteuid() == 0 else None
        if user:
            try:
                for path in (self.folder, *self.folder.rglob("*")):
                    os.chown(path, user, -1)
            except OSError:
                self.skipTest("there is no unprivileged user")
        (self.js / "lost+found").mkdir(mode=0)
        as_owner(0, "inspect", "--check")
        as_owner(0, "rescue", "--out", self.folder / "rescued")
        (self.stream / "msgs/1.blk").chmod(0)
        for words in (("inspect",), ("rescue", "--out", self.out)):
            self.assertIn("no permission to read", as_owner(64, *words))
        self.assertFalse(self.out.exists())


if __name__ == "__main__":
    unittest.main()
