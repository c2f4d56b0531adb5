"""No source of cases passes over harm, and every failure repeats: every_command_test.py ATREST."""
import concurrent.futures
import itertools
import json
import pathlib
import re
import shutil
import unittest

from support import ROOT
from support.faulty_builds import damaging, editing, every
from support.jetstream_client import SERVER
from support.program import ProgramTest, atrest, shell

CASES = ("--property", "property/jetstream/restarts", "--cases", 1)
# The usual case has one stream and a key, so two shapes of harm need other cases.
SEEDS = {"beside_others": ("--seed", 1, "--steps", 8), "twin": ("--seed", 6, "--steps", 8)}
USUAL_SEED = ("--seed", 4, "--steps", 5)
# This seed is cheap with each release. Others have large messages, or a mirror that stalls.
ROUND = ("--property", "property/dense", "--seed", 5, "--cases", 1)
COMPARED = {"twin": ("payloads", "--seed", 6, "--cases", 1)}
USUALLY_COMPARED = ("cipher-switch", "--cases", 1)
FEW_STATES = "--max-states 3 --no-tools --no-unencrypted"
CRASHES = ("--model", "kill", *FEW_STATES.split())
TRIAL = ("short/encrypted/after_stop", "--depth")

LOSE = "rm -f */msgs/*"
HAS_MESSAGES = "[ -n \"$(find . -name '*.blk' -size +32c)\" ]"
SHAPES = {
    "steady": lambda test, name: damaging(test, name, LOSE),
    "rare": lambda test, name: damaging(test, name, f"{HAS_MESSAGES} && {{ {every(3, LOSE)}; }}"),
    "once": lambda test, name: damaging(
        test, name, f'{HAS_MESSAGES} && mkdir "$0.struck" 2>/dev/null && {LOSE}'),
    "beside_others": lambda test, name: damaging(test, name, f"(($(ls | wc -l) > 1)) && {LOSE}"),
    "twin": lambda test, name: damaging(test, name, f'! grep -q " key: " "$conf" && {LOSE}'),
    "exposure": lambda test, name: editing(test, name, "/key: /d"),
    "panic": lambda test, name: damaging(test, name, "kill -SEGV $$")}
# Each source of cases, with its command and the ids that it has in a run.
SOURCES = {"rounds": ("fuzz", ()), "trials": ("run", ("short/",)),
           "scenarios": ("run", ("jetstream/",)), "fuzz": ("fuzz", ()), "compare": ("compare", ()),
           "files": ("replay minimise", ()), "crash_states": ("crash", ("crash/",))}
# They take a server, but make no cases for it.
NO_SOURCES = {"smoke", "list", "bench", "record"}


def scenario(has_key):
    start = {"start": {"key_option": "K"} if has_key else {}}
    streams = ("ORDERS", "INVOICES")
    reads = [{"read": {"channel": name, "from": "first"}} for name in streams]
    writes = [step for name in streams for step in (
        {"make_stream": {"stream": name}},
        {"publish": {"channel": name, "payloads": [f"message {n} of {name}" for n in "12"]}})]
    return json.dumps({
        "title": "Two streams survive two restarts", "requirement": ["J-kept"],
        "suite": "conformance", "level": "MUST", "needs": ["file", "jetstream"],
        "keys": {"K": "the key of today, 32 bytes long!"},
        "steps": [start, *writes, *2 * [{"stop": {}}, start, *reads]], "expect": "model"})


def arm(build):
    """A fault that strikes once or rarely does so at the next restart."""
    pathlib.Path(f"{build}.starts").unlink(missing_ok=True)
    shutil.rmtree(f"{build}.struck", ignore_errors=True)


@unittest.skipUnless(SERVER, "there is no nats-server")
class Table(ProgramTest):
    def setUp(self):
        super().setUp()
        self.first_build_of_case = {}
        self.root = self.root_with()
        (self.root / "scenarios/jetstream").mkdir()
        shutil.copytree(ROOT / "scenarios/known_failures", self.root / "scenarios/known_failures")
        for name in ("defects.json", "scorecard.json"):
            shutil.copy(ROOT / "scenarios" / name, self.root / "scenarios")
        self.files = {key: self.write(f"root/scenarios/jetstream/{name}.json", scenario(key))
                      for key, name in ((True, "encrypted"), (False, "plain"))}

    def fails(self, build, *arguments):
        """The log of a command that meets the fault."""
        arm(build)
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
                arm(build)
                pathlib.Path(f"{build}.starts").write_text("\n")
            done = shell(command.replace(str(build), str(server)))
            self.assertEqual(done.returncode, code, f"{command} on {server}:\n{done.stdout}")

    def assert_replays(self, build, file):
        self.assert_repeats(build, f"atrest replay {file} --server {build}")

    def assert_printed_repeats(self, build, log):
        self.assert_repeats(build, re.search(r"(?m)^ +repeat +(atrest .*)", log)[1])

    def through_scenarios(self, build, kept, shape):
        name = f"jetstream/{self.files[shape != 'twin'].stem}"
        log = self.fails(build, "run", name, "--root", self.root, "--server", build, "--keep", kept)
        self.assert_printed_repeats(build, log)
        self.ended(1, "judge", kept, "--root", self.root)
        self.assert_replays(build, kept / name / "scenario.json")

    def through_trials(self, build, kept, shape):
        # Without a step, every stream is empty at its restart, and 2.10 then writes plaintext.
        depth = 1 if shape == "exposure" else 0
        log = self.fails(build, "run", *TRIAL, depth, "--server", build, "--keep", kept)
        self.ended(1, "judge", kept)
        self.assert_printed_repeats(build, log)

    def through_crash_states(self, build, kept, shape):
        log = self.fails(build, "crash", self.files[shape != "twin"], *CRASHES, "--server", build,
                         "--keep", kept)
        found = re.search(r"(?s)why [^\n]*(?:without a crash|ended by).*?repeat +([^\n]*)", log)
        command = found[1]
        self.assert_repeats(build, f"{command} {FEW_STATES} --keep none", case=command.split()[2])

    def through_fuzz(self, build, kept, shape):
        log = self.fails(build, "fuzz", *CASES, *SEEDS.get(shape, USUAL_SEED), "--server", build,
                         "--keep", kept, "--shrink-time", 0)
        command, file = re.search(r"(?m)^ +repeat +(atrest replay (\S+).*)", log).groups()
        case = json.loads(pathlib.Path(file).read_text())
        steps = json.dumps([case["steps"], case.get("accept_known_defects")])
        self.assert_repeats(build, command, case=steps)

    def through_rounds(self, build, kept, _shape):
        report = kept.with_suffix(".json")
        log = self.fails(build, "fuzz", *ROUND, "--server", build, "--baseline", SERVER,
                         "--keep", kept, "--shrink-time", 0, "--json-file", report)
        failure = json.loads(report.read_text())["failures"][0]
        self.assertEqual((failure["rule"], failure["fails_run"]), ("regression", True))
        self.assert_printed_repeats(build, log)
        self.assert_replays(build, failure["file"])

    def through_compare(self, build, kept, shape):
        log = self.fails(build, "compare", SERVER, build, *COMPARED.get(shape, USUALLY_COMPARED),
                         "--keep", kept, "--shrink-runs", 0)
        self.assert_printed_repeats(build, log)
        self.assert_replays(build, next(kept.glob("seed-*.json")))

    def through_files(self, build, kept, shape):
        file, small = self.files[shape != "twin"], kept.with_suffix(".json")
        log = self.fails(build, "replay", file, "--server", build)
        self.assertIn("PRESENT", log)
        arm(build)
        # What never happens again cannot be reduced.
        self.ended(2 if shape == "once" else 0, "minimise", file, "--server", build, "--out", small,
                   "--executions", 40)
        self.assert_replays(build, file if shape == "once" else small)

    def check(self, cells):
        with concurrent.futures.ThreadPoolExecutor(4) as pool:  # They mostly wait.
            trials = {(name := f"{shape}-{source}"):
                      pool.submit(getattr(self, f"through_{source}"), SHAPES[shape](self, name),
                                  self.folder / f"kept-{name}", shape)
                      for source, shape in cells}
        for name, trial in trials.items():
            with self.subTest(name):
                trial.result()


class SampleTest(Table):
    def test_a_loss_and_other_harm_fail_each_source_and_repeat(self):
        further = zip(SOURCES, itertools.cycle(("exposure", "panic", "rare")))
        self.check(sorted({*further, *((source, "steady") for source in SOURCES),
                           *(("scenarios", shape) for shape in SHAPES),
                           ("trials", "exposure"), ("trials", "twin")}))

    def test_the_correct_server_passes_each_source(self):
        file = self.files[True]
        self.ended(0, "run", "jetstream", "--root", self.root, "--server", SERVER)
        self.ended(0, "run", *TRIAL, 0, "--server", SERVER)
        self.ended(0, "crash", file, *CRASHES, "--server", SERVER)
        self.ended(0, "fuzz", *CASES, *USUAL_SEED, "--server", SERVER, "--baseline", SERVER)
        self.ended(0, "fuzz", *ROUND, "--server", SERVER, "--baseline", SERVER)
        self.ended(0, "compare", SERVER, SERVER, *USUALLY_COMPARED)
        self.ended(0, "replay", file, "--server", SERVER)
        self.ended(3, "minimise", file, "--server", SERVER, "--out", self.folder / "small.json")

    def test_no_source_is_missing_from_the_table(self):
        commands = re.sub(r"(?s)Commands for operators.*?\n\n", "", self.ended(0, "--help").stdout)
        verbs = re.findall(r"(?m)^  ([a-z]+)  ", commands)
        testing = {verb for verb in verbs
                   if re.search(r"--server\b", self.ended(0, verb, "--help").stdout)}
        self.assertEqual(testing - NO_SOURCES,
                         {verb for verbs, _ in SOURCES.values() for verb in verbs.split()})
        results = self.folder / "results.json"
        atrest("run", "--ci", "--server", SERVER, "--shard", "999/1000", "--results", results)
        self.assertEqual({piece["id"].split("/")[0] + "/"
                          for piece in json.loads(results.read_text())["pieces"]
                          if not piece["is_for_other_server"]},
                         {folder for _, folders in SOURCES.values() for folder in folders})


class WholeTest(Table):
    def test_each_kind_of_harm_fails_each_source_and_repeats(self):
        # A round has a key from its second start on, so it has no restart like that of a twin.
        self.check((source, shape) for source in SOURCES for shape in SHAPES
                   if (source, shape) != ("rounds", "twin"))


if __name__ == "__main__":
    unittest.main()
