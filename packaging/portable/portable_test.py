#!/usr/bin/env python3
"""The portable archive works in a root file system that holds nothing else.

Usage: portable_test.py ARCHIVE, or portable_test.py BUILD_DIRECTORY CMAKE to pack one first.
"""
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tarfile
import tempfile
import unittest

SOURCE = pathlib.Path(__file__).resolve().parents[2]
GIVEN = pathlib.Path(sys.argv[1]).resolve()
CMAKE = sys.argv[-1]
TIMEOUT_S = 300
KEY = "correct horse battery staple"

sys.path += [str(SOURCE / "ci/lint"), str(SOURCE / "harness/tests")]
import citations  # noqa: E402
from support import jetstream_client  # noqa: E402


def run(*command, **options):
    return subprocess.run([str(word) for word in command], capture_output=True, text=True,
                          timeout=TIMEOUT_S, check=False, **options)


class PortableTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(tempfile.mkdtemp(prefix="atrest-portable-"))
        cls.addClassCleanup(shutil.rmtree, cls.folder)
        cls.archive = GIVEN
        if GIVEN.is_dir():
            subprocess.run([sys.executable, SOURCE / "packaging/portable/make_archive.py", GIVEN,
                            cls.folder, "--cmake", CMAKE, "--level", "0"], check=True)
            cls.archive, = cls.folder.glob("*.tar.gz")
        cls.root = cls.folder / "root"
        with tarfile.open(cls.archive) as archive:
            archive.extractall(cls.root)
        cls.top, = cls.root.iterdir()

    def in_empty_root(self, *arguments):
        """Runs atrest where there is no /proc, /dev, /tmp, /etc, shell or library."""
        if os.getuid() == 0:
            enter = {"preexec_fn": lambda: (os.chroot(self.root), os.chdir("/"))}
            command = []
        else:
            enter = {}
            command = [shutil.which("unshare"), "--map-root-user", f"--root={self.root}"]
            if run(*command[:2], "true").returncode != 0:
                self.skipTest("changing the root directory is not permitted")
        done = run(*command, f"/{self.top.name}/bin/atrest", *arguments, env={}, **enter)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def test_the_archive_has_one_folder_of_its_own_name(self):
        self.assertEqual(f"{self.top.name}.tar.gz", self.archive.name)
        self.assertRegex(self.top.name, r"^atrest-\d+\.\d+\.\d+-\w+$")
        sources = (self.top / "share/doc/atrest/libraries/SOURCES.txt").read_text()
        self.assertRegex(sources, r"libc6: glibc \d")

    def test_the_manual_has_no_dead_link(self):
        manual = self.top / "share/doc/atrest"
        self.assertTrue((manual / "README.md").exists())
        self.assertEqual(list(citations.dead_links(manual)), [])

    def test_store_tools_work_in_an_empty_root(self):
        fixture = SOURCE / "fixtures/stores/aes"
        shutil.copytree(fixture / "store", self.root / "stan")
        (self.root / "stan.key").write_text(KEY)
        key = ["--key-file", "stan.key"]
        self.assertIn("SAFE", self.in_empty_root("inspect", "stan", "--check", *key))
        exported = self.in_empty_root("export", "stan", *key)
        self.assertEqual(len([json.loads(line) for line in exported.splitlines()]), 20)
        self.in_empty_root("rescue", "stan", "--out", "rescued", *key)
        self.assertEqual(self.in_empty_root("export", "rescued", *key), exported)

    @unittest.skipUnless(jetstream_client.SERVER, "there is no nats-server")
    def test_a_store_gets_into_a_server_from_an_empty_root(self):
        fixture = jetstream_client.golden_stores() / "aes"
        expected = json.loads((fixture / "expect.json").read_text())
        store, = fixture.rglob("jetstream")
        with tarfile.open(self.root / "volume.tar.gz", "w:gz") as volume:
            volume.add(store.parent, "data")
        server = jetstream_client.Server(self.folder)
        self.addCleanup(server.stop)
        self.in_empty_root("backup", "volume.tar.gz", "--key", expected["setting"]["key"],
                           "--out", "backup")
        self.in_empty_root("restore", "backup", "--to", f"nats://127.0.0.1:{server.port}")
        client = jetstream_client.Client(server.port)
        self.addCleanup(client.close)
        for name, stream in expected["accounts"]["$G"].items():
            self.assertEqual(client.ask(f"STREAM.INFO.{name}")["state"]["messages"],
                             len(stream["messages"]))

    def test_known_failures_that_need_proc_are_skipped_without_failing_the_run(self):
        for folder in ("tmp", "dev"):
            (self.root / folder).mkdir()
            self.addCleanup(shutil.rmtree, self.root / folder)
        (self.root / "dev/null").touch()
        report = self.in_empty_root("run", "--target", "reference", "store/interrupt/room_again",
                                    "crypto/round_trip/binary_payloads")
        self.assertIn("1 passed, 0 failed, 1 skipped", report)

    def test_no_library_of_the_system_is_loaded(self):
        done = run(self.top / "bin/atrest", "--version", env={"LD_DEBUG": "libs"})
        loaded = [line.split("calling init: ")[1] for line in done.stderr.splitlines()
                  if "calling init: " in line]
        self.assertGreater(len(loaded), 5)
        self.assertEqual([path for path in loaded if not path.startswith(str(self.top))], [])

    def test_a_link_finds_the_scenarios_and_the_reference_server(self):
        link = self.folder / "another name"
        link.symlink_to(self.top / "bin/atrest")
        done = run(link, "run", "--target", "reference", "crypto/round_trip/binary_payloads",
                   cwd=self.folder)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertIn("1 passed", done.stdout)

    def test_a_copy_of_the_launcher_alone_says_what_is_wrong(self):
        (self.folder / "alone").mkdir()
        done = run(shutil.copy(self.top / "bin/atrest", self.folder / "alone"), "--version")
        self.assertEqual(done.returncode, 70)
        self.assertIn("Keep the unpacked folder whole", done.stderr)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
