"""`atrest move` into servers with logins, permissions, limits and leaf nodes."""
import base64
import contextlib
import datetime
import ipaddress
import json
import re
import socket
import ssl
import threading
import unittest

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from support import program
from support.jetstream_client import SERVER, Client, Server
from support.stan_store import Store, payload_of

SEED = "SUAAAAICAMCAKBQHBAEQUCYMBUHA6EARCIJRIFIWC4MBSGQ3DQOR4H776Y"
PUBLIC_KEY = "UAB2CB576PHBBPQ5ODORRZ2LYCMWPZGWGCN2KDK7DXOIMZASKUY3RLKK"


def certificate_and_key(names=(x509.IPAddress(ipaddress.ip_address("127.0.0.1")),)):
    key = ec.generate_private_key(ec.SECP256R1())
    name = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, "localhost")])
    address = x509.SubjectAlternativeName(names)
    certificate = x509.CertificateBuilder(
        name, name, key.public_key(), 1, datetime.datetime(2020, 1, 1),
        datetime.datetime(2120, 1, 1)).add_extension(address, False).sign(key, hashes.SHA256())
    pem = serialization.Encoding.PEM
    return (certificate.public_bytes(pem) + key.private_bytes(
        pem, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())).decode()


class Proxy:
    """Forwards connections to a server, and can change lines or begin with a TLS handshake."""

    def __init__(self, port, upward=bytes, downward=bytes, tls=None):
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.port = self.listener.getsockname()[1]
        threading.Thread(target=self.accept, args=(port, upward, downward, tls),
                         daemon=True).start()

    def accept(self, port, upward, downward, tls):
        while self.listener.fileno() >= 0:
            with contextlib.suppress(OSError):
                client = self.listener.accept()[0]
                if tls:
                    client.settimeout(2)  # As long as a real server waits for the handshake.
                    client = tls.wrap_socket(client, server_side=True)
                    client.settimeout(None)
                server = socket.create_connection(("127.0.0.1", port))
                for ends in ((client, server, upward), (server, client, downward)):
                    threading.Thread(target=self.forward, args=ends, daemon=True).start()

    @staticmethod
    def forward(source, sink, change):
        with contextlib.suppress(OSError, ValueError), source.makefile("rb") as lines:
            for line in lines:
                sink.sendall(change(line))
        with contextlib.suppress(OSError):
            sink.shutdown(socket.SHUT_RDWR)
        source.close()


# Debian's nats-server is among the packages that ci/install.sh installs; elsewhere it may lack.
@unittest.skipUnless(SERVER, "there is no nats-server")
class MoveTargetTest(program.ProgramTest):
    def setUp(self):
        super().setUp()
        self.store = Store(self.folder / "store")
        self.store.append("c", range(1, 41))

    def serve(self, more="", name="server", **how):
        (self.folder / name).mkdir()
        self.server = Server(self.folder / name, more, **how)
        self.addCleanup(self.server.stop)

    def client(self):
        client = Client(self.server.port)
        self.addCleanup(client.close)
        return client

    def proxy(self, **how):
        proxy = Proxy(self.server.port, **how)
        self.addCleanup(proxy.listener.close)
        return proxy.port

    def move(self, code, *arguments, start="nats://", port=0):
        done = self.ended(code, "move", self.store.folder, "--to",
                          f"{start}127.0.0.1:{port or self.server.port}", *arguments,
                          *program.DEFAULT_LIMITS)
        return done.stdout + done.stderr

    def test_a_password_may_be_encoded_or_literal(self):
        self.serve('authorization { user: u, password: "a,b/%41" }')
        for password in ("a%2Cb%2F%2541", "a,b/%41"):
            self.assertNotIn("b/", self.move(0, start=f"nats://u:{password}@"))
        self.assertNotIn("wrong", self.move(64, start="nats://u:also,wrong@"))

    def test_an_nkey_logs_in(self):
        self.serve(f"authorization {{ users: [{{nkey: {PUBLIC_KEY}}}] }}")
        self.move(0, "--creds", self.write("user.nk", "\ufeff" + SEED + "\r\n"))
        self.assertIn("mistyped", self.move(64, "--nkey", self.write("cut.nk", SEED[:-1])))

    def test_the_tls_handshake_may_come_first(self):
        self.serve()
        identity = self.write("server.pem", certificate_and_key())
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(identity)
        port = self.proxy(tls=tls, downward=lambda line: line.replace(
            b'INFO {', b'INFO {"tls_required":true,'))
        stranger = self.write("stranger.pem", certificate_and_key())
        self.assertIn("certificate", self.move(64, "--tls-first", "--tls-ca", stranger, port=port))
        self.move(0, "--tls-ca", identity, start="tls://", port=port)
        self.assertEqual(40, self.client().ask("STREAM.INFO.c")["state"]["messages"])

    def test_the_common_name_is_not_the_name_of_the_host(self):
        other = x509.IPAddress(ipaddress.ip_address("192.0.2.7"))
        for number, (code, name) in enumerate(((64, other), (0, x509.DNSName("LocalHost")))):
            identity = self.write("server.pem", certificate_and_key([name]))
            self.serve(f'tls {{ cert_file: "{identity}", key_file: "{identity}" }}', str(number))
            self.ended(code, "move", self.store.folder, "--tls-ca", identity, "--to",
                       f"tls://localhost:{self.server.port}", *program.DEFAULT_LIMITS)

    def test_a_domain_behind_a_leaf_node(self):
        self.serve('leafnodes { listen: "127.0.0.1:-1" }', jetstream="domain: hub")
        hub = self.server
        leaf_port = re.findall(r"leafnode connections on \S+:(\d+)", hub.log.read_text())[0]
        self.serve(f'leafnodes {{ remotes: [{{url: "nats://127.0.0.1:{leaf_port}"}}] }}', "leaf",
                   jetstream="off")
        self.store.subscribe("c", 1, 9, (3,), client="x", durable="d")
        self.assertIn("domain named other", self.move(64, "--domain", "other"))
        leaf = self.client()
        leaf.socket.settimeout(0.2)

        def reaches_hub():
            leaf.publish("$JS.hub.API.INFO", reply="answer")
            with contextlib.suppress(TimeoutError):
                return b"MSG answer" in leaf.socket.recv(65536)
        program.wait_until(reaches_hub, "the leaf node does not connect")
        self.move(0, "--domain", "hub")
        self.server = hub
        self.assertEqual([3, 10], [it[0] for it in self.client().receive("c", "d", 2)])

    def test_a_denied_permission_is_named(self):
        self.serve('authorization { users: [{user: u, password: p, '
                   'permissions: {publish: "$JS.>"}}] }')
        said = self.move(64, start="nats://u:p@")
        self.assertIn('Permissions Violation for Publish to "c"', said)
        self.assertRegex(said, r"c +c +1 +40 +40 +0\n")

    def test_limits_of_account_and_server_are_met(self):
        self.serve("accounts { A { jetstream { max_bytes_required: true }, "
                   "users: [{user: u, password: p}] } }\nno_auth_user: u",
                   jetstream="limits { max_request_batch: 5, max_ack_pending: 3 }")
        self.store.subscribe("c", 1, 30, (2, 20, 29, 30), client="x", durable="d")
        said = self.move(0)
        self.assertIn("requires max_bytes", said)
        self.assertIn("max_ack_pending 3", said)
        client = self.client()
        pulled = client.receive("c", "d", 5)
        self.assertEqual([2, 20, 29, 30, 31], [it[0] for it in pulled])
        self.store.subscribe("c", 2, 30, (1, 2, 3), client="x", durable="far behind")
        self.assertIn("raise that limit to at least 4", self.move(64))
        self.assertEqual(["d"], client.ask("CONSUMER.NAMES.c")["consumers"])

    def test_messages_can_be_republished(self):
        self.serve()
        client = self.client()
        client.ask("STREAM.CREATE.copy", name="copy", subjects=["copy"])
        client.publish("copy", b"its own")
        client.ask("STREAM.CREATE.c", name="c", subjects=["c"],
                   republish={"src": "c", "dest": "copy"})
        self.assertIn("Plain NATS subscribers", self.move(0))
        program.wait_until(lambda: client.ask("STREAM.INFO.copy")["state"]["messages"] == 41,
                           "the messages are not republished")
        headers = client.ask("STREAM.MSG.GET.c", seq=7)["message"]["hdrs"]
        self.assertNotIn(b"Expected", base64.b64decode(headers))

    def test_a_gap_is_not_filled_where_nothing_can_be_deleted(self):
        self.store.append("c", [45], 2)
        self.serve()
        client = self.client()
        client.ask("STREAM.CREATE.c", name="c", subjects=["c"], deny_delete=True)
        report = self.move(64)
        self.assertIn("sequences 41 to 44", report)
        self.assertRegex(report, r" new\n +c +c +1 +45 +41 +40\n")
        self.assertEqual(40, client.ask("STREAM.INFO.c")["state"]["last_seq"])

    def proxy_that_drops_a_message(self):
        published = []

        def drop_the_tenth(line):
            if line.startswith(b"HPUB c "):
                published.append(line)
                if len(published) == 10:
                    return b"HPUB elsewhere " + b" ".join(line.split()[-2:]) + b"\r\n"
            return line
        return self.proxy(upward=drop_the_tenth)

    def test_a_message_that_the_server_drops_is_noticed_by_every_run(self):
        self.serve()
        for port in (self.proxy_that_drops_a_message(), 0):
            self.assertIn("under the wrong sequences", self.move(64, port=port))

    def test_with_expected_sequences_a_dropped_message_is_sent_again(self):
        self.serve()
        self.move(0, "--expect-sequences", port=self.proxy_that_drops_a_message())
        stored = self.client().ask("STREAM.MSG.GET.c", seq=10)["message"]["data"]
        self.assertEqual(payload_of(10), base64.b64decode(stored))

    def test_a_stream_that_begins_late_survives_a_restart(self):
        self.store.append("late", range(101, 111))
        self.serve()
        self.move(0)
        self.server.stop()
        self.server.start()
        info = self.client().ask("STREAM.INFO.late")
        self.assertNotIn("first_seq", info["config"])
        self.assertEqual((101, 10), (info["state"]["first_seq"], info["state"]["messages"]))

    def test_an_election_is_waited_for(self):
        self.serve()
        refused = []

        def refuse_twice(line):
            if b'"err_code":10059' not in line or len(refused) == 2:
                return line
            refused.append(json.loads(line))
            return line.replace(b"10059", b"10008")
        self.assertIn("Waiting for", self.move(0, port=self.proxy(downward=refuse_twice)))
        self.assertEqual(["c"], self.client().ask("STREAM.NAMES")["streams"])


if __name__ == "__main__":
    unittest.main()
