"""Samples of the findings that only a rehearsal with nats-server makes.

They use Debian's nats-server. No fixture makes it crash or hang at a chosen moment, so a script
interferes with one of its starts where a sample needs that.
"""
import pathlib
import shlex
import sys

from samples import Arguments, Bench, sample
from support.jetstream_client import SERVER, golden_stores

# A rehearsal reads the store at three starts, publishes at the fourth, and checks at the fifth.
START_FOR_USE, START_AFTER_USE = 4, 5

WRAPPER = """#!/bin/sh
case " $* " in *" -p "*) echo >> "$0.starts"
  if [ "$(wc -l < "$0.starts")" -eq {start} ]; then {action}; fi ;;
esac
exec {server} "$@"
"""

# It accepts a client and answers no request. With "crash", it ends at the first one. With "refuse",
# it describes a stream when it is asked, and answers everything else with an error.
MUTE_SERVER = r"""
import json, signal, socket, sys
signal.signal(signal.SIGINT, lambda *_: sys.exit())
listener = socket.create_server(("127.0.0.1", int(sys.argv[sys.argv.index("-p") + 1])))
print("[1] [INF] Listening for client connections", file=sys.stderr, flush=True)
while True:
    client = listener.accept()[0]
    client.sendall(b'INFO {"max_payload":1048576,"headers":true,"proto":1}\r\n')
    for line in client.makefile("rb"):
        if line.startswith(b"PING"):
            client.sendall(b"PONG\r\n")
        elif line.startswith(b"PUB") and sys.argv[1] == "crash":
            sys.exit("panic: runtime error: invalid memory address")
        elif line.startswith(b"SUB"):
            sid = line.split()[-1]
        elif line.startswith(b"PUB") and sys.argv[1] == "refuse":
            body = json.dumps({"config": {"subjects": ["s"]}} if b"STREAM.INFO" in line else
                              {"error": {"err_code": 10077, "description": "write error"}}).encode()
            client.sendall(b"MSG %s %s %d\r\n%s\r\n" % (line.split()[2], sid, len(body), body))
"""


def rehearse(store: pathlib.Path, *options: object, server: object = SERVER) -> Arguments:
    return ["rehearse", store, "--server", server, "--json", *options]


def rehearse_with_fault(bench: Bench, start: int, action: str) -> Arguments:
    """A rehearsal in which the shell command ACTION precedes the given START of the server."""
    script = WRAPPER.format(start=start, action=action, server=shlex.quote(str(SERVER)))
    server = bench.write("nats-server", script)
    server.chmod(0o755)
    config = bench.write("planned.conf", "jetstream { key: golden-key-1, cipher: aes }")
    return rehearse(golden_stores() / "aes/store", "--config", config, server=server)


def mute_server(bench: Bench, behaviour: str) -> str:
    script = bench.write("mute_server.py", MUTE_SERVER)
    return f'exec {shlex.join([sys.executable, str(script), behaviour])} "$@"'


@sample("store-dir-replaced:unpredictable", "settings-left-out:unpredictable",
        "max-pending-replaced:unpredictable")
def settings_that_a_rehearsal_replaces(bench: Bench) -> Arguments:
    config = bench.write("server.conf", f"""jetstream {{ store_dir: "{bench.folder}/elsewhere" }}
                                            no_header_support: true
                                            max_payload: 512
                                            max_pending: 512""")
    return rehearse(golden_stores() / "plain/store", "--config", config)


@sample("renamed-nodes:deleted", "cluster-added:unpredictable")
def nodes_with_new_names_and_no_cluster(bench: Bench) -> Arguments:
    arguments: Arguments = ["rehearse", "--server", SERVER, "--json"]
    for node in sorted((golden_stores() / "cluster-plain/store").iterdir()):
        config = bench.write(node.name, f"jetstream {{}}\nserver_name: new-{node.name}")
        arguments += [node, "--config", config, "--node", node.name]
    return arguments


@sample("later-start-fails:no_start")
def server_that_refuses_its_last_start(bench: Bench) -> Arguments:
    return rehearse_with_fault(bench, START_AFTER_USE, "echo 'nats-server: disk full' >&2; exit 1")


@sample("lost-after-publish:deleted")
def server_that_loses_a_stream_at_its_last_start(bench: Bench) -> Arguments:
    # The rehearsal makes its copy of the store below TMPDIR.
    bench.environment["TMPDIR"] = str(bench.folder)
    remove = f"find {shlex.quote(str(bench.folder))} -path '*/streams/ORDERS/*' -delete"
    return rehearse_with_fault(bench, START_AFTER_USE, remove)


@sample("plaintext-not-checked:unpredictable")
def server_that_leaves_an_unreadable_file(bench: Bench) -> Arguments:
    bench.environment["TMPDIR"] = str(bench.folder)
    # The link replaces the block of the test message once the server has ended.
    script = bench.write("leaves-link", f"""{shlex.quote(str(SERVER))} "$@" &
        trap 'kill -INT $!' INT TERM
        wait; wait
        find {shlex.quote(str(bench.folder))} -path '*/atrest-rehearsal/msgs' \\
            -exec ln -sf missing {{}}/1.blk ';'""")
    return rehearse_with_fault(bench, START_FOR_USE, f'exec sh {shlex.quote(str(script))} "$@"')


@sample("crash-in-use:no_start")
def server_that_crashes_at_a_request(bench: Bench) -> Arguments:
    return rehearse_with_fault(bench, START_FOR_USE, mute_server(bench, "crash"))


@sample("publish-refused:not_served", "new-messages-skipped:served_wrongly")
def server_that_has_empty_streams_and_stores_nothing(bench: Bench) -> Arguments:
    return rehearse_with_fault(bench, START_FOR_USE, mute_server(bench, "refuse"))


@sample("unanswered-request:unpredictable")
def server_that_answers_no_request(bench: Bench) -> Arguments:
    return rehearse_with_fault(bench, START_FOR_USE, mute_server(bench, "hang"))
