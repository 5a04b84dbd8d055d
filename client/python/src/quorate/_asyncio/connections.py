"""HTTP connections whose requests can be cancelled at any point.

httpx can leak a connection if a cancellation arrives while it connects or cleans up, and can miss
one that coincides with its own. So each of its pools serves one request at a time, in a separate
task, and is closed as a whole after an interruption.
"""

import asyncio
import ssl
from collections.abc import AsyncIterator, Callable, Coroutine
from contextlib import suppress
from typing import Any

import httpx

from .._gateways import Gateways
from .tasks import Tasks

_MAX_IDLE_CONNECTIONS = 32
_CANCEL_AGAIN_SECONDS = 0.05


class Connections:
    """A client's connections in one event loop."""

    def __init__(self, gateways: Gateways) -> None:
        self.loop = asyncio.get_running_loop()
        self.tasks = Tasks()
        self._gateways = gateways
        self._idle: dict[str, list[httpx.AsyncClient]] = {}
        self._busy: dict[AsyncRoundTrip, str] = {}

    def round_trip(self, gateway: str) -> AsyncRoundTrip:
        idle = self._idle.setdefault(gateway, [])
        pool = idle.pop() if idle else self._gateways.new_pool(httpx.AsyncClient, gateway)
        trip = AsyncRoundTrip(self, pool)
        self._busy[trip] = gateway
        return trip

    def release(self, trip: AsyncRoundTrip) -> None:
        idle = self._idle[self._busy.pop(trip)]
        if trip.is_complete and len(idle) < _MAX_IDLE_CONNECTIONS:
            idle.append(trip.pool)
        elif self.loop.is_running():
            self.tasks.start(trip.disconnect(), "quorate-disconnect")

    async def close(self) -> None:
        for trip in list(self._busy):
            trip.close()
        for idle in self._idle.values():
            while idle:
                self.tasks.start(idle.pop().aclose(), "quorate-disconnect")
        await self.tasks.join()


class AsyncRoundTrip:
    """A `RoundTrip` with a pool to itself. After a cancellation, it can only be closed."""

    def __init__(self, connections: Connections, pool: httpx.AsyncClient) -> None:
        self.pool = pool
        self.is_complete = False
        self._connections = connections
        self._closed = False
        self._task: asyncio.Task[Any] | None = None
        self._chunks: AsyncIterator[bytes] | None = None
        self._new_stream: Any = None

    async def send(self, request: httpx.Request) -> httpx.Response:
        request.extensions["trace"] = self._trace
        response = await self._in_task(lambda: self.pool.send(request, stream=True))
        self._chunks = response.aiter_bytes()
        return response

    async def read(self) -> bytes:
        chunk = await self._in_task(self._next_chunk)
        self.is_complete = not chunk
        return chunk

    def close(self) -> None:
        if not self._closed:
            self._closed = True
            self._connections.release(self)

    async def disconnect(self) -> None:
        while self._task and self._task.cancel():
            await asyncio.wait([self._task], timeout=_CANCEL_AGAIN_SECONDS)
        await self.pool.aclose()
        if self._new_stream:  # The pool gets a connection only after its TLS handshake.
            await self._new_stream.aclose()
        # This ends httpx's generators, for which the garbage collector would start tasks later.
        with suppress(httpx.RequestError, ssl.SSLError):
            while await self._next_chunk():
                pass

    async def _in_task[T](self, step: Callable[[], Coroutine[Any, Any, T]]) -> T:
        if not self._closed and self._connections.loop is asyncio.get_running_loop():
            task = self._connections.tasks.start(step(), "quorate-http")
            self._task = task
            await asyncio.wait([task])
            if not task.cancelled():
                if isinstance(error := task.exception(), ssl.SSLError):
                    # httpx translates this error only for blocking reads.
                    raise httpx.ReadError(str(error)) from error
                return task.result()
        raise httpx.ReadError("the connection was closed")

    async def _next_chunk(self) -> bytes:
        return await anext(self._chunks, b"") if self._chunks else b""

    async def _trace(self, event: str, details: dict[str, Any]) -> None:
        if event.endswith("connect_tcp.complete"):
            self._new_stream = details["return_value"]
