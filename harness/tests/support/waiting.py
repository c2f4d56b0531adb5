"""Bounded waits for a condition."""
import time
from collections.abc import Callable
from typing import TypeVar

# This is below CTest's limit, so that a test which hangs still reports where.
LIMIT_S = 300
PAUSE_MIN_S, PAUSE_MAX_S = 0.001, 0.02

T = TypeVar("T")


def wait_until(condition: Callable[[], T | None], why: str, limit_s: float = LIMIT_S) -> T:
    """Returns the first true result of CONDITION. WHY says what is wrong if there is none."""
    deadline, pause = time.monotonic() + limit_s, PAUSE_MIN_S
    while True:
        is_last_attempt = time.monotonic() > deadline
        if result := condition():
            return result
        if is_last_attempt:
            raise AssertionError(why)
        time.sleep(pause)
        pause = min(pause * 1.01, PAUSE_MAX_S)
