"""Blocking leases and locks."""

import os
from collections.abc import Callable
from types import TracebackType
from typing import Self

from .._election import BaseLeadership
from .._encoding import Data
from .._errors import LeaseLostError
from .._lease import BaseLease
from .._lock import BaseLock
from .resource import Resource
from .runtime import run
from .threads import start_thread


class Lease(BaseLease, Resource):
    """A lease that is renewed until it is closed or lost. Thread-safe.

    The end of its `with` block raises `LeaseLostError` if it was lost, unless the block raises.
    """

    def wait_lost(self, timeout: float | None = None) -> bool:
        """Waits until the lease is lost or closed, or until the timeout, and returns `lost`."""
        return run(self._wait_lost(timeout))

    def on_lost(self, callback: Callable[[LeaseLostError], object]) -> None:
        """Calls the function once, on its own thread, if the lease is lost before it is closed."""
        pid = os.getpid()

        def wait() -> None:
            # A fork copies gevent's threads.
            if (loss := run(self._renewal.wait(None))) and os.getpid() == pid:
                callback(loss)

        start_thread(wait, "quorate-lease-lost")

    def close(self) -> None:
        """Revokes the lease. If that fails, it logs a warning, and the lease expires."""
        self._renewal.revoke()

    def __enter__(self) -> Self:
        self.check()
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        traceback: TracebackType | None,
    ) -> None:
        self.close()
        if error is None:
            self._raise_if_lost()


class Lock(BaseLock, Lease):
    """A lease that holds a lock. Closing it releases the lock."""


class Leadership(BaseLeadership, Lease):
    """A lease that leads an election. Closing it resigns."""

    def proclaim(self, value: Data) -> None:
        """Publishes another value, or raises `LeaseLostError` if the term has ended."""
        run(self._proclaim(value))
