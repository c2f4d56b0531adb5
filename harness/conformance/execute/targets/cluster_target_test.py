#!/usr/bin/env python3
"""A cluster of processes as a target. The nodes are stand-ins: who holds a lock leads. The NATS
server between them is a whole atrest-server, which answers the clients."""
import json
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

from support.waiting import wait_until

ROOT = pathlib.Path(__file__).resolve().parents[4]
ATREST, SERVER = sys.argv[1:3] if len(sys.argv) > 2 else ("", "")
del sys.argv[1:3]
TIMEOUT_S = 500

# A follower has the leader's messages a moment later. Of a node "refuses" nothing comes but that.
NODE = """#!/bin/sh
log() { echo "[1] 2026/01/02 03:04:05.678901 [INF] STREAM: $1" >&2; }
echo "$1 $$" >> "$PIDS"
mkdir -p "$2/foo"
if [ "$THE_KEY" = wrong ]; then
  echo "[1] 2026/01/02 03:04:05.678901 [FTL] STREAM: Failed to start: no such key" >&2
  exit 1
fi
exec 9>>"$LOCK"
log "is up, told of $3"
(sleep 0.3; printf 12345678 > "$2/foo/msgs.1.idx") 9>&- &
flock 9
printf 12345678 > "$2/foo/msgs.1.idx"
log "leads now"
exec sleep 1000
"""
NATS = """#!/bin/sh
echo "nats $$" >> "{pids}"
exec {server} -a 127.0.0.1 -p "$1" -cluster_id tc
"""


def target(folder):
    return {
        "name": "stand-ins",
        "program": str(folder / "node"),
        "environment": {"LOCK": str(folder / "lock"), "PIDS": str(folder / "pids")},
        "file_store": ["{store}"],
        "key_variable": "THE_KEY",
        "ready_line": "is up",
        "capabilities": ["nodes", "kill", "client"],
        "options": {"encrypt": [], "cipher": [], "cluster_id": []},
        "cluster": {
            "nats": [str(folder / "nats"), "{port}"],
            "arguments": ["{node}"],
            "peers": ["{peers}"],
            "leads": "leads now",
            "follows": "leads no more",
        },
    }


class ClusterTargetTest(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        self.scenario = self.folder / "scenario.json"
        self.verb = ["replay", self.scenario]
        self.suite = {"requirement": ["D-10"], "suite": "conformance"}
        self.node = self.folder / "node"
        self.node.write_text(NODE)
        self.node.chmod(0o755)
        nats = self.folder / "nats"
        nats.write_text(NATS.format(pids=self.folder / "pids", server=SERVER))
        nats.chmod(0o755)
        self.target = self.folder / "cluster.json"
        self.target.write_text(json.dumps(target(self.folder)))

    def command(self, steps, expect, nodes):
        """Runs a scenario on the stand-ins."""
        self.scenario.write_text(json.dumps({
            "title": "Nodes do as they are told", **self.suite,
            "level": "MUST", "needs": ["nodes", "kill"],
            "keys": {"right": "right", "wrong": "wrong"},
            "cluster": {"nodes": nodes}, "steps": steps, "expect": expect}))
        return [ATREST, *self.verb, "--target", self.target,
                "--json-file", self.folder / "report.json"]

    def alive(self):
        """What was started and runs now."""
        pids = self.folder / "pids"
        lines = pids.read_text().splitlines() if pids.exists() else []
        return [name for name, pid in map(str.split, lines) if pathlib.Path("/proc", pid).exists()]

    def run_steps(self, steps, expect, nodes=3):
        """The verdict of a scenario on the stand-ins."""
        done = subprocess.run(self.command(steps, expect, nodes), cwd=ROOT, capture_output=True,
                              text=True, timeout=TIMEOUT_S, check=False)
        self.assertEqual(done.stderr, "")
        self.assertEqual(self.alive(), [])
        return json.loads((self.folder / "report.json").read_text())["scenarios"][0]

    def await_alive(self, names):
        wait_until(lambda: sorted(self.alive()) == names, f"the live nodes are not {names}")

    def test_nothing_outlives_a_killed_atrest(self):
        start = {"start": {"encrypt": True, "cipher": "AES", "key": "right"}, "as": "started"}
        steps = [start, {"wait": {"ms": 1000 * TIMEOUT_S}}]
        run = subprocess.Popen(self.command(steps, [{"step": "started", "started": True}], 3),
                               cwd=ROOT, stdout=subprocess.DEVNULL)
        self.addCleanup(run.kill)
        self.await_alive(["a", "b", "c", "nats"])
        run.kill()
        run.wait()
        self.await_alive([])

    def test_roles_are_found_when_a_step_is_done(self):
        start = {"start": {"encrypt": True, "cipher": "AES", "key": "right"}}
        verdict = self.run_steps([
            {**start, "node": "all"},
            {"publish": {"channel": "foo", "payloads": ["one"]}, "as": "published"},
            {"kill": {}, "node": "leader"},
            {"stop": {}, "node": "follower"},
            {**start, "node": "stopped", "as": "again"},
            {"elect": {}, "node": "b"},
            {"read": {"channel": "foo", "from": "first"}, "as": "read"},
        ], [
            {"step": "published", "published": True},
            {"step": "again", "started": True},
            {"step": "read", "receives": [[1, "one"]]},
        ])
        self.assertEqual(verdict["verdict"], "pass", verdict)

    def test_only_a_difference_after_an_unasked_election_is_tried_again(self):
        shutil.copytree(ROOT / "scenarios", self.folder / "scenarios")
        (self.folder / "fixtures").symlink_to(ROOT / "fixtures")
        self.scenario = self.folder / "scenarios/cluster/own.json"
        self.verb = ["run", "cluster/own", "--root", self.folder]

        def repeats(node):
            self.node.write_text(node)
            verdict = self.run_steps([
                {"start": {"encrypt": True, "cipher": "AES", "key": "right"}, "node": "all"},
                {"read": {"channel": "foo", "from": "first"}, "as": "read"},
            ], [{"step": "read", "receives": [[1, "never published"]]}], nodes=1)
            self.assertNotEqual(verdict["verdict"], "pass")
            return sum("earlier attempt" in line for line in verdict["trace"])
        unsteady = NODE.replace("flock 9", 'flock 9; log "leads no more"')
        self.assertEqual(repeats(unsteady), 0)
        self.suite = {"requirement": ["K-own-key"], "suite": "compatibility"}
        self.assertEqual((repeats(NODE), repeats(unsteady)), (0, 4))

    def test_a_node_may_refuse(self):
        verdict = self.run_steps([
            {"start": {"encrypt": True, "cipher": "AES", "key": "wrong"}, "node": "all",
             "as": "refused"},
        ], [{"step": "refused", "refused": "no such key", "exit": 1}], nodes=1)
        self.assertEqual(verdict["verdict"], "pass", verdict)

    def test_a_node_that_does_not_end_is_late(self):
        self.node.write_text(NODE.replace("exec sleep 1000",
                                          "trap '' TERM\nwhile :; do sleep 0.1; done"))
        start = {"start": {"encrypt": True, "cipher": "AES", "key": "right"}, "as": "started"}
        expect = [{"step": "started", "started": True}]
        for node in ({"node": "a"}, {}):
            verdict = self.run_steps([start, {"stop": {}, **node}], expect, nodes=1)
            self.assertEqual((verdict["verdict"], verdict["message"]), (
                "timeout", "node a: the server did not end when it was told to"))


if __name__ == "__main__":
    unittest.main()
