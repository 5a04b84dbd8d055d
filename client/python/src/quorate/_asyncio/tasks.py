"""The library's tasks."""

import asyncio
import inspect
import logging
import ssl
from collections.abc import Callable, Coroutine, Generator
from dataclasses import dataclass
from typing import Any

import httpx

from .._errors import QuorateError

_logger = logging.getLogger("quorate")


class Tasks:
    """A set of running tasks. The event loop itself keeps only weak references to them."""

    def __init__(self) -> None:
        self._running: set[asyncio.Task[Any]] = set()

    def start[T](self, work: Coroutine[Any, Any, T], name: str) -> asyncio.Task[T]:
        task = asyncio.create_task(work, name=name)
        self._running.add(task)
        task.add_done_callback(self._finished)
        return task

    def cancel(self) -> None:
        for task in self._running:
            task.cancel()

    async def join(self) -> None:
        """Waits for the tasks that have started so far."""
        if self._running:
            await asyncio.wait(self._running)

    def _finished(self, task: asyncio.Task[Any]) -> None:
        self._running.discard(task)
        if not task.cancelled() and (error := task.exception()):
            # An expected error goes to the task's caller, unless that was cancelled.
            is_expected = isinstance(error, QuorateError | httpx.RequestError | ssl.SSLError)
            level = logging.DEBUG if is_expected else logging.ERROR
            _logger.log(level, "task failed name=%s", task.get_name(), exc_info=error)


@dataclass(frozen=True)
class Shielded[T]:
    """A task's result. Unlike `asyncio.shield`, it can be awaited any number of times, or never."""

    task: asyncio.Task[T]

    def __await__(self) -> Generator[Any, None, T]:
        if not self.task.done():
            yield from asyncio.wait([self.task]).__await__()
        return self.task.result()


detached = Tasks()
"""Tasks that a closing client neither cancels nor waits for, because they may be closing it."""


async def call_back[T](callback: Callable[[T], object], argument: T) -> None:
    """Calls a plain function or a coroutine function of the application."""
    try:
        if inspect.isawaitable(result := callback(argument)):
            await result
    except Exception:
        _logger.exception("callback failed function=%r", callback)
