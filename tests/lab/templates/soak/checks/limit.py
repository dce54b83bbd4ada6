"""The time within which Khutulun must repair or report a change by an administrator."""

import time
from collections.abc import Callable

from records import append, read, violation

limit_seconds = 30
# The client and the status are compared at these times after a change. The second time catches a report that does not last.
visit_seconds = [limit_seconds, limit_seconds + 10]


def mark() -> None:
    append("changes", time.time())


def changed_at() -> float:
    return float(read("changes")[-1])


def sleep_until(moment: float) -> None:
    time.sleep(max(0, moment - time.time()))


def expect(find_problem: Callable[[], str | None]) -> None:
    """Repeats a check until it finds no problem. Only an attempt that began after the limit counts as a violation."""
    start = changed_at()
    while True:
        elapsed = time.time() - start
        problem = find_problem()
        if problem is None:
            print(f"passed after {elapsed:.0f} s")
            return
        if elapsed >= limit_seconds:
            violation(f"{elapsed:.0f} s after the change, {problem}")
            return
        time.sleep(min(2, limit_seconds - elapsed))
