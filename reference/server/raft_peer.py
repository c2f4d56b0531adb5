"""A member of a cluster in a few lines, for tests of nodes: it follows them, or leads them.

It is written from the specification (raft-transport.md 1 and 2), and shares nothing with the server
under test. It keeps its log in memory. What waits is bounded by raw_stan.WAIT_S.
"""
import json
import os
import queue
import struct
import threading
import time

from support import raw_stan
from support.waiting import wait_until

APPEND, VOTE, SNAPSHOT, TIMEOUT_NOW = range(4)
NOOP, BARRIER, CONFIGURATION = 1, 4, 5


class Short(Exception):
    """There is more to come."""


def unpack(data, at=0):
    """(value, its end): maps with text keys, raw strings as bytes, lists, numbers, None."""
    def take(size):
        nonlocal at
        if at + size > len(data):
            raise Short
        at += size
        return bytes(data[at - size:at])

    def items(count):
        nonlocal at
        found = []
        for _ in range(count):
            value, at = unpack(data, at)
            found.append(value)
        return found

    def mapping(count):
        flat = items(2 * count)
        return {key.decode(): value for key, value in zip(flat[::2], flat[1::2])}
    kind = take(1)[0]
    if kind < 0x80:
        value = kind
    elif kind < 0x90:
        value = mapping(kind & 15)
    elif kind < 0xa0:
        value = items(kind & 15)
    elif kind < 0xc0:
        value = take(kind & 31)
    elif kind in (0xc0, 0xc2, 0xc3):
        value = {0xc0: None, 0xc2: False, 0xc3: True}[kind]
    elif 0xcc <= kind <= 0xcf:
        value = int.from_bytes(take(1 << kind - 0xcc), "big")
    elif 0xd0 <= kind <= 0xd3:
        value = int.from_bytes(take(1 << kind - 0xd0), "big", signed=True)
    elif kind in (0xda, 0xdb):
        value = take(int.from_bytes(take(2 << kind - 0xda), "big"))
    elif kind in (0xdc, 0xdd):
        value = items(int.from_bytes(take(2 << kind - 0xdc), "big"))
    else:
        raise ValueError(f"a node does not write {kind:#x}")
    return value, at


def pack(value):
    if value is None or isinstance(value, bool):
        return {None: b"\xc0", False: b"\xc2", True: b"\xc3"}[value]
    if isinstance(value, int):
        if value < 128:
            return bytes([value])
        power = next(power for power in range(4) if value < 1 << (8 << power))
        return bytes([0xcc + power]) + value.to_bytes(1 << power, "big")
    if isinstance(value, (str, bytes)):
        data = value.encode() if isinstance(value, str) else value
        if len(data) < 32:
            return bytes([0xa0 | len(data)]) + data
        return b"\xda" + struct.pack(">H", len(data)) + data
    if isinstance(value, list):
        return bytes([0x90 | len(value)]) + b"".join(map(pack, value))
    return bytes([0x80 | len(value)]) + b"".join(pack(key) + pack(value[key])
                                                 for key in sorted(value))


class Bus(raw_stan.Nats):
    """A connection that is read by a thread of its own; handlers are called there."""

    def __init__(self, port):
        self.lock = threading.Lock()
        super().__init__(port)
        threading.Thread(target=self.listen, daemon=True).start()

    def listen(self):
        while True:
            try:
                self.read()
            except TimeoutError:
                pass
            except OSError:
                return

    def send(self, data):
        with self.lock:
            super().send(data)

    def hear(self, subject, handler):
        with self.lock:
            sid = str(self.next_sid)
            self.next_sid += 1
        self.handlers[sid] = handler
        self.send(f"SUB {subject} {sid}\r\n".encode())

    def ask(self, subject, payload):
        answers = queue.Queue()
        inbox = "_INBOX." + os.urandom(11).hex()
        self.hear(inbox, answers.put)
        self.publish(subject, payload, inbox)
        return answers.get(timeout=raw_stan.WAIT_S)[2]


class Stream:
    """A stream that a Peer dialed: requests go out, answers come back."""

    def __init__(self, bus, inbox):
        self.bus = bus
        self.heard = queue.Queue()  # b"" is the other side's end
        self.peer = ""
        bus.hear(inbox, lambda heard: self.heard.put(heard[2]))

    def send(self, data):
        self.bus.publish(self.peer, data)

    def raw_answer(self):
        """The bytes of the next answer."""
        data = b""
        while True:
            piece = self.heard.get(timeout=raw_stan.WAIT_S)
            if not piece:
                raise ConnectionError("the node ended the stream")
            data += piece
            try:
                _, end = unpack(data, unpack(data)[1])
                return data[:end]
            except Short:
                pass

    def ask(self, kind, fields):
        """The map of the answer."""
        self.send(bytes([kind]) + pack(fields))
        answer = self.raw_answer()
        error, at = unpack(answer)
        if error:
            raise ValueError(error.decode())
        return unpack(answer, at)[0]


class Peer:
    """Member NODE of CLUSTER. A follower by itself; `dial` and `ask` are for one that leads."""

    def __init__(self, port, cluster, node):
        self.cluster, self.node = cluster, node
        self.address = self.address_of(node)
        self.bus = Bus(port)
        self.log = [{"Index": 1, "Term": 1, "Type": CONFIGURATION, "Data": b""}]
        self.term, self.voted = 1, (0, None)
        self.leader_heard = 0
        self.check = "_INBOX." + os.urandom(11).hex()
        self.dialed = {}  # by the own inbox: whether the answer has come
        self.bus.hear(self.check, self.on_check)
        self.bus.hear(f"raft.{self.address}.accept", self.on_dial)
        self.bus.ask(self.check, b"is it there?")

    def close(self):
        self.bus.close()

    def address_of(self, node):
        return f"{self.cluster}.{node}.{self.cluster}"

    def header(self):
        return {"ProtocolVersion": 3, "ID": self.node, "Addr": self.address}

    # To lead

    def on_check(self, heard):
        inbox = heard[2].decode()
        answer = b"" if inbox not in self.dialed else b"2" if self.dialed[inbox] else b"1"
        self.bus.publish(heard[1], answer)

    def dial(self, node):
        inbox = f"raft.{self.address}.request._INBOX.{os.urandom(11).hex()}"
        stream = Stream(self.bus, inbox)
        self.dialed[inbox] = False
        request = {"id": self.address, "inbox": inbox, "check": self.check}
        subject = f"raft.{self.address_of(node)}.accept"
        answer = wait_until(lambda: self.bus.ask(subject, json.dumps(request).encode()),
                            f"{node} does not listen")
        stream.peer = json.loads(answer)["inbox"]
        self.dialed[inbox] = True
        return stream

    def vote_request(self, term, last_index, last_term, transfer=False):
        return {**self.header(), "Term": term, "Candidate": self.address,
                "LastLogIndex": last_index, "LastLogTerm": last_term,
                "LeadershipTransfer": transfer}

    def append_request(self, term, previous, commit, entries):
        """PREVIOUS: (index, term) of the entry before; ENTRIES: (term, type, data)."""
        listed = [{"Index": previous[0] + 1 + i, "Term": entry[0], "Type": entry[1],
                   "Data": entry[2], "Extensions": None, "AppendedAt": None}
                  for i, entry in enumerate(entries)]
        return {**self.header(), "Term": term, "Leader": self.address,
                "PrevLogEntry": previous[0], "PrevLogTerm": previous[1], "Entries": listed,
                "LeaderCommitIndex": commit}

    # To follow

    def on_dial(self, heard):
        request = json.loads(heard[2])
        inbox = f"raft.{self.address}.request._INBOX.{os.urandom(11).hex()}"
        state = {"data": b"", "out": request["inbox"], "open": False}
        self.bus.hear(inbox, lambda bytes_heard: self.on_bytes(state, bytes_heard[2]))
        self.bus.publish(heard[1], json.dumps({"inbox": inbox}).encode())

        def checked(answer):
            if answer[2] == b"1":
                self.bus.publish(request["check"], request["inbox"].encode(), reply)
            state["open"] = answer[2] == b"2"
            self.answer_all(state)
        reply = "_INBOX." + os.urandom(11).hex()
        self.bus.hear(reply, checked)
        self.bus.publish(request["check"], request["inbox"].encode(), reply)

    def on_bytes(self, state, data):
        state["data"] += data
        self.answer_all(state)

    def answer_all(self, state):
        while state["open"] and state["data"]:
            try:
                request, end = unpack(state["data"], 1)
            except Short:
                return
            kind, state["data"] = state["data"][0], state["data"][end:]
            answer = {APPEND: self.on_append, VOTE: self.on_vote}[kind](request)
            self.bus.publish(state["out"], pack("") + pack({**self.header(), **answer}))

    def term_at(self, index):
        return self.log[index - 1]["Term"] if 1 <= index <= len(self.log) else None

    def on_append(self, request):
        answer = {"Term": self.term, "LastLog": len(self.log), "Success": False,
                  "NoRetryBackoff": False}
        if request["Term"] < self.term:
            return answer
        self.term = answer["Term"] = request["Term"]
        self.leader_heard = time.monotonic()
        previous = request["PrevLogEntry"]
        if previous and self.term_at(previous) != request["PrevLogTerm"]:
            return {**answer, "NoRetryBackoff": True}
        for entry in request["Entries"] or []:
            if self.term_at(entry["Index"]) not in (None, entry["Term"]):
                del self.log[entry["Index"] - 1:]
            if entry["Index"] == len(self.log) + 1:
                self.log.append(entry)
        return {**answer, "Success": True}

    def on_vote(self, request):
        if request["Term"] > self.term and time.monotonic() - self.leader_heard > 1:
            self.term = request["Term"]
        mine = (self.log[-1]["Term"], len(self.log))
        granted = (request["Term"] == self.term and self.voted[0] < self.term
                   and (request["LastLogTerm"], request["LastLogIndex"]) >= mine)
        if granted:
            self.voted = (self.term, request["Addr"])
        return {"Term": self.term, "Granted": granted, "Peers": None}
