"""No server is blamed for a small or full disk: disk_space_test.py ATREST."""
import subprocess
import unittest

from support import ROOT, program
from support.faulty_builds import damaging
from support.jetstream_client import SERVER

ENCRYPTED = "jetstream/disk/encrypted"
RESTARTS = "jetstream/restart/three_starts"
PRIVATE_MOUNTS = ("unshare", "--map-root-user", "--mount")


def can_mount():
    return subprocess.run([*PRIVATE_MOUNTS, "mount", "-t", "tmpfs", "none", "/tmp"],
                          capture_output=True, check=False).returncode == 0


@unittest.skipUnless(SERVER, "there is no nats-server")
@unittest.skipUnless(can_mount(), "a private tmpfs cannot be mounted")
class DiskSpaceTest(program.ProgramTest):
    def setUp(self):
        super().setUp()
        self.disk = self.folder / "disk"
        self.disk.mkdir()

    def on_disk(self, limit, code, *arguments, is_temporary=True):
        """Runs atrest with a tmpfs of that limit, which is its TMPDIR unless told otherwise."""
        variable = [f"TMPDIR={self.disk}"] if is_temporary else []
        done = subprocess.run(
            [*PRIVATE_MOUNTS, "sh", "-c", 'mount -t tmpfs -o "$0" none "$1" && shift && exec "$@"',
             limit, self.disk, "env", *variable, program.ATREST, *map(str, arguments)],
            cwd=ROOT, capture_output=True, text=True, timeout=program.TIMEOUT_S, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        if code == 2:
            self.assertIn(f"the disk of {self.disk} ", done.stderr)
            self.assertNotIn("FAILS", done.stdout)
        return done

    def test_streams_that_reserve_more_than_the_disk_has_are_tested(self):
        self.on_disk("size=64m", 0, "run", "--gate", "short/first_key/after_stop",
                     "--server", SERVER)

    def test_every_command_checks_the_room_before_it_starts_a_server(self):
        for call in (("run", ENCRYPTED), ("run", ENCRYPTED, "--baseline", SERVER),
                     ("fuzz", "--cases", 1), ("crash", ENCRYPTED, "--keep", "none"), ("smoke",),
                     ("replay", f"scenarios/{ENCRYPTED}.json")):
            with self.subTest(call):
                done = self.on_disk("size=24k", 2, *call, "--server", SERVER)
                self.assertIn("has 24 KiB free, and a run needs at least 32 MiB", done.stderr)

    def test_inodes_and_the_disk_of_saved_runs_count_too(self):
        run = "run", ENCRYPTED, "--server", SERVER
        self.assertIn("inodes", self.on_disk("nr_inodes=50", 2, *run).stderr)
        self.on_disk("size=24k", 2, *run, "--keep", self.disk / "kept", is_temporary=False)

    def test_a_disk_that_fills_up_during_a_scenario_is_inconclusive(self):
        # The server loses its messages as well, which would be a failure on any other disk.
        losing = "rm -f */msgs/*"
        self.on_disk("size=64m", 1, "run", RESTARTS, "--server", damaging(self, "losing", losing))
        filling = damaging(self, "filling", f"{losing}; cat /dev/zero >{self.disk}/filler")
        self.on_disk("size=64m", 2, "run", RESTARTS, "--server", filling)

    def test_a_server_cannot_excuse_itself_with_a_message(self):
        liar = damaging(self, "liar", "rm -f */msgs/*; echo 'write: no space left on device' >&2")
        self.on_disk("size=64m", 1, "run", RESTARTS, "--server", liar)


if __name__ == "__main__":
    unittest.main()
