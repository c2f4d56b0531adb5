#!/usr/bin/env python3
"""Faults that show only in one way to run a server: ways_to_run_test.py ATREST [TEST...]."""
import json
import pathlib
import unittest

from support import program
from support.jetstream_client import SERVER

HISTORY = "crypto/round_trip/aes_restart"
PLAINTEXT = 'set -- "${@/#-encrypt=true/-encrypt=false}"'
WRAPPER = """#!/bin/bash
for word; do
  case $previous in
    -sc|-c) config=$word;;
    -dir) store=$word;;
    -cluster_log_path) raft=$word;;
  esac
  previous=$word
done
{fault}
exec {server} "$@"
"""


class WaysTest(program.ProgramTest):
    def verdicts(self, server, fault, *arguments):
        wrapper = self.write("server", WRAPPER.format(fault=fault, server=server), is_program=True)
        code, report = self.report("run", *arguments, "--server", wrapper, timeout=600)
        self.messages = " ".join(each.get("message", "") for each in report["scenarios"])
        return code, {each["id"].partition("+")[2]: each["verdict"] for each in report["scenarios"]}


class StreamingTest(WaysTest):
    def run_with(self, fault, *arguments):
        server = pathlib.Path(program.ATREST).resolve().with_name("atrest-server")
        return self.verdicts(server, fault, *arguments, "--target", "nats-streaming-server")

    def test_a_fault_of_a_standby_that_has_met_an_active_server(self):
        fault = ('if [ -n "$store" ]; then\n'
                 f'  [ -f "$store.pid" ] && kill -0 "$(cat "$store.pid")" 2>&- && {PLAINTEXT}\n'
                 '  echo $$ > "$store.pid"\nfi')
        marks = ("kill", "kill+mode.external", "kill+mode.standby")
        self.assertEqual(self.run_with(fault, *(f"{HISTORY}+{each}" for each in marks)),
                         (1, dict(zip(marks, ("pass", "pass", "fail")))))

    def test_each_source_and_each_precedence_is_used(self):
        ignores_file = '[ -f "$config" ] && sed -i "/encrypt/d" "$config"'
        prefers_option = '[[ $* = *-encryption_key* ]] && unset NATS_STREAMING_ENCRYPTION_KEY'
        prefers_file = '[ -f "$config" ] && grep -q CHACHA "$config" && set -- "${@/#AES/CHACHA}"'
        file_disables = f'[ -f "$config" ] && grep -q "encrypt: false" "$config" && {PLAINTEXT}'
        for fault, failing in (
                ("", set()),
                (ignores_file, {"file", "variable_and_file", "variable_over_file", "changing"}),
                (prefers_option, {"variable_over_option"}),
                (prefers_file, {"option_over_file"}),
                (file_disables, {"option_over_file"})):
            code, verdicts = self.run_with(fault, f"{HISTORY}+key.*")
            failed = {mark[len("key."):] for mark, verdict in verdicts.items() if verdict != "pass"}
            self.assertEqual((code, failed), (int(bool(failing)), failing))

    def test_a_fault_of_a_partition(self):
        fault = f'[ -f "$config" ] && grep -q partitioning "$config" && {PLAINTEXT}'
        self.assertEqual(self.run_with(fault, f"{HISTORY}+mode.partition"),
                         (1, {"mode.partition": "fail"}))

    def test_a_fault_of_a_compaction(self):
        known = json.loads((program.ROOT / "fixtures/snapshots/aes/expect.json").read_text())
        fault = ('[ -n "$raft" ] && exec 2> >(while IFS= read -r line; do\n'
                 '  [[ $line = *"Deleting raft logs"* ]] &&\n'
                 f'    echo {known["messages"]["events"][0]} > "$raft/compacted"\n'
                 '  printf "%s\\n" "$line" >&2\ndone)')
        self.assertEqual(self.run_with(fault, "cluster/snapshot/catch_up+mode.compacted"),
                         (1, {"mode.compacted": "fail"}))
        self.assertIn("raft/compacted", self.messages)

    def test_a_server_that_lacks_a_mode_is_not_blamed(self):
        rejects = ('for word; do case $word in -ft_group|-file_fds_limit)\n'
                   '  echo "flag provided but not defined: $word" >&2; exit 2;; esac; done')
        ignores = 'set -- "${@/#-ft_group/-syslog_name}"'
        for fault, marks in ((rejects, ("mode.standby", "mode.few_files")),
                             (ignores, ("mode.standby",))):
            self.assertEqual(self.run_with(fault, HISTORY, *(f"{HISTORY}+{it}" for it in marks))[1],
                             {"": "pass", **dict.fromkeys(marks, "skipped")})

    def test_ci_runs_the_ways(self):
        _, report = self.report("run", "--ci", f"{HISTORY}*", "--target", "inproc")
        self.assertTrue(any("+key." in each["id"] for each in report["scenarios"]))


@unittest.skipUnless(SERVER, "there is no nats-server")
class JetstreamTest(WaysTest):
    def test_a_fault_with_one_source_or_in_one_mode(self):
        fault = ('[ -f "$config" ] && grep -qE "include|remotes" "$config" &&\n'
                 '  sed -i -E "/^ (include|key:)/d" "$config"')
        marks = ("key.include", "mode.leaf", "key.file_over_variable", "mode.domain")
        self.assertEqual(
            self.verdicts(SERVER, fault, *(f"jetstream/disk/encrypted+{each}" for each in marks)),
            (1, dict(zip(marks, ("fail", "fail", "pass", "pass")))))


if __name__ == "__main__":
    unittest.main()
