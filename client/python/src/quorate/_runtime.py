"""What the protocol's code needs from threads, or from an event loop.

The protocol is written once, as coroutines that wait only through a `Runtime`. The runtime in
`_asyncio` suspends them. The one in `_blocking` blocks instead, so they need no event loop.
"""

from collections.abc import Awaitable, Callable, Coroutine
from typing import Any, Protocol

import httpx


class Flag(Protocol):
    """An event that is set once, from any thread."""

    def set(self) -> None: ...

    def is_set(self) -> bool: ...

    async def wait(self, seconds: float) -> None:
        """Returns when the flag is set, or the time has passed."""


class RoundTrip(Protocol):
    """One HTTP request and its response. Failures are those of httpx."""

    async def send(self, request: httpx.Request) -> httpx.Response:
        """Returns the response before its body is read."""

    async def read(self) -> bytes:
        """Returns the next part of the body, or no bytes at its end."""

    def close(self) -> None:
        """Releases the connection, and wakes a waiting reader. Can be called again."""


class Runtime(Protocol):
    def round_trip(self, gateway: str) -> RoundTrip: ...

    def flag(self) -> Flag: ...

    async def sleep(self, seconds: float) -> None: ...

    def spawn(self, work: Coroutine[Any, Any, None], name: str) -> object:
        """Runs work in the background. Closing the client may cancel it."""

    def protect[T](self, work: Coroutine[Any, Any, T]) -> Awaitable[T]:
        """Runs work to its end, even if the caller is cancelled or does not await the result."""

    async def notify[T](self, callback: Callable[[T], object], argument: T) -> None:
        """Calls a function of the application, and logs its exception."""
