"""Leases, as their holders see them."""

import threading
from collections.abc import Callable
from types import TracebackType
from typing import TypeVar

from ._encoding import require_seconds
from ._errors import LeaseLostError
from ._renewal import Renewal
from ._resource import Resource

L = TypeVar("L", bound="Lease")


class Lease(Resource):
    """A lease that is renewed until it is closed or lost. Thread-safe.

    The end of its `with` block raises `LeaseLostError` if it was lost, unless the block raises.
    """

    def __init__(self, renewal: Renewal) -> None:
        self._renewal = renewal

    @property
    def id(self) -> int:
        """A put takes the lease or this id. Its key is then deleted when the lease ends."""
        return self._renewal.id

    @property
    def lost(self) -> bool:
        """Whether the server no longer has the lease, or no renewal succeeded for a whole TTL."""
        return self._renewal.loss() is not None

    def check(self) -> None:
        """Raises `LeaseLostError` if the lease is lost or closed."""
        self._raise_if_lost()
        if self._renewal.ended:
            raise LeaseLostError("lease_lost", "the lease has ended; get a new one from the client")

    def wait_lost(self, timeout: float | None = None) -> bool:
        """Waits until the lease is lost or closed, or until the timeout, and returns `lost`."""
        if timeout is not None:
            require_seconds("timeout", timeout)
        return self._renewal.wait(timeout) is not None

    def on_lost(self, callback: Callable[[LeaseLostError], object]) -> None:
        """Calls the function once, on its own thread, if the lease is lost before it is closed."""

        def wait() -> None:
            if loss := self._renewal.wait(None):
                callback(loss)

        threading.Thread(target=wait, name="quorate-lease-lost", daemon=True).start()

    def close(self) -> None:
        """Revokes the lease. If that fails, it logs a warning, and the lease expires."""
        self._renewal.revoke()

    def __enter__(self: L) -> L:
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

    def _raise_if_lost(self) -> None:
        if loss := self._renewal.loss():
            raise LeaseLostError(loss.code, loss.detail)


def to_lease_id(lease: Lease | int) -> int:
    if isinstance(lease, Lease):
        return lease.id
    if isinstance(lease, int):
        return lease
    raise TypeError(f"lease must be a Lease or its id, not {type(lease).__name__}")
