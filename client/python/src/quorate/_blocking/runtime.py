"""Runs the protocol's coroutines without an event loop."""

import logging
import threading
import time
from collections.abc import Awaitable, Callable, Coroutine, Generator
from dataclasses import dataclass
from typing import Any

from .._gateways import Gateways
from .connections import BlockingRoundTrip, Pools
from .threads import start_thread

_logger = logging.getLogger("quorate")


def run[T](work: Coroutine[Any, Any, T]) -> T:
    """Runs a coroutine in one step. It never suspends, because all waits of its runtime block."""
    try:
        work.send(None)
    except StopIteration as end:
        result: T = end.value
        return result
    work.close()
    raise AssertionError("the blocking client has awaited something outside its runtime")


class _Flag:
    def __init__(self) -> None:
        self._event = threading.Event()

    def set(self) -> None:
        self._event.set()

    def is_set(self) -> bool:
        return self._event.is_set()

    async def wait(self, seconds: float) -> None:
        self._event.wait(min(seconds, threading.TIMEOUT_MAX))


@dataclass(frozen=True)
class _Finished[T]:
    result: T

    def __await__(self) -> Generator[Any, None, T]:
        yield from ()
        return self.result


class BlockingRuntime:
    """The `Runtime` of threads, including those of gevent."""

    def __init__(self, gateways: Gateways) -> None:
        self._pools = Pools(gateways)

    def round_trip(self, gateway: str) -> BlockingRoundTrip:
        return BlockingRoundTrip(self._pools.get(gateway))

    def flag(self) -> _Flag:
        return _Flag()

    async def sleep(self, seconds: float) -> None:
        time.sleep(seconds)

    def spawn(self, work: Coroutine[Any, Any, None], name: str) -> None:
        start_thread(lambda: run(work), name)

    def protect[T](self, work: Coroutine[Any, Any, T]) -> Awaitable[T]:
        return _Finished(run(work))

    async def notify[T](self, callback: Callable[[T], object], argument: T) -> None:
        try:
            callback(argument)
        except BaseException:  # SystemExit or CancelledError would end the map's thread.
            _logger.exception("listener of a live map failed")

    def close(self) -> None:
        self._pools.close()
