"""Requests, and their encoding for one attempt."""

import json
import uuid
from collections.abc import Mapping
from dataclasses import dataclass, field

import httpx

from ._encoding import Json, Query, to_query

_CONNECT_SECONDS = 3.0


@dataclass(frozen=True)
class Request:
    """A request, and what a second attempt of it would do."""

    method: str
    path: str
    query: Query = field(default_factory=dict)
    body: bytes | Json | None = None
    headers: Mapping[str, str] = field(default_factory=dict)
    idempotency_key: str | None = None
    poll_seconds: float = 0
    """How long the server may hold the request, in addition to the timeout."""
    is_harmless: bool = False
    """Whether a resend without an idempotency key can't undo another client's change."""

    @property
    def may_be_resent(self) -> bool:
        """Whether it may be sent again after an attempt that may have been applied."""
        return self.method == "GET" or self.idempotency_key is not None or self.is_harmless

    def build(self, url: str, token: str | None, seconds: float) -> httpx.Request:
        headers = {"User-Agent": "quorate-python", **self.headers}
        if token:
            headers["Authorization"] = f"Bearer {token}"
        if self.idempotency_key:
            headers["Idempotency-Key"] = self.idempotency_key
        body = self.body
        if isinstance(body, dict):
            headers["Content-Type"] = "application/json"
            body = json.dumps(body, ensure_ascii=False, separators=(",", ":")).encode()
        timeout = httpx.Timeout(seconds, connect=min(seconds, _CONNECT_SECONDS))
        return httpx.Request(
            self.method,
            url + self.path + to_query(self.query),
            headers=headers,
            content=body,
            extensions={"timeout": timeout.as_dict()},
        )


def once(idempotency_key: str | None = None) -> str:
    """Returns the caller's idempotency key, or a new one."""
    return (
        str(uuid.uuid4())
        if idempotency_key is None
        else to_header("idempotency key", idempotency_key)
    )


def to_header(name: str, value: str) -> str:
    """Validates a header here, because the error of httpx would quote a secret."""
    if not isinstance(value, str):
        raise TypeError(f"the {name} must be a str, not {type(value).__name__}")
    if not (value and value.isascii() and value.isprintable() and value == value.strip()):
        raise ValueError(f"invalid {name}: it must be printable ASCII without outer spaces")
    return value
