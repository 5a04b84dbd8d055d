"""Distributed locks."""

import math
import time

import httpx

from . import compare
from ._encoding import Query, from_json, to_bytes, to_duration, to_path
from ._errors import LeaseLostError, LockHeldError, QuorateError, UnavailableError
from ._keys import Keys
from ._lease import BaseLease
from ._renewal import Renewal
from ._request import Request
from ._transaction import Comparison
from ._transport import Transport

# The first is below the usual idle timeouts, and every gateway accepts the second.
_MAX_POLL_SECONDS = 20.0
_SAFE_POLL_SECONDS = 0.8
_PAUSE_SECONDS = 0.1


class BaseLock(BaseLease):
    """What `Lock` and `AsyncLock` have in common."""

    _QUEUES = "locks"

    fencing_token: int
    """Higher than that of every earlier holder. Pass it to the resource that the lock protects."""

    def __init__(self, renewal: Renewal, name: str) -> None:
        super().__init__(renewal)
        self.name = name

    def while_held(self) -> Comparison:
        """Returns a comparison that makes a transaction succeed only while this lock is held."""
        return compare.create_revision(self._key, "=", self.fencing_token)

    async def _acquire(
        self, transport: Transport, wait: float | None, value: bytes | None = None
    ) -> None:
        self._transport = transport
        await self._renewal.start(scope=queue_prefix(self._QUEUES, self.name))
        deadline = math.inf if wait is None else time.monotonic() + wait
        self._key, self.fencing_token = await self._poll(deadline, value)
        self._renewal.verify = self._verify
        self.check()

    def _path(self) -> str:
        return f"/v1/{self._QUEUES}/{to_path(self.name)}"

    async def _verify(self, transport: Transport) -> None:
        """Another client can release the lock or delete its key, which leaves the lease alive."""
        record = await Keys(transport).get(self._key)
        if record is None or record.create_revision != self.fencing_token:
            raise LeaseLostError("lock_not_held", "the lock was released, or its key was deleted")

    async def _poll(self, deadline: float, value: bytes | None) -> tuple[bytes, int]:
        """Repeats long polls. The place in the queue belongs to the lease, so it outlasts them."""
        max_poll = _MAX_POLL_SECONDS
        while True:
            self.check()
            left = max(0, deadline - time.monotonic())
            poll = min(left, max_poll)
            query: Query = {
                "lease": self.id,
                "wait": to_duration(poll, "wait"),
                "keep": left > poll,
            }
            request = Request(
                "POST", self._path(), query, value, poll_seconds=poll, is_harmless=True
            )
            try:
                return await self._transport.call(request, _holder)
            except LockHeldError:
                if left <= poll:
                    raise
            except UnavailableError:
                if time.monotonic() >= deadline:
                    raise
                await self._wait_lost(_PAUSE_SECONDS)
            except QuorateError as error:
                if error.code == "token_expired" and poll > 0:
                    # The poll has outlived its token, and the next one may get a new token.
                    await self._wait_lost(_PAUSE_SECONDS)
                elif error.field == "wait" and poll > _SAFE_POLL_SECONDS:
                    # A gateway rejects a poll that its idle timeout would cut off.
                    max_poll = poll / 2
                else:
                    raise


def queue_prefix(queues: str, name: str) -> bytes:
    """The prefix of the keys of a lock's holder and waiters, or of an election's candidates."""
    return b"%b/{%b}/" % (queues.encode(), to_bytes(name))


def _holder(response: httpx.Response) -> tuple[bytes, int]:
    holder = response.json()
    return from_json(holder["key"]), holder["fencing_token"]
