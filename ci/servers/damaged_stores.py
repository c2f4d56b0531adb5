"""Makes the stores of the defects whose reproducers leave none to save, with a plain client."""
import contextlib
import json
import pathlib
import shutil
import sys
import time
from typing import Callable, NamedTuple

from defect_stores import ROOT, Json, Saved

sys.path.append(str(ROOT / "harness/tests"))
from support.jetstream_client import Client  # noqa: E402
from support.launcher import Process, ServerFailed, free_port  # noqa: E402

KEY = "the key of a damaged store"
STREAM, CONSUMER = "ORDERS", "billing"
MESSAGES = 80  # They fill three blocks.
CONSUMED = 2
RARE = (2, 42)  # The sequences of the subject orders.rare.
MAX_AGE_S = 30
FLUSH_S = 1  # A server writes the position of a consumer late, and a stop does not wait for that.


def flip(path: pathlib.Path) -> None:
    """Changes a whole byte, because `rescue` would correct a single bit."""
    data = bytearray(path.read_bytes())
    data[len(data) // 2] ^= 0xff
    path.write_bytes(data)


def cut(path: pathlib.Path) -> None:
    path.write_bytes(path.read_bytes()[:path.stat().st_size * 2 // 3])


def flip_and_outdate_index(block: pathlib.Path) -> None:
    flip(block)
    block.with_suffix(".idx").unlink(missing_ok=True)
    with open(block.with_stem("3"), "ab") as last:
        last.write(b"torn")


class Recipe(NamedTuple):
    file: str = ""  # Within the stream's folder.
    damage: Callable[[pathlib.Path], None] = flip
    cipher: str = "chacha"  # Of the harmful start.
    creates_again: bool = False
    deleted: tuple[int, ...] = ()
    expires: bool = False  # The first message expires before the harmful start.


RECIPES = {
    "js-84": Recipe("msgs/2.blk", cut, "aes"),
    "js-85": Recipe("meta.key", creates_again=True),
    "js-86": Recipe(f"obs/{CONSUMER}/o.dat", cipher="aes"),
    "js-87": Recipe("msgs/2.blk", flip_and_outdate_index),
    "js-88": Recipe("msgs/2.key", pathlib.Path.unlink),
    "js-89": Recipe("msgs/2.key", cipher="aes"),
    "js-90": Recipe(deleted=RARE[1:]),
    "js-92": Recipe("msgs/1.blk", expires=True),
}


def payload(sequence: int) -> bytes:
    return f"order {sequence} ".encode().ljust(1000, b".")


def stream_config(recipe: Recipe) -> Json:
    expiry = {"max_age": MAX_AGE_S * 10**9, "compression": "s2"} if recipe.expires else {}
    return {"name": STREAM, "subjects": ["orders.*"], "storage": "file", "max_bytes": 127_000,
            **expiry}


def configure(node: pathlib.Path, cipher: str) -> None:
    (node / "server.conf").write_text(
        f'jetstream {{ store_dir: {json.dumps(str(node / "store"))}, key: "{KEY}", '
        f"cipher: {cipher} }}\n")


def serve(server: pathlib.Path, node: pathlib.Path, work: Callable[[Client], None]) -> None:
    with Process(node / "server.log", server, "-c", node / "server.conf", "-a", "127.0.0.1", "-p",
                 free_port()) as process:
        with contextlib.closing(Client(process.serving().port)) as client:
            work(client)
        process.end()


def create(client: Client, recipe: Recipe) -> None:
    client.ask(f"STREAM.CREATE.{STREAM}", **stream_config(recipe))
    client.ask(f"CONSUMER.DURABLE.CREATE.{STREAM}.{CONSUMER}", stream_name=STREAM,
               config={"durable_name": CONSUMER, "ack_policy": "explicit"})


def fill(client: Client, recipe: Recipe) -> None:
    create(client, recipe)
    for sequence in range(1, MESSAGES + 1):
        client.publish("orders.rare" if sequence in RARE else "orders.new", payload(sequence),
                       "answer")
        client.next()
        if sequence <= CONSUMED:
            client.publish(f"$JS.API.CONSUMER.MSG.NEXT.{STREAM}.{CONSUMER}", b"1", "answer")
            client.publish(client.next().reply, b"+ACK")
        if recipe.expires and sequence == 1:
            time.sleep(MAX_AGE_S * 0.9)
    for sequence in recipe.deleted:
        client.ask(f"STREAM.MSG.DELETE.{STREAM}", seq=sequence)
    time.sleep(FLUSH_S)


def use(client: Client, recipe: Recipe) -> None:
    if recipe.creates_again:
        create(client, recipe)
    for sequence in range(1, MESSAGES + 1):
        client.ask(f"STREAM.MSG.GET.{STREAM}", seq=sequence)


def of_recipe(recipe: Recipe, server: pathlib.Path, folder: pathlib.Path) -> list[Saved]:
    """The store before the harmful start, and the one after it together with an intact copy."""
    intact, before, after = (folder / name for name in ("intact", "before", "after"))
    intact.mkdir(parents=True)
    configure(intact, "chacha")
    serve(server, intact, lambda client: fill(client, recipe))
    if recipe.expires:
        time.sleep(MAX_AGE_S * 0.1)
    for node in (before, after):
        shutil.copytree(intact / "store", node / "store")
        configure(node, recipe.cipher)
        if recipe.file:
            recipe.damage(node / "store/jetstream/$G/streams" / STREAM / recipe.file)
    with contextlib.suppress(ServerFailed):
        serve(server, after, lambda client: use(client, recipe))
    kept = set(range(1 + recipe.expires, MESSAGES + 1)) - set(recipe.deleted)
    return [Saved(f"{node.name} the start", [node], [KEY],
                  {STREAM: {sequence: payload(sequence).__eq__ for sequence in kept}},
                  {STREAM: set(recipe.deleted)}, {STREAM: MESSAGES}, [stream_config(recipe)],
                  intact_copy=intact / "store" if node == after and recipe.file else None,
                  positions={CONSUMER: CONSUMED},
                  last_of_subjects={"orders.rare": max(kept.intersection(RARE))})
            for node in (before, after)]
