"""For tests: a nats-server that hesitates once with each listing, as a cluster does in an election.

    hesitant_server.py MARK SERVER ARGUMENT...

Becomes SERVER, at another loopback address than that of -a. A child relays the clients, spoils the
first request for a page of names, and then makes the file MARK. It also answers the first listing
of consumers as if none had a leader, and then makes MARK.consumers. It ends with the server.
"""
import contextlib
import json
import os
import pathlib
import re
import select
import socket
import sys

BEHIND = "127.0.0.2"
FIRST_PAGE, SPOILT = b'{"offset":0}', b'{"offset":0]'
CONSUMERS = re.compile(rb'{"type":"[a-z0-9.]+consumer_list_response".*}(?=\r\n)')
LOOK_S = 0.1


class Relay:
    def __init__(self, port: int, mark: pathlib.Path) -> None:
        self.listener = socket.create_server(("127.0.0.1", port))
        self.port, self.mark = port, mark
        self.peers: dict[socket.socket, socket.socket] = {}
        self.has_spoilt = self.has_hidden = False

    def serve_while_child_of(self, parent: int) -> None:
        while os.getppid() == parent:
            for ready in select.select([self.listener, *self.peers], [], [], LOOK_S)[0]:
                if ready is self.listener:
                    self.accept()
                elif ready in self.peers:
                    self.pass_on(ready)

    def accept(self) -> None:
        client = self.listener.accept()[0]
        try:
            server = socket.create_connection((BEHIND, self.port))
        except ConnectionRefusedError:
            client.close()
            return
        self.peers.update({client: server, server: client})

    def pass_on(self, source: socket.socket) -> None:
        with contextlib.suppress(ConnectionError):
            if data := source.recv(1 << 16):
                self.peers[source].sendall(self.hidden_once(self.spoilt_once(data)))
                return
        other = self.peers.pop(source)
        self.peers.pop(other).close()
        other.close()

    def spoilt_once(self, data: bytes) -> bytes:
        if self.has_spoilt or b"STREAM.NAMES" not in data or FIRST_PAGE not in data:
            return data
        self.has_spoilt = True
        self.mark.touch()
        return data.replace(FIRST_PAGE, SPOILT)

    def hidden_once(self, data: bytes) -> bytes:
        if self.has_hidden or not (found := CONSUMERS.search(data)):
            return data
        self.has_hidden = True
        self.mark.with_suffix(".consumers").touch()
        names = [consumer["name"] for consumer in json.loads(found[0])["consumers"]]
        answer = json.dumps({"total": len(names), "consumers": [], "missing": names})
        return data.replace(found[0], answer.encode().ljust(len(found[0])))


def main(mark: str, *command: str) -> None:
    arguments = list(command)
    if "-p" in arguments:
        port, server = int(arguments[arguments.index("-p") + 1]), os.getpid()
        if os.fork() == 0:
            Relay(port, pathlib.Path(mark)).serve_while_child_of(server)
            return
        arguments[arguments.index("-a") + 1] = BEHIND
    os.execvp(arguments[0], arguments)


if __name__ == "__main__":
    main(*sys.argv[1:])
