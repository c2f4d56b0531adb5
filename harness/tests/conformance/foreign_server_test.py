#!/usr/bin/env python3
"""JetStream servers with their own log, options and version: foreign_server_test.py ATREST."""
import json
import unittest

from support import program
from support.faulty_builds import editing
from support.jetstream_client import SERVER, server_version

# Its log goes to the standard output, and in capitals it has none of the usual wording.
OWN_LOG = r"""#!/bin/bash
exec SERVER "$@" 2> >(sed -u 's/^\[[0-9]*\] [^[]*\[\(...\)\] \(.*\)/level=\1 msg=\U\2/')
"""
OWN_OPTIONS = r"""#!/bin/bash
while (($#)); do
  case $1 in
    --version) echo 'broker 1.4.0' && exit ;;
    --port) port=$2 ;;
    --data) data=$2 ;;
    --secret) more+=", key: \"$2\"" ;;
    --algorithm) more+=", cipher: $2" ;;
  esac
  shift 2
done
echo "jetstream { store_dir: \"$data\" $more }" >"$0.$port.conf"
exec SERVER -a 127.0.0.1 -p "$port" -c "$0.$port.conf"
"""


@unittest.skipUnless(SERVER, "there is no nats-server")
class ForeignServerTest(program.ProgramTest):
    def broker(self, script):
        return str(self.write("broker", script.replace("SERVER", SERVER), True))

    def target(self, **members):
        return self.write("target.json", json.dumps(members))

    def with_own_options(self, **changes):
        return self.target(**{
            "name": "broker", "program": self.broker(OWN_OPTIONS), "version": ["--version"],
            "arguments": ["--port", "{port}"], "file_store": ["--data", "{store}"],
            "options": {"cipher": ["--algorithm", "{value}"],
                        "key_option": ["--secret", "{value}"]},
            "capabilities": ["jetstream", "file", "kill"], **changes})

    def run_reported(self, target, expected):
        _, report = self.report("run", *expected, "--target", target, "--known-failures", "none")
        self.assertEqual({each["id"]: each["verdict"] for each in report["scenarios"]}, expected)
        return report


class ConnectionTest(ForeignServerTest):
    def test_reloads_and_elections_need_no_log_line(self):
        reload = "jetstream/config/reload_new_account"
        report = self.run_reported(self.target(extends="nats-server", program=self.broker(OWN_LOG)),
                                   {reload: "pass", "jetstream/cluster/step_down": "pass"})
        unchecked = {each["id"]: each["unchecked"] for each in report["scenarios"]}
        self.assertIn("reload", " ".join(unchecked[reload]))

    def test_keys_go_through_options_and_the_version_comes_from_the_greeting(self):
        report = self.run_reported(self.with_own_options(), {
            "jetstream/disk/encrypted": "pass", "jetstream/config/cipher_aes": "pass",
            "jetstream/config/domain": "skipped"})
        self.assertIn(f"NATS v{server_version()} (broker 1.4.0)", json.dumps(report))

    def test_a_server_that_does_not_start_is_not_blamed_for_each_scenario(self):
        target = self.target(extends="nats-server", arguments=["--no-such-option"])
        done = self.ended(2, "run", "jetstream/disk/encrypted", "--target", target)
        self.assertIn("no-such-option", done.stderr)


class SmokeTest(ForeignServerTest):
    def assert_named(self, member, target):
        lines = self.ended(1, "smoke", "--target", target).stdout.splitlines()
        self.assertIn(f'"{member}"', next(line for line in lines if "change:" in line))

    def test_a_correct_target_passes(self):
        done = self.ended(0, "smoke", "--target", self.with_own_options())
        self.assertIn("ok     delivers nothing under another key", done.stdout)

    def test_the_member_to_correct_is_named(self):
        ignored = {"key_option": ["--misspelt", "{value}"]}
        self.assert_named("options.key_option", self.with_own_options(options=ignored))
        self.assert_named("file_store", self.with_own_options(file_store=["--data", "{scratch}"]))
        self.assert_named("arguments", self.target(extends="nats-server", arguments=["--what"]))
        self.assert_named("ready_line", self.target(extends="nats-server", ready_line="Welcome"))


class CompareTest(ForeignServerTest):
    def compare(self, code, edit, *options):
        return self.ended(code, "compare", "nats-server", "nats-server", "--server-b",
                          editing(self, "broker", edit), *options).stdout

    def test_a_release_is_equal_to_itself(self):
        log = self.compare(0, "", "--cases", 2, "--seed", 2, "--steps", 8)
        self.assertIn("2 cases (2 equal)", log)

    def test_an_ignored_key_is_found_and_shrunk(self):
        edit, kept = "/key: /d", self.folder / "kept"
        output = self.compare(1, edit, "--cases", 4, "--steps", 8, "--shrink-runs", 20,
                              "--keep", kept)
        self.assertIn("plaintext on disk", output)
        case = min(kept.glob("*.json"), key=lambda path: path.stat().st_size)
        self.assertLessEqual(len(json.loads(case.read_text())["steps"]), 6)
        self.compare(1, edit, "--case-file", case)

    def test_the_two_kinds_of_server_are_not_compared(self):
        self.ended(64, "compare", "nats-server", "inproc")


if __name__ == "__main__":
    unittest.main()
