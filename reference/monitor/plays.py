"""Plays a plan of fixtures/monitoring/plans.json against a running server.

A plan has the server's `args` and `config`, and `steps` of raw clients with requests among them
(`ask`, and `method` if it is not GET). A subscription `takes` that many messages and `acks` the
first of them; `restart` stops the server and starts it on the same store. Where there are `nodes`,
each is a server, and `role` says which is asked. answers.jsonl has what every request was answered:
`status`, `headers` but for date and length, and `body`, where bytes that are no UTF-8 are escaped.

The steps are done by raw clients. What a request is answered goes to the caller, who records it or
compares it with what was recorded.
"""
import re
import socket
from typing import Callable

from support import raw_stan

WAIT_S = 60
ANSWER_MAX = 1 << 22


def exchange(port: int, request: bytes) -> bytes:
    """All that comes back until the server closes."""
    with socket.create_connection(("127.0.0.1", port), timeout=WAIT_S) as connection:
        connection.sendall(request)
        answer = b""
        while len(answer) < ANSWER_MAX:
            data = connection.recv(65536)
            if not data:
                return answer
            answer += data
    raise AssertionError("the answer has no end")


def ask(port: int, path: str, method: str = "GET") -> dict:
    """The answer to one request: status, headers but the date, body."""
    answer = exchange(port, f"{method} {path} HTTP/1.1\r\nHost: monitor\r\n"
                            "Connection: close\r\n\r\n".encode())
    return parsed(answer)


def parsed(answer: bytes) -> dict:
    head, _, body = answer.partition(b"\r\n\r\n")
    status, *lines = head.decode().split("\r\n")
    headers = dict(line.split(": ", 1) for line in lines)
    if headers.pop("Transfer-Encoding", "") == "chunked":
        body = b"".join(chunks(body))
    headers.pop("Date", None)
    headers.pop("Content-Length", None)
    return {"status": status, "headers": headers, "body": body.decode(errors="backslashreplace")}


def chunks(body: bytes):
    """What an answer of unknown length consists of."""
    while True:
        size, _, body = body.partition(b"\r\n")
        if int(size, 16) == 0:
            return
        yield body[:int(size, 16)]
        body = body[int(size, 16) + 2:]


# What differs from run to run, by name, with the form that it has to have.
CHANGING = {
    "server_id": r'"\w{22}"',
    "now": r'"20\d\d-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{0,8}[1-9])?Z"',
    "start_time": r'"20\d\d-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{0,8}[1-9])?Z"',
    "node_id": r'"[abc]"',
    "uptime": r'"\d+s"',
    "go": r'"go1\.\d+(\.\d+)?"',
    "open_fds": r"[1-9]\d*",
    "max_fds": r"[1-9]\d*",
    "ack_inbox": r'"_INBOX\.\w{22}"',
}


def lasting(body: str) -> str:
    """A body without what changes from run to run."""
    for name, form in CHANGING.items():
        body = re.sub(f'"{name}": {form}', f'"{name}": "..."', body)
    return body


def port_of(role: str, ports: list) -> int | None:
    """That of the first node that says that this is its role."""
    for port in ports:
        if f'"role": "{role}"' in ask(port, "/streaming/serverz")["body"]:
            return port
    return None


class Play:
    """Does the steps of a plan; asked(STEP, PORT) is called for each request."""

    def __init__(self, port: int, monitor_port: int, asked: Callable[[dict, int], None]):
        self.port = port
        self.monitor_port = monitor_port
        self.asked = asked
        self.clients: dict = {}
        self.subscriptions: dict = {}

    def do(self, step: dict) -> None:
        if "ask" in step:
            self.asked(step, self.monitor_port)
        elif "connect" in step:
            self.clients[step["connect"]] = self.connect(step)
        elif "disconnect" in step:
            self.request(step["disconnect"], 4, {1: step["disconnect"]})
            self.clients.pop(step["disconnect"]).close()
        elif "publish" in step:
            for payload in step["payloads"]:
                error = self.clients[step["client"]].publish(step["publish"], payload.encode())
                assert error == step.get("error", ""), error
        elif "subscribe" in step:
            self.subscribe(step)
        else:
            self.leave(step)

    def connect(self, step: dict) -> raw_stan.Stan:
        """A new leader serves clients a moment after it says that it leads."""
        return raw_stan.once_served(lambda: raw_stan.Stan(
            self.port, step["connect"], step.get("cluster", "test-cluster")))

    def subscribe(self, step: dict) -> None:
        client = self.clients[step["client"]]
        sid, inbox = client.subscribe(
            step["subscribe"], durable=step.get("durable", ""), group=step.get("group", ""),
            in_flight=step.get("inFlight", 1024), ack_wait=step.get("ackWait", 30))
        self.subscriptions[step["name"]] = (step, inbox)
        taken = [client.receive(sid)[1] for _ in range(step.get("takes", 0))]
        for sequence in taken[:step.get("acks", 0)]:
            client.ack(inbox, step["subscribe"], sequence)

    def leave(self, step: dict) -> None:
        """Closes a subscription, or ends it for good."""
        is_end = "unsubscribe" in step
        subscribed, inbox = self.subscriptions.pop(step["unsubscribe" if is_end else "close"])
        self.request(subscribed["client"], 3 if is_end else 6,
                     {1: subscribed["client"], 2: subscribed["subscribe"], 3: inbox})

    def request(self, client: str, subject: int, fields: dict) -> None:
        one = self.clients[client]
        answer = one.nats.request(one.subjects[subject], raw_stan.encode(fields))
        assert not answer, answer

    def close(self) -> None:
        for client in self.clients.values():
            client.close()
