"""Usage: signal_table.py [WORD...]

Prints as JSON how a program behaves when the words precede its command line.
SignalTableIT compares the results.
"""

import fcntl
import json
import os
import resource
import signal
import subprocess
import sys
import termios
from pathlib import Path
from typing import Any

PROBE = [sys.executable, str(Path(__file__).with_name("probe.py"))]
RELOADS = [
    "SIGUSR1",
    "SIGUSR2",
    "SIGQUIT",
    "SIGWINCH",
    "SIGALRM",
    "SIGTTIN",
    "SIGTTOU",
    "SIGTSTP",
    "SIGRTMIN",
]
STOPS = ["SIGHUP", "SIGINT", "SIGTERM"]
WORDS = sys.argv[1:]


def prepare(has_terminal: bool) -> None:
    signal.pthread_sigmask(signal.SIG_SETMASK, [])
    for name in RELOADS + STOPS:
        signal.signal(signal.Signals[name], signal.SIG_DFL)
    signal.signal(signal.SIGVTALRM, signal.SIG_IGN)
    resource.setrlimit(resource.RLIMIT_NOFILE, (512, resource.getrlimit(resource.RLIMIT_NOFILE)[1]))
    if has_terminal:
        os.setsid()
        fcntl.ioctl(0, termios.TIOCSCTTY, 0)
    else:
        os.setpgid(0, 0)


class Run:
    """The probe, with handlers for some signals."""

    def __init__(self, handled: list[str], has_terminal: bool = False) -> None:
        self.keyboard, source = os.openpty() if has_terminal else os.pipe()[::-1]
        output, sink = os.pipe()
        self.process = subprocess.Popen(
            WORDS + PROBE + handled,
            stdin=source,
            stdout=sink,
            pass_fds=[3, 10, 200],
            preexec_fn=lambda: prepare(has_terminal),
        )
        os.close(sink)
        self.output = os.fdopen(output)
        self.inherited = json.loads(self.output.readline())
        self.pid = self.inherited.pop("pid")

    def send(self, name: str) -> str:
        self.process.send_signal(signal.Signals[name])
        return self.output.readline().strip()

    def exit(self, code: int) -> str:
        os.write(self.keyboard, b"%d\n" % code)
        return self.result()

    def result(self) -> str:
        """Any further signals, and the end. The output ends only when the program is gone."""
        further = self.output.read().split()
        code = self.process.wait()
        return " ".join(
            [*further, f"exit {code}" if code >= 0 else f"killed by {signal.Signals(-code).name}"]
        )


def measure() -> dict[str, Any]:
    run = Run(RELOADS)
    table: dict[str, Any] = run.inherited
    table["same pid"] = run.pid == run.process.pid
    if "pull" in WORDS:
        table["exit"] = run.exit(42)
    else:
        table["reloads"] = [run.send(name) for name in RELOADS]
        table["exit"] = run.exit(42)
        run = Run([])
        os.killpg(run.process.pid, signal.SIGTSTP)
        table["suspended"] = os.WIFSTOPPED(os.waitpid(run.process.pid, os.WUNTRACED)[1])
        os.killpg(run.process.pid, signal.SIGCONT)
        table["continued"] = run.exit(0)
    for name in STOPS:
        run = Run(STOPS)
        table[name] = f"{run.send(name)}, {run.exit(0)}"
    run = Run([*STOPS, "SIGWINCH"], has_terminal=True)
    os.write(run.keyboard, b"\x03")
    # A second SIGINT would arrive before this SIGWINCH.
    # A pull stops its command with SIGTERM instead.
    is_direct = "pull" not in WORDS
    seen = [
        run.output.readline().strip(),
        run.send("SIGWINCH") if is_direct else run.output.readline().strip(),
    ]
    table["Ctrl-C"] = f"{' '.join(sorted(seen))}, {run.exit(0)}"
    table["missing"] = subprocess.call(["sh", "-c", '"$@"', "sh", *WORDS, "no-such-program"])
    table["not executable"] = subprocess.call(["sh", "-c", '"$@"', "sh", *WORDS, "/etc/passwd"])
    for name in ["SIGTERM"] if "pull" in WORDS else ["SIGTERM", "SIGKILL"]:
        run = Run([])
        run.process.send_signal(signal.Signals[name])
        table[f"unhandled {name}"] = run.result()
    return table


for number in (3, 10, 200):
    os.dup2(2, number)
os.environb.update(
    {
        b"spring.profiles.active": b"prod",
        b"java": b"two\nlines \xff",
        b"LARGE": b"x" * 100_000,
        b"LC_ALL": b"C",
        b"JAVA_TOOL_OPTIONS": b"-javaagent:/only/for/the/program.jar",
    }
)
print(json.dumps(measure()))
