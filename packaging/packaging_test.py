#!/usr/bin/env python3
"""The installed tree does its work away from the checkout, and so does a project that uses it:
packaging_test.py CMAKE BUILD_DIRECTORY COMPILER [CLASS...], where all is built."""
import gzip
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile
import unittest

from support import jetstream_client

CMAKE, BUILD, COMPILER = sys.argv[1], pathlib.Path(sys.argv[2]).resolve(), sys.argv[3]
CTEST = pathlib.Path(CMAKE).with_name("ctest")
TIMEOUT_S = 500
SOURCE = pathlib.Path(__file__).resolve().parent.parent

sys.path.append(str(SOURCE / "ci/lint"))
import citations  # noqa: E402

PROJECT = """\
cmake_minimum_required(VERSION 4.4)
project(mine LANGUAGES NONE)
enable_testing()
add_test(NAME own COMMAND ${{CMAKE_COMMAND}} -E true)
{atrest}
atrest_add_conformance_test(NAME conformance {arguments})
"""
FETCHED = f"""\
include(FetchContent)
FetchContent_Declare(atrest SOURCE_DIR {SOURCE})
FetchContent_MakeAvailable(atrest)"""


def run(*command, cwd, ok=0):
    """What the command printed. A new system has Ninja, by ci/install.sh, and no make."""
    done = subprocess.run([str(part) for part in command], cwd=cwd, text=True, check=False,
                          env=os.environ | {"CMAKE_GENERATOR": "Ninja"},
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=TIMEOUT_S)
    if ok is not None and done.returncode != ok:
        raise AssertionError(f"{command} ended with {done.returncode}:\n{done.stdout}")
    return done.stdout


class InstallationFixture(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(tempfile.mkdtemp(prefix="atrest-install-"))
        cls.addClassCleanup(shutil.rmtree, cls.folder)
        first = cls.folder / "first"
        run(CMAKE, "--install", BUILD, "--strip", "--prefix", first, cwd=cls.folder)
        cls.prefix = first.rename(cls.folder / "moved here")
        cls.atrest = cls.prefix / "bin" / "atrest"

    def project(self, name, atrest, arguments):
        folder = self.folder / name
        folder.mkdir()
        (folder / "CMakeLists.txt").write_text(PROJECT.format(atrest=atrest, arguments=arguments))
        return folder


class Installed(InstallationFixture):
    def test_programs_find_what_came_with_them(self):
        text = run(self.atrest, "run", "--target", "inproc", "--quick", cwd=self.folder)
        self.assertRegex(text, r"\d+ scenarios: [1-9]\d* passed, 0 failed")
        listed = run(self.atrest, "list", cwd=self.folder)
        self.assertIn("crypto/", listed)
        self.assertTrue((self.prefix / "share/atrest/monitoring/alerts.yml").exists())

    def test_an_adapter_finds_the_installed_kit(self):
        adapter = self.folder / "adapter.py"
        adapter.write_text("import atrest_adapter\n"
                           "class Found(atrest_adapter.Store):\n"
                           "    version = atrest_adapter.__file__\n"
                           "    capabilities = []\n"
                           "atrest_adapter.serve(Found)\n")
        text = run(self.atrest, "smoke", "--target", f"stdio:{sys.executable} -B adapter.py",
                   "--answer-ms", "30000", cwd=self.folder, ok=None)
        self.assertIn("moved here/share/atrest/adapters/kit/atrest_adapter.py", text)

    def test_the_installation_is_small(self):
        if "ATREST_SANITIZE:STRING=\n" not in (BUILD / "CMakeCache.txt").read_text():
            self.skipTest("sanitizers multiply the size of the programs")
        self.assertLess(sum(path.lstat().st_size for path in self.prefix.rglob("*")), 100 * 10**6)

    def test_the_manual_is_installed_with_the_pages_and_jobs_that_it_links_to(self):
        top = self.prefix / "share/doc/atrest"
        self.assertTrue((top / "docs/reference/formats.md").exists())
        self.assertEqual(list(citations.dead_links(top)), [])

    def test_reports_have_no_link_to_the_installed_manual(self):
        reports = {option: self.folder / f"report{option}"
                   for option in ("--markdown", "--html", "--junit", "--json-file")}
        text = run("env", "-u", "ATREST_DOCS_URL", self.atrest, "run", "--target", "inproc",
                   "crypto/ideal", *(word for pair in reports.items() for word in pair),
                   cwd=self.folder)
        self.assertIn("share/doc/atrest/docs/", text)
        for option, report in reports.items():
            self.assertRegex(report.read_text(), r"stan-\d", option)
            self.assertNotRegex(report.read_text(), r"share/doc|file://|\]\(<", option)

    def page(self, program):
        with gzip.open(self.prefix / f"share/man/man1/{program}.1.gz", "rt") as file:
            return file.read().replace("\\-", "-")

    def test_manual_pages_name_all_verbs_and_options(self):
        table = json.loads(run(self.atrest, "--options-json", cwd=self.folder))
        page = self.page("atrest")
        self.assertGreater(len(table["verbs"]), 10)
        for verb in table["verbs"]:
            self.assertIn(f"\n.SS {verb['name']}\n", page)
            self.assertEqual(page.count(f"\n.SH {verb['group'].upper()}\n"), 1)
            for option in verb["options"]:
                for name in option["shown"]:
                    self.assertIn(f"\\fB{name}\\fR", page)
        self.assertIn("JetStream options:", page)
        self.assertIn("-encryption_cipher", self.page("atrest-server"))

    def complete(self, *words):
        """What bash offers for the last of these words."""
        script = self.prefix / "share/bash-completion/completions" / words[0]
        line = ('source "$1"; shift; COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1)); '
                'compopt() { :; }; "_${1//-/_}"; printf "%s\\n" "${COMPREPLY[@]}"')
        return run("bash", "-c", line, "bash", script, *words, cwd=self.folder).split()

    def test_bash_completes(self):
        self.assertEqual(self.complete("atrest", "insp"), ["inspect"])
        self.assertEqual(self.complete("atrest", "run", "--tar"), ["--target"])
        self.assertEqual(self.complete("atrest", "run", "--suite", "conf"), ["conformance"])
        self.assertEqual(self.complete("atrest", "run", "--json-file", "a"), [])
        self.assertEqual(self.complete("atrest", "run", "--js"), ["--json-file"])
        self.assertEqual(self.complete("atrest-server", "-encryption_c"), ["-encryption_cipher"])

    def test_zsh_finds_its_completions(self):
        self.assertTrue((self.prefix / "share/zsh/site-functions/_atrest").exists())
        package = self.folder / "usr"
        run(CMAKE, "--install", BUILD, "--prefix", package, cwd=self.folder)
        self.assertTrue((package / "share/zsh/vendor-completions/_atrest").exists())

    def test_a_project_finds_the_package(self):
        folder = self.project("finds", "find_package(atrest REQUIRED)",
                              "TARGET reference QUICK SCENARIOS crypto/options/*")
        run(CMAKE, "-S", folder, "-B", folder / "build", f"-DCMAKE_PREFIX_PATH={self.prefix}",
            cwd=folder)
        self.assertEqual(tests_of(folder), ["own", "conformance"])
        run(CTEST, "--test-dir", folder / "build", "--output-on-failure", cwd=folder)
        self.assertTrue((folder / "build/conformance/conformance.xml").exists())

    def test_the_package_has_the_version_of_the_program_and_satisfies_older_ones(self):
        version = run(self.atrest, "--version", cwd=self.folder).split()[-1]
        found = "\n".join(f"find_package(atrest {wanted} REQUIRED)"
                          for wanted in (f"{version} EXACT", "0.1"))
        folder = self.project("versions", found, "TARGET reference")
        run(CMAKE, "-S", folder, "-B", folder / "build", f"-DCMAKE_PREFIX_PATH={self.prefix}",
            cwd=folder)

    def test_the_example_adapter_is_a_target(self):
        folder = self.project("adapter", "find_package(atrest REQUIRED)",
                              "TARGET adapter.py SCENARIOS crypto/round_trip/binary_payloads")
        for script in (self.prefix / "share/doc/atrest/examples/python").iterdir():
            shutil.copy(script, folder)
        run(CMAKE, "-S", folder, "-B", folder / "build", f"-DCMAKE_PREFIX_PATH={self.prefix}",
            cwd=folder)
        run(CTEST, "--test-dir", folder / "build", "--output-on-failure", cwd=folder)

    def test_a_project_that_has_the_source_as_a_part(self):
        folder = self.project("part", FETCHED, "TARGET reference")
        run(CMAKE, "-S", folder, "-B", folder / "build", cwd=folder)
        self.assertEqual(tests_of(folder), ["own", "conformance"])

    def test_a_project_with_the_source_builds_every_installed_program(self):
        installed = {path.name for path in (self.prefix / "bin").iterdir()}
        calls = ("SERVER their-server SUITES conformance QUICK", "TARGET reference")
        for number, arguments in enumerate(calls):
            folder = self.project(f"builds{number}", FETCHED, arguments)
            run(CMAKE, "-S", folder, "-B", folder / "build", cwd=folder)
            commands = run("ninja", "-C", folder / "build", "-t", "commands", "all", cwd=folder)
            targets, = re.findall(r" --build .* --target ([\w -]+)", commands)
            self.assertEqual(set(targets.split()), installed, arguments)

    def configure_with_prebuilt(self, name, prebuilt, ok=0):
        """The project's folder, what CMake said, and whether the project would compile atrest."""
        folder = self.project(name, FETCHED, "TARGET reference SCENARIOS crypto/options/no_key")
        said = run(CMAKE, "-S", folder, "-B", folder / "build", f"-DATREST_PREBUILT={prebuilt}",
                   cwd=folder, ok=ok)
        commands = run("ninja", "-C", folder / "build", "-t", "commands", "all", cwd=folder,
                       ok=None)
        return folder, " ".join(said.split()), "--build" in commands

    def test_a_project_with_the_source_uses_a_prebuilt_atrest_of_its_version(self):
        archive = self.folder / "atrest.tar.gz"
        with tarfile.open(archive, "w:gz", compresslevel=0) as packed:
            packed.add(self.prefix, "atrest-portable")
        for number, prebuilt in enumerate((self.prefix, self.atrest, archive)):
            folder, _, compiles = self.configure_with_prebuilt(f"prebuilt{number}", prebuilt)
            self.assertFalse(compiles, prebuilt)
            self.assertEqual(tests_of(folder), ["own", "conformance"])
            run(CTEST, "--test-dir", folder / "build", "--output-on-failure", cwd=folder)

    def test_a_prebuilt_atrest_that_does_not_fit_is_not_used(self):
        other = self.folder / "other"
        shutil.copytree(self.prefix / "share/cmake", other / "share/cmake")
        (other / "bin").mkdir()
        for number, (script, text) in enumerate((("echo atrest 0.1.0", "is atrest 0.1.0, so"),
                                                 ("exit 127", "does not run here"))):
            (other / "bin/atrest").write_text(f"#!/bin/sh\n{script}\n")
            (other / "bin/atrest").chmod(0o755)
            _, said, compiles = self.configure_with_prebuilt(f"unfit{number}", other)
            self.assertIn(text, said)
            self.assertTrue(compiles)
        _, said, _ = self.configure_with_prebuilt("mistyped", other / "nowhere", ok=1)
        self.assertIn("is neither an installed atrest nor a portable archive", said)

    def test_the_embedded_example_passes_with_the_installed_library(self):
        example, build = self.prefix / "share/doc/atrest/examples/embedded", self.folder / "example"
        cache = (BUILD / "CMakeCache.txt").read_text()
        sanitizers = re.search(r"^ATREST_SANITIZE:\w+=(.*)", cache, re.MULTILINE)[1]
        flags = "-Wall -Wextra -Werror" + (f" -fsanitize={sanitizers}" if sanitizers else "")
        run(CMAKE, "-S", example, "-B", build, f"-DCMAKE_PREFIX_PATH={self.prefix}",
            f"-DCMAKE_CXX_COMPILER={COMPILER}", f"-DCMAKE_CXX_FLAGS={flags}", cwd=self.folder)
        run(CMAKE, "--build", build, cwd=self.folder)
        self.assertIn("[  PASSED  ] 1 test", run(build / "wrong_key_test", cwd=self.folder))
        self.assertIn((example / "wrong_key_test.cc").read_text(),
                      (SOURCE / "docs/reference-server.md").read_text())

    def test_the_embedded_library_exports_only_its_class(self):
        library, = self.prefix.glob("lib*/**/libatrest_embedded.so")
        symbols = run("nm", "--dynamic", "--defined-only", "--demangle", library, cwd=self.folder)
        self.assertIn("atrest::EmbeddedServer::Start", symbols)
        self.assertEqual([line for line in symbols.splitlines()
                          if " atrest::EmbeddedServer::" not in line], [])

    def test_a_project_with_the_source_that_links_the_library_builds_no_program(self):
        build = self.folder / "links"
        run(CMAKE, "-S", SOURCE / "harness/embedded/example", "-B", build, f"-DATREST_URL={SOURCE}",
            f"-DFETCHCONTENT_SOURCE_DIR_ATREST={SOURCE}", cwd=self.folder)
        commands = run("ninja", "-C", build, "-t", "commands", "all", cwd=self.folder)
        targets, = re.findall(r" --build .* --target ([\w -]+)", commands)
        self.assertEqual(targets.split(), ["atrest_embedded"])

    def test_wrong_calls_are_refused(self):
        wrong = {"": "one of SERVER and TARGET are needed",
                 "TARGET reference JOB 2": "unknown or without a value: JOB",
                 "TARGET nowhere/adapter.py": "there is no "}
        for number, (arguments, text) in enumerate(wrong.items()):
            folder = self.project(f"wrong{number}", FETCHED, arguments)
            said = run(CMAKE, "-S", folder, "-B", folder / "build", cwd=folder, ok=1)
            self.assertIn(text, " ".join(said.split()))


def tests_of(folder):
    listed = run(CTEST, "--test-dir", folder / "build", "-N", cwd=folder)
    return re.findall(r"Test +#\d+: (\S+)", listed)


class WithNatsServer(InstallationFixture):
    @unittest.skipUnless(jetstream_client.SERVER, "there is no nats-server")
    def test_the_kind_of_a_server_is_detected_without_ci(self):
        silent = self.folder / "silent"
        silent.write_text(f'#!/bin/sh\n[ $# = 1 ] || exec "{self.atrest}-server" "$@"\n')
        silent.chmod(0o755)
        for name, server in (("named", jetstream_client.SERVER), ("unnamed", silent)):
            folder = self.project(name, "find_package(atrest REQUIRED)",
                                  f"SERVER {server} QUICK SCENARIOS jetstream/disk/encrypted "
                                  "crypto/round_trip/aes_restart")
            run(CMAKE, "-S", folder, "-B", folder / "build", f"-DCMAKE_PREFIX_PATH={self.prefix}",
                cwd=folder)
            run(CTEST, "--test-dir", folder / "build", "--output-on-failure", cwd=folder)
        self.assertIn("says that it is nats-server",
                      run(self.atrest, "run", "--target", "nats-streaming-server", "--server",
                          jetstream_client.SERVER, cwd=self.folder, ok=64))


if __name__ == "__main__":
    os.environ.pop("CMAKE_PREFIX_PATH", None)
    os.environ.pop("ATREST_PREBUILT", None)
    unittest.main(argv=sys.argv[:1] + sys.argv[4:])
