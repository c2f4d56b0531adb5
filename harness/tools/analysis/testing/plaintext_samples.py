"""Samples of plaintext in JetStream stores that have key files."""
import shutil

from samples import FIXTURES, Arguments, Bench, sample

ORDERS = "jetstream/$G/streams/ORDERS"


@sample("plaintext-block:harmless", "plaintext-leftover:harmless")
def plaintext_block_and_its_stray_copy(bench: Bench) -> Arguments:
    store = bench.copy("jetstream/2.9.10/aes/store")
    block = FIXTURES / "jetstream/2.9.10/plain/store" / ORDERS / "msgs/1.blk"
    for name in ("1.blk", "1.tmp"):
        shutil.copy(block, store / ORDERS / "msgs" / name)
    (store / ORDERS / "msgs/1.key").unlink()
    return ["inspect", store, "--key", "golden-key-1", "--json"]
