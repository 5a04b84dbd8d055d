"""A client's settings, and the resources that it has opened."""

import math
import os
from collections.abc import Awaitable, Callable, Sequence
from weakref import WeakMethod

from ._credentials import select_credentials
from ._election import Candidates
from ._encoding import Data, Query, require_seconds
from ._errors import CompactedError, QuorateError, UnavailableError
from ._gateways import Gateways
from ._live_map import BaseLiveMap
from ._lock import BaseLock
from ._records import Leader
from ._renewal import Renewal
from ._retries import backoff
from ._runtime import Runtime
from ._scan import AsyncScan
from ._stream import Stream
from ._transport import Transport

_MAX_OBSERVE_DELAY_SECONDS = 1


class Session[R: Runtime]:
    """Opens resources for both clients. A failed or cancelled call leaves nothing open."""

    def __init__(
        self,
        new_runtime: Callable[[Gateways], R],
        url: str | Sequence[str] | None,
        token: str | Callable[[], str] | None,
        issuer_token_file: str | os.PathLike[str] | None,
        tenant: str | None,
        ca: str | os.PathLike[str] | None,
        timeout: float,
    ) -> None:
        urls = os.environ.get("QUORATE_URL", "") if url is None else url
        if not urls:
            raise ValueError("no gateway: pass url, or set QUORATE_URL")
        require_seconds("timeout", timeout)
        if not 0 < timeout < math.inf:
            raise ValueError(f"timeout must be a positive number of seconds, not {timeout}")
        gateways = Gateways(
            urls.split(",") if isinstance(urls, str) else urls,
            ca or os.environ.get("QUORATE_CA") or None,
        )
        credentials = select_credentials(token, issuer_token_file, tenant, gateways)
        self.runtime = new_runtime(gateways)
        self.transport = Transport(gateways, self.runtime, credentials, timeout)
        self._is_closing = False
        # A running live map or renewal stays here, because its thread or task refers to it.
        self._closers: dict[object, WeakMethod[Callable[[], None]]] = {}

    async def watch(
        self,
        prefix: Data,
        key: Data | None,
        start: Data | None,
        end: Data | None,
        after: str | None,
        previous: bool,
        atomic: bool,
    ) -> Stream:
        query: Query = {
            "prefix": prefix or None,
            "key": key,
            "start": start,
            "end": end,
            "previous": previous,
            "atomic": atomic,
        }
        stream = Stream(self.transport, query, after)
        self._own(stream.close)
        # The first event is a heartbeat, which fixes the position before the caller continues.
        await stream.read()
        return stream

    async def observe(self, candidates: Candidates) -> tuple[list[Leader | None], Stream] | None:
        """Loads an election's keys, and watches them from there. Returns None once it is closed.

        Only the first call for an observer raises `UnavailableError`, as `watch` does.
        """
        failures = 0
        while not self._is_closing:
            try:
                scan = await AsyncScan.open(self.transport, {"prefix": candidates.prefix})
                records = [record async for record in scan]
                stream = await self.watch(
                    candidates.prefix, None, None, None, scan.position, False, False
                )
            except QuorateError as error:
                is_transient = isinstance(error, UnavailableError | CompactedError)
                if not (self._is_closing or (is_transient and candidates.has_reported)):
                    raise
                await self.runtime.flag().wait(backoff(failures, _MAX_OBSERVE_DELAY_SECONDS))
                failures += 1
            else:
                return candidates.load(records), stream
        return None

    async def load[M: BaseLiveMap](self, live_map: M) -> M:
        try:
            self._own(live_map._stop)
            await live_map._feed.load()
        except BaseException:
            live_map._stop()
            raise
        return live_map

    async def lease(self, ttl: float) -> Renewal:
        renewal = Renewal(self.transport, ttl)
        self._own(renewal.close)
        await _revoke_on_failure(renewal, renewal.start())
        return renewal

    async def lock[L: BaseLock](
        self, kind: type[L], name: str, ttl: float, wait: float | None, value: bytes | None = None
    ) -> L:
        if wait is not None:
            require_seconds("wait", wait)
        renewal = Renewal(self.transport, ttl)
        self._own(renewal.close)
        lock = kind(renewal, name)
        await _revoke_on_failure(renewal, lock._acquire(self.transport, wait, value))
        return lock

    def close_resources(self) -> None:
        self._is_closing = True
        for reference in self._closers.copy().values():
            if close := reference():
                close()

    def _own(self, close: Callable[[], None]) -> None:
        key, closers = object(), self._closers
        closers[key] = WeakMethod(close, lambda _: closers.pop(key))
        if self._is_closing:
            raise QuorateError("closed", "the client was closed")


async def _revoke_on_failure(renewal: Renewal, opening: Awaitable[None]) -> None:
    try:
        await opening
    except BaseException as error:
        renewal.revoke()
        if isinstance(error, Exception):  # A cancellation must not wait for the cluster.
            await renewal.revoked()
        raise
