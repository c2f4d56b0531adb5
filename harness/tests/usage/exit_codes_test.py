"""Every command gives the true answer without an option for it: exit_codes_test.py ATREST."""
import json
import os
import re
import shutil
import sys
import threading
import unittest

from support import ROOT, jetstream_client, program, stan_store
from support.faulty_builds import damaging, editing
from support.jetstream_client import SERVER

GOOD, HARMFUL, INCONCLUSIVE, NOTHING, INVALID = 0, 1, 2, 3, 64
VERDICT_OPTIONS = {"--ci", "--gate", "--strict", "--check", "--exit-code", "--complete"}
# These have no input of such a kind. All others must have one in the table.
IMPOSSIBLE = {
    "list": {HARMFUL, INCONCLUSIVE},  # It judges nothing.
    "capture": {HARMFUL, INCONCLUSIVE},  # It preserves any damage.
    "record": {HARMFUL},  # It trusts its target.
    "minimise": {HARMFUL},  # A failure is its good input.
    "smoke": {INCONCLUSIVE},  # A target that does not answer is what it looks for.
    "simulate": {INCONCLUSIVE}}  # The simulated cluster cannot keep it waiting.
# They print data or figures, and no answer.
WITHOUT_LAST_LINE = {"list", "capture", "record", "minimise", "bench"}

ROUND_TRIP = "crypto/round_trip/aes_restart"
FILE = ROOT / f"scenarios/{ROUND_TRIP}.json"
NONCES = "crypto/ciphertexts/own_keystream"
TAMPERING = "crypto/tampering/detect_chacha_ciphertext"
KEY = ("--key", "golden-key-1")
STREAMS = "jetstream/$G/streams"


def adapter(*traits):
    store = ROOT / "adapters/testing/planted_store.py"
    return "--target", f"stdio:'{sys.executable}' '{store}' {' '.join(traits)}"


@unittest.skipUnless(SERVER, "there is no nats-server")
class ExitCodesTest(program.ProgramTest):
    """Each method `inputs_of_COMMAND` yields that command's rows: a code, and the arguments."""

    def setUp(self):
        super().setUp()
        self.names = 0

    def path(self):
        self.names += 1
        return self.folder / f"path-{self.names}"

    def dead_server(self, banner="nats-streaming-server version 0.25.6, nats-server: v2.9.24"):
        text = f'#!/bin/sh\ncase "$1" in -v|*-version) echo "{banner}"; exit;; esac\nexit 1\n'
        return "--server", self.write(self.path().name, text, True)

    def store(self, name="aes"):
        return shutil.copytree(ROOT / "fixtures/jetstream/2.9.10" / name / "store", self.path())

    def damaged_store(self, name="aes"):
        store = self.store(name)
        block = store / STREAMS / "ORDERS/msgs/1.blk"
        data = bytearray(block.read_bytes())
        data[40] ^= 1
        block.write_bytes(data)
        return store

    def in_use(self, store, file):
        """A server that is still writing the file may explain its damage."""
        for path in store.rglob("*"):
            os.utime(path)
        stop = threading.Event()

        def write():
            while not stop.wait(0.001):
                os.utime(store / file)
        writer = threading.Thread(target=write)
        writer.start()
        self.addCleanup(writer.join)
        self.addCleanup(stop.set)
        return store

    def store_in_use(self):
        return self.in_use(self.damaged_store(), f"{STREAMS}/ORDERS/msgs/1.blk"), *KEY

    def empty_server(self):
        folder = self.path()
        folder.mkdir()
        server = jetstream_client.Server(folder)
        self.addCleanup(server.stop)
        return "--to", f"nats://127.0.0.1:{server.port}"

    def inputs_of_run(self):
        yield GOOD, NONCES, TAMPERING, *adapter()
        yield HARMFUL, NONCES, *adapter("fixed-iv")
        yield HARMFUL, TAMPERING, "--target", "inproc", "--fault", "cipher/tag-unchecked"
        yield INCONCLUSIVE, ROUND_TRIP, *self.dead_server()
        yield NOTHING, ROUND_TRIP, "--server", SERVER
        yield INVALID, ROUND_TRIP, "--target", "no-such-target"

    def inputs_of_fuzz(self):
        cases = "payloads", "--cases", 3, "--shrink-time", 0
        yield GOOD, *cases, *adapter()
        yield HARMFUL, *cases, "--target", "canary:plain"
        yield INCONCLUSIVE, *cases, *self.dead_server()
        yield INVALID, *cases

    def inputs_of_compare(self):
        yield GOOD, "inproc", "inproc", "--cases", 2
        yield HARMFUL, "inproc", "canary:plain", "--cases", 2
        yield INCONCLUSIVE, "reference", self.dead_server()[1], "--cases", 1
        yield INVALID, "inproc", "no-such-target"

    def inputs_of_replay(self):
        nonces = ROOT / f"scenarios/{NONCES}.json"
        yield GOOD, nonces, *adapter()
        yield HARMFUL, nonces, *adapter("fixed-iv")
        yield INCONCLUSIVE, FILE, "--server", SERVER
        yield INVALID, self.write("no-scenario.json", "{}"), "--target", "inproc"

    def inputs_of_smoke(self):
        yield GOOD, "--target", "inproc"
        yield HARMFUL, *self.dead_server()
        yield INVALID, "--target", "no-such-target"

    def inputs_of_list(self):
        yield GOOD, "wrong-key"
        yield NOTHING, "no/such/*"
        yield INVALID, "--root", self.path()

    def inputs_of_crash(self):
        few = "--model", "kill", "--max-states", 2, "--no-tools", "--no-unencrypted"
        few += "--keep", "none"
        yield GOOD, "crash/stan/publish", "--target", "reference", *few
        yield HARMFUL, "jetstream/disk/encrypted", "--server", damaging(
            self, "losing", "rm -f */msgs/*"), *few
        yield INCONCLUSIVE, "crash/stan/publish", *self.dead_server(), *few
        yield INVALID, "crash/no/such", "--target", "reference"

    def inputs_of_bench(self):
        few = "--rounds", 1, "--size", 128, "--message-count", 100
        yield GOOD, "--server", SERVER, *few
        yield HARMFUL, "--server", editing(self, "keyless", "/key: /d"), *few
        elsewhere = f's|store_dir: .*|store_dir: "{self.folder}/elsewhere-\'$$\'"|'
        yield INCONCLUSIVE, "--server", editing(self, "elsewhere.sh", elsewhere), *few
        yield INCONCLUSIVE, *self.dead_server(), *few
        yield INVALID, "--target", "inproc"

    def inputs_of_inspect(self):
        release = "--server-version", "2.9.10"
        yield GOOD, self.store(), *KEY, *release
        yield HARMFUL, self.damaged_store(), *KEY, *release
        yield INCONCLUSIVE, self.store(), "--key", "another key", *release
        yield INCONCLUSIVE, ROOT / "fixtures/stores/two-keys/store"
        yield INVALID, self.path()

    def inputs_of_audit(self):
        yield GOOD, self.store(), *KEY
        yield HARMFUL, self.store("plain"), *KEY
        yield INCONCLUSIVE, self.store()
        yield INVALID, self.path()

    def inputs_of_writer(self):
        yield GOOD, self.store(), *KEY, "--out", self.path()
        yield HARMFUL, self.damaged_store(), *KEY, "--out", self.path()
        yield INCONCLUSIVE, *self.store_in_use(), "--out", self.path()
        yield INVALID, self.path(), "--out", self.path()

    inputs_of_export = inputs_of_rescue = inputs_of_backup = inputs_of_writer

    def inputs_of_reseal(self):
        key = "--new-key-file", self.write("new.key", "a new and rather long key")
        quoted = "--new-key-file", self.write("quoted.key", '"a new and rather long key"')
        yield GOOD, self.store(), *KEY, *key, "--out", self.path()
        yield HARMFUL, self.store(), *KEY, *quoted, "--out", self.path()
        yield INCONCLUSIVE, *self.store_in_use(), *key, "--out", self.path()
        yield INVALID, self.path(), *key, "--out", self.path()

    def inputs_of_rehearse(self):
        def planned(more="", store_dir=None):
            store = self.store("plain")
            text = f'jetstream {{ store_dir: "{store_dir or store}", {more} }}'
            return store, "--server", SERVER, "--config", self.write(self.path().name, text)
        yield GOOD, *planned()
        yield HARMFUL, *planned("no_such_setting: 1")
        yield INCONCLUSIVE, *planned(store_dir=self.folder)
        yield INVALID, self.path(), "--server", SERVER

    def inputs_of_restore(self):
        yield GOOD, self.store("plain"), *self.empty_server()
        yield HARMFUL, self.damaged_store("plain"), *self.empty_server()
        yield INCONCLUSIVE, *self.store_in_use(), "--decrypt", *self.empty_server()
        yield INVALID, self.store(), *KEY, *self.empty_server()
        yield INVALID, self.path(), *self.empty_server()

    def inputs_of_move(self):
        def store(*sequences):
            made = stan_store.Store(self.path())
            made.append("foo", sequences)
            return made.folder
        yield GOOD, store(1, 2, 3), *self.empty_server(), *program.DEFAULT_LIMITS
        damaged = store(1, 2, 3)
        data = damaged / "foo/msgs.1.dat"
        data.write_bytes(data.read_bytes().replace(stan_store.payload_of(2), b"x" * len(
            stan_store.payload_of(2))))
        yield HARMFUL, damaged, *self.empty_server(), *program.DEFAULT_LIMITS
        gap = stan_store.Store(self.path())
        gap.append("foo", (1, 2, 3))
        gap.append("foo", (7, 8), 3)
        yield (INCONCLUSIVE, self.in_use(gap.folder, "foo/msgs.3.dat"), *self.empty_server(),
               *program.DEFAULT_LIMITS)
        yield INVALID, self.path(), *self.empty_server()

    def inputs_of_judge(self):
        for code, *arguments in self.inputs_of_run():
            if code != INVALID:
                saved = self.path()
                self.ended(code, "run", *arguments, "--keep", saved)
                yield code, saved
                yield code, saved / "results.json"
        yield INVALID, self.folder

    def inputs_of_minimise(self):
        yield GOOD, FILE, "--target", "canary:plain", "--out", self.path()
        yield INCONCLUSIVE, FILE, *self.dead_server(), "--out", self.path()
        yield NOTHING, FILE, "--target", "inproc", "--out", self.path()
        yield INVALID, self.path(), "--target", "inproc"

    def inputs_of_capture(self):
        yield GOOD, ROOT / "fixtures/stores/plaintext/store", "--out", self.path()
        yield INVALID, self.path(), "--out", self.path()

    def inputs_of_record(self):
        yield GOOD, FILE, "--target", "inproc"
        yield GOOD, ROOT / "scenarios/jetstream/restart/consumer_goes_on.json", "--server", SERVER
        yield INCONCLUSIVE, FILE, *self.dead_server()
        yield INVALID, self.path(), "--target", "inproc"

    def inputs_of_simulate(self):
        yield GOOD, "--ops", 50
        yield HARMFUL, "--seed", 3, "--ops", 20, "--fault", "role/follower-stores-in-clear"
        yield INVALID, "--inject", "no-such-fault"

    def check(self, verb, code, arguments):
        self.assertEqual(VERDICT_OPTIONS & set(arguments), set())
        done = self.ended(code, verb, *arguments, XDG_STATE_HOME=str(self.folder))
        report = done.stderr if verb == "export" else done.stdout
        if code == INVALID or not report:
            self.assertRegex(done.stderr, r"(?m)^atrest: \S")
        elif verb not in WITHOUT_LAST_LINE:
            self.assertRegex(report, rf"(?m)^[A-Za-z ]+, exit {code}\b.*\n\Z")

    def test_each_command_has_the_same_codes(self):
        for verb in json.loads(self.ended(0, "--options-json").stdout)["verbs"]:
            name, codes = verb["name"], set()
            for code, *arguments in getattr(self, f"inputs_of_{name}")():
                codes.add(code)
                with self.subTest(name, code=code):
                    self.check(name, code, arguments)
            self.assertEqual({GOOD, HARMFUL, INCONCLUSIVE, INVALID} - codes,
                             IMPOSSIBLE.get(name, set()), name)
            listed = self.ended(0, name, "--help").stdout.partition("\nExit codes:\n")[2]
            documented = set(map(int, re.findall(r"(?m)^  (\d+) ", listed)))
            with self.subTest(name, help=True):
                self.assertLessEqual(codes, documented)
                self.assertLessEqual(documented, {0, 1, 2, 3, 64, 70})

    def test_the_two_names_of_the_shared_option_change_nothing(self):
        for option in ("--check", "--exit-code"):
            self.ended(HARMFUL, "inspect", self.damaged_store(), *KEY, option)
            self.ended(INCONCLUSIVE, "inspect", self.store(), option)
            self.ended(HARMFUL, "replay", FILE, "--target", "canary:plain", option)
            self.ended(INVALID, "inspect", self.store(), f"{option}=false")

    def test_no_output_replaces_an_input(self):
        saved, scenario = self.path(), shutil.copy(FILE, self.folder / "scenario.json")
        self.ended(GOOD, "replay", scenario, "--target", "inproc", "--keep", saved)
        results, link = saved / "results.json", self.path()
        known = self.write("known.txt", "# None.\n")
        link.symlink_to(results)
        (self.folder / "scenario.minimal.json").symlink_to(scenario)
        server = self.dead_server()[1]
        (self.folder / "scenarios").mkdir()
        of_suite = self.write("scenarios/requirements.json", "[]")
        before = program.contents(self.folder)
        for call in (("judge", results, "--json-file", results),
                     ("judge", saved, "--html", link),
                     ("judge", saved, "--known-failures", known, "--junit", known),
                     ("judge", saved, "--html", "new", "--markdown", "./new"),
                     ("run", "--target", "inproc", "--known-failures", known, "--results", known),
                     ("run", "--target", f"stdio:python3 '{known}'", "--html", known),
                     ("replay", scenario, "--target", "inproc", "--json-file", scenario),
                     ("replay", saved / "scenario", "--target", "inproc", "--keep", saved),
                     ("minimise", scenario, "--target", "canary:plain", "--out", scenario),
                     ("minimise", scenario, "--target", "canary:plain"),
                     ("run", "--target", "inproc", "--json-file", server),
                     ("run", "--target", "inproc", "--json-file", of_suite),
                     ("run", "--target", "inproc", "--keep", "k", "--html", "k/results.json"),
                     ("record", scenario, "--target", "inproc", "--out", scenario)):
            with self.subTest(call):
                done = self.ended(INVALID, *call, "--root", ROOT, cwd=self.folder)
                self.assertIn("Choose another", done.stderr)
                self.assertEqual(program.contents(self.folder), before)
        for _ in range(2):
            self.ended(GOOD, "judge", saved, "--html", saved / "report.html", "--junit", os.devnull,
                       "--markdown", os.devnull)


if __name__ == "__main__":
    unittest.main()
