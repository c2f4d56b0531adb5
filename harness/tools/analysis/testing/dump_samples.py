"""Samples of damage in SQL dumps, which have no checksums."""
from samples import Arguments, Bench, sample


def edited_dump(bench: Bench, old: bytes, new: bytes) -> Arguments:
    dump = bench.copy("sql/pg-aes-inserts/dump.sql")
    dump.write_bytes(dump.read_bytes().replace(old, new, 1))
    return ["inspect", dump, "--key", "mykey", "--json"]


@sample("unknown-statement:not_understood")
def damaged_keyword(bench: Bench) -> Arguments:
    return edited_dump(bench, b"INSERT INTO public.messages", b"INSEXT INTO public.messages")


@sample("subject-differs-from-channel:not_understood")
def damaged_subject(bench: Bench) -> Arguments:
    return edited_dump(bench, b"08031203666f6f", b"08031203664f6f")


@sample("columns-differ-from-blob:not_understood")
def damaged_timestamp(bench: Bench) -> Arguments:
    return edited_dump(bench, b"messages VALUES (1, 3, 17", b"messages VALUES (1, 3, 16")
