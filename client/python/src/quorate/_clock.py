"""The clock for times that also pass on the server."""

import sys
import time


def now() -> float:
    if sys.platform == "linux":
        # Unlike time.monotonic(), this clock continues while the machine is suspended.
        return time.clock_gettime(time.CLOCK_BOOTTIME)
    return time.monotonic()
