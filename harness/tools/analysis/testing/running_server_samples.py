"""Samples of stores that a server is using."""
import os
import pathlib
import shutil
import subprocess

from samples import Arguments, Bench, sample


@sample("store-in-use:harmless", "changed-while-read:not_understood")
def cut_block_that_a_server_has_open(bench: Bench) -> Arguments:
    store = bench.copy("jetstream/2.15.1/aes/store")
    block = store / "jetstream/$G/streams/ORDERS/msgs/1.blk"
    os.truncate(block, block.stat().st_size // 2)
    # A process is named after the link through which it was started.
    program = bench.folder / "nats-server"
    program.symlink_to(pathlib.Path(shutil.which("cat") or "/bin/cat"))
    with open(block, "ab") as file:
        bench.stack.enter_context(
            subprocess.Popen(["cat"], executable=program, stdin=subprocess.PIPE, stdout=file))
    return ["inspect", store, "--key", "golden-key-1", "--json"]
