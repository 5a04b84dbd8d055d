"""Watches for asyncio."""

import asyncio
import weakref
from collections.abc import AsyncIterator

from .._records import WatchEvent
from .._stream import Stream
from .._watch import next_event
from .resource import AsyncResource
from .runtime import AsyncRuntime


class AsyncWatch(AsyncResource, AsyncIterator[WatchEvent]):
    """Yields each change once, and waits through outages. Any other error closes the watch.

    One task iterates. Any task can call `close`, which ends the iteration.
    """

    def __init__(self, runtime: AsyncRuntime, stream: Stream) -> None:
        self._runtime = runtime
        self._stream = stream
        # It outlasts a cancelled wait, which therefore loses neither an event nor the connection.
        self._next: asyncio.Task[WatchEvent | None] | None = None
        self._has_reader = False
        weakref.finalize(self, _close_soon, asyncio.get_running_loop(), stream)

    async def __anext__(self) -> WatchEvent:
        while not self._stream.closed or self._has_failed():
            if self._has_reader:
                raise RuntimeError("another task is already reading this watch")
            task = self._next or self._runtime.spawn(next_event(self._stream), "quorate-watch")
            self._next, self._has_reader = task, True
            try:
                if not task.done():
                    await asyncio.wait([task])
            finally:
                self._has_reader = False
            self._next = None
            if not task.cancelled() and (event := task.result()):
                return event
        raise StopAsyncIteration

    async def close(self) -> None:
        task, self._next = self._next, None
        if task and not self._stream.closed:
            task.cancel()
        self._stream.close()

    def _has_failed(self) -> bool:
        task = self._next
        return bool(task and task.done() and not task.cancelled() and task.exception())


def _close_soon(loop: asyncio.AbstractEventLoop, stream: Stream) -> None:
    if not (stream.closed or loop.is_closed()):
        loop.call_soon_threadsafe(stream.close)
