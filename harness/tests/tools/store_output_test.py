#!/usr/bin/env python3
"""The reports of the store commands can be scanned: store_output_test.py PATH-TO-ATREST."""
import contextlib
import json
import os
import pty
import re
import shutil
import subprocess
import unittest

from support.program import ATREST, ROOT, TIMEOUT_S, ProgramTest, atrest

JETSTREAM = ROOT / "fixtures/jetstream/2.9.10/aes/store"
SOURCES = {
    "js": (JETSTREAM, "golden-key-1"),
    "stan": (ROOT / "fixtures/stores/aes/store", "correct horse battery staple"),
    "dump.sql": (ROOT / "fixtures/sql/pg-clear-copy/dump.sql", "unused"),
}
COLOUR = re.compile(r"\x1b\[[\d;]*m")


class OutputTest(ProgramTest):
    def setUp(self):
        super().setUp()
        for name, (path, _) in SOURCES.items():
            (shutil.copytree if path.is_dir() else shutil.copy)(path, self.folder / name)

    def on_terminal(self, *words, **variables):
        reader, writer = pty.openpty()
        self.addCleanup(os.close, reader)
        with subprocess.Popen([ATREST, *words], cwd=self.folder, stdout=writer,
                              stderr=subprocess.DEVNULL, env={"TERM": "xterm"} | variables) as run:
            os.close(writer)
            printed = b""
            with contextlib.suppress(OSError):  # This is how a terminal reports its end.
                while part := os.read(reader, 4096):
                    printed += part
            run.wait(TIMEOUT_S)
        return printed.decode().replace("\r\n", "\n")

    def check_layout(self, *words):
        done = atrest(*words, cwd=self.folder)
        text = done.stderr if words[0] == "export" else done.stdout
        self.assertRegex(text, r"\AAnswer    [A-Z]{4}|\AAnswer    NOT ", done.stderr)
        text, _, last_line = text.rstrip("\n").rpartition("\n")
        self.assertRegex(last_line, rf"^[A-Z ]+, exit {done.returncode}\b")
        self.assertEqual([line for line in text.splitlines() if len(line) > 80], [])
        labels = re.findall(r"^[A-Z]\w+", text, re.M)
        self.assertNotIn("Answer", labels[1:], text)
        self.assertNotIn("Next", labels[:-1], text)
        self.assertLessEqual(" ".join(text.split()).count("Do not start"), 1, text)
        if words[0] == "inspect":
            order = ["Answer", "Assumes", "Store", "Next"]
            self.assertEqual([label for label in dict.fromkeys(labels) if label in order], order)
        else:
            self.assertEqual(text.split()[1] in ("COMPLETE.", "PASS."), done.returncode == 0, text)

    def test_every_format_has_the_same_layout(self):
        for name, (_, right) in SOURCES.items():
            self.check_layout("reseal", name, "--key", right, "--decrypt", "--out", f"plain-{name}")
            for number, key in enumerate((right, "wrong")):
                self.check_layout("inspect", name, "--key", key)
                self.check_layout("audit", name, "--key", key)
                for verb in ("export", "rescue", *(["backup"] if name == "js" else [])):
                    self.check_layout(verb, name, "--key", key, "--out", f"{verb}{number}{name}")

    def test_a_long_name_is_neither_cut_nor_too_wide(self):
        name = "a" * 60
        channel = next(path for path in (self.folder / "stan").iterdir() if path.is_dir())
        channel.rename(channel.with_name(name))
        words = ("inspect", "stan", "--key", SOURCES["stan"][1])
        self.check_layout(*words)
        self.assertIn(f'\n"{name}"\n', atrest(*words, cwd=self.folder).stdout)

    def test_a_continued_command_means_the_same_to_a_shell(self):
        name = "the operator's copy of --the store"
        (self.folder / "js").rename(self.folder / name)
        words = ("inspect", name, "--key", SOURCES["js"][1])
        text = atrest(*words, cwd=self.folder).stdout
        printed = text[text.rindex("  atrest "):].partition("\n\n")[0]
        self.assertIn("\\\n", printed)
        step = json.loads(atrest(*words, "--json", cwd=self.folder).stdout)["analysis"]["next_step"]
        self.assertEqual(*(subprocess.check_output(["sh", "-c", f"printf '[%s]' {command}"])
                           for command in (printed, step["command"])))

    def test_only_a_terminal_gets_colour(self):
        words = ("inspect", "js", "--key", SOURCES["js"][1])
        plain = atrest(*words, cwd=self.folder).stdout
        coloured = self.on_terminal(*words)
        self.assertIn("\x1b[1;32mSAFE\x1b[0m", coloured)
        self.assertEqual(COLOUR.sub("", coloured), plain)
        self.assertEqual(self.on_terminal(*words, NO_COLOR="1"), plain)
        self.assertEqual(self.on_terminal(*words, TERM="dumb"), plain)
        self.assertNotRegex(self.on_terminal(*words, "--json"), COLOUR)
        self.assertIn("\x1b[1;33mUNKNOWN\x1b[0m", self.on_terminal("inspect", "js"))
        self.assertIn("\x1b[1;31mNOT SAFE\x1b[0m", self.on_terminal("inspect", "stan", "--", "-x"))


if __name__ == "__main__":
    os.environ.pop("FORCE_COLOR", None)
    unittest.main()
