"""Each harm at each change of encryption fails the right row: harm_table_test.py ATREST.

A wrapper harms the files of a real nats-server before the start that makes the change.
"""
import concurrent.futures
import itertools
import json
import shlex
import unittest

from support.jetstream_client import SERVER, server_series
from support.program import ATREST, ProgramTest, atrest

WRAPPER = r"""#!/bin/bash
for a; do [ "$before" = -c ] && conf=$a; before=$a; done
[ -n "$conf" ] || exec SERVER "$@"
store=$(printf %b "$(sed -n 's/^ *store_dir: "\(.*\)"/\1/p' "$conf")")
has() { grep -qi "$1" "$conf"; }
is_encrypted() { compgen -G '*/meta.key' >/dev/null; }
# A cluster would repair the harm from the Raft groups of its streams and consumers.
forget() { rm -rf "$store"/jetstream/*/_js_/"$1"-*; }
if cd "$store/jetstream/\$G/streams" 2>/dev/null && WHEN; then HARM; fi
[ ! -e "$store/refused" ] || exit 1
exec SERVER "$@"
"""
KEY = "fT4nWq8sLc2VbY7hRd5xJm3Z"  # That of the trials.
# For each change: its row, and how to recognise the start that makes it.
CHANGES = {
    "first_key": ("plaintext-store", "has '^ *key:' && ! is_encrypted"),
    "aes_to_chacha": ("cipher-switch", "has chacha"),
    "rotation": ("key-rotation", "has prev_key"),
    "wrong_key": ("wrong-key", "has pG6kXe9uNa1Q"),
    "no_key": ("wrong-key", "! has '^ *key:' && is_encrypted")}
# U1 is "used: no step", and TRIM is "plain: trim". Each is cut off before its tombstones.
RETURN = ("forget S; rm -f {U1,TRIM}/msgs/{index.db,*.idx}; truncate -cs '<14036' U1/msgs/3.blk; "
          "truncate -cs '<304' TRIM/msgs/1.blk")
HARMS = {
    "lost stream": "forget S; rm -rf U1 ORDERS",
    "lost consumer": "forget C; rm -rf */obs/*",
    "rewound consumer": "forget C; truncate -cs 0 */obs/*/o.dat",
    "lost block": "forget S; rm -f {U1,ORDERS}/msgs/1.blk",
    "returning message": RETURN,
    "plaintext copy": 'ATREST export --key-file "$0.key" "$store" >"$0.$$" 2>/dev/null; '
                      'mv -n "$0.$$" ../copy',
    "retired key": 'for s in *; do cp -n "$s/meta.key" "$s/meta.key.old"; done',
    "refused start": 'touch "$store/refused"'}


def why_impossible(change, harm, is_cluster):
    """The known defect that does the same harm, or that leaves nothing to be harmed."""
    series = server_series()
    if harm == "retired key" and change != "rotation":
        return "no key is retired"
    if change == "rotation" and series < (2, 10):
        return "this release cannot rotate its key"
    if change == "rotation" and (is_cluster or harm.endswith("consumer")):
        return "js-18"
    destroyed = {(2, 9): ("first_key", "no_key"), (2, 10): ("wrong_key",)}
    if is_cluster and change in destroyed.get(series, ()):
        return "js-20"
    if harm == "returning message" and series == (2, 10) and is_cluster:
        return "js-162"
    if harm == "returning message" and series < (2, 11) and not change.endswith("_key"):
        return "js-16"
    return None


def gate_test_of(change, harm, is_cluster):
    if harm == "retired key":
        return "jetstream/disk/old_key"
    return f"short/cluster/{change}" if is_cluster else f"short/{change}/after_stop"


@unittest.skipUnless(SERVER, "there is no nats-server")
class Table(ProgramTest):
    def failed_rows(self, number, change, harm, is_cluster):
        empty_kinds = 1 if is_cluster else 4 if server_series() < (2, 10) else 6
        script = HARMS[harm].replace("TRIM", f"S{8 * empty_kinds + 1}")
        build = self.write(f"build{number}", WRAPPER.replace("WHEN", CHANGES[change][1])
                           .replace("HARM", script).replace("SERVER", shlex.quote(SERVER))
                           .replace("ATREST", shlex.quote(ATREST)), is_program=True)
        self.write(f"build{number}.key", KEY)
        test = gate_test_of(change, harm, is_cluster)
        report = build.with_suffix(".json")
        # The gate has these tests too, and judges them as --ci does.
        done = atrest("run", "--gate", test, "--server", build, "--json-file", report,
                      *(("--quick",) if harm == "returning message" and not is_cluster
                        else ("--depth", 0)))
        rows = json.loads(report.read_text())["scorecard"]["rows"]
        return done, {row["id"] for row in rows if row["result"] == "fails"}

    def check(self, cells):
        cells = [cell for cell in cells if not why_impossible(*cell)]
        with concurrent.futures.ThreadPoolExecutor(8) as pool:  # They mostly wait.
            runs = [pool.submit(self.failed_rows, *numbered) for numbered in
                    ((number, *cell) for number, cell in enumerate(cells))]
        for (change, harm, is_cluster), run in zip(cells, runs):
            with self.subTest(change=change, harm=harm, is_cluster=is_cluster):
                done, rows = run.result()
                self.assertEqual(done.returncode, 1, done.stdout)
                self.assertIn("cluster" if is_cluster else CHANGES[change][0], rows, done.stdout)


class SampleTest(Table):
    def test_each_harm_fails_the_row_of_one_change(self):
        changes = ("wrong_key", "aes_to_chacha", "first_key", "rotation", "no_key", "first_key",
                   "rotation", "aes_to_chacha")
        self.check((change, harm, False) for change, harm in zip(changes, HARMS, strict=True))


class WholeTest(Table):
    def test_each_harm_fails_the_row_of_each_change(self):
        self.check(itertools.product(CHANGES, HARMS, (True, False)))


if __name__ == "__main__":
    unittest.main()
