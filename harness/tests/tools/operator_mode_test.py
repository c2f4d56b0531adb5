#!/usr/bin/env python3
"""The store tools in operator mode: operator_mode_test.py PATH-TO-ATREST.

For each state of an account, `inspect` and `rehearse` are compared with what Debian's nats-server
serves under the real operator.
"""
import contextlib
import json
import shutil
import socket
import tarfile
import unittest

from support import program
from support.jetstream_client import SERVER as NATS_SERVER, Client, Server, server_version
from support.launcher import free_port
from support.operator_setup import HOUR_S, UNLIMITED, Nkey, Operator, from_now

KEY = "key: secret"
EVERYTHING = {"ORDERS": (40, 2), "OTHER": (40, 2)}


class JwtClient(Client):
    """Raises ConnectionError if the server refuses the token."""

    def __init__(self, port, token):
        try:
            super().__init__(port, no_responders=True, jwt=token)
            self.flush()
        except ConnectionError:
            self.close()
            raise


@unittest.skipUnless(NATS_SERVER, "there is no nats-server")
class OperatorTest(program.ProgramTest):
    def setUp(self):
        super().setUp()
        self.operator = Operator()
        self.store = self.folder / "target"
        with self.client(self.folder, self.operator.memory_resolver(self.operator.account()),
                         KEY) as client:
            for name in EVERYTHING:
                client.ask(f"STREAM.CREATE.{name}", name=name, subjects=[name])
                for consumer in "AB":
                    client.ask(f"CONSUMER.DURABLE.CREATE.{name}.{consumer}", stream_name=name,
                               config={"durable_name": consumer, "ack_policy": "explicit"})
                for number in range(40):
                    client.publish(name, b"%d" % number, "answer")
                    client.next()

    @contextlib.contextmanager
    def client(self, folder, settings, jetstream):
        server = Server(folder, settings, jetstream)
        try:
            with contextlib.closing(JwtClient(server.port, self.operator.user())) as client:
                yield client
        finally:
            server.stop()

    def served(self, settings, jetstream):
        """What the real server serves from a copy of the store; None if it does not start."""
        copy = self.folder / "copy"
        shutil.rmtree(copy, ignore_errors=True)
        shutil.copytree(self.store, copy / "target")
        try:
            with self.client(copy, settings, jetstream) as client:
                client.publish("$JS.API.STREAM.LIST", b"", "answer")
                streams = json.loads(client.next().payload or "{}").get("streams") or []
        except ConnectionError:
            return {}
        except AssertionError:
            return None
        return {it["config"]["name"]: (it["state"]["messages"], it["state"]["consumer_count"])
                for it in streams}

    def configuration(self, settings, jetstream=KEY):
        return self.write("planned.conf",
                          f'jetstream {{ store_dir: "{self.store}", {jetstream} }}\n{settings}')

    def inspected(self, code, config):
        done = self.ended(code, "inspect", self.store, "--check", "--json", "--server-version",
                          server_version(), "--", "-c", config)
        return json.loads(done.stdout)["analysis"]

    def rehearsed(self, code, config):
        return json.loads(self.ended(code, "rehearse", self.store, "--server", NATS_SERVER,
                                     "--config", config, "--json").stdout)

    def compare(self, settings, finding, jetstream=KEY, rehearse=True):
        """FINDING is the one that must explain a loss, if the real server has one."""
        config = self.configuration(settings, jetstream)
        served = self.served(settings, jetstream)
        code = 0 if served == EVERYTHING else 1
        analysis = self.inspected(code, config)
        self.assertEqual("not_safe" if code else "safe", analysis["answer"])
        self.assertEqual({finding} if code else set(),
                         {it["id"] for it in analysis["findings"] if it["effect"] != "harmless"})
        if rehearse:
            report = self.rehearsed(code, config)
            self.assertEqual("not_safe" if code else "safe", report["answer"])
            shown = {it["name"].split("/")[1] for it in report["streams"] if it["shown"]}
            self.assertEqual(set(served or {}), shown)
        return served

    def test_accounts_that_are_served(self):
        account, tiers = self.operator.account, {"tiered_limits": {"R1": UNLIMITED}}
        hindrances = {"revocations": {Nkey("U").public: from_now(0)},
                      "signing_keys": [Nkey("A").public]}
        for name, jwt in {"by a signing key": account(issuer=self.operator.signer, nats=hindrances),
                          "with tiers": account(tiers, exp=from_now(HOUR_S)),
                          "too much stored": account(UNLIMITED | {"disk_storage": 100}),
                          "too many streams": account(UNLIMITED | {"streams": 1})}.items():
            with self.subTest(name):
                self.assertEqual(EVERYTHING, self.compare(self.operator.memory_resolver(jwt), None))

    def test_accounts_that_are_not_served(self):
        account = self.operator.account
        exports = {"exports": [{"subject": "a.>", "type": "stream"}]}
        for finding, jwt in [
                ("account-jwt-missing", None),
                ("account-jwt-expired", account(exp=from_now(-60))),
                ("account-jwt-not-yet-valid", account(nbf=from_now(HOUR_S))),
                ("account-jwt-untrusted", account(issuer=Nkey("O"))),
                ("account-jwt-untrusted", account(issuer=self.operator.app)),
                ("account-jwt-invalid", account(subject=Nkey("A"))),
                ("account-jwt-invalid", account(UNLIMITED | {"exports": 0}, nats=exports)),
                ("account-jwt-invalid", account(UNLIMITED | {"exports": 1}, nats=exports)),
                ("account-without-jetstream", account({})),
                ("account-tier-missing", account({"tiered_limits": {"R3": UNLIMITED}})),
                ("over-configured-limit", account(UNLIMITED | {"max_bytes_required": True}))]:
            with self.subTest(finding):
                self.assertEqual({}, self.compare(self.operator.memory_resolver(jwt), finding))

    def test_limits_whose_effect_depends_on_the_release(self):
        for finding, limit in [("refused-consumer", {"consumer": 1}),
                               ("over-configured-limit", {"disk_storage": 0})]:
            with self.subTest(finding):
                jwt = self.operator.account(UNLIMITED | limit)
                self.compare(self.operator.memory_resolver(jwt), finding)

    def test_an_account_that_reserves_more_than_the_server_has(self):
        jwt = self.operator.account({"disk_storage": 2000000, "mem_storage": 2000000})
        for limits in ("max_file: 1000000", "max_mem: 1000000", "max_mem: 0", "max_file: 2000000"):
            with self.subTest(limits):
                self.compare(self.operator.memory_resolver(jwt), "account-over-server-limit",
                             f"{KEY}, {limits}", rehearse=False)

    def test_settings_of_the_operator(self):
        operator, jwt = self.operator, self.operator.account()
        signed = operator.account({}, issuer=operator.signer, subject=operator.system)
        usual = operator.memory_resolver(jwt)
        expired = operator.key.issue(operator.key, {"type": "operator"}, exp=from_now(-60))
        old = operator.key.issue(operator.key, {}, type="operator")
        others = usual.split("\n", 1)[1] + f"system_account: {operator.system.public}\n"
        decorated = self.write("operator.jwt", "-----BEGIN NATS OPERATOR JWT-----\r\n"
                               f"{operator.jwt()}\r\n------END NATS OPERATOR JWT------\r\n")
        refused = "configuration-refused"
        for number, (finding, settings) in enumerate([
                (None, f'operator: "{decorated}"\n{others}'),
                (None, f"operator: {old}\n{others}"),
                (None, f"operator: {expired}\n{others}"),
                (None, f"trusted: {operator.key.public}\n{others}"),
                (None, usual + f"resolver_pinned_accounts: [{operator.app.public}]"),
                ("account-not-pinned", usual + f"resolver_pinned_accounts: {Nkey('A').public}"),
                ("account-jwt-untrusted",
                 operator.memory_resolver(jwt, signed, strict_signing_key_usage=True)),
                (refused, operator.memory_resolver(jwt, assert_server_version="3.0.0")),
                (refused, operator.memory_resolver(jwt, operator.system_account(UNLIMITED))),
                (refused, operator.memory_resolver(jwt, system_account=Nkey("A").public)),
                (refused, operator.memory_resolver(jwt[:-8] + "A" * 8)),
                (refused, usual + f"system_account: {operator.app.public}"),
                (refused, usual + "authorization { users: [ { user: a, password: b } ] }"),
                (refused, f"operator: {operator.jwt()}")]):
            with self.subTest(number):
                served = self.compare(settings, finding, rehearse=number in (1, 7))
                self.assertEqual(finding is None, served == EVERYTHING)

    def test_the_directory_of_a_full_resolver(self):
        operator = self.operator
        good, newer = operator.account(), operator.account({}, iat=from_now(-60))
        for number, (finding, stored, preloaded) in enumerate([
                (None, good + "\r\n", None),
                ("account-jwt-invalid", "\ufeff" + good, None),
                ("account-jwt-invalid", good[:-8] + "A" * 8, None),
                ("account-without-jetstream", newer, good),
                (None, operator.account({}, iat=1), good)]):
            with self.subTest(number):
                preload = f"resolver_preload {{ {operator.app.public}: {preloaded} }}"
                more = preload if preloaded else ""
                # The real server writes to its directory, so it gets one of its own.
                real = operator.full_resolver(self.folder / f"real{number}", stored) + more
                self.assertEqual({} if finding else EVERYTHING, self.served(real, KEY))
                directory = self.folder / f"resolver{number}"
                config = self.configuration(operator.full_resolver(directory, stored) + more)
                before = program.contents(directory)
                found = self.inspected(1 if finding else 0, config)["findings"]
                self.assertIn(finding or "account-name", [it["id"] for it in found])
                self.rehearsed(1 if finding else 0, config)
                self.assertEqual(before, program.contents(directory))

    def test_resolvers_that_cannot_be_read_are_unknown(self):
        with socket.create_server(("127.0.0.1", free_port())) as listener:
            url = f"http://127.0.0.1:{listener.getsockname()[1]}/accounts/"
            for resolver in (f"URL({url})", f'{{ type: full, dir: "{self.folder}/absent" }}'):
                config = self.configuration(f"operator: {self.operator.jwt()}\n"
                                            f"resolver: {resolver}")
                self.assertEqual("unknown", self.inspected(2, config)["answer"])
                self.assertEqual("unknown", self.rehearsed(2, config)["answer"])
            listener.setblocking(False)
            self.assertRaises(BlockingIOError, listener.accept)
        self.assertFalse((self.folder / "absent").exists())

    def backed_up(self, code, source, *options):
        shutil.rmtree(self.folder / "out", ignore_errors=True)
        return self.ended(code, "backup", source, "--key", "secret", "--out", self.folder / "out",
                          *options)

    def test_an_account_is_chosen_by_its_name(self):
        key, jwt = self.operator.app.public, self.operator.account()
        self.assertIn(key, self.backed_up(64, self.store, "--account", "APP").stderr)
        config = self.configuration(self.operator.memory_resolver(jwt), "key: $ATREST_TEST_UNSET")
        self.backed_up(0, self.store, "--account", "APP", "--resolver", config)
        self.operator.full_resolver(self.folder / "beside", jwt)
        self.assertIn(f"APP ({key})", self.backed_up(64, self.store, "--account", "NO").stderr)
        self.assertIn("The account APP", self.ended(2, "inspect", self.store).stdout)
        self.backed_up(0, self.store, "--account", key)
        self.backed_up(0, self.store, "--stream", "APP/ORDERS")
        self.assertEqual(["ORDERS"], [it.parent.name for it in self.folder.glob("out/**/*.json")])
        (self.folder / "beside").rename(self.store / "jwt")
        archive = self.folder / "elsewhere/store.tar"
        archive.parent.mkdir()
        with tarfile.open(archive, "w") as tar:
            tar.add(self.store, "data")
        self.backed_up(0, archive, "--account", "APP")

    def test_restore_chooses_among_accounts_by_name(self):
        twin = Nkey("A")
        shutil.copytree(program.ROOT / "fixtures/jetstream/2.9.10/plain/store/jetstream/$G",
                        self.store / "jetstream" / twin.public)
        self.operator.full_resolver(self.store / "jwt", self.operator.account())
        (self.folder / "new").mkdir()
        server = Server(self.folder / "new")
        self.addCleanup(server.stop)

        def restored(code, twin_name, *options):
            jwt = self.operator.account(subject=twin, name=twin_name)
            (self.store / f"jwt/{twin.public}.jwt").write_text(jwt)
            return self.ended(code, "restore", self.store, "--key", "secret", "--decrypt", "--to",
                              f"nats://127.0.0.1:{server.port}", *options,
                              XDG_STATE_HOME=str(self.folder)).stderr
        self.assertIn("several accounts have the name", restored(64, "APP", "--account", "APP"))
        self.assertIn(f"TWIN ({twin.public})", restored(64, "TWIN"))
        restored(0, "TWIN", "--account", "APP")
        with contextlib.closing(Client(server.port)) as client:
            self.assertEqual(sorted(EVERYTHING), sorted(client.ask("STREAM.NAMES")["streams"]))


if __name__ == "__main__":
    unittest.main()
