"""Sends calls, with retries and failover within one deadline."""

import itertools
import math
import os
import ssl
import time
from collections.abc import Callable
from contextlib import ExitStack, closing
from dataclasses import dataclass
from typing import Protocol

import httpx

from ._clock import now
from ._encoding import Json
from ._errors import QuorateError, UnavailableError, decoding, from_problem
from ._gateways import Gateways
from ._request import Request
from ._retries import backoff, is_conclusive, may_be_applied, unknown_outcome
from ._runtime import RoundTrip, Runtime

_MAX_DELAY_SECONDS = 2.0
# A retry that the deadline cuts off would turn a clean rejection into an unknown outcome.
_MAX_RESERVE_SECONDS = 0.25
# Half of the time for which a group keeps a response. After that time, it applies a retry again.
_MAX_RESEND_SECONDS = 300
_NOT_SENT = (httpx.ConnectError, httpx.ConnectTimeout, httpx.ProxyError)


class Credentials(Protocol):
    async def token(self, transport: Transport, deadline: float) -> str:
        """Returns the bearer token for the next attempt."""

    def invalidate(self, token: str) -> bool:
        """Reports a rejected token, and returns whether a retry would get a new one."""


@dataclass(frozen=True)
class Transport:
    """The library's only retry loop for requests. Thread-safe."""

    gateways: Gateways
    runtime: Runtime
    credentials: Credentials | None
    timeout: float

    async def call[T](self, request: Request, decode: Callable[[httpx.Response], T]) -> T:
        return await self._retry(request, lambda response, _: decode(response), streams=False)

    async def stream(self, request: Request, idle_seconds: float) -> RoundTrip:
        """Returns a successful round trip, which the caller reads and closes."""

        def accept(response: httpx.Response, trip: RoundTrip) -> RoundTrip:
            # The call's timeout applied to the headers. httpx reads this entry again for the body.
            response.request.extensions["timeout"]["read"] = idle_seconds
            return trip

        return await self._retry(request, accept, streams=True)

    async def _retry[T](
        self, request: Request, accept: Callable[[httpx.Response, RoundTrip], T], *, streams: bool
    ) -> T:
        pid = os.getpid()
        deadline = time.monotonic() + self.timeout + request.poll_seconds
        last_start = deadline - min(_MAX_RESERVE_SECONDS, self.timeout / 10)
        failures = itertools.count()
        gateways = len(self.gateways)
        unknown = has_new_token = False
        untrusted: set[str] = set()
        last_resend = math.inf
        while True:
            if request.idempotency_key and not unknown:
                last_resend = now() + _MAX_RESEND_SECONDS
            retry_after = 0.0
            url, token = self.gateways.current, None
            try:
                if self.credentials:
                    token = await self.credentials.token(self, deadline)
                    url = self.gateways.current  # A token exchange can fail over.
                    if unknown and now() > last_resend:
                        raise UnavailableError("unavailable", "the token came too late for a retry")
                if os.getpid() != pid:  # A fork copies gevent's threads.
                    raise QuorateError("closed", "the call belongs to the parent process")
                response, trip = await self._attempt(request, url, token, deadline, streams)
                if response.is_success:
                    with decoding():
                        return accept(response, trip)
                retry_after = _retry_after(response)
                raise from_problem(_problem(response), response.status_code)
            except QuorateError as error:
                unknown = unknown or may_be_applied(error)
                delay = max(retry_after, backoff(next(failures), _MAX_DELAY_SECONDS))
                if _rejects_certificate(error):
                    untrusted.add(url)
                may_pass = isinstance(error, UnavailableError) and len(untrusted) < gateways
                if error.status == 401 and token and self.credentials and not has_new_token:
                    has_new_token = self.credentials.invalidate(token)
                    # Only the caller can shorten a poll by the time that it has already waited.
                    has_waited = request.poll_seconds > 0 and error.code == "token_expired"
                    may_pass = has_new_token and not has_waited
                    delay = 0
                if unknown and not request.may_be_resent:
                    raise unknown_outcome(error, None) from error
                if may_pass and time.monotonic() + delay < last_start:
                    await self.runtime.sleep(delay)
                    # A process that was paused must not write long after its deadline.
                    if time.monotonic() < deadline and not (unknown and now() > last_resend):
                        continue
                if request.idempotency_key and unknown and not is_conclusive(error):
                    raise unknown_outcome(error, request.idempotency_key) from error
                raise

    async def _attempt(
        self, request: Request, url: str, token: str | None, deadline: float, streams: bool
    ) -> tuple[httpx.Response, RoundTrip]:
        self.gateways.require_usable(url)
        # Half of the timeout is kept for another gateway, in case this one is silent.
        seconds = min(deadline - time.monotonic(), self.timeout / 2 + request.poll_seconds)
        try:
            with ExitStack() as cleanup:
                trip = cleanup.enter_context(closing(self.runtime.round_trip(url)))
                response = await trip.send(request.build(url, token, max(seconds, 0.001)))
                if response.status_code in (502, 503, 504):
                    self.gateways.failed(url)
                if streams and response.is_success:
                    cleanup.pop_all()
                    return response, trip
                return await _read(response, trip, deadline), trip
        except httpx.InvalidURL as cause:
            raise QuorateError("invalid_argument", f"invalid request: {cause}") from cause
        except httpx.RequestError as cause:
            self.gateways.failed(url)
            if _rejects_certificate(cause):
                detail = f"the certificate of {url} was rejected: {cause}"
                raise UnavailableError("unavailable", detail) from cause
            why = str(cause) or type(cause).__name__  # A timeout of asyncio has no text.
            if isinstance(cause, _NOT_SENT):
                raise UnavailableError("unavailable", f"can't connect to {url}: {why}") from cause
            raise UnavailableError("no_response", f"no response from {url}: {why}") from cause


def _rejects_certificate(error: BaseException | None) -> bool:
    """Whether this client has rejected a gateway's certificate, which a retry does not change."""
    while isinstance(error, QuorateError):
        error = error.__cause__
    # httpx chains the error of httpcore, whose argument is that of the TLS library.
    origin = error.__cause__ if isinstance(error, httpx.ConnectError) else None
    return origin is not None and any(
        isinstance(reason, ssl.SSLCertVerificationError) for reason in origin.args
    )


async def _read(response: httpx.Response, trip: RoundTrip, deadline: float) -> httpx.Response:
    """Reads the body. The timeouts of httpx apply to each read, so they miss a slow response."""
    chunks = []
    while chunk := await trip.read():
        chunks.append(chunk)
        if time.monotonic() > deadline:
            raise httpx.ReadTimeout("the response is too slow")
    response.headers.pop("Content-Encoding", None)  # The chunks are already decoded.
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
