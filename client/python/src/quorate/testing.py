"""A throwaway server with a new tenant for each test. It works with any test framework."""

import json
import os
import selectors
import shutil
import subprocess
import tempfile
import uuid
from collections.abc import Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass, field

import httpx

_START_SECONDS = 180
_CALL_SECONDS = 60
_STOP_SECONDS = 30


@dataclass(frozen=True)
class Tenant:
    """An empty tenant, with the API key of an owner."""

    name: str
    url: str
    token: str = field(repr=False)


class Server:
    """A running `quorate test-server`. `operator` sends requests to its admin API."""

    def __init__(self, url: str, operator: httpx.Client) -> None:
        self.url = url
        self.operator = operator

    @contextmanager
    def tenant(self) -> Iterator[Tenant]:
        """Creates a tenant, and deletes it at the end of the block."""
        name = f"test-{uuid.uuid4().hex[:16]}"
        self._call("POST", "tenants", {"name": name})
        try:
            self._call(
                "POST",
                f"users?tenant={name}",
                {"username": "test", "roles": ["owner"], "service_account": True},
            )
            key = self._call(
                "POST", f"api-keys?tenant={name}", {"username": "test", "name": "test"}
            )
            yield Tenant(name, self.url, key.json()["api_key"])
        finally:
            self._call("DELETE", f"tenants/{name}?confirm={name}&grace=0s")

    def _call(self, method: str, path: str, body: object = None) -> httpx.Response:
        response = self.operator.request(method, f"/admin/v1/{path}", json=body)
        if not response.is_success:
            raise RuntimeError(f"the test server rejected {method} {path}: {response.text}")
        return response


@contextmanager
def server() -> Iterator[Server]:
    """Runs the program of QUORATE_COMMAND, or else `quorate`, until the end of the block."""
    command = os.environ.get("QUORATE_COMMAND") or "quorate"
    if not shutil.which(command):
        if os.sep in command and os.path.exists(command):
            fault = "a directory" if os.path.isdir(command) else "not executable"
            raise RuntimeError(f"{command} is {fault}: set QUORATE_COMMAND to Quorate's launcher")
        raise RuntimeError(f"can't find {command}: set QUORATE_COMMAND to Quorate's launcher")
    with tempfile.TemporaryFile("a+", errors="replace") as log:
        # Its own session keeps Ctrl-C in a debugger from ending the server.
        process = subprocess.Popen(
            [command, "test-server"],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=log,
            start_new_session=True,
        )
        try:
            line = _first_line(process)
            if not (line and line.startswith(b"{")):
                reason = _failure(process, line)
                log.seek(0)
                raise RuntimeError(f"{command} test-server did not start: {reason}\n{log.read()}")
            started = json.loads(line)
            headers = {"Authorization": f"Bearer {started['operator_token']}"}
            with closing(
                httpx.Client(
                    base_url=started["url"], headers=headers, timeout=_CALL_SECONDS, trust_env=False
                )
            ) as operator:
                yield Server(started["url"], operator)
        finally:
            process.terminate()
            try:
                # The output ends when the server's files are deleted.
                process.communicate(timeout=_STOP_SECONDS)
            finally:
                process.kill()


def _first_line(process: subprocess.Popen[bytes]) -> bytes | None:
    assert process.stdout is not None
    with selectors.DefaultSelector() as selector:
        selector.register(process.stdout, selectors.EVENT_READ)
        return process.stdout.readline() if selector.select(_START_SECONDS) else None


def _failure(process: subprocess.Popen[bytes], line: bytes | None) -> str:
    if line is None:
        return f"it was silent for {_START_SECONDS} s; in a checkout, run ./quorate version first"
    printed = f", and printed {line.decode(errors='replace').strip()!r}" if line else ""
    try:
        return f"it exited with status {process.wait(_STOP_SECONDS)}{printed}"
    except subprocess.TimeoutExpired:
        return f"it gave no address{printed}"
