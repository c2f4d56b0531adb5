"""Collects the sanitizers' reports from all processes that a run of tests starts.

A report need not fail its test. A sanitizer exits with 1, which is also a verdict of atrest, and
nobody reads the exit code or the output of a server that a scenario stops. No test may
therefore provoke a report. The test presets set handle_sigbus=0 because one test raises SIGBUS.
The preset asan sets intercept_tls_get_addr=0, because the runtime of g++ 12 misreads the
thread-local data of a loaded library, such as a database client, if it begins 16 bytes into a page.
Its leak check then crashes.
"""
import contextlib
import os
import pathlib
import shutil
import tempfile
from collections.abc import Iterator

VARIABLES = ("ASAN_OPTIONS", "UBSAN_OPTIONS", "TSAN_OPTIONS")


@contextlib.contextmanager
def collected_in(folder: pathlib.Path) -> Iterator[None]:
    """Replaces `folder` with the reports of the processes that are started in the block."""
    shutil.rmtree(folder, ignore_errors=True)
    before = {name: os.environ.get(name, "") for name in VARIABLES}
    # Some tests run programs as another user, who may be unable to reach the checkout.
    with tempfile.TemporaryDirectory(prefix="sanitizer-reports-") as written:
        os.chmod(written, 0o1777)
        for name, options in before.items():
            os.environ[name] = f'{options}:log_exe_name=1:log_path="{written}/report"'
        try:
            yield
        finally:
            os.environ.update(before)
            folder.mkdir(parents=True)
            for report in pathlib.Path(written).iterdir():
                shutil.copyfile(report, folder / report.name)
