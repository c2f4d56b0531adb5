#!/usr/bin/env python3
"""Every script, preset, target, test and option that a job names exists.

CI runs few of the jobs, so this test runs them with their commands recorded instead of executed.
Usage: jobs_test.py FOLDER-OF-THE-PROGRAMS
"""
import contextlib
import functools
import io
import json
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest
from unittest import mock

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "ci"), str(ROOT / "ci/lint")]
import run  # noqa: E402
import tidy  # noqa: E402
from jobs import affected, options, quick_build, release, runner, sanitizers, servers  # noqa: E402

PROGRAMS = pathlib.Path(sys.argv.pop(1)).resolve()
TIMEOUT_S = 120
FILES = {name: (ROOT / name).read_text(errors="replace") for name in tidy.file_names(ROOT)
         if not name.startswith(("fixtures/", "scenarios/")) and (ROOT / name).is_file()}
CMAKE = "".join(text for name, text in FILES.items() if name.endswith((".cmake", "CMakeLists.txt")))
PRESETS = json.loads(FILES["CMakePresets.json"])
LABELS = {label for listed in re.findall(r"LABELS ([a-z -]+)", CMAKE) for label in listed.split()}
TARGETS = {"all", *(f"tests_{label}" for label in ("plain", *LABELS)),
           *re.findall(r"(?:_executable|add_custom_target)\(([\w-]+)", CMAKE)}
# These have tests of their own.
NOT_RECORDED = {"check", "demo", "release"}
# The packaged server must refuse this option.
UNKNOWN_ON_PURPOSE = {("atrest-server", "--fault")}


def commands_of(arguments):
    """The commands that ci/run.py would execute with these arguments."""
    commands = []
    with contextlib.ExitStack() as stack:
        root = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
        server = root / "nats-server"
        server.touch()

        def step(_run, *command, watch=None, ok=(0,)):
            commands.append([str(word).removeprefix(f"{root}/") for word in command])
            if "--list-faults" in command:
                watch("wrong_key damaging a node starts with the wrong key\n")
            if "fuzzers" in command:
                (root / "build/fuzz/fuzzers").mkdir(parents=True)
                (root / "build/fuzz/fuzzers/one.seeds").touch()
            return 0

        # The jobs create and delete files, which they must do in the temporary folder.
        for name, module in list(sys.modules.items()):
            for member, value in list(vars(module).items()) if name.startswith("jobs.") else ():
                if isinstance(value, pathlib.Path) and value.is_relative_to(ROOT):
                    stack.enter_context(
                        mock.patch.object(module, member, root / value.relative_to(ROOT)))
        for patch in (mock.patch.object(runner.Run, "step", step),
                      mock.patch.object(quick_build, "preset", return_value="quick"),
                      mock.patch.object(affected, "listed_tests", return_value=[]),
                      mock.patch("os.getuid", return_value=0),
                      mock.patch("shutil.which", return_value=None),
                      mock.patch.multiple(servers.jetstream_versions, archive=lambda: "",
                                          fetch=lambda *_: server, version_of=lambda _: "1",
                                          fetch_all=lambda _: ({"1": server}, {})),
                      contextlib.redirect_stdout(io.StringIO())):
            stack.enter_context(patch)
        if run.main(arguments) != 0:
            raise AssertionError(f"the job failed after {commands}")
    return commands


@functools.cache
def output_of(*command):
    """What a command prints, or nothing if it fails."""
    done = subprocess.run(command, cwd=ROOT, check=False, capture_output=True, text=True,
                          timeout=TIMEOUT_S)
    return done.stdout if done.returncode == 0 else ""


def unknown_options(name, words, *program):
    own = words[:words.index("--")] if "--" in words else words
    used = {word.partition("=")[0] for word in own if word.startswith("--")}
    text = output_of(*program, "--help") if used else ""
    return [f"{name} has no option {option}" for option in sorted(used)
            if option not in re.findall(r"--[\w-]+", text)
            and (name, option) not in UNKNOWN_ON_PURPOSE]


def after(words, option):
    return [words[index + 1] for index, word in enumerate(words) if word == option]


def faults_of_cmake(words, built):
    """Checks a call of cmake, ctest or cpack, and adds (preset, target) to `built` for a build."""
    kind = ("test" if "ctest" in words else "package" if words[0] == "cpack" else
            "build" if "--build" in words else "configure")
    preset, = after(words, "--preset")
    if preset not in (each["name"] for each in PRESETS[f"{kind}Presets"]):
        yield f"there is no {kind} preset {preset}"
    if kind == "build":
        for target in words[words.index("--target") + 1:] if "--target" in words else ["all"]:
            built.add((preset, target))
            if target not in TARGETS:
                yield f"there is no target {target}"
    for label in re.findall(r"[\w-]+", " ".join(after(words, "-L") + after(words, "-LE"))):
        if label not in LABELS:
            yield f"there is no label {label}"
    for name in re.findall(r"\w+", " ".join(after(words, "-E"))) if words[0] == "ctest" else ():
        if f"atrest_python_test({name} " not in CMAKE:
            yield f"there is no test {name}"


def faults(commands):
    built = set()
    for words in commands:
        for preset, name in re.findall(r"\bbuild/(\w+)/bin/([\w-]+)", " ".join(words)):
            if name not in TARGETS or not built & {(preset, name), (preset, "all")}:
                yield f"{name} is used, but the job does not build it"
        if words[0] == "env":
            words = words[2:]
        program = words[0].rpartition("/")[2]
        if program in ("cmake", "ctest", "cpack"):
            yield from faults_of_cmake(words, built)
        elif program == "install.sh":
            if not output_of("ci/install.sh", "--list", *words[2:]):
                yield f"ci/install.sh lacks one of the groups {words[2:]}"
        elif words[0] == sys.executable and words[1] != "-m":
            script = next(word for word in words[1:] if not word.startswith("-"))
            if script in FILES:
                yield from unknown_options(script, words, sys.executable, script)
            else:
                yield f"there is no script {script}"
        elif re.fullmatch(r"build/\w+/bin/.*", words[0]):
            verb = words[1:2] if program in ("atrest", "atrest-selftest") else []
            if verb and not re.search(rf"(?m)^Usage: .*{program} {verb[0]}\b",
                                      output_of(PROGRAMS / program, *verb, "--help")):
                yield f"{program} has no command {verb[0]}"
            yield from unknown_options(program, words, PROGRAMS / program, *verb)


class JobsTest(unittest.TestCase):
    def test_the_jobs_and_the_gates_name_only_what_exists(self):
        given = ["--seeds", "1", "--against", "stan", "--server", str(ROOT / "LICENSE"),
                 "--base", "HEAD"]
        jobs = sorted(run.JOBS.keys() - NOT_RECORDED)
        for arguments in (*([job, *given] for job in jobs),
                          *([job, *arguments] for job, arguments in release.GATES.items()),
                          *(["asan", "--tests", tests] for tests in sanitizers.TESTS)):
            with self.subTest(arguments):
                commands = commands_of(arguments)
                self.assertGreater(len(commands), 1)
                self.assertEqual(list(faults(commands)), [])

    def test_each_kind_of_fault_is_noticed(self):
        build = "cmake --build --preset release --target atrest"
        for command in ("cmake --preset gone", "ctest --preset fuzz", f"{build} gone",
                        "ctest --preset release -L ^gone$", "ctest --preset release -E ^(gone)$",
                        "ci/install.sh --or-name gone", f"{sys.executable} gone.py",
                        f"{sys.executable} ci/bench/flake.py --gone",
                        f"{sys.executable} ci/bench/flake.py build/release/bin/atrest-load",
                        f"{runner.ATREST} gone", f"{runner.ATREST} run --gone"):
            self.assertEqual(len(list(faults([build.split(), command.split()]))), 1, command)

    def test_the_jobs_of_released_manuals_keep_their_names(self):
        options.parse("demo test portable speed tools-speed transfer-speed".split(), run.JOBS, "")

    def test_the_jobs_and_scripts_that_the_tree_mentions_exist(self):
        for name, text in FILES.items():
            if name == "CHANGELOG.md" or name.endswith("tidy_test.py"):
                continue
            for job in re.findall(r"(?m)(?:`|^    |python3 )ci/run\.py ([a-z][\w-]*)", text):
                self.assertIn(job, list(run.JOBS), name)
            for path in re.findall(r"\bci/[\w/]+\.(?:py|sh|json|txt)\b", text):
                self.assertTrue(path in FILES, f"{name} mentions {path}")


if __name__ == "__main__":
    unittest.main()
