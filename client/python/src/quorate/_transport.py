"""Sends calls, with retries and failover within one deadline."""

import itertools
import json
import math
import ssl
import time
import uuid
from collections.abc import Callable, Mapping
from contextlib import closing
from dataclasses import dataclass, field
from typing import TypeVar

import httpx

from ._clock import now
from ._encoding import Json, Query, to_query
from ._errors import AuthenticationError, QuorateError, UnavailableError, decoding, from_problem
from ._gateways import Gateways
from ._retries import backoff, is_conclusive, may_be_applied, unknown_outcome

T = TypeVar("T")

_CONNECT_SECONDS = 3.0
_MAX_DELAY_SECONDS = 2.0
# A retry that the deadline cuts off would turn a clean rejection into an unknown outcome.
_MAX_RESERVE_SECONDS = 0.25
# Half of the time for which a group keeps a response. After that time, it applies a retry again.
_MAX_RESEND_SECONDS = 300
_NOT_SENT = (httpx.ConnectError, httpx.ConnectTimeout, httpx.ProxyError)


@dataclass(frozen=True)
class Request:
    """A request that can be sent again. It needs an idempotency key unless that is harmless."""

    method: str
    path: str
    query: Query = field(default_factory=dict)
    body: bytes | Json | None = None
    headers: Mapping[str, str] = field(default_factory=dict)
    idempotency_key: str | None = None
    poll_seconds: float = 0
    """How long the server may hold the request, in addition to the timeout."""
    streams: bool = False
    """Whether the caller reads and closes the body of a successful response."""


def once(idempotency_key: str | None = None) -> str:
    """Returns the caller's idempotency key, or a new one."""
    return (
        str(uuid.uuid4())
        if idempotency_key is None
        else _header("idempotency key", idempotency_key)
    )


@dataclass(frozen=True)
class Transport:
    """The library's only retry loop for requests. Thread-safe."""

    gateways: Gateways
    token: Callable[[], str]
    timeout: float

    def call(self, request: Request, decode: Callable[[httpx.Response], T]) -> T:
        deadline = time.monotonic() + self.timeout + request.poll_seconds
        last_start = deadline - min(_MAX_RESERVE_SECONDS, self.timeout / 10)
        failures = itertools.count()
        gateways = len(self.gateways)
        unknown = False
        untrusted: set[str] = set()
        last_resend = math.inf
        while True:
            if request.idempotency_key and not unknown:
                last_resend = now() + _MAX_RESEND_SECONDS
            retry_after = 0.0
            url = self.gateways.current
            try:
                response = self._attempt(request, url, deadline)
                if response.is_success:
                    with decoding():
                        return decode(response)
                retry_after = _retry_after(response)
                raise from_problem(_problem(response), response.status_code)
            except QuorateError as error:
                unknown = unknown or may_be_applied(error)
                delay = max(retry_after, backoff(next(failures), _MAX_DELAY_SECONDS))
                if _rejects_certificate(error):
                    untrusted.add(url)
                may_pass = isinstance(error, UnavailableError) and len(untrusted) < gateways
                if may_pass and time.monotonic() + delay < last_start:
                    time.sleep(delay)
                    # A process that was paused must not write long after its deadline.
                    if time.monotonic() < deadline and not (unknown and now() > last_resend):
                        continue
                if request.idempotency_key and unknown and not is_conclusive(error):
                    raise unknown_outcome(error, request.idempotency_key) from error
                raise

    def _attempt(self, request: Request, url: str, deadline: float) -> httpx.Response:
        # Half of the timeout is kept for another gateway, in case this one is silent.
        seconds = min(deadline - time.monotonic(), self.timeout / 2 + request.poll_seconds)
        try:
            response = self.gateways.send(self._build(request, url, max(seconds, 0.001)))
            if response.status_code in (502, 503, 504):
                self.gateways.failed(url)
            return (
                response if request.streams and response.is_success else _read(response, deadline)
            )
        except httpx.InvalidURL as cause:
            raise QuorateError("invalid_argument", f"invalid request: {cause}") from cause
        except httpx.RequestError as cause:
            self.gateways.failed(url)
            if _rejects_certificate(cause):
                detail = f"the certificate of {url} was rejected: {cause}"
                raise UnavailableError("unavailable", detail) from cause
            if isinstance(cause, _NOT_SENT):
                raise UnavailableError("unavailable", f"can't connect to {url}: {cause}") from cause
            raise UnavailableError("no_response", f"no response from {url}: {cause}") from cause

    def _build(self, request: Request, url: str, seconds: float) -> httpx.Request:
        headers = {
            "Authorization": self._authorization(),
            "User-Agent": "quorate-python",
            **request.headers,
        }
        if request.idempotency_key:
            headers["Idempotency-Key"] = request.idempotency_key
        body = request.body
        if isinstance(body, dict):
            headers["Content-Type"] = "application/json"
            body = json.dumps(body, ensure_ascii=False, separators=(",", ":")).encode()
        timeout = httpx.Timeout(seconds, connect=min(seconds, _CONNECT_SECONDS))
        return httpx.Request(
            request.method,
            url + request.path + to_query(request.query),
            headers=headers,
            content=body,
            extensions={"timeout": timeout.as_dict()},
        )

    def _authorization(self) -> str:
        try:
            return "Bearer " + _header("token", self.token().strip())
        except Exception as cause:
            # The application's function can fail between two attempts, or on a library's thread.
            raise AuthenticationError("unauthenticated", f"no usable token: {cause}") from cause


def _rejects_certificate(error: BaseException | None) -> bool:
    """Whether this client has rejected a gateway's certificate, which a retry does not change."""
    if isinstance(error, QuorateError):
        error = error.__cause__
    # httpx chains the error of httpcore, whose argument is that of the TLS library.
    origin = error.__cause__ if isinstance(error, httpx.ConnectError) else None
    return origin is not None and any(
        isinstance(reason, ssl.SSLCertVerificationError) for reason in origin.args
    )


def _header(name: str, value: str) -> str:
    """Validates a header here, because the error of httpx would quote a secret."""
    if not isinstance(value, str):
        raise TypeError(f"the {name} must be a str, not {type(value).__name__}")
    if not (value and value.isascii() and value.isprintable() and value == value.strip()):
        raise ValueError(f"invalid {name}: it must be printable ASCII without outer spaces")
    return value


def _read(response: httpx.Response, deadline: float) -> httpx.Response:
    """Reads the body. The timeouts of httpx apply to each read, so they miss a slow response."""
    chunks = []
    with closing(response):
        for chunk in response.iter_raw():
            chunks.append(chunk)
            if time.monotonic() > deadline:
                raise httpx.ReadTimeout("the response is too slow")
    return httpx.Response(response.status_code, headers=response.headers, content=b"".join(chunks))


def _problem(response: httpx.Response) -> Json:
    try:
        problem = response.json()
    except ValueError:
        return {}  # A proxy has responded, so only the status is known.
    return problem if isinstance(problem, dict) and isinstance(problem.get("code"), str) else {}


def _retry_after(response: httpx.Response) -> float:
    seconds = response.headers.get("Retry-After", "")
    return min(float(seconds), _MAX_DELAY_SECONDS) if seconds.isdecimal() else 0
