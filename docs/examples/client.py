"""Quorate over plain HTTP. Set QUORATE_URL, and QUORATE_TOKEN to an API key."""
import json
import os
import time
from collections.abc import Iterator
from email.message import Message
from http.client import HTTPException, HTTPResponse
from urllib.error import HTTPError
from urllib.request import Request, urlopen

KEY = "examples/python"


def send(method: str, path: str, body: str = "", headers: dict[str, str] | None = None) -> HTTPResponse:
    auth = {"Authorization": "Bearer " + os.environ["QUORATE_TOKEN"].strip()}
    request = Request(os.environ["QUORATE_URL"] + path, body.encode() or None, auth | (headers or {}), method=method)
    return urlopen(request, timeout=40)  # A watch sends an event at least every 15 seconds.


def call(method: str, path: str, body: str = "", headers: dict[str, str] | None = None) -> tuple[str, Message]:
    with send(method, path, body, headers) as response:
        return response.read().decode(), response.headers


def watch(key: str, position: str = "") -> Iterator[tuple[str, list[dict]]]:
    """Yields a position and its changes. After an interruption, it resumes without a gap."""
    while True:
        try:
            with send("GET", f"/v1/watch?key={key}", headers={"Last-Event-ID": position} if position else {}) as stream:
                event: dict[str, str] = {}
                for line in stream:
                    name, _, value = line.decode().rstrip("\n").partition(": ")
                    event[name] = value
                    if line == b"\n" and "data" in event:
                        position = event.get("id", position)
                        yield position, json.loads(event["data"]).get("changes", [])
                        event = {}
        except (OSError, HTTPException) as error:
            if isinstance(error, HTTPError) and error.code < 429:
                raise  # After 410, read the keys again: the position has left the history.
            print("reconnecting:", error)
        time.sleep(1)


call("PUT", f"/v1/kv/{KEY}", "one")
value, headers = call("GET", f"/v1/kv/{KEY}")
print("get:", value)
start, _ = next(watch(KEY))

# Only the first of two writes with the same ETag succeeds.
for value in ("two", "three"):
    try:
        call("PUT", f"/v1/kv/{KEY}", value, {"If-Match": headers["ETag"]})
    except HTTPError as error:
        if error.code != 412:
            raise
        print("conflict:", value)

# The watch resumes, and gets the change that it has missed.
print("watch:", next(changes for _, changes in watch(KEY, start) if changes)[0]["value"])

# For work that outlasts the TTL, renew the lease with PUT /v1/leases/{id}.
lock = json.loads(call("POST", f"/v1/locks/{KEY}?ttl=30s&wait=10s")[0])
try:
    print("lock:", lock["fencing_token"])
finally:
    call("DELETE", f"/v1/leases/{lock['lease']}")
