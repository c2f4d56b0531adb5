"""The jobs that measure the figures of docs/reference/speed.md."""
import sys

from jobs.runner import NATS, Failed, Run


def job_speed(run: Run) -> None:
    """Regenerate docs/reference/speed.md. This needs --against and an otherwise idle machine."""
    if run.options.against is None:
        raise Failed("speed needs --against PROGRAM, the real nats-streaming-server")
    run.install()
    run.build("package", "atrest", "atrest-server", "atrest-load")
    jetstream = ["--jetstream", run.options.server.resolve()] if run.options.server else []
    run.step(sys.executable, "ci/bench/speed.py", run.options.against.resolve(), *jetstream)


def job_tools_speed(run: Run) -> None:
    """Regenerate the store tools' section of docs/reference/speed.md. This needs --against."""
    if run.options.against is None:
        raise Failed("tools-speed needs --against PROGRAM, the real nats-streaming-server")
    run.install()
    run.build("package", "atrest", "atrest-load")
    run.step(sys.executable, "ci/bench/tools_speed.py", (run.options.server or NATS).resolve(),
             run.options.against.resolve(), "--scale", run.options.scale)


def job_transfer_speed(run: Run) -> None:
    """Measure a 5 GB backup and restore, and a move of one million SQL rows."""
    run.install()
    run.build("release", "atrest", "atrest-database")
    for script in ("restore_speed.py", "sql_move.py"):
        run.step(sys.executable, f"ci/bench/{script}", (run.options.server or NATS).resolve())
