"""What `atrest audit` says that it covers, its metrics, and the files in packaging/monitoring:
audit_monitoring_test.py ATREST"""
import base64
import json
import os
import re
import shlex
import shutil
import signal
import subprocess
import time
import unittest

import yaml

from support import program
from support.stan_store import Store

GOLDEN = program.ROOT / "fixtures/jetstream/2.15.1"
STAN = program.ROOT / "fixtures/stores/subscriptions/store"
STAN_NODES = program.ROOT / "fixtures/cluster/three-nodes-aes"
MONITORING = program.ROOT / "packaging/monitoring"
KEY = "golden-key-1"
PLAIN_BLOCK = GOLDEN / "plain/store/jetstream/$G/streams/ORDERS/msgs/1.blk"
PASS, FAIL, UNKNOWN, USAGE = 0, 1, 2, 64
SAMPLE = re.compile(r'atrest_audit_(\w+)\{audit="nats"(?:,\w+="((?:[^"\\]|\\["\\])*)")*\} (\d+)')


class AuditTest(program.ProgramTest):
    def setUp(self):
        super().setUp()
        self.store = shutil.copytree(GOLDEN / "aes/store", self.folder / "data")
        self.prom = self.folder / "nats.prom"

    def audit(self, code, *arguments, **how):
        return json.loads(self.ended(code, "audit", "--json", *arguments, **how).stdout)

    def config(self, text):
        return "--config", self.write("nats.conf", text)

    def metrics(self):
        """The samples by their name and their last label."""
        lines = [it for it in self.prom.read_text().splitlines() if not it.startswith("# ")]
        return {(name, label): int(value)
                for name, label, value in (SAMPLE.fullmatch(it).groups() for it in lines)}

    def answer(self):
        [answer] = [label for (name, label), value in self.metrics().items()
                    if name == "answer" and value == 1]
        return answer


class CoverageTest(AuditTest):
    def check_gap(self, gap, words, *arguments):
        """The gap prevents a pass, unless it is the other nodes of an audit of one node."""
        done = self.ended(PASS if gap == "missing_nodes" else UNKNOWN, "audit", "--one-node",
                          *arguments)
        self.assertIn(words, " ".join(done.stdout.split()))
        report = self.audit(UNKNOWN, "--prometheus", self.prom, *arguments)
        self.assertEqual([it["id"] for it in report["coverage"]["gaps"]], [gap])
        self.assertEqual((self.answer(), self.metrics()["gap", gap]), ("unknown", 1))
        return report["coverage"]["nodes_seen"], report["coverage"]["nodes_expected"]

    def test_only_the_exact_configured_key_counts(self):
        for store, key, form in ((self.store, KEY, "jetstream { key: %s }"),
                                 (STAN, "subs", "streaming { encryption_key: %s }")):
            self.audit(PASS, store, *self.config(form % json.dumps(key)), "--complete")
            for wrong in (base64.b64encode(key.encode()).decode(), key + "\n", f"'{key}'"):
                with self.subTest(wrong):
                    report = self.audit(UNKNOWN, store, *self.config(form % json.dumps(wrong)))
                    self.assertEqual(report["classes"]["current_key"]["bytes"], 0)
                    self.assertEqual(report["keys"][0]["bytes"], 0)
                    self.assertIn("needs the key of the", report["next_steps"][0]["advice"])
            self.audit(UNKNOWN, store, *self.config(form % json.dumps(key + "\n")), "--key", key)
            self.audit(PASS, store, *self.config(form % json.dumps(key)), "--key", key + "\n")
        self.audit(UNKNOWN, STAN, "--", "-encrypt", NATS_STREAMING_ENCRYPTION_KEY="subs\n")
        self.audit(UNKNOWN, self.store, *self.config("jetstream { key: $K }"), K=f'"{KEY} "')

    def test_the_previous_key_may_be_another_form_of_the_key(self):
        for code, key, previous in ((PASS, KEY, KEY + "\\n"), (FAIL, KEY + "\\n", KEY)):
            config = self.config(f'jetstream {{ key: "{key}", prev_key: "{previous}" }}')
            self.audit(code, self.store, *config)

    def test_configuration_without_a_key(self):
        for store, key, text in ((self.store, KEY, "jetstream {}"), (STAN, "subs", "streaming {}")):
            self.check_gap("no_configured_key", "configuration has no key", store, "--key", key,
                           *self.config(text))

    def test_empty_store(self):
        empty = self.folder / "empty"
        (empty / "jetstream").mkdir(parents=True)
        for sources in ([empty], [self.store, empty], [Store(self.folder / "stan").folder],
                        [self.store, "--exclude", "streams"]):
            self.check_gap("empty_store", "is empty", *sources, "--key", KEY)

    def test_missing_jetstream_nodes(self):
        nodes = GOLDEN / "cluster-aes/store"
        self.assertTrue(self.audit(PASS, nodes, "--key", KEY, "--complete")["coverage"]["complete"])
        copy = shutil.copytree(nodes / "n1", self.folder / "copy")
        self.assertEqual((2, 3), self.check_gap("missing_nodes", "2 of the cluster's 3", copy,
                                                nodes / "n1", nodes / "n2", "--key", KEY))
        self.assertEqual((0, None), self.check_gap("missing_nodes", "not known", copy,
                                                   "--exclude", "_meta_", "--key", KEY))
        for account in ("$G", "$SYS"):
            self.check_gap("missing_nodes", "not known", copy / "jetstream" / account, "--key", KEY)
        self.audit(FAIL, GOLDEN / "cluster-plain/store/n1", "--key", KEY, "--complete")

    def test_missing_nats_streaming_nodes(self):
        key = ("--key", "cluster key")
        self.audit(PASS, *(STAN_NODES / it for it in "abc"), *key, "--complete")
        self.assertEqual((2, 3), self.check_gap("missing_nodes", "2 of the cluster's 3",
                                                STAN_NODES / "a", STAN_NODES / "c", *key))

    def test_excluded_files_are_listed(self):
        (self.store / "old").mkdir()
        copy = shutil.copy(PLAIN_BLOCK, self.store / "old/copy[1].bin")
        listed = [{"path": "data/old/copy[1].bin", "bytes": copy.stat().st_size}]
        for pattern in ("*.bin", copy.name, "old", "old/", "./old/*", "data/old", copy):
            report = self.audit(PASS, "--exclude", pattern, "data", "--key", KEY, cwd=self.folder)
            self.assertEqual(report["coverage"]["excluded"], listed, pattern)
        for pattern in ("copy", "jetstream/old", "/old", "data", ""):
            self.audit(FAIL, "data", "--exclude", pattern, "--key", KEY, cwd=self.folder)
        page = self.folder / "audit.html"
        text = self.ended(PASS, "audit", self.store, "--key", KEY, "--exclude", "old",
                          "--html", page, "--prometheus", self.prom).stdout
        for output in (text, page.read_text(), self.prom.read_text()):
            self.assertIn(str(copy), output)

    def test_page_begins_with_causes_and_names_the_streams_of_raft_groups(self):
        for name, code in (("cluster-aes", PASS), ("cluster-plain", FAIL)):
            page = self.folder / "audit.html"
            rows = self.audit(code, GOLDEN / name / "store", "--key", KEY,
                              "--html", page)["streams"]
            streams = {it["name"] for it in rows if it["kind"] == "stream"}
            groups = [it for it in rows if it["kind"] == "raft" and it["name"] != "_meta_"]
            self.assertTrue(groups)
            for group in groups:
                parts = group["replicates"].split("/")
                self.assertIn("/".join(parts[:2]), streams)
                self.assertEqual(len(parts), 2 if group["name"].startswith("S-") else 3)
                self.assertIn(f"{group['replicates']}, {group['name']}", page.read_text())
        self.assertEqual(re.findall("<h2>(.*?)<", page.read_text())[:2], ["Causes", "What to do"])


class MetricsTest(AuditTest):
    def write_pass(self):
        return self.audit(PASS, self.store, "--key", KEY, "--prometheus", self.prom,
                          before=lambda: os.umask(0o077))

    def test_metrics_agree_with_the_report_and_replace_the_file(self):
        begin = int(time.time())
        report = self.write_pass()
        metrics = self.metrics()
        for name, amount in report["classes"].items():
            self.assertEqual({it: metrics[it, name] for it in amount}, amount)
        self.assertEqual((metrics["nodes_seen", None], metrics["nodes_expected", None]), (1, 1))
        self.assertTrue(begin <= metrics["timestamp_seconds", None] <= time.time())
        self.assertEqual(self.prom.stat().st_mode & 0o777, 0o644)
        with open(self.prom) as reader:
            self.audit(FAIL, GOLDEN / "plain/store", "--prometheus", self.prom)
            self.assertIn('answer="pass"} 1', reader.read())
        self.assertEqual(sorted(os.listdir(self.folder)), ["data", "nats.prom"])

    def test_no_outcome_leaves_a_pass(self):
        for code, answer, *words in (
                (FAIL, "fail", GOLDEN / "plain/store"),
                (UNKNOWN, "unknown", self.store, "--key", "wrong"),
                (USAGE, "error", self.folder / "missing"),
                (USAGE, "error", self.folder),
                (USAGE, "error", self.store, "--key-file", self.folder / "missing"),
                (USAGE, "error", self.store, *self.config("jetstream {")),
                (USAGE, "error", self.store, "--no-such-option"),
                (USAGE, "error"),
                (PASS, "pass", "--help")):
            with self.subTest(words):
                self.write_pass()
                self.ended(code, "audit", *words, f"--prometheus={self.prom}")
                self.assertEqual(self.answer(), answer)

    def test_an_interrupted_audit_leaves_no_pass(self):
        self.write_pass()
        pipe = self.folder / "key"
        os.mkfifo(pipe)
        audit = subprocess.Popen([program.ATREST, "audit", self.store, "--key-file", pipe,
                                  "--prometheus", self.prom])
        self.addCleanup(audit.kill)
        writers = []

        def is_reading():
            try:
                writers.append(os.open(pipe, os.O_WRONLY | os.O_NONBLOCK))
            except OSError:
                self.assertIsNone(audit.poll())
            return writers

        program.wait_until(is_reading, "the audit does not read its key")
        self.addCleanup(os.close, writers[0])
        audit.terminate()
        self.assertEqual(audit.wait(program.TIMEOUT_S), -signal.SIGTERM)
        self.assertEqual(self.answer(), "error")

    def test_other_files_are_not_replaced(self):
        key = self.write("key", KEY)
        before = program.contents(self.folder)
        for cause, path in (("not a file of metrics", key), ("is inside", self.store / "x.prom"),
                            ("not a file of metrics", self.folder), ("needs the name", ""),
                            ("cannot write", self.folder / "missing/x.prom")):
            done = self.ended(USAGE, "audit", self.store, "--key-file", key, "--prometheus", path)
            self.assertIn(cause, done.stderr)
        self.assertEqual(program.contents(self.folder), before)

    def test_labels_are_escaped(self):
        (self.store / os.fsdecode(b'a"\\\n\xff.tmp')).write_text("abc")
        self.audit(PASS, "data", "--key", KEY, "--exclude", "*.tmp", "--prometheus", self.prom,
                   cwd=self.folder)
        self.assertEqual(self.metrics()["excluded_bytes", r'data/a\"\\\\x0a\\xff.tmp'], 3)


class MonitoringFilesTest(AuditTest):
    def check(self, *command, **how):
        done = subprocess.run(command, capture_output=True, text=True, cwd=MONITORING,
                              timeout=program.TIMEOUT_S, check=False, **how)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done

    def test_commands_write_what_the_rules_read(self):
        config = self.config("jetstream { key: $JS_KEY }")[1]
        service = (MONITORING / "atrest-audit.service").read_text().replace("\\\n", "")
        line = re.search("^ExecStart=.*? atrest (.*)", service, re.M)[1]
        job = yaml.safe_load((MONITORING / "cronjob.yml").read_text())["spec"]["jobTemplate"]
        [container] = job["spec"]["template"]["spec"]["containers"]
        for words in (shlex.split(line), container["args"]):
            paths = iter((self.store, config, self.prom))
            self.ended(PASS, *(next(paths) if it[0] in "$/" else it for it in words), JS_KEY=KEY)
            read = set(re.findall(r"atrest_audit_(\w+)", (MONITORING / "alerts.yml").read_text()))
            self.assertLessEqual(read, {name for name, _ in self.metrics()})
            self.prom.unlink()

    @unittest.skipUnless(shutil.which("promtool"), "there is no promtool")
    def test_promtool(self):
        self.check("promtool", "check", "rules", "alerts.yml")
        self.check("promtool", "test", "rules", "alerts_test.yml")
        for code, source in ((FAIL, GOLDEN / "cluster-plain/store"), (USAGE, "missing")):
            self.ended(code, "audit", source, "--exclude", "*.sum", "--prometheus", self.prom)
            self.check("promtool", "check", "metrics", input=self.prom.read_text())

    @unittest.skipUnless(shutil.which("systemd-analyze"), "there is no systemd-analyze")
    def test_systemd(self):
        done = self.check("systemd-analyze", "verify", *MONITORING.glob("atrest-audit.*"))
        self.assertNotIn("atrest-audit", done.stderr)


if __name__ == "__main__":
    unittest.main()
