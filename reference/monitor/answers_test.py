#!/usr/bin/env python3
"""The monitoring pages of atrest-server, and those that the real server gave:
answers_test.py PATH-TO-ATREST-SERVER.

Each plan of fixtures/monitoring is played again. What is asked gets the recorded answer, byte for
byte but for ids, times, addresses and counts of files (plays.py).
"""
import contextlib
import json
import os
import pathlib
import re
import shutil
import socket
import subprocess
import sys
import tempfile
import time
import unittest

import plays
from support.launcher import STAN_READY, Process, free_port
from support.waiting import wait_until

SERVER = os.path.abspath(sys.argv.pop(1)) if len(sys.argv) > 1 else ""
FOLDER = pathlib.Path("fixtures/monitoring")


# Time stands still, so that nothing is sent twice however slow the machine is.
ALONE = ["-p", "-1", "-m", "-1", "-clock", "virtual"]


class Server(Process):
    def __init__(self, folder, args, ready=STAN_READY):
        super().__init__(folder / f"log.{time.monotonic_ns()}", SERVER, "-a", "127.0.0.1", *args,
                         patience_s=plays.WAIT_S, cwd=folder)
        self.wait_for(ready)

    def play(self, asked):
        return plays.Play(self.port, self.port_of("Starting http monitor"), asked)


class AnswersTest(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="atrest."))
        self.addCleanup(shutil.rmtree, self.folder, ignore_errors=True)

    def start(self, *args, **more):
        server = Server(self.folder, *args, **more)
        self.addCleanup(server.kill)
        return server

    def compare(self, step, expected, port):
        """What the server at port() answers to a step is what was recorded, at once or soon: acks
        have no answer, and nodes hear of them later."""
        self.assertEqual(step["ask"], expected["ask"])
        wanted = {name: expected[name] for name in ("status", "headers", "body")}
        wanted["body"] = plays.lasting(wanted["body"])
        answer = None

        def is_wanted():
            nonlocal answer
            at = port()
            if at is not None:
                answer = plays.ask(at, step["ask"], step.get("method", "GET"))
                answer["body"] = plays.lasting(answer["body"])
            return answer == wanted
        with contextlib.suppress(AssertionError):  # The comparison below shows the difference.
            wait_until(is_wanted, "", plays.WAIT_S)
        with self.subTest(**step):
            self.assertEqual((answer or {}).get("body"), wanted["body"])
            self.assertEqual(answer, wanted)

    def play_on_nodes(self, plan, answers):
        """The plan's nodes, with another server as the NATS server between them."""
        between = self.start([*ALONE[:2], "-cid", "between"])
        port = between.port
        ports = []
        for name in plan["nodes"]:
            ports.append(free_port())
            self.start(["-m", str(ports[-1]), "-ns", f"nats://127.0.0.1:{port}", *plan["args"],
                        "-dir", name, "-cluster_log_path", f"{name}.log", "-cluster_node_id", name,
                        "-cluster_peers", ",".join(plan["nodes"])], ready="Message store is")
        left = iter(answers)
        playing = plays.Play(port, 0, lambda step, _: self.compare(
            step, next(left), lambda: plays.port_of(step["role"], ports)))
        for step in plan["steps"]:
            playing.do(step)
        playing.close()
        self.assertEqual(list(left), [])

    def play(self, plan, answers):
        left = iter(answers)

        def asked(step, port):
            self.compare(step, next(left), lambda: port)

        args = [*ALONE, *plan["args"]]
        if "file" in args:
            args += ["-dir", "store"]
        if "config" in plan:
            (self.folder / "server.conf").write_text(plan["config"])
            args += ["-sc", "server.conf"]
        server = self.start(args)
        playing = server.play(asked)
        for step in plan["steps"]:
            if "restart" not in step:
                playing.do(step)
                continue
            playing.close()
            server.kill()
            server = self.start([*args, *step["restart"]])
            playing = server.play(asked)
        playing.close()
        self.assertEqual(list(left), [])


class ListeningTest(unittest.TestCase):
    """Where the port is opened, and what the server says if it cannot be."""

    def setUp(self):
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="atrest."))
        self.addCleanup(shutil.rmtree, self.folder, ignore_errors=True)

    def refusal(self, *args):
        """The last line of a start that fails."""
        done = subprocess.run([SERVER, "-a", "127.0.0.1", "-p", "-1", *args], text=True,
                              capture_output=True, timeout=plays.WAIT_S, check=False)
        self.assertEqual(done.returncode, 1, done.stderr)
        return re.sub(r"^\[.*\d+ \[", "[", done.stderr.splitlines()[-1])

    def test_address_of_the_file_and_ports_file(self):
        (self.folder / "c").write_text('http: "127.0.0.1:-1"\n')
        with (self.folder / "log").open("wb") as log:
            process = subprocess.Popen(
                [SERVER, "-a", "127.0.0.1", "-p", "-1", "-c", "c", "-ports_file_dir", "."],
                stderr=log, cwd=self.folder)
        self.addCleanup(process.wait, plays.WAIT_S)
        self.addCleanup(process.kill)
        wait_until(lambda: STAN_READY in (self.folder / "log").read_text(), "no start is logged")
        written = json.loads(next(self.folder.glob("*.ports")).read_text())
        self.assertEqual(list(written), ["nats", "monitoring"])
        port = int(re.fullmatch(r"http://127\.0\.0\.1:(\d+)", written["monitoring"][0])[1])
        self.assertIn('"state": "STANDALONE"', plays.ask(port, "/streaming/serverz")["body"])

    def test_what_cannot_be_opened_ends_the_start(self):
        failed = "[FTL] Can't start monitoring: "
        with socket.create_server(("127.0.0.1", 0)) as taken:
            port = taken.getsockname()[1]
            self.assertEqual(self.refusal("-m", str(port)),
                             failed + "can't listen to the monitor port: listen tcp "
                             f"127.0.0.1:{port}: bind: address already in use")
        self.assertEqual(self.refusal("-m", "99999"), failed + "can't listen to the monitor port: "
                         "listen tcp: address 99999: invalid port")
        self.assertEqual(self.refusal("-ms", "61999"),
                         failed + "TLS cert and key required for HTTPS")
        self.assertEqual(self.refusal("-m", "61998", "-ms", "61999"),
                         failed + "can't specify both HTTP (61998) and HTTPs (61999) ports")


def add_plans():
    """A test for each plan."""
    plans = json.loads((FOLDER / "plans.json").read_text())
    lines = (FOLDER / "answers.jsonl").read_text().splitlines()
    answers = {one["plan"]: one["answers"] for one in map(json.loads, lines)}
    for plan in plans:
        def test(self, plan=plan):
            play = self.play_on_nodes if "nodes" in plan else self.play
            play(plan, answers[plan["name"]])
        setattr(AnswersTest, "test_" + plan["name"], test)


add_plans()
if __name__ == "__main__":
    unittest.main()
