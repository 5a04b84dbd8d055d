"""Blocking HTTP connections."""

import os
import socket
import ssl
import threading
from collections.abc import Iterator
from contextlib import suppress

import httpx

from .._gateways import Gateways
from .sockets import tracer
from .threads import is_from_gevent


class Pools:
    """A connection pool for each process and gateway.

    Thread-safe without a lock, because a fork could copy a lock while it is held.
    """

    def __init__(self, gateways: Gateways) -> None:
        self._gateways = gateways
        self._by_pid: dict[int, dict[object, httpx.Client]] = {}

    def get(self, gateway: str) -> httpx.Client:
        # gevent can patch the process at any time, and ties each socket to one native thread.
        is_patched = is_from_gevent(socket.socket)
        key = (gateway, ssl.SSLContext, threading.get_native_id() if is_patched else None)
        pools = self._by_pid.setdefault(os.getpid(), {})
        return pools.get(key) or pools.setdefault(
            key, self._gateways.new_pool(httpx.Client, gateway)
        )

    def close(self) -> None:
        self._gateways.close()
        for pool in self._by_pid.get(os.getpid(), {}).copy().values():
            pool.close()


class BlockingRoundTrip:
    """A `RoundTrip` that one thread reads, and that any thread can close."""

    def __init__(self, pool: httpx.Client) -> None:
        self._pool = pool
        self._response: httpx.Response | None = None
        self._chunks: Iterator[bytes] = iter(())
        self._reading = threading.Lock()
        self._closed = False

    async def send(self, request: httpx.Request) -> httpx.Response:
        request.extensions["trace"] = tracer()
        try:
            self._response = self._pool.send(request, stream=True)
        except RuntimeError as cause:
            if self._pool.is_closed:
                raise httpx.ConnectError("the client was closed") from cause
            raise
        except TypeError as cause:
            if is_from_gevent(socket.socket):
                # gevent has replaced the classes of TLS during this attempt. A retry uses them.
                raise httpx.NetworkError(f"gevent has patched the process: {cause}") from cause
            raise
        self._chunks = self._response.iter_bytes()
        return self._response

    async def read(self) -> bytes:
        try:
            with self._reading:
                return b"" if self._closed else next(self._chunks, b"")
        finally:
            if self._closed:
                self.close()

    def close(self) -> None:
        self._closed = True
        if self._response is None:
            return
        if self._reading.acquire(blocking=False):
            try:
                self._response.close()
            finally:
                self._reading.release()
        else:
            _wake_reader(self._response.extensions["network_stream"].get_extra_info("socket"))


def _wake_reader(connection: socket.socket) -> None:
    """Shuts a duplicate down, because the sockets of TLS and of gevent are not thread-safe."""
    with (
        suppress(OSError),  # The connection has already ended.
        socket.socket(fileno=socket.dup(connection.fileno())) as duplicate,
    ):
        if connection.fileno() >= 0:  # Otherwise the number may have been that of another socket.
            duplicate.shutdown(socket.SHUT_RDWR)
