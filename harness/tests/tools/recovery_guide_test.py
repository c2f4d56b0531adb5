"""Runs each recovery of docs/recover-jetstream.md as it is printed, on real servers."""
import base64
import contextlib
import json
import re
import shlex
import shutil
import signal
import unittest

from support import ROOT, program
from support.jetstream_client import Client, Server, server_series
from support.launcher import free_port
from support.waiting import LIMIT_S

KEY = "a key for the guide"
SECRET = "confidential"
ERASED = f"{SECRET} customer"
NODES = ("node-a", "node-b", "node-c")
FORMING_S = 20
GUIDE = (ROOT / "docs/recover-jetstream.md").read_text()
COMMANDS = re.findall(r"^ +atrest ((?:rescue|restore) .*)$", GUIDE, re.MULTILINE)


class Deployment:
    """Encrypted servers in FOLDER, which form a cluster if there are several NAMES."""

    def __init__(self, test, folder, names, stores=()):
        ports = [free_port() for _ in names]
        routes = ", ".join(f'"nats://127.0.0.1:{port}"' for port in ports)
        self.servers = []
        for number, name in enumerate(names):
            (folder / name).mkdir(parents=True)
            if stores:
                shutil.copytree(stores[number], folder / name / "target")
            cluster = (f"server_name: {name}\nserver_tags: [east]\n"
                       f"cluster {{ name: C, listen: 127.0.0.1:{ports[number]}, "
                       f"routes: [{routes}] }}")
            self.servers.append(
                Server(folder / name, cluster if len(names) > 1 else "", f'key: "{KEY}"'))
            test.addCleanup(self.servers[-1].stop, signal.SIGKILL)
        self.requests = 0
        program.wait_until(lambda: self.form(test), "the cluster does not form")
        self.ask("STREAM.DELETE.READY")

    def form(self, test):
        """Restarts the nodes if they place no stream. A first leader can overlook one for good."""
        self.client = Client(self.servers[0].port, no_responders=True)
        test.addCleanup(self.client.close)
        with contextlib.suppress(AssertionError):
            return self.ask("STREAM.CREATE.READY", FORMING_S, name="READY", storage="memory",
                            num_replicas=len(self.servers))
        self.stop()
        for server in self.servers:
            server.start()
        return None

    def ask(self, what, limit_s=LIMIT_S, **request):
        """Repeats the request, because a cluster drops or refuses those that come too early."""
        def attempt():
            self.requests += 1
            inbox = self.client.subscribe(f"inbox.{self.requests}")
            self.client.publish(f"$JS.API.{what}", json.dumps(request).encode() if request else b"",
                                f"inbox.{self.requests}")
            patience, self.client.wait_s = self.client.wait_s, 1
            try:
                answer = json.loads(self.client.next(inbox).payload or '{"error": {}}')
            except TimeoutError:
                return None
            finally:
                self.client.wait_s = patience
            return answer if answer.get("error", {"code": 404}).get("code") == 404 else None
        return program.wait_until(attempt, f"{what} gets no answer", limit_s)

    def publish(self, subject, payload):
        self.client.publish(subject, payload.encode(), "answer")
        return json.loads(self.client.next().payload)["seq"]

    def settle(self, stream):
        """Waits until all replicas have all changes, and returns the stream and its consumer."""
        def state():
            infos = self.ask(f"STREAM.INFO.{stream}"), self.ask(f"CONSUMER.INFO.{stream}.worker")
            groups = [it.get("cluster", {"leader": "alone"}) for it in infos]
            return all("config" in it for it in infos) and not infos[1]["num_ack_pending"] and all(
                group.get("leader") and all(it["current"] and not it.get("lag")
                                            for it in group.get("replicas", []))
                for group in groups) and infos
        return program.wait_until(state, f"{stream} does not settle")

    def state(self):
        """What clients see of each stream."""
        streams = {}
        for name in ("ORDERS", "JOBS"):
            stream, consumer = self.settle(name)
            answers = [self.ask(f"STREAM.MSG.GET.{name}", seq=number + 1)
                       for number in range(stream["state"]["last_seq"])]
            for settings in (stream["config"], consumer["config"]):
                settings.pop("metadata", None)
            streams[name] = {
                "messages": {it["message"]["seq"]: base64.b64decode(it["message"]["data"]).decode()
                             for it in answers if "message" in it},
                "settings": stream["config"], "consumer": consumer["config"],
                "replicas": 1 + len(stream.get("cluster", {}).get("replicas", [])),
                "position": consumer["delivered"]["stream_seq"], "waiting": consumer["num_pending"]}
        return streams | {"names": sorted(self.ask("STREAM.NAMES")["streams"])}

    def stop(self, how=signal.SIGINT):
        for server in self.servers:
            server.running.send(how)
        for server in self.servers:
            server.stop(how)


class GuideTest(program.ProgramTest):
    starts = 0

    def setUp(self):
        super().setUp()
        if server_series() < (2, 10):
            self.skipTest("a purge in this release moves consumers, and a cluster repeats it")

    def start(self, names, stores=()):
        self.starts += 1
        return Deployment(self, self.folder / f"start{self.starts}", names, stores)

    def fill(self, live, **settings):
        self.write("KEY", KEY)
        for name, own in (("ORDERS", {"max_msgs": 500}), ("JOBS", {"retention": "workqueue"})):
            live.ask(f"STREAM.CREATE.{name}", name=name, subjects=[f"{name}.>"], **own, **settings)
            live.ask(f"CONSUMER.DURABLE.CREATE.{name}.worker", stream_name=name,
                     config={"durable_name": "worker", "ack_policy": "explicit", "max_deliver": 9})
            live.settle(name)
        for number in range(8):
            live.publish(f"ORDERS.{number % 2}", f"{SECRET} order {number}")
            live.publish("JOBS.job", f"{SECRET} job {number}")
        self.erased = [live.publish("ORDERS.customer", ERASED) for _ in range(3)]
        live.client.receive("ORDERS", "worker", 11)
        live.client.receive("JOBS", "worker", 3)
        live.settle("ORDERS")
        program.wait_until(lambda: live.settle("JOBS")[0]["state"]["messages"] == 5,
                           "the finished jobs stay")

    def erase_and_go_on(self, live):
        for sequence in self.erased:
            live.ask("STREAM.MSG.DELETE.ORDERS", seq=sequence)
        live.publish("ORDERS.0", f"{SECRET} late order")

    def take(self, live, names, how=signal.SIGINT):
        """Stops the servers, and gives their stores and configurations the guide's names."""
        live.stop(how)
        for server, name in zip(live.servers, names):
            shutil.copytree(server.log.parent / "target", self.folder / name)
            shutil.copy(server.configuration, self.folder / f"{name}.conf")

    def run_printed(self, *marks, code=0, port=0, without=""):
        """Runs the first command of the guide that has all MARKS and was not run before."""
        command = next(it for it in self.commands if all(mark in it for mark in marks))
        if not without:
            self.commands.remove(command)
        if command.startswith("rescue"):
            for old in list(self.folder.glob("DIR*")):
                old.rename(self.folder / f"before{self.starts}-{old.name}")
        words = shlex.split(command.replace("node-a:4222", f"127.0.0.1:{port}"))
        self.ended(code, *(it for it in words if it != without), cwd=self.folder,
                   XDG_STATE_HOME=str(self.folder))

    def assert_serves(self, wanted, deployment):
        self.maxDiff = None
        self.assertEqual(deployment.state(), wanted)
        deployment.stop(signal.SIGKILL)
        for path, data in program.contents(self.folder).items():
            self.assertNotIn(SECRET.encode(), data, path)
        for lost in self.folder.glob("*.lost+found"):
            self.assertNotIn(ERASED, program.set_aside_in(lost, "--key", KEY))

    def assert_rescued(self, wanted):
        self.assert_serves(wanted, self.start(["single"], [self.folder / "DIR"]))


class SingleServerTest(GuideTest):
    def test_each_recovery(self):
        self.commands = [it for it in COMMANDS if "node-a" not in it]
        live = self.start(["single"])
        self.fill(live)
        self.take(live, ["BACKUP"])
        live = self.start(["single"], [self.folder / "BACKUP"])
        self.erase_and_go_on(live)
        before = live.state()
        live.ask("STREAM.PURGE.ORDERS", filter="ORDERS.1")
        after = live.state()
        self.write("ORDERS.json", json.dumps(live.ask("STREAM.INFO.ORDERS")))
        self.take(live, ["STORE"])
        (self.folder / "STORE.conf").rename(self.folder / "nats.conf")

        listing = self.ended(0, "inspect", "STORE", "--key-file", "KEY", cwd=self.folder).stdout
        listed = re.search(r"ORDERS\.1.*?run:(.*?=[\d.]+')", listing, re.DOTALL)[1]
        self.ended(0, *shlex.split(listed.replace("\\\n", ""))[1:], cwd=self.folder)
        self.assert_serves(before, self.start(["single"], [self.folder / "STORE.rescued"]))
        for without in ("BACKUP", ""):
            self.run_printed("--undelete", without=without)
            self.assert_rescued(before)

        shutil.rmtree(self.folder / "STORE/jetstream/$G/streams/JOBS/msgs")
        self.run_printed("BACKUP", code=1)
        self.assert_rescued(after)

        shutil.rmtree(self.folder / "STORE")
        shutil.copytree(self.folder / "start2/single/target", self.folder / "STORE")
        (self.folder / "STORE/jetstream/$G/streams/ORDERS/meta.inf").unlink()
        self.run_printed("--stream-config")
        self.assert_rescued(after)
        self.assertEqual(self.commands, [])


class ClusterTest(GuideTest):
    def restore(self, *marks):
        target = self.start(NODES)
        self.run_printed("restore", *marks, port=target.servers[0].port)
        return target

    def test_each_recovery(self):
        self.commands = [it for it in COMMANDS if "node-a" in it]
        live = self.start(NODES)
        self.fill(live, num_replicas=3, placement={"tags": ["east"]})
        self.erase_and_go_on(live)
        before = live.state()
        live.ask("STREAM.PURGE.ORDERS", seq=9)
        after = live.state()
        self.take(live, NODES, signal.SIGKILL)

        self.run_printed("--undelete")
        self.assert_serves(before, self.restore("DIR"))
        self.assert_serves(after, self.restore("node-b"))

        command = next(it for it in self.commands if "node-b" not in it)
        self.commands.remove(command)
        for node in NODES:
            own = command.replace("node-a", node).replace("DIR", f"{node}.new")
            self.ended(0, *shlex.split(own), cwd=self.folder)
        self.assert_serves(after, self.start(NODES, [self.folder / f"{it}.new" for it in NODES]))

        self.run_printed("--single-server")
        for name in ("ORDERS", "JOBS"):
            after[name]["replicas"] = after[name]["settings"]["num_replicas"] = 1
            del after[name]["settings"]["placement"]
        self.assert_rescued(after)
        self.assertEqual(self.commands, [])


if __name__ == "__main__":
    unittest.main()
