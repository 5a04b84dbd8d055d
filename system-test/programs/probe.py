"""A program that prints what it has inherited, and each signal that it gets.

A line of input is its exit code.
"""

import json
import os
import resource
import select
import signal
import sys
from pathlib import Path


def say(text: str) -> None:
    os.write(1, f"{text}\n".encode())


status = dict(line.split(":\t", 1) for line in Path("/proc/self/status").read_text().splitlines())
inherited = {
    "environment": sorted(
        repr(entry)
        for entry in Path("/proc/self/environ").read_bytes().split(b"\0")
        if not entry.startswith(b"QUORATE_")
    ),
    "descriptors": [number for number in range(1024) if Path(f"/proc/self/fd/{number}").exists()],
    "blocked": status["SigBlk"],
    "ignored": int(status["SigIgn"], 16) % 2**31,
    "file limit": resource.getrlimit(resource.RLIMIT_NOFILE)[0],
    "pid": os.getpid(),
}
for name in sys.argv[1:]:
    signal.signal(signal.Signals[name], lambda number, _: say(signal.Signals(number).name))
say(json.dumps(inherited))
# Python handles a signal that arrives just before a blocking read only after that read.
while not select.select([0], [], [], 0.1)[0]:
    pass
sys.exit(int(input()))
