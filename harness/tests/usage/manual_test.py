#!/usr/bin/env python3
"""The manual's commands and output are those of the programs: manual_test.py ATREST.

manual_examples.py describes the notation. The sessions of a page run in order, in one directory.
"""
import json
import os
import pathlib
import re
import subprocess
import unittest

from support import jetstream_client, manual_examples, program

PAGES = {str(path.relative_to(program.ROOT)): path.read_text(encoding="utf-8")
         for path in [program.ROOT / "README.md", *sorted(program.ROOT.glob("docs/**/*.md"))]}
STARTS_A_SERVER = re.compile(r"atrest (run|crash|rehearse|smoke)\b")
# A server of the test takes the place of this one.
SHOWN_ADDRESS = "127.0.0.1:4222"
# Options that the text mentions, of the NATS Streaming servers and mysqldump.
OTHER_OPTIONS = {"--clock", "--control", "--fault_trace", "--record-events", "--compact",
                 "--encrypt", "--hex-blob"}


class NotationTest(unittest.TestCase):
    def test_a_session_has_commands_output_and_exit_codes(self):
        page = "    $ a \\\n    > b\n    one\n\n    two\n    $ echo $?\n    3\n    $ c\n\nText\n"
        self.assertEqual(manual_examples.commands_in(page),
                         [manual_examples.Command("a \\\nb", ["one", "", "two"], 3),
                          manual_examples.Command("c")])

    def test_only_an_ellipsis_may_stand_for_other_output(self):
        command = manual_examples.Command("", ["...", "SAFE", "in ... s"])
        for output in ("SAFE\nin 1 s\n", "SAFE\nmore\nSAFE\nin 25 s\n"):
            self.assertTrue(command.shows(output), output)
        for output in ("", "NOT SAFE\nin 1 s\n", "SAFE\nmore\nin 1 s\n", "SAFE\nin 1 s\nmore\n"):
            self.assertFalse(command.shows(output), output)

    def test_a_count_may_change_but_not_the_result_beside_it(self):
        command = manual_examples.Command("", ["Row  N known defects (data loss)   N/N   N"])
        for output in ("Row  1 known defect (data loss)   9/11", "Row 12 known defects (data loss) "
                       "10/1,200  3"):
            self.assertTrue(command.shows(output), output)
        for output in ("Row  holds  9/9", "Row  1 known defect  9/11",
                       "Row  1 known defect (data loss)  -  3"):
            self.assertFalse(command.shows(output), output)


class CallsTest(unittest.TestCase):
    def setUp(self):
        self.table = json.loads(program.atrest("--options-json").stdout)

    def mistakes(self, page):
        return [mistake for call in manual_examples.calls_in(page)
                for mistake in manual_examples.mistakes_in(call, self.table)]

    def test_mistakes_are_found(self):
        self.assertEqual(
            self.mistakes("`atrest walk`\n\n    atrest run --fast --suite all -- --x  # --y\n"),
            ["there is no command walk", "run has no option --fast", "--suite does not take all"])

    def test_every_call_is_as_the_help_describes_it(self):
        for name, page in PAGES.items():
            with self.subTest(name):
                self.assertEqual(self.mistakes(page), [])

    def test_every_option_in_the_text_is_in_the_help(self):
        known = OTHER_OPTIONS | {name for verb in [self.table, *self.table["verbs"]]
                                 for option in verb["options"] for name in option["names"]}
        for name in sorted(PAGES):
            with self.subTest(name):
                self.assertEqual(set(re.findall(r"`(--\w[\w-]*)", PAGES[name])) - known, set())


@unittest.skipUnless(jetstream_client.SERVER, "there is no nats-server")
class SessionsTest(program.ProgramTest):
    def shell(self, text, folder):
        """Runs a command without the user's NATS contexts, keys and terminal settings."""
        path = [os.path.dirname(program.ATREST), os.environ["PATH"], "/usr/sbin"]
        environment = {name: value for name, value in os.environ.items()
                       if not name.startswith(("NATS_", "XDG_", "GITHUB_", "COLUMNS", "FORCE_"))}
        return subprocess.run(
            ["bash", "-c", text], cwd=folder, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT, text=True, timeout=program.TIMEOUT_S, check=False,
            env=environment | {"PATH": ":".join(path), "HOME": str(folder)})

    def check_page(self, commands, folder):
        folder.mkdir(parents=True)
        for name in ("adapters", "fixtures", "harness", "scenarios"):
            (folder / name).symlink_to(program.ROOT / name)
        (folder / "build/release").mkdir(parents=True)
        (folder / "build/release/bin").symlink_to(pathlib.Path(program.ATREST).resolve().parent)
        release = self.shell("nats-server -v", folder).stdout.split()[-1].removeprefix("v")
        is_shown_release = release == manual_examples.SHOWN_RELEASE
        address = SHOWN_ADDRESS
        if any(SHOWN_ADDRESS in command.text for command in commands):
            server = jetstream_client.Server(folder)
            self.addCleanup(server.stop)
            address = f"127.0.0.1:{server.port}"
        for command in commands:
            if command.text in (manual_examples.DEMO, manual_examples.MAIN_ROWS):
                continue  # jetstream_test.py and demo_test.py check these.
            with self.subTest(command.text):
                done = self.shell(command.text.replace(SHOWN_ADDRESS, address), folder)
                output = done.stdout.replace(address, SHOWN_ADDRESS)
                if STARTS_A_SERVER.search(command.text) and not is_shown_release:
                    self.assertIn(done.returncode, (0, 1), output)
                    continue
                self.assertTrue(command.shows(output), f"The output is now:\n{output}")
                self.assertEqual(done.returncode, command.exit_code, output)

    def test_every_session_shows_the_real_output(self):
        sessions = {name: manual_examples.commands_in(page) for name, page in PAGES.items()}
        self.assertTrue(sessions["README.md"])
        for name, commands in sessions.items():
            if commands:
                with self.subTest(page=name):
                    self.check_page(commands, self.folder / pathlib.Path(name).with_suffix(""))


if __name__ == "__main__":
    unittest.main()
