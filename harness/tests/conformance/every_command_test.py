"""No command passes over harm, and every failure repeats: every_command_test.py ATREST."""
import concurrent.futures
import json
import pathlib
import re
import unittest

from support.faulty_builds import damaging, editing, every
from support.jetstream_client import SERVER
from support.program import ROOT, ProgramTest, shell

SCENARIO = "jetstream/restart/three_starts"
CASES = ("--property", "property/jetstream/restarts", "--seed", 4, "--cases", 1, "--steps", 5)
# This seed is cheap with each release. Others have large messages, or a mirror that stalls.
ROUND = ("--property", "property/dense", "--seed", 26, "--cases", 1)
LOSE = "rm -f */msgs/*"


@unittest.skipUnless(SERVER, "there is no nats-server")
class EveryCommandTest(ProgramTest):
    def setUp(self):
        super().setUp()
        self.first_build_of_case = {}

    def fails(self, build, *arguments):
        """The log of a command that meets the fault. A rare one strikes at the next restart."""
        pathlib.Path(f"{build}.starts").unlink(missing_ok=True)
        return self.ended(1, *arguments).stdout

    def assert_repeats(self, build, command, case=None):
        """A rare fault has just struck, so the first attempts of the command miss it.

        Several faults give the same case, which takes long on the correct server. That server gets
        each case once. By default, a case is a command together with the contents of its file.
        """
        self.assertIn(str(build), command)
        case = case or re.sub(r"\S+\.json", lambda file: pathlib.Path(file[0]).read_text(),
                              command.replace(f" {build}", " BUILD"))
        is_new = self.first_build_of_case.setdefault(case, build) == build
        for server, code in ((build, 1), (SERVER, 0)) if is_new else ((build, 1),):
            if server == build:
                pathlib.Path(f"{build}.starts").write_text("\n")
            done = shell(command.replace(str(build), str(server)))
            self.assertEqual(done.returncode, code, f"{command} on {server}:\n{done.stdout}")

    def assert_replays(self, build, file):
        self.assert_repeats(build, f"atrest replay {file} --exit-code --server {build}")

    def assert_printed_repeats(self, build, log):
        self.assert_repeats(build, re.search(r"(?m)^ +repeat +(atrest .*)", log)[1])

    def through_run(self, build, kept):
        log = self.fails(build, "run", SCENARIO, "--server", build, "--keep", kept)
        self.assert_printed_repeats(build, log)
        self.assert_replays(build, kept / SCENARIO / "scenario.json")

    def through_fuzz(self, build, kept):
        log = self.fails(build, "fuzz", *CASES, "--server", build, "--keep", kept,
                         "--shrink-time", 0)
        command, file = re.search(r"(?m)^ +repeat +(atrest replay (\S+).*)", log).groups()
        case = json.loads(pathlib.Path(file).read_text())
        steps = json.dumps([case["steps"], case.get("accept_known_defects")])
        self.assert_repeats(build, command, case=steps)

    def through_rounds(self, build, kept):
        report = kept.with_suffix(".json")
        log = self.fails(build, "fuzz", *ROUND, "--server", build, "--baseline", SERVER, "--keep",
                         kept, "--shrink-time", 0, "--json-file", report)
        failure = json.loads(report.read_text())["failures"][0]
        self.assertEqual((failure["rule"], failure["fails_run"]), ("regression", True))
        self.assert_printed_repeats(build, log)
        self.assert_replays(build, failure["file"])

    def through_compare(self, build, kept):
        log = self.fails(build, "compare", SERVER, build, "cipher-switch", "--cases", 1, "--keep",
                         kept, "--shrink-runs", 0)
        self.assert_printed_repeats(build, log)
        self.assert_replays(build, next(kept.glob("seed-*.json")))

    def through_replay_and_minimise(self, build, kept):
        file, small = ROOT / "scenarios" / f"{SCENARIO}.json", kept.with_suffix(".json")
        log = self.fails(build, "replay", file, "--exit-code", "--server", build)
        self.assertIn("PRESENT", log)
        pathlib.Path(f"{build}.starts").unlink(missing_ok=True)
        self.ended(0, "minimise", file, "--server", build, "--out", small, "--executions", 40)
        self.assert_replays(build, small)

    def test_each_kind_of_harm_fails_each_command_and_repeats(self):
        builds = {"loss": lambda name: damaging(self, name, LOSE),
                  "rare": lambda name: damaging(self, name, every(3, LOSE)),
                  "exposure": lambda name: editing(self, name, "/key: /d"),
                  "panic": lambda name: damaging(self, name, "kill -SEGV $$")}
        commands = (self.through_rounds, self.through_run, self.through_fuzz, self.through_compare,
                    self.through_replay_and_minimise)
        with concurrent.futures.ThreadPoolExecutor(4) as pool:  # They mostly wait.
            trials = {(name := f"{harm}-{through.__name__}"):
                      pool.submit(through, make(name), self.folder / f"kept-{name}")
                      for through in commands for harm, make in builds.items()}
        for name, trial in trials.items():
            with self.subTest(name):
                trial.result()

    def test_the_correct_server_passes_each_command(self):
        file = ROOT / "scenarios" / f"{SCENARIO}.json"
        self.ended(0, "run", SCENARIO, "--server", SERVER)
        self.ended(0, "fuzz", *CASES, "--server", SERVER, "--baseline", SERVER)
        self.ended(0, "fuzz", *ROUND, "--server", SERVER, "--baseline", SERVER)
        self.ended(0, "compare", SERVER, SERVER, "cipher-switch", "--cases", 1)
        self.ended(0, "replay", file, "--exit-code", "--server", SERVER)
        self.ended(3, "minimise", file, "--server", SERVER, "--out", self.folder / "small.json")


if __name__ == "__main__":
    unittest.main()
