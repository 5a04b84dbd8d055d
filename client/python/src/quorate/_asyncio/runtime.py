"""Runs the protocol's coroutines in an event loop."""

import asyncio
import os
from collections.abc import Awaitable, Callable, Coroutine
from typing import Any

from .._gateways import Gateways
from .connections import AsyncRoundTrip, Connections
from .tasks import Shielded, Tasks, call_back, detached


class _Flag:
    """Unlike `asyncio.Event`, it is thread-safe and belongs to no loop."""

    def __init__(self) -> None:
        self._is_set = False
        self._waiters: set[asyncio.Future[None]] = set()

    def set(self) -> None:
        self._is_set = True
        for waiter in self._waiters.copy():
            if not (loop := waiter.get_loop()).is_closed():
                loop.call_soon_threadsafe(waiter.cancel)

    def is_set(self) -> bool:
        return self._is_set

    async def wait(self, seconds: float) -> None:
        waiter = asyncio.get_running_loop().create_future()
        self._waiters.add(waiter)
        try:
            if not self._is_set:
                await asyncio.wait([waiter], timeout=seconds)
        finally:
            self._waiters.remove(waiter)


class _LoopState:
    def __init__(self, gateways: Gateways) -> None:
        self.connections = Connections(gateways)
        self.background = Tasks()
        self.protected = Tasks()


class AsyncRuntime:
    """The `Runtime` of asyncio. It serves one event loop at a time in each process."""

    def __init__(self, gateways: Gateways) -> None:
        self._gateways = gateways
        # A child keeps its parent's entry, whose finalizers would change the parent's selector.
        self._by_pid: dict[int, _LoopState] = {}

    def round_trip(self, gateway: str) -> AsyncRoundTrip:
        return self._state().connections.round_trip(gateway)

    def flag(self) -> _Flag:
        return _Flag()

    async def sleep(self, seconds: float) -> None:
        await asyncio.sleep(seconds)

    def spawn[T](self, work: Coroutine[Any, Any, T], name: str) -> asyncio.Task[T]:
        return self._state().background.start(work, name)

    def protect[T](self, work: Coroutine[Any, Any, T]) -> Awaitable[T]:
        return Shielded(self._state().protected.start(work, "quorate-protected"))

    async def notify[T](self, callback: Callable[[T], object], argument: T) -> None:
        # In its own task, the callback's CancelledError can't be taken for that of the caller.
        await asyncio.wait([detached.start(call_back(callback, argument), "quorate-listener")])

    async def close(self) -> None:
        await Shielded(detached.start(self._shut_down(self._state()), "quorate-close"))

    async def _shut_down(self, state: _LoopState) -> None:
        await state.protected.join()
        self._gateways.close()
        state.background.cancel()
        await state.background.join()
        await state.connections.close()

    def _state(self) -> _LoopState:
        state = self._by_pid.get(os.getpid())
        if state and state.connections.loop is asyncio.get_running_loop():
            return state
        if state and state.connections.loop.is_running():
            raise RuntimeError("this AsyncClient is in use in another event loop; create a new one")
        state = self._by_pid[os.getpid()] = _LoopState(self._gateways)
        return state
