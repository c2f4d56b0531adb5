"""Forbids a system call in a child process, for tests."""
import ctypes
import errno
import platform
import struct
from typing import Callable

SYSTEM_CALLS = {"x86_64": {"ptrace": 101, "seccomp": 317},
                "aarch64": {"ptrace": 117, "seccomp": 277}}.get(platform.machine(), {})


def forbid(call: str) -> Callable[[], None]:
    """Returns a function that makes CALL fail in the calling process, as in some containers."""
    load_number, jump_if_equal, give = 0x20, 0x15, 0x06
    fail, allow = 0x50000 | errno.EPERM, 0x7FFF0000
    set_no_new_privileges, set_seccomp, filter_mode = 38, 22, 2

    def install() -> None:
        program = [(load_number, 0, 0, 0), (jump_if_equal, 0, 1, SYSTEM_CALLS[call]),
                   (give, 0, 0, fail), (give, 0, 0, allow)]
        code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *it) for it in program))
        prctl, zero = ctypes.CDLL(None).prctl, ctypes.c_ulong(0)
        assert prctl(set_no_new_privileges, ctypes.c_ulong(1), zero, zero, zero) == 0
        assert prctl(set_seccomp, ctypes.c_ulong(filter_mode),
                     struct.pack("HP", len(program), ctypes.addressof(code))) == 0
    return install
