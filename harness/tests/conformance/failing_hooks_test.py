#!/usr/bin/env python3
"""A failure of a hook or a wrapper decides nothing: failing_hooks_test.py ATREST SERVER."""
import json
import os
import sys
import unittest

from support import program
from support.jetstream_client import SERVER
from support.launcher import free_port

REFERENCE = os.path.abspath(sys.argv.pop(1)) if len(sys.argv) > 1 else ""
RESTART = "jetstream/restart/empty_then_written"
KILL = "jetstream/kill/without_encryption"
STAN_RESTART = "crypto/round_trip/aes_restart"
STAN_CLUSTER = "cluster/nodes/keys/restarted_node"
PID = '"$ATREST_SCRATCH/pid"'
FAILS_WITH_KEY = '! grep -q "key:" "$ATREST_CONFIG" || exit 125'
# Each ends a shell as a hook does that cannot run. The last has an exit code that servers use too.
FAILURES = {"exit 125": "exit 125", "exec /dev/null": "exit 126", "exec no-such-hook": "exit 127",
            "exit 2": "exit 2"}


class HookTest(program.ProgramTest):
    def hooks(self, **failing):
        """Hooks that work, except that each of `failing` begins with that shell command."""
        working = {"start": f'echo $$ >{PID}; exec "$ATREST_PROGRAM" "$@"',
                   "stop": f"kill $(cat {PID})", "kill": f"kill -KILL $(cat {PID})",
                   "reload": f"kill -HUP $(cat {PID})"}
        return {name: f"{failing.get(name, ':')}; {hook}" for name, hook in working.items()}

    def once_used(self, command, stored):
        """Runs the command in every hook from the first that finds the path `stored` on."""
        down = self.folder / "down"
        down.unlink(missing_ok=True)
        return (f'[ ! -e "$ATREST_DIRECTORY"/{stored} ] || touch {down}; '
                f'[ ! -e {down} ] || {command}')

    def target(self, extends, server, **members):
        text = json.dumps({"extends": extends, "program": str(server), **members})
        return "--target", self.write("target.json", text)

    def assert_undecided(self, reason, *arguments):
        code, report = self.report("run", *arguments, "--strict")
        for scenario in report["scenarios"]:
            self.assertEqual(scenario["verdict"], "undecided", scenario["message"])
            self.assertRegex(scenario["message"], reason)
        self.assertNotIn("fails", [row["result"] for row in report["scorecard"]["rows"]])
        self.assertEqual(code, 2)


@unittest.skipUnless(SERVER, "there is no nats-server")
class JetstreamTest(HookTest):
    def behind(self, **failing):
        return self.target("nats-server", SERVER, hooks=self.hooks(**failing))

    def once_used(self, command, stored="jetstream/?G/streams/*"):
        return super().once_used(command, stored)

    def test_a_hook_may_change_its_directory(self):
        (self.folder / "server").symlink_to(SERVER)
        (self.folder / "elsewhere").mkdir()
        target = self.target("nats-server", "./server", hooks=self.hooks(start="cd elsewhere"))
        self.ended(0, "run", "jetstream/disk/encrypted", *target, "--keep", "kept", "--root",
                   os.getcwd(), cwd=self.folder, TMPDIR=".")
        self.assertEqual(os.listdir(self.folder / "elsewhere"), [])

    def test_a_start_hook_that_cannot_run(self):
        for command, reason in FAILURES.items():
            with self.subTest(command):
                self.assert_undecided("the start hook ended with " + reason, RESTART,
                                      *self.behind(start=self.once_used(command)))

    def test_it_is_not_taken_for_an_expected_refusal(self):
        done = self.ended(2, "run", "jetstream/config/empty_variable", "--ci",
                          *self.behind(start=FAILS_WITH_KEY))
        self.assertNotRegex(done.stdout, "FAILS|may have fixed")

    def test_a_server_may_refuse_before_it_logs(self):
        code, report = self.report("run", "jetstream/config/unknown_cipher", *self.behind())
        self.assertEqual((code, report["scenarios"][0]["verdict"]), (0, "rejected-as-expected"))

    def test_other_hooks_that_cannot_run(self):
        for name, scenario in (("stop", RESTART), ("kill", KILL),
                               ("reload", "jetstream/config/reload_new_account")):
            with self.subTest(name):
                self.assert_undecided(f"the {name} hook ended with exit 127.*no-such-hook",
                                      scenario, *self.behind(**{name: "exec no-such-hook"}))

    def test_a_node_whose_hook_cannot_run(self):
        self.assert_undecided("exit 125", "jetstream/cluster/restart",
                              *self.behind(start='[ "$ATREST_NODE" != b ] || exit 125'))

    def test_a_wrapper_that_fails_while_the_server_runs(self):
        # It ends the server at the first stream, as an engine does that is restarted.
        wrapper = self.write("wrapper", f"""#!/bin/sh
            for word; do [ -f "$word" ] && store=$(dirname "$word")/store; done
            [ -n "$store" ] || exec {SERVER} "$@"
            {SERVER} "$@" &
            trap 'kill $!; wait; exit' TERM
            until [ -e "$store"/jetstream/?G/streams/* ]; do kill -0 $! || exit; sleep 0.01; done
            kill $!; wait; exit 125
            """, True)
        steps = [{"start": {}}, {"make_stream": {"stream": "ORDERS"}},
                 *[{"wait": {"ms": 20}}] * 1000]
        scenario = self.write("scenario.json", json.dumps({
            "title": "The server keeps running", "requirement": ["J-kept"], "suite": "conformance",
            "level": "MUST", "needs": ["file", "jetstream"], "steps": steps, "expect": "model"}))
        done = self.ended(2, "replay", scenario, *self.target("nats-server", wrapper))
        self.assertIn("the program ended with exit 125", " ".join(done.stdout.split()))

    def test_a_defect_is_neither_present_nor_absent(self):
        done = self.ended(2, "replay", "js-26", *self.behind(start=FAILS_WITH_KEY))
        self.assertIn("UNDECIDED", done.stdout)

    def test_smoke_names_the_hook(self):
        done = self.ended(1, "smoke", *self.behind(stop=self.once_used("exit 125")))
        self.assertIn("the stop hook ended with exit 125", done.stdout)


class StreamingTest(HookTest):
    def behind(self, **failing):
        return self.target("nats-streaming-server", REFERENCE, hooks=self.hooks(**failing))

    def test_a_start_hook_that_cannot_run(self):
        for command, reason in FAILURES.items():
            with self.subTest(command):
                self.assert_undecided(reason, STAN_RESTART, "crypto/options/no_key",
                                      *self.behind(start=command))

    def test_a_wrapper_that_cannot_run_its_command(self):
        wrapper = self.write("wrapper", "#!/bin/sh\nexec no-such-engine\n", True)
        target = self.target("nats-streaming-server", wrapper, version=None)
        self.assert_undecided("the program ended with exit 127", "crypto/options/no_key", *target)
        for words in (["fuzz", "--cases", 2, "--keep", ""],
                      ["crash", "crash/stan/publish", "--keep", "none"]):
            self.assertNotIn("FAILS", self.ended(2, *words, *target).stdout)
        self.ended(2, "compare", "inproc", target[1], "--steps", 3)

    def test_nodes_whose_hooks_cannot_run(self):
        of_nodes = '[ -z "$ATREST_NODE" ] || exit '
        self.assert_undecided("exit 125", STAN_CLUSTER, *self.behind(start=of_nodes + "125"))
        self.assert_undecided("the kill hook ended with exit 1", "cluster/nodes/kill/leader",
                              *self.behind(kill=of_nodes + "1"))

    def test_an_attached_server(self):
        address = f"attach:127.0.0.1:{free_port()}"
        hook = f"{sys.executable} adapters/hooks/hook.py {REFERENCE} "
        for failing in ("start", "stop"):
            with self.subTest(failing):
                hooks = [word for name in ("start", "stop", "kill") for word in
                         (f"--{name}-hook", "exit 125" if name == failing else hook + name)]
                self.assert_undecided(f"the {failing} hook ended with exit 125", STAN_RESTART,
                                      "--target", address, "--dir", self.folder, *hooks)

    def test_an_adapter_whose_engine_fails(self):
        for requests in (1, 4):
            with self.subTest(requests):
                adapter = f"{sys.executable} adapters/python/adapter.py"
                engine = self.write("engine", f"sed -u {requests}q | {adapter}; exit 125")
                self.assert_undecided("container engine failed", STAN_RESTART,
                                      "--target", f"stdio:sh {engine}")


if __name__ == "__main__":
    unittest.main()
