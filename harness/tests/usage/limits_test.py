#!/usr/bin/env python3
"""Tries each limit of docs/reference/limits.md from both sides: limits_test.py PATH-TO-ATREST."""
import gzip
import io
import json
import os
import re
import resource
import shutil
import subprocess
import sys
import tarfile
import unittest

from support import program
from support.program import ROOT

MIB = 1 << 20
MEMORY = 10**9
SECONDS = 300
SCENARIO = "crypto/round_trip/aes_restart"
STORE = ROOT / "fixtures/jetstream/2.9.10/aes/store"
KEY = ("--key", "golden-key-1")
# A sanitizer reserves terabytes for its own use.
IS_SANITIZED = any(f"{name}_OPTIONS" in os.environ for name in ("ASAN", "TSAN"))


def stated_limits():
    """The first two columns of the manual's table: what is limited, and the number."""
    page = (ROOT / "docs/reference/limits.md").read_text()
    units = {"": 1, "KiB": 1 << 10, "MiB": MIB, "GiB": 1 << 30}
    rows = re.findall(r"^\| ([^|]+) \| ([\d,]+) ?([KMG]iB)?[^|]* \|", page, re.MULTILINE)
    assert len(rows) == page.count("\n| ") - 1
    return {re.sub(r"\W+", "_", what.lower()): int(number.replace(",", "")) * units[unit]
            for what, number, unit in rows}


def padded(text, size):
    """The JSON TEXT, with its first word "padding" extended so that it has SIZE bytes."""
    return text.replace("padding", "padding" + "x" * (size - len(text)), 1)


class LimitsTest(program.ProgramTest):
    """The method for a row of the table returns a command whose input has the given size."""
    memory = MEMORY
    largest = MIB  # Each limit above this costs many seconds, and so do these.
    costly = {"entries_of_an_archive"}

    def scenario(self, payloads=("one",), size=0):
        text = json.dumps({
            "title": "padding", "requirement": ["D-01"], "suite": "conformance", "level": "MUST",
            "needs": ["file"], "expect": "model",
            "steps": [{"start": {}}, {"publish": {"channel": "a", "payloads": payloads}}]})
        return self.write("scenario.json", padded(text, size))

    def loaded(self, payloads):
        """The target lacks what the scenario needs, so it is only loaded."""
        path = self.scenario(payloads)
        path.write_text(path.read_text().replace('["file"]', '["file", "raw"]'))
        return "replay", path, "--target", "inproc"

    def results(self):
        path = self.folder / "results.json"
        self.ended(0, "run", SCENARIO, "--target", "inproc", "--results", path)
        return path, json.loads(path.read_text())

    def results_with(self, member):
        path, results = self.results()
        path.write_text(json.dumps(results)[:-1] + f', "unknown": {member}}}')
        return "judge", path

    def configured(self, text):
        path = self.write("nats.conf", f'jetstream {{ store_dir: "{STORE}", key: golden-key-1, '
                                       f"cipher: aes }}\n{text}")
        return "inspect", STORE, "--config", path, "--server-version", "2.9.10"

    def archive(self, names=(), size=0):
        packed = io.BytesIO()
        with tarfile.open(fileobj=packed, mode="w") as archive:
            archive.add(STORE, "store")
            end = archive.offset
        path = self.folder / "volume.tar.gz"
        with gzip.open(path, "wb", compresslevel=6 if size else 1) as out:
            out.write(packed.getvalue()[:end])
            for name in names:
                out.write(tarfile.TarInfo(name).tobuf(tarfile.GNU_FORMAT))
            out.write(bytes(1024))
            while out.tell() < size:
                out.write(bytes(min(MIB, size - out.tell())))
        return "export", path / "store", *KEY

    def a_scenario_file(self, size):
        return "replay", self.scenario(size=size), "--target", "inproc"

    def one_payload(self, size):
        return self.loaded([{"repeat": ["x", size]}])

    def a_series_of_payloads(self, size):
        self.memory = 8 * size
        return self.loaded([{"series": "s", "count": 256, "size": -(-size // 256)}])

    def saved_results(self, size):
        command = self.results_with(json.dumps(["padding"] + ["x" * MIB] * (size // MIB - 1)))
        command[1].write_text(padded(command[1].read_text(), size))
        return command

    def nesting_in_json(self, levels):
        return self.results_with("[" * (levels - 1) + "]" * (levels - 1))

    def names_and_values_in_json(self, count):
        bare = re.sub(r'"(\\.|[^"\\])*"', "", self.results_with("[0]")[1].read_text())
        present = 1 + sum(map(bare.count, ",:[{"))
        return self.results_with("[" + '"",' * (count - present) + "0]")

    def a_list_of_expected_failures(self, size):
        path = self.write("known.txt", ("# a\n" * (size // 4)).ljust(size, "#"))
        return "run", SCENARIO, "--target", "inproc", "--known-failures", path

    def a_target_file(self, size):
        server = os.path.join(os.path.dirname(program.ATREST), "atrest-server")
        text = json.dumps({"name": "wide", "extends": "reference", "program": server})
        return "run", SCENARIO, "--target", self.write("target.json", text.ljust(size))

    def a_key_or_login_file(self, size):
        return "export", STORE, *KEY, "--key-file", self.write("key", "k" * size)

    def a_reply_of_an_adapter(self, size):
        script = self.write("adapter.py", f"""if True:
            import subprocess, sys
            inner = subprocess.Popen([sys.executable, "{ROOT}/adapters/testing/planted_store.py",
                                      *sys.argv[1:]], stdout=subprocess.PIPE)
            for line in inner.stdout:
                wide = b'"messages"' in line
                sys.stdout.buffer.write(line.strip().ljust({size} if wide else 0) + b"\\n")
                sys.stdout.flush()""")
        return ("run", "crypto/any_format/payloads_are_sealed", "--target",
                f"stdio:'{sys.executable}' '{script}'")

    def a_configuration_file(self, size):
        command = self.configured("#")
        command[3].write_text(command[3].read_text().ljust(size))
        return command

    def nesting_in_a_configuration(self, levels):
        return self.configured("server_tags: " + "[" * levels + "]" * levels)

    def includes(self, count):
        self.write("empty.conf", "")
        return self.configured("include empty.conf\n" * count)

    def nesting_of_includes(self, levels):
        for level in range(1, levels + 1):
            self.write(f"n{level}.conf", f"include n{level + 1}.conf" if level < levels else "")
        return self.configured("include n1.conf")

    def all_included_files(self, size):
        self.write("wide.conf", "#".ljust(MIB))
        self.write("rest.conf", "#" * (size % MIB))
        return self.configured("include wide.conf\n" * (size // MIB) + "include rest.conf")

    def entries_of_an_archive(self, count):
        present = 1 + len(list(STORE.rglob("*")))
        return self.archive(f"{number}" for number in range(count - present))

    def folders_in_a_path_of_an_archive(self, count):
        return self.archive(["a/" * count + "file"])

    def a_path_in_an_archive(self, size):
        return self.archive(["a" * size])

    def the_contents_of_an_archive_or_a_dump(self, size):
        return self.archive(size=size)

    def test_each_limit_from_both_sides(self):
        for name, limit in stated_limits().items():
            if limit > self.largest or name in self.costly:
                continue
            self.memory = MEMORY
            with self.subTest(name):
                below, above = (self.outcome(getattr(self, name)(size))
                                for size in (limit, limit + 1))
                refusal = "limit of|more than|exceeds|at most"
                self.assertRegex(below, "exit [012]$")
                self.assertNotRegex(below, refusal)
                self.assertRegex(above, "exit (2|64)$")
                self.assertRegex(above, refusal)

    def outcome(self, command):
        def cap_memory():
            if not IS_SANITIZED:
                resource.setrlimit(resource.RLIMIT_DATA, (self.memory, self.memory))
        done = program.atrest(*command, before=cap_memory, timeout=SECONDS)
        return " ".join(f"{done.stdout}{done.stderr} exit {done.returncode}".split())

    def test_a_huge_index_is_not_loaded(self):
        store = shutil.copytree(ROOT / "fixtures/jetstream/2.15.1/aes/store", self.folder / "store")
        os.truncate(store / "jetstream/$G/streams/ORDERS/msgs/index.db", 1100 * MIB)
        self.assertIn("Exported 13 messages", self.outcome(("export", store, *KEY)))


class LongLimitsTest(LimitsTest):
    largest = sys.maxsize
    costly = set()


class PipeTest(program.ProgramTest):
    def piped(self, code, text, *arguments):
        done = subprocess.run([program.ATREST, *arguments], input=text, cwd=ROOT, text=True,
                              capture_output=True, timeout=SECONDS, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def test_a_scenario_and_its_results(self):
        results = self.folder / "results.json"
        self.piped(0, (ROOT / f"scenarios/{SCENARIO}.json").read_text(), "replay", "/dev/stdin",
                   "--target", "inproc")
        self.ended(0, "run", SCENARIO, "--target", "inproc", "--results", results)
        self.piped(0, results.read_text(), "judge", "/dev/stdin")

    def test_a_list_is_read_but_cannot_be_updated(self):
        run = ("run", "crypto/tampering/detect_swap", "--target", "inproc", "--known-failures",
               "/dev/stdin")
        self.piped(1, "", *run)
        self.piped(0, (ROOT / "scenarios/known_failures/inproc.txt").read_text(), *run)
        self.assertIn("regular file", self.piped(64, "", *run, "--update"))

    def test_an_endless_file_is_refused(self):
        self.assertIn("limit", self.piped(64, "", "replay", "/dev/zero", "--target", "inproc"))


if __name__ == "__main__":
    unittest.main()
