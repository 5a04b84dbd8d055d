"""The connection of a watch or a live map."""

import os

import httpx

from ._encoding import Query
from ._errors import QuorateError, UnavailableError, from_problem
from ._events import Event, Parser
from ._request import Request
from ._runtime import RoundTrip
from ._transport import Transport

# A gateway sends a heartbeat every 15 seconds.
_IDLE_SECONDS = 45


class Stream:
    """Reads events, and connects again at `position` in the read that follows an error.

    It has one reader, and others can close it. In a forked child, the stream counts as closed.
    """

    def __init__(self, transport: Transport, query: Query, position: str | None = None) -> None:
        self.position = position
        self._transport = transport
        self._query = query
        self._gateway = transport.gateways.current
        self._pid = os.getpid()
        self._closed = transport.runtime.flag()
        self._trip: RoundTrip | None = None
        self._parser = Parser()

    @property
    def closed(self) -> bool:
        return self._closed.is_set() or self._pid != os.getpid()

    async def read(self) -> Event:
        try:
            return await self._next()
        except BaseException:
            self.disconnect()
            raise
        finally:
            if self.closed:
                self.disconnect()

    async def pause(self, seconds: float) -> None:
        """Sleeps, unless the stream is closed."""
        await self._closed.wait(seconds)

    def fail_over(self) -> bool:
        """Leaves the gateway, unless it is the only one, and returns whether it did."""
        self._transport.gateways.failed(self._gateway)
        if self._transport.gateways.current == self._gateway:
            return False
        self.disconnect()
        return True

    def disconnect(self) -> None:
        trip, self._trip = self._trip, None
        if trip is not None:
            trip.close()

    def close(self) -> None:
        if not self.closed:
            self._closed.set()
            self.disconnect()

    async def _next(self) -> Event:
        if self._trip is None and not self.closed:
            await self._connect()
        while True:
            if (trip := self._trip) is None or self.closed:
                raise QuorateError("closed", "the watch was closed")
            if event := self._parser.next():
                break
            try:
                if not (chunk := await trip.read()):
                    raise httpx.ReadError("the response has ended")
            except httpx.RequestError as cause:
                raise UnavailableError("unavailable", "the watch lost its connection") from cause
            self._parser.feed(chunk)
        self.position = event.position or self.position
        if event.name in ("resync", "ended"):
            # Unless its code says otherwise, the end of a stream is transient.
            raise from_problem(event.data, httpx.codes.SERVICE_UNAVAILABLE)
        return event

    async def _connect(self) -> None:
        query = {**self._query, "after": self.position}
        # The connection must not return to the pool, where `close` would hit another request.
        request = Request("GET", "/v1/watch", query, headers={"Connection": "close"})
        self._trip = await self._transport.stream(request, _IDLE_SECONDS)
        self._parser = Parser()
        self._gateway = self._transport.gateways.current
