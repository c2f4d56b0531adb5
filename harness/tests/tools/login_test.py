"""Where `restore` and `move` find the server and the login: options, variables and contexts."""
import json
import os
import pathlib
import tempfile
import unittest

from move_target_test import PUBLIC_KEY, SEED, Proxy
from support import pki, program
from support.jetstream_client import SERVER, Server
from support.operator_setup import Operator
from support.stan_store import Store

PASSWORD = 'p@ss,w%41/r"d\\:'
BACKUP = program.ROOT / "fixtures/jetstream/backups/2.9.10"


@unittest.skipUnless(SERVER, "there is no nats-server")
class LoginTest(program.ProgramTest):
    def setUp(self):
        super().setUp()
        for name in [name for name in os.environ if name.startswith("NATS_")]:
            del os.environ[name]
        os.environ["XDG_STATE_HOME"] = os.environ["XDG_CONFIG_HOME"] = str(self.folder)
        (self.folder / "nats/context").mkdir(parents=True)

    def serve(self, authorization=f"user: u, password: '{PASSWORD}'"):
        self.server = Server(self.folder, f"authorization {{ {authorization} }}")
        self.addCleanup(self.server.stop)
        self.url = f"nats://127.0.0.1:{self.server.port}"

    def context(self, name, is_selected=False, **settings):
        if is_selected:
            self.write("nats/context.txt", name + "\n")
        return self.write(f"nats/context/{name}.json", "\ufeff" + json.dumps(settings))

    def restore(self, code, *arguments, **environment):
        done = self.ended(code, "restore", BACKUP, "--json", *arguments, **environment)
        self.assertNotIn(PASSWORD[:4], done.stdout + done.stderr)
        if code == 0:
            self.assertIn(f"The target is {json.loads(done.stdout)['to']}", done.stderr)
        return done.stderr

    def test_there_is_no_default_server(self):
        self.assertIn("NATS_URL", self.restore(64))
        self.context("bare", is_selected=True, user="u")
        self.assertIn("no server is named", self.restore(64))
        self.assertIn("no context absent", self.restore(64, "--context", "absent"))

    def test_variables_come_after_options_and_before_the_context(self):
        self.serve()
        login = {"NATS_USER": "u", "NATS_PASSWORD": PASSWORD}
        self.restore(0, NATS_URL=self.url, **login)
        self.restore(0, "--to", self.url, NATS_URL="/", **login)
        self.restore(64, "--to", "", NATS_URL=self.url, **login)
        self.restore(64, "--to", self.url, NATS_USER="u", NATS_PASSWORD="wrong")
        self.context("stale", is_selected=True, url="/", user="u", password="wrong")
        self.restore(0, NATS_URL=self.url, NATS_PASSWORD=PASSWORD)
        store = Store(self.folder / "store")
        store.append("c", [1])
        self.assertIn(f"The target is {self.url}",
                      self.ended(0, "move", store.folder, *program.DEFAULT_LIMITS,
                                 NATS_URL=self.url, **login).stderr)

    def test_a_context_is_named_or_selected(self):
        self.serve()
        path = self.context("good", url=self.url, user="u", password="env://SECRET")
        self.context("bad", is_selected=True, url=self.url, user="u", password="wrong")
        self.restore(64)
        self.assertIn("SECRET", self.restore(64, "--context", "good"))
        self.assertIn("context good", self.restore(0, NATS_CONTEXT="good", SECRET=PASSWORD))
        self.restore(0, "--context", path, NATS_CONTEXT="bad", SECRET=PASSWORD)
        self.context("good", is_selected=True, url=self.url, user="u", password=PASSWORD)
        self.restore(0)
        self.restore(0, "--to", self.url)
        self.context("prefixed", url=self.url, jetstream_api_prefix="other")
        self.assertIn("jetstream_api_prefix", self.restore(64, "--context", "prefixed"))
        path.write_text(f'{{"password": "{PASSWORD}')
        self.assertIn("not a valid JSON", self.restore(64))

    def restore_through(self, code, config, **settings):
        """Restores with a context that has `settings` to a new server that has `config`."""
        folder = pathlib.Path(tempfile.mkdtemp(dir=self.folder))
        server = Server(folder, config)
        self.addCleanup(server.stop)
        self.context("c", url=f"nats://127.0.0.1:{server.port}", **settings)
        said = self.restore(code, "--context", "c")
        self.assertEqual(any(folder.glob("target/*/*/streams/*")), code == 0)
        return said

    def test_the_tls_settings_of_a_context(self):
        files = pki.Pki(self.folder)
        middle = files.authority("middle", files.ca)
        behind = files.tls_block(server=files.issue("behind", middle, pki.LOOPBACK))
        self.restore_through(0, behind, ca=middle.cert)
        self.assertIn("is not accepted", self.restore_through(64, behind))
        self.assertIn("is not accepted",
                      self.restore_through(64, files.tls_block(), ca=middle.cert))
        self.restore_through(0, files.tls_block() + "allow_non_tls: true", ca=files.ca.cert)
        self.assertIn("does not offer TLS", self.restore_through(64, "", ca=files.ca.cert))
        stranger = files.issue("stranger", None)
        self.assertIn("--tls-cert", self.restore_through(
            64, files.tls_block("verify: true"), ca=files.ca.cert, cert=stranger.cert,
            key=stranger.key))

    def test_an_inbox_prefix_and_a_bearer_token(self):
        users = "authorization { users: [{user: u, password: p, permissions: {subscribe: 'a.>'}}] }"
        self.restore_through(0, users, user="u", password="p", inbox_prefix="a.b")
        self.assertIn("inbox_prefix", self.restore_through(64, "", inbox_prefix="a.*"))
        operator = Operator()
        self.restore_through(0, operator.memory_resolver(operator.account()),
                             user_jwt=operator.user())

    def test_websockets_are_named_as_unsupported(self):
        self.serve("")
        self.assertIn("does not support ws://",
                      self.restore(64, "--to", self.url.replace("nats:", "ws:")))

    def test_a_token_logs_in(self):
        self.serve(f"token: '{PASSWORD}'")
        for name in ("NATS_TOKEN", "NATS_USER"):
            self.restore(0, NATS_URL=self.url, **{name: PASSWORD})

    def test_credentials_log_in(self):
        self.serve(f"users: [{{nkey: {PUBLIC_KEY}}}]")
        seed = str(self.write("user.nk", SEED))
        for name in ("NATS_CREDS", "NATS_NKEY"):
            self.restore(0, NATS_URL=self.url, **{name: seed})
        self.assertNotIn(SEED, self.restore(64, NATS_URL=self.url, NATS_CREDS=SEED))
        self.restore(0, "--to", self.url, "--creds", seed, NATS_USER="u", NATS_PASSWORD="wrong")
        self.context("c", url=self.url, nkey="$PLACE/user.nk")
        self.restore(0, "--context", "c", PLACE=str(self.folder))

    def test_a_url_among_the_options_keeps_working_and_gets_no_unrelated_login(self):
        self.serve("")
        sent = []
        proxy = Proxy(self.server.port, upward=lambda line: sent.append(line) or line)
        self.addCleanup(proxy.listener.close)
        self.context("other", is_selected=True, url=self.url, user="u", password="unrelated",
                     jetstream_domain="absent")
        store = Store(self.folder / "store")
        store.append("c", [1])
        for environment in ({}, {"NATS_CONTEXT": "other"}, {"NATS_CONTEXT": "absent"}):
            self.ended(0, "move", store.folder, "--to", f"127.0.0.1:{proxy.port}",
                       *program.DEFAULT_LIMITS, **environment)
        self.assertRegex(b"".join(sent), b"^CONNECT")
        self.assertNotIn(b"unrelated", b"".join(sent))
        self.restore(0, "--to", self.url)
        for name in ("NATS_CREDS", "NATS_CA"):
            self.assertIn("without the settings",
                          self.restore(0, "--to", self.url, **{name: "/absent"}))
        self.restore(0, "--to", self.url, NATS_NKEY=str(self.write("user.nk", SEED)))
        self.restore(0, "--to", self.url, NATS_JWT="eyJ0", NATS_SEED=SEED)

    def serve_guests(self):
        """Starts a server that gives clients without a login an account of their own."""
        self.server = Server(self.folder, f"""no_auth_user: guest
            accounts {{ APP {{ jetstream: enabled, users: [{{user: u, password: right}},
                                                           {{nkey: {PUBLIC_KEY}}}] }}
                        GUEST {{ jetstream: enabled, users: [{{user: guest, password: g}}] }} }}""")
        self.addCleanup(self.server.stop)
        self.url = f"nats://127.0.0.1:{self.server.port}"

    def accounts_with_streams(self):
        return sorted({path.parts[-3] for path in self.folder.glob("target/*/*/streams/*")})

    def test_a_refused_login_is_an_error(self):
        self.serve_guests()
        port, to = self.server.port, ("--to", self.url)
        wrong = {"NATS_USER": "u", "NATS_PASSWORD": PASSWORD}
        for url in ("", self.url, f"NATS://LocalHost:{port}/", f"127.0.0.1:1,localhost:{port}",
                    f"127.0.0.2:{port}", "ws://127.0.0.1:1"):
            with self.subTest(url):
                self.restore(64, *to, NATS_URL=url, **wrong)
        self.restore(64, *to, NATS_TOKEN="wrong")
        self.restore(64, *to, NATS_NKEY=str(self.write("other.nk", pki.Nkey().seed)))
        self.restore(64, *to, NATS_CREDS="/absent")
        self.restore(64, *to, NATS_USER="u", NATS_PASSWORD="right", NATS_CA="/absent")
        self.restore(64, *to, NATS_URL=f"u:wrong@localhost:{port}")
        self.restore(64, "--to", f"u:wrong@127.0.0.1:{port},{self.url}")
        self.context("c", url=f"localhost:{port}", user="u", password="wrong")
        self.restore(64, *to, NATS_CONTEXT="c")
        self.restore(64, *to, NATS_CONTEXT="c", NATS_URL="127.0.0.1:1")
        store = Store(self.folder / "store")
        store.append("c", [1])
        self.ended(64, "move", store.folder, *to, *program.DEFAULT_LIMITS, **wrong)
        self.assertEqual(self.accounts_with_streams(), [])
        self.assertIn("without the settings", self.restore(0, *to, NATS_URL="127.0.0.1:1", **wrong))
        self.assertEqual(self.accounts_with_streams(), ["GUEST"])

    def test_no_setting_for_this_server_is_dropped(self):
        self.serve_guests()
        address, to = f"localhost:{self.server.port}", ("--to", self.url)
        self.restore(64, *to, NATS_URL=address, NATS_CA="/absent")
        self.restore(64, *to, NATS_URL=f"tls://{address}")
        for settings in ({"url": address, "ca": "/absent"}, {"url": f"tls://{address}"}):
            self.context("c", **settings)
            self.restore(64, *to, NATS_CONTEXT="c")
            self.restore(64, *to, "--context", "c")
        self.assertEqual(self.accounts_with_streams(), [])
        self.restore(0, *to, NATS_URL=f"u:right@{address}")
        self.context("c", is_selected=True, url=f"u:right@{address}")
        self.restore(0, *to, NATS_CONTEXT="c")
        self.restore(0, *to, "--context", "c")
        self.restore(0, *to, NATS_URL=address)
        self.assertEqual(self.accounts_with_streams(), ["APP"])

    def test_a_login_for_what_may_be_this_server_is_neither_sent_nor_dropped(self):
        self.serve_guests()
        address, to = f"127.0.0.2:{self.server.port}", ("--to", self.url)
        self.context("c", url=address, user="u", password="right")
        self.assertIn("unclear", self.restore(64, *to, NATS_CONTEXT="c"))
        self.assertIn("unclear", self.restore(64, *to, NATS_URL=f"u:right@{address}"))
        self.assertIn("unclear", self.restore(64, "--to", f"{self.url},127.0.0.1:1",
                                              NATS_URL="u:right@127.0.0.1:1"))
        self.write("nats/context/c.json", "{")
        self.assertIn("not a valid JSON", self.restore(64, *to, NATS_CONTEXT="c"))
        self.assertEqual(self.accounts_with_streams(), [])


if __name__ == "__main__":
    unittest.main()
