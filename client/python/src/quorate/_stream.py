"""The connection of a watch or a live map."""

import os
import socket
import threading
from collections.abc import Iterator
from contextlib import suppress

import httpx

from ._encoding import Query
from ._errors import QuorateError, UnavailableError, from_problem
from ._events import Event, parse
from ._transport import Request, Transport

# A gateway sends a heartbeat every 15 seconds.
_IDLE_SECONDS = 45


class Stream:
    """Reads events, and connects again at `position` in the read that follows an error.

    One thread reads, and any thread can close. In a forked child, the stream counts as closed.
    """

    def __init__(self, transport: Transport, query: Query, position: str | None = None) -> None:
        self.position = position
        self._transport = transport
        self._query = query
        self._gateway = transport.gateways.current
        self._pid = os.getpid()
        self._closed = threading.Event()
        self._reading = threading.Lock()
        self._response: httpx.Response | None = None
        self._events: Iterator[Event] = iter(())

    @property
    def closed(self) -> bool:
        return self._closed.is_set() or self._pid != os.getpid()

    def read(self) -> Event:
        try:
            with self._reading:
                return self._next()
        except BaseException:
            self.disconnect()
            raise
        finally:
            if self.closed:
                self.disconnect()

    def pause(self, seconds: float) -> None:
        """Sleeps, unless the stream is closed."""
        self._closed.wait(seconds)

    def fail_over(self) -> bool:
        """Leaves the gateway, unless it is the only one, and returns whether it did."""
        self._transport.gateways.failed(self._gateway)
        if self._transport.gateways.current == self._gateway:
            return False
        self.disconnect()
        return True

    def disconnect(self) -> None:
        response, self._response = self._response, None
        if response is not None:
            response.close()

    def close(self) -> None:
        if self.closed:
            return
        self._closed.set()
        if self._reading.acquire(blocking=False):
            self._reading.release()
            self.disconnect()
        elif (response := self._response) is not None:
            # Only a shutdown wakes the reader. The method of a TLS socket is not thread-safe.
            connection = response.extensions["network_stream"].get_extra_info("socket")
            with suppress(OSError):  # The connection has already ended.
                socket.socket.shutdown(connection, socket.SHUT_RDWR)

    def _next(self) -> Event:
        if self._response is None and not self.closed:
            self._connect()
        if self.closed:
            raise QuorateError("closed", "the watch was closed")
        try:
            event = next(self._events)
        except (httpx.RequestError, StopIteration) as cause:
            raise UnavailableError("unavailable", "the watch lost its connection") from cause
        self.position = event.position or self.position
        if event.name in ("resync", "ended"):
            # Unless its code says otherwise, the end of a stream is transient.
            raise from_problem(event.data, httpx.codes.SERVICE_UNAVAILABLE)
        return event

    def _connect(self) -> None:
        query = {**self._query, "after": self.position}
        # The connection must not return to the pool, where `close` would hit another request.
        request = Request("GET", "/v1/watch", query, headers={"Connection": "close"}, streams=True)
        response = self._transport.call(request, lambda response: response)
        # The call's timeout applied to the headers. httpx reads this entry again for the body.
        response.request.extensions["timeout"]["read"] = _IDLE_SECONDS
        self._events = parse(response.iter_bytes())
        self._gateway = self._transport.gateways.current
        self._response = response
