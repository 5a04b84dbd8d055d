"""The blocking form of the calls that read and write keys."""

import inspect
from collections.abc import Callable, Coroutine, Iterator
from typing import Any, Concatenate

from .._encoding import Data
from .._keys import Keys
from .._records import Record, WriteResult
from .._scan import AsyncScan
from .._transport import Transport
from .lease import Lease
from .runtime import run


class Scan(Iterator[Record]):
    """The records of a range as they were at `position`, in key order. For one thread."""

    def __init__(self, scan: AsyncScan) -> None:
        self._scan = scan

    @property
    def position(self) -> str:
        """A watch that starts after it gets exactly the changes that this scan lacks."""
        return self._scan.position

    def __next__(self) -> Record:
        try:
            return run(self._scan.__anext__())
        except StopAsyncIteration:
            raise StopIteration from None


def _converted[T, **P, U](
    method: Callable[Concatenate[Keys, P], Coroutine[Any, Any, T]], convert: Callable[[T], U]
) -> Callable[Concatenate[BlockingKeys, P], U]:
    def call(self: BlockingKeys, /, *args: P.args, **kwargs: P.kwargs) -> U:
        return convert(run(method(self._keys, *args, **kwargs)))

    # With functools.wraps, unittest.mock would take the result for a coroutine function.
    call.__name__, call.__doc__ = method.__name__, method.__doc__
    call.__qualname__ = f"BlockingKeys.{method.__name__}"
    call.__annotations__ = dict(method.__annotations__)
    signature = inspect.signature(method)
    if isinstance(convert, type):
        call.__annotations__["return"] = convert
        signature = signature.replace(return_annotation=convert)
    vars(call)["__signature__"] = signature
    return call


def _blocking[T, **P](
    method: Callable[Concatenate[Keys, P], Coroutine[Any, Any, T]],
) -> Callable[Concatenate[BlockingKeys, P], T]:
    return _converted(method, lambda result: result)


class BlockingKeys:
    def __init__(self, transport: Transport) -> None:
        self._keys = Keys(transport)

    # Its lease has a narrower type than that of `Keys.put`, so that a subclass can name it.
    def put(
        self,
        key: Data,
        value: Data,
        *,
        ttl: float | None = None,
        lease: Lease | int | None = None,
        if_revision: int | None = None,
        if_absent: bool = False,
        if_exists: bool = False,
        idempotency_key: str | None = None,
    ) -> WriteResult:
        return run(
            self._keys.put(
                key,
                value,
                ttl=ttl,
                lease=lease,
                if_revision=if_revision,
                if_absent=if_absent,
                if_exists=if_exists,
                idempotency_key=idempotency_key,
            )
        )

    put.__doc__ = Keys.put.__doc__
    get = _blocking(Keys.get)
    delete = _blocking(Keys.delete)
    delete_prefix = _blocking(Keys.delete_prefix)
    increment = _blocking(Keys.increment)
    append = _blocking(Keys.append)
    expire = _blocking(Keys.expire)
    persist = _blocking(Keys.persist)
    ttl = _blocking(Keys.ttl)
    history = _blocking(Keys.history)
    leader = _blocking(Keys.leader)
    transaction = _blocking(Keys.transaction)
    scan = _converted(Keys.scan, Scan)
