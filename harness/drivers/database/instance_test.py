"""Private database instances: their life cycle, their isolation, and what they leave behind."""
import os
import pathlib
import subprocess
import sys
import unittest

from support.private_database import DatabaseError, PrivateDatabase
from support.waiting import wait_until

PROGRAM = os.path.abspath(sys.argv.pop(1))


def processes_in(folder):
    """The IDs of the live processes whose working directory lies in the folder."""
    found = []
    for entry in pathlib.Path("/proc").glob("[0-9]*"):
        try:
            if os.readlink(entry / "cwd").startswith(str(folder)):
                found.append(int(entry.name))
        except OSError:
            pass
    return found


def segment_creators():
    lines = pathlib.Path("/proc/sysvipc/shm").read_text().splitlines()[1:]
    return {int(line.split()[4]) for line in lines}


class InstanceTest(unittest.TestCase):
    def check_life_cycle(self, driver):
        database = PrivateDatabase(PROGRAM, driver)
        self.addCleanup(database.close)
        folder = pathlib.Path(database.data_directory).parent
        self.assertEqual(folder.stat().st_mode & 0o777, 0o700)
        database.execute("INSERT INTO Channels (id, name) VALUES (1, 'foo')")
        database.create("second")
        self.assertEqual(database.query("SELECT name FROM Channels", "second"), [])
        for end in database.kill, database.stop:
            end()
            self.assertEqual(processes_in(folder), [])
            with self.assertRaises(DatabaseError):
                database.query("SELECT name FROM Channels")
            database.restart()
            self.assertEqual(database.query("SELECT name FROM Channels"), [[b"foo"]])

        processes = processes_in(folder)
        self.assertTrue(processes)
        database.freeze()
        database.process.kill()
        wait_until(lambda: not (folder.exists() or processes_in(folder)
                                or segment_creators() & set(processes)),
                   "a killed owner left something behind")

    def test_postgres(self):
        self.check_life_cycle("postgres")

    def test_mysql(self):
        self.check_life_cycle("mysql")

    def test_the_missing_package_is_named(self):
        for driver, package in ("postgres", "postgresql"), ("mysql", "mariadb-server"):
            done = subprocess.run([PROGRAM, driver, "", "small"], capture_output=True, text=True,
                                  env={**os.environ, "ATREST_DATABASE_PATH": ""}, check=False)
            self.assertEqual(done.returncode, 1)
            self.assertIn(f"install the package {package}", done.stderr)


if __name__ == "__main__":
    unittest.main()
