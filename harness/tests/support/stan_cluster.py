"""Runs NATS Streaming servers for a test, as a cluster or alone, over one NATS server."""
import contextlib
import pathlib
from typing import Any, Iterator

from support import raw_stan
from support.launcher import STAN_READY, Process
from support.program import wait_until

raw_stan.WAIT_S = 60
QUICK_ELECTIONS = """streaming { cluster { raft_heartbeat_timeout: "500ms",
  raft_election_timeout: "500ms", raft_lease_timeout: "500ms", raft_commit_timeout: "10ms" } }"""


def serves(node: Process) -> bool:
    log = node.log_text()
    return not node.has_ended() and log.rfind(STAN_READY) > log.rfind("server lost leadership")


class Cluster:
    """The servers of the cluster "gold". Their logs are written to FOLDER."""

    def __init__(self, server: str, folder: pathlib.Path, config: str = QUICK_ELECTIONS) -> None:
        self.server = server
        self.folder = folder
        self.nodes: dict[str, Process] = {}
        self.config = folder / "stan.conf"
        self.config.write_text(config)
        self.nats = Process(folder / "nats.log", server, "-a", "127.0.0.1", "-p", -1, "-cid", "no")
        self.port = self.nats.serving(STAN_READY).port

    def start_alone(self, store: pathlib.Path, *options: object, name: str = "alone") -> Process:
        node = self.nodes[name] = Process(
            self.folder / f"{name}.log", self.server, "-ns", f"nats://127.0.0.1:{self.port}",
            "-cid", "gold", "-st", "file", "-dir", store, *options)
        return node

    def start(self, top: pathlib.Path, name: str, *options: object) -> Process:
        """Starts a node on TOP/NAME/store and TOP/NAME/raft."""
        return self.start_alone(top / name / "store", "-clustered", "-cluster_node_id", name,
                                "-cluster_log_path", top / name / "raft", "-sc", self.config,
                                *options, name=name)

    def leader(self) -> str:
        serving: list[str] = []

        def has_leader() -> bool:
            for node in self.nodes.values():
                assert not node.has_ended(), node.log_text()
            serving[:] = [name for name, node in self.nodes.items() if serves(node)]
            return len(serving) == 1
        wait_until(has_leader, "no node became the leader")
        return serving[0]

    def kill(self, *names: str) -> None:
        for name in names or list(self.nodes):
            self.nodes.pop(name).kill()

    def close(self) -> None:
        self.kill()
        self.nats.kill()

    @contextlib.contextmanager
    def client(self, name: str) -> Iterator[Any]:
        self.leader()
        with contextlib.closing(raw_stan.Stan(self.port, name, "gold")) as client:
            assert not client.error, client.error
            yield client
            client.nats.request(client.subjects[4], raw_stan.encode({1: name}))

    def read(self, channel: str, last: bytes, name: str = "reader", **how: Any) -> list[bytes]:
        """Publishes LAST, and returns the payloads that a subscription receives before it."""
        with self.client(name) as client:
            subscription, _ = client.subscribe(channel, in_flight=1_000_000, **how)
            assert not client.publish(channel, last)
            payloads = iter(lambda: client.receive(subscription).get(4, b""), last)
            return list(payloads)
