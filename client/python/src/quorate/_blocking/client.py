"""The entry point of blocking programs."""

import os
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from typing import Literal

from .._draft import Selection
from .._election import Candidates
from .._encoding import Data, to_bytes
from .._errors import CompactedError
from .._records import Leader
from .._session import Session
from .keys import BlockingKeys
from .lease import Leadership, Lease, Lock
from .live_map import LiveMap
from .resource import Resource
from .runtime import BlockingRuntime, run
from .watch import Watch


class Client(BlockingKeys, Resource):
    """A client of one tenant. It is thread-safe, and stays usable after a fork.

    Args:
        url: A gateway, or several as a list or separated by commas. The default is QUORATE_URL.
        token: An API key, an access token, or a function that returns the current one. The
            default is QUORATE_TOKEN.
        issuer_token_file: A file with an issuer's token, instead of `token`. The default is
            QUORATE_ISSUER_TOKEN_FILE.
        tenant: The tenant that the issuer's token signs in to. The default is QUORATE_TENANT, or
            "default". Any other token must be of this tenant, if one is named.
        ca: A PEM file of trusted authorities. The default is QUORATE_CA, or the system's.
        timeout: The seconds that a call may take, including its retries.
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
        self._session = Session(BlockingRuntime, url, token, issuer_token_file, tenant, ca, timeout)
        super().__init__(self._session.transport)

    def watch(
        self,
        prefix: Data = "",
        *,
        key: Data | None = None,
        start: Data | None = None,
        end: Data | None = None,
        after: str | None = None,
        previous: bool = False,
        atomic: bool = False,
    ) -> Watch:
        """Watches a prefix, a key or a range, from now or `after` a scan's or event's position.

        With `previous`, changes have the key's earlier record. With `atomic`, a transaction over
        several groups is one event.
        """
        return Watch(run(self._session.watch(prefix, key, start, end, after, previous, atomic)))

    def live_map(
        self,
        prefix: Data,
        *,
        max_keys: int = 100_000,
        max_bytes: int = 64 << 20,
        follow_forks: Literal[True] = True,
    ) -> LiveMap:
        """Loads the keys with a prefix into memory, and keeps them current.

        In a forked child, updates and listeners resume by themselves. Reads there wait until the
        map has caught up, for at most the client's timeout.
        """
        if not follow_forks:
            raise ValueError("a live map always follows forks; close it in a child that needs none")
        selection = Selection(to_bytes(prefix), max_keys, max_bytes)
        return run(self._session.load(LiveMap(self._session.transport, selection)))

    def lease(self, ttl: float = 15) -> Lease:
        """Grants and renews a lease. If this process dies, it expires after `ttl` seconds."""
        return Lease(run(self._session.lease(ttl)))

    def lock(self, name: str, *, ttl: float = 15, wait: float | None = None) -> Lock:
        """Acquires a lock, or raises `LockHeldError` after `wait` seconds. It is not reentrant."""
        return run(self._session.lock(Lock, name, ttl, wait))

    def campaign(
        self, name: str, value: Data, *, ttl: float = 15, wait: float | None = None
    ) -> Leadership:
        """Waits until this candidate leads, or raises `NotElectedError` after `wait` seconds."""
        return run(self._session.lock(Leadership, name, ttl, wait, to_bytes(value)))

    def observe(self, name: str) -> Iterator[Leader | None]:
        """Yields an election's leader or None, and then each change of the leader or its value.

        It waits through outages, and ends when the client is closed.
        """
        candidates = Candidates(name)
        while opened := run(self._session.observe(candidates)):
            leaders, stream = opened
            # After a compaction, the observation continues with the current state.
            with suppress(CompactedError), Watch(stream) as watch:
                yield from leaders
                for event in watch:
                    yield from candidates.apply(event)
                return

    def close(self) -> None:
        """Closes the client's watches, live maps, leases, locks and connections."""
        self._session.close_resources()
        self._session.runtime.close()
