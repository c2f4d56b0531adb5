#!/usr/bin/env python3
"""TLS for clients, -ns and routes (secured.md 2): tls_test.py PATH-TO-ATREST-SERVER."""
import ctypes
import ctypes.util
import hashlib
import os
import pathlib
import re
import shutil
import socket
import ssl
import subprocess
import textwrap
import unittest
import unittest.mock

from cryptography import x509
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

import server_test
from secured_case import SecuredCase, pki
from support import raw_stan
from support.waiting import wait_until

UNKNOWN = "tls: failed to verify certificate: x509: certificate signed by unknown authority"
EXPIRED = "certificate has expired or is not yet valid"
UNAVAILABLE = "nats: secure connection not available"
NOT_TLS = "tls: first record does not look like a TLS handshake"


class TlsCase(SecuredCase):
    def secured(self, more="", *flags, nats="", server=None):
        return self.serve(self.pki.tls_block(more, server) + nats,
                          self.pki.streaming_block(self.pki.client), *flags)

    def assert_handshake_refused(self, server, context, reason):
        before = len(server.log())
        self.assertRaises(OSError, self.connect, server, context)
        errors = wait_until(lambda: [line for line in server.log()[before:] if "handshake" in line],
                            "the refusal is not logged")
        self.assertIn(reason, errors[0])

    def await_streaming(self, server, context=None):
        probe = self.connect(server, context)
        wait_until(lambda: probe.request("_STAN.discover.test-cluster", b""), "nobody answers")
        return probe


class ClientsTest(TlsCase):
    def test_kinds_of_keys_and_chains(self):
        middle = self.pki.authority("middle", self.pki.ca)
        for kind, traditional in (("rsa", True), ("rsa", False), ("p256", True), ("p384", False),
                                  ("ed25519", False)):
            with self.subTest(kind=kind, traditional=traditional):
                own = self.pki.issue("own", middle, pki.LOOPBACK, kind=kind,
                                     traditional=traditional)
                server = self.serve(self.pki.tls_block("verify: true", own),
                                    self.pki.streaming_block(own))
                for version in (ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3):
                    context = self.pki.context(own)
                    context.minimum_version = context.maximum_version = version
                    nats = self.connect(server, context)
                    self.assertTrue(nats.info["tls_required"] and nats.info["tls_verify"])
                    self.assert_streams(nats, version.name, os.urandom(200_000))

    def test_close_notify_is_answered(self):
        server = self.secured()
        for version in (ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3):
            context = self.pki.context()
            context.minimum_version = context.maximum_version = version
            with self.connect(server, context).socket.unwrap() as plain:
                self.assertEqual(plain.recv(1), b"")

    def test_flags(self):
        p = self.pki
        server = self.start("-tlscert", p.server.cert, "-tlskey", p.server.key, "-tlsverify",
                            "-tlscacert", p.ca.cert, "-tls_client_cacert", p.ca.cert,
                            "-tls_client_cert", p.client.cert, "-tls_client_key", p.client.key)
        self.assert_streams(self.connect(server, p.context(p.client)))
        self.assert_handshake_refused(server, p.context(), "didn't provide a certificate")

    def signed_by_openssl(self, issuer, subject, *options):
        """Returns a client's context. Without -extfile, OpenSSL 3.0 makes version 1."""
        client = self.pki.issue("by-openssl", None)
        request = subprocess.check_output(
            ["openssl", "req", "-new", "-key", client.key, "-subj", subject], timeout=60)
        self.pki.write(client.cert, subprocess.check_output(
            ["openssl", "x509", "-req", "-CA", issuer.cert, "-CAkey", issuer.key, *options],
            input=request, stderr=subprocess.DEVNULL, timeout=60) + issuer.chain)
        context = self.pki.context()
        context.set_ciphers("DEFAULT:@SECLEVEL=0")
        context.load_cert_chain(client.cert, client.key)
        return context

    @unittest.skipUnless(shutil.which("openssl"), "only the openssl program makes these")
    def test_signatures_and_old_certificates(self):
        server = self.secured("verify: true")
        issuer = self.pki.authority("pss", self.pki.ca, kind="rsa")
        pss = ("-sigopt", "rsa_padding_mode:pss", "-sigopt")
        for subject, *options in (("/CN=a",), ("/O=Test/CN=pss",),
                                  ("/CN=a", *pss, "rsa_pss_saltlen:digest")):
            self.connect(server, self.signed_by_openssl(issuer, subject, *options))
        # The reason varies, because a client may withhold what the server says that it refuses.
        for options in (("-sha1",), ("-sha224",), (*pss, "rsa_pss_saltlen:max"),
                        ("-sha1", *pss, "rsa_pss_saltlen:digest"), ("-set_serial", "-1")):
            context = self.signed_by_openssl(issuer, "/CN=a", *options)
            self.assert_handshake_refused(server, context, "certificate")

    @unittest.skipUnless(shutil.which("openssl"), "only the openssl program makes these")
    def test_subjects_with_repeated_attributes(self):
        users = ["app@example.org", "CN=a,OU=x+OU=y", "CN=c", "OU=y+OU=x,CN=d", "CN=e,OU=x,OU=x"]
        entries = ", ".join(f'{{ user: "{name}" }}' for name in users)
        server = self.secured("verify_and_map: true",
                              nats=f"authorization {{ users: [{entries}] }}")
        for subject in ("/OU=x/OU=y/CN=a", "/CN=b/CN=c", "/OU=x+OU=y/CN=d", "/OU=x/OU=y/CN=e"):
            self.connect(server, self.signed_by_openssl(self.pki.ca, subject))
        for subject in ("/OU=y/OU=x/CN=a", "/CN=c/CN=b", "/OU=x/OU=y/CN=d", "/OU=x+OU=y/CN=e"):
            self.assert_login_refused(server, tls=self.signed_by_openssl(self.pki.ca, subject))

    def test_bad_certificates_are_refused(self):
        p, server = self.pki, self.secured("verify: true")
        namesake = pki.Pki(self.folder / "other")
        short = p.authority("short", p.ca, path_length=0)
        limited = p.authority("limited", p.ca,
                              critical=[x509.NameConstraints([x509.DNSName("good.test")], None)])
        mail, uri = (
            p.authority(kind.__name__, p.ca,
                        noncritical=[x509.NameConstraints([kind("good.test")], None)])
            for kind in (x509.RFC822Name, x509.UniformResourceIdentifier))
        unknown = x509.UnrecognizedExtension(x509.ObjectIdentifier("1.2.3.4"), b"\x05\x00")
        for reason, identity in (
                ("tls: client didn't provide a certificate", None),
                (UNKNOWN, namesake.client),
                (UNKNOWN, p.issue("self-signed", None)),
                (UNKNOWN, p.issue("by-a-client", p.client)),
                (EXPIRED, p.issue("expired", p.ca, days=(-3, -1))),
                (EXPIRED, p.issue("early", p.ca, days=(1, 3))),
                (EXPIRED, p.issue("by-expired", p.authority("old", p.ca, days=(-3, -1)))),
                ("path length", p.issue("deep", p.authority("below", short))),
                ("constraint", p.issue("outside", limited, ["bad.test"])),
                ("constraint", p.issue("other-mail", mail, ["app@bad.test"])),
                ("constraint", p.issue("other-uri", uri, ["spiffe://bad.test/app"])),
                ("unhandled critical extension", p.issue("odd", p.ca, critical=[unknown])),
                ("incompatible key usage", p.issue("web", p.ca, usages=[pki.SERVER_AUTH]))):
            with self.subTest(identity and identity.cert):
                self.assert_handshake_refused(server, p.context(identity), reason)
        self.connect(server, p.context(p.issue("inside", limited, ["a.good.test"])))
        self.connect(server, p.context(p.issue("own-mail", mail, ["app@good.test"])))
        self.assert_streams(self.connect(server, p.context(p.issue("shallow", short))))

    def test_a_certificate_names_the_user(self):
        names = ["app@example.org", "host.test", "spiffe://test/a", "O=Test, CN=by-subject"]
        entries = ", ".join(f'{{ user: "{name}", permissions {{ pub {{ deny: "n{i}" }} }} }}'
                            for i, name in enumerate(names))
        p = self.pki
        server = self.secured("verify_and_map: true",
                              nats=f"authorization {{ users: [{entries}] }}")
        for i in range(len(names)):
            nats = self.connect(server, p.context(p.issue("by-subject", p.ca, names[i:3][::-1])))
            nats.publish(f"n{i}", b"")
            self.assertRaisesRegex(OSError, "Permissions Violation", nats.flush)
        self.assert_login_refused(server, tls=p.context(p.issue("x", p.ca, ["x@example.org"])),
                                  user="app@example.org")

    def test_pinned_certificates(self):
        key = self.pki.client.certificate.public_key().public_bytes(
            Encoding.DER, PublicFormat.SubjectPublicKeyInfo)
        server = self.secured(f'verify: true, pinned_certs: ["{hashlib.sha256(key).hexdigest()}"]')
        self.connect(server, self.pki.context(self.pki.client))
        self.assert_handshake_refused(server, self.pki.context(self.pki.server), "not pinned")

    def test_suites_and_curves(self):
        server = self.secured("cipher_suites: [TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305]\n"
                              "curve_preferences: [CurveP384]")
        contexts = [self.pki.context() for _ in range(3)]
        for context in contexts:
            context.maximum_version = ssl.TLSVersion.TLSv1_2
        self.assertIn("CHACHA20", self.connect(server, contexts[0]).socket.cipher()[0])
        contexts[1].set_ciphers("AESGCM")
        contexts[2].set_ecdh_curve("prime256v1")
        for context in contexts[1:]:
            self.assert_handshake_refused(server, context, "tls: ")
        modern = self.secured("cipher_suites: [TLS_AES_256_GCM_SHA384]")
        self.assert_handshake_refused(modern, contexts[0], "tls: ")
        for it in (server, modern):
            self.assertEqual(self.connect(it, self.pki.context()).socket.version(), "TLSv1.3")

    def test_plaintext_has_no_effect(self):
        server = self.secured()
        watcher = self.connect(server, self.pki.context())
        sid = watcher.subscribe("x")
        watcher.flush()
        with socket.create_connection(("127.0.0.1", server.port)) as hasty:
            hasty.sendall(b"CONNECT {}\r\nPUB x 0\r\n\r\n")
            server.wait_for(NOT_TLS)
        self.assert_handshake_refused(server, None, NOT_TLS)
        injected = self.connect(server, self.pki.context())
        os.write(injected.socket.fileno(), b"PUB x 0\r\n\r\n")
        self.assertRaises(OSError, injected.flush)
        watcher.flush()
        self.assertEqual(watcher.messages[sid], [])

    def test_allow_non_tls(self):
        server = self.secured(nats="allow_non_tls: true")
        self.assertTrue(self.greeted(server).info["tls_available"])
        self.assert_streams(self.connect(server), "plain")
        self.assert_streams(self.connect(server, self.pki.context()), "secure")

    def test_libnats(self):
        p, nats = self.pki, ctypes.CDLL(ctypes.util.find_library("nats"))
        server = self.secured("verify: true", "-auth", "token")
        options, streaming, client = (ctypes.c_void_p() for _ in range(3))
        for function, *arguments in (
                ("natsOptions_Create", ctypes.byref(options)),
                ("natsOptions_SetSecure", options, True),
                ("natsOptions_SetTimeout", options, ctypes.c_int64(60_000)),
                ("natsOptions_SetExpectedHostname", options, "localhost"),
                ("natsOptions_LoadCATrustedCertificates", options, p.ca.cert),
                ("natsOptions_LoadCertificatesChain", options, p.client.cert, p.client.key),
                ("stanConnOptions_Create", ctypes.byref(streaming)),
                ("stanConnOptions_SetNATSOptions", streaming, options),
                ("stanConnOptions_SetConnectionWait", streaming, ctypes.c_int64(60_000)),
                ("stanConnOptions_SetURL", streaming, f"tls://token@127.0.0.1:{server.port}"),
                ("stanConnection_Connect", ctypes.byref(client), "test-cluster", "c", streaming),
                ("stanConnection_Publish", client, "foo", "x" * 50_000, 50_000),
                ("stanConnection_Destroy", client)):
            encoded = [it.encode() if isinstance(it, str) else it for it in arguments]
            self.assertEqual(getattr(nats, function)(*encoded), 0, function)
        reader = raw_stan.Stan(
            None, "r", nats=self.connect(server, p.context(p.client), auth_token="token"))
        self.assertEqual(reader.receive(reader.subscribe("foo")[0])[4], b"x" * 50_000)


class StreamingPartTest(TlsCase):
    def test_configurations_that_do_not_start(self):
        p, trust = self.pki, self.pki.streaming_block()
        named = p.tls_block(server=p.issue("named", p.ca, ["*.nats.test"]))
        for text, *arguments in (
                (UNKNOWN, p.tls_block()),
                ("doesn't contain any IP SANs", named, trust),
                ("valid for *.nats.test, not a.b.nats.test", named,
                 p.streaming_block(more="server_name: a.b.nats.test")),
                ("Failed to start", p.tls_block("verify: true"), trust),
                (UNAVAILABLE, "", "", "-secure"),
                (UNAVAILABLE, "", trust),
                ("TLS Server certificate must be present", "", "", "-tls_client_cacert", p.ca.cert),
                ("key pair: open absent", p.tls_block("key_file: absent")),
                ("does not match public key", p.tls_block(f'key_file: "{p.client.key}"')),
                ("failed to parse root ca", p.tls_block(f'ca_file: "{p.ca.key}"')),
                ('unknown field ["verfy"]', p.tls_block("verfy: true"))):
            with self.subTest(text):
                self.assert_fails(text, *arguments)

    def test_ways_to_trust_the_server(self):
        p = self.pki
        middle = p.authority("middle", p.ca)
        named = p.tls_block(server=p.issue("named", middle, ["*.nats.test"]))
        self.serve(named, f'tls {{ client_ca: "{middle.cert}", server_name: A.nats.test }}')
        self.serve(named, "tls { skip_verify: true }").wait_for("DO NOT USE IN PRODUCTION!")
        alone = p.issue("alone", None, pki.LOOPBACK)
        self.serve(p.tls_block(server=alone), f'tls {{ client_ca: "{alone.cert}" }}')
        with unittest.mock.patch.dict(os.environ, SSL_CERT_FILE=p.ca.cert):
            self.serve(p.tls_block())

    def test_files_from_editors(self):
        p = self.pki
        for path, error in ((p.server.cert, "PEM data in certificate input"),
                            (p.server.key, "PEM data in key input"),
                            (p.ca.cert, "failed to parse root ca")):
            pem = pathlib.Path(path).read_text()
            for unreadable in ("\ufeff" + pem, textwrap.indent(pem, " "), pem.rstrip() + pem):
                p.write(path, unreadable)
                self.assert_fails(error, p.tls_block(), p.streaming_block())
            p.write(path, ("\ufeffA comment\n" + pem).replace("\n", " \r\n"))
        self.secured()

    def test_curves_that_go_lacks(self):
        p = self.pki
        for kind in ("brainpool", "secp256k1"):
            self.assert_fails("unsupported elliptic curve",
                              p.tls_block(server=p.issue(kind, p.ca, pki.LOOPBACK, kind=kind)))
            own = p.issue("own", p.authority(kind, p.ca, kind=kind), pki.LOOPBACK)
            self.assert_fails("unsupported elliptic curve", p.tls_block(server=own),
                              "tls { skip_verify: true }")

    def test_several_authorities_with_one_name(self):
        p = self.pki
        twin = pki.Pki(self.folder / "twin").ca
        lasting = p.authority("ca", days=(-1, 2_900_000))
        bundle = b"".join(it.certificate.public_bytes(pki.PEM) for it in (twin, lasting, p.ca))
        p.write(p.ca.cert, bundle)
        self.serve(p.tls_block("verify: true"), p.streaming_block(p.issue("client", lasting)))

    def test_an_external_server_and_its_restart(self):
        p, hub = self.pki, self.secured("verify: true", "-cid", "hub")
        external = ("-ns", f"nats://127.0.0.1:{hub.port}")
        other = p.authority("other")
        self.assert_fails(UNKNOWN, "", f'tls {{ client_ca: "{other.cert}" }}', *external)
        self.assert_fails("Failed to start", "", p.streaming_block(), *external)
        self.serve("", p.streaming_block(p.client), *external)
        self.assert_streams(self.connect(hub, p.context(p.client)))
        hub.end()
        hub = self.secured("verify: true", "-cid", "hub", "-p", hub.port)
        self.assert_streams(self.await_streaming(hub, p.context(p.client)), "b")

    def test_a_tls_url_sends_no_password_in_plaintext(self):
        hub = self.start("-cid", "hub", "-V")
        self.assert_fails(UNAVAILABLE, "", "", "-ns", f"tls://someone:p@127.0.0.1:{hub.port}")
        self.assertNotIn("someone", hub.log_path.read_text())


class RoutesTest(TlsCase):
    def routed(self, block, name, to=None):
        port = to and re.search(r"route connections on [\d.]+:(\d+)", to.log_path.read_text())[1]
        routes = f'routes: ["nats://127.0.0.1:{port}"]' if to else ""
        return self.serve(f'cluster {{ name: c, listen: "127.0.0.1:-1"\n{block}\n{routes} }}',
                          f"id: {name}")

    def test_both_sides_verify(self):
        p, other = self.pki, pki.Pki(self.folder / "other")
        first = self.routed(p.tls_block(), "test-cluster")
        self.assert_streams(self.await_streaming(self.routed(p.tls_block(), "second", first)))
        self.routed(p.tls_block(server=other.server), "stranger", first)
        first.wait_for("TLS route handshake error: " + UNKNOWN)
        self.routed(other.tls_block(server=p.server), "wary", first).wait_for(UNKNOWN)
        self.routed("", "plain", first)
        first.wait_for(NOT_TLS)

    def test_a_certificate_is_the_login(self):
        p = self.pki
        first = self.routed(p.tls_block("verify_and_map: true") +
                            'authorization { user: "app@example.org" }', "test-cluster")
        self.routed(p.tls_block(), "unlisted", first).wait_for("Authorization Violation")
        self.await_streaming(self.routed(p.tls_block(server=p.client), "listed", first))


class ReferenceOnlyTest(TlsCase):
    VIRTUAL = ("-seed", "1", "-clock", "virtual", "-control", "control")

    def test_what_is_not_implemented_is_refused_by_name(self):
        p = self.pki
        for name, nats in (
                ("ocsp_peer", p.tls_block("ocsp_peer: true")),
                ("connection_rate_limit", p.tls_block("connection_rate_limit: 5")),
                ("ocsp", p.tls_block() + "ocsp: true"),
                ("https_port", p.tls_block() + "https_port: -1")):
            self.assert_fails(f"{name} is not supported", nats, p.streaming_block())

    def test_tls_starts_no_thread(self):
        server = self.secured(server=self.pki.issue("rsa", self.pki.ca, pki.LOOPBACK, kind="rsa"))
        nats = self.connect(server, self.pki.context())
        self.assert_streams(nats)
        self.assertEqual(nats.socket.version(), "TLSv1.3")
        # ThreadSanitizer has a thread of its own.
        sanitizer = b"__tsan_init" in pathlib.Path(server_test.SERVER).read_bytes()
        self.assertLessEqual(len(os.listdir(f"/proc/{server.process.pid}/task")), 1 + sanitizer)

    def test_a_stalled_handshake_holds_up_nobody_and_times_out(self):
        server = self.secured("timeout: 5", *self.VIRTUAL)
        silent, halfway = self.greeted(server), self.greeted(server)
        halfway.send(b"\x16\x03\x01\x02\x00\x01")
        nats = self.connect(server, self.pki.context())
        self.assert_streams(nats)
        control = self.control(self.folder / "control")
        control.ask("advance 4s")
        self.assertNotIn("handshake error", server.log_path.read_text())
        control.ask("advance 1s")
        for stalled in (silent, halfway):
            self.assertRaises(ConnectionError, stalled.line)
        control.ask("advance 20s")  # A miscounted write would pass the write deadline.
        self.assert_streams(nats, "b")

    def files(self, store):
        root = self.folder / store
        return {it.relative_to(root): it.read_bytes() for it in root.rglob("*") if it.is_file()}

    def test_tls_changes_no_stored_byte_and_replays_without_keys(self):
        p, store = self.pki, ("-st", "FILE", "-encryption_key", "k", "-dir")
        secure = self.config(p.tls_block("verify: true"), p.streaming_block(p.client))
        for name, options, context in (("plain", (), None), ("tls", secure, p.context(p.client))):
            server = self.start(*options, *self.VIRTUAL, *store, name,
                                "-record-events", f"{name}.events")
            self.assert_streams(self.connect(server, context))
            server.end()
        self.assertIn(pathlib.Path("a/msgs.1.dat"), self.files("tls"))
        self.assertEqual(self.files("tls"), self.files("plain"))
        for path in [*self.folder.glob("*.pem"), *self.folder.glob("*.key")]:
            path.unlink()
        done = server_test.run("-a", "127.0.0.1", *secure, *store, "replayed", "-replay-events",
                               "tls.events", cwd=self.folder)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(self.files("replayed"), self.files("tls"))


if __name__ == "__main__":
    unittest.main()
