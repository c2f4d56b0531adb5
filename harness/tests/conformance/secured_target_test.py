"""Targets that require a login or TLS. Arguments: atrest, atrest-server and atrest-load."""
import json
import os
import pathlib
import re
import socket
import subprocess
import sys
import tempfile
import unittest

from support import pki
from support.launcher import STAN_READY, Process, free_port
from support.operator_setup import CLIENT_LIMITS, Operator
from support.program import ROOT, ProgramTest, atrest, contents

SERVER, LOAD = (os.path.abspath(sys.argv.pop(1)) for _ in range(2))
PASSWORD = "pw-7Qx41zz9"
USER = {"user": "app", "password": PASSWORD}
TLS = {"tls_ca": "ca.pem", "tls_cert": "client.pem", "tls_key": "client.key"}
USERS = f'authorization {{ user: app, password: "{PASSWORD}", timeout: 60 }}\n'
JETSTREAM, STAN = "jetstream/disk/encrypted", "crypto/round_trip/capital_letters"
AWKWARD = 'x7,Tk9mQz4471}LwPe83Rd"Hv5\\nB2c Xy<é%41Jq6sU0'
TRACE = "jetstream/config/log_trace"
LISTEN = ["-a", "127.0.0.1", "-p", "{port}"]
SMALL_BENCH = ("bench", "--rounds", 1, "--message-count", 50, "--size", 20000)


def verdicts_in(report):
    return sorted((one["id"], one["verdict"], one["message"], one["known"])
                  for one in report["scenarios"])


class SecuredTest(ProgramTest):
    def setUp(self):
        super().setUp()
        self.pki = pki.Pki(self.folder)
        self.mutual = self.pki.tls_block("verify: true")

    def target(self, extends, login=None, config=None, **more):
        members = {"extends": extends, "login": login, "security": config and {"config": config}}
        return "--target", self.write("target.json", json.dumps(members | more))

    def documented(self, extends):
        page = (ROOT / "docs/reference/targets.md").read_text()
        example = json.loads(re.search(r'```json\n(\{\n  "extends".*?)```', page, re.S)[1])
        return "--target", self.write("target.json", json.dumps(example | {"extends": extends}))

    def passes(self, count, *arguments, **environment):
        output = self.ended(0, "run", *arguments, **environment).stdout
        self.assertIn(f" {count} passed", output)
        return output

    def refused(self, advice, *arguments, **environment):
        done = self.ended(64, *arguments, **environment)
        self.assertIn(advice, done.stderr)
        self.assertNotIn(PASSWORD, done.stdout + done.stderr)

    def fails_without_secrets(self, *arguments):
        """Returns the folder of the saved failure."""
        out = self.folder / "out"
        out.mkdir()
        reports = [word for kind in ("json-file", "junit", "html", "markdown")
                   for word in (f"--{kind}", out / kind)]
        done = self.ended(1, "run", STAN, "--keep", out / "kept", *reports, *arguments)
        self.assertNotIn(PASSWORD, done.stdout + done.stderr)
        leaks = [path for path, data in contents(out).items() if PASSWORD.encode() in data]
        self.assertEqual(leaks, [])
        return next(out.rglob("REPORT.md")).parent

    def saves_no_part(self, secret, *arguments):
        """Saves a run, searches all of its output, and returns the saved files."""
        out = pathlib.Path(tempfile.mkdtemp(dir=self.folder))
        done = atrest("run", *arguments, "--keep", out / "kept", "--json-file", out / "json",
                      "--junit", out / "junit", "--html", out / "html", "--verbose")
        self.assertIn(done.returncode, (0, 1), done.stdout + done.stderr)
        files = contents(out) | {"console": (done.stdout + done.stderr).encode()}
        parts = [secret[at:at + 8].encode() for at in range(len(secret) - 7)]
        self.assertEqual([name for name, data in files.items()
                          if any(part in data for part in parts)], [])
        code, again = self.report("judge", out / "kept")
        self.assertEqual((code, verdicts_in(again)),
                         (done.returncode, verdicts_in(json.loads(files[pathlib.Path("json")]))))
        return files


class JetstreamTest(SecuredTest):
    def test_the_documented_example_runs_a_cluster_and_skips_accounts(self):
        target = self.documented("nats-server")
        summary = self.folder / "summary"
        output = self.passes(2, JETSTREAM, "jetstream/cluster/single_replica",
                             "jetstream/*account*", "--verbose", "--markdown", summary, *target,
                             APP_PASSWORD='a "quoted\\ $pass@word')
        for report in (" ".join(output.split()), summary.read_text()):
            self.assertIn("must set its own accounts", report)
        self.ended(0, *SMALL_BENCH, *target, APP_PASSWORD=PASSWORD)
        self.refused("APP_PASSWORD", "run", *target, APP_PASSWORD="")

    def test_a_token_from_a_file_and_an_nkey(self):
        key = pki.Nkey()
        self.write("token", f"\ufeff{PASSWORD}\r\n")
        self.write("seed", key.seed + "\n")
        for login, rule in (({"token": "file://token"}, f'token: "{PASSWORD}"'),
                            ({"nkey": "seed"}, f"users: [{{nkey: {key.public}}}]")):
            config = f"authorization {{ {rule}, timeout: 60 }}"
            self.passes(1, JETSTREAM, *self.target("nats-server", login, config))

    def test_credentials_of_a_named_account_give_the_same_verdicts(self):
        operator, key = Operator(), pki.Nkey()
        jwt = operator.app.issue(key, {"type": "user"} | CLIENT_LIMITS)
        self.write("app.creds", key.credentials(jwt))
        config = operator.memory_resolver(operator.account())

        def verdicts(*target):
            code, report = self.report("run", JETSTREAM, "jetstream/disk/names",
                                       "jetstream/damage/bad_block_key", *target)
            return code, verdicts_in(report)
        self.assertEqual(verdicts(*self.target("nats-server", {"creds": "app.creds"}, config)),
                         verdicts("--target", "nats-server"))

    def test_a_trace_and_its_recorded_writes_show_no_part_of_a_login(self):
        for login, rule in ((USER | {"password": AWKWARD}, 'user: app, password: "{password}"'),
                            ({"token": AWKWARD}, 'token: "{token}"')):
            target = self.target("nats-server", login, f"authorization {{ {rule}, timeout: 60 }}")
            files = self.saves_no_part(AWKWARD, TRACE, *target)
            self.assertTrue(any(b"CONNECT {" in data for data in files.values()))

    def test_a_saved_run_shows_no_part_of_a_jwt(self):
        operator, key = Operator(), pki.Nkey()
        jwt = operator.app.issue(key, {"type": "user"} | CLIENT_LIMITS)
        self.write("app.creds", key.credentials(jwt))
        target = self.target("nats-server", {"creds": "app.creds"},
                             operator.memory_resolver(operator.account()))
        self.saves_no_part(jwt, TRACE, "jetstream/damage/bad_block_key", *target)

    def test_a_refusal_names_the_setting(self):
        self.pki.issue("stranger", self.pki.authority("other"), ["x@example.org"])
        stranger = {"tls_cert": "stranger.pem", "tls_key": "stranger.key"}
        for advice, login, config in (
                ('add "user" and "password"', None, USERS),
                ('correct "user" and "password"', USER | {"user": "other"}, USERS),
                ('add "login.tls_ca"', None, self.pki.tls_block()),
                ('add "login.tls_cert"', {"tls_ca": "ca.pem"}, self.mutual),
                ('check "login.tls_cert"', TLS | stranger, self.mutual),
                ('authority in "login.tls_ca"', TLS | {"tls_ca": "other.pem"}, self.mutual),
                ("hostname mismatch", TLS | {"tls_name": "elsewhere"}, self.mutual),
                ("missing.pem", TLS | {"tls_ca": "missing.pem"}, self.mutual),
                ("does not offer TLS", USER | TLS, USERS),
                ("does not start", USER, "no_such_setting: 1"),
                ("only one of", USER | {"token": "t"}, USERS)):
            with self.subTest(advice):
                self.refused(advice, "run", JETSTREAM, *self.target("nats-server", login, config))

    def test_a_denied_permission_is_no_verdict(self):
        target = self.target("nats-server", USER, """authorization { timeout: 60, users: [
            {user: app, password: "{password}", permissions: {publish: {deny: "$JS.>"}}}]}""")
        kept = self.folder / "kept"
        for command in (("run", "--jobs", 2, "--keep", kept / "run"), SMALL_BENCH, ("crash",),
                        ("fuzz", "--cases", 2, "--keep", kept / "fuzz")):
            with self.subTest(command[0]):
                self.refused('"permissions"', *command, *target)
        self.assertEqual(list(kept.rglob("REPORT.md")), [])


class StreamingTest(SecuredTest):
    def wrapper(self, options):
        """Returns a server that logs its command line, and has more options."""
        return self.write("server", f'#!/bin/sh\nset -- "$@" {options}\n'
                          f'echo "[1] [ERR] STREAM: $*" >&2\nexec "{SERVER}" "$@"\n', True)

    def hooks(self, server):
        hook = f"PASSWORD={PASSWORD} {sys.executable} adapters/hooks/hook.py {server}"
        return "--start-hook", f"{hook} start", "--stop-hook", f"{hook} stop", "--dir", self.folder

    def test_raw_clients_configurations_and_a_cluster_over_mutual_tls(self):
        target = self.documented("reference")
        self.passes(4, "nats/verbose", "nats/errors", "crypto/options/program/config_places",
                    "cluster/nodes/kill/follower", *target, APP_PASSWORD=PASSWORD)
        self.ended(0, *SMALL_BENCH, *target, APP_PASSWORD=PASSWORD)

    def test_a_login_that_only_the_program_knows_of_is_asked_for(self):
        server = self.write("server", f'#!/bin/sh\nexec "{SERVER}" "$@" -auth some-token\n', True)
        target = self.target("reference", program=str(server))
        for command in (("run", STAN), ("run", "nats/verbose"), ("smoke",), SMALL_BENCH):
            with self.subTest(command):
                self.refused("requires a login", *command, *target)
        self.refused("requires a login", "compare", "reference", target[1])

    def test_a_saved_failure_has_no_secret_and_can_be_repeated(self):
        server = self.wrapper("-encrypt=false")
        target = self.target("reference", USER, program=str(server),
                             arguments=[*LISTEN, "-user", "app", "-pass", PASSWORD])
        saved = self.fails_without_secrets(*target)
        self.assertTrue(any(b"-pass [REDACTED]" in data for data in contents(saved).values()))
        self.ended(1, "replay", saved / "scenario.json", *target)
        script = subprocess.run(["bash", saved / "reproduce.sh", server], capture_output=True,
                                env=os.environ | {"TMPDIR": str(self.folder)}, timeout=300)
        self.assertEqual(script.returncode, 1, script.stdout)

    def test_a_trace_shows_no_part_of_a_password(self):
        target = self.target("reference", USER | {"password": AWKWARD},
                             'authorization { user: app, password: "{password}", timeout: 60 }')
        files = self.saves_no_part(AWKWARD, "crypto/secrets/debug_log", *target)
        self.assertTrue(any(b"CONNECT {" in data for data in files.values()))

    def test_a_key_in_the_log_is_found_although_the_password_is_a_part_of_it(self):
        server = self.write("server", '#!/bin/sh\n'
                            'echo "[1] [INF] token $NATS_STREAMING_ENCRYPTION_KEY" >&2\n'
                            f'exec "{SERVER}" "$@"\n', True)
        target = self.target("reference", {"token": "long and winding"},
                             'authorization { token: "{token}", timeout: 60 }', program=str(server))
        report = self.report("run", "crypto/secrets/debug_log", *target)[1]
        self.assertEqual(report["scenarios"][0]["verdict"], "finding")
        self.assertIn("key", report["scenarios"][0]["message"])

    def test_a_password_that_is_an_ordinary_word_changes_no_verdict(self):
        self.passes(1, STAN, *self.target("reference", {"token": "ready"},
                                          'authorization { token: "{token}", timeout: 60 }'))

    def test_a_secret_in_a_faulty_file_is_not_printed(self):
        self.refused("command line", "run",
                     *self.target("reference", USER, arguments=["-pass", "{password}"]))
        broken = self.write("broken.json", f'{{"login": {{"password": "{PASSWORD}\\q"}}}}')
        self.refused("line 1", "run", "--target", broken)

    def test_an_attached_server(self):
        port = free_port()
        hooks = self.hooks(self.wrapper('-user app -pass "$PASSWORD"'))
        target = ("--target", f"attach:127.0.0.1:{port}", *hooks)
        self.refused("NATS_USER", "run", STAN, *target)
        self.assertRaises(ConnectionRefusedError, socket.create_connection, ("127.0.0.1", port))
        self.passes(1, STAN, *target, NATS_USER="app", NATS_PASSWORD=PASSWORD)
        self.wrapper('-user app -pass "$PASSWORD" -encrypt=false')
        self.fails_without_secrets("--target", f"attach:app:{PASSWORD}@127.0.0.1:{port}", *hooks)

    def test_the_load_generator_over_tls(self):
        port, log = str(free_port()), self.folder / "log"
        config = self.write("server.conf", USERS + self.pki.tls_block()
                            + f"streaming {{ {self.pki.streaming_block()} }}")
        server = self.enterContext(Process(log, SERVER, *LISTEN[:3], port, "-c", config))
        server.wait_for(STAN_READY)
        trust = ["--tls-ca", self.pki.ca.cert]
        for code, options, password in ((64, [], PASSWORD), (64, trust, "x"), (0, trust, PASSWORD)):
            done = subprocess.run(
                [LOAD, "-p", port, "--throughput", "--messages", "500", *options], timeout=300,
                env=os.environ | {"NATS_USER": "app", "NATS_PASSWORD": password},
                capture_output=True)
            self.assertEqual(done.returncode, code, done.stdout + done.stderr)


if __name__ == "__main__":
    unittest.main()
