#!/usr/bin/env python3
"""Servers behind a wrapper, such as a container engine: container_test.py ATREST SERVER."""
import json
import os
import re
import signal
import sys
import textwrap
import unittest

import container_engine
from support import program
from support.jetstream_client import SERVER

REFERENCE = os.path.abspath(sys.argv.pop(1)) if len(sys.argv) > 1 else ""
KILL = "jetstream/kill/without_encryption"
STAN_KILL = "crypto/round_trip/after_kill"
ENCRYPTED = "jetstream/disk/encrypted"
RELOAD = "jetstream/config/reload_new_account"
LISTEN = ["-a", "127.0.0.1", "-p", "{port}"]
# The process ID is on disk before the server can be ready.
BACKGROUND = (f"""sh -c 'echo $$ >"$ATREST_SCRATCH/pid"; exec "$0" "$@"' {SERVER} "$@" """
              '>>"$ATREST_LOG" 2>&1 &')
SIGNAL = 'kill -%s "$(cat "$ATREST_SCRATCH/pid")"'


def recipe():
    """The target file that the manual gives for Docker."""
    page = (program.ROOT / "docs/reference/targets.md").read_text()
    text = re.findall(r"```json\n(.*?)```", page.partition("### Docker")[2], re.S)[0]
    return json.loads(text.replace("/data", container_engine.MOUNTS + "data"))


@unittest.skipUnless(SERVER, "there is no nats-server")
class WrapperTest(program.ProgramTest):
    def use_engine(self, server=SERVER):
        self.engine = container_engine.Engine(self.folder, server)
        self.addCleanup(self.engine.close)
        self.write("docker", textwrap.dedent(f"""\
            #!/bin/sh
            export {container_engine.SOCKET_VARIABLE}={self.engine.address}
            exec {sys.executable} -S {container_engine.__file__} "$@"
            """), True)

    def atrest(self, verb, target, *arguments):
        path = self.write("target.json", json.dumps(target))
        return program.atrest(verb, "--target", path, *arguments,
                              PATH=f"{self.folder}:{os.environ['PATH']}")

    def verdicts(self, target, *scenarios):
        report = self.folder / "report.json"
        done = self.atrest("run", target, *scenarios, "--known-failures", "none", "--json-file",
                           report)
        self.assertTrue(report.exists(), done.stdout + done.stderr)
        return {each["id"]: each for each in json.loads(report.read_text())["scenarios"]}

    def assert_verdicts(self, target, expected):
        seen = self.verdicts(target, *expected)
        self.assertEqual({name: each["verdict"] for name, each in seen.items()}, expected, seen)
        return seen

    @staticmethod
    def client(extends="nats-server", **more):
        """A target whose program is the engine's client."""
        return {"extends": extends, "program": "docker", "version": None,
                "arguments": ["run", "--name", "{name}", "-e", "JS_KEY",
                              "-e", "NATS_STREAMING_ENCRYPTION_KEY", "image", *LISTEN], **more}

    def test_what_a_client_hides_is_skipped_or_listed(self):
        self.use_engine()
        seen = self.assert_verdicts(self.client(), {
            KILL: "skipped", "jetstream/interrupt/full_disk": "skipped", ENCRYPTED: "pass",
            RELOAD: "pass"})
        self.assertIn("hooks.kill", seen[KILL]["message"])
        self.assertIn("short-lived files", " ".join(seen[ENCRYPTED]["unchecked"]))
        self.assertEqual(self.engine.running(), [])

    def test_a_known_defect_that_cannot_be_tried_fails_no_run(self):
        self.use_engine()
        done = self.atrest("run", self.client(), "jetstream/kill/two_limits", ENCRYPTED)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_a_kill_hook_makes_kills_real(self):
        self.use_engine(REFERENCE)
        self.assert_verdicts(self.client("nats-streaming-server"), {STAN_KILL: "skipped"})
        self.assertNotIn(-signal.SIGKILL, self.engine.exit_codes)
        hooks = {"kill": 'docker kill "$ATREST_NAME"'}
        self.assert_verdicts(self.client("nats-streaming-server", hooks=hooks), {STAN_KILL: "pass"})
        self.assertIn(-signal.SIGKILL, self.engine.exit_codes)
        self.assertEqual(self.engine.running(), [])

    def test_a_kill_that_leaves_the_port_open_decides_nothing(self):
        self.use_engine()
        self.assert_verdicts(self.client(hooks={"kill": "false"}), {KILL: "undecided"})
        self.assertEqual(self.engine.running(), [])

    def test_the_recipe_of_the_manual(self):
        self.use_engine()
        done = self.atrest("smoke", recipe())
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        for check in ("can be killed", "reloads", "forms a cluster"):
            self.assertIn("ok     " + check, done.stdout)
        self.assertEqual({name[-1] for name in self.engine.servers if name[-2] == "-"}, set("abc"))
        self.assertEqual(self.engine.running(), [])

    def test_a_start_hook_may_leave_the_server_in_the_background(self):
        hooks = {"start": BACKGROUND, "stop": SIGNAL % "TERM", "kill": SIGNAL % "KILL"}
        self.assert_verdicts({"extends": "nats-server", "hooks": hooks}, {
            KILL: "pass", RELOAD: "skipped",
            "jetstream/config/unknown_cipher": "rejected-as-expected"})

    def test_a_hook_that_overtakes_the_start_hook_is_repeated(self):
        # The start hook returns only after another hook has given up because it still runs.
        start = (f'cd "$ATREST_SCRATCH"; rm -f early; echo $$ >starter\n{BACKGROUND}\n'
                 "until [ -e early ]; do sleep 0.01; done")
        hook = ('cd "$ATREST_SCRATCH"; if kill -0 "$(cat starter)"; then : >early; exit %d; fi; '
                + SIGNAL)
        hooks = {"start": start, "stop": hook % (0, "TERM"), "kill": hook % (1, "KILL"),
                 "reload": hook % (1, "HUP")}
        self.assert_verdicts({"extends": "nats-server", "hooks": hooks},
                             {KILL: "pass", RELOAD: "pass"})

    def test_signals_reach_a_server_that_a_shell_has_put_in_a_session_of_its_own(self):
        pids = self.folder / "pids"
        wrapper = self.write("wrapper", textwrap.dedent(f"""\
            #!/bin/sh
            setsid {SERVER} "$@" &
            echo $! >>{pids}
            wait
            """), True)
        self.assert_verdicts({"extends": "nats-server", "program": str(wrapper)},
                             {KILL: "pass", RELOAD: "pass"})
        self.assertEqual(list(filter(program.is_alive, pids.read_text().split())), [])


if __name__ == "__main__":
    unittest.main()
