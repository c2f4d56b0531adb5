"""atrest accepts an unquoted key exactly if `nats-server -t` of the named release does."""
import base64
import itertools
import os
import random
import subprocess
import unittest
from unittest import mock

from support import program
from support.jetstream_client import SERVER, server_version

STORE = program.ROOT / "fixtures/jetstream/2.15.1/plain/store"
LIKE_A_SIZE = "3e7f0a9bc41d52860fb7c3a91d04e6f2"
ROUNDS = int(os.environ.get("ATREST_KEY_ROUNDS", 5))


def generated_keys():
    choice = random.Random(1)
    yield from (LIKE_A_SIZE, "16e4", "1234", "12Gi", "1kib7", "-4m2", "1.5e3", "9" * 30 + "e1")
    for _ in range(ROUNDS):
        digits = str(choice.randrange(10 ** choice.randint(1, 22)))
        unit = choice.choice("kKmMgGtTpPeE") + choice.choice(["", "", "b", "B", "i", "iB", "bb"])
        text = base64.b64encode(choice.randbytes(choice.randint(15, 32))).decode()
        hexadecimal = choice.randbytes(16).hex()
        yield from (hexadecimal, text, digits + unit, digits + unit + hexadecimal,
                    digits + unit + text, digits[0] + text.replace("+", "-"))


class KeySyntaxTest(program.ProgramTest):
    def config(self, value, store=STORE):
        return self.write("nats.conf", f'jetstream {{\nstore_dir: "{store}"\nkey: {value}\n}}\n')

    def is_accepted(self, config, release):
        done = program.atrest("inspect", STORE, "--json", "--config", config,
                              "--server-version", release)
        self.assertIn('"findings"', done.stdout, done.stderr)
        return "configuration-refused" not in done.stdout

    @unittest.skipUnless(SERVER, "there is no nats-server")
    def test_generated_keys_inline_and_in_a_variable(self):
        release, answers = server_version(), set()
        for key, is_inline in itertools.product(generated_keys(), (True, False)):
            with self.subTest(key, is_inline=is_inline), mock.patch.dict(os.environ, JS_KEY=key):
                config = self.config(key if is_inline else "$JS_KEY")
                checked = subprocess.run([SERVER, "-t", "-c", config], capture_output=True,
                                         check=False, timeout=program.TIMEOUT_S)
                answers.add(checked.returncode == 0)
                self.assertEqual(self.is_accepted(config, release), checked.returncode == 0)
        self.assertEqual(answers, {True, False})

    def test_only_early_releases_ignore_what_follows_a_semicolon_in_a_variable(self):
        with mock.patch.dict(os.environ, JS_KEY="first;second"):
            answers = [self.is_accepted(self.config("$JS_KEY"), release)
                       for release in ("2.9.10", "2.9.22", "2.15.1")]
        self.assertEqual(answers, [True, False, False])

    def test_a_key_that_begins_like_a_size_needs_2_15(self):
        store = self.folder / "store"
        self.ended(0, "reseal", STORE, "--new-key-file", self.write("key", LIKE_A_SIZE),
                   "--out", store)
        for value in (LIKE_A_SIZE, "$JS_KEY"):
            with self.subTest(value), mock.patch.dict(os.environ, JS_KEY=LIKE_A_SIZE):
                given = (store, "--config", self.config(value, store))
                self.ended(0, "audit", *given)
                self.ended(0, "export", *given)
                self.ended(0, "inspect", *given, "--check")
                self.ended(0, "inspect", *given, "--check", "--server-version", "2.15.1")
                older = program.atrest("inspect", *given, "--check", "--server-version", "2.14.5")
                self.assertIn("before nats-server 2.15", " ".join(older.stdout.split()))
                self.assertNotIn(LIKE_A_SIZE[:6], older.stdout + older.stderr)


if __name__ == "__main__":
    unittest.main()
