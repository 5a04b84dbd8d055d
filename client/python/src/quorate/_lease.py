"""Leases, as their holders see them."""

from ._encoding import require_seconds
from ._errors import LeaseLostError
from ._renewal import Renewal


class BaseLease:
    """What `Lease` and `AsyncLease` have in common."""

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

    async def _wait_lost(self, timeout: float | None) -> bool:
        if timeout is not None:
            require_seconds("timeout", timeout)
        return await self._renewal.wait(timeout) is not None

    def _raise_if_lost(self) -> None:
        if loss := self._renewal.loss():
            raise LeaseLostError(loss.code, loss.detail)


def to_lease_id(lease: BaseLease | int) -> int:
    if isinstance(lease, BaseLease):
        return lease.id
    if isinstance(lease, int):
        return lease
    raise TypeError(f"lease must be a Lease or its id, not {type(lease).__name__}")
