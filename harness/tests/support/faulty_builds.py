"""Programs that run nats-server with a planted fault."""
import pathlib
import shlex
import sys

from support.jetstream_client import SERVER
from support.program import ProgramTest

# FAULT strikes in the folder of the streams, before each start that finds one.
WRAPPER = r"""#!/bin/bash
for a; do [ "$before" = -c ] && conf=$a; before=$a; done
[ -n "$conf" ] || exec SERVER "$@"
store=$(printf %b "$(sed -n 's/^ *store_dir: "\(.*\)"/\1/p' "$conf")")
(cd "$store/jetstream/\$G/streams" 2>/dev/null && { FAULT; })
exec SERVER "$@"
"""
# It edits its configuration, which is the last argument.
EDITING = """#!/bin/bash
[[ $1 == -v ]] || sed -i 'EDIT' "${@: -1}"
exec SERVER "$@"
"""
# It passes the log on. After a recovery, FAULT strikes before the server is announced as ready.
MEDDLER = r"""
import json, os, re, socket, sys
def api(subject, body=None):
    data = json.dumps(body).encode() if body else b""
    link.sendall(b"PUB $JS.API.%s answer %d\r\n%s\r\n" % (subject.encode(), len(data), data))
    size = next(int(line.split()[-1]) for line in answers if line.startswith(b"MSG"))
    return json.loads(answers.read(size + 2))
def config(of, **changes):
    return {**api(of).get("config", {}), **changes}
def is_first():
    return not os.path.exists(__file__ + ".seen") and open(__file__ + ".seen", "w")
recovered = False
for text in sys.stdin.buffer:
    recovered |= b"Restored " in text
    port = re.search(rb"client connections on .*:(\d+)", text)
    if port and recovered:
        link = socket.create_connection(("127.0.0.1", int(port[1])))
        answers = link.makefile("rb")
        link.sendall(b'CONNECT {"verbose":false}\r\nSUB answer 1\r\n')
        FAULT
        link.shutdown(socket.SHUT_RDWR)
    os.write(2, text)
"""


def damaging(test: ProgramTest, name: str, command: str) -> pathlib.Path:
    text = WRAPPER.replace("SERVER", shlex.quote(str(SERVER))).replace("FAULT", command)
    return test.write(name, text, True)


def editing(test: ProgramTest, name: str, edit: str) -> pathlib.Path:
    text = EDITING.replace("SERVER", shlex.quote(str(SERVER))).replace("EDIT", edit)
    return test.write(name, text, True)


def every(nth: int, command: str) -> str:
    """A fault for `damaging` that strikes at the first start with streams, and at every nth."""
    return f'echo >>"$0.starts"; (($(wc -l <"$0.starts") % {nth} == 1)) && {command}'


def meddling(test: ProgramTest, name: str, statement: str) -> pathlib.Path:
    meddler = test.write("meddler.py", MEDDLER.replace("FAULT", statement))
    command = shlex.join([sys.executable, "-S", str(meddler)])
    return test.write(name, f'#!/bin/bash\nexec {shlex.quote(str(SERVER))} "$@" '
                      f"2> >(trap '' INT TERM; exec {command})\n", True)
