"""Leases and locks for asyncio."""

from collections.abc import Callable
from types import TracebackType
from typing import Self

from .._election import BaseLeadership
from .._encoding import Data
from .._errors import LeaseLostError
from .._lease import BaseLease
from .._lock import BaseLock
from .resource import AsyncResource
from .tasks import call_back, detached


class AsyncLease(BaseLease, AsyncResource):
    """A lease that a task renews until it is closed or lost.

    The end of its block raises `LeaseLostError` if it was lost, unless the block raises.
    """

    async def wait_lost(self, timeout: float | None = None) -> bool:
        """Waits until the lease is lost or closed, or until the timeout, and returns `lost`."""
        return await self._wait_lost(timeout)

    def on_lost(self, callback: Callable[[LeaseLostError], object]) -> None:
        """Calls or awaits the function in its own task if the lease is lost before it is closed."""

        async def wait() -> None:
            if loss := await self._renewal.wait(None):
                await call_back(callback, loss)

        detached.start(wait(), "quorate-lease-lost")

    async def close(self) -> None:
        """Revokes the lease. If that fails, it logs a warning, and the lease expires."""
        self._renewal.revoke()
        await self._renewal.revoked()

    async def __aenter__(self) -> Self:
        self.check()
        return self

    async def __aexit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        traceback: TracebackType | None,
    ) -> None:
        await self.close()
        if error is None:
            self._raise_if_lost()


class AsyncLock(BaseLock, AsyncLease):
    """A lease that holds a lock. Closing it releases the lock."""


class AsyncLeadership(BaseLeadership, AsyncLease):
    """A lease that leads an election. Closing it resigns."""

    async def proclaim(self, value: Data) -> None:
        """Publishes another value, or raises `LeaseLostError` if the term has ended."""
        await self._proclaim(value)
