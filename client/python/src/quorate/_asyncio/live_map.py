"""Live maps that a task keeps current."""

from collections.abc import Callable, Mapping

from .._live_map import BaseLiveMap
from .._records import Record
from .resource import AsyncResource


class AsyncLiveMap(AsyncResource, BaseLiveMap):
    """The records below a prefix. Any thread can read it, and it ends with its event loop."""

    async def wait_for(
        self, predicate: Callable[[Mapping[str, Record]], object], timeout: float
    ) -> Mapping[str, Record]:
        """Returns a snapshot that satisfies the predicate, or raises `TimeoutError`.

        It can miss a short-lived state. A listener must not call it, because that blocks updates.
        """
        return await self._wait_for(predicate, timeout)

    async def close(self) -> None:
        """Stops the updates. The last state stays readable."""
        self._stop()
