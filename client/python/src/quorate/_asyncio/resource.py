"""The base of everything that must be closed, and the calls that open it."""

import functools
from abc import ABC, abstractmethod
from collections.abc import Callable, Coroutine, Generator
from types import TracebackType
from typing import Any, Self


class AsyncResource(ABC):
    """A context manager that closes itself at the end of its block."""

    @abstractmethod
    async def close(self) -> None:
        """Can be called again. It continues in the background if the caller is cancelled."""

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        traceback: TracebackType | None,
    ) -> None:
        await self.close()


class Opening[R: AsyncResource](Coroutine[Any, Any, R]):
    """A coroutine that returns a resource, and that also works in `async with`."""

    def __init__(self, work: Coroutine[Any, Any, R]) -> None:
        self._work = work

    def __await__(self) -> Generator[Any, None, R]:
        return self._work.__await__()

    def send(self, value: Any) -> Any:
        return self._work.send(value)

    def throw(self, *error: Any) -> Any:
        return self._work.throw(*error)

    def close(self) -> None:
        self._work.close()

    async def __aenter__(self) -> R:
        self._resource = await self._work
        return await self._resource.__aenter__()

    async def __aexit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        traceback: TracebackType | None,
    ) -> None:
        await self._resource.__aexit__(kind, error, traceback)


def opening[**P, R: AsyncResource](
    method: Callable[P, Coroutine[Any, Any, R]],
) -> Callable[P, Opening[R]]:
    @functools.wraps(method)
    def call(*args: P.args, **kwargs: P.kwargs) -> Opening[R]:
        return Opening(method(*args, **kwargs))

    return call
