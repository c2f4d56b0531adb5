"""Samples of JetStream backups, of archives of stores, and of links in stores."""
import json
import pathlib
import shutil
import struct

from jetstream_edits import cut, flip, golden, inspect
from jetstream_seal import WORD32, crc32c, s2_stream
from samples import FIXTURES, Arguments, Bench, sample

FAULTY = FIXTURES / "jetstream/faulty-backups"
S2_MAGIC = b"\xff\x06\x00\x00S2sTwO"
UNCOMPRESSED = 1  # The type of an S2 chunk.


def backup_with_state(bench: Bench, before: bytes, after: bytes) -> pathlib.Path:
    """A backup of 2.15.1 in whose record of the stream's state AFTER replaces BEFORE."""
    backup = bench.copy("jetstream/backups/2.15.1")
    archive = backup / "stream.tar.s2"
    contents = s2_stream(archive.read_bytes()).replace(before, after)
    crc = crc32c(contents)
    chunk = struct.pack("<I", ((crc >> 15 | crc << 17) + 0xA282EAD8) & WORD32) + contents
    archive.write_bytes(S2_MAGIC + struct.pack("<I", UNCOMPRESSED | len(chunk) << 8) + chunk)
    return backup


@sample("ciphertext-in-backup:missing")
def backup_with_an_encrypted_block(_: Bench) -> Arguments:
    return inspect(FAULTY / "2.14.5-ciphertext")


@sample("backup-count-differs:not_understood", "removed-messages-return:served_wrongly")
def backup_that_has_forgotten_a_purge(_: Bench) -> Arguments:
    return inspect(FAULTY / "2.9.10-purged")


@sample("backup-count-differs:harmless")
def work_queue_that_shrank_during_its_backup(bench: Bench) -> Arguments:
    backup = backup_with_state(bench, b'"messages":6', b'"messages":7')
    description = json.loads((backup / "backup.json").read_bytes())
    description["config"]["retention"] = "workqueue"
    (backup / "backup.json").write_text(json.dumps(description), encoding="utf-8")
    return inspect(backup)


@sample("backup-lacks-consumers:unpredictable")
def backup_without_one_of_the_consumers(bench: Bench) -> Arguments:
    return inspect(backup_with_state(bench, b'"consumer_count":1', b'"consumer_count":2'))


@sample("damaged-backup:missing")
def backup_that_was_cut_off(bench: Bench) -> Arguments:
    backup = bench.copy("jetstream/backups/2.14.5")
    archive = backup / "stream.tar.s2"
    cut(archive, archive.stat().st_size // 2)
    return inspect(backup)


@sample("damaged-backup:not_served")
def backup_with_a_wrong_checksum(bench: Bench) -> Arguments:
    backup = bench.copy("jetstream/backups/2.14.5")
    flip(backup / "stream.tar.s2", 14)  # The checksum of the first chunk begins there.
    return inspect(backup)


@sample("damaged-archive:not_understood")
def archive_that_was_cut_off(bench: Bench) -> Arguments:
    store, _ = golden(bench, "2.10.27/plain")
    archive = pathlib.Path(shutil.make_archive(str(bench.folder / "volume"), "tar", store))
    archive.write_bytes(archive.read_bytes().rstrip(b"\0")[:-5])
    return inspect(archive)


@sample("unread-link:not_understood")
def link_to_a_volume_that_is_not_mounted(bench: Bench) -> Arguments:
    store, archive = golden(bench, "2.10.27/plain", "ARCHIVE")
    archive.symlink_to(bench.folder / "unmounted/ARCHIVE")
    return inspect(store)
