#!/usr/bin/env python3
"""An option has one meaning in all commands: options_test.py PATH-TO-ATREST."""
import collections
import json
import re
import shutil
import unittest

from support.program import ROOT, ProgramTest, atrest

JETSTREAM, JETSTREAM_KEY = ROOT / "fixtures/jetstream/2.9.10/aes/store", "golden-key-1"
STAN, STAN_KEY = ROOT / "fixtures/stores/aes/store", "correct horse battery staple"
SCREEN_LINES = 23  # The last line of a terminal is the prompt's.


class HelpTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.verbs = json.loads(atrest("--options-json").stdout)["verbs"]

    def test_a_visible_option_has_one_shape(self):
        shapes = collections.defaultdict(dict)
        for verb in self.verbs:
            for option in verb["options"]:
                for name in option["shown"]:
                    shapes[name][option["type"] if option["takes"] else "a switch"] = verb["name"]
        self.assertEqual(list(shapes["--json"]), ["a switch"])
        self.assertEqual({name: found for name, found in shapes.items() if len(found) > 1}, {})

    def test_the_full_help_has_every_name_of_every_option(self):
        for verb in self.verbs:
            page = atrest(verb["name"], "--help").stdout
            rows = re.findall(r"^  (-[\w-]+(?:, -[\w-]+)*)", page, re.M)
            shown = {name for option in verb["options"] for name in option["shown"]}
            self.assertEqual(set(", ".join(rows).split(", ")),
                             {name for name in shown if name.startswith("-")})
            for option in verb["options"]:
                self.assertIn(option["shown"], ([], option["names"]), verb["name"])
            self.assertNotRegex(page, r"real\s+server|known\s+(failure|finding)")

    def test_the_short_help_fits_a_screen(self):
        for words in ([], *([verb["name"]] for verb in self.verbs)):
            page = atrest(*words, "-h").stdout
            self.assertLessEqual(len(page.splitlines()), SCREEN_LINES, page)
            self.assertLessEqual(max(map(len, page.splitlines())), 80, page)
            if words:
                self.assertRegex(page, r"(?s)Main options:\n  --.*Example:\n  atrest ")

    def test_without_a_command_the_short_help_is_the_error_message(self):
        done = atrest()
        self.assertEqual((done.returncode, done.stdout, done.stderr), (64, "", atrest("-h").stdout))

    def test_the_short_help_lacks_only_the_commands_for_developers(self):
        words = set(re.findall(r"\w+", atrest("-h").stdout))
        self.assertEqual({verb["name"] for verb in self.verbs} - words, {"record", "simulate"})

    def test_every_store_command_takes_a_configuration(self):
        lacking = {verb["name"]: all("--config" not in it["shown"] for it in verb["options"])
                   for verb in self.verbs if "operators" in verb["group"]}
        self.assertEqual(set(lacking.values()), {False}, lacking)


class ConfigTest(ProgramTest):
    def jetstream(self, keys):
        return self.write("js.conf", f'jetstream {{store_dir: "{JETSTREAM}", cipher: aes, {keys}}}')

    def test_it_supplies_the_key_of_either_server(self):
        stan = self.write("stan.conf", f'encrypt: true\nencryption_key: "{STAN_KEY}"\n')
        for store, key, config in ((JETSTREAM, JETSTREAM_KEY, self.jetstream("key: $THE_KEY")),
                                   (STAN, STAN_KEY, stan)):
            out = self.folder / config.stem
            for words in (["inspect", "--exit-code"], ["audit"], ["export"],
                          ["rescue", "--out", f"{out}1"],
                          ["reseal", "--decrypt", "--out", f"{out}2"]):
                done = self.ended(0, *words, store, "--config", config, THE_KEY=key)
                self.assertNotIn(key, done.stdout + done.stderr)

    def test_a_rescued_store_has_the_current_key(self):
        config = self.jetstream('key: "the new key"')
        out = self.folder / "out"
        self.ended(0, "rescue", JETSTREAM, "--config", config, "--key", JETSTREAM_KEY, "--out", out)
        self.ended(0, "export", out, "--key", "the new key")

    def test_the_previous_key_is_used_too(self):
        config = self.jetstream(f'key: "the new key", prev_key: "{JETSTREAM_KEY}"')
        self.ended(0, "backup", JETSTREAM, "--config", config, "--out", self.folder / "out")

    def test_an_unset_variable_is_never_taken_for_a_key(self):
        out = self.folder / "out"
        words = ("rescue", JETSTREAM, "--config", self.jetstream("key: $UNSET_KEY"), "--out", out)
        self.assertIn("UNSET_KEY, which is not set", self.ended(64, *words).stderr)
        self.ended(0, *words, "--key", JETSTREAM_KEY)
        self.ended(0, "export", out, "--key", JETSTREAM_KEY)

    def test_the_configured_key_is_used_exactly(self):
        for number, key in enumerate(("prod-key:2026abcdef", JETSTREAM_KEY + "\n")):
            config = self.jetstream(f'key: {json.dumps(key)}, prev_key: "{JETSTREAM_KEY}"')
            out = self.folder / str(number)
            self.ended(0, "rescue", JETSTREAM, "--config", config, "--out", out)
            self.ended(0, "inspect", "--exit-code", out, "--key", key)
        config = self.write("stan.conf", f'encrypt: true\nencryption_key: "{STAN_KEY} "\n')
        self.ended(0, "rescue", STAN, "--config", config, "--out", self.folder / "stan")
        self.ended(0, "inspect", "--exit-code", self.folder / "stan", "--config", config)

    def test_the_previous_key_is_used_if_the_current_one_is_unset(self):
        config = self.jetstream(f'key: $UNSET_KEY, prev_key: "{JETSTREAM_KEY}"')
        out = self.folder / "out"
        self.ended(0, "rescue", JETSTREAM, "--config", config, "--key", "new key", "--out", out)
        self.ended(0, "export", out, "--key", "new key")

    def test_the_variable_of_nats_streaming_takes_precedence(self):
        for code, configured, variable in ((1, STAN_KEY, "wrong"), (0, "wrong", STAN_KEY),
                                           (0, "", STAN_KEY)):
            setting = f'encryption_key: "{configured}"' if configured else ""
            config = self.write("stan.conf", f"encrypt: true\n{setting}\n")
            self.ended(code, "inspect", "--exit-code", STAN, "--config", config,
                       NATS_STREAMING_ENCRYPTION_KEY=variable)

    def test_a_new_store_has_the_configured_cipher(self):
        config = self.write("js.conf", f'jetstream {{key: "{JETSTREAM_KEY}", cipher: chacha}}')
        for words in (["rescue"], ["reseal", "--new-key-file", self.write("key", JETSTREAM_KEY)]):
            out = self.folder / words[0]
            self.ended(0, *words, JETSTREAM, "--config", config, "--out", out)
            self.assertIn("ChaCha", self.ended(0, "inspect", out, "--key", JETSTREAM_KEY).stdout)

    def test_rescue_says_that_it_has_not_encrypted_a_plaintext_store(self):
        done = self.ended(0, "rescue", JETSTREAM.parents[1] / "plain/store", "--config",
                          self.jetstream("key: unused"), "--out", self.folder / "out")
        self.assertIn("is NOT encrypted", " ".join(done.stdout.split()))

    def test_suggested_commands_name_the_configuration(self):
        copy = shutil.copytree(JETSTREAM, self.folder / "copy")
        next(copy.glob("**/ORDERS/meta.sum")).unlink()
        config = self.jetstream(f'key: "{JETSTREAM_KEY}"')
        done = self.ended(1, "inspect", copy, "--config", config, "--key", "other", "--json")
        self.assertIn(f"rescue {copy} --key KEY --config {config} --out", done.stdout)
        self.assertIn(f"inspect {copy} --key KEY --config {config} -- -sd ", done.stdout)

    def test_mistakes_are_refused(self):
        for verb in ("inspect", "export"):
            self.assertIn("no.conf", self.ended(64, verb, STAN, "--config", "no.conf").stderr)
            self.ended(64, verb, STAN, "--config", self.folder)
        broken = self.write("broken.conf", "jetstream { key: [")
        self.assertIn("broken.conf", self.ended(64, "export", JETSTREAM, "--config", broken).stderr)
        done = self.ended(64, "inspect", STAN, "--config", broken, "--", "-sc", broken)
        self.assertIn("not both", done.stderr)


class ExitCodeTest(ProgramTest):
    def test_it_is_the_answer_whether_or_not_it_is_asked_for(self):
        for code, *words in ((0, STAN, "--key", STAN_KEY),
                             (1, STAN, "--key", STAN_KEY, "--", "-no_such"),
                             (2, STAN),
                             (2, STAN, "--key", "wrong"),
                             (1, STAN, "--key", "wrong", "--", "-encrypt"),
                             (2, JETSTREAM),
                             (2, JETSTREAM, "--key", "wrong"),
                             (64, self.folder / "missing")):
            for option in ((), ("--check",), ("--exit-code",)):
                self.ended(code, "inspect", *option, *words)


class SplitKeyTest(ProgramTest):
    def test_no_error_quotes_a_word_of_an_unquoted_key(self):
        out = ("--out", self.folder / "out")
        for verb, *more in (["export"], ["inspect"], ["audit"], ["rescue", *out], ["backup", *out],
                            ["reseal", *out], ["restore"], ["rehearse"], ["move"]):
            for key in (["--key", "first", "secondword"], ["--key=first", "-secondword"],
                        ["--key", "first", ".", "a/secondword"]):
                with self.subTest(verb=verb, key=key):
                    done = self.ended(64, verb, JETSTREAM, *key, *more)
                    self.assertNotIn("secondword", done.stdout + done.stderr)
                    self.assertIn("put it in quotes", done.stderr)

    def test_a_store_may_follow_a_key(self):
        self.ended(0, "export", "--key", JETSTREAM_KEY, JETSTREAM)


if __name__ == "__main__":
    unittest.main()
