"""The entry point of programs that use asyncio."""

import os
from collections.abc import AsyncIterator, Callable, Sequence
from contextlib import suppress

from .._draft import Selection
from .._election import Candidates
from .._encoding import Data, to_bytes
from .._errors import CompactedError
from .._keys import Keys
from .._records import Leader
from .._session import Session
from .lease import AsyncLeadership, AsyncLease, AsyncLock
from .live_map import AsyncLiveMap
from .resource import AsyncResource, opening
from .runtime import AsyncRuntime
from .watch import AsyncWatch


class AsyncClient(Keys, AsyncResource):
    """A client of one tenant, with the arguments of `Client`. Every call can be cancelled.

    It can be created before a fork or outside an event loop, and serves one loop at a time.
    """

    def __init__(
        self,
        url: str | Sequence[str] | None = None,
        token: str | Callable[[], str] | None = None,
        *,
        issuer_token_file: str | os.PathLike[str] | None = None,
        tenant: str | None = None,
        ca: str | os.PathLike[str] | None = None,
        timeout: float = 10,
    ) -> None:
        self._session = Session(AsyncRuntime, url, token, issuer_token_file, tenant, ca, timeout)
        super().__init__(self._session.transport)

    @opening
    async def watch(
        self,
        prefix: Data = "",
        *,
        key: Data | None = None,
        start: Data | None = None,
        end: Data | None = None,
        after: str | None = None,
        previous: bool = False,
        atomic: bool = False,
    ) -> AsyncWatch:
        """Watches a prefix, a key or a range, from now or `after` a scan's or event's position.

        With `previous`, changes have the key's earlier record. With `atomic`, a transaction over
        several groups is one event.
        """
        stream = await self._session.watch(prefix, key, start, end, after, previous, atomic)
        return AsyncWatch(self._session.runtime, stream)

    @opening
    async def live_map(
        self, prefix: Data, *, max_keys: int = 100_000, max_bytes: int = 64 << 20
    ) -> AsyncLiveMap:
        """Loads the keys with a prefix into memory, and keeps them current."""
        selection = Selection(to_bytes(prefix), max_keys, max_bytes)
        return await self._session.load(AsyncLiveMap(self._transport, selection))

    @opening
    async def lease(self, ttl: float = 15) -> AsyncLease:
        """Grants and renews a lease. If this process dies, it expires after `ttl` seconds."""
        return AsyncLease(await self._session.lease(ttl))

    @opening
    async def lock(self, name: str, *, ttl: float = 15, wait: float | None = None) -> AsyncLock:
        """Acquires a lock, or raises `LockHeldError` after `wait` seconds. It is not reentrant."""
        return await self._session.lock(AsyncLock, name, ttl, wait)

    @opening
    async def campaign(
        self, name: str, value: Data, *, ttl: float = 15, wait: float | None = None
    ) -> AsyncLeadership:
        """Waits until this candidate leads, or raises `NotElectedError` after `wait` seconds."""
        return await self._session.lock(AsyncLeadership, name, ttl, wait, to_bytes(value))

    async def observe(self, name: str) -> AsyncIterator[Leader | None]:
        """Yields an election's leader or None, and then each change of the leader or its value.

        It waits through outages, and ends when the client is closed.
        """
        candidates = Candidates(name)
        while opened := await self._session.observe(candidates):
            leaders, stream = opened
            # After a compaction, the observation continues with the current state.
            with suppress(CompactedError):
                async with AsyncWatch(self._session.runtime, stream) as watch:
                    for leader in leaders:
                        yield leader
                    async for event in watch:
                        for leader in candidates.apply(event):
                            yield leader
                return

    async def close(self) -> None:
        """Closes all that the client has opened, and waits for the clean-up of cancelled calls."""
        self._session.close_resources()
        await self._session.runtime.close()
