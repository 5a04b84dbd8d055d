"""Grants, renews and revokes a lease, and decides when it is lost."""

import logging
import math
import os
import threading
from collections.abc import Awaitable, Callable
from dataclasses import replace

from ._clock import now
from ._encoding import Json, require_seconds, to_duration, to_json
from ._errors import LeaseLostError, QuorateError
from ._request import Request, once
from ._transport import Transport

_logger = logging.getLogger("quorate")
_MAX_FIRST_RENEWALS = 3


class Renewal:
    """A loop that renews a lease after each third of its TTL.

    The deadline counts from the moment when a successful request was sent, so it comes before the
    server's. Every reader checks it, because the loop may be blocked. A loss is final.
    """

    id: int
    verify: Callable[[Transport], Awaitable[None]] | None = None
    """Runs after each renewal, and raises `LeaseLostError` if what the lease held is gone."""

    def __init__(self, transport: Transport, ttl: float) -> None:
        require_seconds("ttl", ttl)
        self._transport = transport
        self._ttl = ttl
        self._pid = os.getpid()
        self._ended = transport.runtime.flag()
        self._ending = threading.RLock()
        self._loss: LeaseLostError | None = None
        self._deadline = now() + ttl
        self._path = ""  # It is empty until the lease is granted.
        self._revocation: Awaitable[None] | None = None

    async def start(self, scope: bytes | None = None) -> None:
        """Grants the lease. If this fails or is cancelled, the caller must call `revoke`."""
        body: Json = {"ttl": to_duration(self._ttl)}
        if scope:
            body["scope"] = to_json(scope)
        # Only the response has the id, without which the lease can't be revoked.
        await self._transport.runtime.protect(self._grant(body))
        for _ in range(_MAX_FIRST_RENEWALS):
            if self._remaining() < self._ttl / 2 and not self.ended:  # Retries used up the time.
                await self._renew(self._transport.timeout)
        if loss := self.loss():
            raise loss
        self._transport.runtime.spawn(self._keep_alive(), "quorate-lease")

    @property
    def ended(self) -> bool:
        return self._ended.is_set()

    def loss(self) -> LeaseLostError | None:
        if self._pid != os.getpid():
            return LeaseLostError("lease_lost", "the lease belongs to the parent process")
        if self._remaining() <= 0:
            self._end(LeaseLostError("lease_lost", f"the lease was not renewed for {self._ttl} s"))
        return self._loss

    async def wait(self, timeout: float | None) -> LeaseLostError | None:
        """Waits until the lease is lost or revoked."""
        until = math.inf if timeout is None else now() + timeout
        while not self.loss() and not self._ended.is_set() and now() < until:
            await self._ended.wait(min(self._deadline, until) - now())
        return self.loss()

    def close(self) -> None:
        """Revokes the lease for a closing client. Its holder may still work, so this is a loss."""
        self.revoke(LeaseLostError("lease_lost", "the client was closed"))

    def revoke(self, loss: LeaseLostError | None = None) -> None:
        """Ends the lease at once, and starts the request that `revoked` waits for."""
        if not self.loss() and self._end(loss) and self._path:
            self._revocation = self._transport.runtime.protect(self._delete())

    async def revoked(self) -> None:
        if self._revocation and self._pid == os.getpid():
            await self._revocation

    async def _grant(self, body: Json) -> None:
        grant = Request("POST", "/v1/leases", body=body, idempotency_key=once())
        self.id = await self._transport.call(grant, lambda response: int(response.json()["id"]))
        self._path = f"/v1/leases/{self.id}"
        if self.ended:
            await self._delete()

    async def _delete(self) -> None:
        try:
            await self._transport.call(
                Request("DELETE", self._path, idempotency_key=once()), lambda _: None
            )
        except LeaseLostError as error:
            self._loss = error
        except QuorateError as error:
            _logger.warning(
                "lease not revoked, leaving it to expire id=%d error=%s", self.id, error
            )

    def _remaining(self) -> float:
        return self._deadline - now()

    def _end(self, loss: LeaseLostError | None) -> bool:
        with self._ending:
            if self._ended.is_set():
                return False
            self._loss = loss
            self._ended.set()
            return True

    async def _keep_alive(self) -> None:
        while True:
            await self.wait(max(self._remaining() - self._ttl * 2 / 3, self._ttl / 10))
            if self.loss() or self.ended:
                return
            try:
                await self._renew(min(self._remaining(), self._transport.timeout))
            except LeaseLostError as error:
                self._end(error)
            except QuorateError as error:
                if self._pid == os.getpid():
                    _logger.warning("lease not renewed id=%d error=%s", self.id, error)

    async def _renew(self, timeout: float) -> None:
        sent = now()
        transport = replace(self._transport, timeout=timeout)
        ttl_ms = await transport.call(
            Request("PUT", self._path, is_harmless=True), lambda reply: int(reply.json()["ttl_ms"])
        )
        self._deadline = sent + ttl_ms / 1000
        if self.verify:
            # A slow check must not delay the next renewal.
            await self.verify(replace(transport, timeout=min(timeout, self._ttl / 3)))
